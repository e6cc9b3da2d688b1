//! `GET /`: the group's status page.
//!
//! The page is built from the same views as the API's responses. Every value passes through maud, which escapes it, so
//! a text from a client or another member cannot add markup. Styles and script are inline, and the content security
//! policy allows nothing else.

mod chart;
mod deposits;
mod ended;
mod format;
mod members;
mod payments;
mod reserve;
mod results;
mod search;
mod spending_limits;
mod summary;
#[cfg(test)]
mod tests;

use std::{collections::BTreeMap, sync::LazyLock};

use axum::{
    extract::{Query, State},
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
    ended::Ended,
    search::SearchResults,
    spending_limits::SpendingLimits,
    summary::{Level, Summary},
};
use crate::{
    api::{
        Api, Identity,
        error::ApiError,
        ledger::read_ledger,
        server::auth::{AuthError, admit_to_page},
    },
    date::utc_now,
    ledger::{Balances, Deposit, Ledger, LedgerError},
    reserve::View,
    runtime::handle::NoAnswer,
};

const STYLES: &str = include_str!("page/page.css");
const SCRIPT: &str = include_str!("page/refresh.js");

/// The content security policy. It allows these styles and this script, by their hashes, and nothing else.
static CSP: LazyLock<String> = LazyLock::new(|| {
    let hash = |text: &str| format!("'sha256-{}'", BASE64_STANDARD.encode(Sha256::digest(text)));
    format!(
        "default-src 'none'; style-src {}; script-src {}; connect-src 'self'; img-src data:; base-uri 'none'; \
         form-action 'self'; frame-ancestors 'none'",
        hash(STYLES),
        hash(SCRIPT)
    )
});

/// The reload interval of `?reload`, in seconds, for browsers that run no script.
const RELOAD_SECONDS: u8 = 15;

struct PageData {
    overview: Overview,
    budgets: SpendingLimits,
    ended: Ended,
    deposits: Vec<Deposit>,
    balances: Option<Balances>,
    reserve: Option<View>,
}

enum PageMode<'a> {
    Nothing,
    Search(&'a str, Box<SearchResults>),
    /// Reloads without a script. A reload would clear the search form, so this mode has none.
    Reload,
}

pub(crate) async fn show(
    State(api): State<Api>,
    Query(query): Query<BTreeMap<String, String>>,
    headers: HeaderMap,
) -> Response {
    if let Err(refused) = admit_to_page(&api.access, &headers) {
        return refusal(&refused);
    }
    let look = match load_data(&api).await {
        Ok(look) => look,
        Err(error) => return unavailable(error),
    };
    let asked = match query.get("id").map_or("", |text| text.trim()) {
        "" if query.contains_key("reload") => PageMode::Reload,
        "" => PageMode::Nothing,
        wanted => match search::find(&api, &look.overview, wanted).await {
            Ok(found) => PageMode::Search(wanted, Box::new(found)),
            Err(error) => return failed_search(&error),
        },
    };
    answer(StatusCode::OK, &page(&look, &asked, &api.identity, utc_now()))
}

async fn load_data(api: &Api) -> Result<PageData, NoAnswer> {
    let overview = api.handle.read(|it| it.coordinator.overview()).await?;
    let (views, names) = api.handle.budgets().await?;
    // The page is still useful if the ledger cannot be read.
    let ended = Ended::read(api, &overview).await;
    let deposits = query_ledger(api, Ledger::recent_deposits).await.unwrap_or_default();
    let balances = query_ledger(api, |ledger| ledger.balances(chart::POINTS)).await.ok();
    Ok(PageData {
        overview,
        budgets: SpendingLimits { views, names },
        ended,
        deposits,
        balances,
        reserve: api.handle.reserve(),
    })
}

async fn query_ledger<T: Send + 'static>(
    api: &Api,
    read: impl FnOnce(&Ledger) -> Result<T, LedgerError> + Send + 'static,
) -> Result<T, ApiError> {
    let ledger = api.handle.ledger().ok_or(NoAnswer::Stopping)?;
    read_ledger(&ledger, read).await
}

/// A failed search is an HTTP error, so that it is not mistaken for "not found", and an open page keeps its result.
fn failed_search(error: &ApiError) -> Response {
    let text = format!("The signer could not search: {}.", error.refusal.message);
    answer(StatusCode::SERVICE_UNAVAILABLE, &notice("Search unavailable", &text))
}

fn unavailable(error: NoAnswer) -> Response {
    let text = format!("The signer is temporarily unavailable: {error}.");
    answer(StatusCode::SERVICE_UNAVAILABLE, &notice("Signer unavailable", &text))
}

fn refusal(refused: &AuthError) -> Response {
    if matches!(refused, AuthError::Closed) {
        let text = "The signer cannot read its tokens file, so nobody can log in. See /health on its admin \
                    port for the cause.";
        return answer(StatusCode::SERVICE_UNAVAILABLE, &notice("Login unavailable", text));
    }
    // A browser repeats the same password until it gets a 401, so a token without the role gets that status too.
    let asks =
        (WWW_AUTHENTICATE, r#"Basic realm="Igra: any name, and a token as the password", charset="UTF-8""#);
    let text =
        "This page needs a token with the role read. Enter any user name, and the token as the password.";
    ([asks], answer(StatusCode::UNAUTHORIZED, &notice("Login required", text))).into_response()
}

struct RenderedPage {
    title: String,
    level: Level,
    body: Markup,
    /// Whether a browser that runs no script reloads the page periodically.
    reloads: bool,
}

fn page(look: &PageData, asked: &PageMode<'_>, identity: &Identity, now: UnixSeconds) -> RenderedPage {
    let PageData { overview, budgets, ended, deposits, balances, reserve } = look;
    let Overview { group, waiting: _, accepted: _, ended: _, denied, refused } = overview;
    let payments = payments::Payments::of(overview, reserve.as_ref(), now);
    let reserve = reserve.as_ref().map(|view| view.status(now));
    let standing = Summary::of((group, identity), &payments, budgets, reserve.as_ref());
    let body = html! {
        header #top data-part {
            (standing.headline(group))
            (summary::funds(group))
        }
        main {
            div #search { (searching(asked, identity, now)) }
            div #payments data-part {
                (payments.stuck())
                (payments.under_way())
                (ended.section(now))
                (deposits::section(deposits, now))
            }
            div #group data-part {
                (chart::section(balances.as_ref(), now))
                @if let Some(status) = &reserve { (reserve::section(status, now)) }
                (budgets.section(now))
                (members::section(group, now))
                (payments::refused(group, identity.network, denied, refused, now))
            }
        }
        footer #foot data-part {
            p { "As seen by " (identity.member) " at " (format::exact(now)) ". Igra " (identity.version) " on " (identity.network.as_str()) "." }
        }
    };
    let balance =
        (group.node_synced || group.coins > 0).then(|| format!(" · {} KAS", format::grouped(group.balance)));
    let title = format!("{}{}", standing.titles().0, balance.unwrap_or_default());
    RenderedPage { title, level: standing.level, body, reloads: matches!(asked, PageMode::Reload) }
}

/// The script replaces only elements with `data-part`. The form is in none, so it keeps its text and the focus.
fn searching(asked: &PageMode<'_>, identity: &Identity, now: UnixSeconds) -> Markup {
    html! {
        @match asked {
            PageMode::Nothing => {
                (results::form(None))
                noscript { p { a href="?reload" { "Reload this page every " (RELOAD_SECONDS) " seconds" } } }
            },
            PageMode::Search(wanted, found) => {
                (results::form(Some(*wanted)))
                div #found data-part { (results::section(wanted, found, identity.network, now)) }
            },
            PageMode::Reload => { p { a href="?" { "Stop reloading, and search" } } },
        }
    }
}

fn notice(title: &str, text: &str) -> RenderedPage {
    let body = html! { main.notice { h1 { (title) } p { (text) } } };
    RenderedPage { title: title.to_owned(), level: Level::Attention, body, reloads: true }
}

fn answer(status: StatusCode, content: &RenderedPage) -> Response {
    let headers: [(HeaderName, &str); 4] = [
        (CONTENT_SECURITY_POLICY, &CSP),
        (CACHE_CONTROL, "no-store"),
        (REFERRER_POLICY, "no-referrer"),
        (X_CONTENT_TYPE_OPTIONS, "nosniff"),
    ];
    (status, headers, Html(document(content).into_string())).into_response()
}

fn document(content: &RenderedPage) -> Markup {
    let RenderedPage { title, level, body, reloads } = content;
    html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                title { (title) }
                meta name="viewport" content="width=device-width, initial-scale=1";
                meta name="color-scheme" content="light dark";
                @if *reloads { noscript { meta http-equiv="refresh" content=(RELOAD_SECONDS); } }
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
