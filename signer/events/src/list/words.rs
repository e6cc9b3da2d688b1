//! The words that are known not to name a unit.
//!
//! Anybody can create a token with any name, so no list of units is ever complete. The reader therefore lists the harmless
//! words, and treats each other word as a possible unit. A word that is missing here stops a list, but loses no money.

use std::{collections::HashSet, sync::LazyLock};

/// The words of titles, footers, states and the names of columns.
const ORDINARY: &str = "kas tkas kaspa a all an and are as at be by for from in is no not of on per the this to with \
    amount amounts balance count fee fees grand net gross subtotal sum total totals value values \
    batch data entries export line lines list page pages records report row rows run sheet statement summary table \
    payment payments payout payouts pay transfer transfers transaction transactions tx withdrawal withdrawals \
    recipients payees employees staff miners winners community pool mining \
    bonus bonuses bounty bounties commission expenses gift grant grants payroll prize prizes refund refunds rent reward \
    rewards salary salaries wage wages inv invoices \
    type kind category status state active approved checked confirmed done draft due false final new ok open paid \
    pending ready sent test true unpaid verified yes \
    end eof exported generated printed csv xlsx index unnamed nr number first last next full \
    day daily week weekly month monthly quarter year q s t w z am pm utc gmt cet cest est pst \
    jan feb mar apr may jun jul aug sep sept oct nov dec january february march april june july august september \
    october november december monday tuesday wednesday thursday friday saturday sunday \
    gesamt gesamtsumme summe somme soma totaal итого 合计 合計 \
    tabelle feuil feuille hoja planilha foglio blad arkusz лист 工作表 シート";

/// A column with one of these words in its name describes the recipient or the occasion, so its fields are free text.
const DESCRIPTIVE: &str = "name firstname lastname fullname surname nickname username user handle label contact email \
    emailaddress mail phone discord telegram twitter github country city company department team role position project \
    account address wallet recipient receiver payee beneficiary customer client employee member vendor supplier winner \
    miner worker hash hashrate rank place \
    date time timestamp period created updated id uuid txid order invoice ref reference \
    memo note notes comment comments description details message purpose reason remark remarks";

/// These are harmless as the name of a column, but not in a title such as "Amounts in shares".
pub(super) const MEASURES: &str = "shares blocks hours";

static ORDINARY_WORDS: LazyLock<HashSet<&str>> = LazyLock::new(|| ORDINARY.split(' ').collect());
static DESCRIPTIVE_WORDS: LazyLock<HashSet<&str>> = LazyLock::new(|| DESCRIPTIVE.split(' ').collect());

pub(super) fn is_ordinary(word: &str) -> bool {
    ORDINARY_WORDS.contains(word.to_lowercase().as_str())
}

pub(super) fn is_descriptive(word: &str) -> bool {
    DESCRIPTIVE_WORDS.contains(word.to_lowercase().as_str())
}

pub(super) fn is_known(word: &str) -> bool {
    is_ordinary(word) || is_descriptive(word)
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
