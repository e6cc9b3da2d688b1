//! Runs the core as a one-member group, with a fresh key and a simulated chain that accepts everything it signs.
//!
//! The simulated group has the rules of a real one and allows the same payments, but it cannot spend a real UTXO.

use std::collections::VecDeque;

use anyhow::Context;
use igra_core::{
    AcceptedBlock, AcceptedTransaction, BlockId, ChainUpdate, Coordinator, Effect, Explanation, Input,
    Intake, Millis, Now, Policy, Records, Step, StoreWarnings, SubmitOutcome, Timing, UnixSeconds,
    VerifiedEvent, WalletUpdate,
};
use igra_group::{Group, Member, MemberIndex, SignatureScheme, Sompi};
use igra_tx::{Coin, EventKey, FeeRate, Outpoint, Script, SignedTransaction, TransactionId};

use crate::{
    keys::{Secret, SigningKey, TransportKey},
    node::log_note,
};

/// Users filter the log by this target.
const LOG: &str = "igra_signer::cli::debug::rehearsal";

const ALONE: MemberIndex = MemberIndex(0);
/// More inputs than one payment needs. A core that needs more is in an endless loop.
const MAX_TURNS: usize = 1_000;
const MAX_WAITS: usize = 50;

pub(super) struct Simulation {
    group: Group,
    key: SigningKey,
    core: Coordinator,
    now: Now,
    daa_score: u64,
    /// The results of effects, queued as the core's next inputs.
    answers: VecDeque<Input>,
    /// Signed transactions that no block has accepted yet.
    signed: Vec<SignedTransaction>,
}

impl Simulation {
    /// Starts a group with the rules of `like` and UTXOs of these amounts. `records` may use up its spending limits.
    pub(super) fn begin(
        like: &Group,
        policy: Policy,
        records: Records,
        now: UnixSeconds,
        daa_score: u64,
        coins: &[Sompi],
    ) -> anyhow::Result<Self> {
        let network = like.network();
        let secret = Secret::generate(network);
        let key = SigningKey::from_secret(&secret, "a key for one rehearsal")?;
        let transport = TransportKey::from_secret(&secret, "").id();
        let members = vec![Member { name: "rehearsal".to_owned(), key: key.public_key(), transport }];
        let group =
            Group::new(network, SignatureScheme::Schnorr, 1, None, members, like.depths(), like.dust())
                .context("could not create a one-member group for the replay")?;
        // The DAA score must be high enough for the group's UTXOs to be final.
        let daa_score = daa_score.max(group.depths().final_.saturating_mul(2));
        Self::depths(&group)
            .into_iter()
            .try_fold(daa_score, |score, depth| score.checked_add(depth)?.checked_add(1))
            .context("the DAA score or the group's depths are too high for a payment to become final")?;
        let now = Now { monotonic: Millis(0), utc: now };
        let timing = Timing {
            view_timeout: Millis(1_000),
            view_timeout_cap: Millis(1_000),
            rank_delay: Millis(0),
            catch_up: Millis(60_000),
        };
        let (core, step) = Coordinator::restore(
            group.clone(),
            ALONE,
            policy,
            timing,
            records,
            StoreWarnings::default(),
            now,
        );
        let (answers, signed) = (VecDeque::new(), Vec::new());
        let mut rehearsal = Self { group, key, core, now, daa_score, answers, signed };
        rehearsal.perform(step);
        // The core trusts a new database only if the wallet is empty at first.
        rehearsal.handle(Input::Chain(rehearsal.chain(Vec::new())));
        rehearsal.handle(Input::Wallet(rehearsal.wallet(&[])));
        rehearsal.handle(Input::Wallet(rehearsal.wallet(coins)));
        Ok(rehearsal)
    }

    /// Submits the payment request, and grows the chain until its transaction is final.
    pub(super) fn pay(&mut self, event: VerifiedEvent) -> Intake {
        let intake = self.core.intake(&event, self.now);
        self.handle(Input::Event(event));
        self.wait();
        for depth in Self::depths(&self.group) {
            let accepted = std::mem::take(&mut self.signed);
            let block = (!accepted.is_empty()).then(|| self.block(&accepted));
            self.daa_score += depth + 1;
            self.handle(Input::Chain(self.chain(block.into_iter().collect())));
        }
        intake
    }

    /// During a payment, the chain grows beyond each of these depths in turn.
    fn depths(group: &Group) -> [u64; 3] {
        [0, group.depths().settled, group.depths().final_]
    }

    /// Lets time pass until something is signed, because a payment may wait for others to share its transaction.
    fn wait(&mut self) {
        for _ in 0..MAX_WAITS {
            let Some(next) = self.core.next_deadline().filter(|_| self.signed.is_empty()) else { return };
            self.now.monotonic = self.now.monotonic.max(next);
            self.handle(Input::Tick);
        }
    }

    pub(super) fn explain(&self, event: &EventKey) -> Option<Explanation> {
        Some(Explanation::of(&self.core.session(event)?, &self.core.view(), self.now.utc))
    }

    fn handle(&mut self, input: Input) {
        self.answers.push_back(input);
        for _ in 0..MAX_TURNS {
            let Some(input) = self.answers.pop_front() else { return };
            let step = self.core.handle(self.now, input);
            self.perform(step);
        }
    }

    fn perform(&mut self, step: Step) {
        for alarm in step.alarms {
            tracing::error!(target: LOG, %alarm, "an invariant is broken");
        }
        for effect in step.effects {
            match effect {
                Effect::Sign { proposal } => {
                    let signed = igra_tx::sign(&self.group, &proposal, ALONE, |hash| self.key.sign(hash));
                    self.answers.push_back(match signed {
                        Ok(partial) => Input::Signed(partial),
                        Err(error) => {
                            Input::SignFailed { proposal: proposal.id(), reason: error.to_string() }
                        }
                    });
                }
                Effect::Submit { transaction, .. } => {
                    let (id, outcome) = (transaction.id(), SubmitOutcome::InMempool);
                    self.answers.push_back(Input::Submitted { transaction: id, outcome });
                    if self.signed.iter().all(|known| known.id() != id) {
                        self.signed.push(transaction);
                    }
                }
                Effect::Note(note) => log_note(&note),
                // There are no other members, and no signing record was lost.
                Effect::Send { .. } | Effect::Relay { .. } | Effect::Verify { .. } => {}
                Effect::SubmitRaw { .. } | Effect::Draw => {}
            }
        }
    }

    fn chain(&self, added: Vec<AcceptedBlock>) -> ChainUpdate {
        ChainUpdate {
            removed: Vec::new(),
            added,
            cursor: self.tip(),
            cursor_daa: self.daa_score,
            virtual_daa: self.daa_score,
            restarted: false,
            gapless: true,
            since_birthday: true,
        }
    }

    fn tip(&self) -> BlockId {
        let mut name = [0; 32];
        name[..8].copy_from_slice(&self.daa_score.to_be_bytes());
        BlockId::from_bytes(name)
    }

    fn wallet(&self, amounts: &[Sompi]) -> WalletUpdate {
        let coin = |(number, amount): (u32, &Sompi)| Coin {
            outpoint: Outpoint { transaction: TransactionId::from_bytes([1; 32]), index: number },
            amount: *amount,
            script: Script::of_wallet(self.group.wallet()),
            daa_score: self.daa_score.saturating_sub(self.group.depths().final_),
            coinbase: false,
        };
        WalletUpdate {
            virtual_daa: self.daa_score,
            coins: (0..).zip(amounts).map(coin).collect(),
            predecessor: Vec::new(),
            fee_rate: FeeRate::new(igra_tx::MINIMUM_SOMPI_PER_GRAM),
            synced: true,
        }
    }

    fn block(&self, transactions: &[SignedTransaction]) -> AcceptedBlock {
        let home = Script::of_wallet(self.group.wallet());
        let accepted = |signed: &SignedTransaction| {
            let proposal = &signed.proposal;
            let outputs = proposal.outputs.iter().zip(0..).filter(|(output, _)| output.script == home);
            AcceptedTransaction {
                id: signed.id(),
                spends: proposal.outpoints().into_iter().collect(),
                pays: outputs.map(|(output, index)| (index, output.amount)).collect(),
                outputs: proposal.outputs.clone(),
                payload: proposal.chain_payload().to_vec(),
                by_group: true,
                by_predecessor: false,
                signers: vec![ALONE],
                body: Vec::new(),
            }
        };
        let transactions = transactions.iter().map(accepted).collect();
        AcceptedBlock { block: self.tip(), daa_score: self.daa_score, transactions }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::keys::test_keys::group;

    #[test]
    fn a_daa_score_after_which_nothing_can_become_final_is_refused() {
        let daa_score = u64::MAX - group().depths().final_;

        let begun = Simulation::begin(
            &group(),
            Policy::default(),
            Records::default(),
            UnixSeconds(0),
            daa_score,
            &[],
        );

        assert!(begun.is_err_and(|error| error.to_string().contains("too high")));
    }
}
