//! Defines a group: its network, its members' keys, its threshold and quorum, and what follows from them. These are the
//! redeem script, the address, the [`GroupId`] and the [`ConfigDigest`].
//!
//! Operator and signers share this crate. So both can compute a group's address from its specification alone, without
//! Kaspa's transaction code and before any signer runs. They also share the keys of people, and a policy's [`Restrictions`].
//!
//! # Quick start
//!
//! ```
//! use igra_group::{Group, Member, MemberKey, Network, SignatureScheme};
//!
//! // `igra-signer keygen` prints both keys of a member.
//! let member = |name: &str, key: &str, transport: &str| Member {
//!     name: name.to_owned(),
//!     key: MemberKey::from_hex(SignatureScheme::Schnorr, key).expect("a key of the curve"),
//!     transport: transport.parse().expect("32 bytes in hex"),
//! };
//! let members = vec![
//!     member("alpha", "79be667ef9dcbbac55a06295ce870b07029bfcdb2dce28d959f2815b16f81798", &"a1".repeat(32)),
//!     member("beta", "c6047f9441ed7d6d3045406e95c07cd85c778e4b8cef3ca7abac09b95c709ee5", &"b2".repeat(32)),
//!     member("gamma", "f9308a019258c31049344f85f89d5229b531c845836f99b08601f113bce036f9", &"c3".repeat(32)),
//! ];
//!
//! let group = Group::schnorr(Network::Simnet, 2, members)?;
//!
//! // Any two of them can pay from this address, whichever one is away.
//! assert!(group.wallet().address().to_string().starts_with("kaspasim:"));
//! assert_eq!(group.quorum().tolerates_stopped(group.threshold()), 1);
//! # Ok::<(), igra_group::GroupError>(())
//! ```
#![warn(unreachable_pub)]

mod amount;
mod digest;
mod group;
mod kas;
mod keys;
mod network;
mod people;
mod period;
mod predecessor;
mod reserve;
mod restrictions;
mod threshold;
mod version;
mod wallet;

pub use amount::{AmountError, SOMPI_PER_KAS, Sompi};
pub use digest::{ConfigDigest, Digest, GroupId, tagged_hash};
pub use group::{Depths, Group, GroupError, Member, MemberIndex, TransportId};
pub use kas::Kas;
pub use keys::{KeyError, MemberKey, SignatureScheme};
pub use network::{Network, UnknownNetwork};
pub use people::{Approver, ApproverScheme, PublicKey};
pub use period::{Period, PeriodError};
pub use predecessor::Predecessor;
pub use reserve::{ReserveRecovery, ReserveRule};
pub use restrictions::{Above, Restrictions};
pub use threshold::{MAX_MEMBERS, Quorum, Threshold, ThresholdError};
pub use version::{UPGRADE_FIRST, is_previous_release, is_too_old};
pub use wallet::{Wallet, WalletError};
