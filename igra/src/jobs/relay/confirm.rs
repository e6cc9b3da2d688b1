//! Decides whether to believe a member that reports a message which the relayer has not found on the origin chain.
//!
//! A single honest member may have a message that the others have missed or lost, and can still forward it to them. A
//! count of reports cannot distinguish that member from a dishonest one, so it must show the validators' signatures.

use std::collections::BTreeSet;

use igra_api::rpc::{self, ByMessage, ByMessageId};
use igra_config::HexBytes;
use igra_events::{
    Bytes,
    hyperlane::{Delivery, Message, Numbered, Route},
};
use tokio::time::Instant;

use super::{
    compare::{MAX_UNFOUND, MemberReport, RoundReports},
    members::Ask,
    state::RelayerState,
};
use crate::members::{
    replies::{Reply, count, count_ok},
    trust::Trust,
};

/// The batch size for proofs. A member is asked for the next batch only if this whole batch was valid.
const PROOF_BATCH: usize = 32;

type ValidatorSet = BTreeSet<HexBytes<20>>;

#[derive(Clone, Copy)]
pub struct ReportCheck<'a> {
    pub route: Route,
    pub trust: Trust,
    pub dismissed: &'a [HexBytes<32>],
    pub now: Instant,
}

/// The first message in a member's report that lacks a valid proof.
#[derive(Debug, thiserror::Error)]
#[error(
    "reports the message {} with the nonce {}, which the relayer has not found on the origin chain, but {failure}",
    .message.id,
    .message.nonce
)]
pub struct Unconfirmed {
    message: Numbered,
    failure: ProofFailure,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
enum ProofFailure {
    #[error("has no valid proof of it")]
    Unproven,
    #[error("does not respond to the request for its proof")]
    Unanswered,
    #[error("too few members respond to check its proof")]
    Undecided,
}

/// A member's proof, whose message has the reported id and nonce, and the relayer's route.
struct Proof {
    claim: Numbered,
    /// The message without its body. A huge body could make the other members break the connection.
    header: Bytes,
    signers: ValidatorSet,
}

impl ReportCheck<'_> {
    /// Checks and combines the members' reports. Also returns the unproven reports that deserve an alert.
    pub async fn check_reports(
        &self,
        reports: &[Reply<MemberReport>],
        members: &mut impl Ask,
        state: &mut RelayerState,
    ) -> (RoundReports, Vec<Reply<Unconfirmed>>) {
        let Some(nonces) = state.uncompared.clone() else { return (RoundReports::default(), Vec::new()) };
        let mut accepted = BTreeSet::<Numbered>::new();
        let (mut credible, mut unconfirmed) = (Vec::new(), Vec::new());
        let (mut undecided, mut ignored) = (Vec::<Numbered>::new(), Vec::<Numbered>::new());
        for report in reports {
            state.grace.end(report.place);
            let mut claims = report.value.unknown(self.dismissed, state);
            let is_shared = |it: &Numbered| count(reports, |other| other.has(it)) >= self.trust.witnesses();
            accepted.extend(claims.iter().copied().filter(is_shared));
            claims.retain(|it| !accepted.contains(it));
            let mut failure = None;
            for batch in claims.chunks(PROOF_BATCH) {
                failure =
                    self.check(report.place, batch, members, &mut state.validators, &mut accepted).await;
                if failure.is_some() {
                    break;
                }
            }
            let (proven, rest): (Vec<Numbered>, Vec<Numbered>) =
                claims.into_iter().partition(|it| accepted.contains(it));
            let Some((failure, message)) = failure.zip(rest.first().copied()) else {
                credible.push(report.with(report.value.truncated_at));
                continue;
            };
            // A proven message that the origin chain lacks stops the relayer anyway, so further lies gain a dishonest
            // member nothing. But an honest member may have failed halfway, and may not return.
            let is_believed = proven.iter().any(|it| nonces.contains(&it.nonce));
            if is_believed {
                let room = MAX_UNFOUND.saturating_sub(state.unfound.len() + accepted.len());
                accepted.extend(rest.iter().copied().take(room));
                undecided.extend(rest.get(room).copied());
                credible.push(report.with(report.value.truncated_at));
            } else if failure == ProofFailure::Undecided {
                undecided.push(message);
            } else {
                if failure == ProofFailure::Unanswered {
                    state.grace.begin(report.place, message, self.now);
                }
                ignored.push(message);
            }
            if !is_believed || message.nonce < nonces.end {
                unconfirmed.push(report.with(Unconfirmed { message, failure }));
            }
        }
        undecided.extend(state.grace.awaited(self.now).filter(|it| !state.messages.contains_key(&it.id)));
        // A member whose report is ignored counts as absent.
        if count(&credible, |_| true) < self.trust.needed() {
            undecided.extend(ignored);
        }
        let truncated_at = credible.iter().filter_map(|it| it.value).min();
        (RoundReports { accepted, truncated_at, undecided: undecided.into_iter().min() }, unconfirmed)
    }

    /// Requests a member's proofs of `claims`, and adds the proven messages to `accepted`. `None` if all are proven.
    async fn check(
        &self,
        place: usize,
        claims: &[Numbered],
        members: &mut impl Ask,
        validators: &mut ValidatorSet,
        accepted: &mut BTreeSet<Numbered>,
    ) -> Option<ProofFailure> {
        let replies =
            members.ask(&rpc::PROOF, |at| if at == place { by_id(claims) } else { Vec::new() }).await;
        let proofs = claims.iter().filter_map(|claim| {
            Proof::read(*claim, self.route, replies.of(claim).first()?.value.as_ref().ok()?)
        });
        let (signed, doubtful): (Vec<Proof>, Vec<Proof>) = proofs.partition(|it| it.is_signed_by(validators));
        accepted.extend(signed.iter().map(|it| it.claim));

        let by_header = |_: usize| {
            Vec::from_iter(doubtful.iter().map(|it| (it.claim, ByMessage::new(it.header.clone()))))
        };
        let sources = members.ask(&rpc::VALIDATORS, by_header).await;
        // The signing validators may have been replaced before this relayer learned their keys. The group then cannot
        // pay the message any more. If it has paid already, the other members see the payment on the Kaspa chain.
        let asked = Vec::from_iter(doubtful.iter().map(|it| it.claim));
        let payments =
            members.ask(&rpc::DELIVERED, |at| if at == place { Vec::new() } else { by_id(&asked) }).await;
        let is_unanswered = claims.iter().any(|claim| replies.of(claim).is_empty());
        let mut failure = if is_unanswered { ProofFailure::Unanswered } else { ProofFailure::Unproven };
        for proof in &doubtful {
            let (named, paid) = (self.trust.validators(sources.of(&proof.claim)), payments.of(&proof.claim));
            validators.extend(named.iter().flatten().copied());
            if proof.is_signed_by(validators)
                || 1 + count_ok(paid, |it| it.delivered) >= self.trust.witnesses()
            {
                accepted.insert(proof.claim);
            } else if named.is_none() || count_ok(paid, |_| true) < self.trust.needed() {
                failure = ProofFailure::Undecided;
            }
        }
        claims.iter().any(|claim| !accepted.contains(claim)).then_some(failure)
    }
}

impl Proof {
    fn read(claim: Numbered, route: Route, delivery: &Delivery) -> Option<Self> {
        let bytes = &delivery.message.0;
        let is_claimed = |it: &Message<'_>| (it.id, it.nonce, it.route()) == (claim.id, claim.nonce, route);
        let message = Message::parse(bytes).ok().filter(is_claimed)?;
        let header = Bytes(bytes[..bytes.len() - message.body.len()].to_vec());
        Some(Self { claim, header, signers: message.signers(&delivery.metadata.0).ok()? })
    }

    /// One signature suffices, as the threshold may have changed. A validator's flag file can stop the relayer anyway.
    fn is_signed_by(&self, validators: &ValidatorSet) -> bool {
        !self.signers.is_disjoint(validators)
    }
}

fn by_id(claims: &[Numbered]) -> Vec<(Numbered, ByMessageId)> {
    claims.iter().map(|claim| (*claim, ByMessageId::new(claim.id))).collect()
}
