//! Performs the effects of a step, after its writes are on the disk.

use std::{collections::VecDeque, sync::Arc};

use igra_core::{
    Effect, Evidence, Input, Note,
    messages::{Header, MessageKind, sign_message},
};
use igra_group::{Group, MemberIndex};
use igra_tx::Proposal;
use rand::RngCore;

use super::submitting::Submitting;
use crate::{
    chain::Submission,
    disk::Disk,
    events::Verifier,
    gossip::GossipHandle,
    keys::{SigningKey, TransportKey},
    metrics::{ErrorKind, Metrics},
};

pub(crate) struct Performer {
    pub(crate) group: Group,
    pub(crate) me: MemberIndex,
    pub(crate) signing_key: SigningKey,
    pub(crate) transport_key: TransportKey,
    pub(crate) gossip: GossipHandle,
    pub(crate) submitting: Submitting,
    pub(crate) verifier: Arc<Verifier>,
    pub(crate) disk: Disk,
    pub(crate) metrics: Metrics,
}

impl Performer {
    /// Performs effects in order. Immediate results go into `next_inputs`, as inputs for the next turn.
    pub(crate) fn perform(&self, effects: Vec<Effect>, next_inputs: &mut VecDeque<Input>) {
        for effect in effects {
            if effect.recalls_signatures() {
                self.gossip.recall_signatures();
            }
            match effect {
                Effect::Send { to, kind, epoch, sequence, body } => {
                    let Some(envelope) = self.envelope(kind, (epoch, sequence), &body) else { continue };
                    // The core gives this envelope to clients, as proof that this member has stored a veto or freeze.
                    next_inputs
                        .extend((kind == MessageKind::Rulings).then(|| Input::Received(envelope.clone())));
                    self.gossip.send(to, envelope);
                }
                Effect::Relay { to, envelope } => self.gossip.send(to, envelope),
                // A peer's payment request needs disk space. The peer sends it again later.
                Effect::Verify { from, .. } if from != self.me && self.disk.room().is_short() => {}
                Effect::Verify { from, evidence } => next_inputs.push_back(self.verify(from, evidence)),
                Effect::Sign { proposal } => next_inputs.push_back(self.sign(&proposal)),
                Effect::Submit { transaction, replaces } => {
                    next_inputs.extend(self.submitting.submit(Submission::Signed { transaction, replaces }));
                }
                Effect::SubmitRaw { transaction, body } => {
                    next_inputs.extend(self.submitting.submit(Submission::Body { transaction, body }));
                }
                Effect::Draw => next_inputs.push_back(Input::Drawn(fresh_bytes())),
                Effect::Note(note) => self.count(&note),
            }
        }
    }

    /// Removes and performs the effects that verify peers' evidence. Verification sends nothing, so it need not wait
    /// for the commit. A proposal that arrives right after its requests then finds them known.
    pub(crate) fn verify_for_peers(&self, effects: &mut Vec<Effect>) -> VecDeque<Input> {
        let is_of_peer =
            |effect: &mut Effect| matches!(effect, Effect::Verify { from, .. } if *from != self.me);
        let mut answers = VecDeque::new();
        self.perform(effects.extract_if(.., is_of_peer).collect(), &mut answers);
        answers
    }

    fn envelope(&self, kind: MessageKind, (epoch, sequence): (u64, u64), body: &[u8]) -> Option<Vec<u8>> {
        let (network, group) = (self.group.network(), self.group.id());
        let header = Header { network, group, member: self.me, epoch, sequence, kind };
        let signed = sign_message(&header, body, |bytes| self.transport_key.sign(bytes));
        let report = |error: &_| {
            self.metrics.error(ErrorKind::Gossip);
            tracing::error!(kind = kind.as_str(), %error, "a message of our own is too large");
        };
        signed.inspect_err(report).ok()
    }

    fn verify(&self, from: MemberIndex, evidence: Evidence) -> Input {
        match self.verifier.verify(&evidence) {
            Ok(event) => Input::Verified { from, event: event.into() },
            Err(error) => {
                tracing::debug!(from = from.0, source = evidence.source.0, %error, "a peer's evidence is not valid");
                let (code, fault) = (error.code.as_str().to_owned(), error.code.fault());
                Input::VerifyFailed { from, evidence, code, fault }
            }
        }
    }

    fn sign(&self, proposal: &Proposal) -> Input {
        let timer = self.metrics.signature_creation.start_timer();
        let signed = igra_tx::sign(&self.group, proposal, self.me, |hash| self.signing_key.sign(hash));
        timer.observe_duration();
        match signed {
            Ok(partial) => {
                self.metrics.signatures_created.inc();
                Input::Signed(partial)
            }
            Err(error) => {
                self.metrics.error(ErrorKind::Keys);
                tracing::error!(proposal = %proposal.id(), %error, "could not sign");
                Input::SignFailed { proposal: proposal.id(), reason: error.to_string() }
            }
        }
    }

    fn count(&self, note: &Note) {
        self.metrics.note(note);
        if let Some(member) = approver(note, self.me).and_then(|member| self.group.member(member)) {
            self.metrics.group.approved(&member.name);
        }
    }
}

fn approver(note: &Note, me: MemberIndex) -> Option<MemberIndex> {
    match note {
        Note::Approved { .. } => Some(me),
        Note::PeerApproved { from, .. } => Some(*from),
        _ => None,
    }
}

fn fresh_bytes() -> [u8; 32] {
    let mut bytes = [0; 32];
    rand::rngs::OsRng.fill_bytes(&mut bytes);
    bytes
}
