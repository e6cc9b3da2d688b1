//! `igra status --url`: shows a group that runs without Kubernetes, as one of its members sees it.

use anyhow::Result;
use igra_api::{GroupAnswer, MemberAnswer, MemberState};
use igra_config::text::visible;
use serde_json::json;

use super::{look_inside, print_holds, print_money, print_payments};
use crate::{connect::Target, terminal::Output};

pub(super) async fn show(target: &Target, output: Output) -> Result<()> {
    let (mut signers, _, wallet) = target.identify().await?;
    let inside = look_inside(&mut signers).await?;
    let GroupAnswer {
        network, address, threshold, quorum, members, state: MemberState { member, .. }, ..
    } = &inside.seen;
    let able = members.iter().filter(|peer| peer.trouble.is_none()).count();
    let is_available = able >= usize::from(*quorum);
    if output == Output::Json {
        let mut all =
            json!({"groupId": wallet.group, "address": address, "seenBy": member, "available": is_available});
        inside.add_to(&mut all);
        println!("{all}");
        return Ok(());
    }
    println!("{threshold} of {} on {}, as seen by {}\n", members.len(), network, visible(member));
    match is_available {
        true if inside.seen.freeze().is_some() => println!("state    frozen"),
        true if able == members.len() => println!("state    ready"),
        true => println!("state    can pay, with {able} of its members"),
        false => println!("state    cannot pay: {quorum} members are needed, and only {able} can sign"),
    }
    println!("address  {}", visible(address));
    print_money(&inside);
    print_holds(&inside.seen);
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
