//! The table of all routes. The signer's router, the client and `openapi.json` all use it.

use std::{borrow::Cow, marker::PhantomData};

use hyper::Method;
use igra_config::Role::{self, Admin, Halt, Read, Submit};
use igra_core::Ruling;
use igra_events::{
    RequestJson, Submission,
    command::{Challenge, SignedCommand},
};
use igra_tx::EventKey;
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde_json::Value;

use self::Callers::{AtTheSocket, Everybody, With};
use crate::{
    AdminRequest, AuditPage, AuditQuery, Budgets, ClearHalt, CommandReceipt, Compaction, EventAnswer,
    EventPage, EventQuery, FeedPage, FeedQuery, GroupAnswer, HaltAnswer, Health, HistoryComplete,
    HistoryPage, HistoryQuery, HistoryUpload, Identity, ImportReceipt, LastBackup, PolicyConfirmation,
    Receipt, RequestImport, RequestQuery, RulingReceipt, Seal, SealRequest, Simulated, Stops, StoreCopy,
    SuccessorConfirmation, UnpaidIds, Verbatim,
};

/// Defines a constant for each route, and [`all`]. The request is the query of a GET, and the body of a POST.
macro_rules! routes {
    ($(#[doc = $about:literal] $name:ident: $method:ident $path:literal, $callers:expr, $in:ty => $out:ty;)*) => {
        $(#[doc = $about] pub const $name: Route<$in, $out> = Route::new(Method::$method, $path, $callers);)*

        /// Every route of the API's port.
        pub fn all() -> Vec<Description> {
            vec![$(Description::of($name, $about.trim())),*]
        }
    };
}

routes! {
    /// The group on one page, for people
    PAGE: GET "/", With(Read), () => ();
    /// Asks for a payment. Asking again is harmless
    SUBMIT: POST "/v1/events", With(Submit), Submission => Receipt;
    /// Asks for a payment without a token
    SUBMIT_SIGNED: POST "/v1/signed-requests", Everybody, RequestJson => EventAnswer;
    /// What became of a request
    SIGNED_STATE: POST "/v1/signed-requests/state", Everybody, RequestJson => EventAnswer;
    /// JSON-RPC 2.0: one call, or a batch
    RPC: POST "/rpc", With(Submit), Value => Value;
    /// Events in the order of their keys
    EVENTS: GET "/v1/events", With(Read), EventQuery => EventPage;
    /// One event
    EVENT: GET "/v1/events/{key}", With(Read), () => EventAnswer;
    /// The event of a request, by its source and id
    REQUEST: GET "/v1/request", With(Read), RequestQuery => EventAnswer;
    /// Final payments, fees and deposits, in the order of the chain
    FEED: GET "/v1/feed", With(Read), FeedQuery => FeedPage;
    /// Asks the group never to pay an event
    CANCEL: POST "/v1/events/{key}/cancel", With(Admin), AdminRequest => EventAnswer;
    /// Cancels an event, also before it comes
    FORBID: POST "/v1/events/{key}/forbid", With(Admin), AdminRequest => EventAnswer;
    /// Gives up coins that an event needs
    LOST: POST "/v1/events/{key}/lost", With(Admin), AdminRequest => EventAnswer;
    /// Says that an event was paid unseen
    PAID: POST "/v1/events/{key}/paid", With(Admin), AdminRequest => EventAnswer;
    /// Takes a signed yes to a held payment, or a stop
    RULE: POST "/v1/rulings", Everybody, Ruling => RulingReceipt;
    /// The stops, and which members have them
    STOPS: GET "/v1/rulings", With(Read), () => Stops;
    /// A nonce for one signed command
    CHALLENGE: POST "/v1/commands/challenge", Everybody, () => Challenge;
    /// Cancels a request or clears a halt, by a signature
    COMMAND: POST "/v1/commands", Everybody, SignedCommand => CommandReceipt;
    /// Halts this member: it approves and signs nothing
    HALT: POST "/v1/halt", With(Halt), AdminRequest => HaltAnswer;
    /// Lets this member go on after a halt
    CLEAR_HALT: POST "/v1/halt/clear", With(Admin), ClearHalt => GroupAnswer;
    /// Ends a quarantine by hand
    RELEASE_QUARANTINE: POST "/v1/quarantine/release", With(Admin), AdminRequest => GroupAnswer;
    /// Names ids that the lost history did not pay
    UNPAID: POST "/v1/unpaid", With(Admin), UnpaidIds => GroupAnswer;
    /// What ended in this group
    HISTORY: GET "/v1/history", With(Read), HistoryQuery => HistoryPage;
    /// Confirms the successor's address
    CONFIRM_SUCCESSOR: POST "/v1/successor/confirm", With(Admin), SuccessorConfirmation => GroupAnswer;
    /// Takes a page of a history
    GIVE_HISTORY: POST "/v1/predecessor/history", With(Admin), HistoryUpload => GroupAnswer;
    /// Says that the history was complete
    HISTORY_KNOWN: POST "/v1/predecessor/known", With(Admin), HistoryComplete => GroupAnswer;
    /// Ends the wait for coins
    RELEASE_PREDECESSOR: POST "/v1/predecessor/release", With(Admin), AdminRequest => GroupAnswer;
    /// Confirms the policy of the owners
    CONFIRM_POLICY: POST "/v1/policy/confirm", AtTheSocket, PolicyConfirmation => GroupAnswer;
    /// Signs the hash of a backup of the group
    SEAL_BACKUP: POST "/v1/backups/seal", With(Read), SealRequest => Seal;
    /// Says that a backup of the group is saved
    NOTE_BACKUP: POST "/v1/backups", With(Read), () => LastBackup;
    /// When the last backup of the group was saved
    LAST_BACKUP: GET "/v1/backups", With(Read), () => LastBackup;
    /// Gives the feed the ids of earlier requests
    IMPORT_REQUESTS: POST "/v1/requests/import", AtTheSocket, RequestImport => ImportReceipt;
    /// Copies the store into a new folder
    COPY_STORE: POST "/v1/store/backup", AtTheSocket, StoreCopy => StoreCopy;
    /// Compacts the store
    COMPACT_STORE: POST "/v1/store/compact", AtTheSocket, () => Compaction;
    /// The group as this member sees it
    GROUP: GET "/v1/group", With(Read), () => GroupAnswer;
    /// Which member this is
    IDENTITY: GET "/v1/identity", With(Read), () => Identity;
    /// What each volume of the policy has left
    BUDGETS: GET "/v1/budget", With(Read), () => Budgets;
    /// This member's audit log, the oldest entry first
    AUDIT: GET "/v1/audit", With(Read), AuditQuery => AuditPage;
    /// What would happen to a payment now
    SIMULATE: POST "/v1/simulate", With(Submit), Submission => Simulated;
    /// This description
    OPENAPI: GET "/openapi.json", Everybody, () => Value;
}

/// The health of a signer. It is on the admin port, and has the status 503 if a check fails.
pub const HEALTH: Route<(), Health> = Route::new(Method::GET, "/health", Everybody).with_any_status();

/// A request with this header is only for the named member. Any other one refuses it with `misdirected`.
pub const MEMBER_HEADER: &str = "igra-member";

/// A route, with the types of its request and its response.
#[derive(Debug)]
pub struct Route<In, Out> {
    pub method: Method,
    pub path: Cow<'static, str>,
    pub callers: Callers,
    pub(crate) accepts_any_status: bool,
    types: PhantomData<fn(In) -> Out>,
}

/// The callers that may use a route.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Callers {
    /// Nobody needs a token.
    Everybody,
    /// Callers with a token of this role.
    With(Role),
    /// Callers who can use the socket in the signer's data folder.
    AtTheSocket,
}

/// A route as `openapi.json` describes it.
#[non_exhaustive]
pub struct Description {
    pub method: Method,
    pub path: Cow<'static, str>,
    pub callers: Callers,
    pub(crate) about: &'static str,
    pub(crate) query: Option<SchemaOf>,
    pub body: Option<SchemaOf>,
    /// `None` if the route shows a page.
    pub response: Option<SchemaOf>,
    /// The statuses of responses that are not refusals.
    pub(crate) statuses: &'static [u16],
}

type SchemaOf = fn(&mut SchemaGenerator) -> Schema;

impl<In, Out> Route<In, Out> {
    /// A route that is not in the table.
    pub fn untyped(method: Method, path: &str) -> Self {
        Self { path: path.to_owned().into(), ..Self::new(method, "", Everybody) }
    }

    /// The same route, whose response is read even if its status is an error.
    pub const fn with_any_status(mut self) -> Self {
        self.accepts_any_status = true;
        self
    }

    /// Puts the key of an event into the path.
    pub fn of(self, key: EventKey) -> Self {
        Self { path: self.path.replace("{key}", &key.to_string()).into(), ..self }
    }

    /// The same route, for a caller who also needs the JSON of the response.
    pub fn verbatim(self) -> Route<In, Verbatim<Out>> {
        Route {
            method: self.method,
            path: self.path,
            callers: self.callers,
            accepts_any_status: self.accepts_any_status,
            types: PhantomData,
        }
    }

    const fn new(method: Method, path: &'static str, callers: Callers) -> Self {
        Self { method, path: Cow::Borrowed(path), callers, accepts_any_status: false, types: PhantomData }
    }
}

impl<In, Out> Clone for Route<In, Out> {
    fn clone(&self) -> Self {
        Self { method: self.method.clone(), path: self.path.clone(), ..*self }
    }
}

impl Description {
    fn of<In: JsonSchema, Out: JsonSchema>(route: Route<In, Out>, about: &'static str) -> Self {
        let Route { method, path, callers, .. } = route;
        let of_method = |wanted| schema_of::<In>().filter(|_| method == wanted);
        let (query, body) = (of_method(Method::GET), of_method(Method::POST));
        let statuses: &[u16] =
            if (&method, &path) == (&SUBMIT.method, &SUBMIT.path) { &[200, 202] } else { &[200] };
        Self { method, path, callers, about, query, body, response: schema_of::<Out>(), statuses }
    }
}

/// `None` for `()`.
fn schema_of<T: JsonSchema>() -> Option<SchemaOf> {
    (T::schema_id() != <()>::schema_id()).then_some(|schemas| schemas.subschema_for::<T>())
}
