//! Reads the reserve's UTXOs, and recognises the transactions that spend them.

use igra_group::Sompi;
use igra_scripts::reserve::Reserve;
use igra_tx::{Coin, Output, Script, kaspa};
use kaspa_addresses::Address;
use kaspa_consensus_core::tx::ScriptPublicKey;

use super::{Node, NodeError, purpose::Purpose, server_state::server_state, wallet};

/// Anybody can add UTXOs to a reserve, so they get only this fraction of the wallet's limit.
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

/// The script of the UTXO that an input spends, if the node shows it, and the input's signature script.
pub(super) type ShownInput<'a> = (Option<&'a ScriptPublicKey>, &'a [u8]);

impl Node {
    /// The UTXOs of both addresses, and the DAA score. It uses a connection of its own, so no payment waits for it.
    pub(crate) async fn reserve_utxos(&self, reserve: &Reserve) -> Result<(Vec<Coin>, u64), NodeError> {
        let line = self.lines(Purpose::Reserve).into_iter().next();
        let line = line.ok_or(NodeError::NotReady("none is configured"))?;
        let health = server_state(&line, reserve.network()).await?;
        if !(health.network_ok && health.utxo_index && health.synced) {
            return Err(NodeError::NotReady("it is not synced, lacks --utxoindex or is on another network"));
        }
        let addresses = [reserve.address(), reserve.cold_address()]
            .map(|text| Address::try_from(text.as_str()).expect("a reserve derives valid addresses"));
        let most = (line.most_utxos() / SHARE_OF_LIMIT).min(MOST_UTXOS);
        Ok((wallet::at_most(&line, &addresses, most).await?.coins, health.virtual_daa))
    }
}

impl ReserveSpend {
    /// None for a transaction that spends from neither address. Its outputs are then not read.
    pub(super) fn of<'a>(
        reserve: &Reserve,
        inputs: impl Iterator<Item = ShownInput<'a>> + Clone,
        outputs: impl Iterator<Item = (&'a ScriptPublicKey, u64)>,
    ) -> Option<Self> {
        if inputs.clone().any(|input| spends(input, reserve.cold_script(), reserve.cold_redeem_script())) {
            return Some(Self::Take);
        }
        if !inputs.clone().any(|input| spends(input, reserve.script(), reserve.redeem_script())) {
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

fn spends((spent, signature_script): ShownInput<'_>, script: &Script, redeem_script: &[u8]) -> bool {
    match spent {
        Some(spent) => spent.version() == script.version && spent.script() == script.bytes,
        None => {
            signature_script.ends_with(redeem_script)
                && kaspa::last_push(signature_script).is_some_and(|pushed| pushed == redeem_script)
        }
    }
}

#[cfg(test)]
mod tests {
    use kaspa_txscript::pay_to_script_hash_signature_script;

    use super::{ReserveSpend::*, *};

    #[test]
    fn a_spend_is_classified_by_its_scripts_whether_or_not_the_node_shows_the_utxo() {
        let reserve = Reserve::parse(include_bytes!("../../../releases/reserve-1.json")).unwrap();
        let other = Script { version: 0, bytes: vec![0x51] };
        let [own, cold, group, other] =
            [reserve.script(), reserve.cold_script(), &reserve.parameters().group, &other]
                .map(kaspa::script_public_key);
        for (spent, redeem_script, outputs, expected) in [
            (&own, reserve.redeem_script(), vec![&own, &group], Some(Refill(Sompi(2)))),
            (&own, reserve.redeem_script(), vec![&cold], Some(Lock)),
            (&own, reserve.redeem_script(), vec![&own, &other], Some(Take)),
            (&own, reserve.redeem_script(), vec![&own, &group, &other], Some(Take)),
            (&cold, reserve.cold_redeem_script(), vec![&cold], Some(Take)),
            (&other, &[1, 2, 3], vec![&own, &group], None),
        ] {
            let revealing = pay_to_script_hash_signature_script(redeem_script.to_vec(), Vec::new()).unwrap();
            for shown in [Some(spent), None] {
                let inputs = std::iter::once((shown, revealing.as_slice()));

                assert_eq!(ReserveSpend::of(&reserve, inputs, outputs.iter().copied().zip(1..)), expected);
            }
        }
    }
}
