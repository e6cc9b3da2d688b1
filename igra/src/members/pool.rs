//! Keeps a service connected to the members while its token is replaced, or a load balancer gets other members.

use std::{collections::BTreeSet, time::Duration};

use anyhow::{Result, ensure};
use igra_api::client::Token;
use igra_group::{Quorum, Threshold};
use tokio::time::sleep;

use crate::connect::{Signer, UrlFlags};

const READ_TOKEN: Duration = Duration::from_secs(3);
/// After this time, a load balancer may have other members.
const SEARCH_AGAIN: Duration = Duration::from_secs(300);
/// The next search begins after this time if too few members were found behind a load balancer.
const SEARCH_SOON: Duration = Duration::from_secs(15);

/// The way to the members.
pub struct Members {
    urls: UrlFlags,
    token: Option<Token>,
    needed: usize,
}

/// One more than the dishonest members that the group tolerates, and at least two, as in the client packages.
pub fn members_needed(threshold: Threshold, quorum: Quorum) -> usize {
    usize::from((quorum.tolerates_lying(threshold) + 1).max(threshold.members().min(2)))
}

impl Members {
    /// Fails if the URLs lead to so few members that the service would pause for ever. `duty` says what they must do.
    pub async fn find(urls: UrlFlags, needed: usize, service: &str, duty: &str) -> Result<Self> {
        let token = urls.token()?;
        let found =
            BTreeSet::from_iter(urls.signers(&None).await.into_iter().map(|signer| signer.member)).len();
        ensure!(
            found >= needed,
            "{needed} members must {duty}, but --url leads to only {found}: pass --url once for each member. \
             Behind a load balancer, {needed} members must be running when the {service} starts"
        );
        Ok(Self { urls, token, needed })
    }

    /// Returns the result of the work. Whenever the signers may be outdated, it drops the work and starts it again.
    pub async fn with_signers<T>(&mut self, mut work: impl AsyncFnMut(Vec<Signer>) -> T) -> T {
        loop {
            let signers = self.urls.signers(&self.token).await;
            let until_search = if signers.len() < self.needed { SEARCH_SOON } else { SEARCH_AGAIN };
            tokio::select! {
                result = work(signers) => return result,
                () = sleep(until_search) => {}
                new = next_token(&self.urls, &self.token, READ_TOKEN) => self.token = new,
            }
        }
    }
}

/// Waits until the token file has another token. A file that cannot be read changes nothing.
async fn next_token(urls: &UrlFlags, current: &Option<Token>, interval: Duration) -> Option<Token> {
    loop {
        sleep(interval).await;
        match urls.token() {
            Ok(token) if token != *current => return token,
            Ok(_) | Err(_) => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use clap::Parser;
    use igra_group::Network;
    use tokio::time::timeout;

    use super::*;

    #[derive(Parser)]
    struct Flags {
        #[command(flatten)]
        urls: UrlFlags,
    }

    #[test]
    fn as_many_members_are_needed_as_the_client_packages_need_to_agree() {
        for (m, n, q, needed) in
            [(1, 1, 1, 1), (1, 2, 2, 2), (2, 3, 2, 2), (3, 4, 3, 2), (3, 5, 4, 3), (2, 5, 5, 2)]
        {
            let threshold = Threshold::new(Network::Simnet, m, n).unwrap();
            let quorum = Quorum::new(threshold, Some(q)).unwrap();

            assert_eq!(members_needed(threshold, quorum), needed, "{m}-of-{n} with quorum {q}");
        }
    }

    #[tokio::test]
    async fn a_replaced_token_is_used_at_once_and_a_removed_one_is_kept() {
        let folder = tempfile::tempdir().unwrap();
        let (access, file) = (folder.path().to_str().unwrap(), folder.path().join("api.token"));
        let Flags { urls } = Flags::parse_from(["igra", "--url", "http://127.0.0.1:1", "--access", access]);
        fs::write(&file, "old").unwrap();
        let old = urls.token().unwrap();
        let next = || next_token(&urls, &old, Duration::from_millis(1));

        assert!(timeout(Duration::from_millis(50), next()).await.is_err());
        fs::remove_file(&file).unwrap();
        assert!(timeout(Duration::from_millis(50), next()).await.is_err());
        fs::write(&file, "new\n").unwrap();

        assert_eq!(next().await.unwrap().as_str(), "new");
    }
}
