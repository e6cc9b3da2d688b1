//! Decides which payments a signer approves, signs and submits.
//!
//! The crate does no I/O. A [`Coordinator`] is the state machine of one signer: each [`Input`] returns one [`Step`]
//! with the rows to write and then the effects to perform. It reads no clock, opens no file, spawns no task and draws
//! no random numbers, so the simulator runs the same code as the signer.
//!
//! # The life of a payment
//!
//! A client sends a payment request (an *event*). Of n members, a quorum (q) must approve a transaction for it, and the
//! threshold (m) must sign it.
//!
//! | step | what happens | where |
//! |---|---|---|
//! | store | A request that `igra-events` verified is stored and announced. Each member verifies it again. | `flows/events` |
//! | propose | Members take turns as the proposer, who drafts a transaction. A turn is a *view*. | `flows/proposing` |
//! | check | Each member checks the proposal against its policy, its Kaspa node and its earlier approvals. | `gate` |
//! | approve | The member stores an approval and then sends it, with its partial signature if q = m. | `flows/signing` |
//! | sign | If q > m, the member signs once it has stored q approvals and repeated the checks. | `flows/signing` |
//! | submit | A member with m signatures submits the transaction until the chain accepts it or never can. | `flows/submission.rs` |
//! | follow | A reorganisation can remove the accepted transaction. Once it is final, the request has ended. | `flows/chain` |
//!
//! A proposal is *dead* once another, final transaction has spent one of its inputs, or an input of one of its
//! ancestors. Until then it is *live*. A request that expires or is cancelled goes through the same steps, and ends
//! with a *void*: a transaction that names the request and pays only the group.
//!
//! The [anchor rule](anchor_rule) prevents a second payment: a member approves another transaction for a request only
//! if it, or an ancestor of it, shares a UTXO with each live transaction that the member approved for the request. Any
//! two quorums share a member, so the chain can accept only one. `docs/threat-model.md` lists the assumptions.
//!
//! # The folders
//!
//! `coordinator.rs` dispatches each input to a handler in `flows`. `parts` holds the state, in structs that each change
//! only their own fields. `facts` holds the read-only queries and decisions that need several parts. `gate` holds the
//! checks before an approval or a signature, and alone creates the permit that both require. So a flow reads `facts`
//! and `gate`, and then updates `parts`. `reports` renders the state for the API, and `step`, `records`, `messages` and
//! `values` define the inputs and effects, the database rows, the peer messages and their shared types.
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
//! coordinator.committed();
//! // It wants an `Input::Tick` at this time.
//! assert!(coordinator.next_deadline().is_some());
//! ```
//!
//! The examples in `signer/core/examples` continue from here and show complete payments.
#![warn(unreachable_pub)]

mod coordinator;
mod facts;
mod flows;
mod gate;
pub mod messages;
mod parts;
mod prelude;
mod records;
mod reports;
mod restore;
#[doc(hidden)]
pub mod rules;
mod setup;
mod step;
#[cfg(test)]
mod tests;
mod values;

pub use coordinator::Coordinator;
#[doc(hidden)]
pub use facts::{
    chain::dead::killer,
    predecessor::{Handover, OldCoin, Waits, may_begin},
    recovery::sweep_rule::*,
};
pub use facts::{
    chain::paid::TransactionFee,
    events::{intake::Intake, void::VoidReason},
    predecessor::Awaited,
    recovery::quarantine::Missing,
};
#[doc(hidden)]
pub use gate::anchor::anchor_rule_with_parents;
pub use gate::anchor::{AnchorConflict, Earlier, anchor_rule};
pub use messages::{EndedEvent, MessageKind};
#[doc(hidden)]
pub use parts::signing_records::parents::Parents;
pub use records::*;
pub use reports::{
    audit_check::{AuditCheck, AuditFlaw},
    explain::case::{Explanation, Reason},
    fee_rate::HighFeeRate,
    forecast::Forecast,
    group::{GroupView, MemberView},
    health::MemberHealth,
    held::{AboveView, StopView},
    history::{HistoryView, Incomplete},
    inspect,
    ledger::{FinalCoins, StoredEnd, StoredTransaction},
    open::{OpenEvents, OpenState},
    overview::{Excerpt, Overview},
    readiness::{PredecessorView, QuarantineView, SignedPolicyView, SuccessorView},
    requests::SessionView,
    reserve::{Demand, ReserveView},
    spending_limits::{BudgetOf, BudgetView, HeldBy},
    utxos::{UtxoClassView, UtxoSummary},
};
pub use step::*;
pub use values::*;
