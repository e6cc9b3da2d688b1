//! Asks whether a wallet that is taken over has ever paid through Igra. Its members cannot see that on a pruned node.

use std::io::IsTerminal;

use anyhow::Result;
use igra_crds::SignerGroup;
use kube::ResourceExt;

use super::Init;
use crate::{
    cluster::Cluster,
    connect::{PodExec, exec, group_view},
    terminal::{Progress, confirm, in_words},
};

const QUESTION: &str = "Is it true that no Igra signer has ever paid from this wallet? \
    If one has, the requests that it paid could be paid again.";
const REASON: &str = "igra init: no signer has paid from this wallet";

impl Init {
    /// Only a person can answer: a script that reruns after the loss of all PVCs would repeat an outdated answer.
    pub(super) async fn complete_history(
        &self,
        cluster: &Cluster,
        group: &SignerGroup,
        progress: &Progress,
    ) -> Result<()> {
        let local = group.spec.members.iter().filter(|it| it.local.as_ref().is_some_and(|it| !it.suspend));
        if !std::io::stdin().is_terminal() || self.timeout.is_zero() || group.spec.suspend {
            progress.warn(format!(
                "if the Kaspa node has pruned the wallet's past transactions, the members hold all payment \
                 requests. If no Igra signer has ever paid from this wallet, confirm that by running this \
                 command again in a terminal, or by running for each member: kubectl exec -n {} {}-MEMBER-0 \
                 -- igra-signer predecessor complete --reason 'new to Igra'",
                cluster.namespace,
                group.name_any()
            ));
            return Ok(());
        }
        let mut lacking = Vec::new();
        for member in local.map(|member| PodExec::new(cluster, group, &member.name)) {
            let look = async || member.group().await.map(|view| view.state);
            let reads = async || match look().await {
                Ok(view) if group_view::history(&view)?.decided => Ok(None),
                Err(error) if exec::is_hopeless(&error) => Err(error),
                Ok(_) | Err(_) => Ok(Some(format!("{} to start and to read the chain", member.member))),
            };
            if let Err(error) = progress.wait(*self.timeout, reads).await {
                progress.warn(format!(
                    "the members may hold all payment requests until you confirm that no Igra signer has \
                     ever paid from this wallet: {}",
                    in_words(&error)
                ));
                return Ok(());
            }
            if group_view::history(&look().await?)?.lacks_through.is_some() {
                lacking.push(member);
            }
        }
        if !lacking.is_empty() {
            progress.ask(|| confirm::ask(QUESTION, false))?;
        }
        for member in lacking {
            crate::backup::history::declare_complete(&member, REASON).await?;
            progress.done(format!(
                "{} has recorded that no Igra signer has paid from this wallet",
                member.member
            ));
        }
        Ok(())
    }
}
