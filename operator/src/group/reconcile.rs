//! Reconciles one SignerGroup: fetch → validate → build → apply → report. [`reconcile_group`] shows the whole pipeline.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use igra_config::PolicyFile;
use igra_crds::{MemberSpec, RECONCILE, Reason, SignerGroup};
use igra_status::check::POLICY;
use k8s_openapi::{api::core::v1::Pod, jiff::Timestamp};
use kube::{ResourceExt, api::ApiResource, core::error_boundary::InvalidObject, runtime::controller::Action};

use crate::{
    Error,
    cluster::cache::{
        dynamic_api,
        found::{FoundGroup, FoundPolicy, Key},
    },
    context::Operator,
    group::{
        apply::{Applier, request},
        build::{self, KASPA_PORTS, VAULT_PORT, kind::Kind, object::Observed},
        companion,
        converge::{self, Outcome},
        inherit,
        members::{self, Line},
        rollout::{self, Step, Terms},
        status::{
            self,
            facts::{Facts, Sync},
        },
        suspend::{
            self,
            state::{is_suspended, is_suspended_in_json},
        },
        validate::{self, Problem, ValidGroup, new_group},
        wallets::wallet_of,
    },
};

/// When to reconcile again if the group waits for something that sends no event.
const LOOK_AGAIN: Duration = Duration::from_secs(3);
/// When to reconcile again if an object has fields that another field manager owns.
const FOREIGN_AGAIN: Duration = Duration::from_secs(300);

pub(crate) async fn reconcile_group(
    found: Arc<FoundGroup>,
    operator: Arc<Operator>,
) -> Result<Action, Error> {
    let _timer = operator.metrics.duration.start_timer();
    operator.metrics.reconciles.inc();
    let (cache, key) = (&operator.cache, Key::of(&*found));
    let object = match &found.0 {
        Ok(object) => object,
        Err(why) => return reconcile_unreadable(&found, why, &operator).await,
    };
    // This comes before everything that can fail or take long: an administrator may be stopping a theft.
    let stopped = suspend::stop(&found, &operator, |member| is_suspended(&object.spec, member)).await;
    if object.metadata.deletion_timestamp.is_some() {
        return stopped.map(|()| Action::await_change());
    }

    // Fetch and validate.
    let pods = cache.pods(&key);
    let found_policy = cache.policies.get(&key.sibling(&object.spec.policy_ref.name));
    let policy = found_policy.as_ref().and_then(|found| found.0.as_ref().ok());
    let valid = operator.validate(object, found_policy.as_deref());
    let policy_file = validate::policy_file(&object.spec, policy);
    let policy_text = policy_file.as_ref().map(PolicyFile::to_yaml);

    // Build and apply.
    let is_disabled =
        object.spec.paused || object.annotations().get(RECONCILE).is_some_and(|value| value == "disabled");
    let signed = policy.and_then(|policy| policy.spec.signed.as_deref()).unwrap_or_default();
    if let Some(file) = policy_file.as_ref().filter(|_| !is_disabled) {
        operator.announce_policy(object, file, signed).await;
    }
    let managed = valid.as_ref().ok().filter(|_| !is_disabled);
    let turn = status::updating(object.status.as_ref());
    let observed = operator.observe(object, &pods);
    let (mut outcome, sync) = match managed {
        Some(group) => {
            (converge::apply_all(&operator.applier(group), &observed, &pods, turn).await, Sync::UpToDate)
        }
        None => (Outcome::default(), if is_disabled { Sync::Disabled } else { Sync::Nothing }),
    };
    if let Some(text) = &policy_text
        && !is_disabled
        && (managed.is_none() || !outcome.held_back.is_empty())
    {
        outcome.errors.extend(converge::deliver_policy(&operator, object, text, signed).await);
    }
    outcome.errors.extend(stopped.err());

    // Report. Without the signers' first answers, each start of the operator would change all statuses twice.
    if pods.values().any(|pod| cache.signers.is_being_asked(pod)) {
        return Ok(Action::requeue(LOOK_AGAIN));
    }
    let now = Timestamp::now();
    let lines = operator.member_lines(object, &pods, &outcome, now).await;
    let step = managed.and_then(|group| operator.next_step(object, group, &outcome, &observed, &lines, now));
    let is_stray = |member: &&str| lines.iter().all(|line| line.status.name != *member);
    let facts = Facts {
        spec: &object.spec,
        policy,
        policy_hash: policy_text.map(|text| PolicyFile::hash(text.as_bytes())),
        generation: object.metadata.generation,
        group: validate::group_of(&object.spec),
        problems: valid.as_ref().err().map(Vec::as_slice).unwrap_or_default(),
        sync: outcome.trouble().unwrap_or(sync),
        lines: &lines,
        strays: pods.keys().map(String::as_str).filter(is_stray).collect(),
        remote_able: observed.remote_able,
        volumes: outcome.volumes,
        rollout: step,
        old: object.status.as_ref(),
        now,
    };
    let mut status = status::name_other_images(status::status(&facts), &operator.images.others);
    status::advise(&mut status, object, &facts);
    status.operator = Some(operator.about.clone());

    // The members do not need the rest, so it comes after everything about them is decided.
    let applier = managed.map(|group| operator.applier(group));
    let mut extras = companion::converge::reconcile(cache, object, applier.as_ref().zip(policy), now).await;
    if let Some(applier) = &applier {
        inherit::reconcile(applier, inherit::can_pay(&status, &lines), &mut extras).await;
    }
    if let Some(policy) = policy.filter(|_| policy_file.is_some() && !is_disabled) {
        extras.errors.extend(companion::converge::deliver_policy(&operator, object, policy).await.err());
    }
    let wait = next_look(&facts).into_iter().chain(extras.look_again()).min();
    outcome.errors.extend(extras.errors);
    status::append(&mut status, extras.conditions, &facts);
    if !operator.report(&found, facts.old, &status).await? {
        return Ok(Action::requeue(LOOK_AGAIN));
    }

    if let (Some(group), Some(Step::Replace(member))) = (managed, &facts.rollout) {
        // The status has given this member the turn, so the next reconcile writes its template.
        if outcome.waiting.contains(member) {
            return Ok(Action::requeue(Duration::ZERO));
        }
        operator.applier(group).evict(member, &pods).await?;
    }
    facts
        .with_older_policy()
        .filter_map(|line| pods.get(&line.status.name))
        .for_each(|pod| cache.signers.ask_now(pod));
    // The error with the shortest delay decides when to try again, unless the group waits for something else too.
    match (wait, outcome.errors.into_iter().min_by_key(|error| error.class().wait(1))) {
        (Some(wait), error) => {
            error.inspect(|error| operator.note_failure(&key, error, wait));
            Ok(Action::requeue(wait))
        }
        (None, Some(error)) => Err(error),
        (None, None) => Ok(Action::await_change()),
    }
}

/// Writes into a policy's status whether its rules can be enforced, and whether they are.
pub(crate) async fn reconcile_policy(
    found: Arc<FoundPolicy>,
    operator: Arc<Operator>,
) -> Result<Action, Error> {
    let now = Timestamp::now();
    let users = operator.cache.users_of(&Key::of(&*found));
    // A group that cannot be read gets no new policy.
    let unreadable = users.iter().find_map(|group| group.0.as_ref().err()?.metadata.name.as_deref());
    let users: Vec<&SignerGroup> = users.iter().filter_map(|group| group.0.as_ref().ok()).collect();
    let (old, new) = match &found.0 {
        Ok(policy) => (
            policy.status.as_ref(),
            status::policy_status(policy, &validate::policy_problems(policy), &users, unreadable, now),
        ),
        Err(why) => (None, status::unreadable_policy(why)),
    };
    let is_done = old == Some(&new) || operator.write_status(&operator.cache.policies, &found, &new).await?;
    Ok(if is_done { Action::await_change() } else { Action::requeue(LOOK_AGAIN) })
}

/// The members of a group that cannot be read stay as they are, but `suspend` still stops them.
async fn reconcile_unreadable(
    found: &FoundGroup,
    why: &InvalidObject,
    operator: &Operator,
) -> Result<Action, Error> {
    let key = Key::of(found);
    let api = dynamic_api(&operator.client, Some(&key.namespace), &ApiResource::erase::<SignerGroup>(&()));
    let raw = request(format!("could not read SignerGroup {key}"), api.get(&key.name)).await?.data;
    suspend::stop(found, operator, |member| is_suspended_in_json(&raw["spec"], member)).await?;
    operator
        .write_status(&operator.cache.groups, found, &status::unreadable_group(why, &raw["status"]))
        .await?;
    Ok(Action::await_change())
}

fn next_look(facts: &Facts<'_>) -> Option<Duration> {
    // When another group is deleted, this one gets no event.
    let waits = facts.problems.iter().any(|problem| problem.reason == Reason::WalletTaken)
        || matches!(facts.rollout, Some(Step::Replace(_) | Step::Await(_)))
        || facts.with_older_policy().any(|line| !line.has_trouble(POLICY));
    let foreign = matches!(facts.sync, Sync::ForeignFields(_)).then_some(FOREIGN_AGAIN);
    facts
        .lines
        .iter()
        .filter_map(|line| line.look_again)
        .chain(waits.then_some(LOOK_AGAIN))
        .chain(foreign)
        .min()
}

impl Operator {
    pub(crate) fn note_failure(&self, Key { namespace, name }: &Key, error: &Error, wait: Duration) {
        self.metrics.error(error.class());
        let class = error.class().as_str();
        tracing::warn!(namespace, name, class, wait_s = wait.as_secs(), %error, "could not reconcile");
    }

    fn validate(
        &self,
        object: &SignerGroup,
        policy: Option<&FoundPolicy>,
    ) -> Result<ValidGroup, Vec<Problem>> {
        let valid = match policy.map(|found| &found.0) {
            Some(Err(unreadable)) => Err(vec![validate::unreadable_policy(object, unreadable)]),
            Some(Ok(policy)) => validate::validate(object, Some(policy), &self.images).and_then(|valid| {
                let has_objects = || {
                    self.has_any(object, Kind::StatefulSet, build::set_name)
                        || self.has_any(object, Kind::PersistentVolumeClaim, build::claim_name)
                };
                new_group::check(object, &valid.group, policy, has_objects).map(|()| valid)
            }),
            None => validate::validate(object, None, &self.images),
        };
        match self.wallet_is_taken(object) {
            Some(taken) => Err([taken].into_iter().chain(valid.err().unwrap_or_default()).collect()),
            None => valid,
        }
    }

    /// Two groups with the same keys would run each member twice, and neither copy would know what the other signed.
    fn wallet_is_taken(&self, object: &SignerGroup) -> Option<Problem> {
        let wallet = wallet_of(&validate::group_of(&object.spec)?);
        let key = Key::of(object);
        let what = if let Some(other) = self.cache.wallets.taken_by(wallet, object) {
            format!(
                "SignerGroup {other} has the same keys, and two groups with the same keys could pay a \
                 request twice: delete one of the groups, or create new keys for this one"
            )
        } else {
            // If this group runs already, it keeps the wallet.
            if self.has_any(object, Kind::StatefulSet, build::set_name) {
                return None;
            }
            let pod = self.cache.signers.foreign_pod(&wallet.to_string(), &key)?;
            format!(
                "pod {pod} still signs with these keys for a deleted group: this group waits until the pod has stopped"
            )
        };
        Some(Problem { field: "spec.members".to_owned(), what, reason: Reason::WalletTaken })
    }

    /// Whether any member has its object of this kind.
    fn has_any(&self, object: &SignerGroup, kind: Kind, name: fn(&str, &str) -> String) -> bool {
        let key = Key::of(object);
        let mut names = object.spec.members.iter().map(|member| name(&key.name, &member.name));
        names.any(|name| self.cache.version(kind, &key.sibling(&name)).is_some())
    }

    fn applier<'a>(&'a self, group: &'a ValidGroup) -> Applier<'a> {
        Applier { client: &self.client, cache: &self.cache, metrics: &self.metrics, group }
    }

    fn observe(&self, object: &SignerGroup, pods: &BTreeMap<String, Pod>) -> Observed {
        let ports = |annotation: &str| {
            let lists = pods.values().filter_map(|pod| pod.annotations().get(annotation));
            lists.flat_map(|list| list.split(',')).filter_map(|port| port.parse::<u16>().ok()).collect()
        };
        // A member that is not ready may be the one that is cut off, so it counts only if none is ready.
        let is_any_ready = pods.values().any(crate::group::pod::is_ready);
        let asked = pods.values().filter(|pod| crate::group::pod::is_ready(pod) || !is_any_ready);
        let reports: Vec<Vec<String>> =
            asked.filter_map(|pod| self.cache.signers.health(pod)?.able).collect();
        let is_able = |member: &&MemberSpec| {
            member.remote.is_some() && reports.iter().all(|able| able.contains(&member.name))
        };
        Observed {
            kaspa_ports: ports(KASPA_PORTS),
            vault_ports: ports(VAULT_PORT),
            remote_able: (!reports.is_empty()).then(|| object.spec.members.iter().filter(is_able).count()),
            ..Observed::default()
        }
    }

    /// `None` if the templates in the cluster are not as they should be, so that no pod may be restarted because of them.
    fn next_step(
        &self,
        object: &SignerGroup,
        group: &ValidGroup,
        outcome: &Outcome,
        observed: &Observed,
        lines: &[Line],
        now: Timestamp,
    ) -> Option<Step> {
        if !outcome.held_back.is_empty() {
            return None;
        }
        if outcome.has_new_templates || !self.cache.member_sets(&Key::of(object)).iter().all(members::is_seen)
        {
            return Some(Step::Written);
        }
        let terms = Terms {
            needed_here: group.needed_here(observed.remote_able),
            deadline_seconds: validate::rollout_deadline(&object.spec).unwrap_or(rollout::DEADLINE_SECONDS),
            updating: status::updating(object.status.as_ref()),
        };
        Some(rollout::next(lines, terms, now))
    }
}
