//! `igra-signer pin` and `policy`: pin a member's key to its owners, and confirm their policy.

use std::{
    fs, io,
    path::{Path, PathBuf},
};

use anyhow::{Context, bail};
use clap::{Args, Subcommand};
use igra_api::{DenialCode, EventQuery, PolicyConfirmation, routes};
use igra_config::{Config, defaults::CONFIG_FILE, text::visible};
use igra_group::Digest;
use serde_json::json;

use crate::{
    cli::{
        Output,
        admin_commands::{AdminCommand, Status, part, show},
        connect::SignerClient,
    },
    keys::{KeyError, Secret, SigningKey, read_password},
    policy::owners::check_pin,
};

pub(crate) const PIN_EXAMPLES: &str = "Examples:
  igra-signer pin --config config.yaml 6f3a…

First put the owners' signed-policy.yaml next to the member's policy.yaml. The argument is the hash of the owners,
which `igra policy sign` prints. After pinning, restart the member and confirm the policy. To change the owners, pin
again.
Delete or pin every other copy of the key that could be given to a signer.";

pub(crate) const POLICY_EXAMPLES: &str = "Examples:
  igra-signer policy status
  igra-signer policy confirm --reason \"anna read the hash to me\" 9c1d…

After a new database, a quarantine or a change of owners, a member with owners signs nothing until its policy is
confirmed. Get the hash from the owners, not from this member, because someone may have given the member an old
policy.";

#[derive(Debug, Args)]
pub(super) struct Pin {
    /// The member's config.yaml, which names its key file
    #[arg(long, value_name = "FILE", default_value = CONFIG_FILE)]
    config: PathBuf,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
    /// The hash of the owners, obtained from the owners themselves
    #[arg(value_name = "OWNERS")]
    owners: Digest,
}

#[derive(Debug, Subcommand)]
pub(super) enum Policy {
    /// Shows which signed policy the member has, and whether it is confirmed.
    #[command(after_help = POLICY_EXAMPLES)]
    Status(Status),
    /// Confirms that this is the owners' newest policy, so that the member signs under it.
    #[command(after_help = POLICY_EXAMPLES)]
    Confirm(ConfirmPolicy),
}

#[derive(Debug, Args)]
pub(super) struct ConfirmPolicy {
    #[command(flatten)]
    order: AdminCommand,
    /// End the policy's timelock early, so that its looser rules take effect immediately
    #[arg(long)]
    end_delay: bool,
    /// Restart the timelock, with this signed-policy.yaml as the previous policy. `-` reads standard input
    #[arg(long, value_name = "FILE", conflicts_with = "end_delay")]
    previous: Option<PathBuf>,
    /// The hash of the policy, which `igra policy sign` prints
    #[arg(value_name = "HASH")]
    hash: Digest,
}

impl Pin {
    /// Writes the pin only if the member could start with it, so that nobody pins owners who cannot sign.
    pub(super) fn run(self) -> anyhow::Result<()> {
        let config = Config::load(&self.config)?;
        let group = config.group()?;
        let me = group.index_by_name(&config.member).context("the group has no member of this name")?;
        let password = config.keys.password_file.as_deref().map(read_password).transpose()?;
        let (key_file, password) = (&config.keys.signing_key_file, password.as_deref().map(String::as_str));
        let secret = match Secret::read_with(key_file, password) {
            Err(KeyError::Wrapped(_)) => bail!(
                "the key file {} is wrapped by Vault, and a signer may not encrypt: use `igra policy pin`, or pin a \
                 plain copy of the key and wrap that copy",
                key_file.display()
            ),
            read => read?,
        };
        SigningKey::from_secret(&secret, &key_file.display().to_string())?.check_member(&group, me)?;
        check_pin(self.owners, &config, &group)?;
        secret.pinned(self.owners).replace(key_file, password)?;
        match self.output {
            Output::Text => println!(
                "The key of {} is pinned. Restart the member, and then confirm its policy.",
                config.member
            ),
            Output::Json => println!("{}", json!({"member": config.member, "owners": self.owners})),
        }
        Ok(())
    }
}

impl Policy {
    pub(super) async fn run(self) -> anyhow::Result<()> {
        match self {
            Self::Status(status) => status.show(&["signedPolicy"]).await,
            Self::Confirm(ConfirmPolicy {
                order: AdminCommand { target, why },
                end_delay,
                previous,
                hash,
            }) => {
                let mut confirmation = PolicyConfirmation::new(hash, end_delay, why.reason);
                confirmation.previous = previous.as_deref().map(read_document).transpose()?;
                let mut signer = target.connect().await?;
                let notice = if end_delay { early_end(&mut signer).await } else { Ok(String::new()) };
                let group = signer.call(routes::CONFIRM_POLICY.verbatim(), &confirmation).await?;
                match notice {
                    Ok(notice) => eprint!("{notice}"),
                    Err(error) => eprintln!("could not list the payments that the timelock held: {error:#}"),
                }
                show(&part(&group.json, &["signedPolicy"]), why.output)
            }
        }
    }
}

/// Lists the held payments that `--end-delay` releases here. An approval tier may belong to either policy.
async fn early_end(signer: &mut SignerClient) -> anyhow::Result<String> {
    let mut notice =
        "--end-delay ends the timelock at this member, so the policy's looser rules take effect at once.\n"
            .to_owned();
    let mut after = None;
    loop {
        let page = signer.call(routes::EVENTS, &EventQuery::held(after)).await?;
        for event in page.events {
            let fate = match event.denial.as_ref().and_then(|denial| denial.code.known()) {
                Some(DenialCode::Baseline) => "released",
                Some(DenialCode::AwaitsApprovers | DenialCode::Wait) => {
                    "released if only the previous policy requires its approvals or wait"
                }
                _ => continue,
            };
            let id = event.id.unwrap_or_else(|| event.event.to_string());
            let (amount, to) = (event.amount_sompi.unwrap_or_default(), event.recipient.unwrap_or_default());
            notice += &visible(&format!("{fate}: {id}, {amount} to {to}"));
            notice.push('\n');
        }
        after = page.next;
        if after.is_none() {
            return Ok(notice);
        }
    }
}

fn read_document(file: &Path) -> anyhow::Result<String> {
    if file != Path::new("-") {
        return fs::read_to_string(file).with_context(|| format!("could not read {}", file.display()));
    }
    Ok(io::read_to_string(io::stdin())?)
}
