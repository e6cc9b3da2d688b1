//! Prepares what the demo and every scenario need: a Kaspa node with a miner, the operator, and a group that is Ready
//! and has coins.

use anyhow::Result;

use crate::{
    api::Api,
    environment::Environment,
    fleet::{Fleet, MEMBERS, Wish},
    forward::Forward,
    kubectl::Kubectl,
    node::Node,
    progress::Progress,
    recipient,
    wait::until,
};

/// The namespace of the operator.
pub const OPERATOR_NAMESPACE: &str = "igra-system";
/// The namespace and name of the first group.
pub const GROUP: &str = "treasury";
/// The coins that the group gets, in KAS.
const FUNDS: [&str; 3] = ["1000", "1000", "1000"];

/// A running group, and everything that it needs.
pub struct Stage {
    pub environment: Environment,
    pub kubectl: Kubectl,
    pub node: Node,
    pub fleet: Fleet,
    pub address: String,
    /// The one address that the policy allows.
    pub recipient: String,
    pub api: Api,
}

impl Stage {
    /// Prepares everything, and prints a line for each step.
    pub async fn set(environment: Environment, progress: &Progress) -> Result<Self> {
        let kubectl = Kubectl::new(&environment);
        let node = progress
            .step("Kaspa node started on simnet", async {
                let node = Node::start(&environment).await?;
                let endpoint = node.endpoint();
                Ok((node, endpoint))
            })
            .await?;
        let install =
            async { kubectl.install_operator(OPERATOR_NAMESPACE).await.map(|()| ((), String::new())) };
        progress.step("operator installed with Helm", install).await?;
        let recipient = recipient::new_address();
        let fleet = progress.step("igra init", apply(&environment, &kubectl, &node, &recipient)).await?;
        let address = progress.step("the group's status shows its address", know_address(&fleet)).await?;
        progress
            .step("group is Ready", async {
                let status = fleet.condition("Ready", "True", 180).await?;
                Ok(((), format!("{} members ready", status["readyMembers"].as_str().unwrap_or("?"))))
            })
            .await?;
        // The coins must come after the members have started. A new member that finds coins of its group on the chain
        // assumes that it has lost its records.
        progress.step("group funded", fund(&node, &address)).await?;
        let forward = Forward::open(&kubectl, GROUP, &format!("service/{GROUP}-api"), 8080).await?;
        let api = Api::new(forward, fleet.token()?)?;
        Ok(Self { environment, kubectl, node, fleet, address, recipient, api })
    }

    /// Makes a 2-of-2 group without coins, and waits until it is Ready.
    pub async fn two_of_two(&self, name: &str) -> Result<Fleet> {
        let node = self.node.endpoint();
        let wish =
            Wish { namespace: name, name, node: &node, recipient: &self.recipient, members: &MEMBERS[..2] };
        let fleet = Fleet::apply(&self.environment, &self.kubectl, &wish).await?;
        fleet.condition("Ready", "True", 120).await?;
        Ok(fleet)
    }

    /// The node of these tests makes two blocks a second. This brings it near the ten of mainnet.
    pub async fn with_more_blocks<T>(&self, scenario: impl Future<Output = Result<T>>) -> Result<T> {
        let mining = async {
            loop {
                self.node.mine(2).await?;
                tokio::time::sleep(std::time::Duration::from_millis(200)).await;
            }
        };
        tokio::select! {
            done = scenario => done,
            failed = mining => failed,
        }
    }

    /// Opens a connection to the admin port of one member.
    pub async fn member_admin(&self, member: &str) -> Result<Forward> {
        Forward::open(&self.kubectl, GROUP, &format!("pod/{}", self.fleet.pod(member)), 9090).await
    }

    /// Opens a connection to the API of one member.
    pub async fn member_api(&self, member: &str) -> Result<Api> {
        let target = format!("pod/{}", self.fleet.pod(member));
        Api::new(Forward::open(&self.kubectl, GROUP, &target, 8080).await?, self.fleet.token()?)
    }

    /// Waits until the recipient has a coin of this transaction. Returns its amount in sompi.
    pub async fn paid_coin(&self, transaction: &str) -> Result<u64> {
        until("the recipient's UTXO on the Kaspa node", 60, async || {
            let coins = self.node.coins(&self.recipient).await?;
            let found = coins.iter().find(|(id, _)| id == transaction).map(|(_, sompi)| *sompi);
            Ok(found.ok_or_else(|| format!("the recipient holds {coins:?}")))
        })
        .await
    }
}

async fn apply(
    environment: &Environment,
    kubectl: &Kubectl,
    node: &Node,
    recipient: &str,
) -> Result<(Fleet, String)> {
    let endpoint = node.endpoint();
    let wish = Wish { namespace: GROUP, name: GROUP, node: &endpoint, recipient, members: &MEMBERS };
    Ok((
        Fleet::apply(environment, kubectl, &wish).await?,
        format!("created keys, tokens, a policy and a 2-of-3 group in namespace {GROUP}"),
    ))
}

async fn know_address(fleet: &Fleet) -> Result<(String, String)> {
    let expected = fleet.address()?;
    until("the address in the group's status", 30, async || {
        let status = fleet.status().await?;
        Ok(if status["address"] == expected.as_str() {
            Ok(())
        } else {
            Err(format!("status.address is {}", status["address"]))
        })
    })
    .await?;
    Ok((expected.clone(), expected))
}

async fn fund(node: &Node, address: &str) -> Result<((), String)> {
    for kas in FUNDS {
        node.fund(address, kas).await?;
    }
    // A deposit can be spent when it is deep enough. The samples need a depth of 20.
    node.mine(150).await?;
    Ok(((), format!("{} UTXOs of 1000 KAS", FUNDS.len())))
}
