//! Holds a companion to the settings that its Secret allows.
//!
//! A companion's flags come from the SignerGroup, whose editors may have no access to Secrets. So each setting that decides
//! where credentials go, what is deleted, or when a message is final must also be in the Secret's key `ALLOW`.

use std::{env, fmt::Display, str::FromStr, time::Duration};

use anyhow::{Result, bail, ensure};

const ALLOW: &str = "ALLOW";
/// The variables in which the operator passes `s3.endpoint` and `s3.roleArn`.
const S3_SETTINGS: [(&str, &str); 2] = [("endpoint", "AWS_ENDPOINT_URL_S3"), ("roleArn", "AWS_ROLE_ARN")];

/// Compares settings with a list of `FIELD=VALUE` entries, and collects those that the list does not allow.
#[must_use = "only `enforce` refuses a setting"]
pub struct Allowed {
    /// `None` if the command is not a companion, and may have any setting.
    secret: Option<String>,
    entries: Option<String>,
    refused: Vec<String>,
}

impl Allowed {
    pub fn by(secret: Option<String>) -> Self {
        Self { secret, entries: env::var(ALLOW).ok(), refused: Vec::new() }
    }

    pub fn exactly<T>(self, field: &str, values: impl IntoIterator<Item = T>) -> Self
    where
        T: Display + FromStr + PartialEq,
    {
        self.require(field, values, T::eq)
    }

    pub fn at_least(self, field: &str, value: Option<u64>) -> Self {
        self.require(field, value, u64::ge)
    }

    /// The smallest value that [`Self::at_least`] accepts from a companion, if its Secret lists any.
    pub fn least(&self, field: &str) -> Option<u64> {
        self.listed::<u64>(field).into_iter().min().filter(|_| self.secret.is_some())
    }

    /// The largest value that a companion's Secret lists.
    pub fn greatest(&self, field: &str) -> Option<u64> {
        self.listed::<u64>(field).into_iter().max().filter(|_| self.secret.is_some())
    }

    /// The last value that a companion's Secret lists.
    pub fn value<T: FromStr>(&self, field: &str) -> Option<T> {
        self.listed(field).pop().filter(|_| self.secret.is_some())
    }

    pub fn at_least_as_long(self, field: &str, value: Duration) -> Self {
        self.require(field, [humantime::Duration::from(value)], |value, least| **value >= **least)
    }

    pub fn s3(self) -> Self {
        S3_SETTINGS.iter().fold(self, |all, (field, variable)| all.exactly(field, env::var(variable)))
    }

    pub fn enforce(self) -> Result<()> {
        let Some(secret) = self.secret.filter(|_| !self.refused.is_empty()) else { return Ok(()) };
        ensure!(
            self.entries.is_some(),
            "the Secret {secret} is missing, or has no key {ALLOW}: create it with `igra access companion`"
        );
        bail!(
            "the Secret {secret} does not allow `{}`: correct the SignerGroup, or, if you intend these settings, add \
             them to the Secret's key {ALLOW} with `igra access companion`",
            self.refused.join(" ")
        )
    }

    /// An entry that cannot be parsed allows nothing.
    fn require<T: Display + FromStr>(
        mut self,
        field: &str,
        values: impl IntoIterator<Item = T>,
        satisfies: impl Fn(&T, &T) -> bool,
    ) -> Self {
        let listed = self.listed::<T>(field);
        let refused = values.into_iter().filter(|value| !listed.iter().any(|entry| satisfies(value, entry)));
        // A duration is displayed as "1h 30m".
        self.refused.extend(refused.map(|value| format!("{field}={value}").replace(' ', "")));
        self
    }

    fn listed<T: FromStr>(&self, field: &str) -> Vec<T> {
        let parse = |entry: &str| entry.strip_prefix(field)?.strip_prefix('=')?.parse::<T>().ok();
        self.entries.iter().flat_map(|all| all.split_whitespace()).filter_map(parse).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_older_entry_in_the_secret_does_not_lower_a_confirmed_nonce() {
        let confirmed = |secret: Option<&str>| {
            let entries = Some("unpaidFrom=9 unpaidFrom=812 depth=900 unpaidFrom=x unpaidFrom=0".to_owned());
            Allowed { secret: secret.map(str::to_owned), entries, refused: Vec::new() }.greatest("unpaidFrom")
        };

        assert_eq!([Some("ours"), None].map(confirmed), [Some(812), None]);
    }
}
