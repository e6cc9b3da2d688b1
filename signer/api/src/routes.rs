//! The table of all routes. The signer's router, the client and `openapi.json` all use it.

use std::{borrow::Cow, marker::PhantomData};

use hyper::Method;
use igra_config::Role::{self, Admin, Backup, Halt, Read, Submit};
use igra_core::Ruling;
use igra_events::{
    RequestJson, Submission,
    command::{Cancels, Challenge, SignedCommand},
};
use igra_tx::EventKey;
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde_json::Value;

use self::Callers::{AtTheSocket, Everybody, With};
use crate::{
    AcceptedTokens, AccountDeposits, AdminRequest, AuditPage, AuditQuery, Budgets, Capacity, ClearHalt,
    CommandReceipt, Compaction, ConsolidationQuery, Consolidations, DepositsQuery, EventAnswer, EventPage,
    EventQuery, FeedPage, FeedQuery, GroupAnswer, HaltAnswer, Health, HistoryComplete, HistoryPage,
    HistoryQuery, HistoryUpload, Identity, ImportReceipt, LastBackup, Lookup, PolicyAnswer,
    PolicyConfirmation, ProvisionalPage, ProvisionalQuery, Receipt, RequestImport, RequestQuery,
    RulingReceipt, RulingReceipts, Rulings, SavedStop, Seal, SealRequest, Search, Simulated, Stops,
    StoreCopy, SuccessorConfirmation, UnpaidIds, Verbatim, WalletActivity, WalletAnswer,
};

/// Defines a constant for each route, and [`all`]. After its path, a route has its [`Callers`] and its [`Priority`].
/// The request is the query of a GET, and the body of a POST.
macro_rules! routes {
    ($(#[doc = $about:literal]
        $name:ident: $method:ident $path:literal, $callers:expr, $priority:ident, $in:ty => $out:ty;)*) => {
        $(#[doc = $about]
        pub const $name: Route<$in, $out> = Route::new(Method::$method, $path, $callers, Priority::$priority);)*

        /// Every route of the API's port.
        pub fn all() -> Vec<Description> {
            vec![$(Description::of($name, $about.trim())),*]
        }
    };
}

routes! {
    /// Shows the group's status page in HTML
    PAGE: GET "/", With(Read), Read, () => ();
    /// Requests a payment. Repeating the request is safe
    SUBMIT: POST "/v1/events", With(Submit), Payment, Submission => Receipt;
    /// Requests a payment without a token, for a source with `withoutToken`
    SUBMIT_SIGNED: POST "/v1/signed-requests", Everybody, Payment, RequestJson => EventAnswer;
    /// Returns the state of a payment request without submitting it
    SIGNED_STATE: POST "/v1/signed-requests/state", Everybody, Read, RequestJson => EventAnswer;
    /// Runs one JSON-RPC 2.0 call, or a batch of calls
    RPC: POST "/rpc", With(Submit), Payment, Value => Value;
    /// Lists payment requests, ordered by event key
    EVENTS: GET "/v1/events", With(Read), Read, EventQuery => EventPage;
    /// Returns a payment request by its event key
    EVENT: GET "/v1/events/{key}", With(Read), Read, () => EventAnswer;
    /// Returns a payment request by its source and id. A 404 means only that this member does not have it
    REQUEST: GET "/v1/request", With(Read), Read, RequestQuery => EventAnswer;
    /// Returns those of many payment requests that this member has
    LOOKUP: POST "/v1/lookup", With(Read), Read, Lookup => EventPage;
    /// Lists the final payments to the given addresses or to unknown recipients, and all open and closed requests. It may list other final requests too
    SEARCH: POST "/v1/search", With(Read), Read, Search => EventPage;
    /// Lists final payments, fees and deposits, in chain order
    FEED: GET "/v1/feed", With(Read), Read, FeedQuery => FeedPage;
    /// Lists payments and deposits before they are final, and shows which of them were undone
    PROVISIONAL: GET "/v1/feed/provisional", With(Read), Read, ProvisionalQuery => ProvisionalPage;
    /// Lists an account's forwarded deposits that are not final
    DEPOSITS: GET "/v1/deposits", With(Read), Read, DepositsQuery => AccountDeposits;
    /// Cancels a payment request, unless it is too late to prevent the payment
    CANCEL: POST "/v1/events/{key}/cancel", With(Admin), AdminCommand, AdminRequest => EventAnswer;
    /// Cancels a payment request, even if this member has not received it yet
    FORBID: POST "/v1/events/{key}/forbid", With(Admin), AdminCommand, AdminRequest => EventAnswer;
    /// Cancels many payment requests, even if this member has not received them yet. It skips those that have ended
    FORBID_MANY: POST "/v1/cancels", With(Admin), AdminCommand, Cancels => GroupAnswer;
    /// Declares that the missing UTXOs of a payment are lost for good. If they reappear, it may be paid twice
    LOST: POST "/v1/events/{key}/lost", With(Admin), AdminCommand, AdminRequest => EventAnswer;
    /// Declares that the transaction in `maybePaidBy` is in the chain, and so paid the request
    PAID: POST "/v1/events/{key}/paid", With(Admin), AdminCommand, AdminRequest => EventAnswer;
    /// Submits an approver's approval of a held payment, or a guardian's veto or freeze
    RULE: POST "/v1/rulings", Everybody, AdminCommand, Ruling => RulingReceipt;
    /// Submits many approvals or vetoes of one person, up to the first invalid signature
    RULE_MANY: POST "/v1/rulings/batch", Everybody, AdminCommand, Rulings => RulingReceipts;
    /// Lists the vetoes and freezes in force, and which members have them
    STOPS: GET "/v1/rulings", With(Read), Read, () => Stops;
    /// Restores a saved veto or freeze that a guardian signed with a former key
    RESTORE_STOP: POST "/v1/rulings/restore", With(Admin), AdminCommand, SavedStop => RulingReceipt;
    /// Issues a nonce for one signed command
    CHALLENGE: POST "/v1/commands/challenge", Everybody, AdminCommand, () => Challenge;
    /// Runs a signed command, which cancels a payment request or clears a halt
    COMMAND: POST "/v1/commands", Everybody, AdminCommand, SignedCommand => CommandReceipt;
    /// Halts this member, so that it signs no payment
    HALT: POST "/v1/halt", With(Halt), Halt, AdminRequest => HaltAnswer;
    /// Clears a halt, so that this member resumes
    CLEAR_HALT: POST "/v1/halt/clear", With(Admin), AdminCommand, ClearHalt => GroupAnswer;
    /// Releases this member from quarantine manually
    RELEASE_QUARANTINE: POST "/v1/quarantine/release", With(Admin), AdminCommand, AdminRequest => GroupAnswer;
    /// Confirms that a new or restored database has all cancels, vetoes, freezes and the timelock
    CONFIRM_RECORDS: POST "/v1/quarantine/confirm", With(Admin), AdminCommand, AdminRequest => GroupAnswer;
    /// Lets a copy of a database replace its original, and connect to the other members
    REJOIN: POST "/v1/quarantine/rejoin", With(Admin), AdminCommand, AdminRequest => GroupAnswer;
    /// Declares that request ids were not paid in the lost payment history
    UNPAID: POST "/v1/unpaid", With(Admin), AdminCommand, UnpaidIds => GroupAnswer;
    /// Lists the group's payment history
    HISTORY: GET "/v1/history", With(Read), Read, HistoryQuery => HistoryPage;
    /// Confirms the successor's address
    CONFIRM_SUCCESSOR: POST "/v1/successor/confirm", With(Admin), AdminCommand, SuccessorConfirmation => GroupAnswer;
    /// Uploads a page of the payment history of the predecessor or of this group
    GIVE_HISTORY: POST "/v1/predecessor/history", With(Admin), AdminCommand, HistoryUpload => GroupAnswer;
    /// Declares that the uploaded payment history is complete
    HISTORY_KNOWN: POST "/v1/predecessor/known", With(Admin), AdminCommand, HistoryComplete => GroupAnswer;
    /// Stops waiting for the predecessor's funds
    RELEASE_PREDECESSOR: POST "/v1/predecessor/release", With(Admin), AdminCommand, AdminRequest => GroupAnswer;
    /// Confirms that this member has the latest policy that the owners signed
    CONFIRM_POLICY: POST "/v1/policy/confirm", AtTheSocket, AdminCommand, PolicyConfirmation => GroupAnswer;
    /// Signs the hash of a backup of the group
    SEAL_BACKUP: POST "/v1/backups/seal", With(Backup), Read, SealRequest => Seal;
    /// Records that a backup of the group was saved
    NOTE_BACKUP: POST "/v1/backups", With(Backup), Read, () => LastBackup;
    /// Lists the hashes of the tokens that this member accepts, so that a recovery can restore them
    TOKENS: GET "/v1/backups/tokens", With(Backup), Read, () => AcceptedTokens;
    /// Returns the time of the group's last backup
    LAST_BACKUP: GET "/v1/backups", With(Read), Read, () => LastBackup;
    /// Imports payment requests from another audit log, so that the feed can show their ids
    IMPORT_REQUESTS: POST "/v1/requests/import", AtTheSocket, AdminCommand, RequestImport => ImportReceipt;
    /// Copies the database into a new directory
    COPY_STORE: POST "/v1/store/backup", AtTheSocket, AdminCommand, StoreCopy => StoreCopy;
    /// Compacts the database
    COMPACT_STORE: POST "/v1/store/compact", AtTheSocket, AdminCommand, () => Compaction;
    /// Returns the state of the group, as this member sees it
    GROUP: GET "/v1/group", With(Read), Read, () => GroupAnswer;
    /// Returns this member's identity
    IDENTITY: GET "/v1/identity", With(Read), Read, () => Identity;
    /// Returns how close this member is to its limits of UTXOs and of memory for requests
    CAPACITY: GET "/v1/capacity", With(Read), Read, () => Capacity;
    /// Summarises the group's UTXOs, when they can be spent, and what spending them costs
    WALLET: GET "/v1/wallet", With(Read), Read, () => WalletAnswer;
    /// Counts the UTXOs that have arrived lately, and those that payments have spent
    WALLET_ACTIVITY: GET "/v1/wallet/activity", With(Read), Read, () => WalletActivity;
    /// Lists the consolidations that some payments needed, with their fees
    CONSOLIDATIONS: POST "/v1/wallet/consolidations", With(Read), Read, ConsolidationQuery => Consolidations;
    /// Returns the newest policy that this member has loaded
    POLICY: GET "/v1/policy", With(Read), Read, () => PolicyAnswer;
    /// Returns the used and the remaining amount of each spending limit
    BUDGETS: GET "/v1/budget", With(Read), Read, () => Budgets;
    /// Lists this member's audit log, oldest entry first
    AUDIT: GET "/v1/audit", With(Read), Read, AuditQuery => AuditPage;
    /// Simulates a payment request without submitting it
    SIMULATE: POST "/v1/simulate", With(Submit), Read, Submission => Simulated;
    /// Returns this OpenAPI document
    OPENAPI: GET "/openapi.json", Everybody, Read, () => Value;
}

/// The health of a signer. It is on the admin port, and has the status 503 if a check fails.
pub const HEALTH: Route<(), Health> =
    Route::new(Method::GET, "/health", Everybody, Priority::Read).with_any_status();

/// A request with this header is only for the named member. Any other one refuses it with `misdirected`.
pub const MEMBER_HEADER: &str = "igra-member";

/// A route, with the types of its request and its response.
#[derive(Debug)]
pub struct Route<In, Out> {
    pub method: Method,
    pub path: Cow<'static, str>,
    pub callers: Callers,
    pub priority: Priority,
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

/// The kinds of requests, the most urgent one first. A signer has a separate queue and rate limit for each.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Priority {
    Halt,
    /// Other admin commands, and approvals, vetoes and freezes. Anybody may send those, so a halt has its own priority.
    AdminCommand,
    Payment,
    Read,
}

/// A route as `openapi.json` describes it.
#[non_exhaustive]
pub struct Description {
    pub method: Method,
    pub path: Cow<'static, str>,
    pub callers: Callers,
    pub priority: Priority,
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
        Self { path: path.to_owned().into(), ..Self::new(method, "", Everybody, Priority::Read) }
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
            priority: self.priority,
            accepts_any_status: self.accepts_any_status,
            types: PhantomData,
        }
    }

    const fn new(method: Method, path: &'static str, callers: Callers, priority: Priority) -> Self {
        let path = Cow::Borrowed(path);
        Self { method, path, callers, priority, accepts_any_status: false, types: PhantomData }
    }
}

impl<In, Out> Clone for Route<In, Out> {
    fn clone(&self) -> Self {
        Self { method: self.method.clone(), path: self.path.clone(), ..*self }
    }
}

impl Description {
    fn of<In: JsonSchema, Out: JsonSchema>(route: Route<In, Out>, about: &'static str) -> Self {
        let Route { method, path, callers, priority, .. } = route;
        let of_method = |wanted| schema_of::<In>().filter(|_| method == wanted);
        let (query, body) = (of_method(Method::GET), of_method(Method::POST));
        let statuses: &[u16] =
            if (&method, &path) == (&SUBMIT.method, &SUBMIT.path) { &[200, 202] } else { &[200] };
        Self { method, path, callers, priority, about, query, body, response: schema_of::<Out>(), statuses }
    }
}

/// `None` for `()`.
fn schema_of<T: JsonSchema>() -> Option<SchemaOf> {
    (T::schema_id() != <()>::schema_id()).then_some(|schemas| schemas.subschema_for::<T>())
}
