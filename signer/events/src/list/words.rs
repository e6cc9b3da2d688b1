//! The words that are known not to name a unit.
//!
//! Anybody can create a token with any name, so no list of units is ever complete. The reader therefore lists the harmless
//! words, and treats each other word as a possible unit. A missing word only stops a list, but a wrongly added one can lose
//! money: "cost" would let a column of dollars pass. Add a name of two words as one, like "costcenter".

use std::{collections::HashSet, sync::LazyLock};

/// KAS, function words and dates. Only these may stand where a unit would: after "in", or after the line's amount.
const NEUTRAL: &str = "kas tkas kaspa a all an and are as at be by for from in is no of on per the this to with total \
    day daily week weekly month monthly quarter year q s t w z st nd rd th am pm utc gmt cet cest est pst \
    jan feb mar apr may jun jul aug sep sept oct nov dec january february march april june july august september \
    october november december monday tuesday wednesday thursday friday saturday sunday";

/// More words for titles, footers and the names of columns. The fields of a column with such a name must also consist of
/// known words. For a column with free text, see [`DESCRIPTIVE`].
const ORDINARY: &str = "amount amounts balance count fee fees grand net gross subtotal sum tax totals value values \
    batch data entries export line lines list page pages records report row rows run sheet statement summary table \
    payment payments payout payouts pay transfer transfers transaction transactions tx withdrawal withdrawals \
    recipients payees contractors employees staff miners winners community pool mining \
    bonus bonuses bounty bounties commission expenses gift grant grants payroll prize prizes refund refunds rent reward \
    rewards salary salaries wage wages inv invoices \
    type kind category method status state active approved checked complete completed confirmed done draft due false \
    final new ok open paid pending processing queued ready scheduled sent success test true unpaid verified yes y n \
    start end eof exported generated printed csv xlsx index unnamed nr number height first last next full code contract \
    gesamt gesamtsumme summe somme soma totaal итого 合计 合計 \
    tabelle feuil feuille hoja planilha foglio blad arkusz лист 工作表 シート";

/// A column with one of these words in its name describes the recipient or the occasion, so its fields are free text.
const DESCRIPTIVE: &str = "name firstname lastname fullname surname nickname username user handle label tag contact \
    email emailaddress mail phone discord telegram twitter github country city company department costcenter costcentre \
    team role position job title project account address wallet recipient receiver payee beneficiary customer client \
    contractor employee member vendor supplier winner miner worker hash hashrate rank place \
    date time timestamp period created updated id uuid txid txhash order invoice ref reference \
    memo note notes comment comments description details message purpose reason remark remarks";

/// These are harmless as the name of a column, but not in a title such as "Rewards (shares)".
pub(super) const MEASURES: &str = "shares blocks hours";

/// Known words that are usual in capitals. Any other word of 3 to 6 capitals may be a ticker, such as "GIFT".
const CAPITALS: &str = "true false yes new open due paid unpaid done ready draft final totals sum grand count rows lines \
    end eof page report list payout pay batch amount date bonus salary wages prizes data export sheet csv xlsx inv ref";

static KNOWN: LazyLock<HashSet<&str>> =
    LazyLock::new(|| [NEUTRAL, ORDINARY, DESCRIPTIVE].iter().flat_map(|list| list.split(' ')).collect());

pub(super) fn is_known(word: &str) -> bool {
    KNOWN.contains(word.to_lowercase().as_str())
}

pub(super) fn is_neutral(word: &str) -> bool {
    is_among(word, NEUTRAL)
}

pub(super) fn may_be_ticker(word: &str) -> bool {
    let is_capitals = (3..=6).contains(&word.len()) && word.bytes().all(|byte| byte.is_ascii_uppercase());
    is_capitals && !is_neutral(word) && !is_among(word, CAPITALS)
}

pub(super) fn is_descriptive(word: &str) -> bool {
    is_among(word, DESCRIPTIVE)
}

/// Whether a word, in any letter case, is one of those that blanks separate in `list`.
pub(super) fn is_among(word: &str, list: &str) -> bool {
    list.split(' ').any(|other| other.eq_ignore_ascii_case(word))
}

/// The words of a text. A symbol such as "€" or "%" counts as a letter, and a digit does not.
pub(super) fn of(text: &str) -> impl Iterator<Item = &str> {
    let separates = |letter: char| {
        letter.is_whitespace()
            || letter.is_ascii_digit()
            || (letter.is_ascii_punctuation() && !"$%".contains(letter))
            || "–—·•‘’“”„«»№\u{feff}".contains(letter)
    };
    text.split(separates).filter(|word| !word.is_empty())
}

/// Puts a blank between the words of a name such as "createdAt". It leaves "wKAS" whole.
pub(super) fn spaced(name: &str) -> String {
    let (mut spaced, mut lowercase) = (String::new(), 0);
    for letter in name.chars() {
        if letter.is_uppercase() && lowercase > 1 {
            spaced.push(' ');
        }
        lowercase = if letter.is_lowercase() { lowercase + 1 } else { 0 };
        spaced.push(letter);
    }
    spaced
}

/// The first part of a text that may name a unit: an unknown word, a ticker, a word after "in", or a scale factor.
pub(super) fn possible_unit(text: &str) -> Option<&str> {
    let parts = Vec::from_iter(text.split_whitespace());
    let is_suspect = |at: &usize| {
        let previous = at.checked_sub(1).and_then(|before| of(parts[before]).last()).unwrap_or_default();
        match is_among(previous, "in") {
            true => !of(parts[*at]).all(is_neutral) || power_of_ten(parts[*at]).is_some(),
            false => power_of_ten(parts[*at]) >= Some(3) && !is_among(previous, "total batch"),
        }
    };
    of(text)
        .find(|word| !is_known(word) || may_be_ticker(word))
        .or_else(|| (0..parts.len()).find(is_suspect).map(|at| parts[at]))
}

/// The number of zeros in a scale factor such as "1,000", "('000s)" or "0.01".
fn power_of_ten(part: &str) -> Option<usize> {
    let count = |wanted: fn(&char) -> bool| part.chars().filter(wanted).count();
    let (digits, zeros, ones) = (count(char::is_ascii_digit), count(|it| *it == '0'), count(|it| *it == '1'));
    let is_time = part.contains(':');
    (zeros > 0 && ones <= 1 && digits == zeros + ones && !is_time).then_some(zeros)
}
