//! Sets up a signer from scratch: keys, a group, a policy, a configuration, and the service that reads them.
//!
//! With Kubernetes the operator writes these files, and `igra-signer run` is the service. Here is the same by hand,
//! with one member on a test network. There is no Kaspa node, so the signer takes requests, but does not pay.
//!
//! ```text
//! member "alpha" of a group on "simnet"
//! the rent is "verified"
//! the Kaspa node is synced: false
//! stopped
//! ```

use std::{fs, path::Path};

use igra_api::{Client, routes};
use igra_config::{ApiSource, Config, DestinationRule, GroupConfig, PolicyFile, SourceRule};
use igra_group::Network;
use igra_ports::free_port;
use igra_signer::{api::socket, keys::MemberSecrets, node};
use serde_json::json;

/// The address that the group may pay.
pub const LANDLORD: &str = "kaspasim:qpumuen7l8wthtz45p3ftn58pvrs9xlumvkuu2xet8egzkcklqtes65ue9mw6";

#[tokio::main]
async fn main() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    prepare(folder.path())?;

    // The service needs nothing but its configuration.
    let config = Config::load(folder.path().join("config.yaml"))?;
    let signer = node::Embedded::start(config.clone()).await?;
    let (stop, stopped) = tokio::sync::oneshot::channel::<()>();
    let running = tokio::spawn(signer.run(async { drop(stopped.await) }));

    // Programs on the same machine ask it over a socket. Others use HTTP and a token.
    let mut api = Client::at_socket(socket::path(&config.data_dir));
    let identity = json!(api.call(routes::IDENTITY, &()).await?);
    println!("member {} of a group on {}", identity["member"], identity["network"]);
    let rent =
        json!({"source": "letters", "id": "rent-1", "recipient": LANDLORD, "amountSompi": "2500000000"});
    let receipt = api.call(routes::SUBMIT, &serde_json::from_value(rent)?).await?;
    println!("the rent is {}", json!(receipt)["state"]);
    println!("the Kaspa node is synced: {}", api.call(routes::GROUP, &()).await?.node_synced);

    // The same happens after SIGTERM: accepted requests are on the disk, and the next start goes on with them.
    drop(stop);
    running.await??;
    println!("stopped");
    Ok(())
}

/// Writes all that a signer needs into a folder.
pub fn prepare(folder: &Path) -> anyhow::Result<()> {
    // `igra-signer keygen` does the same. The secrets go to files that only their owner can read.
    let secrets = MemberSecrets::generate(Network::Simnet);
    secrets.write_new(folder)?;

    // All members of a group share this part. This group has one member, so one signature is enough.
    let group = GroupConfig::builder(Network::Simnet, 1)
        .member("alpha", secrets.public_key()?.to_string(), secrets.transport_id(), [])
        .build()?;

    // The policy says who may ask and who may be paid. On a test network, a source may need no signatures.
    let policy = PolicyFile {
        destinations: DestinationRule::only(vec![LANDLORD.to_owned()]),
        sources: vec![SourceRule::new("letters", ApiSource::open())],
        ..PolicyFile::default()
    };
    fs::write(folder.join("policy.yaml"), policy.to_yaml())?;

    // This part belongs to the member alone: folders, ports, and the Kaspa node that it trusts.
    let mut config = group.config("alpha", "data", "", format!("grpc://{}", free_port()?));
    (config.api.listen, config.admin.listen, config.gossip.listen) =
        (free_port()?, free_port()?, free_port()?);
    fs::write(folder.join("config.yaml"), config.to_yaml())?;
    Ok(())
}
