//! The routes that show what the policy's volumes have left, and what would happen to a payment now.

use axum::{Json, body::Bytes, extract::State};
use igra_core::{
    BudgetOf, BudgetView, Denial, DenialCode, Forecast, HeldBy, SessionState, UnixSeconds, VolumeWindow,
};
use igra_events::Submission;
use igra_tx::EventKey;
use schemars::JsonSchema;
use serde::Serialize;

use crate::{
    api::{
        Api,
        answers::{legible, sompi},
        auth::{MayRead, MaySubmit},
        error::ApiError,
    },
    node::RuleNames,
};

/// The volumes as this signer counts them.
#[derive(Debug, Serialize, JsonSchema)]
pub struct Budgets {
    member: String,
    budgets: Vec<Budget>,
}

#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
struct Budget {
    rule: String,
    window: Window,
    scope: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    source: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    destination: Option<String>,
    limit_sompi: String,
    used_sompi: String,
    promised_sompi: String,
    free_sompi: String,
    frees_at: Option<UnixSeconds>,
}

/// As in the policy's file.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
enum Window {
    Seconds(u64),
    UtcDay(bool),
}

/// The answer to a simulated payment.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Simulated {
    event: EventKey,
    #[serde(flatten)]
    fate: Fate,
}

#[derive(Debug, Serialize, JsonSchema)]
#[serde(tag = "result", rename_all = "snake_case", rename_all_fields = "camelCase")]
enum Fate {
    Allowed { fee_sompi: String },
    Held { denial: Denial, until: Option<UnixSeconds>, by: Vec<Holding> },
    LacksFunds { needed_sompi: String, available_sompi: String },
    NoTransaction { code: &'static str, why: String },
    NotReady { code: &'static str, why: String },
    Denied { denial: Denial },
    Full { allowed: usize },
    Replayed { first_payload: String },
    Known { state: SessionState },
}

/// A volume without room.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
struct Holding {
    rule: String,
    used_sompi: String,
    limit_sompi: String,
    until: Option<UnixSeconds>,
}

pub async fn list(_: MayRead, State(api): State<Api>) -> Result<Json<Budgets>, ApiError> {
    let (budgets, names) = api.handle.budgets().await?;
    let budgets = budgets.into_iter().map(|budget| Budget::new(budget, &names)).collect();
    Ok(Json(Budgets { member: api.identity.member.clone(), budgets }))
}

/// Takes the same body as an event, and changes nothing.
pub async fn simulate(
    _: MaySubmit,
    State(api): State<Api>,
    body: Bytes,
) -> Result<Json<Simulated>, ApiError> {
    let event = api.verify(Submission::parse(&body)?)?;
    let (key, recipient) = (event.payment.event, event.payment.recipient.to_address(api.identity.network));
    let (forecast, names) = api.handle.simulate(event).await?;
    Ok(Json(Simulated { event: key, fate: Fate::new(forecast, recipient.as_deref(), &names) }))
}

impl Budget {
    fn new(view: BudgetView, names: &RuleNames) -> Self {
        let BudgetView { rule, window, limit, of, used, promised, free, frees_at } = view;
        let (scope, source, destination) = match of {
            BudgetOf::Group => ("group", None, None),
            BudgetOf::Source(name) => ("source", Some(name.0), None),
            BudgetOf::Destination(address) => ("destination", None, address),
        };
        Self {
            rule: name_of(rule, names),
            window: match window {
                VolumeWindow::Rolling { seconds } => Window::Seconds(seconds),
                VolumeWindow::UtcDay => Window::UtcDay(true),
            },
            scope,
            source,
            destination,
            limit_sompi: sompi(limit),
            used_sompi: sompi(used),
            promised_sompi: sompi(promised),
            free_sompi: sompi(free),
            frees_at,
        }
    }
}

impl Fate {
    fn new(forecast: Forecast, recipient: Option<&str>, names: &RuleNames) -> Self {
        match forecast {
            Forecast::Allowed { fee } => Self::Allowed { fee_sompi: sompi(fee) },
            Forecast::Held { denial, by } => {
                // The payment has room when the last of these volumes has.
                let until = by.iter().map(|held| held.until).collect::<Option<Vec<_>>>();
                let until =
                    until.filter(|_| denial.code == DenialCode::VolumeExceeded).into_iter().flatten().max();
                let by = by.into_iter().map(|held| Holding::new(held, names)).collect();
                Self::Held { denial, until, by }
            }
            Forecast::LacksFunds { needed, available } => {
                Self::LacksFunds { needed_sompi: sompi(needed), available_sompi: sompi(available) }
            }
            Forecast::NoTransaction { code, why } => Self::NoTransaction { code, why },
            Forecast::NotReady { code, why } => Self::NotReady { code: code.as_str(), why },
            Forecast::Denied(denial) => Self::Denied { denial: legible(denial, recipient) },
            Forecast::Full { waiting } => Self::Full { allowed: waiting },
            Forecast::Replayed { first } => Self::Replayed { first_payload: first.to_string() },
            Forecast::Known(state) => Self::Known { state },
        }
    }
}

impl Holding {
    fn new(held: HeldBy, names: &RuleNames) -> Self {
        let HeldBy { rule, used, limit, until } = held;
        Self { rule: name_of(rule, names), used_sompi: sompi(used), limit_sompi: sompi(limit), until }
    }
}

fn name_of(rule: usize, names: &RuleNames) -> String {
    names.get(rule).cloned().unwrap_or_else(|| rule.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;
    use igra_group::Sompi;
    use serde_json::json;

    fn names() -> RuleNames {
        ["day", "hour"].map(str::to_owned).into()
    }

    #[test]
    fn a_payment_is_held_until_the_last_volume_has_room() {
        let denial = Denial {
            code: igra_core::DenialCode::VolumeExceeded,
            rule: "volume".to_owned(),
            actual: "2 KAS".to_owned(),
            allowed: "1 KAS".to_owned(),
        };
        let held = |rule, until: Option<u64>| HeldBy {
            rule,
            used: Sompi(3),
            limit: Sompi(4),
            until: until.map(UnixSeconds),
        };
        let fate = |by| {
            let fate = Fate::new(Forecast::Held { denial: denial.clone(), by }, None, &names());
            serde_json::to_value(fate).unwrap()
        };
        let told = fate(vec![held(1, Some(70)), held(0, Some(90))]);
        assert_eq!((&told["result"], &told["until"]), (&json!("held"), &json!(90)));
        let first = json!({"rule": "hour", "usedSompi": "3", "limitSompi": "4", "until": 70});
        assert_eq!(told["by"][0], first);
        assert_eq!(fate(vec![held(1, Some(70)), held(0, None)])["until"], json!(null));
    }

    #[test]
    fn a_budget_is_shown_with_its_rule_and_its_window_as_the_policy_writes_them() {
        let view = BudgetView {
            rule: 1,
            window: VolumeWindow::Rolling { seconds: 3_600 },
            limit: Sompi(9),
            of: BudgetOf::Destination(Some("kaspasim:qq".to_owned())),
            used: Sompi(7),
            promised: Sompi(2),
            free: Sompi(2),
            frees_at: Some(UnixSeconds(50)),
        };
        let shown = serde_json::to_value(Budget::new(view, &names())).unwrap();
        let expected = json!({
            "rule": "hour", "window": {"seconds": 3600}, "scope": "destination", "destination": "kaspasim:qq",
            "limitSompi": "9", "usedSompi": "7", "promisedSompi": "2", "freeSompi": "2", "freesAt": 50,
        });
        assert_eq!(shown, expected);
    }
}
