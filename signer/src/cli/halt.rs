//! `igra-signer halt`: halts one member or all of them, shows a halt, or clears it.

use std::path::PathBuf;

use anyhow::{Context, bail, ensure};
use clap::{Args, Subcommand};
use futures::future::join_all;
use igra_api::{AdminRequest, ClearHalt, client::Token, routes};
use igra_config::{Config, MemberConfig, defaults::CONFIG_FILE};
use serde::Serialize;

use crate::{
    audit::visible,
    cli::{
        Output,
        admin_commands::{AdminCommand, Status, part, show},
        connect::{Address, SignerClient, read_token},
    },
};

pub(super) const EXAMPLES: &str = "Examples:
  igra-signer halt --reason \"anna: the desk's laptop was stolen\"
  igra-signer halt --all --reason \"anna: the desk's laptop was stolen\" --token-file - < halt.token
  igra-signer halt status
  igra-signer halt clear --reason \"anna: the desk has a new key\"

A halted member signs no payment, even after a restart, until its administrator clears the halt. Payments
that were signed before the halt may still go through. `clear` clears only the halt reasons that it prints, and
fails if another reason is added while it runs.

--all halts every member in the configuration and reports which members halted. It fails if any member did not halt.
The other members require a token with the role halt, which permits nothing else. They are contacted at their gossip
address on this signer's API port, or at the address given with --at.

TLS is used for members that require it. Such a member must present either the same certificate as this signer, or a
certificate that is valid for its address. The issuer must then be a public CA, the CA in SSL_CERT_FILE, or the CA
in a ca.crt next to this signer's certificate. A signer's pod on Kubernetes has no such file.";

const FIELDS: [&str; 3] = ["stopped", "halt", "interventions"];

#[derive(Debug, Args)]
#[command(args_conflicts_with_subcommands = true, subcommand_negates_reqs = true)]
pub(super) struct Halt {
    #[command(subcommand)]
    later: Option<HaltSubcommand>,
    /// The config.yaml of the local signer
    #[arg(long, value_name = "FILE", default_value = CONFIG_FILE)]
    config: PathBuf,
    /// The reason, which is recorded permanently for later review
    #[arg(long, value_name = "TEXT", required = true)]
    reason: Option<String>,
    /// Halt the other members of the group as well
    #[arg(long)]
    all: bool,
    /// A token with the role halt for the other members: a file, or - for standard input
    #[arg(long, value_name = "FILE", requires = "all")]
    token_file: Option<PathBuf>,
    /// The URL or HOST:PORT of a member's API, if it is not at the member's gossip address and this signer's API port
    #[arg(long, value_name = "MEMBER=URL", value_parser = member_at, requires = "all")]
    at: Vec<(String, Address)>,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

#[derive(Debug, Subcommand)]
enum HaltSubcommand {
    /// Shows whether the signer is halted, since when and why.
    #[command(after_help = EXAMPLES)]
    Status(Status),
    /// Clears the halt, so that the signer approves and signs again. Fix the cause first.
    #[command(after_help = EXAMPLES)]
    Clear(AdminCommand),
}

#[derive(Debug, Default, Serialize)]
#[serde(rename_all = "camelCase")]
struct HaltReport {
    halted: Vec<String>,
    not_halted: Vec<HaltFailure>,
}

#[derive(Debug, Serialize)]
struct HaltFailure {
    member: String,
    error: String,
}

impl Halt {
    pub(super) async fn run(self) -> anyhow::Result<()> {
        match &self.later {
            Some(HaltSubcommand::Status(status)) => status.show(&FIELDS).await,
            Some(HaltSubcommand::Clear(order)) => clear(order).await,
            None => self.now().await,
        }
    }

    async fn now(&self) -> anyhow::Result<()> {
        let config = Config::load(&self.config)?;
        let order = &AdminRequest::new(self.reason.clone().context("--reason is missing")?);
        if !self.all {
            let answer = SignerClient::local(&config).call(routes::HALT.verbatim(), order).await?;
            return show(&answer.json, self.output);
        }
        for (name, _) in &self.at {
            ensure!(
                config.members.iter().any(|member| member.name == *name),
                "the group has no member {name}"
            );
        }
        let token = self.token_file.as_deref().map(read_token).transpose()?;
        let asked = config.members.iter().map(|member| self.halt(&config, member, &token, order));
        let mut report = HaltReport::default();
        for (member, halted) in config.members.iter().zip(join_all(asked).await) {
            let member = member.name.clone();
            match halted {
                Ok(()) => report.halted.push(member),
                Err(error) => report.not_halted.push(HaltFailure { member, error: format!("{error:#}") }),
            }
        }
        show(&serde_json::to_value(&report)?, self.output)?;
        match report.not_halted.len() {
            0 => Ok(()),
            failed => bail!(
                "{failed} of {} members did not halt: run `igra-signer halt` on the host or in the pod of \
                 each of them, or suspend the group",
                config.members.len()
            ),
        }
    }

    /// Sends the halt to each possible address of a member, until that member responds.
    async fn halt(
        &self,
        config: &Config,
        member: &MemberConfig,
        token: &Option<Token>,
        order: &AdminRequest,
    ) -> anyhow::Result<()> {
        if member.name == config.member {
            return SignerClient::local(config).call(routes::HALT, order).await.map(drop);
        }
        let given = self.at.iter().filter(|(name, _)| *name == member.name);
        let mut addresses = Vec::from_iter(given.map(|(_, api)| api.clone()));
        if addresses.is_empty() {
            let port = config.api.listen.port();
            addresses.extend(member.addresses.iter().map(|gossip| Address::HostPort(gossip.with_port(port))));
        }
        let (own_certificate, mut failed) = (config.api.tls.as_ref().map(|tls| &tls.certificate_file), None);
        for address in addresses {
            let halted = async {
                let signer = address.connect(token.clone(), own_certificate.cloned()).await?;
                signer.for_member(&member.name).call(routes::HALT, order).await
            };
            match halted.await {
                Ok(answer) if answer.member == member.name => return Ok(()),
                Ok(answer) => {
                    failed =
                        Some(anyhow::anyhow!("member {:?} responded at that address instead", answer.member))
                }
                Err(error) => failed = Some(error),
            }
        }
        Err(failed.context("the configuration has no address for this member")?)
    }
}

/// Prints the reasons of the halt, and clears only those. A reason that is added meanwhile stays.
async fn clear(AdminCommand { target, why }: &AdminCommand) -> anyhow::Result<()> {
    let mut signer = target.connect().await?;
    let text = signer.group().await?.typed.state.halt.map(|halt| halt.text);
    if let Some(text) = &text {
        eprintln!("clearing the halt: {}", visible(text));
    }
    let group = signer.call(routes::CLEAR_HALT.verbatim(), &ClearHalt::new(why.reason.clone(), text)).await?;
    show(&part(&group.json, &FIELDS), why.output)
}

fn member_at(text: &str) -> anyhow::Result<(String, Address)> {
    let (member, api) = text.split_once('=').context("not of the form MEMBER=URL or MEMBER=HOST:PORT")?;
    Ok((member.to_owned(), api.parse()?))
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use clap::Parser;

    #[derive(Parser)]
    struct Asked {
        #[command(flatten)]
        order: AdminCommand,
    }

    /// `igra-signer halt clear --reason TEXT`
    pub(crate) async fn clear_halt(api: &str, reason: &str) -> anyhow::Result<()> {
        clear(&Asked::parse_from(["igra-signer", "--api", api, "--reason", reason]).order).await
    }
}
