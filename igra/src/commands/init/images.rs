//! Chooses the images of the Kaspa nodes' pods, from the signer image that the operator runs.

use anyhow::{Context, Result, ensure};
use k8s_openapi::api::apps::v1::Deployment;
use kube::{Api, api::ListParams};

use crate::cluster::Cluster;

pub struct Operator {
    signer_image: String,
}

impl Operator {
    /// `None` if the cluster has none, or if this person may not see it.
    pub async fn find(cluster: &Cluster) -> Option<Self> {
        let operators = ListParams::default().labels("app.kubernetes.io/name=igra-operator");
        let found = Api::<Deployment>::all(cluster.client.clone()).list(&operators).await.ok()?;
        found.into_iter().find_map(|deployment| {
            let containers = deployment.spec?.template.spec?.containers;
            let mut arguments = containers.into_iter().flat_map(|it| it.args.unwrap_or_default());
            let signer_image =
                arguments.find_map(|it| it.strip_prefix("--signer-image=").map(str::to_owned))?;
            Some(Self { signer_image })
        })
    }
}

pub fn probe(operator: Option<&Operator>) -> Result<String> {
    let Operator { signer_image } = operator.context(
        "could not find the operator's signer image, which the Kaspa nodes need for their readiness probe: \
         specify it with --probe-image",
    )?;
    Ok(signer_image.clone())
}

/// Parses an image flag. The API server accepts any text, so a mistake would show only when a pod starts.
pub fn reference(image: &str) -> Result<String> {
    let is_part = |part: &str| {
        !part.is_empty() && part.chars().all(|it| it.is_ascii_alphanumeric() || "._-".contains(it))
    };
    ensure!(
        image.split(['/', ':', '@']).all(is_part),
        "expected an image, such as REGISTRY/NAME:TAG or REGISTRY/NAME@sha256:DIGEST"
    );
    Ok(image.to_owned())
}

pub fn simnet(operator: Option<&Operator>) -> Result<String> {
    let beside = operator.and_then(|it| without_digest(&it.signer_image).rsplit_once("/signer:"));
    beside.map(|(registry, tag)| format!("{registry}/devnet:{tag}")).context(
        "could not find the image of the simnet node: specify it with --simnet-image, or a node with --node",
    )
}

fn without_digest(image: &str) -> &str {
    image.split_once('@').map_or(image, |(name, _)| name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_simnet_image_is_beside_the_signers() {
        let image = simnet(Some(&operator("localhost:5000/igra/signer:0.5.0@sha256:00")));

        assert_eq!(image.unwrap(), "localhost:5000/igra/devnet:0.5.0");
        assert!(simnet(Some(&operator("registry.example/ours:1"))).is_err());
    }

    fn operator(image: &str) -> Operator {
        Operator { signer_image: image.to_owned() }
    }
}
