//! Finds the stops, and which members hold each one. It believes only messages that the members have signed.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, Result};
use futures::future::join_all;
use igra_core::{
    Ruling,
    messages::{Message, open},
};
use igra_group::{Digest, Group};
use serde::{Deserialize, Serialize};

use super::Contact;

/// A stop that some member shows.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Stop {
    pub hash: Digest,
    /// The guardian's name, as a member says.
    pub by: String,
    pub ruling: Ruling,
    pub held_by: BTreeSet<String>,
    /// Whether too few members lack it to sign a payment.
    pub sure: bool,
}

/// The answer of `GET /v1/signed`.
#[derive(Deserialize)]
struct Shown {
    stops: Vec<Named>,
    messages: Vec<String>,
}

#[derive(Deserialize)]
struct Named {
    by: String,
    ruling: Ruling,
}

impl Contact {
    /// The stops that any member shows, the freezes first. Fails if no member answers.
    pub(super) async fn stops(&mut self) -> Result<Vec<Stop>> {
        let answers = join_all(self.signers.iter_mut().map(|signer| signer.get::<Shown>("/v1/signed"))).await;
        let (shown, mut errors): (Vec<_>, Vec<_>) = answers.into_iter().partition(Result::is_ok);
        if shown.is_empty() {
            errors.pop().context("the group has no members here")??;
        }
        Ok(stops(shown.into_iter().flatten().collect(), &self.group))
    }
}

fn stops(shown: Vec<Shown>, group: &Group) -> Vec<Stop> {
    let id = |ruling: &Ruling| (ruling.says.event(), ruling.says.hash(group.id()), ruling.public_key.clone());
    let mut holders: BTreeMap<_, BTreeSet<String>> = BTreeMap::new();
    for (member, rulings) in
        shown.iter().flat_map(|shown| &shown.messages).filter_map(|hex| vouched(hex, group))
    {
        rulings.iter().for_each(|ruling| _ = holders.entry(id(ruling)).or_default().insert(member.clone()));
    }
    let named = shown.into_iter().flat_map(|shown| shown.stops).map(|named| (id(&named.ruling), named));
    let stop = |(id, Named { by, ruling })| {
        let held_by = holders.remove(&id).unwrap_or_default();
        let sure = group.members().len() - held_by.len() < usize::from(group.threshold().needed());
        Stop { hash: ruling.says.hash(group.id()), by, ruling, held_by, sure }
    };
    BTreeMap::from_iter(named).into_iter().map(stop).collect()
}

/// The member that signed this message, and the rulings for which it vouches.
fn vouched(envelope: &str, group: &Group) -> Option<(String, Vec<Ruling>)> {
    let opened = open(group, &hex::decode(envelope).ok()?).ok()?;
    let Message::Signed(told) = Message::decode(opened.header.kind, &opened.body)? else { return None };
    Some((group.member(opened.header.member)?.name.clone(), told.vouches.then_some(told.rulings)?))
}

impl Stop {
    /// Whether it is sure, in words.
    pub fn standing(&self) -> String {
        let members = Vec::from_iter(self.held_by.iter().map(String::as_str)).join(", ");
        match (self.sure, self.held_by.is_empty()) {
            (true, _) => format!("it is sure: {members} hold it, and the others cannot pay alone"),
            (false, false) => {
                format!("it is NOT sure: it is held only by {members}, so the others can still pay")
            }
            (false, true) => "it is NOT sure: no member vouches for it".to_owned(),
        }
    }
}

#[cfg(test)]
mod tests {
    use igra_core::{
        Says, UnixSeconds,
        messages::{Header, MessageKind, Signed, sign_message},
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
        let (member, kind) = (MemberIndex(member), MessageKind::Signed);
        let header =
            Header { network: group.network(), group: group.id(), member, epoch: 1, sequence: 1, kind };
        let body = Message::Signed(Signed { rulings: vec![ruling], vouches }).encode();
        hex::encode(sign_message(&header, &body, |bytes| key.sign(bytes)).unwrap())
    }

    #[test]
    fn a_stop_is_sure_only_by_the_own_word_of_enough_members() {
        let stolen = || freeze("stolen");
        let is_sure = |second: String| {
            let stops = vec![Named { by: "anna".to_owned(), ruling: stolen() }];
            super::stops(
                vec![Shown { stops, messages: vec![message(0, 0, stolen(), true), second] }],
                &group(),
            )[0]
            .sure
        };

        assert!(is_sure(message(1, 1, stolen(), true)));
        assert!(!is_sure(message(0, 0, stolen(), true)), "one member counts once");
        assert!(!is_sure(message(1, 0, stolen(), true)), "a member cannot speak for another one");
        assert!(!is_sure(message(1, 1, stolen(), false)), "a member on an empty store does not count");
        assert!(!is_sure(message(1, 1, freeze("another"), true)));
    }
}
