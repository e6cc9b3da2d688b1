//! `igra status --url`: shows a group that runs without Kubernetes, as one of its members sees it.

use anyhow::Result;
use igra_api::{GroupAnswer, MemberAnswer, MemberState};
use igra_config::text::visible;
use serde_json::json;

use super::{
    assessment::{FROZEN_GROUP, PARTLY_FROZEN, UNFUNDED},
    inside::{Reached, print_holds, print_money, print_payments},
};
use crate::{
    connect::{
        Target,
        binding::stop_binds,
        deadline::{Deadline, with_notice},
    },
    terminal::Output,
};

pub(super) async fn show(target: &Target, output: Output) -> Result<()> {
    const WHO: &str = "the members";
    let deadline = Deadline::start();
    let read = async {
        let (signers, _, wallet) = deadline.wait(WHO, target.identify_within(Deadline::FOR_MEMBERS)).await?;
        let reached = Reached::among(signers, deadline).await?;
        anyhow::Ok((wallet, reached.is_unfunded, reached.frozen, reached.look_inside(deadline).await?))
    };
    let (wallet, is_unfunded, frozen, inside) = with_notice(WHO, read).await?;
    let GroupAnswer {
        network, address, threshold, quorum, members, state: MemberState { member, .. }, ..
    } = &inside.seen;
    let able = members.iter().filter(|peer| peer.trouble.is_none()).count();
    let (all, quorum) = (members.len(), usize::from(*quorum));
    let is_available = able >= quorum;
    let (can_pay, state) = match is_available {
        _ if inside.seen.has_moved() => (Some(false), "cannot pay: the group has moved".to_owned()),
        _ if stop_binds(frozen, all, *threshold, quorum) => (Some(false), FROZEN_GROUP.to_owned()),
        false => {
            (Some(false), format!("cannot pay: {able} of {all} members can sign, and {quorum} are needed"))
        }
        true if frozen > 0 => (None, PARTLY_FROZEN.to_owned()),
        true if is_unfunded => (Some(false), UNFUNDED.to_owned()),
        true if able < all => (Some(true), format!("can pay, with {able} of {all} members")),
        true => (Some(true), "ready".to_owned()),
    };
    if output == Output::Json {
        let mut all = json!({
            "groupId": wallet.group, "address": address, "seenBy": member, "available": is_available,
            "canPay": can_pay, "state": state,
        });
        inside.add_to(&mut all);
        println!("{all}");
        return Ok(());
    }
    println!("{threshold} of {} on {}, as seen by {}\n", members.len(), network, visible(member));
    println!("address  {}\nstate    {state}", visible(address));
    print_money(&inside);
    print_holds(&inside);
    println!();
    for MemberAnswer { name, version, trouble, .. } in members {
        let state =
            trouble.as_ref().map_or("ready".to_owned(), |trouble| trouble.to_string().replace('_', " "));
        let version = version.as_ref().map(|version| format!(", version {version}")).unwrap_or_default();
        println!("{:<15}  {}", visible(name), visible(&(state + &version)));
    }
    print_payments(&inside);
    Ok(())
}
