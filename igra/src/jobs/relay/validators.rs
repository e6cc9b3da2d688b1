//! Watches the validators' checkpoint locations: for reports of a reorganisation, and for validators that stop signing.

use std::{collections::BTreeSet, mem, time::Duration};

use anyhow::{Result, anyhow};
use futures::future::join_all;
use tokio::time::Instant;

use super::{
    checkpoints::{Location, without_password},
    monitoring::{RelayerMonitor, RelayerProblem},
    state::RelayerState,
};
use crate::terminal::in_words;

/// A location that has failed is left alone for this many times as long as the failure took. So one that never responds
/// costs a tenth of the relayer's time, and one that fails quickly is asked again at once.
const REST_FACTOR: u32 = 9;

pub struct ValidatorWatch(Vec<Validator>);

struct Validator {
    location: Location,
    /// Until when the location is left alone, and why it has failed.
    failure: Option<(Instant, String)>,
    /// A tree index whose checkpoint the location lacks, and since when.
    lacks: Option<(u32, Instant)>,
}

impl ValidatorWatch {
    pub fn new(locations: &[String]) -> Result<Self> {
        let open =
            |place: &String| Ok(Validator { location: Location::open(place)?, failure: None, lacks: None });
        locations.iter().map(open).collect::<Result<_>>().map(Self)
    }

    /// Records which locations have a validator's reorganisation flag, and returns the locations that respond.
    pub async fn check_flags(
        &mut self,
        state: &mut RelayerState,
        monitor: &mut RelayerMonitor,
    ) -> Vec<&Location> {
        let leaf = state.last_leaf.map(|(index, _)| index);
        let before =
            BTreeSet::from_iter(mem::take(&mut state.flagged).iter().map(|place| without_password(place)));
        let had_flag = |validator: &Validator| before.contains(&validator.location.to_string());
        let flags = join_all(self.0.iter_mut().map(|it| it.has_flag(leaf, had_flag(it)))).await;
        for (validator, flag) in self.0.iter().zip(flags) {
            // A location that does not respond keeps its earlier flag.
            if flag.unwrap_or(had_flag(validator)) {
                state.flagged.insert(validator.location.to_string());
            }
        }
        let flagged = state.flagged.first().map(|place| {
            format!("{place} has reorg_flag.json or gcsReorgFlagKey: its validator saw a reorganisation")
        });
        monitor.note(RelayerProblem::Flag, flagged);
        let problem = self.problem(leaf.is_some());
        let all_fail = self.0.iter().all(|it| it.failure.is_some());
        monitor.note(RelayerProblem::Validators, problem.clone().filter(|_| all_fail));
        monitor.note(RelayerProblem::Validator, problem);
        self.0.iter().filter(|it| it.failure.is_none()).map(|it| &it.location).collect()
    }

    /// Reports for how long each location has lacked a checkpoint. `leaf` is the last tree index that is deep enough.
    pub async fn probe(&mut self, leaf: u32, monitor: &RelayerMonitor) {
        join_all(self.0.iter_mut().map(|it| it.probe(leaf))).await;
        for Validator { location, lacks, .. } in &self.0 {
            monitor.show_silence(
                &location.to_string(),
                lacks.map_or(Duration::ZERO, |(_, since)| since.elapsed()),
            );
        }
    }

    fn problem(&self, has_messages: bool) -> Option<String> {
        let failed = self.0.iter().find_map(|it| it.failure.as_ref()).map(|(_, cause)| cause.clone());
        let (full, empty): (Vec<_>, Vec<_>) =
            self.0.iter().map(|it| &it.location).partition(|it| it.has_checkpoints());
        failed.or(empty.first().filter(|_| has_messages || !full.is_empty()).map(|place| {
            format!(
                "no checkpoint was found at {place}, so a report of a reorganisation there could be missed too: \
                 check the location"
            )
        }))
    }
}

impl Validator {
    async fn has_flag(&mut self, leaf: Option<u32>, had_flag: bool) -> Result<bool> {
        let began = Instant::now();
        if let Some((_, cause)) = self.failure.as_ref().filter(|(until, _)| began < *until) {
            return Err(anyhow!("{cause}"));
        }
        let flag = match self.location.has_flag(leaf).await {
            // The flag may only have looked missing, if access was denied and came back during the check.
            Ok(false) if had_flag => self.location.has_flag(leaf).await,
            flag => flag,
        };
        let until = Instant::now() + began.elapsed() * REST_FACTOR;
        self.failure = flag.as_ref().err().map(|error| (until, in_words(error)));
        flag
    }

    /// A validator that is only slower than the relayer always lacks the newest checkpoint, but not the same one for long.
    async fn probe(&mut self, newest: u32) {
        let has = async |index| {
            self.failure.is_none() && matches!(self.location.checkpoint(index).await, Ok(Some(_)))
        };
        self.lacks = match self.lacks {
            _ if has(newest).await => None,
            Some((index, since)) if index == newest || !has(index).await => Some((index, since)),
            Some(_) | None => Some((newest, Instant::now())),
        };
    }
}

#[cfg(test)]
mod tests {
    use tokio::net::TcpListener;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_location_that_never_responds_delays_one_round_and_then_rests() {
        let silent = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let mut watch = ValidatorWatch::new(&[format!("http://{}", silent.local_addr().unwrap())]).unwrap();
        let mut delay = async || {
            let began = Instant::now();
            assert!(watch.0[0].has_flag(None, false).await.is_err());
            began.elapsed()
        };

        let (first, second) = (delay().await, delay().await);
        tokio::time::advance(first * REST_FACTOR).await;

        assert_eq!((first.as_secs(), second, delay().await.as_secs()), (5, Duration::ZERO, 5));
    }
}
