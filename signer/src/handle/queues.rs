//! Queues requests for the loop by urgency. Each priority has its own places and its own share of every turn, so a flood in
//! one priority cannot starve another.

use std::{future::poll_fn, iter, task::Poll};

use tokio::sync::mpsc;

use super::{QUEUE, request::Request};

/// The most requests that one turn takes from one priority.
const SHARE: usize = 64;
/// The share of reads in a turn that has more urgent requests, whose responses wait for the end of the turn.
const READS_BESIDE_OTHERS: usize = 16;

/// The kinds of requests, the most urgent one first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Priority {
    Halt,
    /// Other admin commands, and rulings. Anybody may send a ruling, so a halt does not share this priority.
    Order,
    Payment,
    Read,
}

/// The callers' ends of the queues, in the order of [`Priority`].
pub(crate) type Senders = [mpsc::Sender<Request>; 4];

/// The loop's ends of the queues, in the same order.
pub(crate) struct Queues([mpsc::Receiver<Request>; 4]);

impl Queues {
    pub(crate) fn new() -> (Senders, Self) {
        let channels = [(); 4].map(|()| mpsc::channel::<Request>(QUEUE));
        let senders = channels.each_ref().map(|(sender, _)| sender.clone());
        (senders, Self(channels.map(|(_, queue)| queue)))
    }

    /// Waits for a request, and takes the most urgent one.
    pub(crate) async fn one(&mut self) -> Request {
        poll_fn(|context| {
            for queue in &mut self.0 {
                if let Poll::Ready(Some(request)) = queue.poll_recv(context) {
                    return Poll::Ready(request);
                }
            }
            Poll::Pending
        })
        .await
    }

    /// Takes the requests of one turn, the most urgent ones first.
    pub(crate) fn share(&mut self) -> Vec<Request> {
        let [urgent @ .., reads] = &mut self.0;
        let mut taken = Vec::new();
        for queue in urgent {
            taken.extend(iter::from_fn(|| queue.try_recv().ok()).take(SHARE));
        }
        let most = if taken.is_empty() { SHARE } else { READS_BESIDE_OTHERS };
        taken.extend(iter::from_fn(|| reads.try_recv().ok()).take(most));
        taken
    }

    pub(crate) fn waiting(&self) -> usize {
        self.0.iter().map(mpsc::Receiver::len).sum()
    }
}
