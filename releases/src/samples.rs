//! One message of each kind, with a different value in each field. A sample never changes, because releases have
//! written it. A new kind or code gets a new sample.

use ed25519_dalek::{Signer, SigningKey};
use igra_core::{
    Evidence, PolicyDigest, RefusalCode, Ruling, Says, SourceName, Stop, StopKind, UnixSeconds, messages::*,
};
use igra_group::{
    ConfigDigest, Depths, Group, Member, MemberIndex, MemberKey, Network, SignatureScheme, Sompi, TransportId,
};
use igra_tx::{
    Coin, EventKey, Outpoint, Output, PayloadHash, Proposal, ProposalId, ProposalKind, Script, Signature,
    TransactionId,
};

const PUBLIC_KEYS: [&str; 2] = [
    "79be667ef9dcbbac55a06295ce870b07029bfcdb2dce28d959f2815b16f81798",
    "c6047f9441ed7d6d3045406e95c07cd85c778e4b8cef3ca7abac09b95c709ee5",
];
const EVENT: EventKey = EventKey::from_bytes([0xe1; 32]);
const LAST_EVENT: EventKey = EventKey::from_bytes([0xe2; 32]);
const PROPOSAL: ProposalId = ProposalId::from_bytes([0xa1; 32]);
const TRANSACTION: TransactionId = TransactionId::from_bytes([0xb1; 32]);
const CONFIG: ConfigDigest = ConfigDigest::from_bytes([0xc1; 32]);
const ASKED_STOPS: ([u8; 32], Option<[u8; 32]>) = ([0xd6; 32], Some([0xd7; 32]));
const COIN: Outpoint = Outpoint { transaction: TransactionId::from_bytes([0xb2; 32]), index: 3 };

pub fn group() -> Group {
    let member = |at: u8| Member {
        name: format!("member{at}"),
        key: MemberKey::from_hex(SignatureScheme::Schnorr, PUBLIC_KEYS[usize::from(at)]).unwrap(),
        transport: TransportId(igra_group::Digest(transport_key(at).verifying_key().to_bytes())),
    };
    let (members, dust) = (vec![member(0), member(1)], Sompi(2_000_000));
    Group::new(Network::Simnet, SignatureScheme::Schnorr, 2, None, members, Depths::default(), dust).unwrap()
}

/// The message as the second member sends it.
pub fn envelope(message: &Message) -> Vec<u8> {
    let (network, group, kind) = (Network::Simnet, group().id(), message.kind());
    let header = Header { network, group, member: MemberIndex(1), epoch: 3, sequence: 7, kind };
    sign_message(&header, &message.encode(), |bytes| transport_key(1).sign(bytes).to_bytes()).unwrap()
}

/// Each message with its name.
pub fn all() -> Vec<(String, Message)> {
    let named = |message: Message| (message.kind().as_str().to_owned(), message);
    let mut all: Vec<_> = kinds().into_iter().map(named).collect();
    all.extend(later_kinds().into_iter().map(named));
    all.extend(refusals());
    all.extend(proposals());
    all
}

fn transport_key(member: u8) -> SigningKey {
    SigningKey::from_bytes(&[member + 1; 32])
}

fn kinds() -> Vec<Message> {
    let asked = AskHistory { from: 100, to: 200, after: Some(EVENT) };
    let known = KnownProposal { proposal: PROPOSAL, body: true, approvals: 3, partials: 2 };
    vec![
        Message::Hello(Hello {
            promise: 11,
            seen: vec![12, 13],
            view: 14,
            config: CONFIG,
            policy: PolicyDigest::from_bytes([0xc2; 32]),
            software: "0.1.0".to_owned(),
            tag: Some([0xc3; 32]),
            standing: Standing { heard: vec![Heard { epoch: 15, sequence: 16 }], answer: true },
        }),
        Message::Status(Status { view: 21 }),
        Message::Announce(Announce {
            event: EVENT,
            evidence: Evidence { source: SourceName("desk".to_owned()), bytes: vec![1, 2, 3] },
        }),
        Message::Propose(Propose { view: 31, proposal: proposal(ProposalKind::Pay) }),
        Message::Approve(Approve {
            proposal: PROPOSAL,
            events: vec![EVENT, LAST_EVENT],
            config: CONFIG,
            promise: 41,
            view: 42,
            signatures: Some(vec![Signature([0xd1; 64])]),
        }),
        Message::Refuse(Refuse {
            proposal: PROPOSAL,
            view: 51,
            code: RefusalCode::Spent,
            detail: "a coin is spent".to_owned(),
            outpoints: vec![COIN],
            events: vec![EVENT],
        }),
        Message::Certificate(Certificate { proposal: PROPOSAL, approvals: vec![vec![4, 5], vec![6]] }),
        Message::Partial(PartialMessage { proposal: PROPOSAL, signatures: vec![Signature([0xd2; 64])] }),
        Message::Final(FinalClaim {
            event: EVENT,
            transaction: TRANSACTION,
            ended: Some(Ended { kind: Some(ProposalKind::Void), daa_score: 61, spends: vec![COIN] }),
        }),
        Message::Hint(Hint { transaction: TRANSACTION }),
        Message::Digest(Digest {
            view: 71,
            from: EVENT,
            to: LAST_EVENT,
            entries: vec![Entry { event: EVENT, proposals: vec![known] }],
            answer: true,
        }),
        Message::Body(Body { proposal: proposal(ProposalKind::Pay) }),
        Message::AskHistory(asked),
        Message::History(History {
            asked,
            upto: Some(LAST_EVENT),
            moved: true,
            ended: vec![EndedEvent {
                event: LAST_EVENT,
                transaction: TRANSACTION,
                kind: ProposalKind::Pay,
                daa_score: 150,
            }],
        }),
    ]
}

/// Kinds that the first release lacks.
fn later_kinds() -> Vec<Message> {
    let announce = |byte: u8| Announce {
        event: EVENT,
        evidence: Evidence { source: SourceName("desk".to_owned()), bytes: vec![byte; 3] },
    };
    let ruling = |says| Ruling { public_key: PUBLIC_KEYS[0].to_owned(), says, signature: [0xd5; 64] };
    let yes = Says::Yes { event: EVENT, payload: PayloadHash::from_bytes([0xc5; 32]) };
    let stop = Says::Stop { time: UnixSeconds(102), reason: "fraud".to_owned(), event: Some(LAST_EVENT) };
    vec![
        Message::Health(Health { node_synced: true, virtual_daa: 81, halted: false }),
        Message::Audit(igra_core::AuditHead {
            number: 91,
            hash: igra_core::AuditHash::from_bytes([0xc4; 32]),
        }),
        Message::Ability(Ability { obstacle: 4 }),
        Message::Lapsed(announce(0xd1)),
        Message::FormerSources(vec![SourceName("till".to_owned())]),
        Message::Reopen(announce(0xd2)),
        Message::FirstPaid(101),
        Message::Announces(vec![announce(0xd3), announce(0xd4)]),
        Message::Rulings(RulingsMessage {
            rulings: vec![ruling(yes), ruling(stop.clone())],
            vouches: true,
            time: UnixSeconds(103),
        }),
        Message::Stops(from_fields((
            Some(ASKED_STOPS),
            vec![
                NamedStop::Cancel { event: EVENT, by: "anna: twice".to_owned() },
                NamedStop::Guardian { ruling: ruling(stop), by: "cy".to_owned() },
            ],
        ))),
        Message::AskStops(from_fields(ASKED_STOPS)),
        Message::Withheld(Body { proposal: proposal(ProposalKind::Pay) }),
        Message::PaidHistory(from_fields((
            History {
                asked: AskHistory { from: 104, to: 105, after: None },
                upto: None,
                moved: false,
                ended: Vec::new(),
            },
            vec![(EVENT, Sompi(106), Script::of_wallet(group().wallet()), "desk")],
        ))),
        Message::Mark([0xd8; 32]),
        Message::AskRequestStops(from_fields(ASKED_STOPS)),
        Message::RequestStops(from_fields((
            ASKED_STOPS,
            vec![(EVENT, vec![Stop::of_command(StopKind::Cancel, "anna: twice", UnixSeconds(107))])],
        ))),
        Message::MarkedHistory(from_fields((
            History {
                asked: AskHistory { from: 108, to: 109, after: None },
                upto: None,
                moved: false,
                ended: Vec::new(),
            },
            vec![(EVENT, Sompi(110), Script::of_wallet(group().wallet()), "desk")],
            111_u64,
        ))),
        Message::AskPolicy([0xd9; 32]),
        Message::Endorsement(from_fields(([0xda_u8; 32], [0xdb_u8; 64]))),
    ]
}

/// A body that only the core can construct.
fn from_fields<T: borsh::BorshDeserialize>(fields: impl borsh::BorshSerialize) -> T {
    borsh::from_slice(&borsh::to_vec(&fields).unwrap()).unwrap()
}

/// A code is sent as its position among the codes.
fn refusals() -> impl Iterator<Item = (String, Message)> {
    use RefusalCode::*;
    let codes = [
        UnknownEvent,
        Final,
        Accepted,
        Expired,
        Policy,
        Held,
        Check,
        Spent,
        Anchor,
        SameTransaction,
        NodeNotSynced,
        Stopped,
        NoVoidReason,
        Starting,
        Quarantined,
        Tags,
        Moved,
        Reserved,
        Predecessor,
    ];
    codes.into_iter().map(|code| {
        let (detail, outpoints, events) = Default::default();
        let refuse = Refuse { proposal: PROPOSAL, view: 51, code, detail, outpoints, events };
        (format!("refuse/{code:?}"), Message::Refuse(refuse))
    })
}

fn proposals() -> impl Iterator<Item = (String, Message)> {
    use ProposalKind::*;
    let body = |kind| (format!("body/{kind:?}"), Message::Body(Body { proposal: proposal(kind) }));
    [Void, Consolidate, Sweep, Migrate].into_iter().map(body)
}

fn proposal(kind: ProposalKind) -> Vec<u8> {
    let group = group();
    let script = Script::of_wallet(group.wallet());
    let coin =
        Coin { outpoint: COIN, amount: Sompi(900), script: script.clone(), daa_score: 32, coinbase: true };
    let (inputs, outputs) = (vec![coin], vec![Output { script, amount: Sompi(800) }]);
    let proposal =
        Proposal { group: group.id(), kind, events: vec![EVENT], inputs, outputs, payload: vec![7] };
    borsh::to_vec(&proposal).unwrap()
}
