//! `igra-signer approve`: signs a payment request as an approver.

use std::{fs, path::PathBuf};

use anyhow::{Context, ensure};
use clap::{Args, ValueEnum};
use igra_config::{ApproverScheme, LogConfig, LogFormat};

use crate::{
    events::{ApprovalJson, RequestJson},
    keys::ApproverKey,
    log::Log,
};

pub(super) const EXAMPLES: &str = "Examples:
  igra-signer approve --key anna.key --approver anna request.json > signed.json
  igra-signer approve --key bo.key --approver bo --scheme ed25519 --in-place request.json

A request:
  {\"network\": \"testnet-10\", \"group\": \"<group id>\", \"source\": \"desk\", \"id\": \"invoice-42\",
   \"recipient\": \"kaspatest:…\", \"amountSompi\": \"150000000\", \"memo\": \"rent\"}

`igra-signer keygen --member anna --network mainnet --out anna` creates suitable keys. For schnorr, use
anna/signing.key and put its `publicKey` in the policy. For ed25519, use anna/transport.key and its `transportId`.

`GET /v1/identity` on any signer returns the network and the group id. Send the signed request to `POST /v1/events`.";

#[derive(Debug, Args)]
pub(super) struct Approve {
    /// The approver's private key: a file with 64 hex digits
    #[arg(long, value_name = "FILE")]
    key: PathBuf,
    /// The approver's name in the policy
    #[arg(long, value_name = "NAME")]
    approver: String,
    #[arg(long, value_enum, default_value_t)]
    scheme: Scheme,
    /// Write the signature into the request file instead of printing the signed request
    #[arg(long)]
    in_place: bool,
    /// The JSON file with the payment request
    #[arg(value_name = "REQUEST")]
    request: PathBuf,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
enum Scheme {
    /// BIP-340 over secp256k1
    #[default]
    Schnorr,
    Ed25519,
}

impl Approve {
    pub(super) fn run(self) -> anyhow::Result<()> {
        // The log shows the warning about a key file that everyone may read.
        Log::start(&LogConfig { format: LogFormat::Text, level: "warn".to_owned() })?;
        let file = self.request.display().to_string();
        let body = fs::read(&self.request).with_context(|| format!("could not read {file}"))?;
        let mut request = RequestJson::parse(&body).with_context(|| file.clone())?;
        let scheme = match self.scheme {
            Scheme::Schnorr => ApproverScheme::Schnorr,
            Scheme::Ed25519 => ApproverScheme::Ed25519,
        };
        let key = ApproverKey::read(scheme, &self.key)?;
        let shown = sign(&mut request, &self.approver, &key).with_context(|| file.clone())?;
        let signed = serde_json::to_string_pretty(&request)? + "\n";
        match self.in_place {
            true => fs::write(&self.request, signed).with_context(|| format!("could not write {file}"))?,
            false => print!("{signed}"),
        }
        eprintln!("{} (public key {}) approves {shown}", self.approver, key.public_key());
        Ok(())
    }
}

/// Adds a signature, and returns a text that says what was signed.
fn sign(request: &mut RequestJson, approver: &str, key: &ApproverKey) -> anyhow::Result<String> {
    let (network, group) = request.signed_for()?;
    let asked = request.request()?;
    asked.check(network)?;
    let again = request.approvals.iter().any(|approval| approval.approver == approver);
    ensure!(!again, "{approver} has already signed this request");
    let signature = hex::encode(key.sign(&asked.hash(network, group)));
    request.approvals.push(ApprovalJson { approver: approver.to_owned(), signature });
    Ok(format!("{} {}: {} to {} on {network}", asked.source, asked.id, asked.amount, asked.recipient))
}

#[cfg(test)]
mod tests {
    use igra_config::{ApiSource, Approver, PolicyFile, SourceRule};
    use igra_group::Network;

    use super::*;
    use crate::{
        events::Verifier,
        keys::test_keys::{address, ed25519_key, group, schnorr_key},
    };

    fn request() -> RequestJson {
        let text = serde_json::json!({
            "network": "simnet", "group": group().id(), "source": "desk", "id": "a", "amountSompi": 5,
            "recipient": address(Network::Simnet, 1),
        });
        RequestJson::parse(text.to_string().as_bytes()).unwrap()
    }

    #[test]
    fn a_request_signed_by_two_approvers_is_verified() {
        let keys =
            [("anna", ApproverKey::Schnorr(schnorr_key(21))), ("bo", ApproverKey::Ed25519(ed25519_key(22)))];
        let approvers = keys.iter().zip([ApproverScheme::Schnorr, ApproverScheme::Ed25519]).map(
            |((name, key), scheme)| Approver {
                name: (*name).to_owned(),
                scheme,
                public_key: key.public_key(),
            },
        );
        let names = keys.iter().map(|(name, _)| (*name).to_owned()).collect();
        let api = ApiSource { approvers: names, approvals: 2, ..ApiSource::default() };
        let policy = PolicyFile {
            approvers: approvers.collect(),
            sources: vec![SourceRule::new("desk", api)],
            ..PolicyFile::default()
        };
        let mut request = request();

        for (name, key) in &keys {
            sign(&mut request, name, key).unwrap();
        }

        let body = serde_json::to_vec(&request).unwrap();
        Verifier::new(&group(), &policy).unwrap().verify_json(&body).unwrap();
    }

    #[test]
    fn an_approver_signs_once_and_only_for_a_group() {
        let key = ApproverKey::Schnorr(schnorr_key(21));
        let mut signed = request();
        sign(&mut signed, "anna", &key).unwrap();
        assert!(sign(&mut signed, "anna", &key).unwrap_err().to_string().contains("already"));
        let mut loose = RequestJson { group: None, ..request() };
        assert!(sign(&mut loose, "anna", &key).unwrap_err().to_string().contains("group"));
    }
}
