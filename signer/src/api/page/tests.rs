//! Tests the page as a client gets it, made from the state of real coordinators.

mod browser;
mod disk;
mod driver;
mod group;
mod ledger;
mod reserve;
mod search;

use std::{
    net::SocketAddr,
    sync::{Arc, Mutex},
};

use axum::http::{Method, StatusCode};
use base64::{Engine, prelude::BASE64_STANDARD};
use igra_config::{Role, TokenEntry, TokenHash, TokensFile};
use igra_group::MemberIndex;
use tokio::{
    net::TcpListener,
    sync::{oneshot, watch},
};

use self::group::{ME, Trio};
use crate::{
    api::{
        Access, Api, Identity, RateLimit, Tokens,
        tests::http::{self, Answer},
    },
    ledger::{Ledger, StoredVia, tests::member::customers_coin},
    metrics::Metrics,
    reserve::SharedReserve,
    runtime::handle::{ApiHandle, Queues, Request},
};

const READ: &str = "read-token-of-16-or-more";
const SUBMIT: &str = "submit-token-of-16";
const OPEN: Access = Access::Open { orders: false };

/// A signer's API in front of one member of a group.
struct ServedPage {
    address: SocketAddr,
    trio: Arc<Mutex<Trio>>,
    _stop: oneshot::Sender<()>,
}

async fn serve(trio: Trio, access: Access) -> ServedPage {
    let ledger = trio.disk().ledger.clone();
    serve_with(trio, &ledger, access).await
}

async fn serve_with(trio: Trio, ledger: &Arc<Ledger>, access: Access) -> ServedPage {
    serve_all(trio, ledger, SharedReserve::default(), access).await
}

async fn serve_all(trio: Trio, ledger: &Arc<Ledger>, reserve: SharedReserve, access: Access) -> ServedPage {
    let identity = Arc::new(Identity::new(&trio.group, ME).unwrap());
    let trio = Arc::new(Mutex::new(trio));
    let (senders, mut requests) = Queues::new();
    let (handle, seen) =
        (ApiHandle::with_senders(senders).with_ledger(ledger).with_reserve(reserve), trio.clone());
    tokio::spawn(async move {
        while let Request::Read(read) = requests.one().await {
            read(seen.lock().unwrap().reading())();
        }
    });
    let verifier = Arc::new(|| panic!("nobody sends an event"));
    let api = Api { handle, verifier, access, identity, metrics: Metrics::new() };
    let often = 10_000.try_into().unwrap();
    let rate = RateLimit { per_second: often, burst: often, proxies: Arc::new([]) };
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    let (stop, stopped) = oneshot::channel::<()>();
    tokio::spawn(api.serve(listener, rate, async move { drop(stopped.await) }));
    ServedPage { address, trio, _stop: stop }
}

impl ServedPage {
    async fn get(&self, path: &str, authorization: &str) -> Answer {
        http::send(self.address, Method::GET, path, &[("authorization", authorization)], "").await
    }

    async fn page(&self) -> String {
        let answer = self.get("/", "").await;
        assert_eq!(answer.status, StatusCode::OK, "{}", answer.text);
        answer.text
    }
}

/// The text of the section that has the heading with this id, with ordinary spaces.
fn section(page: &str, id: &str) -> String {
    let start = format!("<section aria-labelledby=\"{id}\">");
    let (_, rest) = page.split_once(&start).unwrap_or_else(|| panic!("no section {id} in\n{page}"));
    let tags = rest.split_once("</section>").unwrap().0.split('<');
    let text: String = tags.filter_map(|tag| Some(tag.split_once('>')?.1)).collect();
    text.replace(['\u{a0}', '\u{202f}'], " ")
}

const HOUR: u64 = 3_600;

/// A group that has money and much to do.
fn busy() -> Trio {
    let mut trio = Trio::new(6 * HOUR);
    for kas in [250_000, 180_000, 95_500, 62_345, 40_000, 12_000, 9_000] {
        trio.deposit(kas);
    }
    trio.deposit_via(6_500, StoredVia::Account(1_042, customers_coin(0)));
    trio.pass(HOUR);
    for (source, place, kas, memo) in [
        ("payroll", 2, "48250.12345678", "Salaries for December"),
        ("invoices", 3, "81900", "Invoice 2026-118, servers until March"),
        ("invoices", 4, "26100.75", "Invoice 2026-121"),
    ] {
        trio.ask(source, place, kas, memo);
        trio.mine();
        trio.pass(HOUR);
    }
    trio.ask("invoices", 5, "30000", "Invoice 2026-124, deposit for the new office");
    trio.ask("invoices", 3, "900000", "Invoice 2026-125");
    trio.pass(HOUR);
    trio.ask("invoices", 12, "4200", "Invoice 2026-126");
    trio.pass(HOUR - 60);
    trio.ask("payroll", 6, "7500", "Travel");
    trio.mine();
    trio.pass(35);
    trio.ask("payroll", 7, "1999.99", "");
    trio.pass(5);
    trio.set_silent(true);
    trio.ask("payroll", 8, "640", "Lunch for the people who look after the signers");
    trio
}

/// A new group without funds.
fn empty() -> Trio {
    let mut trio = Trio::new(60);
    trio.pass(58);
    trio
}

/// A group with too few working members.
fn sick() -> Trio {
    let mut trio = Trio::new(HOUR);
    trio.deposit(50_000);
    trio.leave(MemberIndex(2));
    trio.pass(HOUR / 2);
    trio.halt(MemberIndex(1), "anna: the desk's laptop was stolen");
    trio.ask("payroll", 2, "1200", "Salaries for December");
    trio.pass(HOUR / 2 - 10);
    trio
}

fn tokens() -> Access {
    let entry = |token: &str, role| TokenEntry {
        name: "somebody".to_owned(),
        member: None,
        hash: TokenHash::of(token.as_bytes()),
        roles: vec![role],
        in_clear: false,
    };
    let file = TokensFile { tokens: vec![entry(READ, Role::Read), entry(SUBMIT, Role::Submit)] };
    Access::Tokens(watch::channel(Some(Tokens::new(&file, "alpha"))).1)
}

/// The header that a browser sends after somebody has typed this password.
fn typed(password: &str) -> String {
    format!("Basic {}", BASE64_STANDARD.encode(format!("treasurer:{password}")))
}

#[tokio::test]
async fn a_browser_is_asked_for_a_token_and_sees_the_page_with_one_that_may_read() {
    let served = serve(empty(), tokens()).await;
    for refused in ["", "Basic ?", &typed("a-token-of-nobody"), &typed(SUBMIT)] {
        let answer = served.get("/", refused).await;
        assert_eq!(answer.status, StatusCode::UNAUTHORIZED, "{refused}");
        assert!(answer.headers["www-authenticate"].starts_with("Basic realm="), "{refused}");
        assert!(answer.text.contains("needs a token with the role read") && !answer.text.contains("KAS"));
    }
    for allowed in [typed(READ), format!("Bearer {READ}")] {
        let answer = served.get("/", &allowed).await;
        assert_eq!(answer.status, StatusCode::OK);
        assert!(answer.text.contains("The group is healthy"), "{}", answer.text);
    }
}

/// Another page could make the browser send a request, and the browser would add the password to it.
#[tokio::test]
async fn a_password_counts_for_the_page_and_for_nothing_else() {
    let served = serve(empty(), tokens()).await;
    assert_eq!(served.get("/v1/identity", &typed(READ)).await.status, StatusCode::UNAUTHORIZED);
    assert_eq!(served.get("/v1/identity", &format!("Bearer {READ}")).await.status, StatusCode::OK);
}

#[tokio::test]
async fn a_text_from_a_client_cannot_add_markup_to_the_page() {
    let mut trio = empty();
    trio.ask("payroll", 2, "5", "</small><script>alert(1)</script><img src=x onerror='alert(2)'>");
    let page = serve(trio, OPEN).await.page().await;
    assert!(page.contains("&lt;/small&gt;&lt;script&gt;alert(1)"), "{page}");
    assert_eq!(page.matches("<script").count(), 1);
    assert!(!page.contains("<img"));
}

#[tokio::test]
async fn a_memo_cannot_reverse_text_on_the_page() {
    let mut trio = empty();
    trio.ask("payroll", 2, "5", "refund \u{202e}001");
    let page = serve(trio, OPEN).await.page().await;
    assert!(page.contains(r"refund \u{202e}001") && !page.contains('\u{202e}'), "{page}");
}

#[tokio::test]
async fn all_payments_that_wait_are_counted_and_a_stuck_one_comes_before_held_ones() {
    let mut trio = Trio::new(HOUR);
    trio.deposit(200_000);
    trio.deposit(10_000);
    trio.ask("invoices", 2, "119000", "Rent");
    trio.mine();
    (0..70).for_each(|_| trio.ask("invoices", 3, "2000", "Invoice"));
    trio.set_silent(true);
    trio.ask("payroll", 4, "5", "Lunch");
    trio.pass(11 * 60);

    let page = serve(trio, OPEN).await.page().await;

    assert!(page.contains("71 payments are waiting.") && page.contains("and 51 more"), "{page}");
    let place = |memo: &str| page.find(memo).unwrap_or_else(|| panic!("{memo} is not in\n{page}"));
    assert!(place("Lunch") < place("Invoice"), "{page}");
}

#[tokio::test]
async fn the_browser_may_run_and_load_only_what_is_in_the_page() {
    let served = serve(empty(), OPEN).await;
    let answer = served.get("/", "").await;
    let policy = &answer.headers["content-security-policy"];
    assert!(policy.starts_with("default-src 'none'; style-src 'sha256-"), "{policy}");
    assert!(!policy.contains("unsafe") && !policy.contains("http"), "{policy}");
    assert!(policy.contains("form-action 'self';"), "{policy}");
    assert_eq!(answer.headers["cache-control"], "no-store");
}

#[tokio::test]
async fn a_signer_that_is_stopping_says_so_to_people_too() {
    let error = ApiHandle::with_senders(Queues::new().0).budgets().await.unwrap_err();
    let answer = super::unavailable(error);
    assert_eq!(answer.status(), StatusCode::SERVICE_UNAVAILABLE);
    assert_eq!(answer.headers()["content-type"], "text/html; charset=utf-8");
}

#[test]
fn the_three_fixtures_have_the_expected_requests_and_funds() {
    for (trio, waits, refused, spendable) in
        [(busy(), 3, 2, true), (empty(), 0, 0, false), (sick(), 1, 0, true)]
    {
        let view = trio.overview();
        let waiting: usize = view.waiting.iter().map(|some| some.total).sum();
        assert_eq!((waiting, view.refused.len()), (waits, refused), "{view:#?}");
        assert_eq!(view.group.spendable > igra_group::Sompi::ZERO, spendable);
        assert_eq!(view.group.quarantine, None);
    }
}
