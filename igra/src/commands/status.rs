//! `igra status`: shows whether a group can pay, and if not, why and what to do.

mod assessment;
mod direct;
mod inflow;
mod inside;
mod member;
mod reserve;

use anyhow::Result;
use clap::Args;
use igra_config::{health::FROZEN, text::visible};
use igra_crds::{
    ConditionType, Reason, SignerGroup,
    convert::{group_of, wallet},
};
use kube::ResourceExt;
use serde_json::{Value, json};

use self::{
    assessment::{Assessment, Evidence},
    inside::{Inside, Reached, print_holds, print_money, print_payments},
};
use crate::{
    cluster::operator::Stored,
    connect::{ClusterGroup, Target, has_owners, port_forward},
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
        let (health, stored, reached) = tokio::join!(
            port_forward::health_of_each(&cluster, &group, deadline),
            deadline
                .wait_briefly("the Kubernetes API server", async { Ok(Stored::of(&cluster, &group).await) }),
            async { Reached::among(with_access?.readers(&[])?, deadline).await }
        );
        let stored = &stored.unwrap_or_else(|error| Stored::Unchecked(in_words(&error)));
        let has_moved = reached.as_ref().is_ok_and(|reached| reached.seen.has_moved());
        let is_unfunded = reached.as_ref().is_ok_and(|reached| reached.is_unfunded);
        let (health, cluster) = (&health, &self.target.cluster.of_cluster());
        let assessment =
            Evidence { group: &group, stored, health, has_moved, is_unfunded, lacks_admin_tokens, cluster }
                .assessment();
        if is_text {
            println!("state    {}", assessment.state);
        }
        let inside = async { reached?.look_inside(deadline).await }.await;
        if !is_text {
            println!("{}", as_json(&group, stored, &assessment, &inside));
            return Ok(());
        }
        if !stored.is_outdated() {
            print_policy(&group);
        }
        inside.iter().for_each(|inside| print_funds(&group, inside));
        print_members(&assessment, inside.as_ref().is_ok_and(|inside| inside.seen.freeze().is_some()));
        match &inside {
            Ok(inside) => print_payments(inside),
            // The causes above say why no member responds.
            Err(_) if health.iter().all(|(_, health)| health.is_err()) => {}
            Err(error) => println!("\nFunds and payments are not shown: {}", visible(&in_words(error))),
        }
        if let Some(step) = &assessment.next {
            println!("\nNext, {}:\n  {}", visible(&step.purpose), visible(&step.command));
        }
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
        println!(
            "policy   {}",
            visible(if is_refused { "members refuse the latest change" } else { &policy.message })
        );
    }
    if let Some(owners) = condition(ConditionType::OwnersRequired) {
        let none = if owners.status == "True" { "" } else { "none: " };
        println!("owners   {none}{}", visible(owners.message.split(". ").next().unwrap_or_default()));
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

fn print_members(assessment: &Assessment, is_freeze_shown: bool) {
    println!();
    for (name, state) in &assessment.members {
        println!("{name:<15}  {}", visible(state));
    }
    let causes =
        assessment.causes.iter().filter(|it| !(is_freeze_shown && it.check.as_deref() == Some(FROZEN)));
    for (number, line) in causes.map(ToString::to_string).chain(assessment.troubles.clone()).enumerate() {
        println!("{}! {}", if number == 0 { "\n" } else { "" }, visible(&line));
    }
}

fn as_json(group: &SignerGroup, stored: &Stored, assessment: &Assessment, inside: &Result<Inside>) -> Value {
    let Assessment { can_pay, state, members: _, causes, troubles, next } = assessment;
    let troubles = troubles.iter().map(|message| json!({"members": [], "check": null, "message": message}));
    let mut all = json!({
        "namespace": group.metadata.namespace, "group": group.metadata.name, "status": group.status,
        "statusOutdated": stored.is_outdated(), "canPay": can_pay, "state": state, "next": next,
        "causes": Vec::from_iter(causes.iter().map(|cause| json!(cause)).chain(troubles)),
    });
    match inside {
        Ok(inside) => inside.add_to(&mut all),
        Err(error) => all["unknown"] = in_words(error).into(),
    }
    all
}
