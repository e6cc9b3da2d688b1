//! The life of one promise of this signer.

use crate::prelude::*;

/// A proposal that this signer approved.
#[derive(Clone, Debug)]
pub(crate) struct Own {
    /// The latest approval. One under an earlier configuration still binds, but counts for no quorum.
    pub approval: ApprovalRecord,
    pub progress: Progress,
}

/// How far this signer has gone with a proposal that it approved.
#[derive(Clone, Debug)]
pub(crate) enum Progress {
    Approved,
    /// A certificate of q approvals is on disk (q > m).
    Certified,
    Signed {
        partial: Partial,
        is_certified: bool,
    },
}

impl Own {
    pub(crate) fn is_certified(&self) -> bool {
        matches!(self.progress, Progress::Certified | Progress::Signed { is_certified: true, .. })
    }

    pub(crate) fn partial(&self) -> Option<&Partial> {
        let Progress::Signed { partial, .. } = &self.progress else { return None };
        Some(partial)
    }
}
