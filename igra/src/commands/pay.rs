//! `igra pay`: pays one address, or a list of payments.

mod replace;
mod surplus;

use std::{path::PathBuf, time::Duration};

use anyhow::{Context, Result, anyhow, bail, ensure};
use clap::Args;
use igra_api::{ErrorCode, EventAnswer};
use igra_core::SessionState;
use igra_events::{Request, RequestJson};
use igra_group::Sompi;
use igra_lists as list;
use igra_tx::EventKey;
use serde_json::json;

use crate::{
    connect::is_refusal,
    payments::{
        Likeness, Payer, PayerFlags, SAME_ID,
        consent::Consent,
        fees,
        follow::{self, Voided, send},
        is_done, known_ids, lists, manifest,
        originals::check_originals,
        replacements::{ReplacementSearch, id_after},
        request::Source,
        stops::{describe, stops_of},
        views::agreed_end,
    },
    terminal::{Output, Progress},
};

pub const EXAMPLES: &str = "Examples:
  igra pay kaspa:qq… 12.5
  igra pay landlord 12.5 --id invoice-42 --memo \"rent for May\"
  igra pay kaspa:qq… 12.5 --id invoice-43 --manifest > invoice-43.yaml
  igra pay landlord 13 --replaces invoice-42
  igra pay --file payouts.csv --check
  igra pay --file payouts.csv
  igra pay --file salaries.xlsx --name 2027-02 --where Approved=yes
  igra pay --file payouts.csv --url http://alpha:8080 --url http://beta:8080 --policy policy.yaml --access anna
  igra pay --file payouts.csv --connection shop.json
  igra pay kaspa:qq… 12.5 --id order-7 --key shop.pem
  igra pay RESERVE_ADDRESS 5000 --source reserve --id surplus-may --key refill.key

The id identifies a payment, so the same command pays only once, however often you run it. Without --id, the id is
derived from the address, amount and memo, and a second identical payment fails.

--replaces cancels a request, waits until its void is final (an hour on mainnet), and only then sends the new request.
The new id is derived from the old id, so a request is replaced only once. If the old request is paid after all, the
command fails. You can replace a request that you have signed. For any other request, you need admin tokens, or an
administrator must cancel the request first.

A request that was vetoed, or cancelled by someone else, is replaced only if you confirm the reason: on a terminal by your
answer, and otherwise with --confirm-reason. An id that no member has stored or rejected needs --allow-unknown. Both
rules also apply to a list's line or an --id that ends in -replaced, and --yes confirms neither. Such an id is refused
while the group has its original in another state than void.

A list has a header and one payment per line:
  id,address,amount,memo
  may-anna,kaspa:qq…,12.5,salary
The whole list is checked before anything is paid. After an interruption or an edit, run the command again.";

#[derive(Args, Debug)]
pub struct Pay {
    /// The address to pay, or its name in the policy
    #[arg(required_unless_present = "file", requires = "amount", conflicts_with_all = ["Format", "check", "yes", "correct", "allow_doubles", "allow_waiting"])]
    address: Option<String>,
    /// The amount, in KAS
    #[arg(value_name = "KAS")]
    amount: Option<String>,
    /// Pay this list instead: a CSV or .xlsx file with the columns id, address, amount and memo
    #[arg(long, value_name = "FILE", conflicts_with_all = ["address", "amount", "id", "memo"])]
    file: Option<PathBuf>,
    /// A unique id for the payment. A second payment of the same amount to the same address needs a different id
    #[arg(long, value_name = "ID")]
    id: Option<String>,
    /// Cancel the request with this id, and pay once it is void. The new request gets the id ID-replaced
    #[arg(long, value_name = "ID", conflicts_with_all = ["file", "manifest", "id"])]
    replaces: Option<String>,
    #[command(flatten)]
    consent: Consent,
    /// What the payment is for
    #[arg(long, value_name = "TEXT", default_value = "")]
    memo: String,
    /// Print a signed PaymentRequest for kubectl or Git, and send nothing
    #[arg(long, conflicts_with_all = ["file", "direct"])]
    manifest: bool,
    /// With --manifest: how long the PaymentRequest stays valid, counted from now
    #[arg(long, value_name = "TIME", default_value = "7d", requires = "manifest", conflicts_with = "file")]
    valid_for: humantime::Duration,
    /// How long to wait until the payment is settled; 0s does not wait [default: 10m, and 2h for a void]
    #[arg(long, value_name = "TIME")]
    timeout: Option<humantime::Duration>,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
    #[command(flatten)]
    from: PayerFlags,
    #[command(flatten)]
    list: lists::Options,
}

impl Pay {
    pub async fn run(mut self) -> Result<()> {
        let mut payer = match self.file {
            Some(_) => self.from.open_with_whole_policy().await?,
            None => self.from.open().await?,
        };
        ensure!(
            !payer.rules.is_for_surplus() || self.file.is_none() && !self.manifest,
            "the source reserve accepts neither --file nor --manifest: pass ADDRESS and KAS"
        );
        if let Some(file) = &self.file {
            let timeout = self.timeout.map(Duration::from);
            return lists::pay(
                (payer, &self.from.target),
                (file, &self.list),
                &mut self.consent,
                timeout,
                self.output,
            )
            .await;
        }
        let usual = if self.replaces.is_some() { lists::VOID_TIMEOUT } else { lists::TIMEOUT };
        let timeout = self.timeout.map_or(usual, Duration::from);
        let request = self.request(&payer)?;
        if let Some(refusal) = payer.rules.refusal(&request.recipient, request.amount) {
            bail!(refusal);
        }
        if payer.source.is_inferred {
            known_ids::check_other_sources(&mut payer, &[&request.id]).await?;
        }
        if self.manifest {
            check_originals(&mut payer, &request.id, &mut self.consent).await?;
            return self.print_manifest(&payer, request);
        }
        let signed = payer.source.sign(payer.wallet, request.clone())?;
        // A member could respond with the key of another request, so the key never comes from a response.
        let (id, key, progress) = (&request.id, request.event_key(payer.wallet.network), Progress::new());
        let known = match known_ids::ask_all(&mut payer, &request.source, id).await {
            Err(error) if is_refusal(&error, ErrorCode::Forbidden) && timeout.is_zero() => {
                progress
                    .warn("your token lacks the role `read`, so the check for earlier payments is skipped");
                Vec::new()
            }
            known => known?,
        };
        let witnesses = payer.witnesses_at_hand().await;
        let end = agreed_end(&known, witnesses);
        let paid = end.filter(|event| is_done(event.state));
        let is_void = end.is_some_and(|event| event.state == SessionState::Void);
        let stops = stops_of(&known);
        // The error for a void request names its stops, and those of a paid one came too late.
        if !stops.is_empty() && end.is_none() {
            progress.warn(describe(id, &stops));
        }
        self.refuse_unnamed_repeat(id, &known, paid)?;
        if known.is_empty() {
            surplus::check(&payer, &request)?;
        }
        // Another member would accept the request, and then the members would contradict each other.
        let is_other =
            |event: &EventAnswer| Likeness::of(event, &request, payer.wallet.network) == Likeness::Other;
        let is_taken = known.iter().any(is_other);
        // A repeated command needs no confirmation for a request that it cannot cause any more.
        let sent = known.iter().filter(|event| event.is_known() || event.state == SessionState::Void);
        let is_new = sent.count() <= payer.members / 2 && paid.is_none();
        let consent = is_new.then_some(&mut self.consent);
        if let Some(old) = &self.replaces {
            if is_taken {
                bail!("another payment has already replaced {old}. {}", advice(&mut payer, old).await);
            }
            replace::void(&mut payer, &self.from.target, old, consent, timeout).await?;
        } else if let Some(consent) = consent {
            check_originals(&mut payer, id, consent).await?;
        }
        if let Some(paid) = paid {
            let event = known_ids::confirmed(&payer, &request, paid, &known)?;
            progress.warn(format!("{id} was paid earlier, so nothing is paid now"));
            return self.show(&fees::complete(&mut payer.signers, event).await, id, key, true);
        }
        if is_taken && is_void {
            bail!(Voided(advice(&mut payer, id).await));
        }
        ensure!(!is_taken, "the group has another payment with the id {id}.\n{SAME_ID}");
        if signed.approvals.len() < payer.source.needed {
            return save(&signed, id, payer.source.needed);
        }
        let mut event = send(&mut payer.signers, witnesses, &signed).await?;
        let paid_earlier = is_done(event.state);
        if paid_earlier {
            self.refuse_unnamed_repeat(id, std::slice::from_ref(&event), Some(&event))?;
            progress.warn(format!("{id} was paid earlier, so nothing is paid now"));
        } else if event.state != SessionState::Void {
            if stops.is_empty() {
                progress.done(format!("requested {} with the id {id}", request.amount));
            }
        } else if timeout.is_zero() {
            self.show(&event, id, key, false)?;
            bail!(Voided(advice(&mut payer, id).await));
        }
        if !timeout.is_zero() {
            event = match follow::until_settled(&mut payer.signers, witnesses, key, timeout, &progress).await
            {
                Err(error) if error.is::<Voided>() => bail!(Voided(advice(&mut payer, id).await)),
                settled => settled?,
            };
            event = known_ids::confirm(&mut payer, &request, &event).await?;
            event = fees::complete(&mut payer.signers, event).await;
        }
        self.show(&event, id, key, paid_earlier)
    }

    /// Without an id, nobody can tell a repeated command from next month's payment. A success would hide that the second
    /// one is not paid. `paid` is the payment on which enough members agree.
    fn refuse_unnamed_repeat(
        &self,
        id: &str,
        known: &[EventAnswer],
        paid: Option<&EventAnswer>,
    ) -> Result<()> {
        use SessionState::{Denied, Expired, Void};
        let is_unnamed = self.id.is_none() && self.replaces.is_none();
        if !is_unnamed || known.iter().all(|event| matches!(event.state, Denied | Expired | Void)) {
            return Ok(());
        }
        let fate = match paid.and_then(|event| event.transaction) {
            Some(transaction) => format!("was paid earlier, by the transaction {transaction}"),
            None => "was requested earlier, and may still be paid".to_owned(),
        };
        bail!(
            "nothing is paid now: an identical payment {fate}.\nTo track it, pass --id {id}. For a \
             different invoice, pass that invoice's number as --id: each id is paid once"
        )
    }

    fn request(&self, payer: &Payer) -> Result<Request> {
        let (Some(recipient), Some(amount)) = (&self.address, &self.amount) else {
            bail!("specify an address and an amount, or --file");
        };
        let amount = Sompi::from_kas(amount)?;
        ensure!(
            !payer.disputed_names.contains(recipient),
            "the policy and the members do not all agree on the address of {recipient}. A new name works once the \
             policy is signed and its timelock has ended: `igra status` shows when"
        );
        let named = payer.rules.policy.destinations.names.get(recipient);
        if let Some(address) = named {
            Progress::new().done(format!("{recipient} is {address}"));
        }
        let hint = match recipient.contains(':') {
            true => "",
            false => ", and it is not a recipient name in the policy",
        };
        let recipient = list::address(named.unwrap_or(recipient), payer.wallet.network)
            .map_err(|why| anyhow!("{why}{hint}"))?;
        let named = self.id.clone().or_else(|| self.replaces.as_deref().map(id_after));
        let id = named.unwrap_or_else(|| id_of(&recipient, amount, &self.memo));
        Ok(Request {
            source: payer.source.name.clone(),
            id,
            recipient,
            amount,
            deadline: None,
            memo: self.memo.clone(),
        })
    }

    fn print_manifest(&self, payer: &Payer, request: Request) -> Result<()> {
        let Source { name, needed, without_token, .. } = &payer.source;
        ensure!(
            *without_token,
            "the source {name} does not accept PaymentRequests: it needs approvers and `api.withoutToken: true`"
        );
        let resource = manifest::new(payer, request, self.valid_for.into())?;
        match self.output {
            Output::Text => print!("{}", serde_yaml::to_string(&resource)?),
            Output::Json => print!("{}", serde_json::to_string(&resource)? + "\n"),
        }
        if *needed > 1 {
            eprintln!(
                "{needed} approvers must sign, and you have signed. The next approver runs: igra approve FILE"
            );
        }
        Ok(())
    }

    fn show(&self, event: &EventAnswer, id: &str, key: EventKey, paid_earlier: bool) -> Result<()> {
        let transaction = event.transaction.map_or("none yet".to_owned(), |id| id.to_string());
        let state = event.state_name();
        match self.output {
            Output::Json => println!(
                "{}",
                json!({
                    "id": id, "event": key, "state": state, "transaction": event.transaction,
                    "paidEarlier": paid_earlier, "feeSompi": event.fee_sompi, "feeSharedBy": event.fee_shared_by,
                })
            ),
            Output::Text => {
                println!("{state}, transaction {transaction}");
                match (event.fee_sompi, event.fee_shared_by) {
                    (Some(fee), Some(count @ 2..)) => println!("fee {fee}, shared by {count} payments"),
                    (Some(fee), _) => println!("fee {fee}"),
                    (None, _) => {}
                }
            }
        }
        Ok(())
    }
}

/// What is left to do about a void request.
async fn advice(payer: &mut Payer, void: &str) -> String {
    ReplacementSearch::of(&payer.source.name, void)
        .find(payer.wallet.network, &mut payer.signers)
        .await
        .advice()
}

/// Somebody else has to sign too, so the request goes into a file.
fn save(request: &RequestJson, id: &str, needed: usize) -> Result<()> {
    let file =
        PathBuf::from(format!("{}.json", id.replace(|letter: char| !letter.is_ascii_alphanumeric(), "-")));
    ensure!(!file.exists(), "{} already exists: send that file to the other approvers", file.display());
    std::fs::write(&file, serde_json::to_string_pretty(request)? + "\n")
        .with_context(|| format!("could not write {}", file.display()))?;
    println!(
        "Nothing is paid yet: {needed} approvers must sign, and {} signed so far.\nSend {file} to the \
         next approver, who runs: igra approve {file}",
        request.approvals.len(),
        file = file.display()
    );
    Ok(())
}

/// The same payment gets the same id, so that a repeated command does not pay again.
fn id_of(recipient: &str, amount: Sompi, memo: &str) -> String {
    let digest = igra_group::tagged_hash(
        "igra.dev 2026 id of a payment",
        format!("{recipient}\n{}\n{memo}", amount.0).as_bytes(),
    );
    format!("pay-{}", &hex::encode(digest)[..16])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_same_payment_has_the_same_id() {
        let id = |to, kas, memo| id_of(to, Sompi::from_kas(kas).unwrap(), memo);
        assert_eq!(id("a", "1", ""), id("a", "1.0", ""));
        for other in [id("b", "1", ""), id("a", "2", ""), id("a", "1", "rent")] {
            assert_ne!(other, id("a", "1", ""));
        }
    }
}
