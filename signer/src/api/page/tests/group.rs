//! A group of three real coordinators whose messages arrive without delay, and a simulated Kaspa chain. The member that
//! serves the page has a real database and a ledger.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use igra_config::{ApiSource, PolicyFile, SourceRule};
use igra_core::{
    AcceptedBlock, AcceptedTransaction, BlockId, ChainUpdate, Coordinator, Effect, Explanation, Input,
    Millis, Now, Overview, Policy, Records, SessionView, SourceName, SourceRules, Step, StoreWarnings,
    SubmitOutcome, Timing, To, UnixSeconds, Volume, VolumeScope, VolumeWindow, WalletUpdate,
    messages::{Header, sign_message},
};
use igra_group::{Group, MemberIndex, Network, Sompi};
use igra_tx::{Coin, EventKey, FeeLimits, FeeRate, Outpoint, Proposal, Script, TransactionId};
use serde_json::json;

use super::disk::TestDisk;
use crate::{
    date::utc_now,
    events::Verifier,
    keys::{
        SigningKey, TransportKey,
        test_keys::{address, ed25519_key, group, schnorr_key},
    },
    ledger::StoredVia,
    runtime::handle::Reading,
};

const TIMING: Timing = Timing {
    view_timeout: Millis(5_000),
    view_timeout_cap: Millis(60_000),
    rank_delay: Millis(500),
    catch_up: Millis(5_000),
};
const BLOCKS_PER_SECOND: u64 = 10;
const DAY: VolumeWindow = VolumeWindow::Rolling { seconds: 86_400 };

/// The member that serves the page. It is the proposer of the first view.
pub(super) const ME: MemberIndex = MemberIndex(0);

pub(super) struct Trio {
    pub(super) group: Group,
    signers: BTreeMap<MemberIndex, TestSigner>,
    verifier: Verifier,
    now: Now,
    tip: u64,
    coins: BTreeMap<Outpoint, Coin>,
    mempool: BTreeMap<TransactionId, Proposal>,
    accepted: BTreeSet<TransactionId>,
    inbox: VecDeque<(MemberIndex, Input)>,
    away: BTreeSet<MemberIndex>,
    /// The members' messages are dropped, and they have not noticed that yet.
    pub(super) is_silent: bool,
    requests: u64,
    deposits: u8,
    pub(super) disk: TestDisk,
}

struct TestSigner {
    coordinator: Coordinator,
    signing: SigningKey,
    transport: TransportKey,
}

impl Trio {
    /// A group that was created some time ago and has no UTXO.
    pub(super) fn new(seconds_ago: u64) -> Self {
        let group = group();
        let now = Now { monotonic: Millis(1_000), utc: UnixSeconds(utc_now().0 - seconds_ago) };
        let source = |name: &str| SourceRule::new(name, ApiSource::open());
        let file =
            PolicyFile { sources: vec![source("invoices"), source("payroll")], ..PolicyFile::default() };
        let verifier = Verifier::new(&group, &file).unwrap();
        let mut trio = Self {
            signers: BTreeMap::new(),
            verifier,
            now,
            tip: 5_000_000,
            coins: BTreeMap::new(),
            mempool: BTreeMap::new(),
            accepted: BTreeSet::new(),
            inbox: VecDeque::new(),
            away: BTreeSet::new(),
            is_silent: false,
            requests: 0,
            deposits: 0,
            disk: TestDisk::new(&group, ME),
            group,
        };
        for member in Vec::from_iter(trio.group.indices()) {
            trio.start(member);
        }
        trio.meet();
        trio
    }

    /// The member that serves the page loses its memory, and starts again from its database.
    pub(super) fn restart(&mut self) {
        self.disk.reopen(&self.group);
        self.start(ME);
        self.meet();
    }

    fn meet(&mut self) {
        self.show_chain(None);
        self.show_wallet();
        for member in Vec::from_iter(self.group.indices()) {
            self.connect(member, true);
        }
        self.pass(1);
    }

    fn start(&mut self, member: MemberIndex) {
        let name = &self.group.member(member).unwrap().name;
        let byte =
            [(1, "alpha"), (2, "beta"), (3, "gamma")].into_iter().find(|(_, known)| known == name).unwrap().0;
        let records = if member == ME { self.disk.records() } else { Records::default() };
        let warnings = StoreWarnings::default();
        let (coordinator, step) =
            Coordinator::restore(self.group.clone(), member, policy(), TIMING, records, warnings, self.now);
        let signer = TestSigner { coordinator, signing: schnorr_key(byte), transport: ed25519_key(byte) };
        self.signers.insert(member, signer);
        self.perform(member, step);
    }

    pub(super) fn overview(&self) -> Overview {
        self.signers[&ME].coordinator.overview()
    }

    pub(super) fn explain(&self, event: &EventKey) -> Option<(SessionView, Explanation)> {
        let coordinator = &self.signers[&ME].coordinator;
        let view = coordinator.session(event)?;
        let explanation = coordinator.explanation(&view, self.now.utc);
        Some((view, explanation))
    }

    pub(super) fn reading(&self) -> Reading<'_> {
        let rule_names = ["a day", "a day's invoices"].map(str::to_owned).into();
        Reading { coordinator: &self.signers[&ME].coordinator, now: self.now, rule_names }
    }

    /// Pays the group, and adds blocks until it can spend the UTXO.
    pub(super) fn deposit(&mut self, kas: u64) -> TransactionId {
        self.deposit_via(kas, StoredVia::Direct)
    }

    pub(super) fn deposit_via(&mut self, kas: u64, via: StoredVia) -> TransactionId {
        (self.tip, self.deposits) = (self.tip + 1, self.deposits + 1);
        let (id, daa_score) = (TransactionId::from_bytes([self.deposits; 32]), self.tip);
        let script = Script::of_wallet(self.group.wallet());
        let amount = Sompi::from_kas(&kas.to_string()).unwrap();
        let outpoint = Outpoint { transaction: id, index: 0 };
        self.coins.insert(outpoint, Coin { outpoint, amount, script, daa_score, coinbase: false });
        self.disk.vias.insert(id, via);
        let transactions = vec![AcceptedTransaction {
            id,
            spends: Vec::new(),
            pays: vec![(0, amount)],
            outputs: Vec::new(),
            payload: Vec::new(),
            by_group: false,
            by_predecessor: false,
            signers: Vec::new(),
            body: Vec::new(),
        }];
        self.show_chain(Some(AcceptedBlock { block: block_at(daa_score), daa_score, transactions }));
        self.tip += 2_000;
        self.show_chain(None);
        self.show_wallet();
        self.run();
        id
    }

    /// A client asks this member's signer for a payment, in KAS. The policy allows the recipient if `place` is below 9.
    pub(super) fn ask(&mut self, source: &str, place: u8, kas: &str, memo: &str) {
        self.requests += 1;
        self.ask_with_id(&format!("request-{}", self.requests), source, place, kas, memo);
    }

    pub(super) fn ask_with_id(&mut self, id: &str, source: &str, place: u8, kas: &str, memo: &str) {
        let body = json!({
            "source": source, "id": id, "recipient": address(Network::Simnet, place),
            "amountSompi": Sompi::from_kas(kas).unwrap().0.to_string(), "memo": memo,
        });
        let event =
            igra_core::VerifiedEvent::from(self.verifier.verify_json(body.to_string().as_bytes()).unwrap());
        self.inbox.push_back((ME, Input::Event(event)));
        self.run();
    }

    /// Lets time pass. The chain grows, but no block takes transactions from the mempool.
    pub(super) fn pass(&mut self, seconds: u64) {
        self.now.utc.0 += seconds;
        self.now.monotonic.0 += seconds * 1_000;
        self.tip += seconds * BLOCKS_PER_SECOND;
        self.show_chain(None);
        self.show_wallet();
        self.tell_all(|| Input::TellHealth);
        self.tell_all(|| Input::Tick);
        self.run();
    }

    /// Adds a block with all transactions of the mempool.
    pub(super) fn mine(&mut self) {
        self.tip += 1;
        let proposals = std::mem::take(&mut self.mempool);
        let home = Script::of_wallet(self.group.wallet());
        let mut transactions = Vec::new();
        for (id, proposal) in proposals {
            self.accepted.insert(id);
            let own = proposal.outputs.iter().zip(0..).filter(|(output, _)| output.script == home);
            let pays: Vec<(u32, Sompi)> = own.map(|(output, index)| (index, output.amount)).collect();
            for outpoint in proposal.outpoints() {
                self.coins.remove(&outpoint);
            }
            for (index, amount) in &pays {
                let outpoint = Outpoint { transaction: id, index: *index };
                let coin = Coin {
                    outpoint,
                    amount: *amount,
                    script: home.clone(),
                    daa_score: self.tip,
                    coinbase: false,
                };
                self.coins.insert(outpoint, coin);
            }
            transactions.push(AcceptedTransaction {
                id,
                spends: proposal.outpoints().into_iter().collect(),
                pays,
                outputs: proposal.outputs.clone(),
                payload: proposal.payload.clone(),
                by_group: true,
                by_predecessor: false,
                signers: Vec::new(),
                body: Vec::new(),
            });
        }
        let (block, daa_score) = (block_at(self.tip), self.tip);
        self.show_chain(Some(AcceptedBlock { block, daa_score, transactions }));
        self.show_wallet();
        self.run();
    }

    /// Drops all further messages between this member and the others.
    pub(super) fn leave(&mut self, member: MemberIndex) {
        self.connect(member, false);
        self.away.insert(member);
        self.run();
    }

    pub(super) fn halt(&mut self, member: MemberIndex, reason: &str) {
        self.inbox.push_back((member, Input::Halt { reason: reason.to_owned() }));
        self.inbox.push_back((member, Input::TellHealth));
        self.run();
    }

    fn connect(&mut self, member: MemberIndex, up: bool) {
        let input = |other| if up { Input::PeerUp(other) } else { Input::PeerDown(other) };
        for other in self.group.indices().filter(|other| *other != member) {
            self.inbox.push_back((other, input(member)));
        }
    }

    fn show_chain(&mut self, block: Option<AcceptedBlock>) {
        let (cursor, tip) = (block_at(self.tip), self.tip);
        self.disk.note(cursor, tip, self.now.utc, block.as_ref());
        self.tell_all(|| {
            Input::Chain(ChainUpdate {
                removed: Vec::new(),
                added: block.iter().cloned().collect(),
                cursor,
                cursor_daa: tip,
                virtual_daa: tip,
                restarted: false,
                gapless: true,
                since_birthday: true,
            })
        });
    }

    fn show_wallet(&mut self) {
        // The chain is always read a little further than the UTXO set.
        let (virtual_daa, coins) = (self.tip - 1, self.coins.values().cloned().collect::<Vec<_>>());
        self.tell_all(|| {
            let (predecessor, fee_rate) = (Vec::new(), FeeRate::new(1));
            Input::Wallet(WalletUpdate {
                virtual_daa,
                coins: coins.clone(),
                predecessor,
                fee_rate,
                synced: true,
            })
        });
    }

    fn tell_all(&mut self, input: impl Fn() -> Input) {
        self.inbox.extend(self.group.indices().map(|member| (member, input())));
    }

    /// Runs until no member has anything left to do.
    fn run(&mut self) {
        loop {
            while let Some((member, input)) = self.inbox.pop_front() {
                let now = self.now;
                let step = self.signers.get_mut(&member).unwrap().coordinator.handle(now, input);
                self.perform(member, step);
            }
            let is_due = |signer: &TestSigner| {
                signer.coordinator.next_deadline().is_some_and(|at| at <= self.now.monotonic)
            };
            let due: Vec<_> =
                self.signers.iter().filter(|(_, signer)| is_due(signer)).map(|(member, _)| *member).collect();
            if due.is_empty() {
                self.disk.update_ledger(&self.signers[&ME].coordinator);
                return;
            }
            self.inbox.extend(due.into_iter().map(|member| (member, Input::Tick)));
        }
    }

    fn perform(&mut self, me: MemberIndex, step: Step) {
        if me == ME {
            self.disk.commit(step.writes);
            self.signers.get_mut(&ME).unwrap().coordinator.committed();
        }
        for effect in step.effects {
            match effect {
                Effect::Send { to, kind, epoch, sequence, body } => {
                    let (network, group) = (self.group.network(), self.group.id());
                    let header = Header { network, group, member: me, epoch, sequence, kind };
                    let transport = &self.signers[&me].transport;
                    let envelope = sign_message(&header, &body, |bytes| transport.sign(bytes)).unwrap();
                    self.deliver(me, to, &envelope);
                }
                Effect::Relay { to, envelope } => self.deliver(me, to, &envelope),
                Effect::Verify { from, evidence } => {
                    let event = self.verifier.verify(&evidence).unwrap().into();
                    self.inbox.push_back((me, Input::Verified { from, event }));
                }
                Effect::Sign { proposal } => {
                    let key = &self.signers[&me].signing;
                    let partial = igra_tx::sign(&self.group, &proposal, me, |hash| key.sign(hash)).unwrap();
                    self.inbox.push_back((me, Input::Signed(partial)));
                }
                Effect::Submit { transaction, .. } => {
                    let id = transaction.id();
                    if !self.accepted.contains(&id) {
                        self.mempool.insert(id, transaction.proposal);
                    }
                    let outcome = SubmitOutcome::InMempool;
                    self.inbox.push_back((me, Input::Submitted { transaction: id, outcome }));
                }
                Effect::SubmitRaw { .. } => {}
                Effect::Draw => self.inbox.push_back((me, Input::Drawn([7; 32]))),
                Effect::Note(_) => {}
            }
        }
    }

    fn deliver(&mut self, from: MemberIndex, to: To, envelope: &[u8]) {
        let hears = |member: &MemberIndex| match to {
            To::All => *member != from,
            To::Member(only) => *member == only,
        };
        if self.is_silent || self.away.contains(&from) {
            return;
        }
        let hearers = self.group.indices().filter(hears).filter(|member| !self.away.contains(member));
        self.inbox.extend(hearers.map(|member| (member, Input::Received(envelope.to_vec()))));
    }
}

fn block_at(daa_score: u64) -> BlockId {
    let mut bytes = [9; 32];
    bytes[..8].copy_from_slice(&daa_score.to_be_bytes());
    BlockId::from_bytes(bytes)
}

fn kas(amount: u64) -> Sompi {
    Sompi(amount * igra_group::SOMPI_PER_KAS)
}

fn policy() -> Policy {
    let source = |name: &str| SourceName(name.to_owned());
    let rules = SourceRules { deadline_seconds: 7 * 86_400, most_waiting: 10_000 };
    let volume = |limit, scope| Volume { window: DAY, limit: kas(limit), scope };
    let script = |place| Script::of_address(Network::Simnet, &address(Network::Simnet, place)).unwrap();
    Policy {
        amount_min: kas(1),
        amount_max: Some(kas(250_000)),
        volumes: vec![
            volume(400_000, VolumeScope::Group),
            volume(120_000, VolumeScope::Source(source("invoices"))),
        ],
        allow: (1..9).map(script).collect(),
        sources: [(source("invoices"), rules.clone()), (source("payroll"), rules)].into(),
        fee: FeeLimits { max_sompi_per_gram: 1_000, max: kas(1) },
        batch: igra_core::BatchRules { most: 1, wait: Millis(0) },
        replace_after: Millis(600_000),
        internal: Default::default(),
        ..Policy::default()
    }
}
