//! Gathers the hashes of the group's tokens, so that people and applications keep their access after a recovery.

use std::collections::BTreeSet;

use anyhow::{Result, ensure};
use futures::future::join_all;
use igra_api::{AcceptedToken, ErrorCode, routes};

use crate::connect::{Signer, is_refusal};

/// Fails if the members do not let this token make a backup. `members` also counts those that do not respond.
/// Members of 0.4 list no tokens.
pub(super) async fn accepted_by(
    signers: &mut [Signer],
    members: usize,
    earlier: &[AcceptedToken],
) -> Result<Vec<AcceptedToken>> {
    let ask = async |signer: &mut Signer| {
        anyhow::Ok((signer.member.clone(), signer.call(routes::TOKENS, &()).await?.tokens))
    };
    let lists = join_all(signers.iter_mut().map(ask)).await;
    let is_forbidden = |list: &Result<_>| list.as_ref().is_err_and(|it| is_refusal(it, ErrorCode::Forbidden));
    ensure!(
        lists.iter().any(Result::is_ok) || !lists.iter().any(is_forbidden),
        "this token lacks the role backup. Create one with `igra access create NAME --role read,backup`, and pass \
         it with --token-file, or as backup.token in the directory of --access"
    );
    Ok(agreed(&Vec::from_iter(lists.into_iter().flatten()), members, earlier))
}

/// The tokens that most of the members for which they are valid report, so that a dishonest member cannot add one. If
/// too few of those members respond, the earlier backup decides.
fn agreed(
    lists: &[(String, Vec<AcceptedToken>)],
    members: usize,
    earlier: &[AcceptedToken],
) -> Vec<AcceptedToken> {
    let is_agreed = |token: &&AcceptedToken| {
        let concerned =
            lists.iter().filter(|(member, _)| token.member.as_ref().is_none_or(|it| it == member));
        let (all, heard) = (if token.member.is_some() { 1 } else { members }, concerned.clone().count());
        match heard * 2 > all {
            true => concerned.filter(|(_, tokens)| tokens.contains(token)).count() * 2 > heard,
            false => earlier.contains(token),
        }
    };
    let all = BTreeSet::from_iter(lists.iter().flat_map(|(_, tokens)| tokens).chain(earlier));
    all.into_iter().filter(is_agreed).cloned().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_member_can_add_only_a_token_that_is_valid_at_itself() {
        let (bo, own) = (token("bo", None), token("own", Some("gamma")));
        let invented = vec![own.clone(), token("thief", None), token("thief", Some("alpha"))];
        let lists = [("alpha", vec![bo.clone()]), ("beta", vec![bo.clone()]), ("gamma", invented)];

        assert_eq!(agreed(&lists.map(|(member, tokens)| (member.to_owned(), tokens)), 3, &[]), [bo, own]);
    }

    #[test]
    fn the_earlier_backup_speaks_for_members_that_do_not_respond() {
        let earlier = [token("admin", Some("beta")), token("bo", None)];
        let of = |member: &str| (member.to_owned(), vec![token("new", None)]);

        assert_eq!(agreed(&[of("alpha")], 3, &earlier), earlier);
        assert_eq!(
            agreed(&[of("alpha"), of("gamma")], 3, &earlier),
            [earlier[0].clone(), token("new", None)]
        );
    }

    fn token(name: &str, member: Option<&str>) -> AcceptedToken {
        AcceptedToken::new(name.to_owned(), member.map(str::to_owned), String::new(), Vec::new())
    }
}
