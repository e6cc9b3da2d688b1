//! Reads the key files that `igra-signer keygen` writes, and Secrets that a person has created from them.

use std::path::Path;

use anyhow::{Context, Result, ensure};
use igra_config::KeysConfig;
use igra_crds::{LocalMember, SignerGroup, convert::group_of};
use igra_keys::{Backup, Entry, MemberSecrets, PublicWallet, Secret};
use k8s_openapi::api::core::v1 as core;
use kube::ResourceExt;
use zeroize::Zeroizing;

use crate::{
    cluster::Cluster,
    keys::{
        Passphrase,
        member::{self, Found},
        personal,
    },
};

/// The keys in the subdirectory with the member's name, if there is one.
pub fn read(folder: &Path, member: &str) -> Result<Option<MemberSecrets>> {
    let [signing, transport] =
        [KeysConfig::SIGNING_KEY, KeysConfig::TRANSPORT_KEY].map(|file| folder.join(member).join(file));
    if !signing.exists() {
        return Ok(None);
    }
    Ok(Some(MemberSecrets::new(personal::secret(&signing)?, Secret::read(&transport)?)))
}

/// A complete key backup, which is not on the disk yet.
pub fn backup(
    group: &SignerGroup,
    member: &str,
    secrets: &MemberSecrets,
    passphrase: &Passphrase,
) -> Result<Backup> {
    let wallet = group_of(&group.spec).context("the SignerGroup is not valid")?;
    let (network, passphrase) = (wallet.network(), passphrase.for_new(wallet.network())?);
    let passphrase = passphrase.as_deref().map(String::as_str);
    let mut backup = Backup::new(&group.name_any(), member, network, secrets, passphrase)?;
    let members = group.spec.members.iter().map(|it| Entry {
        name: it.name.clone(),
        network,
        public_key: it.public_key.clone(),
        transport_id: it.transport_id.clone(),
        addresses: it.remote.iter().flat_map(|remote| remote.addresses.clone()).collect(),
        kaspawallet: None,
    });
    backup.wallet = Some(PublicWallet {
        address: wallet.wallet().address().to_string(),
        threshold: group.spec.threshold,
        members: members.collect(),
    });
    Ok(backup)
}

/// Looks into a Secret that has no annotations. Fails unless the key backup has everything that the Secret has.
pub async fn inspect(cluster: &Cluster, local: &LocalMember, backup: &Backup) -> Result<Found> {
    let name = &local.key_secret_ref.name;
    let secret = cluster.api::<core::Secret>().get(name).await;
    let secret = secret.with_context(|| format!("could not read the Secret {name}"))?;
    let password = member::password(cluster, local).await?;
    compare(secret, password.as_deref().map(String::as_str), backup).with_context(|| {
        format!(
            "the Secret {name} is not replaced, because it may be the only copy of its content. If you have \
             another copy, delete the Secret and run this command again"
        )
    })
}

fn compare(secret: core::Secret, password: Option<&str>, backup: &Backup) -> Result<Found> {
    let mut files = secret.data.unwrap_or_default();
    let mut take = |file: &str, password| {
        let content = Zeroizing::new(files.remove(file).with_context(|| format!("it has no {file}"))?.0);
        anyhow::Ok(Secret::from_content(&content, file.as_ref(), password)?)
    };
    let keys =
        MemberSecrets::new(take(KeysConfig::SIGNING_KEY, password)?, take(KeysConfig::TRANSPORT_KEY, None)?);
    ensure!(files.is_empty(), "it also has {}", Vec::from_iter(files.into_keys()).join(", "));
    let public_key = keys.public_key()?.to_string();
    ensure!(
        public_key == backup.public_key && keys.transport_id().to_string() == backup.transport_id,
        "it has other keys than {}",
        backup.member
    );
    Ok(Found { public_key: Some(public_key), owners: keys.signing().owners(), vault: None })
}

#[cfg(test)]
mod tests {
    use igra_group::{Digest, Network};
    use k8s_openapi::ByteString;

    use super::*;

    #[test]
    fn a_secret_is_replaced_only_if_the_key_backup_has_all_of_it() {
        let owners: Digest = "11".repeat(32).parse().unwrap();
        let keys = MemberSecrets::generate(Network::Simnet).pinned(owners);
        let other = MemberSecrets::generate(Network::Simnet);
        let backup = Backup::new("till", "alpha", Network::Simnet, &keys, None).unwrap();
        let with = |file: &str, text: &str, password| {
            let (signing, transport) = (keys.signing().text(), keys.transport().text());
            let files = [("signing.key", signing.as_str()), ("transport.key", &transport), (file, text)];
            let data = files.map(|(file, text)| (file.to_owned(), ByteString(text.into())));
            let secret = core::Secret { data: Some(data.into_iter().collect()), ..Default::default() };
            compare(secret, password, &backup).map(|found| found.owners).map_err(|error| error.to_string())
        };

        assert_eq!(with("signing.key", &keys.signing().text(), None), Ok(Some(owners)));
        assert_eq!(with("signing.key", &keys.signing().text_with(Some("pw")), Some("pw")), Ok(Some(owners)));
        assert!(with("signing.key", &other.signing().text(), None).unwrap_err().contains("other keys"));
        assert!(with("transport.key", &other.transport().text(), None).unwrap_err().contains("other keys"));
        assert!(with("password", "pw", None).unwrap_err().contains("also has password"));
        assert!(with("signing.key", "vault:v1:abc", None).is_err());
    }
}
