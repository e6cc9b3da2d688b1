//! Makes `openapi.json`, the description of the API for programs, from the routes and their types.

mod plain;

use schemars::{Schema, SchemaGenerator, generate::SchemaSettings, transform::RecursiveTransform};
use serde_json::{Map, Value, json};

use crate::{
    refusal::{DETAILS, codes},
    routes::{self, Callers, Description},
};

/// The whole description.
pub fn document() -> Value {
    let settings = SchemaSettings::draft2020_12().for_serialize().with(|settings| {
        settings.definitions_path = "/components/schemas".into();
        settings.meta_schema = None;
    });
    // The defaults serve only to parse the responses of the previous release. The current signer sends every field.
    let without_defaults = RecursiveTransform(|schema: &mut Schema| _ = schema.remove("default"));
    let mut answers =
        settings.with_transform(plain::PlainEnums).with_transform(without_defaults).into_generator();
    // Some fields are optional in a request body, but always present in a response. So the two have separate schemas.
    let settings = SchemaSettings::draft2020_12().for_deserialize().with(|settings| {
        settings.inline_subschemas = true;
        settings.meta_schema = None;
    });
    let mut bodies = settings.into_generator();
    let mut paths = Map::new();
    for route in routes::all() {
        let path = paths.entry(&*route.path).or_insert_with(|| json!({}));
        path[route.method.as_str().to_lowercase()] = operation(&route, &mut answers, &mut bodies);
    }
    let mut schemas = answers.take_definitions(true);
    paths.values_mut().for_each(|path| plain::name_titled(path, &mut schemas));
    plain::name_tagged(&mut schemas);
    schemas.insert("Refusal".to_owned(), refusal());
    // Generators would call it `RefusalCode`, which is the name of the members' refusals of a proposal.
    let code =
        json!({ "type": "string", "enum": codes(), "description": "A stable, machine-readable error code" });
    schemas.insert("ErrorCode".to_owned(), code);
    json!({
        "openapi": "3.1.0",
        "info": {
            "title": "Igra signer",
            "version": env!("CARGO_PKG_VERSION"),
            "description": "The HTTP API of one member of an Igra group. Amounts are in \
                            sompi, and times are in seconds since 1970 (UTC). Paths and \
                            fields call a payment request an event.",
            "license": { "name": "Apache-2.0", "identifier": "Apache-2.0" },
        },
        "paths": paths,
        "components": {
            "schemas": schemas,
            "responses": { "Refusal": {
                "description": "An error response",
                "content": { "application/json": { "schema": { "$ref": "#/components/schemas/Refusal" } } },
            } },
            "securitySchemes": {
                "token": { "type": "http", "scheme": "bearer" },
                "password": { "type": "http", "scheme": "basic", "description": "Any user name, with a token as the password" },
            },
        },
    })
}

fn operation(route: &Description, answers: &mut SchemaGenerator, bodies: &mut SchemaGenerator) -> Value {
    let refusal = match route.response {
        Some(_) => json!({ "$ref": "#/components/responses/Refusal" }),
        // The status page returns its own errors as HTML too.
        None => json!({
            "description": "An error page or an error response",
            "content": {
                "text/html": {},
                "application/json": { "schema": { "$ref": "#/components/schemas/Refusal" } },
            },
        }),
    };
    let mut responses = Map::from_iter([("default".to_owned(), refusal)]);
    for status in route.statuses {
        let content = match route.response {
            Some(schema) => json!({ "application/json": { "schema": plain::of_content(schema(answers)) } }),
            None => json!({ "text/html": {} }),
        };
        let response = json!({ "description": route.about, "content": content });
        responses.insert(status.to_string(), response);
    }
    let mut operation = json!({
        "operationId": operation_id(route),
        "summary": route.about,
        "parameters": parameters(route, bodies),
        "responses": responses,
    });
    match route.callers {
        Callers::Everybody => {}
        Callers::With(role) => {
            operation["description"] = format!("Needs a token with the role `{}`.", role.as_str()).into();
            operation["security"] = match route.response {
                Some(_) => json!([{ "token": [] }]),
                None => json!([{ "token": [] }, { "password": [] }]),
            };
        }
        Callers::AtTheSocket => {
            operation["description"] =
                "Available only over the Unix socket `api.sock` in the signer's data directory. No token \
                 grants access over the network."
                    .into();
        }
    }
    if let Some(schema) = route.body {
        let content = json!({ "application/json": { "schema": plain::of_content(schema(bodies)) } });
        operation["requestBody"] = json!({ "required": true, "content": content });
    }
    operation
}

/// The name of the route in generated clients: `post_v1_events_key_cancel`.
fn operation_id(route: &Description) -> String {
    let words = route.path.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty());
    words.fold(route.method.as_str().to_lowercase(), |id, word| id + "_" + word)
}

fn parameters(route: &Description, schemas: &mut SchemaGenerator) -> Vec<Value> {
    let parts = route.path.split('/').filter_map(|part| part.strip_prefix('{')?.strip_suffix('}'));
    let of_path = parts.map(|name| {
        json!({ "name": name, "in": "path", "required": true, "schema": { "type": "string" }, "description": "The event key of a payment request" })
    });
    let query = route.query.map(|schema| schema(schemas).to_value()).unwrap_or_default();
    let of_query = query["properties"].as_object().into_iter().flatten().map(|(name, field)| {
        let is_required = query["required"].as_array().is_some_and(|names| names.contains(&json!(name)));
        json!({
            "name": name,
            "in": "query",
            "required": is_required,
            "schema": plain::of_parameter(field),
            "description": field["description"],
        })
    });
    of_path.chain(of_query).collect()
}

fn refusal() -> Value {
    let detail = |(name, types, about): (&str, &[&str], &str)| {
        let types = if let [one] = types { json!(one) } else { json!(types) };
        (name.to_owned(), json!({ "type": types, "description": about }))
    };
    let details = Map::from_iter(DETAILS.iter().copied().map(detail));
    json!({
        "type": "object",
        "description": "The body of every error response",
        "required": ["code", "message", "timestamp", "requestId", "details"],
        "additionalProperties": false,
        "properties": {
            "code": { "$ref": "#/components/schemas/ErrorCode", "description": "The machine-readable reason" },
            "message": { "type": "string", "description": "A human-readable description of the error" },
            "timestamp": { "type": "string", "format": "date-time", "description": "When the error occurred" },
            "requestId": { "type": "string", "description": "The client's `x-request-id`, or else a random string. It is also in the header `x-request-id` and in the signer's log" },
            "details": {
                "type": "object",
                "description": "Machine-readable details. The error code determines which fields are present",
                "additionalProperties": false,
                "properties": details,
            },
        },
    })
}
