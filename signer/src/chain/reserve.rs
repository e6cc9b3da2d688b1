//! Reads the reserve's UTXOs, and recognises the transactions that spend them.

use igra_group::Sompi;
use igra_scripts::reserve::Reserve;
use igra_tx::{Coin, Output, Script, kaspa};
use kaspa_addresses::Address;
use kaspa_consensus_core::tx::{ScriptPublicKey, Transaction};

use super::{Node, NodeError, purpose::Purpose, server_state::server_state, wallet};

/// Anybody can add UTXOs to a reserve, so a read of the reserve is limited to this fraction of the wallet's UTXO limit.
const SHARE_OF_LIMIT: usize = 8;
const MOST_UTXOS: usize = 50_000;

/// What an accepted transaction did with UTXOs of the reserve or of its cold address.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ReserveSpend {
    /// The group received this amount, and the reserve the remainder.
    Refill(Sompi),
    Lock,
    /// Anything else, which only the owners can sign.
    Take,
}

impl Node {
    /// The UTXOs of the reserve and its cold address, and the DAA score. Uses its own connection, so no payment waits.
    pub(crate) async fn reserve_utxos(&self, reserve: &Reserve) -> Result<(Vec<Coin>, u64), NodeError> {
        let connection = self.connections(Purpose::Reserve).into_iter().next();
        let connection = connection.ok_or(NodeError::NotReady("none is configured"))?;
        let health = server_state(&connection, reserve.network()).await?;
        if !(health.network_ok && health.utxo_index && health.synced) {
            return Err(NodeError::NotReady("it is not synced, lacks --utxoindex or is on another network"));
        }
        let addresses = [reserve.address(), reserve.cold_address()]
            .map(|text| Address::try_from(text.as_str()).expect("a reserve derives valid addresses"));
        let most = (connection.most_utxos() / SHARE_OF_LIMIT).min(MOST_UTXOS);
        Ok((wallet::at_most(&connection, &addresses, most).await?, health.virtual_daa))
    }
}

impl ReserveSpend {
    /// None if the transaction spends from neither the reserve nor its cold address. `outputs` is then not read.
    pub(super) fn of<'a>(
        reserve: &Reserve,
        spent: impl Iterator<Item = &'a ScriptPublicKey> + Clone,
        outputs: impl Iterator<Item = (&'a ScriptPublicKey, u64)>,
    ) -> Option<Self> {
        if spent.clone().any(|spent| is_same(spent, reserve.cold_script())) {
            return Some(Self::Take);
        }
        if !spent.clone().any(|spent| is_same(spent, reserve.script())) {
            return None;
        }
        let outputs = outputs.map(|(script, sompi)| Output {
            script: kaspa::from_script_public_key(script),
            amount: Sompi(sompi),
        });
        Some(match Vec::from_iter(outputs).as_slice() {
            [all] if all.script == *reserve.cold_script() => Self::Lock,
            [rest, paid] if rest.script == *reserve.script() && paid.script == reserve.parameters().group => {
                Self::Refill(paid.amount)
            }
            _ => Self::Take,
        })
    }
}

/// Whether the first input pushes a redeem script of the reserve, as a stranger's can too.
pub(super) fn may_be_spent(reserve: &Reserve, transaction: &Transaction) -> bool {
    let pushed = transaction.inputs.first().and_then(|input| kaspa::last_push(&input.signature_script));
    pushed.is_some_and(|pushed| pushed == reserve.redeem_script() || pushed == reserve.cold_redeem_script())
}

fn is_same(spent: &ScriptPublicKey, script: &Script) -> bool {
    spent.version() == script.version && spent.script() == script.bytes
}

#[cfg(test)]
mod tests {
    use super::{ReserveSpend::*, *};

    #[test]
    fn a_spend_is_classified_by_its_scripts() {
        let reserve = Reserve::parse(include_bytes!("../../../releases/formats/0.2/reserve-1.json")).unwrap();
        let other = Script { version: 0, bytes: vec![0x51] };
        let [own, cold, group, other] =
            [reserve.script(), reserve.cold_script(), &reserve.parameters().group, &other]
                .map(kaspa::script_public_key);
        for (spent, outputs, expected) in [
            (&own, vec![&own, &group], Some(Refill(Sompi(2)))),
            (&own, vec![&cold], Some(Lock)),
            (&own, vec![&group, &own], Some(Take)),
            (&own, vec![&own, &other], Some(Take)),
            (&own, vec![&own, &group, &other], Some(Take)),
            (&cold, vec![&cold], Some(Take)),
            (&other, vec![&own, &group], None),
        ] {
            let outputs = outputs.iter().copied().zip(1..);

            assert_eq!(ReserveSpend::of(&reserve, std::iter::once(spent), outputs), expected);
        }
    }
}
