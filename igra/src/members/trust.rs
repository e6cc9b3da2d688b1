//! Decides how many members must say a thing before a job or a command believes it.

use std::collections::BTreeSet;

use igra_api::{
    GroupAnswer, Refusal,
    rpc::{TakenMessages, Validators},
};
use igra_config::HexBytes;
use igra_events::hyperlane::BodyFormat;
use igra_group::{Group, Network, Quorum, Sompi, Threshold};

use super::replies::{Reply, count};

/// The numbers of the relayer, which knows the group only from the members' reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Trust {
    /// The relayer's members, whether they respond or not.
    members: usize,
    /// n − q + 1. Every quorum includes one of this many members.
    needed: usize,
    /// f, but fewer than half of the members, or one of them could keep the others from being believed.
    liars: usize,
}

/// The numbers of the refill job, which has the group's configuration.
#[derive(Clone, Copy, Debug)]
pub struct Thresholds {
    /// So many must be working, and have the same reserve.
    pub quorum: usize,
    /// Among so many members, at least one is honest.
    pub witnesses: usize,
}

impl Trust {
    pub fn new(members: usize, needed: usize, liars: u8) -> Self {
        Self { members, needed, liars: usize::from(liars).min(members.saturating_sub(1) / 2) }
    }

    /// The group's numbers as half of the members report them. The stricter half counts.
    pub fn agreed(lists: &[Reply<TakenMessages>], members: usize) -> Option<Self> {
        let numbers = |list: &TakenMessages| (list.liars_tolerated, list.members_needed);
        let reported = lists.iter().map(|list| numbers(&list.value));
        let agreed =
            reported.filter(|it| count(lists, |list| numbers(list) == *it) >= Self::half_of(members));
        agreed.max().map(|(liars, needed)| Self::new(members, needed, liars))
    }

    /// Whether two members say that the group tolerates a dishonest one. This does not wait for half of the members, because
    /// behind a load balancer a dishonest member can pose as the majority.
    pub fn tolerates_dishonest(lists: &[Reply<TakenMessages>], members: usize) -> bool {
        lists.iter().filter(|list| list.value.liars_tolerated > 0).count() >= members.clamp(1, 2)
    }

    /// It is never a single member, unless there is no other.
    pub fn half_of(members: usize) -> usize {
        members.div_ceil(2).max(members.min(2))
    }

    /// A member that was down does not know every message, so the relayer must hear this many.
    pub fn needed(self) -> usize {
        self.needed
    }

    /// One of this many members is honest. A group that tolerates no dishonest member has two running too.
    pub fn witnesses(self) -> usize {
        witnesses(self.liars, self.members)
    }

    /// Every quorum includes an honest one of this many members.
    pub fn blockers(self) -> usize {
        self.needed.saturating_add(self.liars).max(self.witnesses()).min(self.members)
    }

    /// Each way of reading a route's messages that enough members report.
    pub fn body_formats(self, lists: &[Reply<TakenMessages>]) -> Vec<BodyFormat> {
        let mut formats = Vec::new();
        for format in lists.iter().filter_map(|list| list.value.body_format) {
            if count(lists, |it| it.body_format == Some(format)) >= self.witnesses()
                && !formats.contains(&format)
            {
                formats.push(format);
            }
        }
        formats
    }

    /// The largest amount of funds that enough members report at least.
    pub fn backing(self, lists: &[Reply<TakenMessages>]) -> Option<Sompi> {
        let of = |list: &TakenMessages| list.backing_sompi.map(|amount| amount.0);
        let is_witnessed = |amount: &Sompi| count(lists, |it| of(it) >= Some(*amount)) >= self.witnesses();
        lists.iter().filter_map(|list| of(&list.value)).filter(is_witnessed).max()
    }

    /// The validators of each set that enough members name. A refusal names the empty set. None if no set has enough members.
    pub fn validators(
        self,
        sources: &[Reply<Result<Validators, Refusal>>],
    ) -> Option<BTreeSet<HexBytes<20>>> {
        let named = |source: &Result<Validators, Refusal>| {
            BTreeSet::from_iter(source.iter().flat_map(|it| it.validators.iter().copied()))
        };
        let sets = sources.iter().map(|source| named(&source.value));
        let agreed = sets.filter(|set| count(sources, |source| named(source) == *set) >= self.witnesses());
        agreed.reduce(|all, set| &all | &set)
    }
}

impl Thresholds {
    pub fn of(group: &Group) -> Self {
        Self {
            quorum: group.quorum().get().into(),
            witnesses: members_needed(group.threshold(), group.quorum()),
        }
    }
}

/// One more than the dishonest members that the group tolerates, and at least two, as in the client packages.
pub fn members_needed(threshold: Threshold, quorum: Quorum) -> usize {
    witnesses(quorum.tolerates_lying(threshold).into(), threshold.members().into())
}

/// One more than the most dishonest members that the caller or any member allows for. This can be a single member.
pub fn strictest_witnesses(views: &[GroupAnswer], network: Network, known_liars: u8) -> usize {
    let tolerated = |view: &GroupAnswer| {
        let threshold = Threshold::new(network, view.threshold, view.members.len()).ok()?;
        Some(Quorum::new(threshold, Some(view.quorum)).ok()?.tolerates_lying(threshold))
    };
    usize::from(views.iter().filter_map(tolerated).fold(known_liars, u8::max)) + 1
}

fn witnesses(liars: usize, members: usize) -> usize {
    (liars + 1).max(members.min(2))
}

#[cfg(test)]
mod tests {
    use igra_config::Decoder;

    use super::*;
    use crate::members::replies::from_each;

    fn reporting(numbers: &[(usize, u8)]) -> Vec<Reply<TakenMessages>> {
        let list = |&(needed, liars): &(usize, u8)| {
            TakenMessages::new(false, Vec::new(), None, String::new(), needed, liars)
        };
        from_each(numbers.iter().map(list))
    }

    #[test]
    fn as_many_members_are_needed_as_the_client_packages_need_to_agree() {
        for (m, n, q, needed) in
            [(1, 1, 1, 1), (1, 2, 2, 2), (2, 3, 2, 2), (3, 4, 3, 2), (3, 5, 4, 3), (2, 5, 5, 2)]
        {
            let threshold = Threshold::new(Network::Simnet, m, n).unwrap();
            let quorum = Quorum::new(threshold, Some(q)).unwrap();

            assert_eq!(members_needed(threshold, quorum), needed, "{m}-of-{n} with quorum {q}");
        }
    }

    #[test]
    fn one_member_neither_lowers_nor_raises_the_numbers_even_while_another_is_down() {
        for lie in [(0, 0), (1, 0), (usize::MAX, u8::MAX)] {
            assert_eq!(Trust::agreed(&reporting(&[lie, (2, 1), (2, 1)]), 4), Some(Trust::new(4, 2, 1)));
            assert_eq!(Trust::agreed(&reporting(&[lie, (2, 1)]), 4), None);
            assert_eq!(Trust::agreed(&reporting(&[lie]), 2), None);
        }
    }

    #[test]
    fn one_member_does_not_make_the_relayer_refuse_a_load_balancer_or_accept_one() {
        assert!(!Trust::tolerates_dishonest(&reporting(&[(2, 1), (2, 0), (2, 0)]), 3));
        assert!(Trust::tolerates_dishonest(&reporting(&[vec![(2, 0); 9], vec![(2, 1); 2]].concat()), 12));
    }

    #[test]
    fn one_member_adds_no_validator() {
        let (trust, key) = (Trust::new(4, 2, 1), |byte: u8| HexBytes([byte; 20]));
        let naming =
            |bytes: &[u8]| from_each(bytes.iter().map(|it| Ok(Validators::new(vec![key(*it)], 1, 0))));

        assert_eq!(trust.validators(&naming(&[9, 1, 1])), Some(BTreeSet::from([key(1)])));
        assert_eq!(trust.validators(&naming(&[1, 1, 2, 2])), Some(BTreeSet::from([key(1), key(2)])));
        assert_eq!(trust.validators(&naming(&[9, 1])), None);
    }

    #[test]
    fn one_member_changes_neither_the_decimals_nor_the_backing() {
        let format = |decimals| BodyFormat {
            decoder: Decoder::Warp,
            decimals: Some(decimals),
            network: Network::Simnet,
        };
        for (lie, backing) in [((8, 0), 500), ((24, u64::MAX), 510)] {
            let mut lists = reporting(&[(2, 1); 3]);
            for (list, (decimals, sompi)) in lists.iter_mut().zip([lie, (18, 500), (18, 510)]) {
                list.value.body_format = Some(format(decimals));
                list.value.backing_sompi = Some(igra_api::Amount(Sompi(sompi)));
            }
            let trust = Trust::new(4, 2, 1);

            assert_eq!(
                (trust.body_formats(&lists), trust.backing(&lists)),
                (vec![format(18)], Some(Sompi(backing)))
            );
        }
    }

    #[test]
    fn two_urls_of_one_member_count_once() {
        let mut lists = reporting(&[(2, 1), (2, 1)]);
        lists[1].member_id = 0;

        assert_eq!(Trust::agreed(&lists, 4), None);
    }

    #[test]
    fn the_honest_members_are_enough_to_confirm_and_to_block() {
        for (trust, witnesses, blockers) in [
            (Trust::new(1, 1, 0), 1, 1),
            (Trust::new(3, 2, 0), 2, 2),
            (Trust::new(3, 1, 2), 2, 2),
            (Trust::new(4, 2, 1), 2, 3),
            (Trust::new(5, 2, 2), 3, 4),
        ] {
            assert_eq!((trust.witnesses(), trust.blockers()), (witnesses, blockers), "{trust:?}");
        }
    }
}
