//! Runs the commands around Vault that need no cluster.

use std::{fs, process::Command};

use igra_config::VaultSettings;
use igra_group::{Digest, Network};
use igra_keys::{Backup, MemberSecrets, Transit};
use igra_test_kit::vault::Vault;
use serde_json::Value;
use tempfile::TempDir;

const SETUP: &str = "keys vault-setup --group till -n pay --member alpha,beta --vault vault.yaml";
const RESTORE: &str = "keys restore alpha.yaml -n pay --print";

#[test]
fn the_keys_of_a_wrapped_member_are_restored_unwrapped_only_on_request() {
    let laptop = Laptop::new();

    let refusal = laptop.igra(RESTORE).unwrap_err();
    let secret = laptop.igra(&format!("{RESTORE} --without-vault")).unwrap();

    assert!(refusal.contains("--vault FILE") && refusal.contains("--without-vault"), "{refusal}");
    assert!(secret.contains(&laptop.keys.signing().text()[..64]) && !secret.contains("igra.dev/vault"));
}

#[test]
fn a_key_file_that_is_passed_as_the_vault_file_is_not_quoted() {
    let laptop = Laptop::new();
    let key = laptop.keys.signing().text();
    laptop.write("vault.yaml", &key);

    let error = laptop.igra(SETUP).unwrap_err();

    assert!(error.contains("YAML mapping") && !error.contains(&key[..64]), "{error}");
}

#[test]
fn the_printed_setup_enters_the_namespace_before_it_writes() {
    let laptop = Laptop::new();
    laptop.write("ca.crt", &rcgen::generate_simple_self_signed(["vault".to_owned()]).unwrap().cert.pem());
    laptop.write("vault.yaml", "address: https://vault\ncaFile: ca.crt\nnamespace: admin/pay");

    let script = laptop.igra(SETUP).unwrap();

    let before_first_write = script.split("vault write").next().unwrap();
    assert!(before_first_write.ends_with("export VAULT_NAMESPACE=admin/pay\n"), "{script}");
}

#[tokio::test]
#[ignore = "needs Vault; cargo xtask test --only long-tests"]
async fn with_the_printed_setup_only_the_member_itself_unwraps_its_pinned_keys() {
    let (vault, laptop) = (Vault::start().unwrap(), Laptop::new());
    laptop.set_up(&vault);
    let setup: Value =
        serde_json::from_str(&laptop.igra(&format!("{SETUP} --output json")).unwrap()).unwrap();
    let alpha: VaultSettings = serde_json::from_value(setup["members"][0]["vault"].clone()).unwrap();

    let printed = laptop.igra(&format!("{RESTORE} --vault vault.yaml")).unwrap();

    let secret: Value = serde_yaml::from_str(&printed).unwrap();
    for (file, key) in [("signing.key", laptop.keys.signing()), ("transport.key", laptop.keys.transport())] {
        let unwrap = async |account: &str, role: &str| {
            let mut settings = alpha.clone();
            settings.role = format!("igra_pay_till_{role}");
            let token =
                vault.jwt(&format!("system:serviceaccount:pay:till-{account}"), &alpha.audience()).unwrap();
            Transit::new(&settings)
                .unwrap()
                .unwrap(&token, secret["stringData"][file].as_str().unwrap())
                .await
        };
        assert!(!printed.contains(&key.text()[..64]));
        assert_eq!(*unwrap("alpha", "alpha").await.unwrap(), key.text().trim_end().as_bytes());
        assert!(unwrap("beta", "alpha").await.is_err() && unwrap("beta", "beta").await.is_err());
    }
}

#[test]
#[ignore = "needs Vault; cargo xtask test --only long-tests"]
fn no_secret_is_printed_if_vault_does_not_wrap() {
    let (vault, laptop) = (Vault::start().unwrap(), Laptop::new());
    laptop.set_up(&vault);
    let error = || laptop.igra(&format!("{RESTORE} --vault vault.yaml")).unwrap_err();

    vault.seal().unwrap();
    assert!(error().contains("Vault is sealed"), "{}", error());

    fs::remove_file(laptop.home.path().join(".vault-token")).unwrap();
    assert!(error().contains("set VAULT_TOKEN"), "{}", error());
}

/// A home directory with the key backup of a pinned and wrapped member.
struct Laptop {
    home: TempDir,
    keys: MemberSecrets,
}

impl Laptop {
    fn new() -> Self {
        let (home, keys) =
            (TempDir::new().unwrap(), MemberSecrets::generate(Network::Simnet).pinned(Digest([7; 32])));
        let mut backup = Backup::new("till", "alpha", Network::Simnet, &keys, None).unwrap();
        backup.wrapped = true;
        backup.write_new(&home.path().join("alpha.yaml")).unwrap();
        Self { home, keys }
    }

    /// Runs the printed script as Vault's administrator, and logs in as the holder of alpha's keys.
    fn set_up(&self, vault: &Vault) {
        self.write(
            "vault.yaml",
            &format!("address: {}\ncaFile: {}", vault.address(), vault.ca_file().display()),
        );
        let script = self.igra(SETUP).unwrap()
            + "vault token create -policy=igra_pay_till_alpha_wrap -field=token > .vault-token";
        let mut shell = self.command("/bin/sh");
        shell.env("PATH", Vault::program().unwrap().parent().unwrap()).env("VAULT_CACERT", vault.ca_file());
        shell.envs([("VAULT_ADDR", vault.address()), ("VAULT_TOKEN", vault.root_token())]);
        let done = shell.args(["-c", &script]).output().unwrap();
        assert!(done.status.success(), "{}", String::from_utf8_lossy(&done.stderr));
    }

    fn igra(&self, arguments: &str) -> Result<String, String> {
        let done = self.command(env!("CARGO_BIN_EXE_igra")).args(arguments.split(' ')).output().unwrap();
        let [output, error] = [done.stdout, done.stderr].map(|bytes| String::from_utf8(bytes).unwrap());
        assert!(done.status.success() || output.is_empty(), "{output}");
        if done.status.success() { Ok(output) } else { Err(error) }
    }

    fn command(&self, program: &str) -> Command {
        let mut command = Command::new(program);
        command.env_clear().env("HOME", self.home.path()).current_dir(&self.home);
        command
    }

    fn write(&self, file: &str, text: &str) {
        fs::write(self.home.path().join(file), text).unwrap();
    }
}
