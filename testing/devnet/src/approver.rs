//! Signs requests, as the program of a business does.

use std::{fs::File, io::Write, os::unix::fs::OpenOptionsExt, path::Path};

use igra_config::{ApiSource, Approver, ApproverScheme, PolicyFile, SourceRule};
use igra_events::Request;
use igra_group::{Group, Sompi};
use secp256k1::{Keypair, Message, SECP256K1, rand::thread_rng};
use serde_json::{Value, json};

use crate::ApiClient;

const NAME: &str = "desk";

/// The key of an approver.
pub(crate) struct ApproverKey(Keypair);

impl ApproverKey {
    pub(crate) fn generate() -> Self {
        Self(Keypair::new(SECP256K1, &mut thread_rng()))
    }

    /// Writes the key where `igra --access FOLDER` looks for it.
    pub(crate) fn save_in(&self, folder: &Path) -> std::io::Result<()> {
        save_key(&self.0, &folder.join("approver.key"))
    }

    /// Makes this the policy's only approver, whose signature each request of its only source needs.
    pub(crate) fn guard(&self, source: &str, policy: &mut PolicyFile) {
        let (name, public_key) = (NAME.to_owned(), self.0.x_only_public_key().0.to_string());
        let api = ApiSource { approvers: vec![name.clone()], approvals: 1, ..ApiSource::default() };
        policy.approvers = vec![Approver { name, scheme: ApproverScheme::Schnorr, public_key }];
        policy.sources = vec![SourceRule::new(source, api)];
    }

    /// The body of a signed request to pay.
    pub(crate) fn request(&self, group: &Group, source: &str, id: &str, to: &str, amount: Sompi) -> Value {
        let mut body = ApiClient::request(source, id, to, amount);
        let (source, id, recipient) = (source.to_owned(), id.to_owned(), to.to_owned());
        let request = Request { source, id, recipient, amount, deadline: None, memo: String::new() };
        let signature = self.0.sign_schnorr(Message::from_digest(request.hash(group.network(), group.id())));
        body["approvals"] = json!([{ "approver": NAME, "signature": signature.to_string() }]);
        body
    }
}

/// Writes an unencrypted key file.
pub(crate) fn save_key(key: &Keypair, path: &Path) -> std::io::Result<()> {
    let mut file = File::options().create(true).write(true).truncate(true).mode(0o600).open(path)?;
    writeln!(file, "{}", key.display_secret())
}
