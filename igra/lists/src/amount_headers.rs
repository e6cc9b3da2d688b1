//! Decides from the headers alone which columns may have the amounts to pay.
//!
//! A header with KAS is a candidate unless it is known to be something else. So a header that these word lists lack
//! makes the reader reject the file, and never lets it pay the column beside it.

use super::{
    column_names::{amount_rank, is_fee, is_fee_word, plain},
    units::{has_other_unit, is_other_unit, says_kas},
    words::{self, is_among},
};

/// The prefixes and suffixes that a known name may have, in lower case and without blanks.
const KAS_AFFIXES: &str = "kas tkas kaspa inkas enkas emkas вkas";
/// These are known names only if the header also says KAS. Without it they are never paid, but are candidates.
const KNOWN_WITH_KAS: &str = "amountdue totaldue balancedue amounttopay topay totalapagar bedrag importo kwota tutar сумма \
    сума квыплате 金额 金額 금액";
/// Header words for an amount that is still owed. Such a column is a candidate, but is never paid because of its name.
const DEBT_WORDS: &str = "unpaid outstanding owed owing due pending payable";
/// Like `DEBT_WORDS`, for the start of a header without its blanks.
const DEBT_STEMS: &str = "unpaid outstanding openbalance openamount";
/// With one of these words, a header about debt names a time, a count or an id, and not an amount.
const NOT_MONEY: &str = "date day days time timestamp at on by since until count shares blocks id no";
/// The words that may accompany a fee word in the header of a column that has only fees.
const FEE_QUALIFIERS: &str = "network pool withdrawal transaction tx transfer payout miner mining service processing \
    platform exchange estimated incl vat in kas tkas kaspa";

/// The indexes of the columns that may have the amounts. `headers` has each column's index and name.
pub(super) fn candidates(headers: &[(usize, &str)]) -> Vec<usize> {
    let names = || headers.iter().map(|(_, name)| *name);
    let best = names().filter_map(amount_rank).min();
    let best_says_kas = names().any(|name| amount_rank(name) == best && says_kas(name));
    let has_known_kas = names().any(|name| says_kas(name) && is_known(name));
    let is_vague = best > Some(0) && !best_says_kas;
    let is_candidate = |name: &str| match amount_rank(name) {
        // Beside "Total (KAS)", the column "Amount" may have dollars.
        rank @ Some(_) => rank == best || (says_kas(name) && !best_says_kas),
        None if is_fee(name) && !words::has(name, "amount") => false,
        None if says_kas(name) => !(has_known_kas && is_reference(name)),
        None if is_among(&plain(name), KNOWN_WITH_KAS) => !has_known_kas,
        None if is_debt(name) && !has_known_kas => true,
        // Beside "Amount paid", the column "Quantity" may have hours.
        None => is_vague && is_about_money(name),
    };
    headers.iter().filter(|(_, name)| is_candidate(name)).map(|(at, _)| *at).collect()
}

/// Whether a header is a known name for the amount to pay, with or without KAS. "Total" may be a lifetime sum.
pub(super) fn is_known(name: &str) -> bool {
    let is_sure = |stem: &str| amount_rank(stem).is_some() && !stem.starts_with("total");
    let letters = name.to_lowercase().replace(|letter: char| !letter.is_alphanumeric(), "");
    let without =
        |affix: &str| letters.strip_suffix(affix).or(letters.strip_prefix(affix)).map(str::to_owned);
    let fits = |stem: String| stem.is_empty() || is_sure(&stem) || is_among(&stem, KNOWN_WITH_KAS);
    is_sure(&plain(name)) || (says_kas(name) && KAS_AFFIXES.split(' ').filter_map(without).any(fits))
}

/// Whether a header names a fee and nothing else. "Amount including fee" does not, but "Network fee amount (KAS)" does.
pub(super) fn is_only_fee(name: &str) -> bool {
    let mut words = words::all(name);
    words.dedup_by(|word, before| *word == "amount" && is_fee_word(before));
    is_fee(name)
        && words.iter().all(|word| is_fee_word(word) || is_among(word, FEE_QUALIFIERS) || is_other_unit(word))
}

pub(super) fn is_about_money(name: &str) -> bool {
    let has_ranked_word = words::of(name).iter().any(|word| amount_rank(word).is_some());
    words::has(name, "amount") || (has_ranked_word && has_other_unit(name))
}

fn is_debt(name: &str) -> bool {
    let joined = plain(name);
    (words::has(name, DEBT_WORDS) || DEBT_STEMS.split(' ').any(|stem| joined.starts_with(stem)))
        && !words::has(name, NOT_MONEY)
        && !has_other_unit(name)
}

/// Whether a header names a figure that only accompanies an amount: a price, a rate, a balance or a payout threshold.
fn is_reference(name: &str) -> bool {
    let is_threshold = words::has(name, "min minimum threshold")
        && words::all(name).iter().all(|word| is_among(word, "min minimum threshold payout payment in kas"));
    is_threshold
        || (words::has(name, "price rate kurs balance")
            && !words::has(name, "due payable owed open unpaid outstanding"))
}
