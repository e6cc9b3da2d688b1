//! Fuzz checks for the parsers of event sources and of kaspawallet's file.

use std::{collections::BTreeSet, sync::LazyLock};

use igra_config::PolicyFile;
use igra_core::UnixSeconds;
use igra_events::{Bytes, Submission, Verifier, hyperlane, rpc::Calls, split_file, transfer};
use igra_group::{GroupId, Network};
use igra_keys::{kaspawallet::Multisig, test_keys::group};
use igra_tx::Payment;

use super::bounds::{Target, reads_back};

pub const TARGETS: [Target; 6] = [
    ("hyperlane", hyperlane),
    ("layerzero", layerzero),
    ("transfer", transfer),
    ("submission", submission),
    ("list", list),
    ("kaspawallet", kaspawallet),
];

static VERIFIER: LazyLock<Verifier> = LazyLock::new(|| {
    let policy =
        PolicyFile::parse("policy.yaml".as_ref(), include_bytes!("../../../docs/examples/policy.yaml"));
    Verifier::new(&group(), &policy.expect("the example is a policy")).expect("it has no approvers")
});

/// The payments that the validators in the corpus have signed.
static SIGNED: LazyLock<[Payment; 4]> = LazyLock::new(|| {
    let examples = [
        include_str!("../../../docs/examples/warp.json"),
        include_str!("../../../docs/examples/igra-v1.json"),
        include_str!("../../../docs/examples/igra-exit.json"),
        include_str!("../../../docs/examples/layerzero.json"),
    ];
    examples.map(|json| {
        Submission::parse(json.as_bytes()).ok().and_then(payment).expect("the examples are proven")
    })
});

/// The length of a message in one byte, the message, and its metadata.
pub fn hyperlane(bytes: &[u8]) {
    let Some((length, rest)) = bytes.split_first() else { return };
    let Some((message, metadata)) = rest.split_at_checked(usize::from(*length)) else { return };
    let delivery =
        hyperlane::Delivery { message: Bytes(message.to_vec()), metadata: Bytes(metadata.to_vec()) };
    proves_nothing_new(Submission::Hyperlane(delivery));
}

/// A packet and its attestations, encoded as in evidence.
pub fn layerzero(bytes: &[u8]) {
    if let Ok(delivery) = borsh::from_slice(bytes) {
        proves_nothing_new(Submission::LayerZero(delivery));
    }
}

/// The decimals in one byte, a message's recipient field, and a body. Anybody who uses a bridge chooses the body.
pub fn transfer(bytes: &[u8]) {
    let Some(([decimals, recipient @ ..], body)) = bytes.split_first_chunk::<33>() else { return };
    let network = Network::Simnet;
    let to_keys = [transfer::warp(body, *decimals), transfer::oft(body, *decimals)];
    for recipient in to_keys.into_iter().flatten().flat_map(|transfer| transfer.recipient) {
        assert!(recipient.key().is_some_and(|key| body.starts_with(&key)));
    }
    let to_addresses = [transfer::igra_v1(body, recipient, network), transfer::igra_exit(body, network)];
    for recipient in to_addresses.into_iter().flatten().flat_map(|transfer| transfer.recipient) {
        assert!(recipient.to_address(network).is_some_and(|address| body.ends_with(address.as_bytes())));
    }
}

/// Evidence from a peer, a file of the folder, or a body of JSON-RPC.
pub fn submission(bytes: &[u8]) {
    evidence(bytes);
    let of_file = split_file(bytes).into_iter().flatten().map(str::as_bytes);
    let of_calls = Calls::parse(bytes).calls.into_iter().flatten().map(|call| call.params());
    of_file.chain(of_calls).flat_map(Submission::parse).for_each(proves_nothing_new);
}

/// A list in CSV. Its good lines have different ids.
pub fn list(bytes: &[u8]) {
    let lines = igra_lists::read(bytes, "desk", Network::Simnet, &Default::default(), &Default::default())
        .map(|it| it.list.lines)
        .unwrap_or_default();
    assert!(lines.is_sorted_by(|a, b| a.number < b.number));
    let mut ids = BTreeSet::new();
    assert!(lines.into_iter().flat_map(|line| line.request).all(|request| ids.insert(request.id)));
}

/// A `keys.json`. Nothing is decrypted, because one try takes as long as thousands of inputs.
pub fn kaspawallet(bytes: &[u8]) {
    if let Ok(multisig) = Multisig::parse(bytes, Network::Simnet, "m/0/0/1".parse().expect("a path")) {
        assert!(multisig.wallet.keys().len() >= usize::from(multisig.wallet.threshold().needed()).max(2));
    }
}

fn evidence(bytes: &[u8]) {
    reads_back(
        bytes,
        |bytes| Submission::from_evidence(bytes).ok(),
        |submission| {
            proves_nothing_new(submission.clone());
            submission
                .clone()
                .into_evidence(Network::Simnet, GroupId::from_bytes([0; 32]))
                .expect("it was evidence")
        },
    );
}

fn proves_nothing_new(submission: Submission) {
    assert!(payment(submission).is_none_or(|payment| SIGNED.contains(&payment)));
}

fn payment(submission: Submission) -> Option<Payment> {
    VERIFIER.verify_submission(submission, UnixSeconds(0)).ok().map(|event| event.payment.clone())
}
