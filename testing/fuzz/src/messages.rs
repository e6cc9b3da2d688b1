//! Fuzz checks for the decoders of messages: envelopes and bodies.

use igra_core::messages::{self, Header, Message, MessageKind, Opened};
use igra_group::{Group, MemberIndex};

use super::{bounds::reads_back, keys};

const SIGNATURE_BYTES: usize = 64;

/// The bytes are a message from the network.
pub fn envelope(bytes: &[u8]) {
    let group = keys::group(2);
    let signature =
        || bytes[bytes.len() - SIGNATURE_BYTES..].try_into().expect("a message that opens has a signature");
    reads_back(
        bytes,
        |bytes| messages::open(&group, bytes).ok(),
        |Opened { header, body }| {
            messages::sign_message(header, body, |_| signature())
                .expect("a message that opened is within bounds")
        },
    );
}

/// The bytes are a message without its signature. Each member signs them in turn, so that decoding gets past the
/// signature.
pub fn signed_again(bytes: &[u8]) {
    let group = keys::group(2);
    for member in group.indices() {
        let signed = [&sign_tag(&group), bytes].concat();
        let signature = keys::transport(&group, member, &signed);
        let bytes = [bytes, &signature].concat();
        envelope(&bytes);
        if let Ok(Opened { header, body }) = messages::open(&group, &bytes) {
            assert_eq!(header.member, member, "one member speaks for another");
            body_of(header.kind, &body);
        }
    }
}

/// The tag that stands before the bytes of a message when they are signed.
fn sign_tag(group: &Group) -> Vec<u8> {
    let header = Header {
        network: group.network(),
        group: group.id(),
        member: MemberIndex(0),
        epoch: 0,
        sequence: 0,
        kind: MessageKind::Status,
    };
    let mut signed = Vec::new();
    let envelope = messages::sign_message(&header, &[], |bytes| {
        signed = bytes.to_vec();
        [0; SIGNATURE_BYTES]
    });
    let message = envelope.expect("an empty body fits").len() - SIGNATURE_BYTES;
    signed.truncate(signed.len() - message);
    signed
}

/// The first byte is the kind of a message, the rest is its body.
pub fn body(bytes: &[u8]) {
    let Some((kind, body)) = bytes.split_first() else { return };
    let kind = MessageKind::ALL[usize::from(*kind) % MessageKind::ALL.len()];
    body_of(kind, body);
}

fn body_of(kind: MessageKind, body: &[u8]) {
    reads_back(
        body,
        |body| Message::decode(kind, body),
        |message| {
            assert_eq!(message.kind(), kind);
            message.encode()
        },
    );
}
