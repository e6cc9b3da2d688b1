//! Runs two members of a group of three, with real signatures. The first one proposes.

use std::{
    collections::VecDeque,
    time::{Duration, Instant},
};

use igra_core::{
    Coordinator, Effect, Input, Millis, Now, Policy, Records, Step, StoreWarnings, To, UnixSeconds,
    WalletUpdate,
    messages::{Header, sign_message},
};
use igra_group::MemberIndex;
use igra_tx::{Coin, FeeRate, Proposal};

use crate::{
    core::{PATIENT, moved},
    kit::Keyed,
};

pub struct Pair {
    keyed: Keyed,
    pub coordinators: [Coordinator; 2],
    pub now: Now,
    /// The inputs that wait, each with the member that it is for.
    pub coming: VecDeque<(usize, Input)>,
    /// The transactions that were submitted.
    pub signed: Vec<Proposal>,
}

impl Pair {
    pub fn begin(keyed: Keyed, policy: &Policy, coins: &[Coin]) -> Self {
        let now = Now { monotonic: Millis(1), utc: UnixSeconds(1_000) };
        let mut coming = VecDeque::new();
        let coordinators = [0, 1].map(|member| {
            let (group, me) = (keyed.group.clone(), MemberIndex(member));
            let (records, warnings) = (Records::default(), StoreWarnings::default());
            let (coordinator, _) =
                Coordinator::restore(group, me, policy.clone(), PATIENT, records, warnings, now);
            let member = usize::from(member);
            coming.push_back((member, Input::Chain(moved(0))));
            // The wallet is empty at first. With coins, the empty store would count as one that forgot something.
            coming.push_back((member, wallet(&[])));
            coming.push_back((member, wallet(coins)));
            coming.push_back((member, Input::PeerUp(MemberIndex(1 - me.0))));
            coordinator
        });
        let mut pair = Self { keyed, coordinators, now, coming, signed: Vec::new() };
        pair.settle(|_, _, _| {});
        pair
    }

    /// Delivers inputs and messages until there are none left. `took` hears of each step: its member and its duration.
    pub fn settle(&mut self, mut took: impl FnMut(usize, &Step, Duration)) {
        while let Some((member, input)) = self.coming.pop_front() {
            let start = Instant::now();
            let step = self.coordinators[member].handle(self.now, input);
            took(member, &step, start.elapsed());
            assert_eq!(step.alarms, []);
            self.perform(member, step);
        }
    }

    fn perform(&mut self, member: usize, step: Step) {
        let me = MemberIndex(member as u8);
        for effect in step.effects {
            match effect {
                Effect::Sign { proposal } => {
                    self.coming.push_back((member, Input::Signed(self.keyed.sign(&proposal, me.0))));
                }
                Effect::Send { to, kind, epoch, sequence, body } if to != To::Member(MemberIndex(2)) => {
                    let (network, group) = (self.keyed.group.network(), self.keyed.group.id());
                    let header = Header { network, group, member: me, epoch, sequence, kind };
                    let envelope = sign_message(&header, &body, |bytes| self.keyed.sign_message(me, bytes));
                    let envelope = envelope.expect("a body from the core fits into a message");
                    self.coming.push_back((1 - member, Input::Received(envelope)));
                }
                Effect::Submit { transaction, .. } => self.signed.push(transaction.proposal),
                Effect::Send { .. }
                | Effect::Relay { .. }
                | Effect::Verify { .. }
                | Effect::SubmitRaw { .. }
                | Effect::Draw
                | Effect::Note(_) => {}
            }
        }
    }
}

/// A synced node shows these coins.
pub fn wallet(coins: &[Coin]) -> Input {
    let (virtual_daa, fee_rate, coins) = (10_000_000, FeeRate::new(100), coins.to_vec());
    Input::Wallet(WalletUpdate { virtual_daa, coins, predecessor: Vec::new(), fee_rate, synced: true })
}
