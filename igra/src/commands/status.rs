//! `igra status`: shows whether a group can pay, and if not, why and what to do.

mod direct;
mod evidence;
mod inflow;
mod inside;
mod member;
mod reserve;

use anyhow::Result;
use clap::Args;
use igra_config::text::visible;
use igra_crds::{
    ConditionType, Reason, SignerGroup,
    convert::{group_of, wallet},
};
use igra_status::{Advice, Finding, Place, Verdict};
use kube::ResourceExt;
use serde_json::{Value, json};

use self::{
    evidence::Observed,
    inside::{Inside, Reached, print_holds, print_money, print_payments},
};
use crate::{
    cluster::{operator::Stored, secrets_of},
    connect::{ClusterGroup, Target, has_owners, port_forward},
    keys::trusted_ca,
    terminal::{Output, in_words, time},
};

pub const EXAMPLES: &str = "Examples:
  igra status
  igra status treasury --namespace pay
  igra status --member alpha
  igra status --output json | jq .canPay
  igra status --url http://alpha:8080 --url http://beta:8080 --access anna

The command asks every member, and ends within ten seconds. Funds and payments are shown only if you have a token for
the group. `igra init` creates one.";

#[derive(Args, Debug)]
pub struct Status {
    /// Show every health check of this member, and what it waits for
    #[arg(long, value_name = "NAME", conflicts_with = "direct")]
    member: Option<String>,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
    #[command(flatten)]
    target: Target,
}

impl Status {
    pub async fn run(self) -> Result<()> {
        if self.target.urls.are_given() {
            return direct::show(&self.target, self.output).await;
        }
        let (cluster, group, deadline) = self.target.find_in_time().await?;
        let with_access = ClusterGroup::of(cluster.clone(), group.clone());
        if let Some(member) = &self.member {
            return member::show(&with_access?, member, self.output, deadline).await;
        }
        let is_text = self.output == Output::Text;
        if is_text {
            print_head(&group);
        }
        let lacks_admin_tokens = with_access.as_ref().is_ok_and(|it| {
            !has_owners(&group)
                && it.local().iter().any(|member| it.access.admin_token_made(member).is_none())
        });
        let (api_server, mut secrets) = ("the Kubernetes API server", secrets_of(&group));
        let (health, stored, missing, untrusted, inside) = tokio::join!(
            port_forward::health_of_each(&cluster, &group, deadline),
            deadline.wait_briefly(api_server, async { Ok(Stored::of(&cluster, &group).await) }),
            deadline.wait_briefly(api_server, cluster.missing_secrets(secrets.keys().cloned())),
            deadline.wait_briefly(api_server, trusted_ca::finding(&cluster, &group)),
            async { Reached::among(with_access?.readers(&[])?, deadline).await?.look_inside(deadline).await }
        );
        let stored = &stored.unwrap_or_else(|error| Stored::Unchecked(in_words(&error)));
        let missing_secrets =
            missing.ok().map(|names| names.iter().filter_map(|it| secrets.remove_entry(it)).collect());
        let observed = Observed { group: &group, stored, health: &health, missing_secrets };
        let mut evidence = observed.evidence();
        evidence
            .findings
            .extend(untrusted.ok().flatten().into_iter().chain(inside.iter().flat_map(Inside::findings)));
        let verdict = evidence.verdict();
        let place = Place { lacks_admin_tokens, ..group.place(&self.target.cluster.of_cluster()) };
        let next = verdict.next.as_ref().map(|step| step.in_cluster(&place));
        if !is_text {
            let mut all = as_json(&verdict, next.as_ref(), &inside);
            (all["namespace"], all["group"]) = (json!(place.namespace), json!(place.group));
            (all["status"], all["statusOutdated"]) = (json!(group.status), json!(stored.is_outdated()));
            println!("{all}");
            return Ok(());
        }
        println!("state    {verdict}");
        if !stored.is_outdated() {
            print_policy(&group);
        }
        print_timelock(&verdict);
        inside.iter().for_each(|inside| print_funds(&group, inside));
        let members = evidence.members.iter().map(|member| (member.name.as_str(), observed.describe(member)));
        print_members(members, &verdict, inside.as_ref().ok());
        match &inside {
            Ok(inside) => print_payments(inside),
            // The causes above say why no member responds.
            Err(_) if health.iter().all(|(_, health)| health.is_err()) => {}
            Err(error) => println!("\nFunds and payments are not shown: {}", visible(&in_words(error))),
        }
        print_next(next);
        Ok(())
    }
}

/// These lines need only the spec, so they appear at once.
fn print_head(group: &SignerGroup) {
    let (spec, namespace) = (&group.spec, group.namespace().unwrap_or_default());
    let (size, network) =
        (format!("{}-of-{}", spec.threshold, spec.members.len()), wallet::network(spec.network));
    println!("{}: {size} on {network}, in namespace {namespace}\n", group.name_any());
    let address = group_of(spec).map(|group| group.wallet().address().to_string());
    println!("address  {}", address.as_deref().unwrap_or("not known, because the SignerGroup is not valid"));
}

fn print_policy(group: &SignerGroup) {
    let Some(status) = &group.status else { return };
    let condition = |kind: ConditionType| kind.among(&status.conditions).filter(|it| it.status != "Unknown");
    if let Some(policy) = condition(ConditionType::PolicyProgrammed) {
        let is_refused = policy.reason == Reason::PolicyRefused.as_ref();
        let words = if is_refused { "members refuse the latest change" } else { &policy.message };
        println!("policy   {}", visible(words));
    }
    match condition(ConditionType::OwnersRequired) {
        Some(owners) if owners.status == "True" => {
            println!("owners   the local members accept only policies that the owners have signed");
        }
        Some(owners) => println!("owners   none: {}", visible(&owners.message)),
        None => {}
    }
    if status.reserve.is_some() && group.spec.reserve.is_none() {
        println!(
            "warning  no refill job is declared: set the SignerGroup's spec.reserve, unless one runs elsewhere"
        );
    }
}

fn print_funds(group: &SignerGroup, inside: &Inside) {
    print_money(inside);
    print_holds(inside);
    match inside.last_backup {
        Some(saved) => println!("backup   {}", time(saved)),
        None if group.spec.backup.is_some() => println!("backup   none that the members know of"),
        None => println!("backup   none: see igra backup --help"),
    }
}

fn print_timelock(verdict: &Verdict) {
    if let Some(until) = verdict.timelock {
        let halt = if verdict.causes.iter().any(|it| matches!(it.finding, Finding::Halted { .. })) {
            ", and while the halt lasts"
        } else {
            ""
        };
        println!("delay    {}{halt}", Finding::Timelock { until });
    }
}

fn print_members<'a>(
    members: impl Iterator<Item = (&'a str, String)>,
    verdict: &Verdict,
    inside: Option<&Inside>,
) {
    println!();
    for (name, state) in members {
        println!("{:<15}  {}", visible(name), visible(&state));
    }
    let is_freeze_shown = inside.is_some_and(|inside| inside.seen.freeze().is_some());
    let causes = verdict.causes.iter().filter(|it| !(is_freeze_shown && it.finding == Finding::Frozen));
    for (number, cause) in causes.enumerate() {
        println!("{}! {}", if number == 0 { "\n" } else { "" }, visible(&cause.to_string()));
    }
}

fn print_next(next: Option<Advice>) {
    if let Some(Advice { purpose, command }) = next {
        println!("\nNext, {}:\n  {}", visible(&purpose), visible(&command));
    }
}

fn as_json(verdict: &Verdict, next: Option<&Advice>, inside: &Result<Inside>) -> Value {
    let causes = verdict.causes.iter().map(|igra_status::Cause { members, finding }| {
        json!({"members": members, "check": finding.check(), "code": finding.code(), "message": finding.statement()})
    });
    let mut all = json!({
        "canPay": verdict.state.can_pay(), "state": verdict.to_string(), "next": next, "causes": Vec::from_iter(causes),
    });
    match inside {
        Ok(inside) => inside.add_to(&mut all),
        Err(error) => all["unknown"] = in_words(error).into(),
    }
    all
}
