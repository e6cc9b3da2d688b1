//! Tells people that a group's members get another policy, and what it loosens.

use igra_config::{Binding, PolicyFile, SIGNED_POLICY_FILE, SignedPolicy};
use igra_crds::SignerGroup;
use kube::{
    Resource, ResourceExt,
    runtime::events::{Event, EventType},
};

use crate::{
    cluster::cache::found::Key,
    context::Operator,
    group::{
        apply::is_controlled_by,
        build::{POLICY_FILE, kind::Kind},
        status::events,
    },
};

const OTHER_TRUST: &str = "the owners, the Kaspa nodes or the signed group settings have changed, or the \
    policy is no longer signed";

impl Operator {
    /// It comes before the policy is written, so a crash in between repeats the Event and does not lose it.
    pub(crate) async fn announce_policy(&self, group: &SignerGroup, new: &PolicyFile, signed: &str) {
        let (maps, text) = (self.cache.objects(Kind::ConfigMap, &Key::of(group)), new.to_yaml());
        let own = maps.iter().filter(|map| is_controlled_by(map, &group.uid().unwrap_or_default()));
        let delivered = Vec::from_iter(own.filter_map(|map| {
            let files = &map.data["data"];
            Some((files[POLICY_FILE].as_str()?, files[SIGNED_POLICY_FILE].as_str().unwrap_or_default()))
        }));
        if delivered.contains(&(&text, signed)) {
            return;
        }
        let read = |(old, signed): (&str, _)| {
            Some((PolicyFile::parse(POLICY_FILE.as_ref(), old.as_bytes()).ok()?, signed))
        };
        let Some((old, old_signed)) = delivered.into_iter().find_map(read) else { return };
        let mut loosened = new.loosens(&old);
        let [trust, old_trust] = [signed, old_signed].map(trusted);
        loosened.extend((old_trust.is_some() && trust != old_trust).then(|| OTHER_TRUST.to_owned()));
        // Another version of the operator may have written the same rules in other words.
        if old != *new || !loosened.is_empty() {
            self.publish_events(group.object_ref(&()), vec![event(&loosened)]).await;
        }
    }
}

/// All that owners sign besides the rules and the time.
fn trusted(signed: &str) -> Option<Binding> {
    let signed = SignedPolicy::parse(SIGNED_POLICY_FILE.as_ref(), signed.as_bytes()).ok()?;
    Some(Binding { serial: 0, ..signed.binding().clone() })
}

/// The number comes first, because a long note is cut.
fn event(loosened: &[String]) -> Event {
    let (type_, reason, note) = match loosened.len() {
        0 => (EventType::Normal, "PolicyChanged", "the new policy does not loosen any rule".to_owned()),
        count => {
            let ways = if count == 1 { "1 way".to_owned() } else { format!("{count} ways") };
            let note = format!("the new policy is looser in {ways}: {}", loosened.join("; "));
            (EventType::Warning, "PolicyLoosened", note)
        }
    };
    events::event(type_, reason, "DeliverPolicy", note)
}
