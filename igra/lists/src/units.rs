//! Recognizes KAS and other well-known units in headers, titles and currency columns.

use igra_group::Network;

use super::{
    column_names::{amount_rank, is_fee, plain},
    quoted,
    words::{self, is_among},
};

const KAS: &str = "kas tkas kaspa";
/// The last ones are KRC-20 tokens, which are paid to the same addresses as KAS.
const OTHER_UNITS: &str = "$ € £ ¥ ￥ ₹ ₽ ₺ ₩ ₿ usd eur gbp chf jpy cny rmb cad aud nzd inr brl mxn krw pln sek nok dkk czk \
    hkd sgd aed zar ngn uah rub idr vnd thb dollar dollars dólares euro euros cents руб 美元 人民币 \
    usdt usdc btc bitcoin sats eth bnb xrp trx ltc erc sompi sompis wkas ikas mkas \
    krc nacho kasper kaspy kango krex ghoad burt kasbot keiro konan zeal";
/// Factors, and units that are ordinary words too. They count only in the header of the amounts.
const HEADER_UNITS: &str = "% 000 1e 1E ^ k thousand thousands million millions milli micro tsd mio 千 万 sol try php dai ton doge pepe";

/// A column has currencies if its name contains one of these.
const CURRENCY_STEMS: &str = "currenc ticker token asset symbol denom decimals krc erc20 contractaddr multiplier paidin \
                              währung waehrung devise moneda moeda divisa valuta waluta валют 币 通貨";
/// Like `CURRENCY_STEMS`, for whole words.
const CURRENCY_WORDS: &str =
    "uom coin coins crypto ccy cur curr tick mint chain blockchain network scale exponent precision";
/// Like `CURRENCY_STEMS`, for whole names, because "Business unit" has no currencies.
const CURRENCY_NAMES: &str = "unit units einheit unité unidad";

/// Fails if a title, a footer or the name of a sheet has a well-known currency or token, unless the name of the amounts'
/// column says KAS.
pub fn check_title(title: &str, amount_column: &str) -> Result<(), String> {
    if says_kas(amount_column) { Ok(()) } else { check_text(title) }
}

pub(super) fn check_text(title: &str) -> Result<(), String> {
    let Some(unit) = other_unit(title) else { return Ok(()) };
    Err(format!(
        "{} names {}, but only KAS can be paid. If all amounts are KAS, name their column \"amount (KAS)\"",
        quoted(title.trim()),
        unit.to_uppercase()
    ))
}

/// Whether a header has KAS, and no other unit.
pub(super) fn says_kas(name: &str) -> bool {
    let has_kas = words::has(name, KAS) || (amount_rank(name).is_some() && plain(name).contains("kas"));
    has_kas && !has_other_unit(name)
}

pub(super) fn has_other_unit(name: &str) -> bool {
    other_unit(name).is_some() || words::has(name, HEADER_UNITS)
}

pub(super) fn is_other_unit(field: &str) -> bool {
    is_among(field, OTHER_UNITS)
}

/// Whether a name marks a column of currencies, such as "ticker" or "coinType".
pub(super) fn is_currency_column(name: &str) -> bool {
    let joined = plain(name);
    let bare = ["code", "name", "type", "id"].iter().find_map(|end| joined.strip_suffix(*end));
    let bare = bare.or(joined.strip_prefix("amount")).unwrap_or(&joined);
    let has_such_name = CURRENCY_STEMS.split(' ').any(|stem| joined.contains(stem))
        || words::has(name, CURRENCY_WORDS)
        || [CURRENCY_WORDS, CURRENCY_NAMES].iter().any(|names| is_among(bare, names));
    has_such_name && !is_fee(name) && !words::has(name, "price")
}

/// Whether a field of a currency column is empty, says KAS, or is a date. "Valuta" also means the value date.
pub(super) fn allows_kas(field: &str, network: Network) -> bool {
    let of_network = |word: &str| network.as_str().split('-').any(|part| part.eq_ignore_ascii_case(word));
    let mut parts = field.split([' ', '-', '(', ')']).filter(|word| !word.is_empty());
    // The "10" of testnet-10 is no currency by itself.
    let is_kas = !field.starts_with(char::is_numeric)
        && parts.all(|word| is_among(word, KAS) || is_among(word, "native") || of_network(word));
    is_kas || is_date(field)
}

/// Other fields without letters can change the unit: a currency's code, a number of decimals, or a factor.
fn is_date(field: &str) -> bool {
    let parts = || field.split(['.', '/', '-', ':', ' ', '+', 'T', 'Z']).filter(|part| !part.is_empty());
    // The second part of a number with separators of thousands has three digits.
    parts().count() >= 3
        && parts().all(|part| part.bytes().all(|byte| byte.is_ascii_digit()))
        && parts().nth(1).is_some_and(|second| second.len() <= 2)
}

fn other_unit(text: &str) -> Option<&'static str> {
    words::find(&text.replace("$KAS", "KAS"), OTHER_UNITS)
}
