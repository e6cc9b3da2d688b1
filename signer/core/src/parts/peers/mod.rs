//! The other members: whether each is connected, and its reports about itself.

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
    equivocation::{RecentApprovals, keep_proof},
    health::{OwnHealth, PeerHealth},
    rate_limit::{BUCKET_SIZE, LeakyBucket},
    stops::PeerStops,
};
use crate::prelude::*;

// Maximum size of a peer's message that is kept in `Peer::newest`.
pub(crate) const MAX_SHOWN_BYTES: usize = 4_096;
// Maximum size of `Peer::lapsed`. Beyond it, requests with too few reports are dropped. The peer repeats them later.
const MAX_UNKNOWN: usize = 1_000;

#[derive(Clone, Debug, Default)]
pub(crate) struct Peer {
    pub up: bool,
    pub hello: Option<Hello>,
    /// The highest promise number seen under the member's signature. `last_approval` is the message with it.
    pub promise: u64,
    pub last_approval: Option<Vec<u8>>,
    pub promised: RecentApprovals,
    /// The peer's newest short message. It is sent back to the peer if the peer seems to have lost its database.
    pub newest: Option<(Heard, Vec<u8>)>,
    /// Whether `newest` and `last_approval` were sent back to the peer since the last periodic sync (*catch-up*).
    pub reminded: bool,
    /// Whether the peer was asked for proposals that name no event since the last catch-up.
    pub asked: bool,
    pub answered: LeakyBucket,
    pub reported: PeerHealth,
    /// Requests that the peer reported as expired or cancelled while they were unknown here.
    pub lapsed: BTreeSet<igra_tx::EventKey>,
    pub stops: PeerStops,
    /// The hash of the last policy that the peer has endorsed, with the tag of the query.
    pub endorsed: Option<(igra_group::Digest, Tag)>,
    /// The proposals for which the peer was told, since the last catch-up, that an approval is withheld.
    shown_withheld: BTreeSet<ProposalId>,
}

#[readonly::make]
#[derive(Default)]
pub(crate) struct Peers {
    #[readonly]
    pub known: BTreeMap<MemberIndex, Peer>,
    /// Proofs against members that gave two approvals the same promise number.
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

    /// A member's report on whether it would sign. One from before its last start is ignored.
    pub(crate) fn ability(&self, member: MemberIndex) -> Option<Ability> {
        let (at, ability) = self.known.get(&member)?.reported.ability?;
        (at.epoch >= self.duplicates.epoch(member)).then_some(ability)
    }

    fn hellos(&self) -> impl Iterator<Item = &Hello> {
        self.known.values().filter_map(|peer| peer.hello.as_ref())
    }

    /// Whether a member runs the release before this one, which approves no marks.
    pub(crate) fn has_previous_release(&self, member: &MemberIndex) -> bool {
        let hello = self.known.get(member).and_then(|peer| peer.hello.as_ref());
        hello.is_some_and(|hello| igra_group::is_previous_release(&hello.software))
    }

    pub(crate) fn note_endorsed(&mut self, from: MemberIndex, policy: igra_group::Digest, tag: Tag) {
        self.peer(from).endorsed = Some((policy, tag));
    }

    pub(crate) fn has_quarantined(&self) -> bool {
        self.hellos().any(|hello| hello.tag.is_some())
    }

    /// Whether a member may have lost records. It says that it is in quarantine, or it has not said hello yet.
    pub(crate) fn may_have_forgotten(&self, member: MemberIndex) -> bool {
        self.known.get(&member).and_then(|peer| peer.hello.as_ref()).is_none_or(|hello| hello.tag.is_some())
    }

    pub(crate) fn set_up(&mut self, member: MemberIndex, up: bool, now: UnixSeconds) {
        let peer = self.peer(member);
        (peer.up, peer.reminded, peer.asked, peer.reported.last_heard) = (up, false, false, Some(now));
    }

    /// Notes the time of a new message, and keeps the message so that `remind` can send it back.
    pub(crate) fn note_message(&mut self, header: &Header, envelope: &[u8], now: UnixSeconds) {
        let (peer, heard) =
            (self.peer(header.member), Heard { epoch: header.epoch, sequence: header.sequence });
        peer.reported.last_heard = Some(now);
        if envelope.len() <= MAX_SHOWN_BYTES && peer.newest.as_ref().is_none_or(|(last, _)| *last < heard) {
            peer.newest = Some((heard, envelope.to_vec()));
        }
    }

    /// Sends a member its own newest messages. It has sent messages older than those already seen, so it may have lost
    /// all or part of its database. Its own signatures prove the loss to it.
    pub(crate) fn remind(&mut self, member: MemberIndex, out: &mut Out) {
        let peer = self.peer(member);
        if !std::mem::replace(&mut peer.reminded, true) {
            let shown: BTreeSet<&Vec<u8>> =
                peer.newest.iter().map(|(_, newest)| newest).chain(&peer.last_approval).collect();
            shown.into_iter().for_each(|envelope| out.relay(member, envelope.clone()));
        }
    }

    /// Stores a hello. If the sender's promise number is behind its last known approval, that approval is sent back.
    pub(crate) fn note_hello(&mut self, from: MemberIndex, hello: Hello, out: &mut Out) {
        let peer = self.peer(from);
        if let Some(envelope) = peer.last_approval.as_ref().filter(|_| hello.promise < peer.promise) {
            out.relay(from, envelope.clone());
        }
        peer.hello = Some(hello);
    }

    /// Whether a member may be asked for proposals that name no event. True once per catch-up.
    pub(crate) fn ask_once(&mut self, member: MemberIndex) -> bool {
        !std::mem::replace(&mut self.peer(member).asked, true)
    }

    /// Resets the once-per-catch-up limits, because the earlier messages may have been lost.
    pub(crate) fn allow_questions(&mut self) {
        for peer in self.known.values_mut() {
            (peer.reminded, peer.asked) = (false, false);
            peer.shown_withheld.clear();
        }
    }

    /// Whether a member may be told that the approval of a proposal is withheld. True once per catch-up.
    pub(crate) fn show_withheld_once(&mut self, member: MemberIndex, proposal: ProposalId) -> bool {
        self.peer(member).shown_withheld.insert(proposal)
    }

    pub(crate) fn may_answer(&self, member: MemberIndex, now: Millis) -> Result<(), Ignored> {
        let left = self.known.get(&member).map_or(0, |peer| peer.answered.left(now));
        if left < BUCKET_SIZE { Ok(()) } else { Err(Ignored::AskedTooMuch) }
    }

    /// Charges so many messages to a member's rate limit.
    pub(crate) fn count(&mut self, member: MemberIndex, messages: usize, now: Millis) {
        self.peer(member).answered.add(messages, now);
    }

    /// Stores a member's report on whether it would sign. Messages take two routes, so an older report may arrive late.
    pub(crate) fn note_ability(
        &mut self,
        from: MemberIndex,
        at: Heard,
        ability: Ability,
    ) -> Result<(), Ignored> {
        let known = &mut self.peer(from).reported.ability;
        if known.is_some_and(|(newest, _)| at < newest) {
            return Err(Ignored::Duplicate);
        }
        *known = Some((at, ability));
        Ok(())
    }

    /// `own_daa` is the DAA score of this member's Kaspa node.
    pub(crate) fn note_health(&mut self, from: MemberIndex, health: Health, own_daa: u64) {
        let told = &mut self.peer(from).reported;
        told.node_ahead =
            i64::try_from(i128::from(health.virtual_daa) - i128::from(own_daa)).unwrap_or(i64::MAX);
        told.health = Some(health);
    }

    /// Notes that a member reports a request that is unknown here as expired or cancelled.
    pub(crate) fn note_lapsed(&mut self, from: MemberIndex, event: EventKey, max_faulty: usize) {
        let mut told = take(&mut self.peer(from).lapsed);
        if told.len() >= MAX_UNKNOWN {
            // Requests that more than `max_faulty` peers report stay: they may be with the verifier, and must not get a
            // new deadline.
            told.retain(|event| self.reports_of(event) >= max_faulty);
        }
        told.extend((told.len() < MAX_UNKNOWN).then_some(event));
        self.peer(from).lapsed = told;
    }

    pub(crate) fn reports_of(&self, event: &EventKey) -> usize {
        self.known.values().filter(|peer| peer.lapsed.contains(event)).count()
    }

    /// Removes and returns the members that reported a request as expired or cancelled before this signer knew it.
    pub(crate) fn take_reporters(&mut self, event: &EventKey) -> BTreeSet<MemberIndex> {
        self.known
            .iter_mut()
            .filter_map(|(member, peer)| peer.lapsed.remove(event).then_some(*member))
            .collect()
    }

    /// Remembers an approval's promise number, and stores a proof if the member used it for another proposal before.
    /// `kept` looks up the member's signed approval of that earlier proposal.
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
