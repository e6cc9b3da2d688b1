//! Prints lines of progress, each with the time since the start.

use std::time::Instant;

/// Prints progress for people to standard error. Standard output is for results.
#[derive(Clone, Copy, Debug)]
pub struct Progress {
    start: Instant,
    subject: Option<&'static str>,
}

impl Progress {
    /// The clock starts now.
    pub fn start() -> Self {
        Self { start: Instant::now(), subject: None }
    }

    /// The same clock, for lines that begin with this subject.
    pub(crate) fn about(self, subject: &'static str) -> Self {
        Self { subject: Some(subject), ..self }
    }

    pub fn say(&self, line: impl AsRef<str>) {
        let subject = self.subject.map(|subject| format!("{subject}: ")).unwrap_or_default();
        eprintln!("[{:6.2} s] {subject}{}", self.start.elapsed().as_secs_f64(), line.as_ref());
    }
}
