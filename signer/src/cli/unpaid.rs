//! `igra-signer unpaid`: declares ids unpaid in the payment history that the signer lacks.

use clap::Args;
use igra_api::{UnpaidIds, routes};
use serde_json::Value;

use crate::cli::admin_commands::{AdminCommand, part, show};

/// So many of the longest ids fit into the body of one call.
const IDS_A_CALL: usize = 100;

pub(super) const EXAMPLES: &str = "Examples:
  igra-signer unpaid --reason \"anna: not in the explorer\" --source desk invoice-17 invoice-19
  igra-signer unpaid --reason \"anna: we use this prefix from today on\" --source desk '2027-*'
  igra-signer unpaid --reason \"anna: no funds ever left this wallet\" '*'

A signer without its payment history cannot tell a new request from one that the group has already paid, so it holds
all requests. Run this command on each member to declare ids unpaid. It applies to waiting requests and to requests
that arrive later. If you list an id that was paid, that request is paid again.";

#[derive(Debug, Args)]
pub(super) struct Unpaid {
    #[command(flatten)]
    order: AdminCommand,
    /// The source of the ids [default: every source]
    #[arg(long, value_name = "NAME")]
    source: Option<String>,
    /// A request id, an id prefix followed by *, or an event key
    #[arg(value_name = "ID", required = true)]
    ids: Vec<String>,
}

impl Unpaid {
    pub(super) async fn run(self) -> anyhow::Result<()> {
        let AdminCommand { target, why } = self.order;
        let (mut signer, mut group) = (target.connect().await?, Value::Null);
        for ids in self.ids.chunks(IDS_A_CALL) {
            let order = UnpaidIds::new(why.reason.clone(), self.source.clone(), ids.to_vec());
            group = signer.call(routes::UNPAID.verbatim(), &order).await?.json;
        }
        show(&part(&group, &["lacksHistory", "interventions"]), why.output)
    }
}
