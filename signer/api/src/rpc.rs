//! The methods of `POST /rpc`, which speaks JSON-RPC 2.0. `docs/reference/sources.md` describes them.

use std::{marker::PhantomData, ops::Not};

use derive_new::new;
use igra_config::HexBytes;
use igra_events::{
    Bytes, RequestJson,
    hyperlane::{BodyFormat, Delivery, Numbered, Route},
};
use igra_tx::{EventKey, TransactionId};
use serde::{Deserialize, Serialize};

use crate::{
    Amount,
    events::{EventAnswer, Receipt},
};

pub const SUBMIT: Method<RequestJson, Receipt> = Method::named("signing_event.submit");
pub const STATUS: Method<ByEvent, EventAnswer> = Method::named("events.status");
pub const DELIVER: Method<Delivery, Receipt> = Method::named("hyperlane.mailbox_process");
pub const DELIVER_ROUNDED: Method<RoundedDelivery, Receipt> = Method::named(DELIVER.name);
pub const VALIDATORS: Method<ByMessage, Validators> = Method::named("hyperlane.validators_and_threshold");
pub const DELIVERED: Method<ByMessageId, Delivered> = Method::named("hyperlane.delivered");
pub const TAKEN: Method<ByRoute, TakenMessages> = Method::named("hyperlane.taken");
pub const PROOF: Method<ByMessageId, Delivery> = Method::named("hyperlane.proof");

/// A method, with the types of its parameters and its result.
pub struct Method<Params, Out> {
    pub name: &'static str,
    types: PhantomData<fn(Params) -> Out>,
}

#[derive(Clone, Debug, Serialize, Deserialize, new)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct ByEvent {
    pub event: EventKey,
}

#[derive(Clone, Debug, Serialize, Deserialize, new)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct ByMessage {
    pub message: Bytes,
}

#[derive(Clone, Debug, Serialize, Deserialize, new)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[non_exhaustive]
pub struct ByMessageId {
    pub message_id: HexBytes<32>,
}

#[derive(Clone, Debug, Serialize, Deserialize, new)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[non_exhaustive]
pub struct ByRoute {
    pub route: Route,
    pub from_nonce: u32,
}

/// A [`Delivery`] whose amount may have a fraction of a sompi.
#[derive(Clone, Debug, Serialize, Deserialize, new)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[non_exhaustive]
pub struct RoundedDelivery {
    pub message: Bytes,
    pub metadata: Bytes,
    /// Without it, such a message is rejected. A relayer of 0.4 lists the message as unpayable, so a person may pay it,
    /// and yet that relayer keeps delivering it.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub round_down: bool,
}

/// The validators whose signatures prove a Hyperlane message.
#[derive(Clone, Debug, Serialize, Deserialize, new)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Validators {
    pub validators: Vec<HexBytes<20>>,
    pub threshold: u8,
    pub first_nonce: u32,
}

/// The payment state of a Hyperlane message.
#[derive(Clone, Debug, Serialize, Deserialize, new)]
#[non_exhaustive]
pub struct Delivered {
    pub delivered: bool,
    #[serde(rename = "final")]
    pub is_final: bool,
    pub cancelled: bool,
    pub transaction: Option<TransactionId>,
    /// Whether the void of a cancelled message is final.
    #[new(default)]
    #[serde(default, rename = "void", skip_serializing_if = "Not::not")]
    pub is_void: bool,
}

/// A page of the Hyperlane messages that a member has accepted.
#[derive(Clone, Debug, Serialize, Deserialize, new)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct TakenMessages {
    pub more: bool,
    pub messages: Vec<Numbered>,
    /// The last message before this page.
    pub before: Option<Numbered>,
    pub member: String,
    /// n − q + 1: every possible quorum includes one of this many members.
    pub members_needed: usize,
    /// How many dishonest members the group tolerates.
    pub liars_tolerated: u8,
    /// How this member reads the route's messages. A member of 0.4 does not say.
    #[new(default)]
    pub body_format: Option<BodyFormat>,
    /// The funds of the group and of its reserve, if this member knows them.
    #[new(default)]
    pub backing_sompi: Option<Amount>,
}

impl<Params, Out> Method<Params, Out> {
    const fn named(name: &'static str) -> Self {
        Self { name, types: PhantomData }
    }
}
