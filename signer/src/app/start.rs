//! Starts and stops a signer. The start has this order: admin port, keys, policy, database, chain, gossip, API.

use std::{collections::VecDeque, future::Future, sync::Arc, time::Duration};

use igra_api::Capacity;
use igra_config::Config;
use igra_core::{Coordinator, Input, Millis, Records, SourceName, Step, Timing, UnixSeconds};
use igra_group::{Group, MemberIndex};
use igra_status::check::{AUDIT, POLICY, TOKENS};
use tokio::{sync::watch, task::spawn_blocking, time::timeout};

use super::{
    auditing::keep_copies,
    event_folder, keys, last_error,
    reload::{certificate::CertificateWatch, tokens::TokensWatch},
    resources,
    serving::{self, Serving},
    tasks::Tasks,
};
use crate::{
    api::{Access, folder::Folder},
    audit::Copies,
    chain::{Beginning, BreakerSettings, CLOCKS_DIFFER, Chain, ChainMetrics, Node},
    date::utc_now,
    disk::Disk,
    error::{PolicyError, RunError},
    gossip::{Gossip, GossipMetrics, Settings},
    health::{
        Health, Heartbeat, IN_FORCE, Reports,
        checks::{Checks, Storage},
        loop_state::LoopHealth,
    },
    keys::{SigningKey, TransportKey},
    ledger::Ledger,
    memory,
    metrics::{Metrics, ReserveGauges},
    policy::{
        self, PolicyContext, Rules, is_local_network,
        owners::{Pinned, check_nodes},
        previous::BothPolicies,
        source_names,
    },
    reserve::{SharedReserve, watcher},
    runtime::handle::{ApiHandle, Queues},
    runtime::{
        Signer, Turn, arrivals::Arrivals, clock::Clock, effects::Performer, history_changes::HistoryChanges,
        last_backup::LastBackup, ledger_task::LedgerTask, observer::observer, reserve::ReserveReporter,
        submitting::submitting,
    },
    store::{Identity, Store, StoreError},
    watched_file::FileWatcher,
};

/// The time limit for closing gossip, and again for the Kaspa node connection. The process has 20 seconds in all.
const CLOSING: Duration = Duration::from_secs(6);

/// A signer whose database, Kaspa node connection, gossip and servers are started.
pub(crate) struct Started {
    pub(crate) signer: Signer,
    pub(crate) arrivals: Arrivals,
    pub(crate) handle: ApiHandle,
    chain: Chain,
    gossip: Gossip,
    serving: Serving,
    pub(crate) tasks: Tasks,
}

/// Everything that comes from the configuration. It is checked before the database is opened.
struct CheckedConfig {
    config: Config,
    group: Group,
    me: MemberIndex,
    signing_key: SigningKey,
    transport_key: TransportKey,
    policy: PolicySource,
    source_names: Vec<SourceName>,
}

enum PolicySource {
    File(Box<Rules>, FileWatcher),
    /// The database may have a later signed policy than the file, so the choice waits until it is open.
    Owners(Box<Pinned>),
}

/// A signer that has its admin port and its keys, and has not opened its database.
pub(crate) struct Prepared {
    ready: CheckedConfig,
    serving: Serving,
    health: Health,
    metrics: Metrics,
}

pub(crate) async fn start(config: Config) -> Result<Started, RunError> {
    finish(prepare(config).await?).await
}

/// The first half of [`start`]. It may wait for Vault without end, and can be dropped at any point.
pub(crate) async fn prepare(config: Config) -> Result<Prepared, RunError> {
    let (health, metrics) = (Health::default(), Metrics::new());
    // Vault or a large database can take a while. The admin port shows meanwhile that the process is alive.
    let serving = Serving::start(&config, health.clone(), metrics.clone())?;
    match ready(config, &health, &metrics).await {
        Ok(ready) => Ok(Prepared { ready, serving, health, metrics }),
        Err(error) => {
            // An embedding program may try again at once, on the same port.
            serving.shutdown().await;
            Err(error)
        }
    }
}

pub(crate) async fn finish(prepared: Prepared) -> Result<Started, RunError> {
    let Prepared { ready, serving, health, metrics } = prepared;
    metrics.group.begin(&ready.group);
    if let Some(kind) = last_error::take(&ready.config.data_dir) {
        metrics.error(kind);
    }
    let (store, records) = open(&ready).await?;
    assemble(ready, (store, records), serving, health, metrics).await
}

async fn ready(config: Config, health: &Health, metrics: &Metrics) -> Result<CheckedConfig, RunError> {
    let group = config.group().map_err(RunError::Group)?;
    let me =
        group.index_by_name(&config.member).ok_or_else(|| RunError::NoSuchMember(config.member.clone()))?;
    let (signing_key, transport_key) = keys::load(&config.keys, &health.reports, metrics).await?;
    signing_key.check_member(&group, me)?;
    transport_key.check_member(&group, me)?;
    let policy = match signing_key.owners() {
        Some(pin) => PolicySource::Owners(Box::new(Pinned::new(pin, &config, &group))),
        None => {
            let (rules, file) = Rules::load(&config.policy_file, &PolicyContext::of(&config, &group))?;
            PolicySource::File(Box::new(rules), file)
        }
    };
    let source_names = source_names::read(&config.policy_file)?;
    Ok(CheckedConfig { config, group, me, signing_key, transport_key, policy, source_names })
}

/// Opens and reads the database on another thread, because a large database blocks for long.
async fn open(ready: &CheckedConfig) -> Result<(Store, Records), RunError> {
    let identity = Identity::of(&ready.group, ready.me, ready.config.volume_id.clone())
        .ok_or_else(|| RunError::NoSuchMember(ready.config.member.clone()))?;
    let dir = ready.config.data_dir.join("store");
    let opened = spawn_blocking(move || {
        let store = Store::open(&dir, &identity)?;
        let mut records = Records::load(Arc::new(store.clone())).map_err(RunError::Records)?;
        if store.is_behind() {
            records.note_lost_writes();
        }
        Ok((store, records))
    });
    opened.await.map_err(|_| StoreError::Interrupted)?
}

/// Starts the I/O tasks, restores the core, and runs the first iteration of the main loop.
async fn assemble(
    ready: CheckedConfig,
    (store, records): (Store, Records),
    mut serving: Serving,
    health: Health,
    metrics: Metrics,
) -> Result<Started, RunError> {
    let CheckedConfig { config, group, me, signing_key, transport_key, policy, source_names } = ready;
    let (rules, policy_file, pinned) = match policy {
        PolicySource::File(..) if records.signed_policy().is_some() => {
            return Err(PolicyError::Unpinned.into());
        }
        PolicySource::File(rules, file) => (*rules, file, None),
        PolicySource::Owners(pinned) => {
            (pinned.at_start(&records)?, FileWatcher::unread(&pinned.file), Some(pinned))
        }
    };
    let mut tasks = Tasks::default();
    let ledger = Arc::new(Ledger::open(store.clone(), &group)?);
    let reserve = SharedReserve::default();
    let reporter = ReserveReporter::new(
        &group,
        rules.policy.restrictions.reserve.as_ref(),
        reserve.clone(),
        ledger.clone(),
    );
    let (senders, requests) = Queues::new();
    let (capacity, newest_capacity) = watch::channel(Capacity::default());
    let handle = ApiHandle::with_senders(senders)
        .with_ledger(&ledger)
        .with_capacity(newest_capacity)
        .with_reserve(reserve.clone());
    let (senders, arrivals) = Arrivals::new(requests);

    check_nodes(&config.kaspa_node.endpoints, &rules)?;
    let chain_metrics = ChainMetrics::register(metrics.registry())?;
    let node = Node::new(&config.kaspa_node.endpoints, BreakerSettings::default(), chain_metrics.clone());
    if let Some(most) = memory::utxo_limit().into_iter().chain(utxo_limit_of_tests()).min() {
        node.limit_utxos(most);
    }
    let mut both = pinned.clone().map(|pinned| BothPolicies::new(pinned, node.clone()));
    both.iter_mut().for_each(|both| _ = both.follow(&rules, records.baseline()));
    let (watching, watched_coins) = watch::channel(Arc::new(records.watched()));
    let born = signing_key.born().and_then(|born| birthday(born, utc_now(), records.cursor().is_some()));
    let beginning = Beginning { cursor: records.cursor(), born, watched: watched_coins };
    let cursor_daa = records.cursor_daa();
    let chain = Chain::start(
        node.clone(),
        &group,
        beginning,
        cursor_daa,
        senders.chain,
        chain_metrics,
        observer(ledger.clone(), reserve.clone(), group.network()),
    );
    let (submitting, work_off) = submitting(chain.submitter(), senders.outcomes);
    tasks.spawn("the transaction submission queue", work_off);
    let gauges = ReserveGauges::new(metrics.registry());
    tasks.spawn("the reserve watcher", watcher::watch(reserve.clone(), node.clone(), gauges));

    let settings = Settings { drop_gossip: gossip_is_dropped(), ..Settings::of(&config, &group, me) };
    let secret = transport_key.for_endpoint();
    let gossip = Gossip::spawn(settings, &secret, senders.gossip, GossipMetrics::register(&metrics)?).await?;

    let disk = Disk::default();
    let (reports, identity) =
        (&health.reports, igra_api::Identity::new(&group, me).expect("the member was looked up"));
    reports.pass(POLICY, IN_FORCE);
    reports.pass(TOKENS, IN_FORCE);
    reports.pass(AUDIT, "no copy of the audit log is configured");
    let checks = Checks {
        group: group.clone(),
        storage: Storage::shared(store.clone(), metrics.clone(), disk.clone()),
        chain: chain.health(),
        gossip: gossip.handle(),
        reserve,
        loop_health: LoopHealth::new(identity),
        reports: reports.clone(),
    };
    let reader = match pinned {
        Some(pinned) => pinned.reader(rules.clone()),
        None => policy::unsigned(policy_file.file(), PolicyContext::of(&config, &group)),
    };
    let watched = policy::watch(policy_file, reader, senders.rules, reports.clone(), metrics.clone());
    tasks.spawn("the policy watcher", watched);
    let resources = resources::watch(config.data_dir.clone(), metrics.process.clone(), disk.clone());
    tasks.spawn("the memory and disk monitor", resources);
    let (audited, newest_entry) = watch::channel(0);
    if let Some(copies) = Copies::of(&config, &store) {
        let writing = keep_copies(copies, newest_entry, reports.clone(), metrics.clone());
        tasks.spawn("the audit log writer", writing);
    }
    let (ledger_task, keeping) = LedgerTask::new(ledger, disk.clone(), metrics.clone());
    tasks.spawn("the ledger writer", keeping);
    tasks.spawn("the index of recipients", store.clone().complete_recipients());
    let access = access(&config, &mut tasks, reports.clone(), &metrics);
    let access = if rules.signed.is_some() { Access::WithoutOrders(Box::new(access)) } else { access };
    let (newest, newest_rules) = watch::channel(rules.clone());
    let api = serving::api(&config, (&group, me), handle.clone(), &metrics, newest_rules, access)?;
    if let Some(events) = &config.events {
        let folder = Folder::new(events.folder.clone(), api.clone());
        tasks.spawn("the events.folder watcher", event_folder::watch(folder, reports.clone()));
    }
    if keys::is_wrapped(&config.keys.signing_key_file) {
        let rehearsal = keys::check_vault_login(config.keys.clone(), reports.clone(), metrics.clone());
        tasks.spawn("the Vault login check", rehearsal);
    }
    let tls = config.api.tls.as_ref().map(|files| {
        let watch = CertificateWatch::open(files, reports.clone(), metrics.clone());
        let newest = watch.newest();
        tasks.spawn("the certificate watcher", watch.run());
        newest
    });
    serving.open_api(&config, api, tls)?;

    let signed = rules.signed.is_some().then(|| rules.input(&signing_key));
    let reason = "the backup was restored in place of the database".to_owned();
    let rejoin = store.replaces_original().then_some(Input::Rejoin { reason });
    let always = [Input::SourceNames(source_names), Input::MarkKey(signing_key.mark_key())];
    let (clock, timing, warnings) = (Clock::new(), timing(&config), store.warnings());
    let (coordinator, step) =
        Coordinator::restore(group.clone(), me, rules.policy, timing, records, warnings, clock.now());
    let epoch = coordinator.epoch();
    let performer = Performer {
        group,
        me,
        signing_key,
        transport_key,
        gossip: gossip.handle(),
        submitting,
        verifier: rules.verifier,
        disk: disk.clone(),
        metrics: metrics.clone(),
    };
    let mut signer = Signer {
        last_backup: LastBackup::read(&config.data_dir, &metrics),
        history_changes: HistoryChanges::new(),
        coordinator,
        store,
        performer,
        clock,
        heartbeat: Heartbeat::new(),
        metrics,
        throttle: handle.throttle(),
        loop_health: checks.loop_health.clone(),
        troubles: Vec::new(),
        rules: newest,
        both,
        watching,
        watched: 0,
        event_memory_limit: memory::event_memory_limit(),
        node,
        capacity,
        disk,
        audited,
        ledger_task,
        reserve: reporter,
        logged_keys: Default::default(),
        next_inputs: VecDeque::new(),
    };
    first_turn(&mut signer, step, signed.into_iter().chain(always).chain(rejoin)).await?;
    tracing::info!(member = config.member, epoch, "the signer runs");
    health.begin(signer.heartbeat.clone(), move || checks.clone().run());
    Ok(Started { signer, arrivals, handle, chain, gossip, serving, tasks })
}

fn access(config: &Config, tasks: &mut Tasks, reports: Reports, metrics: &Metrics) -> Access {
    let Some(file) = &config.api.tokens_file else {
        return Access::Open { orders: is_local_network(config.network) };
    };
    let watch = TokensWatch::open(file, &config.member, reports, metrics.clone());
    let newest = watch.newest();
    tasks.spawn("the tokens file watcher", watch.run());
    Access::Tokens(newest)
}

/// Commits the first step of the restored core, which begins a new epoch and repeats unfinished work.
async fn first_turn(
    signer: &mut Signer,
    step: Step,
    inputs: impl Iterator<Item = Input>,
) -> Result<(), StoreError> {
    let mut turn = Turn::default();
    let _ = turn.add(step, &signer.metrics);
    for input in inputs {
        let _ = signer.input(input, &mut turn);
    }
    signer.finish(turn).await?;
    signer.store.clear_warnings()?;
    let view = signer.coordinator.view();
    signer.show_health(&view);
    Ok(())
}

pub(crate) fn timing(config: &Config) -> Timing {
    let timing = &config.timing;
    Timing {
        view_timeout: Millis(timing.view_timeout_ms),
        view_timeout_cap: Millis(timing.view_timeout_cap_ms),
        rank_delay: Millis(timing.rank_delay_ms),
        catch_up: Millis(timing.catch_up_interval_ms),
    }
}

/// Checks the key file's date (`born`). A first start waits for that date, however far ahead it is. An earlier version
/// did not wait, so a signer that has read the chain may have signed before a future date, and then ignores it.
fn birthday(born: UnixSeconds, now: UnixSeconds, has_read_chain: bool) -> Option<UnixSeconds> {
    if born.0 > now.0.saturating_add(CLOCKS_DIFFER) {
        tracing::warn!(born = born.0, now = now.0, "the signing key is dated in the future");
        return (!has_read_chain).then_some(born);
    }
    Some(born)
}

/// A switch for tests, which show with it that the group pays without gossip.
fn gossip_is_dropped() -> bool {
    let dropped = std::env::var_os("IGRA_TEST_DROP_GOSSIP").is_some_and(|value| value == "1");
    if dropped {
        tracing::warn!("IGRA_TEST_DROP_GOSSIP is set: gossip is disabled");
    }
    dropped
}

/// A switch for tests, which reach the UTXO limit with a small wallet.
fn utxo_limit_of_tests() -> Option<usize> {
    let limit: usize = std::env::var("IGRA_TEST_UTXO_LIMIT").ok()?.parse().ok()?;
    tracing::warn!(limit, "IGRA_TEST_UTXO_LIMIT is set: the UTXO limit is lowered");
    Some(limit)
}

impl Started {
    /// Runs the main loop until `stop` resolves, the database fails, or a background task ends unexpectedly.
    pub(crate) async fn run_until(&mut self, stop: impl Future<Output = ()> + Send) -> Result<(), RunError> {
        let Self { signer, arrivals, chain, serving, tasks, handle: _, gossip: _ } = self;
        let broken = tokio::select! {
            ended = signer.turn_until(stop, arrivals) => return Ok(ended?),
            () = chain.ended() => "the Kaspa node watcher",
            name = serving.ended() => name,
            name = tasks.ended() => name,
        };
        Err(RunError::Ended(broken))
    }

    /// Stops accepting requests, disconnects from the peers and the Kaspa node, and closes the database.
    pub(crate) async fn shutdown(self) {
        let Self { signer, arrivals, handle: _, chain, gossip, serving, mut tasks } = self;
        drop(arrivals);
        serving.shutdown().await;
        tasks.abort().await;
        closing("gossip", gossip.shutdown()).await;
        closing("the connection to the Kaspa node", chain.shutdown()).await;
        drop(signer);
        tracing::info!("the signer has stopped");
    }
}

async fn closing(what: &str, close: impl Future<Output = ()>) {
    if timeout(CLOSING, close).await.is_err() {
        tracing::warn!("{what} did not close in time");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_date_in_the_far_future_is_dropped_only_by_a_signer_that_has_run_before() {
        let now = UnixSeconds(1_800_000_000);
        let is_kept =
            |ahead: u64, has_read_chain| birthday(UnixSeconds(now.0 + ahead), now, has_read_chain).is_some();

        assert!(is_kept(3_600, true) && !is_kept(3_601, true));
        assert!(is_kept(7 * 86_400, false));
    }
}
