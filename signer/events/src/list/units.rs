//! Finds the columns and texts of a list which say that an amount may not be KAS.
//!
//! Unless the name of the amounts' column says KAS, all that the reader leaves out must consist of [known words](words).
//! Only free text, such as a memo or a person's name, may have other words.

use igra_group::Network;

use super::{
    head::{is_plain_amount, plain},
    quantities::{self, Quantity},
    quoted,
    table::Row,
    words::{self, is_among},
};

/// A column has units if its name contains one of these.
const UNIT_STEMS: &str = "currenc ticker token asset symbol denom decimals krc erc20 contractaddr multiplier paidin \
                          währung waehrung devise moneda moeda divisa valuta waluta валют 币 通貨";
/// The same for whole words, because "community" is no unit.
const UNIT_WORDS: &str = "unit units uom coin coins crypto ccy cur curr tick mint einheit unité unidad chain blockchain \
                          network scale exponent precision";
/// Units that are recognized even in free text.
const OTHER_UNITS: &str = "sompi sompis usd eur gbp chf jpy cny rmb cad aud nzd inr brl mxn krw pln sek nok dkk czk hkd \
                           sgd aed zar ngn uah dollar dollars euro euros cents usdt usdc btc sats eth wkas ikas mkas \
                           krc krc20 erc20 thousands millions";
const SIGNS: [char; 7] = ['$', '€', '£', '¥', '₹', '₽', '₿'];
/// KRC-20 tokens, which are paid to the same addresses as KAS. Some are also people's names.
const TOKENS: &str = "nacho kasper kaspy kango krex ghoad burt kasbot keiro konan zeal";
const TOKEN_WORDS: &str = "airdrop airdrops token tokens coin coins";

const SAY_KAS: &str = "If all amounts are KAS, name their column \"amount (KAS)\"";

/// A column that may change the meaning of a payment's amount.
pub(super) struct Extra {
    pub name: String,
    at: usize,
    /// The place of the amounts' column.
    amount: usize,
    kind: Kind,
    /// The amounts' column has a name such as "value" or "total", so a number here may be the amount that was meant.
    is_beside_synonym: bool,
}

#[derive(PartialEq, Eq)]
enum Kind {
    Unit,
    SecondAmount,
    /// Its name does not tell what its fields mean, as with "type".
    Vague,
    /// Free text about the recipient or the occasion.
    Description,
    Memo,
    /// The amounts' column says KAS, or [`check_names`] has refused the list for this column.
    Unchecked,
}

impl Extra {
    pub fn new(head: &Row<'_>, at: usize, amount: usize) -> Self {
        let name = head.field(at);
        let spaced = words::spaced(name);
        let has = |list: &str| words::of(&spaced).any(|word| is_among(word, list));
        let is_fee = has("fee fees");
        let kind = if has_units(name) && !is_fee && !has("price") {
            Kind::Unit
        } else if says_kas(head.field(amount)) || !is_known_name(name) {
            Kind::Unchecked
        } else if has("amount kas") && !is_fee {
            Kind::SecondAmount
        } else if words::of(&spaced).any(words::is_descriptive) {
            Kind::Description
        } else {
            Kind::Vague
        };
        let name = if name.is_empty() { format!("number {}", at + 1) } else { name.to_owned() };
        Self { name, at, amount, kind, is_beside_synonym: !is_plain_amount(head.field(amount)) && !is_fee }
    }

    pub fn memo(head: &Row<'_>, at: usize, amount: usize) -> Self {
        Self { name: head.field(at).to_owned(), at, amount, kind: Kind::Memo, is_beside_synonym: false }
    }

    pub fn is_ignored(&self) -> bool {
        !matches!(self.kind, Kind::Unit | Kind::Memo)
    }

    /// Fails if the row's field leaves a doubt that its amount is KAS.
    pub fn check(&self, row: &Row<'_>, network: Network) -> Result<(), String> {
        let (field, amount) = (row.field(self.at), row.field(self.amount));
        let is_doubtful = match self.kind {
            Kind::Unchecked => false,
            Kind::Unit | Kind::SecondAmount => true,
            _ if self.is_beside_synonym && field.starts_with(|first: char| first.is_ascii_digit()) => true,
            Kind::Vague => !words::of(field).all(words::is_ordinary),
            Kind::Description => {
                is_unit(field)
                    || gives_other_unit(field, amount)
                    || quantities::find(field).iter().any(is_other_amount)
            }
            Kind::Memo => gives_other_unit(field, amount),
        };
        let agrees = |word: &str| {
            is_among(word, "kas tkas kaspa native") || word.eq_ignore_ascii_case(network.as_str())
        };
        if !is_doubtful || field.split([' ', '-', '(', ')']).filter(|word| !word.is_empty()).all(agrees) {
            return Ok(());
        }
        let (field, name) = (quoted(field), quoted(&self.name));
        Err(match self.kind == Kind::Unit {
            true => format!(
                "by the column {name}, its currency is {field}, but amounts are KAS. Remove the line, or remove \
                 the column if all amounts are KAS"
            ),
            false => format!("{field} in the column {name} may change the meaning of the amount. {SAY_KAS}"),
        })
    }
}

/// Fails if the name of an ignored column may be a unit or a factor, as "WOLFY" and "rate" may.
pub(super) fn check_names<'a>(mut names: impl Iterator<Item = &'a str>) -> Result<(), String> {
    names.find(|name| !is_known_name(name)).map_or(Ok(()), |name| {
        Err(format!("the column {} may change the meaning of the amounts. {SAY_KAS}", quoted(name)))
    })
}

/// Fails if a title or a footer may name another unit, as "All amounts in USD" and "Wolfy rewards" do.
pub(super) fn check_text(text: &str) -> Result<(), String> {
    let unknown = words::of(text).find(|word| !words::is_known(word));
    unknown.or_else(|| scale_in(text)).map_or(Ok(()), |word| {
        let place = if word == text.trim() { String::new() } else { format!(" in {}", quoted(text.trim())) };
        Err(format!("{}{place} may name another unit than KAS. {SAY_KAS}", quoted(word)))
    })
}

/// Fails if a title outside of the file's text, such as the name of a sheet, leaves a doubt that the amounts in the column
/// of this name are KAS.
pub fn check_title(title: &str, amount_column: &str) -> Result<(), String> {
    if says_kas(amount_column) { Ok(()) } else { check_text(title) }
}

/// Whether the name of the amounts' column states their unit.
pub(super) fn says_kas(name: &str) -> bool {
    plain(name).contains("kas")
}

/// Whether a column of this name has a unit in each field.
fn has_units(name: &str) -> bool {
    let joined = plain(name);
    let stem = ["code", "name", "type", "id"].iter().find_map(|end| joined.strip_suffix(*end));
    UNIT_STEMS.split(' ').any(|stem| joined.contains(stem))
        || words::of(name)
            .chain(stem)
            .chain(joined.strip_prefix("amount"))
            .any(|word| is_among(word, UNIT_WORDS))
}

fn is_known_name(name: &str) -> bool {
    let is_known = |word: &str| {
        words::is_known(word)
            || has_units(word)
            || is_among(word, "code contract")
            || is_among(word, words::MEASURES)
    };
    words::is_known(&plain(name))
        || (words::of(&words::spaced(name)).all(is_known) && scale_in(name).is_none())
}

/// A number by which amounts may have to be multiplied, as in "amounts in 0.01 KAS" and "('000s)".
fn scale_in(text: &str) -> Option<&str> {
    let is_thousands = |part: &str| {
        let digits = String::from_iter(part.chars().filter(char::is_ascii_digit));
        let zeros = digits.strip_prefix('1').unwrap_or(&digits);
        zeros.len() >= 3 && zeros.bytes().all(|digit| digit == b'0') && !part.contains(':')
    };
    let parts = Vec::from_iter(text.split_whitespace());
    let counts_kas = |at: usize| {
        let unit = parts[at..].iter().take(2).flat_map(|part| words::of(part)).next();
        parts[at].contains(|letter: char| letter.is_ascii_digit())
            && at
                .checked_sub(1)
                .is_some_and(|before| is_among(parts[before].trim_start_matches('('), "in per"))
            && unit.is_some_and(|unit| is_among(unit, "kas tkas kaspa"))
    };
    (0..parts.len()).find(|at| is_thousands(parts[*at]) || counts_kas(*at)).map(|at| parts[at])
}

/// Whether free text names a well-known token, or repeats the line's amount with a possible unit.
fn gives_other_unit(text: &str, amount: &str) -> bool {
    let has_possible_unit = |quantity: &Quantity<'_>| {
        let [first, second] = quantity.after;
        let after = if is_among(first, "in of") { second } else { first };
        is_unit(quantity.before) || has_known_unit(quantity) || !words::of(after).all(words::is_known)
    };
    names_token(text) || quantities::find(text).iter().any(|it| it.may_equal(amount) && has_possible_unit(it))
}

/// "Nacho" alone may be a person, but not "NACHO", "nacho" or "Nacho token".
fn names_token(text: &str) -> bool {
    let mut tokens = words::of(text).filter(|word| is_among(word, TOKENS)).peekable();
    tokens.peek().is_some()
        && (text.chars().all(char::is_lowercase)
            || words::of(text).any(|word| is_among(word, TOKEN_WORDS))
            || tokens.any(|token| !token.contains(char::is_lowercase)))
}

/// An unknown ticker counts only after a blank and at the end, because "15ABC" and "Flat 15 ABC House" are no amounts.
fn is_other_amount(quantity: &Quantity<'_>) -> bool {
    let [unit, next] = quantity.after;
    has_known_unit(quantity) || (quantity.stands_apart && is_unit(unit) && next.is_empty())
}

/// As in "USD 15.20", "1500 nacho" and "1500 wolfy tokens".
fn has_known_unit(quantity: &Quantity<'_>) -> bool {
    let [unit, next] = quantity.after;
    [quantity.before, unit].iter().any(|word| is_other_unit(word) || is_among(word, TOKENS))
        || (is_among(next, TOKEN_WORDS) && !words::is_ordinary(unit))
}

/// Whether a whole text is a well-known unit, or looks like a ticker.
fn is_unit(text: &str) -> bool {
    let is_ticker = (3..=6).contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_uppercase());
    (is_ticker && !words::is_known(text)) || (!text.contains(' ') && is_other_unit(text))
}

fn is_other_unit(text: &str) -> bool {
    text.contains(SIGNS)
        || text.split(|letter: char| !letter.is_alphanumeric()).any(|word| is_among(word, OTHER_UNITS))
}
