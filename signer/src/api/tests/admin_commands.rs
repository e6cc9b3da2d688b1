//! Tests who may send admin commands, and the responses to them.

use super::*;

#[tokio::test]
async fn admin_commands_need_the_role_admin_and_a_reason_and_report_nothing_to_do() {
    let api = serve_api(halted(api(tokens()).await).await, often()).await;
    let order = async |path, token, body: &str| {
        let answer = api.send(Method::POST, path, Some(token), body).await;
        (answer.status, answer.json())
    };
    let reason = json!({"reason": " the disk was replaced "}).to_string();
    for token in [SUBMIT, READ, HALT] {
        let (status, body) = order("/v1/halt/clear", token, &reason).await;
        assert_eq!((status, &body["details"]["role"]), (StatusCode::FORBIDDEN, &json!("admin")));
    }
    let forged = json!({"reason": "x\n2026-12-17T15:21:40Z  the quarantine is over"}).to_string();
    for bad in ["", "{}", "{\"reason\": \"  \"}", "{\"reason\": \"x\", \"more\": 1}", &forged] {
        let (status, body) = order("/v1/halt/clear", ADMIN, bad).await;
        let expected = ("reason_missing".to_owned(), Some("reason".to_owned()));
        assert_eq!((status, refused(&body)), (StatusCode::BAD_REQUEST, expected), "{bad}");
    }
    let group = api.send(Method::GET, "/v1/group", Some(ADMIN), "").await.json();
    assert_eq!(group["halt"]["stops"][0]["reason"], "it broke");
    let stale = json!({"reason": "the disk was replaced", "halt": "something else"}).to_string();
    for unread in [&stale, &reason] {
        let (status, body) = order("/v1/halt/clear", ADMIN, unread).await;
        assert_eq!((status, &body["details"]["why"]), (StatusCode::CONFLICT, &json!("other_halt")));
    }
    let reason = json!({"reason": " the disk was replaced ", "halt": group["halt"]["text"]}).to_string();

    let (status, cleared) = order("/v1/halt/clear", ADMIN, &reason).await;

    assert_eq!((status, &cleared["halt"]), (StatusCode::OK, &json!(null)));
    let reason = json!({"reason": "the disk was replaced"}).to_string();
    for path in ["/v1/halt/clear", "/v1/quarantine/release", "/v1/predecessor/release"] {
        let (status, body) = order(path, ADMIN, &reason).await;
        assert_eq!((status, refused(&body).0.as_str()), (StatusCode::CONFLICT, "nothing_to_do"));
        assert_eq!(body["details"]["why"], "nothing_to_clear");
    }
    let (status, body) = order("/v1/quarantine/confirm", ADMIN, &reason).await;
    assert_eq!((status, &body["details"]["why"]), (StatusCode::CONFLICT, &json!("not_followed")));
}

#[tokio::test]
async fn a_token_of_role_halt_halts_every_member_and_does_nothing_else() {
    let order = json!({"reason": "the desk's laptop was stolen"}).to_string();
    let halt = async |api: &Served, token| api.send(Method::POST, "/v1/halt", Some(token), &order).await;
    for member in ["alpha", "beta"] {
        let api = serve(tokens_of(member), often()).await;
        for token in [SUBMIT, READ] {
            assert_eq!(halt(&api, token).await.status, StatusCode::FORBIDDEN);
        }
        assert_eq!(api.send(Method::GET, "/v1/group", Some(HALT), "").await.status, StatusCode::FORBIDDEN);
        // A second halt changes nothing and is not an error.
        for _ in 0..2 {
            let answer = halt(&api, HALT).await;
            assert_eq!(answer.status, StatusCode::OK);
            assert_eq!(answer.json()["halt"]["stops"].as_array().unwrap().len(), 1);
        }
        let event =
            api.send(Method::POST, "/v1/events", Some(SUBMIT), &event("a", json!(5 * KAS)).to_string()).await;
        assert_eq!(event.status, StatusCode::SERVICE_UNAVAILABLE);
    }
}

#[tokio::test]
async fn an_administrators_token_is_good_for_one_member() {
    let api = serve(tokens_of("beta"), often()).await;
    let order = json!({"reason": "the disk was replaced"}).to_string();
    assert_eq!(
        api.send(Method::POST, "/v1/halt/clear", Some(ADMIN), &order).await.status,
        StatusCode::UNAUTHORIZED
    );
    assert_eq!(api.send(Method::GET, "/v1/group", Some(READ), "").await.status, StatusCode::OK);
}

#[tokio::test]
async fn without_tokens_admin_commands_are_refused_if_funds_have_value() {
    let api = serve(Access::Open { orders: false }, often()).await;
    let order = json!({"reason": "I feel like it"}).to_string();
    for path in [
        "/v1/halt",
        "/v1/halt/clear",
        "/v1/quarantine/release",
        "/v1/quarantine/confirm",
        "/v1/rulings/restore",
        "/v1/predecessor/release",
    ] {
        let answer = api.send(Method::POST, path, None, &order).await;
        assert_eq!((answer.status, refused(&answer.json()).0.as_str()), (StatusCode::FORBIDDEN, "forbidden"));
    }
    assert_eq!(api.get("/v1/group").await.0, StatusCode::OK);
    assert_eq!(api.post(event("a", json!(5 * KAS)).to_string()).await.0, StatusCode::ACCEPTED);
}

#[tokio::test]
async fn many_requests_are_cancelled_at_once_unless_one_reason_is_invalid() {
    let api = serve(tokens(), often()).await;
    let keys = ["01", "02"].map(|byte| byte.repeat(32));
    let cancel = async |reasons: [&str; 2]| {
        let cancels = [0, 1].map(|at| json!({"event": keys[at], "reason": reasons[at]}));
        let body = json!({"cancels": cancels}).to_string();
        api.send(Method::POST, "/v1/cancels", Some(ADMIN), &body).await.status
    };
    let is_new = async |key: &str| {
        let path = format!("/v1/events/{key}/forbid");
        api.send(Method::POST, &path, Some(ADMIN), r#"{"reason": "alone"}"#).await.status == StatusCode::OK
    };

    assert_eq!(cancel(["wrong list", " "]).await, StatusCode::BAD_REQUEST);
    assert!(is_new(&keys[0]).await);

    for _ in 0..2 {
        assert_eq!(cancel(["wrong list"; 2]).await, StatusCode::OK);
    }
    assert!(!is_new(&keys[1]).await);
}

#[tokio::test]
async fn cancel_lost_and_paid_are_refused_for_an_unknown_request() {
    let api = serve(tokens(), often()).await;
    let reason = json!({"reason": "sent by mistake"}).to_string();
    for order in ["cancel", "lost", "paid"] {
        let path = format!("/v1/events/{}/{order}", "00".repeat(32));
        let answer = api.send(Method::POST, &path, Some(ADMIN), &reason).await;
        let (status, code) = (answer.status, refused(&answer.json()).0);
        assert_eq!((status, code.as_str()), (StatusCode::NOT_FOUND, "unknown_event"));
    }
}

#[tokio::test]
async fn only_an_administrator_declares_utxos_lost_or_a_request_paid_and_only_with_a_reason() {
    let api = serve(tokens(), often()).await;
    let sent = api
        .send(Method::POST, "/v1/events", Some(ADMIN), &event("a", json!(5 * KAS)).to_string())
        .await
        .json();
    let reason = json!({"reason": "a block explorer shows it"}).to_string();
    for (order, why) in [("lost", "nothing_lost"), ("paid", "not_in_doubt")] {
        let path = format!("/v1/events/{}/{order}", sent["event"].as_str().unwrap());
        assert_eq!(api.send(Method::POST, &path, Some(SUBMIT), &reason).await.status, StatusCode::FORBIDDEN);
        let answer = api.send(Method::POST, &path, Some(ADMIN), &reason).await;
        let code = refused(&answer.json()).0;
        assert_eq!((answer.status, code.as_str()), (StatusCode::CONFLICT, "nothing_to_do"));
        assert_eq!(answer.json()["details"]["why"], why);
    }
}

#[tokio::test]
async fn only_an_administrator_restores_a_veto_or_freeze_and_only_one_of_a_guardian() {
    let api = serve(tokens(), often()).await;
    let key = crate::keys::ApproverKey::from_secret(
        ApproverScheme::Schnorr,
        &crate::keys::test_keys::secret(12),
        "",
    )
    .unwrap();
    let says =
        igra_core::Says::Stop { time: crate::date::utc_now(), reason: "theft".to_owned(), event: None };
    let signature = key.sign(&says.hash(group().id()).0);
    let ruling = igra_core::Ruling { public_key: key.public_key(), says, signature };
    let restore = async |token, ruling: &igra_core::Ruling, by: &str| {
        let body = json!({"ruling": ruling, "by": by}).to_string();
        let answer = api.send(Method::POST, "/v1/rulings/restore", Some(token), &body).await;
        (answer.status, answer.json())
    };

    for token in [SUBMIT, READ, HALT] {
        assert_eq!(restore(token, &ruling, "cy").await.0, StatusCode::FORBIDDEN);
    }
    let (status, body) =
        restore(ADMIN, &igra_core::Ruling { signature: [1; 64], ..ruling.clone() }, "cy").await;
    assert_eq!((status, refused(&body).0.as_str()), (StatusCode::BAD_REQUEST, "invalid_signature"));
    for is_new in [true, false] {
        let (status, body) = restore(ADMIN, &ruling, "cy").await;
        assert_eq!((status, &body["new"]), (StatusCode::OK, &json!(is_new)));
    }
}

#[tokio::test]
async fn a_cancel_is_recorded_with_name_and_reason_and_explained_once() {
    let api = serve(tokens(), often()).await;
    let sent = api
        .send(Method::POST, "/v1/events", Some(ADMIN), &event("a", json!(5 * KAS)).to_string())
        .await
        .json();
    let path = format!("/v1/events/{}/cancel", sent["event"].as_str().unwrap());

    let answer = api
        .send(Method::POST, &path, Some(ADMIN), &json!({"reason": "sent by mistake"}).to_string())
        .await
        .json();

    assert_eq!(answer["stops"], json!([{"kind": "cancel", "by": "all", "reason": "sent by mistake"}]));
    assert_eq!(answer["explanation"]["text"].as_str().unwrap().matches("sent by mistake").count(), 1);
}

#[tokio::test]
async fn no_token_lets_anybody_write_files_on_the_signers_disk() {
    let folder = json!({"folder": "/tmp/copy"}).to_string();
    for access in [tokens(), OPEN] {
        let api = serve(access, often()).await;
        for path in ["/v1/store/backup", "/v1/store/compact"] {
            let answer = api.send(Method::POST, path, Some(ADMIN), &folder).await;
            assert_eq!(answer.status, StatusCode::FORBIDDEN, "{path}");
        }
    }
}
