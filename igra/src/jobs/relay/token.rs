//! Reads a warp route's token, to check the policy's `decimals` and to report the supply.
//!
//! A router multiplies each amount by its *scale* before it sends it. So the messages of a token with 8 decimals and the
//! scale 10¹⁰ have 18 decimals.

use anyhow::{Context, Result, ensure};
use igra_config::HexBytes;
use igra_group::{SOMPI_PER_KAS, Sompi};

use super::{
    origin::Origin,
    state::{NEW_FILE, RelayerState},
};

// The selectors of the getters with these names. Older routers have `scale()`, or no scale and no `token()`.
const TOKEN: &str = "0xfc0c546a";
const DECIMALS: &str = "0x313ce567";
const SCALE_NUMERATOR: &str = "0x1c2eaac0";
const SCALE_DENOMINATOR: &str = "0x9f0b7659";
const SCALE: &str = "0xf51e181a";
const TOTAL_SUPPLY: &str = "0x18160ddd";

/// A router for the chain's own currency names the address 0 as its token.
const NATIVE: HexBytes<20> = HexBytes([0; 20]);
const NATIVE_DECIMALS: u32 = 18;

#[derive(Clone, Copy, Debug)]
pub struct Token {
    decimals: u32,
    /// The numerator and the denominator.
    scale: (u128, u128),
    /// `None` if the router only holds a token, whose supply is then not the group's debt.
    supply: Option<u128>,
    /// How many of the getters have responded.
    getters: u8,
}

/// The policy would pay each message a wrong amount.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum WrongDecimals {
    #[error(
        "the policy's source has decimals: {policy}, but the token's messages have {token}: set decimals: {token}"
    )]
    Other { policy: u8, token: u32 },
    #[error("no value of the policy's decimals fits a token with {0} decimals and the scale {1}/{2}")]
    NoneFits(u32, u128, u128),
}

impl Token {
    /// `None` if the sender is some other contract that sends token messages.
    ///
    /// A node's failure can look like a missing getter, so a token must keep the getters that it has shown.
    pub async fn read(origin: &mut Origin, state: &mut RelayerState) -> Result<Option<Self>> {
        let token = Self::of_router(origin, address(state.route.sender.0)).await;
        let token = token.context("could not read the token of --sender")?;
        let getters = token.map(|it| it.getters);
        ensure!(
            getters >= state.token_getters,
            "the token of --sender no longer shows its decimals or its scale. If its contract has changed, {NEW_FILE}"
        );
        state.token_getters = getters;
        Ok(token)
    }

    pub fn check(self, policy: u8) -> Result<(), WrongDecimals> {
        match self.message_decimals() {
            Some(token) if token == u32::from(policy) => Ok(()),
            Some(token) => Err(WrongDecimals::Other { policy, token }),
            None => Err(WrongDecimals::NoneFits(self.decimals, self.scale.0, self.scale.1)),
        }
    }

    /// One token is worth one KAS.
    pub fn supply(self) -> Option<Sompi> {
        let sompi = self.supply?.saturating_mul(SOMPI_PER_KAS.into()) / 10u128.checked_pow(self.decimals)?;
        Some(Sompi(sompi.try_into().unwrap_or(u64::MAX)))
    }

    async fn of_router(origin: &mut Origin, router: HexBytes<20>) -> Result<Option<Self>> {
        let token = origin.get(router, TOKEN).await?;
        let (mut getters, token) = (u8::from(token.is_some()), token.map_or(router, address));
        let mut get = async |contract, selector| {
            anyhow::Ok(origin.get(contract, selector).await?.inspect(|_| getters += 1).map(number))
        };
        let decimals =
            if token == NATIVE { Some(NATIVE_DECIMALS.into()) } else { get(token, DECIMALS).await? };
        let Some(decimals) = decimals.and_then(|it| it.try_into().ok()) else { return Ok(None) };
        let scale = match get(router, SCALE_NUMERATOR).await? {
            Some(numerator) => (numerator, get(router, SCALE_DENOMINATOR).await?.unwrap_or(1)),
            None => (get(router, SCALE).await?.unwrap_or(1), 1),
        };
        let supply = if token == router { get(token, TOTAL_SUPPLY).await? } else { None };
        Ok(Some(Self { decimals, scale, supply, getters }))
    }

    /// `None` unless one token is a power of ten in a message.
    fn message_decimals(self) -> Option<u32> {
        let (scaled, denominator) =
            (10u128.checked_pow(self.decimals)?.checked_mul(self.scale.0)?, self.scale.1);
        let decimals = scaled.checked_div(denominator)?.checked_ilog10()?;
        (10u128.pow(decimals).checked_mul(denominator)? == scaled).then_some(decimals)
    }
}

fn address(word: [u8; 32]) -> HexBytes<20> {
    HexBytes(*word.last_chunk().expect("a word is longer than an address"))
}

/// A number that needs more than 128 bits becomes the largest that fits.
fn number(word: [u8; 32]) -> u128 {
    word.iter().fold(0, |number: u128, byte| number.saturating_mul(256).saturating_add((*byte).into()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_decimals_of_the_scaled_messages_pass() {
        for (decimals, scale, fitting) in [
            (18, (1, 1), Some(18)),
            (8, (10u128.pow(10), 1), Some(18)),
            (18, (1, 10u128.pow(10)), Some(8)),
            (6, (300, 3), Some(8)),
            (0, (1, 1), Some(0)),
            (18, (3, 1), None),
            (18, (1, 3), None),
            (2, (1, 1_000), None),
            (18, (1, 0), None),
            (77, (1, 1), None),
        ] {
            let token = Token { decimals, scale, supply: None, getters: 0 };

            let passing = Vec::from_iter((0..=u8::MAX).filter(|policy| token.check(*policy).is_ok()));

            assert_eq!(passing, Vec::from_iter(fitting), "{token:?}");
        }
    }

    #[test]
    fn the_supply_follows_the_token_s_own_decimals_whatever_its_scale() {
        let supply =
            |decimals, units| Token { decimals, scale: (100, 1), supply: Some(units), getters: 0 }.supply();

        assert_eq!(supply(18, 12_345_678_901_234_567_891), Some(Sompi(1_234_567_890)));
        assert_eq!(supply(6, 1_500_000), Some(Sompi(150_000_000)));
        assert_eq!(supply(6, number([0xff; 32])), Some(Sompi(u64::MAX)));
    }
}
