//! Finds the columns that may say which lines are due. No list of words can tell which value means that, so lines that
//! differ in such a column stop the list, and the user selects the lines.

use std::collections::{BTreeSet, HashMap};

use super::{
    Columns, ListError,
    column_names::plain,
    head::Head,
    labels::{by_choice, flag_value, label},
    quoted,
    table::Row,
    words::{self, is_among},
};

const MAX_COLUMNS: usize = 64;
/// A column with more values has names or free text, unless its header says that it has a status.
const MAX_VALUES: usize = 16;
/// A column that sorts the lines into at most this many kinds may have a status in any language.
const MAX_KINDS: usize = 5;
const SHOWN_VALUES: usize = 6;
/// In a condition, it stands for every value.
const ANY: &str = "*";
/// Stands for every value but the empty one.
const FILLED: &str = "(filled)";

const HEADERS: &str =
    "status state approval decision estado statut stato durum zahlungsstatus статус 状态 状態 상태";
/// "Approval date" has no status.
const DETAIL_WORDS: &str = "date time id by level";
/// A header of only these words is exempt from `has_kinds`. Omitting a word only stops more lists, but adding one can let
/// a line be paid that is not due.
const DESCRIBING_WORDS: &str = "name first last department dept team division office branch site location city country \
    region role title position job category project client customer vendor supplier merchant company employee payee user \
    pool worker period month week cost center centre description hours days quantity bonus fee business unit \
    invoice currency ccy type scheme";
/// With any other word, as in "KYC status", the value "completed" is not about the payment.
const PAYMENT_WORDS: &str = "payment payout pay withdrawal withdraw transfer transaction tx request invoice";
const REFUSED_WORDS: &str = "rejected reject declined denied refused cancelled canceled cancel failed failure void voided \
    expired revoked reversed refunded blocked frozen suspended hold held unapproved abgelehnt storniert fehlgeschlagen \
    rechazado cancelado rejeitado rejeté refusé annulé отклонено отклонен отменено отменен 拒绝 驳回 取消 失败";
/// Whole values, without blanks.
const REFUSED_VALUES: &str = "notapproved donotpay";
const PAID_WORDS: &str = "paid completed complete sent done settled processed success successful succeeded bezahlt \
    ausgezahlt pagado pago payé выплачено оплачено 已完成 已支付 成功";
const YES_OR_NO: &str =
    "yes no y n true false 1 0 x ✓ ✔ ja nein nee wahr falsch oui non vrai faux sí si sim não да нет 是 否";

/// What a line is to the group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    /// This run would cause its payment.
    New,
    /// An earlier run of the same list has sent it, and it can still be stopped.
    Open,
    /// An earlier run of the same list has sent it, and it is paid.
    Sent,
    /// Another list has sent it, or it is not selected.
    Other,
}

/// The columns of a list that have a status, yes and no, a few repeated values, or text on only some lines.
#[derive(Debug, Default)]
pub struct Statuses {
    lines: Vec<usize>,
    columns: Vec<Column>,
}

/// The conditions of `--where`: for each column, the values of which a line must have one.
pub(super) struct Selection(HashMap<usize, Vec<String>>);

#[derive(Debug)]
struct Column {
    at: usize,
    name: String,
    label: String,
    flag: String,
    has_status_header: bool,
    /// Each value in lower case, with its number.
    values: HashMap<String, u32>,
    of_lines: Vec<u32>,
}

impl Selection {
    pub(super) fn new(head: &Head<'_>, conditions: &[(String, String)]) -> Result<Self, ListError> {
        let mut columns: HashMap<usize, Vec<String>> = HashMap::new();
        for (name, value) in conditions {
            columns.entry(by_choice(head, name)?).or_default().push(value.trim().to_lowercase());
        }
        Ok(Self(columns))
    }

    pub(super) fn has(&self, row: &Row<'_>) -> bool {
        self.0.iter().all(|(at, values)| {
            let field = row.field(*at).to_lowercase();
            values.iter().any(|value| value == ANY || *value == field || value == FILLED && !field.is_empty())
        })
    }
}

impl Statuses {
    /// Leaves out the columns about which the user has decided.
    pub(super) fn find(head: &Head<'_>, columns: &Columns, selection: &Selection) -> Self {
        let open = columns.unused().filter(|at| !selection.0.contains_key(at));
        let mut open = Vec::from_iter(open);
        open.sort_by_key(|at| !is_status_header(head.name(*at)));
        let columns = open.into_iter().take(MAX_COLUMNS).map(|at| Column::new(head, at));
        let mut all = Self { lines: Vec::new(), columns: columns.collect() };
        for row in head.payments() {
            all.lines.push(row.number);
            all.columns.iter_mut().for_each(|column| column.add(row.field(column.at)));
        }
        all.columns.retain(|column| column.has_status() || column.is_partly_filled());
        all
    }

    /// The first unpaid line and all causes, if a column forbids paying those lines.
    pub fn objections(&self, standing_of: impl Fn(usize) -> Standing) -> Vec<(usize, String)> {
        let lines = Vec::from_iter(self.lines.iter().map(|line| (*line, standing_of(*line))));
        let causes = self.columns.iter().filter_map(|column| column.objection(&lines));
        Vec::from_iter(causes.reduce(|(line, all), (_, cause)| (line, format!("{all}. Also, {cause}"))))
    }
}

impl Column {
    fn new(head: &Head<'_>, at: usize) -> Self {
        let name = head.name(at);
        Self {
            at,
            name: name.to_owned(),
            label: label(head, at),
            flag: flag_value(head, at),
            has_status_header: is_status_header(name) && !words::has(name, DETAIL_WORDS),
            values: HashMap::new(),
            of_lines: Vec::new(),
        }
    }

    fn add(&mut self, field: &str) {
        let value =
            if field.is_empty() || self.has_few_values() { field.to_lowercase() } else { FILLED.to_owned() };
        let next = self.values.len() as u32;
        self.of_lines.push(*self.values.entry(value).or_insert(next));
    }

    fn has_few_values(&self) -> bool {
        self.has_status_header || self.values.len() <= MAX_VALUES
    }

    fn has_status(&self) -> bool {
        let is_status = |value: &String| {
            [REFUSED_WORDS, REFUSED_VALUES, PAID_WORDS, "approved"]
                .iter()
                .any(|all| is_among(&plain(value), all))
        };
        self.has_status_header
            || self.has_few_values() && (self.values.keys().any(is_status) || self.has_yes_and_no())
            || self.has_kinds()
    }

    /// Whether a few words or codes repeat in the column. A number of one or two digits counts as a code.
    fn has_kinds(&self) -> bool {
        let is_kind = |value: &String| value.len() <= 2 || value.contains(char::is_alphabetic);
        let header = words::all(&self.name);
        self.values.len() <= MAX_KINDS.min(self.of_lines.len().saturating_sub(1))
            && self.values.keys().all(is_kind)
            && !words::has(&self.name, DETAIL_WORDS)
            && (header.is_empty() || !header.iter().all(|word| is_among(word, DESCRIBING_WORDS)))
    }

    /// A reason, a date, a signature or a transaction marks its line. A bonus does not.
    fn is_partly_filled(&self) -> bool {
        let is_text = |value: &String| {
            let is_date = value.split('.').count() == 3;
            value != FILLED && (is_date || !value.chars().all(|it| it.is_ascii_digit() || ".,".contains(it)))
        };
        self.values.contains_key("")
            && (self.values.keys().any(is_text) || words::has(&self.name, PAID_WORDS))
    }

    /// A single letter, a digit or a sign counts only if the column has nothing else.
    fn has_yes_and_no(&self) -> bool {
        let mut filled = self.values.keys().filter(|value| !value.is_empty());
        filled.clone().any(|value| value.len() > 1 && is_among(value, YES_OR_NO))
            || filled.all(|value| is_among(value, YES_OR_NO) || !value.contains(char::is_alphanumeric))
    }

    fn objection(&self, lines: &[(usize, Standing)]) -> Option<(usize, String)> {
        let (first, _) =
            lines.iter().find(|(_, standing)| matches!(standing, Standing::New | Standing::Open))?;
        let values: HashMap<u32, &str> =
            self.values.iter().map(|(value, at)| (*at, value.as_str())).collect();
        let (has_status, has_yes_and_no) = (self.has_status(), self.has_yes_and_no());
        // A list may mark the lines that its earlier runs have paid.
        let compared = lines.iter().zip(&self.of_lines).filter_map(|((_, standing), at)| {
            let value = if has_status || values[at].is_empty() { values[at] } else { FILLED };
            let is_compared = match standing {
                Standing::New => true,
                Standing::Open | Standing::Sent => !says_paid(value),
                Standing::Other => has_yes_and_no,
            };
            is_compared.then_some(value)
        });
        let (compared, Self { label, flag, .. }) = (BTreeSet::from_iter(compared), self);
        let shown = Vec::from_iter(compared.iter().take(SHOWN_VALUES).map(|value| quoted(value))).join(", ");
        let cause = match compared.first() {
            _ if compared.len() > 1 => {
                format!("the lines differ in the column {label} ({shown}), so some may not be due")
            }
            Some(value) if says_refused(value) => {
                format!("{shown} in the column {label} says that the line must not be paid")
            }
            // Some programs mark a whole batch as paid when they export it.
            Some(value)
                if says_paid(value)
                    && is_about_payment(&self.name)
                    && !values.values().all(|it| says_paid(it)) =>
            {
                format!(
                    "{shown} in the column {label} says that the line was paid already, but the group has no payment with its id"
                )
            }
            _ => return None,
        };
        Some((
            *first,
            format!(
                "{cause}. Select the lines to pay with --where {flag}=VALUE, or all with --where {flag}='{ANY}'"
            ),
        ))
    }
}

pub(super) fn is_status_header(name: &str) -> bool {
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
