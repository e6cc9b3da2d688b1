//! Runs a program in each language that uses all of its package.

use std::{fs, net::SocketAddr};

use futures::future::join_all;
use igra_config::TlsConfig;
use tokio::{
    io::copy_bidirectional,
    net::{TcpListener, TcpStream},
    task::JoinSet,
};

use super::{ROOT, start_guarded, with_python, with_typescript};
use crate::world::{Plan, World};

const CERTIFICATE: &str = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tls.key \
                           -out tls.crt -subj /CN=igra -addext subjectAltName=IP:127.0.0.1 \
                           -addext basicConstraints=critical,CA:FALSE";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only long-tests"]
async fn every_call_works_with_a_private_ca_and_a_member_down_also_behind_a_load_balancer() {
    let world = World::prepare(World::node().await, Plan::default()).await;
    world.shell(CERTIFICATE).await;
    for signer in &world.fleet.signers {
        let tls = TlsConfig { certificate_file: "../tls.crt".into(), key_file: "../tls.key".into() };
        signer.change_config(|config| config.api.tls = Some(tls)).unwrap();
    }
    let (mut world, shell) = start_guarded(world).await;
    let (python, typescript) = tokio::join!(with_python(&world), with_typescript(&world));
    fs::write(world.fleet.folder().join("tour.py"), include_str!("tour.py")).unwrap();
    fs::write(world.fleet.folder().join("app/tour.mts"), include_str!("tour.mts")).unwrap();
    let compile = "npx tsc --strict --module nodenext --types node --skipLibCheck tour.mts";
    world.shell(&format!("{typescript} {compile}")).await;
    let members = Vec::from_iter(world.fleet.signers.iter().map(|signer| signer.api.api()));
    let (listener, mut balancer) = (TcpListener::bind("127.0.0.1:0").await.unwrap(), JoinSet::new());
    let all = format!("https://{}", listener.local_addr().unwrap());
    let each = Vec::from_iter(members.iter().map(|member| format!("https://{member}"))).join(" ");
    balancer.spawn(balance(listener, members));
    world.fleet.signers[0].kill().await.unwrap();

    let files = format!("CA=\"$PWD/tls.crt\" VECTORS='{ROOT}/releases/deposit-addresses-1.json'");
    let tours = [("each", each), ("all", all)].map(|(name, urls)| {
        let shell = format!("{shell} export {files} API='{urls}';");
        [
            format!("{shell} {python} exec python3 tour.py python-{name}"),
            format!("{shell} {typescript} exec node tour.mjs typescript-{name}"),
        ]
    });
    let told = join_all(tours.iter().flatten().map(|tour| world.shell(tour))).await;

    world.paid_once(&Vec::from_iter(told.iter().map(|transaction| transaction.trim().to_owned()))).await;
    world.stop().await;
}

/// Gives each connection to the next member, even to one that is down.
async fn balance(listener: TcpListener, members: Vec<SocketAddr>) {
    let mut connections = JoinSet::new();
    for member in members.into_iter().cycle() {
        let (mut client, _) = listener.accept().await.unwrap();
        connections.spawn(async move {
            let mut server = TcpStream::connect(member).await?;
            copy_bidirectional(&mut client, &mut server).await
        });
    }
}
