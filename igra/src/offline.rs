//! Stores, reviews and sends signing files, with which a group's members or a reserve's owners spend by offline keys.

pub mod file;
pub mod key;
pub mod send;
pub mod summary;
pub mod terms;
