//! Finds the columns and texts of a list which say that an amount may not be KAS.
//!
//! Unless the name of the amounts' column says KAS, all that the reader leaves out must consist of [known words](words).
//! Only free text, such as a memo or a person's name, may have other words.

use igra_group::Network;

use super::{
    column_names::{is_amount, is_plain_amount, plain},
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
    Id,
    /// The amounts' column says KAS, or [`check_names`] has refused the list for this column.
    Unchecked,
}

impl Extra {
    pub fn new(head: &Row<'_>, at: usize, amount: usize) -> Self {
        let name = head.field(at);
        let spaced = words::spaced(name);
        let has = |list: &str| words::of(&spaced).any(|word| is_among(word, list));
        let is_fee = has("fee fees");
        let kind = if is_unit_column(name) && !is_fee && !has("price") {
            Kind::Unit
        } else if says_kas(head.field(amount)) || possible_unit_in_name(name).is_some() {
            Kind::Unchecked
        } else if (has("amount amounts kas tkas kaspa") && !is_fee && !has("address wallet"))
            || is_amount(name)
        {
            Kind::SecondAmount
        } else if words::of(&spaced).chain([plain(name).as_str()]).any(words::is_descriptive) {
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

    pub fn id(head: &Row<'_>, at: usize, amount: usize) -> Self {
        Self { kind: Kind::Id, ..Self::memo(head, at, amount) }
    }

    pub fn is_ignored(&self) -> bool {
        !matches!(self.kind, Kind::Unit | Kind::Memo | Kind::Id)
    }

    /// Fails if the row's field leaves a doubt that its amount is KAS.
    pub fn check(&self, row: &Row<'_>, network: Network) -> Result<(), String> {
        let (field, amount) = (row.field(self.at), row.field(self.amount));
        let is_doubtful = match self.kind {
            Kind::Unchecked => false,
            Kind::Unit | Kind::SecondAmount => true,
            _ if self.is_beside_synonym && field.starts_with(|first: char| first.is_ascii_digit()) => true,
            Kind::Vague => words::of(field).next().is_some() && words::possible_unit(field).is_some(),
            Kind::Description => {
                is_unit(field)
                    || gives_other_unit(field, amount)
                    || quantities::find(field).iter().any(is_other_amount)
            }
            Kind::Memo => gives_other_unit(field, amount),
            Kind::Id => names_token(field),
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
                "{field} in the column {name} suggests another currency, but amounts are KAS. Remove the line, or \
                 remove the column if all amounts are KAS"
            ),
            false => format!("{field} in the column {name} may change the meaning of the amount. {SAY_KAS}"),
        })
    }
}

/// Fails if the name of an ignored column may be a unit or a factor, as "WOLFY" and "rate" may.
pub(super) fn check_names<'a>(mut names: impl Iterator<Item = &'a str>) -> Result<(), String> {
    names.try_for_each(|name| match possible_unit_in_name(name) {
        Some(word) => Err(doubt(&format!("the column {}", quoted(name)), &word)),
        None => Ok(()),
    })
}

/// Fails if a title or a footer may name another unit, as "All amounts in USD" and "Wolfy rewards" do.
pub(super) fn check_text(text: &str) -> Result<(), String> {
    words::possible_unit(text).map_or(Ok(()), |word| Err(doubt(&quoted(text.trim()), word)))
}

fn doubt(subject: &str, word: &str) -> String {
    format!(
        "{subject} may name another unit instead of KAS, because {} could be a currency, a token or a \
         multiplier. {SAY_KAS}",
        quoted(word)
    )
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

/// Whether a name marks a column of currencies, such as "ticker" or "coinType".
fn is_unit_column(name: &str) -> bool {
    let joined = plain(name);
    let stem = ["code", "name", "type", "id"].iter().find_map(|end| joined.strip_suffix(*end));
    let mut words = words::of(name).chain(stem).chain(joined.strip_prefix("amount"));
    UNIT_STEMS.split(' ').any(|stem| joined.contains(stem)) || words.any(|word| is_among(word, UNIT_WORDS))
}

/// The part of a column's name that may be a unit or a factor.
fn possible_unit_in_name(name: &str) -> Option<String> {
    // "E-Mail" is known as one word.
    if !name.contains(|letter: char| letter.is_ascii_digit()) && words::is_known(&plain(name)) {
        return None;
    }
    let spaced = words::spaced(name).replace('_', " ");
    let is_harmless = |part: &&str| {
        words::of(part).next().is_some()
            && words::of(part).all(|word| is_unit_column(word) || is_among(word, words::MEASURES))
    };
    let rest = Vec::from_iter(spaced.split([' ', '-']).filter(|part| !is_harmless(part))).join(" ");
    // Many files name all their columns in capitals.
    words::possible_unit(&rest.to_lowercase()).map(str::to_owned)
}

/// Whether free text names a unit, or repeats the line's amount with a possible one.
fn gives_other_unit(text: &str, amount: &str) -> bool {
    let has_possible_unit = |quantity: &Quantity<'_>| {
        let [first, second] = quantity.after;
        let after = if is_among(first, "in of") { second } else { first };
        is_unit(quantity.before) || has_known_unit(quantity) || !words::of(after).all(words::is_neutral)
    };
    let states_unit = |(word, next): (&str, &str)| {
        (is_among(word, "in") && is_unit(next)) || (is_unit(word) && is_among(next, TOKEN_WORDS))
    };
    names_token(text)
        || words::of(text).zip(words::of(text).skip(1)).any(states_unit)
        || quantities::find(text).iter().any(|it| it.may_equal(amount) && has_possible_unit(it))
}

/// Whether free text is clearly about a token. "Nacho" may be a person, but not "NACHO", "nacho" or "Nacho token".
fn names_token(text: &str) -> bool {
    let is_cashtag =
        |word: &str| word.strip_prefix('$').is_some_and(|name| name.len() > 2 && !is_among(name, "kas"));
    let is_lowercase_token = |part: &str| is_among(part, TOKENS) && part.chars().all(char::is_lowercase);
    let mut tokens = words::of(text).filter(|word| is_among(word, TOKENS)).peekable();
    let has_token_word = tokens.peek().is_some() && words::of(text).any(|word| is_among(word, TOKEN_WORDS));
    has_token_word
        || tokens.any(|token| !token.contains(char::is_lowercase))
        || text.split_whitespace().any(is_lowercase_token)
        || words::of(text).any(is_cashtag)
        || text.split(|letter: char| !letter.is_alphanumeric()).any(|word| is_among(word, "krc krc20 sompi"))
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
        || (is_among(next, TOKEN_WORDS) && !words::is_neutral(unit))
}

/// Whether a whole text is a well-known unit, or looks like a ticker.
fn is_unit(text: &str) -> bool {
    words::may_be_ticker(text) || (!text.contains(' ') && is_other_unit(text))
}

fn is_other_unit(text: &str) -> bool {
    text.contains(SIGNS)
        || text.split(|letter: char| !letter.is_alphanumeric()).any(|word| is_among(word, OTHER_UNITS))
}
