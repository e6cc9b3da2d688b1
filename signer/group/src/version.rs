//! Decides which releases work together in one group.

/// The start of the versions of the release before this one.
const PREVIOUS: &str = "0.4.";
/// The same for the releases before that.
const TOO_OLD: [&str; 3] = ["0.1.", "0.2.", "0.3."];

/// What to do about a member for which [`is_too_old`] holds.
pub const UPGRADE_FIRST: &str = "upgrade to 0.4 first, or suspend the group and upgrade all members at once";

/// Whether a member of this version cannot work in one group with a member of the present release.
pub fn is_too_old(version: &str) -> bool {
    TOO_OLD.iter().any(|start| release(version).starts_with(start))
}

/// Whether this is a version of the release before the present one.
pub fn is_previous_release(version: &str) -> bool {
    release(version).starts_with(PREVIOUS)
}

/// The test of an upgrade builds version 0.4.0 as `0.0.0-was-0.4.0`.
fn release(version: &str) -> &str {
    version.trim_start_matches("0.0.0-was-")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_member_works_with_the_release_before_it_and_with_later_ones() {
        for version in ["0.1.0", "0.2.0", "0.3.7", "0.3.0 (2554e5fb)", "0.0.0-was-0.3.0"] {
            assert!(is_too_old(version), "{version}");
        }
        for version in ["0.4.0", "0.0.0-was-0.4.0", env!("CARGO_PKG_VERSION"), "0.10.0", "0.30.1", "1.0.0"] {
            assert!(!is_too_old(version), "{version}");
        }
    }
}
