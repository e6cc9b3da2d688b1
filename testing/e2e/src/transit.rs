//! Runs a real Vault that trusts the cluster's tokens, and configures it with `igra keys vault-setup`.

use std::fs;

use anyhow::{Context, Result, ensure};
use igra_test_kit::vault::Vault;
use serde_json::json;

use crate::shell::Shell;

/// Gives the following commands a Vault token that may only encrypt.
pub const LOGIN: &str = "export VAULT_TOKEN=$(cat vault.token)";

/// Writes `vault.yaml` into the shell's folder. Each group of its namespace comes with the names of its members.
pub async fn start(shell: &Shell<'_>, groups: &[(&str, &str)]) -> Result<Vault> {
    let environment = &shell.stage.environment;
    let vault = Vault::start_on(environment.host_ip)?;
    vault.trust(&fs::read_to_string(environment.service_account_key()?)?)?;
    let (address, ca, root) = (vault.address(), vault.ca_file(), vault.root_token());
    fs::write(shell.folder.join("vault.yaml"), json!({"address": address, "caFile": ca}).to_string())?;
    fs::write(shell.folder.join("vault.token"), vault.encrypt_token()?)?;
    let (namespace, programs) = (shell.group, Vault::program()?.with_file_name(""));
    for (group, members) in groups {
        shell
            .run(&format!(
                "igra keys vault-setup --group {group} -n {namespace} --member {members} --vault vault.yaml > setup.sh
                 HOME=$PWD PATH={programs:?}:$PATH VAULT_ADDR={address} VAULT_CACERT={ca:?} VAULT_TOKEN={root} sh setup.sh"
            ))
            .await?;
    }
    Ok(vault)
}

/// The first line of each signing key and transport key in the namespace's Secrets.
pub async fn stored_keys(shell: &Shell<'_>) -> Result<Vec<String>> {
    let all = secrets(shell).await?;
    let keys = all
        .lines()
        .filter_map(|line| line.strip_prefix("signing.key ").or(line.strip_prefix("transport.key ")));
    Ok(keys.map(str::to_owned).collect())
}

pub async fn all_are_wrapped(shell: &Shell<'_>, members: usize) -> Result<()> {
    let keys = stored_keys(shell).await?;
    let wrapped = keys.iter().filter(|key| key.starts_with("vault:v")).count();
    ensure!([wrapped, keys.len()] == [2 * members; 2], "{wrapped} of {} keys are wrapped", keys.len());
    Ok(())
}

/// The metadata and the decoded content of all Secrets in the namespace.
pub async fn secrets(shell: &Shell<'_>) -> Result<String> {
    let template = "{{range .items}}{{.metadata}}\n{{range $name, $text := .data}}{{$name}} {{base64decode $text}}\n{{end}}{{end}}";
    let list = format!("kubectl get secrets -n {} -o go-template='{template}'", shell.group);
    shell.run(&list).await.context("could not read the Secrets")
}
