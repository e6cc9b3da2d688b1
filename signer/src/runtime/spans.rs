//! Gives all log lines of one proposal the same span, which names the proposal and its events.

use std::collections::{BTreeMap, VecDeque};

use igra_core::{Effect, Note};
use igra_tx::{EventKey, ProposalId, TransactionId};
use tracing::Span;

use super::notes::List;

/// The most proposals that are remembered. Lines about an older transaction have no span.
const MAX_PROPOSALS: usize = 4_096;

/// The events of a proposal, and its transaction.
type Content = (Vec<EventKey>, Option<TransactionId>);

/// The last proposals. The core may have forgotten one before its last line is written.
#[derive(Default)]
pub(crate) struct Spans {
    contents: BTreeMap<ProposalId, Content>,
    proposals: BTreeMap<TransactionId, ProposalId>,
    oldest_first: VecDeque<ProposalId>,
}

enum Subject {
    Proposal(ProposalId),
    Transaction(TransactionId),
}

impl Spans {
    /// Looks up the proposals that the notes name.
    pub(crate) fn learn(&mut self, effects: &[Effect], content_of: impl Fn(&ProposalId) -> Option<Content>) {
        for effect in effects {
            if let Effect::Note(note) = effect
                && let Some(Subject::Proposal(proposal)) = subject(note)
                && self.contents.get(&proposal).is_none_or(|(_, transaction)| transaction.is_none())
                && let Some(content) = content_of(&proposal)
            {
                self.remember(proposal, content);
            }
        }
    }

    /// The span of a note. It is empty if the note is about no known proposal.
    pub(crate) fn of_note(&self, note: &Note) -> Span {
        let proposal = subject(note).and_then(|subject| match subject {
            Subject::Proposal(proposal) => Some(proposal),
            Subject::Transaction(transaction) => self.proposals.get(&transaction).copied(),
        });
        proposal.map_or_else(Span::none, |proposal| self.of_proposal(&proposal))
    }

    /// A span that stayed open would be lost when the format of the log changes, so each line gets an equal one.
    pub(crate) fn of_proposal(&self, id: &ProposalId) -> Span {
        let events = self.contents.get(id).map(|(events, _)| tracing::field::display(List(events)));
        tracing::error_span!("proposal", %id, events)
    }

    fn remember(&mut self, proposal: ProposalId, content: Content) {
        self.proposals.extend(content.1.map(|transaction| (transaction, proposal)));
        if self.contents.insert(proposal, content).is_none() {
            self.oldest_first.push_back(proposal);
        }
        if self.oldest_first.len() > MAX_PROPOSALS
            && let Some(oldest) = self.oldest_first.pop_front()
            && let Some((_, Some(transaction))) = self.contents.remove(&oldest)
        {
            self.proposals.remove(&transaction);
        }
    }
}

fn subject(note: &Note) -> Option<Subject> {
    match note {
        Note::Proposed { proposal, .. }
        | Note::Refused { proposal, .. }
        | Note::PeerRefused { proposal, .. }
        | Note::Approved { proposal, .. }
        | Note::PeerApproved { proposal, .. }
        | Note::Certified { proposal }
        | Note::PartialMade { proposal }
        | Note::Assembled { proposal, .. }
        | Note::Dead { proposal, .. } => Some(Subject::Proposal(*proposal)),
        Note::Submitted { transaction, .. }
        | Note::Accepted { transaction, .. }
        | Note::Reorganised { transaction, .. }
        | Note::Settled { transaction, .. }
        | Note::Final { transaction, .. } => Some(Subject::Transaction(*transaction)),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_last_proposals_are_remembered() {
        let id = |number: usize| {
            let mut bytes = [0; 32];
            bytes[..8].copy_from_slice(&(number as u64).to_be_bytes());
            bytes
        };
        let mut spans = Spans::default();

        for number in 0..MAX_PROPOSALS + 10 {
            let note = Note::Certified { proposal: ProposalId::from_bytes(id(number)) };
            let content = (Vec::new(), Some(TransactionId::from_bytes(id(number))));
            spans.learn(&[Effect::Note(note)], |_| Some(content.clone()));
        }

        assert_eq!([spans.contents.len(), spans.proposals.len()], [MAX_PROPOSALS; 2]);
        assert_eq!(spans.oldest_first[0], ProposalId::from_bytes(id(10)));
    }
}
