//! A pool as its guide sets it up: a group with the production profile and the guide's policy, a database, and a scheduler.

use std::{collections::BTreeMap, fs, process::Stdio};

use igra_config::{
    Config, LogConfig, PolicyFile,
    defaults::{RATE_LIMIT_BURST, RATE_LIMIT_PER_SECOND},
};
use igra_crds::{GroupPolicySpec, convert::rules_of};
use igra_devnet::{Node, start_secured};
use igra_group::{Depths, SOMPI_PER_KAS, Sompi};
use nix::{
    sys::signal::{Signal, killpg},
    unistd::Pid,
};
use serde_json::json;
use tokio::process::{Child, ChildStdin};

use super::postgres::Postgres;
use crate::{
    packages::{require_key, variables, with_python},
    world::{Plan, World, commands},
};

const GUIDE: &str = include_str!("../../../../../docs/guides/pay-miners.md");

/// The balances have 12 decimals.
const UNITS_PER_SOMPI: u64 = 10_000;
pub const UNITS_PER_KAS: u64 = UNITS_PER_SOMPI * SOMPI_PER_KAS;

/// A miner's address, and earnings in the units of the balances.
pub type Credit = (String, u64);

/// A recipient's address, a transaction, and an amount in sompi.
pub type Payment = (String, String, u64);

pub struct Site {
    pub world: World,
    /// The start of a shell line that sets the guide's variables.
    shell: String,
    _database: Postgres,
}

/// One run of the scheduled command.
pub struct Run {
    script: Child,
    _input: ChildStdin,
}

/// Kills the script's process group when the test closes the pipe, also by dying of Ctrl-C.
const UNTIL_INPUT_ENDS: &str = "exec 3<&0 </dev/null; { read -r _ <&3 || kill -KILL 0; } &";

impl Site {
    /// The group has no funds yet, and the miners have no balances.
    pub async fn start(node: Node, depths: Depths) -> Self {
        let (database, policy) = (Postgres::start().await, policy());
        let destinations = policy.destinations.clone();
        let mut world = World::prepare(node, Plan { policy, ..Plan::default() }).await;
        let production = |config: &mut Config| {
            (config.depths, config.log.level) = (depths, LogConfig::default().level);
            config.api.rate_limit_per_second = RATE_LIMIT_PER_SECOND;
            config.api.rate_limit_burst = RATE_LIMIT_BURST;
        };
        for signer in &world.fleet.signers {
            world.fleet.group = signer.change_config(production).unwrap().group().unwrap();
        }
        require_key(&world);
        let python = with_python(&world).await;
        world.fleet.change_policy(|policy| policy.destinations = destinations.clone()).unwrap();
        // The guide's spending limit takes the place of this one.
        start_secured(&mut world.fleet, Sompi::ZERO).await.unwrap();
        world.ready().await;
        let token = fs::read_to_string(world.fleet.folder().join("api.token")).unwrap();
        // A killed run leaves its temporary folder behind.
        let shell =
            format!("{}{}{python} export TMPDIR=\"$PWD\";", variables(&world, &token), database.variables());
        let site = Self { world, shell, _database: database };
        site.step("3. Add payouts to the database").await;
        site
    }

    /// Runs the commands of a section of the guide. Returns what they print.
    pub async fn step(&self, section: &str) -> String {
        self.shell(&commands(GUIDE, section)).await
    }

    pub async fn shell(&self, line: &str) -> String {
        self.world.shell(&format!("{} {line}", self.shell)).await
    }

    /// Starts the guide's command in a process group of its own, as a scheduler does.
    pub fn schedule(&self) -> Run {
        let line =
            format!("{UNTIL_INPUT_ENDS}\n{} {}", self.shell, commands(GUIDE, "4. Schedule the payout"));
        let mut script = self.world.command(&line).stdin(Stdio::piped()).process_group(0).spawn().unwrap();
        Run { _input: script.stdin.take().unwrap(), script }
    }

    /// Saves the database as `backup.sql`, or the part that these flags of `pg_dump` select.
    pub async fn back_up(&self, flags: &str) {
        self.shell(&format!("pg_dump --clean --file backup.sql {flags}")).await;
    }

    pub async fn restore(&self) {
        self.shell("psql -Xq --single-transaction --set ON_ERROR_STOP=1 --file backup.sql").await;
    }

    /// Runs the guide's command, which must fail. Returns its errors.
    pub async fn failure(&self) -> String {
        self.shell(&format!("if {} 2>&1; then exit 1; fi", commands(GUIDE, "4. Schedule the payout").trim()))
            .await
    }

    /// Adds to the balances, as the pool's own software does.
    pub async fn credit(&self, credits: &[Credit]) {
        let row = |(address, units): &Credit| {
            format!("('{address}', {}.{:012})", units / UNITS_PER_KAS, units % UNITS_PER_KAS)
        };
        let rows = Vec::from_iter(credits.iter().map(row)).join(", ");
        let add = "ON CONFLICT (address) DO UPDATE SET amount = balances.amount + excluded.amount";
        self.sql(&format!("INSERT INTO balances VALUES {rows} {add}")).await;
    }

    /// Returns the rows of a statement's result.
    pub async fn sql(&self, statement: &str) -> Vec<Vec<String>> {
        fs::write(self.world.fleet.folder().join("statement.sql"), statement).unwrap();
        let rows = self.shell("psql -XqAt --set ON_ERROR_STOP=1 --file statement.sql").await;
        rows.lines().map(|row| row.split('|').map(str::to_owned).collect()).collect()
    }

    pub async fn payouts_that_are(&self, state: &str) -> usize {
        self.sql(&format!("SELECT id FROM payouts WHERE state = '{state}'")).await.len()
    }

    /// Checks that each miner's UTXOs and a balance below 1 KAS add up to the miner's credits, and that these UTXOs are
    /// the paid payouts of the database. Returns them in order.
    pub async fn assert_paid_once(&self, credits: &[Credit]) -> Vec<Payment> {
        let mut earned = BTreeMap::<&str, u64>::new();
        for (address, units) in credits {
            *earned.entry(address.as_str()).or_default() += units;
        }
        let balances = self.sql("SELECT address, (amount * 1e12)::bigint FROM balances").await;
        assert_eq!(balances.len(), earned.len());
        let mut on_chain = Vec::new();
        for row in &balances {
            let (address, balance) = (&row[0], row[1].parse::<u64>().unwrap());
            let utxos = self.world.coins_at(address).await;
            let received: u64 = utxos.iter().map(|(_, sompi)| sompi).sum();
            assert_eq!(
                received * UNITS_PER_SOMPI + balance,
                earned[address.as_str()],
                "{address}: {utxos:?}"
            );
            assert!(balance < UNITS_PER_KAS, "{address} is still owed {balance}");
            on_chain
                .extend(utxos.into_iter().map(|(transaction, sompi)| (address.clone(), transaction, sompi)));
        }
        let paid = "SELECT address, transaction, (amount * 1e8)::bigint FROM payouts WHERE state = 'paid'";
        let payment =
            |row: Vec<String>| -> Payment { (row[0].clone(), row[1].clone(), row[2].parse().unwrap()) };
        let mut recorded = Vec::from_iter(self.sql(paid).await.into_iter().map(payment));
        on_chain.sort();
        recorded.sort();
        assert_eq!(recorded, on_chain);
        on_chain
    }
}

impl Run {
    pub async fn succeeds(mut self) -> bool {
        self.script.wait().await.unwrap().success()
    }

    /// Sends SIGKILL to the script and to the programs that it has started. It must not have ended by itself.
    pub async fn kill(mut self) {
        assert_eq!(self.script.try_wait().unwrap(), None);
        killpg(Pid::from_raw(self.script.id().unwrap().try_into().unwrap()), Signal::SIGKILL).unwrap();
        self.script.wait().await.unwrap();
    }
}

/// The guide's fields, and an approval tier above the largest payout, as the guide advises.
fn policy() -> PolicyFile {
    let fields = GUIDE.split("```").find_map(|block| block.strip_prefix("yaml")).unwrap();
    let mut policy = rules_of(&serde_yaml::from_str::<GroupPolicySpec>(fields).unwrap()).unwrap();
    policy.restrictions =
        serde_json::from_value(json!({"above": [{"amount": "10000", "wait": "12h"}]})).unwrap();
    policy
}
