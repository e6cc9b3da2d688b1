//! Builds each message's proof and delivers it to every member, repeatedly until its payment is settled. A repeated
//! message is paid once, and the response has the payment's state. So a group that has lost a message gets it again.

use std::{
    collections::BTreeMap,
    mem,
    time::{Duration, Instant},
};

use anyhow::{Result, ensure};
use futures::future::join_all;
use igra_api::{
    Refusal,
    rpc::{self, ByMessage, ByMessageId, RoundedDelivery, Validators},
};
use igra_config::HexBytes;
use igra_events::{
    Bytes,
    hyperlane::{Leaf, Message, Numbered, SignedCheckpoint},
};

use super::{
    by_hand::ByHand,
    checkpoints::Location,
    members::{Ask, MemberClients},
    monitoring::RelayerMonitor,
    outcome::{DeliveryOutcome, update_remarks, without_payment},
    state::{End, PendingMessage, RelayerState, Remark, Waits},
    takeover,
};
use crate::{
    members::{
        replies::{Reply, count_ok},
        trust::Trust,
    },
    terminal::{Progress, in_words},
};

/// The most delivery attempts between two checks of the origin chain and of the validators' reorganisation flags.
pub const ATTEMPTS_PER_ROUND: usize = 20;
/// The bounds of a message's retry interval, which is a quarter of the time since its first attempt.
const RETRY_INTERVAL_BOUNDS: (Duration, Duration) = (Duration::from_secs(1), Duration::from_secs(300));

type MessageId = HexBytes<32>;

pub struct Deliveries {
    pub dismissed: Vec<MessageId>,
    tries: BTreeMap<MessageId, RetryState>,
}

pub struct DeliveryRound<'a> {
    pub members: &'a mut MemberClients,
    pub trust: Trust,
    /// A message of the group that the relayer has not found. While it is set, the relayer only queries payment states.
    pub unfound: Option<Numbered>,
    pub locations: &'a [&'a Location],
    pub by_hand: &'a ByHand,
    /// Whether the token has confirmed the policy's `decimals`. With too many, a real amount would look like zero.
    pub has_checked_decimals: bool,
}

/// The retry state of one message. It is not saved.
struct RetryState {
    first: Instant,
    next: Instant,
    /// The checkpoints of the last delivery that the members accepted, for reuse in the next attempt.
    signed: Vec<SignedCheckpoint>,
    has_warned: bool,
}

/// The proofs of one message, one per member. Each member names the validators that it requires, so a change of
/// validators needs no change to the relayer, and a member that names wrong validators spoils only its own proof.
struct Proofs {
    id: MessageId,
    signed: Vec<SignedCheckpoint>,
    by_member: BTreeMap<usize, Bytes>,
    /// The outcome at each member for which no proof could be built.
    member_outcomes: Vec<Reply<DeliveryOutcome>>,
}

impl Deliveries {
    pub fn new(dismissed: Vec<MessageId>) -> Self {
        Self { dismissed, tries: BTreeMap::new() }
    }

    /// Attempts the due messages, and returns their number. Fails if a message gets no outcome from any member.
    pub async fn deliver_due(
        &mut self,
        mut round: DeliveryRound<'_>,
        state: &mut RelayerState,
        monitor: &RelayerMonitor,
    ) -> Result<usize> {
        let due = self.take_due(&round, state);
        let outcomes = self.try_once(&due, &mut round, state).await;
        let is_complete = outcomes.len() == due.len();
        for (id, outcome) in outcomes {
            self.note(id, outcome, state, monitor);
        }
        for id in state.excess() {
            self.end(id, End::Dropped, state, monitor);
        }
        ensure!(
            is_complete,
            "no member accepts messages: {}",
            round.members.failures_and_refusals().unwrap_or_default()
        );
        Ok(due.len())
    }

    /// Chooses the messages of this round, and schedules their next attempt.
    fn take_due(&mut self, round: &DeliveryRound<'_>, state: &RelayerState) -> Vec<MessageId> {
        let now = Instant::now();
        let is_released = |it: &PendingMessage| match it.waits {
            Some(Waits::Origin) => round.unfound.is_none(),
            Some(Waits::Confirmation) => round.hold(it, state).is_none(),
            _ => false,
        };
        let next_try = |id, it: &PendingMessage| {
            self.tries.get(&id).filter(|_| !is_released(it)).map(|tries| tries.next)
        };
        // Anybody can send unpayable messages, so they come last.
        let rank = |(id, it): (&MessageId, &PendingMessage)| {
            (it.waits == Some(Waits::Unpayable), next_try(*id, it), it.leaf, *id)
        };
        let mut due = Vec::from_iter(state.messages.iter().map(rank));
        due.retain(|(_, next, _, _)| *next <= Some(now));
        due.sort_unstable();
        due.truncate(ATTEMPTS_PER_ROUND);
        for (.., id) in &due {
            let new = RetryState { first: now, next: now, signed: Vec::new(), has_warned: false };
            let tries = self.tries.entry(*id).or_insert(new);
            tries.next =
                now + ((now - tries.first) / 4).clamp(RETRY_INTERVAL_BOUNDS.0, RETRY_INTERVAL_BOUNDS.1);
        }
        due.into_iter().map(|(.., id)| id).collect()
    }

    async fn try_once(
        &mut self,
        due: &[MessageId],
        round: &mut DeliveryRound<'_>,
        state: &mut RelayerState,
    ) -> Vec<(MessageId, DeliveryOutcome)> {
        let by_id = |_: usize| Vec::from_iter(due.iter().map(|id| (*id, ByMessageId::new(*id))));
        let known = round.members.ask(&rpc::DELIVERED, by_id).await;
        for id in due {
            if count_ok(known.of(id), |it| it.delivered) >= round.trust.witnesses()
                && let Some(nonce) = state.messages[id].nonce()
            {
                takeover::release_from(state, nonce);
            }
        }
        let bytes = |id: &MessageId| state.messages[id].message.clone();
        let by_message = |_: usize| Vec::from_iter(due.iter().map(|id| (*id, ByMessage::new(bytes(id)))));
        let sources = round.members.ask(&rpc::VALIDATORS, by_message).await;

        let mut tree_hook = HexBytes([0; 32]);
        tree_hook.0[12..].copy_from_slice(&state.route.tree_hook.0);
        let (mut outcomes, mut proving) = (Vec::new(), Vec::new());
        for &id in due {
            let pending = &state.messages[&id];
            let (Some(index), Ok(message)) = (pending.leaf, Message::parse(&pending.message.0)) else {
                let why = "the message is not in the Merkle tree of --tree-hook";
                outcomes.push((id, DeliveryOutcome::Hopeless(why.to_owned())));
                continue;
            };
            let outcome =
                DeliveryOutcome::without_delivery(known.of(&id), sources.of(&id), message.nonce, round.trust)
                    .or_else(|| without_payment(state.transfer(pending)?, round.has_checked_decimals))
                    .or_else(|| stays_refused(pending))
                    .or_else(|| round.unfound.map(|unfound| behind(unfound, pending)))
                    .or_else(|| round.hold(pending, state));
            match outcome {
                Some(outcome) => outcomes.push((id, outcome)),
                None => {
                    let leaf = Leaf { origin: message.origin, tree_hook, index, id };
                    let signed = mem::take(&mut self.tries_of(id).signed);
                    proving.push(Proofs::make(leaf, signed, sources.of(&id), round.locations));
                }
            }
        }
        let proofs = join_all(proving).await;

        let deliveries = |place: usize| {
            Vec::from_iter(proofs.iter().filter_map(|it| {
                let metadata = it.by_member.get(&place)?.clone();
                let is_rounded = state.transfer(&state.messages[&it.id]).is_some_and(|it| it.is_rounded);
                Some((it.id, RoundedDelivery::new(bytes(&it.id), metadata, is_rounded)))
            }))
        };
        let receipts = round.members.ask(&rpc::DELIVER_ROUNDED, deliveries).await;
        for Proofs { id, signed, mut member_outcomes, .. } in proofs {
            member_outcomes.extend(receipts.of(&id).iter().map(|reply| {
                reply.with(match &reply.value {
                    Ok(receipt) => DeliveryOutcome::of_state(receipt.state),
                    Err(refused) => DeliveryOutcome::of_refusal(refused),
                })
            }));
            let outcome = DeliveryOutcome::agreed(&member_outcomes, round.trust);
            if matches!(outcome, Some(DeliveryOutcome::Waits(Waits::Payment, _))) {
                self.tries_of(id).signed = signed;
            }
            outcomes.extend(outcome.map(|outcome| (id, outcome)));
        }
        for id in due {
            let pending = state.messages.get_mut(id).expect("only messages of the state are tried");
            update_remarks(&mut pending.remarks, known.of(id), receipts.of(id), round.trust);
        }
        state.validators.extend(due.iter().filter_map(|id| round.trust.validators(sources.of(id))).flatten());
        outcomes.into_iter().map(|(id, it)| (id, it.unless_cancelled(known.of(&id), round.trust))).collect()
    }

    fn note(
        &mut self,
        id: MessageId,
        outcome: DeliveryOutcome,
        state: &mut RelayerState,
        monitor: &RelayerMonitor,
    ) {
        let (waits, why) = match (outcome, self.dismissed.contains(&id)) {
            (DeliveryOutcome::Finished(result), _) => return self.end(id, result, state, monitor),
            (DeliveryOutcome::Hopeless(_), true) => return self.end(id, End::Dismissed, state, monitor),
            (DeliveryOutcome::Hopeless(why), false) => (Waits::Unpayable, why),
            (DeliveryOutcome::Waits(waits, why), true) => {
                let cure = format!(
                    ". The message is not dismissed, because it can still be paid: first run igra cancel --key \
                     {id} --reason TEXT"
                );
                (
                    waits,
                    if state.messages.get(&id).is_some_and(|it| it.why == why) { why } else { why + &cure },
                )
            }
            (DeliveryOutcome::Waits(waits, why), false) => (waits, why),
        };
        let pending = state.messages.get_mut(&id).expect("only messages of the state are tried");
        // Validators delete old checkpoints. That must not turn a rejected message into a late one, which alerts.
        if (pending.waits, waits) == (Some(Waits::Unpayable), Waits::Validators) {
            pending.why = format!("the group has rejected it, and now {why}");
            return;
        }
        if waits == Waits::Unpayable
            && pending.waits != Some(waits)
            && !mem::replace(&mut self.tries_of(id).has_warned, true)
        {
            Progress::new().warn(format!("message {id} cannot be paid: {why}"));
        }
        (pending.waits, pending.why) = (Some(waits), why);
    }

    fn end(&mut self, id: MessageId, result: End, state: &mut RelayerState, monitor: &RelayerMonitor) {
        Progress::new().done(format!("message {id}: {result}"));
        monitor.count(result);
        state.end(id, result);
        self.tries.remove(&id);
    }

    fn tries_of(&mut self, id: MessageId) -> &mut RetryState {
        self.tries.get_mut(&id).expect("a message gets its entry when it is chosen")
    }
}

impl DeliveryRound<'_> {
    /// The outcome of a message that waits for a person.
    fn hold(&self, pending: &PendingMessage, state: &RelayerState) -> Option<DeliveryOutcome> {
        let Message { id, nonce, .. } = Message::parse(&pending.message.0).ok()?;
        if takeover::holds(state, nonce) {
            let why = format!("another wallet may have paid the nonce {nonce}");
            return Some(DeliveryOutcome::Waits(Waits::Confirmation, why));
        }
        self.by_hand.holds(pending, state).then(|| self.by_hand.outcome(id))
    }
}

impl Proofs {
    /// Builds a proof for each member's validators. It fetches the checkpoints only if `signed` is empty.
    async fn make(
        leaf: Leaf,
        mut signed: Vec<SignedCheckpoint>,
        sources: &[Reply<Result<Validators, Refusal>>],
        locations: &[&Location],
    ) -> Self {
        let mut lacking = String::new();
        if signed.is_empty() {
            let files = join_all(locations.iter().map(|location| location.checkpoint(leaf.index))).await;
            for (place, file) in locations.iter().zip(files) {
                match file {
                    Ok(Some(checkpoint)) => signed.push(checkpoint),
                    Ok(None) => lacking += &format!("; the checkpoint was not found at {place}"),
                    Err(error) => lacking += &format!("; {}", in_words(&error)),
                }
            }
        }
        let (mut by_member, mut member_outcomes) = (BTreeMap::new(), Vec::new());
        for source in sources {
            let proof = source.value.as_ref().map_err(DeliveryOutcome::of_refusal).and_then(|it| {
                leaf.prove(&signed, &it.validators, it.threshold).map_err(|count| {
                    let why = format!(
                        "checkpoint {} has {count} of the {} required validator signatures{lacking}",
                        leaf.index, it.threshold
                    );
                    DeliveryOutcome::Waits(Waits::Validators, why)
                })
            });
            match proof {
                Ok(proof) => {
                    by_member.insert(source.place, proof);
                }
                Err(opinion) => member_outcomes.push(source.with(opinion)),
            }
        }
        Self { id: leaf.id, signed, by_member, member_outcomes }
    }
}

/// The members forget a script address that leaves their policy, and would then pay its hash as a key.
fn stays_refused(pending: &PendingMessage) -> Option<DeliveryOutcome> {
    let is_invalid = pending.remarks.contains(&Remark::InvalidRecipient);
    is_invalid.then(|| DeliveryOutcome::Waits(Waits::Unpayable, pending.why.clone()))
}

/// The outcome while the group has an unfound message. A state that the group has reported stays, so no alert flaps.
fn behind(Numbered { nonce, id }: Numbered, pending: &PendingMessage) -> DeliveryOutcome {
    if let Some(waits @ (Waits::Unpayable | Waits::Payment | Waits::Finality)) = pending.waits {
        return DeliveryOutcome::Waits(waits, pending.why.clone());
    }
    let why = format!(
        "the group may have accepted the message {id} with the nonce {nonce}, which this relayer has not found \
         on the origin chain"
    );
    DeliveryOutcome::Waits(Waits::Origin, why)
}
