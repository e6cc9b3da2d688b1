//! Decides which payments a signer approves, signs and submits.
//!
//! The crate does no I/O. A [`Coordinator`] is the state machine of one signer: each [`Input`] returns one [`Step`]
//! with the rows to write and then the effects to perform. It reads no clock, opens no file, spawns no task and draws
//! no random numbers, so the simulator runs the same code as the signer.
//!
//!
//! # Quick start
//!
//! A member starts with an empty store, and a client asks it for a payment:
//!
//! ```
//! use igra_core::*;
//! use igra_group::{Group, Member, MemberIndex, MemberKey, Network, SignatureScheme, Sompi};
//! use igra_tx::{EventKey, PayloadHash, Payment, Script};
//!
//! let key = "79be667ef9dcbbac55a06295ce870b07029bfcdb2dce28d959f2815b16f81798";
//! let key = MemberKey::from_hex(SignatureScheme::Schnorr, key).unwrap();
//! let alpha = Member { name: "alpha".to_owned(), key, transport: "a1".repeat(32).parse().unwrap() };
//! let group = Group::schnorr(Network::Simnet, 1, vec![alpha]).unwrap();
//!
//! // The source `shop` may ask for payments to one recipient.
//! let (recipient, shop) = (Script { version: 0, bytes: vec![0x51] }, SourceName("shop".to_owned()));
//! let rules = SourceRules { deadline_seconds: 3_600, most_waiting: 100 };
//! let policy = Policy {
//!     allow: [recipient.clone()].into(),
//!     sources: [(shop.clone(), rules)].into(),
//!     ..Policy::default()
//! };
//! let timing = Timing {
//!     view_timeout: Millis(1_000),
//!     view_timeout_cap: Millis(30_000),
//!     rank_delay: Millis(500),
//!     catch_up: Millis(5_000),
//! };
//! let (records, warnings, now) = (Records::default(), StoreWarnings::default(), Now::default());
//! let (mut coordinator, first) =
//!     Coordinator::restore(group, MemberIndex(0), policy, timing, records, warnings, now);
//! assert!(first.writes.iter().any(|row| row.promise), "a start is recorded before any message is sent");
//!
//! // A verifier has proven this event: 25 KAS for the recipient.
//! let amount = Sompi::from_kas("25").unwrap();
//! let payment = Payment {
//!     event: EventKey::derive(Network::Simnet, "invoice", "shop", b"invoice-1"),
//!     payload: PayloadHash::derive(&recipient, amount, &[]),
//!     recipient,
//!     amount,
//! };
//! let evidence = Evidence { source: shop.clone(), bytes: b"invoice-1".to_vec() };
//! let event = VerifiedEvent { payment, source: shop, deadline: None, memo: String::new(), evidence };
//! let step = coordinator.handle(now, Input::Event(event));
//!
//! // First make the writes durable. Then perform the effects in their order.
//! assert!(!step.writes.is_empty() && !step.effects.is_empty());
//! ```
//!
//! The examples in `signer/core/examples` continue from here and show complete payments.
#![deny(missing_docs)]

mod answer;
mod approvals;
mod archive;
mod aside;
mod audit;
mod batch;
mod catch_up;
mod chain;
mod choose;
mod closed;
mod contradictions;
mod coordinator;
mod dead;
mod equivocation;
mod exits;
mod explain;
mod fees;
mod follow;
mod forecast;
mod funds;
mod gaps;
mod gate;
mod halt;
mod handing_on;
mod handshake;
mod health;
mod history;
#[cfg(test)]
mod hostile_tests;
mod input;
pub mod inspect;
mod intake;
mod internal;
mod lost;
mod merge;
pub mod messages;
mod missed;
mod old_names;
mod open;
mod overview;
mod own_messages;
mod parents;
mod peers;
mod policy;
mod predecessor;
mod promises;
mod proofs;
mod propose;
mod pushing;
mod quarantine;
mod raise;
mod rate_limit;
mod recheck;
mod records;
mod recovery_sweep;
mod refused;
mod replace;
mod reserved;
mod restore;
mod review;
#[doc(hidden)]
pub mod rules;
mod session;
mod signing;
mod spending;
mod statements;
mod step;
mod submit;
mod successor;
mod sweep;
mod tags;
#[cfg(test)]
mod test_kit;
#[cfg(test)]
mod tests;
mod tracked;
mod unloaded;
mod unseen;
mod view;
mod views;
mod void;
mod volume;
mod waiting;

pub use approvals::{AnchorConflict, Earlier, anchor_rule};
pub use archive::{Journal, Rows};
pub use audit::{AuditCheck, AuditEntry, AuditFact, AuditFlaw, AuditHash, AuditHead};
pub use coordinator::{Coordinator, Timing};
#[doc(hidden)]
pub use dead::{Parents, killer};
pub use equivocation::Equivocation;
pub use explain::{Explanation, Reason};
pub use fees::TransactionFee;
pub use forecast::Forecast;
pub use funds::Shortage;
#[doc(hidden)]
pub use gaps::coins::coins_are_explained;
pub use halt::{Halt, HaltCause, Intervention, InterventionKind};
pub use handing_on::ClosedEvent;
pub use health::{MemberHealth, Trouble};
pub use history::Incomplete;
pub use input::{
    AcceptedBlock, AcceptedTransaction, BlockId, ChainUpdate, Evidence, EvidenceFault, Input, Millis, Now,
    SourceName, StoreWarnings, SubmitOutcome, UnixSeconds, VerifiedEvent, WalletUpdate,
};
pub use intake::{Intake, MAX_EVIDENCE_BYTES};
pub use messages::{EndedEvent, MessageKind};
#[allow(deprecated, reason = "the old names are exported")]
pub use old_names::{Signs, is_washed, unwashed};
pub use open::{OpenEvents, OpenState};
pub use overview::{Excerpt, Overview};
pub use policy::{
    ApproverKey, BatchRules, Consolidate, Denial, DenialCode, ExitRules, FeeWindow, InternalRules, Policy,
    PolicyDigest, RequestRules, SourceRules, SourceSettings, Verdict, Volume, VolumeScope, VolumeWindow,
};
pub use predecessor::{Awaited, PredecessorView};
#[doc(hidden)]
pub use predecessor::{Handover, OldCoin, Waits, may_begin};
pub use quarantine::{QuarantineCause, QuarantineView};
pub use records::{Family, RecordError, Records, Row};
#[doc(hidden)]
pub use recovery_sweep::{
    FinalCoin, Move, Moves, Scan, Stays, carriers, is_swept, may_leave, may_sweep, unswept,
};
pub use refused::RefusedEvent;
pub use session::SessionState;
pub use step::{Alarm, Effect, Ignored, Note, RefusalCode, Step, To};
pub use successor::SuccessorView;
pub use sweep::Missing;
pub use view::{GroupView, MemberView, SessionView};
pub use void::{Cancelled, VoidReason};
pub use volume::{BudgetOf, BudgetView, HeldBy};
