//! Reads the policy file for the core and the verifier, and reads it again when it changes.

mod for_core;
pub(crate) mod owners;
pub(crate) mod previous;
pub(crate) mod source_names;

use std::{collections::BTreeSet, path::Path, sync::Arc};

use igra_config::{Auth, Config, ConfigError, PolicyFile, Problem};
use igra_core::{Input, Policy, PolicySignature};
use igra_group::{Group, Network, Period};
use igra_status::{Finding, check::POLICY};
use tokio::sync::mpsc;

pub(crate) use self::for_core::RuleNames;
pub(crate) use self::for_core::policy;
use self::for_core::volume_names;
use crate::{
    error::PolicyError,
    events::Verifier,
    health::{IN_FORCE, Reports},
    keys::SigningKey,
    log::in_one_line,
    metrics::{ErrorKind, Metrics, WatchedFile},
    watched_file::FileWatcher,
};

#[derive(Clone)]
pub(crate) struct Rules {
    pub(crate) policy: Policy,
    pub(crate) verifier: Arc<Verifier>,
    pub(crate) volumes: RuleNames,
    pub(crate) file_hash: String,
    /// None for a member without owners.
    pub(crate) signed: Option<Signed>,
}

#[derive(Clone)]
pub(crate) struct Signed {
    pub(crate) signature: PolicySignature,
    pub(crate) file: String,
    /// The Kaspa nodes that this member may use.
    pub(crate) nodes: BTreeSet<String>,
    pub(crate) delay: Option<Period>,
    /// False if the policy's rules could not be read. The other fields of [`Rules`] then keep their earlier values.
    pub(crate) is_read: bool,
}

#[derive(Clone)]
pub(crate) struct PolicyContext {
    group: Group,
    /// Whether everybody who reaches the API's port may submit payment requests.
    open: bool,
}

impl PolicyContext {
    pub(crate) fn of(config: &Config, group: &Group) -> Self {
        Self { group: group.clone(), open: config.api.auth == Auth::None }
    }

    /// Refuses `trustIngress`, which pays without approvals, on mainnet, and on testnet if the API needs no token.
    fn check_ingress(&self, path: &Path, file: &PolicyFile) -> Result<(), PolicyError> {
        let Some(source) = file.sources.iter().find(|source| source.trusts_ingress()) else { return Ok(()) };
        let (file, name) = (path.to_owned(), source.name.clone());
        match self.group.network() {
            Network::Mainnet => Err(PolicyError::MainnetIngress { file, name }),
            network if self.open && !is_local_network(network) => Err(PolicyError::OpenDoor { file, name }),
            _ => Ok(()),
        }
    }
}

/// Whether the network is only for experiments, so that its coins have no value.
pub(crate) fn is_local_network(network: Network) -> bool {
    match network {
        Network::Simnet | Network::Devnet => true,
        Network::Mainnet | Network::Testnet10 => false,
    }
}

impl Rules {
    /// Reads the file. The returned [`FileWatcher`] notices every change after this content.
    pub(crate) fn load(file: &Path, setting: &PolicyContext) -> Result<(Self, FileWatcher), PolicyError> {
        let (reread, content) = FileWatcher::open(file)?;
        Ok((Self::parse(file, &content, setting)?, reread))
    }

    pub(crate) fn parse(file: &Path, content: &[u8], setting: &PolicyContext) -> Result<Self, PolicyError> {
        Self::of(file, &PolicyFile::parse(file, content)?, PolicyFile::hash(content), setting)
    }

    pub(crate) fn of(
        file: &Path,
        content: &PolicyFile,
        file_hash: String,
        setting: &PolicyContext,
    ) -> Result<Self, PolicyError> {
        let group = &setting.group;
        setting.check_ingress(file, content)?;
        content
            .check_for(group)
            .map_err(|problem| ConfigError::from(Problem { file: file.to_owned(), ..problem }))?;
        let policy = policy(content, group)
            .map_err(|source| PolicyError::Address { file: file.to_owned(), source })?;
        let verifier = Verifier::new(group, content)
            .map_err(|source| PolicyError::Source { file: file.to_owned(), source })?;
        Ok(Self {
            policy,
            verifier: Arc::new(verifier),
            volumes: volume_names(content),
            file_hash,
            signed: None,
        })
    }

    pub(crate) fn input(&self, key: &SigningKey) -> Input {
        let policy = self.policy.clone();
        match self.signed.clone().zip(key.stamp()) {
            Some((Signed { signature, file, nodes: _, delay, is_read }, stamp)) => {
                let endorsement = key.sign(&signature.endorsed());
                Input::SignedPolicy {
                    signature,
                    file,
                    stamp,
                    endorsement,
                    delay,
                    rules: is_read.then_some(policy),
                }
            }
            None => Input::Policy(policy),
        }
    }
}

/// Parses a policy file's content. Returns the rules to apply, with an error if they are still the earlier rules.
pub(crate) type Reader = Box<dyn FnMut(&[u8]) -> Result<(Rules, Option<PolicyError>), PolicyError> + Send>;

pub(crate) fn unsigned(file: &Path, setting: PolicyContext) -> Reader {
    let file = file.to_owned();
    Box::new(move |content| Ok((Rules::parse(&file, content, &setting)?, None)))
}

/// Sends the rules each time the file changes. If the new content is not valid, reports that, and the old rules stay.
pub(crate) async fn watch(
    mut file: FileWatcher,
    mut read: Reader,
    changes: mpsc::Sender<Rules>,
    reports: Reports,
    metrics: Metrics,
) {
    loop {
        let content = file.next().await;
        match read(&content) {
            Ok((rules, unread)) => {
                metrics.process.refused(WatchedFile::Policy, unread.is_some());
                match unread.map(|error| Finding::NewPolicyUnreadable { cause: in_one_line(&error) }) {
                    Some(finding) => {
                        tracing::error!("{finding}");
                        reports.set(finding);
                    }
                    None => {
                        tracing::info!(digest = %rules.policy.digest(), "loaded a new policy");
                        reports.pass(POLICY, IN_FORCE);
                    }
                }
                if changes.send(rules).await.is_err() {
                    return;
                }
            }
            Err(error) => {
                // The metric is updated before the health check, so that whoever sees the message also finds the count.
                metrics.error(ErrorKind::Config);
                metrics.process.refused(WatchedFile::Policy, true);
                let finding = Finding::PolicyRefused { cause: in_one_line(&error) };
                tracing::error!("{finding}");
                reports.set(finding);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::keys::test_keys::{address, group, schnorr_key};
    use igra_core::{Consolidate, FeeWindow, InternalRules};
    use igra_group::Sompi;

    #[test]
    fn consolidation_successor_and_the_fees_of_both_come_from_the_file() {
        let text = format!(
            "consolidate: {{coins: 20, maxSompiPerGram: 120}}\nsuccessor: '{}'\n\
             internalFees: {{maxSompi: 7, seconds: 60}}",
            address(Network::Simnet, 9)
        );
        let internal = read(&text).unwrap().policy.internal;
        assert_eq!(internal.consolidate, Some(Consolidate { coins: 20, max_sompi_per_gram: 120 }));
        assert_eq!(internal.fees, FeeWindow { max: Sompi(7), seconds: 60 });
        assert!(internal.successor.is_some());
        assert_eq!(read("{}").unwrap().policy.internal, InternalRules::default());
    }

    #[test]
    fn a_group_is_not_its_own_successor_and_its_successor_is_on_its_network() {
        let own = format!("successor: '{}'", group().wallet().address());
        let refusal = read(&own).err().unwrap().to_string();
        assert!(refusal.ends_with("key successor: must not be this group's own address"), "{refusal}");
        let foreign = format!("successor: '{}'", address(Network::Mainnet, 9));
        assert!(matches!(read(&foreign), Err(PolicyError::Address { .. })));
    }

    fn read(text: &str) -> Result<Rules, PolicyError> {
        Rules::parse(Path::new("policy.yaml"), text.as_bytes(), &setting())
    }

    fn setting() -> PolicyContext {
        PolicyContext { group: group(), open: false }
    }

    #[test]
    fn ingress_is_not_trusted_on_mainnet_or_on_an_open_testnet() {
        let trusting = b"sources: [{name: desk, api: {trustIngress: true}}]";
        let signed = format!(
            "approvers: [{{name: anna, scheme: schnorr, publicKey: {}}}]\n\
             sources: [{{name: desk, api: {{approvers: [anna], approvals: 1}}}}]",
            group().members()[0].key
        );
        for (network, open, refused) in [
            (Network::Mainnet, true, true),
            (Network::Mainnet, false, true),
            (Network::Testnet10, true, true),
            (Network::Testnet10, false, false),
            (Network::Simnet, true, false),
            (Network::Devnet, true, false),
        ] {
            let setting = PolicyContext { group: on(network), open };
            let taken = Rules::parse(Path::new("policy.yaml"), trusting, &setting);
            let error = taken.err().map(|error| error.to_string()).unwrap_or_default();
            assert_eq!(error.contains("desk has trustIngress"), refused, "{network} {open}: {error}");
            assert!(Rules::parse(Path::new("policy.yaml"), signed.as_bytes(), &setting).is_ok());
        }
    }

    /// The tests' group on another network.
    fn on(network: Network) -> Group {
        let group = group();
        let (scheme, needed) = (group.wallet().scheme(), group.threshold().needed());
        let (members, depths) = (group.members().to_vec(), igra_group::Depths::default());
        Group::new(network, scheme, needed, None, members, depths, Group::DEFAULT_DUST).unwrap()
    }

    #[test]
    fn every_change_of_who_may_ask_for_payments_changes_the_digest() {
        let policy = |keys: [u8; 2], rest: &str| {
            let [anna, bo] = keys.map(|key| schnorr_key(key).public_key().to_string());
            let text = format!(
                "approvers: [{{name: anna, scheme: schnorr, publicKey: {anna}}}, {{name: bo, scheme: schnorr, publicKey: {bo}}}]\n\
                 sources: [{{name: desk, api: {{{rest}}}}}]"
            );
            read(&text).unwrap().policy.digest()
        };
        let before = policy([11, 12], "approvers: [anna, bo], approvals: 2");
        for (keys, rest) in [
            ([13, 12], "approvers: [anna, bo], approvals: 2"),
            ([11, 12], "approvers: [anna, bo], approvals: 1"),
            ([11, 12], "approvers: [anna], approvals: 1"),
            ([11, 12], "trustIngress: true"),
        ] {
            assert_ne!(policy(keys, rest), before, "{rest}");
        }
        assert_eq!(policy([11, 12], "approvals: 2, approvers: [bo, anna]"), before);
    }

    /// The next rules that the watcher sends. If it sends none, the test fails instead of hanging.
    async fn next(taken: &mut mpsc::Receiver<Rules>) -> Rules {
        let next = tokio::time::timeout(std::time::Duration::from_secs(60), taken.recv()).await;
        next.expect("the watch sends within a minute").expect("the watch goes on")
    }

    fn file(max_sompi: u64) -> String {
        format!("amount: {{maxSompi: {max_sompi}}}")
    }

    #[tokio::test]
    async fn a_change_between_reading_and_watching_is_loaded() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("policy.yaml");
        std::fs::write(&path, file(5)).unwrap();
        let (_, reread) = Rules::load(&path, &setting()).unwrap();
        std::fs::write(&path, file(3)).unwrap();
        let (changes, mut taken) = mpsc::channel(1);

        let watching = tokio::spawn(watch(
            reread,
            unsigned(&path, setting()),
            changes,
            Reports::default(),
            Metrics::new(),
        ));

        assert_eq!(next(&mut taken).await.policy.amount_max, Some(Sompi(3)));
        watching.abort();
    }

    #[tokio::test]
    async fn a_refused_policy_is_counted_and_shown_until_a_good_one_is_read() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("policy.yaml");
        std::fs::write(&path, file(5)).unwrap();
        let (_, reread) = Rules::load(&path, &setting()).unwrap();
        std::fs::write(&path, "amount: nonsense").unwrap();
        let (changes, mut taken) = mpsc::channel(1);
        let (concern, metrics) = (Reports::default(), Metrics::new());
        let watching = tokio::spawn(watch(
            reread,
            unsigned(&path, setting()),
            changes,
            concern.clone(),
            metrics.clone(),
        ));
        let finding = loop {
            match concern.get(POLICY) {
                Some(mut check) => break check.details["finding"].take(),
                None => tokio::task::yield_now().await,
            }
        };
        let cause = finding["cause"].as_str().unwrap();
        assert_eq!(finding["code"], "policy_refused");
        assert!(cause.contains("policy.yaml") && cause.contains("amount"), "{cause}");

        assert!(metrics.text().contains("igra_file_refused{file=\"policy\"} 1"), "{}", metrics.text());

        std::fs::write(&path, file(5)).unwrap();

        assert_eq!(next(&mut taken).await.policy.amount_max, Some(Sompi(5)));
        assert_eq!(concern.get(POLICY).unwrap().status, igra_api::CheckStatus::Pass);
        let text = metrics.text();
        for line in ["igra_errors_total{kind=\"config\"} 1", "igra_file_refused{file=\"policy\"} 0"] {
            assert!(text.contains(line), "{text}");
        }
        watching.abort();
    }
}
