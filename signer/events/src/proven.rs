//! Defines the type that only a source can make.

use std::ops::Deref;

use igra_core::VerifiedEvent;

/// An event that a [`crate::Verifier`] has proven. A running signer takes no other.
///
/// Other crates can read it:
/// ```
/// fn amount(event: igra_events::ProvenEvent) -> u64 { event.payment.amount.0 }
/// ```
/// They cannot make one, or change one:
/// ```compile_fail
/// fn forge(event: igra_core::VerifiedEvent) -> igra_events::ProvenEvent { igra_events::ProvenEvent(event) }
/// ```
/// ```compile_fail
/// fn raise(mut event: igra_events::ProvenEvent) { event.payment.amount.0 += 1 }
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ProvenEvent(pub(crate) VerifiedEvent);

impl Deref for ProvenEvent {
    type Target = VerifiedEvent;

    fn deref(&self) -> &VerifiedEvent {
        &self.0
    }
}

/// The core takes plain data, because it also reads events from its store.
impl From<ProvenEvent> for VerifiedEvent {
    fn from(ProvenEvent(event): ProvenEvent) -> Self {
        event
    }
}
