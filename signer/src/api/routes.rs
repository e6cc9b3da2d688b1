//! The table of all routes of the API. The router and `openapi.json` are both built from it, so neither can lack a
//! route.

use axum::{
    Router,
    handler::Handler,
    middleware::from_fn,
    routing::{self, MethodRouter},
};
use igra_config::Role;
use igra_events::command::{Challenge, SignedCommand};
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde_json::Value;

use super::{
    Api,
    answers::{EventAnswer, GroupAnswer, HaltAnswer, Identity, Page, Receipt},
    audit, backups, budgets, commands, feed, handlers, imported, moving, openapi, orders, owners,
    request_state, rpc, rulings, store, tls, unpaid, without_token,
};
use crate::{
    events::{RequestJson, Submission},
    page,
};

/// The table. To add a route, add a line.
pub fn all() -> Vec<Route> {
    use Callers::{AtTheSocket, Everybody};
    use Role::{Admin, Halt, Read, Submit};
    vec![
        Route::get("/", page::show, Read, "The group on one page, for people"),
        Route::post("/v1/events", handlers::submit, Submit, "Asks for a payment. Asking again is harmless")
            .takes::<Submission>()
            .answers::<Receipt>(&[200, 202]),
        Route::post(
            "/v1/signed-requests",
            without_token::submit,
            Everybody,
            "Asks for a payment without a token",
        )
        .takes::<RequestJson>()
        .gives::<EventAnswer>(),
        Route::post("/v1/signed-requests/state", request_state::look, Everybody, "What became of a request")
            .takes::<RequestJson>()
            .gives::<EventAnswer>(),
        Route::post("/rpc", rpc::serve, Submit, "JSON-RPC 2.0: one call, or a batch")
            .takes::<Value>()
            .gives::<Value>(),
        Route::get("/v1/events", handlers::list, Read, "Events in the order of their keys")
            .query(&[
                ("after", "The `next` of the page before"),
                ("limit", "1 to 500, and 50 without it"),
                ("open", "`true`: only those that have not ended"),
                ("held", "`true`: only those that are held"),
            ])
            .gives::<Page>(),
        Route::get("/v1/events/{key}", handlers::event, Read, "One event").gives::<EventAnswer>(),
        Route::get("/v1/request", handlers::request, Read, "The event of a request, by its source and id")
            .query(&[("source", "The name of the source"), ("id", "The id that the client gave the request")])
            .gives::<EventAnswer>(),
        Route::get(
            "/v1/feed",
            feed::list,
            Read,
            "Final payments, fees and deposits, in the order of the chain",
        )
        .query(&[
            ("after", "The `next` of the page before, from any member"),
            ("since", "Without `after`: begin at this time, in seconds since 1970"),
            ("until", "End before this time"),
            ("limit", "0 to 2 000, and 100 without it. A page has all items of its last transaction"),
            ("wait", "Wait up to so many seconds for news, at most 8"),
            ("gaps", "`true`: go on through times for which this member cannot account"),
        ])
        .gives::<feed::FeedPage>(),
        Route::post("/v1/events/{key}/cancel", orders::cancel, Admin, "Asks the group never to pay an event")
            .takes::<orders::Order>()
            .gives::<EventAnswer>(),
        Route::post(
            "/v1/events/{key}/forbid",
            orders::forbid,
            Admin,
            "Cancels an event, also before it comes",
        )
        .takes::<orders::Order>()
        .gives::<EventAnswer>(),
        Route::post("/v1/events/{key}/lost", orders::coins_lost, Admin, "Gives up coins that an event needs")
            .takes::<orders::Order>()
            .gives::<EventAnswer>(),
        Route::post("/v1/events/{key}/paid", orders::event_paid, Admin, "Says that an event was paid unseen")
            .takes::<orders::Order>()
            .gives::<EventAnswer>(),
        Route::post(
            "/v1/rulings",
            rulings::take,
            Everybody,
            "Takes a signed yes to a held payment, or a stop",
        )
        .takes::<igra_core::Ruling>()
        .gives::<rulings::Taken>(),
        Route::get("/v1/rulings", rulings::list, Read, "The stops, and which members have them")
            .gives::<rulings::Stops>(),
        Route::post(
            "/v1/commands/challenge",
            commands::challenge,
            Everybody,
            "A nonce for one signed command",
        )
        .gives::<Challenge>(),
        Route::post(
            "/v1/commands",
            commands::execute,
            Everybody,
            "Cancels a request or clears a halt, by a signature",
        )
        .takes::<SignedCommand>()
        .gives::<commands::Obeyed>(),
        Route::post("/v1/halt", orders::halt, Halt, "Halts this member: it approves and signs nothing")
            .takes::<orders::Order>()
            .gives::<HaltAnswer>(),
        Route::post("/v1/halt/clear", orders::clear_halt, Admin, "Lets this member go on after a halt")
            .takes::<orders::Clearing>()
            .gives::<GroupAnswer>(),
        Route::post("/v1/quarantine/release", orders::release_quarantine, Admin, "Ends a quarantine by hand")
            .takes::<orders::Order>()
            .gives::<GroupAnswer>(),
        Route::post("/v1/unpaid", unpaid::take, Admin, "Names ids that the lost history did not pay")
            .takes::<unpaid::Unpaid>()
            .gives::<GroupAnswer>(),
        Route::get("/v1/history", moving::history, Read, "What ended in this group")
            .query(&[
                ("after", "The `next` of the page before"),
                ("limit", "1 to 2 000, and 100 without it"),
                ("amounts", "`true`: with the amount and the recipient of each payment"),
            ])
            .gives::<moving::History>(),
        Route::post(
            "/v1/successor/confirm",
            moving::confirm_successor,
            Admin,
            "Confirms the successor's address",
        )
        .takes::<moving::Confirmation>()
        .gives::<GroupAnswer>(),
        Route::post("/v1/predecessor/history", moving::take_history, Admin, "Takes a page of a history")
            .takes::<moving::Told>()
            .gives::<GroupAnswer>(),
        Route::post(
            "/v1/predecessor/known",
            moving::know_history,
            Admin,
            "Says that the history was complete",
        )
        .takes::<moving::Known>()
        .gives::<GroupAnswer>(),
        Route::post("/v1/predecessor/release", orders::release_predecessor, Admin, "Ends the wait for coins")
            .takes::<orders::Order>()
            .gives::<GroupAnswer>(),
        Route::post("/v1/policy/confirm", owners::confirm, AtTheSocket, "Confirms the policy of the owners")
            .takes::<owners::PolicyConfirmation>()
            .gives::<GroupAnswer>(),
        Route::post("/v1/backups/seal", backups::seal, Read, "Signs the hash of a backup of the group")
            .takes::<backups::Unsealed>()
            .gives::<backups::Sealed>(),
        Route::post("/v1/backups", backups::note, Read, "Says that a backup of the group is saved")
            .gives::<backups::Last>(),
        Route::get("/v1/backups", backups::last, Read, "When the last backup of the group was saved")
            .gives::<backups::Last>(),
        Route::post(
            "/v1/requests/import",
            imported::import,
            AtTheSocket,
            "Gives the feed the ids of earlier requests",
        )
        .takes::<imported::Import>()
        .gives::<imported::Imported>(),
        Route::post("/v1/store/backup", store::back_up, AtTheSocket, "Copies the store into a new folder")
            .takes::<store::BackUp>()
            .gives::<store::BackUp>(),
        Route::post("/v1/store/compact", store::compact, AtTheSocket, "Compacts the store")
            .gives::<store::Compacts>(),
        Route::get("/v1/group", handlers::group, Read, "The group as this member sees it")
            .gives::<GroupAnswer>(),
        Route::get("/v1/identity", handlers::identity, Read, "Which member this is").gives::<Identity>(),
        Route::get("/v1/budget", budgets::list, Read, "What each volume of the policy has left")
            .gives::<budgets::Budgets>(),
        Route::get("/v1/audit", audit::list, Read, "This member's audit log, the oldest entry first")
            .query(&[
                ("after", "The `next` of the page before"),
                ("since", "Only entries from this time on, in seconds since 1970"),
                ("event", "Only entries about the event with this key"),
                (
                    "proposals",
                    "With `event`: those that earlier pages have shown as approved, between commas",
                ),
            ])
            .gives::<audit::AuditPage>(),
        Route::post("/v1/simulate", budgets::simulate, Submit, "What would happen to a payment now")
            .takes::<Submission>()
            .gives::<budgets::Simulated>(),
        Route::get("/openapi.json", openapi::serve, Everybody, "This description").gives::<Value>(),
    ]
}

/// The table as a router.
pub fn router() -> Router<Api> {
    all().into_iter().fold(Router::new(), |router, Route { path, callers, handler, .. }| match callers {
        Callers::Everybody => router.route(path, handler),
        Callers::With(_) | Callers::AtTheSocket => {
            router.route(path, handler.route_layer(from_fn(tls::required)))
        }
    })
}

/// One route, with its handler and its description.
pub struct Route {
    pub method: &'static str,
    pub path: &'static str,
    pub about: &'static str,
    pub callers: Callers,
    /// The names and meanings of the query's parameters.
    pub query: &'static [(&'static str, &'static str)],
    pub body: Option<SchemaOf>,
    /// None if the route shows a page.
    pub answer: Option<SchemaOf>,
    /// The statuses of answers that are not refusals.
    pub statuses: &'static [u16],
    handler: MethodRouter<Api>,
}

/// The callers that may use a route.
#[derive(Clone, Copy)]
pub enum Callers {
    /// Nobody needs a token.
    Everybody,
    /// Callers with a token of this role.
    With(Role),
    /// Callers who can use the socket in the signer's data folder.
    AtTheSocket,
}

impl From<Role> for Callers {
    fn from(role: Role) -> Self {
        Self::With(role)
    }
}

/// The JSON Schema of a type.
pub type SchemaOf = fn(&mut SchemaGenerator) -> Schema;

impl Route {
    fn get<H: Handler<T, Api>, T: 'static>(
        path: &'static str,
        handler: H,
        callers: impl Into<Callers>,
        about: &'static str,
    ) -> Self {
        Self::new("get", path, routing::get(handler), callers.into(), about)
    }

    fn post<H: Handler<T, Api>, T: 'static>(
        path: &'static str,
        handler: H,
        callers: impl Into<Callers>,
        about: &'static str,
    ) -> Self {
        Self::new("post", path, routing::post(handler), callers.into(), about)
    }

    fn new(
        method: &'static str,
        path: &'static str,
        handler: MethodRouter<Api>,
        callers: Callers,
        about: &'static str,
    ) -> Self {
        Self { method, path, about, callers, query: &[], body: None, answer: None, statuses: &[200], handler }
    }

    fn query(self, query: &'static [(&'static str, &'static str)]) -> Self {
        Self { query, ..self }
    }

    /// The JSON that it reads.
    fn takes<T: JsonSchema>(self) -> Self {
        Self { body: Some(|schemas| schemas.subschema_for::<T>()), ..self }
    }

    /// The JSON that it answers with status 200.
    fn gives<T: JsonSchema>(self) -> Self {
        self.answers::<T>(&[200])
    }

    /// The same with other statuses.
    fn answers<T: JsonSchema>(self, statuses: &'static [u16]) -> Self {
        Self { answer: Some(|schemas| schemas.subschema_for::<T>()), statuses, ..self }
    }
}
