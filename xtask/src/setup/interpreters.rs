//! Provides Node.js and Python in the versions that the client packages require.

use std::{env, ffi::OsString, process::Command};

use anyhow::{Result, ensure};

use super::Environment;
use crate::{
    places::Places,
    programs::{command, output},
};

pub struct Interpreter {
    program: &'static str,
    oldest: (u32, u32),
    environment: Environment<'static>,
}

pub const NODE: Interpreter = Interpreter {
    program: "node",
    oldest: (26, 0),
    environment: Environment { name: "nodejs-26", packages: &["nodejs=26"] },
};
pub const PYTHON: Interpreter = Interpreter {
    program: "python3",
    oldest: (3, 15),
    environment: Environment { name: "python-3.15", packages: &["python=3.15", "pip"] },
};

impl Interpreter {
    /// Takes the interpreter from conda-forge, unless the machine has a recent one.
    pub fn provide(&self, places: &Places) -> Result<()> {
        let is_recent = || parse_version(&self.version(places)) >= Some(self.oldest);
        if !is_recent() {
            self.environment.provide(places)?;
        }
        let (major, minor) = self.oldest;
        ensure!(is_recent(), "install {} {major}.{minor} or newer, or micromamba", self.program);
        Ok(())
    }

    /// A command for the interpreter that setup has chosen.
    pub fn command(&self, places: &Places, arguments: &[&str]) -> Command {
        let mut interpreter = command(self.program, arguments);
        interpreter.env("PATH", path(places));
        interpreter
    }

    /// The output of `--version`. It is empty if the interpreter is missing.
    pub fn version(&self, places: &Places) -> String {
        output(&mut self.command(places, &["--version"])).unwrap_or_default()
    }
}

/// The value of `PATH` under which `node` and `python3` are the ones that setup has chosen.
pub fn path(places: &Places) -> OsString {
    let path = env::var_os("PATH").unwrap_or_default();
    let own = [NODE, PYTHON].into_iter().filter_map(|it| it.environment.installed(places));
    env::join_paths(own.map(|prefix| prefix.join("bin")).chain(env::split_paths(&path))).unwrap_or(path)
}

fn parse_version(text: &str) -> Option<(u32, u32)> {
    let mut numbers = text.trim_start_matches(|it: char| !it.is_ascii_digit()).split('.');
    Some((numbers.next()?.parse().ok()?, numbers.next()?.parse().ok()?))
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_versions_of_both_interpreters_are_read() {
        assert_eq!(
            ["v26.15.1\n", "Python 3.9.2\n", "Python 3.15.0rc1\n", ""].map(super::parse_version),
            [Some((26, 15)), Some((3, 9)), Some((3, 15)), None]
        );
    }
}
