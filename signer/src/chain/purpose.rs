//! What a connection to a Kaspa node is used for.

use strum::{IntoStaticStr, VariantArray};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[derive(IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case")]
pub(super) enum Purpose {
    /// Following the virtual chain.
    Chain,
    /// Reading the group's UTXOs, which may be many.
    Coins,
    Submissions,
    Reserve,
}

impl Purpose {
    pub(super) const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.first_chunk().unwrap();

    pub(super) fn as_str(self) -> &'static str {
        self.into()
    }
}
