//! What a relayer reports of one bridge message, to `igra relay --list` and to `igra why`.

use std::fmt;

use igra_api::Amount;
use igra_config::{HexBytes, text::visible};
use serde::{Deserialize, Serialize};

use crate::terminal::time;

/// The path under which a running relayer serves a [`Lookup`] for each message id.
pub const MESSAGES: &str = "/messages";

/// What a relayer knows of one message id.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Lookup {
    /// `None` if the relayer has not found the message, or the message is paid.
    pub message: Option<MessageReport>,
    pub first_block: Option<u64>,
    pub next_block: Option<u64>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct MessageReport {
    pub id: HexBytes<32>,
    pub nonce: Option<u32>,
    pub state: Verdict,
    /// `None` if the body names no address that can be paid.
    pub recipient: Option<String>,
    pub amount_sompi: Option<Amount>,
    pub why: String,
    /// What a person can do. `None` if the payment needs nobody.
    pub next: Option<String>,
    /// The transaction on the origin chain that sent the message.
    pub transaction: HexBytes<32>,
    pub found: u64,
    /// Whether the relayer waits for a person to confirm that the message is unpaid.
    pub held: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Verdict {
    Refused,
    Waits,
    /// The payment is settled.
    Paid,
    /// The relayer has finished with the message, without seeing a payment.
    Ended,
}

impl fmt::Display for MessageReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let verdict = match self.state {
            Verdict::Refused => "cannot be paid",
            Verdict::Waits => "waits",
            Verdict::Paid => "is paid",
            Verdict::Ended => "is no longer delivered",
        };
        writeln!(f, "{} {verdict}: {}", self.id, visible(&self.why))?;
        if let Some(amount) = self.amount_sompi {
            writeln!(
                f,
                "  {amount} to {}",
                visible(self.recipient.as_deref().unwrap_or("no valid address"))
            )?;
        }
        let nonce = self.nonce.map(|nonce| format!("nonce {nonce}, ")).unwrap_or_default();
        write!(f, "  {nonce}origin transaction {}, found at {}", self.transaction, time(self.found))?;
        self.next.iter().try_for_each(|next| write!(f, "\n  {}.", visible(next)))
    }
}
