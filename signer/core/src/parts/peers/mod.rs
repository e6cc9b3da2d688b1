//! The other members: who is there, and what each has said about itself.

pub(crate) mod catch_up;
pub(crate) mod duplicates;
pub(crate) mod equivocation;
pub(crate) mod health;
pub(crate) mod rate_limit;
pub(crate) mod stops;

use std::mem::take;

use self::{
    catch_up::CatchUp,
    duplicates::DuplicateFilter,
    equivocation::{Promised, keep_proof},
    health::{OwnHealth, Told},
    rate_limit::{Answered, MAX_UNFORGOTTEN},
    stops::PeerStops,
};
use crate::prelude::*;

// The newest message of a member is kept, to be shown to it later, unless it is longer than this.
pub(crate) const MAX_SHOWN_BYTES: usize = 4_096;
// Maximum number of unknown requests that each peer may call lapsed. Beyond it, those with too few reports are
// forgotten, and told again later.
const MAX_UNKNOWN: usize = 1_000;

/// The state that this signer keeps about another member.
#[derive(Clone, Debug, Default)]
pub(crate) struct Peer {
    pub up: bool,
    pub hello: Option<Hello>,
    /// The highest promise number seen under the member's signature. `last_approval` is the message with it.
    pub promise: u64,
    pub last_approval: Option<Vec<u8>>,
    pub promised: Promised,
    /// Its newest short message. If the member seems to have lost its store, this signer sends it back to the member.
    pub newest: Option<(Heard, Vec<u8>)>,
    /// Whether its newest messages were sent back to it since the last regular exchange.
    pub reminded: bool,
    /// Whether it was asked for proposals that name no event since the last regular exchange.
    pub asked: bool,
    pub answered: Answered,
    pub told: Told,
    /// Requests that have lapsed at it, and were not known here when it said so.
    pub lapsed: BTreeSet<igra_tx::EventKey>,
    pub stops: PeerStops,
    /// The proposals that were shown to it as withheld since the last regular exchange.
    shown_withheld: BTreeSet<ProposalId>,
}

/// All that this signer keeps about other members.
#[readonly::make]
#[derive(Default)]
pub(crate) struct Peers {
    #[readonly]
    pub known: BTreeMap<MemberIndex, Peer>,
    /// Proofs against members that gave two promises the same number.
    #[readonly]
    pub equivocations: BTreeMap<MemberIndex, Vec<Equivocation>>,
    pub duplicates: DuplicateFilter,
    pub catch_up: CatchUp,
    pub own_health: OwnHealth,
}

impl Peers {
    pub(crate) fn restore(equivocations: BTreeMap<MemberIndex, Vec<Equivocation>>) -> Self {
        Self { equivocations, ..Self::default() }
    }

    pub(crate) fn is_up(&self, member: &MemberIndex) -> bool {
        self.known.get(member).is_some_and(|peer| peer.up)
    }

    pub(crate) fn up(&self) -> Vec<MemberIndex> {
        self.known.keys().copied().filter(|member| self.is_up(member)).collect()
    }

    /// What a member has said of its ability since its last start, after which it may run another version.
    pub(crate) fn ability(&self, member: MemberIndex) -> Option<Ability> {
        let (at, ability) = self.known.get(&member)?.told.ability?;
        (at.epoch >= self.duplicates.epoch(member)).then_some(ability)
    }

    /// Whether each member that is up or was ever heard reads [`Message::Announces`]. No release without that message
    /// sends an [`Ability`].
    pub(crate) fn all_read_announces(&self) -> bool {
        let is_unheard = |peer: &Peer| !peer.up && peer.newest.is_none();
        self.known.iter().all(|(member, peer)| is_unheard(peer) || self.ability(*member).is_some())
    }

    /// How many members ran version 0.3 or a later one when they were last heard.
    pub(crate) fn with_version_0_3(&self) -> usize {
        self.hellos().filter(|hello| !hello.is_version_0_1() && !hello.is_version("0.2.")).count()
    }

    fn hellos(&self) -> impl Iterator<Item = &Hello> {
        self.known.values().filter_map(|peer| peer.hello.as_ref())
    }

    /// Whether a member ran version 0.1 when it was last heard.
    pub(crate) fn has_version_0_1(&self) -> bool {
        self.hellos().any(Hello::is_version_0_1)
    }

    /// The same for one member.
    pub(crate) fn is_version_0_1(&self, member: &MemberIndex) -> bool {
        self.known.get(member).and_then(|peer| peer.hello.as_ref()).is_some_and(Hello::is_version_0_1)
    }

    /// Whether a member ran a version before 0.4 when it was last heard.
    pub(crate) fn is_before_0_4(&self, member: &MemberIndex) -> bool {
        self.known.get(member).and_then(|peer| peer.hello.as_ref()).is_some_and(Hello::is_before_0_4)
    }

    /// Whether some member says that it is in quarantine.
    pub(crate) fn has_quarantined(&self) -> bool {
        self.hellos().any(|hello| hello.tag.is_some())
    }

    /// Whether a member may have lost records. It says that it is in quarantine, or it has not said hello yet.
    pub(crate) fn may_have_forgotten(&self, member: MemberIndex) -> bool {
        self.known.get(&member).and_then(|peer| peer.hello.as_ref()).is_none_or(|hello| hello.tag.is_some())
    }

    /// Whether a member says that it would sign. A hello without a tag says less, because a member that has lost its
    /// store has no tag until its node answers. But the first releases say nothing else.
    pub(crate) fn shows_kept_store(&self, member: MemberIndex) -> bool {
        let by_hello = || self.is_version_0_1(&member) && !self.may_have_forgotten(member);
        self.is_up(&member) && self.ability(member).map_or_else(by_hello, |said| said.trouble().is_none())
    }

    pub(crate) fn set_up(&mut self, member: MemberIndex, up: bool, now: UnixSeconds) {
        let peer = self.peer(member);
        (peer.up, peer.reminded, peer.asked, peer.told.last_heard) = (up, false, false, Some(now));
    }

    /// Notes a new message, and keeps it to be shown to its sender later.
    pub(crate) fn note_heard(&mut self, header: &Header, envelope: &[u8], now: UnixSeconds) {
        let (peer, heard) =
            (self.peer(header.member), Heard { epoch: header.epoch, sequence: header.sequence });
        peer.told.last_heard = Some(now);
        // A member that went back to an earlier version cannot read these kinds, so they cannot remind it.
        let is_late_kind = header.kind == MessageKind::Health || header.kind >= MessageKind::Ability;
        if !is_late_kind
            && envelope.len() <= MAX_SHOWN_BYTES
            && peer.newest.as_ref().is_none_or(|(last, _)| *last < heard)
        {
            peer.newest = Some((heard, envelope.to_vec()));
        }
    }

    /// Sends a member its own newest messages. It sent messages that are older than ones already seen, so it may have
    /// lost its store or a part of it. It notices the loss from its own signatures.
    pub(crate) fn remind(&mut self, member: MemberIndex, out: &mut Out) {
        let peer = self.peer(member);
        if !std::mem::replace(&mut peer.reminded, true) {
            let shown: BTreeSet<&Vec<u8>> =
                peer.newest.iter().map(|(_, newest)| newest).chain(&peer.last_approval).collect();
            shown.into_iter().for_each(|envelope| out.relay(member, envelope.clone()));
        }
    }

    /// Keeps a hello. If its sender has made a promise that it does not know of, it is shown that promise.
    pub(crate) fn note_hello(&mut self, from: MemberIndex, hello: Hello, out: &mut Out) {
        let peer = self.peer(from);
        if let Some(envelope) = peer.last_approval.as_ref().filter(|_| hello.promise < peer.promise) {
            out.relay(from, envelope.clone());
        }
        peer.hello = Some(hello);
    }

    /// Whether a member may be asked for proposals that name no event. It may once in each regular exchange.
    pub(crate) fn ask_once(&mut self, member: MemberIndex) -> bool {
        !std::mem::replace(&mut self.peer(member).asked, true)
    }

    /// Earlier reminders and questions may have been lost, so they are allowed again.
    pub(crate) fn allow_questions(&mut self) {
        for peer in self.known.values_mut() {
            (peer.reminded, peer.asked) = (false, false);
            peer.shown_withheld.clear();
        }
    }

    /// Whether a withheld approval may be shown to a member. It may once in each regular exchange.
    pub(crate) fn show_withheld_once(&mut self, member: MemberIndex, proposal: ProposalId) -> bool {
        !self.is_before_0_4(&member) && self.peer(member).shown_withheld.insert(proposal)
    }

    pub(crate) fn may_answer(&self, member: MemberIndex, now: Millis) -> Result<(), Ignored> {
        let left = self.known.get(&member).map_or(0, |peer| peer.answered.left(now));
        if left < MAX_UNFORGOTTEN { Ok(()) } else { Err(Ignored::AskedTooMuch) }
    }

    /// Counts work for a member as so many messages.
    pub(crate) fn count(&mut self, member: MemberIndex, messages: usize, now: Millis) {
        self.peer(member).answered.add(messages, now);
    }

    /// Messages come by two ways, so an older one may come after a newer one.
    pub(crate) fn note_ability(
        &mut self,
        from: MemberIndex,
        at: Heard,
        ability: Ability,
    ) -> Result<(), Ignored> {
        let known = &mut self.peer(from).told.ability;
        if known.is_some_and(|(newest, _)| at < newest) {
            return Err(Ignored::Duplicate);
        }
        *known = Some((at, ability));
        Ok(())
    }

    /// `own_daa` is how far this member's node is.
    pub(crate) fn note_health(&mut self, from: MemberIndex, health: Health, own_daa: u64) {
        let told = &mut self.peer(from).told;
        told.node_ahead =
            i64::try_from(i128::from(health.virtual_daa) - i128::from(own_daa)).unwrap_or(i64::MAX);
        told.health = Some(health);
    }

    /// Notes that a request which is not known here has lapsed at a member.
    pub(crate) fn note_lapsed(&mut self, from: MemberIndex, event: EventKey, may_lie: usize) {
        let mut told = take(&mut self.peer(from).lapsed);
        if told.len() >= MAX_UNKNOWN {
            // Those that f + 1 peers report may be with the verifier. They must not get a new deadline when they come back.
            told.retain(|event| self.reports_of(event) >= may_lie);
        }
        told.extend((told.len() < MAX_UNKNOWN).then_some(event));
        self.peer(from).lapsed = told;
    }

    pub(crate) fn reports_of(&self, event: &EventKey) -> usize {
        self.known.values().filter(|peer| peer.lapsed.contains(event)).count()
    }

    /// Takes the members that called a request lapsed before this signer knew it.
    pub(crate) fn take_reporters(&mut self, event: &EventKey) -> BTreeSet<MemberIndex> {
        self.known
            .iter_mut()
            .filter_map(|(member, peer)| peer.lapsed.remove(event).then_some(*member))
            .collect()
    }

    /// Remembers the number of an approval, and keeps the proof if the member gave it to another proposal before. `kept`
    /// finds the member's signed approval of that one.
    pub(crate) fn note_promise(
        &mut self,
        from: MemberIndex,
        approve: &Approve,
        envelope: &[u8],
        kept: impl Fn(&ProposalId) -> Option<Vec<u8>>,
        utc: UnixSeconds,
        out: &mut Out,
    ) {
        let (peer, promise, second) = (self.peer(from), approve.promise, approve.proposal);
        let (first, earlier) = peer.promised.first(approve, envelope);
        if promise > peer.promise {
            (peer.promise, peer.last_approval) = (promise, Some(envelope.to_vec()));
        }
        if first != second && peer.promised.contradicts(approve) {
            let envelope = [earlier.or_else(|| kept(&first)).map(hex::encode), Some(hex::encode(envelope))];
            let proof = Equivocation { promise, first, second, utc, envelope };
            keep_proof(self.equivocations.entry(from).or_default(), from, proof, out);
        }
    }

    fn peer(&mut self, member: MemberIndex) -> &mut Peer {
        self.known.entry(member).or_default()
    }
}
