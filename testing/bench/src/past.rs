//! Measures a signer that has made a million payments: its start, its memory, and the times for a new event and for a
//! verdict.

use std::{
    env,
    path::Path,
    process::Command,
    sync::Arc,
    time::{Duration, Instant},
};

use igra_core::{
    BatchRules, Input, Intake, Millis, Now, Policy, PolicySignature, Records, Row, UnixSeconds, Volume,
    VolumeScope, VolumeWindow,
};
use igra_group::{Digest, MemberIndex, Period, Sompi};
use igra_harness::{Edges, Harness, Keyed};
use igra_signer::store::{Identity, Store};
use igra_tx::{Coin, Outpoint, Script, TransactionId};

use crate::{
    core::{PATIENT, policy, resident_kib},
    kit::event,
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
    life.alone.meet();
    // With a single coin, each payment would wait for the change of the one before.
    for index in 0..COINS {
        let outpoint = Outpoint { transaction: TransactionId::from_bytes([7; 32]), index };
        let (amount, script) =
            (Sompi(PAYMENTS * igra_group::SOMPI_PER_KAS), Script::of_wallet(life.alone.keyed.group.wallet()));
        life.alone
            .chain
            .coins
            .insert(outpoint, Coin { outpoint, amount, script, daa_score: 1, coinbase: false });
    }
    life.alone.show_wallet();
    for number in 0..PAYMENTS {
        life.alone.now.utc = UnixSeconds(BEGIN + number / EACH_SECOND);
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
        life.alone.now.monotonic.0 += 1;
        let (now, input, start) = (life.alone.now, Input::Event(event(number)), Instant::now());
        let step = life.alone.member(ME).handle(now, input);
        times.push(start.elapsed());
        assert_eq!(step.ignored, None);
        life.alone.edges.0.extend(step.writes);
        life.write();
    }
    report(&format!("handle a new event, {PAYMENTS} ended"), times);
    let ended = (0..MEASURED).map(|number| {
        let (now, input, start) =
            (life.alone.now, Input::Event(event(number * PAYMENTS / MEASURED)), Instant::now());
        let step = life.alone.member(ME).handle(now, input);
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
        life.alone.meet();
        life.take(Input::ConfirmPolicy { hash, ends_delay: false, reason: String::new() });
        let signed = life.alone.members[&ME].view().signed_policy.expect("it has owners");
        assert_eq!((signed.confirmed, signed.delayed_until.is_some()), (true, serial == 2));
        assert!(
            life.alone.members[&ME].budgets(life.alone.now.utc)[0].used.0
                >= PAYMENTS * igra_group::SOMPI_PER_KAS
        );
        let event = event(2 * PAYMENTS);
        bench(name, || assert_eq!(life.alone.members[&ME].intake(&event, life.alone.now), Intake::New));
    }
}

fn batched() -> Policy {
    // The store keeps the payments for as long as a volume counts them.
    let volumes = vec![Volume { window: WINDOW, limit: Sompi(u64::MAX), scope: VolumeScope::Group }];
    Policy { volumes, batch: BatchRules { most: IN_ONE as u8, wait: Millis(1_000_000) }, ..policy() }
}

/// The only member of a group, with its store.
struct Life {
    alone: Harness<Unwritten>,
    store: Store,
    runtime: tokio::runtime::Runtime,
}

struct Unwritten(Vec<Row>);

impl Edges for Unwritten {
    fn commit(&mut self, _: MemberIndex, rows: Vec<Row>) -> bool {
        self.0.extend(rows);
        false
    }
}

impl Life {
    fn begin(folder: &Path, now: Now) -> Self {
        let mut alone = Harness::new(Keyed::new(1, 1), Unwritten(Vec::new()), now);
        let identity = Identity::of(&alone.keyed.group, ME, None).expect("the group has one member");
        let store = Store::open(folder, &identity).expect("a folder of its own can be written");
        alone.start(
            ME,
            batched(),
            PATIENT,
            Records::load(Arc::new(store.clone())).expect("it wrote this itself"),
        );
        let runtime = tokio::runtime::Builder::new_current_thread().build().expect("a runtime needs nothing");
        Self { alone, store, runtime }
    }

    /// Takes one input and all that follows from it, until the transaction is final.
    fn take(&mut self, input: Input) {
        let alone = &mut self.alone;
        alone.now.monotonic.0 += 1;
        alone.tell(ME, input);
        alone.deliver(|_, _, _| {});
        while !alone.chain.mempool.is_empty() {
            let block = alone.chain.mine();
            alone.show_chain(Some(block));
            alone.chain.tip += alone.keyed.group.depths().final_ + 1;
            alone.meet();
            alone.deliver(|_, _, _| {});
        }
    }

    fn write(&mut self) {
        let rows = std::mem::take(&mut self.alone.edges.0);
        self.runtime.block_on(self.store.commit(rows)).expect("the disk has room");
        self.alone.member(ME).committed();
    }
}
