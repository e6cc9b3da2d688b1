//! Controls a real browser: Debian's `chromium`, through `chromedriver`. It can reach only this machine.

use std::{
    env,
    net::SocketAddr,
    os::unix::process::CommandExt,
    path::PathBuf,
    process::{Child, Command, Stdio},
    time::Duration,
};

use axum::http::Method;
use base64::{Engine, prelude::BASE64_STANDARD};
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::{net::TcpStream, time::sleep};

use crate::api::tests::http;

/// Chromium's flags. They also disable its background network calls and its first-run dialogs.
const ARGUMENTS: [&str; 9] = [
    "--headless=new",
    "--no-sandbox",
    "--disable-gpu",
    "--disable-dev-shm-usage",
    "--disable-background-networking",
    "--disable-component-update",
    "--no-first-run",
    "--hide-scrollbars",
    "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
];

/// Runs a program, and kills its process group with the browser when the test closes the pipe, also by dying of Ctrl-C.
const UNTIL_INPUT_ENDS: &str = r#"exec 3<&0; { read -r _ <&3; kill -KILL 0; } & exec "$0" "$@""#;

/// Keys for [`Browser::press`].
pub(super) const TAB: char = '\u{e004}';
pub(super) const ENTER: char = '\u{e007}';

pub(super) struct Browser {
    driver: Child,
    address: SocketAddr,
    session: String,
    profile: TempDir,
}

impl Browser {
    pub(super) async fn start() -> Self {
        let (chromium, profile) = (on_path("chromium"), tempfile::tempdir().unwrap());
        let address = igra_ports::free_port().unwrap();
        let mut command = Command::new("sh");
        command.args(["-c", UNTIL_INPUT_ENDS]).arg(on_path("chromedriver"));
        command.arg(format!("--port={}", address.port())).stdout(Stdio::null()).stderr(Stdio::null());
        let driver = command.stdin(Stdio::piped()).process_group(0).spawn().unwrap();
        let mut browser = Self { driver, address, session: String::new(), profile };
        while TcpStream::connect(address).await.is_err() {
            assert_eq!(browser.driver.try_wait().unwrap(), None, "chromedriver has ended");
            sleep(Duration::from_millis(20)).await;
        }
        let data = format!("--user-data-dir={}", browser.profile.path().display());
        let arguments: Vec<&str> = ARGUMENTS.into_iter().chain([data.as_str()]).collect();
        let options = json!({"binary": chromium, "args": arguments});
        let wanted = json!({"goog:chromeOptions": options, "goog:loggingPrefs": {"browser": "ALL"}});
        let made = browser.ask("", json!({"capabilities": {"alwaysMatch": wanted}})).await;
        browser.session = format!("/{}", made["sessionId"].as_str().unwrap());
        browser
    }

    /// Sets the width of the window, and light or dark mode.
    pub(super) async fn look(&self, width: u32, dark: bool) {
        let metrics = json!({"width": width, "height": 800, "deviceScaleFactor": 1, "mobile": width < 600});
        self.command("Emulation.setDeviceMetricsOverride", metrics).await;
        let scheme = if dark { "dark" } else { "light" };
        let features = json!({"features": [{"name": "prefers-color-scheme", "value": scheme}]});
        self.command("Emulation.setEmulatedMedia", features).await;
    }

    pub(super) async fn open(&self, url: &str) {
        self.ask("/url", json!({"url": url})).await;
    }

    /// The scripts of the pages that are opened from now on do not run. Those of [`Self::run`] do.
    pub(super) async fn forbid_scripts(&self) {
        self.command("Emulation.setScriptExecutionDisabled", json!({"value": true})).await;
    }

    /// Presses these keys, one after the other.
    pub(super) async fn press(&self, keys: &str) {
        let stroke = |key: char| ["keyDown", "keyUp"].map(|kind| json!({"type": kind, "value": key}));
        let strokes: Vec<Value> = keys.chars().flat_map(stroke).collect();
        self.ask("/actions", json!({"actions": [{"type": "key", "id": "keys", "actions": strokes}]})).await;
    }

    /// Runs a script in the page and returns its result.
    pub(super) async fn run(&self, script: &str) -> Value {
        self.ask("/execute/sync", json!({"script": script, "args": []})).await
    }

    /// The browser's log since the last call.
    pub(super) async fn complaints(&self) -> Vec<String> {
        let log = self.ask("/se/log", json!({"type": "browser"})).await;
        log.as_array().unwrap().iter().map(Value::to_string).collect()
    }

    /// The whole page as a PNG file.
    pub(super) async fn picture(&self) -> Vec<u8> {
        let taken = self.command("Page.captureScreenshot", json!({"captureBeyondViewport": true})).await;
        BASE64_STANDARD.decode(taken["data"].as_str().unwrap()).unwrap()
    }

    async fn command(&self, name: &str, parameters: Value) -> Value {
        self.ask("/goog/cdp/execute", json!({"cmd": name, "params": parameters})).await
    }

    async fn ask(&self, what: &str, body: Value) -> Value {
        let path = format!("/session{}{what}", self.session);
        let kind = [("content-type", "application/json")];
        let answer = http::send(self.address, Method::POST, &path, &kind, &body.to_string()).await;
        assert!(answer.status.is_success(), "{what}: {}", answer.text);
        answer.json()["value"].take()
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        drop(self.driver.stdin.take());
        let _ = self.driver.wait();
    }
}

fn on_path(program: &str) -> PathBuf {
    let folders = env::var_os("PATH").unwrap_or_default();
    let found = env::split_paths(&folders).map(|folder| folder.join(program)).find(|file| file.is_file());
    found.unwrap_or_else(|| panic!("{program} is not installed: `cargo xtask setup` does that"))
}
