//! Everything that can be wrong with a member or a group: its code and fields, its words, and its effect.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
    time::{Duration, UNIX_EPOCH},
};

use igra_core::{Awaited, HaltCause, HighFeeRate, Missing, QuarantineCause, Trouble, UnixSeconds};
use igra_group::{Sompi, UPGRADE_FIRST};
use serde::{Deserialize, Serialize};

use crate::check_names::*;

/// One thing that is wrong. A field `cause` has the words of an error, and is only for people.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[serde(tag = "code", rename_all = "snake_case", rename_all_fields = "camelCase")]
pub enum Finding {
    // What a signer reports in its health checks.
    #[error("the signer is still loading its database")]
    Starting,
    #[error("waiting for Vault{}", after_colon(cause))]
    WaitsForVault { cause: Option<String> },
    #[error("a key file is not wrapped, so Vault does not protect it: run igra keys wrap")]
    KeyNotWrapped,
    #[error("do not restart this member, because it could not start: {cause}")]
    VaultLoginFails { cause: String },
    #[error("{cause}")]
    DatabaseFails { cause: String },
    #[error("the database did not respond within {seconds} s")]
    DatabaseLate { seconds: u64 },
    #[error("{room}: the signer accepts no new payment requests until more disk space is free")]
    DiskNearlyFull { room: String },
    #[error("no Kaspa node has responded yet")]
    NoNode,
    #[error("{cause}")]
    NodeFails { cause: String },
    #[error("{endpoint} has not responded for {seconds} seconds")]
    NodeSilent { endpoint: String, seconds: u64 },
    #[error("{endpoint} is on another network")]
    NodeOnOtherNetwork { endpoint: String },
    #[error("{endpoint} runs without --utxoindex")]
    NodeWithoutIndex { endpoint: String },
    #[error("{endpoint} is not synced")]
    NodeNotSynced { endpoint: String },
    #[error("{endpoint} is synced, but the group's UTXOs cannot be read: {cause}")]
    UtxosUnreadable { endpoint: String, cause: String },
    #[error("{endpoint} is synced, and the chain it knows is being read{}", after_colon(read))]
    CatchingUp { endpoint: String, read: Option<ChainRead> },
    #[error("{connected} of {others} peers can be reached, {needed} are needed")]
    PeersMissing { connected: usize, others: usize, needed: usize },
    #[error("{}: {UPGRADE_FIRST}", list(versions.iter().map(|(name, version)| format!("{name} runs {version:?}"))))]
    PeersTooOld { versions: BTreeMap<String, String> },
    /// `/health` needs no token, so `text` is `None` if it would show who has halted the signer, and why.
    #[error("halted ({}): {}", kind.as_str(), text.as_deref().unwrap_or("a person has stopped this signer"))]
    Halted { kind: HaltCause, text: Option<String>, remedy: Remedy },
    #[error(
        "quarantined ({}): waits for {}{}",
        list(causes.iter().map(|cause| cause.as_str())),
        awaited(missing.iter().map(missing_in_words)),
        if *waits_for_resume { ". A halted group sweeps only after it is resumed" } else { "" }
    )]
    Quarantined { causes: BTreeSet<QuarantineCause>, missing: Vec<Missing>, waits_for_resume: bool },
    #[error("quarantined: waits for an administrator, because its database is a copy")]
    DatabaseIsCopy,
    #[error(
        "someone has used this member's transport key to exhaust its approval numbers, so it cannot sign: \
         replace the member, see docs/guides/replace-a-member.md"
    )]
    ApprovalsExhausted,
    #[error(
        "moves no funds to {address} until its administrator confirms that address with igra-signer successor \
         confirm"
    )]
    SuccessorUnconfirmed { address: String },
    #[error(
        "the group has moved, but its policy names no successor, so deposits stay at the old address: add the \
         successor to the policy again, and run igra move"
    )]
    SuccessorDropped,
    #[error(
        "approves and signs nothing until the funds of {address} have moved to this group: waits for {}",
        awaited(missing.iter().map(awaited_in_words))
    )]
    AwaitsPredecessor { address: String, missing: Vec<Awaited> },
    #[error(
        "the payment history is incomplete, so the signer holds every request that is not declared unpaid: see \
         igra-signer quarantine status"
    )]
    LacksHistory,
    #[error("signs nothing, because nobody has confirmed the policy that the owners signed")]
    PolicyUnconfirmed,
    #[error(
        "signs nothing, because it cannot read the owners' policy: upgrade the signer, or have the owners sign \
         another policy"
    )]
    PolicyUnreadable,
    #[error("payments that only the newest policy allows are held until its timelock ends at {}", time(*until))]
    Timelock { until: UnixSeconds },
    #[error("the new policy is refused, and the last good one is in force: {cause}")]
    PolicyRefused { cause: String },
    #[error("the new policy cannot be read: {cause}")]
    NewPolicyUnreadable { cause: String },
    #[error("a guardian has frozen the group, until a new policy lifts the freeze")]
    Frozen,
    #[error("the new tokens are refused, and the last good ones are in force: {cause}")]
    TokensRefused { cause: String },
    #[error("the API is closed, because its tokens cannot be read: {cause}")]
    TokensUnreadable { cause: String },
    #[error(
        "the tokens of {} are in plain text, so they do not give the role admin: `igra-signer token --existing` \
         prints the hash to write in their place",
        list(names)
    )]
    TokensInClear { names: Vec<String> },
    #[error("the new certificate is refused, and the last good one is in use: {cause}")]
    CertificateRefused { cause: String },
    #[error("the API is closed, because its certificate cannot be used: {cause}")]
    CertificateUnusable { cause: String },
    #[error("expired at {}, so applications cannot connect: renew it", time(*at))]
    CertificateExpired { at: UnixSeconds },
    #[error(
        "{used_mib} of {limit_mib} MiB: at the limit, the signer is killed and restarted. Raise the memory limit"
    )]
    MemoryShort { used_mib: u64, limit_mib: u64 },
    #[error(
        "{} seconds {} the chain: synchronise this host's clock with NTP, because deadlines and spending limits \
         depend on it",
        ahead_seconds.unsigned_abs(),
        if *ahead_seconds > 0 { "ahead of" } else { "behind" }
    )]
    ClockWrong { ahead_seconds: i64 },
    #[error("{}", HighFeeRate { network_sompi_per_gram: *network, max_sompi_per_gram: *max })]
    FeeRateHigh { network: u64, max: u64 },
    #[error("the cold address holds {amount}, which only the owners can take")]
    ReserveLocked { amount: Sompi },
    #[error("the balances are not current, because {cause}")]
    ReserveStale { cause: String },
    #[error("{cause}")]
    AuditUnwritten { cause: String },
    #[error("files waiting: {count}; the first is {first}")]
    FilesWaiting { count: usize, first: String },
    #[error("could not use events.folder: {cause}")]
    FolderUnusable { cause: String },
    /// From a companion, or from a program of a version that has no code or another one for it.
    #[error("{message}")]
    Uncoded { check: Option<String>, fails: bool, message: String },

    // What other members know of a member.
    #[error("{}", trouble_in_words(*trouble))]
    Reported { trouble: Trouble },
    #[error(
        "the other members do not count on it: it cannot sign, is not connected, or has another configuration"
    )]
    NotCounted,
    #[error("has a different policy from the member that responds")]
    OtherPolicy,
    #[error("contradicted itself with two approvals, so its key or its software cannot be trusted")]
    Equivocated,

    // What the operator and `igra` see of a member's pod.
    #[error("suspended")]
    Suspended,
    #[error("stopping: {cause}")]
    Stopping { cause: String },
    #[error("no pod yet")]
    NoPod,
    /// The operator cannot read Secrets, so it does not know which of the volumes is missing.
    #[error("waiting for {} or its PVC to be mounted: see the pod's Events", list(secrets.iter().map(|it| format!("Secret {it}"))))]
    WaitsForVolumes { secrets: Vec<String> },
    #[error("{cause}")]
    PodNotReady { cause: String },
    #[error("{cause}")]
    Unreached { cause: String },
    #[error("runs with an older configuration until it is restarted")]
    PodOutdated,
    #[error("runs a different image from the one in its StatefulSet, until its pod is deleted")]
    OtherImage,

    // What is wrong apart from the members.
    #[error("the operator is not running, so the SignerGroup's status is out of date")]
    OperatorGone { namespace: String },
    #[error("the operator has not processed the latest change, so the SignerGroup's status is out of date")]
    OperatorBehind,
    #[error("could not check that the operator is running: {cause}")]
    OperatorUnchecked { cause: String },
    #[error("the group is suspended")]
    GroupSuspended,
    #[error("the group has moved")]
    Moved,
    #[error("{cause}")]
    PvcDeleted { cause: String },
    #[error("{cause}")]
    PolicyMissing { cause: String },
    /// Another condition of the SignerGroup is not true.
    #[error("{cause}")]
    ConditionUnmet { cause: String },
    #[error("these Secrets are missing, and a pod cannot start without its Secrets: {}", list(names))]
    SecretsMissing { names: Vec<String>, of: SecretOf },
    #[error("applications cannot connect with the certificate in the Secret {secret}: {cause}")]
    CertificateUntrusted { secret: String, cause: String },
    #[error("the wallet has no funds")]
    Unfunded,
    #[error("the waiting payments need about {amount} more than the wallet has")]
    FundsMissing { amount: Sompi },
}

/// What a finding means for payments, from the worst to the mildest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Effect {
    /// The member does not sign, and its pod is not ready.
    Fails,
    /// The member pays nothing, but a restart would not help, so its pod stays ready.
    Holds,
    Warns,
    /// It ends by itself, or somebody has asked for it.
    Expected,
}

/// What ends a halt.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Remedy {
    Resume,
    /// `igra recover` has halted the member, and has not finished.
    Recover,
    /// Another command has halted the member, and ends that halt by itself.
    FinishCommand,
}

/// Whose Secret is missing.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SecretOf {
    Group,
    Member(String),
    Certificate,
    Companion(String),
}

/// How much a signer that catches up has read of the chain, in thousandths. It is shown as `42.5%`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ChainRead(u16);

impl Finding {
    /// The name of the health check that reports it, if one does.
    pub fn check(&self) -> Option<&str> {
        self.class().0
    }

    pub fn effect(&self) -> Effect {
        self.class().1
    }

    pub fn blocks(&self) -> bool {
        self.effect() <= Effect::Holds
    }

    pub fn is(&self, check: &str) -> bool {
        self.check() == Some(check)
    }

    /// The name of the variant, as JSON has it.
    pub fn code(&self) -> String {
        serde_json::json!(self)["code"].as_str().unwrap_or_default().to_owned()
    }

    /// One line with the name of the check, by which people look up the finding in the runbook.
    pub fn statement(&self) -> String {
        let check = self.check().filter(|check| *check != QUARANTINE);
        let check = check.map(|check| format!("{check}: ")).unwrap_or_default();
        format!("{check}{self}").replace(char::is_control, " ")
    }

    /// One finding for both, if they are the same but for their progress.
    pub(crate) fn shared_with(&self, other: &Self) -> Option<Self> {
        let mut shared = self.clone();
        match (&mut shared, other) {
            (Self::CatchingUp { endpoint, read }, Self::CatchingUp { endpoint: theirs, read: other })
                if endpoint == theirs =>
            {
                *read = (*read).min(*other);
            }
            (
                Self::Quarantined { causes, missing, .. },
                Self::Quarantined { causes: theirs, missing: other, .. },
            ) if missing.contains(&Missing::Confirmation) && other.contains(&Missing::Confirmation) => {
                // A member finds more causes as it reads the chain.
                causes.extend(theirs);
                missing.retain(|it| other.contains(it));
            }
            _ if self == other => {}
            _ => return None,
        }
        Some(shared)
    }

    fn class(&self) -> (Option<&str>, Effect) {
        use {Effect::*, Finding::*};
        let (check, effect) = match self {
            Starting => ("start", Fails),
            WaitsForVault { .. } => (KEYS, Fails),
            KeyNotWrapped => (VAULT, Warns),
            VaultLoginFails { .. } => (VAULT_LOGIN, Warns),
            DatabaseFails { .. } | DatabaseLate { .. } | DiskNearlyFull { .. } => (STORAGE, Fails),
            NoNode | NodeFails { .. } | NodeSilent { .. } | NodeOnOtherNetwork { .. } => (KASPA_NODE, Fails),
            NodeWithoutIndex { .. } | NodeNotSynced { .. } => (KASPA_NODE, Fails),
            UtxosUnreadable { .. } | CatchingUp { .. } => (KASPA_NODE, Fails),
            PeersMissing { connected, needed, .. } => {
                (GOSSIP, if connected < needed { Fails } else { Warns })
            }
            NotCounted => (GOSSIP, Fails),
            PeersTooOld { .. } => ("versions", Warns),
            Halted { .. } => (ALARM, Fails),
            Quarantined { .. } | DatabaseIsCopy => (QUARANTINE, Fails),
            ApprovalsExhausted => ("transport-key", Fails),
            SuccessorUnconfirmed { .. } | SuccessorDropped => (SUCCESSOR, Warns),
            AwaitsPredecessor { .. } => (PREDECESSOR, Holds),
            LacksHistory => (HISTORY, Holds),
            PolicyUnconfirmed | PolicyUnreadable => (OWNERS, Fails),
            Timelock { .. } => (OWNERS, Expected),
            PolicyRefused { .. } | NewPolicyUnreadable { .. } => (POLICY, Warns),
            Frozen => (FROZEN, Holds),
            TokensRefused { .. } | TokensInClear { .. } => (TOKENS, Warns),
            // The member still signs, but an unready pod sends clients to the others.
            TokensUnreadable { .. } => (TOKENS, Fails),
            CertificateUnusable { .. } => (CERTIFICATE, Fails),
            CertificateRefused { .. } | CertificateExpired { .. } => (CERTIFICATE, Warns),
            MemoryShort { .. } => (MEMORY, Warns),
            ClockWrong { .. } => (CLOCK, Warns),
            FeeRateHigh { .. } => ("fee-rate", Warns),
            ReserveLocked { .. } | ReserveStale { .. } => (RESERVE, Warns),
            AuditUnwritten { .. } => (AUDIT, Warns),
            FilesWaiting { .. } | FolderUnusable { .. } => (FOLDER, Warns),
            OtherImage => ("image", Warns),
            Uncoded { check, fails, .. } => {
                let effect = match check.as_deref() {
                    _ if *fails => Fails,
                    Some(FROZEN | HISTORY | PREDECESSOR) => Holds,
                    Some(OWNERS) => Expected,
                    _ => Warns,
                };
                return (check.as_deref(), effect);
            }
            Reported { .. } | Suspended | NoPod | WaitsForVolumes { .. } | PodNotReady { .. } => {
                return (None, Fails);
            }
            PodOutdated | GroupSuspended | Moved | Unfunded => return (None, Expected),
            // A pod that has to stop can pay until then.
            Stopping { .. } | Unreached { .. } | OtherPolicy | Equivocated => return (None, Warns),
            OperatorGone { .. } | OperatorBehind | OperatorUnchecked { .. } => return (None, Warns),
            PvcDeleted { .. } | PolicyMissing { .. } | ConditionUnmet { .. } => return (None, Warns),
            SecretsMissing { .. } | CertificateUntrusted { .. } | FundsMissing { .. } => {
                return (None, Warns);
            }
        };
        (Some(check), effect)
    }
}

impl ChainRead {
    /// The share of `done` in `all`. It stays below 100%, because a signer that has read everything does not show it.
    pub fn of(done: u64, all: u64) -> Self {
        Self((done.saturating_mul(1_000) / all.max(1)).min(999) as u16)
    }

    pub fn among(findings: &[Finding]) -> Option<Self> {
        findings.iter().find_map(|it| if let Finding::CatchingUp { read, .. } = it { *read } else { None })
    }

    /// In whole percent, rounded down.
    pub fn percent(self) -> u16 {
        self.0 / 10
    }
}

impl fmt::Display for ChainRead {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}%", self.percent(), self.0 % 10)
    }
}

fn after_colon(text: &Option<impl fmt::Display>) -> String {
    text.as_ref().map(|text| format!(": {text}")).unwrap_or_default()
}

fn list(items: impl IntoIterator<Item = impl ToString>) -> String {
    Vec::from_iter(items.into_iter().map(|item| item.to_string())).join(", ")
}

fn awaited(items: impl Iterator<Item = String>) -> String {
    items
        .reduce(|all, next| format!("{all}, {next}"))
        .unwrap_or("the next response from its Kaspa node".to_owned())
}

fn missing_in_words(missing: &Missing) -> String {
    match missing {
        Missing::Hello => "a handshake with enough other members".to_owned(),
        Missing::Node => "its Kaspa node to provide the group's UTXOs and the chain".to_owned(),
        Missing::Tag => "its recovery tag to be generated".to_owned(),
        Missing::Coins { of: 0, .. } => "a UTXO to sweep: send a few KAS to the group's address".to_owned(),
        Missing::Coins { unswept, of } => format!("the sweeps of {unswept} of {of} UTXOs to be final"),
        Missing::History => "the payment history of a period that its Kaspa node has pruned".to_owned(),
        Missing::Tombstone { event } => format!("payment request {event} to be final"),
        Missing::Confirmation => {
            "the cancels, vetoes, freezes and timelock that it may have lost, from other \
                                  members that still have their databases, or from a recovery"
                .to_owned()
        }
    }
}

fn awaited_in_words(awaited: &Awaited) -> String {
    match awaited {
        Awaited::Node => "a synced Kaspa node".to_owned(),
        Awaited::Migration => "a migration transaction to be final".to_owned(),
        Awaited::Elsewhere => "an administrator, because funds also moved to another group".to_owned(),
        Awaited::Coins { unmoved } => format!("the move of {unmoved} UTXOs to be final"),
        Awaited::History => "the part of the old group's payment history that the Kaspa node does not have: \
                             export it with igra-signer successor history at a member of the old group, and \
                             import it here with igra-signer predecessor history"
            .to_owned(),
    }
}

fn trouble_in_words(trouble: Trouble) -> &'static str {
    match trouble {
        Trouble::Away => "cannot be reached",
        Trouble::Halted => "is halted",
        Trouble::AwaitsPolicy => "has a signed policy that is unconfirmed or unreadable",
        Trouble::Quarantined => "is in quarantine",
        Trouble::AwaitsPredecessor => "is waiting for the funds of the group's predecessor",
        Trouble::TooOld => "runs a release that is too old for this group",
        Trouble::OtherConfiguration => "has a different group configuration",
        Trouble::NodeDown => "has no synced Kaspa node",
        Trouble::DiskNearlyFull => "has a disk that is nearly full",
        Trouble::Starting => "has started, and is waiting for the other members or for its Kaspa node",
        Trouble::LacksHistory => "lacks the group's payment history, and holds every request",
        Trouble::Other => "reports that it cannot sign now",
    }
}

fn time(at: UnixSeconds) -> impl fmt::Display {
    /// The end of the year 9999. `humantime` cannot format a later time.
    const LATEST: u64 = 253_402_300_799;
    humantime::format_rfc3339_seconds(UNIX_EPOCH + Duration::from_secs(at.0.min(LATEST)))
}
