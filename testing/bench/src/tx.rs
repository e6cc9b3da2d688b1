//! Measures how long it takes to draft, check, sign, verify and combine transactions, by number of inputs and size of
//! the group.

use std::hint::black_box;

use igra_core::messages::MAX_ENVELOPE_BYTES;
use igra_harness::Keyed;
use igra_tx::{Draft, Proposal, Purpose, Terms};

use crate::{
    kit::{self, LIMITS, payment},
    timing::bench,
};

const GROUPS: [(u8, u8); 3] = [(2, 3), (3, 5), (8, 15)];
const INPUTS: [usize; 4] = [1, 4, 16, 30];

pub fn benches() {
    bench("event key", || payment(black_box(7), 1));
    let longest = vec![7u8; MAX_ENVELOPE_BYTES];
    bench("copy the longest message", || black_box(&longest).clone());
    for (needed, members) in GROUPS {
        let keyed = Keyed::new(needed, members);
        for inputs in INPUTS {
            one_size(&keyed, &format!("{needed}-of-{members}, {inputs} inputs"), inputs);
        }
    }
}

fn one_size(keyed: &Keyed, name: &str, inputs: usize) {
    let view = kit::view(&keyed.group, inputs);
    let (payment, proposal) = kit::proposal(&keyed.group, &view);
    let (payments, group) = ([payment], &keyed.group);
    let draft = Draft::new(Purpose::Pay(&payments), &LIMITS);
    bench(&format!("draft, {name}"), || igra_tx::draft(group, &view, &draft).expect("the coins are enough"));
    let encoded = || borsh::to_vec(&proposal).expect("a vector takes all bytes");
    bench(&format!("encode and decode, {name}"), || {
        Proposal::decode(&encoded()).expect("it was just encoded")
    });
    let terms = Terms { payments: &payments, exit: None, successor: None, limits: &LIMITS };
    bench(&format!("check, {name}"), || {
        igra_tx::check(group, &view, &proposal, &terms).expect("a draft passes")
    });
    bench(&format!("sighashes, {name}"), || igra_tx::sighashes(group, &proposal));
    bench(&format!("sign, {name}"), || keyed.sign(&proposal, igra_group::MemberIndex(0)));
    let partials = kit::enough_partials(keyed, &proposal);
    bench(&format!("verify m partials, {name}"), || {
        for partial in partials.values() {
            igra_tx::verify_partial(group, &proposal, partial).expect("a member made it");
        }
    });
    bench(&format!("combine, {name}"), || {
        igra_tx::combine(group, &proposal, &partials).expect("m partials are enough")
    });
}
