//! Makes coins and payments of any size. They are the same in every run.

use std::collections::{BTreeMap, BTreeSet};

use igra_core::{Evidence, SourceName, VerifiedEvent};
use igra_group::{Group, MemberIndex, Network, Sompi};
use igra_harness::Keyed;
use igra_tx::{
    ChainView, Coin, Draft, EventKey, FeeLimits, FeeRate, Outpoint, Partial, PayloadHash, Payment, Proposal,
    Purpose, Script, TransactionId,
};

/// No limits for fees: the benches measure other things.
pub const LIMITS: FeeLimits = FeeLimits { max_sompi_per_gram: u64::MAX, max: Sompi(u64::MAX) };
const KAS: u64 = igra_group::SOMPI_PER_KAS;

/// Partials of the first m members.
pub fn enough_partials(keyed: &Keyed, proposal: &Proposal) -> BTreeMap<MemberIndex, Partial> {
    let members = (0..keyed.group.threshold().needed()).map(MemberIndex);
    members.map(|member| (member, keyed.sign(proposal, member))).collect()
}

/// A view with this many coins of one KAS each.
pub fn view(group: &Group, coins: usize) -> ChainView {
    let coin = |number: usize| Coin {
        outpoint: Outpoint { transaction: id(number), index: 0 },
        amount: Sompi(KAS),
        script: Script::of_wallet(group.wallet()),
        daa_score: 1,
        coinbase: false,
    };
    ChainView {
        virtual_daa: 10_000_000,
        coins: (0..coins).map(coin).map(|coin| (coin.outpoint, coin)).collect(),
        own: BTreeSet::new(),
        fee_rate: FeeRate::new(100),
    }
}

/// A payment that needs all coins of the view, and its proposal.
pub fn proposal(group: &Group, view: &ChainView) -> (Payment, Proposal) {
    let payment = payment(1, view.coins.len() as u64 * KAS - KAS / 2);
    let draft = Draft::new(Purpose::Pay(std::slice::from_ref(&payment)), &LIMITS);
    let proposal = igra_tx::draft(group, view, &draft).expect("the coins are enough");
    (payment, proposal)
}

pub fn payment(number: u64, sompi: u64) -> Payment {
    let (recipient, amount) = (recipient(), Sompi(sompi));
    let payload = PayloadHash::derive(&recipient, amount, &[]);
    let event = EventKey::derive(Network::Simnet, "bench", "", &number.to_le_bytes());
    Payment { event, payload, recipient, amount }
}

pub fn event(number: u64) -> VerifiedEvent {
    let source = SourceName("bench".to_owned());
    VerifiedEvent {
        payment: payment(number, KAS),
        source: source.clone(),
        deadline: None,
        memo: String::new(),
        evidence: Evidence { source, bytes: number.to_le_bytes().to_vec() },
    }
}

/// The recipient of all payments.
pub fn recipient() -> Script {
    Script { version: 0, bytes: [&[0x20], [99; 32].as_slice(), &[0xac]].concat() }
}

fn id(number: usize) -> TransactionId {
    let mut bytes = [7; 32];
    bytes[..8].copy_from_slice(&(number as u64).to_be_bytes());
    TransactionId::from_bytes(bytes)
}
