//! Asks one member about a signed request.

use std::{net::SocketAddr, time::Duration};

use anyhow::{Context as _, bail};
use igra_api::{DenialCode, ErrorCode, RequestJson, client::Error, routes};
use igra_crds::Refusal;
use k8s_openapi::api::core::v1::Pod;
use tokio::time::timeout;

use crate::{group::health::client, payment_request::status::Event};

/// Longer than a signer waits for its own loop.
const PATIENCE: Duration = Duration::from_secs(6);

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Question {
    /// The member accepts the request if its policy allows it.
    Take,
    /// The member only says what it knows.
    Look,
}

/// The answer of one member. Each `event` is the key of the event with the request's id.
#[expect(clippy::large_enum_variant, reason = "there is one for each member, and only for a moment")]
pub(super) enum MemberResponse {
    Known(Event),
    /// The id came before with another request.
    Conflict {
        event: String,
    },
    /// The id was paid, and the member does not know with what.
    Unconfirmed {
        event: String,
    },
    /// The member does not accept the request under its current policy.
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

pub(super) async fn ask(
    pod: &Pod,
    port: u16,
    question: Question,
    body: &RequestJson,
) -> anyhow::Result<MemberResponse> {
    let ip =
        pod.status.as_ref().and_then(|status| status.pod_ip.as_ref()).context("its pod has no IP address")?;
    let route = match question {
        Question::Take => routes::SUBMIT_SIGNED,
        Question::Look => routes::SIGNED_STATE,
    };
    let mut client = client(SocketAddr::new(ip.parse()?, port))?;
    let refused = match timeout(PATIENCE, client.call(route, body)).await.context("no response in time")? {
        Ok(known) => return Ok(MemberResponse::Known(known)),
        Err(Error::Refused(refused)) => refused,
        Err(error) => return Err(error.into()),
    };
    let event = refused.event().map(str::to_owned);
    let refusal = Refusal { code: refused.code.clone(), message: refused.message.clone(), is_final: false };
    let named = || event.clone().context("its response has no event key");
    Ok(match refused.status {
        409 if refused.is(ErrorCode::PaymentUnknown) => MemberResponse::Unconfirmed { event: named()? },
        409 => MemberResponse::Conflict { event: named()? },
        404 if refused.is(ErrorCode::UnknownEvent) => MemberResponse::Absent { why: refusal.message, event },
        422 if question == Question::Look => MemberResponse::Never(refusal),
        // The source may still come, and a dispute may end.
        403 => MemberResponse::Absent { why: refusal.message, event },
        422 if refused.is(DenialCode::Disputed) => MemberResponse::Absent { why: refusal.message, event },
        400 | 413 | 422 => MemberResponse::Denied { refusal, event },
        _ => bail!(refusal.message),
    })
}
