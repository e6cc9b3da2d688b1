//! Tests every query of the dashboards with a Prometheus that has our configuration and rules and scrapes real signers.

use std::{collections::BTreeSet, fs, net::SocketAddr};

use serde::Deserialize;
use serde_json::Value;

use crate::{
    cluster::{self, GROUP, NAMESPACE},
    machine::Machine,
    prometheus::Prometheus,
    tree,
};

/// Series that do not exist while all is well, and why. Queries for them must still be valid.
const WITHOUT_DATA: [(&str, &str); 4] = [
    ("ALERTS{", "no alert fires"),
    ("igra_memory_limit_bytes", "a process outside of a container may have no limit"),
    ("igra_operator_errors_total", "no operator runs here"),
    ("igra_reserve_", "this group has no reserve"),
];

#[derive(Deserialize)]
struct Dashboard {
    uid: String,
    templating: Templating,
    panels: Vec<Panel>,
}

#[derive(Deserialize)]
struct Templating {
    list: Vec<Variable>,
}

#[derive(Deserialize)]
struct Variable {
    name: String,
    query: String,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Panel {
    id: u32,
    title: String,
    #[serde(rename = "type")]
    kind: String,
    #[serde(default)]
    description: String,
    grid_pos: Place,
    #[serde(default)]
    targets: Vec<Target>,
}

#[derive(Deserialize)]
struct Place {
    x: u32,
    y: u32,
    w: u32,
    h: u32,
}

#[derive(Deserialize)]
struct Target {
    expr: String,
}

impl Dashboard {
    fn load_all() -> Vec<Self> {
        let folder = tree("manifests/monitoring/dashboards");
        let files = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
        let load = |file| serde_json::from_str(&fs::read_to_string(file).unwrap()).unwrap();
        let all: Vec<Self> = files.map(load).collect();
        assert!(all.len() >= 2, "the dashboards of a group and of the fleet are there");
        all
    }
}

#[test]
fn each_panel_has_a_place_and_a_description() {
    for dashboard in Dashboard::load_all() {
        let (mut ids, mut taken) = (BTreeSet::new(), BTreeSet::new());
        for panel in &dashboard.panels {
            let name = format!("{}: {}", dashboard.uid, panel.title);
            let Place { x, y, w, h } = panel.grid_pos;
            assert!(ids.insert(panel.id), "{name} has the id of another panel");
            assert!(x + w <= 24, "{name} is too wide");
            let cells = (x..x + w).flat_map(|column| (y..y + h).map(move |line| (column, line)));
            assert!(cells.into_iter().all(|cell| taken.insert(cell)), "{name} lies on another panel");
            let is_heading = panel.kind == "row";
            assert!(is_heading || (panel.description.ends_with('.') && !panel.targets.is_empty()), "{name}");
        }
    }
}

/// Checks that every query of the dashboards has data. `signers` are the names and admin ports of the signers.
pub async fn all_have_data(machine: &Machine, signers: &[(&str, SocketAddr)]) {
    let prometheus = cluster::start_prometheus(machine.folder(), signers, &[]);
    let mut wrong = Vec::new();
    for dashboard in Dashboard::load_all() {
        for variable in dashboard.templating.list.iter().filter(|variable| variable.name != "datasource") {
            let query = filled_in(&variable.query);
            let (series, label) = query
                .strip_prefix("label_values(")
                .and_then(|query| query.strip_suffix(')')?.rsplit_once(", "))
                .unwrap_or_else(|| panic!("{query} lists no label's values"));
            let found = prometheus.until_data(series).await;
            if !found.is_ok_and(|found| found.iter().all(|one| one["metric"][label].is_string())) {
                wrong.push(format!("{}, variable {}: {query}", dashboard.uid, variable.name));
            }
        }
        for panel in &dashboard.panels {
            for target in &panel.targets {
                let query = filled_in(&target.expr);
                let excused = WITHOUT_DATA.iter().any(|(series, _)| query.contains(series));
                let answer = match excused {
                    true => prometheus.query(&query).await,
                    false => prometheus.until_data(&query).await,
                };
                if let Err(error) = answer {
                    wrong.push(format!("{}, {}: {error}", dashboard.uid, panel.title));
                }
            }
        }
    }
    wrong.extend(failing_rules(&prometheus).await);
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

/// Replaces the variables in a query, as Grafana does.
fn filled_in(query: &str) -> String {
    query.replace("$__rate_interval", "1m").replace("$namespace", NAMESPACE).replace("$group", GROUP)
}

/// Alerts that Prometheus could not evaluate with the signers' real series.
async fn failing_rules(prometheus: &Prometheus) -> Vec<String> {
    let answer = prometheus.get("rules", &[]).await.unwrap();
    let groups = answer["data"]["groups"].as_array().unwrap();
    let rules: Vec<&Value> = groups.iter().flat_map(|group| group["rules"].as_array().unwrap()).collect();
    assert!(!rules.is_empty(), "no rules are loaded");
    let failing = rules.into_iter().filter(|rule| rule["health"] != "ok");
    failing.map(|rule| format!("{}: {} {}", rule["name"], rule["health"], rule["lastError"])).collect()
}
