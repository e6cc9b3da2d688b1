//! The names that the columns of a list may have.
//!
//! The names of a column, without blanks and punctuation, in ranks: a name counts only if no column has one of an earlier
//! rank. A list that was partly paid must keep its columns, so new names go into a last rank, and id and memo get none.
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
/// Figures that accompany an amount.
const REFERENCES: &str = "price rate kurs balance";

/// "Net after fees" is none.
pub(super) fn is_fee(name: &str) -> bool {
    let mut before = words::of(name).into_iter().take_while(|word| !is_among(word, FEES));
    words::has(name, FEES) && !before.any(|word| is_among(&word, "after before less minus plus excl incl of"))
}

/// "Balance due" is none.
pub(super) fn is_reference(name: &str) -> bool {
    words::has(name, REFERENCES) && !words::has(name, "due payable")
}

/// The lower it is, the more surely a column with this name has the amounts to pay.
pub(super) fn amount_rank(name: &str) -> Option<usize> {
    let name = plain(name);
    AMOUNT.iter().position(|rank| is_among(&name, rank))
}

/// The places of the fields with a name of the first rank that occurs.
pub(super) fn places<'a>(fields: impl Iterator<Item = &'a str>, ranks: &[&str]) -> Vec<usize> {
    let names = Vec::from_iter(fields.map(plain));
    let of_rank = |rank: &&str| Vec::from_iter((0..names.len()).filter(|at| is_among(&names[*at], rank)));
    ranks.iter().map(of_rank).find(|places| !places.is_empty()).unwrap_or_default()
}

/// A name in lower case, without blanks and punctuation. "Amount ($)" keeps its sign, so it is not taken for KAS.
pub(super) fn plain(name: &str) -> String {
    name.to_lowercase()
        .replace(|letter: char| letter.is_whitespace() || "_-.:#*()[]\u{feff}".contains(letter), "")
}
