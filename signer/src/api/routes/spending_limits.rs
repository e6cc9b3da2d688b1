//! The routes that show the usage of the spending limits, and simulate a payment.

use axum::{Json, body::Bytes, extract::State};
use igra_api::{Budget, Budgets, Fate, Simulated};
use igra_events::Submission;

use crate::api::{Api, error::ApiError};

pub(crate) async fn list(State(api): State<Api>) -> Result<Json<Budgets>, ApiError> {
    let (budgets, names) = api.handle.budgets().await?;
    let budgets = budgets.into_iter().map(|budget| Budget::new(budget, &names)).collect();
    Ok(Json(Budgets::new(api.identity.member.clone(), budgets)))
}

/// Accepts the same body as `POST /v1/events`, and changes nothing.
pub(crate) async fn simulate(State(api): State<Api>, body: Bytes) -> Result<Json<Simulated>, ApiError> {
    let event = api.verify(Submission::parse(&body)?)?;
    let (key, recipient) = (event.payment.event, event.payment.recipient.to_address(api.identity.network));
    let (forecast, names) = api.handle.simulate(event).await?;
    Ok(Json(Simulated::new(key, Fate::new(forecast, recipient.as_deref(), &names))))
}
