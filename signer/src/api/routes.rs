//! Gives each route of `igra-api` its handler.

pub(crate) mod admin_commands;
pub(crate) mod approvals_and_vetoes;
pub(crate) mod audit;
pub(crate) mod authorized;
pub(crate) mod backups;
mod body;
pub(crate) mod challenges;
pub(crate) mod confirm_policy;
pub(crate) mod cursor;
pub(crate) mod database;
pub(crate) mod deposits;
pub(crate) mod events;
pub(crate) mod feed;
pub(crate) mod group;
pub(crate) mod history;
pub(crate) mod import_requests;
pub(crate) mod policy;
pub(crate) mod provisional;
pub(crate) mod rpc;
pub(crate) mod signed_commands;
pub(crate) mod signed_request_state;
pub(crate) mod signed_requests;
pub(crate) mod spending_limits;
pub(crate) mod times;
pub(crate) mod unpaid;
pub(crate) mod wallet;

use std::sync::{Arc, LazyLock};

use axum::{
    Json, Router,
    extract::{DefaultBodyLimit, FromRef, Request, State},
    handler::Handler,
    http::StatusCode,
    middleware::{from_fn, map_response},
    response::{IntoResponse, Response},
    routing::{MethodFilter, on},
};
use igra_api::{
    ErrorCode,
    routes::{self, Callers, Priority, Route},
};
use serde_json::Value;

use super::{
    Api,
    error::ApiError,
    page,
    server::{
        auth::{self, AuthError},
        tls,
    },
};

static DOCUMENT: LazyLock<Value> = LazyLock::new(igra_api::document);

/// The router's state. Each layer clones it for each request, and cloning an [`Api`] would clone every metric.
#[derive(Clone)]
pub struct Shared(pub Arc<Api>, pub Priority);

impl FromRef<Shared> for Api {
    fn from_ref(Shared(api, priority): &Shared) -> Self {
        Self { handle: api.handle.with_priority(*priority), ..Self::clone(api) }
    }
}

pub(super) fn router() -> Router<Shared> {
    let all = [
        // The page checks access itself, because it also accepts a password and shows errors as HTML.
        serve_unguarded(routes::PAGE, page::show),
        serve(routes::SUBMIT, events::submit),
        serve(routes::SUBMIT_SIGNED, signed_requests::submit),
        serve(routes::SIGNED_STATE, signed_request_state::show),
        serve(routes::RPC, rpc::serve),
        serve(routes::EVENTS, events::list),
        with_body_limit(events::MAX_SEARCH_BYTES, serve(routes::SEARCH, events::search)),
        serve(routes::EVENT, events::event),
        serve(routes::REQUEST, events::request),
        serve(routes::FEED, feed::list),
        serve(routes::PROVISIONAL, provisional::list),
        serve(routes::DEPOSITS, deposits::list),
        serve(routes::CANCEL, admin_commands::cancel),
        serve(routes::FORBID, admin_commands::forbid),
        with_body_limit(super::MAX_BATCH_BYTES, serve(routes::FORBID_MANY, admin_commands::forbid_many)),
        serve(routes::LOST, admin_commands::coins_lost),
        serve(routes::PAID, admin_commands::event_paid),
        serve(routes::RULE, approvals_and_vetoes::submit),
        serve(routes::RULE_MANY, approvals_and_vetoes::submit_many)
            .layer(DefaultBodyLimit::max(super::MAX_BATCH_BYTES)),
        serve(routes::LOOKUP, events::look_up),
        serve(routes::STOPS, approvals_and_vetoes::list),
        serve(routes::RESTORE_STOP, approvals_and_vetoes::restore),
        serve(routes::CHALLENGE, signed_commands::challenge),
        with_body_limit(super::MAX_BATCH_BYTES, serve(routes::COMMAND, signed_commands::execute)),
        serve(routes::HALT, admin_commands::halt),
        serve(routes::CLEAR_HALT, admin_commands::clear_halt),
        serve(routes::RELEASE_QUARANTINE, admin_commands::release_quarantine),
        serve(routes::REJOIN, admin_commands::rejoin),
        serve(routes::CONFIRM_RECORDS, admin_commands::confirm_records),
        serve(routes::UNPAID, unpaid::declare),
        serve(routes::HISTORY, history::history),
        serve(routes::CONFIRM_SUCCESSOR, history::confirm_successor),
        with_body_limit(super::MAX_HISTORY_BYTES, serve(routes::GIVE_HISTORY, history::import_history)),
        serve(routes::HISTORY_KNOWN, history::declare_complete),
        serve(routes::RELEASE_PREDECESSOR, admin_commands::release_predecessor),
        with_body_limit(
            confirm_policy::MAX_BODY_BYTES,
            serve(routes::CONFIRM_POLICY, confirm_policy::confirm),
        ),
        serve(routes::SEAL_BACKUP, backups::seal),
        serve(routes::NOTE_BACKUP, backups::note),
        serve(routes::TOKENS, backups::tokens),
        serve(routes::LAST_BACKUP, backups::last),
        serve(routes::IMPORT_REQUESTS, import_requests::import),
        serve(routes::COPY_STORE, database::back_up),
        serve(routes::COMPACT_STORE, database::compact),
        serve(routes::GROUP, group::group),
        serve(routes::IDENTITY, group::identity),
        serve(routes::CAPACITY, group::capacity),
        serve(routes::WALLET, wallet::summary),
        serve(routes::WALLET_ACTIVITY, wallet::activity),
        serve(routes::CONSOLIDATIONS, wallet::consolidations),
        serve(routes::POLICY, policy::show),
        serve(routes::BUDGETS, spending_limits::list),
        serve(routes::AUDIT, audit::list),
        serve(routes::SIMULATE, spending_limits::simulate),
        serve(routes::OPENAPI, async || Json(&*DOCUMENT)),
    ];
    all.into_iter().fold(Router::new(), Router::merge)
}

/// Mounts a handler behind the access check for the route's `callers`, and gives it the route's `priority`.
fn serve<In, Out, T: 'static>(route: Route<In, Out>, handler: impl Handler<T, Shared>) -> Router<Shared> {
    let (callers, priority) = (route.callers, route.priority);
    serve_unguarded(route, move |State(api): State<Shared>, mut request: Request| async move {
        let caller = auth::admit(&api.0.access, request.headers(), callers)?;
        request.extensions_mut().insert(caller);
        Ok::<_, AuthError>(handler.call(request, Shared(api.0, priority)).await)
    })
}

/// Gives a route its own limit in place of [`super::MAX_BODY_BYTES`], and lets the refusal name that.
fn with_body_limit(bytes: usize, route: Router<Shared>) -> Router<Shared> {
    let name_limit = move |response: Response| async move {
        if response.status() != StatusCode::PAYLOAD_TOO_LARGE {
            return response;
        }
        let message = format!("the body is larger than {} KiB", bytes / 1024);
        ApiError::new(response.status(), ErrorCode::BodyTooLarge, message)
            .with("allowedBytes", bytes)
            .into_response()
    };
    route.layer(DefaultBodyLimit::max(bytes)).layer(map_response(name_limit))
}

fn serve_unguarded<In, Out, T: 'static>(
    route: Route<In, Out>,
    handler: impl Handler<T, Shared>,
) -> Router<Shared> {
    let is_open = route.callers == Callers::Everybody;
    let handler = on(MethodFilter::try_from(route.method).expect("it is GET or POST"), handler);
    Router::new()
        .route(&route.path, if is_open { handler } else { handler.route_layer(from_fn(tls::required)) })
}
