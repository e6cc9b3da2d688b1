//! The connection file: everything that an application needs to use a group. The client packages read it too.

use std::{
    fmt,
    path::{Path, PathBuf},
    sync::Arc,
};

use anyhow::{Context, Result, anyhow, ensure};
use igra_config::text;
use igra_group::{GroupId, Network, Quorum, Threshold};
use igra_keys::ApproverKey;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use zeroize::Zeroizing;

pub const FORMAT: u64 = 1;

/// docs/guides/connect-an-application.md#the-connection-file describes the fields.
#[derive(Deserialize, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Connection {
    #[serde(skip)]
    pub file: PathBuf,
    pub format: u64,
    pub network: Network,
    pub group_id: GroupId,
    pub address: String,
    pub threshold: u8,
    pub quorum: u8,
    pub public_keys: Vec<String>,
    pub dust_sompi: String,
    pub members: Vec<Member>,
    pub ca: Option<String>,
    pub token: Zeroizing<String>,
    pub source: Option<String>,
    pub approver: Option<Approver>,
}

#[derive(Deserialize, Serialize)]
pub struct Member {
    pub name: String,
    pub url: String,
}

#[derive(Deserialize, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Approver {
    pub name: String,
    pub private_key: Zeroizing<String>,
}

impl Connection {
    pub fn argument(file: &str) -> Result<Arc<Self>, String> {
        Self::read(file.as_ref()).map(Arc::new).map_err(|error| format!("{error:#}"))
    }

    pub fn read(file: &Path) -> Result<Self> {
        let content =
            igra_config::limits::read(file).with_context(|| format!("could not read {}", file.display()))?;
        let read = Self::parse(&text::decode(&Zeroizing::new(content)));
        let read = read.with_context(|| {
            format!("{} is not a connection file from `igra access create --out`", file.display())
        })?;
        Ok(Self { file: file.to_owned(), ..read })
    }

    pub fn key(&self) -> Result<Option<ApproverKey>> {
        Ok(self.approver.as_ref().map(|it| ApproverKey::from_pem(&it.private_key, &self.file)).transpose()?)
    }

    /// How many members may lie.
    pub fn liars(&self) -> Result<u8> {
        let (threshold, quorum) = self.threshold_and_quorum()?;
        Ok(quorum.tolerates_lying(threshold))
    }

    pub fn threshold_and_quorum(&self) -> Result<(Threshold, Quorum)> {
        let threshold = Threshold::new(self.network, self.threshold, self.public_keys.len())?;
        Ok((threshold, Quorum::new(threshold, Some(self.quorum))?))
    }

    /// The messages of the JSON reader may quote a secret, so only the position is kept.
    fn parse(text: &str) -> Result<Self> {
        let json: Value =
            serde_json::from_str(text).map_err(|error| anyhow!("line {} is not JSON", error.line()))?;
        ensure!(json["format"] == FORMAT, "this version of igra reads only the format {FORMAT}");
        let read: Self = serde_path_to_error::deserialize(json).map_err(|error| {
            match error.inner().to_string().starts_with("missing field") {
                true => anyhow!("{}", error.inner()),
                false => anyhow!("`{}` is not valid", error.path()),
            }
        })?;
        ensure!(!read.members.is_empty(), "it lists no members");
        for Member { name, url } in &read.members {
            url.parse::<igra_api::client::Url>().with_context(|| format!("the URL of {name}"))?;
        }
        Ok(read)
    }
}

impl fmt::Debug for Connection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.file.fmt(f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FORMAT_1: &str = include_str!("../../../docs/examples/connection.json");

    #[test]
    fn the_first_format_is_read_whole() {
        let read = Connection::parse(FORMAT_1).unwrap();

        assert_eq!(serde_json::to_value(&read).unwrap(), FORMAT_1.parse::<Value>().unwrap());
        assert!(read.key().unwrap().is_some());
    }

    #[test]
    fn the_files_that_a_release_wrote_are_read_whole() {
        for (text, has_key) in [
            (include_str!("../../../releases/0.3/connections/shop.json"), true),
            (include_str!("../../../releases/0.3/connections/reader.json"), false),
        ] {
            let read = Connection::parse(text).unwrap();

            let (old, new) = (text.parse::<Value>().unwrap(), serde_json::to_value(&read).unwrap());
            for (field, value) in old.as_object().unwrap() {
                assert_eq!(new.get(field), Some(value), "{field}");
            }
            assert_eq!(read.key().unwrap().is_some(), has_key);
        }
    }

    #[test]
    fn a_mistake_is_named_and_no_secret_is_quoted() {
        for (field, value, words) in [
            ("format", 2.into(), "only the format 1"),
            ("approver", "hunter2".into(), "`approver` is not valid"),
            ("members", Value::Array(Vec::new()), "no members"),
        ] {
            let mut json: Value = FORMAT_1.parse().unwrap();
            json[field] = value;

            let error = format!("{:#}", Connection::parse(&json.to_string()).unwrap_err());

            assert!(error.contains(words) && !error.contains("hunter2"), "{error}");
        }
    }
}
