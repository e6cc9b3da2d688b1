//! `igra-devnet prepare` makes keys and configurations for a group whose signers are started by another program, for
//! example Docker.

use std::path::PathBuf;

use anyhow::{Context, ensure};
use igra_config::{GroupConfig, LogConfig, LogFormat, defaults};
use igra_group::Network;

use crate::{
    fleet::{DEPTHS, keygen},
    signer_binary,
};

/// The options of the command line.
#[derive(Clone, Debug)]
pub struct PrepareOptions {
    /// The folder that gets a folder for each member.
    pub folder: PathBuf,
    /// `grpc://host:port`.
    pub kaspa_node: String,
    pub threshold: u8,
    pub signer_bin: Option<PathBuf>,
    /// Each is the name of a member and of the host that its signer runs on.
    pub members: Vec<String>,
}

/// Makes the files, or leaves them alone if they are there, and prints the group's address.
pub async fn run(mut options: PrepareOptions) -> anyhow::Result<()> {
    // A signer looks for relative paths beside its configuration.
    options.folder = std::path::absolute(&options.folder)?;
    let PrepareOptions { folder, kaspa_node, threshold, signer_bin, members } = options;
    let config_file = |member: &String| folder.join(member).join("config.yaml");
    let there = members.iter().filter(|member| config_file(member).is_file()).count();
    if there == members.len() {
        eprintln!("all members have their files in {} already", folder.display());
        return Ok(());
    }
    ensure!(there == 0, "only {there} members have their files in {}: empty it first", folder.display());

    let signer_bin = signer_binary(signer_bin)?;
    let mut group = GroupConfig::builder(Network::Simnet, threshold).depths(DEPTHS);
    for name in &members {
        let member = keygen(&signer_bin, name, &folder.join(name)).await?;
        let gossip = format!("{name}:{}", defaults::GOSSIP_PORT).parse()?;
        group = group.member(member.name, member.public_key, member.transport_id, [gossip]);
    }
    let group = group.build()?;
    for name in &members {
        let own = folder.join(name);
        let mut config = group.config(name, own.join("data"), own.join("keys"), &kaspa_node);
        config.log = LogConfig { format: LogFormat::Text, ..LogConfig::default() };
        let file = config_file(name);
        std::fs::write(&file, config.to_yaml())
            .with_context(|| format!("could not write {}", file.display()))?;
    }
    println!("{}", group.group()?.wallet().address());
    Ok(())
}
