//! Builds the Kubernetes objects of a [`ValidGroup`]. These are pure functions: they use no client and no clock.

pub(crate) mod companion;
mod config;
pub(crate) mod kind;
mod names;
mod network;
mod network_policy;
pub(crate) mod object;
#[cfg(test)]
mod previous_release;
mod set;
mod storage;
mod workload;

use self::config::Maps;
pub use self::config::POLICY_FILE;
pub(crate) use self::config::TLS_VOLUME;
pub use self::kind::Kind;
pub use self::names::{
    ADMIN_PORT, ADOPT, API_PORT_NAME, GROUP_LABEL, KASPA_PORTS, MANAGED_BY, MANAGED_BY_LABEL, MEMBER_LABEL,
    NAME_LABEL, SIGNER_CONTAINER, START_CONFIG, TEMPLATE, WALLET, claim_name, group_labels, live_config_name,
    member_labels, pod_dns_name, set_name,
};
pub(crate) use self::names::{COMPANION_CONTAINER, VAULT_PORT};
pub use self::object::Observed;
use crate::group::{
    differ,
    validate::{Storage, ValidGroup, ValidMember},
};
use kube::Resource;
use serde::Serialize;
use serde_json::Value;
use std::collections::BTreeMap;

/// An object as it should be in the cluster.
#[derive(Clone, Debug, PartialEq)]
pub struct Intent {
    /// Decides where the object is sent, and its place in the order of writing.
    pub kind: Kind,
    /// The object's name in the group's namespace.
    pub name: String,
    /// The whole object as it is sent. One annotation has the hash of the rest.
    pub object: Value,
}

impl Intent {
    /// The member to which the object belongs. `None` if it belongs to the whole group.
    pub fn member(&self) -> Option<&str> {
        self.object["metadata"]["labels"][MEMBER_LABEL].as_str()
    }
}

/// Builds the claim of a member. It is written first, because the member's settings name its UID.
pub fn claim(group: &ValidGroup, member: &ValidMember, storage: &Storage) -> Intent {
    intent(Kind::PersistentVolumeClaim, storage::claim(group, member, storage))
}

/// Builds the Service with the names of the pods. It is written early too, because it shows the cluster's IP family.
pub(crate) fn gossip_service(group: &ValidGroup) -> Intent {
    intent(Kind::Service, network::gossip_service(group))
}

/// Builds an API Service that leads to the group. It is named after the group itself, or after an earlier one.
pub(crate) fn api_service(group: &ValidGroup, named_after: &str) -> Intent {
    intent(Kind::Service, network::api_service(group, names::api_service_name(named_after)))
}

/// Builds the Service at which a group's feed stays readable after a successor has taken over its API Service.
pub(crate) fn moved_service(group: &ValidGroup) -> Intent {
    intent(Kind::Service, network::api_service(group, format!("{}--moved", group.name)))
}

/// Builds all objects of a group that has none yet. `volumes` is as for [`objects`].
pub fn first_objects(group: &ValidGroup, volumes: &BTreeMap<String, String>) -> Vec<Intent> {
    let claims = group.local_members().map(|(member, local)| claim(group, member, &local.storage));
    claims.chain(objects(group, volumes, &Observed::default())).collect()
}

/// Builds all objects except the claims. `volumes` has the UID of each member's claim, by the member's name.
pub fn objects(group: &ValidGroup, volumes: &BTreeMap<String, String>, observed: &Observed) -> Vec<Intent> {
    let mut intents = vec![gossip_service(group), api_service(group, &group.name)];
    if group.local_members().next().is_some() {
        intents.push(intent(Kind::PodDisruptionBudget, network::budget(group, observed)));
        intents.extend(network_policy::of(group, observed).map(|policy| intent(Kind::NetworkPolicy, policy)));
    }
    for (member, local) in group.local_members() {
        let Maps { start, live } =
            config::maps(group, member, local, volumes.get(&member.name).cloned(), observed);
        let start = intent(Kind::ConfigMap, start);
        intents.push(intent(Kind::ServiceAccount, set::account(group, member)));
        intents.push(intent(Kind::ConfigMap, live));
        intents.push(intent(Kind::StatefulSet, set::stateful_set(group, member, local, &start.name)));
        intents.push(start);
        intents.extend(
            network::outside_service(group, member, local).map(|service| intent(Kind::Service, service)),
        );
    }
    intents.sort_by(|a, b| (a.kind, &a.name).cmp(&(b.kind, &b.name)));
    intents
}

fn intent<K: Resource<DynamicType = ()> + Serialize>(kind: Kind, object: K) -> Intent {
    let name = object.meta().name.clone().expect("every object that is built has a name");
    let mut value = serde_json::to_value(&object).expect("a Kubernetes object is JSON");
    differ::sign(&mut value);
    Intent { kind, name, object: value }
}

#[cfg(test)]
mod tests {
    use igra_config::{VaultSettings, defaults::VAULT_TOKEN_FILE};
    use serde_json::json;

    use super::*;
    use crate::{SignerImages, group::validate::validate, samples};

    fn built(change: impl FnOnce(&mut Value)) -> Vec<Intent> {
        from(&samples::group(change), &samples::policy(|_| {}))
    }

    fn with_policy(change: impl FnOnce(&mut Value)) -> Vec<Intent> {
        from(&samples::group(|_| {}), &samples::policy(change))
    }

    fn from(group: &igra_crds::SignerGroup, policy: &igra_crds::GroupPolicy) -> Vec<Intent> {
        on_volume(group, policy, "claim-uid")
    }

    fn on_volume(
        group: &igra_crds::SignerGroup,
        policy: &igra_crds::GroupPolicy,
        claim: &str,
    ) -> Vec<Intent> {
        let valid = validate(group, Some(policy), &SignerImages::only("signer:1")).unwrap();
        let volumes = BTreeMap::from([("alpha".to_owned(), claim.to_owned())]);
        first_objects(&valid, &volumes)
    }

    fn one(intents: &[Intent], kind: Kind, name: &str) -> Value {
        let found = intents.iter().find(|intent| intent.kind == kind && intent.name == name);
        found.unwrap_or_else(|| panic!("no {kind:?} {name}")).object.clone()
    }

    /// The `config.yaml` from which a member's next pod starts.
    fn start_config(intents: &[Intent], member: &str) -> Value {
        let set = one(intents, Kind::StatefulSet, &format!("treasury-{member}"));
        let map = &set["spec"]["template"]["metadata"]["annotations"][START_CONFIG];
        let map = one(intents, Kind::ConfigMap, map.as_str().unwrap());
        assert_eq!(map["immutable"], true);
        serde_yaml::from_str(map["data"]["config.yaml"].as_str().unwrap()).unwrap()
    }

    fn restart_hash(intents: &[Intent]) -> Value {
        one(intents, Kind::StatefulSet, "treasury-alpha")["spec"]["template"]["metadata"]["annotations"]
            .clone()
    }

    #[test]
    fn a_pod_meets_pod_security_restricted() {
        let pod =
            one(&built(|_| {}), Kind::StatefulSet, "treasury-alpha")["spec"]["template"]["spec"].clone();
        let container = &pod["containers"][0];
        assert_eq!(pod["securityContext"]["runAsNonRoot"], true);
        assert_eq!(pod["securityContext"]["seccompProfile"]["type"], "RuntimeDefault");
        assert_eq!(pod["automountServiceAccountToken"], false);
        assert_eq!(container["securityContext"]["readOnlyRootFilesystem"], true);
        assert_eq!(container["securityContext"]["capabilities"]["drop"], json!(["ALL"]));
        assert_eq!(container["terminationMessagePolicy"], "FallbackToLogsOnError");
        assert_eq!(container["args"], json!(["run", "--config", "/etc/igra/config/config.yaml"]));
    }

    #[test]
    fn an_image_with_the_default_name_is_never_pulled() {
        let policy = |image: &str, wanted: Value| {
            let group = samples::group(|group| group["spec"]["imagePullPolicy"] = wanted);
            let valid = validate(&group, Some(&samples::policy(|_| {})), &SignerImages::only(image)).unwrap();
            let volumes = BTreeMap::from([("alpha".to_owned(), "claim-uid".to_owned())]);
            let set = one(&first_objects(&valid, &volumes), Kind::StatefulSet, "treasury-alpha");
            set["spec"]["template"]["spec"]["containers"][0]["imagePullPolicy"].clone()
        };

        assert_eq!(policy("igra.dev/signer:0.1.0", Value::Null), "Never");
        assert_eq!(policy("igra.dev/signer:0.1.0", json!("Always")), "Never");
        assert_eq!(policy("example.org/signer:0.1.0", json!("Always")), "Always");
        assert_eq!(policy("example.org/signer:0.1.0", Value::Null), Value::Null);
    }

    #[test]
    fn only_a_members_own_pod_mounts_its_key() {
        for member in ["alpha", "beta", "gamma"] {
            let name = format!("treasury-{member}");
            let set = one(&built(|_| {}), Kind::StatefulSet, &name).to_string();
            for other in ["alpha", "beta", "gamma"] {
                let mounts = set.contains(&format!("\"secretName\":\"treasury-{other}\""));
                assert_eq!(mounts, member == other, "{member} and the key of {other}");
            }
        }
    }

    #[test]
    fn only_pvcs_have_no_owner() {
        for intent in built(|_| {}) {
            let owner = &intent.object["metadata"]["ownerReferences"][0];
            assert_eq!(
                owner["uid"] == "group-uid",
                intent.kind.is_owned(),
                "{:?} {}",
                intent.kind,
                intent.name
            );
            assert!(owner["blockOwnerDeletion"].is_null());
            assert_eq!(intent.object["metadata"]["namespace"], "money");
            assert!(intent.object["metadata"]["annotations"][differ::APPLIED].is_string());
        }
    }

    #[test]
    fn a_members_config_names_its_peers_and_its_volume_is_known_too() {
        let live = one(&built(|_| {}), Kind::ConfigMap, "treasury-alpha");
        assert_eq!(live["data"]["volumeId"], "claim-uid");
        let config = start_config(&built(|_| {}), "alpha").to_string();
        assert!(config.contains("treasury-beta-0.treasury-gossip.money.svc:31120"), "{config}");
        assert!(config.contains(r#""tokensFile":"/etc/igra/tokens/tokens.yaml""#), "{config}");
    }

    #[test]
    fn only_changes_that_a_running_signer_ignores_need_a_restart() {
        let before = restart_hash(&built(|_| {}));
        let remote = |address: &str| {
            let intents = built(|group| {
                let member = group["spec"]["members"][2].as_object_mut().unwrap();
                member.remove("local");
                member.insert("remote".into(), json!({"addresses": [address]}));
            });
            restart_hash(&intents)
        };
        let other_node = built(|group| group["spec"]["kaspaNode"]["endpoints"] = json!(["grpc://other:1"]));
        let stopped_peer = built(|group| group["spec"]["members"][2]["local"]["suspend"] = json!(true));
        assert_ne!(before, restart_hash(&other_node));
        assert_ne!(before, remote("gamma.example.org:31120"));
        assert_ne!(remote("gamma.example.org:31120"), remote("gamma.example.org:31121"));
        assert_eq!(before, restart_hash(&stopped_peer));
        let again = built(|group| group["spec"]["restartRevision"] = json!("monday"));
        assert_ne!(before, restart_hash(&again));
        let louder = built(|group| group["spec"]["log"] = json!({"level": "debug"}));
        assert_eq!(before, restart_hash(&louder));
        let config = one(&louder, Kind::ConfigMap, "treasury-alpha")["data"]["log.yaml"].to_string();
        assert!(config.contains("level: debug") && config.contains("format: json"), "{config}");
        assert_eq!(before, restart_hash(&with_policy(|policy| policy["spec"]["amount"]["max"] = json!("2"))));
        // A restart would begin the quarantine of a member with a new volume again.
        let new_volume = on_volume(&samples::group(|_| {}), &samples::policy(|_| {}), "another-uid");
        assert_eq!(before, restart_hash(&new_volume));
    }

    #[test]
    fn every_members_config_names_the_predecessor() {
        let intents = built(|group| {
            let key = |member: usize| group["spec"]["members"][member]["publicKey"].clone();
            let keys = [key(0), key(1)];
            group["spec"]["predecessor"] = json!({"threshold": 2, "publicKeys": keys});
        });
        for member in ["alpha", "beta", "gamma"] {
            let config = start_config(&intents, member);
            assert_eq!(config["predecessor"]["threshold"], 2);
            assert_eq!(config["predecessor"]["publicKeys"].as_array().unwrap().len(), 2);
        }
    }

    #[test]
    fn limits_and_proxies_of_the_api_reach_every_member() {
        let intents = built(|group| {
            group["spec"]["api"]["rateLimit"] = json!({"perSecond": 200, "burst": 500});
            group["spec"]["api"]["trustedProxies"] = json!(["10.0.0.0/8", "fd00::/8"]);
        });
        let config = start_config(&intents, "beta");
        assert_eq!(
            (&config["api"]["rateLimitPerSecond"], &config["api"]["rateLimitBurst"]),
            (&json!(200), &json!(500))
        );
        assert_eq!(config["api"]["trustedProxies"], json!(["10.0.0.0/8", "fd00::/8"]));
    }

    #[test]
    fn every_member_writes_its_audit_log_to_standard_output_if_the_group_says_so() {
        let before = restart_hash(&built(|_| {}));
        let intents = built(|group| group["spec"]["audit"] = json!({"stdout": true}));
        for member in ["alpha", "beta", "gamma"] {
            assert_eq!(start_config(&intents, member)["audit"], json!({"stdout": true}));
        }
        assert_ne!(before, restart_hash(&intents), "a running signer does not begin with it");
    }

    #[test]
    fn the_daily_audit_files_are_on_the_volume_beside_the_database() {
        let config = start_config(&built(|group| group["spec"]["audit"] = json!({"files": true})), "alpha");

        assert_eq!(config["audit"], json!({"dir": format!("{}/audit", config["dataDir"].as_str().unwrap())}));
    }

    #[test]
    fn only_the_files_that_a_signer_reads_are_mounted_from_a_secret() {
        let pod =
            one(&built(|_| {}), Kind::StatefulSet, "treasury-alpha")["spec"]["template"]["spec"].clone();
        let files = |volume: &str| {
            let all = pod["volumes"].as_array().unwrap();
            let found = all.iter().find(|found| found["name"] == volume).unwrap();
            found["secret"]["items"].clone()
        };
        let item = |file: &str| json!({"key": file, "path": file});
        assert_eq!(files("keys"), json!([item("signing.key"), item("transport.key")]));
        assert_eq!(files("tokens"), json!([item("tokens.yaml")]));
    }

    #[test]
    fn a_budget_keeps_the_quorum_and_counts_on_other_clusters() {
        let needed = |intents: &[Intent]| {
            one(intents, Kind::PodDisruptionBudget, "treasury")["spec"]["minAvailable"].clone()
        };
        let moved = built(|group| {
            let member = group["spec"]["members"][2].as_object_mut().unwrap();
            member.remove("local");
            member.insert("remote".into(), json!({"addresses": ["gamma.example.org:31120"]}));
        });
        assert_eq!((needed(&built(|_| {})), needed(&moved)), (json!(2), json!(1)));
        assert!(moved.iter().all(|intent| intent.name != "treasury-gamma"));
    }

    #[test]
    fn members_find_each_other_before_they_are_ready() {
        let intents = built(|_| {});
        let unready = |name: &str| {
            one(&intents, Kind::Service, name)["spec"]["publishNotReadyAddresses"]
                .as_bool()
                .unwrap_or_default()
        };
        assert!(unready("treasury-gossip"));
        assert!(!unready("treasury-api"), "clients should reach only members that are ready");
    }

    #[test]
    fn a_budget_counts_only_on_remote_members_that_can_pay_and_lets_a_group_that_needs_all_pause() {
        for (quorum, able, needed) in [(2, 1, 1), (2, 0, 2), (3, 1, 1), (3, 0, 1)] {
            let intents = observing(&Observed { remote_able: Some(able), ..Observed::default() }, |group| {
                group["spec"]["quorum"] = json!(quorum);
                group["spec"]["members"][2]["local"] = Value::Null;
                group["spec"]["members"][2]["remote"] = json!({"addresses": ["gamma.example.org:31120"]});
            });
            assert_eq!(
                one(&intents, Kind::PodDisruptionBudget, "treasury")["spec"]["minAvailable"],
                needed,
                "{quorum} {able}"
            );
        }
    }

    #[test]
    fn a_mistyped_port_does_not_cut_running_members_off_from_their_node() {
        let intents = observing(&Observed { kaspa_ports: [16510].into(), ..Observed::default() }, |group| {
            group["spec"]["kaspaNode"]["endpoints"] = json!(["grpc://kaspad:15610"]);
        });
        let egress = one(&intents, Kind::NetworkPolicy, "treasury")["spec"]["egress"].to_string();
        assert!(egress.contains("16510") && egress.contains("15610"), "{egress}");
    }

    #[test]
    fn only_a_member_with_vault_gets_a_token_and_restarts() {
        let (before, intents) = (built(|_| {}), built(with_vault));

        let settings: VaultSettings =
            serde_json::from_value(start_config(&intents, "alpha")["keys"]["vault"].take()).unwrap();
        let template = &one(&intents, Kind::StatefulSet, "treasury-alpha")["spec"]["template"];
        let last = |list: &Value| list.as_array().unwrap().last().unwrap().clone();
        let token = json!({"audience": settings.audience(), "expirationSeconds": 600, "path": "token"});
        assert_eq!(
            last(&template["spec"]["volumes"])["projected"]["sources"],
            json!([{"serviceAccountToken": token}])
        );
        let mount = last(&template["spec"]["containers"][0]["volumeMounts"]);
        assert_eq!(mount["mountPath"].as_str(), VAULT_TOKEN_FILE.strip_suffix("/token"));
        assert_eq!(template["metadata"]["annotations"][VAULT_PORT], "8200");
        assert_eq!(
            one(&intents, Kind::StatefulSet, "treasury-beta"),
            one(&before, Kind::StatefulSet, "treasury-beta")
        );
    }

    #[test]
    fn the_former_port_of_vault_stays_open_while_a_pod_uses_it() {
        let intents = observing(&Observed { vault_ports: [8300].into(), ..Observed::default() }, with_vault);

        let egress = one(&intents, Kind::NetworkPolicy, "treasury")["spec"]["egress"].to_string();
        assert!(egress.contains("8200") && egress.contains("8300"), "{egress}");
    }

    fn with_vault(group: &mut Value) {
        let vault = VaultSettings::new(
            "https://vault:8200",
            "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n",
            "alpha",
            "alpha",
        );
        group["spec"]["members"][0]["local"]["vault"] = json!(vault);
    }

    #[test]
    fn an_empty_list_of_clients_does_not_open_the_api_to_everybody() {
        let intents =
            built(|group| group["spec"]["networkPolicy"] = json!({"apiFrom": [], "metricsFrom": []}));
        for rule in one(&intents, Kind::NetworkPolicy, "treasury")["spec"]["ingress"].as_array().unwrap() {
            assert_eq!(rule["from"].as_array().map(Vec::len), Some(1), "{rule}");
        }
    }

    fn observing(observed: &Observed, change: impl FnOnce(&mut Value)) -> Vec<Intent> {
        let valid = validate(
            &samples::group(change),
            Some(&samples::policy(|_| {})),
            &SignerImages::only("signer:1"),
        );
        objects(&valid.unwrap(), &BTreeMap::new(), observed)
    }

    #[test]
    fn a_member_prefers_the_machine_of_a_node_that_is_a_stateful_sets_pod() {
        for (host, expected) in [
            ("kaspad-0.kaspad.nodes", beside("kaspad-0")),
            ("our-node-12.headless.nodes.svc", beside("our-node-12")),
            ("Node-1.headless.Nodes.svc.corp.example", beside("node-1")),
            ("node-1.example.org", Value::Null),
            ("kaspad-0.kaspad.example.org", Value::Null),
            ("kaspad-0.nodes.svc.cluster.local", Value::Null),
            ("our-node.headless.nodes.svc", Value::Null),
            ("10.0.0.1", Value::Null),
        ] {
            let intents = built(|group| use_nodes(group, 0, &[host, "kaspad-9.kaspad.nodes"]));

            assert_eq!(affinity(&intents, "alpha")["podAffinity"], expected, "{host}");
        }
    }

    #[test]
    fn members_that_share_their_first_node_do_not_prefer_its_machine() {
        let intents = built(|group| {
            use_nodes(group, 0, &["kaspad-0.kaspad.nodes"]);
            use_nodes(group, 1, &["kaspad-0.kaspad.nodes.svc", "kaspad-2.kaspad.nodes"]);
            use_nodes(group, 2, &["kaspad-2.kaspad.nodes"]);
        });

        let rules = ["alpha", "beta", "gamma"].map(|member| affinity(&intents, member)["podAffinity"].take());
        assert_eq!(rules, [Value::Null, Value::Null, beside("kaspad-2")]);
    }

    #[test]
    fn a_member_beside_its_node_keeps_the_node_affinity_of_its_group() {
        let term = json!({"matchExpressions": [{"key": "signers", "operator": "Exists"}]});
        let dedicated =
            json!({"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [term]}});

        let rules = with_own_node(json!({"nodeAffinity": dedicated}));

        assert_eq!(rules["nodeAffinity"], dedicated);
        assert_eq!(rules["podAffinity"], beside("kaspad-0"));
        assert!(rules["podAntiAffinity"].is_object());
    }

    #[test]
    fn a_given_pod_affinity_replaces_the_preference_for_the_node() {
        assert_eq!(
            with_own_node(json!({"podAffinity": beside("cache-0")}))["podAffinity"],
            beside("cache-0")
        );
        assert_eq!(with_own_node(json!({"podAffinity": {}})), affinity(&built(|_| {}), "alpha"));
    }

    /// The affinity of a member with its own node, in a group with this affinity.
    fn with_own_node(of_group: Value) -> Value {
        let intents = built(|group| {
            use_nodes(group, 0, &["kaspad-0.kaspad.nodes"]);
            group["spec"]["pod"] = json!({"affinity": of_group});
        });
        affinity(&intents, "alpha")
    }

    fn use_nodes(group: &mut Value, member: usize, hosts: &[&str]) {
        let urls = Vec::from_iter(hosts.iter().map(|host| format!("grpc://{host}:16110")));
        group["spec"]["members"][member]["local"]["kaspaNode"] = json!({"endpoints": urls});
    }

    fn affinity(intents: &[Intent], member: &str) -> Value {
        let set = one(intents, Kind::StatefulSet, &format!("treasury-{member}"));
        set["spec"]["template"]["spec"]["affinity"].clone()
    }

    fn beside(pod: &str) -> Value {
        let term = json!({
            "labelSelector": {"matchLabels": {"statefulset.kubernetes.io/pod-name": pod}},
            "namespaces": ["nodes"],
            "topologyKey": "kubernetes.io/hostname",
        });
        json!({"preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 100, "podAffinityTerm": term}]})
    }

    #[test]
    fn a_suspended_member_has_no_pod() {
        let intents = built(|group| group["spec"]["members"][1]["local"]["suspend"] = json!(true));
        assert_eq!(one(&intents, Kind::StatefulSet, "treasury-beta")["spec"]["replicas"], 0);
        assert_eq!(one(&intents, Kind::StatefulSet, "treasury-alpha")["spec"]["replicas"], 1);
    }

    #[test]
    fn no_object_holds_an_empty_field() {
        fn look(value: &Value, path: &str) {
            match value {
                Value::Object(fields) => {
                    assert!(!fields.is_empty(), "{path}");
                    fields.iter().for_each(|(key, value)| look(value, &format!("{path}.{key}")));
                }
                Value::Array(items) => {
                    assert!(!items.is_empty(), "{path}");
                    items.iter().for_each(|item| look(item, path));
                }
                Value::Null => panic!("{path}"),
                Value::Bool(_) | Value::Number(_) | Value::String(_) => {}
            }
        }
        built(|_| {}).iter().for_each(|intent| look(&intent.object, &intent.name));
    }
}
