//! The settings that all members of a group share, in the form in which owners read and sign them.

use std::collections::BTreeMap;

use igra_group::{Depths, Group, Network, Sompi, TransportId};
use serde::{Deserialize, Serialize};

/// The values behind a group's id and its configuration digest. A member compares them with its own.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct SharedSettings {
    /// The Kaspa network.
    pub network: Network,
    /// The address of the group.
    pub address: String,
    /// The number of approvals that a proposal needs.
    pub quorum: u8,
    /// The depths from which UTXOs may be spent, and from which transactions are settled and final.
    pub depths: Depths,
    /// UTXOs below this amount are never an input.
    pub dust_sompi: Sompi,
    /// For the public key of each member, the key that signs its messages.
    pub transport_ids: BTreeMap<String, TransportId>,
    /// The address of the group whose funds move to this group, and that group's dust limit.
    pub predecessor: Option<(String, Sompi)>,
}

impl SharedSettings {
    pub fn of(group: &Group) -> Self {
        Self {
            network: group.network(),
            address: group.wallet().address().to_string(),
            quorum: group.quorum().get(),
            depths: group.depths(),
            dust_sompi: group.dust(),
            transport_ids: group
                .members()
                .iter()
                .map(|member| (member.key.to_string(), member.transport))
                .collect(),
            predecessor: group.predecessor().map(|from| (from.wallet.address().to_string(), from.dust)),
        }
    }
}
