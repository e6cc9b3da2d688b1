//! Tests that sweeps and migrations pause while memory is short, and that the pause holds up nothing else.

use igra_tx::ProposalKind;

use super::{
    exits::{bridge, exit},
    sweeping::{confirm, with_rules},
    *,
};
use crate::{Consolidate, InternalRules, StoreWarnings, WalletUpdate, tests::kit::recipient};

const KINDS: [ProposalKind; 2] = [ProposalKind::Sweep, ProposalKind::Migrate];

#[test]
fn a_sweep_or_migration_waits_while_memory_is_short() {
    for kind in KINDS {
        let (mut signer, first) = begun(kind);

        assert_eq!(after_acceptance(&mut signer, &first), [], "{kind:?}");

        assert_eq!(kinds(signer.take_and_sign(Input::MemoryShort(false)).proposals()), [kind]);
    }
}

#[test]
fn a_sweep_or_migration_continues_when_the_earlier_ones_are_final_even_if_memory_stays_short() {
    for kind in KINDS {
        let (mut signer, first) = begun(kind);
        after_acceptance(&mut signer, &first);
        let final_at = 101 + signer.group.depths().final_;

        assert_eq!(signer.take_and_sign(Input::Chain(tip_at(final_at - 1))).proposals(), [], "{kind:?}");
        assert_eq!(kinds(signer.take_and_sign(Input::Chain(tip_at(final_at))).proposals()), [kind]);
    }
}

#[test]
fn requests_that_fill_the_memory_do_not_hold_up_the_sweep_that_they_wait_for() {
    let (mut signer, first) = begun(ProposalKind::Sweep);
    (1..=200).for_each(|number| drop(signer.take(Input::Event(event(number)))));

    assert_eq!(after_acceptance(&mut signer, &first), [ProposalKind::Sweep]);
}

#[test]
fn a_migration_that_the_chain_has_not_accepted_holds_up_no_other() {
    let (mut signer, first) = begun(ProposalKind::Migrate);

    let signed = signer.hear(1, &approve(&signer, 1, 1, &first));

    assert_eq!(kinds(signed.proposals()), [ProposalKind::Migrate]);
}

#[test]
fn consolidations_that_fill_the_memory_hold_up_no_sweep_or_migration() {
    for kind in KINDS {
        let (consolidate, successor) =
            (Some(Consolidate { coins: 100, max_sompi_per_gram: 100 }), recipient(9));
        let rules =
            InternalRules { consolidate, successor: Some(successor.clone()), ..InternalRules::default() };
        let mut signer = with_rules(0, rules);
        let [consolidation] = show_large_wallet(&mut signer).try_into().unwrap();
        signer.take(Input::MemoryShort(true));
        assert_eq!(after_acceptance(&mut signer, &consolidation), []);

        let step = match kind == ProposalKind::Sweep {
            true => signer.hear(1, &Message::Hello(Hello { tag: Some([9; 32]), ..signer.hello() })),
            false => signer.take_and_sign(Input::ConfirmSuccessor { successor, reason: "a leak".to_owned() }),
        };

        assert_eq!(kinds(step.proposals()), [kind]);
    }
}

#[test]
fn an_exit_leaves_no_coins_to_a_sweep_that_pauses() {
    let mut signer = bridge(0, 0);
    signer.wallet(Vec::new());
    signer.hear(1, &Message::Hello(Hello { tag: Some([9; 32]), ..signer.hello() }));
    signer.take(Input::MemoryShort(true));
    let [sweep] = show_large_wallet(&mut signer).try_into().unwrap();
    assert_eq!(after_acceptance(&mut signer, &sweep), []);

    let step = signer.take_and_sign(Input::Event(exit(1)));

    assert_eq!(kinds(step.proposals()), [ProposalKind::Pay]);
}

/// A proposer that is short of memory, and its first of several transactions of this kind.
fn begun(kind: ProposalKind) -> (Signer, Proposal) {
    let successor = (kind == ProposalKind::Migrate).then(|| recipient(9));
    let mut signer =
        with_rules(0, InternalRules { successor: successor.clone(), ..InternalRules::default() });
    signer.wallet(Vec::new());
    if let Some(successor) = &successor {
        confirm(&mut signer, successor);
    } else {
        signer.restart_alone(StoreWarnings { backup: true, other_volume: false });
        signer.greeted();
    }
    signer.take(Input::MemoryShort(true));
    let mut proposed = show_large_wallet(&mut signer);
    signer.confirm_records();
    proposed.extend(signer.take_and_sign(Input::Drawn([7; 32])).proposals());
    let [first] = proposed.try_into().unwrap();
    assert_eq!(first.kind, kind);
    (signer, first)
}

/// The node shows coins for four transactions. Returns what the signer proposes.
fn show_large_wallet(signer: &mut Signer) -> Vec<Proposal> {
    signer.take(Input::Chain(tip_at(100)));
    let coins = (1..=250).map(|number| coin(&signer.group, number, 5)).collect();
    let wallet = WalletUpdate {
        virtual_daa: 99,
        coins,
        predecessor: Vec::new(),
        fee_rate: FeeRate::new(100),
        synced: true,
    };
    signer.take_and_sign(Input::Wallet(wallet)).proposals()
}

/// The signer's proposals after the chain accepts its transaction and the second approval arrives.
fn after_acceptance(signer: &mut Signer, proposal: &Proposal) -> Vec<ProposalKind> {
    let mut proposed = signer.accept(1, 101, 102, &[proposal]).proposals();
    proposed.extend(signer.hear(1, &approve(signer, 1, 1, proposal)).proposals());
    proposed.extend(signer.after(1).proposals());
    kinds(proposed)
}

fn kinds(proposals: Vec<Proposal>) -> Vec<ProposalKind> {
    proposals.iter().map(|proposal| proposal.kind).collect()
}
