//! Names columns for the user, and finds them by such a name.

use super::{ListError, column_names::plain, head::Head, quoted, table::column_letters};

/// A column as the user can name it in a flag: by its header if that is unique, and otherwise by its letter.
pub(super) fn label(head: &Head<'_>, at: usize) -> String {
    let (name, letters) = (head.name(at), column_letters(at));
    match with_name(head, name).len() {
        _ if name.is_empty() => letters,
        1 => quoted(name),
        _ => format!("{letters} ({})", quoted(name)),
    }
}

/// The value of a flag that chooses this column, safe to paste into a shell.
pub(super) fn flag_value(head: &Head<'_>, at: usize) -> String {
    let name = head.name(at);
    let is_safe = name.len() <= 100
        && name.starts_with(char::is_alphanumeric)
        && name.chars().all(|letter| letter.is_alphanumeric() || " _-.#()".contains(letter));
    if is_safe && with_name(head, name).len() == 1 { quoted(name) } else { column_letters(at) }
}

pub(super) fn by_choice(head: &Head<'_>, name: &str) -> Result<usize, ListError> {
    let by_letter = (0..head.names.len()).find(|at| column_letters(*at).eq_ignore_ascii_case(name));
    match (&with_name(head, name)[..], by_letter) {
        (&[at], _) | (&[], Some(at)) => Ok(at),
        (_, _) => {
            Err(ListError::UnknownColumn { name: quoted(name), columns: labels(head, 0..head.names.len()) })
        }
    }
}

pub(super) fn two_candidates(head: &Head<'_>, role: &'static str, mut places: [usize; 2]) -> ListError {
    places.sort_unstable();
    let [first, second] = places.map(|at| label(head, at));
    ListError::TwoCandidates { role, first, second }
}

pub(super) fn labels(head: &Head<'_>, places: impl Iterator<Item = usize>) -> String {
    let labels = Vec::from_iter(places.take(30).map(|at| label(head, at)));
    if labels.is_empty() { "none".to_owned() } else { labels.join(", ") }
}

fn with_name(head: &Head<'_>, name: &str) -> Vec<usize> {
    let name = plain(name);
    (0..head.names.len()).filter(|at| !head.name(*at).is_empty() && plain(head.name(*at)) == name).collect()
}
