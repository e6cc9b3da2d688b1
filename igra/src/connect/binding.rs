//! Decides whether enough members have a halt, a cancel, a veto or a freeze for it to bind the group.

use anyhow::{Result, ensure};

/// Fails unless a quorum has the command. Every other quorum then includes an honest member that has it.
pub fn check(command: &str, members: &[&str], obeying: &[&str], quorum: usize, advice: &str) -> Result<()> {
    let (with, mut without): (Vec<&str>, Vec<&str>) =
        members.iter().copied().partition(|it| obeying.contains(it));
    without.sort_unstable();
    ensure!(
        with.len() >= quorum,
        "the {command} is not binding, so the group may still pay: it needs {quorum} of the {} members, and is \
         not confirmed at {}. {advice}",
        members.len(),
        without.join(", ")
    );
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_quorum_of_different_members_binds_the_group() {
        let at = |obeying: &[&str]| check("halt", &["d", "c", "b", "a"], obeying, 3, "");

        assert!(at(&["a", "b", "d"]).is_ok());
        assert!(at(&[]).is_err() && at(&["a", "a", "b"]).is_err() && at(&["a", "b", "stranger"]).is_err());
        assert!(at(&["a"]).unwrap_err().to_string().contains("not confirmed at b, c, d"));
    }
}
