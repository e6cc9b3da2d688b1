//! Finds the lines whose status says that they are not to be paid, or are paid already.

use std::collections::BTreeMap;

use super::{
    Columns,
    column_names::plain,
    head::Head,
    labels::label,
    quoted,
    words::{self, is_among},
};

/// Each column costs a pass over the file.
const MAX_COLUMNS: usize = 8;

const HEADERS: &str = "status state estado statut stato durum zahlungsstatus статус 状态 状態 상태";
/// With any other word, as in "KYC status", the value "completed" is not about the payment.
const PAYMENT_WORDS: &str = "payment payout pay withdrawal withdraw transfer transaction tx request invoice";
const REFUSED_WORDS: &str = "rejected reject declined denied refused cancelled canceled cancel failed failure void voided \
    expired revoked reversed refunded blocked frozen suspended hold held unapproved abgelehnt storniert fehlgeschlagen \
    rechazado cancelado rejeitado rejeté refusé annulé отклонено отклонен отменено отменен 拒绝 驳回 取消 失败";
/// Whole values, without blanks.
const REFUSED_VALUES: &str = "notapproved donotpay";
const PAID_WORDS: &str = "paid completed complete sent done settled processed success successful succeeded bezahlt \
    ausgezahlt pagado pago payé выплачено оплачено 已完成 已支付 成功";

/// Why a line must not become a new payment, by the number of the line.
pub(super) fn objections(head: &Head<'_>, columns: &Columns) -> BTreeMap<usize, String> {
    let mut found = BTreeMap::new();
    for at in columns.unused().filter(|at| is_column(head.name(*at))).take(MAX_COLUMNS) {
        let column = label(head, at);
        // Some programs mark a whole batch as paid when they export it.
        let tells_paid_from_open =
            is_about_payment(head.name(at)) && head.payments().any(|row| !says_paid(row.field(at)));
        for row in head.payments() {
            let status = row.field(at);
            let meaning = if says_refused(status) {
                "must not be paid"
            } else if tells_paid_from_open && says_paid(status) {
                "was paid already, but the group has no payment with its id"
            } else {
                continue;
            };
            found.entry(row.number).or_insert_with(|| {
                format!(
                    "{} in the column {column} says that the line {meaning}. Remove the line, or remove the column \
                     to pay every line",
                    quoted(status)
                )
            });
        }
    }
    found
}

pub(super) fn is_column(name: &str) -> bool {
    words::has(name, HEADERS)
}

fn is_about_payment(name: &str) -> bool {
    words::all(name).iter().all(|word| is_among(word, HEADERS) || is_among(word, PAYMENT_WORDS))
}

fn says_refused(status: &str) -> bool {
    words::has(status, REFUSED_WORDS) || is_among(&plain(status), REFUSED_VALUES)
}

/// Whether a status means paid. "Not paid" and "partly paid" do not.
fn says_paid(status: &str) -> bool {
    let mut words = words::all(status);
    words.retain(|word| !is_among(word, "already fully in full on out"));
    !words.is_empty() && words.iter().all(|word| is_among(word, PAID_WORDS))
}
