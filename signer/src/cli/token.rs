//! `igra-signer token`: makes a token for the API, and its entry for `tokens.yaml`.

use std::{
    fs,
    io::ErrorKind,
    path::{Path, PathBuf},
};

use anyhow::{Context, anyhow, ensure};
use clap::{
    Args,
    builder::{PossibleValuesParser, TypedValueParser},
};
use igra_config::{Role, TokenEntry, TokenHash, TokensFile};
use igra_keys::new_token;
use strum::VariantNames;

use crate::cli::{Output, connect::read_token};

pub(super) const EXAMPLES: &str = "Examples:
  igra-signer token --name desk --role submit,read --add-to tokens.yaml
  igra-signer token --name stop --role halt --add-to tokens.yaml
  igra-signer token --name anna --role admin --member alpha --add-to tokens.yaml
  igra-signer token --name desk --role submit,read --existing < desk.token

The token is shown once, on stderr, and is not stored: give it to the person or application that needs it. Its entry
contains only the token's hash, so every member's pod may read the file. --add-to creates the file if it does not
exist, and changes nothing if the name is taken or the file has any other error. With --add-to, a redirected stdout gets the
token too, and without it the entry.

Roles: submit may send payment requests, read has read-only access, halt may halt any member and do nothing else,
and admin may do everything on one member. Commands that use the local signer's socket need no token.";

#[derive(Debug, Args)]
pub(super) struct NewToken {
    /// The name of the token's user, shown in logs and in the record of admin commands
    #[arg(long, value_name = "NAME")]
    name: String,
    /// Roles: what the token may do
    #[arg(long, value_parser = roles(), value_name = "ROLE", value_delimiter = ',', required = true)]
    role: Vec<Role>,
    /// The only member that accepts the token; required for the role admin
    #[arg(long, value_name = "MEMBER", required_if_eq("role", "admin"))]
    member: Option<String>,
    /// Read an existing token from standard input, and print its entry with the hash
    #[arg(long)]
    existing: bool,
    /// Add the entry to this tokens.yaml, and check the whole file
    #[arg(long, value_name = "FILE")]
    add_to: Option<PathBuf>,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

impl NewToken {
    pub(super) fn run(self) -> anyhow::Result<()> {
        let Self { name, role: roles, member, existing, add_to: file, output } = self;
        let token = if existing { read_token(Path::new("-"))? } else { new_token() };
        let least = TokensFile::LEAST_TOKEN_BYTES;
        ensure!(token.len() >= least, "a token must have at least {least} characters");
        let entry =
            TokenEntry { name, member, hash: TokenHash::of(token.as_bytes()), roles, in_clear: false };
        if let Some(file) = &file {
            add(&entry, file)?;
        }
        match output {
            Output::Text => {
                if !existing {
                    eprintln!("the token of {}, shown only once: {}", entry.name, *token);
                }
                if file.is_none() {
                    print!("{}", serde_yaml::to_string(&[&entry])?);
                } else if !existing && !std::io::IsTerminal::is_terminal(&std::io::stdout()) {
                    println!("{}", *token);
                }
            }
            Output::Json => println!("{}", serde_json::json!({"token": *token, "entry": entry})),
        }
        Ok(())
    }
}

fn roles() -> impl TypedValueParser<Value = Role> {
    PossibleValuesParser::new(Role::VARIANTS).try_map(|name| serde_json::from_value(name.into()))
}

/// Adds an entry at the end of a file. A file that signers would refuse is left as it was.
fn add(entry: &TokenEntry, file: &Path) -> anyhow::Result<()> {
    let mut text = match fs::read_to_string(file) {
        Err(error) if error.kind() == ErrorKind::NotFound => "tokens:\n".to_owned(),
        read => read.with_context(|| format!("could not read {}", file.display()))?,
    };
    if !text.ends_with('\n') {
        text.push('\n');
    }
    let longer = format!("{text}{}", serde_yaml::to_string(&[entry])?);
    if TokensFile::parse(file, longer.as_bytes()).is_err() {
        let cause = check_content(entry, file, &text).err().unwrap_or_else(|| {
            anyhow!(
                "{} is valid, but --add-to can append only to a YAML block list whose entries start with \"- \" in \
                 the first column, and not to JSON, a list in brackets or an indented list: run this command \
                 without --add-to, and add the printed entry by hand",
                file.display()
            )
        });
        return Err(cause.context("the token was not added"));
    }
    igra_config::file::replace(file, longer.as_bytes(), igra_config::file::PUBLIC)
        .map(drop)
        .with_context(|| format!("could not write {}", file.display()))
}

/// Checks the file and the new entry, whatever the file's layout is.
fn check_content(entry: &TokenEntry, file: &Path, text: &str) -> anyhow::Result<()> {
    let mut entries = TokensFile::parse(file, text.as_bytes())?.tokens;
    entries.push(entry.clone());
    TokensFile::parse(file, format!("tokens:\n{}", serde_yaml::to_string(&entries)?).as_bytes())?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_is_added_to_a_file_only_if_signers_can_use_the_file_after_that() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("tokens.yaml");
        add(&entry("stop"), &file).unwrap();
        add(&entry("desk"), &file).unwrap();
        let before = fs::read_to_string(&file).unwrap();

        let refused = format!("{:#}", add(&entry("stop"), &file).unwrap_err());

        assert!(
            refused.contains("the token was not added") && refused.contains("the same name"),
            "{refused}"
        );
        assert_eq!(fs::read_to_string(&file).unwrap(), before);
        assert_eq!(TokensFile::load(&file).unwrap().tokens, [entry("stop"), entry("desk")]);
    }

    #[test]
    fn a_valid_file_in_another_layout_is_not_called_malformed() {
        let folder = tempfile::tempdir().unwrap();
        let (file, desk) = (folder.path().join("tokens.yaml"), serde_json::json!(entry("desk")));
        for (text, name, words) in [
            (serde_json::json!({"tokens": [desk]}).to_string(), "stop", "without --add-to"),
            (format!("tokens:\n  - {desk}\n"), "stop", "without --add-to"),
            ("tokens: []\n".to_owned(), "stop", "without --add-to"),
            (format!("tokens: [{desk}]\n"), "desk", "the same name"),
            ("tokens: 7\n".to_owned(), "stop", "expected a list"),
        ] {
            fs::write(&file, &text).unwrap();

            let refused = format!("{:#}", add(&entry(name), &file).unwrap_err());

            assert!(refused.contains(words), "{text}: {refused}");
            assert_eq!(fs::read_to_string(&file).unwrap(), text);
        }
    }

    fn entry(name: &str) -> TokenEntry {
        TokenEntry {
            name: name.to_owned(),
            member: None,
            hash: TokenHash::of(name.as_bytes()),
            roles: vec![Role::Halt],
            in_clear: false,
        }
    }
}
