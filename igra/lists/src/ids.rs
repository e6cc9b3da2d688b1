//! Derives the ids of a list that has only a name, and finds the columns that could have a list's own ids.

use std::collections::HashSet;

use igra_config::text::is_invisible;
use igra_group::tagged_hash;

use super::{
    Columns, address,
    column_names::{is_about_others, plain, says_id},
    head::Head,
    labels::{flag_value, label},
    table::Row,
};
use igra_events::limits::ID_BYTES;

/// The number of payments that are sampled to find the columns with distinct values.
const SAMPLE: usize = 256;
const MAX_COLUMNS: usize = 256;
/// The limit on candidate id columns, because the group is queried for each of their fields.
const MAX_CANDIDATES: usize = 4;

/// Whether a list without ids would give this id to a payment to this address, under some name.
pub fn is_derived_id(id: &str, recipient: &str) -> bool {
    id.contains(&format!("-{}-", hex::encode(&hash_of(recipient)[..8])))
}

/// What precedes the own ids of a list with this name.
pub fn scope_of(name: &str) -> String {
    format!("{name}/")
}

/// Whether the list with this name would give this id to a payment to this address.
pub fn is_of_list(name: &str, id: &str, recipient: &str) -> bool {
    id.starts_with(&scope_of(name))
        || id.starts_with(&format!("{name}-{}-", hex::encode(&hash_of(recipient)[..8])))
}

/// The id of the `count`th line with one address. It depends neither on the line's position nor on its amount, so a
/// sorted or corrected list pays nobody again.
pub(super) fn derived(name: &str, hash: &[u8; 32], count: usize) -> String {
    format!("{name}-{}-{count}", hex::encode(&hash[..8]))
}

pub(super) fn hash_of(recipient: &str) -> [u8; 32] {
    tagged_hash("igra.dev 2026 id of a line", recipient.as_bytes())
}

/// The columns that are not read as ids, but in which most payments have a valid id of their own.
pub(super) struct Candidates {
    /// The columns that look like the ids of payments. Only these are offered to the user.
    pub likely: Vec<usize>,
    /// The rest, such as the ids of customers. A user may have chosen one all the same.
    pub unlikely: Vec<usize>,
}

impl Candidates {
    pub(super) fn find(head: &Head<'_>, columns: &Columns) -> Self {
        let rows = Vec::from_iter(head.payments().take(SAMPLE));
        let ids = |at: usize| rows.iter().filter_map(move |row| id_in(row, at));
        let is_free = |at: &usize| Some(*at) != columns.id && *at != columns.address && *at != columns.amount;
        let is_distinct = |at: &usize| 2 * ids(*at).collect::<HashSet<&str>>().len() > rows.len();
        // A code such as RE-301 needs no known header.
        let is_code = |id: &str| {
            id.starts_with(char::is_alphabetic) && id.ends_with(char::is_numeric) && !address::is_like(id)
        };
        let is_likely = |at: &usize| {
            let name = head.name(*at);
            let is_text = Some(*at) == columns.memo || plain(name).is_empty();
            !is_text && !is_about_others(name) && (says_id(name) || ids(*at).all(is_code))
        };
        let all = (0..columns.width.min(MAX_COLUMNS)).filter(is_free).filter(is_distinct);
        let (mut likely, mut unlikely): (Vec<usize>, Vec<usize>) = all.partition(is_likely);
        likely.sort_by_key(|at| !says_id(head.name(*at)));
        likely.truncate(MAX_CANDIDATES);
        unlikely.truncate(MAX_CANDIDATES - likely.len());
        Self { likely, unlikely }
    }

    /// How to use one of the likely columns, for a person. `None` if there is none.
    pub(super) fn offer(&self, head: &Head<'_>) -> Option<String> {
        let first = *self.likely.first()?;
        let gaps = Vec::from_iter(self.likely.iter().map(|at| (*at, first_gap(head, *at))));
        let complete = Vec::from_iter(gaps.iter().filter(|(_, gap)| gap.is_none()).map(|(at, _)| *at));
        if complete.is_empty() {
            return Some(format!(
                "If the column {} identifies each payment, correct line {}, which has no valid id of its own there",
                label(head, first),
                gaps[0].1?
            ));
        }
        let each =
            |text: fn(&Head<'_>, usize) -> String| Vec::from_iter(complete.iter().map(|at| text(head, *at)));
        Some(format!(
            "If the column {} identifies each payment, also in later lists, use --id-column {}",
            each(label).join(" or "),
            each(flag_value).join(" or --id-column ")
        ))
    }
}

/// A field, if it is a valid id.
pub(super) fn id_in<'r>(row: &'r Row<'_>, at: usize) -> Option<&'r str> {
    let id = row.field(at).trim_matches(is_invisible);
    ((1..=ID_BYTES).contains(&id.len()) && id.bytes().all(|byte| byte.is_ascii_graphic())).then_some(id)
}

/// The first line whose field in this column is not a valid id, or repeats an earlier one.
fn first_gap(head: &Head<'_>, at: usize) -> Option<usize> {
    let mut seen = HashSet::new();
    head.payments()
        .find(|row| id_in(row, at).is_none_or(|id| !seen.insert(id.to_owned())))
        .map(|row| row.number)
}
