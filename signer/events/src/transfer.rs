//! Decodes the bodies of bridge messages. Each decoder finds the recipient and the amount, or refuses the body.

use std::collections::BTreeMap;

use igra_config::{HexBytes, PolicyFile, reserve};
use igra_group::{Group, Network, Sompi};
use igra_tx::{EventKey, PayloadHash, Payment, Script};
use secp256k1::XOnlyPublicKey;

use crate::{VerifyCode, VerifyError, bytes::ByteReader, evm::keccak, request::script_of};

const KAS_DECIMALS: u8 = 8;
const EXIT_FORMAT: u8 = 0x11;
/// An EVM address in a field of 32 bytes has this padding, on the left or on the right.
const EVM_PADDING: [u8; 12] = [0; 12];

/// The payment that a body asks for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Transfer {
    /// The script that pays the key or the address in the body, or why nobody could spend such a payment.
    pub recipient: Result<Script, VerifyError>,
    /// Converted from the token's decimals, and rounded down. The decoders do not refuse zero.
    pub amount: Sompi,
    /// Whether the body's amount has a fraction of a sompi.
    pub is_rounded: bool,
}

/// The script addresses that a group knows, by their hashes. A token message has 32 bytes and no address type, and half
/// of all hashes are also valid keys, which nobody has.
#[derive(Clone, Debug)]
pub(crate) struct ScriptAddresses(BTreeMap<[u8; 32], String>);

impl Transfer {
    /// The payload hash leaves the signatures out, so all proofs of one message give the same payment.
    pub(crate) fn payment(self, event: EventKey) -> Result<Payment, VerifyError> {
        let (recipient, amount) = (self.recipient?, self.amount);
        Ok(Payment { event, payload: PayloadHash::derive(&recipient, amount, &[]), recipient, amount })
    }
}

impl ScriptAddresses {
    pub(crate) fn new(group: &Group, policy: &PolicyFile) -> Self {
        let (network, own) = (group.network(), group.wallet().address().to_string());
        let (destinations, reserve) = (&policy.destinations, policy.restrictions.reserve.as_ref());
        let listed = destinations.allow.iter().chain(&destinations.deny).chain(destinations.names.values());
        let addresses = (listed.chain(&policy.successor).cloned())
            .chain(group.predecessor().map(|it| it.wallet.address().to_string()))
            .chain(reserve.into_iter().flat_map(|rule| reserve::addresses(rule, network, &own)))
            .chain([own.clone()]);
        let with_hash =
            |address: String| Some((Script::of_address(network, &address).ok()?.hash()?, address));
        Self(addresses.filter_map(with_hash).collect())
    }

    pub(crate) fn check(&self, payment: Payment) -> Result<Payment, VerifyError> {
        let Some(address) = payment.recipient.key().and_then(|key| self.0.get(&key)) else {
            return Ok(payment);
        };
        let why =
            format!("the recipient is the script address {address} in the form of a key, which nobody has");
        Err(VerifyError::new(VerifyCode::InvalidRecipient, why))
    }
}

/// Hyperlane's token message: a Schnorr key, an amount of 32 bytes, and metadata that is not read.
pub fn warp(body: &[u8], decimals: u8) -> Result<Transfer, VerifyError> {
    let mut body = ByteReader { rest: body };
    let (Some(key), Some(0), Some(units)) =
        (body.array(), body.array().map(u128::from_be_bytes), body.array())
    else {
        return Err(undecodable(
            "a warp body must have a 32-byte key, followed by a 32-byte amount below 2^128",
        ));
    };
    of_token(key, u128::from_be_bytes(units), decimals)
}

/// LayerZero's token message: a Schnorr key, and an amount of 8 bytes.
pub fn oft(body: &[u8], decimals: u8) -> Result<Transfer, VerifyError> {
    let mut body = ByteReader { rest: body };
    let (Some(key), Some(units), []) = (body.array(), body.u64(), body.rest) else {
        return Err(undecodable("a token message must have 40 bytes: Kaspa cannot make a composed call"));
    };
    of_token(key, units.into(), decimals)
}

/// Sompi in 8 bytes, little-endian, and an address as text. The message's recipient field is a hash of that address.
pub fn igra_v1(body: &[u8], recipient_field: &[u8; 32], network: Network) -> Result<Transfer, VerifyError> {
    let (sompi, address) = body
        .split_first_chunk()
        .ok_or_else(|| undecodable("an igra-v1 body must begin with an 8-byte amount"))?;
    if keccak(&[b"igra:v1:", address]) != *recipient_field {
        return Err(undecodable("the message's recipient is not the hash of the address in its body"));
    }
    Ok(to_address(address, Sompi(u64::from_le_bytes(*sompi)), network))
}

/// The format byte, a request id, sompi, the account that burned them on the L2, and an address as text with its length.
pub fn igra_exit(body: &[u8], network: Network) -> Result<Transfer, VerifyError> {
    let fields = || {
        let mut body = ByteReader { rest: body.strip_prefix(&[EXIT_FORMAT])? };
        let (_request, sompi, _burner, [length]) =
            (body.u32()?, body.u64()?, body.array::<20>()?, body.array()?);
        (body.rest.len() == usize::from(length)).then_some((Sompi(sompi), body.rest))
    };
    let (amount, address) = fields().ok_or_else(|| undecodable("not the body of an exit in format 0x11"))?;
    Ok(to_address(address, amount, network))
}

/// The script that a token message with these 32 bytes pays.
pub fn to_key(key: [u8; 32]) -> Result<Script, VerifyError> {
    let invalid = |why| {
        VerifyError::new(VerifyCode::InvalidRecipient, format!("the recipient {} is {why}", HexBytes(key)))
    };
    // Half of all EVM addresses are points of the curve too, but nobody could spend a UTXO that pays such a key.
    if key.starts_with(&EVM_PADDING) || key.ends_with(&EVM_PADDING) {
        return Err(invalid("an EVM address, not the key of a Kaspa address"));
    }
    XOnlyPublicKey::from_slice(&key).map(Script::of_key).map_err(|_| invalid("not a Schnorr key"))
}

/// Rounds down, as the receiving side of Hyperlane's own token does.
fn of_token(key: [u8; 32], units: u128, decimals: u8) -> Result<Transfer, VerifyError> {
    let factor = 10u128.checked_pow(decimals.abs_diff(KAS_DECIMALS).into());
    let scaled = factor.and_then(|factor| match decimals > KAS_DECIMALS {
        true => Some((units / factor, !units.is_multiple_of(factor))),
        false => Some((units.checked_mul(factor)?, false)),
    });
    let (sompi, is_rounded) = scaled
        .and_then(|(sompi, is_rounded)| Some((u64::try_from(sompi).ok()?, is_rounded)))
        .ok_or_else(|| undecodable(format!("the amount {units} with {decimals} decimals is too large")))?;
    Ok(Transfer { recipient: to_key(key), amount: Sompi(sompi), is_rounded })
}

fn to_address(text: &[u8], amount: Sompi, network: Network) -> Transfer {
    let text = str::from_utf8(text).map_err(|_| undecodable("the address is not valid UTF-8"));
    Transfer { recipient: text.and_then(|text| script_of(network, text)), amount, is_rounded: false }
}

pub(crate) fn undecodable(why: impl Into<String>) -> VerifyError {
    VerifyError::new(VerifyCode::UndecodableBody, why)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_kit::code;

    fn key() -> [u8; 32] {
        igra_keys::test_keys::schnorr_key(3).public_key().x_only()
    }

    fn warp_of(key: [u8; 32], units: u128, decimals: u8) -> Result<(u64, bool), VerifyCode> {
        let transfer = code(warp(&[&key[..], &[0; 16], &units.to_be_bytes()].concat(), decimals))?;
        code(transfer.recipient).map(|_| (transfer.amount.0, transfer.is_rounded))
    }

    #[test]
    fn amounts_are_scaled_to_sompi_and_rounded_down() {
        for (units, decimals, sompi) in [
            (15 * 10u128.pow(17), 18, (150_000_000, false)),
            (1_500_000, 6, (150_000_000, false)),
            (12_345_678_901_234_567_891, 18, (1_234_567_890, true)),
            (19_999_999_999, 18, (1, true)),
            (9_999_999_999, 18, (0, true)),
            (19, 9, (1, true)),
        ] {
            assert_eq!(warp_of(key(), units, decimals), Ok(sompi));
        }
        for (units, decimals) in [(1 << 64, 8), (u128::MAX, 0), (u128::MAX, 18)] {
            assert_eq!(warp_of(key(), units, decimals), Err(VerifyCode::UndecodableBody));
        }
        assert_eq!(
            code(warp(&[&key()[..], &[1; 16], &[0; 16]].concat(), 8)),
            Err(VerifyCode::UndecodableBody)
        );
    }

    #[test]
    fn an_evm_address_is_refused_with_its_padding_on_either_side() {
        for at in [0, 12] {
            let padded = (1..=20).map(|byte| {
                let mut field = [0; 32];
                field[at..at + 20].fill(byte);
                field
            });
            let points = Vec::from_iter(padded.filter(|field| XOnlyPublicKey::from_slice(field).is_ok()));

            assert!(!points.is_empty());
            for key in points.into_iter().chain([[0xff; 32]]) {
                assert_eq!(warp_of(key, 1, 8), Err(VerifyCode::InvalidRecipient));
            }
        }
    }

    #[test]
    fn the_hash_of_a_script_address_in_the_policy_is_not_paid_as_a_key() {
        let script = Script { version: 0, bytes: [&[0xaa, 0x20][..], &key(), &[0x87]].concat() };
        let address = script.to_address(Network::Simnet).unwrap();
        let check = |list: fn(&mut PolicyFile, String)| {
            let mut policy = PolicyFile::default();
            list(&mut policy, address.clone());
            let payment = of_token(key(), 1, 8).unwrap().payment(EventKey::from_bytes([1; 32])).unwrap();
            code(ScriptAddresses::new(&igra_keys::test_keys::group(), &policy).check(payment)).err()
        };

        assert_eq!(check(|_, _| ()), None);
        for list in [
            |policy: &mut PolicyFile, address| policy.destinations.allow.push(address),
            |policy: &mut PolicyFile, address| policy.destinations.deny.push(address),
            |policy: &mut PolicyFile, address| {
                drop(policy.destinations.names.insert("a".to_owned(), address))
            },
            |policy: &mut PolicyFile, address| policy.successor = Some(address),
        ] {
            assert_eq!(check(list), Some(VerifyCode::InvalidRecipient));
        }
    }

    #[test]
    fn a_group_knows_its_own_script() {
        let group = igra_keys::test_keys::group();

        let known = ScriptAddresses::new(&group, &PolicyFile::default());

        assert!(known.0.contains_key(&group.wallet().script_hash()));
    }

    #[test]
    fn a_token_message_with_a_composed_call_is_refused() {
        assert_eq!(code(oft(&[&key()[..], &[0; 8], &[1; 33]].concat(), 6)), Err(VerifyCode::UndecodableBody));
    }
}
