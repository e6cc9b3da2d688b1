//! Collects the signatures of a list whose source needs several. Their file has no payments, so each approver signs what
//! their own copy of the list says.

use std::{collections::BTreeMap, fs, path::Path};

use anyhow::{Context, Result};
use igra_config::text::plural;
use igra_events::ApprovalJson;

use super::lines::ListPayment;
use crate::{payments::payer::Payer, terminal::Progress};

/// By the id of the request.
type Signatures = BTreeMap<String, Vec<ApprovalJson>>;

/// Gives each unpaid line this person's signature, and those in the file that fit it. Returns the numbers of the new lines
/// that have too few.
pub fn add(file: &Path, payments: &mut [ListPayment], payer: &Payer) -> Result<Vec<usize>> {
    let mut saved = match file.exists() {
        true => read(file).with_context(|| format!("could not read {}", file.display()))?,
        false => Signatures::new(),
    };
    let (mut lacking, mut changed) = (Vec::new(), Vec::new());
    for payment in payments.iter_mut().filter(|it| !it.has_paid_id()) {
        let kept = saved.entry(payment.request.id.clone()).or_default();
        payment.signatures.clone_from(kept);
        let mut signed = payment.signed(&payer.source, payer.wallet)?;
        let unfit = payer.source.name_signatures(&payer.rules, payer.wallet, &mut signed)?;
        payer.source.add_signature(payer.wallet, &mut signed)?;
        payment.signatures = signed.approvals;
        // A signature that does not fit may fit the corrected copy.
        kept.retain(|old| payment.signatures.iter().all(|new| new.signature != old.signature));
        kept.extend(payment.signatures.iter().cloned());
        if payment.state.is_none() && !payment.is_signed(payer) {
            lacking.push(payment.line);
            changed.extend((!unfit.is_empty()).then_some(payment.line));
        }
    }
    crate::file::replace(file, &serde_json::to_vec(&saved)?)?;
    if let Some(first) = changed.first() {
        Progress::new().warn(format!(
            "{} signed with other content before, starting with line {first}. Compare your copies: the version that first has \
             enough signatures is paid",
            plural(changed.len(), "line was", "lines were")
        ));
    }
    Ok(lacking)
}

fn read(file: &Path) -> Result<Signatures> {
    Ok(serde_json::from_str(&igra_config::text::decode(&fs::read(file)?))?)
}
