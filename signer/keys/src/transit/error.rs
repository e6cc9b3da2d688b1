//! Why Vault did not wrap or unwrap a key.

use std::{error::Error, io, path::PathBuf};

/// A failed request to Vault. No text contains a token or a key.
#[derive(Debug, thiserror::Error)]
pub enum VaultError {
    /// A field of the settings is malformed.
    #[error("the Vault setting {field} {what}")]
    Setting { field: String, what: String },
    /// The operating system or the TLS library failed before anything was sent.
    #[error("could not create the client for Vault")]
    Client(#[source] Box<dyn Error + Send + Sync>),
    /// The file with the service account token could not be read.
    #[error("could not read the service account token {}", file.display())]
    TokenFile { file: PathBuf, source: io::Error },
    /// The service account token is no JWT for only this audience. It was not sent.
    #[error(
        "the token's audience is not {0}, which these Vault settings need: issue a JWT for only that audience"
    )]
    Audience(String),
    /// The Vault token cannot be the value of an HTTP header.
    #[error("the Vault token is empty or malformed: get one with `vault login`")]
    Token,
    /// The text is not a ciphertext of the transit engine. It was not sent.
    #[error("the ciphertext is malformed or lacks its `audience` line: wrap the key again from its backup")]
    Ciphertext,
    /// The file was wrapped under settings with another audience. Nothing was sent.
    #[error(
        "the key was wrapped for another Vault address, CA, namespace or mount: revert the settings, or run `igra keys wrap`"
    )]
    OtherServer,
    /// No complete response arrived.
    #[error("could not reach Vault at {address}: {cause}")]
    Unreachable {
        /// The address in the settings.
        address: String,
        cause: String,
    },
    /// The server's certificate is not from the configured CA, or not valid for the address.
    #[error("Vault's certificate is not accepted ({0}): check the settings ca and address")]
    Certificate(String),
    /// Vault is running, but sealed.
    #[error("Vault is sealed: unseal it")]
    Sealed,
    /// Vault or a proxy before it is overloaded or broken, for this reason.
    #[error("Vault is unavailable ({0})")]
    Unavailable(String),
    /// Vault rejected a request.
    #[error("Vault refused {request} ({reason}): {advice}")]
    Refused {
        /// What was requested.
        request: String,
        /// The HTTP status and Vault's own message.
        reason: String,
        /// What to check.
        advice: String,
    },
    /// The response with this HTTP status is a redirect, or lacks the expected fields.
    #[error("unexpected response with HTTP status {0}: check that Vault itself responds at this address")]
    Response(u16),
}
