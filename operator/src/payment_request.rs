//! Carries a PaymentRequest to the local members of its group, and asks them until its outcome cannot change any more. The
//! operator adds no authority: each signer checks the approvals, and pays an id once.

mod ask;
pub mod status;

use std::{collections::BTreeMap, sync::Arc};

use futures::future::join_all;
use igra_api::{RequestJson, SessionState};
use igra_crds::{MemberSpec, PaymentRequest, Refusal, SignerGroup};
use k8s_openapi::{api::core::v1::Pod, jiff::Timestamp};
use kube::{Resource, runtime::controller::Action};

use self::{
    ask::{MemberResponse, Question, ask},
    status::Heard,
};
use crate::{
    Error,
    cluster::cache::found::{FoundPayment, Key},
    context::Operator,
    group::{
        pod::is_ready,
        status::{payment_events, revision},
    },
};

/// Faults in the fields that cannot be changed. No member accepts such a request, whatever its policy.
const MALFORMED: [&str; 6] =
    ["amount_invalid", "amount_zero", "invalid_id", "invalid_memo", "invalid_recipient", "wrong_network"];

/// The code with which a member refuses an id that another source has used.
const OTHER_SOURCE: &str = "id_of_other_source";

struct Members<'a> {
    group: &'a SignerGroup,
    pods: BTreeMap<String, Pod>,
}

pub(crate) async fn reconcile_payment(
    found: Arc<FoundPayment>,
    operator: Arc<Operator>,
) -> Result<Action, Error> {
    let cache = &operator.cache.payments;
    let request = match &found.0 {
        Ok(request) => request,
        Err(why) => {
            operator.write_status(cache, &found, &status::unreadable(why)).await?;
            return Ok(Action::await_change());
        }
    };
    let heard = operator.carry(request).await;
    let now = Timestamp::now();
    let new = status::status(request, heard, now);
    let old = request.status.as_ref();
    if old != Some(&new) && operator.write_status(cache, &found, &new).await? {
        operator.publish_events(request.object_ref(&()), payment_events(old, &new)).await;
    }
    // A request that has ended leaves the cache, and is not reconciled again.
    Ok(Action::requeue(status::next_look(&new, now)))
}

impl Operator {
    async fn carry(&self, request: &PaymentRequest) -> Heard {
        let never =
            |code: &str, message| Heard::Never(Refusal { code: code.to_owned(), message, is_final: false });
        let body = match request.spec.body().map(serde_json::from_value) {
            Ok(Ok(body)) => body,
            Ok(Err(_)) => return never("malformed_request", "the deadline is before 1970".to_owned()),
            Err(error) => return never("amount_invalid", error.to_string()),
        };
        let key = Key::of(request).sibling(&request.spec.group_ref.name);
        let found = self.cache.groups.get(&key);
        let group = match found.as_ref().map(|found| &found.0) {
            Some(Ok(group)) => group,
            Some(Err(_)) => {
                return Heard::Nothing(format!("the operator cannot read SignerGroup {}", key.name));
            }
            None => return Heard::Nothing(format!("there is no SignerGroup {} in this namespace", key.name)),
        };
        let members = Members { group, pods: self.cache.pods(&key) };
        // A later policy must not pay a denied request, long after people have paid it in another way.
        if let Some(refusal) = status::denial(request) {
            return members
                .look(&body, MemberResponse::Denied { refusal: refusal.clone(), event: None })
                .await;
        }
        if !status::was_taken(request) && !self.has_policy_in_force(group) {
            return Heard::Nothing(format!(
                "waiting for the condition PolicyProgrammed of SignerGroup {} to become True",
                key.name
            ));
        }
        match members.send(&body).await {
            // Another member may have accepted it.
            MemberResponse::Denied { refusal, .. } if refusal.code == OTHER_SOURCE => {
                match members.look(&body, MemberResponse::Silent(refusal.message.clone())).await {
                    Heard::Never(_) => Heard::Renamed(refusal.message),
                    Heard::Nothing(_) if !status::was_taken(request) => Heard::Renamed(refusal.message),
                    heard => heard,
                }
            }
            // Another member may know who has stopped a void request.
            MemberResponse::Known(event) if event.state != SessionState::Void => Heard::Known(event),
            MemberResponse::Denied { refusal, .. } if MALFORMED.contains(&refusal.code.as_str()) => {
                Heard::Never(refusal)
            }
            sent => members.look(&body, sent).await,
        }
    }

    /// One commit often brings a request together with the policy that allows it.
    fn has_policy_in_force(&self, group: &SignerGroup) -> bool {
        let found = self.cache.policies.get(&Key::of(group).sibling(&group.spec.policy_ref.name));
        let Some(Ok(policy)) = found.as_ref().map(|found| &found.0) else { return false };
        group.status.as_ref().is_some_and(|status| status.policy_in_force == Some(revision(policy)))
    }
}

impl Members<'_> {
    /// Sends the request until a member has it. A denial counts only if each ready member denies it, because one that gave
    /// no answer may have taken it.
    async fn send(&self, body: &RequestJson) -> MemberResponse {
        let (mut unclear, mut denied) = (None, None);
        for (member, pod) in self.pods.iter().filter(|(_, pod)| is_ready(pod)) {
            match self.ask(member, pod, Question::Take, body).await {
                // The next member would accept the request as a new one if it does not know the id.
                answer @ (MemberResponse::Known(_)
                | MemberResponse::Conflict { .. }
                | MemberResponse::Unconfirmed { .. }) => {
                    return answer;
                }
                MemberResponse::Denied { refusal, event } if refusal.code == OTHER_SOURCE => {
                    return MemberResponse::Denied { refusal, event };
                }
                answer @ MemberResponse::Denied { .. } => denied = Some(answer),
                answer @ (MemberResponse::Never(_)
                | MemberResponse::Absent { .. }
                | MemberResponse::Silent(_)) => unclear = Some(answer),
            }
        }
        unclear
            .or(denied)
            .unwrap_or_else(|| MemberResponse::Silent("no local member of the group is ready".to_owned()))
    }

    /// Asks all members what they know of a request that is void, or that sending has not placed. `sent` is the answer
    /// to the sending.
    async fn look(&self, body: &RequestJson, sent: MemberResponse) -> Heard {
        let (mut known, mut conflict, mut unconfirmed) = (Vec::new(), None, None);
        let (mut never, mut doubt, mut key) = (None, None, None);
        let members = &self.group.spec.members;
        let answers = join_all(members.iter().map(|member| self.look_at(member, body))).await;
        for (MemberSpec { name: member, .. }, answer) in members.iter().zip(answers) {
            match answer {
                MemberResponse::Known(event) => known.push(event),
                MemberResponse::Conflict { event } => conflict = Some(Heard::Conflict(event)),
                MemberResponse::Unconfirmed { event } => unconfirmed = Some(Heard::Unconfirmed(event)),
                MemberResponse::Never(refusal) => never = Some(refusal),
                MemberResponse::Absent { why, event, .. } => {
                    (doubt, key) = (Some(format!("{member}: {why}")), event.or(key))
                }
                MemberResponse::Denied { refusal, .. } => {
                    doubt = Some(format!("{member}: {}", refusal.message))
                }
                MemberResponse::Silent(why) => doubt = Some(why),
            }
        }
        if let MemberResponse::Known(event) = &sent {
            known.push(event.clone());
        }
        let furthest = status::furthest(known);
        let is_paid_unconfirmed = unconfirmed.is_some() || matches!(sent, MemberResponse::Unconfirmed { .. });
        let furthest = furthest.filter(|event| event.is_paid() || !is_paid_unconfirmed);
        if let Some(heard) = furthest.map(Heard::Known).or(conflict).or(unconfirmed) {
            return heard;
        }
        match (sent, never.filter(|_| doubt.is_none())) {
            (MemberResponse::Known(event), _) => Heard::Known(event),
            (MemberResponse::Conflict { event }, _) => Heard::Conflict(event),
            (MemberResponse::Unconfirmed { event }, _) => Heard::Unconfirmed(event),
            // The rule that denied it tells more than the deadline that has passed since.
            (MemberResponse::Denied { refusal, .. }, Some(_))
            | (MemberResponse::Never(refusal), _)
            | (_, Some(refusal)) => Heard::Never(refusal),
            (MemberResponse::Denied { refusal, event }, None) => {
                Heard::Denied { refusal, event: event.or(key), doubt: doubt.unwrap_or_default() }
            }
            (MemberResponse::Absent { why, .. } | MemberResponse::Silent(why), None) => Heard::Nothing(why),
        }
    }

    /// A member that is not ready may still know the request.
    async fn look_at(&self, member: &MemberSpec, body: &RequestJson) -> MemberResponse {
        let name = &member.name;
        match (&member.local, self.pods.get(name)) {
            (None, _) => {
                MemberResponse::Silent(format!("{name} runs in another cluster: ask its administrator"))
            }
            (Some(_), None) => MemberResponse::Silent(format!("{name} is not running")),
            (Some(_), Some(pod)) => self.ask(name, pod, Question::Look, body).await,
        }
    }

    async fn ask(&self, member: &str, pod: &Pod, question: Question, body: &RequestJson) -> MemberResponse {
        let answer = ask(pod, self.group.spec.api.port, question, body).await;
        answer.unwrap_or_else(|error| MemberResponse::Silent(format!("could not query {member}: {error:#}")))
    }
}
