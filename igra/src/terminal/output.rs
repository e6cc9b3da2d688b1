//! The form in which results and errors are printed.

use clap::ValueEnum;
use igra_config::text::visible;
use k8s_openapi::jiff::Timestamp;

/// The end of an error about a missing permission in Kubernetes.
pub const RIGHTS: &str = "docs/guides/grant-access.md lists the permissions of each role";

/// How results are printed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
pub enum Output {
    /// Human-readable text.
    #[default]
    Text,
    /// JSON, for scripts.
    Json,
}

/// The error and its causes. Only the message is taken from an answer of the API server.
pub fn in_words(error: &anyhow::Error) -> String {
    let mut words = Vec::new();
    for cause in error.chain() {
        if let Some(kube::Error::Api(status)) = cause.downcast_ref() {
            let is_about_rights = status.is_forbidden() && status.message.contains(" cannot ");
            words.push(if is_about_rights {
                format!("{} ({RIGHTS})", status.message)
            } else {
                status.message.clone()
            });
            break;
        }
        words.push(cause.to_string());
    }
    words.join(": ")
}

/// An apostrophe keeps a spreadsheet from running a cell as a formula. In some countries a semicolon begins a cell. A
/// second pass changes nothing.
pub fn as_text(cell: &str) -> String {
    let is_formula = |part: &str| part.trim_start_matches([' ', '"']).starts_with(['=', '+', '-', '@']);
    let shown = visible(cell);
    let parts = shown.split_inclusive(';').flat_map(|part| [if is_formula(part) { "'" } else { "" }, part]);
    parts.collect()
}

/// Each text once, with the names of the members that have it.
pub fn by_text(texts: impl IntoIterator<Item = (String, String)>) -> Vec<(String, String)> {
    let mut all: Vec<(String, String)> = Vec::new();
    for (member, text) in texts {
        match all.iter_mut().find(|(_, known)| *known == text) {
            Some((members, _)) => *members += &format!(", {member}"),
            None => all.push((member, text)),
        }
    }
    all
}

/// A text as one argument of an advised command.
pub fn shell_word(text: &str) -> String {
    shlex::Quoter::new().allow_nul(true).quote(text).unwrap_or_default().into_owned()
}

/// The present time in seconds since 1970.
pub fn now() -> u64 {
    Timestamp::now().as_second().unsigned_abs()
}

/// Seconds in the form that flags accept, such as `1h 30m`.
pub fn duration(seconds: u64) -> humantime::Duration {
    std::time::Duration::from_secs(seconds).into()
}

/// Seconds since 1970 as a date.
pub fn time(seconds: u64) -> Timestamp {
    i64::try_from(seconds)
        .ok()
        .and_then(|seconds| Timestamp::from_second(seconds).ok())
        .unwrap_or(Timestamp::MAX)
}
