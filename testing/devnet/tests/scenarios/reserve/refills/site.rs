//! A 3-of-4 group with the production profile, its reserve and its refill jobs.
//!
//! Only the depth `final` is shorter than mainnet's. The scenarios mine the other depths instead of waiting for them.

use std::{
    future::pending,
    time::{Duration, Instant},
};

use igra_devnet::{
    Profile, Service, Testbed, TestbedOptions,
    reserve::{ReserveOptions, TestReserve, start_job},
};
use igra_group::{Depths, Network, SOMPI_PER_KAS, Sompi};
use igra_tx::EventKey;
use serde_json::Value;
use tokio::time::sleep;

use crate::world::PATIENCE;

pub const TARGET: Sompi = kas(300);
pub const RESERVE: Sompi = kas(20_000);
/// A job needs two rounds to act.
pub const FOUR_ROUNDS: Duration = Duration::from_secs(8);

pub struct Site<'a> {
    pub testbed: &'a mut Testbed,
    pub reserve: TestReserve,
    pub jobs: Vec<Service>,
}

pub const fn kas(amount: u64) -> Sompi {
    Sompi(amount * SOMPI_PER_KAS)
}

/// The marks are 100, 300 and 600 KAS, and a refill may release 5% in five seconds.
pub fn options(funds: Sompi) -> TestbedOptions {
    let (mut options, mut reserve) =
        (TestbedOptions::new(Profile::Production, funds), ReserveOptions::default());
    (reserve.funds, reserve.target) = (RESERVE, TARGET);
    (options.size, options.reserve) = ((3, 4), Some(reserve));
    (options.prunes, options.final_depth) = (false, Some(Depths::default().settled));
    options
}

pub async fn run(options: TestbedOptions, scenario: impl AsyncFnOnce(&mut Site<'_>)) {
    let work = async |testbed: &mut Testbed| {
        let mut site = Site { reserve: testbed.reserve.take().unwrap(), testbed, jobs: Vec::new() };
        scenario(&mut site).await;
        eprintln!("{}", site.logs());
        for job in site.jobs {
            assert!(job.stop().await?.success());
        }
        Ok(())
    };
    Box::pin(Testbed::run(&options, pending(), work)).await.unwrap();
}

/// Waits until the job pauses with this kind of trouble, and says these words.
pub async fn until_paused(job: &Service, kind: &str, words: &str) {
    job.await_metric(&format!("trouble{{kind=\"{kind}\"}}"), |it| it == 1.0, PATIENCE).await.unwrap();
    let began = Instant::now();
    loop {
        let (status, cause) = job.get("/health/ready").await.unwrap();
        if status == 503 && cause.starts_with("refills are paused: ") && cause.contains(words) {
            return;
        }
        assert!(began.elapsed() < PATIENCE, "{cause}");
        sleep(Duration::from_millis(200)).await;
    }
}

impl Site<'_> {
    pub fn start_job(&mut self) {
        self.jobs.push(start_job(&self.testbed.fleet, &self.testbed.node.rpc_url()).unwrap());
    }

    pub async fn request(&self, id: &str, amount: Sompi) {
        self.post(&self.testbed.fleet.request(id, &self.testbed.recipient, amount)).await;
    }

    pub async fn post(&self, request: &Value) {
        let receipt = self.testbed.fleet.signers[0].api.post_event(request).await.unwrap();
        assert!(receipt.status.is_success(), "{}", receipt.body);
    }

    /// Waits until the first member's view of a request fits.
    pub async fn until(&self, source: &str, id: &str, fits: impl Fn(&Value) -> bool) -> Value {
        let key = EventKey::of_request(Network::Simnet, source, id).to_string();
        self.eventually(async || self.testbed.fleet.signers[0].api.event(&key).await.unwrap().body, fits)
            .await
    }

    pub fn surplus_id(&self, number: u64) -> String {
        let address = self.reserve.address();
        format!("surplus-{}-{number}", &address[address.len() - 8..])
    }

    /// The balances of the group and of the reserve, as the node has them.
    pub async fn balances(&self) -> (Sompi, Sompi) {
        let Testbed { node, fleet, .. } = &*self.testbed;
        (node.balance(&fleet.address()).await.unwrap(), node.balance(&self.reserve.address()).await.unwrap())
    }

    /// Waits until the group has this balance, give or take the fees.
    pub async fn until_balance(&self, expected: Sompi) {
        let is_near = |(group, _): &(Sompi, Sompi)| group.0.abs_diff(expected.0) < kas(3).0;
        self.eventually(async || self.balances().await, is_near).await;
    }

    pub async fn assert_nothing_moves(&self) {
        let before = self.balances().await;
        sleep(FOUR_ROUNDS).await;
        assert_eq!(self.balances().await, before, "{}", self.logs());
    }

    /// Makes all accepted transactions spendable and final.
    pub async fn bury(&self) {
        self.testbed.bury_deposits(1).await.unwrap();
    }

    /// Runs `igra` with the members' URLs and the client's token. Returns what it prints.
    pub async fn igra(&self, arguments: &str) -> String {
        let mut igra = self.testbed.fleet.igra(&Vec::from_iter(arguments.split(' '))).unwrap();
        for signer in &self.testbed.fleet.signers {
            igra.arg("--url").arg(signer.api.url());
        }
        let done = igra.args(["--access", "."]).output().await.unwrap();
        assert!(done.status.success(), "{arguments}: {done:?}");
        String::from_utf8(done.stdout).unwrap()
    }

    pub async fn json(&self, arguments: &str) -> Value {
        self.igra(&format!("{arguments} --output json")).await.parse().unwrap()
    }

    /// It looks seldom, because it shares the members' rate limit with the jobs.
    pub async fn eventually<T: std::fmt::Debug>(
        &self,
        look: impl AsyncFn() -> T,
        fits: impl Fn(&T) -> bool,
    ) -> T {
        let began = Instant::now();
        loop {
            let seen = look().await;
            if fits(&seen) {
                return seen;
            }
            assert!(began.elapsed() < PATIENCE, "not in time: {seen:?}\n{}", self.logs());
            sleep(Duration::from_millis(400)).await;
        }
    }

    pub fn logs(&self) -> String {
        self.jobs.iter().map(Service::log).collect()
    }
}
