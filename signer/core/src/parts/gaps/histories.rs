//! Collects the pages in which other members tell what ended in a gap.

use crate::prelude::*;

// Maximum number of events that one member may name without enough others. A member that names more is ignored.
const MAX_DISPUTED: usize = 1 << 17;
// A signer that can go on without an answer stops asking after some rounds, and pauses this long.
const REST: Millis = Millis(3_600_000);

/// The answers of the members about one interval so far.
#[readonly::make]
#[derive(Clone, Debug, Default)]
pub(crate) struct Histories {
    /// The interval that they are about.
    about: Option<(u64, u64)>,
    /// Everything that ended is known up to this event. None before the first page.
    pub after: Option<EventKey>,
    /// The page of each member about the events after it.
    pub pages: BTreeMap<MemberIndex, History>,
    /// The payments that came with the last page of each member.
    payments: BTreeMap<MemberIndex, BTreeMap<EventKey, PastPayment>>,
    /// How often the members were asked for these pages.
    pub rounds: u32,
    /// Members that did not answer in time. They are not waited for again.
    pub late: BTreeSet<MemberIndex>,
    /// How many events each member named that too few others named.
    disputed: BTreeMap<MemberIndex, usize>,
    /// How many events have ended, and how many may have.
    pub counts: (usize, usize),
    /// Members are not asked before this time, unless this signer cannot go on without an answer.
    pub rests_until: Millis,
}

/// How far a page covers the events.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Reach {
    Event(EventKey),
    End,
}

impl Histories {
    pub(crate) fn clear(&mut self) {
        *self = Self::default();
    }

    /// Begins with an interval, and forgets the answers about any other.
    pub(crate) fn turn_to(&mut self, gap: &Gap) {
        let about = Some((gap.from, gap.to));
        if self.about != about {
            *self = Self { about, ..Self::default() };
        }
    }

    /// Forgets all pages, and asks for them again after a pause.
    pub(crate) fn rest(&mut self, now: Millis) {
        let rests_until = now.plus(REST);
        *self = Self { about: self.about, rests_until, ..Self::default() };
    }

    /// Continues after an event. Page contents beyond it are kept.
    pub(crate) fn go_on(&mut self, after: EventKey) {
        (self.after, self.rounds) = (Some(after), 0);
        self.pages.retain(|_, page| page.reach() > Reach::Event(after));
        self.pages.values_mut().for_each(|page| page.ended.retain(|ended| ended.event > after));
    }

    pub(crate) fn is_believed(&self, member: MemberIndex) -> bool {
        self.disputed.get(&member).is_none_or(|disputed| *disputed <= MAX_DISPUTED)
    }

    pub(crate) fn count_round(&mut self) {
        self.rounds = self.rounds.saturating_add(1);
    }

    pub(crate) fn add_page(&mut self, from: MemberIndex, page: History, payments: Vec<PastPayment>) {
        self.pages.insert(from, page);
        self.payments.insert(from, payments.into_iter().map(|payment| (payment.event, payment)).collect());
    }

    /// The payment of an event that most of these members report, or else the largest one. Its source counts only if
    /// they agree on it, because a payment without a source counts against the limit of every source. Its
    /// recipient needs a majority, because a payment to the reserve counts against none.
    pub(crate) fn payment_of(&self, event: &EventKey, by: &[MemberIndex]) -> Option<PastPayment> {
        let told = || by.iter().filter_map(|member| self.payments.get(member)?.get(event));
        let votes = |one: &PastPayment| {
            told().filter(|other| (other.amount, &other.recipient) == (one.amount, &one.recipient)).count()
        };
        let payment = told().max_by_key(|payment| (votes(payment), payment.amount))?.clone();
        let same_recipient = told().filter(|other| other.recipient == payment.recipient).count();
        let is_sure = 2 * same_recipient > told().count();
        let recipient =
            if is_sure { payment.recipient.clone() } else { Script { version: 0, bytes: Vec::new() } };
        let agree = told().all(|other| other.source == payment.source);
        let source = if agree { payment.source.clone() } else { UNKNOWN_SOURCE };
        Some(PastPayment { recipient, source, ..payment })
    }

    /// Forgets the pages, so that all members are asked for them again.
    pub(crate) fn ask_again(&mut self) {
        (self.pages, self.rounds) = (BTreeMap::new(), 0);
    }

    /// Notes that a page was taken without these members, and how many events it ended.
    pub(crate) fn note_taken(&mut self, silent: BTreeSet<MemberIndex>, ended: usize) {
        self.late.extend(silent);
        self.counts.0 += ended;
    }

    /// Counts an event that only these members named.
    pub(crate) fn note_disputed(&mut self, by: &[MemberIndex]) {
        self.counts.1 += 1;
        by.iter().for_each(|member| *self.disputed.entry(*member).or_default() += 1);
    }
}

impl History {
    pub(crate) fn reach(&self) -> Reach {
        self.upto.map_or(Reach::End, Reach::Event)
    }

    /// Whether the page covers an event but does not name it.
    pub(crate) fn leaves_out(&self, event: EventKey) -> bool {
        let named = self.ended.binary_search_by_key(&event, |ended| ended.event);
        named.is_err() && self.reach() >= Reach::Event(event)
    }

    /// Whether its events are in order and within the range that it covers.
    pub(crate) fn is_sound(&self) -> bool {
        let events = self.ended.iter().map(|ended| ended.event);
        let ordered = self.ended.windows(2).all(|two| two[0].event < two[1].event);
        let within = |event: EventKey| {
            self.asked.after.is_none_or(|after| event > after) && self.upto.is_none_or(|upto| event <= upto)
        };
        let in_time = |ended: &EndedEvent| (self.asked.from..=self.asked.to).contains(&ended.daa_score);
        let goes_on = self.upto.is_none() || self.upto > self.asked.after;
        ordered && goes_on && events.into_iter().all(within) && self.ended.iter().all(in_time)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::kit::{event, recipient};

    #[test]
    fn one_member_cannot_lower_the_payment_that_the_others_report() {
        let (event, asked) = (event(1).payment.event, AskHistory { from: 0, to: 1, after: None });
        let counted = |reports: &[(u64, &str)]| {
            let (mut histories, by) = (Histories::default(), [0, 1, 2].map(MemberIndex));
            for (from, (amount, source)) in by.iter().zip(reports) {
                let (amount, source) = (Sompi(*amount), SourceName((*source).to_owned()));
                let page = History { asked, upto: None, moved: false, ended: Vec::new() };
                histories.add_page(
                    *from,
                    page,
                    vec![PastPayment { event, amount, recipient: recipient(1), source }],
                );
            }
            histories.payment_of(&event, &by).map(|payment| (payment.amount.0, payment.source.0))
        };

        assert_eq!(counted(&[]), None);
        assert_eq!(counted(&[(90, "desk"), (1, "desk")]), Some((90, "desk".to_owned())));
        assert_eq!(counted(&[(90, "desk"), (999, "desk"), (90, "desk")]), Some((90, "desk".to_owned())));
        assert_eq!(counted(&[(90, "desk"), (90, "shop")]), Some((90, String::new())));
    }
}
