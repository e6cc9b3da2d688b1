//! Acts as a business does: it requests payments, cancels some, and has customers deposit. It repeats a request or a
//! cancel until the group has acted on it.

use std::{
    fmt,
    process::Stdio,
    time::{Duration, Instant, UNIX_EPOCH},
};

use igra_group::{Network, SOMPI_PER_KAS, Sompi};
use igra_tx::{EventKey, Outpoint};
use rand::{Rng, SeedableRng, rngs::StdRng, seq::IteratorRandom};
use tokio::process::Child;

use super::{
    observe::{State, View},
    policy::{LARGE, WAITS_ABOVE},
    schedule::MEMBERS,
    site::{ACCOUNTS, Site},
};
use crate::{Fleet, deposits};

const CANCEL_AGAIN: Duration = Duration::from_secs(15);

pub(super) struct Client {
    pub requests: Vec<Request>,
    /// Each with its account.
    pub deposits: Vec<(u32, Outpoint)>,
    dice: StdRng,
    /// The last `igra cancel`.
    cancelling: Option<Child>,
}

pub(super) struct Request {
    pub id: String,
    pub key: String,
    /// No two requests have the same amount, so the recipient's UTXOs show which were paid.
    pub amount: Sompi,
    pub is_cancelled: bool,
    /// It needs approvals that nobody gives, so the policy forbids paying it.
    pub is_held: bool,
    /// A planned stop covers it. Until that ends, the group need not pay it, and the client does not cancel it.
    pub is_stopped: bool,
    /// It is not sent before the command of its stop has ended.
    pub is_withheld: bool,
    /// Milliseconds since 1970. No member has seen the request earlier.
    pub created_ms: u64,
    /// What each member said last.
    pub states: [State; MEMBERS.len()],
    /// Whether each member has shown a peer's partial signature of the payment, or has run unobserved since the request
    /// was sent.
    pub has_partials: [bool; MEMBERS.len()],
    /// Whether a member has shown the payment with all signatures, or may have got them unobserved.
    pub was_signed: bool,
    last_cancel: Option<Instant>,
}

impl Client {
    pub(super) fn new(seed: u64) -> Self {
        let dice = StdRng::seed_from_u64(seed);
        Self { requests: Vec::new(), deposits: Vec::new(), dice, cancelling: None }
    }

    /// Repeats what is necessary. While `is_busy`, it may also begin something new.
    pub(super) async fn step(&mut self, site: &Site, view: &View, is_busy: bool) -> anyhow::Result<()> {
        // A copy or a snapshot that saw the group pay would enter quarantine for that reason alone.
        if is_busy && site.volumes.copies.is_empty() && site.volumes.snapshots.is_empty() {
            self.begin_something(site).await?;
        }
        let running = view.members.iter().enumerate().filter(|(_, member)| member.is_some());
        let running = Vec::from_iter(running.map(|(at, _)| at));
        if let Some(&member) = running.iter().choose(&mut self.dice) {
            // The members pass a request on, so one of them is enough.
            let is_new = |request: &&Request| running.iter().all(|at| request.states[*at] == State::Unknown);
            // Any request may also come again, above all at a member that has forgotten it.
            let forgotten = self.requests.iter().filter(|request| request.states[member] == State::Unknown);
            let repeated = forgotten.choose(&mut self.dice).or(self.requests.iter().choose(&mut self.dice));
            for request in self.requests.iter().filter(is_new).chain(repeated).filter(|it| !it.is_withheld) {
                let body = site.fleet.request(&request.id, &site.recipient, request.amount);
                // The next view shows whether it has arrived.
                let _ = site.fleet.signers[member].api.post_event(&body).await;
            }
        }
        self.cancel_next(&site.fleet)
    }

    /// Notes that a member cannot be observed from now on, and may have received signatures since the last view.
    pub(super) fn lose_sight_of(&mut self, member: usize) {
        for request in self.requests.iter_mut().filter(|it| !it.is_withheld && !it.is_stopped) {
            (request.has_partials[member], request.was_signed) = (true, true);
        }
    }

    /// Whether the chain lacks the payment or void of a request.
    pub(super) fn awaits_transaction(&self) -> bool {
        self.requests.iter().any(|request| request.states.iter().all(|state| *state < State::Accepted))
    }

    /// What keeps the run from ending.
    pub(super) fn unfinished(&self, view: &View) -> Option<String> {
        for (name, member) in MEMBERS.iter().zip(&view.members) {
            match member {
                None => return Some(format!("{name} does not respond")),
                Some(member) if !member.is_ready() => return Some(format!("{name} is not ready: {member}")),
                Some(_) => {}
            }
        }
        let open = self.requests.iter().find(|request| !request.has_ended())?;
        Some(format!("{} has not ended: {:?}", open.id, open.states))
    }

    async fn begin_something(&mut self, site: &Site) -> anyhow::Result<()> {
        let number = self.requests.len();
        match self.dice.gen_range(0..100) {
            0..30 => self.requests.push(Request::new(number, false, false)),
            30..34 => self.requests.push(Request::new(number, true, false)),
            34..37 => self.requests.push(Request::new(number, true, true)),
            37..47 => {
                let account = self.dice.gen_range(0..ACCOUNTS);
                let payment = [(account, Sompi(50 * SOMPI_PER_KAS))];
                let utxos = deposits::submit(&site.dag.hub, &site.fleet.group, &payment).await?;
                self.deposits.extend(utxos.into_iter().map(|utxo| (account, utxo)));
            }
            _ => {}
        }
        Ok(())
    }

    /// Runs one `igra cancel` at a time, beside the run, because it waits for members that are down.
    fn cancel_next(&mut self, fleet: &Fleet) -> anyhow::Result<()> {
        if self.cancelling.as_mut().is_some_and(|cancel| matches!(cancel.try_wait(), Ok(None))) {
            return Ok(());
        }
        let is_due = |request: &&mut Request| {
            let is_open = request.states.iter().all(|state| *state < State::Accepted);
            request.is_cancelled
                && !request.is_stopped
                && is_open
                && request.last_cancel.is_none_or(|at| at.elapsed() > CANCEL_AGAIN)
        };
        let due = self.requests.iter_mut().filter(is_due).min_by_key(|request| request.last_cancel);
        let Some(request) = due else { return Ok(()) };
        request.last_cancel = Some(Instant::now());
        let mut cancel = fleet.igra(&["cancel", &request.id, "--source", Fleet::SOURCE])?;
        cancel.args(["--reason", "a mistake", "--yes", "--access", "."]);
        for signer in &fleet.signers {
            cancel.arg("--url").arg(format!("{}={}", signer.name, signer.api.url()));
        }
        let log =
            std::fs::File::options().create(true).append(true).open(fleet.folder().join("cancel.log"))?;
        self.cancelling = Some(cancel.stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log).spawn()?);
        Ok(())
    }
}

impl Request {
    pub(super) fn new(number: usize, is_cancelled: bool, is_held: bool) -> Self {
        let id = format!("request-{number}");
        // The production profile holds payments above 1 000 KAS.
        let amount = Sompi(if is_held { 2_000 } else { 10 } * SOMPI_PER_KAS + number as u64);
        let key = EventKey::of_request(Network::Simnet, Fleet::SOURCE, &id).to_string();
        Self {
            id,
            key,
            amount,
            is_cancelled,
            is_held,
            is_stopped: false,
            is_withheld: false,
            created_ms: UNIX_EPOCH.elapsed().unwrap_or_default().as_millis() as u64,
            states: Default::default(),
            has_partials: Default::default(),
            was_signed: false,
            last_cancel: None,
        }
    }

    /// A request that the policy's wait holds.
    pub(super) fn large(number: usize) -> Self {
        Self { amount: Sompi(LARGE.0 + number as u64), ..Self::new(number, false, false) }
    }

    pub(super) fn must_wait(&self) -> bool {
        self.amount > WAITS_ABOVE
    }

    pub(super) fn is_void(&self) -> bool {
        self.states.contains(&State::Void)
    }

    fn has_ended(&self) -> bool {
        self.states.iter().all(|state| state.is_final())
    }
}

impl fmt::Display for Client {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        let ended = self.requests.iter().filter(|request| request.has_ended()).count();
        write!(out, "{ended} of {} requests have ended", self.requests.len())
    }
}
