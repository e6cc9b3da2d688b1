//! Finds the request behind a payment. The chain shows neither its source, nor its id, nor its memo.

use igra_core::{AuditEntry, AuditFact, Family, VerifiedEvent};
use igra_tx::EventKey;

use super::{Ledger, LedgerError, rows};

impl Ledger {
    /// The request or bridge message with this event key, from this member's audit log or from an imported one.
    /// Imported requests are not verified, so use this only for display.
    pub(crate) fn request_for_display(&self, event: &EventKey) -> Result<Option<VerifiedEvent>, LedgerError> {
        self.accepted_request(event)?
            .map_or_else(|| self.value(&rows::imported_key(event)), |taken| Ok(Some(taken)))
    }

    /// The request or bridge message with this event key, as this member last accepted it.
    pub(crate) fn accepted_request(&self, event: &EventKey) -> Result<Option<VerifiedEvent>, LedgerError> {
        let Some(number) = self.value::<u64>(&rows::taken_key(event))? else { return Ok(None) };
        let value = self.store.reader().value(Family::Audit, &AuditEntry::key(number))?;
        Ok(match value.as_deref().and_then(AuditEntry::read).map(|entry| entry.fact) {
            Some(AuditFact::Taken { event, .. }) => Some(event.into_owned()),
            _ => None,
        })
    }

    /// The people who have approved a held payment, by their names in the policy.
    pub(super) fn approvers(&self, event: &EventKey) -> Result<Vec<String>, LedgerError> {
        let prefix = rows::approvers_of(event);
        let found = self.store.ledger_rows(&prefix);
        let found = found.take_while(|row| !row.as_ref().is_ok_and(|(key, _)| !key.starts_with(&prefix)));
        found.map(|row| rows::decode(&row?.1)).collect()
    }

    /// Keeps requests from the audit log of a lost database.
    pub(crate) fn import(&self, events: &[VerifiedEvent]) -> Result<(), LedgerError> {
        let row =
            |event: &VerifiedEvent| (rows::imported_key(&event.payment.event), Some(rows::encode(event)));
        Ok(self.store.write_ledger(events.iter().map(row).collect())?)
    }
}
