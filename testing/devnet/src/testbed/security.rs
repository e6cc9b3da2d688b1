//! Secures a group as a careful user does: with TLS, a token, limits, and owners who sign the policy.

use std::{
    ffi::OsStr,
    fs,
    time::{Duration, Instant},
};

use anyhow::{Context, ensure};
use igra_config::{
    Approver, Auth, PolicyFile, SIGNED_POLICY_FILE, SignedPolicy, TlsConfig, TokenHash, VolumeRule,
};
use igra_group::Sompi;
use serde_json::json;
use tokio::{process::Command, time::sleep};

use super::READY_WITHIN;
use crate::{
    Fleet, Signer,
    fleet::{CERTIFICATE, igra_binary, keygen},
    signer_binary,
};

const OWNERS: [&str; 3] = ["anna", "bo", "cy"];

/// Starts the signers of a prepared fleet with TLS, a token and a signed policy, as the production profile has them. The
/// files of clients and owners are in the fleet's folder.
pub async fn start_secured(fleet: &mut Fleet, daily_limit: Sompi) -> anyhow::Result<()> {
    start_amended(fleet, daily_limit, |_| ()).await
}

/// The same with further rules, which may name the owners as approvers.
pub(super) async fn start_amended(
    fleet: &mut Fleet,
    daily_limit: Sompi,
    amend: fn(&mut PolicyFile),
) -> anyhow::Result<()> {
    require_tls_and_token(fleet).await?;
    let policy = sign_policy(fleet, daily_limit, amend).await?;
    for signer in &fleet.signers {
        fs::copy(
            fleet.folder().join(SIGNED_POLICY_FILE),
            signer.config_file.with_file_name(SIGNED_POLICY_FILE),
        )?;
        signer.command(&["pin", &policy.binding().owners.to_string()]).await?;
    }
    fleet.start_signers()?;
    let began = Instant::now();
    for signer in &fleet.signers {
        while !signer.api.is_ready().await {
            let confirmed = confirm_policy(fleet, signer).await;
            if confirmed.is_ok() || began.elapsed() > READY_WITHIN {
                confirmed?;
                break;
            }
            sleep(Duration::from_millis(200)).await;
        }
    }
    Ok(())
}

/// Confirms the owners' policy at a member with an empty database, as its administrator does.
pub(crate) async fn confirm_policy(fleet: &Fleet, signer: &Signer) -> anyhow::Result<()> {
    let hash = SignedPolicy::load(&fleet.folder().join(SIGNED_POLICY_FILE))?.hash().to_string();
    signer.command(&["policy", "confirm", "--reason", "a new database", &hash]).await.map(drop)
}

/// Has the owners sign a changed policy, and gives it to each member. It needs a later second than the last one.
pub(crate) async fn sign_next_policy(fleet: &Fleet, change: impl Fn(&mut PolicyFile)) -> anyhow::Result<()> {
    const NEXT: &str = "next-policy.yaml";
    fleet.change_policy(change)?;
    sign_as_two_owners(fleet, &format!("--old {SIGNED_POLICY_FILE}"), NEXT).await?;
    for signer in &fleet.signers {
        // A running signer must not read half of the file.
        let copy = signer.config_file.with_file_name(NEXT);
        fs::copy(fleet.folder().join(NEXT), &copy)?;
        fs::rename(&copy, copy.with_file_name(SIGNED_POLICY_FILE))?;
    }
    Ok(fs::rename(fleet.folder().join(NEXT), fleet.folder().join(SIGNED_POLICY_FILE))?)
}

async fn require_tls_and_token(fleet: &mut Fleet) -> anyhow::Result<()> {
    let request = format!(
        "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tls.key -out {CERTIFICATE} -days 365 \
         -subj /CN=igra -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=critical,CA:FALSE"
    );
    run(fleet, "openssl", &request).await?;
    let (folder, token) = (fleet.folder().to_owned(), format!("{:032x}", rand::random::<u128>()));
    let entry = json!({"name": "desk", "hash": TokenHash::of(token.as_bytes()).to_string(), "roles": ["submit", "read"]});
    let for_backups = format!("{token}-backup");
    let of_backups = json!({"name": "desk-backup", "hash": TokenHash::of(for_backups.as_bytes()).to_string(), "roles": ["read"]});
    fs::write(folder.join("backup.token"), for_backups)?;
    fs::write(folder.join("tokens.yaml"), json!({"tokens": [entry, of_backups]}).to_string())?;
    fs::write(folder.join("api.token"), &token)?;
    let certificate = reqwest::Certificate::from_pem(&fs::read(folder.join(CERTIFICATE))?)?;
    for signer in &mut fleet.signers {
        signer.change_config(|config| {
            config.api.tls = Some(TlsConfig {
                certificate_file: folder.join(CERTIFICATE),
                key_file: folder.join("tls.key"),
            });
            (config.api.auth, config.api.tokens_file) = (Auth::Tokens, Some(folder.join("tokens.yaml")));
        })?;
        signer.api = signer.api.secured(certificate.clone(), &token)?;
    }
    Ok(())
}

/// Adds a daily limit and an approval tier unless the policy has its own, and has two of three owners sign it with a
/// timelock of a day.
async fn sign_policy(
    fleet: &Fleet,
    daily_limit: Sompi,
    amend: fn(&mut PolicyFile),
) -> anyhow::Result<SignedPolicy> {
    let mut keys: Vec<Approver> = Vec::new();
    for name in OWNERS {
        let key = keygen(&signer_binary(None)?, name, &fleet.folder().join(name)).await?.public_key;
        keys.push(serde_json::from_value(json!({"name": name, "scheme": "schnorr", "publicKey": key}))?);
    }
    let owners = json!({"threshold": 2, "delay": "24h", "keys": keys});
    fs::write(fleet.folder().join("owners.yaml"), owners.to_string())?;
    let limits = PolicyFile {
        volumes: self::daily_limit(daily_limit)?,
        restrictions: serde_json::from_value(
            json!({"above": [{"amount": "1000", "approvals": 2, "approvers": OWNERS}]}),
        )?,
        ..PolicyFile::default()
    };
    fleet.change_policy(|policy| {
        policy.approvers.extend(keys.clone());
        if policy.volumes.is_empty() {
            policy.volumes.clone_from(&limits.volumes);
        }
        if policy.restrictions.above.is_empty() {
            policy.restrictions.above.clone_from(&limits.restrictions.above);
        }
        amend(policy);
    })?;
    let configs: String =
        fleet.signers.iter().map(|signer| format!(" --config {}/config.yaml", signer.name)).collect();
    sign_as_two_owners(fleet, &format!("--owners owners.yaml{configs}"), SIGNED_POLICY_FILE).await?;
    Ok(SignedPolicy::load(&fleet.folder().join(SIGNED_POLICY_FILE))?)
}

pub(crate) fn daily_limit(amount: Sompi) -> anyhow::Result<Vec<VolumeRule>> {
    let rule =
        json!({"name": "day", "window": {"seconds": 86_400}, "limitSompi": amount.0, "scope": "group"});
    Ok(vec![serde_json::from_value(rule)?])
}

/// Signs alpha's rules into the file `out`. The first owner's `options` name the owners and the group.
async fn sign_as_two_owners(fleet: &Fleet, options: &str, out: &str) -> anyhow::Result<()> {
    let first = format!("alpha/policy.yaml --out {out} {options}");
    for (owner, file) in OWNERS.into_iter().zip([first.as_str(), out]) {
        run(fleet, igra_binary()?, &format!("policy sign {file} --yes --key {owner}/keys/signing.key"))
            .await?;
    }
    Ok(())
}

async fn run(fleet: &Fleet, program: impl AsRef<OsStr>, arguments: &str) -> anyhow::Result<()> {
    let name = program.as_ref().display();
    let output =
        Command::new(&program).args(arguments.split_whitespace()).current_dir(fleet.folder()).output().await;
    let output = output.with_context(|| format!("could not run {name}"))?;
    ensure!(output.status.success(), "{name} {arguments}: {}", String::from_utf8_lossy(&output.stderr));
    Ok(())
}
