//! Authorises callers by their bearer tokens, which are compared in constant time.
//!
//! The table in `igra_api::routes` says who may call each route.

use axum::{
    http::{
        HeaderMap, StatusCode,
        header::{AUTHORIZATION, WWW_AUTHENTICATE},
    },
    response::{IntoResponse, Response},
};
use base64::{Engine, prelude::BASE64_STANDARD};
use igra_api::{ErrorCode, routes::Callers};
use igra_config::{Role, TokenEntry, TokenHash, TokensFile};
use subtle::ConstantTimeEq;
use tokio::sync::watch;
use zeroize::Zeroizing;

use crate::api::error::ApiError;

/// The callers that an API accepts.
#[derive(Clone)]
pub enum Access {
    /// Callers with a token of the newest tokens file. Nobody until such a file could be read.
    Tokens(watch::Receiver<Option<Tokens>>),
    /// Everybody who reaches the port. `orders` also allows admin commands, and is only for simnet and devnet.
    Open {
        /// Whether callers may also halt the signer and send it other admin commands.
        orders: bool,
    },
    /// Everybody who can use the socket in the signer's data folder. They can read the keys as well.
    Socket,
    /// The same callers, but without the role `admin`. They can still halt. A member with owners uses this, because
    /// anyone who can edit its settings can create any token.
    WithoutOrders(Box<Access>),
}

/// The caller's name for admin commands over the Unix socket. `igra move` recognises its own halt by this name.
pub(crate) const AT_THE_SOCKET: &str = "console";

/// The tokens that one member accepts, as hashes.
pub struct Tokens(Vec<TokenEntry>);

impl Access {
    pub(crate) fn tokens(&self) -> Vec<TokenEntry> {
        match self {
            Self::Tokens(tokens) => tokens.borrow().iter().flat_map(|tokens| tokens.0.clone()).collect(),
            Self::WithoutOrders(access) => access.tokens(),
            Self::Open { .. } | Self::Socket => Vec::new(),
        }
    }
}

impl Tokens {
    /// The tokens of a checked file, without those that are only for other members.
    pub fn new(file: &TokensFile, member: &str) -> Self {
        let mine = |entry: &&TokenEntry| entry.member.as_ref().is_none_or(|only| only == member);
        Self(file.tokens.iter().filter(mine).cloned().collect())
    }

    /// Always compares with every token, so that the timing does not reveal which one matches.
    fn find(&self, token: &[u8]) -> Option<&TokenEntry> {
        let hash = TokenHash::of(token);
        let mut found = None;
        for known in &self.0 {
            if bool::from(known.hash.as_bytes().ct_eq(hash.as_bytes())) {
                found = Some(known);
            }
        }
        found
    }
}

/// The name of an admitted caller's token. `None` if no token is needed.
#[derive(Clone)]
pub(crate) struct Caller(pub Option<String>);

/// Checks that a request comes from one of these callers.
pub(crate) fn admit(access: &Access, headers: &HeaderMap, callers: Callers) -> Result<Caller, AuthError> {
    match (callers, access) {
        (Callers::Everybody, _) => Ok(None),
        (Callers::With(role), _) => admit_token(access, bearer(headers), role),
        (Callers::AtTheSocket, Access::Socket) => Ok(Some(AT_THE_SOCKET.to_owned())),
        _ => Err(AuthError::Elsewhere),
    }
    .map(Caller)
}

/// Checks that a caller may see the status page. The token is a bearer token, or a browser's Basic password.
///
/// A browser adds a password to every later request to this address, even if another website causes the request (CSRF).
/// So a password counts only for this page, which accepts no admin commands.
pub(crate) fn admit_to_page(access: &Access, headers: &HeaderMap) -> Result<(), AuthError> {
    let password = password(headers);
    let token = password.as_ref().map(|password| password.as_slice());
    admit_token(access, token.or(bearer(headers)), Role::Read).map(drop)
}

fn admit_token(access: &Access, token: Option<&[u8]>, role: Role) -> Result<Option<String>, AuthError> {
    let tokens = match access {
        Access::Tokens(tokens) => tokens.borrow(),
        Access::Open { orders } => {
            let is_order = matches!(role, Role::Halt | Role::Admin);
            return if is_order && !orders { Err(AuthError::Nobody) } else { Ok(None) };
        }
        Access::Socket => return Ok(Some(AT_THE_SOCKET.to_owned())),
        Access::WithoutOrders(_) if role == Role::Admin => return Err(AuthError::Owned),
        Access::WithoutOrders(access) => return admit_token(access, token, role),
    };
    let tokens = tokens.as_ref().ok_or(AuthError::Closed)?;
    let known = token.and_then(|token| tokens.find(token)).ok_or(AuthError::Unknown)?;
    if !known.roles.contains(&role) && !known.roles.contains(&Role::Admin) {
        return Err(AuthError::Role(role));
    }
    Ok(Some(known.name.clone()))
}

fn bearer(headers: &HeaderMap) -> Option<&[u8]> {
    let (scheme, token) = headers.get(AUTHORIZATION)?.as_bytes().split_at_checked(7)?;
    scheme.eq_ignore_ascii_case(b"bearer ").then_some(token)
}

/// The password of HTTP Basic authentication. It is a token, and the user name is ignored.
fn password(headers: &HeaderMap) -> Option<Zeroizing<Vec<u8>>> {
    let (scheme, pair) = headers.get(AUTHORIZATION)?.as_bytes().split_at_checked(6)?;
    if !scheme.eq_ignore_ascii_case(b"basic ") {
        return None;
    }
    let mut pair = Zeroizing::new(BASE64_STANDARD.decode(pair).ok()?);
    let colon = pair.iter().position(|byte| *byte == b':')?;
    Some(Zeroizing::new(pair.split_off(colon + 1)))
}

pub(crate) enum AuthError {
    /// The token is missing or unknown. The response does not say which.
    Unknown,
    Role(Role),
    /// The signer has no tokens, so nobody may send admin commands over the network.
    Nobody,
    /// The tokens file could not be read since the signer started.
    Closed,
    /// The route is available only over the Unix socket.
    Elsewhere,
    /// The member has owners, so it accepts no admin token.
    Owned,
}

impl IntoResponse for AuthError {
    fn into_response(self) -> Response {
        let error = match self {
            Self::Unknown => {
                let message = "a valid bearer token for this signer is required";
                let error = ApiError::new(StatusCode::UNAUTHORIZED, ErrorCode::Unauthorized, message);
                return ([(WWW_AUTHENTICATE, "Bearer")], error).into_response();
            }
            Self::Role(role) => ApiError::lacks_role(role),
            Self::Nobody => ApiError::forbidden(
                "this signer has no tokens, so it accepts no admin commands over the network: run \
                 igra-signer in the signer's pod or on its host, or set api.auth to tokens",
            ),
            Self::Elsewhere => ApiError::forbidden(
                "this route is available only over the signer's Unix socket: run igra-signer in the \
                 signer's pod or on its host",
            ),
            Self::Owned => ApiError::forbidden(
                "this member has owners, so it accepts no admin token. The policy's `administrators` can cancel and \
                 resume with signed commands; other commands need igra-signer in the member's pod",
            ),
            Self::Closed => {
                let message = "the signer cannot read its tokens file, so its API is closed: see its \
                               /health for the cause";
                ApiError::new(StatusCode::SERVICE_UNAVAILABLE, ErrorCode::TokensUnreadable, message)
            }
        };
        error.into_response()
    }
}
