//! Asks the peers for this member's mark, and looks for marks on the chain. `parts/marks.rs` says what a mark is for.

use crate::{coordinator::Coordinator, parts::marks::number_of, prelude::*};

impl<R: Rules> Coordinator<R> {
    pub(crate) fn on_mark_key(&mut self, key: igra_group::Digest) {
        self.marks.set_key(key, &self.setup);
        // Version 0.4 has not counted its stops.
        if !self.marks.has_counted() && self.facts().has_stop_by_person() {
            self.marks.count_stop(&self.setup, &mut self.out);
        }
        let marked = self.chain.accepted.iter().filter(|(_, record)| !tags_of(record).is_empty());
        for (transaction, record) in Vec::from_iter(marked.map(|(id, record)| (*id, record.clone()))) {
            self.look_for_marks(transaction, &record);
        }
    }

    pub(crate) fn ask_for_mark(&mut self) {
        if let Some(tag) = self.facts().own_mark() {
            self.out.send(To::All, &Message::Mark(*tag.as_bytes()));
        }
    }

    pub(crate) fn on_mark(&mut self, from: MemberIndex, tag: Tag) -> Result<(), Ignored> {
        number_of(&tag).ok_or(Ignored::Malformed(MessageKind::Mark))?;
        self.marks.ask(from, tag, self.setup.now.monotonic);
        Ok(())
    }

    pub(crate) fn look_for_marks(&mut self, transaction: TransactionId, record: &ChainRecord) {
        if record.by_group && tags_of(record).iter().any(|tag| number_of(tag).is_some()) {
            self.marks.note_seen(record.daa_score, &mut self.out);
        }
        if self.marks.note_accepted(transaction, tags_of(record), &self.setup, &mut self.out)
            && R::holds(Rule::Marks)
        {
            self.on_rolled_back();
        }
    }
}
