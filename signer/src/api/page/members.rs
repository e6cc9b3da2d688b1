//! Shows the members and what is wrong with them.

use igra_core::{GroupView, MemberView, Trouble, UnixSeconds};
use maud::{Markup, html};

use super::words;

/// In DAA score. A node that is no further behind may only have been asked a little earlier than the others.
const IN_STEP: u64 = 200;

/// What is wrong with a member: as a label, and as the rest of a sentence after its name.
pub(super) fn describe(trouble: Trouble) -> (&'static str, &'static str) {
    match trouble {
        Trouble::Away => ("Away", "cannot be reached"),
        Trouble::Halted => ("Halted", "is halted"),
        Trouble::AwaitsPolicy => ("Waits for its policy", "cannot rely on the policy of its owners"),
        Trouble::Quarantined => ("In quarantine", "is in quarantine"),
        Trouble::AwaitsPredecessor => ("Waits for coins", "waits for the coins of the group's predecessor"),
        Trouble::OtherConfiguration => ("Other configuration", "has another configuration of the group"),
        Trouble::NodeDown => ("Waits for its node", "has no synced Kaspa node"),
        Trouble::DiskNearlyFull => ("Disk nearly full", "has a disk that is nearly full"),
        Trouble::Starting => ("Starting", "has started, and waits for the other members or for its node"),
        Trouble::LacksHistory => {
            ("Lacks its history", "does not know what the group has paid, and holds every request")
        }
        Trouble::Other => ("Cannot sign", "says that it cannot sign now"),
    }
}

pub(super) fn section(group: &GroupView, now: UnixSeconds) -> Markup {
    html! {
        section aria-labelledby="members" {
            h2 #members { "Members" }
            table {
                thead { tr { th scope="col" { "Member" } th scope="col" { "State" } th scope="col" { "Kaspa node" } } }
                tbody { @for member in &group.members { (row(member, group, now)) } }
            }
        }
    }
}

fn row(member: &MemberView, group: &GroupView, now: UnixSeconds) -> Markup {
    html! {
        tr {
            th scope="row" {
                (member.name)
                @if let Some(version) = &member.software { small { "version " (version) } }
            }
            td {
                @match group.trouble_of(member).map(describe) {
                    Some((label, _)) => strong.bad { (label) },
                    None => span.well { "Takes part" },
                }
                small {
                    @if member.index == group.me { "this signer" }
                    @else if let Some(heard) = member.last_heard { "heard " (words::relative(heard, now)) }
                    @else { "not heard since this signer started" }
                }
            }
            td { (node(member)) }
        }
    }
}

fn node(member: &MemberView) -> Markup {
    let Some(health) = &member.health else { return html! { span.soft { "not known" } } };
    html! {
        @if !health.node_synced { strong.bad { "Not synced" } } @else { "Synced" }
        @if health.node_behind > IN_STEP { small { (words::thousands(&health.node_behind.to_string())) " blocks behind" } }
    }
}
