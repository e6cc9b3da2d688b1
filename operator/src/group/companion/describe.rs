//! Checks the fields that declare companions, and turns each into a [`Companion`]. These are pure functions.

use std::collections::{BTreeMap, BTreeSet};

use igra_config::{HexBytes, SourceKind};
use igra_crds::{
    BackupSpec, CompanionSpec, ForwarderSpec, GroupPolicy, KaspaNodeSpec, RefillSpec, RelayerSpec, S3Spec,
    SignerGroup, StorageSpec,
    convert::{policy::seconds, problems::Problems},
    role::{BACKUP_EVERY, BACKUPS_KEPT, Role, S3_SECRET_KEYS},
};
use kube::{Resource, ResourceExt};
use serde::Serialize;
use serde_json::json;

use super::description::{Companion, File, S3_CA_FILE, Variable};
use crate::group::{
    ports::{HTTPS_PORT, port_of},
    validate::{Problem, Storage, ValidGroup, member},
};

const GROUP_MANIFEST: &str = "group.yaml";
/// It differs from the members' `policy.yaml`, which the operator finds by that name.
pub(crate) const POLICY_MANIFEST: &str = "grouppolicy.yaml";
const PRUNING_WINDOW_SECONDS: u64 = 30 * 3_600;
const RELAYER_STORAGE: &str = "1Gi";

/// `None` if the group does not declare this companion.
pub(crate) fn describe(
    role: Role,
    object: &SignerGroup,
    policy: &GroupPolicy,
    group: &ValidGroup,
) -> Option<Result<Companion, Vec<Problem>>> {
    let spec = &object.spec;
    let mut draft = Draft::new(role, role.settings(spec)?, object, group);
    match role {
        Role::Backup => draft.backup(spec.backup.as_ref()?, policy),
        Role::Relayer => draft.relayer(spec.relayer.as_ref()?, &spec.storage),
        Role::Forwarder => draft.forwarder(spec.forwarder.as_ref()?),
        Role::Reserve => draft.reserve(spec.reserve.as_ref()?),
    }
    Some(if draft.problems.0.is_empty() { Ok(draft.companion) } else { Err(draft.problems.0) })
}

/// A resource without its status, for a companion, which has no access to the Kubernetes API.
pub(crate) fn manifest<K: Resource<DynamicType = ()>>(object: &K, spec: &impl Serialize) -> String {
    let metadata =
        json!({"name": object.name_any(), "labels": object.labels(), "annotations": object.annotations()});
    let whole =
        json!({"apiVersion": K::api_version(&()), "kind": K::kind(&()), "metadata": metadata, "spec": spec});
    serde_yaml::to_string(&whole).expect("JSON can be written as YAML")
}

struct Draft<'a> {
    object: &'a SignerGroup,
    group: &'a ValidGroup,
    companion: Companion,
    problems: Problems,
}

impl<'a> Draft<'a> {
    fn new(role: Role, settings: &CompanionSpec, object: &'a SignerGroup, group: &'a ValidGroup) -> Self {
        let mut problems = Problems::default();
        let resources = settings.resources.clone().unwrap_or_default();
        let companion = Companion {
            role,
            args: Vec::new(),
            variables: BTreeMap::from([("ALLOW", Variable::Secret { optional: true })]),
            files: BTreeMap::new(),
            ports: settings.egress_ports.iter().copied().collect(),
            needs_token: group.tokens_secret.is_some(),
            refill_secret: None,
            role_arn: None,
            storage: None,
            resources: member::resources(&resources, &format!("spec.{role}.resources"), &mut problems),
            pod: object.spec.pod.as_deref().cloned().unwrap_or_default(),
            suspended: object.spec.suspend,
            file_flags: Vec::new(),
        };
        Self { object, group, companion, problems }
    }

    fn backup(&mut self, spec: &BackupSpec, policy: &GroupPolicy) {
        if self.group.local_members().next().is_none() {
            self.problems.spec("spec.backup", "no member runs in this cluster: back up where one runs");
        }
        if spec.every.as_deref().and_then(seconds).is_some_and(|every| every >= PRUNING_WINDOW_SECONDS) {
            let what = "must be less than 30h, because a recovery needs a backup from within a Kaspa node's pruning window";
            self.problems.spec("spec.backup.every", what);
        }
        self.s3(&spec.s3.clone().unwrap_or_default());
        let companion = &mut self.companion;
        companion.flag("to", [&spec.to]);
        companion.flag("keep", [spec.keep.unwrap_or(BACKUPS_KEPT)]);
        companion.flag("every", [spec.every.as_deref().unwrap_or(BACKUP_EVERY)]);
        companion.file("config", GROUP_MANIFEST, manifest(self.object, &self.object.spec));
        companion.file("policy", POLICY_MANIFEST, manifest(policy, &policy.spec));
    }

    fn relayer(&mut self, spec: &RelayerSpec, storage: &StorageSpec) {
        self.route(spec);
        self.s3(&spec.s3.clone().unwrap_or_default());
        self.urls("checkpoints", &spec.checkpoints);
        self.remote_members(&spec.remote_urls);
        let companion = &mut self.companion;
        companion.flag("from-block", [spec.from_block]);
        companion.flag("depth", spec.depth);
        companion.flag("calls-per-second", spec.calls_per_second);
        companion.flag("max-blocks", spec.max_blocks);
        companion.flag("poll", &spec.poll);
        companion.flag("dismiss", &spec.dismiss);
        // A relayer of 0.4 needs this flag.
        companion.args.push("--require-proofs".to_owned());
        companion.variables.insert("ORIGIN_RPC", Variable::Secret { optional: false });
        companion.file_flags.push(("state", File::Data("relay.json")));
        companion.storage = Some(Storage {
            size: RELAYER_STORAGE.to_owned(),
            class: storage.storage_class_name.clone(),
            access_modes: vec![storage.access_mode.to_string()],
        });
    }

    fn forwarder(&mut self, spec: &ForwarderSpec) {
        self.wallet(spec.kaspa_node.as_ref());
        self.remote_members(&spec.remote_urls);
        self.companion.flag("accounts", [spec.accounts]);
    }

    fn reserve(&mut self, spec: &RefillSpec) {
        let quorum = usize::from(self.group.group.quorum().get());
        if self.group.local_members().count() + spec.remote_urls.len() < quorum {
            let what =
                format!("the job needs {quorum} members: list the API URLs of those in other clusters");
            self.problems.spec("spec.reserve.remoteUrls", what);
        }
        if self.group.policy.restrictions.reserve.is_none() {
            let what = "the group's policy has no reserve: add the block that `igra reserve new` prints to the GroupPolicy";
            self.problems.spec("spec.reserve", what);
        }
        self.wallet(spec.kaspa_node.as_ref());
        self.remote_members(&spec.remote_urls);
        self.companion.refill_secret = Some(spec.key_secret_ref.name.clone());
    }

    /// Says to which wallet the companion sends funds, and through which Kaspa nodes.
    fn wallet(&mut self, own_nodes: Option<&KaspaNodeSpec>) {
        let of_members = self.group.local_members().flat_map(|(_, local)| local.endpoints.clone());
        let of_members = Vec::from_iter(BTreeSet::from_iter(of_members));
        let nodes = own_nodes.map_or(&of_members, |own| &own.endpoints);
        if nodes.is_empty() {
            let field = format!("spec.{}.kaspaNode", self.companion.role);
            self.problems.spec(field, "set this field, because no member runs in this cluster");
        }
        self.urls("node", nodes);
        self.companion.flag("expect-address", [self.group.group.wallet().address()]);
        self.companion.file("config", GROUP_MANIFEST, manifest(self.object, &self.object.spec));
    }

    /// Says which messages the relayer reads.
    fn route(&mut self, spec: &RelayerSpec) {
        match spec.mailbox.parse::<HexBytes<20>>() {
            Ok(mailbox) => self.companion.flag("mailbox", [mailbox]),
            Err(error) => self.problems.spec("spec.relayer.mailbox", error.to_string()),
        }
        let source = self.group.policy.sources.iter().find(|source| source.name == spec.source);
        let Some(SourceKind::Hyperlane(source)) = source.map(|source| &source.kind) else {
            let what = format!("the group's policy has no hyperlane source named {}", spec.source);
            return self.problems.spec("spec.relayer.source", what);
        };
        // The policy pads an EVM address to 32 bytes.
        self.companion.flag("tree-hook", source.tree_hook.0.last_chunk::<20>().copied().map(HexBytes));
        self.companion.flag("sender", [source.sender]);
        self.companion.flag("destination", [source.destination]);
    }

    fn s3(&mut self, spec: &S3Spec) {
        if spec.ca.as_ref().is_some_and(|ca| igra_config::text::certificates(ca).is_empty()) {
            let what = "must be the text of a PEM certificate, not a file name or base64";
            self.problems.spec(format!("spec.{}.s3.ca", self.companion.role), what);
        }
        let companion = &mut self.companion;
        companion.variables.extend(S3_SECRET_KEYS.map(|key| (key, Variable::Secret { optional: true })));
        for (name, text) in [
            ("AWS_REGION", spec.region.as_deref()),
            // It overrides the Secret's endpoint. By its name the companion knows that the Secret must allow it.
            ("AWS_ENDPOINT_URL_S3", spec.endpoint.as_deref()),
            ("AWS_CHECKSUM_ALGORITHM", spec.checksum.unwrap_or_default().then_some("sha256")),
        ] {
            companion.variables.extend(text.map(|text| (name, Variable::Text(text.to_owned()))));
        }
        companion.role_arn = spec.role_arn.clone();
        companion.files.extend(spec.ca.clone().map(|ca| (S3_CA_FILE, ca)));
        companion.ports.insert(HTTPS_PORT);
        companion.ports.extend(spec.endpoint.as_deref().and_then(port_of));
    }

    fn remote_members(&mut self, urls: &[String]) {
        self.urls("url", urls);
        self.companion.needs_token |= !urls.is_empty();
    }

    /// Passes the URLs, and opens their ports.
    fn urls(&mut self, flag: &str, urls: &[String]) {
        self.companion.flag(flag, urls);
        self.companion.ports.extend(urls.iter().filter_map(|url| port_of(url)));
    }
}
