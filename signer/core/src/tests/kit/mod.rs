//! Groups, events and signers for tests. The keys are real; there is no disk, network or Kaspa node.

mod disk;
mod trio;

use std::{collections::BTreeMap, sync::Arc};

use disk::Disk;
use ed25519_dalek::{Signer as _, SigningKey};
use igra_group::{
    Depths, Digest, Group, Member, MemberIndex, MemberKey, Network, Predecessor, SignatureScheme, Sompi,
    TransportId, Wallet,
};
use igra_tx::{
    Coin, EventKey, FeeLimits, FeeRate, Outpoint, Partial, PayloadHash, Payment, Proposal, Script, Signature,
    TransactionId,
};
use secp256k1::{Keypair, Message as Digest32, SECP256K1, SecretKey};

use crate::{
    AcceptedBlock, AcceptedTransaction, BlockId, ChainUpdate, Coordinator, Effect, Evidence, EvidenceFault,
    Ignored, Input, MessageKind, Millis, Now, Policy, Records, Row, SourceName, SourceRules, Step,
    StoreWarnings, Timing, To, UnixSeconds, VerifiedEvent, WalletUpdate,
    messages::{self, EndedEvent, Header, Hello, Message, Standing},
};

pub(crate) use trio::{HOP_MS, Trio};

pub(crate) const DEPTHS: Depths = Depths { coin: 2, deposit: 5, settled: 10, final_: 30 };
pub(crate) const TIMING: Timing = Timing {
    view_timeout: Millis(1_000),
    view_timeout_cap: Millis(8_000),
    rank_delay: Millis(200),
    catch_up: Millis(60_000),
};
const START: Now = Now { monotonic: Millis(10_000), utc: UnixSeconds(1_000_000) };

fn signing_key(secret: u8) -> Keypair {
    Keypair::from_secret_key(SECP256K1, &SecretKey::from_slice(&[secret + 1; 32]).unwrap())
}

fn transport_key(secret: u8) -> SigningKey {
    SigningKey::from_bytes(&[secret + 101; 32])
}

/// The secrets of the members, in script order.
fn in_script_order(members: u8) -> Vec<u8> {
    let mut order: Vec<u8> = (0..members).collect();
    order.sort_by_key(|secret| signing_key(*secret).x_only_public_key().0.serialize());
    order
}

pub(crate) fn group(members: u8, needed: u8, quorum: Option<u8>) -> Group {
    let member = |secret: u8| Member {
        name: format!("signer-{secret}"),
        key: MemberKey::from_bytes(
            SignatureScheme::Schnorr,
            signing_key(secret).x_only_public_key().0.serialize().to_vec(),
        )
        .unwrap(),
        transport: TransportId(Digest(transport_key(secret).verifying_key().to_bytes())),
    };
    let members = (0..members).map(member).collect();
    Group::new(
        Network::Simnet,
        SignatureScheme::Schnorr,
        needed,
        quorum,
        members,
        DEPTHS,
        Group::DEFAULT_DUST,
    )
    .unwrap()
}

/// A 2-of-3 wallet with other keys, whose coins move to the group.
pub(crate) fn predecessor() -> Predecessor {
    let key = |secret: u8| {
        let bytes = signing_key(secret).x_only_public_key().0.serialize().to_vec();
        MemberKey::from_bytes(SignatureScheme::Schnorr, bytes).unwrap()
    };
    let keys = (50..53).map(key).collect();
    let wallet = Wallet::new(Network::Simnet, SignatureScheme::Schnorr, 2, keys).unwrap();
    Predecessor { wallet, dust: Group::DEFAULT_DUST }
}

/// The wallet key's signature of a member of a group of this size.
pub(crate) fn wallet_signature(members: u8, member: u8, hash: &igra_tx::SigHash) -> igra_tx::Signature {
    let key = signing_key(in_script_order(members)[usize::from(member)]);
    igra_tx::Signature(SECP256K1.sign_schnorr_no_aux_rand(&Digest32::from_digest(hash.0), &key).serialize())
}

/// The transport signature of a member of a group of three.
pub(crate) fn transport(member: MemberIndex, bytes: &[u8]) -> [u8; 64] {
    transport_of(3, member, bytes)
}

/// The transport signature of a member of a group of this size.
fn transport_of(members: u8, member: MemberIndex, bytes: &[u8]) -> [u8; 64] {
    let secret = in_script_order(members).get(usize::from(member.0)).copied().unwrap_or(77);
    transport_key(secret).sign(bytes).to_bytes()
}

pub(crate) fn sign_as(header: &Header, body: &[u8]) -> Vec<u8> {
    messages::sign_message(header, body, |bytes| transport(header.member, bytes)).unwrap()
}

pub(crate) fn recipient(index: u8) -> Script {
    let mut bytes = vec![0x20];
    bytes.extend([index; 32]);
    bytes.push(0xac);
    Script { version: 0, bytes }
}

/// An event of 5 KAS.
pub(crate) fn event(id: u64) -> VerifiedEvent {
    event_of(id, 500_000_000)
}

pub(crate) fn event_of(id: u64, sompi: u64) -> VerifiedEvent {
    let (recipient, amount) = (recipient(1), Sompi(sompi));
    let payload = PayloadHash::derive(&recipient, amount, &[]);
    let event = EventKey::derive(Network::Simnet, "test", "", &id.to_le_bytes());
    VerifiedEvent {
        payment: Payment { event, payload, recipient, amount },
        source: SourceName("test".to_owned()),
        deadline: None,
        memo: String::new(),
        evidence: Evidence { source: SourceName("test".to_owned()), bytes: id.to_le_bytes().to_vec() },
    }
}

pub(crate) fn policy() -> Policy {
    Policy {
        amount_min: Sompi::ZERO,
        amount_max: None,
        volumes: Vec::new(),
        allow: [recipient(1)].into(),
        sources: [(
            SourceName("test".to_owned()),
            SourceRules { deadline_seconds: 1_000, most_waiting: 10_000 },
        )]
        .into(),
        internal: Default::default(),
        fee: FeeLimits { max_sompi_per_gram: 10_000, max: Sompi(1_000_000_000) },
        batch: crate::BatchRules::default(),
        replace_after: Millis(10_000),
        ..Policy::default()
    }
}

/// One of the group's coins, deep enough to be spent from the start.
pub(crate) fn coin(group: &Group, number: u8, kas: u64) -> Coin {
    let outpoint = Outpoint { transaction: TransactionId::from_bytes([number; 32]), index: 0 };
    let (amount, script) = (Sompi(kas * 100_000_000), Script::of_wallet(group.wallet()));
    Coin { outpoint, amount, script, daa_score: 1, coinbase: false }
}

/// One member of a group of three, with its coordinator. It also creates the messages of the other two.
pub(crate) struct Signer {
    pub group: Group,
    pub me: MemberIndex,
    pub coordinator: Coordinator,
    pub now: Now,
    /// The rows that the signer wrote. A test may change them before a restart.
    pub rows: crate::Rows,
    disk: Arc<Disk>,
    sequences: u64,
}

impl Signer {
    /// The member of this index, with a synced node that shows three coins.
    pub(crate) fn new(me: u8, quorum: u8) -> Self {
        Self::with_policy(me, quorum, policy())
    }

    pub(crate) fn with_policy(me: u8, quorum: u8, policy: Policy) -> Self {
        Self::of(group(3, 2, Some(quorum)), me, policy)
    }

    pub(crate) fn of(group: Group, me: u8, policy: Policy) -> Self {
        let (me, disk) = (MemberIndex(me), Arc::new(Disk::default()));
        let records = Records { journal: Some(disk.clone()), ..Records::default() };
        let (coordinator, step) =
            Coordinator::restore(group.clone(), me, policy, TIMING, records, StoreWarnings::default(), START);
        let rows = crate::Rows::new();
        let mut signer = Self { group, me, coordinator, now: START, rows, disk, sequences: 0 };
        signer.write(&step.writes);
        // The wallet is empty at first, so that the new database causes no quarantine. The peers send their handshakes.
        signer.take(Input::Chain(tip_at(0)));
        signer.wallet(Vec::new());
        signer.greeted();
        let coins = [10, 20, 30].map(|kas| coin(&signer.group, kas as u8, kas));
        signer.wallet(coins.to_vec());
        signer
    }

    pub(crate) fn wallet(&mut self, coins: Vec<Coin>) -> Step {
        self.wallet_at(100, coins)
    }

    /// The node shows these coins at this DAA score.
    pub(crate) fn wallet_at(&mut self, virtual_daa: u64, coins: Vec<Coin>) -> Step {
        let update = WalletUpdate {
            virtual_daa,
            coins,
            predecessor: Vec::new(),
            fee_rate: FeeRate::new(100),
            synced: true,
        };
        self.take(Input::Wallet(update))
    }

    pub(crate) fn take(&mut self, input: Input) -> Step {
        let step = self.coordinator.handle(self.now, input);
        self.write(&step.writes);
        step
    }

    /// An admin command that clears the halt, with the halt's present text.
    pub(crate) fn clears_halt(&self, reason: &str) -> Input {
        let read = self.coordinator.readiness.halt.as_ref().map(|halt| halt.text.clone());
        Input::ClearHalt { reason: reason.to_owned(), read }
    }

    /// Handles an input, then performs the step's `Verify` and `Sign` effects, as the signer process does.
    pub(crate) fn take_and_sign(&mut self, input: Input) -> Step {
        let mut step = self.take(input);
        self.prove_again(&mut step);
        while let Some(at) = step.effects.iter().position(|effect| matches!(effect, Effect::Sign { .. })) {
            let Effect::Sign { proposal } = step.effects.remove(at) else {
                unreachable!("it was just found")
            };
            let next = self.take(Input::Signed(partial(&self.group, self.me, &proposal)));
            step.writes.extend(next.writes);
            step.effects.extend(next.effects);
            step.alarms.extend(next.alarms);
            step.ignored = step.ignored.or(next.ignored);
        }
        step
    }

    /// If the step asks the verifier about a known event, the verifier gives the same answer as last time.
    pub(crate) fn prove_again(&mut self, step: &mut Step) {
        let (mut at, mut index) = (0, None);
        while let Some(effect) = step.effects.get(at) {
            at += 1;
            let Effect::Verify { from, evidence } = effect else { continue };
            if *from != self.me {
                continue;
            }
            let sessions = &self.coordinator.events.sessions;
            let index: &BTreeMap<_, _> = index.get_or_insert_with(|| {
                let all = sessions.iter().map(|(key, session)| (session.event.evidence.clone(), *key));
                Vec::from_iter(all).into_iter().rev().collect()
            });
            let Some(session) = index.get(evidence).and_then(|key| sessions.get(key)) else { continue };
            let (from, event) = (self.me, session.event.clone());
            let next = self.take(match session.objection.unproven.clone() {
                None => Input::Verified { from, event },
                Some(code) => {
                    let fault = EvidenceFault::RefusedByPolicy;
                    Input::VerifyFailed { from, evidence: event.evidence, code, fault }
                }
            });
            step.writes.extend(next.writes);
            step.effects.extend(next.effects);
            step.alarms.extend(next.alarms);
        }
    }

    pub(crate) fn after(&mut self, ms: u64) -> Step {
        self.now.monotonic.0 += ms;
        self.take_and_sign(Input::Tick)
    }

    /// Handles another member's message, and performs the resulting `Sign` effects.
    pub(crate) fn hear(&mut self, from: u8, message: &Message) -> Step {
        let envelope = self.envelope(from, message);
        self.take_and_sign(Input::Received(envelope))
    }

    /// Handles another member's message, and leaves the resulting `Sign` effects pending.
    pub(crate) fn hear_unsigned(&mut self, from: u8, message: &Message) -> Step {
        let envelope = self.envelope(from, message);
        self.take(Input::Received(envelope))
    }

    pub(crate) fn envelope(&mut self, from: u8, message: &Message) -> Vec<u8> {
        self.envelope_in(1, from, message)
    }

    /// A message of a member in one of its epochs, with its signature.
    pub(crate) fn envelope_in(&mut self, epoch: u64, from: u8, message: &Message) -> Vec<u8> {
        self.sequences += 1;
        let header = Header {
            network: self.group.network(),
            group: self.group.id(),
            member: MemberIndex(from),
            epoch,
            sequence: self.sequences,
            kind: message.kind(),
        };
        let members = self.group.threshold().members();
        messages::sign_message(&header, &message.encode(), |bytes| {
            transport_of(members, header.member, bytes)
        })
        .unwrap()
    }

    /// The two other members send their handshakes, as they do once they have noticed this start.
    pub(crate) fn greeted(&mut self) -> Step {
        let mut step = Step::default();
        let me = self.me.0;
        for other in (0..3).filter(|other| *other != me) {
            let hello = self.hello();
            let next = self.hear_unsigned(other, &Message::Hello(hello));
            step.effects.extend(next.effects);
        }
        step
    }

    /// The handshake of a member that has received all messages of this signer.
    pub(crate) fn hello(&self) -> Hello {
        let heard = self.group.indices().map(|_| self.coordinator.out.last_sent()).collect();
        Hello {
            promise: 0,
            seen: self.group.indices().map(|_| 0).collect(),
            view: 0,
            config: self.group.config_digest(),
            policy: policy().digest(),
            software: String::new(),
            tag: None,
            standing: Standing { heard, answer: true },
        }
    }

    /// An administrator confirms that the database has lost no cancel, veto, freeze or timelock.
    pub(crate) fn confirm_records(&mut self) -> Step {
        self.take(Input::ConfirmRecords { reason: "anna: nothing was forbidden".to_owned() })
    }

    /// Declares the history of a gap complete, and ends the quarantine that follows.
    pub(crate) fn complete_history(&mut self, through: u64) {
        self.take(Input::HistoryKnown { through, reason: "anna: all were down".to_owned() });
        let release = Input::ReleaseQuarantine { reason: "anna: the PVC is unchanged".to_owned() };
        assert_eq!(self.take(release).ignored(), None);
    }

    /// How many rows of spent payments the signer has read since its start.
    pub(crate) fn scanned_payments(&self) -> usize {
        self.disk.scanned_payments()
    }

    /// Restarts from the written rows. Then the others say hello.
    pub(crate) fn restart(&mut self) -> Step {
        let mut step = self.restart_alone(StoreWarnings::default());
        step.effects.extend(self.greeted().effects);
        step
    }

    /// The same as `restart`, and then the Kaspa node shows the same wallet as before.
    pub(crate) fn restart_and_sync(&mut self) -> Step {
        let before = self.coordinator.chain.view.clone();
        let mut step = self.restart();
        step.effects.extend(self.wallet_at(before.virtual_daa, before.coins.into_values().collect()).effects);
        step
    }

    /// Restarts from the written rows. No other member says hello.
    pub(crate) fn restart_alone(&mut self, warnings: StoreWarnings) -> Step {
        let mut step = self.restart_unproven(warnings);
        self.prove_again(&mut step);
        step
    }

    /// Restarts from the written rows. No other member says hello, and the verifier does not answer.
    pub(crate) fn restart_unproven(&mut self, warnings: StoreWarnings) -> Step {
        self.restart_under(policy(), warnings)
    }

    /// The same as `restart_unproven`, with a policy that the signer finds at its start.
    pub(crate) fn restart_under(&mut self, policy: Policy, warnings: StoreWarnings) -> Step {
        self.disk = Arc::new(Disk::of(self.rows.clone()));
        let records = Records::load(self.disk.clone()).unwrap();
        let (coordinator, step) =
            Coordinator::restore(self.group.clone(), self.me, policy, TIMING, records, warnings, self.now);
        self.coordinator = coordinator;
        self.write(&step.writes);
        step
    }

    /// A block accepts the transactions of these proposals, and the chain has reached `tip`.
    pub(crate) fn accept(&mut self, block: u8, daa_score: u64, tip: u64, proposals: &[&Proposal]) -> Step {
        let accepted = |proposal: &&Proposal| AcceptedTransaction {
            id: proposal.transaction_id(),
            spends: proposal.outpoints().into_iter().collect(),
            pays: self.group_outputs(proposal),
            outputs: proposal.outputs.clone(),
            payload: proposal.payload.clone(),
            by_group: true,
            by_predecessor: false,
            signers: Vec::new(),
            body: Vec::new(),
        };
        let transactions: Vec<_> = proposals.iter().map(accepted).collect();
        let block = AcceptedBlock { block: BlockId::from_bytes([block; 32]), daa_score, transactions };
        self.take(Input::Chain(ChainUpdate { added: vec![block], ..tip_at(tip) }))
    }

    /// The coins of the group that a transaction makes.
    pub(crate) fn made_by(&self, proposal: &Proposal, daa_score: u64) -> Vec<Coin> {
        let (transaction, script) = (proposal.transaction_id(), Script::of_wallet(self.group.wallet()));
        let coin = |(index, amount)| Coin {
            outpoint: Outpoint { transaction, index },
            amount,
            script: script.clone(),
            daa_score,
            coinbase: false,
        };
        self.group_outputs(proposal).into_iter().map(coin).collect()
    }

    fn group_outputs(&self, proposal: &Proposal) -> Vec<(u32, Sompi)> {
        let home = Script::of_wallet(self.group.wallet());
        let outputs = proposal.outputs.iter().zip(0..).filter(|(output, _)| output.script == home);
        outputs.map(|(output, index)| (index, output.amount)).collect()
    }

    pub(crate) fn reorganise(&mut self, block: u8, tip: u64) -> Step {
        self.take(Input::Chain(ChainUpdate {
            removed: vec![BlockId::from_bytes([block; 32])],
            ..tip_at(tip)
        }))
    }

    fn write(&mut self, rows: &[Row]) {
        self.disk.write(rows);
        disk::apply(rows, &mut self.rows);
        self.coordinator.committed();
    }
}

pub(crate) fn tip_at(virtual_daa: u64) -> ChainUpdate {
    let cursor = BlockId::from_bytes([0xee; 32]);
    ChainUpdate {
        removed: Vec::new(),
        added: Vec::new(),
        cursor,
        cursor_daa: virtual_daa,
        virtual_daa,
        restarted: false,
        gapless: true,
        since_birthday: true,
    }
}

/// An administrator imports a page of requests that were paid or voided elsewhere.
pub(crate) fn ended_there(ended: Vec<EndedEvent>) -> Input {
    Input::PastEvents {
        events: ended.into_iter().map(Into::into).collect(),
        reason: "anna: from alpha's signer".to_owned(),
    }
}

/// A valid partial signature of any member.
pub(crate) fn partial(group: &Group, member: MemberIndex, proposal: &Proposal) -> Partial {
    let key = signing_key(in_script_order(group.threshold().members())[usize::from(member.0)]);
    let sign = |hash: &igra_tx::SigHash| {
        Signature(SECP256K1.sign_schnorr_no_aux_rand(&Digest32::from_digest(hash.0), &key).serialize())
    };
    igra_tx::sign(group, proposal, member, sign).unwrap()
}

/// The parts of a step that tests look at.
impl Step {
    pub(crate) fn sent(&self) -> Vec<(To, Message)> {
        let sent = self.effects.iter().filter_map(|effect| match effect {
            Effect::Send { to, kind, body, .. } => Some((*to, Message::decode(*kind, body)?)),
            Effect::Relay { .. }
            | Effect::Verify { .. }
            | Effect::Sign { .. }
            | Effect::Submit { .. }
            | Effect::SubmitRaw { .. }
            | Effect::Draw
            | Effect::Note(_) => None,
        });
        sent.collect()
    }

    pub(crate) fn sent_kinds(&self) -> Vec<MessageKind> {
        self.sent().iter().map(|(_, message)| message.kind()).collect()
    }

    pub(crate) fn proposals(&self) -> Vec<Proposal> {
        let sent = self.sent().into_iter();
        let proposals = sent.filter_map(|(_, message)| match message {
            Message::Propose(propose) => Proposal::decode(&propose.proposal).ok(),
            _ => None,
        });
        proposals.collect()
    }

    pub(crate) fn refusals(&self) -> Vec<crate::RefusalCode> {
        let sent = self.sent().into_iter();
        let codes = sent.filter_map(|(_, message)| match message {
            Message::Refuse(refuse) => Some(refuse.code),
            _ => None,
        });
        codes.collect()
    }

    pub(crate) fn submitted(&self) -> Vec<TransactionId> {
        let ids = self.effects.iter().filter_map(|effect| match effect {
            Effect::Submit { transaction, .. } => Some(transaction.id()),
            _ => None,
        });
        ids.collect()
    }

    pub(crate) fn ignored(&self) -> Option<Ignored> {
        self.ignored.clone()
    }
}

/// A node's view at this DAA score, if the group has these UTXOs and none of them is its own change.
pub(crate) fn view_of(virtual_daa: u64, coins: impl IntoIterator<Item = Coin>) -> igra_tx::ChainView {
    let coins = coins.into_iter().map(|coin| (coin.outpoint, coin)).collect();
    igra_tx::ChainView { virtual_daa, coins, own: Default::default(), fee_rate: FeeRate::new(100) }
}

/// The proposal that any member drafts for these payments from these coins.
pub(crate) fn draft(
    group: &Group,
    view: &igra_tx::ChainView,
    payments: &[igra_tx::Payment],
) -> Result<Proposal, igra_tx::DraftError> {
    let (tags, avoid) = (Default::default(), Default::default());
    let purpose = igra_tx::Purpose::Pay(payments);
    let order =
        igra_tx::Draft { purpose, tags: &tags, limits: &policy().fee, avoid: &avoid, must_share: &[] };
    igra_tx::draft(group, view, &order)
}
