use super::*;
use crate::tests::kit::{group, sign_as};
use igra_group::{Group, GroupId, MemberIndex, Network};
use proptest::prelude::*;

fn header(group: &Group, kind: MessageKind) -> Header {
    Header {
        network: group.network(),
        group: group.id(),
        member: MemberIndex(1),
        epoch: 3,
        sequence: 7,
        kind,
    }
}

#[test]
fn a_signed_message_opens_as_it_was() {
    let group = group(3, 2, None);
    let envelope = sign_as(&header(&group, MessageKind::Status), b"body");

    let opened = open(&group, &envelope).unwrap();

    assert_eq!(opened, Opened { header: header(&group, MessageKind::Status), body: b"body".to_vec() });
}

#[test]
fn a_message_of_another_group_is_refused() {
    let group = group(3, 2, None);
    let envelope =
        sign_as(&Header { group: GroupId::from_bytes([9; 32]), ..header(&group, MessageKind::Status) }, b"");
    assert_eq!(open(&group, &envelope), Err(OpenError::OtherGroup));
}

#[test]
fn a_message_of_another_network_is_refused() {
    let group = group(3, 2, None);
    let envelope = sign_as(&Header { network: Network::Devnet, ..header(&group, MessageKind::Status) }, b"");
    assert_eq!(open(&group, &envelope), Err(OpenError::OtherGroup));
}

#[test]
fn a_member_that_the_group_does_not_have_is_refused() {
    let group = group(3, 2, None);
    let envelope = sign_as(&Header { member: MemberIndex(3), ..header(&group, MessageKind::Status) }, b"");
    assert_eq!(open(&group, &envelope), Err(OpenError::UnknownMember(3)));
}

#[test]
fn one_member_cannot_speak_for_another() {
    let group = group(3, 2, None);
    let genuine = sign_as(&header(&group, MessageKind::Status), b"body");
    let other = sign_as(&Header { member: MemberIndex(2), ..header(&group, MessageKind::Status) }, b"body");
    let forged =
        [&genuine[..genuine.len() - SIGNATURE_BYTES], &other[other.len() - SIGNATURE_BYTES..]].concat();
    assert_eq!(open(&group, &forged), Err(OpenError::Signature));
}

#[test]
fn an_unknown_kind_is_refused_with_its_number() {
    let group = group(3, 2, None);
    let mut bytes = sign_as(&header(&group, MessageKind::Body), b"");
    bytes.truncate(bytes.len() - SIGNATURE_BYTES);
    let kind_at = HEADER_BYTES - 5;
    bytes[kind_at] = 200;
    let signature = crate::tests::kit::transport(MemberIndex(1), &signed_bytes(&bytes));
    bytes.extend_from_slice(&signature);
    assert_eq!(open(&group, &bytes), Err(OpenError::UnknownKind(200)));
}

#[test]
fn a_body_above_the_limit_is_not_signed_and_one_at_the_limit_is() {
    let group = group(3, 2, None);
    let header = header(&group, MessageKind::Body);
    assert_eq!(
        sign_message(&header, &vec![0; MAX_BODY_BYTES + 1], |_| [0; 64]),
        Err(TooLarge(MAX_BODY_BYTES + 1))
    );
    assert_eq!(
        sign_message(&header, &vec![0; MAX_BODY_BYTES], |_| [0; 64]).unwrap().len(),
        MAX_ENVELOPE_BYTES
    );
}

proptest! {
    #[test]
    fn invariant_17_a_flipped_bit_anywhere_gets_a_message_refused(body: Vec<u8>, at: prop::sample::Index, bit in 0u8..8) {
        let group = group(3, 2, None);
        let mut envelope = sign_as(&header(&group, MessageKind::Status), &body);
        let at = at.index(envelope.len());
        envelope[at] ^= 1 << bit;
        prop_assert!(open(&group, &envelope).is_err());
    }

    #[test]
    fn invariant_16_arbitrary_bytes_never_open_and_never_panic(bytes: Vec<u8>) {
        prop_assert!(open(&group(3, 2, None), &bytes).is_err());
    }

    /// Random bytes are hardly ever a body, so this changes some bytes of the body that has only zeros.
    #[test]
    fn invariant_16_a_body_that_reads_writes_the_same_bytes(
        kind in prop::sample::select(MessageKind::ALL.to_vec()),
        changes in prop::collection::vec((any::<prop::sample::Index>(), prop_oneof![Just(1), any::<u8>()]), 0..4),
    ) {
        let mut bytes = vec![0; 400];
        let shortest = (1..bytes.len()).find(|length| Message::decode(kind, &bytes[..*length]).is_some());
        prop_assert!(shortest.is_some(), "no body of {:?} has only zeros", kind);
        for (at, byte) in changes {
            bytes[at.index(shortest.unwrap())] = byte;
        }
        for body in (0..bytes.len()).map(|length| &bytes[..length]) {
            if let Some(message) = Message::decode(kind, body) {
                prop_assert_eq!(message.kind(), kind);
                prop_assert_eq!(message.encode(), body);
            }
        }
    }

    #[test]
    fn invariant_16_a_digest_reads_back_and_a_cut_one_does_not(view: u64, seed: [u8; 32], answer: bool, cut in 1usize..20) {
        let known = KnownProposal { proposal: igra_tx::ProposalId::from_bytes(seed), body: answer, approvals: 5, partials: 1 };
        let entry = Entry { event: igra_tx::EventKey::from_bytes(seed), proposals: vec![known] };
        let (from, to) = (entry.event, entry.event);
        let message = Message::Digest(Digest { view, from, to, entries: vec![entry], answer });
        let bytes = message.encode();
        prop_assert_eq!(Message::decode(MessageKind::Digest, &bytes), Some(message));
        prop_assert_eq!(Message::decode(MessageKind::Digest, &bytes[..bytes.len() - cut]), None);
    }
}

#[test]
fn a_whole_message_claims_its_sender_and_kind_and_a_part_of_one_claims_nothing() {
    let group = group(3, 2, None);
    let envelope = sign_as(&header(&group, MessageKind::Status), b"body");

    assert_eq!(claimed(&envelope), Some((MemberIndex(1), MessageKind::Status)));
    assert!((0..envelope.len()).all(|length| claimed(&envelope[..length]).is_none()));
}
