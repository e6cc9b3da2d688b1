//! The relayer reads Hyperlane messages from an EVM chain, proves each by its validators' checkpoints, and delivers it
//! to the group until it is paid.
//!
//! The relayer holds no key, and members verify each delivery. But they do not query the origin chain, and validators
//! sign before a message is final. So the relayer delivers only messages that are deep enough, and stops if a
//! reorganisation may have gone deeper. A member may be dishonest, so the relayer believes only reports that enough
//! members share, or that validators have signed: see `members::trust` and `confirm`.

pub mod by_hand;
mod checkpoints;
mod compare;
mod confirm;
mod deliver;
mod grace;
mod leaf_count;
mod leaves;
pub mod listing;
mod members;
mod monitoring;
mod origin;
mod outcome;
pub mod scan;
pub mod state;
mod takeover;
mod token;
mod validators;

use std::{net::SocketAddr, num::NonZeroU32, path::PathBuf, time::Duration};

use anyhow::{Context, Result};
use igra_config::HexBytes;
use igra_events::hyperlane;
use tokio::time::{Instant, sleep};

use self::{
    by_hand::{ByHand, Release},
    compare::{Comparison, RoundReports},
    confirm::ReportCheck,
    deliver::{Deliveries, DeliveryRound},
    members::MemberClients,
    monitoring::{RelayerMonitor, RelayerProblem},
    origin::Origin,
    scan::{BlockScanner, Depth},
    state::{RelayerState, Route, StateFile},
    token::Token,
    validators::ValidatorWatch,
};
use crate::{
    connect::UrlFlags,
    jobs::run::Sigterm,
    members::trust::Trust,
    terminal::{Progress, in_words, now},
};

/// How long an unproven report alerts. It may come only once, because compared nonces are not requested again.
const UNCONFIRMED_FOR: Duration = Duration::from_secs(3_600);
/// The blocks that are not deep enough are read once in this many polls, which spares the quota of the origin's node.
const POLLS_PER_PREVIEW: u32 = 5;
/// The same for the token, and for the validators' newest checkpoints.
const POLLS_PER_CHECK: u32 = 30;

pub struct RelayerJob {
    pub state: PathBuf,
    pub route: Route,
    pub from_block: u64,
    pub depth: Depth,
    pub checkpoints: Vec<String>,
    pub urls: UrlFlags,
    pub calls_per_second: NonZeroU32,
    pub max_blocks: NonZeroU32,
    pub poll: Duration,
    pub dismiss: Vec<HexBytes<32>>,
    pub unpaid_from: Option<u64>,
    pub release: Option<Release>,
    pub metrics: Option<SocketAddr>,
}

struct Relayer {
    file: StateFile,
    state: RelayerState,
    scanner: BlockScanner,
    validators: ValidatorWatch,
    by_hand: ByHand,
    /// `None` unless the route is a warp route whose sender shows its token.
    token: Option<Token>,
    next_token_read: Timer,
    next_preview: Timer,
    next_probe: Timer,
    deliveries: Deliveries,
    members: MemberClients,
    monitor: RelayerMonitor,
    /// The time and the text of the last member reports that lacked a valid proof.
    unconfirmed: Option<(Instant, String)>,
    /// Why the last delivery attempt has failed.
    undelivered: Option<String>,
    /// Why the last comparison of the group's messages with the origin chain blocks deliveries.
    mismatch: Option<String>,
}

/// Work that is repeated less often than the rounds.
struct Timer {
    every: Duration,
    done: Option<Instant>,
}

impl RelayerJob {
    pub async fn run(self) -> Result<()> {
        let mut running = self.start().await?;
        // The state file is replaced atomically, so SIGTERM may end the relayer at any moment.
        Sigterm::catch()?.ends(running.run(self.poll)).await
    }

    async fn start(&self) -> Result<Relayer> {
        let url =
            std::env::var("ORIGIN_RPC").context("set ORIGIN_RPC to the URL of a node of the origin chain")?;
        let origin = Origin::new(&url, self.calls_per_second)?;
        let validators = ValidatorWatch::new(&self.checkpoints)?;
        let token = self.urls.access().map(|access| access.token()).transpose()?;
        let (file, mut state) = StateFile::open(&self.state, self.route, self.from_block)?;
        if let Some(nonce) = self.unpaid_from {
            state.takeover.get_or_insert(state::Takeover::new(0)).confirmed = Some(nonce);
        }
        let timer = |polls| Timer { every: self.poll.saturating_mul(polls), done: None };
        Ok(Relayer {
            monitor: RelayerMonitor::start(self.metrics, listing::routes(file.subscribe())).await?,
            file,
            state,
            scanner: BlockScanner::new(origin, self.from_block, self.depth, self.max_blocks.get().into()),
            validators,
            by_hand: ByHand::new(self.release, self.dismiss.clone()),
            token: None,
            next_token_read: timer(POLLS_PER_CHECK),
            next_preview: timer(POLLS_PER_PREVIEW),
            next_probe: timer(POLLS_PER_CHECK),
            deliveries: Deliveries::new(self.dismiss.clone()),
            members: MemberClients::new(self.urls.clone(), token),
            unconfirmed: None,
            undelivered: None,
            mismatch: None,
        })
    }
}

impl Relayer {
    /// The main loop. It ends only if the state file cannot be written.
    async fn run(&mut self, poll: Duration) -> Result<()> {
        Progress::new().done(format!("reading the origin chain from block {}", self.state.next_block));
        loop {
            let has_more = self.round().await;
            self.file.save(&self.state)?;
            self.monitor.show(&self.state, &self.scanner);
            self.monitor.show_funds(&self.state, self.token.and_then(|it| it.supply()), self.members.backing);
            if !has_more {
                sleep(poll).await;
            }
        }
    }

    /// Runs one round, and returns whether more work is due at once. Nothing is delivered unless this round has shown
    /// that the origin chain still has the scanned blocks, and every message that the group has accepted.
    async fn round(&mut self) -> bool {
        let read = self.read().await;
        let cause =
            |trouble| read.as_ref().err().filter(|(it, _)| *it == trouble).map(|(_, error)| in_words(error));
        self.monitor.note(
            RelayerProblem::Reorganisation,
            cause(RelayerProblem::Reorganisation).or(self.mismatch.clone()),
        );
        self.monitor.note(RelayerProblem::Origin, cause(RelayerProblem::Origin));
        let undecided = read.as_ref().ok().and_then(|(_, round_reports, _)| round_reports.undecided).map(|message| {
            format!(
                "too few members respond to rule out the reported message {}, or the state has no room for it",
                message.id
            )
        });
        self.monitor.note(
            RelayerProblem::Members,
            cause(RelayerProblem::Members).or(undecided).or(self.undelivered.clone()),
        );
        self.unconfirmed.take_if(|(reported, _)| reported.elapsed() > UNCONFIRMED_FOR);
        self.monitor.note(RelayerProblem::Unconfirmed, self.unconfirmed.clone().map(|(_, reports)| reports));
        let Ok((has_more_blocks, round_reports, trust)) = read else { return false };
        let disagreement = self.disagreement();
        self.monitor.note(RelayerProblem::Decimals, disagreement.clone());
        let has_more_messages = disagreement.is_none() && self.deliver(&round_reports, trust).await;
        self.monitor.note(RelayerProblem::ByHand, self.by_hand.problem(&self.state));
        if !has_more_blocks {
            self.observe().await;
        }
        self.monitor.note(RelayerProblem::Member, self.members.failures());
        has_more_blocks || has_more_messages
    }

    /// Scans the next blocks, and compares their messages with the group's. The `bool` is whether blocks remain.
    async fn read(&mut self) -> Result<(bool, RoundReports, Trust), (RelayerProblem, anyhow::Error)> {
        let of_origin = |error: anyhow::Error| match error.is::<scan::DeepReorganisation>() {
            true => (RelayerProblem::Reorganisation, error),
            false => (RelayerProblem::Origin, error),
        };
        self.state.has_searched = false;
        let Route { sender, destination, .. } = self.state.route;
        let origin = self.scanner.domain(self.state.route).await.map_err(of_origin)?;
        // Scanning gets as much time as the members took, or a slow member could keep the relayer behind the chain.
        let until = Instant::now() + self.members.waited();
        let mut has_more = self.scanner.next(&mut self.state).await.map_err(of_origin)?;
        while has_more && Instant::now() < until {
            has_more = self.scanner.next(&mut self.state).await.map_err(of_origin)?;
        }
        let held = takeover::check(&mut self.state, |block| self.scanner.origin.time_of(block)).await;
        self.monitor.note(RelayerProblem::Takeover, held.map_err(of_origin)?);
        let has_read_all = self.scanner.behind(&self.state) == 0;
        let round_reports =
            self.check_reports(hyperlane::Route { origin, sender, destination }, has_read_all).await;
        let (round_reports, trust) = round_reports.map_err(|error| (RelayerProblem::Members, error))?;
        round_reports.store(&self.deliveries.dismissed, &mut self.state);
        self.mismatch = compare::mismatch(&self.state).map(|mismatch| mismatch.to_string());
        let shallow = self.scanner.look_ahead(&self.state).await.map_err(of_origin)?;
        self.state.unfound.retain(|message| !shallow.contains(message));
        self.state.has_searched = has_read_all && round_reports.is_complete(&self.state);
        self.read_token().await.map_err(of_origin)?;
        if let Some(&format) = self.members.body_formats.first() {
            by_hand::begin(format, now(), &mut self.state);
            // Wrong amounts must neither be shown nor counted.
            if self.disagreement().is_none() {
                self.state.body_format = Some(format);
            }
        }
        let origin = &mut self.scanner.origin;
        let marked = self.by_hand.mark_old(&mut self.state, async |block| origin.time_of(block).await).await;
        marked.map_err(of_origin)?;
        Ok((has_more, round_reports, trust))
    }

    async fn read_token(&mut self) -> Result<()> {
        if self.next_token_read.is_due() && self.members.decimals().next().is_some() {
            self.token = Token::read(&mut self.scanner.origin, &mut self.state).await?;
            self.next_token_read.take();
            let no_token = "the source's sender shows no token: check that it is the token's address";
            self.monitor.note(RelayerProblem::Token, self.token.is_none().then(|| no_token.to_owned()));
        }
        Ok(())
    }

    /// Why the members could pay wrong amounts.
    fn disagreement(&self) -> Option<String> {
        self.members
            .decimals()
            .find_map(|decimals| self.token?.check(decimals).err())
            .map(|error| error.to_string())
    }

    /// Collects what only people and alerts need.
    async fn observe(&mut self) {
        if self.next_preview.take() {
            // The next scan reports a problem with the node, and `igra why` promises no preview.
            let _ = self.scanner.preview(&mut self.state).await;
        }
        if let Some((leaf, _)) = self.state.last_leaf
            && self.next_probe.take()
        {
            self.validators.probe(leaf, &self.monitor).await;
        }
    }

    /// Requests each member's list of accepted messages, and checks the entries that the relayer has not found.
    async fn check_reports(
        &mut self,
        route: hyperlane::Route,
        has_read_all: bool,
    ) -> Result<(RoundReports, Trust)> {
        let from = self.state.uncompared.as_ref().map_or(u32::MAX, |nonces| nonces.start);
        let (reports, trust) = self.members.reports(route, from, has_read_all).await?;
        let report_check =
            ReportCheck { route, trust, dismissed: &self.deliveries.dismissed, now: Instant::now() };
        let (round_reports, unconfirmed) =
            report_check.check_reports(&reports, &mut self.members, &mut self.state).await;
        let lines = Vec::from_iter(
            unconfirmed.iter().map(|it| format!("{} {}", self.members.name(it.place), it.value)),
        );
        if !lines.is_empty() {
            self.unconfirmed = Some((Instant::now(), lines.join("; ")));
        }
        Ok((round_reports, trust))
    }

    /// Attempts the due deliveries, and returns whether more messages are due at once.
    async fn deliver(&mut self, round_reports: &RoundReports, trust: Trust) -> bool {
        let unfound = match round_reports.comparison(&self.state) {
            Comparison::CaughtUp => None,
            Comparison::Behind(unfound) => Some(unfound),
            Comparison::Unfinished => return round_reports.undecided.is_none(),
        };
        let usable = self.validators.check_flags(&mut self.state, &mut self.monitor).await;
        if !self.state.flagged.is_empty() {
            return false;
        }
        let round = DeliveryRound {
            members: &mut self.members,
            trust,
            unfound,
            locations: &usable,
            by_hand: &self.by_hand,
            has_checked_decimals: self.token.is_some(),
        };
        let delivered = self.deliveries.deliver_due(round, &mut self.state, &self.monitor).await;
        // A round without a delivery attempt does not show that the members work again.
        if !matches!(delivered, Ok(0)) {
            self.undelivered = delivered.as_ref().err().map(in_words);
        }
        delivered.is_ok_and(|tried| tried == deliver::ATTEMPTS_PER_ROUND)
    }
}

impl Timer {
    fn is_due(&self) -> bool {
        self.done.is_none_or(|done| done.elapsed() >= self.every)
    }

    /// Whether the work is due. If so, it counts as done.
    fn take(&mut self) -> bool {
        let is_due = self.is_due();
        if is_due {
            self.done = Some(Instant::now());
        }
        is_due
    }
}
