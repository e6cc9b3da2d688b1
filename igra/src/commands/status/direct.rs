//! `igra status --url`: shows a group that runs without Kubernetes, as its members see it.

use anyhow::Result;
use igra_api::{GroupAnswer, MemberAnswer};
use igra_config::text::visible;
use igra_status::Evidence;
use serde_json::json;

use super::{
    as_json,
    inside::{Reached, print_holds, print_money, print_payments},
    print_members, print_next, print_timelock,
};
use crate::{
    connect::{
        Target,
        deadline::{Deadline, with_notice},
    },
    terminal::Output,
};

pub(super) async fn show(target: &Target, output: Output) -> Result<()> {
    const WHO: &str = "the members";
    let deadline = Deadline::start();
    let read = async {
        let (signers, _, wallet) = deadline.wait(WHO, target.identify_within(Deadline::FOR_MEMBERS)).await?;
        anyhow::Ok((wallet, Reached::among(signers, deadline).await?.look_inside(deadline).await?))
    };
    let (wallet, inside) = with_notice(WHO, read).await?;
    let mut evidence = Evidence::of_views(&inside.seen, &inside.others);
    evidence.findings.extend(inside.findings());
    let verdict = evidence.verdict();
    let next = verdict.next.as_ref().map(|step| step.without_kubernetes(&target.urls.as_given()));
    let GroupAnswer { network, address, threshold, quorum, members, state, .. } = inside.seen.clone();
    if output == Output::Json {
        let mut all = as_json(&verdict, next.as_ref(), &Ok(inside));
        (all["groupId"], all["address"], all["seenBy"]) =
            (json!(wallet.group), json!(address), json!(state.member));
        all["available"] =
            json!(members.iter().filter(|it| it.trouble.is_none()).count() >= usize::from(quorum));
        println!("{all}");
        return Ok(());
    }
    println!("{threshold} of {} on {network}, as seen by {}\n", members.len(), visible(&state.member));
    println!("address  {}\nstate    {verdict}", visible(&address));
    print_timelock(&verdict);
    print_money(&inside);
    print_holds(&inside);
    let members =
        members.iter().zip(&evidence.members).map(|(MemberAnswer { name, version, .. }, member)| {
            let state = if member.can_sign() == Some(true) { "ready" } else { "not ready" };
            (
                name.as_str(),
                version.as_ref().map_or(state.to_owned(), |version| format!("{state}, version {version}")),
            )
        });
    print_members(members, &verdict, Some(&inside));
    print_payments(&inside);
    print_next(next);
    Ok(())
}
