//! Exchanges the health of members, for people to see. No decision depends on it, so a false report does no harm.

use igra_group::MemberIndex;
use schemars::JsonSchema;
use serde::Serialize;

use crate::{
    Coordinator, GroupView, Ignored, MemberView, Step, To, UnixSeconds,
    messages::{Health, Message},
    rules::Rules,
};

/// The last report of another member, and when it was last heard.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Told {
    pub last_heard: Option<UnixSeconds>,
    health: Option<Health>,
    /// How far its node was ahead of this member's node when it reported.
    node_ahead: i64,
}

/// The health of a member, as it reports it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct MemberHealth {
    /// Its Kaspa node follows the network.
    pub node_synced: bool,
    /// How far that node is behind the furthest one of the group, in DAA score.
    pub node_behind: u64,
    /// It makes no promises until an administrator clears its halt.
    pub halted: bool,
}

/// The reasons why a member cannot take part in payments, in the order in which they must be repaired.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Trouble {
    /// It cannot be reached.
    Away,
    /// It is halted.
    Halted,
    /// It is in quarantine.
    Quarantined,
    /// It waits for the coins of the group's predecessor.
    AwaitsPredecessor,
    /// It has another configuration of the group, so its approvals do not count together with this member's.
    OtherConfiguration,
    /// Its Kaspa node is down or not synced.
    NodeDown,
}

impl GroupView {
    /// The first reason why a member cannot take part, as far as this signer knows.
    pub fn trouble_of(&self, member: &MemberView) -> Option<Trouble> {
        let waits = self.predecessor.as_ref().is_some_and(|from| from.begun.is_none());
        let health = member.health.as_ref();
        if !member.up {
            Some(Trouble::Away)
        } else if health.is_some_and(|health| health.halted) {
            Some(Trouble::Halted)
        } else if member.quarantined {
            Some(Trouble::Quarantined)
        } else if member.index == self.me && waits {
            Some(Trouble::AwaitsPredecessor)
        } else if member.config.is_some_and(|config| config != self.config) {
            Some(Trouble::OtherConfiguration)
        } else if health.is_some_and(|health| !health.node_synced) {
            Some(Trouble::NodeDown)
        } else {
            None
        }
    }

    /// The number of members that say that they can approve and sign, this one included.
    pub fn members_able(&self) -> usize {
        self.able_names().count()
    }

    /// The names of the members that say that they can approve and sign.
    pub fn able_names(&self) -> impl Iterator<Item = &str> {
        self.members
            .iter()
            .filter(|member| self.trouble_of(member).is_none())
            .map(|member| member.name.as_str())
    }
}

impl<R: Rules> Coordinator<R> {
    pub(crate) fn tell_health(&mut self, step: &mut Step) {
        self.send(To::All, &Message::Health(self.own_health()), step);
    }

    fn own_health(&self) -> Health {
        Health {
            node_synced: self.chain.synced,
            virtual_daa: self.chain.virtual_daa(),
            halted: self.is_halted(),
        }
    }

    pub(crate) fn on_health(&mut self, from: MemberIndex, health: Health) -> Result<(), Ignored> {
        let own = self.chain.virtual_daa();
        let told = &mut self.peers.entry(from).or_default().told;
        told.node_ahead = i64::try_from(i128::from(health.virtual_daa) - i128::from(own)).unwrap_or(i64::MAX);
        told.health = Some(health);
        Ok(())
    }

    /// The health of a member. None if it is away or has not reported.
    pub(crate) fn health_of(&self, member: MemberIndex) -> Option<MemberHealth> {
        let (health, ahead) = self.heard_health(member)?;
        let furthest = self.group.indices().filter_map(|other| self.heard_health(other));
        let furthest = furthest.map(|(_, ahead)| ahead).max().unwrap_or(ahead);
        let Health { node_synced, virtual_daa: _, halted } = health;
        Some(MemberHealth { node_synced, node_behind: furthest.abs_diff(ahead), halted })
    }

    /// The health of a member, and how far its node is ahead of this member's node.
    fn heard_health(&self, member: MemberIndex) -> Option<(Health, i64)> {
        if member == self.me {
            return Some((self.own_health(), 0));
        }
        let peer = self.peers.get(&member).filter(|peer| peer.up)?;
        Some((peer.told.health?, peer.told.node_ahead))
    }
}
