//! `igra policy add-recipient`: allows payments to an address, in a policy's file.

use std::path::PathBuf;

use anyhow::Result;
use clap::Args;

use crate::policy::change::Change;

pub const EXAMPLES: &str = "Examples:
  igra policy add-recipient policy.yaml kaspa:qq… --name landlord

The command edits the file, keeps its comments, and prints how to sign or apply it. If you are the group's one owner,
it also signs the change. If you have no file, export it:
  kubectl get grouppolicy treasury -n treasury -o yaml > policy.yaml";

#[derive(Args, Debug)]
pub struct AddRecipient {
    /// A GroupPolicy, or a signer's policy.yaml
    #[arg(value_name = "FILE")]
    policy: PathBuf,
    /// The recipient's Kaspa address
    address: String,
    /// A name that `igra pay` accepts in place of the address
    #[arg(long, value_name = "NAME")]
    name: Option<String>,
}

impl AddRecipient {
    pub fn run(self) -> Result<()> {
        let mut change = Change::of(&self.policy)?;
        change.add_recipient(&self.address, self.name.as_deref())?;
        change.check()?.save()
    }
}
