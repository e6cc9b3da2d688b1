//! Checks that the backup's NetworkPolicy opens the ports of the S3 server, whose URL the operator cannot read.

use std::collections::BTreeSet;

use igra_crds::{
    SignerGroupSpec,
    checklist::{Id, Item},
};

use crate::backup::port;

/// `ports` are those of `--bucket-env`. `None` if the group makes no backups, or if the operator opens the port itself.
pub fn item(group: &SignerGroupSpec, ports: Option<&BTreeSet<u16>>) -> Option<Item> {
    port::must_be_listed(group).then(|| match ports.map(|ports| port::blocked(group, ports)) {
        None => Id::BackupPort.unknown("the S3 server's port is in a Secret: pass --bucket-env FILE"),
        Some(None) => Id::BackupPort.met("the backup may connect to the port of its S3 server"),
        Some(Some((problem, fix))) => Id::BackupPort.warning(problem, fix),
    })
}
