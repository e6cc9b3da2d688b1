//! Creates a group in the same way as an administrator: with `igra init`.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use igra_group::{Depths, Group, Member, MemberKey, Network, SignatureScheme};
use serde_json::{Value, json};
use serde_yaml::Value as Yaml;
use tokio::process::Command;

use crate::{environment::Environment, kubectl::Kubectl, process, wait::until};

/// Names of the members in the samples.
pub const MEMBERS: [&str; 3] = ["alpha", "beta", "gamma"];

/// A group in the cluster, with its public keys.
pub struct Fleet {
    pub kubectl: Kubectl,
    pub namespace: String,
    pub name: String,
    pub members: Vec<PublicMember>,
    /// The folder with the tokens that `igra init` has made.
    pub access: PathBuf,
}

/// The public part of a member, as it is in the SignerGroup.
#[derive(Clone, Debug, serde::Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PublicMember {
    pub name: String,
    pub public_key: String,
    pub transport_id: String,
}

/// The values that replace those in the samples.
pub struct Wish<'a> {
    pub namespace: &'a str,
    pub name: &'a str,
    pub node: &'a str,
    /// The only address that the policy allows payments to.
    pub recipient: &'a str,
    /// The first members of the samples, at least two.
    pub members: &'a [&'a str],
}

impl Fleet {
    /// Creates keys, Secrets, the policy and the group. Does not wait for pods.
    pub async fn apply(environment: &Environment, kubectl: &Kubectl, wish: &Wish<'_>) -> Result<Self> {
        kubectl.restricted_namespace(wish.namespace).await?;
        // The policy comes first, because `igra init` makes one that pays nobody, unless there is one.
        kubectl.apply(&policy(environment, wish)?).await?;
        let backups = environment.run_dir.join("keys").join(wish.namespace);
        // With the backups of an earlier run, the group would get the same keys again.
        let _ = tokio::fs::remove_dir_all(&backups).await;
        let mut init = igra(environment, wish.namespace);
        init.args(["init", wish.name, "--namespace", wish.namespace, "--network", "simnet"]);
        init.args(["--threshold", "2", "--members", &wish.members.join(","), "--node", wish.node]);
        init.args(["--storage", "1Gi", "--no-passphrase", "--timeout", "0s", "--backup"]).arg(&backups);
        process::output(&mut init).await?;
        Self::find(environment, wish).await
    }

    /// A group that `igra init` has made.
    pub async fn find(environment: &Environment, wish: &Wish<'_>) -> Result<Self> {
        let kubectl = Kubectl::new(environment);
        let group = ["get", "signergroup", wish.name, "--namespace", wish.namespace];
        let group = kubectl.json(&group).await?;
        Ok(Self {
            kubectl,
            namespace: wish.namespace.to_owned(),
            name: wish.name.to_owned(),
            members: serde_json::from_value(group["spec"]["members"].clone())?,
            access: newest_folder(&home(environment, wish.namespace))?,
        })
    }

    /// The token for sending and reading events.
    pub fn token(&self) -> Result<String> {
        self.read_token("api.token")
    }

    /// The token for halting all members.
    pub fn halt_token(&self) -> Result<String> {
        self.read_token("halt.token")
    }

    fn read_token(&self, file: &str) -> Result<String> {
        let file = self.access.join(file);
        let text = std::fs::read_to_string(&file);
        Ok(text.with_context(|| format!("could not read {}", file.display()))?.trim().to_owned())
    }

    /// The group's address. This program computes it by itself, to compare it with the operator's.
    pub fn address(&self) -> Result<String> {
        Ok(self.group()?.wallet().address().to_string())
    }

    fn group(&self) -> Result<Group> {
        let members = self.members.iter().map(|member| {
            Ok(Member {
                name: member.name.clone(),
                key: MemberKey::from_hex(SignatureScheme::Schnorr, &member.public_key)?,
                transport: member.transport_id.parse()?,
            })
        });
        let members = members.collect::<Result<Vec<_>>>()?;
        let scheme = SignatureScheme::Schnorr;
        Ok(Group::new(Network::Simnet, scheme, 2, None, members, Depths::default(), Group::DEFAULT_DUST)?)
    }

    /// The group's status as the operator wrote it.
    pub async fn status(&self) -> Result<Value> {
        let group =
            self.kubectl.json(&["get", "signergroup", &self.name, "--namespace", &self.namespace]).await?;
        Ok(group["status"].clone())
    }

    /// Waits until a condition has this status. Returns the whole status of the group.
    pub async fn condition(&self, kind: &str, wanted: &str, seconds: u64) -> Result<Value> {
        until(&format!("condition {kind}={wanted} of {}", self.name), seconds, async || {
            let status = self.status().await?;
            let condition = condition_of(&status, kind);
            if condition["status"] == wanted {
                return Ok(Ok(status));
            }
            Ok(Err(format!("{condition}; members {}", status["members"])))
        })
        .await
    }

    /// Changes fields of the group's specification.
    pub async fn change(&self, spec: Value) -> Result<()> {
        let patch = json!({"spec": spec}).to_string();
        self.kubectl
            .run(&[
                "patch",
                "signergroup",
                &self.name,
                "--namespace",
                &self.namespace,
                "--type",
                "merge",
                "--patch",
                &patch,
            ])
            .await
            .map(drop)
    }

    /// The command that an administrator gives right after a change.
    pub async fn wait_for_change(&self) -> Result<()> {
        self.kubectl
            .run(&[
                "wait",
                "signergroup",
                &self.name,
                "--namespace",
                &self.namespace,
                "--for=condition=Ready",
                "--timeout",
                "180s",
            ])
            .await
            .map(drop)
    }

    /// A member's pod.
    pub fn pod(&self, member: &str) -> String {
        format!("{}-{member}-0", self.name)
    }

    /// A member's pod as JSON.
    pub async fn pod_json(&self, member: &str) -> Result<Value> {
        self.kubectl.json(&["get", "pod", &self.pod(member), "--namespace", &self.namespace]).await
    }

    /// The UID of each member's pod, and how many times its container was restarted.
    pub async fn lives(&self) -> Result<Vec<(String, u64)>> {
        let mut lives = Vec::new();
        for member in MEMBERS {
            let pod = self.pod_json(member).await?;
            let uid = pod["metadata"]["uid"].as_str().context("a pod without uid")?.to_owned();
            let count = &pod["status"]["containerStatuses"][0]["restartCount"];
            lives.push((uid, count.as_u64().context("a pod without a count")?));
        }
        Ok(lives)
    }
}

/// One condition of a status, or null.
pub fn condition_of<'a>(status: &'a Value, kind: &str) -> &'a Value {
    let all = status["conditions"].as_array().map(Vec::as_slice).unwrap_or_default();
    all.iter().find(|condition| condition["type"] == kind).unwrap_or(&Value::Null)
}

/// The program `igra`, which keeps a person's tokens in a folder for each namespace here.
pub fn igra(environment: &Environment, namespace: &str) -> Command {
    let mut igra = Command::new(&environment.igra);
    igra.env("KUBECONFIG", &environment.kubeconfig).env("IGRA_HOME", home(environment, namespace));
    igra
}

pub fn home(environment: &Environment, namespace: &str) -> PathBuf {
    environment.run_dir.join("access").join(namespace)
}

fn newest_folder(parent: &Path) -> Result<PathBuf> {
    let mut found = std::fs::read_dir(parent)?.collect::<std::io::Result<Vec<_>>>()?;
    found.sort_by_key(|entry| entry.metadata().and_then(|data| data.modified()).ok());
    let newest = found.pop().with_context(|| format!("{} is empty", parent.display()))?;
    Ok(newest.path())
}

/// Gives a member keys that are not those in the group.
pub async fn wrong_keys(environment: &Environment, wish: &Wish<'_>, member: &str) -> Result<()> {
    let backups = environment.run_dir.join("keys").join(format!("{}-wrong", wish.namespace));
    let _ = tokio::fs::remove_dir_all(&backups).await;
    let mut join = igra(environment, wish.namespace);
    join.args([
        "keys",
        "join",
        wish.name,
        "--member",
        member,
        "--namespace",
        wish.namespace,
        "--network",
        "simnet",
    ]);
    process::output(join.args(["--no-passphrase", "--backup"]).arg(&backups)).await.map(drop)
}

/// The sample policy, changed so that it allows payments to the recipient.
pub fn policy(environment: &Environment, wish: &Wish<'_>) -> Result<String> {
    let mut policy = sample(environment, "policy.yaml")?;
    policy["metadata"]["namespace"] = wish.namespace.into();
    policy["metadata"]["name"] = wish.name.into();
    policy["spec"]["destinations"]["allow"] = Yaml::Sequence(vec![wish.recipient.into()]);
    Ok(serde_yaml::to_string(&policy)?)
}

/// The sample group with other keys, names and node.
pub fn group(environment: &Environment, wish: &Wish<'_>, members: &[PublicMember]) -> Result<String> {
    let mut group = sample(environment, "group.yaml")?;
    group["metadata"]["namespace"] = wish.namespace.into();
    group["metadata"]["name"] = wish.name.into();
    let spec = &mut group["spec"];
    spec["policyRef"]["name"] = wish.name.into();
    spec["kaspaNode"]["endpoints"] = Yaml::Sequence(vec![wish.node.into()]);
    spec["api"]["tokensSecretRef"]["name"] = format!("{}-tokens", wish.name).into();
    let samples = spec["members"].as_sequence_mut().context("the sample has no members")?;
    samples.truncate(members.len());
    for (sample, member) in samples.iter_mut().zip(members) {
        sample["name"] = member.name.as_str().into();
        sample["publicKey"] = member.public_key.as_str().into();
        sample["transportId"] = member.transport_id.as_str().into();
        sample["local"]["keySecretRef"]["name"] = format!("{}-{}", wish.name, member.name).into();
    }
    Ok(serde_yaml::to_string(&group)?)
}

pub fn sample(environment: &Environment, name: &str) -> Result<Yaml> {
    let path = environment.samples.join(name);
    let text =
        std::fs::read_to_string(&path).with_context(|| format!("could not read {}", path.display()))?;
    serde_yaml::from_str(&text.replace("FIRST_UNPAID_NONCE", "0"))
        .with_context(|| format!("{} is not YAML", path.display()))
}
