//! An honest client. It asks for one payment a second, and tries the next member if one does not take the request.

use std::time::{Duration, Instant};

use futures::{StreamExt, stream};
use igra_group::Sompi;
use serde::Serialize;
use tokio::time::{interval, sleep, timeout};

use crate::{ApiClient, Fleet, Node, arrivals::Arrivals};

const EVERY: Duration = Duration::from_secs(1);
const GIVE_UP: Duration = Duration::from_secs(60);

/// After this time without an answer the client asks the next member.
const ANSWERS_WITHIN: Duration = Duration::from_secs(2);
const ASKS_AGAIN: Duration = Duration::from_millis(100);

const AMOUNT: Sompi = Sompi(igra_group::SOMPI_PER_KAS);

/// Asks for payments. Each has another amount, so that the node can tell them apart.
pub(super) struct Payments {
    recipient: String,
    arrivals: Arrivals,
}

/// The results of the honest payments during one attack.
#[derive(Clone, Debug, Default, Serialize)]
pub(super) struct Honest {
    pub asked: usize,
    pub paid: usize,
    /// For each payment, the time from the first request until the node had the transaction, in milliseconds.
    #[serde(rename = "timesMs")]
    pub times: Vec<u64>,
}

impl Payments {
    pub(super) async fn to(recipient: String, node: &Node) -> anyhow::Result<Self> {
        let arrivals = Arrivals::at(&recipient, node).await?;
        Ok(Self { recipient, arrivals })
    }

    /// Asks for one payment a second for this long. Waits a minute at most for each of them.
    pub(super) async fn each_second(&self, fleet: &Fleet, lasts: Duration) -> Honest {
        let last = lasts.as_secs();
        let asked = stream::unfold((interval(EVERY), 0), |(mut clock, number)| async move {
            clock.tick().await;
            (number < last).then_some((number, (clock, number + 1)))
        });
        let times: Vec<Option<Duration>> =
            asked.map(|number| self.pay(fleet, number)).buffer_unordered(usize::MAX).collect().await;
        let mut paid: Vec<u64> = times.iter().flatten().map(|time| time.as_millis() as u64).collect();
        paid.sort_unstable();
        Honest { asked: times.len(), paid: paid.len(), times: paid }
    }

    async fn pay(&self, fleet: &Fleet, number: u64) -> Option<Duration> {
        let (start, amount) = (Instant::now(), AMOUNT.0 + number);
        let body =
            ApiClient::request(Fleet::SOURCE, &format!("honest-{number}"), &self.recipient, Sompi(amount));
        let paid = async {
            // Each payment starts with another member.
            for signer in fleet.signers.iter().cycle().skip(number as usize % fleet.signers.len()) {
                match timeout(ANSWERS_WITHIN, signer.api.post_event(&body)).await {
                    Ok(Ok(answer)) if answer.status.is_success() => break,
                    Ok(_) | Err(_) => sleep(ASKS_AGAIN).await,
                }
            }
            self.arrivals.first(amount).await
        };
        let at = timeout(GIVE_UP, paid).await.ok()??;
        Some(at.duration_since(start))
    }
}
