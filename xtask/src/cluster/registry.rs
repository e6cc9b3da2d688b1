//! Runs a container registry for a cluster. The node has its own loopback, so two servers share one directory.

use std::{
    net::{TcpListener, TcpStream},
    path::Path,
    process::Command,
    time::Duration,
};

use anyhow::{Result, bail};
use serde_json::json;

use super::{daemons::Daemons, network, plan::Plan};
use crate::{places, programs::pause};

pub fn serve(plan: &Plan, daemons: &mut Daemons, program: &Path) -> Result<String> {
    let address = TcpListener::bind("127.0.0.1:0")?.local_addr()?;
    let storage = json!({"filesystem": {"rootdirectory": plan.at("registry")}});
    let settings = json!({"version": "0.1", "storage": storage, "http": {"addr": address}});
    let file = plan.at("registry.yaml");
    places::write(&file, settings.to_string())?;
    let inside = network::inside(plan, &program.to_string_lossy());
    for (name, mut server) in [("node-registry", inside), ("registry", Command::new(program))] {
        daemons.start(plan, name, server.arg("serve").arg(&file))?;
    }
    for _ in 0..300 {
        daemons.check(plan)?;
        if TcpStream::connect(address).is_ok() {
            return Ok(format!("localhost:{}", address.port()));
        }
        pause(Duration::from_millis(100))?;
    }
    bail!("the registry does not listen at {address}")
}
