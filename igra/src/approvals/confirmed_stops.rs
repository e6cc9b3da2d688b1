//! Finds the vetoes and freezes, and the members that have each. It believes only messages that members have signed.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, Result};
use igra_api::{RulingReceipt, Stops, routes};
use igra_core::{
    Ruling, StopView, UnixSeconds,
    messages::{Message, RulingsMessage, open},
};
use igra_group::{Digest, Group};
use igra_status::stop_binds;
use serde::Serialize;

use super::Contact;
use crate::connect::{Signer, ask_each};

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct GuardianStop {
    pub hash: Digest,
    /// The guardian's name, as a member says.
    pub by: String,
    pub ruling: Ruling,
    /// The members that vouch for it.
    pub members: BTreeSet<String>,
    /// Whether a quorum has it, and too few members lack it to sign a payment.
    pub sure: bool,
}

impl Contact {
    /// The stops that any member shows, the freezes first. A member's message counts if it is not older than `since`,
    /// because a policy may have lifted the stop there afterwards. Fails if no member answers.
    ///
    /// A guardian who has just signed the stop `own` needs no token.
    pub async fn stops(&mut self, since: UnixSeconds, own: Option<&Ruling>) -> Result<Vec<GuardianStop>> {
        let answers = ask_each(&mut self.signers, async |signer| shown_by(signer, own).await).await;
        let (shown, mut errors): (Vec<_>, Vec<_>) = answers.into_iter().partition(Result::is_ok);
        if shown.is_empty() {
            errors.pop().context("the group has no members in this cluster")??;
        }
        Ok(stops(shown.into_iter().flatten().collect(), &self.group, since))
    }
}

async fn shown_by(signer: &mut Signer, own: Option<&Ruling>) -> Result<Stops> {
    if let Some(own) = own
        && let Ok(RulingReceipt { shown: Some(shown), .. }) = signer.call(routes::RULE, own).await
    {
        return Ok(shown);
    }
    signer.call(routes::STOPS, &()).await
}

fn stops(shown: Vec<Stops>, group: &Group, since: UnixSeconds) -> Vec<GuardianStop> {
    let id = |ruling: &Ruling| (ruling.says.event(), ruling.says.hash(group.id()), ruling.public_key.clone());
    let mut vouching: BTreeMap<_, BTreeSet<String>> = BTreeMap::new();
    let messages = shown.iter().flat_map(|shown| &shown.messages).filter_map(|hex| opened(hex, group));
    for (member, told) in messages.filter(|(_, told)| told.vouches && told.time >= since) {
        told.rulings
            .iter()
            .for_each(|ruling| _ = vouching.entry(id(ruling)).or_default().insert(member.clone()));
    }
    // A member's own answer is newer than any message that another one has kept.
    for own in &shown {
        let has = BTreeSet::from_iter(own.stops.iter().map(|named| id(&named.ruling)));
        vouching
            .iter_mut()
            .filter(|(id, _)| !has.contains(id))
            .for_each(|(_, members)| _ = members.remove(&own.member));
    }
    let named = shown.into_iter().flat_map(|shown| shown.stops).map(|named| (id(&named.ruling), named));
    let stop = |(id, StopView { by, ruling, .. })| {
        let members = vouching.remove(&id).unwrap_or_default();
        let (threshold, quorum) = (group.threshold().needed(), group.quorum().get().into());
        let sure = stop_binds(members.len(), group.members().len(), threshold, quorum);
        GuardianStop { hash: ruling.says.hash(group.id()), by, ruling, members, sure }
    };
    BTreeMap::from_iter(named).into_iter().map(stop).collect()
}

/// A message with approvals, vetoes and freezes, and the name of the member that signed it.
fn opened(envelope: &str, group: &Group) -> Option<(String, RulingsMessage)> {
    let opened = open(group, &hex::decode(envelope).ok()?).ok()?;
    let Message::Rulings(told) = Message::decode(opened.header.kind, &opened.body)? else { return None };
    Some((group.member(opened.header.member)?.name.clone(), told))
}

impl GuardianStop {
    /// Says in words whether the veto or freeze is binding.
    pub fn standing(&self) -> String {
        let members = Vec::from_iter(self.members.iter().map(String::as_str)).join(", ");
        match (self.sure, self.members.is_empty()) {
            (true, _) => format!(
                "the veto or freeze is binding: it is confirmed by {members}, so the other members cannot pay"
            ),
            (false, false) => {
                format!(
                    "the veto or freeze is NOT binding: it is confirmed only by {members}, so the group \
                     may still pay"
                )
            }
            (false, true) => "the veto or freeze is NOT binding: no member confirms it".to_owned(),
        }
    }
}

#[cfg(test)]
mod tests {
    use igra_core::{
        Says,
        messages::{Header, MessageKind, sign_message},
    };
    use igra_group::MemberIndex;
    use igra_keys::test_keys::{ed25519_key, group};

    use super::*;

    fn freeze(reason: &str) -> Ruling {
        let says = Says::Stop { time: UnixSeconds(1), reason: reason.to_owned(), event: None };
        Ruling { public_key: "ab".repeat(32), says, signature: [0; 64] }
    }

    /// A message in the name of one member, with the signature of another one or of the same.
    fn message(member: u8, signer: u8, ruling: Ruling, vouches: bool) -> String {
        let group = group();
        let transport = group.member(MemberIndex(signer)).unwrap().transport;
        let key = (1..=u8::MAX).map(ed25519_key).find(|key| key.id() == transport).unwrap();
        let (member, kind) = (MemberIndex(member), MessageKind::Rulings);
        let header =
            Header { network: group.network(), group: group.id(), member, epoch: 1, sequence: 1, kind };
        let body = Message::Rulings(RulingsMessage { rulings: vec![ruling], vouches, time: UnixSeconds(50) })
            .encode();
        hex::encode(sign_message(&header, &body, |bytes| key.sign(bytes)).unwrap())
    }

    /// The first member shows the stop with its own message and a second one.
    fn is_sure(second: String, others: Vec<Stops>, since: u64) -> bool {
        let stops = serde_json::from_value(
            serde_json::json!([{"hash": "11".repeat(32), "by": "anna", "ruling": freeze("stolen")}]),
        )
        .unwrap();
        let first = Stops::new(name(0), stops, vec![message(0, 0, freeze("stolen"), true), second]);
        super::stops([first].into_iter().chain(others).collect(), &group(), UnixSeconds(since))[0].sure
    }

    fn name(member: u8) -> String {
        group().member(MemberIndex(member)).unwrap().name.clone()
    }

    #[test]
    fn a_stop_is_sure_only_by_the_own_word_of_enough_members() {
        let (stolen, is_sure) = (|| freeze("stolen"), |second| is_sure(second, Vec::new(), 50));

        assert!(is_sure(message(1, 1, stolen(), true)));
        assert!(!is_sure(message(0, 0, stolen(), true)), "one member counts once");
        assert!(!is_sure(message(1, 0, stolen(), true)), "a member cannot speak for another one");
        assert!(!is_sure(message(1, 1, stolen(), false)), "a member on an empty store does not count");
        assert!(!is_sure(message(1, 1, freeze("another"), true)));
    }

    #[test]
    fn a_stop_that_was_lifted_at_a_member_is_not_sure_by_its_earlier_word() {
        let earlier = || message(1, 1, freeze("stolen"), true);
        let without_it = Stops::new(name(1), Vec::new(), Vec::new());

        assert!(!is_sure(earlier(), vec![without_it], 50));
        assert!(!is_sure(earlier(), Vec::new(), 51));
    }
}
