//! Checks after a fault that `igra status` tells the truth, and that its advice works.

use anyhow::{Context, Result, ensure};
use igra_status::Finding;
use serde_json::{Value, json};

use crate::{
    host::{HostProcess, Signal},
    runbook,
    shell::Shell,
    stage::{GROUP, OPERATOR_NAMESPACE, Stage},
    wait::until,
};

const SCREEN_ROWS: usize = 30;
const SCREEN_COLUMNS: usize = 120;
/// The command allows itself ten seconds. This only ends one that hangs.
const HANGS_AFTER: &str = "20s";

/// One output of `igra status`.
pub struct Status(String);

impl Status {
    pub async fn of(shell: &Shell<'_>, group: &str) -> Result<Self> {
        let text = shell.run(&format!("timeout {HANGS_AFTER} igra status {group}")).await?;
        let rows: usize = text.lines().map(|line| line.len().div_ceil(SCREEN_COLUMNS).max(1)).sum();
        let payments = text.lines().filter(|line| line.starts_with("- ")).count();
        ensure!(payments > 0 || rows <= SCREEN_ROWS, "the status needs {rows} rows:\n{text}");
        ensure!(text.matches("Next, ").count() <= 1, "the status has several next steps:\n{text}");
        Ok(Self(text))
    }

    /// Waits until the status contains these words.
    pub async fn with(shell: &Shell<'_>, group: &str, words: &str) -> Result<Self> {
        until(&format!("igra status to say {words:?}"), 180, async || {
            let status = Self::of(shell, group).await?;
            Ok(if status.0.contains(words) { Ok(status) } else { Err(status.0) })
        })
        .await
    }

    /// Waits until the status of the shell's group has a cause with this code.
    pub async fn with_code(shell: &Shell<'_>, code: &str) -> Result<Self> {
        until(&format!("igra status to find {code}"), 180, async || {
            let status: Value =
                shell.run(&format!("igra status {} --output json", shell.group)).await?.parse()?;
            let is_found =
                status["causes"].as_array().into_iter().flatten().any(|cause| cause["code"] == code);
            Ok(if is_found { Ok(()) } else { Err(status["causes"].to_string()) })
        })
        .await?;
        Self::of(shell, shell.group).await
    }

    pub fn count(&self, words: &str) -> usize {
        self.0.matches(words).count()
    }

    /// The command of the next step.
    pub fn advice(&self) -> Option<&str> {
        Some(self.0.split_once("\nNext, ")?.1.lines().nth(1)?.trim())
    }

    /// Runs a command on a terminal, for a person who answers each question with yes.
    pub async fn follow(shell: &Shell<'_>, command: &str) -> Result<String> {
        std::fs::write(shell.folder.join("advice.sh"), command)?;
        shell
            .run("yes | head -n 9 | timeout 10m script -qec 'sh advice.sh' advice.log >&2; cat advice.log")
            .await
    }

    pub fn says(self, words: &[&str]) -> Result<Self> {
        ensure!(words.iter().all(|it| self.0.contains(it)), "the status lacks one of {words:?}:\n{}", self.0);
        Ok(self)
    }

    /// If the status says that the group can pay, a payment to `payee` must settle. The advised command must succeed as
    /// it is printed, for a person who answers each question with yes.
    pub async fn holds(self, shell: &Shell<'_>, payee: &str) -> Result<()> {
        let Self(text) = &self;
        let group = text.split(':').next().unwrap_or_default();
        let state = text.lines().find_map(|line| line.strip_prefix("state ")).context("no state")?.trim();
        if state.starts_with("ready") || state.starts_with("can pay") {
            let probe =
                format!("igra pay {payee} 1.01 --group {group} --id probe-$(date +%s%N) --timeout 2m");
            shell.run(&probe).await.with_context(|| format!("the group did not pay after:\n{text}"))?;
        }
        let advised = self.advice();
        ensure!(advised.is_some() || state.starts_with("ready"), "the status has no next step:\n{text}");
        if let Some(command) = advised {
            Self::follow(shell, command)
                .await
                .with_context(|| format!("the advice failed after:\n{text}"))?;
        }
        Ok(())
    }
}

impl std::fmt::Display for Status {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.0.fmt(f)
    }
}

/// For a scenario that has just injected a fault into the stage's group.
pub async fn holds(stage: &Stage, words: &[&str]) -> Result<()> {
    let shell = &Shell::new(stage, GROUP)?;
    Status::of(shell, GROUP).await?.says(words)?.holds(shell, &stage.recipient).await
}

/// For a fault that the status needs some time to show, and for any group.
pub async fn holds_once_it_says(shell: &Shell<'_>, payee: &str, words: &str) -> Result<()> {
    Status::with(shell, shell.group, words).await?.holds(shell, payee).await
}

/// The stage's group must be ready again after a scenario, and that must be true.
pub async fn is_ready_and_pays(stage: &Stage) -> Result<()> {
    holds_once_it_says(&Shell::new(stage, GROUP)?, &stage.recipient, "state    ready").await
}

pub async fn tells_the_truth(stage: &Stage) -> Result<String> {
    let shell = &Shell::new(stage, GROUP)?;
    holds_once_it_says(shell, &stage.recipient, "state    ready\n").await?;
    let versions =
        shell.run("file=$KUBECONFIG; KUBECONFIG=none igra show version treasury --kubeconfig $file").await?;
    ensure!(versions.matches(env!("CARGO_PKG_VERSION")).count() == 5, "{versions}");

    shell.run("igra halt treasury --reason drill").await?;
    holds(stage, &["cannot pay: 0 of 3", "alpha, beta, gamma: alarm", "igra resume"]).await?;
    holds_once_it_says(shell, &stage.recipient, "state    ready\n").await?;

    let kubelet = HostProcess::kubelet(&stage.environment)?;
    kubelet.signal(Signal::STOP)?;
    let hanging = holds(stage, &["state    unknown", "did not respond in time"]).await;
    kubelet.signal(Signal::CONT)?;
    hanging?;

    let operator = format!("deployment igra-operator -n {OPERATOR_NAMESPACE}");
    let replicas = shell.run(&format!("kubectl get {operator} -o jsonpath={{.spec.replicas}}")).await?;
    let abandoned = without_operator(shell, &operator).await;
    shell.run(&format!("kubectl scale {operator} --replicas {replicas}")).await?;
    Status::with(shell, GROUP, "state    ready\n").await?;
    stage.fleet.condition("Ready", "True", 120).await?;
    abandoned?;
    Ok("after a halt, with a paused kubelet, and without the operator".to_owned())
}

async fn without_operator(shell: &Shell<'_>, operator: &str) -> Result<()> {
    let stage = shell.stage;
    shell.run(&format!("kubectl scale {operator} --replicas 0")).await?;
    Status::with_code(shell, "operator_gone").await?.holds(shell, &stage.recipient).await?;
    shell.refused("igra check treasury", "unknown   health").await?;
    for (member, words) in [
        ("gamma", ["can pay, with 2 of 3", &format!("! gamma: {}", Finding::NoPod)]),
        ("beta", ["state    cannot pay", &format!("! beta, gamma: {}", Finding::NoPod)]),
    ] {
        shell
            .run(&format!(
                "kubectl scale statefulset treasury-{member} -n treasury --replicas 0
                 kubectl wait pod treasury-{member}-0 -n treasury --for=delete --timeout 1m"
            ))
            .await?;
        holds(stage, &words).await?;
    }
    Status::of(shell, GROUP).await?.says(&["kubectl describe deployments"])?;
    // A member without peers cannot sign either.
    holds_once_it_says(shell, &stage.recipient, "cannot pay: 0 of 3").await
}

/// Repairs a suspended member and a deleted PVC with nothing but the advised commands.
pub async fn advice_repairs_the_group(stage: &Stage) -> Result<String> {
    let (shell, payee) = (&Shell::new(stage, GROUP)?, &stage.recipient);
    let suspend = json!([{"op": "add", "path": "/spec/members/1/local/suspend", "value": true}]);
    shell
        .run(&format!(
            "kubectl patch signergroup treasury -n treasury --type json --patch '{suspend}'
             kubectl wait pod treasury-beta-0 -n treasury --for=delete --timeout 1m"
        ))
        .await?;
    holds_once_it_says(shell, payee, "/spec/members/1/local/suspend").await?;
    holds_once_it_says(shell, payee, "state    ready\n").await?;

    runbook::delete_pvc(shell, "gamma").await?;
    let rescue = async {
        holds_once_it_says(shell, payee, "igra database rescue").await?;
        Status::with(shell, GROUP, "state    ready\n").await?;
        Ok("a suspended member was started, and a database was moved off a deleted PVC".to_owned())
    };
    stage.with_more_blocks(rescue).await
}
