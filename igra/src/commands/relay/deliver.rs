//! Proves each message and hands it to a member, again and again until it is final. A repeated message is paid once, and
//! its answer says how far it is. So a group that has lost a message gets it again.

use std::{
    collections::BTreeMap,
    time::{Duration, Instant},
};

use anyhow::{Context, Result};
use futures::future::join_all;
use igra_api::{
    DenialCode, ErrorCode, Open, Refusal, VerifyCode,
    rpc::{self, ByMessage, ByMessageId, Delivered, Validators},
};
use igra_config::{HexBytes, text::visible};
use igra_core::SessionState;
use igra_events::{
    Bytes,
    hyperlane::{Delivery, Leaf, Message, Numbered},
};
use serde::{Serialize, de::DeserializeOwned};

use super::{
    admin::Admin,
    checkpoints::Location,
    state::{Pending, State, Waits},
};
use crate::{
    connect::Signer,
    terminal::{Progress, in_words},
};

/// The most messages between two looks at the origin and at the validators' flags.
pub const AT_ONCE: usize = 20;
/// A message is tried again after a quarter of the time since its first try, within these bounds.
const AGAIN: (Duration, Duration) = (Duration::from_secs(1), Duration::from_secs(300));
/// A bridge may have many messages from before the group's time, and `firstNonce` is never lowered.
const TOO_OLD: Outcome = Outcome::Over("nonce_too_low");

pub struct Courier {
    pub signers: Vec<Signer>,
    pub dismissed: Vec<HexBytes<32>>,
    tries: BTreeMap<HexBytes<32>, Tries>,
}

/// What this process has found out about a message.
struct Tries {
    first: Instant,
    next: Instant,
    /// The last proof that a member took.
    proof: Option<Bytes>,
}

enum Outcome {
    Waits(Waits, String),
    /// No relay gets it paid, whatever limits the policy gets. Only such a message may be dismissed.
    Hopeless(String),
    /// The relay has nothing more to do for it. The word is a label of a metric.
    Over(&'static str),
}

impl Courier {
    pub fn new(signers: Vec<Signer>, dismissed: Vec<HexBytes<32>>) -> Self {
        Self { signers, dismissed, tries: BTreeMap::new() }
    }

    /// Tries the messages that are due, and returns their number. Fails if no member answers. While the group has an
    /// `unfound` message, it gets no delivery, and is only asked what has become of each.
    pub async fn deliver_due(
        &mut self,
        state: &mut State,
        unfound: Option<Numbered>,
        locations: &[&Location],
        admin: &Admin,
    ) -> Result<usize> {
        let now = Instant::now();
        let is_released = |it: &Pending| unfound.is_none() && it.waits == Some(Waits::Origin);
        let next_try = |id, it| self.tries.get(id).filter(|_| !is_released(it)).map(|tries| tries.next);
        let mut due = Vec::from_iter(state.messages.iter().map(|(id, it)| (next_try(id, it), it.leaf, *id)));
        due.retain(|(next, _, _)| *next <= Some(now));
        due.sort_unstable();
        due.truncate(AT_ONCE);
        let mut hook = [0; 32];
        hook[12..].copy_from_slice(&state.route.tree_hook.0);
        for (_, _, id) in &due {
            let pending = state.messages.get_mut(id).expect("it was just found");
            let outcome = self.try_once(*id, pending, HexBytes(hook), unfound, locations).await?;
            let (waits, why) = match (outcome, self.dismissed.contains(id)) {
                (Outcome::Over(result), _) => {
                    self.end(*id, result, state, admin);
                    continue;
                }
                (Outcome::Hopeless(_), true) => {
                    self.end(*id, "dismissed", state, admin);
                    continue;
                }
                (Outcome::Hopeless(why), false) => (Waits::Unpayable, why),
                (Outcome::Waits(waits, why), true) => {
                    let cure = format!("igra cancel --key {id} --reason TEXT");
                    (
                        waits,
                        format!(
                            "{why}. The message is not dismissed, because it can still be paid: first \
                             run {cure}"
                        ),
                    )
                }
                (Outcome::Waits(waits, why), false) => (waits, why),
            };
            if waits == Waits::Unpayable && pending.waits != Some(waits) {
                Progress::new().warn(format!("message {id} cannot be paid: {why}"));
            }
            (pending.waits, pending.why) = (Some(waits), why);
        }
        Ok(due.len())
    }

    fn end(&mut self, id: HexBytes<32>, result: &str, state: &mut State, admin: &Admin) {
        Progress::new().done(format!("message {id}: {result}"));
        admin.count(result);
        state.messages.remove(&id);
        self.tries.remove(&id);
    }

    async fn try_once(
        &mut self,
        id: HexBytes<32>,
        pending: &Pending,
        tree_hook: HexBytes<32>,
        unfound: Option<Numbered>,
        locations: &[&Location],
    ) -> Result<Outcome> {
        let now = Instant::now();
        let tries = self.tries.entry(id).or_insert(Tries { first: now, next: now, proof: None });
        tries.next = now + ((now - tries.first) / 4).clamp(AGAIN.0, AGAIN.1);
        let known = tries.proof.take();
        let Some(index) = pending.leaf else {
            return Ok(Outcome::Hopeless("the message is not in the Merkle tree of --tree-hook".to_owned()));
        };
        let message = Message::parse(&pending.message.0)?;
        if let Some(unfound) = unfound {
            return Ok(match self.end_at_group(id).await? {
                Some(outcome) => outcome,
                None if self.is_too_old(&pending.message, message.nonce).await => TOO_OLD,
                None => behind(unfound, pending),
            });
        }
        let leaf = Leaf { origin: message.origin, tree_hook, index, id };
        let proof = match known {
            Some(proof) => proof,
            None => match self.prove(&pending.message, leaf, locations).await? {
                Ok(proof) => proof,
                // Validators change, and delete old files.
                Err(outcome) => return Ok(self.end_at_group(id).await?.unwrap_or(outcome)),
            },
        };
        let delivery = Delivery { message: pending.message.clone(), metadata: proof.clone() };
        let state = match self.call(&rpc::DELIVER, delivery).await? {
            Ok(receipt) => receipt.state,
            Err(refused)
                if refused.is(VerifyCode::NonceTooLow)
                    && self.is_too_old(&pending.message, message.nonce).await =>
            {
                return Ok(TOO_OLD);
            }
            Err(refused) => return Ok(refusal(&refused)),
        };
        // A member may take messages although it does not reach the others.
        if pending.waits == Some(Waits::Payment) {
            self.signers.rotate_left(1);
        }
        self.tries.entry(id).and_modify(|tries| tries.proof = Some(proof));
        let why = format!("its state in the group is {}", Open::Known(state));
        Ok(match state {
            SessionState::Paid => Outcome::Over("paid"),
            SessionState::Void => Outcome::Over("cancelled"),
            SessionState::Denied | SessionState::Expired => Outcome::Waits(Waits::Unpayable, why),
            SessionState::Settled => Outcome::Waits(Waits::Finality, why),
            _ => Outcome::Waits(Waits::Payment, why),
        })
    }

    /// What the group knows of a message without a proof.
    async fn end_at_group(&mut self, id: HexBytes<32>) -> Result<Option<Outcome>> {
        let Delivered { delivered, is_final, cancelled, .. } =
            self.call(&rpc::DELIVERED, ByMessageId::new(id)).await??;
        let cancelled = cancelled.then(|| Outcome::Hopeless("the message is cancelled".to_owned()));
        let settled = delivered
            .then(|| Outcome::Waits(Waits::Finality, "its state in the group is settled".to_owned()));
        Ok(is_final.then_some(Outcome::Over("paid")).or(settled).or(cancelled))
    }

    /// All members that are present must say so, because one may have a mistake in its policy. The absent ones are too
    /// few to pay the message.
    async fn is_too_old(&mut self, message: &Bytes, nonce: u32) -> bool {
        let params = [ByMessage::new(message.clone())];
        let asked =
            join_all(self.signers.iter_mut().map(|signer| signer.batch(&rpc::VALIDATORS, &params))).await;
        asked.iter().all(|answer| matches!(answer.as_deref(), Ok([Ok(source)]) if nonce < source.first_nonce))
    }

    /// The group says whose signatures count, so that a change of its validators needs no change here.
    async fn prove(
        &mut self,
        message: &Bytes,
        leaf: Leaf,
        locations: &[&Location],
    ) -> Result<Result<Bytes, Outcome>> {
        let asked = self.call(&rpc::VALIDATORS, ByMessage::new(message.clone())).await?;
        let Validators { validators, threshold, .. } = match asked {
            Ok(known) => known,
            Err(refused) => return Ok(Err(refusal(&refused))),
        };
        let files = join_all(locations.iter().map(|location| location.checkpoint(leaf.index))).await;
        let lacking =
            String::from_iter(locations.iter().zip(&files).filter_map(|(place, file)| match file {
                Ok(Some(_)) => None,
                Ok(None) => Some(format!("; the checkpoint was not found at {place}")),
                Err(error) => Some(format!("; {}", in_words(error))),
            }));
        let signed = Vec::from_iter(files.into_iter().flatten().flatten());
        Ok(leaf.prove(&signed, &validators, threshold).map_err(|count| {
            let why = format!(
                "checkpoint {} has {count} of the {threshold} required validator signatures",
                leaf.index
            );
            Outcome::Waits(Waits::Validators, why + &lacking)
        }))
    }

    /// Asks one member after the other until one takes it. A refusal counts only then, because members may differ in their
    /// policies.
    async fn call<P: Serialize, T: DeserializeOwned>(
        &mut self,
        method: &rpc::Method<P, T>,
        params: P,
    ) -> Result<Result<T, Refusal>> {
        let (mut refusal, mut failure) = (None, None);
        for _ in 0..self.signers.len() {
            match self.signers[0]
                .batch(method, std::slice::from_ref(&params))
                .await
                .map(|mut answers| answers.remove(0))
            {
                Ok(Ok(answer)) => return Ok(Ok(answer)),
                Ok(Err(refused)) if refused.is_about_request() => refusal = Some(refused),
                Ok(Err(refused)) => failure = Some(refused.into()),
                Err(error) => failure = Some(error),
            }
            self.signers.rotate_left(1);
        }
        if let Some(refused) = refusal {
            return Ok(Err(refused));
        }
        Err(failure.context("no member is available")?.context("no member accepts messages"))
    }
}

/// What the group has said stays on the list, so that its alert does not come and go.
fn behind(Numbered { nonce, id }: Numbered, pending: &Pending) -> Outcome {
    if let Some(waits @ (Waits::Unpayable | Waits::Payment | Waits::Finality)) = pending.waits {
        return Outcome::Waits(waits, pending.why.clone());
    }
    let why = format!(
        "the group has accepted the message {id} with the nonce {nonce}, which this relayer has not found on \
         the origin chain"
    );
    Outcome::Waits(Waits::Origin, why)
}

fn refusal(refused: &Refusal) -> Outcome {
    let why = visible(&refused.to_string()).to_string();
    let is_malformed = [VerifyCode::UndecodableBody, VerifyCode::InvalidRecipient, VerifyCode::AmountZero]
        .into_iter()
        .any(|code| refused.is(code));
    if refused.is(ErrorCode::PaymentUnknown) {
        Outcome::Over("paid")
    } else if refused.is(VerifyCode::TooFewSignatures) {
        Outcome::Waits(Waits::Validators, why)
    } else if is_malformed || refused.is(DenialCode::Cancelled) {
        Outcome::Hopeless(why)
    } else {
        Outcome::Waits(Waits::Unpayable, why)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_refusal_that_a_policy_can_lift_neither_ends_a_message_nor_lets_it_be_dismissed() {
        let of = |code| refusal(&serde_json::from_value(json!({"code": code, "message": ""})).unwrap());

        assert!(matches!(of("payment_unknown"), Outcome::Over("paid")));
        assert!(matches!(of("cancelled"), Outcome::Hopeless(_)));
        for code in ["amount_above_max", "nonce_too_low"] {
            assert!(matches!(of(code), Outcome::Waits(Waits::Unpayable, _)));
        }
    }
}
