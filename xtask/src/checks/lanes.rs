//! Runs checks side by side. Most of the slow ones wait for blocks and pods, so they can share two cores.

use std::{collections::BTreeMap, panic, thread};

use anyhow::Result;

use crate::signals;

/// The steps of one lane run one after the other, and the lanes run side by side.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Lane {
    Tests,
    Kubernetes,
    /// It has the lowest priority, so that tests in other lanes do not time out.
    Spare,
}

/// Gives each lane a thread, and waits for all of them. The results come lane by lane.
pub fn side_by_side<S: Sync, T: Send>(
    steps: &[S],
    lane_of: impl Fn(&S) -> Lane,
    run: impl Fn(&S) -> Result<T> + Sync,
) -> Result<Vec<T>> {
    let mut lanes: BTreeMap<_, Vec<&S>> = BTreeMap::new();
    steps.iter().for_each(|step| lanes.entry(lane_of(step)).or_default().push(step));
    let run_lane = |(lane, steps): (Lane, Vec<&S>)| -> Result<Vec<T>> {
        if lane == Lane::Spare {
            signals::use_only_spare_time();
        }
        steps.into_iter().map(&run).collect()
    };
    thread::scope(|scope| {
        let mut results = Vec::new();
        for thread in Vec::from_iter(lanes.into_iter().map(|lane| scope.spawn(|| run_lane(lane)))) {
            results.extend(thread.join().unwrap_or_else(|panic| panic::resume_unwind(panic))?);
        }
        Ok(results)
    })
}

#[cfg(test)]
mod tests {
    use std::{
        sync::{Mutex, mpsc},
        time::Duration,
    };

    use super::*;
    use crate::programs::{command, output};

    #[test]
    fn lanes_run_at_once_and_only_the_spare_one_gives_way() {
        let steps = [("waits", Lane::Tests), ("wakes", Lane::Spare), ("follows", Lane::Tests)];
        let (wake, woken) = mpsc::channel();
        let woken = Mutex::new(woken);
        let niceness = || output(&mut command("nice", &[])).unwrap().trim().parse::<i32>().unwrap();
        let run = |(name, _): &(&'static str, Lane)| {
            match *name {
                "waits" => woken.lock().unwrap().recv_timeout(Duration::from_secs(60))?,
                _ => wake.send(())?,
            }
            Ok((*name, niceness()))
        };

        let seen = side_by_side(&steps, |(_, lane)| *lane, run).unwrap();

        assert_eq!(seen, [("waits", niceness()), ("follows", niceness()), ("wakes", 19)]);
    }
}
