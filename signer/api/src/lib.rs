//! The HTTP API of a signer: its [`routes`], their requests and responses, its error codes, and a [`Client`].
//!
//! The signer, `igra`, the operator and `openapi.json` all use these types. They also parse the responses of the
//! previous release: a field that it omits is `None` or empty, and in a field of the type [`Open`] a code
//! of a later version is [`Open::Unknown`].
//!
//! ```no_run
//! use igra_api::{Client, routes};
//!
//! # async fn example(token: String) -> Result<(), Box<dyn std::error::Error>> {
//! let mut signer = Client::at("https://alpha.example.org".parse()?).with_token(Some(token.into()));
//! let group = signer.call(routes::GROUP, &()).await?;
//! println!("{} sees a balance of {}", group.member, group.balance_sompi);
//! # Ok(())
//! # }
//! ```

#![warn(unreachable_pub)]
#![expect(clippy::redundant_field_names, reason = "derive-new generates them")]

mod admin;
mod audit;
mod budgets;
mod capacity;
pub mod client;
mod events;
mod feed;
mod group;
mod health;
mod history;
mod member;
mod openapi;
mod policy;
mod provisional;
pub mod refusal;
mod request_stops;
mod reserve;
pub mod routes;
pub mod rpc;
mod rulings;
mod values;
mod wallet;

pub use admin::*;
pub use audit::*;
pub use budgets::*;
pub use capacity::*;
pub use client::Client;
pub use events::*;
pub use feed::*;
pub use group::*;
pub use health::*;
pub use history::*;
pub use igra_core::{DenialCode, Reason, SessionState};
pub use igra_core::{Stop, StopKind};
pub use igra_events::{RequestJson, Submission, VerifyCode};
pub use igra_tx::EventKey;
pub use member::*;
pub use openapi::document;
pub use policy::*;
pub use provisional::*;
pub use refusal::*;
pub use request_stops::*;
pub use reserve::*;
pub use rulings::*;
pub use values::*;
pub use wallet::*;
