//! Installs the chart on the test server, so that the operator has its real rights and bounds there.

use std::process::Command;

use anyhow::{Context, Result, ensure};

use super::{Server, programs};

/// The image of groups that name none.
pub const IMAGE: &str = "igra.dev/signer:test";
/// An image that groups may name in spec.image.
pub const NEXT_IMAGE: &str = "igra.dev/signer:next";

/// The folder of the chart.
pub const CHART: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../charts/igra-operator");

impl Server {
    /// Installs a release without pods. Each of `values` is `NAME=VALUE`.
    pub fn install(&self, namespace: &str, values: &[&str]) -> Result<()> {
        let usual = format!("replicas=0,signerImage={IMAGE},signerImages={{{NEXT_IMAGE}}}");
        let mut arguments = vec!["install", "igra", CHART, "--create-namespace", "--set", &usual];
        arguments.extend(values.iter().flat_map(|value| ["--set", value]));
        self.helm(namespace, &arguments).map(drop)
    }

    /// Runs helm as the administrator.
    pub fn helm(&self, namespace: &str, arguments: &[&str]) -> Result<String> {
        // The folder of envtest has no helm.
        let helm = Some(programs()?.join("helm")).filter(|helm| helm.exists());
        let mut helm = Command::new(helm.unwrap_or_else(|| "helm".into()));
        helm.args(arguments).args(["--namespace", namespace]);
        let done =
            helm.env("KUBECONFIG", self.kubeconfig_file("admin")).output().context("could not run helm")?;
        ensure!(done.status.success(), "helm: {}", String::from_utf8_lossy(&done.stderr));
        Ok(String::from_utf8(done.stdout)?)
    }
}
