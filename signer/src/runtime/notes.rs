//! Writes the core's notes to the log: ids and amounts, never keys, tokens or request bodies.
//!
//! Every line about a proposal or a transaction has the transaction's id, and the first one also has its event keys.

use igra_core::Note;
use igra_tx::{EventKey, ProposalId, TransactionId};

use super::logged_keys::LoggedKeys;

/// The event keys of a proposal, and its transaction id if this signer has the proposal's body.
type Content = (Vec<EventKey>, Option<TransactionId>);

/// Logs a note: as `info` if an administrator wants to know it, as `debug` if it is an intermediate step.
pub fn log(note: &Note) {
    log_briefly(note, &mut LoggedKeys::default(), |_| None);
}

/// Logs a note without the event keys that an earlier line has.
///
/// Lookups and formatting stay inside the macros, which evaluate their fields only for a line that is written.
pub(crate) fn log_briefly(
    note: &Note,
    logged_keys: &mut LoggedKeys,
    content_of: impl Fn(&ProposalId) -> Option<Content>,
) {
    let transaction_of =
        |proposal: &ProposalId| content_of(proposal).and_then(|(_, transaction)| transaction);
    let id_of = |proposal: &ProposalId| transaction_of(proposal).map(tracing::field::display);
    let keys_of = |proposal: &ProposalId, logged_keys: &mut LoggedKeys| {
        content_of(proposal).and_then(|(events, transaction)| logged_keys.keys(transaction, &events))
    };
    match note {
        Note::EventTaken { event, source, amount, from } => {
            tracing::debug!(
                %event, source = source.0, %amount, from = from.map(|member| member.0),
                "accepted a payment request"
            );
        }
        Note::EventDenied { event, denial, refused: _ } => {
            tracing::info!(
                %event, code = denial.code.as_str(), rule = denial.rule, actual = denial.actual, allowed = denial.allowed,
                "denied a payment request"
            );
        }
        Note::EventHeld { event, denial } => {
            tracing::info!(
                %event, code = denial.code.as_str(), rule = denial.rule, actual = denial.actual, allowed = denial.allowed,
                "held a payment request"
            );
        }
        Note::EvidenceRejected { from, source, code } => {
            tracing::info!(
                from = from.0,
                source = source.0,
                code,
                "refused a payment request that a peer forwarded"
            );
        }
        Note::Proposed { kind, events, proposal, view } => {
            tracing::info!(
                ?kind, %proposal, transaction = id_of(proposal), view,
                events = logged_keys.keys(transaction_of(proposal), events),
                "proposed a transaction"
            );
        }
        Note::Replayed { event, from } => {
            let from = from.map(|member| member.0);
            tracing::info!(%event, from, "a request id arrived again with a different payment: the first request counts");
        }
        Note::Cancelled { event, by } => tracing::warn!(%event, by, "a payment request was cancelled"),
        Note::DraftFailed { event, reason } => {
            tracing::warn!(%event, reason, "could not build a transaction")
        }
        Note::Refused { proposal, code, detail, outpoints } => {
            tracing::info!(
                %proposal, transaction = id_of(proposal), code = code.as_str(), detail, outpoints = outpoints.len(),
                events = keys_of(proposal, logged_keys),
                "refused a proposal"
            );
        }
        Note::PeerRefused { from, proposal, code, detail } => {
            tracing::info!(
                from = from.0, %proposal, transaction = id_of(proposal), code = code.as_str(), detail,
                events = keys_of(proposal, logged_keys),
                "a peer refused a proposal"
            );
        }
        Note::Approved { kind, events, proposal, promise } => {
            tracing::info!(
                ?kind, %proposal, transaction = id_of(proposal), promise,
                events = logged_keys.keys(transaction_of(proposal), events),
                "approved a proposal"
            );
        }
        Note::PeerApproved { from, proposal } => {
            tracing::debug!(from = from.0, %proposal, transaction = id_of(proposal), "a peer approved a proposal");
        }
        Note::Certified { proposal } => {
            tracing::debug!(%proposal, transaction = id_of(proposal), "a quorum has approved a proposal");
        }
        Note::PartialMade { proposal } => {
            tracing::info!(
                %proposal, transaction = id_of(proposal), events = keys_of(proposal, logged_keys),
                "created a partial signature"
            );
        }
        Note::Assembled { events, proposal, transaction } => {
            tracing::info!(
                %proposal, %transaction, events = logged_keys.keys(Some(*transaction), events),
                "assembled a transaction"
            );
        }
        Note::Submitted { transaction, outcome } => {
            tracing::info!(%transaction, ?outcome, "submitted a transaction")
        }
        Note::Accepted { events, transaction, daa_score } => {
            tracing::info!(
                %transaction, daa_score, events = logged_keys.keys(Some(*transaction), events),
                "a transaction was accepted"
            );
        }
        Note::Reorganised { events, transaction } => {
            // The last blocks are replaced all the time. `chain` warns of a deep reorganisation.
            tracing::info!(
                %transaction, events = logged_keys.keys(Some(*transaction), events),
                "a reorganisation removed a transaction from the chain"
            );
        }
        Note::Settled { events, transaction } => {
            tracing::info!(%transaction, events = logged_keys.keys(Some(*transaction), events), "a transaction is settled");
        }
        Note::Final { events, transaction } => {
            tracing::info!(%transaction, events = logged_keys.keys(Some(*transaction), events), "a transaction is final");
            logged_keys.forget(*transaction);
        }
        Note::Deposited { transaction, amount } => {
            tracing::info!(%transaction, %amount, "the group received a deposit")
        }
        Note::Dead { proposal, by } => {
            tracing::info!(
                %proposal, transaction = id_of(proposal), %by, events = keys_of(proposal, logged_keys),
                "a proposal can never be accepted, because a conflicting transaction is final"
            );
        }
        Note::Closed { event, denial } => {
            tracing::info!(%event, rule = denial.rule, "closed a payment request without paying it");
        }
        Note::Expired { event } => tracing::info!(%event, "a payment request's deadline passed"),
        Note::ViewMoved { view, proposer } => {
            tracing::debug!(view, proposer = proposer.0, "moved to another view")
        }
        Note::Quarantined { cause } => {
            tracing::error!(
                cause = cause.as_str(),
                "quarantined: this member may have forgotten transactions that it signed"
            );
        }
        Note::TagDrawn { tag } => tracing::info!(%tag, "generated a tag for the recovery sweeps"),
        Note::GapClosed { from, to, ended, disputed } => {
            tracing::warn!(
                from,
                to,
                ended,
                disputed,
                "other members reported the requests that were paid or voided in blocks that this member missed"
            );
        }
        Note::QuarantineLeft => tracing::warn!("every UTXO has been swept: the quarantine is over"),
        Note::PaymentsEnded => tracing::warn!("the group moves to its successor: payments have ended"),
        Note::PredecessorMoved => tracing::warn!("every UTXO of the predecessor has moved: payments begin"),
        Note::PolicySigned(signed) => {
            tracing::info!(
                hash = %signed.hash, by = signed.signed_by.join(", "),
                "accepted a policy that the owners signed"
            );
        }
        Note::BaselineMoved(signed) => {
            tracing::info!(hash = %signed.hash, "the owners' policy is fully in force, with no timelock pending")
        }
        Note::Ruled { by, hash, ruling } => {
            let event = ruling.says.event().map(tracing::field::display);
            match ruling.says.reason() {
                Some(reason) => {
                    tracing::warn!(by, %hash, event, reason, "a guardian vetoed a payment or froze the group")
                }
                None => tracing::info!(by, event, "an approver approved a payment"),
            }
        }
        Note::PolicyChanged { digest } => tracing::info!(%digest, "the policy changed"),
        Note::Halted { halt } => {
            tracing::error!(
                cause = halt.cause.as_str(),
                text = halt.text,
                "the signer is halted: it signs no payment"
            );
        }
        Note::Intervened(done) => {
            tracing::warn!(kind = ?done.kind, about = done.about, reason = done.reason, "an administrator intervened");
        }
    }
}
