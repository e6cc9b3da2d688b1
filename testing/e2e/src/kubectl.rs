//! Runs kubectl and helm against the cluster.

use std::process::Output;

use anyhow::{Context, Result, bail};
use serde_json::Value;
use tokio::process::Command;

use crate::{environment::Environment, process, wait::until};

/// kubectl and helm with the run's kubeconfig.
#[derive(Clone)]
pub struct Kubectl {
    environment: Environment,
}

impl Kubectl {
    pub fn new(environment: &Environment) -> Self {
        Self { environment: environment.clone() }
    }

    /// A kubectl command, not yet started.
    pub fn command(&self, arguments: &[&str]) -> Command {
        let mut command = Command::new(&self.environment.kubectl);
        command.env("KUBECONFIG", &self.environment.kubeconfig).args(arguments);
        command
    }

    /// Runs kubectl and returns its output.
    pub async fn run(&self, arguments: &[&str]) -> Result<String> {
        process::output(&mut self.command(arguments)).await
    }

    /// One object or list as JSON.
    pub async fn json(&self, arguments: &[&str]) -> Result<Value> {
        let text = self.run(&[arguments, &["--output", "json"]].concat()).await?;
        serde_json::from_str(&text).context("kubectl did not print JSON")
    }

    /// `kubectl apply` of this text.
    pub async fn apply(&self, yaml: &str) -> Result<String> {
        let mut command = self.command(&["apply", "--filename", "-"]);
        let done = process::run(&mut command, Some(yaml)).await?;
        if !done.status.success() {
            bail!("{}", process::failure(&command, &done));
        }
        Ok(String::from_utf8_lossy(&done.stdout).into_owned())
    }

    /// `kubectl apply` of a text that the API server must refuse. Returns its message.
    pub async fn apply_refused(&self, yaml: &str) -> Result<String> {
        let done: Output = process::run(&mut self.command(&["apply", "--filename", "-"]), Some(yaml)).await?;
        if done.status.success() {
            bail!("the API server accepted a resource that it should refuse");
        }
        Ok(String::from_utf8_lossy(&done.stderr).trim().to_owned())
    }

    /// Makes a namespace that admits only pods of the Pod Security level *restricted*.
    pub async fn restricted_namespace(&self, name: &str) -> Result<()> {
        let labels = "pod-security.kubernetes.io/enforce: restricted";
        self.apply(&format!(
            "apiVersion: v1\nkind: Namespace\nmetadata: {{name: {name}, labels: {{{labels}}}}}\n"
        ))
        .await?;
        Ok(())
    }

    /// Fails if the cluster has this namespace already, because somebody may need what is in it.
    pub async fn refuse_existing(&self, namespace: &str) -> Result<()> {
        let found =
            self.run(&["get", "namespace", namespace, "--ignore-not-found", "--output", "name"]).await?;
        if !found.trim().is_empty() {
            bail!(
                "the cluster has a namespace {namespace} already; if nobody needs it: kubectl delete namespace {namespace}"
            );
        }
        Ok(())
    }

    /// Uninstalls the operator if it is installed.
    pub async fn remove_operator(&self, namespace: &str) -> Result<()> {
        process::output(&mut self.helm(&[
            "uninstall",
            "igra",
            "--namespace",
            namespace,
            "--ignore-not-found",
        ]))
        .await
        .map(drop)
    }

    /// Confirms the deletion of a group, and begins to delete its namespace. Both may be missing.
    pub async fn remove_group(&self, namespace: &str, name: &str) -> Result<()> {
        for (kind, name) in [("signergroup", name), ("namespace", namespace)] {
            let confirmation = format!("igra.dev/confirm-delete={name}");
            process::run(
                &mut self.command(&["annotate", kind, name, "--namespace", namespace, &confirmation]),
                None,
            )
            .await?;
        }
        until("the API server to see the confirmation", 10, async || {
            Ok(self
                .run(&["delete", "namespace", namespace, "--ignore-not-found", "--wait=false"])
                .await
                .map(drop)
                .map_err(|error| error.to_string()))
        })
        .await
    }

    /// Confirms the deletion of a member's Secret, and deletes it.
    pub async fn remove_keys(&self, namespace: &str, secret: &str) -> Result<()> {
        self.run(&[
            "annotate",
            "secret",
            secret,
            "--namespace",
            namespace,
            &format!("igra.dev/confirm-delete={secret}"),
        ])
        .await?;
        self.run(&["delete", "secret", secret, "--namespace", namespace]).await.map(drop)
    }

    /// Deletes namespaces with everything in them, and waits until they are gone.
    pub async fn remove_namespaces(&self, names: &[&str]) -> Result<()> {
        self.run(&[&["delete", "namespace", "--ignore-not-found"], names].concat()).await.map(drop)
    }

    /// Runs a command that must fail with these words. Returns its message.
    pub async fn refused(&self, arguments: &[&str], words: &str) -> Result<String> {
        process::refused(&mut self.command(arguments), words).await
    }

    /// The cluster's only node.
    pub async fn node(&self) -> Result<Value> {
        Ok(self.json(&["get", "nodes"]).await?["items"][0].take())
    }

    /// A helm command, not yet started.
    pub fn helm(&self, arguments: &[&str]) -> Command {
        let mut helm = Command::new(&self.environment.helm);
        helm.env("KUBECONFIG", &self.environment.kubeconfig).args(arguments);
        helm
    }

    /// `helm upgrade --install` of the operator's chart with the run's images.
    pub async fn install_operator(&self, namespace: &str) -> Result<()> {
        let environment = &self.environment;
        let (repository, tag) = split_image(&environment.operator_image)?;
        let mut helm = self.helm(&["upgrade", "--install", "igra"]);
        helm.arg(&environment.chart);
        helm.args(["--namespace", namespace, "--create-namespace", "--wait", "--timeout", "120s"]);
        for value in [
            format!("image.repository={repository}"),
            format!("image.tag={tag}"),
            format!("signerImage={}", environment.signer_image),
            format!("signerImages={{{},{MISSING_IMAGE}}}", environment.next_signer_image),
        ] {
            helm.args(["--set-string", &value]);
        }
        process::output(&mut helm).await.map(drop)
    }
}

/// An image that groups may name, but that no machine has.
pub const MISSING_IMAGE: &str = "igra.dev/signer:missing";

fn split_image(image: &str) -> Result<(&str, &str)> {
    image.rsplit_once(':').with_context(|| format!("the image {image} has no tag"))
}
