//! This signer's signing records: its approvals, certificates (a quorum's approvals) and partial signatures. Only this
//! module requests signatures from the key, and only with a `Permit`, which proves that the gate's checks have passed.

pub(crate) mod own;
pub(crate) mod parents;

use self::{
    own::{Progress, SigningRecord},
    parents::ParentTransactions,
};
use crate::{
    gate::permit::{Permit, SigningStage},
    prelude::*,
};

#[derive(Clone, Debug)]
pub(crate) struct ApprovedFee {
    pub promise: u64,
    pub proposal: ProposalId,
    pub approved: UnixSeconds,
    pub fee: Sompi,
    pub is_mark: bool,
}

/// The proposals that bind this signer: those that it has approved, or has asked the key to sign.
#[readonly::make]
#[derive(Clone, Default)]
pub(crate) struct SigningRecords {
    /// The last promise number that was used.
    #[readonly]
    pub last: u64,
    #[readonly]
    pub own: BTreeMap<ProposalId, SigningRecord>,
    /// The pending requests to the key, each with the `SigningStage` for which the gate must check the signature again.
    #[readonly]
    pub asked: BTreeMap<ProposalId, SigningStage>,
    /// Dead proposals, which bind nobody any more, each with the final transaction that made it impossible.
    #[readonly]
    pub dead: BTreeMap<ProposalId, TransactionId>,
    /// The fees of approved proposals that name no event, while they count against the cap on such fees.
    #[readonly]
    pub fees: Vec<ApprovedFee>,
    pub parents: ParentTransactions,
}

impl SigningRecords {
    pub(crate) fn ask_key(&mut self, permit: Permit, out: &mut Out) {
        let (id, moment) = out.sign(permit);
        let answered = match moment {
            SigningStage::First { view } | SigningStage::Signed { view } => SigningStage::Signed { view },
            SigningStage::Partial => SigningStage::Partial,
        };
        self.asked.insert(id, answered);
    }

    pub(crate) fn take_signature_request(&mut self, id: &ProposalId) -> Result<SigningStage, Ignored> {
        self.asked.remove(id).ok_or(Ignored::NothingToSign)
    }

    /// Records an approval under the next promise number, with its partial signature if quorum and threshold are equal.
    pub(crate) fn approve(
        &mut self,
        permit: Permit,
        partial: Option<Partial>,
        setup: &Setup<impl Rules>,
        archive: &mut Archive,
        out: &mut Out,
    ) -> (ApprovalRecord, Proposal) {
        let (id, proposal, SigningStage::First { view } | SigningStage::Signed { view }) = permit.spend()
        else {
            panic!("the permit for a partial does not allow an approval");
        };
        self.last += 1;
        let (events, config, utc) = (proposal.events.clone(), setup.config, setup.now.utc);
        let approval = ApprovalRecord { proposal: id, events, config, promise: self.last, view, utc };
        out.write_all(archive.keep_live(Row::approval(&approval)));
        out.write(Row::proposal(&id, &proposal));
        self.load_approval(approval.clone());
        partial.into_iter().for_each(|partial| self.write_partial(&proposal, partial, archive, out));
        (approval, proposal)
    }

    /// Records a certificate: the peers' approvals that form a quorum together with this signer's.
    pub(crate) fn certify(&mut self, id: ProposalId, certificate: &CertificateRecord, out: &mut Out) {
        out.write(Row::certificate(&id, certificate));
        out.note(Note::Certified { proposal: id });
        self.load_certificate(&id);
    }

    /// Records the partial signature that follows a certificate.
    pub(crate) fn sign(&mut self, permit: Permit, partial: Partial, archive: &mut Archive, out: &mut Out) {
        let (id, proposal, SigningStage::Partial) = permit.spend() else {
            panic!("the permit for an approval does not allow a partial after it");
        };
        self.write_partial(&proposal, partial, archive, out);
        out.note(Note::PartialMade { proposal: id });
    }

    fn write_partial(&mut self, proposal: &Proposal, partial: Partial, archive: &mut Archive, out: &mut Out) {
        assert_eq!(partial.proposal, proposal.id(), "a permit holds for one proposal");
        out.write(Row::partial(&partial));
        out.write(archive.keep(Row::signed(&proposal.transaction_id(), &partial.proposal)));
        self.load_partial(partial);
    }

    /// Loads an approval that is on disk. Its partial signature and certificate are loaded afterwards.
    pub(crate) fn load_approval(&mut self, approval: ApprovalRecord) {
        let progress = self.own.remove(&approval.proposal).map_or(Progress::Approved, |own| own.progress);
        self.own.insert(approval.proposal, SigningRecord { approval, progress });
    }

    pub(crate) fn load_partial(&mut self, partial: Partial) {
        if let Some(own) = self.own.get_mut(&partial.proposal) {
            own.progress = Progress::Signed { partial, is_certified: own.is_certified() };
        }
    }

    pub(crate) fn load_certificate(&mut self, id: &ProposalId) {
        match self.own.get_mut(id).map(|own| &mut own.progress) {
            Some(Progress::Signed { is_certified, .. }) => *is_certified = true,
            Some(progress @ Progress::Approved) => *progress = Progress::Certified,
            Some(Progress::Certified) | None => {}
        }
    }

    /// Ensures that new approvals get higher promise numbers than this one.
    pub(crate) fn skip_to(&mut self, promise: u64) {
        self.last = self.last.max(promise);
    }

    pub(crate) fn set_dead(&mut self, id: ProposalId, by: TransactionId) {
        self.dead.insert(id, by);
    }

    /// Drops a proposal from memory, and returns this signer's signing records for it.
    pub(crate) fn forget(&mut self, id: &ProposalId) -> Option<SigningRecord> {
        self.dead.remove(id);
        self.own.remove(id)
    }

    pub(crate) fn count_fee(&mut self, approval: &ApprovalRecord, fee: Sompi, is_mark: bool) {
        let ApprovalRecord { promise, proposal, utc, .. } = *approval;
        self.fees.push(ApprovedFee { promise, proposal, approved: utc, fee, is_mark });
    }

    /// Drops the fees that no longer count against the cap. The next start need not read their approvals.
    pub(crate) fn forget_fees(&mut self, is_over: impl Fn(&ApprovedFee) -> bool, out: &mut Out) {
        let over = self.fees.extract_if(.., |cost| is_over(cost));
        out.write_all(over.map(|cost| Row::no_live_approval(cost.promise)));
    }
}
