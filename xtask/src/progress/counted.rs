//! Reads the output of a long program to find out how much of its work is done.

use crate::progress::grouped;

/// The things that can be counted in a program's output.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Counted {
    /// Nothing, so only the last line is shown.
    Nothing,
    /// The crates that cargo has built, read from its progress bar: `Building [==>   ] 120/944: tokio`. After the
    /// build, the tests that have passed.
    Cargo,
    /// The packages that `go build -v` has compiled, out of this number.
    Go { packages: usize },
}

/// The progress of a program, as far as its output has been read.
pub struct Far {
    counted: Counted,
    unfinished: String,
    done: usize,
    of: usize,
    passed: usize,
    last: String,
}

impl Far {
    /// Starts without any output.
    pub fn new(counted: Counted) -> Far {
        let of = if let Counted::Go { packages } = counted { packages } else { 0 };
        Far { counted, unfinished: String::new(), done: 0, of, passed: 0, last: String::new() }
    }

    /// Reads the next piece of output.
    pub fn read(&mut self, piece: &str) {
        let text = std::mem::take(&mut self.unfinished) + piece;
        // A progress bar ends with a carriage return, so that the next one overwrites it.
        let (whole, unfinished) = text.rsplit_once(['\r', '\n']).unwrap_or(("", &text));
        unfinished.clone_into(&mut self.unfinished);
        for line in whole.split(['\r', '\n']).map(|line| unerased(line).trim()) {
            if !line.is_empty() {
                self.take(line);
            }
        }
    }

    /// How many crates cargo has still to compile, while it compiles.
    pub fn crates_left(&self) -> Option<usize> {
        let is_compiling = self.counted == Counted::Cargo && self.done > 0 && self.passed == 0;
        is_compiling.then(|| self.of.saturating_sub(self.done))
    }

    /// The progress as text, for example `412 of 944 done: librocksdb-sys`.
    pub fn shown(&self) -> String {
        let last = if self.last.is_empty() { "(no output yet)" } else { &self.last };
        if self.passed > 0 {
            return format!("{} tests passed: {last}", grouped(self.passed));
        }
        match self.counted {
            _ if self.done == 0 => last.to_owned(),
            Counted::Nothing => last.to_owned(),
            Counted::Cargo => format!("{} of {} done: {last}", grouped(self.done), grouped(self.of)),
            Counted::Go { .. } => format!("{} of {} packages: {last}", grouped(self.done), grouped(self.of)),
        }
    }

    fn take(&mut self, line: &str) {
        match self.counted {
            Counted::Nothing => line.clone_into(&mut self.last),
            Counted::Cargo => self.take_from_cargo(line),
            Counted::Go { .. } => {
                self.done += usize::from(!line.starts_with("go: "));
                line.clone_into(&mut self.last);
            }
        }
    }

    fn take_from_cargo(&mut self, line: &str) {
        if let Some((done, of, now)) = bar(line) {
            (self.done, self.of) = (done, of);
            now.clone_into(&mut self.last);
        } else if line.starts_with("test ") {
            self.passed += usize::from(line.ends_with("... ok"));
        } else if self.done == 0 || line.starts_with("Running ") || line.starts_with("Doc-tests ") {
            line.clone_into(&mut self.last);
        }
    }
}

/// Removes the progress bars from a finished log.
pub fn without_bars(log: &str) -> String {
    let kept = |line: &str| unerased(line.rsplit('\r').next().unwrap_or_default()).to_owned();
    log.split('\n').map(kept).collect::<Vec<_>>().join("\n")
}

/// Removes the code with which cargo erases its progress bar before it writes a line.
fn unerased(line: &str) -> &str {
    line.strip_prefix("\u{1b}[K").unwrap_or(line)
}

/// The two numbers of cargo's progress bar, and the crates that are being compiled.
fn bar(line: &str) -> Option<(usize, usize, &str)> {
    let (_, numbers) = line.strip_prefix("Building [")?.split_once("] ")?;
    let (numbers, now) = numbers.split_once(": ").unwrap_or((numbers, ""));
    let (done, of) = numbers.split_once('/')?;
    Some((done.trim().parse().ok()?, of.trim().parse().ok()?, now.trim()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn after(counted: Counted, pieces: &[&str]) -> String {
        let mut far = Far::new(counted);
        for piece in pieces {
            far.read(piece);
        }
        far.shown()
    }

    #[test]
    fn cargos_progress_bar_is_read() {
        let pieces =
            ["   Compiling syn v2.0.1\n    Building [=>    ] 12/19", "44: syn, quote(build)   \r    Buil"];
        assert_eq!(after(Counted::Cargo, &pieces), "12 of 1 944 done: syn, quote(build)");
        assert_eq!(
            after(Counted::Cargo, &["    Blocking waiting for file lock\n"]),
            "Blocking waiting for file lock"
        );
    }

    #[test]
    fn tests_are_counted_once_they_run() {
        let pieces = [
            "    Building [=======> ] 943/944: igra-sim(test)\r\u{1b}[K    Finished `test` profile\n",
            "     Running tests/rules.rs\ntest one ... ok\ntest two ... FAILED\n",
        ];
        assert_eq!(after(Counted::Cargo, &pieces), "1 tests passed: Running tests/rules.rs");
    }

    #[test]
    fn go_packages_are_counted_but_not_their_downloads() {
        let counted = Counted::Go { packages: 3_134 };
        assert_eq!(after(counted, &["go: downloading k8s.io/api\n"]), "go: downloading k8s.io/api");
        let pieces = ["go: downloading k8s.io/api\nerrors\n", "k8s.io/api/core/v1\n"];
        assert_eq!(after(counted, &pieces), "2 of 3 134 packages: k8s.io/api/core/v1");
    }

    #[test]
    fn a_finished_log_has_no_progress_bars() {
        let log = "   Compiling a\n    Building [=> ] 1/2: b\r\u{1b}[K   Compiling b\n    Finished\n";
        assert_eq!(without_bars(log), "   Compiling a\n   Compiling b\n    Finished\n");
    }
}
