//! Transactions of a group, as plain values. This crate computes the ids of events and proposals, drafts a transaction
//! for payments, checks a proposal before a signer approves it, and combines partials into a signed transaction.
//!
//! Every function here is pure. It uses no clock, no file and no randomness, and no order that differs between
//! machines. Two signers that see the same coins draft the same proposal, byte for byte. Kaspa's own types stay inside
//! [`kaspa`], [`exit`], `pskt`, `mass`, `sign` and `signers`.
//!
//! # Quick start
//!
//! This example drafts, checks and signs one transaction that Kaspa accepts. In a real group, each member does this on
//! a machine of its own.
//!
//! ```
//! use igra_group::{Group, Member, MemberIndex, MemberKey, Network, SignatureScheme, Sompi, Wallet};
//! use igra_tx::*;
//! use secp256k1::{Keypair, Message, SECP256K1, SecretKey};
//!
//! // A group of one member, and a recipient.
//! let keys = |secret: u8| Keypair::from_secret_key(SECP256K1, &SecretKey::from_slice(&[secret; 32]).unwrap());
//! let public = |secret: u8| {
//!     let key = keys(secret).x_only_public_key().0.serialize();
//!     MemberKey::from_bytes(SignatureScheme::Schnorr, key.to_vec()).unwrap()
//! };
//! let alpha = Member { name: "alpha".to_owned(), key: public(1), transport: "a1".repeat(32).parse().unwrap() };
//! let group = Group::schnorr(Network::Simnet, 1, vec![alpha]).unwrap();
//! let other = Wallet::new(Network::Simnet, SignatureScheme::Schnorr, 1, vec![public(2)]).unwrap();
//! let (recipient, amount) = (Script::of_wallet(&other), Sompi::from_kas("25").unwrap());
//! let payment = Payment {
//!     event: EventKey::derive(Network::Simnet, "invoice", "shop", b"invoice-1"),
//!     payload: PayloadHash::derive(&recipient, amount, &[]),
//!     recipient,
//!     amount,
//! };
//!
//! // The member's Kaspa node shows one coin of 100 KAS.
//! let outpoint = Outpoint { transaction: TransactionId::from_bytes([7; 32]), index: 0 };
//! let script = Script::of_wallet(group.wallet());
//! let coin = Coin { outpoint, amount: Sompi::from_kas("100").unwrap(), script, daa_score: 1, coinbase: false };
//! let view = ChainView {
//!     virtual_daa: 50_000,
//!     coins: [(outpoint, coin)].into(),
//!     own: Default::default(),
//!     fee_rate: FeeRate::new(100),
//! };
//!
//! // The proposer drafts. Each signer checks the proposal against what it knows itself.
//! let (payments, limits) = ([payment], FeeLimits::default());
//! let proposal = draft(&group, &view, &Draft::new(Purpose::Pay(&payments), &limits)).unwrap();
//! let terms = Terms { payments: &payments, exit: None, successor: None, limits: &limits };
//! check(&group, &view, &proposal, &terms).unwrap();
//! let partial = sign(&group, &proposal, MemberIndex(0), |hash| {
//!     Signature(SECP256K1.sign_schnorr(&Message::from_digest(hash.0), &keys(1)).serialize())
//! });
//!
//! // With enough partials the transaction passes Kaspa's script engine.
//! let signed = combine(&group, &proposal, &[(MemberIndex(0), partial.unwrap())].into()).unwrap();
//! assert_eq!(signed.id(), proposal.transaction_id());
//! ```
#![warn(unreachable_pub)]

mod absorb;
mod check;
mod coin;
mod combine;
mod divide;
mod draft;
pub mod exit;
mod exit_format;
mod fee;
mod funds;
mod ids;
pub mod kaspa;
mod kind;
mod mass;
#[doc(hidden)]
pub mod node;
pub mod payload;
mod proposal;
mod pskt;
mod raise;
mod script;
mod sign;
mod signature;
mod signers;

pub use absorb::absorb_surplus;
pub use check::{CheckError, Terms, check, check_again};
pub use coin::MINIMUM_SOMPI_PER_GRAM;
pub use coin::{ChainView, Coin, FeeRate, Outpoint};
pub use combine::{CombineError, SignedTransaction, combine};
pub use divide::{MAX_POOL, NARROW_CHANGE, divide_change};
pub use draft::{Draft, DraftError, Purpose, TOO_MANY_COINS, ample_amount, draft};
pub use fee::fee_rate;
pub use funds::{AtOnce, Funds, SpendingFees, Young};
pub use ids::{EventKey, PayloadHash, ProposalId, Tag, TransactionId};
pub use kind::{MAX_PAYMENTS, ProposalKind};
pub use mass::{ALL_MONEY, FeeLimits, Masses, SMALLEST_PAYMENT};
pub use proposal::{DecodeError, LEAST_CONSOLIDATED, MAX_CHANGE, MAX_INPUTS, Output, Payment, Proposal};
pub use raise::raise_fee;
pub use script::{AddressError, Script};
pub use sign::{Partial, PartialError, SigHash, sighashes, sign, verifies, verify_partial};
pub use signature::{SignError, Signature};
pub use signers::signers_of;
