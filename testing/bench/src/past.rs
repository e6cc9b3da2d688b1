//! Measures a signer that has made a million payments: its start, its memory, and the times for a new event and for a
//! verdict.

use std::{
    collections::BTreeMap,
    env,
    path::Path,
    process::Command,
    sync::Arc,
    time::{Duration, Instant},
};

use igra_core::{
    AcceptedBlock, AcceptedTransaction, BatchRules, BlockId, ChainUpdate, Coordinator, Effect, Input, Intake,
    Millis, Now, Policy, PolicySignature, Records, Row, Step, StoreWarnings, UnixSeconds, Volume,
    VolumeScope, VolumeWindow, WalletUpdate,
};
use igra_group::{Digest, MemberIndex, Period, Sompi};
use igra_signer::store::{Identity, Store};
use igra_tx::{Coin, FeeRate, Outpoint, Proposal, Script, TransactionId};

use crate::{
    core::{PATIENT, policy, resident_kib},
    kit::{Keyed, event},
    timing::{bench, report},
};

const PAYMENTS: u64 = 1_000_000;
const BEGIN: u64 = 1_000;
const EACH_SECOND: u64 = 16;
/// This chain makes an hour's blocks for each transaction, so only a window of years has all payments.
const WINDOW: VolumeWindow = VolumeWindow::Rolling { seconds: 100_000_000 };
const IN_ONE: u64 = 64;
const COINS: u32 = 32;
const MEASURED: u64 = 2_000;
const ME: MemberIndex = MemberIndex(0);

pub fn benches() {
    let folder = env::temp_dir().join(format!("igra-bench-{}", std::process::id()));
    // Another process makes the payments, so that the memory of this one holds only what a start loads.
    let paid = env::current_exe().and_then(|own| Command::new(own).arg("--pay-into").arg(&folder).status());
    let is_made = paid.as_ref().is_ok_and(|status| status.success());
    if is_made {
        measure(&folder);
    }
    // If this fails, the store stays in the folder for temporary files.
    let _ = std::fs::remove_dir_all(folder);
    assert!(is_made, "the store with {PAYMENTS} payments could not be made: {paid:?}");
}

/// Pays a million events, one transaction after another, in a group of one.
pub fn pay_into(folder: &Path) {
    let mut life = Life::begin(folder, Now { monotonic: Millis(1), utc: UnixSeconds(BEGIN) });
    life.chain(Vec::new());
    life.wallet();
    // With a single coin, each payment would wait for the change of the one before.
    for index in 0..COINS {
        let outpoint = Outpoint { transaction: TransactionId::from_bytes([7; 32]), index };
        let coin = life.home_coin(outpoint, Sompi(PAYMENTS * igra_group::SOMPI_PER_KAS));
        life.coins.insert(coin.outpoint, coin);
    }
    life.wallet();
    for number in 0..PAYMENTS {
        life.now.utc = UnixSeconds(BEGIN + number / EACH_SECOND);
        life.take(Input::Event(event(number)));
        if (number + 1) % IN_ONE == 0 {
            life.write();
        }
    }
}

fn measure(folder: &Path) {
    let (before, start) = (resident_kib(), Instant::now());
    let utc = UnixSeconds(BEGIN + PAYMENTS / EACH_SECOND);
    let mut life = Life::begin(folder, Now { monotonic: Millis(1), utc });
    let (ready, held) = (start.elapsed(), resident_kib().saturating_sub(before));
    println!("after {PAYMENTS} payments: ready after {} ms, {held} KiB more resident", ready.as_millis());
    let mut times: Vec<Duration> = Vec::new();
    for number in PAYMENTS..PAYMENTS + MEASURED {
        life.now.monotonic.0 += 1;
        let (input, start) = (Input::Event(event(number)), Instant::now());
        let step = life.coordinator.handle(life.now, input);
        times.push(start.elapsed());
        assert_eq!(step.ignored, None);
        life.rows.extend(step.writes);
        life.write();
    }
    report(&format!("handle a new event, {PAYMENTS} ended"), times);
    let ended = (0..MEASURED).map(|number| {
        let (input, start) = (Input::Event(event(number * PAYMENTS / MEASURED)), Instant::now());
        let step = life.coordinator.handle(life.now, input);
        let took = start.elapsed();
        assert_eq!(step.ignored, Some(igra_core::Ignored::FinalEvent));
        took
    });
    let times = ended.collect();
    report("handle an event that ended", times);
    println!("after these: {} KiB more resident", resident_kib().saturating_sub(before));
    verdicts(&mut life);
}

/// Each policy has a volume of each scope, whose window has all payments. The first one alone is the floor.
fn verdicts(life: &mut Life) {
    for (serial, name) in [(1, "floor: a verdict under one policy"), (2, "a verdict under two policies")] {
        let (hash, window) = (Digest([serial; 32]), WINDOW);
        let limit = Sompi(u64::from(serial) * 2 * PAYMENTS * igra_group::SOMPI_PER_KAS);
        let scopes = [VolumeScope::Group, VolumeScope::Source(event(0).source), VolumeScope::Destination];
        let volumes = scopes.map(|scope| Volume { window, limit, scope }).to_vec();
        life.take(Input::SignedPolicy {
            signature: PolicySignature {
                owners: Digest([0; 32]),
                serial: serial.into(),
                hash,
                signed_by: Vec::new(),
            },
            file: String::new(),
            stamp: Digest([0; 32]),
            endorsement: igra_tx::Signature([0; 64]),
            delay: Period::from_seconds(3_600),
            rules: Some(Policy { volumes, ..policy() }),
        });
        life.chain(Vec::new());
        life.wallet();
        life.take(Input::ConfirmPolicy { hash, ends_delay: false, reason: String::new() });
        let signed = life.coordinator.view().signed_policy.expect("it has owners");
        assert_eq!((signed.confirmed, signed.delayed_until.is_some()), (true, serial == 2));
        assert!(life.coordinator.budgets(life.now.utc)[0].used.0 >= PAYMENTS * igra_group::SOMPI_PER_KAS);
        let event = event(2 * PAYMENTS);
        bench(name, || assert_eq!(life.coordinator.intake(&event, life.now), Intake::New));
    }
}

fn batched() -> Policy {
    // The store keeps the payments for as long as a volume counts them.
    let volumes = vec![Volume { window: WINDOW, limit: Sompi(u64::MAX), scope: VolumeScope::Group }];
    Policy { volumes, batch: BatchRules { most: IN_ONE as u8, wait: Millis(1_000_000) }, ..policy() }
}

/// The only member of a group, with its store and a chain that accepts every transaction.
struct Life {
    keyed: Keyed,
    coordinator: Coordinator,
    store: Store,
    runtime: tokio::runtime::Runtime,
    now: Now,
    daa: u64,
    coins: BTreeMap<Outpoint, Coin>,
    rows: Vec<Row>,
}

impl Life {
    fn begin(folder: &Path, now: Now) -> Self {
        let keyed = Keyed::new(1, 1);
        let identity = Identity::of(&keyed.group, ME, None).expect("the group has one member");
        let store = Store::open(folder, &identity).expect("a folder of its own can be written");
        let records = Records::load(Arc::new(store.clone())).expect("it wrote this itself");
        let group = keyed.group.clone();
        let (coordinator, step) =
            Coordinator::restore(group, ME, batched(), PATIENT, records, StoreWarnings::default(), now);
        let runtime = tokio::runtime::Builder::new_current_thread().build().expect("a runtime needs nothing");
        let (coins, daa) = (BTreeMap::new(), 10_000_000);
        Self { keyed, coordinator, store, runtime, now, daa, coins, rows: step.writes }
    }

    /// Takes one input and all that follows from it, until the transaction is final.
    fn take(&mut self, input: Input) {
        self.now.monotonic.0 += 1;
        let Step { writes, effects, .. } = self.coordinator.handle(self.now, input);
        self.rows.extend(writes);
        for effect in effects {
            match effect {
                Effect::Sign { proposal } => self.take(Input::Signed(self.keyed.sign(&proposal, ME.0))),
                Effect::Submit { transaction, .. } => self.accept(&transaction.proposal),
                Effect::Draw => self.take(Input::Drawn([9; 32])),
                Effect::Send { .. }
                | Effect::Relay { .. }
                | Effect::Verify { .. }
                | Effect::SubmitRaw { .. }
                | Effect::Note(_) => {}
            }
        }
    }

    fn accept(&mut self, proposal: &Proposal) {
        let (id, home) = (proposal.transaction_id(), Script::of_wallet(self.keyed.group.wallet()));
        let change = proposal.outputs.iter().zip(0..).filter(|(output, _)| output.script == home);
        let pays: Vec<(u32, Sompi)> = change.map(|(output, index)| (index, output.amount)).collect();
        for coin in &proposal.inputs {
            self.coins.remove(&coin.outpoint);
        }
        for (index, amount) in &pays {
            let coin = self.home_coin(Outpoint { transaction: id, index: *index }, *amount);
            self.coins.insert(coin.outpoint, coin);
        }
        let accepted = AcceptedTransaction {
            id,
            spends: proposal.inputs.iter().map(|coin| coin.outpoint).collect(),
            pays,
            outputs: proposal.outputs.clone(),
            payload: proposal.payload.clone(),
            by_group: true,
            by_predecessor: false,
            signers: vec![ME],
            body: Vec::new(),
        };
        let block = BlockId::from_bytes(*id.as_bytes());
        self.chain(vec![AcceptedBlock { block, daa_score: self.daa, transactions: vec![accepted] }]);
        self.daa += self.keyed.group.depths().final_ + 1;
        self.chain(Vec::new());
        self.wallet();
    }

    fn home_coin(&self, outpoint: Outpoint, amount: Sompi) -> Coin {
        let script = Script::of_wallet(self.keyed.group.wallet());
        Coin { outpoint, amount, script, daa_score: 1, coinbase: false }
    }

    fn chain(&mut self, added: Vec<AcceptedBlock>) {
        self.take(Input::Chain(ChainUpdate {
            removed: Vec::new(),
            added,
            cursor: BlockId::from_bytes([1; 32]),
            cursor_daa: self.daa,
            virtual_daa: self.daa,
            restarted: false,
            gapless: true,
            since_birthday: true,
        }));
    }

    fn wallet(&mut self) {
        self.take(Input::Wallet(WalletUpdate {
            virtual_daa: self.daa,
            coins: self.coins.values().cloned().collect(),
            predecessor: Vec::new(),
            fee_rate: FeeRate::new(100),
            synced: true,
        }));
    }

    fn write(&mut self) {
        let rows = std::mem::take(&mut self.rows);
        self.runtime.block_on(self.store.commit(rows)).expect("the disk has room");
        self.coordinator.committed();
    }
}
