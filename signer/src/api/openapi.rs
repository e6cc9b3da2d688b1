//! Makes `openapi.json`, the description of the API for programs, from the table of routes and the types of their
//! answers.

mod plain;

use std::sync::LazyLock;

use axum::Json;
use igra_core::DenialCode;
use schemars::{SchemaGenerator, generate::SchemaSettings};
use serde_json::{Map, Value, json};

use super::routes::{self, Callers, Route};
use crate::events::VerifyCode;

/// Codes of refusals that are in no other list.
const OWN_CODES: [&str; 27] = [
    "audit_unreadable",
    "backup_failed",
    "body_too_large",
    "busy",
    "challenge_invalid",
    "disk_nearly_full",
    "event_replayed",
    "payment_unknown",
    "forbidden",
    "group_moved",
    "internal",
    "late",
    "malformed_cursor",
    "method_not_allowed",
    "not_found",
    "nothing_to_do",
    "rate_limited",
    "reason_missing",
    "stopped",
    "stopping",
    "timeout",
    "tls_required",
    "tokens_unreadable",
    "too_many_waiting",
    "unauthorized",
    "unavailable",
    "unknown_event",
];

/// The details that refusals may have: name, types and meaning.
pub const DETAILS: [(&str, &[&str], &str); 21] = [
    ("actual", &["string"], "What the payment asks for"),
    ("allowed", &["string", "integer"], "What the rule allows, or how many events may be open"),
    ("allowedBytes", &["integer"], "The largest body"),
    ("cause", &["string"], "Why the signer is halted"),
    ("event", &["string"], "The key of the event"),
    ("field", &["string"], "The part of the request that is wrong"),
    ("firstPayload", &["string"], "The hash of the payload that came first with this id"),
    ("firstSeen", &["integer"], "When that one came"),
    ("from", &["integer"], "The beginning of the time for which the member cannot account"),
    ("mayHaveMissed", &["boolean"], "The member does not know all that the group has paid"),
    (
        "retryAfterSeconds",
        &["integer"],
        "How many seconds to wait before another try, as in the header `Retry-After`",
    ),
    ("role", &["string"], "The role that the token lacks"),
    ("rule", &["string"], "The place in the policy of the rule that denies"),
    ("since", &["integer"], "Since when the signer is halted"),
    ("source", &["string"], "The source that has too many open events"),
    ("successor", &["string"], "The address of the group to which this one has moved"),
    ("to", &["integer"], "The end of the time for which the member cannot account"),
    ("transaction", &["string"], "The transaction that paid the id"),
    ("waiting", &["integer"], "How many requests wait"),
    ("why", &["string"], "Why an order would change nothing"),
    ("withinMs", &["integer"], "The time limit that was exceeded"),
];

static DOCUMENT: LazyLock<Value> = LazyLock::new(document);

pub async fn serve() -> Json<&'static Value> {
    Json(&DOCUMENT)
}

/// The whole description.
pub fn document() -> Value {
    let settings = SchemaSettings::draft2020_12().for_serialize().with(|settings| {
        settings.definitions_path = "/components/schemas".into();
        settings.meta_schema = None;
    });
    let mut answers = settings.with_transform(plain::PlainEnums).into_generator();
    // Some fields may be left out in a body, but are always there in an answer. So the two have separate schemas.
    let settings = SchemaSettings::draft2020_12().for_deserialize().with(|settings| {
        settings.inline_subschemas = true;
        settings.meta_schema = None;
    });
    let mut bodies = settings.into_generator();
    let mut paths = Map::new();
    for route in routes::all() {
        let path = paths.entry(route.path).or_insert_with(|| json!({}));
        path[route.method] = operation(&route, &mut answers, &mut bodies);
    }
    let mut schemas = answers.take_definitions(true);
    paths.values_mut().for_each(|path| plain::name_titled(path, &mut schemas));
    plain::name_tagged(&mut schemas);
    schemas.insert("Refusal".to_owned(), refusal());
    // Generators would call it `RefusalCode`, which is the name of the members' refusals of a proposal.
    let code = json!({ "type": "string", "enum": codes(), "description": "Stable: programs decide by it" });
    schemas.insert("ErrorCode".to_owned(), code);
    json!({
        "openapi": "3.1.0",
        "info": {
            "title": "Igra signer",
            "version": env!("CARGO_PKG_VERSION"),
            "description": "The HTTP API of one member of a signing group. Amounts are sompi, times are seconds since 1970 in UTC.",
            "license": { "name": "Apache-2.0", "identifier": "Apache-2.0" },
        },
        "paths": paths,
        "components": {
            "schemas": schemas,
            "responses": { "Refusal": {
                "description": "Why nothing was done",
                "content": { "application/json": { "schema": { "$ref": "#/components/schemas/Refusal" } } },
            } },
            "securitySchemes": {
                "token": { "type": "http", "scheme": "bearer" },
                "password": { "type": "http", "scheme": "basic", "description": "Any name, and a token as the password" },
            },
        },
    })
}

fn operation(route: &Route, answers: &mut SchemaGenerator, bodies: &mut SchemaGenerator) -> Value {
    let refusal = match route.answer {
        Some(_) => json!({ "$ref": "#/components/responses/Refusal" }),
        // The refusals of the page itself are pages, too.
        None => json!({
            "description": "Why nothing is shown",
            "content": {
                "text/html": {},
                "application/json": { "schema": { "$ref": "#/components/schemas/Refusal" } },
            },
        }),
    };
    let mut responses = Map::from_iter([("default".to_owned(), refusal)]);
    for status in route.statuses {
        let content = match route.answer {
            Some(schema) => json!({ "application/json": { "schema": plain::of_content(schema(answers)) } }),
            None => json!({ "text/html": {} }),
        };
        let response = json!({ "description": route.about, "content": content });
        responses.insert(status.to_string(), response);
    }
    let mut operation = json!({
        "operationId": operation_id(route),
        "summary": route.about,
        "parameters": parameters(route),
        "responses": responses,
    });
    match route.callers {
        Callers::Everybody => {}
        Callers::With(role) => {
            operation["description"] = format!("Needs a token with the role `{}`.", role.as_str()).into();
            operation["security"] = match route.answer {
                Some(_) => json!([{ "token": [] }]),
                None => json!([{ "token": [] }, { "password": [] }]),
            };
        }
        Callers::AtTheSocket => {
            operation["description"] =
                "Only over the socket `api.sock` in the signer's data folder. No token is enough.".into();
        }
    }
    if let Some(schema) = route.body {
        let content = json!({ "application/json": { "schema": plain::of_content(schema(bodies)) } });
        operation["requestBody"] = json!({ "required": true, "content": content });
    }
    operation
}

/// The name of the route in generated clients: `post_v1_events_key_cancel`.
fn operation_id(route: &Route) -> String {
    let words = route.path.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty());
    words.fold(route.method.to_owned(), |id, word| id + "_" + word)
}

fn parameters(route: &Route) -> Vec<Value> {
    let parts = route.path.split('/').filter_map(|part| part.strip_prefix('{')?.strip_suffix('}'));
    let of_path = parts.map(|name| {
        json!({ "name": name, "in": "path", "required": true, "schema": { "type": "string" }, "description": "The key of an event" })
    });
    let of_query = route.query.iter().map(|(name, about)| {
        json!({ "name": name, "in": "query", "schema": { "type": "string" }, "description": about })
    });
    of_path.chain(of_query).collect()
}

/// Every code that a refusal can have, in order.
pub fn codes() -> Vec<&'static str> {
    let verified = VerifyCode::ALL.map(VerifyCode::as_str);
    let denied = DenialCode::ALL.map(DenialCode::as_str);
    let mut codes = [&OWN_CODES[..], &verified, &denied].concat();
    codes.sort_unstable();
    codes.dedup();
    codes
}

fn refusal() -> Value {
    let detail = |(name, types, about): (&str, &[&str], &str)| {
        let types = if let [one] = types { json!(one) } else { json!(types) };
        (name.to_owned(), json!({ "type": types, "description": about }))
    };
    let details = Map::from_iter(DETAILS.map(detail));
    json!({
        "type": "object",
        "description": "Every refusal has this shape",
        "required": ["code", "message", "timestamp", "requestId", "details"],
        "additionalProperties": false,
        "properties": {
            "code": { "$ref": "#/components/schemas/ErrorCode" },
            "message": { "type": "string", "description": "For people" },
            "timestamp": { "type": "string", "format": "date-time" },
            "requestId": { "type": "string", "description": "Also in the header `x-request-id` and in the signer's log" },
            "details": {
                "type": "object",
                "description": "What a program needs to act on it. Which of them are there depends on the code",
                "additionalProperties": false,
                "properties": details,
            },
        },
    })
}
