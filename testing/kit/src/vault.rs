//! Runs a real Vault with TLS, the transit engine and JWT login. `cargo xtask` installs the program.

use std::{
    env,
    fs::{self, File},
    io::Write,
    net::{IpAddr, Ipv4Addr},
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    thread::sleep,
    time::{Duration, Instant, UNIX_EPOCH},
};

use anyhow::{Context, Result, bail, ensure};
use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use serde_json::{Value, json};
use tempfile::TempDir;

const PATIENCE: Duration = Duration::from_secs(120);

/// A server that keeps its data in memory, and is stopped when it is dropped.
pub struct Vault {
    process: Child,
    folder: TempDir,
    address: String,
    ca: String,
    root_token: String,
    unseal_key: String,
}

impl Vault {
    /// The program `vault`.
    pub fn program() -> Result<PathBuf> {
        let advice = "set IGRA_VAULT_BIN to the program vault, or run this test with `cargo xtask` and --all";
        env::var_os("IGRA_VAULT_BIN").map(PathBuf::from).context(advice)
    }

    /// Starts an unsealed server on loopback, with the mounts `transit` and `jwt`.
    pub fn start() -> Result<Self> {
        Self::start_on(Ipv4Addr::LOCALHOST.into())
    }

    /// The same on another address of this machine, such as one that pods can reach.
    pub fn start_on(ip: IpAddr) -> Result<Self> {
        let mut vault = Self::spawn(ip)?;
        vault.wait_for("sys/seal-status")?;
        let secrets = vault.post("sys/init", json!({"secret_shares": 1, "secret_threshold": 1}))?;
        (vault.root_token, vault.unseal_key) = (text(&secrets["root_token"])?, text(&secrets["keys"][0])?);
        vault.unseal()?;
        vault.post("sys/mounts/transit", json!({"type": "transit"}))?;
        vault.post("sys/auth/jwt", json!({"type": "jwt"}))?;
        vault.trust(&vault.read("issuer.pub")?)?;
        Ok(vault)
    }

    /// `https://ip:port`.
    pub fn address(&self) -> &str {
        &self.address
    }

    /// The CA's certificate in PEM.
    pub fn ca(&self) -> &str {
        &self.ca
    }

    pub fn ca_file(&self) -> PathBuf {
        self.folder.path().join("ca.crt")
    }

    pub fn root_token(&self) -> &str {
        &self.root_token
    }

    /// Accepts the tokens of a cluster with this public key in PEM, besides those of [`Self::jwt`].
    pub fn trust(&self, public_key: &str) -> Result<()> {
        let own = self.read("issuer.pub")?;
        self.post("auth/jwt/config", json!({"jwt_validation_pubkeys": [own, public_key]})).map(drop)
    }

    /// Creates a transit key and a role of this name. A login to the role may decrypt once with that key.
    pub fn add_member(&self, name: &str, subject: &str, audience: &str) -> Result<()> {
        self.post(&format!("transit/keys/{name}"), json!({}))?;
        self.add_policy(name, &format!("transit/decrypt/{name}"))?;
        let role = json!({
            "role_type": "jwt", "user_claim": "sub", "bound_subject": subject, "bound_audiences": [audience],
            "token_policies": [name], "token_no_default_policy": true, "token_num_uses": 1, "token_ttl": 60,
        });
        self.post(&format!("auth/jwt/role/{name}"), role).map(drop)
    }

    /// The Vault settings for the role and the key of this name.
    pub fn settings(&self, name: &str) -> Value {
        json!({
            "address": self.address, "ca": self.ca, "authMount": "jwt", "transitMount": "transit",
            "role": name, "key": name,
        })
    }

    /// A Vault token that may only encrypt, with any existing key.
    pub fn encrypt_token(&self) -> Result<String> {
        self.add_policy("encrypt", "transit/encrypt/*")?;
        let token =
            self.post("auth/token/create", json!({"policies": ["encrypt"], "no_default_policy": true}))?;
        text(&token["auth"]["client_token"])
    }

    /// A service account token for tests that have no cluster. It is valid for an hour.
    pub fn jwt(&self, subject: &str, audience: &str) -> Result<String> {
        let now = UNIX_EPOCH.elapsed()?.as_secs();
        let claims = json!({"sub": subject, "aud": [audience], "iat": now, "nbf": now, "exp": now + 3_600});
        let signed =
            [json!({"alg": "RS256"}), claims].map(|part| URL_SAFE_NO_PAD.encode(part.to_string())).join(".");
        let signature = run(self.folder.path(), "openssl", "dgst -sha256 -sign issuer.key", &signed)?;
        Ok(format!("{signed}.{}", URL_SAFE_NO_PAD.encode(signature)))
    }

    pub fn seal(&self) -> Result<()> {
        self.post("sys/seal", json!({})).map(drop)
    }

    pub fn unseal(&self) -> Result<()> {
        self.post("sys/unseal", json!({"key": self.unseal_key}))?;
        self.wait_for("sys/health")
    }

    /// Sends a request with the root token to a path below `/v1/`.
    pub fn post(&self, path: &str, body: Value) -> Result<Value> {
        let response = self.curl(path, "--data-binary @-", &body.to_string())?;
        Ok(if response.is_empty() { Value::Null } else { serde_json::from_slice(&response)? })
    }

    /// Deletes the object at a path below `/v1/`.
    pub fn delete(&self, path: &str) -> Result<()> {
        self.curl(path, "--request DELETE", "").map(drop)
    }

    /// Vault's dev mode would also take the next port, which another test may have.
    fn spawn(ip: IpAddr) -> Result<Self> {
        let (folder, listen) = (tempfile::tempdir()?, igra_ports::free_port_on(ip)?);
        let (dir, address) = (folder.path(), format!("https://{listen}"));
        create_keys(dir, ip)?;
        let config = format!(
            r#"disable_mlock = true
            disable_clustering = true
            api_addr = "{address}"
            storage "inmem" {{}}
            listener "tcp" {{
              address = "{listen}"
              tls_cert_file = "tls.crt"
              tls_key_file = "tls.key"
            }}"#
        );
        fs::write(dir.join("vault.hcl"), config)?;
        let (ca, log) = (fs::read_to_string(dir.join("ca.crt"))?, File::create(dir.join("vault.log"))?);
        let mut server = Command::new(Self::program()?);
        server.args(["server", "-config=vault.hcl"]).current_dir(dir).env_clear().env("HOME", dir);
        let process = server.stdout(log.try_clone()?).stderr(log).spawn().context("could not start Vault")?;
        Ok(Self { process, folder, address, ca, root_token: String::new(), unseal_key: String::new() })
    }

    fn wait_for(&self, path: &str) -> Result<()> {
        let start = Instant::now();
        while let Err(error) = self.curl(path, "", "") {
            if start.elapsed() > PATIENCE {
                bail!("{error:#}\n{}", self.read("vault.log")?);
            }
            sleep(Duration::from_millis(200));
        }
        Ok(())
    }

    fn add_policy(&self, name: &str, path: &str) -> Result<()> {
        let policy = format!(r#"path "{path}" {{ capabilities = ["update"] }}"#);
        self.post(&format!("sys/policies/acl/{name}"), json!({"policy": policy})).map(drop)
    }

    fn curl(&self, path: &str, flags: &str, body: &str) -> Result<Vec<u8>> {
        let Self { address, root_token, .. } = self;
        let arguments = format!(
            "-sSg --fail-with-body --max-time 60 --noproxy * --cacert ca.crt -H X-Vault-Token:{root_token} \
             {flags} {address}/v1/{path}"
        );
        run(self.folder.path(), "curl", &arguments, body).with_context(|| format!("Vault's {path}"))
    }

    fn read(&self, file: &str) -> Result<String> {
        Ok(fs::read_to_string(self.folder.path().join(file))?)
    }
}

impl Drop for Vault {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

/// Creates the CA, the server's certificate, and the key that signs JWTs.
fn create_keys(folder: &Path, ip: IpAddr) -> Result<()> {
    let openssl = |arguments: &str| run(folder, "openssl", arguments, "").map(drop);
    let request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes";
    openssl(&format!("{request} -keyout ca.key -out ca.crt -subj /CN=ca"))?;
    openssl(&format!(
        "{request} -keyout tls.key -out tls.crt -subj /CN=vault -CA ca.crt -CAkey ca.key \
         -addext subjectAltName=IP:{ip} -addext basicConstraints=critical,CA:FALSE"
    ))?;
    openssl("genrsa -out issuer.key 2048")?;
    openssl("pkey -in issuer.key -pubout -out issuer.pub")
}

fn run(folder: &Path, program: &str, arguments: &str, input: &str) -> Result<Vec<u8>> {
    let mut command = Command::new(program);
    command.args(arguments.split_whitespace()).current_dir(folder);
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().with_context(|| format!("could not run {program}"))?;
    let written = child.stdin.take().expect("the input is piped").write_all(input.as_bytes());
    let done = child.wait_with_output()?;
    ensure!(
        done.status.success(),
        "{program}: {}",
        String::from_utf8_lossy(&[done.stderr, done.stdout].concat())
    );
    written?;
    Ok(done.stdout)
}

fn text(value: &Value) -> Result<String> {
    value.as_str().map(str::to_owned).context("Vault's response lacks a field")
}
