//! The HTTP API of a signer: its [`routes`], their requests and responses, its error codes, and a [`Client`].
//!
//! The signer, `igra`, the operator and `openapi.json` all use these types. They also read the responses of every
//! released signer: a field that one lacks is `None` or empty, and a code of a later version is [`Open::Unknown`].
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

pub mod admin;
pub mod audit;
pub mod budgets;
pub mod client;
pub mod events;
pub mod feed;
pub mod group;
pub mod health;
pub mod history;
pub mod member;
mod openapi;
pub mod refusal;
pub mod routes;
pub mod rpc;
pub mod rulings;
mod values;

pub use client::Client;
pub use igra_core::{DenialCode, Reason, SessionState};
pub use igra_events::{RequestJson, Submission, VerifyCode};
pub use igra_tx::EventKey;
pub use openapi::document;
pub use refusal::{ErrorCode, Refusal};
pub use values::{Amount, Open, Verbatim};
