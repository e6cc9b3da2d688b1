//! A client of a signer's HTTP API.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use reqwest::StatusCode;
use serde_json::{Value, json};

use crate::{forward::Forward, wait::until};

/// The states of an event whose payment is settled or final.
pub(crate) const PAID: [&str; 2] = ["settled", "paid"];

/// An HTTP client with a timeout.
pub fn http_client() -> Result<reqwest::Client> {
    Ok(reqwest::Client::builder().timeout(Duration::from_secs(20)).build()?)
}

/// A client of one signer, or of the group's Service, which leads to any ready signer.
pub struct Api {
    forward: Forward,
    token: String,
    http: reqwest::Client,
}

/// A payment to ask for.
#[derive(Clone, Debug)]
pub struct Ask<'a> {
    pub id: &'a str,
    pub recipient: &'a str,
    pub sompi: u64,
}

impl Ask<'_> {
    /// The body of `POST /v1/events`.
    pub fn body(&self) -> Value {
        json!({
            "source": "treasury-api",
            "id": self.id,
            "recipient": self.recipient,
            "amountSompi": self.sompi.to_string(),
        })
    }
}

impl Api {
    pub fn new(forward: Forward, token: String) -> Result<Self> {
        Ok(Self { forward, token, http: http_client()? })
    }

    pub fn token(&self) -> &str {
        &self.token
    }

    /// Sends an event. Returns the status code and the answer.
    pub async fn send(&self, ask: &Ask<'_>) -> Result<(StatusCode, Value)> {
        self.post(&ask.body().to_string(), Some(&self.token)).await
    }

    /// Sends any bytes with any token.
    pub async fn post(&self, body: &str, token: Option<&str>) -> Result<(StatusCode, Value)> {
        let url = format!("{}/v1/events", self.forward.url());
        let mut request =
            self.http.post(url).header("content-type", "application/json").body(body.to_owned());
        if let Some(token) = token {
            request = request.bearer_auth(token);
        }
        let answer = request.send().await?;
        let status = answer.status();
        let text = answer.text().await?;
        let value = serde_json::from_str(&text).with_context(|| format!("{status} without JSON: {text}"))?;
        Ok((status, value))
    }

    /// One event's session, or `None` if this signer does not know it.
    pub async fn event(&self, key: &str) -> Result<Option<Value>> {
        let url = format!("{}/v1/events/{key}", self.forward.url());
        let answer = self.http.get(url).bearer_auth(&self.token).send().await?;
        if answer.status() == StatusCode::NOT_FOUND {
            return Ok(None);
        }
        Ok(Some(answer.error_for_status()?.json().await?))
    }

    /// The group as this signer sees it.
    pub async fn group(&self) -> Result<Value> {
        let url = format!("{}/v1/group", self.forward.url());
        let answer = self.http.get(url).bearer_auth(&self.token).send().await?;
        Ok(answer.error_for_status()?.json().await?)
    }

    /// Waits until an event is in one of these states. Returns its session.
    pub async fn event_in(&self, key: &str, states: &[&str], seconds: u64) -> Result<Value> {
        until(&format!("event {key} is {}", states.join(" or ")), seconds, async || {
            let session = match self.event(key).await {
                Ok(Some(session)) => session,
                Ok(None) => return Ok(Err("the signer does not know it".to_owned())),
                Err(error) => return Ok(Err(format!("{error:#}"))),
            };
            let state = session["state"].as_str().unwrap_or_default();
            Ok(if states.contains(&state) { Ok(session) } else { Err(session.to_string()) })
        })
        .await
    }
}

/// Sends a request that must be taken. Returns the key of its event.
pub(crate) async fn submit(api: &Api, ask: &Ask<'_>) -> Result<String> {
    let (status, answer) = api.send(ask).await?;
    ensure!(status.is_success(), "the API answered {status}: {answer}");
    Ok(answer["event"].as_str().with_context(|| format!("no event in {answer}"))?.to_owned())
}
