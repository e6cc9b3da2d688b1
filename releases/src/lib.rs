//! Makes the samples that a new release freezes, and that the tests compare with the frozen ones.

pub mod samples;
