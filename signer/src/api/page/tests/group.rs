//! A group of three real coordinators. The member that serves the page has a real database and a ledger.

use igra_config::{ApiSource, PolicyFile, SourceRule};
use igra_core::{
    AcceptedBlock, Evidence, Explanation, Input, Millis, Now, Overview, Policy, Records, Row, SessionView,
    SourceName, SourceRules, Timing, UnixSeconds, VerifiedEvent, Volume, VolumeScope, VolumeWindow,
};
use igra_group::{Group, MemberIndex, Network, Sompi};
use igra_harness::{Edges, Harness, Keyed, chain::block_at};
use igra_tx::{EventKey, FeeLimits, FeeRate, Script, TransactionId};
use serde_json::json;

use super::disk::TestDisk;
use crate::{
    date::utc_now, events::Verifier, keys::test_keys::address, ledger::StoredVia, runtime::handle::Reading,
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
    harness: Harness<Real>,
    requests: u64,
    deposits: u8,
}

struct Real {
    verifier: Verifier,
    disk: TestDisk,
}

impl Edges for Real {
    fn commit(&mut self, member: MemberIndex, rows: Vec<Row>) -> bool {
        if member == ME {
            self.disk.commit(rows);
        }
        member == ME
    }

    fn verify(&self, evidence: &Evidence) -> Option<VerifiedEvent> {
        Some(self.verifier.verify(evidence).unwrap().into())
    }
}

impl Trio {
    /// A group that was created some time ago and has no UTXO.
    pub(super) fn new(seconds_ago: u64) -> Self {
        let keyed = Keyed::named(2, ["alpha", "beta", "gamma"].map(String::from));
        let group = keyed.group.clone();
        let now = Now { monotonic: Millis(1_000), utc: UnixSeconds(utc_now().0 - seconds_ago) };
        let source = |name: &str| SourceRule::new(name, ApiSource::open());
        let file =
            PolicyFile { sources: vec![source("invoices"), source("payroll")], ..PolicyFile::default() };
        let edges = Real { verifier: Verifier::new(&group, &file).unwrap(), disk: TestDisk::new(&group, ME) };
        let mut harness = Harness::new(keyed, edges, now);
        (harness.chain.tip, harness.chain.fee_rate) = (5_000_000, FeeRate::new(1));
        for member in group.indices().filter(|member| *member != ME) {
            harness.start(member, policy(), TIMING, Records::default());
        }
        let mut trio = Self { group, harness, requests: 0, deposits: 0 };
        trio.restart();
        trio
    }

    /// The member that serves the page loses its memory, and starts again from its database.
    pub(super) fn restart(&mut self) {
        self.harness.edges.disk.reopen(&self.group);
        self.harness.start(ME, policy(), TIMING, self.disk().records());
        self.note(None);
        self.harness.meet();
        self.pass(1);
    }

    pub(super) fn disk(&self) -> &TestDisk {
        &self.harness.edges.disk
    }

    pub(super) fn overview(&self) -> Overview {
        self.harness.members[&ME].overview()
    }

    pub(super) fn explain(&self, event: &EventKey) -> Option<(SessionView, Explanation)> {
        let coordinator = &self.harness.members[&ME];
        let view = coordinator.session(event)?;
        let explanation = coordinator.explanation(&view, self.harness.now.utc);
        Some((view, explanation))
    }

    pub(super) fn reading(&self) -> Reading<'_> {
        let rule_names = ["a day", "a day's invoices"].map(str::to_owned).into();
        Reading { coordinator: &self.harness.members[&ME], now: self.harness.now, rule_names }
    }

    /// Pays the group, and adds blocks until it can spend the UTXO.
    pub(super) fn deposit(&mut self, kas: u64) -> TransactionId {
        self.deposit_via(kas, StoredVia::Direct)
    }

    pub(super) fn deposit_via(&mut self, amount: u64, via: StoredVia) -> TransactionId {
        self.deposits += 1;
        let id = TransactionId::from_bytes([self.deposits; 32]);
        self.harness.edges.disk.vias.insert(id, via);
        let block = self.harness.chain.deposit(id, kas(amount));
        self.show_chain(Some(block));
        self.harness.chain.tip += 2_000;
        self.show_chain(None);
        self.harness.show_wallet();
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
        let event = self.harness.edges.verifier.verify_json(body.to_string().as_bytes()).unwrap();
        self.harness.tell(ME, Input::Event(event.into()));
        self.run();
    }

    /// Lets time pass. The chain grows, but no block takes transactions from the mempool.
    pub(super) fn pass(&mut self, seconds: u64) {
        self.harness.now.utc.0 += seconds;
        self.harness.now.monotonic.0 += seconds * 1_000;
        self.harness.chain.tip += seconds * BLOCKS_PER_SECOND;
        self.show_chain(None);
        self.harness.show_wallet();
        self.harness.tell_all(&Input::TellHealth);
        self.harness.tell_all(&Input::Tick);
        self.run();
    }

    /// Adds a block with all transactions of the mempool.
    pub(super) fn mine(&mut self) {
        let block = self.harness.chain.mine();
        self.show_chain(Some(block));
        self.harness.show_wallet();
        self.run();
    }

    /// Drops all further messages between this member and the others.
    pub(super) fn leave(&mut self, member: MemberIndex) {
        self.harness.tell_others(member, &Input::PeerDown(member));
        self.harness.cut_off.insert(member);
        self.run();
    }

    /// While they are silent, the members' messages are dropped, and they do not notice that.
    pub(super) fn set_silent(&mut self, is_silent: bool) {
        self.harness.cut_off = self.group.indices().filter(|_| is_silent).collect();
    }

    pub(super) fn halt(&mut self, member: MemberIndex, reason: &str) {
        self.harness.tell(member, Input::Halt { reason: reason.to_owned() });
        self.harness.tell(member, Input::TellHealth);
        self.run();
    }

    fn show_chain(&mut self, block: Option<AcceptedBlock>) {
        self.note(block.as_ref());
        self.harness.show_chain(block);
    }

    fn note(&mut self, block: Option<&AcceptedBlock>) {
        let Harness { edges, chain, now, .. } = &mut self.harness;
        edges.disk.note(block_at(chain.tip), chain.tip, now.utc, block);
    }

    fn run(&mut self) {
        self.harness.settle(|_, _, _| {});
        self.harness.edges.disk.update_ledger(&self.harness.members[&ME]);
    }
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
