//! `igra-signer debug export-request`: exports all that a member knows about one payment request, for analysis.

use clap::Args;
use igra_api::routes;
use igra_config::{Config, PolicyFile};
use igra_core::{
    Family, Journal,
    inspect::{EventRecords, PromiseView, StoredRow},
};
use igra_group::Sompi;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{
    database_flags::{DatabaseFlags, InspectedMember},
    inspect::RequestSelector,
    views::Views,
};
use crate::{
    cli::{connect::call_now, policy_file::policy_file, table::say_json},
    date::utc_now,
    events::Submission,
    keys::SigningKey,
};

/// The most records of other requests. A replay needs them to reproduce the usage of the spending limits.
const MAX_OTHERS: usize = 10_000;

#[derive(Debug, Args)]
pub(crate) struct Export {
    #[command(flatten)]
    place: DatabaseFlags,
    #[command(flatten)]
    which: RequestSelector,
}

/// The exported file. It has no secrets, but it shows whom the group may pay and who approves requests.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Exported {
    /// The version of the program that wrote it.
    pub written_by: String,
    /// In UTC seconds since 1970.
    pub written_at: u64,
    /// `signer`, or `store` if no signer responded.
    pub from: String,
    pub config: Config,
    pub policy: PolicyFile,
    /// The response to `GET /v1/group`. None if no signer responded.
    pub group: Option<Value>,
    /// The request's state, as `GET /v1/events/{key}` returns it.
    pub event: Value,
    /// The request or bridge message, with its signatures. The database drops it when the request has finished.
    pub request: Option<Submission>,
    /// This member's signing records for the request.
    pub promises: Value,
    /// All database records of the request.
    pub records: Vec<StoredRow>,
    /// Recent approvals and payments of other requests that count towards spending limits.
    pub others: Vec<StoredRow>,
}

impl Export {
    pub(crate) fn run(self) -> anyhow::Result<()> {
        let member = self.place.member()?;
        let views = Views::of(&member)?;
        let event = self.which.find(&member, &views)?;
        let store = member.store()?;
        let EventRecords { promises, event: verified, rows } = EventRecords::find(&store, &event.event)?;
        let exported = Exported {
            written_by: env!("CARGO_PKG_VERSION").to_owned(),
            written_at: utc_now().0,
            from: views.source().to_owned(),
            policy: policy_file(&member.config, SigningKey::load(&member.config.keys))?,
            group: group(&views),
            event: serde_json::to_value(&event)?,
            request: verified.map(|event| Submission::from_evidence(&event.evidence.bytes)).transpose()?,
            promises: serde_json::to_value::<Vec<PromiseView>>(promises)?,
            records: rows,
            others: others(&store, event.event.as_bytes()),
            config: redacted_config(member)?,
        };
        say_json(&exported)
    }
}

fn group(views: &Views) -> Option<Value> {
    match views {
        Views::Signer(socket) => call_now(socket, routes::GROUP.verbatim(), &()).ok().map(|group| group.json),
        Views::Store { .. } => None,
    }
}

/// Removes the addresses and paths of the member's Kaspa node, keys and peers, which a reader does not need.
fn redacted_config(member: InspectedMember) -> anyhow::Result<Config> {
    let mut shared = member.config.group_config();
    shared.members.iter_mut().for_each(|entry| entry.addresses.clear());
    let timing = member.config.timing.clone();
    let config = shared.config(member.config.member, "/nowhere", "/nowhere", "grpc://nowhere:1");
    Ok(Config { timing, ..config })
}

fn others(journal: &dyn Journal, event: &[u8]) -> Vec<StoredRow> {
    let rows = [Family::Volume, Family::Paid].into_iter().flat_map(|family| {
        let rows = journal.rows_from(family, &[], MAX_OTHERS).into_iter();
        rows.map(move |(key, value)| (family, key, value))
    });
    rows.filter(|(_, key, _)| !key.ends_with(event))
        .map(|(family, key, value)| StoredRow::of(family, &key, &value))
        .collect()
}

impl Exported {
    /// A number in the response to `GET /v1/group`.
    pub(super) fn number(&self, field: &str) -> Option<u64> {
        self.group.as_ref()?[field].as_u64()
    }

    /// An amount in the response to `GET /v1/group`.
    pub(super) fn sompi(&self, field: &str) -> Option<Sompi> {
        self.group.as_ref()?[field].as_str()?.parse().ok().map(Sompi)
    }
}
