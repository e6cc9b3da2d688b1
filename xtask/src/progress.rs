//! Prints the progress of xtask. Each line starts with the time since the start.

pub mod counted;
pub mod estimate;

use std::{
    fmt::Display,
    io::{IsTerminal, Write},
    sync::OnceLock,
    time::{Duration, Instant},
};

const ERASE_LINE: &str = "\r\u{1b}[K";

static START: OnceLock<Instant> = OnceLock::new();

/// Starts the clock.
pub fn start() {
    START.get_or_init(Instant::now);
}

/// Prints one line with the seconds since the start.
pub fn say(text: impl Display) {
    if cfg!(test) {
        // Only this macro's output is hidden for a test that passes.
        return println!("{text}");
    }
    let elapsed = START.get_or_init(Instant::now).elapsed().as_secs_f32();
    // Another step may have left its standing line there.
    let erase = if std::io::stdout().is_terminal() { ERASE_LINE } else { "" };
    // `println!` would panic if the output is closed, but xtask still has to clean up then.
    let _unread = writeln!(std::io::stdout(), "{erase}{elapsed:>7.1}s  {text}");
}

/// Shows the state of a long step. On a terminal it is one line that is overwritten every second. Otherwise it is a new
/// line every minute.
pub struct Standing {
    terminal: bool,
    said: Instant,
}

impl Standing {
    /// Starts the clock of the step.
    pub fn begin() -> Standing {
        Standing { terminal: std::io::stdout().is_terminal(), said: Instant::now() }
    }

    /// Shows the text, if it is time to.
    pub fn say(&mut self, text: impl FnOnce() -> String) {
        let every = Duration::from_secs(if self.terminal { 1 } else { 60 });
        if self.said.elapsed() < every {
            return;
        }
        self.said = Instant::now();
        if !self.terminal {
            return say(text());
        }
        let elapsed = START.get_or_init(Instant::now).elapsed().as_secs_f32();
        // A line that is too long for the terminal could not be overwritten.
        let line: String = format!("{elapsed:>7.1}s  {}", text()).chars().take(79).collect();
        write_over(&line);
    }
}

impl Drop for Standing {
    fn drop(&mut self) {
        if self.terminal {
            write_over("");
        }
    }
}

fn write_over(line: &str) {
    let mut terminal = std::io::stdout();
    let _unread = write!(terminal, "{ERASE_LINE}{line}").and_then(|()| terminal.flush());
}

/// A number with a blank between thousands: `1 944`.
pub fn grouped(number: usize) -> String {
    let digits = number.to_string();
    let groups = digits.as_bytes().rchunks(3).rev().map(String::from_utf8_lossy);
    groups.collect::<Vec<_>>().join(" ")
}

/// A length of time as people read it: `8.4s`, `12m05s`.
pub fn shown(length: Duration) -> String {
    let seconds = length.as_secs();
    if seconds < 60 {
        format!("{:.1}s", length.as_secs_f32())
    } else {
        format!("{}m{:02}s", seconds / 60, seconds % 60)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn thousands_are_separated_by_a_blank() {
        assert_eq!([7, 944, 1_944, 12_000_000].map(grouped), ["7", "944", "1 944", "12 000 000"]);
    }

    #[test]
    fn lengths_are_shown_in_seconds_or_minutes() {
        assert_eq!(shown(Duration::from_millis(8_400)), "8.4s");
        assert_eq!(shown(Duration::from_secs(725)), "12m05s");
    }
}
