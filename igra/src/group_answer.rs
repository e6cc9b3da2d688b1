//! What a member says of its group, as far as a backup, a recovery or a move depends on it.

use anyhow::{Context, Result, ensure};
use futures::future::join_all;
use igra_core::{HistoryView, Ruling};
use igra_group::{Digest, GroupId};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::{output::in_words, progress::Progress, signer::Signer};

/// The answer to `GET /v1/group`. A command beside the signer prints only some of these fields.
#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct GroupAnswer {
    pub member: String,
    pub threshold: u8,
    pub quorum: u8,
    history: Option<HistoryView>,
    pub node_synced: bool,
    pub virtual_daa: u64,
    pub balance_sompi: String,
    pub members: Vec<Peer>,
    pub halt: Option<Halt>,
    pub quarantine: Option<Value>,
    pub interventions: Vec<Intervention>,
    pub stops: Vec<Stop>,
    pub signed_policy: Option<Signed>,
    pub predecessor: Option<Predecessor>,
    pub successor: Option<Successor>,
}

#[derive(Deserialize)]
pub struct Peer {
    pub name: String,
    pub trouble: Option<String>,
}

#[derive(Deserialize)]
pub struct Halt {
    pub text: String,
}

#[derive(Deserialize)]
pub struct Intervention {
    pub kind: String,
    pub reason: String,
}

#[derive(Clone, Deserialize, Serialize)]
pub struct Stop {
    pub hash: Digest,
    pub by: String,
    pub ruling: Ruling,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Signed {
    pub owners: Digest,
    pub hash: Digest,
    pub confirmed: bool,
    pub delayed_until: Option<u64>,
    pub baseline: Option<Digest>,
}

#[derive(Deserialize)]
pub struct Predecessor {
    pub group: GroupId,
    pub begun: Option<u64>,
    pub awaited: Vec<Value>,
}

#[derive(Deserialize)]
pub struct Successor {
    pub address: String,
    pub confirmed: bool,
}

impl GroupAnswer {
    /// The name is the one under which it was asked, because orders go to the pod of that name.
    pub async fn of(signer: &mut Signer) -> Result<Self> {
        Ok(Self { member: signer.member.clone(), ..signer.get("/v1/group").await? })
    }

    /// Asks all signers, and drops those that do not answer. Fails if none does, or if one is too old.
    pub async fn of_those_who_answer(signers: &mut Vec<Signer>, progress: &Progress) -> Result<Vec<Self>> {
        let answers = join_all(signers.iter_mut().map(Self::of)).await;
        let mut views = Vec::new();
        for (signer, answer) in std::mem::take(signers).into_iter().zip(answers) {
            match answer {
                Ok(view) => {
                    view.history()?;
                    views.push(view);
                    signers.push(signer);
                }
                Err(error) => {
                    progress.warn(format!("going on without {}: {}", signer.member, in_words(&error)))
                }
            }
        }
        ensure!(!views.is_empty(), "no member answers: `igra status` says why");
        Ok(views)
    }

    pub fn history(&self) -> Result<&HistoryView> {
        let too_old = || format!("the signer of {} is too old for this: upgrade the group", self.member);
        self.history.as_ref().with_context(too_old)
    }

    pub fn has_moved(&self) -> bool {
        self.history.as_ref().is_some_and(|history| history.moved)
    }

    /// Whether this member says that it cannot sign.
    pub fn is_troubled(&self) -> bool {
        self.members.iter().any(|it| it.name == self.member && it.trouble.is_some())
    }

    /// The predecessor, once its coins have come.
    pub fn succeeded(&self) -> Option<GroupId> {
        self.predecessor.as_ref().filter(|it| it.begun.is_some()).map(|it| it.group)
    }
}

impl Signed {
    /// A new database cannot tell whether the policy's timelock has ended.
    pub fn knows_timelock(&self) -> bool {
        self.confirmed || self.delayed_until.is_some()
    }
}

impl Stop {
    pub fn is_freeze(&self) -> bool {
        self.ruling.says.event().is_none()
    }
}
