//! Reads `tokens.yaml`, which says who may call the API, and for what. The file holds hashes instead of tokens, because
//! every member's pod reads it.

use std::{fmt, path::Path, str::FromStr};

use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use strum::{IntoStaticStr, VariantNames};

use crate::{ConfigError, Problem, load};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TokensFile {
    /// One entry for each token, in the order of the file.
    pub tokens: Vec<TokenEntry>,
}

/// One token, as `igra-signer token` prints it for the file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct TokenEntry {
    /// The name of the owner, for logs and for records of what administrators did.
    pub name: String,
    /// The one member that accepts it. Absent if all members do. An administrator's token always has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub member: Option<String>,
    pub hash: TokenHash,
    /// The roles of the owner. There is at least one.
    pub roles: Vec<Role>,
    /// Whether the file holds the token itself. Older files do.
    #[serde(skip)]
    pub in_clear: bool,
}

/// SHA-256 of a token: `sha256:` and 64 digits of hex. Tokens are long and random, so a fast hash protects them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct TokenHash([u8; 32]);

/// Why a text is not a hash. It does not quote the text, which may be a token.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("a hash must be \"sha256:\" followed by 64 hex digits, as `igra-signer token` prints it")]
pub struct TokenHashError;

/// A right of the owner of a token.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[derive(IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum Role {
    /// May send events.
    Submit,
    /// May read events and the group.
    Read,
    /// May halt any member, and nothing else. It is always safe to stop.
    Halt,
    /// May do everything at one member.
    Admin,
    /// May have a backup signed, record that it was saved, and list the hashes of the tokens for it.
    Backup,
}

impl Role {
    /// The name of the role in the file.
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

impl TokenEntry {
    /// With this end of its name, a token whose only role is `read` also has the role `backup`.
    pub const BACKUP_SUFFIX: &str = "-backup";
}

impl TokensFile {
    /// The shortest token, in bytes. A shorter one could be guessed.
    pub const LEAST_TOKEN_BYTES: usize = 16;

    /// Reads and checks the file. Errors never hold a token.
    pub fn load(path: impl AsRef<Path>) -> Result<Self, ConfigError> {
        let path = path.as_ref();
        Self::parse(path, &load::bytes(path)?)
    }

    /// Checks the content of the file. The path is only for errors, which never hold a token.
    pub fn parse(path: &Path, content: &[u8]) -> Result<Self, ConfigError> {
        let text = crate::text::yaml(content).map_err(|error| Problem::at(path, "", error.to_string()))?;
        let file: Written = serde_yaml::from_str(&text).map_err(|error| unreadable(path, &error))?;
        let mut tokens: Vec<TokenEntry> = Vec::new();
        for (at, written) in file.tokens.into_iter().enumerate() {
            let fail = |key: &str, what: &str| Problem::at(path, format!("tokens.{at}.{key}"), what);
            let entry = written.checked().map_err(|(key, what)| fail(key, what))?;
            let is_same = |other: &TokenEntry| {
                other.hash == entry.hash || (&other.name, &other.member) == (&entry.name, &entry.member)
            };
            if tokens.iter().any(is_same) {
                return Err(fail("name", "another entry has the same name or token").into());
            }
            tokens.push(entry);
        }
        Ok(Self { tokens })
    }

    /// The names of the entries that hold a token itself.
    pub fn in_clear(&self) -> impl Iterator<Item = &str> {
        self.tokens.iter().filter(|entry| entry.in_clear).map(|entry| entry.name.as_str())
    }
}

impl TokenHash {
    pub fn of(token: &[u8]) -> Self {
        Self(Sha256::digest(token).into())
    }

    /// The bytes of the hash, for a comparison in constant time.
    pub fn as_bytes(&self) -> &[u8; 32] {
        &self.0
    }
}

impl FromStr for TokenHash {
    type Err = TokenHashError;

    fn from_str(text: &str) -> Result<Self, TokenHashError> {
        let mut hash = [0; 32];
        let digits = text.strip_prefix("sha256:").ok_or(TokenHashError)?;
        hex::decode_to_slice(digits, &mut hash).map_err(|_| TokenHashError)?;
        Ok(Self(hash))
    }
}

impl fmt::Display for TokenHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "sha256:{}", hex::encode(self.0))
    }
}

impl TryFrom<String> for TokenHash {
    type Error = TokenHashError;
    fn try_from(text: String) -> Result<Self, TokenHashError> {
        text.parse()
    }
}

impl From<TokenHash> for String {
    fn from(hash: TokenHash) -> Self {
        hash.to_string()
    }
}

/// The file as it is written.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Written {
    tokens: Vec<WrittenEntry>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct WrittenEntry {
    name: String,
    member: Option<String>,
    hash: Option<TokenHash>,
    token: Option<String>,
    roles: Vec<Role>,
}

impl WrittenEntry {
    /// The entry, or the wrong key and the reason.
    fn checked(self) -> Result<TokenEntry, (&'static str, &'static str)> {
        let Self { name, member, hash, token, mut roles } = self;
        if roles.is_empty() {
            return Err(("roles", "at least one is needed: submit, read, halt, backup or admin"));
        }
        // Members of 0.4 share this file, and reject a role that they do not know.
        if roles == [Role::Read] && name.ends_with(TokenEntry::BACKUP_SUFFIX) {
            roles.push(Role::Backup);
        }
        match (hash, token) {
            (Some(_), None) if roles.contains(&Role::Admin) && member.is_none() => Err((
                "member",
                "missing: an administrator's token is valid for one member only, so name that member",
            )),
            (Some(hash), None) => Ok(TokenEntry { name, member, hash, roles, in_clear: false }),
            (None, Some(token)) if token.len() < TokensFile::LEAST_TOKEN_BYTES => {
                Err(("token", "a token must have at least 16 characters"))
            }
            (None, Some(token)) => {
                let (hash, roles) = (TokenHash::of(token.as_bytes()), without_orders(&roles));
                Ok(TokenEntry { name, member, hash, roles, in_clear: true })
            }
            (Some(_), Some(_)) | (None, None) => Err(("hash", "an entry must have a hash, and no token")),
        }
    }
}

/// The roles of a token that the file holds in clear. Everyone who can read the files of one pod knows it, so it does
/// not make its owner an administrator. The owner may still send and read events.
fn without_orders(roles: &[Role]) -> Vec<Role> {
    match roles.contains(&Role::Admin) {
        true => vec![Role::Submit, Role::Read],
        false => roles.to_vec(),
    }
}

/// An error with the place only. The reader's own message quotes the text, and any part of that may be a token.
fn unreadable(path: &Path, error: &serde_yaml::Error) -> Problem {
    let place = error.location().map(|at| (at.line(), at.column()));
    let what = "expected a list \"tokens\" of entries with a name, a hash (\"sha256:\" followed by 64 hex \
                digits) and roles (submit, read, halt, backup or admin)";
    Problem { place, ..Problem::at(path, "", what) }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECRET: &str = "a-token-that-nobody-may-see";

    fn parse(text: &str) -> Result<TokensFile, ConfigError> {
        TokensFile::parse(Path::new("tokens.yaml"), text.as_bytes())
    }

    fn refusal(text: &str) -> String {
        let error = parse(text).unwrap_err();
        format!("{error} {}", std::error::Error::source(&error).map(ToString::to_string).unwrap_or_default())
    }

    #[test]
    fn an_entry_reads_back_as_it_is_printed() {
        let entry = TokenEntry {
            name: "anna".to_owned(),
            member: Some("alpha".to_owned()),
            hash: TokenHash::of(b"abc"),
            roles: vec![Role::Admin],
            in_clear: false,
        };
        let text = format!("tokens:\n{}", serde_yaml::to_string(&[&entry]).unwrap());
        assert!(
            text.contains("sha256:ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"),
            "{text}"
        );
        assert_eq!(parse(&text).unwrap().tokens, [entry]);
    }

    #[test]
    fn a_token_in_clear_still_opens_the_api_and_makes_nobody_an_administrator() {
        let file = parse(&format!("tokens: [{{name: a, token: {SECRET}, roles: [admin]}}]")).unwrap();
        assert_eq!(file.in_clear().collect::<Vec<_>>(), ["a"]);
        assert_eq!(file.tokens[0].hash, TokenHash::of(SECRET.as_bytes()));
        assert_eq!(file.tokens[0].roles, [Role::Submit, Role::Read]);
        assert!(!format!("{file:?}").contains(SECRET));
    }

    #[test]
    fn an_administrators_token_is_for_one_member() {
        let entry = format!("name: a, hash: '{}', roles: [admin]", TokenHash::of(b"abc"));
        assert!(refusal(&format!("tokens: [{{{entry}}}]")).contains("key tokens.0.member"));
        assert!(parse(&format!("tokens: [{{{entry}, member: alpha}}]")).is_ok());
    }

    #[test]
    fn no_error_shows_a_token() {
        for text in [
            "TOKEN",
            "tokens: TOKEN",
            "tokens: [TOKEN]",
            "TOKEN: [submit]",
            "tokens: [{name: a, TOKEN: x}]",
            "tokens: [{name: a, token: x, roles: [TOKEN]}]",
            "tokens: [{name: a, token: x, roles: TOKEN}]",
            "tokens: [{name: a, token: [TOKEN], roles: [read]}]",
            "tokens: [{name: a, token: *TOKEN, roles: [read]}]",
            "tokens: [{name: a, token: !TOKEN x, roles: [read]}]",
            "tokens: [{name: a, token: TOKEN, token: TOKEN, roles: [read]}]",
            "tokens: [{name: a, hash: TOKEN, roles: [read]}]",
            "tokens: [{name: a, hash: 'sha256:TOKEN', roles: [read]}]",
            "tokens: [{name: a, hash: TOKEN, token: TOKEN, roles: [read]}]",
            "tokens: [{name: TOKEN, token: TOKEN, roles: []}]",
            "tokens: [{name: TOKEN, token: TOKEN, roles: [read]}, {name: TOKEN, token: TOKEN, roles: [read]}]",
            "TOKEN: a: b",
            "tokens: \"TOKEN",
        ] {
            let told = refusal(&text.replace("TOKEN", SECRET));
            assert!(!told.contains(SECRET), "{text}: {told}");
            assert!(told.starts_with("tokens.yaml"), "{told}");
        }
    }

    #[test]
    fn an_error_names_the_place() {
        let told = refusal("tokens:\n  - name: a\n    token: 0123456789abcdef\n    roles: [root]\n");
        assert!(told.starts_with("tokens.yaml, line 4 column "), "{told}");
    }
}
