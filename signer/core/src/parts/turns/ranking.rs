//! Keeps events sorted by a value, such as a time or an amount, so that no step has to scan all of them.

use crate::prelude::*;

pub(crate) type Times = Ranking<Millis>;

#[derive(Clone, Debug)]
pub(crate) struct Ranking<V> {
    of: BTreeMap<EventKey, V>,
    order: BTreeSet<(V, EventKey)>,
}

impl<V> Default for Ranking<V> {
    fn default() -> Self {
        Self { of: BTreeMap::new(), order: BTreeSet::new() }
    }
}

impl<V: Copy + Ord> Ranking<V> {
    /// Sets an event's value. None removes the event.
    pub(crate) fn set(&mut self, event: EventKey, value: Option<V>) {
        if self.of.get(&event) == value.as_ref() {
            return;
        }
        if let Some(before) = self.of.remove(&event) {
            self.order.remove(&(before, event));
        }
        if let Some(value) = value {
            self.of.insert(event, value);
            self.order.insert((value, event));
        }
    }

    pub(crate) fn get(&self, event: &EventKey) -> Option<V> {
        self.of.get(event).copied()
    }

    pub(crate) fn first(&self) -> Option<V> {
        self.order.first().map(|(value, _)| *value)
    }

    /// The events with at least this value, the lowest first.
    pub(crate) fn at_least(&self, least: V) -> impl Iterator<Item = (V, EventKey)> + '_ {
        self.order.range((least, FIRST_EVENT)..).copied()
    }

    /// The events from this key on, in the order of their keys.
    pub(crate) fn keys_from(&self, first: EventKey) -> impl Iterator<Item = EventKey> + '_ {
        self.of.range(first..).map(|(event, _)| *event)
    }

    /// The events with at most this value.
    pub(crate) fn at_most(&self, most: V) -> impl Iterator<Item = EventKey> + '_ {
        self.order.iter().take_while(move |(value, _)| *value <= most).map(|(_, event)| *event)
    }

    pub(crate) fn len(&self) -> usize {
        self.of.len()
    }

    pub(crate) fn in_order(&self) -> impl Iterator<Item = EventKey> + '_ {
        self.order.iter().map(|(_, event)| *event)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_earliest_time_is_that_of_an_event_that_still_waits() {
        let (mut times, [a, b, c]) =
            (Times::default(), [1, 2, 3].map(|byte| EventKey::from_bytes([byte; 32])));
        for (event, at) in
            [(a, Some(30)), (b, Some(10)), (c, Some(20)), (b, None), (c, Some(40)), (a, Some(30))]
        {
            times.set(event, at.map(Millis));
        }
        assert_eq!((times.first(), Vec::from_iter(times.in_order())), (Some(Millis(30)), vec![a, c]));
        assert_eq!(Vec::from_iter(times.at_least(Millis(31))), [(Millis(40), c)]);
    }
}
