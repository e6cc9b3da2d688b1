//! Writes the reference of the API's routes and types from its OpenAPI description.

use std::fmt::Write;

use anyhow::{Result, ensure};
use serde_json::Value;

use super::tables::row;

const HEAD: &str = "<!-- Written by `cargo xtask gen` from the comments in signer/api; not to be edited. -->\n\
    # Routes and types of the API\n\n\
    [`openapi.json`](openapi.json) has the same for programs. The [HTTP API](api.md) covers authentication, the feeds, errors\n\
    and limits. Paths and fields call a payment request an *event*.\n\n\
    ## Routes\n\n| route | needs | response | purpose |\n|---|---|---|---|\n";
const FIELDS: &str = "| field | type | meaning |\n|---|---|---|\n";

/// The page for a description.
pub fn text(description: &Value) -> Result<String> {
    let (mut page, mut requests) = (HEAD.to_owned(), String::new());
    for (path, methods) in entries(&description["paths"]) {
        for (method, operation) in entries(methods) {
            let route = format!("`{} {path}`", method.to_uppercase());
            let (_, response) = entries(&operation["responses"]).next().unwrap_or((path, &Value::Null));
            let response = json_of(response).map_or_else(|| "HTML".to_owned(), kind_of);
            page += &row(&[route.clone(), needs(operation), response, words(&operation["summary"])]);
            let fields = request(operation);
            if !fields.is_empty() {
                write!(requests, "\n### {route}\n\n{FIELDS}{}", fields.concat())?;
            }
        }
    }
    write!(page, "\n## Query parameters and request bodies\n{requests}\n## Types\n")?;
    for (name, schema) in entries(&description["components"]["schemas"]) {
        write!(page, "\n### {name}\n\n{}\n", words(&schema["description"]))?;
        let fields = rows(schema, "");
        if !fields.is_empty() {
            write!(page, "\n{FIELDS}{}", fields.concat())?;
        }
    }
    let bare = Vec::from_iter(page.lines().filter(|line| line.ends_with("|  |") && !line.contains("](#")));
    ensure!(bare.is_empty(), "these fields of the API need a comment:\n{}", bare.join("\n"));
    Ok(page)
}

/// The role of the token, from the sentence that the description has for it.
fn needs(operation: &Value) -> String {
    match (operation["description"].as_str(), operation.get("security")) {
        (Some(sentence), Some(_)) => format!("`{}`", sentence.split('`').nth(1).unwrap_or_default()),
        (Some(_), None) => "the Unix socket".to_owned(),
        (None, _) => "no token".to_owned(),
    }
}

fn request(operation: &Value) -> Vec<String> {
    let query = items(&operation["parameters"]).filter(|parameter| parameter["in"] == "query");
    let mut fields = Vec::from_iter(query.map(|parameter| {
        row(&[
            format!("`{}`", words(&parameter["name"])),
            "query".to_owned(),
            words(&parameter["description"]),
        ])
    }));
    match json_of(&operation["requestBody"]) {
        Some(body) if body.get("$ref").is_some() => {
            fields.push(row(&["body".to_owned(), kind_of(body), String::new()]))
        }
        Some(body) => fields.extend(rows(body, "")),
        None => {}
    }
    fields
}

fn rows(schema: &Value, prefix: &str) -> Vec<String> {
    let mut found = Vec::new();
    for (name, field) in entries(&schema["properties"]).filter(|(_, field)| field.get("const").is_none()) {
        // The comment of an enum's variant is on the object around its only field.
        let is_variant = field.get("properties").is_some() && entries(&schema["properties"]).count() == 1;
        let meaning = field.get("description").or(schema.get("description").filter(|_| is_variant));
        found.push(row(&[
            format!("`{prefix}{name}`"),
            kind_of(field),
            meaning.map(words).unwrap_or_default(),
        ]));
        found.extend(rows(field, &format!("{prefix}{name}.")));
    }
    if let Some(item) = schema.get("items") {
        found.extend(rows(item, &format!("{}[].", prefix.trim_end_matches('.'))));
    }
    for choice in choices(schema) {
        let fields = rows(choice, prefix);
        if let Some(case) =
            case_of(choice).or_else(|| (prefix.is_empty() && !fields.is_empty()).then(String::new))
        {
            found.push(row(&[
                format!("**alternative{case}**"),
                String::new(),
                words(&choice["description"]),
            ]));
        }
        found.extend(fields);
    }
    found
}

/// What tells one form of an object from the others.
fn case_of(choice: &Value) -> Option<String> {
    let tag = entries(&choice["properties"]).find_map(|(name, field)| Some((name, field.get("const")?)));
    match tag {
        Some((name, value)) => Some(format!(": `\"{name}\": {value}`")),
        None => choice.get("const").map(|value| format!(": `{value}`")),
    }
}

fn kind_of(schema: &Value) -> String {
    if let Some(name) = schema["$ref"].as_str().and_then(|path| path.rsplit('/').next()) {
        return format!("[{name}](#{})", name.to_lowercase());
    }
    let names = items(&schema["type"]).chain([&schema["type"]]).filter_map(Value::as_str);
    let named = names.map(|name| match name {
        "array" => format!("list of {}", kind_of(&schema["items"])),
        name => name.to_owned(),
    });
    let mut kinds = Vec::from_iter(named.chain(choices(schema).map(kind_of)));
    kinds.dedup();
    if kinds.is_empty() { "any".to_owned() } else { kinds.join(" or ") }
}

fn json_of(message: &Value) -> Option<&Value> {
    message["content"]["application/json"].get("schema")
}

fn choices(schema: &Value) -> impl Iterator<Item = &Value> {
    items(&schema["oneOf"]).chain(items(&schema["anyOf"]))
}

fn entries(object: &Value) -> impl Iterator<Item = (&String, &Value)> {
    object.as_object().into_iter().flatten()
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

fn words(text: &Value) -> String {
    text.as_str().unwrap_or_default().to_owned()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_route_has_its_role_its_parameters_and_a_link_to_its_response() {
        let page =
            text(&described(&json!({ "type": ["string", "null"], "description": "The cursor." }))).unwrap();

        for line in [
            "| `GET /v1/feed` | `read` | [Page](#page) | Lists items |",
            "| `after` | query | A cursor |",
            "| `next` | string or null | The cursor. |",
        ] {
            assert!(page.lines().any(|it| it == line), "{line} is not in\n{page}");
        }
    }

    #[test]
    fn a_field_without_a_comment_is_an_error() {
        let error = text(&described(&json!({ "type": "string" }))).unwrap_err();

        assert!(error.to_string().ends_with("| `next` | string |  |"), "{error}");
    }

    fn described(next: &Value) -> Value {
        let response = json!({ "content": { "application/json": { "schema": { "$ref": "#/components/schemas/Page" } } } });
        json!({
            "paths": { "/v1/feed": { "get": {
                "summary": "Lists items",
                "description": "Needs a token with the role `read`.",
                "security": [],
                "parameters": [{ "name": "after", "in": "query", "description": "A cursor" }],
                "responses": { "200": response },
            } } },
            "components": { "schemas": { "Page": { "properties": { "next": next } } } },
        })
    }
}
