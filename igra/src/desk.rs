//! Finds all that is needed to ask a group for payments: on Kubernetes, or at the URLs of signers that run elsewhere.

use std::{collections::BTreeSet, path::PathBuf};

use anyhow::{Context, Result, ensure};
use clap::Args;
use futures::future::join_all;
use igra_config::PolicyFile;
use igra_group::{GroupId, Network, Quorum, Threshold};
use igra_operator::validate::group_of;
use serde::Deserialize;

use crate::{
    access::Access,
    cluster::Target,
    group_answer::GroupAnswer,
    progress::Progress,
    reach::Reached,
    request::{Source, Wallet},
    rules::Rules,
    signer::Signer,
    url::Url,
};

/// Where the members of a group are.
#[derive(Args, Debug)]
pub struct Members {
    /// The group [default: the only one]
    #[arg(long, value_name = "NAME")]
    pub group: Option<String>,
    #[command(flatten)]
    pub target: Target,
    #[command(flatten)]
    pub direct: Direct,
}

/// Members that are reached without Kubernetes.
#[derive(Args, Debug)]
pub struct Direct {
    /// Without Kubernetes: the API of a member, as http://HOST:PORT or https://HOST. Repeat it for each member
    #[arg(long, value_name = "URL", conflicts_with_all = ["namespace", "context"])]
    pub url: Vec<Url>,
    /// Without Kubernetes: the folder with your api.token and approver.key, if the group needs them
    #[arg(long, value_name = "FOLDER", requires = "url")]
    pub access: Option<PathBuf>,
}

/// Which wallet pays, and by which rule.
#[derive(Args, Debug)]
pub struct From {
    #[command(flatten)]
    pub members: Members,
    /// The source of the policy under which you ask [default: the only one]
    #[arg(long, value_name = "NAME")]
    source: Option<String>,
    /// Without Kubernetes: the signers' policy.yaml
    #[arg(long, value_name = "FILE", requires = "url")]
    policy: Option<PathBuf>,
}

/// Everything that is needed to ask a group for payments.
pub struct Desk {
    pub wallet: Wallet,
    pub rules: Rules,
    pub source: Source,
    pub signers: Vec<Signer>,
    /// The number of local members or of URLs, also those that do not answer.
    pub members: usize,
    /// How many members may lie, according to the SignerGroup. 0 without Kubernetes.
    liars: u8,
    pub group: String,
    /// `None` without Kubernetes.
    pub namespace: Option<String>,
}

/// What a member says of itself.
#[derive(Deserialize)]
pub struct Identity {
    pub member: String,
    pub network: Network,
    pub group: GroupId,
}

impl Members {
    /// The signers, with the token that reads.
    pub async fn readers(&self) -> Result<Vec<Signer>> {
        if !self.direct.url.is_empty() {
            return Ok(self.direct.reach().await?.0);
        }
        let (cluster, group) = self.target.group(self.group.as_deref()).await?;
        Reached::of(cluster, group)?.readers(&[])
    }
}

impl Direct {
    pub fn access(&self) -> Option<Access> {
        self.access.clone().map(|folder| Access { folder })
    }

    /// The members that answer, and their wallet. Fails if none does, or if they belong to different groups.
    pub async fn reach(&self) -> Result<(Vec<Signer>, Wallet)> {
        let token = self.access().as_ref().map(Access::token_if_there).transpose()?.flatten();
        let mut signers = self.url.iter().map(|url| Signer::at(url, token.clone())).collect();
        let identities = identities(&mut signers).await.context(match token {
            Some(_) => "no --url answers",
            None => "no --url answers without a token (--access names a folder with one)",
        })?;
        let Identity { network, group, .. } = identities[0];
        let first = signers[0].member.clone();
        for (signer, identity) in signers.iter_mut().zip(identities) {
            ensure!(identity.group == group, "{first} and {} are members of different groups", signer.member);
            signer.member = identity.member;
        }
        Ok((signers, Wallet { network, group }))
    }
}

impl From {
    /// Takes the group and the source of a PaymentRequest, unless the arguments name others.
    pub fn default_to(&mut self, spec: &igra_crds::PaymentRequestSpec) {
        self.members.group.get_or_insert_with(|| spec.group_ref.name.clone());
        self.source.get_or_insert_with(|| spec.source.clone());
    }

    pub async fn open(&self) -> Result<Desk> {
        let mut desk = match &self.policy {
            None if self.members.direct.url.is_empty() => self.on_kubernetes().await?,
            None => anyhow::bail!("--url needs --policy with the signers' policy.yaml"),
            Some(file) => self.at_urls(Rules::of_file(file, PolicyFile::load(file)?)).await?,
        };
        desk.check_names().await;
        Ok(desk)
    }

    async fn on_kubernetes(&self) -> Result<Desk> {
        let (cluster, group) = self.members.target.group(self.members.group.as_deref()).await?;
        let wallet = Wallet::of(&group)?;
        let name = group.metadata.name.clone().unwrap_or_default();
        let access = Access::to(&group, wallet.group)?;
        let policy = &group.spec.policy_ref.name;
        let resource = cluster
            .policies()
            .get(policy)
            .await
            .with_context(|| format!("could not read the policy {policy}"))?;
        let rules = Rules::of_resource(policy, resource.spec)?;
        let source = Source::choose(&rules, self.source.as_deref(), access.approver()?)?;
        let signers = Signer::ready_ones(&cluster, &group, &access.token()?)?;
        let members = group.spec.members.iter().filter(|member| member.local.is_some()).count();
        let liars = group_of(&group.spec).map_or(0, |it| it.quorum().tolerates_lying(it.threshold()));
        Ok(Desk {
            wallet,
            rules,
            source,
            signers,
            members,
            liars,
            group: name,
            namespace: Some(cluster.namespace),
        })
    }

    async fn at_urls(&self, rules: Rules) -> Result<Desk> {
        let key = self.members.direct.access().as_ref().map(Access::approver).transpose()?.flatten();
        let source = Source::choose(&rules, self.source.as_deref(), key)?;
        let (signers, wallet) = self.members.direct.reach().await?;
        let name = self.members.group.clone().unwrap_or_else(|| wallet.group.to_string()[..8].to_owned());
        let members = self.members.direct.url.len();
        Ok(Desk { wallet, rules, source, signers, members, liars: 0, group: name, namespace: None })
    }
}

impl Desk {
    /// An editor can write any name into the GroupPolicy. So a name counts only if the members give it the same address.
    async fn check_names(&mut self) {
        if self.rules.has_names() {
            let groups = self.groups().await;
            let agree = |name: &str, to: &str| groups.iter().all(|group| group["recipientNames"][name] == to);
            self.rules.keep_names(|name, to| !groups.is_empty() && agree(name, to));
        }
    }

    async fn groups(&mut self) -> Vec<serde_json::Value> {
        join_all(self.signers.iter_mut().map(|signer| signer.get("/v1/group")))
            .await
            .into_iter()
            .flatten()
            .collect()
    }

    async fn views(&mut self) -> Vec<GroupAnswer> {
        join_all(self.signers.iter_mut().map(GroupAnswer::of)).await.into_iter().flatten().collect()
    }

    /// How many members must say a thing, so that an honest one is among them. The strictest answer counts.
    pub async fn witnesses(&mut self) -> usize {
        let network = self.wallet.network;
        let liars = |view: &GroupAnswer| {
            let threshold = Threshold::new(network, view.threshold, view.members.len()).ok()?;
            Some(Quorum::new(threshold, Some(view.quorum)).ok()?.tolerates_lying(threshold))
        };
        usize::from(self.views().await.iter().filter_map(liars).fold(self.liars, u8::max)) + 1
    }

    /// The group whose place this one has taken. Fails while its coins have not come, because it may still pay.
    pub async fn predecessor(&mut self) -> Result<Option<GroupId>> {
        let views = self.views().await;
        let predecessor = views.iter().find_map(GroupAnswer::succeeded);
        ensure!(
            predecessor.is_some() || views.iter().all(|it| it.predecessor.is_none()),
            "{} pays nothing until the coins of its predecessor have come: see igra move",
            self.group
        );
        Ok(predecessor)
    }

    /// Fails if all members say that the group has moved.
    pub async fn check_not_moved(&mut self) -> Result<()> {
        let views = self.views().await;
        let successor = views.iter().find_map(|it| Some(format!(" {}", it.successor.as_ref()?.address)));
        ensure!(
            views.is_empty() || !views.iter().all(GroupAnswer::has_moved),
            "{} has moved to its successor{}. When the move is final, run the same command for that group: it goes on, and \
             pays nothing twice",
            self.group,
            successor.unwrap_or_default()
        );
        Ok(())
    }

    /// The sources that the members remember and the policy has no more. Lines of a list may have been paid under them.
    pub async fn former_sources(&mut self) -> BTreeSet<String> {
        let groups = self.groups().await;
        let names = groups.iter().filter_map(|group| group["knownSources"].as_array()).flatten();
        names
            .filter_map(|name| name.as_str())
            .filter(|name| !self.rules.has_source(name))
            .map(str::to_owned)
            .collect()
    }
}

/// Asks all members, and goes on without those that do not answer. Fails if none does.
async fn identities(signers: &mut Vec<Signer>) -> Result<Vec<Identity>> {
    let mut answers = join_all(signers.iter_mut().map(|signer| signer.get::<Identity>("/v1/identity"))).await;
    if answers.iter().all(Result::is_err) {
        return Err(answers.pop().and_then(Result::err).context("the group has no members here")?);
    }
    let mut identities = Vec::new();
    for (signer, answer) in std::mem::take(signers).into_iter().zip(answers) {
        match answer {
            Ok(identity) => {
                identities.push(identity);
                signers.push(signer);
            }
            Err(error) => Progress::new().warn(format!("going on without {}: {error:#}", signer.member)),
        }
    }
    Ok(identities)
}
