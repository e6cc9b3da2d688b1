//! Shows the members and what is wrong with them.

use igra_core::{GroupView, MemberView, Trouble, UnixSeconds};
use maud::{Markup, html};

use super::format;

/// The lag in DAA score that is not shown, because the Kaspa node may only have been queried earlier than the others.
const TOLERATED_LAG: u64 = 200;

fn label(trouble: Trouble) -> &'static str {
    match trouble {
        Trouble::Away => "Unreachable",
        Trouble::Halted => "Halted",
        Trouble::AwaitsPolicy => "Waiting for policy",
        Trouble::Quarantined => "In quarantine",
        Trouble::AwaitsPredecessor => "Waiting for funds",
        Trouble::TooOld => "Too old",
        Trouble::OtherConfiguration => "Configuration differs",
        Trouble::NodeDown => "Waiting for Kaspa node",
        Trouble::DiskNearlyFull => "Disk nearly full",
        Trouble::Starting => "Starting",
        Trouble::LacksHistory => "Payment history missing",
        Trouble::Other => "Cannot sign",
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
                @match member.trouble.map(label) {
                    Some(label) => strong.bad { (label) },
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
