//! Tests the released resources, chart values and metrics of the operator.

use std::{
    env,
    fs::{self, File},
    path::{Path, PathBuf},
    process::Command,
};

use igra_crds::{GroupPolicy, SignerGroup};
use igra_ports::free_port;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::{
    frozen,
    lists::{self, Names},
    member::{Running, http},
};

#[test]
fn the_definitions_have_every_field() {
    let definitions = documents(&frozen::output(frozen::program("igra-operator").arg("crds")));
    lists::assert_all_kept("resources.txt", |_, place| {
        let (name, version) = place.split_once(' ').unwrap();
        let definition = definitions.iter().find(|definition| definition["metadata"]["name"] == name)?;
        let mut versions = definition["spec"]["versions"].as_array()?.iter();
        let served = versions.find(|one| one["name"] == version && one["served"] == true)?;
        Some(lists::of_schema(&served["schema"]["openAPIV3Schema"], &Value::Null, ""))
    });
}

#[test]
fn sample_resources_are_read_without_losing_a_field() {
    for release in frozen::having("resources") {
        // The reader must replace this placeholder in the sample of a bridge.
        let filled = |file: PathBuf| documents(&frozen::text(&file).replace("FIRST_UNPAID_NONCE", "0"));
        let all = files(&release.join("resources")).into_iter().flat_map(filled);
        let is_ours =
            |sample: &Value| sample["apiVersion"].as_str().is_some_and(|it| it.starts_with("igra.dev/"));
        let samples: Vec<Value> = all.filter(is_ours).collect();
        assert!(samples.len() >= 2);
        for sample in samples {
            let read = match sample["kind"].as_str().unwrap() {
                // A Kustomize patch gets the fields that it lacks from the sample group.
                "SignerGroup" if sample["spec"]["members"].is_null() => {
                    let group = documents(&frozen::text(&release.join("resources/group.yaml")));
                    let group = group.iter().find(|it| it["kind"] == "SignerGroup").unwrap();
                    json!(SignerGroup::deserialize(patched(group, &sample)).unwrap())
                }
                "SignerGroup" => json!(SignerGroup::deserialize(&sample).unwrap()),
                _ => json!(GroupPolicy::deserialize(&sample).unwrap()),
            };
            frozen::assert_kept(&without_empty_lists(&sample), &read, &format!("{release:?}"));
        }
    }
}

#[test]
fn the_sample_group_keeps_its_address_and_its_objects() {
    let file = tempfile::NamedTempFile::new().unwrap();
    lists::assert_all_kept("objects.txt", |release, _| {
        let samples =
            ["group", "policy"].map(|name| frozen::text(&release.join(format!("resources/{name}.yaml"))));
        fs::write(&file, samples.join("---\n")).unwrap();
        let plan = frozen::output(frozen::program("igra-operator").arg("plan").arg(file.path()));
        let mut names: Names =
            plan.lines().filter_map(|line| line.strip_prefix("# ")).map(str::to_owned).collect();
        names.extend(documents(&plan).iter().filter_map(kind_and_name));
        Some(names)
    });
}

#[test]
fn the_chart_has_every_value() {
    let schema = frozen::value(&frozen::today("charts/igra-operator/values.schema.json"));
    lists::assert_all_kept("chart.txt", |_, _| Some(lists::of_schema(&schema, &schema, "")));
}

#[test]
#[ignore = "needs Helm; cargo xtask test --only integration"]
fn the_chart_renders_with_released_values() {
    for file in frozen::having("chart").iter().flat_map(|release| files(&release.join("chart"))) {
        let mut helm = Command::new(helm());
        helm.args(["template", "igra", "--values"]).arg(&file).arg(frozen::today("charts/igra-operator"));

        let objects = documents(&frozen::output(&mut helm));

        let operator = objects.iter().find(|object| object["kind"] == "Deployment").expect("a Deployment");
        let arguments = operator["spec"]["template"]["spec"]["containers"][0]["args"].to_string();
        let values = frozen::value(&file);
        for value in ["signerImage", "logFormat", "logLevel"].iter().filter_map(|key| values[key].as_str()) {
            assert!(arguments.contains(value), "{file:?}: {value} is not in {arguments}");
        }
    }
}

#[test]
fn the_operator_has_every_route_and_metric() {
    let (folder, admin, nobody) = (tempfile::tempdir().unwrap(), free_port().unwrap(), free_port().unwrap());
    let [kubeconfig, log] = ["kubeconfig", "operator.log"].map(|name| folder.path().join(name));
    let text = json!({
        "clusters": [{"name": "none", "cluster": {"server": format!("http://{nobody}")}}],
        "users": [{"name": "none", "user": {}}],
        "contexts": [{"name": "none", "context": {"cluster": "none", "user": "none"}}],
        "current-context": "none",
    });
    fs::write(&kubeconfig, text.to_string()).unwrap();
    let (mut command, told) = (frozen::program("igra-operator"), File::create(&log).unwrap());
    command.args(["run", "--signer-image", "signer", "--admin", &admin.to_string()]);
    command.env_clear().env("KUBECONFIG", kubeconfig).stdout(told.try_clone().unwrap()).stderr(told);

    let mut operator = Running::spawn(&mut command);
    operator.wait_until(&log, || http(admin, "GET /livez", "").is_some());

    lists::assert_all_kept("operator.txt", |_, route| {
        let (status, text) = http(admin, route, "")?;
        (status != 404).then(|| lists::of_metrics(&text))
    });
}

/// The one of `cargo xtask setup`, or the one on the path.
fn helm() -> PathBuf {
    let folder = |name: &str, below: &str| env::var_os(name).map(|folder| Path::new(&folder).join(below));
    let places = [
        folder("KUBEBUILDER_ASSETS", "helm"),
        folder("IGRA_CACHE", "current/kube/helm"),
        folder("HOME", ".cache/igra/current/kube/helm"),
    ];
    places.into_iter().flatten().find(|file| file.exists()).unwrap_or_else(|| "helm".into())
}

fn patched(base: &Value, patch: &Value) -> Value {
    let Some(fields) = patch.as_object().filter(|_| base.is_object()) else { return patch.clone() };
    let mut result = base.clone();
    fields.iter().for_each(|(name, value)| result[name] = patched(&base[name], value));
    result
}

/// A resource leaves out an empty list when it is written.
fn without_empty_lists(value: &Value) -> Value {
    let Some(fields) = value.as_object() else { return value.clone() };
    let kept = fields.iter().filter(|(_, value)| !value.as_array().is_some_and(Vec::is_empty));
    Value::Object(kept.map(|(name, value)| (name.clone(), without_empty_lists(value))).collect())
}

fn files(path: &Path) -> Vec<PathBuf> {
    match path.read_dir() {
        Ok(entries) => entries.flat_map(|entry| files(&entry.unwrap().path())).collect(),
        Err(_) => vec![path.to_owned()],
    }
}

fn documents(yaml: &str) -> Vec<Value> {
    serde_yaml::Deserializer::from_str(yaml).map(|document| Value::deserialize(document).unwrap()).collect()
}

fn kind_and_name(object: &Value) -> Option<String> {
    Some(format!("{} {}", object["kind"].as_str()?, object["metadata"]["name"].as_str()?))
}
