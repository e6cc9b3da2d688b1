//! Installs Igra by `docs/quick-start.md`, and follows `docs/quick-start-cli.md`, as a stranger would: outside of the
//! clone, and with nothing but the packages.

use std::{
    env, fs,
    os::unix::fs::symlink,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, ensure};
use tokio::process::Command;

use crate::{
    environment::Environment,
    node::Node,
    process,
    progress::Progress,
    quick_start::{blocks, steps},
    recipient,
    s3::{BUCKET, S3},
};

/// A home folder with the packages, and a shell in it.
struct Stranger {
    home: PathBuf,
    kubeconfig: PathBuf,
}

/// `from_git` is a second `igra`, which cargo has installed.
pub async fn play(environment: Environment, packages: &Path, from_git: &Path) -> Result<()> {
    let progress = Progress::new();
    let node = Node::start(&environment).await?;
    let folder = tempfile::tempdir()?;
    let stranger = Stranger::new(&environment, folder.path(), packages)?;
    let _s3 = S3::start(&environment, &stranger.home).await?;
    let shop = recipient::new_address();
    fs::write(stranger.home.join("passphrase"), "correct horse battery staple\n")?;
    fs::write(stranger.home.join("payouts.csv"), format!("id,address,amount\nrent,{shop},2\n"))?;
    let read = |page: &str| fs::read_to_string(environment.chart.join("../../docs").join(page));
    let (installation, tutorial) = (read("quick-start.md")?, read("quick-start-cli.md")?);
    let registry = stranger.run("sed -n 's|.*--signer-image=\\(.*\\)/signer:.*|\\1|p' install.yaml").await?;
    let here = [
        ("REGISTRY", registry.trim().to_owned()),
        ("testnet-10", "simnet --storage 1Gi --passphrase-file passphrase".to_owned()),
        ("grpc://kaspad.kaspa:16210", node.endpoint()),
        ("BUCKET", BUCKET.to_owned()),
        ("ADDRESS", shop.clone()),
        ("payouts.csv", "payouts.csv --yes".to_owned()),
        ("igra resume", "igra resume --yes".to_owned()),
    ];

    for section in steps(&installation).take(1).chain(steps(&tutorial)) {
        let script = here.iter().fold(commands(section), |script, (word, ours)| script.replace(word, ours));
        let title = section.lines().next().unwrap_or_default();
        let told = progress.step(title, async { Ok((stranger.run(&script).await?, String::new())) }).await?;
        if let Some(address) = told.lines().find_map(|line| line.strip_prefix("The group's address: ")) {
            node.fund(address, "100").await?;
            node.mine(150).await?;
        }
    }

    let pay = async {
        stranger
            .run("kubectl wait signergroup treasury -n treasury --for=condition=Ready --timeout 2m")
            .await?;
        fs::copy(from_git, stranger.home.join(".local/bin/igra"))?;
        stranger.run(&format!("igra pay {shop} 3 --id from-git")).await?;
        let mut coins = Vec::from_iter(node.coins(&shop).await?.into_iter().map(|(_, sompi)| sompi));
        coins.sort_unstable();
        ensure!(coins == [150_000_000, 200_000_000, 300_000_000], "the shop has {coins:?}");
        Ok(((), "the chain shows each of the three payments once".to_owned()))
    };
    progress.step("igra from a git URL pays too", pay).await
}

/// The commands of a section, except those that need a registry or the real Kaspa network.
fn commands(section: &str) -> String {
    let lines = blocks(section, "sh")
        .flat_map(str::lines)
        .filter(|line| !line.contains("skopeo") && !line.contains("kaspad.yaml"));
    Vec::from_iter(lines).join("\n")
}

impl Stranger {
    fn new(environment: &Environment, home: &Path, packages: &Path) -> Result<Self> {
        let programs = home.join(".local/bin");
        fs::create_dir_all(&programs)?;
        symlink(&environment.kubectl, programs.join("kubectl"))?;
        symlink(&environment.helm, programs.join("helm"))?;
        for file in fs::read_dir(packages)? {
            let file = file?;
            symlink(file.path(), home.join(file.file_name()))?;
        }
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
