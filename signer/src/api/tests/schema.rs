//! Compares every response that a test gets with the OpenAPI description.

use axum::http::Method;
use igra_test_kit::schema::misfit;
use serde_json::Value;

use super::http::Answer;
use crate::api::document;

/// Fails unless `openapi.json` describes the response. The admin port is not described there.
pub(super) fn check(method: &Method, path: &str, answer: &Answer) {
    if path.starts_with("/health") || path == "/metrics" {
        return;
    }
    let document = document();
    let content = described(&document, method, path, answer.status.as_u16());
    if answer.headers.get("content-type").is_some_and(|kind| kind.starts_with("text/html")) {
        assert!(content.get("text/html").is_some(), "{method} {path} shows a page");
        return;
    }
    let schema = &content["application/json"]["schema"];
    if let Some(misfit) = misfit(&document, schema, &answer.json()) {
        panic!("{method} {path}: {misfit}\n{}", answer.text);
    }
}

/// The described content of a response with this status. A status without its own description is an error response.
fn described<'a>(document: &'a Value, method: &Method, path: &str, status: u16) -> &'a Value {
    let path = path.split('?').next().unwrap_or_default();
    let paths = document["paths"].as_object().expect("the document has paths");
    let operations = paths.iter().find(|(template, _)| is_path(template, path)).map(|(_, found)| found);
    let operation = operations.map_or(&Value::Null, |found| &found[method.as_str().to_lowercase()]);
    let responses = &operation["responses"];
    if status < 400 {
        let content = &responses[status.to_string()]["content"];
        assert!(content.is_object(), "an answer with status {status} is not described");
        return content;
    }
    match &responses["default"]["content"] {
        Value::Null => &document["components"]["responses"]["Refusal"]["content"],
        content => content,
    }
}

fn is_path(template: &str, path: &str) -> bool {
    let parts = || template.split('/').zip(path.split('/'));
    template.split('/').count() == path.split('/').count()
        && parts().all(|(template, part)| template.starts_with('{') || template == part)
}
