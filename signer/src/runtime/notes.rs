//! Writes the core's notes to the log: ids and amounts, never keys, tokens or request bodies.

use std::fmt;

use igra_core::Note;

/// Several ids in one field.
pub(crate) struct List<'a, T>(pub(crate) &'a [T]);

impl<T: fmt::Display> fmt::Display for List<'_, T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (at, item) in self.0.iter().enumerate() {
            let comma = if at == 0 { "" } else { "," };
            write!(f, "{comma}{item}")?;
        }
        Ok(())
    }
}

/// Logs a note: as `info` if an administrator wants to know it, as `debug` if it is a step between.
pub fn log(note: &Note) {
    match note {
        Note::EventTaken { event, source, amount, from } => {
            tracing::info!(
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
            tracing::info!(?kind, events = %List(events), %proposal, view, "proposed a transaction");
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
            tracing::info!(%proposal, code = code.as_str(), detail, outpoints = outpoints.len(), "refused a proposal");
        }
        Note::PeerRefused { from, proposal, code, detail } => {
            tracing::info!(from = from.0, %proposal, code = code.as_str(), detail, "a peer refused a proposal");
        }
        Note::Approved { kind: _, events, proposal, promise } => {
            tracing::info!(events = %List(events), %proposal, promise, "approved a proposal");
        }
        Note::PeerApproved { from, proposal } => {
            tracing::debug!(from = from.0, %proposal, "a peer approved a proposal")
        }
        Note::Certified { proposal } => tracing::debug!(%proposal, "a quorum has approved a proposal"),
        Note::PartialMade { proposal } => tracing::debug!(%proposal, "created a partial signature"),
        Note::Assembled { events, proposal, transaction } => {
            tracing::info!(events = %List(events), %proposal, %transaction, "assembled a transaction");
        }
        Note::Submitted { transaction, outcome } => {
            tracing::info!(%transaction, ?outcome, "submitted a transaction")
        }
        Note::Accepted { events, transaction, daa_score } => {
            tracing::info!(events = %List(events), %transaction, daa_score, "a transaction was accepted");
        }
        Note::Reorganised { events, transaction } => {
            // The last blocks are replaced all the time. The chain edge warns of a deep reorganisation.
            tracing::info!(events = %List(events), %transaction, "a reorganisation removed a transaction from the chain");
        }
        Note::Settled { events, transaction } => {
            tracing::info!(events = %List(events), %transaction, "a transaction is settled");
        }
        Note::Final { events, transaction } => {
            tracing::info!(events = %List(events), %transaction, "a transaction is final")
        }
        Note::Deposited { transaction, amount } => {
            tracing::info!(%transaction, %amount, "the group received a deposit")
        }
        Note::Dead { proposal, by } => {
            tracing::info!(%proposal, %by, "a proposal can never be accepted, because a conflicting transaction is final")
        }
        Note::Closed { event, denial } => {
            tracing::debug!(%event, rule = denial.rule, "closed a payment request without paying it");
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
                "the signer is halted: it approves and signs nothing"
            );
        }
        Note::Intervened(done) => {
            tracing::warn!(kind = ?done.kind, about = done.about, reason = done.reason, "an administrator intervened");
        }
    }
}
