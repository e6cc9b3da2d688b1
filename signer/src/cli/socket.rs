//! `igra-signer socket`: joins the standard streams to the local signer's API, so that `igra` can call it through an exec.

use std::{
    fs::File,
    io::{self, Read, Write},
    net::Shutdown,
    os::{fd::AsFd, unix::net::UnixStream},
    path::PathBuf,
    thread,
};

use anyhow::Context;
use clap::Args;
use igra_config::{Config, defaults::CONFIG_FILE};

use crate::api::socket;

pub(super) const EXAMPLES: &str = "Examples:
  (printf 'GET /v1/group HTTP/1.1\\r\\n\\r\\n'; sleep 1) | igra-signer socket

The command prints an empty line once it is connected, and ends with its input or with the connection.";

#[derive(Debug, Args)]
pub(super) struct Socket {
    /// The config.yaml of the local signer
    #[arg(long, value_name = "FILE", default_value = CONFIG_FILE)]
    config: PathBuf,
}

impl Socket {
    pub(super) fn run(self) -> anyhow::Result<()> {
        let path = socket::path(&Config::load(&self.config)?.data_dir);
        let mut stream = UnixStream::connect(&path)
            .with_context(|| format!("no signer responds at {}", path.display()))?;
        // `Stdout` would hold back a response that does not end with a newline.
        let (mut output, mut requests) =
            (File::from(io::stdout().as_fd().try_clone_to_owned()?), stream.try_clone()?);
        output.write_all(b"\n")?;
        thread::spawn(move || copy(&mut io::stdin(), &mut requests).and(requests.shutdown(Shutdown::Both)));
        copy(&mut stream, &mut output)?;
        Ok(())
    }
}

/// With concrete types, `io::copy` calls `splice`, which locks a pipe against its other end while it waits.
fn copy(from: &mut dyn Read, to: &mut dyn Write) -> io::Result<u64> {
    io::copy(from, to)
}
