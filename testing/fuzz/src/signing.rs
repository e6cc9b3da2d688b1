//! The fuzz check for signing files.

use std::sync::LazyLock;

use igra_group::Sompi;
use igra_scripts::{
    deposit::rescue,
    reserve::Reserve,
    signing::{FileError, SigningFile, Spend},
};
use igra_tx::{Outpoint, Script};
use serde_json::Value;

use super::bounds::Target;

pub const TARGETS: [Target; 1] = [("signing_file", signing_file)];

/// Everything that the signatures of a transaction cover: its UTXOs, their timelock, and its outputs.
type Terms = (Vec<(Outpoint, Sompi, Script)>, Option<u64>, Script, Sompi, Option<Sompi>);

static SIGNED: LazyLock<Vec<Terms>> = LazyLock::new(|| {
    let files: [&[u8]; 4] = [
        include_bytes!("../corpus/signing_file/rescue"),
        include_bytes!("../corpus/signing_file/take"),
        include_bytes!("../corpus/signing_file/part"),
        include_bytes!("../corpus/signing_file/recovery"),
    ];
    let files = files.map(|bytes| SigningFile::parse(bytes).expect("the corpus has signing files"));
    files.iter().flat_map(SigningFile::spends).map(terms).collect()
});

static RESERVE: LazyLock<Reserve> = LazyLock::new(|| {
    Reserve::parse(include_bytes!("../corpus/reserve_descriptor/two_of_three"))
        .expect("the corpus has a descriptor")
});

/// A signing file. Only the transactions of the files in the corpus have been signed.
pub fn signing_file(bytes: &[u8]) {
    let Some(file) = parse_with_any_fingerprint(bytes) else { return };
    assert_eq!(
        SigningFile::parse(file.to_json().as_bytes()).as_ref(),
        Ok(&file),
        "the next member reads the same file"
    );
    assert_eq!(file.transactions().is_ok(), file.lacks() == 0);
    if let Ok(attributions) = rescue::check(&file) {
        assert_eq!(attributions.len(), file.spends().len());
    }
    if RESERVE.check(&file).is_ok() {
        let mut inputs = file.spends().iter().flat_map(|spend| &spend.inputs);
        assert!(inputs.all(|input| [RESERVE.script(), RESERVE.cold_script()].contains(&&input.script())));
        assert!(file.spends().iter().all(|spend| spend.to == file.spends()[0].to));
    }
    if file.signed_by().next().is_some() {
        assert!(file.spends().iter().all(|spend| SIGNED.contains(&terms(spend))));
    }
}

/// Anybody who doctors a file can compute its new fingerprint.
fn parse_with_any_fingerprint(bytes: &[u8]) -> Option<SigningFile> {
    match SigningFile::parse(bytes) {
        Err(FileError::Damaged { actual }) => {
            let mut json: Value = serde_json::from_slice(bytes).ok()?;
            *json.get_mut("fingerprint")? = actual.to_string().into();
            SigningFile::parse(json.to_string().as_bytes()).ok()
        }
        parsed => parsed.ok(),
    }
}

fn terms(spend: &Spend) -> Terms {
    let inputs = spend.inputs.iter().map(|input| (input.outpoint, input.amount, input.script()));
    (
        inputs.collect(),
        spend.timelock.map(|timelock| timelock.after_daa),
        spend.to.clone(),
        spend.amount,
        spend.remainder,
    )
}
