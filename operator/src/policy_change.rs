//! Tells people that a group's members get another policy, and what it loosens.

use igra_config::PolicyFile;
use igra_crds::SignerGroup;
use kube::{
    Resource, ResourceExt,
    runtime::events::{Event, EventType},
};

use crate::{
    apply::is_controlled_by,
    build::{POLICY_FILE, kind::Kind},
    context::Operator,
    fetch::found::Key,
    status::events::MAX_NOTE_BYTES,
};

impl Operator {
    /// It comes before the policy is written, so a crash in between repeats the Event and does not lose it.
    pub async fn announce_policy(&self, group: &SignerGroup, new: &PolicyFile) {
        let (maps, text) = (self.cache.objects(Kind::ConfigMap, &Key::of(group)), new.to_yaml());
        let own = maps.iter().filter(|map| is_controlled_by(map, &group.uid().unwrap_or_default()));
        let delivered: Vec<&str> = own.filter_map(|map| map.data["data"][POLICY_FILE].as_str()).collect();
        if delivered.contains(&text.as_str()) {
            return;
        }
        // Another version of the operator may have written the same rules in other words.
        let old =
            delivered.iter().find_map(|old| PolicyFile::parse(POLICY_FILE.as_ref(), old.as_bytes()).ok());
        if let Some(old) = old.filter(|old| old != new) {
            self.publish_events(group.object_ref(&()), vec![event(&new.loosens(&old))]).await;
        }
    }
}

/// The number comes first, because a long note is cut.
fn event(loosened: &[String]) -> Event {
    let (type_, reason, mut note) = match loosened.len() {
        0 => (EventType::Normal, "PolicyChanged", "the new policy loosens nothing".to_owned()),
        count => {
            let ways = if count == 1 { "1 way".to_owned() } else { format!("{count} ways") };
            let note = format!("the new policy is looser in {ways}: {}", loosened.join("; "));
            (EventType::Warning, "PolicyLoosened", note)
        }
    };
    note.truncate(note.floor_char_boundary(MAX_NOTE_BYTES));
    Event {
        type_,
        reason: reason.to_owned(),
        note: Some(note),
        action: "DeliverPolicy".to_owned(),
        secondary: None,
    }
}
