//! Exchanges the health of members, for people to see. No decision depends on it, so a false report does no harm.

use igra_group::MemberIndex;
use igra_tx::ProposalKind;
use schemars::JsonSchema;
use serde::Serialize;

use crate::{
    Coordinator, GroupView, Ignored, MemberView, Step, To, UnixSeconds,
    messages::{Ability, Health, Heard, Message},
    rules::Rules,
};

/// The last report of another member, and when it was last heard.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Told {
    pub last_heard: Option<UnixSeconds>,
    health: Option<Health>,
    /// How far its node was ahead of this member's node when it reported.
    node_ahead: i64,
    /// Its newest word on whether it would sign. Members of earlier versions do not say that.
    ability: Option<(Heard, Ability)>,
}

/// The part of this member's health that the rest of the core does not know.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct OwnHealth {
    pub disk_nearly_full: bool,
    /// The last report. None if a peer may lack it.
    told: Option<Report>,
}

/// Everything in a report whose change is worth another one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Report {
    epoch: u64,
    node_synced: bool,
    trouble: Option<Trouble>,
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
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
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
    /// Its disk is nearly full, so it takes no new events.
    DiskNearlyFull,
    /// It has started, and waits for a hello from enough others or for the first answers of its node.
    Starting,
    /// It does not know what the group has paid, so it holds every request.
    LacksHistory,
    /// It gives a reason that only a later version knows.
    Other,
}

/// The numbers of the reasons in [`Ability`]. They are part of the wire format.
const OBSTACLES: [(u8, Trouble); 7] = [
    (1, Trouble::Halted),
    (2, Trouble::Quarantined),
    (3, Trouble::AwaitsPredecessor),
    (4, Trouble::NodeDown),
    (5, Trouble::DiskNearlyFull),
    (6, Trouble::Starting),
    (7, Trouble::LacksHistory),
];

impl Ability {
    fn of(trouble: Option<Trouble>) -> Self {
        let number =
            |trouble| OBSTACLES.iter().find(|known| known.1 == trouble).map_or(u8::MAX, |known| known.0);
        Self { obstacle: trouble.map_or(0, number) }
    }

    fn trouble(self) -> Option<Trouble> {
        let known = OBSTACLES.iter().find(|known| known.0 == self.obstacle);
        (self.obstacle != 0).then(|| known.map_or(Trouble::Other, |known| known.1))
    }
}

impl OwnHealth {
    /// A peer has connected or has started again, so it lacks the last report.
    pub(crate) fn tell_again(&mut self) {
        self.told = None;
    }
}

impl GroupView {
    /// The first reason why a member cannot take part, as far as this signer knows.
    pub fn trouble_of(&self, member: &MemberView) -> Option<Trouble> {
        member.trouble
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
    /// Whether a peer may have a wrong picture of this member. The edge then gives
    /// [`Input::TellHealth`](crate::Input::TellHealth) at once.
    pub fn has_health_news(&self) -> bool {
        self.own_health.told != Some(self.report())
    }

    /// For each member in the order of the script, the first reason why it would not sign now. This is much quicker than
    /// [`Coordinator::view`].
    pub fn troubles(&self) -> Vec<Option<Trouble>> {
        self.group.indices().map(|member| self.trouble(member)).collect()
    }

    pub(crate) fn tell_health(&mut self, step: &mut Step) {
        let report = self.report();
        self.own_health.told = Some(report);
        self.send(To::All, &Message::Ability(Ability::of(report.trouble)), step);
        self.send(To::All, &Message::Health(self.own_health()), step);
    }

    fn report(&self) -> Report {
        Report { epoch: self.epoch, node_synced: self.chain.synced, trouble: self.own_trouble() }
    }

    pub(crate) fn trouble(&self, member: MemberIndex) -> Option<Trouble> {
        if member == self.me {
            return self.own_trouble();
        }
        let Some(peer) = self.peers.get(&member).filter(|peer| peer.up) else { return Some(Trouble::Away) };
        let Some(hello) = &peer.hello else { return Some(Trouble::Starting) };
        // After another start, the member may run a version that does not say it.
        let ability = peer.told.ability.filter(|(at, _)| at.epoch >= self.duplicates.epoch(member));
        let said = match (ability, peer.told.health) {
            (Some((_, ability)), _) => ability.trouble(),
            (None, health) => first([
                (health.is_some_and(|health| health.halted), Trouble::Halted),
                (hello.tag.is_some(), Trouble::Quarantined),
                (health.is_some_and(|health| !health.node_synced), Trouble::NodeDown),
            ]),
        };
        said.into_iter().chain((hello.config != self.config).then_some(Trouble::OtherConfiguration)).min()
    }

    fn own_trouble(&self) -> Option<Trouble> {
        first([
            (self.is_halted(), Trouble::Halted),
            (self.quarantine.is_some(), Trouble::Quarantined),
            (self.awaits_predecessor(), Trouble::AwaitsPredecessor),
            (!self.chain.synced, Trouble::NodeDown),
            (self.own_health.disk_nearly_full, Trouble::DiskNearlyFull),
            // A group that moves to its successor signs migrations in place of payments. That is no trouble.
            (self.may_promise(ProposalKind::Migrate).is_err(), Trouble::Starting),
            (self.holds_every_request(), Trouble::LacksHistory),
        ])
    }

    /// Messages come by two ways, so an older one may come after a newer one.
    pub(crate) fn on_ability(
        &mut self,
        from: MemberIndex,
        at: Heard,
        ability: Ability,
    ) -> Result<(), Ignored> {
        let known = &mut self.peers.entry(from).or_default().told.ability;
        if known.is_some_and(|(newest, _)| at < newest) {
            return Err(Ignored::Duplicate);
        }
        *known = Some((at, ability));
        Ok(())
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

fn first<const N: usize>(troubles: [(bool, Trouble); N]) -> Option<Trouble> {
    troubles.into_iter().find_map(|(is_so, trouble)| is_so.then_some(trouble))
}
