//! Runs the origin chain of a bridge where pods can reach it: Hyperlane's contracts on anvil, with two signed exits.

use std::fs;

use anyhow::{Context, Result};
use igra_ports::free_port_on;
use serde_json::{Value, json};
use tokio::process::{Child, Command};

use crate::{api::http_client, fleet, process, shell::Shell, wait::until};

const VALIDATORS: [&str; 3] = ["v1", "v2", "v3"];

/// Its servers end when the value is dropped.
pub struct Origin {
    pub url: String,
    /// The policy's source for this chain.
    pub source: Value,
    /// `spec.relayer`.
    pub relayer: Value,
    /// The id of the second exit, whose address is mistyped.
    pub mistyped: String,
    _servers: [Child; 2],
}

impl Origin {
    pub async fn with_exit(shell: &Shell<'_>, address: &str, sompi: u64) -> Result<Self> {
        let (environment, folder) = (&shell.stage.environment, shell.folder.join("origin"));
        let (ip, modules) = (environment.host_ip, environment.scripts()?.join("node_modules"));
        let (chain, files) = (free_port_on(ip)?, free_port_on(ip)?);
        fs::create_dir(&folder)?;
        fs::write(folder.join("origin.mjs"), include_str!("../../../scripts/origin.mjs"))?;
        std::os::unix::fs::symlink(&modules, folder.join("node_modules"))?;
        let packages = fs::read_dir(modules.join("@foundry-rs"))?.flatten();
        let anvil = packages.map(|package| package.path().join("bin/anvil")).find(|file| file.is_file());
        let serve = |mut server: Command, arguments: String, log: &str| {
            server.args(arguments.split(' ')).current_dir(&folder).env("HOME", &folder);
            process::keep(&mut server, &folder.join(log))
        };
        let anvil = Command::new(anvil.context("anvil is missing: run cargo xtask setup")?);
        let servers = [
            serve(anvil, format!("--silent --host {ip} --port {}", chain.port()), "anvil.log")?,
            serve(
                Command::new("python3"),
                format!("-m http.server --bind {ip} {}", files.port()),
                "files.log",
            )?,
        ];
        let url = format!("http://{chain}");
        until("anvil to respond", 60, async || {
            Ok(http_client()?.get(&url).send().await.map_err(|error| error.to_string()))
        })
        .await?;

        let mut source = json!(fleet::sample(environment, "policies/bridge.yaml")?["spec"]["sources"][0]);
        let exits = [exit(address, sompi), exit(&address[..address.len() - 1], sompi)];
        let (deployed, mistyped) = deploy_and_send(shell, &url, &source["hyperlane"], exits).await?;
        for (field, name) in [("sender", "sender"), ("treeHook", "hook"), ("validators", "validators")] {
            source["hyperlane"][field] = deployed[name].clone();
        }
        let relayer = json!({
            "source": source["name"], "mailbox": deployed["mailbox"], "fromBlock": 0, "egressPorts": [chain.port()],
            "checkpoints": VALIDATORS.map(|validator| format!("http://{files}/{validator}")),
        });
        Ok(Self { url, source, relayer, mistyped, _servers: servers })
    }
}

/// Returns the addresses of the contracts and the validators, and the last message's id, once the messages are final.
async fn deploy_and_send(
    shell: &Shell<'_>,
    url: &str,
    route: &Value,
    bodies: [String; 2],
) -> Result<(Value, String)> {
    let recipient = route["recipient"].as_str().context("the sample has no recipient")?;
    let settings = json!({
        "url": url, "domain": route["origin"], "destination": route["destination"], "folders": VALIDATORS,
        "recipient": format!("0x{:0>64}", recipient.trim_start_matches("0x")),
    });
    let send = bodies.map(|body| json!({"body": body}).to_string()).join("\n");
    let finalize = json!({"method": "anvil_mine", "params": [100]});
    let printed =
        shell.run(&format!("cd origin; echo '{send}\n{finalize}' | node origin.mjs '{settings}'")).await?;
    let line = |at: usize| printed.lines().nth(at).unwrap_or_default();
    Ok((serde_json::from_str(line(0))?, serde_json::from_str(line(2))?))
}

/// The body of a message for the decoder `igra-exit`.
fn exit(address: &str, sompi: u64) -> String {
    let text = String::from_iter(address.bytes().map(|byte| format!("{byte:02x}")));
    format!("0x11{:08x}{sompi:016x}{:040x}{:02x}{text}", 0, 0, address.len())
}
