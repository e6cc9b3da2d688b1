//! Reads the envelopes of JSON-RPC 2.0: one call, or a batch of calls.

use serde::{Deserialize, Deserializer};
use serde_json::value::RawValue;

use crate::limits;

/// The calls of one body. A call that cannot be read does not spoil the others.
#[derive(Debug)]
pub struct Calls<'a> {
    /// Whether the response must be a list.
    pub is_batch: bool,
    /// In the order of the body, and never empty. A fault of the whole body is the only item.
    pub calls: Vec<Result<Call<'a>, Fault>>,
}

/// One call of JSON-RPC 2.0. It borrows its id and its parameters from the body.
#[derive(Debug, Deserialize)]
pub struct Call<'a> {
    jsonrpc: String,
    /// A call without an id is a notification, and gets no response.
    #[serde(borrow, default, deserialize_with = "also_null")]
    pub id: Option<&'a RawValue>,
    /// The name of the method. This module does not check that it exists.
    pub method: String,
    #[serde(borrow)]
    params: Option<&'a RawValue>,
}

/// A mistake in an envelope.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Fault {
    /// The body as a whole cannot be parsed, so no call of it is known.
    #[error("the body is not JSON")]
    NotJson,
    /// The batch is empty, or has more calls than [`limits::MAX_SUBMISSIONS`].
    #[error("a batch must have 1 to {} calls", limits::MAX_SUBMISSIONS)]
    BatchSize,
    /// The value is JSON, but not a call of version 2.0, or its id is an object, a list or a boolean.
    #[error(
        "a call must be an object with \"jsonrpc\": \"2.0\", a method, and a string or a number as its id"
    )]
    NotACall,
}

impl<'a> Calls<'a> {
    /// Reads a body. It never fails: each mistake becomes a [`Fault`] in `calls`.
    pub fn parse(body: &'a [u8]) -> Self {
        let single = |call| Self { is_batch: false, calls: vec![call] };
        let Ok(whole) = serde_json::from_slice::<&RawValue>(body) else { return single(Err(Fault::NotJson)) };
        let Ok(batch) = serde_json::from_str::<Vec<&RawValue>>(whole.get()) else {
            return single(Call::parse(whole));
        };
        if !(1..=limits::MAX_SUBMISSIONS).contains(&batch.len()) {
            return single(Err(Fault::BatchSize));
        }
        Self { is_batch: true, calls: batch.into_iter().map(Call::parse).collect() }
    }
}

impl<'a> Call<'a> {
    /// The JSON of the parameters. Some clients can only send a list, so a list of one object stands for that object.
    pub fn params(&self) -> &'a [u8] {
        let params = self.params.map_or("{}", RawValue::get);
        serde_json::from_str(params).map_or(params, |[only]: [&RawValue; 1]| only.get()).as_bytes()
    }

    fn parse(json: &'a RawValue) -> Result<Self, Fault> {
        let call: Self = serde_json::from_str(json.get()).map_err(|_| Fault::NotACall)?;
        let has_plain_id = call.id.is_none_or(|id| !id.get().starts_with(['{', '[', 't', 'f']));
        let is_call = json.get().starts_with('{') && call.jsonrpc == "2.0" && has_plain_id;
        if is_call { Ok(call) } else { Err(Fault::NotACall) }
    }
}

impl Fault {
    /// The JSON-RPC error code of this fault.
    pub fn code(self) -> i32 {
        match self {
            Self::NotJson => -32700,
            Self::BatchSize | Self::NotACall => -32600,
        }
    }
}

/// An id of `null` is an id too.
fn also_null<'de, D: Deserializer<'de>>(json: D) -> Result<Option<&'de RawValue>, D::Error> {
    Deserialize::deserialize(json).map(Some)
}
