//! An extractor for the body of a request, and for the caller that `routes::serve` has authorised.

use axum::{
    body::Bytes,
    extract::{FromRef, FromRequest, Request, rejection::BytesRejection},
};

use super::Shared;
use crate::api::{Api, server::auth::Caller};

pub(crate) struct Authorized {
    pub api: Api,
    /// The name of the caller's token. `None` if no token is needed.
    pub caller: Option<String>,
    pub body: Bytes,
}

impl FromRequest<Shared> for Authorized {
    type Rejection = BytesRejection;

    async fn from_request(mut request: Request, api: &Shared) -> Result<Self, BytesRejection> {
        let Caller(caller) = request.extensions_mut().remove().expect("the router has admitted the caller");
        Ok(Self { api: Api::from_ref(api), caller, body: Bytes::from_request(request, api).await? })
    }
}
