//! Checks the signatures of approvers under a request.

use std::collections::BTreeMap;

use igra_config::{ApiSource, Approver, PublicKey};

use crate::{Approval, SignedRequest, VerifierError, VerifyCode, VerifyError};

/// A source of requests, with the keys of its approvers.
#[derive(Clone, Debug)]
pub(super) struct RequestSource {
    approvers: BTreeMap<String, PublicKey>,
    needed: usize,
    trust_ingress: bool,
    pub without_token: bool,
}

impl RequestSource {
    pub(crate) fn new(api: &ApiSource, known: &[Approver]) -> Result<Self, VerifierError> {
        let key = |name: &String| {
            let approver = known.iter().find(|approver| approver.name == *name);
            let key = approver.and_then(PublicKey::of).ok_or_else(|| VerifierError(name.clone()))?;
            Ok((name.clone(), key))
        };
        Ok(Self {
            approvers: api.approvers.iter().map(key).collect::<Result<_, _>>()?,
            needed: usize::from(api.approvals),
            trust_ingress: api.trust_ingress,
            without_token: api.without_token,
        })
    }

    pub(crate) fn is_enough_alone(&self, name: &str) -> bool {
        self.needed == 1 && self.approvers.contains_key(name)
    }

    /// The request's valid signatures by this source's approvers, renamed to the approvers' names in this policy.
    pub(crate) fn known_approvals(&self, signed: &SignedRequest, hash: &[u8; 32]) -> Vec<Approval> {
        let of = |(name, key): (&String, &PublicKey)| {
            let own = signed.approvals.iter().find(|approval| key.verifies(hash, &approval.signature))?;
            Some(Approval { approver: name.clone(), signature: own.signature })
        };
        self.approvers.iter().filter_map(of).collect()
    }

    /// Every approval must be valid, and there must be enough. The encoding ensures that no approver is there twice.
    pub(crate) fn check_approvals(&self, signed: &SignedRequest, hash: &[u8; 32]) -> Result<(), VerifyError> {
        for approval in &signed.approvals {
            let Some(key) = self.approvers.get(&approval.approver) else {
                let message = format!("{:?} is not an approver of this source", approval.approver);
                return Err(VerifyError::at(VerifyCode::UnknownApprover, "approvals", message));
            };
            if !key.verifies(hash, &approval.signature) {
                let message =
                    format!("the signature of {:?} is not valid for this request", approval.approver);
                return Err(VerifyError::at(VerifyCode::InvalidSignature, "approvals", message));
            }
        }
        if signed.approvals.len() < self.needed && !self.trust_ingress {
            let message = format!(
                "the request has only {} of the {} approvals that this source needs",
                signed.approvals.len(),
                self.needed
            );
            return Err(VerifyError::at(VerifyCode::TooFewApprovals, "approvals", message));
        }
        Ok(())
    }
}
