//! Reads and writes the amounts of a policy in KAS.

use borsh::{BorshDeserialize, BorshSerialize};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{AmountError, Sompi};

/// An amount that files have as a text in KAS.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, BorshSerialize, BorshDeserialize)]
#[derive(JsonSchema)]
#[serde(try_from = "String", into = "String")]
#[schemars(inline, description = "", extend("pattern" = "^(0|[1-9][0-9]{0,10})([.][0-9]{1,8})?$"))]
pub struct Kas(pub Sompi);

impl TryFrom<String> for Kas {
    type Error = AmountError;

    fn try_from(text: String) -> Result<Self, AmountError> {
        text.parse().map(Self)
    }
}

impl From<Kas> for String {
    fn from(amount: Kas) -> Self {
        amount.0.to_kas()
    }
}
