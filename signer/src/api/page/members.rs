//! Shows the members and what is wrong with them.

use igra_core::{GroupView, MemberView, Trouble, UnixSeconds};
use maud::{Markup, html};

use super::format;

/// The lag in DAA score that is not shown, because the Kaspa node may only have been queried earlier than the others.
const TOLERATED_LAG: u64 = 200;

/// What is wrong with a member: as a label, and as the rest of a sentence after its name.
pub(super) fn describe(trouble: Trouble) -> (&'static str, &'static str) {
    match trouble {
        Trouble::Away => ("Unreachable", "cannot be reached"),
        Trouble::Halted => ("Halted", "is halted"),
        Trouble::AwaitsPolicy => {
            ("Waiting for policy", "has a signed policy that is unconfirmed or unreadable")
        }
        Trouble::Quarantined => ("In quarantine", "is in quarantine"),
        Trouble::AwaitsPredecessor => {
            ("Waiting for funds", "is waiting for the funds of the group's predecessor")
        }
        Trouble::TooOld => ("Too old", "runs a release that is too old for this group"),
        Trouble::OtherConfiguration => ("Configuration differs", "has a different group configuration"),
        Trouble::NodeDown => ("Waiting for Kaspa node", "has no synced Kaspa node"),
        Trouble::DiskNearlyFull => ("Disk nearly full", "has a disk that is nearly full"),
        Trouble::Starting => {
            ("Starting", "has started, and is waiting for the other members or for its Kaspa node")
        }
        Trouble::LacksHistory => {
            ("Payment history missing", "lacks the group's payment history, and holds every request")
        }
        Trouble::Other => ("Cannot sign", "reports that it cannot sign now"),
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
                    None => span.well { "Can sign" },
                }
                small {
                    @if member.index == group.me { "this signer" }
                    @else if let Some(heard) = member.last_heard { "last seen " (format::relative(heard, now)) }
                    @else { "not seen since this signer started" }
                }
            }
            td { (node(member)) }
        }
    }
}

fn node(member: &MemberView) -> Markup {
    let Some(health) = &member.health else { return html! { span.soft { "unknown" } } };
    html! {
        @if !health.node_synced { strong.bad { "Not synced" } } @else { "Synced" }
        @if health.node_behind > TOLERATED_LAG { small { (format::thousands(&health.node_behind.to_string())) " blocks behind" } }
    }
}
