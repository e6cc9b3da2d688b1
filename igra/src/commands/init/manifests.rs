//! Renders the files of `igra init --dir`. These are pure functions.

use anyhow::{Context, Result, bail};
use igra_crds::{SignerGroup, checklist::Id, convert::group_of};
use igra_group::Network;
use kube::ResourceExt;
use serde_json::{Value, json};

use super::{FIRST_DAY_KAS, FIRST_MAX_KAS};
use crate::connect::hosts;

pub const GROUP_FILE: &str = "group.yaml";
pub const POLICY_FILE: &str = "policy.yaml";
pub const KUSTOMIZATION: &str = "kustomization.yaml";
pub const CERTIFICATE_FILE: &str = "certificate.yaml";
pub const KASPAD_IMAGE: &str = "docker.io/kaspanet/rusty-kaspad:v2.1.0";
/// The recipient that a first policy on simnet allows.
pub const SHOP: (&str, &str) =
    ("shop", "kaspasim:qznfp9k9c7t6kfj09uwl5zjyrlfradjy5x7ytqgfurtntkjlygp97za27qtcg");

pub struct Manifests<'a> {
    pub group: &'a SignerGroup,
    pub approver: (&'a str, &'a str),
    pub nodes: Option<NodeManifests>,
    pub has_cert_manager: bool,
    /// Whether the files include the Namespace and its Roles.
    pub has_namespace: bool,
}

#[derive(Clone)]
pub struct NodeManifests {
    /// Whether one simnet node, with a miner and a faucet, serves all members. Otherwise each has a kaspad.
    pub has_faucet: bool,
    pub image: String,
    pub probe_image: String,
}

/// The URL of the node that the directory runs in the pod with this number.
pub fn node_url(network: Network, namespace: &str, group: &str, pod: usize) -> Result<String> {
    Ok(format!("grpc://kaspad-{pod}.kaspad.{}:{}", nodes_namespace(namespace, group), port(network)?))
}

/// Adds TLS and closes the ports, unless the user accepts the risk of doing without.
pub fn harden(spec: &mut Value, name: &str, accepted: &[Id]) {
    let namespaces = |label: &str, value: &str| json!({"namespaceSelector": {"matchLabels": {label: value}}});
    if !accepted.contains(&Id::Tls) {
        spec["api"]["tlsSecretRef"] = json!({"name": format!("{name}-tls")});
    }
    if !accepted.contains(&Id::NetworkPolicy) {
        spec["networkPolicy"] = json!({
            "apiFrom": [namespaces(hosts::CLIENT_LABEL, name)],
            "metricsFrom": [namespaces("kubernetes.io/metadata.name", "monitoring")],
        });
    }
}

impl Manifests<'_> {
    /// The name and the text of each file. The Kustomization comes last.
    pub fn files(&self) -> Result<Vec<(&'static str, String)>> {
        let mut files = vec![(GROUP_FILE, self.group()?), (POLICY_FILE, self.policy())];
        if self.has_namespace {
            files.push((
                "namespace.yaml",
                self.fill(include_str!("manifests/namespace.yaml"), &[]) + &self.roles(),
            ));
        }
        if self.has_cert_manager {
            let names = String::from_iter(
                hosts::all(self.group, &self.namespace()).iter().map(|name| format!("  - {name}\n")),
            );
            files.push((
                CERTIFICATE_FILE,
                self.fill(include_str!("manifests/certificate.yaml"), &[]) + &names,
            ));
        }
        if let Some(nodes) = &self.nodes {
            files.push(("kaspad.yaml", self.nodes(nodes)?));
        }
        let list = String::from_iter(files.iter().map(|(file, _)| format!("- {file}\n")));
        files.push((KUSTOMIZATION, self.fill(include_str!("manifests/kustomization.yaml"), &[]) + &list));
        Ok(files)
    }

    fn group(&self) -> Result<String> {
        // With this line, each apply would end a suspension.
        let yaml = serde_yaml::to_string(self.group)?;
        let lines = yaml.split_inclusive('\n').filter(|line| line.trim() != "suspend: false");
        Ok(format!(
            "# The wallet {}\n# Its network, threshold, depths and members' keys can never change.\n{}",
            self.address()?,
            String::from_iter(lines)
        ))
    }

    /// The sample's Roles, with one key holder's for each local member.
    fn roles(&self) -> String {
        let sample = include_str!("../../../../manifests/samples/roles.yaml");
        let sample = sample.replace("metadata:\n", "metadata:\n  namespace: GROUP_NAMESPACE\n");
        let sample = sample.replace("[treasury-", "[GROUP_NAME-");
        let (common, of_holder) = sample.rsplit_once("---\n").expect("the sample has several Roles");
        let local = self.group.spec.members.iter().filter(|member| member.local.is_some());
        let holders =
            local.map(|it| format!("---\n{}", of_holder.replace("-alpha", &format!("-{}", it.name))));
        self.fill(&format!("---\n{common}{}", String::from_iter(holders)), &[])
    }

    pub fn policy(&self) -> String {
        let ((name, key), (shop, address)) = (self.approver, SHOP);
        let allow = match self.network() {
            Network::Simnet => format!("allow:\n    - {address}\n    names:\n      {shop}: {address}"),
            _ => "allow: []".to_owned(),
        };
        let values = [
            ("allow: []", allow.as_str()),
            ("MAX_KAS", FIRST_MAX_KAS),
            ("DAY_KAS", FIRST_DAY_KAS),
            ("APPROVER_NAME", name),
            ("APPROVER_KEY", key),
        ];
        self.fill(include_str!("manifests/policy.yaml"), &values)
    }

    fn nodes(&self, nodes: &NodeManifests) -> Result<String> {
        let spec = &self.group.spec;
        let (title, container, count) = match nodes.has_faucet {
            true => (
                "A private Kaspa network for trials, whose funds have no value.",
                include_str!("manifests/simnet.yaml"),
                1,
            ),
            false => (
                "A Kaspa node for each member. For their machines, disks and upgrades, see docs/guides/run-kaspa-nodes.md.",
                include_str!("manifests/kaspad.yaml"),
                spec.members.iter().filter(|member| member.local.is_some()).count(),
            ),
        };
        // A machine with 8 cores and 16 GiB must also have room for Kubernetes, and for the node's member.
        let (requests, storage, network) = match self.network() {
            Network::Mainnet => (r#"{cpu: "4", memory: 11Gi}"#, "2Ti", ""),
            Network::Simnet => {
                ("{cpu: 100m, memory: 512Mi}", spec.storage.size.as_str(), "        - --simnet\n")
            }
            _ => (r#"{cpu: "2", memory: 8Gi}"#, "300Gi", "        - --testnet\n        - --netsuffix=10\n"),
        };
        let pull_secrets = spec.pod.as_ref().and_then(|pod| pod.image_pull_secrets.as_ref());
        // The cluster then chooses the user, or the storage class.
        let has_assigned_users = spec.pod.as_ref().is_some_and(|pod| pod.security_context.is_some());
        let class = spec.storage.storage_class_name.as_deref();
        let mode = spec.storage.access_mode.to_string();
        let is_wanted = |line: &&str| {
            !(has_assigned_users && line.contains("NODE_USER")
                || class.is_none() && line.contains("NODE_CLASS")
                || pull_secrets.is_none() && line.contains("NODE_SECRETS")
                || self.network() != Network::Mainnet && line.contains("igra.dev/kaspa-chain"))
        };
        let template = format!(
            "# {title}\n{}{container}{}",
            include_str!("manifests/nodes.yaml"),
            include_str!("manifests/probe.yaml")
        );
        let [secrets, image, probe_image] =
            [json!(pull_secrets), json!(nodes.image), json!(nodes.probe_image)].map(|it| it.to_string());
        let (port, count, address) = (port(self.network())?.to_string(), count.to_string(), self.address()?);
        let values = [
            ("NODE_PORT", port.as_str()),
            ("NODE_COUNT", &count),
            ("NODE_CLASS", class.unwrap_or_default()),
            ("NODE_STORAGE", storage),
            ("NODE_MODE", &mode),
            ("NODE_USER", "65532"),
            ("NODE_REQUESTS", requests),
            ("NODE_NETWORK\n", network),
            ("NODE_PULL", pull_policy(&nodes.image)),
            ("PROBE_PULL", pull_policy(&nodes.probe_image)),
            ("GROUP_ADDRESS", &address),
            ("NODE_SECRETS", &secrets),
            ("NODE_IMAGE", &image),
            ("PROBE_IMAGE", &probe_image),
        ];
        Ok(self.fill(&String::from_iter(template.split_inclusive('\n').filter(is_wanted)), &values))
    }

    fn fill(&self, template: &str, values: &[(&str, &str)]) -> String {
        let text =
            template.replace("NODE_NAMESPACE", &nodes_namespace(&self.namespace(), &self.group.name_any()));
        let text = text.replace("GROUP_NAMESPACE", &self.namespace());
        let text = text.replace("GROUP_NAME", &self.group.name_any());
        values.iter().fold(text, |text, (placeholder, value)| text.replace(placeholder, value))
    }

    fn namespace(&self) -> String {
        self.group.namespace().unwrap_or_default()
    }

    fn network(&self) -> Network {
        igra_crds::convert::wallet::network(self.group.spec.network)
    }

    fn address(&self) -> Result<String> {
        Ok(group_of(&self.group.spec).context("the group is not valid")?.wallet().address().to_string())
    }
}

pub fn nodes_namespace(namespace: &str, group: &str) -> String {
    if namespace == group { format!("{group}-kaspa") } else { format!("{namespace}-{group}-kaspa") }
}

/// The project does not own the domain igra.dev.
fn pull_policy(image: &str) -> &'static str {
    if image.starts_with("igra.dev/") { "Never" } else { "IfNotPresent" }
}

fn port(network: Network) -> Result<u16> {
    match network {
        Network::Mainnet => Ok(16_110),
        Network::Testnet10 => Ok(16_210),
        Network::Simnet => Ok(16_510),
        other => bail!("{other} has no public peers: specify its Kaspa node with --node"),
    }
}
