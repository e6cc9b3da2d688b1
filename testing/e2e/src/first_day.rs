//! Follows `docs/quick-start.md` as a stranger would: outside of the clone, and with nothing but the packages and a
//! registry that has them.

use std::{
    env, fs,
    os::unix::fs::symlink,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, ensure};
use tokio::process::Command;

use crate::{
    environment::Environment,
    process,
    progress::Progress,
    quick_start::{blocks, has_paid, steps},
};

/// A home folder with the packages, and a shell in it.
struct Stranger {
    home: PathBuf,
    kubeconfig: PathBuf,
}

/// `from_git` is a second `igra`, which cargo has installed.
pub async fn play(environment: Environment, packages: &Path, from_git: &Path) -> Result<()> {
    let (progress, folder) = (Progress::new(), tempfile::tempdir()?);
    let stranger = Stranger::new(&environment, folder.path(), packages)?;
    let page = fs::read_to_string(environment.chart.join("../../docs/quick-start.md"))?;
    fs::write(stranger.home.join("passphrase"), "correct horse battery staple\n")?;
    fs::write(stranger.home.join("payouts.csv"), String::from_iter(blocks(&page, "csv")))?;
    let registry = environment.registry()?;
    let here = [
        // The packages have been built and pushed.
        ("cargo xtask package", ":"),
        ("REGISTRY", registry.as_str()),
        ("helm install", "helm install --plain-http"),
        ("igra init", "igra init --passphrase-file passphrase"),
        ("$EDITOR", "sed -i 's/\"100\"/\"200\"/'"),
        ("payouts.csv", "payouts.csv --yes"),
        ("igra resume", "igra resume --yes"),
    ];

    stranger.run("tar --list --file dist/igra-manual-*.tar.gz --wildcards '*/docs/runbook.md'").await?;
    for section in steps(&page) {
        let script = String::from_iter(blocks(section, "sh"));
        let script = here.iter().fold(script, |script, (word, ours)| script.replace(word, ours));
        let title = section.lines().next().unwrap_or_default();
        progress.step(title, async { Ok((stranger.run(&script).await?, String::new())) }).await?;
    }

    let pay = async {
        stranger
            .run("kubectl wait signergroup treasury -n treasury --for=condition=Ready --timeout 2m")
            .await?;
        fs::copy(from_git, stranger.home.join(".local/bin/igra"))?;
        let items = stranger.run("igra pay shop 3 --id from-git; igra check || true").await?;
        ensure!(items.lines().any(|line| line.split_whitespace().take(2).eq(["met", "image"])), "{items}");
        has_paid(async || stranger.run("igra status --output json").await, 650_000_000).await?;
        Ok(((), "each of the three payments was made once, by signers whose image has a digest".to_owned()))
    };
    progress.step("igra from a git URL pays too", pay).await
}

impl Stranger {
    fn new(environment: &Environment, home: &Path, packages: &Path) -> Result<Self> {
        let programs = home.join(".local/bin");
        fs::create_dir_all(&programs)?;
        symlink(&environment.kubectl, programs.join("kubectl"))?;
        symlink(&environment.helm, programs.join("helm"))?;
        symlink(packages, home.join("dist"))?;
        Ok(Self { home: home.to_owned(), kubeconfig: environment.kubeconfig.clone() })
    }

    async fn run(&self, script: &str) -> Result<String> {
        let path = env::join_paths([self.home.join(".local/bin"), "/usr/bin".into(), "/bin".into()]);
        let mut shell = Command::new("bash");
        shell.args(["-eo", "pipefail", "-c", script]).current_dir(&self.home).env_clear();
        shell.env("PATH", path.context("the folder cannot be on a path")?).env("HOME", &self.home);
        process::output(shell.env("USER", "anna").env("KUBECONFIG", &self.kubeconfig)).await
    }
}
