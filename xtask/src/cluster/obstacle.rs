//! Finds out in advance whether this machine can run the one-node cluster.

use crate::{
    package::images,
    programs::{command, on_path, succeeds},
    signals,
};

/// Why no cluster can run here, as the end of a sentence.
pub fn obstacle() -> Option<String> {
    let why = if !cfg!(target_os = "linux") {
        "it needs Linux"
    } else if !signals::is_root() {
        "it needs root"
    } else if !on_path("apt-get") {
        "its images are made from Debian's packages, which needs apt"
    } else if let Err(error) = images::check_libc() {
        return Some(error.to_string());
    } else if on_path("unshare") && !succeeds(&mut command("unshare", &["--net", "--mount", "true"])) {
        "it needs namespaces, which a container has only with --privileged"
    } else if !super::cgroups::are_writable() {
        "the control groups are read-only"
    } else {
        return None;
    };
    Some(why.to_owned())
}
