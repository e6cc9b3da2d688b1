//! The names that the columns of a list may have.
//!
//! Each constant has names without blanks and punctuation, in ranks: a name counts only if no column has a name of an
//! earlier rank. A partly paid list must keep its columns, so new names get a last rank, and id and memo get none.
//! "No." and "reference" are not ids, because the next list may have the same ones.
//! Beside a column "KAS", the column "amount" may have dollars, so they have one rank.

use super::words::{self, is_among};

pub(super) const ID: &[&str] = &["id", "paymentid payoutid invoiceid invoice invoiceno invoicenumber"];

pub(super) const ADDRESS: &[&str] = &[
    "address",
    "kaspaaddress kasaddress walletaddress recipientaddress payoutaddress toaddress wallet recipient destination to",
    "receiveraddress receivingaddress destinationaddress payeeaddress beneficiaryaddress paymentaddress \
     withdrawaladdress recipientwallet kaspawallet kaswallet addr adresse dirección direccion endereço",
    "receiver payee beneficiary payto sendto account miner empfänger",
];

pub(super) const AMOUNT: &[&str] = &[
    "amount amountkas amountinkas kasamount kas",
    "value valuekas payout payoutkas payoutamount payoutamountkas paymentamount paymentamountkas amt reward rewardkas \
     quantity qty sum sumkas total totalkas betrag betragkas montant importe monto valor",
];

pub(super) const MEMO: &[&str] = &["memo", "note notes description comment message purpose"];

const FEES: &str = "fee fees txfee gas gebühr gebühren frais comisión taxa комиссия 手续费 手数料 수수료";
/// The reader never takes ids from a column whose name ends with one of these words. It only offers the column.
const ID_ENDINGS: &str =
    "no nr num number ref reference référence referencia order ticket request factura rechnungsnr";
/// Like `ID_ENDINGS`, for words anywhere in the name.
const ID_WORDS: &str = "id номер 编号 单号";
/// A column whose name contains one of these identifies something other than a payment, such as a customer or a batch.
const OTHER_STEMS: &str = "user customer client employee account member miner worker pool wallet vendor supplier name \
    mail phone discord telegram tax txid hash batch cycle round";
/// A column with one of these words has text, even if it is not the memo.
const TEXT_WORDS: &str = "memo note notes description comment comments remark remarks reason details name";

/// Whether a header names a fee. "Net after fees" does not.
pub(super) fn is_fee(name: &str) -> bool {
    let mut before = words::of(name).into_iter().take_while(|word| !is_among(word, FEES));
    words::has(name, FEES) && !before.any(|word| is_among(&word, "after before less minus plus excl incl of"))
}

pub(super) fn is_fee_word(word: &str) -> bool {
    is_among(word, FEES)
}

/// Whether a header names an id. "No." does not, because it numbers the rows.
pub(super) fn says_id(name: &str) -> bool {
    let joined = plain(name);
    if is_among(&joined, "no nr num number номер") || joined.ends_with("paid") || joined.ends_with("valid")
    {
        return false;
    }
    joined.ends_with("id")
        || words::has(name, ID_WORDS)
        || words::of(name).last().is_some_and(|word| is_among(word, ID_ENDINGS))
}

/// Whether a name is that of a person's or a batch's id, such as "Customer no.".
pub(super) fn is_about_others(name: &str) -> bool {
    let joined = plain(name);
    joined == "uid" || OTHER_STEMS.split(' ').any(|stem| joined.contains(stem))
}

pub(super) fn is_text(name: &str) -> bool {
    words::has(name, TEXT_WORDS)
}

/// The rank of a header among the names for amounts. The lower the rank, the more surely the column has the amounts.
pub(super) fn amount_rank(name: &str) -> Option<usize> {
    let name = plain(name);
    AMOUNT.iter().position(|rank| is_among(&name, rank))
}

/// The indexes of the fields whose name is in the first rank that occurs.
pub(super) fn indexes<'a>(fields: impl Iterator<Item = &'a str>, ranks: &[&str]) -> Vec<usize> {
    let names = Vec::from_iter(fields.map(plain));
    let of_rank = |rank: &&str| Vec::from_iter((0..names.len()).filter(|at| is_among(&names[*at], rank)));
    ranks.iter().map(of_rank).find(|places| !places.is_empty()).unwrap_or_default()
}

/// A name in lower case, without blanks and punctuation. "Amount ($)" keeps its sign, so it is not taken for KAS.
pub(super) fn plain(name: &str) -> String {
    name.to_lowercase()
        .replace(|letter: char| letter.is_whitespace() || "_-.:#*()[]\u{feff}".contains(letter), "")
}
