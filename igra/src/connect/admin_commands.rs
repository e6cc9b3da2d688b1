//! Sends an admin command to members: with an admin token, or signed with a key that the policy accepts.

use std::{borrow::Borrow, cell::OnceCell};

use anyhow::{Result, anyhow, ensure};
use futures::future::join_all;
use igra_api::{AdminRequest, ClearHalt, ErrorCode, Refusal, client, routes};
use igra_events::command::{Cancel, Cancels, Command, SignedCommand};
use igra_group::GroupId;
use igra_keys::ApproverKey;

use crate::{
    connect::{Round, Signer, is_refusal},
    terminal::{Bar, Progress, by_text, in_words},
};

/// Returns each member's response, in the same order. A command that changes nothing counts as obeyed, unless the halt
/// has changed since it was read.
///
/// `key` is called only if a member does not accept the token, because it may ask for a passphrase.
pub async fn send<K: Borrow<ApproverKey>>(
    mut commands: Vec<(&mut Signer, Command)>,
    group: GroupId,
    key: impl FnOnce() -> Result<Option<K>>,
) -> Result<Vec<Result<()>>> {
    // One response shows whether the key is needed, so the signed commands wait for no other member.
    let round = Round::needing(1);
    let first = commands
        .iter_mut()
        .map(|(signer, command)| round.ask(signer, async |it| with_token(it, command).await));
    let by_token = join_all(first).await;
    let lacks_right = |error: &anyhow::Error| is_refusal(error, ErrorCode::Forbidden);
    let key = if by_token.iter().any(|it| it.as_ref().is_err_and(lacks_right)) { key()? } else { None };
    let round = Round::needing_all_but_one_of(commands.len());
    let retry = async |((signer, command), by_token): ((&mut Signer, Command), Result<()>)| {
        let response = round.ask(signer, async |signer| {
            let by_token = if signer.is_silent() { with_token(signer, &command).await } else { by_token };
            match (by_token, &key) {
                (Err(refusal), Some(key)) if lacks_right(&refusal) => {
                    // Only a member without owners asks for a role, and there a token is the way to become an administrator.
                    let is_cause = |error: &anyhow::Error| lacks_right(error) && lacks_role(&refusal);
                    let response = signed(signer, command, group, key.borrow()).await;
                    if response.as_ref().is_err_and(is_cause) { Err(refusal) } else { response }
                }
                (response, _) => response,
            }
        });
        response.await.or_else(|error| if changes_nothing(&error) { Ok(()) } else { Err(error) })
    };
    Ok(join_all(commands.into_iter().zip(by_token).map(retry)).await)
}

/// Returns the members that have accepted all cancels, and the others with their first error. `key` is called at most once.
pub async fn cancel_all<K: Borrow<ApproverKey>>(
    signers: &mut [Signer],
    cancels: &[Cancel],
    group: GroupId,
    key: impl Fn() -> Result<Option<K>>,
) -> Result<(Vec<String>, Failures)> {
    let (bar, read, mut failures) =
        (Bar::new("cancelled", cancels.len()), OnceCell::new(), Failures::default());
    let key = || {
        if read.get().is_none() {
            let _ = read.set(key()?);
        }
        Ok(read.get().and_then(Option::as_ref).map(K::borrow))
    };
    let mut note = |member: &str, response: Result<()>| {
        match response {
            Err(error) if is_refusal(&error, ErrorCode::GroupMoved) => return Err(error),
            Err(error) if !failures.has(member) => failures.add(member, error),
            Err(_) | Ok(()) => {}
        }
        Ok(())
    };
    // No member's single cancels may delay the other members, so they come last.
    let mut refused = Vec::new();
    for part in cancels.chunks(Cancels::MOST) {
        let all = Command::CancelMany(Cancels::new(part.to_vec()));
        let responses = send(signers.iter_mut().map(|it| (it, all.clone())).collect(), group, key).await?;
        let mut members = Vec::new();
        for (Signer { member, .. }, response) in signers.iter().zip(responses) {
            match response {
                Err(error) if is_about_the_command(&error) => members.push(member.clone()),
                response => note(member, response)?,
            }
        }
        match members.is_empty() {
            true => part.iter().for_each(|_| bar.step()),
            false => refused.extend(part.iter().map(|cancel| (cancel, members.clone()))),
        }
    }
    // One request can be the cause of a refusal, and a member of 0.4 takes only single cancels.
    let mut unwell = Vec::new();
    for (cancel, mut members) in refused {
        members.retain(|member| !unwell.contains(member));
        let mut asked = Vec::from_iter(signers.iter_mut().filter(|it| members.contains(&it.member)));
        let commands = asked.iter_mut().map(|it| (&mut **it, cancel.clone().into())).collect();
        let responses = send(commands, group, key).await?;
        for (Signer { member, .. }, response) in asked.into_iter().zip(responses) {
            if response.as_ref().is_err_and(|error| !is_about_the_command(error)) {
                unwell.push(member.clone());
            }
            note(member, response)?;
        }
        bar.step();
    }
    let accepted = signers.iter().map(|signer| signer.member.clone()).filter(|member| !failures.has(member));
    Ok((accepted.collect(), failures))
}

/// The members that did not obey a command.
#[derive(Default)]
pub struct Failures(Vec<(String, anyhow::Error)>);

impl Failures {
    pub fn add(&mut self, member: &str, error: anyhow::Error) {
        self.0.push((member.to_owned(), error));
    }

    pub fn print(&self, progress: &Progress) {
        for (members, cause) in
            by_text(self.0.iter().map(|(member, error)| (member.clone(), in_words(error))))
        {
            progress.warn(format!("{members}: {cause}"));
        }
    }

    fn has(&self, member: &str) -> bool {
        self.0.iter().any(|(name, _)| name == member)
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Fails if there is any. `consequence` follows the members' names.
    pub fn check(&self, consequence: &str) -> Result<()> {
        let names = Vec::from_iter(self.0.iter().map(|(member, _)| member.as_str())).join(", ");
        ensure!(self.0.is_empty(), "{names} {consequence}. {}", self.advice());
        Ok(())
    }

    /// Another run helps only if the cause can pass by itself.
    pub fn advice(&self) -> &'static str {
        let refusals = || self.0.iter().filter_map(|(_, error)| error.downcast_ref::<Refusal>());
        if self.0.iter().any(|(_, error)| lacks_role(error)) {
            "The command needs an admin token: `igra access request --admin` creates it, `igra access grant --admin` \
             registers it, and --url NAME=URL sends it"
        } else if refusals().any(|refused| refused.status == 403) {
            "Pass the key of one of the policy's `administrators` with --sign-with, or run `igra-signer` in each \
             member's pod"
        } else if refusals().any(|refused| matches!(refused.status, 400 | 401)) {
            "Fix the cause that is shown above"
        } else {
            "Run this command again when all members respond"
        }
    }
}

async fn with_token(signer: &mut Signer, command: &Command) -> Result<()> {
    match command.clone() {
        Command::Cancel { event, reason, .. } => {
            signer.call(routes::FORBID.of(event), &AdminRequest::new(reason)).await.map(drop)
        }
        Command::CancelMany(cancels) => signer.call(routes::FORBID_MANY, &cancels).await.map(drop),
        Command::Resume { halt, reason } => {
            signer.call(routes::CLEAR_HALT, &ClearHalt::new(reason, Some(halt))).await.map(drop)
        }
        other => Err(anyhow!("no API route accepts {other:?}")),
    }
}

async fn signed(signer: &mut Signer, command: Command, group: GroupId, key: &ApproverKey) -> Result<()> {
    let mut attempt = async || {
        let challenge = signer.call(routes::CHALLENGE, &()).await?;
        // A faulty member could pass the signature on, and so resume a member that should stay halted.
        ensure!(
            challenge.member == signer.member,
            "the response contains the challenge of a different member: each URL must lead to a single member"
        );
        let signature = key.sign(&command.hash(group, &challenge));
        let signed = SignedCommand::new(key.public_key(), challenge, command.clone(), signature);
        signer.call(routes::COMMAND, &signed).await.map(drop)
    };
    match attempt().await {
        // The member has restarted, or a lost response made the connection send the command twice.
        Err(error) if is_refusal(&error, ErrorCode::ChallengeInvalid) => attempt().await,
        response => response,
    }
}

/// Whether the member, or its proxy, may accept another command.
fn is_about_the_command(error: &anyhow::Error) -> bool {
    let status = match error.downcast_ref() {
        Some(client::Error::Foreign(status)) => Some(status.as_u16()),
        _ => error.downcast_ref().map(|refusal: &Refusal| refusal.status),
    };
    matches!(status, Some(400 | 403 | 404 | 413))
}

fn lacks_role(error: &anyhow::Error) -> bool {
    error.downcast_ref().is_some_and(|refused: &Refusal| refused.details.contains_key("role"))
}

fn changes_nothing(error: &anyhow::Error) -> bool {
    error.downcast_ref().is_some_and(|refused: &Refusal| {
        refused.is(ErrorCode::NothingToDo) && !refused.is_because(&igra_core::Ignored::OtherHalt)
    })
}
