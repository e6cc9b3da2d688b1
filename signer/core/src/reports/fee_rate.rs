//! Reports that the network asks for a higher fee rate than the policy allows.

use std::fmt;

use super::{
    explain::case::{Explanation, Reason},
    requests::SessionView,
};
use crate::{coordinator::Coordinator, prelude::*};

/// A fee rate of the network that is above the policy's limit. The group pays at the limit, so its transactions may wait.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HighFeeRate {
    /// The estimate of this signer's Kaspa node.
    pub network_sompi_per_gram: u64,
    /// The limit in force. During a timelock it is the lower of the newest and the previous policy's limits.
    pub max_sompi_per_gram: u64,
}

impl<R: Rules> Coordinator<R> {
    /// Both rates, if the Kaspa node is synced and asks for more than `fee.maxSompiPerGram`.
    pub fn high_fee_rate(&self) -> Option<HighFeeRate> {
        let network_sompi_per_gram = self.chain.view.fee_rate.get();
        let max_sompi_per_gram = self.policy.fee.max_sompi_per_gram;
        (self.chain.synced && network_sompi_per_gram > max_sompi_per_gram)
            .then_some(HighFeeRate { network_sompi_per_gram, max_sompi_per_gram })
    }

    /// [`Explanation::of`], with both rates if a high fee rate may prevent or delay the payment's transaction, or
    /// delay the transactions whose change it needs.
    pub fn explanation(&self, event: &SessionView, now: UnixSeconds) -> Explanation {
        let mut explanation = Explanation::of(event, &self.view(), now);
        let awaits_change = explanation.reason == Reason::FundsUnderWay
            && !matches!(event.shortage, Some(Shortage::Young { .. }));
        let needs_fee =
            matches!(explanation.reason, Reason::NoTransaction | Reason::Submitted | Reason::NotSubmitted);
        if let Some(high) = self.high_fee_rate().filter(|_| awaits_change || needs_fee) {
            explanation.text = format!("{} Note that {high}.", explanation.text);
        }
        explanation
    }
}

impl fmt::Display for HighFeeRate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "the network's fee rate is {} sompi per gram and the policy's `fee.maxSompiPerGram` is {}, so transactions may \
             wait until the rate falls or you raise that limit",
            self.network_sompi_per_gram, self.max_sompi_per_gram
        )
    }
}
