use clap::Parser;
use igra_crds::role::Role;
use igra_keys::Entry;
use serde::Deserialize;
use serde_yaml::{Deserializer, Value};

use super::*;
use crate::keys::{Joined, KeysAre};

const SAMPLE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../manifests/samples/production");
const PRODUCTION: &str = "--network testnet-10 --dir production --bucket s3://BUCKET/igra --bucket-env s3.env \
    --probe-image registry.example/igra/signer:0.5.0";

/// To update the sample, run this test with `UPDATE_SAMPLE=1`.
#[test]
fn the_production_sample_is_what_the_command_writes() {
    let files = files_for(PRODUCTION).unwrap();

    for (name, text) in &files {
        let file = Path::new(SAMPLE).join(name);
        if std::env::var_os("UPDATE_SAMPLE").is_some() {
            fs::write(&file, text).unwrap();
        }
        assert_eq!(&fs::read_to_string(file).unwrap(), text);
    }
    assert_eq!(fs::read_dir(SAMPLE).unwrap().count(), files.len());
}

#[test]
fn each_members_url_leads_to_a_pod_and_port_of_the_nodes() {
    for (network, last) in
        [("mainnet", 3), ("simnet --simnet-image devnet:1", 0), ("simnet --node-image k:1", 3)]
    {
        let files = files_for(&format!("--network {network} --dir d --storage-class fast --probe-image s:1"))
            .unwrap();

        let (group, set) = (resource(&files, "SignerGroup"), resource(&files, "StatefulSet"));
        let port =
            set["spec"]["template"]["spec"]["containers"][0]["ports"][0]["containerPort"].as_u64().unwrap();
        let url =
            format!("grpc://kaspad-{last}.kaspad.{}:{port}", set["metadata"]["namespace"].as_str().unwrap());
        assert_eq!(group["spec"]["members"][3]["local"]["kaspaNode"]["endpoints"][0], url);
        assert_eq!(set["spec"]["replicas"], last + 1);
        assert_eq!(set["spec"]["volumeClaimTemplates"][0]["spec"]["storageClassName"], "fast");
        let probe = &set["spec"]["template"]["spec"]["containers"][1];
        assert_eq!(probe["args"][1], format!("--node=grpc://127.0.0.1:{port}"));
        for unwanted in ["NODE_", "PROBE_", "GROUP_", "--testnet", "imagePullSecrets", "affinity"] {
            assert!(files.iter().all(|(_, text)| !text.contains(unwanted)), "{unwanted}");
        }
    }
}

#[test]
fn a_member_gets_its_own_nodes_and_the_others_the_shared_one() {
    let flags = "--network simnet --dir d --node beta=grpc://b:1 --node beta=grpc://spare:1";
    let group = resource(&files_for(&format!("{flags} --node grpc://all:1")).unwrap(), "SignerGroup");
    let refusal = |flags: &str| files_for(flags).unwrap_err().to_string();

    let nodes = group_file::nodes_of(&serde_yaml::from_value(group["spec"].clone()).unwrap());
    let nodes = Vec::from_iter(nodes.into_values().map(|urls| Vec::from_iter(urls).join(" ")));
    assert_eq!(nodes.iter().filter(|urls| *urls == "grpc://all:1").count(), 3);
    assert!(nodes.contains(&"grpc://b:1 grpc://spare:1".to_owned()));
    assert!(refusal(flags).contains("alpha has no Kaspa node"));
    assert!(refusal(&format!("{flags} --node grpc://all:1 --node bta=grpc://b:1")).contains("bta"));
    assert!(refusal("--network devnet --dir d").contains("--node"));
}

#[test]
fn the_images_and_pull_secrets_reach_all_pods() {
    let flags =
        "--node-image ours/kaspad@sha256:00 --probe-image igra.dev/signer:1 --image-pull-secret registry";

    let files = files_for(&format!("--network mainnet --dir d {flags}")).unwrap();

    let (group, set) = (resource(&files, "SignerGroup"), resource(&files, "StatefulSet"));
    let pod = &set["spec"]["template"]["spec"];
    assert_eq!(pod["containers"][0]["image"], "ours/kaspad@sha256:00");
    assert_eq!(pod["containers"][1]["image"], "igra.dev/signer:1");
    assert_eq!(pod["containers"][1]["imagePullPolicy"], "Never");
    assert_eq!(pod["imagePullSecrets"][0]["name"], "registry");
    assert_eq!(group["spec"]["pod"]["imagePullSecrets"], pod["imagePullSecrets"]);
}

#[test]
fn the_backup_may_reach_the_port_of_its_bucket() {
    let group = serde_yaml::from_value(resource(&files_for(PRODUCTION).unwrap(), "SignerGroup")).unwrap();
    let file = tempfile::NamedTempFile::new().unwrap();
    for (url, ports) in [("https://s3:9000", vec![9000]), ("http://s3", vec![80]), ("https://s3", vec![])] {
        fs::write(&file, format!("AWS_ENDPOINT_URL={url}")).unwrap();

        let written = with_bucket_ports(&group, &Given::variables(Role::Backup, Some(file.path())).unwrap());

        assert_eq!(written.spec.backup.unwrap().companion.egress_ports, ports);
    }
}

/// Members pay through nodes whose probe is broken, so a drain must not take all unready nodes.
#[test]
fn the_budget_also_protects_unready_nodes() {
    let budget = resource(&files_for(PRODUCTION).unwrap(), "PodDisruptionBudget");

    assert_eq!(budget["spec"]["maxUnavailable"], 1);
    assert!(budget["spec"]["unhealthyPodEvictionPolicy"].is_null());
}

#[test]
fn an_image_or_pull_secret_that_cannot_work_is_refused() {
    let with = |flag, value| parsed(["--network=mainnet", "--dir=d", flag, value]);
    for (flag, value, cause) in [
        ("--node-image", "", "expected an image"),
        ("--node-image", "not an image", "expected an image"),
        ("--probe-image", "signer:", "expected an image"),
        ("--image-pull-secret", "a,B_c", "name of a Secret"),
        ("--image-pull-secret", "a,", "name of a Secret"),
    ] {
        assert!(with(flag, value).unwrap_err().to_string().contains(cause), "{flag} {value}");
    }
    assert!(with("--probe-image", "localhost:5000/signer:dev-1f").is_ok());
    assert_eq!(with("--image-pull-secret", "a,b-1.c").unwrap().image_pull_secret, ["a", "b-1.c"]);
}

#[test]
fn a_second_run_names_what_the_files_lack() {
    let files = files_for(&format!("{PRODUCTION} --image-pull-secret old")).unwrap();
    let written: SignerGroup = serde_yaml::from_value(resource(&files, "SignerGroup")).unwrap();
    let file = tempfile::NamedTempFile::new().unwrap();
    let advice = |flags: &str, url: &str| {
        fs::write(&file, format!("AWS_ENDPOINT_URL={url}")).unwrap();
        let given = Given::variables(Role::Backup, Some(file.path())).unwrap();
        let init = parsed(PRODUCTION.split(' ').chain(flags.split_whitespace())).unwrap();
        String::from_iter(init.advice_on_files(Path::new("production"), &written, &given))
    };

    assert_eq!(advice("", "https://s3"), "");
    assert_eq!(advice("--image-pull-secret old", "https://s3"), "");
    assert!(advice("--image-pull-secret other", "https://s3").contains(r#"[{"name":"other"}]"#));
    assert!(advice("", "https://s3:9000").contains("add 9000 to spec.backup.egressPorts"));
}

#[test]
fn the_patch_for_another_pull_secret_changes_nothing_else() {
    let init = |flags: &str| {
        parsed(["--network=simnet", "--node=grpc://all:1"].into_iter().chain(flags.split_whitespace()))
            .unwrap()
    };
    let group = init("--image-pull-secret old").group(&[]).unwrap();
    let advice = |flags: &str| init(flags).advice_on_other_settings(&group).unwrap().concat();

    assert_eq!(advice(""), "");
    assert_eq!(advice("--image-pull-secret old"), "");
    let patch = r#"--type merge --patch '{"spec":{"pod":{"imagePullSecrets":[{"name":"other"}]}}}'"#;
    assert!(advice("--image-pull-secret other").ends_with(patch));
}

fn files_for(flags: &str) -> Result<Vec<(&'static str, String)>> {
    let init = parsed(flags.split(' '))?;
    let members = init.members.iter().zip(KEYS).map(|(name, (public_key, transport_id))| {
        let entry = json!({"name": name, "network": init.network(), "publicKey": public_key, "transportId": transport_id});
        Joined { entry: serde_json::from_value::<Entry>(entry).unwrap(), keys: KeysAre::Here }
    });
    let group = init.group(&Vec::from_iter(members))?;
    let nodes = init.node.is_empty().then(|| init.nodes(None)).transpose()?;
    Manifests { nodes, has_cert_manager: !init.is_production(), ..init.manifests(&group, ("anna", ANNA)) }
        .files()
}

fn parsed<'a>(flags: impl IntoIterator<Item = &'a str>) -> Result<Init> {
    #[derive(Parser)]
    struct Command {
        #[command(flatten)]
        init: Init,
    }
    let arguments = ["igra", "--threshold=3", "--members=alpha,beta,gamma,delta"].into_iter().chain(flags);
    let mut init = Command::try_parse_from(arguments)?.init;
    (init.name, init.namespace) = ("treasury".to_owned(), "treasury".to_owned());
    Ok(init)
}

fn resource(files: &[(&str, String)], kind: &str) -> Value {
    let documents = files.iter().flat_map(|(_, text)| Deserializer::from_str(text));
    documents.map(|document| Value::deserialize(document).unwrap()).find(|it| it["kind"] == kind).unwrap()
}

const ANNA: &str = "e054ea3b5162fe2bb405af6fdccbb5223313fead77f24f067b19a9c7dc284515";
const KEYS: [(&str, &str); 4] = [
    (
        "dda6fcb4697c52b9755b2ed2dacff1b12895ff309be5c5b9d89223f4742a7ed4",
        "a67b321589c6083c8eecb738b0f7edf0ab4d2e6cf2ade4b1f5af864b5e3f8444",
    ),
    (
        "d407af710ed011910c2d288cdd572a73723ab468b7158f49603505dc1f361bf4",
        "09ee852f414be7173d0212d89dd5ec65bdfc50d6d05257a07cb1b15343b9a2a8",
    ),
    (
        "ac21eb46a97717bb83a308744fb9a10e2f1fc8c5400a3d8b9916fb6c58b65703",
        "fc561f1c5491464189e037f2131912cd258fa1ff3db9d3145f3904333a933af1",
    ),
    (
        "a2ac1405c5dfa4e6af894e760b860cda6330594aed740bfd20499e5ebe616a96",
        "58e3d933b0c75f448a2144badb664a8293343ec0b1525160788085c6700988a4",
    ),
];
