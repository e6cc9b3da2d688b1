//! Reads, describes and confirms policies that owners sign.

pub mod confirmation;
pub mod describe;
pub mod file;
pub mod group_file;
