//! Finds the columns and texts of a list which say that an amount may not be KAS.

use igra_group::Network;

use super::{
    head::{is_plain_amount, plain},
    quantities::{self, Quantity},
    quoted,
    table::Row,
};

/// A column names the unit if its name contains one of these.
const UNIT_STEMS: &str = "currenc ticker token asset symbol denom decimals krc erc20 contractaddr multiplier paidin \
                          währung waehrung devise moneda moeda divisa valuta waluta валют 币 通貨";
/// The same for whole words, because "community" is no unit.
const UNIT_WORDS: &str = "unit units uom coin coins crypto ccy cur curr tick mint einheit unité unidad chain blockchain \
                          network scale exponent precision";
/// The names of columns with which an amount may have to be multiplied.
const FACTORS: &str = "rate exchangerate conversionrate fx fxrate kasrate price kasprice unitprice quantity qty factor \
                       percent percentage % kurs";
/// Other units. Those that are also usual words or names are left out.
const OTHER_UNITS: &str = "sompi sompis usd eur gbp chf jpy cny rmb cad aud nzd inr brl mxn krw pln sek nok dkk czk hkd \
                           sgd aed zar ngn uah dollar dollars euro euros cents usdt usdc btc sats eth wkas ikas mkas \
                           krc krc20 erc20 thousands millions";
const SIGNS: [char; 7] = ['$', '€', '£', '¥', '₹', '₽', '₿'];
/// Words in capitals that are no tickers.
const STATES: &str = "true false yes new open due paid unpaid done ready";
/// The same in titles and footers.
const HEADINGS: &str = "kas tkas kaspa total totals sum grand count rows lines end eof page report list payout pay batch \
                        all are and for the amount week weekly daily month date draft final bonus salary wages prizes \
                        data export sheet payments payouts recipients entries records in of on at to from by per \
                        utc gmt cet cest est pst csv xlsx ltd llc inc gmbh";
const MONTHS: &str = "jan feb mar apr may jun jul aug sep sept oct nov dec january february march april june july august \
                      september october november december";
/// KRC-20 tokens, which are paid to the same addresses as KAS. Some are also people's names.
const TOKENS: &str = "nacho kasper kaspy kango krex ghoad burt kasbot keiro konan zeal";
/// A title or footer with one of these words is about a token, unless it also names KAS.
const TOKEN_WORDS: &str = "airdrop airdrops token tokens coin coins ticker currency denominated";

const SAY_KAS: &str = "If all amounts are KAS, name their column \"amount (KAS)\"";

/// A column that may change the meaning of a payment's amount.
pub(super) struct Extra {
    pub name: String,
    at: usize,
    /// The place of the amounts' column.
    amount: usize,
    kind: Kind,
}

#[derive(PartialEq, Eq)]
enum Kind {
    Unit,
    /// A rate or a second amount.
    Factor,
    /// The amounts' column has a name such as "value" or "total", so a number here may be the amount that was meant.
    BesideSynonym,
    Other,
    /// A memo often names what is paid for, so another unit counts only if it is a token, or follows the amount.
    Memo,
    /// The name of the amounts' column says KAS, and this column names no unit.
    Harmless,
}

impl Extra {
    pub fn new(head: &Row<'_>, at: usize, amount: usize) -> Self {
        let (name, joined) = (head.field(at), plain(head.field(at)));
        let is_factor = is_among(&joined, FACTORS);
        let stem = ["code", "name", "type", "id"].iter().find_map(|end| joined.strip_suffix(*end));
        let stem = stem.or_else(|| joined.strip_prefix("amount"));
        let is_unit = UNIT_STEMS.split(' ').any(|stem| joined.contains(stem))
            || words(name).chain(stem).any(|word| is_among(word, UNIT_WORDS));
        // Beside a second amount, it is not clear which of the two is KAS.
        let is_rival = joined.contains("amount")
            || names_other_unit(name)
            || words(name).any(|word| is_among(word, "kas") || is_among(word, TOKENS));
        let is_fee = words(name).any(|word| is_among(word, "fee fees"));
        let kind = if is_unit && !is_factor && !is_fee {
            Kind::Unit
        } else if says_kas(head.field(amount)) {
            Kind::Harmless
        } else if is_factor || (is_rival && !is_fee) {
            Kind::Factor
        } else if !is_plain_amount(head.field(amount)) && !is_fee {
            Kind::BesideSynonym
        } else {
            Kind::Other
        };
        let name = if name.is_empty() { format!("number {}", at + 1) } else { name.to_owned() };
        Self { name, at, amount, kind }
    }

    pub fn memo(head: &Row<'_>, at: usize, amount: usize) -> Self {
        Self { name: head.field(at).to_owned(), at, amount, kind: Kind::Memo }
    }

    pub fn is_ignored(&self) -> bool {
        !matches!(self.kind, Kind::Unit | Kind::Memo)
    }

    /// Fails if the row's field leaves a doubt that its amount is KAS.
    pub fn check(&self, row: &Row<'_>, network: Network) -> Result<(), String> {
        let (field, amount) = (row.field(self.at), row.field(self.amount));
        let has = |test: fn(&Quantity<'_>, &str) -> bool| {
            quantities::find(field).iter().any(|found| test(found, amount))
        };
        let is_other_unit = || !field.contains(' ') && names_other_unit(field);
        let is_doubtful = match self.kind {
            Kind::Unit | Kind::Factor => true,
            Kind::BesideSynonym if field.starts_with(|first: char| first.is_ascii_digit()) => true,
            Kind::BesideSynonym | Kind::Other => {
                is_other_unit() || may_be_ticker(field) || names_token(field) || has(is_other_amount)
            }
            Kind::Memo => names_token(field) || has(repeats_amount_in_other_unit),
            Kind::Harmless => false,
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

/// Fails if a title or a footer may name another unit, as "All amounts in USD" and "NACHO airdrop" do.
pub(super) fn check_text(text: &str) -> Result<(), String> {
    let words = Vec::from_iter(words(text).filter(|word| !word.is_empty()));
    let is_kas = |word: &&str| is_among(word, "kas tkas");
    let has = |list: &str| words.iter().any(|word| is_among(word, list));
    let is_strange = |word: &str| word.chars().all(char::is_alphabetic) && !is_usual(word);
    let is_total = has("total totals sum");
    // As in "paid in wolfy", "in the wolfy currency" and "total: 2 wolfy".
    let states_unit =
        Vec::from_iter(words.iter().filter(|word| !is_among(word, "the"))).windows(2).any(|pair| {
            let is_number = pair[0].bytes().all(|byte| byte.is_ascii_digit());
            (is_among(pair[0], "in") || (is_total && is_number)) && is_strange(pair[1])
        });
    let is_doubtful = names_other_unit(text)
        || has(TOKENS)
        || words.iter().any(|word| may_be_ticker(word) && !is_usual(word))
        || states_unit
        || (has(TOKEN_WORDS) && !words.iter().any(is_kas));
    match is_doubtful {
        true => Err(format!("{} may name another unit than KAS. {SAY_KAS}", quoted(text.trim()))),
        false => Ok(()),
    }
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

/// Whether a word, in any letter case, is one of those that blanks separate in `list`.
pub(super) fn is_among(word: &str, list: &str) -> bool {
    list.split(' ').any(|other| other.eq_ignore_ascii_case(word))
}

fn names_other_unit(text: &str) -> bool {
    text.contains(SIGNS) || words(text).any(|word| is_among(word, OTHER_UNITS))
}

/// Whether a field names a well-known token. "Nacho" alone may be a person, but not "NACHO", "nacho" or "Nacho token".
fn names_token(field: &str) -> bool {
    let is_capitals = |word: &str| !word.contains(char::is_lowercase);
    let is_alone = field.chars().all(char::is_lowercase);
    words(field)
        .filter(|word| is_among(word, TOKENS))
        .any(|token| is_capitals(token) || is_alone || words(field).any(|word| is_among(word, TOKEN_WORDS)))
}

/// Whether a quantity in an ignored column may be the payment in another unit.
///
/// Any word counts after the line's own amount. After another number, an unknown ticker counts only at the end of the
/// field, because "Flat 15 ABC House" is no amount.
fn is_other_amount(quantity: &Quantity<'_>, amount: &str) -> bool {
    let [unit, next] = quantity.after;
    has_known_unit(quantity)
        || (has_ticker(quantity) && next.is_empty())
        || (unit.starts_with(char::is_alphabetic) && !is_usual(unit) && quantity.may_equal(amount))
}

fn repeats_amount_in_other_unit(quantity: &Quantity<'_>, amount: &str) -> bool {
    (has_known_unit(quantity) || has_ticker(quantity)) && quantity.may_equal(amount)
}

/// As in "USD 15.20", "1500 nacho" and "1500 wolfy tokens".
fn has_known_unit(quantity: &Quantity<'_>) -> bool {
    let [unit, next] = quantity.after;
    [quantity.before, unit].iter().any(|word| names_other_unit(word) || is_among(word, TOKENS))
        || (is_among(next, TOKEN_WORDS) && !is_usual(unit))
}

/// A ticker counts only after the number and a blank, because "INV 1500" and "15ABC" are usual references.
fn has_ticker(quantity: &Quantity<'_>) -> bool {
    quantity.stands_apart && may_be_ticker(quantity.after[0]) && !is_usual(quantity.after[0])
}

fn is_usual(word: &str) -> bool {
    is_among(word, HEADINGS) || is_among(word, MONTHS)
}

fn may_be_ticker(field: &str) -> bool {
    (3..=6).contains(&field.len())
        && field.bytes().all(|byte| byte.is_ascii_uppercase())
        && !is_among(field, STATES)
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| !letter.is_alphanumeric())
}
