//! The permissions that the operator needs, and a check for missing ones. The chart grants exactly these, and a test
//! compares them.

use futures::{StreamExt, stream};
use k8s_openapi::api::authorization::v1::{
    ResourceAttributes, SelfSubjectAccessReview, SelfSubjectAccessReviewSpec,
};
use kube::{Api, Client, api::PostParams};

use crate::{Error, group::apply::request};

const READ: &[&str] = &["list", "watch"];
const OWN: &[&str] = &["get", "list", "watch", "create", "patch", "delete"];
/// How many permissions are checked at the same time.
const AT_ONCE: usize = 8;

/// The API group, the resource (with a subresource after a slash) and the verbs.
const USED: [(&str, &str, &[&str]); 17] = [
    ("igra.dev", "signergroups", &["get", "list", "watch"]),
    ("igra.dev", "grouppolicies", READ),
    ("igra.dev", "signergroups/status", &["patch"]),
    ("igra.dev", "grouppolicies/status", &["patch"]),
    ("igra.dev", "paymentrequests", READ),
    ("igra.dev", "paymentrequests/status", &["patch"]),
    ("apps", "statefulsets", OWN),
    ("", "services", OWN),
    ("", "configmaps", OWN),
    ("", "serviceaccounts", OWN),
    ("policy", "poddisruptionbudgets", OWN),
    ("networking.k8s.io", "networkpolicies", OWN),
    // The operator must not delete a PVC, because it holds a signer's signing records.
    ("", "persistentvolumeclaims", &["get", "list", "watch", "create", "patch"]),
    ("", "pods", READ),
    ("", "pods/eviction", &["create"]),
    ("", "events", &["list"]),
    ("events.k8s.io", "events", &["create"]),
];

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Right {
    /// The API group of the resource. Empty for the core group.
    pub group: &'static str,
    /// The resource in the plural, with a subresource after a slash, for example `pods/eviction`.
    pub resource: &'static str,
    /// The action as a Role names it, for example `patch`.
    pub verb: &'static str,
}

/// All permissions that the operator needs in the namespaces that it manages.
pub fn used() -> impl Iterator<Item = Right> {
    USED.into_iter()
        .flat_map(|(group, resource, verbs)| verbs.iter().map(move |verb| Right { group, resource, verb }))
}

/// The permissions that the operator needs and does not have, in one namespace or in all.
pub async fn missing(client: &Client, namespace: Option<&str>) -> Result<Vec<Right>, Error> {
    let asked: Vec<Result<Option<Right>, Error>> = stream::iter(used())
        .map(async |right| Ok((!is_granted(client, namespace, right).await?).then_some(right)))
        .buffered(AT_ONCE)
        .collect()
        .await;
    Ok(asked.into_iter().collect::<Result<Vec<_>, _>>()?.into_iter().flatten().collect())
}

pub(crate) async fn is_granted(
    client: &Client,
    namespace: Option<&str>,
    right: Right,
) -> Result<bool, Error> {
    let (resource, subresource) = match right.resource.split_once('/') {
        Some((resource, subresource)) => (resource, Some(subresource.to_owned())),
        None => (right.resource, None),
    };
    let question = SelfSubjectAccessReview {
        spec: SelfSubjectAccessReviewSpec {
            resource_attributes: Some(ResourceAttributes {
                group: Some(right.group.to_owned()),
                resource: Some(resource.to_owned()),
                subresource,
                namespace: namespace.map(str::to_owned),
                verb: Some(right.verb.to_owned()),
                ..ResourceAttributes::default()
            }),
            ..SelfSubjectAccessReviewSpec::default()
        },
        ..SelfSubjectAccessReview::default()
    };
    let api: Api<SelfSubjectAccessReview> = Api::all(client.clone());
    let what = "could not check the operator's permissions".to_owned();
    let answer = request(what, api.create(&PostParams::default(), &question)).await?;
    Ok(answer.status.is_some_and(|status| status.allowed))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde::Deserialize;
    use serde_json::Value;
    use std::collections::BTreeSet;

    #[test]
    fn the_chart_grants_exactly_the_permissions_that_are_used() {
        let documents = serde_yaml::Deserializer::from_str(include_str!("../../../manifests/install.yaml"));
        let documents: Vec<Value> = documents.map(|one| Value::deserialize(one).unwrap()).collect();
        let is_ours =
            |role: &&Value| role["kind"] == "ClusterRole" && role["metadata"]["name"] == "igra-operator";
        let role = documents.iter().find(is_ours).unwrap();
        let used: BTreeSet<_> =
            used().map(|right| [right.group, right.resource, right.verb].map(str::to_owned)).collect();
        assert_eq!(granted(role), used);
    }

    fn granted(role: &Value) -> BTreeSet<[String; 3]> {
        let texts = |value: &Value| -> Vec<String> { serde_json::from_value(value.clone()).unwrap() };
        let mut granted = BTreeSet::new();
        for rule in role["rules"].as_array().unwrap() {
            assert!(rule["resourceNames"].is_null());
            for group in texts(&rule["apiGroups"]) {
                for resource in texts(&rule["resources"]) {
                    for verb in texts(&rule["verbs"]) {
                        granted.insert([group.clone(), resource.clone(), verb]);
                    }
                }
            }
        }
        granted
    }
}
