//! The loop's input queues: a bounded one for each producer, so that no producer can starve another.

use std::collections::VecDeque;

use igra_core::{Input, messages::weight};
use tokio::{
    sync::mpsc,
    time::{Instant, sleep_until},
};

use crate::{
    policy::Rules,
    runtime::handle::{Queues, Request},
};

/// The most items that one turn takes from one queue. Messages count by their weight.
const SHARE: usize = 64;
/// The most messages that wait. Streams take turns to fill this queue, so a member's next message waits behind no more
/// work than this.
const MESSAGES: usize = 2 * SHARE;

pub(crate) enum Arrival {
    Input(Input),
    Request(Request),
    Rules(Rules),
}

pub(crate) struct InputSenders {
    pub(crate) gossip: mpsc::Sender<Input>,
    pub(crate) chain: mpsc::Sender<Input>,
    pub(crate) outcomes: mpsc::Sender<Input>,
    pub(crate) rules: mpsc::Sender<Rules>,
}

pub(crate) struct Arrivals {
    gossip: mpsc::Receiver<Input>,
    chain: mpsc::Receiver<Input>,
    outcomes: mpsc::Receiver<Input>,
    requests: Queues,
    rules: mpsc::Receiver<Rules>,
}

impl Arrivals {
    pub(crate) fn new(requests: Queues) -> (InputSenders, Self) {
        let (gossip_door, gossip) = mpsc::channel(MESSAGES);
        let (chain_door, chain) = mpsc::channel(64);
        let (outcomes_door, outcomes) = mpsc::channel(64);
        let (rules_door, rules) = mpsc::channel(1);
        let senders = InputSenders {
            gossip: gossip_door,
            chain: chain_door,
            outcomes: outcomes_door,
            rules: rules_door,
        };
        (senders, Self { gossip, chain, outcomes, requests, rules })
    }

    /// Waits for an item or for the deadline. Returns first `next_inputs`, the results of the last turn's effects, and then a
    /// bounded share of each queue.
    pub(crate) async fn next(
        &mut self,
        next_inputs: &mut VecDeque<Input>,
        deadline: Instant,
    ) -> Vec<Arrival> {
        let mut taken: Vec<Arrival> = next_inputs.drain(..).map(Arrival::Input).collect();
        if taken.is_empty() {
            taken.extend(self.one(deadline).await);
        }
        taken.extend(share(&mut self.outcomes).map(Arrival::Input));
        taken.extend(share(&mut self.chain).map(Arrival::Input));
        taken.extend(share(&mut self.rules).map(Arrival::Rules));
        taken.extend(self.requests.share().into_iter().map(Arrival::Request));
        taken.extend(share_by_weight(&mut self.gossip).map(Arrival::Input));
        taken
    }

    pub(crate) fn waiting_requests(&self) -> usize {
        self.requests.waiting()
    }

    async fn one(&mut self, deadline: Instant) -> Option<Arrival> {
        tokio::select! {
            Some(input) = self.outcomes.recv() => Some(Arrival::Input(input)),
            Some(input) = self.chain.recv() => Some(Arrival::Input(input)),
            Some(rules) = self.rules.recv() => Some(Arrival::Rules(rules)),
            request = self.requests.one() => Some(Arrival::Request(request)),
            Some(input) = self.gossip.recv() => Some(Arrival::Input(input)),
            () = sleep_until(deadline) => None,
        }
    }
}

fn share<T>(queue: &mut mpsc::Receiver<T>) -> impl Iterator<Item = T> {
    std::iter::from_fn(|| queue.try_recv().ok()).take(SHARE)
}

fn share_by_weight(queue: &mut mpsc::Receiver<Input>) -> impl Iterator<Item = Input> {
    let mut taken = 0;
    std::iter::from_fn(move || {
        let input = (taken < SHARE).then(|| queue.try_recv().ok())??;
        taken += if let Input::Received(message) = &input { weight(message).get() as usize } else { 1 };
        Some(input)
    })
}

#[cfg(test)]
mod tests {
    use igra_core::messages::{Header, MessageKind, sign_message};
    use igra_group::{Digest, GroupId, MemberIndex, Network};

    use super::*;

    /// A message whose body begins with the number 64.
    fn message(kind: MessageKind) -> Input {
        let (network, group, member) = (Network::Simnet, GroupId(Digest([0; 32])), MemberIndex(1));
        let header = Header { network, group, member, epoch: 1, sequence: 1, kind };
        Input::Received(sign_message(&header, &64_u32.to_le_bytes(), |_| [0; 64]).unwrap())
    }

    #[tokio::test]
    async fn a_turn_takes_fewer_messages_if_each_has_many_events() {
        for (kind, expected) in [(MessageKind::Status, SHARE), (MessageKind::Announces, 2)] {
            let (senders, mut arrivals) = Arrivals::new(Queues::new().1);
            (0..100).for_each(|_| senders.gossip.try_send(message(kind)).unwrap());

            let taken = arrivals.next(&mut [Input::Tick].into(), Instant::now()).await;

            assert_eq!(taken.len() - 1, expected);
        }
    }
}
