//! Checks that the OpenAPI description is true: routes, roles, codes, and the responses that all other tests get.

use serde_json::Value;

use super::*;
use crate::ledger::tests::member::Member;
use igra_api::{
    refusal::{DETAILS, codes},
    routes::{self, Callers, Description},
};

fn path(route: &Description) -> String {
    route.path.replace("{key}", &"00".repeat(32))
}

#[tokio::test]
async fn each_route_asks_for_the_role_that_the_description_names() {
    let api = serve(tokens(), often()).await;
    for route in routes::all() {
        let method = route.method.clone();
        let ask = async |token| api.send(method.clone(), &path(&route), token, "").await;
        let role = match route.callers {
            Callers::With(role) => role,
            Callers::Everybody => {
                let status = if route.body.is_some() { StatusCode::BAD_REQUEST } else { StatusCode::OK };
                assert_eq!(ask(None).await.status, status, "{}", route.path);
                continue;
            }
            _ => {
                assert_eq!(ask(Some(ADMIN)).await.status, StatusCode::FORBIDDEN, "{}", route.path);
                continue;
            }
        };
        assert_eq!(ask(None).await.status, StatusCode::UNAUTHORIZED, "{}", route.path);
        // A token of another role.
        let other = if role == Role::Submit { READ } else { SUBMIT };
        let refused = ask(Some(other)).await;
        if route.response.is_none() {
            // The browser must ask for another password, and it does so only after this status.
            assert_eq!(refused.status, StatusCode::UNAUTHORIZED, "{}", route.path);
            assert_ne!(ask(Some(READ)).await.status, StatusCode::UNAUTHORIZED, "{}", route.path);
            continue;
        }
        assert_eq!(refused.status, StatusCode::FORBIDDEN, "{}", route.path);
        assert_eq!(refused.json()["details"]["role"], role.as_str(), "{}", route.path);
    }
}

#[tokio::test]
async fn routes_that_only_the_socket_offers_answer_as_described() {
    let api = serve(Access::Socket, often()).await;
    let disk = tempfile::tempdir().unwrap();
    let folder = json!({ "folder": disk.path().join("monday") });
    let copied = api.send(Method::POST, "/v1/store/backup", None, &folder.to_string()).await;
    assert_eq!((copied.status, copied.json()), (StatusCode::OK, folder));
    let compacts = api.send(Method::POST, "/v1/store/compact", None, "{}").await;
    assert_eq!((compacts.status, compacts.json()), (StatusCode::OK, json!({ "compacts": true })));
}

#[tokio::test]
async fn the_description_is_served_and_is_the_file_in_the_reference() {
    let api = open().await;
    let (status, served) = api.get("/openapi.json").await;
    assert_eq!((status, &served["openapi"]), (StatusCode::OK, &json!("3.1.0")));
    let kept = include_str!("../../../../docs/reference/openapi.json");
    let kept: Value = serde_json::from_str(kept).unwrap();
    assert!(served == kept, "docs/reference/openapi.json is old: cargo xtask gen");
}

#[tokio::test]
async fn each_query_parameter_has_the_type_and_the_bounds_that_its_route_enforces() {
    let (member, api) = (Member::new(), api(OPEN).await);
    let served =
        serve_api(Api { handle: api.handle.clone().with_ledger(&member.ledger), ..api }, often()).await;
    let (document, mut checked) = (document(), 0);
    for (path, methods) in document["paths"].as_object().unwrap() {
        let all = methods["get"]["parameters"].as_array().into_iter().flatten();
        let parameters = Vec::from_iter(all.filter(|it| it["in"] == "query"));
        for parameter in &parameters {
            let (name, schema) = (parameter["name"].as_str().unwrap(), &parameter["schema"]);
            let others = parameters.iter().filter(|it| it["required"] == true && it["name"] != name);
            let others = String::from_iter(others.map(|it| format!("{}=1&", it["name"].as_str().unwrap())));
            let is_refused = async |pair: String| {
                served.get(&format!("{path}?{others}{pair}")).await.0 == StatusCode::BAD_REQUEST
            };
            assert_eq!(parameter["required"], is_refused(String::new()).await, "{path} without {name}");
            for (value, is_valid) in samples(name, schema) {
                assert_eq!(
                    is_refused(format!("{name}={value}")).await,
                    !is_valid,
                    "{path} with {name}={value}"
                );
            }
            checked += 1;
        }
    }
    assert!(checked > 20);
}

/// Values at the bounds of a parameter, and whether its schema allows each.
fn samples(name: &str, schema: &Value) -> Vec<(String, bool)> {
    match schema["type"].as_str() {
        Some("integer") => {
            let least = i128::from(schema["minimum"].as_u64().unwrap());
            let most = i128::from(schema["maximum"].as_u64().unwrap_or(u64::MAX));
            // The route would wait that long.
            let valid_most = if name == "wait" { least } else { most };
            let values = [(least - 1, false), (least, true), (valid_most, true), (most + 1, false)];
            Vec::from(values.map(|(value, is_valid)| (value.to_string(), is_valid)))
        }
        Some("boolean") => vec![("true".to_owned(), true), ("1".to_owned(), false)],
        Some("string") if ["after", "event", "id", "proposals", "since", "source"].contains(&name) => {
            Vec::new()
        }
        _ => panic!("{name} is neither an integer, a boolean nor a known text: {schema}"),
    }
}

#[test]
fn the_reference_names_every_route_every_code_and_every_detail() {
    let api = include_str!("../../../../docs/reference/api.md");
    let generated = include_str!("../../../../docs/reference/routes.md");
    for route in routes::all() {
        let shown = format!("`{} {}`", route.method, route.path);
        assert!(generated.contains(&shown), "{shown}");
    }
    for code in codes() {
        assert!(api.contains(&format!("| `{code}` |")), "{code}");
    }
    for (name, _, _) in DETAILS {
        assert!(generated.contains(&format!("`details.{name}`")), "{name}");
    }
}

#[test]
fn both_client_packages_retry_the_same_codes_and_assume_their_documented_statuses() {
    let api = include_str!("../../../../docs/reference/api.md");
    let python = include_str!("../../../../clients/python/src/igra_client/_http.py");
    let typescript = include_str!("../../../../clients/typescript/src/http.ts");
    for (list, status) in [("TRANSIENT", "4"), ("TURNED_AWAY", "503")] {
        let listed = strings_of(python, list);
        assert!(!listed.is_empty(), "{list}");
        assert_eq!(listed, strings_of(typescript, list), "{list}");
        for code in listed {
            assert!(api.contains(&format!("| `{code}` | {status}")), "{code} in {list}");
        }
    }
}

/// The strings in the list or set that a client's source code assigns to `constant`.
fn strings_of<'a>(source: &'a str, constant: &str) -> Vec<&'a str> {
    let (_, rest) = source.split_once(&format!("{constant} = ")).unwrap();
    let (items, _) = rest.split_once([']', '}']).unwrap();
    items.split('"').skip(1).step_by(2).collect()
}

#[test]
fn every_part_that_the_description_refers_to_is_in_it() {
    fn references(value: &Value, found: &mut Vec<String>) {
        match value {
            Value::Object(fields) => {
                found.extend(fields.get("$ref").and_then(Value::as_str).map(str::to_owned));
                fields.values().for_each(|value| references(value, found));
            }
            Value::Array(values) => values.iter().for_each(|value| references(value, found)),
            _ => {}
        }
    }
    let document = document();
    let mut found = Vec::new();
    references(&document, &mut found);
    assert!(found.len() > 20);
    for reference in found {
        assert!(document.pointer(reference.trim_start_matches('#')).is_some(), "{reference}");
    }
}

#[test]
fn an_answer_that_the_description_does_not_allow_is_noticed() {
    let document = document();
    let schema = json!({ "$ref": "#/components/schemas/Receipt" });
    let fits = |answer: Value| igra_test_kit::schema::misfit(&document, &schema, &answer).is_none();
    let key = "00".repeat(32);
    assert!(fits(json!({ "event": key, "state": "paid", "source": "desk", "final": true })));
    assert!(!fits(json!({ "event": key, "state": "rich", "source": "desk", "final": true })));
    assert!(!fits(json!({ "state": "paid", "source": "desk", "final": true })));
    assert!(!fits(json!({ "event": "00", "state": "paid", "source": "desk", "final": true })));
}
