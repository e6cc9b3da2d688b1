//! `igra show warp-recipient`: converts a Kaspa address to the recipient of a Hyperlane token transfer.

use anyhow::{Context, Result};
use clap::Args;
use igra_config::{HexBytes, text::visible};
use igra_events::transfer;
use igra_group::Network;
use igra_tx::Script;

pub const EXAMPLES: &str = "Examples:
  igra show warp-recipient kaspa:qpumuen7l8wthtz45p3ftn58pvrs9xlumvkuu2xet8egzkcklqtes4ypce9sf

The result is the argument `recipient` of the token's transferRemote.";

#[derive(Args, Debug)]
pub struct WarpRecipient {
    /// The address of a Schnorr key
    address: String,
}

impl WarpRecipient {
    pub fn run(self) -> Result<()> {
        println!("{}", recipient(self.address.trim())?);
        Ok(())
    }
}

fn recipient(address: &str) -> Result<HexBytes<32>> {
    let script = Network::ALL.into_iter().find_map(|network| Script::of_address(network, address).ok());
    let script = script.with_context(|| format!("{} is not a Kaspa address", visible(address)))?;
    let key = script.key().context(
        "a token transfer can pay only the address of a Schnorr key, and this is the address of a script or an ECDSA \
         key: use the address of an ordinary wallet",
    )?;
    transfer::to_key(key)?;
    Ok(HexBytes(key))
}

#[cfg(test)]
mod tests {
    use igra_keys::test_keys::group;

    use super::*;

    #[test]
    fn only_the_address_of_a_schnorr_key_has_a_recipient() {
        let example = EXAMPLES.split_whitespace().find(|word| word.starts_with("kaspa:")).unwrap();
        let generator = "0x79be667ef9dcbbac55a06295ce870b07029bfcdb2dce28d959f2815b16f81798";

        assert_eq!(recipient(example).unwrap().to_string(), generator);
        for other in [&group().wallet().address().to_string(), &example[..example.len() - 1], "0x11"] {
            assert!(recipient(other).is_err(), "{other}");
        }
    }
}
