//! The keys and tokens of members and people.

pub mod access_request;
pub mod certificate;
pub mod companion;
pub mod credentials;
pub mod entries;
pub mod key_files;
pub mod member;
pub mod passphrase;
pub mod personal;
pub mod tokens;
pub mod trusted_ca;
pub mod vault;

pub use access_request::AccessRequest;
pub use credentials::Credentials;
pub use entries::{Joined, KeysAre};
pub use member::{KeyLocations, member_name, secret_name};
pub use passphrase::Passphrase;
pub use personal::KeyFile;
pub use tokens::Tokens;
pub use vault::Wrapping;
