//! Tests the connections to the other members of the group.

use std::time::Duration;

use igra_api::{GroupAnswer, MemberAnswer, routes};
use igra_core::{PolicyDigest, messages::Hello};
use igra_group::MemberIndex;

use super::{Finding, TestedMember};
use crate::{
    api::socket,
    app::offline::policy_of,
    cli::{
        connect::{call_now, wait_for},
        policy_file::policy_file,
    },
    gossip::{GossipMetrics, Meeting, Settings, meet},
    keys::{SigningKey, TransportKey},
    metrics::Metrics,
};

/// The default limit for a round trip. A payment takes a few round trips.
const MAX: Duration = Duration::from_millis(300);

pub(super) fn test(candidate: &TestedMember) -> anyhow::Result<Vec<Finding>> {
    if let Ok(group) = call_now(&socket::path(&candidate.config.data_dir), routes::GROUP, &()) {
        eprintln!("the local signer is running, so these results come from it");
        return Ok(findings_from_signer(&group));
    }
    let TestedMember { config, group, me, .. } = candidate;
    let key = TransportKey::load(&config.keys)?;
    key.check_member(group, *me)?;
    let policy = policy_of(&policy_file(config, SigningKey::load(&config.keys))?, group)?.digest();
    let (settings, secret) = (Settings::of(config, group, *me), key.for_endpoint());
    let metrics = GossipMetrics::register(&Metrics::new())?;
    let meetings = wait_for(async { Ok(meet(settings, &secret, group, metrics).await?) })?;
    Ok(meetings.iter().flat_map(|(member, meeting)| look(candidate, *member, meeting, policy)).collect())
}

fn findings_from_signer(group: &GroupAnswer) -> Vec<Finding> {
    let others = group.members.iter().filter(|member| member.name != group.member);
    let look = |member: &MemberAnswer| {
        let name = &member.name;
        if !member.up {
            return vec![unreachable(name)];
        }
        let version = member.version.as_deref().unwrap_or("unknown");
        vec![
            Finding::pass(name, "reached", "connected"),
            self::version(name, version),
            configuration(name, member.config_digest == Some(group.config_digest)),
            policy(name, member.policy_digest == Some(group.policy_digest)),
        ]
    };
    others.flat_map(look).collect()
}

fn look(
    candidate: &TestedMember,
    member: MemberIndex,
    meeting: &Meeting,
    own_policy: PolicyDigest,
) -> Vec<Finding> {
    let name = candidate.group.member(member).map_or("?", |member| &member.name);
    let Meeting { is_found, reaches_us, reached_in, hello } = meeting;
    if !is_found && !reaches_us {
        let text = "no IP address was found for this peer: check its `addresses` in `members`, and DNS";
        return vec![Finding::fail(name, "reached", text)];
    }
    let mut findings = vec![match reached_in {
        Some(took) => {
            let remedy = "a payment takes several times as long; move the members closer to each other if that matters";
            Finding::timed(name, "reached", *took, candidate.max.unwrap_or(MAX), remedy)
        }
        None if *reaches_us => {
            let text = "the peer reaches this member, but this member does not reach the peer: payments still \
                 work, but allow UDP to the peer's gossip port";
            Finding::warn(name, "reached", text)
        }
        None => return vec![unreachable(name)],
    }];
    if !reaches_us {
        let port = candidate.config.gossip.listen.port();
        let text = format!(
            "the peer does not reach this member: payments still work, but open UDP port {port} here \
                 for the peer"
        );
        findings.push(Finding::warn(name, "reaches us", text));
    }
    match hello {
        Some(Hello { software, config, policy: theirs, .. }) => findings.extend([
            version(name, software),
            configuration(name, *config == candidate.group.config_digest()),
            policy(name, *theirs == own_policy),
        ]),
        None => {
            let text = "the peer sent no handshake: it may still be starting, so check its log";
            findings.push(Finding::warn(name, "version", text));
        }
    }
    findings
}

fn unreachable(name: &str) -> Finding {
    let text = "cannot be reached: start its signer, and allow UDP to its gossip port";
    Finding::fail(name, "reached", text)
}

fn version(name: &str, theirs: &str) -> Finding {
    let own = env!("CARGO_PKG_VERSION");
    if theirs == own {
        return Finding::pass(name, "version", theirs);
    }
    let text = format!(
        "{theirs}, but this signer is {own}: only adjacent versions work together, so run the same version \
         on all members"
    );
    Finding::warn(name, "version", text)
}

fn configuration(name: &str, same: bool) -> Finding {
    match same {
        true => Finding::pass(name, "group", "has the same group configuration"),
        false => Finding::fail(
            name,
            "group",
            "has a different quorum, depths or members, so its approvals and this member's do not count \
             together: use the same group configuration on all members",
        ),
    }
}

fn policy(name: &str, same: bool) -> Finding {
    match same {
        true => Finding::pass(name, "policy", "has the same rules"),
        false => Finding::warn(
            name,
            "policy",
            "has different rules, and approves only the payments that they allow: give all members the same \
             policy",
        ),
    }
}
