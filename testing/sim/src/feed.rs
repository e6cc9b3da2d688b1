//! The events of the outside world, their evidence, and the policy that decides about them.

use crate::scenario::{NO_DEADLINE, Scenario};
use igra_core::{
    BatchRules, Consolidate, Evidence, ExitRules, InternalRules, Millis, Policy, SourceName, SourceRules,
    UnixSeconds, VerifiedEvent, Volume, VolumeScope, VolumeWindow,
};
use igra_group::{Network, Sompi};
use igra_tx::{
    EventKey, FeeLimits, PayloadHash, Payment, Script,
    exit::{IdPrefix, Lane},
};

const MAX_AMOUNT: Sompi = Sompi(2_000_000_000);

/// The recipient that is the group's reserve.
pub const RESERVE: u8 = 8;

/// The form of exits.
pub const PREFIX: IdPrefix = IdPrefix([0x97, 0xb1]);
pub const LANE: Lane = Lane([0x97, 0xb1, 0, 0]);

/// The policy of every signer of a scenario, with a volume rule unless its limit is 0.
pub fn policy_of(scenario: &Scenario) -> Policy {
    let limit = scenario.volume;
    let window = VolumeWindow::Rolling { seconds: scenario.upheavals.window_seconds() };
    let rule = Volume { window, limit: Sompi(limit), scope: VolumeScope::Group };
    let rules = SourceRules { deadline_seconds: scenario.deadline_seconds, most_waiting: 1_000 };
    let mut sources = policy().sources;
    sources.insert(Origin::Client.source(), rules);
    Policy {
        volumes: (limit > 0).then_some(rule).into_iter().collect(),
        sources,
        batch: BatchRules { most: scenario.batch, wait: Millis(scenario.batch_wait_ms) },
        internal: InternalRules {
            consolidate: scenario.consolidates.then_some(Consolidate { coins: 8, max_sompi_per_gram: 130 }),
            ..InternalRules::default()
        },
        ..policy()
    }
}

/// The rules that the policies of all scenarios have in common.
pub fn policy() -> Policy {
    Policy {
        amount_min: Sompi(50_000_000),
        amount_max: Some(MAX_AMOUNT),
        volumes: Vec::new(),
        allow: (0..4).map(recipient).collect(),
        sources: Origin::ALL
            .map(|origin| {
                (origin.source(), SourceRules { deadline_seconds: NO_DEADLINE, most_waiting: 1_000 })
            })
            .into(),
        exits: [(Origin::Exit.source(), ExitRules { prefix: PREFIX, wait: Millis(500) })].into(),
        lanes: [(Origin::Exit.source(), LANE)].into(),
        internal: Default::default(),
        fee: FeeLimits { max_sompi_per_gram: 2_000, max: Sompi(500_000_000) },
        batch: BatchRules::default(),
        replace_after: Millis(3_000),
        ..Policy::default()
    }
}

/// One fact of the outside world. It travels as evidence.
#[derive(Clone, Copy, Debug)]
pub struct Fact {
    pub id: u64,
    pub recipient: u8,
    pub amount: u64,
    /// 0: none.
    pub deadline: u64,
}

/// Who asks for a payment. It follows from the fact's id.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Origin {
    Client,
    /// A bridge, whose messages nobody can send again under a new id.
    Bridge,
    /// A bridge that is paid by exit transactions on a lane.
    Exit,
}

impl Origin {
    pub const ALL: [Self; 3] = [Self::Client, Self::Bridge, Self::Exit];
    const IDS: u64 = 1_000_000;

    /// The id of one of its facts.
    pub fn id(self, number: u64) -> u64 {
        self as u64 * Self::IDS + number
    }

    fn source(self) -> SourceName {
        SourceName(["feed", "bridge", "exits"][self as usize].to_owned())
    }
}

impl Fact {
    /// Whether the policy of every signer denies it.
    pub fn is_forbidden(&self) -> bool {
        self.recipient != RESERVE && (self.amount > MAX_AMOUNT.0 || self.recipient >= 4)
    }

    pub fn origin(&self) -> Origin {
        Origin::ALL.get((self.id / Origin::IDS) as usize).copied().unwrap_or(Origin::Client)
    }

    fn evidence(&self) -> Evidence {
        let mut bytes =
            if self.origin() == Origin::Client { Vec::new() } else { Evidence::OF_BRIDGE.to_vec() };
        bytes.push(self.recipient);
        bytes.extend([self.id, self.amount, self.deadline].iter().flat_map(|number| number.to_le_bytes()));
        Evidence { source: self.origin().source(), bytes }
    }

    /// The event that the fact proves.
    pub fn event(&self) -> VerifiedEvent {
        read(&self.evidence()).expect("a fact's own evidence reads")
    }
}

/// Reads the event that evidence states. The model decides whether the evidence is valid.
pub fn read(evidence: &Evidence) -> Option<VerifiedEvent> {
    let bytes = evidence.bytes.strip_prefix(Evidence::OF_BRIDGE).unwrap_or(&evidence.bytes);
    let (recipient_index, numbers) = bytes.split_first()?;
    let number = |at: usize| Some(u64::from_le_bytes(numbers.get(at * 8..at * 8 + 8)?.try_into().ok()?));
    let (id, amount, deadline) = (number(0)?, Sompi(number(1)?), number(2)?);
    let recipient = recipient(*recipient_index);
    let event = EventKey::derive(Network::Simnet, "feed", "simulator", &id.to_le_bytes());
    let payload = PayloadHash::derive(&recipient, amount, &deadline.to_le_bytes());
    Some(VerifiedEvent {
        payment: Payment { event, payload, recipient, amount },
        source: evidence.source.clone(),
        deadline: (deadline > 0).then_some(UnixSeconds(deadline)),
        memo: String::new(),
        evidence: evidence.clone(),
    })
}

/// An address that nobody of the group knows.
pub fn stranger() -> Script {
    recipient(99)
}

/// A pay-to-public-key script, or the reserve's script hash; nobody in a simulation spends from it.
pub fn recipient(index: u8) -> Script {
    if index == RESERVE {
        return Script { version: 0, bytes: [vec![0xaa, 0x20], vec![index; 32], vec![0x87]].concat() };
    }
    let mut bytes = vec![0x20];
    bytes.extend([index.wrapping_add(1); 32]);
    bytes.push(0xac);
    Script { version: 0, bytes }
}
