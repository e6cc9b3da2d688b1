//! Lists every scenario with its suite and what it needs.

use std::pin::Pin;

use anyhow::Result;
use serde::Serialize;

use crate::{
    basics, draining, editor, first_hour, hanging, key_holders, leader, lifecycle, machines, mistakes,
    monitors, moving, owners, people, plain, production, quick_start, recovery, rolling, runbook, sources,
    stage::Stage, status, timelock, tls, two_clusters, watching, wrapping,
};

// Each suite is the step of `cargo xtask test` with the same name.
pub const SMOKE: &str = "smoke";
pub const CLUSTER: &str = "cluster";
const LIFECYCLE: &str = "lifecycle";
const RECOVERY: &str = "recovery";
const MOVES: &str = "moves";
const PLATFORM: &str = "platform";
const MACHINES: &str = "machines";
/// This one is no step. A benchmark runs only if it is named.
pub const BENCHMARK: &str = "benchmark";
/// So does a part of another scenario.
const PHASE: &str = BENCHMARK;

#[derive(Serialize)]
pub struct Scenario {
    pub name: &'static str,
    pub suite: &'static str,
    pub needs: &'static [Need],
    #[serde(skip)]
    pub run: fn(&mut Stage) -> Running<'_>,
}

type Running<'a> = Pin<Box<dyn Future<Output = Result<String>> + 'a>>;

/// The stage has the first two, and `xtask/src/scenarios.rs` provides the others.
#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
pub enum Need {
    /// The stage's Kaspa node.
    Node,
    /// The stage's group, and its Kaspa node.
    Group,
    /// The image of the simnet node, beside the signer's.
    DevnetImage,
    Prometheus,
    PrometheusOperator,
    S3,
    /// The origin chain of `testing/scripts`.
    Scripts,
    SecondCluster,
    Vault,
    /// A cluster of its own, with five workers.
    Workers,
}

macro_rules! scenarios {
    ($($suite:ident, [$($need:ident),*], $name:literal => $run:path;)*) => {
        &[$(Scenario { name: $name, suite: $suite, needs: &[$(Need::$need),*], run: |stage| Box::pin($run(stage)) }),*]
    };
}

/// They run in this order. The heaviest come last, when the stage's group and node no longer take CPU time.
pub const ALL: &[Scenario] = scenarios! {
    SMOKE, [Group], "a new installation is healthy" => basics::a_new_installation_is_healthy;
    SMOKE, [Group], "an event is paid and its coin found" => basics::an_event_is_paid;
    CLUSTER, [DevnetImage], "the quick start" => quick_start::leads_to_a_payment;
    CLUSTER, [Node], "a first hour with igra" => first_hour::from_nothing_to_payouts;
    CLUSTER, [Node], "a kaspawallet pays under each sample policy" => sources::each_sample_pays;
    RECOVERY, [Node], "a list of 10 000 payments" => sources::a_long_list_arrives;
    PLATFORM, [Node], "a group with owners follows no editor" => owners::an_editor_moves_nothing;
    PLATFORM, [Group], "an editor tries everything against owners" => editor::tries_everything;
    RECOVERY, [Node, S3], "a lost group is recovered" => recovery::a_lost_group_comes_back;
    MOVES, [Node], "a member is replaced while a list is paid" => moving::a_member_is_replaced;
    MOVES, [Node], "a group with owners moves and comes back" => moving::owners_move_and_recover;
    RECOVERY, [Node], "a recovery keeps the owners' timelock" => timelock::survives_a_recovery;
    RECOVERY, [Node, S3], "Git recreates a group that lost its disks" => production::recreated::pays_nothing_forbidden;
    RECOVERY, [Node, S3], "a halt survives the revert of all volumes" => production::reverted::pays_nothing_after_a_halt;
    RECOVERY, [Node, S3], "a new user's group is safe" => production::new_user::is_safe_with_the_fewest_flags;
    RECOVERY, [Node, S3], "everyday tasks take few commands" => production::everyday::tasks_take_few_commands;
    RECOVERY, [Node, S3], "each situation has its true status" => production::situations::each_has_its_true_status;
    RECOVERY, [Node, S3, Vault], "plain manifests and a locked bucket" => plain::comes_back_from_a_locked_bucket;
    PLATFORM, [Node], "three key holders share a cluster" => key_holders::each_keeps_one_key;
    BENCHMARK, [Node, S3], "a million payments are saved and given back" => recovery::a_million_payments_stream;
    CLUSTER, [Group], "bad requests are refused" => basics::bad_requests_are_refused;
    CLUSTER, [Group, Prometheus], "Prometheus finds the signers" => watching::signers_are_scraped;
    PLATFORM, [Group, PrometheusOperator], "the Prometheus operator accepts the monitors" => monitors::every_pod_is_scraped_once;
    CLUSTER, [Group], "people: a colleague gets in and out" => people::a_colleague_gets_in_and_out;
    CLUSTER, [Group], "people: an administrator cancels and resumes" => people::an_administrator_cancels_and_resumes;
    CLUSTER, [Group], "igra status tells the truth" => status::tells_the_truth;
    PLATFORM, [Group], "the advice of igra status repairs a group" => status::advice_repairs_the_group;
    PLATFORM, [Node], "signers run under a user that the platform assigns" => basics::any_user_will_do;
    PLATFORM, [Group], "TLS is switched on and renewed" => tls::is_switched_on_and_renewed;
    CLUSTER, [Group], "the orders in the docs" => runbook::orders_work;
    CLUSTER, [Group], "a signer killed before it answers" => basics::a_signer_killed_before_it_answers;
    CLUSTER, [Group], "a wrong key in a Secret" => basics::a_wrong_key_shows_in_the_status;
    CLUSTER, [Group], "an invalid group" => basics::an_invalid_group_is_refused;
    CLUSTER, [Group], "a namespace deleted by mistake" => mistakes::deleted_namespace;
    CLUSTER, [Group], "a volume that cannot grow" => mistakes::volume_too_large;
    CLUSTER, [Group], "the operator's token in wrong hands" => mistakes::leaked_token;
    CLUSTER, [Group], "a standby replaces the leader" => leader::a_standby_takes_over;
    CLUSTER, [Group], "an outage of the Kaspa node" => basics::an_outage_restarts_nothing;
    PLATFORM, [Group], "the runbook says why a payment hangs" => hanging::the_runbook_says_why;
    PLATFORM, [Group], "new settings reach one member after another" => rolling::settings_arrive_one_by_one;
    LIFECYCLE, [Group, Vault], "a paying group is wrapped by Vault" => wrapping::a_paying_group_is_wrapped;
    PLATFORM, [Group], "a node is drained" => draining::both_groups_let_it_end;
    PLATFORM, [Node, SecondCluster], "members in two clusters pay together" => two_clusters::pay_together;
    CLUSTER, [Group], "a member restored by the runbook" => runbook::a_member_is_restored;
    CLUSTER, [Group], "a group without a policy is suspended" => basics::a_group_without_policy_stops;
    CLUSTER, [Node], "a rescue of two PVCs keeps the quorum" => runbook::a_rescue_keeps_the_quorum;
    LIFECYCLE, [Group, S3, Vault, Scripts], "the production sample runs its companions" => production::runs_its_companions;
    LIFECYCLE, [S3, Vault], "the lifecycle of a production group" => lifecycle::a_group_lives_through_everything;
    MOVES, [S3], "a reserve refills through a recovery and a move" => lifecycle::refills::continue_through_everything;
    MACHINES, [Workers, DevnetImage], "the Kaspa nodes of 0.3 delay a payment" => machines::released_nodes_delay_a_payment;
    PHASE, [Workers, DevnetImage], "only drains" => machines::only_drains;
    PHASE, [Workers, DevnetImage], "only a reverted rollout" => machines::only_rollout;
    PHASE, [Workers, DevnetImage], "only a crash" => machines::only_crash;
    MACHINES, [Workers, DevnetImage], "a group pays while its machines are upgraded and fail" => machines::no_payment_is_late;
};
