//! `GET /`: a web page that shows people how the group is.
//!
//! It shows what the API shows, made from the same views. Every value passes through maud, which escapes it, so a text
//! from a client or another member cannot add markup. Styles and script are in the page itself, and the browser is told
//! to load nothing else.

mod budgets;
mod deposits;
mod members;
mod payments;
mod standing;
#[cfg(test)]
mod tests;
mod words;

use std::sync::LazyLock;

use axum::{
    extract::State,
    http::{
        HeaderMap, HeaderName, StatusCode,
        header::{
            CACHE_CONTROL, CONTENT_SECURITY_POLICY, REFERRER_POLICY, WWW_AUTHENTICATE, X_CONTENT_TYPE_OPTIONS,
        },
    },
    response::{Html, IntoResponse, Response},
};
use base64::{Engine, prelude::BASE64_STANDARD};
use igra_core::{Overview, UnixSeconds};
use maud::{DOCTYPE, Markup, PreEscaped, html};
use sha2::{Digest, Sha256};

use self::{
    budgets::Budgets,
    standing::{Level, Standing},
};
use crate::{
    api::{
        Api, Identity,
        books::in_books,
        server::auth::{Refused, admit_to_page},
    },
    books::{Books, Deposit},
    date::utc_now,
    handle::NoAnswer,
};

const STYLES: &str = include_str!("page/page.css");
const SCRIPT: &str = include_str!("page/refresh.js");

/// The content security policy. It allows these styles and this script, by their hashes, and nothing else.
static ALLOWED: LazyLock<String> = LazyLock::new(|| {
    let hash = |text: &str| format!("'sha256-{}'", BASE64_STANDARD.encode(Sha256::digest(text)));
    format!(
        "default-src 'none'; style-src {}; script-src {}; connect-src 'self'; img-src data:; base-uri 'none'; \
         form-action 'none'; frame-ancestors 'none'",
        hash(STYLES),
        hash(SCRIPT)
    )
});

/// How often a browser that runs no script asks for the page again, in seconds.
const REFRESH_SECONDS: u8 = 15;

/// Answers with the page, or with another one that says why there is none.
pub async fn show(State(api): State<Api>, headers: HeaderMap) -> Response {
    if let Err(refused) = admit_to_page(&api.access, &headers) {
        return refusal(&refused);
    }
    match look(&api).await {
        Ok((overview, budgets)) => answer(
            StatusCode::OK,
            &page(&overview, &budgets, &deposits(&api).await, &api.identity, utc_now()),
        ),
        Err(error) => unavailable(error),
    }
}

async fn look(api: &Api) -> Result<(Overview, Budgets), NoAnswer> {
    let overview = api.handle.overview().await?;
    let (views, names) = api.handle.budgets().await?;
    Ok((overview, Budgets { views, names }))
}

/// The page is of use without them, too.
async fn deposits(api: &Api) -> Vec<Deposit> {
    let Some(books) = api.handle.books() else { return Vec::new() };
    in_books(&books, Books::recent_deposits).await.unwrap_or_default()
}

fn unavailable(error: NoAnswer) -> Response {
    let text = format!("The signer is temporarily unavailable: {error}.");
    answer(StatusCode::SERVICE_UNAVAILABLE, &notice("Signer unavailable", &text))
}

fn refusal(refused: &Refused) -> Response {
    if matches!(refused, Refused::Closed) {
        let text = "The signer cannot read its tokens file, so nobody can log in. See /health on its admin \
                    port for the cause.";
        return answer(StatusCode::SERVICE_UNAVAILABLE, &notice("Login unavailable", text));
    }
    // A browser sends the same password again until it is asked for another one.
    let asks =
        (WWW_AUTHENTICATE, r#"Basic realm="Igra: any name, and a token as the password", charset="UTF-8""#);
    let text =
        "This page needs a token with the role read. Enter any user name, and the token as the password.";
    ([asks], answer(StatusCode::UNAUTHORIZED, &notice("Login required", text))).into_response()
}

/// A page's content, and what the browser's tab shows.
struct Content {
    title: String,
    level: Level,
    body: Markup,
}

fn page(
    overview: &Overview,
    budgets: &Budgets,
    deposits: &[Deposit],
    identity: &Identity,
    now: UnixSeconds,
) -> Content {
    let Overview { group, waiting: _, accepted: _, ended, denied, refused } = overview;
    let payments = payments::Payments::of(overview, now);
    let standing = Standing::of(group, &payments, budgets);
    let body = html! {
        header #top data-part {
            (standing.headline(group))
            (standing::funds(group))
        }
        main {
            div #payments data-part {
                (payments.stuck())
                (payments.under_way())
                (payments::ended(ended, now))
                (deposits::section(deposits, now))
            }
            div #group data-part {
                (budgets.section(now))
                (members::section(group, now))
                (payments::refused(group, identity.network, denied, refused, now))
            }
        }
        footer #foot data-part {
            p { "As seen by " (identity.member) " at " (words::exact(now)) ". Igra " (identity.version) " on " (identity.network.as_str()) "." }
        }
    };
    let title = format!("{} · {} KAS", standing.level.title(), words::grouped(group.balance));
    Content { title, level: standing.level, body }
}

/// A page that only says why there is none.
fn notice(title: &str, text: &str) -> Content {
    let body = html! { main.notice { h1 { (title) } p { (text) } } };
    Content { title: title.to_owned(), level: Level::Attention, body }
}

fn answer(status: StatusCode, content: &Content) -> Response {
    let headers: [(HeaderName, &str); 4] = [
        (CONTENT_SECURITY_POLICY, &ALLOWED),
        (CACHE_CONTROL, "no-store"),
        (REFERRER_POLICY, "no-referrer"),
        (X_CONTENT_TYPE_OPTIONS, "nosniff"),
    ];
    (status, headers, Html(document(content).into_string())).into_response()
}

fn document(content: &Content) -> Markup {
    let Content { title, level, body } = content;
    html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                title { (title) }
                meta name="viewport" content="width=device-width, initial-scale=1";
                meta name="color-scheme" content="light dark";
                noscript { meta http-equiv="refresh" content=(REFRESH_SECONDS); }
                link #icon rel="icon" href=(level.icon());
                style { (PreEscaped(STYLES)) }
                script type="module" { (PreEscaped(SCRIPT)) }
            }
            body class=(level.as_str()) {
                p #stale role="alert" hidden {}
                (body)
            }
        }
    }
}
