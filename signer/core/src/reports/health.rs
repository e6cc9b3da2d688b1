//! Shows the health that members report.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{coordinator::Coordinator, facts::peers::health::first_trouble, prelude::*};

/// The health of a member, as it reports it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct MemberHealth {
    /// Whether the member's Kaspa node is synced.
    pub node_synced: bool,
    /// How far the member's Kaspa node is behind the most advanced Kaspa node of the group, in DAA score.
    pub node_behind: u64,
    /// Whether the member is halted. It then approves and signs nothing until an administrator clears the halt.
    pub halted: bool,
}

impl<R: Rules> Coordinator<R> {
    /// Whether a peer may lack this member's current health report. The caller then passes
    /// [`Input::TellHealth`](crate::Input::TellHealth) at once.
    pub fn has_health_news(&self) -> bool {
        self.peers.own_health.sent != Some(self.facts().report())
    }

    /// The first reason why each member would not sign now, in script order. Much faster than [`Coordinator::view`].
    pub fn troubles(&self) -> Vec<Option<Trouble>> {
        self.setup.group.indices().map(|member| self.trouble(member)).collect()
    }

    pub(crate) fn trouble(&self, member: MemberIndex) -> Option<Trouble> {
        if member == self.setup.me {
            return self.facts().own_trouble();
        }
        let Some(peer) = self.peers.known.get(&member).filter(|peer| peer.up) else {
            return Some(Trouble::Away);
        };
        let Some(hello) = &peer.hello else { return Some(Trouble::Starting) };
        let said = match (self.peers.ability(member), peer.reported.health) {
            (Some(ability), _) => ability.trouble(),
            (None, health) => first_trouble([
                (health.is_some_and(|health| health.halted), Trouble::Halted),
                (hello.tag.is_some(), Trouble::Quarantined),
                (health.is_some_and(|health| !health.node_synced), Trouble::NodeDown),
            ]),
        };
        let seen = first_trouble([
            (igra_group::is_too_old(&hello.software), Trouble::TooOld),
            (hello.config != self.setup.config, Trouble::OtherConfiguration),
        ]);
        said.into_iter().chain(seen).min()
    }

    /// The health of a member. None if it is disconnected or has not reported.
    pub(crate) fn health_of(&self, member: MemberIndex) -> Option<MemberHealth> {
        let (health, ahead) = self.reported_health(member)?;
        let furthest = self.setup.group.indices().filter_map(|other| self.reported_health(other));
        let furthest = furthest.map(|(_, ahead)| ahead).max().unwrap_or(ahead);
        let Health { node_synced, virtual_daa: _, halted } = health;
        Some(MemberHealth { node_synced, node_behind: furthest.abs_diff(ahead), halted })
    }

    /// The health of a member, and how far its node is ahead of this member's node.
    fn reported_health(&self, member: MemberIndex) -> Option<(Health, i64)> {
        if member == self.setup.me {
            return Some((self.facts().own_health(), 0));
        }
        let peer = self.peers.known.get(&member).filter(|peer| peer.up)?;
        Some((peer.reported.health?, peer.reported.node_ahead))
    }
}
