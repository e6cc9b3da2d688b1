//! Tests that today's members and those of the last release read each other's messages.

use igra_releases::samples;

use std::collections::{BTreeMap, BTreeSet};

use igra_core::messages::{self, Message, MessageKind};

use crate::frozen;

#[test]
fn every_released_message_reads_as_it_was_meant_and_is_written_with_the_same_bytes() {
    let samples = BTreeMap::from_iter(samples::all());
    for release in frozen::having("messages.txt") {
        let mut kinds = BTreeSet::new();
        for line in frozen::text(&release.join("messages.txt")).lines() {
            let (name, envelope) = line.split_once(' ').unwrap();

            let opened = messages::open(&samples::group(), &hex::decode(envelope).unwrap()).expect(name);

            assert_eq!(
                Message::read(opened.header.kind, &opened.body).as_ref(),
                Ok(&samples[name]),
                "{release:?}"
            );
            assert_eq!(
                hex::encode(samples::envelope(&samples[name])),
                envelope,
                "{release:?} cannot read {name}"
            );
            kinds.insert(opened.header.kind);
        }
        assert!(
            kinds.len() >= 14 && kinds.iter().eq(&MessageKind::ALL[..kinds.len()]),
            "{release:?}: {kinds:?}"
        );
    }
}
