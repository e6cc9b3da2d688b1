//! Summarises a checked signing file, which has one destination, for the people who sign it and for scripts.

use std::path::Path;

use igra_config::text::{plural, visible};
use igra_group::Sompi;
use igra_scripts::signing::{Plan, SigningFile, Spend};
use serde_json::{Value, json};

use crate::terminal::{Output, Progress};

/// Names the UTXOs that a new file does not spend.
pub fn warn_of_the_rest(plan: &Plan) {
    let progress = Progress::new();
    if !plan.too_small.is_empty() {
        progress.warn(format!(
            "left out {}: too little for the fee and an output. Try again with more UTXOs or a lower fee rate",
            utxos(plan.too_small.iter().map(|input| input.amount))
        ));
    }
    if !plan.immature.is_empty() {
        progress.warn(format!(
            "left out {}: not old enough yet. Prepare another file later",
            utxos(plan.immature.iter().map(|utxo| utxo.amount))
        ));
    }
    if plan.postponed > 0 {
        progress.warn(format!(
            "left out {}, because the file is full. Prepare another file after this one is sent",
            plural(plan.postponed, "UTXO", "UTXOs")
        ));
    }
}

pub fn report_no_file(reason: &str, output: Output) {
    match output {
        Output::Json => println!("{}", json!({"file": null, "transactions": []})),
        Output::Text => println!("{reason}, so no file was written."),
    }
}

/// Prints on standard error. `recipient` says whose address the destination is.
pub fn show_totals(file: &SigningFile, recipient: &str) {
    let spends = file.spends();
    eprintln!("Spends:       {}", sum(spends.iter().map(Spend::total)));
    eprintln!("Fees:         {}", sum(spends.iter().map(Spend::fee)));
    if let Some(remainder) = file.remainder() {
        eprintln!("Returns:      {remainder}, to the address that it comes from");
    }
    eprintln!("Sends:        {}", sum(spends.iter().map(|spend| spend.amount)));
    eprintln!("To:           {} ({recipient})", destination(file, &spends[0]));
    eprintln!("Fingerprint:  {}", file.fingerprint());
}

/// The fields that the reports of all signing files have.
pub fn json(path: &Path, file: &SigningFile) -> Value {
    let spends = file.spends();
    json!({
        "file": path.display().to_string(),
        "fingerprint": file.fingerprint(),
        "to": destination(file, &spends[0]),
        "amountSompi": sum(spends.iter().map(|spend| spend.amount)).0.to_string(),
        "feeSompi": sum(spends.iter().map(Spend::fee)).0.to_string(),
        "signedBy": Vec::from_iter(file.signed_by().map(|key| key.to_string())),
        "lacks": file.lacks(),
    })
}

/// `role` is the word for a person who signs, and `command` has the subcommands `sign` and `send`.
pub fn next_step(path: &Path, lacks: usize, role: &str, command: &str) -> String {
    let path = visible(&path.display().to_string());
    match lacks {
        0 => format!("{path} has enough signatures. Next: {command} send"),
        1 => format!("{path} needs the signatures of 1 more {role}. Next: {command} sign"),
        lacks => format!("{path} needs the signatures of {lacks} more {role}s. Next: {command} sign"),
    }
}

pub fn destination(file: &SigningFile, spend: &Spend) -> String {
    spend.to.to_address(file.wallet().network()).expect("a signing file pays only addresses")
}

/// For example "12 KAS in 3 UTXOs".
pub fn utxos(amounts: impl Iterator<Item = Sompi>) -> String {
    let amounts = Vec::from_iter(amounts);
    format!("{} in {}", sum(amounts.iter().copied()), plural(amounts.len(), "UTXO", "UTXOs"))
}

pub fn sum(amounts: impl Iterator<Item = Sompi>) -> Sompi {
    amounts.fold(Sompi::ZERO, Sompi::saturating_add)
}
