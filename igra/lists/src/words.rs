//! Splits names and remarks into words.

/// The words of a text, in lower case. "amountKAS" has two, "wKAS" has one, and "金额KAS" has only "kas".
pub(super) fn of(text: &str) -> Vec<String> {
    let (mut spaced, mut lowercase) = (String::new(), 0);
    for letter in text.chars() {
        if letter.is_uppercase() && lowercase > 1 {
            spaced.push(' ');
        }
        lowercase = if letter.is_lowercase() { lowercase + 1 } else { 0 };
        spaced.push(if letter.is_lowercase() || letter.is_uppercase() { letter } else { ' ' });
    }
    spaced.split_whitespace().map(str::to_lowercase).collect()
}

/// The words that `of` finds, followed by each run of letters in a script without letter case.
pub(super) fn all(text: &str) -> Vec<String> {
    let runs =
        text.split(|letter: char| !letter.is_alphabetic() || letter.is_lowercase() || letter.is_uppercase());
    of(text).into_iter().chain(runs.filter(|run| !run.is_empty()).map(str::to_owned)).collect()
}

/// The first word of `list` that a text has. Signs, and scripts without letter case, need no blanks around them.
pub(super) fn find<'a>(text: &str, list: &'a str) -> Option<&'a str> {
    let words = of(text);
    list.split(' ').find(|wanted| match wanted.starts_with(char::is_lowercase) {
        true => words.iter().any(|word| word == wanted),
        false => text.contains(wanted),
    })
}

pub(super) fn has(text: &str, list: &str) -> bool {
    find(text, list).is_some()
}

/// Whether a word, in any letter case, is in the space-separated `list`.
pub(super) fn is_among(word: &str, list: &str) -> bool {
    list.split(' ').any(|other| other.eq_ignore_ascii_case(word))
}
