//! Finds all that is needed to ask a group for payments: on Kubernetes, or at the URLs of signers that run elsewhere.

use std::{collections::BTreeSet, path::PathBuf};

use anyhow::{Result, ensure};
use clap::Args;
use igra_api::GroupAnswer;
use igra_crds::convert::group_of;
use igra_group::GroupId;

use crate::{
    connect::{ClusterGroup, Signer, Target, group_view},
    keys::{Credentials, KeyFile},
    members::trust::{members_needed, strictest_witnesses},
    payments::{
        lookup::known_sources,
        request::{Source, Wallet},
        rules::Rules,
    },
};

/// Which wallet pays, and by which rule.
#[derive(Args, Debug)]
pub struct PayerFlags {
    /// The source in the policy under which you request the payment [default: the only one that you can use]
    #[arg(long, value_name = "NAME")]
    pub source: Option<String>,
    /// Without Kubernetes: the GroupPolicy's manifest, or a signer's policy.yaml. `pay` needs none with --connection
    #[arg(long, value_name = "FILE", requires = "direct")]
    policy: Option<PathBuf>,
    #[command(flatten)]
    pub key_file: KeyFile,
    #[command(flatten)]
    pub target: Target,
}

pub struct Payer {
    pub wallet: Wallet,
    pub rules: Rules,
    pub source: Source,
    /// The names under which the members record this person's cancels: that of the key, and that of the tokens.
    pub names: Vec<String>,
    /// The recipients' names that the policy has, and that not all members confirm.
    pub disputed_names: Vec<String>,
    pub signers: Vec<Signer>,
    /// The number of members in the cluster or at the URLs, also those that do not answer.
    pub members: usize,
    /// How many members may lie, according to the SignerGroup or the connection file. 0 without either.
    liars: u8,
    pub group: String,
    /// `None` without Kubernetes.
    pub namespace: Option<String>,
}

impl PayerFlags {
    /// Takes the group and the source of a PaymentRequest, unless the arguments name others.
    pub fn default_to(&mut self, spec: &igra_crds::PaymentRequestSpec) {
        self.target.group.get_or_insert_with(|| spec.group_ref.name.clone());
        self.source.get_or_insert_with(|| spec.source.clone());
    }

    /// Fails with only a connection file, which does not know the policy's other sources and approvers.
    pub fn check_has_policy(&self, work: &str) -> Result<()> {
        let has_policy = self.policy.is_some() || self.target.urls.connection.is_none();
        ensure!(has_policy, "{work} needs the whole policy: add --policy with the group's policy.yaml");
        Ok(())
    }

    pub async fn open(&self) -> Result<Payer> {
        let mut payer = match (&self.policy, &self.target.urls.connection) {
            (Some(file), _) => self.at_urls(Rules::of_file(file)?).await?,
            (None, Some(connection)) => self.at_urls(Rules::of_connection(connection)?).await?,
            (None, None) if self.target.urls.are_given() => {
                anyhow::bail!("--url needs --policy with the group's policy.yaml")
            }
            (None, None) => self.on_kubernetes().await?,
        };
        payer.check_names().await;
        Ok(payer)
    }

    /// The same, but with only a connection file it takes the policy from the members.
    pub async fn open_with_whole_policy(&self) -> Result<Payer> {
        let mut payer = self.open().await?;
        let (None, Some(connection)) = (&self.policy, &self.target.urls.connection) else { return Ok(payer) };
        let (threshold, quorum) = connection.threshold_and_quorum()?;
        let rules = Rules::of_members(&mut payer.signers, members_needed(threshold, quorum)).await?;
        payer.rules = rules.for_source(connection.source.as_deref());
        payer.source = Source::choose(&payer.rules, connection.source.as_deref(), connection.key()?)?;
        payer.check_names().await;
        Ok(payer)
    }

    async fn on_kubernetes(&self) -> Result<Payer> {
        let reached = self.target.in_cluster().await?;
        let ClusterGroup { cluster, group, wallet, access } = &reached;
        let name = group.metadata.name.clone().unwrap_or_default();
        let rules = Rules::of_resource(&group.spec.policy_ref.name, &reached.policy().await?.spec);
        let rules = rules.for_source(self.source.as_deref());
        let source =
            Source::choose(&rules, self.source.as_deref(), Credentials::key(Some(access), &self.key_file)?)?;
        let signers = reached.ready_ones().await?;
        let members = group.spec.members.iter().filter(|member| member.local.is_some()).count();
        let liars = group_of(&group.spec).map_or(0, |it| it.quorum().tolerates_lying(it.threshold()));
        Ok(Payer {
            wallet: *wallet,
            rules,
            names: source.approver().into_iter().chain(access.name()).collect(),
            disputed_names: Vec::new(),
            source,
            signers,
            members,
            liars,
            group: name,
            namespace: Some(cluster.namespace.clone()),
        })
    }

    async fn at_urls(&self, rules: Rules) -> Result<Payer> {
        let wanted =
            self.source.as_deref().or_else(|| self.target.urls.connection.as_ref()?.source.as_deref());
        let rules = rules.for_source(wanted);
        let key = Credentials::key(self.target.urls.access().as_ref(), &self.key_file)?;
        let source = Source::choose(&rules, wanted, key)?;
        let (signers, silent, wallet) = self.target.urls.identify().await?;
        let name = self.target.group.clone().unwrap_or_else(|| wallet.group.to_string()[..8].to_owned());
        let members = signers.len() + silent.len();
        let liars = self.target.urls.connection.as_ref().map_or(Ok(0), |connection| connection.liars())?;
        let of_tokens = self.target.urls.access().and_then(|access| access.name());
        let names = source.approver().into_iter().chain(of_tokens).collect();
        Ok(Payer {
            wallet,
            rules,
            source,
            names,
            disputed_names: Vec::new(),
            signers,
            members,
            liars,
            group: name,
            namespace: None,
        })
    }
}

impl Payer {
    /// An editor can write any name into the GroupPolicy. So a name counts only if the members give it the same address.
    async fn check_names(&mut self) {
        if !self.rules.policy.destinations.names.is_empty() {
            let views = self.views().await;
            let agree = |name: &String, to: &String| {
                views.iter().all(|view| view.recipient_names.get(name) == Some(to))
            };
            let names = &mut self.rules.policy.destinations.names;
            let disputed = names.extract_if(.., |name, to| views.is_empty() || !agree(name, to));
            self.disputed_names = disputed.map(|(name, _)| name).collect();
        }
    }

    async fn views(&mut self) -> Vec<GroupAnswer> {
        group_view::of_each(&mut self.signers).await
    }

    /// How many members must say a thing, so that an honest one is among them.
    pub async fn witnesses(&mut self) -> usize {
        let views = self.views().await;
        strictest_witnesses(&views, self.wallet.network, self.liars)
    }

    /// The same, but at most the members at hand. Where the caller knows the group, no member can raise the number.
    pub async fn witnesses_at_hand(&mut self) -> usize {
        let needed = match self.liars {
            0 => self.witnesses().await,
            liars => usize::from(liars) + 1,
        };
        needed.min(self.members)
    }

    /// Fails while the predecessor's funds have not arrived, because it may still pay.
    pub async fn predecessor(&mut self) -> Result<Option<GroupId>> {
        let views = self.views().await;
        let predecessor = views.iter().find_map(|it| it.succeeded());
        ensure!(
            predecessor.is_some() || views.iter().all(|it| it.predecessor.is_none()),
            "{} cannot pay until the funds of its predecessor have arrived: see igra move",
            self.group
        );
        Ok(predecessor)
    }

    /// Fails if all members say that the group has moved.
    pub async fn check_not_moved(&mut self) -> Result<()> {
        let views = self.views().await;
        let successor = views.iter().find_map(|it| Some(format!(" {}", it.successor.as_ref()?.address)));
        ensure!(
            views.is_empty() || !views.iter().all(|it| it.has_moved()),
            "{} has moved to its successor{}. When the move is final, run the same command for that \
             group: it continues where it stopped, and pays nothing twice",
            self.group,
            successor.unwrap_or_default()
        );
        Ok(())
    }

    /// The sources that the members remember and the policy has no more. Lines of a list may have been paid under them.
    pub async fn former_sources(&mut self) -> BTreeSet<String> {
        let known = known_sources(&mut self.signers).await.unwrap_or_default();
        known.into_iter().filter(|name| !self.rules.has_source(name)).collect()
    }
}
