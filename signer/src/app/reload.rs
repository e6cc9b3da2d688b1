//! Reads files again when they change, so that the signer needs no restart.

pub(crate) mod certificate;
pub(crate) mod log;
pub(crate) mod tokens;
