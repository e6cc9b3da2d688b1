//! Queues requests for the loop by priority. Each priority has its own capacity and its own share of every iteration
//! (*turn*) of the loop, so a flood in one priority cannot starve another.

use std::{future::poll_fn, iter, task::Poll, time::Duration};

use igra_api::routes::Priority;
use tokio::{
    sync::mpsc,
    time::{Instant, timeout_at},
};

use super::{QUEUE, request::Request};

/// The most requests that one turn takes from one priority.
const SHARE: usize = 64;
/// The share of reads in a turn that has more urgent requests, whose responses wait for the end of the turn.
const READS_BESIDE_OTHERS: usize = 16;
/// If a turn finds this many payments waiting, the next ones wait for [`GATHER`]. They then share one sync and one
/// message. A client that sends one request after the other does not cause that wait.
const BUSY: usize = 3;
const GATHER: Duration = Duration::from_millis(10);

/// The callers' ends of the queues, in the order of [`Priority`].
pub(crate) type Senders = [mpsc::Sender<Request>; 4];

pub(crate) struct Queues {
    /// In the order of [`Priority`].
    queues: [mpsc::Receiver<Request>; 4],
    gathers_until: Option<Instant>,
}

impl Queues {
    pub(crate) fn new() -> (Senders, Self) {
        let channels = [(); 4].map(|()| mpsc::channel::<Request>(QUEUE));
        let senders = channels.each_ref().map(|(sender, _)| sender.clone());
        (senders, Self { queues: channels.map(|(_, queue)| queue), gathers_until: None })
    }

    pub(crate) async fn one(&mut self) -> Request {
        if let Some(until) = self.gathers_until {
            match timeout_at(until, self.first()).await {
                Ok(request) => return request,
                Err(_) => self.gathers_until = None,
            }
        }
        self.first().await
    }

    async fn first(&mut self) -> Request {
        poll_fn(|context| {
            let mut polled = self.open().map(|(_, queue)| queue.poll_recv(context));
            let request =
                polled.find_map(|polled| if let Poll::Ready(request) = polled { request } else { None });
            request.map_or(Poll::Pending, Poll::Ready)
        })
        .await
    }

    /// Takes the requests of one turn, the most urgent ones first.
    pub(crate) fn share(&mut self) -> Vec<Request> {
        let (now, mut taken, mut is_busy) = (Instant::now(), Vec::new(), false);
        self.gathers_until.take_if(|until| *until <= now);
        for (priority, queue) in self.open() {
            is_busy |= priority == Priority::Payment && queue.len() >= BUSY;
            let most =
                if priority == Priority::Read && !taken.is_empty() { READS_BESIDE_OTHERS } else { SHARE };
            taken.extend(iter::from_fn(|| queue.try_recv().ok()).take(most));
        }
        if is_busy {
            self.gathers_until = Some(now + GATHER);
        }
        taken
    }

    fn open(&mut self) -> impl Iterator<Item = (Priority, &mut mpsc::Receiver<Request>)> {
        let gathers = self.gathers_until.is_some();
        let all = [Priority::Halt, Priority::AdminCommand, Priority::Payment, Priority::Read].into_iter();
        all.zip(&mut self.queues).filter(move |(priority, _)| !gathers || *priority != Priority::Payment)
    }

    pub(crate) fn waiting(&self) -> usize {
        self.queues.iter().map(mpsc::Receiver::len).sum()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn send(senders: &Senders, priority: Priority, requests: usize) {
        for _ in 0..requests {
            senders[priority as usize].try_send(Request::Read(Box::new(|_| Box::new(|| ())))).unwrap();
        }
    }

    #[tokio::test(start_paused = true)]
    async fn payments_are_gathered_only_after_a_busy_turn() {
        let (senders, mut queues) = Queues::new();
        for (waiting, wait) in [(1, Duration::ZERO), (BUSY, GATHER), (BUSY - 1, Duration::ZERO)] {
            let start = Instant::now();
            send(&senders, Priority::Payment, waiting);
            assert_eq!(queues.share().len(), waiting);
            send(&senders, Priority::Payment, 1);
            queues.one().await;
            assert_eq!(start.elapsed(), wait, "after {waiting}");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn other_requests_do_not_wait_while_payments_are_gathered() {
        let ((senders, mut queues), start) = (Queues::new(), Instant::now());
        send(&senders, Priority::Payment, BUSY);
        queues.share();
        send(&senders, Priority::Payment, 2);
        for priority in [Priority::Halt, Priority::AdminCommand, Priority::Read] {
            send(&senders, priority, 2);
            queues.one().await;
            assert_eq!(queues.share().len(), 1, "{priority:?}");
        }
        assert_eq!(start.elapsed(), Duration::ZERO);

        tokio::time::advance(GATHER).await;
        assert_eq!(queues.share().len(), 2);
    }
}
