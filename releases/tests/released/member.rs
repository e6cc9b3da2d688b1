//! Runs today's programs on a copy of a frozen member, without a Kaspa node and without peers.

use std::{
    fs::{self, File},
    io::{Read, Write},
    net::{Ipv4Addr, SocketAddr, TcpStream},
    path::{Path, PathBuf},
    process::{Child, Command},
    time::{Duration, Instant},
};

use igra_config::Config;
use igra_ports::free_port;
use serde_json::Value;
use tempfile::TempDir;

use crate::frozen;

const TOKEN: &str = "a-token-that-guards-nothing";
const PATIENCE: Duration = Duration::from_secs(120);

pub struct Member {
    pub config: Config,
    /// The answers that the frozen program gave when it started on this store.
    pub answers: Value,
    folder: TempDir,
}

/// A process that is killed when the value is dropped.
pub struct Running(Child);

impl Member {
    /// With the frozen store.
    pub fn of(release: &Path) -> Self {
        let member = Self::with_new_volume(release);
        let archive = release.join("member/data.tar.gz");
        frozen::output(Command::new("tar").arg("-xzf").arg(archive).arg("-C").arg(member.folder.path()));
        member
    }

    /// With the copy from `igra database save`.
    pub fn with_saved_database(release: &Path) -> Self {
        let member = Self::with_new_volume(release);
        let copy = release.join("saved").read_dir().unwrap().next().unwrap().unwrap().path();
        fs::create_dir(&member.config.data_dir).unwrap();
        frozen::output(Command::new("tar").arg("-xf").arg(copy).arg("-C").arg(&member.config.data_dir));
        member
    }

    pub fn with_new_volume(release: &Path) -> Self {
        let folder = tempfile::tempdir().unwrap();
        for file in ["config.yaml", "policy.yaml", "tokens.yaml", "signing.key", "transport.key"] {
            fs::copy(release.join("member").join(file), folder.path().join(file)).unwrap();
        }
        let file = folder.path().join("config.yaml");
        let mut config = Config::load(&file).unwrap();
        // The frozen ports may belong to another program now.
        (config.api.listen, config.admin.listen) = (free_port().unwrap(), free_port().unwrap());
        config.gossip.listen = (Ipv4Addr::LOCALHOST, 0).into();
        config.kaspa_node.endpoints = vec![format!("grpc://{}", free_port().unwrap())];
        for member in &mut config.members {
            member.addresses = vec![free_port().unwrap().to_string().parse().unwrap()];
        }
        fs::write(file, config.to_yaml()).unwrap();
        Self { config, answers: frozen::value(&release.join("answers.json")), folder }
    }

    pub fn start(&self) -> Running {
        let log = self.folder.path().join("signer.log");
        let mut running = Running::spawn(self.command(&["run"]).stderr(File::create(&log).unwrap()));
        running.wait_until(&log, || self.command(&["halt", "status"]).output().unwrap().status.success());
        running.wait_until(&log, || http(self.config.api.listen, "GET /v1/identity", "").is_some());
        running
    }

    /// A command of `igra-signer` beside this member.
    pub fn command(&self, arguments: &[&str]) -> Command {
        let mut command = frozen::program("igra-signer");
        command.args(arguments).arg("--config").arg(self.folder.path().join("config.yaml"));
        command
    }

    pub fn json(&self, arguments: &[&str]) -> Value {
        serde_json::from_str(&frozen::output(self.command(arguments).args(["--output", "json"]))).unwrap()
    }

    pub fn ask(&self, route: &str, body: &str) -> (u16, Value) {
        let (status, text) = http(self.config.api.listen, route, body).expect("the signer answers");
        (status, serde_json::from_str(&text).unwrap())
    }

    pub fn store(&self) -> PathBuf {
        self.config.data_dir.join("store")
    }
}

impl Running {
    pub fn spawn(command: &mut Command) -> Self {
        Self(command.spawn().unwrap())
    }

    /// Fails with the log if the process ends first.
    pub fn wait_until(&mut self, log: &Path, is_ready: impl Fn() -> bool) {
        let begun = Instant::now();
        while !is_ready() {
            assert!(
                self.0.try_wait().unwrap().is_none() && begun.elapsed() < PATIENCE,
                "{}",
                frozen::text(log)
            );
            std::thread::sleep(Duration::from_millis(100));
        }
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// The status and the body of the answer, if one comes.
pub fn http(to: SocketAddr, route: &str, body: &str) -> Option<(u16, String)> {
    let (mut stream, length, mut answer) = (TcpStream::connect(to).ok()?, body.len(), String::new());
    stream.set_read_timeout(Some(PATIENCE)).ok()?;
    let request = format!(
        "{route} HTTP/1.0\r\nhost: {to}\r\nauthorization: Bearer {TOKEN}\r\ncontent-type: application/json\r\n\
         content-length: {length}\r\n\r\n{body}"
    );
    stream.write_all(request.as_bytes()).ok()?;
    stream.read_to_string(&mut answer).ok()?;
    let (head, body) = answer.split_once("\r\n\r\n")?;
    Some((head.split(' ').nth(1)?.parse().ok()?, body.to_owned()))
}
