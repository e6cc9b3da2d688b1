//! Plain values that every other module may use. They hold no state and import nothing from the rest of the crate.

mod audit_head;
mod denial;
mod event;
mod event_map;
mod halt;
mod node;
mod policy;
mod ranges;
mod refusal;
mod requests;
mod ruling;
mod shortage;
mod signed_policy;
mod stop;
mod time;
mod trouble;

pub use audit_head::*;
pub use denial::*;
pub use event::*;
pub(crate) use event_map::*;
pub use halt::*;
pub use node::*;
pub use policy::*;
pub(crate) use ranges::*;
pub use refusal::*;
pub use requests::*;
pub use ruling::*;
pub use shortage::*;
pub use signed_policy::*;
pub use stop::*;
pub use time::*;
pub use trouble::*;
