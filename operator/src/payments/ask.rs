//! Asks one member about a signed request.

use std::{net::SocketAddr, time::Duration};

use anyhow::{Context as _, bail};
use hyper::Request;
use igra_crds::Refusal;
use k8s_openapi::api::core::v1::Pod;
use serde_json::Value;
use tokio::time::timeout;

use crate::{http, status::payment::Event};

/// Longer than a signer waits for its own loop.
const PATIENCE: Duration = Duration::from_secs(6);

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Question {
    /// The member takes the request if its policy allows it.
    Take,
    /// The member only says what it knows.
    Look,
}

/// The answer of one member. Each `event` is the key of the event with the request's id.
pub(super) enum Answer {
    Known(Event),
    /// The id came before with another request.
    Conflict {
        event: String,
    },
    /// The id was paid, and the member does not know with what.
    Unconfirmed {
        event: String,
    },
    /// The member does not take it under its present policy.
    Denied {
        refusal: Refusal,
        event: Option<String>,
    },
    /// The member knows that the request was not paid, has approved nothing for it, and will not be the first to do so.
    Never(Refusal),
    /// The member does not have it, which proves nothing.
    Absent {
        why: String,
        event: Option<String>,
    },
    /// Why there is no answer.
    Silent(String),
}

pub(super) async fn ask(member: &str, pod: &Pod, port: u16, question: Question, body: &Value) -> Answer {
    let answer = try_to_ask(pod, port, question, body).await;
    answer.unwrap_or_else(|error| Answer::Silent(format!("could not ask {member}: {error:#}")))
}

async fn try_to_ask(pod: &Pod, port: u16, question: Question, body: &Value) -> anyhow::Result<Answer> {
    let ip =
        pod.status.as_ref().and_then(|status| status.pod_ip.as_ref()).context("its pod has no address")?;
    let path = match question {
        Question::Take => "/v1/signed-requests",
        Question::Look => "/v1/signed-requests/state",
    };
    let sent = http::send(SocketAddr::new(ip.parse()?, port), Request::post(path), body.to_string());
    let (status, answer) = timeout(PATIENCE, sent).await.context("no answer in time")??;
    let answer: Value = serde_json::from_slice(&answer)?;
    if status == 200 {
        // Earlier signers show the payment of an id for every request with that id, if they do not know its amount.
        let is_confirmed = !answer["amountSompi"].is_null();
        let known: Event = serde_json::from_value(answer)?;
        return Ok(match known.is_paid() && !is_confirmed {
            true => Answer::Unconfirmed { event: known.key().to_owned() },
            false => Answer::Known(known),
        });
    }
    let event = answer["details"]["event"].as_str().map(str::to_owned);
    let refusal: Refusal = serde_json::from_value(answer)?;
    let named = || event.clone().context("its answer names no event");
    Ok(match (status.as_u16(), refusal.code.as_str()) {
        (409, "payment_unknown") => Answer::Unconfirmed { event: named()? },
        (409, _) => Answer::Conflict { event: named()? },
        (404, "unknown_event") => Answer::Absent { why: refusal.message, event },
        (404, _) => bail!("its signer is too old for this question"),
        (422, _) if question == Question::Look => Answer::Never(refusal),
        // The source may still come, and a dispute may end.
        (403, _) | (422, "disputed") => Answer::Absent { why: refusal.message, event },
        (400 | 413 | 422, _) => Answer::Denied { refusal, event },
        _ => bail!(refusal.message),
    })
}
