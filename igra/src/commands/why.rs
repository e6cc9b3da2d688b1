//! `igra why`: says what a payment waits for.

use std::time::Duration;

use anyhow::{Context, Result, bail};
use clap::Args;
use igra_api::{
    CheckStatus, Client,
    client::Url,
    routes::{self, Route},
};
use igra_crds::role::Role;
use igra_tx::EventKey;
use tokio::time::timeout;

use crate::{
    connect::{ClusterGroup, Target, port_forward::PortForward},
    payments::{
        bridge_message::{Lookup, MESSAGES},
        lookup::{Payment, Unknown, Which},
    },
    terminal::{Output, Progress, in_words},
};

pub const EXAMPLES: &str = "Examples:
  igra why invoice-17
  igra why invoice-17 --source desk --output json
  igra why invoice-17 --url https://treasury.example.org --access anna
  igra why 0x5c1f… --group bridge

Each member reports what the payment is waiting for, and what would unblock it. For the id of a Hyperlane message, the
relayer reports too, because the members store no message that they reject.";

const RELAYER_TIMEOUT: Duration = Duration::from_secs(10);

#[derive(Args, Debug)]
pub struct Why {
    #[command(flatten)]
    which: Which,
    /// The URL of a relayer's --metrics address [default: the group's relayer on Kubernetes]
    #[arg(long, value_name = "URL")]
    relayer: Option<Url>,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
    #[command(flatten)]
    target: Target,
}

impl Why {
    pub async fn run(self) -> Result<()> {
        let mut members = self.target.readers(&[]).await?;
        let (network, signers) = (members.wallet.network, &mut members.signers);
        let key = self.which.as_key().filter(|_| self.which.source.is_none());
        let asked = async { Some(look_up(self.relayer(members.in_cluster.as_ref())?, key?).await) };
        let (found, lookup) = tokio::join!(self.which.find(network, signers), asked);
        let has_relayer = lookup.is_some();
        let lookup = lookup.and_then(|it| it.inspect_err(|error| Progress::new().warn(in_words(error))).ok());
        let message = lookup.as_ref().and_then(|lookup| lookup.message.clone());
        let mut payment = match (found, key) {
            (Err(error), Some(key)) if error.is::<Unknown>() && message.is_some() => {
                Payment::ask(key, None, signers).await
            }
            (Err(error), Some(_)) if error.is::<Unknown>() => {
                bail!("{}\n{}", in_words(&error), if_message(lookup.as_ref(), has_relayer))
            }
            (found, _) => found?,
        };
        payment.message =
            message.filter(|it| payment.events().all(|event| *event.event.as_bytes() == it.id.0));
        payment.find_replacement(&self.which.payment, network, signers).await;
        payment.print(self.output);
        Ok(())
    }

    fn relayer(&self, in_cluster: Option<&ClusterGroup>) -> Option<Client> {
        let declared = in_cluster.filter(|it| it.group.spec.relayer.is_some());
        let pod = declared.map(|it| PortForward::to_companion(&it.cluster, &it.group, Role::Relayer));
        self.relayer.clone().map(Client::at).or(pod.map(Client::over))
    }
}

async fn look_up(mut relayer: Client, id: EventKey) -> Result<Lookup> {
    let route = Route::untyped(Default::default(), &format!("{MESSAGES}/{id}"));
    let ask = async {
        let (lookup, health) = (relayer.call(route, &()).await?, relayer.call(routes::HEALTH, &()).await?);
        for check in health.checks.iter().filter(|check| check.status == CheckStatus::Fail) {
            Progress::new().warn(format!("the relayer is not ready: {}", check.message));
        }
        anyhow::Ok(lookup)
    };
    timeout(RELAYER_TIMEOUT, ask)
        .await
        .context("the relayer does not respond")?
        .context("could not ask the relayer")
}

/// The advice for 64 hex digits that nobody knows.
fn if_message(lookup: Option<&Lookup>, has_relayer: bool) -> String {
    const ONLY: &str = "Only a relayer knows a bridge message that no member has accepted";
    match lookup {
        Some(Lookup { first_block, next_block: Some(end), .. }) => format!(
            "The relayer has no such message either, in the confirmed blocks {}before {end}. The message may be outside \
             these blocks, or may have left the relayer's list unpaid long ago. Or this is the hash of a transaction, \
             and not a message id",
            first_block.map(|first| format!("from {first} and ")).unwrap_or_default()
        ),
        _ if has_relayer => format!("{ONLY}. On Kubernetes, `igra status` says why the relayer is not ready"),
        _ => format!("{ONLY}: pass --relayer URL"),
    }
}
