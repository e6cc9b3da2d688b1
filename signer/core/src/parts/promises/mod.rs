//! The promises that bind this signer. Only this part asks the key, and only with a permit from the gate.

pub(crate) mod own;
pub(crate) mod parents;

use self::{
    own::{Own, Progress},
    parents::ParentTransactions,
};
use crate::{
    gate::permit::{Moment, Permit},
    prelude::*,
};

/// A fee that this signer agreed to.
#[derive(Clone, Debug)]
pub(crate) struct Cost {
    pub promise: u64,
    pub proposal: ProposalId,
    pub approved: UnixSeconds,
    pub fee: Sompi,
}

/// The proposals that bind this signer. One that is neither approved nor asked for does not.
#[readonly::make]
#[derive(Clone, Default)]
pub(crate) struct Promises {
    /// The last promise number that was used.
    #[readonly]
    pub last: u64,
    #[readonly]
    pub own: BTreeMap<ProposalId, Own>,
    /// The signatures that the key was asked for, each with the moment at which the gate has to see the answer.
    #[readonly]
    pub asked: BTreeMap<ProposalId, Moment>,
    /// Proposals that bind nobody any more, each with the transaction that spent one of its coins for good.
    #[readonly]
    pub dead: BTreeMap<ProposalId, TransactionId>,
    /// The fees of approved proposals that name no event, as far as they count against the cap.
    #[readonly]
    pub fees: Vec<Cost>,
    pub parents: ParentTransactions,
}

impl Promises {
    /// Asks the key for a signature.
    pub(crate) fn ask_key(&mut self, permit: Permit, out: &mut Out) {
        let (id, moment) = out.sign(permit);
        let answered = match moment {
            Moment::First { view } | Moment::Signed { view } => Moment::Signed { view },
            Moment::Partial => Moment::Partial,
        };
        self.asked.insert(id, answered);
    }

    /// Notes that the key has answered.
    pub(crate) fn take_question(&mut self, id: &ProposalId) -> Result<Moment, Ignored> {
        self.asked.remove(id).ok_or(Ignored::NothingToSign)
    }

    /// Records an approval under the next number, with its partial if q = m.
    pub(crate) fn approve(
        &mut self,
        permit: Permit,
        partial: Option<Partial>,
        setup: &Setup<impl Rules>,
        archive: &mut Archive,
        out: &mut Out,
    ) -> (ApprovalRecord, Proposal) {
        let (id, proposal, Moment::First { view } | Moment::Signed { view }) = permit.spend() else {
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

    /// Records the approvals of others that make q together with this signer's.
    pub(crate) fn certify(&mut self, id: ProposalId, certificate: &CertificateRecord, out: &mut Out) {
        out.write(Row::certificate(&id, certificate));
        out.note(Note::Certified { proposal: id });
        self.load_certificate(&id);
    }

    /// Records the partial that follows a certificate.
    pub(crate) fn sign(&mut self, permit: Permit, partial: Partial, archive: &mut Archive, out: &mut Out) {
        let (id, proposal, Moment::Partial) = permit.spend() else {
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

    /// Takes an approval that is on disk. Its partial and its certificate follow.
    pub(crate) fn load_approval(&mut self, approval: ApprovalRecord) {
        let progress = self.own.remove(&approval.proposal).map_or(Progress::Approved, |own| own.progress);
        self.own.insert(approval.proposal, Own { approval, progress });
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

    /// Makes sure that new promises get higher numbers than this one.
    pub(crate) fn skip_to(&mut self, promise: u64) {
        self.last = self.last.max(promise);
    }

    pub(crate) fn set_dead(&mut self, id: ProposalId, by: TransactionId) {
        self.dead.insert(id, by);
    }

    /// Takes a proposal out of memory, and returns the promise for it.
    pub(crate) fn forget(&mut self, id: &ProposalId) -> Option<Own> {
        self.dead.remove(id);
        self.own.remove(id)
    }

    pub(crate) fn count_fee(&mut self, approval: &ApprovalRecord, fee: Sompi) {
        let ApprovalRecord { promise, proposal, utc, .. } = *approval;
        self.fees.push(Cost { promise, proposal, approved: utc, fee });
    }

    /// Forgets the fees that are over. The next start need not read their approvals.
    pub(crate) fn forget_fees(&mut self, is_over: impl Fn(&Cost) -> bool, out: &mut Out) {
        let over = self.fees.extract_if(.., |cost| is_over(cost));
        out.write_all(over.map(|cost| Row::no_live_approval(cost.promise)));
    }
}
