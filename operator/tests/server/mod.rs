//! Runs a real etcd, API server and controller-manager on loopback, until the value is dropped.

mod chart;

use std::{
    env, fs,
    net::SocketAddr,
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    time::{Duration, Instant},
};

use anyhow::{Context, Result, bail};
use igra_ports::free_port;
use kube::{
    Client, Config,
    config::{KubeConfigOptions, Kubeconfig},
};
use tempfile::TempDir;

pub use chart::{CHART, IMAGE, NEXT_IMAGE};

/// How long a test waits for a change.
pub const PATIENCE: Duration = Duration::from_secs(60);

/// The users that the API server knows, each after its token.
const USERS: &str = "admin,admin,1,system:masters\noperator,system:serviceaccount:igra-system:igra-operator,2\n\
    tenant,system:serviceaccount:tenant:igra-operator,4\nlodger,system:serviceaccount:lodger:igra-operator,5\nnobody,nobody,3\n\
    controllers,system:kube-controller-manager,6,system:masters\n\
    sets,system:serviceaccount:kube-system:statefulset-controller,7\n";

pub struct Server {
    url: String,
    folder: TempDir,
    // They are ended in reverse order, so that none loses a server that it talks to.
    programs: Vec<Program>,
}

/// A running program. It is killed when this value is dropped.
struct Program(Child);

impl Drop for Program {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        while let Some(program) = self.programs.pop() {
            drop(program);
        }
    }
}

/// The folder of the Kubernetes programs: `KUBEBUILDER_ASSETS`, or the one that `cargo xtask setup` has filled in the
/// cache.
pub fn programs() -> Result<PathBuf> {
    let cache = env::var_os("IGRA_CACHE").map(PathBuf::from);
    let cache = cache.or_else(|| env::var_os("HOME").map(|home| Path::new(&home).join(".cache/igra")));
    let given = env::var_os("KUBEBUILDER_ASSETS").map(PathBuf::from);
    let folders = given.into_iter().chain(cache.map(|cache| cache.join("current/kube")));
    let complete = |folder: &PathBuf| {
        ["etcd", "kube-apiserver", "kube-controller-manager"].iter().all(|name| folder.join(name).exists())
    };
    folders.into_iter().find(complete).context(
        "there are no etcd, kube-apiserver and kube-controller-manager in KUBEBUILDER_ASSETS or in the tool cache: \
         run `cargo xtask setup`, or set IGRA_WITHOUT_CLUSTER=1 to skip these tests",
    )
}

impl Server {
    /// Starts etcd and the API server, and waits until the API server is ready.
    pub async fn start(programs: &Path) -> Result<Self> {
        Self::start_on(programs, "127.0.0.1", "10.96.0.0/16").await
    }

    /// The same on this address of loopback, and with these addresses for Services.
    pub async fn start_on(programs: &Path, address: &str, services: &str) -> Result<Self> {
        let (etcd, peer, api) = (free_port()?.port(), free_port()?.port(), free_port()?.port());
        let folder = tempfile::tempdir()?;
        let mut server = Self {
            url: format!("https://{}", SocketAddr::new(address.parse()?, api)),
            folder,
            programs: Vec::new(),
        };
        server.write("tokens.csv", USERS)?;
        for user in ["admin", "operator", "controllers"] {
            server.write(&format!("{user}.yaml"), &kubeconfig(&server.url, user))?;
        }
        server.make_key()?;
        server.run(
            programs,
            "etcd",
            &[
                ("data-dir", server.path("etcd")),
                ("unsafe-no-fsync", "true".to_owned()),
                // The benchmark writes 190 000 objects for 10 000 groups.
                ("quota-backend-bytes", (8_u64 << 30).to_string()),
                ("listen-client-urls", format!("http://127.0.0.1:{etcd}")),
                ("advertise-client-urls", format!("http://127.0.0.1:{etcd}")),
                ("listen-peer-urls", format!("http://127.0.0.1:{peer}")),
            ],
        )?;
        server.run(
            programs,
            "kube-apiserver",
            &[
                ("etcd-servers", format!("http://127.0.0.1:{etcd}")),
                ("secure-port", api.to_string()),
                ("bind-address", address.to_owned()),
                // Loopback cannot be the endpoint of a Service, and nothing here uses that of the API server.
                ("advertise-address", address.to_owned()),
                ("endpoint-reconciler-type", "none".to_owned()),
                ("cert-dir", server.path("certificates")),
                ("token-auth-file", server.path("tokens.csv")),
                ("authorization-mode", "RBAC".to_owned()),
                ("service-account-issuer", "https://kubernetes.default.svc".to_owned()),
                ("service-account-key-file", server.path("account.key")),
                ("service-account-signing-key-file", server.path("account.key")),
                ("service-cluster-ip-range", services.to_owned()),
            ],
        )?;
        server.wait_until_ready().await?;
        Ok(server)
    }

    /// Starts the controllers of Kubernetes, which make pods for StatefulSets.
    pub fn start_controllers(&mut self, programs: &Path) -> Result<()> {
        self.run(
            programs,
            "kube-controller-manager",
            &[
                ("kubeconfig", self.path("controllers.yaml")),
                ("service-account-private-key-file", self.path("account.key")),
                ("leader-elect", "false".to_owned()),
                ("secure-port", "0".to_owned()),
                ("kube-api-qps", "200".to_owned()),
                // It deletes a terminating pod without a node by name, and so may hit the pod's replacement.
                ("controllers", "*,-pod-garbage-collector-controller".to_owned()),
            ],
        )
    }

    /// A client with the rights of one of the users.
    pub async fn client(&self, user: &str) -> Result<Client> {
        let kubeconfig = Kubeconfig::from_yaml(&kubeconfig(&self.url, user))?;
        let mut config = Config::from_custom_kubeconfig(kubeconfig, &KubeConfigOptions::default()).await?;
        config.default_retry = false;
        Ok(Client::try_from(config)?)
    }

    /// The kubeconfig of `admin` or `operator`.
    pub fn kubeconfig_file(&self, user: &str) -> PathBuf {
        self.folder.path().join(format!("{user}.yaml"))
    }

    async fn wait_until_ready(&mut self) -> Result<()> {
        let client = self.client("admin").await?;
        let start = Instant::now();
        loop {
            let answer = client.request_text(http_get("/readyz")).await;
            if answer.as_ref().is_ok_and(|text| text == "ok") {
                return Ok(());
            }
            let mut ended = false;
            for program in &mut self.programs {
                ended |= program.0.try_wait()?.is_some();
            }
            if ended || start.elapsed() > PATIENCE {
                bail!(
                    "the API server did not get ready: {answer:?}\n{}\n{}",
                    self.log("etcd"),
                    self.log("kube-apiserver")
                );
            }
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    }

    fn run(&mut self, programs: &Path, name: &str, flags: &[(&str, String)]) -> Result<()> {
        let log = fs::File::create(self.folder.path().join(format!("{name}.log")))?;
        let child = Command::new(programs.join(name))
            .args(flags.iter().map(|(flag, value)| format!("--{flag}={value}")))
            .stdin(Stdio::null())
            .stdout(log.try_clone()?)
            .stderr(log)
            .spawn()
            .with_context(|| format!("could not start {name}"))?;
        self.programs.push(Program(child));
        Ok(())
    }

    /// Makes the key with which the API server signs the tokens of service accounts.
    fn make_key(&self) -> Result<()> {
        let mut openssl = Command::new("openssl");
        openssl.args(["genpkey", "-algorithm", "RSA", "-pkeyopt", "rsa_keygen_bits:2048", "-out"]);
        let done = openssl.arg(self.path("account.key")).output().context("could not run openssl")?;
        if !done.status.success() {
            bail!("openssl could not make a key: {}", String::from_utf8_lossy(&done.stderr));
        }
        Ok(())
    }

    fn write(&self, name: &str, text: &str) -> Result<()> {
        fs::write(self.folder.path().join(name), text).with_context(|| format!("could not write {name}"))
    }

    fn path(&self, name: &str) -> String {
        self.folder.path().join(name).display().to_string()
    }

    fn log(&self, name: &str) -> String {
        let text = fs::read_to_string(self.folder.path().join(format!("{name}.log"))).unwrap_or_default();
        let lines: Vec<&str> = text.lines().rev().take(20).collect();
        lines.into_iter().rev().collect::<Vec<_>>().join("\n")
    }
}

/// A plain GET request, for paths that the typed client does not know.
pub fn http_get(path: &str) -> axum::http::Request<Vec<u8>> {
    axum::http::Request::get(path).body(Vec::new()).expect("a path makes a request")
}

pub fn kubeconfig(url: &str, user: &str) -> String {
    format!(
        "apiVersion: v1\nkind: Config\ncurrent-context: it\n\
         clusters: [{{name: it, cluster: {{server: \"{url}\", insecure-skip-tls-verify: true}}}}]\n\
         users: [{{name: it, user: {{token: {user}}}}}]\n\
         contexts: [{{name: it, context: {{cluster: it, user: it}}}}]\n"
    )
}

/// The command that runs the operator as a process. It is killed when its handle is dropped.
pub fn operator(kubeconfig: &Path) -> tokio::process::Command {
    let mut operator = tokio::process::Command::new(env!("CARGO_BIN_EXE_igra-operator"));
    operator.args(["run", "--signer-image", IMAGE, "--admin", "127.0.0.1:0"]);
    operator.env("KUBECONFIG", kubeconfig).stdout(Stdio::null()).kill_on_drop(true);
    operator
}
