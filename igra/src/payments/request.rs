//! Makes signed payment requests that the group's policy accepts.

use std::collections::BTreeMap;

use anyhow::{Context, Result, bail, ensure};
use hex::FromHex;
use igra_api::Open;
use igra_config::{ApiSource, PublicKey};
use igra_crds::SignerGroup;
use igra_events::{ApprovalJson, Request, RequestJson, SignedRequest};
use igra_group::{GroupId, Network};
use igra_keys::ApproverKey;
use kube::ResourceExt;

use crate::payments::rules::Rules;

#[derive(Clone, Copy, Debug)]
pub struct Wallet {
    pub network: Network,
    pub group: GroupId,
}

/// The source of the policy under which this person asks for payments.
pub struct Source {
    pub name: String,
    /// How many approvers must sign.
    pub needed: usize,
    /// Whether only this person's key has selected it among several.
    pub is_inferred: bool,
    /// Whether it takes PaymentRequests.
    pub without_token: bool,
    /// This person's name in the policy, and the key.
    signer: Option<(String, ApproverKey)>,
}

impl Wallet {
    pub fn of(group: &SignerGroup) -> Result<Self> {
        let network = igra_crds::convert::wallet::network(group.spec.network);
        let id = group.status.as_ref().and_then(|status| status.group_id.as_deref());
        let id = id.with_context(|| {
            format!(
                "the operator has not accepted the group {0} yet: `igra status {0}` shows why",
                group.name_any()
            )
        })?;
        Ok(Self { network, group: id.parse().context("the SignerGroup's status has no valid group id")? })
    }
}

impl Source {
    /// Finds the source by its name, or takes the only one that this person can use.
    pub fn choose(rules: &Rules, wanted: Option<&str>, key: Option<ApproverKey>) -> Result<Self> {
        let name = &rules.name;
        let mut sources =
            Vec::from_iter(rules.sources().filter(|(name, _)| wanted.is_none_or(|wanted| *name == wanted)));
        let public_key = key.as_ref().map(ApproverKey::public_key);
        let me = rules.policy.approvers.iter().find(|it| Some(&it.public_key) == public_key.as_ref());
        let is_mine = |api: &ApiSource| me.is_some_and(|me| api.approvers.contains(&me.name));
        let is_inferred = sources.len() > 1;
        if sources.iter().any(|(_, api)| is_mine(api)) {
            sources.retain(|(_, api)| is_mine(api) || api.trust_ingress);
        }
        let (source, api) = sources.pop().with_context(|| match wanted {
            Some(wanted) => format!("the policy {name} has no source {wanted} for payment requests"),
            None => format!("the policy {name} has no source for payment requests"),
        })?;
        ensure!(
            sources.is_empty(),
            "the policy has several sources, and the same id can be paid once under each of them: choose \
             one with --source"
        );
        let me = me.filter(|_| is_mine(api)).map(|me| me.name.clone());
        if me.is_none() && !api.trust_ingress {
            ensure!(
                !rules.is_for_surplus(),
                "only the reserve's refill key can sign for the source {source}: pass its file with --key"
            );
            let Some(key) = key else {
                bail!("you have no approver key on this machine, and the policy {name} requires one");
            };
            let (scheme, key) = (Open::Known(key.scheme()), key.public_key());
            bail!(
                "the policy {name} does not allow your key to request payments. To allow it, add this \
                 entry to the policy's `approvers`, and add the name to the `approvers` of a source: \
                 {{name: YOU, scheme: {scheme}, publicKey: {key}}}"
            );
        }
        Ok(Self {
            name: source.clone(),
            is_inferred,
            without_token: api.without_token,
            needed: usize::from(api.approvals),
            signer: if api.trust_ingress { None } else { me.zip(key) },
        })
    }

    /// This person's name in the policy, if the source needs signatures.
    pub fn approver(&self) -> Option<String> {
        self.signer.as_ref().map(|(name, _)| name.clone())
    }

    /// The key with which this person signs requests, if the source needs signatures.
    pub fn key(&self) -> Option<&ApproverKey> {
        self.signer.as_ref().map(|(_, key)| key)
    }

    /// The request in the form that approvers sign, with this person's signature if the source needs any.
    pub fn sign(&self, wallet: Wallet, request: Request) -> Result<RequestJson> {
        request.check(wallet.network)?;
        let mut json = RequestJson {
            network: Some(wallet.network.to_string()),
            group: Some(wallet.group.to_string()),
            ..RequestJson::from(SignedRequest { request, approvals: Vec::new() })
        };
        self.add_signature(wallet, &mut json)?;
        Ok(json)
    }

    /// Puts each signature under the name of the approver who made it, because `--key` signs without the policy. One wrong
    /// signature would spoil the request, so it removes those of nobody, and returns the names under which they stood.
    pub fn name_signatures(
        &self,
        rules: &Rules,
        wallet: Wallet,
        json: &mut RequestJson,
    ) -> Result<Vec<String>> {
        let hash = json.request()?.hash(wallet.network, wallet.group);
        let names =
            rules.sources().filter(|(name, _)| **name == self.name).flat_map(|(_, api)| &api.approvers);
        let keys = Vec::from_iter(
            names.filter_map(|name| Some((name, PublicKey::of(rules.policy.approver(name)?)?))),
        );
        let (mut named, mut removed) = (BTreeMap::new(), Vec::new());
        for ApprovalJson { approver, signature } in std::mem::take(&mut json.approvals) {
            let bytes = <[u8; 64]>::from_hex(&signature);
            match keys.iter().find(|(_, key)| bytes.is_ok_and(|bytes| key.verifies(&hash, &bytes))) {
                Some((name, _)) => _ = named.insert((*name).clone(), signature),
                None => removed.push(approver),
            }
        }
        json.approvals
            .extend(named.into_iter().map(|(approver, signature)| ApprovalJson { approver, signature }));
        Ok(removed)
    }

    /// Adds this person's signature, unless it is there already.
    pub fn add_signature(&self, wallet: Wallet, json: &mut RequestJson) -> Result<()> {
        if let Some((name, key)) = &self.signer
            && !json.approvals.iter().any(|approval| approval.approver == *name)
        {
            let hash = json.request()?.hash(wallet.network, wallet.group);
            json.approvals
                .push(ApprovalJson { approver: name.clone(), signature: hex::encode(key.sign(&hash)) });
        }
        Ok(())
    }
}
