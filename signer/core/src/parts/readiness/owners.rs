//! Keeps the newest policy that the owners signed, and whether this member may rely on it.
//!
//! Anyone who can edit the group's resources can start a member on an empty or old database, and show it an old policy
//! with valid signatures. So a member with a new database, with new owners, or in a new quarantine signs nothing until
//! its administrator or its peers have confirmed the policy. The database could also be forged. So a confirmation counts
//! only with a stamp, a value that the signer process derives from the member's key. Peers cannot tell a
//! forged database either, so they confirm the policy only in one that began empty, or has had the stamp.

use igra_group::{Digest, Period, tagged_hash};

use super::Readiness;
use crate::prelude::*;

const OWN_DATABASE_TAG: &str = "igra.dev 2026 a member's own database v1";

impl Readiness {
    /// Whether this member has written all of its database.
    pub(crate) fn has_own_database(&self) -> bool {
        self.own_database.is_some() && self.own_database == self.proof_of_own_database()
    }

    /// Whether this member has owners, and their policy is unconfirmed or unreadable.
    pub(crate) fn awaits_policy(&self) -> bool {
        self.signed_policy
            .as_ref()
            .is_some_and(|signed_policy| signed_policy.confirmed.is_none() || self.is_policy_unread)
    }

    /// Whether the signer process has delivered the owners' policy since the start, and could read it.
    pub(crate) fn has_read_policy(&self) -> bool {
        self.stamp.is_some() && !self.is_policy_unread
    }

    /// Stores a signed policy from new owners, or one with a higher serial. The stored policy may be delivered again.
    pub(crate) fn take_signed(
        &mut self,
        signature: PolicySignature,
        file: String,
        (stamp, delay, is_read): (Digest, Option<Period>, bool),
        out: &mut Out,
    ) -> Result<(), Ignored> {
        let last = self.signed_policy.as_ref().filter(|last| last.signature.owners == signature.owners);
        if last.is_none_or(|last| last.signature.hash != signature.hash) {
            if last.is_some_and(|last| last.signature.serial >= signature.serial) {
                return Err(Ignored::OtherPolicy);
            }
            let confirmed = last.and_then(|last| last.confirmed);
            out.note(Note::PolicySigned(signature.clone()));
            out.write(Row::signed_policy(self.signed_policy.insert(SignedPolicyRecord {
                signature,
                file,
                confirmed,
            })));
        }
        (self.stamp, self.delay, self.is_policy_unread) = (Some(stamp), delay, !is_read);
        if self.signed_policy.as_ref().is_some_and(|signed_policy| signed_policy.confirmed != self.stamp) {
            self.unconfirm_policy(out);
        }
        if self.began_empty || self.signed_policy.as_ref().is_some_and(|it| it.confirmed.is_some()) {
            self.claim_database(out);
        }
        Ok(())
    }

    pub(crate) fn keep_endorsement(&mut self, endorsement: igra_tx::Signature) {
        self.endorsement = Some(endorsement);
    }

    /// Fails unless the newest policy has this hash, and can be read.
    pub(crate) fn check_is_newest(&self, hash: Digest) -> Result<(), Ignored> {
        let (signed_policy, _) =
            self.signed_policy.as_ref().zip(self.stamp).ok_or(Ignored::NothingToClear)?;
        if signed_policy.signature.hash != hash {
            return Err(Ignored::OtherPolicy);
        }
        if self.is_policy_unread { Err(Ignored::Stopped) } else { Ok(()) }
    }

    pub(crate) fn confirm_policy(&mut self, out: &mut Out) {
        if let Some(signed_policy) = &mut self.signed_policy {
            signed_policy.confirmed = self.stamp;
            out.write(Row::signed_policy(signed_policy));
            self.claim_database(out);
        }
    }

    /// Withdraws the confirmation of the policy, because a database that was rolled back may lack a later policy.
    pub(crate) fn unconfirm_policy(&mut self, out: &mut Out) {
        if let Some(signed_policy) =
            self.signed_policy.as_mut().filter(|signed_policy| signed_policy.confirmed.is_some())
        {
            signed_policy.confirmed = None;
            out.write(Row::signed_policy(signed_policy));
        }
    }

    fn claim_database(&mut self, out: &mut Out) {
        if !self.has_own_database() {
            self.own_database = self.proof_of_own_database();
            out.write_all(self.own_database.iter().map(Row::own_database));
        }
    }

    /// The stamp itself would let a reader of an unconfirmed database forge a confirmation.
    fn proof_of_own_database(&self) -> Option<Digest> {
        self.stamp.map(|stamp| Digest(tagged_hash(OWN_DATABASE_TAG, &stamp.0)))
    }
}
