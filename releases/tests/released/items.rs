//! Names each public type, function and constant of the releases, so that none can be removed or moved.
#![allow(unused_imports, deprecated, reason = "the names are only resolved")]

mod config {
    use igra_config::{
        AdminConfig, AmountRule, ApiConfig, ApiSource, Approver, ApproverScheme, AuditConfig, Auth,
        BatchRule, Binding, Cidr, CidrError, Config, ConfigError, ConsolidateRule, Decoder, DestinationRule,
        EventsConfig, ExitRule, FeeRule, GossipConfig, GroupConfig, GroupConfigBuilder, HexBytes, HexError,
        HostPort, HostPortError, HyperlaneSource, InternalFees, KaspaNodeConfig, KeysConfig, LayerZeroSource,
        LogConfig, LogFormat, MAX_VALIDATORS, MemberConfig, Owners, PolicyFile, PredecessorConfig, Problem,
        PublicKey, Role, SIGNED_POLICY_FILE, SOURCE_NAMES_FILE, Scope, SharedSettings, SignedPolicy,
        SourceKind, SourceRule, TimingConfig, TlsConfig, TokenEntry, TokenHash, TokenHashError, TokensFile,
        VerifierRule, VolumeRule, Window,
    };
}

mod config_defaults {
    use igra_config::defaults::{
        ADMIN_PORT, API_PORT, CATCH_UP_INTERVAL_MS, CONFIG_FILE, DEADLINE_SECONDS, GOSSIP_PORT, MAX_WAITING,
        RANK_DELAY_MS, RATE_LIMIT_BURST, RATE_LIMIT_PER_SECOND, VIEW_TIMEOUT_CAP_MS, VIEW_TIMEOUT_MS,
    };
}

mod config_health {
    use igra_config::health::{
        ABLE, ALARM, BALANCE, BEING_READ, ChainRead, DELAYED_UNTIL, FROZEN, GOSSIP, HISTORY, KASPA_NODE, LAG,
        OWNERS, POLICY, POLICY_HASH, PREDECESSOR, QUARANTINE, REACHED, TOKENS_REFUSED,
    };
}

mod config_text {
    use igra_config::text::{decode, is_invisible, unicode, visible, windows};
}

mod core {
    use igra_core::{
        AboveView, AcceptedBlock, AcceptedTransaction, Alarm, AnchorConflict, ApproverKey, AuditCheck,
        AuditEntry, AuditFact, AuditFlaw, AuditHash, AuditHead, Awaited, BatchRules, BlockId, BudgetOf,
        BudgetView, Cancelled, ChainUpdate, ClosedEvent, Consolidate, Coordinator, Denial, DenialCode,
        Earlier, Effect, EndedEvent, Equivocation, Evidence, EvidenceFault, Excerpt, ExitRules, Explanation,
        Family, FeeWindow, FinalCoin, FinalCoins, Forecast, GroupView, Halt, HaltCause, Handover, HeldBy,
        HistoryView, Ignored, Incomplete, Input, Intake, InternalRules, Intervention, InterventionKind,
        Journal, MAX_EVIDENCE_BYTES, MemberHealth, MemberView, MessageKind, Millis, Missing, Move, Moves,
        Note, Now, OldCoin, OpenEvents, OpenState, Overview, Parents, Policy, PolicyDigest, PredecessorView,
        QuarantineCause, QuarantineView, Reason, RecordError, Records, RefusalCode, RefusedEvent,
        RequestRules, Row, Rows, Scan, SessionState, SessionView, SignedPolicyView, Signs, SourceName,
        SourceRules, SourceSettings, Stays, Step, StopView, StoreWarnings, StoredEnd, StoredTransaction,
        SubmitOutcome, SuccessorView, Timing, To, TransactionFee, Trouble, UnixSeconds, Verdict,
        VerifiedEvent, VoidReason, Volume, VolumeScope, VolumeWindow, Waits, WalletUpdate, anchor_rule,
        carriers, coins_are_explained, inspect, is_swept, is_washed, killer, may_begin, may_leave, may_sweep,
        unswept, unwashed,
    };
}

mod core_inspect {
    use igra_core::inspect::{
        DayOfPayments, EventRecords, Fault, Outcome, PromiseView, StoredRow, check, payments_by_day, promises,
    };
}

mod core_messages {
    use igra_core::messages::{
        Announce, Approve, AskHistory, Body, Certificate, Digest, Ended, EndedEvent, Entry, FinalClaim,
        Header, Health, Heard, Hello, Hint, History, KnownProposal, MAX_BODY_BYTES, MAX_DIGEST_ENTRIES,
        MAX_ENVELOPE_BYTES, MAX_HISTORY_EVENTS, MAX_SEALED_BYTES, Message, MessageKind, OpenError, Opened,
        PartialMessage, Propose, Refuse, Standing, Status, TooLarge, Unread, VERSION, open, seal,
        sign_message,
    };
}

mod core_rules {
    use igra_core::rules::{Rule, Rules, Strict};

    const _: Rule = Rule::CoinsCompared;
}

mod crds {
    use igra_crds::{
        API_GROUP, AccessMode, AmountSpec, ApiAuth, ApiSourceSpec, ApiSpec, ApprovalSpec, ApproverSchemeName,
        ApproverSpec, AuditSpec, BatchSpec, ConditionStatus, ConditionType, ConsolidateSpec, DecoderName,
        DepthsSpec, DestinationsSpec, ExitSpec, ExposeSpec, ExposeType, FeeSpec, GROUP_NAME_MAX, GossipSpec,
        GroupPolicy, GroupPolicySpec, GroupPolicyStatus, HyperlaneSpec, ImagePullPolicy, InternalFeesSpec,
        KaspaNodeSpec, LayerZeroSpec, LocalMember, LocalRef, LogFormat, LogLevel, LogSpec, MEMBER_NAME_MAX,
        MemberExpose, MemberSpec, MemberStatus, MemberStorage, NetworkName, NetworkPolicySpec, PASSWORD_FILE,
        PaymentRequest, PaymentRequestSpec, PaymentRequestStatus, PodSettings, PodUser, PredecessorSpec,
        RECONCILE, RESERVED_MEMBER_NAMES, RateLimitSpec, Reason, Refusal, RemoteMember, ResourceAmounts,
        ResourcesSpec, RolloutSpec, Scheme, ScopeName, SettingsState, SignerGroup, SignerGroupSpec,
        SignerGroupStatus, SourceSpec, StorageSpec, TOKENS_FILE, Tolerates, VerifierSpec, VolumeSpec,
        WindowSpec, condition, definitions, generated_files,
    };
}

mod devnet {
    use igra_devnet::{
        Accepted, AcceptedOutput, Answer, ApiClient, Distance, Fleet, FleetOptions, Node, NodeOptions,
        NodeState, Reorganisation, SHORTEST_MEMORY, Seen, Signer, Utxo, http_client, signer_binary,
    };
}

mod devnet_attack {
    use igra_devnet::attack::{Attack, AttackOptions, run};
}

mod devnet_bench {
    use igra_devnet::bench::{BenchOptions, Percentiles, run, run_group};
}

mod devnet_books {
    use igra_devnet::books::run;
}

mod devnet_client {
    use igra_devnet::client::{ClientOptions, run};
}

mod devnet_control {
    use igra_devnet::control::Control;
}

mod devnet_load {
    use igra_devnet::load::{LoadReport, run};
}

mod devnet_prepare {
    use igra_devnet::prepare::{PrepareOptions, run};
}

mod devnet_progress {
    use igra_devnet::progress::Progress;
}

mod devnet_up {
    use igra_devnet::up::{UpOptions, fresh_address, run};
}

mod events {
    use igra_events::{
        Approval, ApprovalJson, Bytes, FileError, ProvenEvent, Request, RequestJson, SignedRequest,
        Submission, Verifier, VerifierError, VerifyCode, VerifyError, event_key, limits, parse_object,
        split_file,
    };
}

mod events_history {
    use igra_events::history::Line;
}

mod events_hyperlane {
    use igra_events::hyperlane::{Delivery, Leaf, Message, Numbered, Route, SignedCheckpoint, event_key};
}

mod events_layerzero {
    use igra_events::layerzero::{Attestation, Delivery};
}

mod events_limits {
    use igra_events::limits::{
        APPROVALS, EVIDENCE_BYTES, ID_BYTES, MAX_SUBMISSIONS, MEMO_BYTES, RECIPIENT_BYTES, SOURCE_BYTES,
    };
}

mod events_list {
    use igra_events::list::{
        Amount, DecimalMark, Line, List, ListError, MAX_BYTES, MAX_LINES, Options, address, read, read_with,
    };
}

mod events_list_table {
    use igra_events::list::table::{Row, Rows, find, with_plain_line_ends};
}

mod events_rpc {
    use igra_events::rpc::{Call, Calls, Fault};
}

mod events_transfer {
    use igra_events::transfer::{Transfer, igra_exit, igra_v1, oft, warp};
}

mod group {
    use igra_group::{
        Above, AmountError, Approver, ApproverScheme, ConfigDigest, Depths, Digest, Group, GroupError,
        GroupId, Kas, KeyError, MAX_MEMBERS, Member, MemberIndex, MemberKey, Network, Period, PeriodError,
        Predecessor, PublicKey, Quorum, Restrictions, SOMPI_PER_KAS, SignatureScheme, Sompi, Threshold,
        ThresholdError, TransportId, UnknownNetwork, Wallet, WalletError, tagged_hash,
    };
}

mod keys {
    use igra_keys::{
        ApproverKey, Backup, BackupError, BackupSeal, Entry, KeyError, MemberSecrets, PublicWallet, Secret,
        SigningKey, TransportKey, WrongMember, forbid_core_dumps, new_token, read_new_password,
        read_password,
    };
}

mod keys_kaspawallet {
    use igra_keys::kaspawallet::{AddressPath, FromKaspawallet, ImportError, Multisig, Seat};
}

mod keys_test_keys {
    use igra_keys::test_keys::{address, ed25519_key, group, schnorr_key, secret};
}

mod operator {
    use igra_operator::{CONCURRENCY, Class, Election, Error, FIELD_MANAGER, Options, SignerImages, run};
}

mod operator_apply {
    use igra_operator::apply::Applied;
}

mod operator_build {
    use igra_operator::build::{
        ADMIN_PORT, ADOPT, API_PORT_NAME, CONFIG_HASH, GROUP_LABEL, Intent, KASPA_PORTS, Kind, MANAGED_BY,
        MANAGED_BY_LABEL, MEMBER_LABEL, NAME_LABEL, Observed, POLICY_FILE, SIGNER_CONTAINER, START_CONFIG,
        TEMPLATE, WALLET, claim, claim_name, claims, config_name, first_objects, group_labels,
        live_config_name, member_labels, objects, pod_dns_name, set_name,
    };
}

mod operator_cli {
    use igra_operator::cli::Cli;
}

mod operator_differ {
    use igra_operator::differ::{APPLIED, first_difference, foreign_pod_field, hash_text, is_applied, sign};
}

mod operator_members {
    use igra_operator::members::{Line, Seen, Suspension, line};
}

mod operator_quantity {
    use igra_operator::quantity::{canonical, is_larger};
}

mod operator_rights {
    use igra_operator::rights::{Right, missing, used};
}

mod operator_rollout {
    use igra_operator::rollout::{DEADLINE_SECONDS, PodFacts, Step, Terms, next};
}

mod operator_status {
    use igra_operator::status::{
        Facts, Sync, events, payment_events, policy_status, revision, status, transitions, unreadable_group,
        unreadable_policy, updating,
    };
}

mod operator_status_payment {
    use igra_operator::status::payment::{Event, Heard, has_ended, next_look, status, unreadable, was_taken};
}

mod operator_storage {
    use igra_operator::storage::{Claim, Volume, to_write, volume};
}

mod operator_validate {
    use igra_operator::validate::{
        Local, Place, Problem, RateLimit, Resources, Storage, ValidGroup, ValidMember, group_of,
        is_unlimited, local_nodes, pays_nothing, policy_file, policy_problems, rollout_deadline, rules_of,
        signed_policy, unreadable_policy, validate,
    };
}

mod ports {
    use igra_ports::{free_port, free_port_on};
}

mod signer {
    use igra_signer::{events, keys};
}

mod signer_api {
    use igra_signer::api::{
        Access, Api, EventAnswer, Identity, MAX_BODY_BYTES, NewestVerifier, RateLimit, Tokens, document,
        serve_admin,
    };
}

mod signer_api_socket {
    use igra_signer::api::socket::{listen, path};
}

mod signer_audit {
    use igra_signer::audit::{
        Copies, CopyError, FORMAT, FileLines, Files, FilesError, Found, Line, Search, Stdout, StdoutError,
        in_words, stored, visible,
    };
}

mod signer_chain {
    use igra_signer::chain::{
        Beginning, Breaker, BreakerSettings, BreakerState, CLOCK_TOLERANCE, CLOCKS_DIFFER, Chain,
        ChainMetrics, HealthReader, Node, NodeError, NodeHealth, Permit, READ_BEFORE, Refusal, Submission,
        Submitter, Trial, WatchedCoins, shows_time, try_node,
    };
}

mod signer_cli {
    use igra_signer::cli::{Token, Way, main};
}

mod signer_disk {
    use igra_signer::disk::{Disk, Room};
}

mod signer_events {
    use igra_signer::events::{
        Approval, ApprovalJson, Request, RequestJson, SignedRequest, Verifier, VerifierError, VerifyCode,
        VerifyError,
    };
}

mod signer_events_limits {
    use igra_signer::events::limits::{
        APPROVALS, EVIDENCE_BYTES, ID_BYTES, MEMO_BYTES, RECIPIENT_BYTES, SOURCE_BYTES,
    };
}

mod signer_gossip {
    use igra_signer::gossip::{
        Gossip, GossipError, GossipHandle, GossipMetrics, MAX_MESSAGE_BYTES, Meeting, Peer, Resolver,
        Settings, dns, meet,
    };
}

mod signer_keys {
    use igra_signer::keys::{
        ApproverKey, KeyError, Secret, SigningKey, TransportKey, WrongMember, forbid_core_dumps,
    };
}

mod signer_log {
    use igra_signer::log::{Log, LogError};
}

mod signer_metrics {
    use igra_signer::metrics::{
        ErrorKind, EventOutcome, GroupGauges, LimitedAt, Metrics, OptionalGauge, ProcessGauges, WatchedFile,
    };
}

mod signer_node {
    use igra_signer::node::{
        ApiHandle, Check, CheckStatus, DEAD_AFTER, Door, EXIT_CONFIG, EXIT_SOFTWARE, EXIT_STORAGE,
        EXIT_UNAVAILABLE, Embedded, Health, Heartbeat, LOOP_TIMEOUT, NoAnswer, PolicyError, QUEUE, Request,
        RuleNames, RunError, Submitted, WatchedLog, in_one_line, log_note, policy_of, restored, run,
        run_process, utc_now, write_last_word,
    };
}

mod signer_store {
    use igra_signer::store::{
        BACKUP_MARKER, Identity, SCHEMA, Store, StoreError, StoreReader, StoredRow, Terms,
    };
}

mod tx {
    use igra_tx::{
        ALL_MONEY, AddressError, AtOnce, ChainView, CheckError, Coin, CombineError, DecodeError, Draft,
        DraftError, EventKey, FeeLimits, FeeRate, Funds, LEAST_CONSOLIDATED, MAX_CHANGE, MAX_INPUTS,
        MAX_PAYMENTS, MINIMUM_SOMPI_PER_GRAM, Masses, Outpoint, Output, Partial, PartialError, PayloadHash,
        Payment, Proposal, ProposalId, ProposalKind, Purpose, SMALLEST_PAYMENT, Script, SigHash, SignError,
        Signature, SignedTransaction, TOO_MANY_COINS, Tag, Terms, TransactionId, Young, check, check_again,
        combine, divide_change, draft, fee_rate, raise_fee, sighashes, sign, signers_of, verify_partial,
    };
}

mod tx_exit {
    use igra_tx::exit::{IdPrefix, Lane, encode, mine, on_lane, read};
}

mod tx_kaspa {
    use igra_tx::kaspa::{
        SEQUENCE, VERSION, coin, decode, encode, from_hash, from_outpoint, from_script_public_key, last_push,
        outpoint, output, params, script_public_key, transaction_id, utxo_entry,
    };
}

mod tx_payload {
    use igra_tx::payload::{FORMAT_VERSION, Link, MAGIC, MAX_BYTES, MAX_TAGS, encode, read};
}

/// `cargo-semver-checks` does not follow an item into another crate, so these keep their shape here.
#[allow(clippy::type_complexity, reason = "the types are the point")]
mod moved_to_another_crate {
    use igra_config::{ConfigError, PolicyFile, SignedPolicy};
    use igra_core::{Explanation, SessionView};
    use igra_crds::{GroupPolicySpec, Reason, SignerGroupSpec};
    use igra_group::{Group, MemberIndex};
    use igra_operator::{status::payment::Event, validate};
    use igra_signer::{
        api::{EventAnswer, Identity},
        chain::Refusal,
        node::CheckStatus,
    };

    const _: fn(&GroupPolicySpec) -> Result<PolicyFile, validate::Problem> = validate::rules_of;
    const _: fn(&GroupPolicySpec) -> Option<Result<SignedPolicy, ConfigError>> = validate::signed_policy;
    const _: fn(&GroupPolicySpec) -> bool = validate::is_unlimited;
    const _: fn(&GroupPolicySpec) -> Option<&'static str> = validate::pays_nothing;
    const _: fn(&SignerGroupSpec) -> Option<(&str, &[String])> = |spec| validate::local_nodes(spec).next();
    const _: fn(String, String, Reason) -> validate::Problem =
        |field, what, reason| validate::Problem { field, what, reason };
    const _: fn(&str) -> serde_json::Result<Event> = |text| serde_json::from_str(text);
    const _: fn(&Group, MemberIndex) -> Option<Identity> = Identity::new;
    const _: fn(&Identity) -> &'static str = |identity| identity.version;
    const _: fn(SessionView, &Identity) -> EventAnswer = EventAnswer::new;
    const _: fn(EventAnswer, Explanation) -> EventAnswer = EventAnswer::explained;
    const _: fn(CheckStatus) = |(CheckStatus::Pass | CheckStatus::Warn | CheckStatus::Fail)| ();
    const _: fn(&str) -> Refusal = Refusal::of_text;
    const _: [Refusal; 11] = [
        Refusal::UnknownBlock,
        Refusal::Unprintable,
        Refusal::Starting,
        Refusal::InMempool,
        Refusal::AlreadyAccepted,
        Refusal::MempoolConflict,
        Refusal::Orphan,
        Refusal::NothingToReplace,
        Refusal::Full,
        Refusal::Connection,
        Refusal::Other,
    ];
}
