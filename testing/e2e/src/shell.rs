//! Runs commands as a person does who follows the manual.

use std::{fs, path::PathBuf};

use anyhow::{Context, Result, ensure};
use serde_json::Value;

use crate::{
    fleet::{self, Fleet, MEMBERS, Wish},
    runbook,
    stage::Stage,
    wait::until,
};

/// A person's shell, in a folder that has the documentation.
pub struct Shell<'a> {
    pub stage: &'a Stage,
    pub group: &'a str,
    pub folder: PathBuf,
}

impl<'a> Shell<'a> {
    pub fn new(stage: &'a Stage, group: &'a str) -> Result<Self> {
        let folder = stage.environment.run_dir.join(group);
        let _ = fs::remove_dir_all(&folder);
        fs::create_dir_all(&folder)?;
        std::os::unix::fs::symlink(stage.environment.chart.join("../../docs"), folder.join("docs"))?;
        Ok(Self { stage, group, folder })
    }

    pub async fn fleet(&self) -> Result<Fleet> {
        let wish =
            Wish { namespace: self.group, name: self.group, node: "", recipient: "", members: &MEMBERS };
        Fleet::find(&self.stage.environment, &wish).await
    }

    /// Runs the commands under a heading of the manual.
    pub async fn example(&self, page: &str, heading: &str, variables: &str) -> Result<String> {
        self.run(&format!("{variables}{}", self.commands(page, heading)?)).await
    }

    pub fn commands(&self, page: &str, heading: &str) -> Result<String> {
        let section = runbook::section(self.stage, page, &format!("## {heading}"))?;
        let commands = section.split("```").find_map(|block| block.strip_prefix("sh"));
        Ok(commands.context("it has no commands")?.to_owned())
    }

    pub async fn refused(&self, commands: &str, words: &str) -> Result<()> {
        let told = self.run(&format!("! ({commands}) 2>&1")).await?;
        ensure!(told.contains(words), "{commands} should fail with {words:?}: {told}");
        Ok(())
    }

    /// Checks that a payment fails because its id is cancelled, or void already.
    pub async fn stays_cancelled(&self, pay: &str) -> Result<()> {
        let told = self.run(&format!("! ({pay} --timeout 10s) 2>&1")).await?;
        let is_stopped =
            ["request was cancelled", "it will never be paid"].iter().any(|words| told.contains(words));
        ensure!(is_stopped, "{pay} should fail as cancelled: {told}");
        Ok(())
    }

    /// Writes `NAME.kubeconfig`, for an account that has only this one of the sample Roles.
    pub async fn create_account(&self, name: &str, role: &str) -> Result<()> {
        let (group, roles) = (self.group, self.stage.environment.samples.join("roles.yaml"));
        self.run(&format!(
            "sed s/treasury/{group}/ {roles:?} | kubectl apply -n {group} -f -
             kubectl create serviceaccount {name} -n {group}
             kubectl create rolebinding {name} -n {group} --role {role} --serviceaccount {group}:{name}
             token=$(kubectl create token {name} -n {group})
             kubectl config view --minify --flatten > {name}.kubeconfig
             export KUBECONFIG={name}.kubeconfig
             kubectl config set-credentials {name} --token $token
             kubectl config set-context --current --user {name} --namespace {group}
             for try in $(seq 50); do kubectl auth can-i list signergroups && break; sleep 0.2; done"
        ))
        .await
        .map(drop)
    }

    /// Changes the `spec` of a manifest.
    pub fn edit(&self, file: &str, change: impl FnOnce(&mut Value)) -> Result<()> {
        let file = self.folder.join(file);
        let mut resource: Value = serde_yaml::from_str(&fs::read_to_string(&file)?)?;
        change(&mut resource["spec"]);
        Ok(fs::write(file, serde_yaml::to_string(&resource)?)?)
    }

    /// Restarts a group's backup pod, which is ready when it has saved a backup.
    pub async fn back_up_now(&self, group: &str) -> Result<()> {
        let pod = format!("pod/{group}--backup-0 -n {}", self.group);
        self.run(&format!(
            "kubectl delete {pod}; kubectl wait {pod} --for=create
             kubectl wait {pod} --for=condition=Ready --timeout 3m || {{ kubectl logs {pod} >&2; exit 1; }}"
        ))
        .await
        .map(drop)
    }

    /// Kills a command as soon as it has printed these words.
    pub async fn kill_at(&self, command: &str, words: &str) -> Result<()> {
        let has_printed = format!("grep -qF '{words}' killed.log");
        let runs = format!("kill -0 $! || {has_printed} || {{ cat killed.log >&2; exit 1; }}");
        let script = format!(
            ": > killed.log; {command} >> killed.log 2>&1 & until {has_printed}; do {runs}; sleep 0.02; done"
        );
        self.run(&format!("{script}; kill -9 $! || true")).await.map(drop)
    }

    /// Deletes the group's namespace with everything in it.
    pub async fn lose_namespace(&self) -> Result<()> {
        let group = self.group;
        self.run(&format!("kubectl get signergroups -n {group} -o name | cut -d/ -f2 | xargs -I% kubectl annotate signergroup % -n {group} igra.dev/confirm-delete=%")).await?;
        self.stage.kubectl.remove_group(group, group).await?;
        self.run(&format!("kubectl wait namespace {group} --for=delete --timeout 3m")).await.map(drop)
    }

    pub async fn run(&self, commands: &str) -> Result<String> {
        let (environment, node) = (&self.stage.environment, self.stage.node.endpoint());
        let (home, programs) =
            (fleet::home(environment, self.group), environment.igra.parent().context("igra is in a folder")?);
        let variables = format!("IGRA_HOME={home:?} PATH={programs:?}:$PATH NODE={node} no_proxy='*'");
        runbook::run(self.stage, &format!("set -e; cd {:?}; export {variables}\n{commands}", self.folder), "")
            .await
    }

    /// Waits until an address has exactly so many coins. Returns their transactions.
    pub async fn has_coins(&self, address: &str, count: usize) -> Result<Vec<String>> {
        until(&format!("{count} coins at {address}"), 60, async || {
            let transactions =
                Vec::from_iter(self.stage.node.coins(address).await?.into_iter().map(|(id, _)| id));
            Ok(if transactions.len() == count { Ok(transactions) } else { Err(format!("{transactions:?}")) })
        })
        .await
    }
}
