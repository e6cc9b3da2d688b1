//! Finds the numbers in a text, each with the words that may be its unit.

/// A number and its neighbors. A word that is missing is empty.
pub(super) struct Quantity<'a> {
    pub before: &'a str,
    number: String,
    /// The two words that follow the number.
    pub after: [&'a str; 2],
    /// No letter touches the number, as one does in the reference "15ABC".
    pub stands_apart: bool,
}

impl Quantity<'_> {
    /// Whether the number may equal an amount, whichever decimal mark each of them uses.
    pub fn may_equal(&self, amount: &str) -> bool {
        // Reading a huge amount again for each number of a text would take quadratic time.
        amount.len() > 100 || readings(&self.number).any(|own| readings(amount).any(|other| own == other))
    }
}

pub(super) fn find(text: &str) -> Vec<Quantity<'_>> {
    let words = Vec::from_iter(text.split_whitespace().map(trim).filter(|word| !word.is_empty()));
    let word = |at: usize| words.get(at).copied().unwrap_or_default();
    let mut found: Vec<Quantity<'_>> = Vec::new();
    for (at, (prefix, number, suffix)) in (0..words.len()).filter_map(|at| Some((at, split(word(at))?))) {
        let previous = at.checked_sub(1).map_or("", word);
        let quantity = Quantity {
            before: if prefix.is_empty() { previous } else { prefix },
            number: number.to_owned(),
            after: if suffix.is_empty() { [word(at + 1), word(at + 2)] } else { [suffix, word(at + 1)] },
            stands_apart: prefix.is_empty() && suffix.is_empty(),
        };
        // "1 500" may be one number or two.
        let is_group =
            prefix.is_empty() && number.split(['.', ',']).next().is_some_and(|whole| whole.len() == 3);
        let start =
            found.last().filter(|last| is_group && last.after[0] == word(at) && last.number.len() < 20);
        let joined = start.map(|start| Quantity {
            before: start.before,
            number: format!("{}{number}", start.number),
            ..quantity
        });
        found.push(quantity);
        found.extend(joined);
    }
    found
}

/// Splits a word with exactly one number into what comes before it, the number, and what comes after it.
fn split(word: &str) -> Option<(&str, &str, &str)> {
    let start = word.find(|letter: char| letter.is_ascii_digit())?;
    let end = word.rfind(|letter: char| letter.is_ascii_digit())? + 1;
    let number = &word[start..end];
    let is_number = number.chars().all(|letter| letter.is_ascii_digit() || ".,'’".contains(letter));
    is_number.then(|| (trim(&word[..start]), number, trim(&word[end..])))
}

fn trim(word: &str) -> &str {
    word.trim_matches(|letter: char| letter.is_ascii_punctuation() && letter != '$')
}

/// The whole part and the fraction of a number. "1,500" has two readings.
fn readings(number: &str) -> impl Iterator<Item = (String, String)> {
    let digits = |text: &str| String::from_iter(text.chars().filter(char::is_ascii_digit));
    let (whole, fraction) = number.rsplit_once(['.', ',']).unwrap_or((number, ""));
    let fraction = digits(fraction);
    let grouped = (fraction.len() == 3).then(|| (digits(number), String::new()));
    [(digits(whole), fraction.trim_end_matches('0').to_owned())].into_iter().chain(grouped)
}
