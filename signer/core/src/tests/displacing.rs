//! Tests requests that different members approved first, and that do not fit into a spending limit together.

use igra_group::{Depths, SOMPI_PER_KAS};

use super::{
    kit::Trio,
    volumes::{MINUTE, one_in},
    *,
};
use crate::RefusalCode;

const WINDOW: u64 = 5 * MINUTE;

/// The simulator's seed 253596536164 found the first split.
#[test]
fn one_of_two_requests_that_split_the_group_is_paid_at_once_and_the_other_when_the_limit_is_free() {
    let splits: [(u8, &[u8], &[u8]); 4] =
        [(4, &[0, 1], &[2, 3]), (4, &[0, 1], &[2]), (3, &[0], &[1]), (5, &[0, 1, 2], &[3, 4])];
    for (size, some, others) in splits {
        for requests in [[event(1), event(2)], [event(2), event(1)]] {
            let policy = Policy { fee: Default::default(), ..one_in(WINDOW) };
            let mut group = Trio::of_size(size, Depths::default(), &policy, &[100 * SOMPI_PER_KAS; 8]);
            (0..size).for_each(|member| group.kill(member));
            for (side, request) in [some, others].into_iter().zip(&requests) {
                side.iter().for_each(|member| group.revive(*member));
                group.tell_all(request);
                let has_signed = |member: &u8, group: &Trio| {
                    state(&group.members[usize::from(*member)], request) == SessionState::Signed
                };
                while !side.iter().all(|member| has_signed(member, &group)) {
                    assert!(group.elapsed_ms < 100_000, "{side:?} of {size} do not sign");
                    group.run(1_000);
                }
                side.iter().for_each(|member| group.kill(*member));
                group.run(1_000);
            }
            some.iter().chain(others).for_each(|member| group.revive(*member));
            let paid = |group: &Trio| requests.iter().filter_map(|it| group.paid_at(&key(it))).count();

            group.run((WINDOW - MINUTE) * 1_000);
            assert_eq!(paid(&group), 1, "{some:?} and {others:?} of {size}");

            group.run((WINDOW + MINUTE) * 1_000);
            assert_eq!(paid(&group), 2, "{some:?} and {others:?} of {size}");
        }
    }
}

#[test]
fn a_payment_uses_the_limit_of_another_only_if_it_conflicts_with_each_approval_of_that_one() {
    let mut signer = Signer::with_policy(1, Q2, one_in(WINDOW));
    [1, 2].into_iter().for_each(|id| drop(signer.take(Input::Event(event(id)))));
    let spending = |signer: &Signer, id, kas: &[u64]| {
        let mut proposal = proposal_from(signer, &event(id), kas[0]);
        proposal
            .inputs
            .extend(kas[1..].iter().flat_map(|kas| proposal_from(signer, &event(id), *kas).inputs));
        proposal
    };
    signer.hear(0, &propose(0, &proposal_from(&signer, &event(1), 10)));
    let refusal = |signer: &Signer, kas: &[u64]| {
        signer.coordinator.facts().check_purpose(&spending(signer, 2, kas)).err().map(|it| it.code)
    };

    assert_eq!(refusal(&signer, &[20]), Some(RefusalCode::Held));
    assert_eq!([refusal(&signer, &[10]), refusal(&signer, &[20, 10])], [None, None]);

    signer.accept(1, 100, 101, &[&proposal_from(&signer, &event(1), 10)]);
    assert_eq!(refusal(&signer, &[10]), Some(RefusalCode::Held), "an accepted payment always counts");
}
