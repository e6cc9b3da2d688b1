//! Tests that the compose file is consistent, and that its programs make a group that pays and is monitored.

use crate::{
    dashboards,
    machine::{ComposeFile, Condition, Machine, is_path},
    read, tree,
};

const SIGNERS: [&str; 3] = ["alpha", "beta", "gamma"];

#[test]
fn everything_that_the_compose_file_names_exists() {
    let file = ComposeFile::load();
    let dockerfile = read("Dockerfile");
    assert!(!file.name.is_empty());
    for (name, service) in &file.services {
        for (source, target) in service.mounts() {
            let there = match is_path(source) {
                true => tree(ComposeFile::FOLDER).join(source).exists(),
                false => file.volumes.contains_key(source),
            };
            assert!(there && target.starts_with('/'), "{name}: {source} at {target}");
        }
        if let Some(build) = &service.build {
            assert!(tree(ComposeFile::FOLDER).join(&build.context).join("Dockerfile").is_file(), "{name}");
            assert!(dockerfile.contains(&format!(" AS {}\n", build.target)), "{name}: {}", build.target);
        }
        // Only this machine may ask for payments.
        assert!(
            service.ports.iter().all(|port| port.starts_with("127.0.0.1:")),
            "{name}: {:?}",
            service.ports
        );
        assert!(service.depends_on.keys().all(|other| file.services.contains_key(other)), "{name}");
    }
    for signer in SIGNERS {
        let keys = &file.services[signer].depends_on["keys"];
        assert_eq!(keys.condition, Condition::ServiceCompletedSuccessfully);
    }
}

#[test]
fn each_of_our_images_is_built_once_and_never_pulled() {
    let services = ComposeFile::load().services;
    let ours = Vec::from_iter(services.values().filter(|service| service.image.starts_with("igra.dev/")));
    assert_eq!(ours.len(), 6);
    for service in &ours {
        let builders = ours.iter().filter(|other| other.image == service.image && other.build.is_some());
        let policy = if service.build.is_some() { "build" } else { "never" };
        assert_eq!((builders.count(), service.pull_policy.as_deref()), (1, Some(policy)), "{service:?}");
    }
    for build in ours.iter().filter_map(|service| service.build.as_ref()) {
        assert_eq!(build.args["PROGRAMS"], "igra-signer igra-devnet", "{} would compile again", build.target);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_group_of_the_compose_file_pays_and_every_panel_of_the_dashboards_has_data() {
    let mut machine = Machine::new();
    machine.start("kaspad");
    machine.run("keys").await;
    // This also happens when all containers are started again.
    machine.run("keys").await;
    for signer in SIGNERS {
        machine.translate(signer, &format!("/group/{signer}/config.yaml"));
        machine.start(signer);
    }
    machine.start("client");
    let prometheus = machine.start_prometheus();

    let paid = prometheus.until_data("igra_transactions_finalized_total > 0").await;
    let logs = || ["client", "alpha", "prometheus"].map(|service| machine.log(service)).join("\n---\n");
    let paid = paid.unwrap_or_else(|error| panic!("no payment is seen: {error}\n{}", logs()));
    assert_eq!(paid[0]["metric"]["group"], "dev");
    let up = prometheus.until_data(r#"sum(up{job="igra-signer"}) == 3"#).await;
    assert!(up.is_ok(), "{up:?}\n{}", logs());

    let admins = SIGNERS.map(|signer| (signer, machine.address(signer, 9090)));
    dashboards::all_have_data(&machine, &admins).await;
}
