//! The errors of configuration files. Each one names the file, the place in it, the key and the mistake.

use std::{
    fmt,
    path::{Path, PathBuf},
};

#[derive(Debug, thiserror::Error)]
pub enum ConfigError {
    /// There is no such file, or this user may not read it.
    #[error("could not read {}", file.display())]
    Read { file: PathBuf, source: std::io::Error },
    /// The file was read, but its content cannot be used.
    #[error(transparent)]
    Invalid(Box<Problem>),
}

/// A mistake, and its place.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub struct Problem {
    /// The file with the mistake; empty where the checked value came from no file.
    pub file: PathBuf,
    /// Line and column, counted from 1, where they are known.
    pub place: Option<(usize, usize)>,
    /// The environment variable with the mistake, if it was not in the file.
    pub variable: Option<String>,
    /// The key with dots, for example `members.0.publicKey`. Empty for the file as a whole.
    pub key: String,
    /// The mistake, explained to the person who made it.
    pub what: String,
}

impl Problem {
    pub(crate) fn at(file: &Path, key: impl Into<String>, what: impl fmt::Display) -> Self {
        Self { file: file.to_owned(), place: None, variable: None, key: key.into(), what: what.to_string() }
    }

    /// From an error of the YAML reader: `volumes[0]: unknown field …, expected … at line 3 column 5`.
    pub(crate) fn from_yaml(file: &Path, error: &serde_yaml::Error) -> Self {
        let place = error.location().map(|at| (at.line(), at.column()));
        let text = error.to_string();
        let text = text.split(" at line ").next().unwrap_or_default();
        let (path, what) = match text.split_once(": ") {
            Some((path, what)) if !path.contains(' ') => (path.replace('[', ".").replace(']', ""), what),
            Some(_) | None => (String::new(), text),
        };
        Self { place, ..Self::at(file, join(&path, field_in(what)), what) }
    }
}

/// The field that an "unknown field" or "missing field" message is about. It is in the first pair of backticks.
fn field_in(what: &str) -> Option<&str> {
    let about_a_field = what.starts_with("unknown field") || what.starts_with("missing field");
    about_a_field.then(|| what.split('`').nth(1)).flatten()
}

pub(crate) fn join(path: &str, field: Option<&str>) -> String {
    match field {
        Some(field) if path.is_empty() => field.to_owned(),
        Some(field) => format!("{path}.{field}"),
        None => path.to_owned(),
    }
}

impl From<Problem> for ConfigError {
    fn from(problem: Problem) -> Self {
        Self::Invalid(Box::new(problem))
    }
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.variable {
            Some(variable) => {
                write!(f, "environment variable {variable} (overriding {})", self.file.display())?
            }
            None => write!(f, "{}", self.file.display())?,
        }
        if let Some((line, column)) = self.place {
            write!(f, ", line {line} column {column}")?;
        }
        if !self.key.is_empty() {
            write!(f, ", key {}", self.key)?;
        }
        write!(f, ": {}", self.what)
    }
}
