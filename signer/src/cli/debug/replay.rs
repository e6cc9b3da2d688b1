//! `igra-signer debug replay-request`: runs an exported payment request through a fresh core, and prints each step.

use std::{
    fs,
    io::{IsTerminal, Read, stdin, stdout},
    path::PathBuf,
};

use anyhow::{Context, bail};
use clap::Args;
use igra_core::{Intake, Records, UnixSeconds};
use igra_group::Sompi;
use tracing_subscriber::fmt;

use super::{export::Exported, simulation::Simulation};
use crate::{app::offline::policy_of, cli::Output, events::Verifier};

/// The most UTXOs that the group has in a replay. A proposal does not spend more.
const MAX_COINS: u64 = 64;

#[derive(Debug, Args)]
pub(crate) struct Replay {
    /// The output of `export-request`, or - for standard input
    #[arg(value_name = "FILE")]
    file: PathBuf,
    /// When the request arrives, as a Unix timestamp in seconds [default: when the file was exported]
    #[arg(long, value_name = "SECONDS")]
    at: Option<u64>,
    /// The group's balance in KAS [default: the balance in the file, or else enough for the payment]
    #[arg(long, value_name = "KAS", value_parser = Sompi::from_kas)]
    funds: Option<Sompi>,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

impl Replay {
    pub(crate) fn run(self) -> anyhow::Result<()> {
        let exported = serde_json::from_slice(&self.read()?)
            .context("this is not the output of `igra-signer debug export-request`")?;
        let log = fmt().with_max_level(tracing::Level::DEBUG).with_writer(stdout).with_target(false);
        let log = if stdout().is_terminal() { log } else { log.with_ansi(false) };
        let started = match self.output {
            Output::Json => log.json().flatten_event(true).without_time().try_init(),
            Output::Text => log.without_time().try_init(),
        };
        started.map_err(|error| anyhow::anyhow!("could not start the log: {error}"))?;
        self.replay(exported)
    }

    fn read(&self) -> anyhow::Result<Vec<u8>> {
        if self.file.as_os_str() != "-" {
            return fs::read(&self.file).with_context(|| format!("could not read {}", self.file.display()));
        }
        let mut text = Vec::new();
        stdin().read_to_end(&mut text).context("could not read standard input")?;
        Ok(text)
    }

    fn replay(&self, exported: Exported) -> anyhow::Result<()> {
        let Some(request) = exported.request.clone() else {
            bail!(
                "the file does not contain the request itself, because the payment had already finished \
                 when it was exported: `igra-signer audit` still shows the request"
            );
        };
        let group = exported.config.group()?;
        // The member accepted the request, so its attestations had not expired then. Time 0 skips that check.
        let event = match Verifier::new(&group, &exported.policy)?.verify_submission(request, UnixSeconds(0))
        {
            Ok(event) => event,
            Err(error) => {
                tracing::warn!(
                    code = error.code.as_str(),
                    "the request is rejected before the policy is evaluated: {error}"
                );
                return Ok(());
            }
        };
        let key = event.payment.event;
        let funds = self.coins(&exported, event.payment.amount);
        let others = exported.others.iter().filter_map(|row| row.parts());
        let at = UnixSeconds(self.at.unwrap_or(exported.written_at));
        let daa_score = exported.number("virtualDaa").unwrap_or_else(|| latest(&exported));
        let policy = policy_of(&exported.policy, &group)?;
        let mut rehearsal = Simulation::begin(&group, policy, Records::read(others)?, at, daa_score, &funds)?;
        if let Intake::Denied(denial) = rehearsal.pay(event.into()) {
            tracing::warn!(
                code = denial.code.as_str(),
                "a member's API would refuse the request with this code"
            );
        }
        if let Some(explanation) = rehearsal.explain(&key) {
            tracing::info!("{explanation}");
        }
        Ok(())
    }

    /// Returns as many UTXOs as the group had, all of one size, or one large UTXO if the balance is unknown.
    fn coins(&self, exported: &Exported, amount: Sompi) -> Vec<Sompi> {
        let told = exported.sompi("spendableSompi");
        let Some(funds) = self.funds.or(told) else {
            tracing::info!(
                "the file does not contain the group's balance, so the replay assumes enough funds"
            );
            return vec![amount.saturating_add(amount).saturating_add(Sompi(igra_group::SOMPI_PER_KAS))];
        };
        let count = exported.number("coins").unwrap_or(1).clamp(1, MAX_COINS);
        tracing::info!(%funds, coins = count, "the group's balance in the replay");
        vec![Sompi(funds.0 / count); usize::try_from(count).unwrap_or(1)]
    }
}

/// The DAA score at which the last payment in the file was accepted.
fn latest(exported: &Exported) -> u64 {
    const SPENT: usize = 40;
    let paid = exported.others.iter().filter_map(|row| row.parts()).filter(|(_, key, _)| key.len() == SPENT);
    let accepted = paid.filter_map(|(_, key, _)| Some(u64::from_be_bytes(*key.first_chunk()?)));
    accepted.max().unwrap_or(0)
}
