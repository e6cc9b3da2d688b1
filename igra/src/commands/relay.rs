//! `igra relay`: delivers Hyperlane messages from an EVM chain to the group, or lists those that are waiting.

use std::{net::SocketAddr, num::NonZeroU32, path::PathBuf};

use anyhow::{Result, ensure};
use clap::Args;
use igra_config::HexBytes;

use crate::{
    connect::urls::CompanionUrlFlags,
    jobs::relay::{RelayerJob, by_hand::Release, listing, scan::Depth, state::Route},
    terminal::Output,
    web,
};

pub const EXAMPLES: &str = "Examples:
  ORIGIN_RPC=https://… igra relay --state relay.json --from-block 1200000 \\
    --mailbox 0x3a86… --tree-hook 0x7571… --sender 0x4bb8… --destination 7 \\
    --checkpoints s3://first/eu-central-1/igra --checkpoints https://second.example/igra \\
    --url http://alpha:8080 --url http://beta:8080 --url http://gamma:8080 --access relay
  igra relay --state relay.json --list

The relayer runs until it is stopped, and resumes from its state file after a restart. You can run any number of
relayers, each with its own state file.";

#[derive(Args, Debug)]
pub struct Relay {
    /// The state file, which records the last block read and the messages that are not paid yet
    #[arg(long, value_name = "FILE")]
    state: PathBuf,
    /// Only print the messages in the state file, and why each is waiting
    #[arg(long)]
    list: bool,
    #[arg(long, value_enum, default_value_t, requires = "list")]
    output: Output,
    #[command(flatten)]
    reading: Option<OriginFlags>,
    /// A validator's checkpoint location: a directory, an HTTP URL, s3://BUCKET/REGION/FOLDER or
    /// gs://BUCKET/FOLDER. One per validator
    #[arg(long, value_name = "PLACE", required_unless_present = "list")]
    checkpoints: Vec<String>,
    #[command(flatten)]
    urls: CompanionUrlFlags,
    /// The maximum number of calls per second to the EVM node
    #[arg(long, value_name = "N", default_value = "5")]
    calls_per_second: NonZeroU32,
    /// The maximum number of blocks per call. The relayer requests fewer if the EVM node rejects the range
    #[arg(long, value_name = "N", default_value = "2000")]
    max_blocks: NonZeroU32,
    /// How long to wait when there is nothing to do. A longer time saves calls to the EVM node
    #[arg(long, value_name = "TIME", default_value = "2s")]
    poll: humantime::Duration,
    /// Skip the message with this id. It must be cancelled, permanently unpayable, or reverted on the origin chain.
    /// A void message needs no such flag
    #[arg(long, value_name = "ID")]
    dismiss: Vec<HexBytes<32>>,
    /// Confirm that no other wallet has paid a message with this nonce or a higher one. The relayer asks for this if the
    /// group's first message is older than the relayer
    #[arg(long, value_name = "NONCE")]
    unpaid_from: Option<u64>,
    /// Deliver the messages that are held because somebody may have paid them by hand. First cancel those that were paid.
    /// The relayer prints the code
    #[arg(long, value_name = "CODE")]
    release: Option<Release>,
    /// Has no effect. The operator passes it, because a relayer of 0.4 believes a member without a proof otherwise
    #[arg(long = "require-proofs", hide = true)]
    _require_proofs: bool,
    /// Serve /metrics, /health/live and /health/ready at this address, and the messages for `igra why --relayer`
    #[arg(long, value_name = "IP:PORT")]
    metrics: Option<SocketAddr>,
}

/// Which messages are read. The URL of the EVM node is in `ORIGIN_RPC`, because it often holds a secret.
#[derive(Args, Debug)]
struct OriginFlags {
    /// The address of the Mailbox
    #[arg(long, value_name = "ADDRESS", required = false, required_unless_present = "list")]
    mailbox: HexBytes<20>,
    /// The `treeHook` of the group's source
    #[arg(long, value_name = "ADDRESS", required = false, required_unless_present = "list")]
    tree_hook: HexBytes<20>,
    /// The `sender` of the group's source
    #[arg(long, value_name = "ADDRESS", required = false, required_unless_present = "list")]
    sender: HexBytes<32>,
    /// The `destination` of the group's source
    #[arg(long, value_name = "DOMAIN", required = false, required_unless_present = "list")]
    destination: u32,
    /// The first block to read, if the state file does not exist yet
    #[arg(long, value_name = "NUMBER", required = false, required_unless_present = "list")]
    from_block: u64,
    /// How many blocks must follow a message before it is delivered. No reorganisation may ever be this deep
    /// [default: until its block is finalized]
    #[arg(long, value_name = "BLOCKS")]
    depth: Option<u64>,
}

impl Relay {
    pub async fn run(self) -> Result<()> {
        let Some(reading) = self.reading.as_ref().filter(|_| !self.list) else {
            return listing::print(&self.state, self.output);
        };
        let OriginFlags { mailbox, tree_hook, sender, destination, from_block, depth } = *reading;
        let gets_credentials = |place: &&String| place.starts_with("s3://") && web::has_s3_credentials();
        (self.urls.allowed().s3())
            .exactly("checkpoints", self.checkpoints.iter().filter(gets_credentials).cloned())
            .exactly("mailbox", [mailbox])
            .at_least("depth", depth)
            .at_least("unpaidFrom", self.unpaid_from)
            .enforce()?;
        // An editor who removes the field must not shorten the wait.
        let blocks = depth.or(self.urls.allowed().least("depth")).unwrap_or_default();
        let depth = Depth { blocks, finalized: depth.is_none() };
        let urls = self.urls.resolve()?;
        ensure!(urls.are_given(), "specify each member's API with --url");
        let job = RelayerJob {
            state: self.state,
            route: Route { mailbox, tree_hook, sender, destination },
            from_block,
            depth,
            checkpoints: self.checkpoints,
            urls,
            calls_per_second: self.calls_per_second,
            max_blocks: self.max_blocks,
            poll: self.poll.into(),
            dismiss: self.dismiss,
            unpaid_from: self.unpaid_from.or(self.urls.allowed().greatest("unpaidFrom")),
            release: self.release.or(self.urls.allowed().value("release")),
            metrics: self.metrics,
        };
        job.run().await
    }
}
