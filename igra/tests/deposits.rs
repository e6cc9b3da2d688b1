//! Tests the commands of `igra deposits` that need neither a cluster nor a Kaspa node.

use std::{fs, net::TcpListener, os::unix::fs::symlink, process::Command};

use igra_config::GroupConfig;
use igra_group::{Network, SignatureScheme, Sompi};
use igra_keys::{Backup, MemberSecrets, PublicWallet, test_keys};
use igra_scripts::signing::{SigningFile, Spend};
use igra_tx::Script;
use serde_json::{Value, json};
use tempfile::TempDir;

const ADDRESSES: &str = include_str!("../../releases/formats/0.2/deposit-addresses-1.json");
/// Alpha has signed it.
const RESCUE: &str = include_str!("../../releases/formats/0.2/signing-file-1.json");
const SIGN: &str = "rescue sign rescue.json --yes --output json";

#[test]
fn addresses_are_the_frozen_ones_in_every_format() {
    let folder = with_config(|_| ());
    let frozen = &serde_json::from_str::<Value>(ADDRESSES).unwrap()["wallets"][0];
    let [first, second, last] =
        [0, 1, 6].map(|at: usize| frozen["accounts"][at]["address"].as_str().unwrap());
    let print =
        |arguments: &str| igra(&folder, &format!("address --config config.yaml {arguments}")).unwrap().0;

    assert_eq!(print("4294967295"), format!("{last}\n"));
    assert_eq!(print("0-1 --output csv"), format!("account,address\n0,{first}\n1,{second}\n"));
    assert_eq!(
        serde_json::from_str::<Value>(&print("1 0 --output json")).unwrap(),
        json!([{"account": 1, "address": second}, {"account": 0, "address": first}])
    );
}

#[test]
fn bad_accounts_and_an_unexpected_group_get_no_address() {
    let folder = with_config(|_| ());
    let refusal =
        |arguments: &str| igra(&folder, &format!("address --config config.yaml {arguments}")).unwrap_err();

    for accounts in ["4294967296", "9-1", "1-", "1.5", "anna"] {
        assert!(refusal(accounts).contains("expected an account from 0 to 4294967295"), "{accounts}");
    }
    assert!(refusal(&format!("1 --expect-address {}", elsewhere())).contains("not the expected one"));
}

#[test]
fn a_group_that_could_not_spend_its_deposits_gets_no_address() {
    let ecdsa = with_config(|group| {
        group.signature_scheme = SignatureScheme::Ecdsa;
        group.members.iter_mut().for_each(|member| member.public_key.insert_str(0, "02"));
    });
    let high_dust = with_config(|group| group.dust_sompi = Sompi(19_000_001));

    assert!(igra(&ecdsa, "address 1 --config config.yaml").unwrap_err().contains("cannot sign"));
    assert!(igra(&high_dust, "address 1 --config config.yaml").unwrap_err().contains("dustSompi"));
}

#[test]
fn a_forwarder_does_not_start_with_the_urls_of_too_few_members() {
    let (folder, listener) = (with_config(|_| ()), TcpListener::bind("127.0.0.1:0").unwrap());
    // A forwarder that accepts its URLs fails at the next step, because its port for metrics is taken.
    let taken = listener.local_addr().unwrap();
    let forward =
        format!("forward --accounts 1 --config config.yaml --node grpc://{taken} --metrics {taken}");
    let refusal = |names: &[&str]| {
        let urls = Vec::from_iter(names.iter().map(|name| format!("--url {name}=http://{taken}")));
        igra(&folder, &format!("{forward} {}", urls.join(" "))).unwrap_err()
    };

    for error in [refusal(&["alpha"]), refusal(&["alpha", "alpha"])] {
        assert!(error.contains("2 members must record which account has paid"), "{error}");
    }
    assert!(refusal(&["alpha", "beta"]).contains("could not listen"));
}

#[test]
fn a_member_sees_the_totals_and_signs_once_with_either_form_of_its_key() {
    let folder = with_rescue(RESCUE);
    write(&folder, "passphrase", "a long enough passphrase\n");
    backup(2, Some("a long enough passphrase")).write_new(&folder.path().join("beta.yaml")).unwrap();

    let (report, shown) =
        igra(&folder, &format!("{SIGN} --key-backup beta.yaml --passphrase-file passphrase")).unwrap();
    let signed = read(&folder);
    igra(&folder, &format!("{SIGN} --key beta.key")).unwrap();

    assert_eq!(read(&folder), signed);
    let report: Value = serde_json::from_str(&report).unwrap();
    assert_eq!((&report["lacks"], &report["feeSompi"]), (&json!(0), &json!("1855100")));
    for words in [
        "account 7: 0.15 KAS in 2 UTXOs, fee 0.007317 KAS\n",
        "accounts 12, 13: 0.046 KAS in 2 UTXOs, fee 0.007317 KAS (the feed credits no account)\n",
        "Spends:       25.196 KAS\nFees:         0.018551 KAS\nSends:        25.177449 KAS\n",
        "(the group)\n",
    ] {
        assert!(shown.contains(words), "{shown}");
    }
}

#[test]
fn a_doctored_or_damaged_file_is_not_signed() {
    let cases = [
        (doctored(|spends| spends[0].amount = Sompi(100_000_000)), "the limit is 1000"),
        (doctored(pay_elsewhere), "Pass another destination with --to"),
        (
            doctored(|spends| {
                spends[0].inputs[0].redeem_script = test_keys::group().wallet().redeem_script()
            }),
            "the group's deposit addresses",
        ),
        (doctored(|spends| spends[1].inputs[0].amount = Sompi(20_000_000)), "could hide a large fee"),
        (RESCUE.replace("2500000000", "2600000000"), "changed or damaged"),
        (RESCUE[..1_000].to_owned(), "not a signing file"),
    ];
    for (text, words) in cases {
        let folder = with_rescue(&text);

        let error = igra(&folder, &format!("{SIGN} --key beta.key")).unwrap_err();

        assert!(error.contains(words), "{error}");
        assert_eq!(read(&folder), text);
    }
}

#[test]
fn another_destination_is_signed_only_if_the_member_names_it() {
    let folder = with_rescue(&doctored(pay_elsewhere));

    let (_, shown) = igra(&folder, &format!("{SIGN} --key beta.key --to {}", elsewhere())).unwrap();

    assert!(shown.contains(&format!("{} (NOT the group)", elsewhere())), "{shown}");
}

#[test]
fn nothing_is_signed_with_a_foreign_key_or_without_confirmation() {
    let folder = with_rescue(RESCUE);
    write(&folder, "stranger.key", &"09".repeat(32));
    write(&folder, "mainnet.key", &format!("{}\nnetwork mainnet\n", "02".repeat(32)));
    let mut other = backup(2, None);
    other.wallet = Some(PublicWallet { address: elsewhere(), threshold: 2, members: Vec::new() });
    other.write_new(&folder.path().join("other.yaml")).unwrap();
    let refusal =
        |arguments: &str| igra(&folder, &format!("rescue sign rescue.json {arguments}")).unwrap_err();

    assert!(refusal("--yes --key stranger.key").contains("not one of its members' keys"));
    assert!(refusal("--yes --key mainnet.key").contains("is for mainnet"));
    assert!(refusal("--yes --key-backup other.yaml").contains("a key backup of another group"));
    assert!(refusal("--key beta.key").contains("add --yes"));
    assert_eq!(read(&folder), RESCUE);
}

#[test]
fn signing_writes_through_no_symbolic_link_on_the_drive() {
    let folder = with_rescue(RESCUE);
    let path = |file: &str| folder.path().join(file);
    fs::rename(path("rescue.json"), path("original.json")).unwrap();
    symlink("original.json", path("rescue.json")).unwrap();

    igra(&folder, &format!("{SIGN} --key beta.key")).unwrap();

    assert_eq!(fs::read_to_string(path("beta.key")).unwrap(), "02".repeat(32));
    assert_eq!(fs::read_to_string(path("original.json")).unwrap(), RESCUE);
    assert_eq!(SigningFile::parse(read(&folder).as_bytes()).unwrap().lacks(), 0);
    assert!(!path("rescue.json").is_symlink());
    assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 3);
}

/// Standard output and standard error, or only the second if the command fails.
fn igra(folder: &TempDir, arguments: &str) -> Result<(String, String), String> {
    let mut command = Command::new(env!("CARGO_BIN_EXE_igra"));
    let done =
        command.arg("deposits").args(arguments.split(' ')).current_dir(folder.path()).output().unwrap();
    let (printed, shown) = (String::from_utf8(done.stdout).unwrap(), String::from_utf8(done.stderr).unwrap());
    if done.status.success() { Ok((printed, shown)) } else { Err(shown) }
}

/// A folder with the `config.yaml` of the first frozen wallet, after a change.
fn with_config(change: fn(&mut GroupConfig)) -> TempDir {
    let mut builder = GroupConfig::builder(Network::Simnet, 2);
    for (port, member) in (31_120..).zip(test_keys::group().members()) {
        let address = format!("127.0.0.1:{port}").parse().unwrap();
        builder = builder.member(member.name.clone(), member.key.to_string(), member.transport, [address]);
    }
    let (mut group, folder) = (builder.build().unwrap(), tempfile::tempdir().unwrap());
    change(&mut group);
    write(&folder, "config.yaml", &group.config("alpha", "data", "keys", "grpc://127.0.0.1:16510").to_yaml());
    folder
}

fn with_rescue(text: &str) -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    write(&folder, "rescue.json", text);
    write(&folder, "beta.key", &"02".repeat(32));
    folder
}

/// The frozen rescue after a change, with a matching fingerprint.
fn doctored(change: fn(&mut [Spend])) -> String {
    let file = SigningFile::parse(RESCUE.as_bytes()).unwrap();
    let mut spends = file.spends().to_vec();
    change(&mut spends);
    SigningFile::new(file.wallet().clone(), spends).unwrap().to_json()
}

fn pay_elsewhere(spends: &mut [Spend]) {
    for spend in spends {
        spend.to = Script::of_address(Network::Simnet, &elsewhere()).unwrap();
    }
}

fn elsewhere() -> String {
    test_keys::address(Network::Simnet, 9)
}

fn backup(secret: u8, passphrase: Option<&str>) -> Backup {
    let secrets = MemberSecrets::new(test_keys::secret(secret), test_keys::secret(secret));
    Backup::new("treasury", "beta", Network::Simnet, &secrets, passphrase).unwrap()
}

fn write(folder: &TempDir, file: &str, text: &str) {
    fs::write(folder.path().join(file), text).unwrap();
}

fn read(folder: &TempDir) -> String {
    fs::read_to_string(folder.path().join("rescue.json")).unwrap()
}
