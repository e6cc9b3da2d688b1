//! Finds a payment by its id or its key, and asks each member what it knows of it.

mod report;

use std::collections::BTreeSet;

use anyhow::{Result, anyhow, bail, ensure};
use clap::Args;
use igra_api::{EventAnswer, PolicyAnswer, routes};
use igra_core::SessionState;
use igra_events::{event_key, layerzero};
use igra_group::Network;
use igra_tx::EventKey;
use serde_json::Value;

use crate::{
    connect::{Signer, ask_each},
    payments::{bridge_message::MessageReport, replacements::ReplacementSearch, views::views_of},
    terminal::{Progress, in_words},
};

/// Which payment is meant.
#[derive(Args, Debug)]
pub struct Which {
    /// The payment's id or event key
    #[arg(value_name = "PAYMENT")]
    pub payment: String,
    /// The source under which the payment was requested [default: the source that has the id]
    #[arg(long, value_name = "NAME")]
    pub source: Option<String>,
    /// Treat PAYMENT as an event key, such as the id of a bridge message
    #[arg(long = "key", conflicts_with = "source")]
    pub is_key: bool,
    /// Treat PAYMENT as the id of a request, even if it looks like an event key
    #[arg(long = "id", conflicts_with = "is_key")]
    pub is_id: bool,
}

/// The error when no member that answers knows the payment.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub struct Unknown(String);

pub struct Payment {
    key: EventKey,
    source: Option<String>,
    /// Each member's answer. `None` if it does not know the payment.
    answers: Vec<(String, Result<Option<EventAnswer>>)>,
    /// Only for a void request whose source and id are known.
    replacement: Option<ReplacementSearch>,
    /// What a relayer knows, if this is a bridge message.
    pub message: Option<MessageReport>,
}

impl Which {
    /// The event's key. If no member knows the payment, a wrong key would go unnoticed, so the arguments must
    /// have only one meaning.
    pub async fn key(&self, network: Network, signers: &mut [Signer]) -> Result<EventKey> {
        if let Some(source) = &self.source {
            check_source(source, &known_sources(signers).await?)?;
        }
        let unknown = match self.find(network, signers).await {
            Err(error) if error.is::<Unknown>() => error,
            found => return found.map(|payment| payment.key),
        };
        match (&self.source, self.as_key()) {
            (None, Some(key)) if self.is_key => Ok(key),
            (None, Some(_)) => bail!(
                "none of the responding members knows the payment. Add --key if you passed an event key \
                 or the id of a bridge message, or --source NAME if you passed the id of a request"
            ),
            (None, None) => bail!("{}\nTo stop the request anyway, add --source NAME", in_words(&unknown)),
            (Some(source), as_key) => {
                let key = event_key(network, source, &self.payment);
                let advice =
                    "If you passed an event key or the id of a bridge message, replace --source with --key";
                ensure!(
                    self.is_id || self.payment.parse::<EventKey>().is_err(),
                    "none of the responding members knows the payment. {advice}. If you passed the id of \
                     a request, pass its event key instead: {key} --key"
                );
                // Some clients use the hashes of EVM transactions as ids.
                if as_key.is_some() {
                    Progress::new().warn(format!(
                        "the argument is treated as the id of a request from the source {source}. {advice}"
                    ));
                }
                Ok(key)
            }
        }
    }

    /// The keys that a stop must cover.
    pub async fn keys_to_stop(&self, network: Network, signers: &mut [Signer]) -> Result<Vec<EventKey>> {
        let key = self.key(network, signers).await?;
        Ok(match self.as_key().filter(|given| meanings(network, *given).contains(&key)) {
            Some(given) => keys_meant_by(given, true, network, signers).await,
            None => vec![key],
        })
    }

    /// A bridge shows the id of a message with 0x.
    pub fn as_key(&self) -> Option<EventKey> {
        self.payment.to_lowercase().trim_start_matches("0x").parse().ok().filter(|_| !self.is_id)
    }

    /// Fails unless the members know exactly one such payment.
    pub async fn find(&self, network: Network, signers: &mut [Signer]) -> Result<Payment> {
        let sources = match &self.source {
            Some(source) => BTreeSet::from([source.clone()]),
            None if self.is_key => BTreeSet::new(),
            None => known_sources(signers).await?,
        };
        let as_id =
            sources.iter().map(|source| (event_key(network, source, &self.payment), Some(source.clone())));
        ensure!(self.as_key().is_some() || !self.is_key, "an event key must be 64 hex digits");
        let mut payments = Vec::new();
        for (key, source) in as_id {
            payments.push(Payment::ask(key, source, signers).await);
        }
        if let Some(given) = self.as_key() {
            payments.push(Payment::ask_by_key_or_guid(given, network, signers).await);
        }
        let (mut known, unknown): (Vec<_>, Vec<_>) =
            payments.into_iter().partition(|payment| payment.events().next().is_some());
        let names = Vec::from_iter(known.iter().filter_map(|payment| payment.source.as_deref()));
        ensure!(
            names.is_empty() || names.len() == known.len(),
            "this is the id of one payment, and the event key of another: add --id or --key"
        );
        ensure!(
            known.len() <= 1,
            "the sources {} each have this id: choose one with --source",
            names.join(" and ")
        );
        if let Some(payment) = known.pop() {
            return Ok(payment);
        }
        let silent =
            unknown.into_iter().flat_map(|payment| payment.answers).find_map(|(_, answer)| answer.err());
        let (flag, sources) = match self.is_key {
            true => ("--key", String::new()),
            false => ("--source NAME", format!(" (sources: {})", Vec::from_iter(sources).join(", "))),
        };
        // A command in a pod needs the key, also of a request that the members have lost.
        let mut its_key = String::new();
        if let (Some(source), None) = (&self.source, self.as_key()) {
            its_key = match check_source(source, &known_sources(signers).await.unwrap_or_default()) {
                Ok(()) => format!(". Its event key is {}", event_key(network, source, &self.payment)),
                Err(error) => format!(", and {error}"),
            };
        }
        if let Some(error) = silent {
            let text = format!(
                "the responding members do not know the payment, but another member may. `igra cancel \
                 {flag}` cancels it regardless{its_key}"
            );
            return Err(error.context(Unknown(text)));
        }
        Err(anyhow!(Unknown(format!(
            "none of the queried members knows a payment {0}{sources}{its_key}. A request that was \
             rejected on submission appears only in the audit log: igra show audit --payment {0} {flag}",
            self.payment
        ))))
    }
}

/// The key of the payment that 64 hex digits name. If no member knows one and the group pays LayerZero packets, it is
/// both meanings. `may_be_guid` decides if no member shows its policy.
pub async fn keys_meant_by(
    given: EventKey,
    may_be_guid: bool,
    network: Network,
    signers: &mut [Signer],
) -> Vec<EventKey> {
    let payment = Payment::ask_by_key_or_guid(given, network, signers).await;
    if payment.is_known() {
        return vec![payment.key];
    }
    let policies = ask_each(signers, async |signer| signer.call(routes::POLICY, &()).await).await;
    let has_packets = |policy: &PolicyAnswer| {
        let policy: Value = serde_yaml::from_str(&policy.yaml).unwrap_or_default();
        policy["sources"].as_array().into_iter().flatten().any(|source| !source["layerzero"].is_null())
    };
    let may_be_guid = policies.iter().flatten().map(has_packets).max().unwrap_or(may_be_guid);
    meanings(network, given).into_iter().take(1 + usize::from(may_be_guid)).collect()
}

/// 64 hex digits are an event key, such as the id of a Hyperlane message, or the GUID of a LayerZero packet.
fn meanings(network: Network, given: EventKey) -> [EventKey; 2] {
    [given, layerzero::event_key(network, given.as_bytes())]
}

/// A mistyped source gives the key of no request, so a cancel with it would leave the intended one payable.
pub fn check_source(source: &str, known: &BTreeSet<String>) -> Result<()> {
    let names = Vec::from_iter(known.iter().map(String::as_str));
    ensure!(
        names.is_empty() || names.contains(&source),
        "the group has no source {source}, only {}",
        names.join(", ")
    );
    Ok(())
}

impl Payment {
    pub async fn ask(key: EventKey, source: Option<String>, signers: &mut [Signer]) -> Self {
        let views = views_of(signers, key).await;
        let answers = signers.iter().map(|signer| signer.member.clone()).zip(views).collect();
        Self { key, source, answers, replacement: None, message: None }
    }

    /// A stop of an unknown payment covers both meanings, so the one that has a request comes first.
    async fn ask_by_key_or_guid(given: EventKey, network: Network, signers: &mut [Signer]) -> Self {
        let [key, packet] = meanings(network, given);
        let by_key = Self::ask(key, None, signers).await;
        if by_key.is_known() {
            return by_key;
        }
        let by_guid = Self::ask(packet, None, signers).await;
        let rank = |it: &Self| (it.is_known(), it.events().next().is_some());
        if rank(&by_guid) > rank(&by_key) { by_guid } else { by_key }
    }

    /// Looks for the replacement of a void request. `given` is the id or the key by which the request was found.
    pub async fn find_replacement(&mut self, given: &str, network: Network, signers: &mut [Signer]) {
        if !self.is_void() {
            return;
        }
        let mut sources = known_sources(signers).await.unwrap_or_default();
        sources.extend(self.source.clone());
        let search = self.events().filter_map(|event| event.id.as_deref()).chain([given]).find_map(|id| {
            let source = sources.iter().find(|source| event_key(network, source, id) == self.key)?;
            Some(ReplacementSearch::of(source, id))
        });
        if let Some(search) = search {
            self.replacement = Some(search.find(network, signers).await);
        }
    }

    fn is_void(&self) -> bool {
        self.events().any(|event| event.state == SessionState::Void)
    }

    /// Whether a member has had the request, and not only a cancel or a void for its id.
    pub fn is_known(&self) -> bool {
        self.events().any(EventAnswer::is_known)
    }

    pub fn events(&self) -> impl Iterator<Item = &EventAnswer> {
        self.answers.iter().filter_map(|(_, answer)| answer.as_ref().ok()?.as_ref())
    }
}

/// The sources that any member has or remembers. Fails if no member answers.
pub async fn known_sources(signers: &mut [Signer]) -> Result<BTreeSet<String>> {
    let mut groups = ask_each(signers, async |signer| signer.call(routes::GROUP, &()).await).await;
    if groups.iter().all(Result::is_err) {
        groups.pop().transpose()?;
    }
    Ok(groups
        .into_iter()
        .flatten()
        .filter_map(|group| group.known_sources)
        .flatten()
        .map(|name| name.0)
        .collect())
}

#[cfg(test)]
mod tests {
    use clap::{Command, FromArgMatches};

    use serde_json::json;

    use super::*;
    use crate::payments::replacements::arguments_for;

    #[test]
    fn a_stop_of_a_paid_request_is_shown_as_too_late() {
        let key = event_key(Network::Simnet, "desk", "rent");
        for (state, is_late) in [("settled", true), ("paid", true), ("void", false), ("verified", false)] {
            let event = serde_json::from_value(json!({"event": key, "state": state})).unwrap();
            let answers = vec![("alpha".to_owned(), Ok(Some(event)))];

            let effect =
                Payment { key, source: None, answers, replacement: None, message: None }.effect_of_stops();

            assert_eq!(effect.contains("too late"), is_late, "{state}");
        }
    }

    #[test]
    fn a_mistyped_source_is_refused() {
        let known = BTreeSet::from(["desk".to_owned()]);

        assert!(check_source("desk", &known).is_ok() && check_source("dsek", &known).is_err());
    }

    #[tokio::test]
    async fn a_request_that_no_member_knows_is_given_its_event_key() {
        let source = Some("desk".to_owned());
        let which = Which { payment: "rent".to_owned(), source, is_key: false, is_id: true };

        let error = which.find(Network::Simnet, &mut []).await.err().unwrap().to_string();

        assert!(error.contains(&event_key(Network::Simnet, "desk", "rent").to_string()), "{error}");
    }

    #[test]
    fn advised_arguments_reach_the_command_as_the_id_and_never_as_a_key() {
        let key = "5e".repeat(32);
        for id in ["rent", "--yes", "$(echo other)", "a'b c;d", &key, &format!("0x{key}")] {
            let script = format!("printf '%s\\n' cancel {}", arguments_for("desk", id));
            let words = std::process::Command::new("sh").args(["-c", &script]).output().unwrap().stdout;

            let command = Which::augment_args(Command::new("cancel"));
            let matches = command.try_get_matches_from(String::from_utf8(words).unwrap().lines()).unwrap();

            let which = Which::from_arg_matches(&matches).unwrap();
            assert_eq!(
                (which.payment.as_str(), which.source.as_deref(), which.as_key()),
                (id, Some("desk"), None)
            );
        }
    }
}
