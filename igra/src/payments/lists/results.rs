//! Writes the file with the outcome of each line of a list, and resumes from it. A spreadsheet may have saved it since.

use std::{
    collections::{BTreeSet, HashMap},
    fs, iter,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, ensure};
use igra_api::EventAnswer;
use igra_config::text::{REPLACEMENT, decode};
use igra_core::SessionState;
use igra_events::{Request, event_key};
use igra_group::{GroupId, Network, Sompi};
use igra_lists::{Amount, table};
use igra_tx::EventKey;

use super::lines::{ListPayment, Recorded};
use crate::{
    payments::{
        follow::{Likeness, is_done},
        replacements::id_after,
        request::Wallet,
        stops::describe,
    },
    terminal::as_text,
};

const COLUMNS: [&str; 11] = [
    "id",
    "address",
    "amount",
    "memo",
    "state",
    "transaction",
    "earlier",
    "payer",
    "problem",
    "fee",
    "replacement",
];

const MAX_REPLACEMENTS: usize = 256;

pub struct Results {
    pub file: PathBuf,
    /// The lines of earlier runs that have left the list. They stay in the file.
    pub left: Vec<Fate>,
    /// The sources under which earlier runs sent lines, and which the policy has no more.
    pub former_sources: BTreeSet<String>,
    /// The id of the group that pays, as the file has it.
    group: String,
    /// The group whose payments this one knows.
    predecessor: Option<GroupId>,
}

pub struct Fate {
    pub id: String,
    pub address: String,
    pub amount: String,
    pub memo: String,
    state: String,
    transaction: String,
    earlier: String,
    /// The id of the group, and the source.
    payer: String,
    problem: String,
    fee: String,
    /// The id of the request that the row is about, if that is not `id`.
    replacement: String,
}

/// `payouts.csv` gets its results in `payouts.results.csv`.
pub fn file_for(list: &Path) -> PathBuf {
    list.with_extension("results.csv")
}

impl Results {
    /// Reads the results of earlier runs. A list must keep its group and source, because its ids are new to any other
    /// but a successor. Settled lines are not sent again, so their record stays even if the group has lost its own.
    pub fn resume(
        file: PathBuf,
        payments: &mut [ListPayment],
        (wallet, predecessor): (Wallet, Option<GroupId>),
        is_source: impl Fn(&str) -> bool,
    ) -> Result<Self> {
        let context = format!("could not resume from {}", file.display());
        let group = wallet.group.to_string();
        let mut results =
            Self { file, left: Vec::new(), former_sources: BTreeSet::new(), group, predecessor };
        if results.file.exists() {
            results.read(payments, wallet.network, is_source).context(context)?;
        }
        Ok(results)
    }

    /// Replaces the file as a whole.
    pub fn write<'a>(&self, payments: impl IntoIterator<Item = &'a ListPayment>) -> Result<()> {
        let (mut writer, group) = (csv::Writer::from_writer(Vec::new()), &self.group);
        writer.write_record(COLUMNS)?;
        payments.into_iter().try_for_each(|payment| writer.write_record(Fate::of(payment, group).cells()))?;
        self.left.iter().try_for_each(|fate| writer.write_record(fate.cells()))?;
        crate::file::replace(&self.file, &writer.into_inner()?)
    }

    /// The requests to this group that have left the list before their end: each with its index, source, id and key.
    pub fn open_left(&self, network: Network) -> Vec<(usize, String, String, EventKey)> {
        let open = self.left.iter().enumerate();
        let open = open.filter(|(_, fate)| {
            fate.state().is_none_or(|state| !is_done(state) && state != SessionState::Void)
        });
        open.filter_map(|(at, fate)| {
            let source = fate.payer.strip_prefix(&self.group)?.strip_prefix('/')?;
            // The file has an apostrophe before an id that a spreadsheet would run.
            let id = fate.request_id();
            let id = id.strip_prefix('\'').filter(|plain| as_text(plain) == id).unwrap_or(id);
            Some((at, source.to_owned(), id.to_owned(), event_key(network, source, id)))
        })
        .collect()
    }

    fn read(
        &mut self,
        payments: &mut [ListPayment],
        network: Network,
        is_source: impl Fn(&str) -> bool,
    ) -> Result<()> {
        let content = fs::read(&self.file)?;
        let text = table::with_plain_line_ends(decode(&content));
        let place = |row: &table::Row<'_>, name: &str| {
            row.fields().position(|field| field.eq_ignore_ascii_case(name))
        };
        let is_head = |row: &table::Row<'_>| {
            ["id", "address", "amount", "state", "transaction", "payer"]
                .iter()
                .all(|name| place(row, name).is_some())
        };
        let (head, rows) = table::find(&text, is_head).context(
            "the file lacks one of the columns id, address, amount, state, transaction and payer. \
             Restore it from a copy. If you remove the file, only the group knows which ids are paid",
        )?;
        let places = COLUMNS.map(|name| place(&head, name));
        let ids = payments.iter().map(|payment| as_text(&payment.request.id));
        let mut by_id: HashMap<String, Vec<usize>> = HashMap::with_capacity(payments.len());
        ids.enumerate().for_each(|(at, id)| by_id.entry(id).or_default().push(at));
        for row in rows {
            let row = row?;
            let fate = Fate::new(places.map(|place| place.map_or("", |at| row.field(at)).to_owned()));
            // The ids =1 and '=1 have the same cell. The file has them in the order of the list.
            let unseen = |at: &&usize| payments[**at].recorded == Recorded::Nothing;
            let line_of = |id: &str| by_id.get(&as_text(id))?.iter().find(unseen).copied();
            let Some(at) = line_of(fate.request_id()).or_else(|| line_of(&fate.id)) else {
                self.left.push(fate);
                continue;
            };
            // The line stands for its replacement, even if the group has lost its history.
            let ids = iter::successors(Some(payments[at].request.id.clone()), |id| Some(id_after(id)));
            let steps = ids.take(MAX_REPLACEMENTS).position(|id| as_text(&id) == as_text(fate.request_id()));
            for _ in
                0..steps.with_context(|| format!("{} is no replacement of {}", fate.replacement, fate.id))?
            {
                payments[at] = payments[at].replacement(network);
            }
            self.go_on(&mut payments[at], &fate, &is_source)?;
        }
        Ok(())
    }

    fn go_on(
        &mut self,
        payment: &mut ListPayment,
        fate: &Fate,
        is_source: impl Fn(&str) -> bool,
    ) -> Result<()> {
        let group = &self.group;
        let (paying_group, source) = fate.payer.split_once('/').unwrap_or_default();
        let is_former = !is_source(source);
        let is_inherited = self.predecessor.is_some_and(|old| old.to_string() == paying_group);
        ensure!(
            (paying_group == group || is_inherited) && (source == payment.request.source || is_former),
            "this list was sent to {} (group id/source), so {group}/{} would pay it again",
            fate.payer,
            payment.request.source
        );
        if is_former {
            self.former_sources.insert(source.to_owned());
        }
        let is_under_way = |state| {
            state == SessionState::Verified
                || (SessionState::Approved..=SessionState::Accepted).contains(&state)
        };
        // A successor knows only what was paid, and not what waited.
        payment.recorded = if fate.state().is_some_and(is_under_way) && !is_inherited {
            Recorded::Sent
        } else {
            Recorded::Seen
        };
        if !fate.state().is_some_and(is_done) {
            return Ok(());
        }
        let Request { recipient, amount, memo, .. } = &payment.request;
        if fate.address != *recipient || fate.sompi() != Some(*amount) || !fate.has_memo(memo) {
            payment.recorded = Recorded::OtherPayment;
            return Ok(());
        }
        if fate.transaction.is_empty() {
            return Ok(());
        }
        (payment.state, payment.transaction) = (fate.state(), Some(fate.transaction.clone()));
        (payment.likeness, payment.fee, payment.paid_earlier) = (Likeness::Same, sompi(&fate.fee), true);
        source.clone_into(&mut payment.request.source);
        Ok(())
    }
}

impl Fate {
    pub fn state(&self) -> Option<SessionState> {
        serde_json::from_value(self.state.to_lowercase().into()).ok()
    }

    pub fn request_id(&self) -> &str {
        if self.replacement.is_empty() { &self.id } else { &self.replacement }
    }

    pub fn sompi(&self) -> Option<Sompi> {
        sompi(&self.amount)
    }

    pub fn of_event(id: &str, event: &EventAnswer, group: &str, source: &str) -> Self {
        let mut fate = Self {
            id: id.to_owned(),
            address: event.recipient.clone().unwrap_or_default(),
            amount: event.amount_sompi.map(|it| it.0.to_kas()).unwrap_or_default(),
            memo: event.memo.clone().unwrap_or_default(),
            earlier: false.to_string(),
            payer: format!("{group}/{source}"),
            ..Self::new(Default::default())
        };
        fate.update(event);
        fate
    }

    pub fn update(&mut self, event: &EventAnswer) {
        self.state = event.state_name();
        self.transaction = event.transaction.map(|id| id.to_string()).unwrap_or_default();
        "the list no longer has this request".clone_into(&mut self.problem);
    }

    /// Excel's plain CSV keeps only the ASCII characters readable.
    fn has_memo(&self, memo: &str) -> bool {
        let is_kept = |letter: &char| letter.is_ascii() || !self.memo.contains(REPLACEMENT);
        as_text(&self.memo).chars().filter(is_kept).eq(as_text(memo).chars().filter(is_kept))
    }

    fn new(
        [id, address, amount, memo, state, transaction, earlier, payer, problem, fee, replacement]: [String;
            11],
    ) -> Self {
        Self { id, address, amount, memo, state, transaction, earlier, payer, problem, fee, replacement }
    }

    /// A line whose id may have paid something else gets no state, so that no later run takes it for paid.
    fn of(payment: &ListPayment, group: &str) -> Self {
        let (id, replacement) = match payment.listed_id.clone() {
            Some(listed) => (listed, payment.request.id.clone()),
            None => (payment.request.id.clone(), String::new()),
        };
        let fate =
            match payment.other.as_ref().filter(|other| !payment.has_paid_id() && !is_done(other.state)) {
                Some(other) => Self::of_event(&id, other, group, &payment.request.source),
                None => Self::of_request(payment, group),
            };
        Self { id, replacement, ..fate }
    }

    fn of_request(payment: &ListPayment, group: &str) -> Self {
        let (Request { source, id, recipient, amount, memo, .. }, doubt) =
            (&payment.request, payment.doubt());
        let state = payment.state.filter(|state| !is_done(*state) || payment.is_settled());
        let stopped = payment.is_stopped().then(|| describe(id, &payment.stops));
        let problems = Vec::from_iter(stopped.into_iter().chain(doubt.or_else(|| payment.refused.clone())));
        Self {
            id: id.clone(),
            address: recipient.clone(),
            amount: amount.to_kas(),
            memo: memo.clone(),
            state: serde_json::json!(state).as_str().unwrap_or_default().to_owned(),
            transaction: payment.transaction.clone().unwrap_or_default(),
            earlier: payment.paid_earlier.to_string(),
            payer: format!("{group}/{source}"),
            problem: problems.join("; "),
            fee: payment.fee.map(Sompi::to_kas).unwrap_or_default(),
            replacement: String::new(),
        }
    }

    fn cells(&self) -> [String; 11] {
        let Self { id, address, amount, memo, state, transaction, earlier, payer, problem, fee, replacement } =
            self;
        [id, address, amount, memo, state, transaction, earlier, payer, problem, fee, replacement]
            .map(|cell| as_text(cell))
    }
}

fn sompi(cell: &str) -> Option<Sompi> {
    Amount::read(cell, None).ok().map(|amount| amount.sompi)
}

#[cfg(test)]
pub(super) mod tests {
    use igra_group::{GroupId, Network};
    use tempfile::TempDir;

    use super::*;

    const WALLET: Wallet = Wallet { network: Network::Simnet, group: GroupId::from_bytes([0xaa; 32]) };

    #[test]
    fn a_list_resumes_only_with_its_first_payer_and_keeps_what_was_settled() {
        let folder = paid(&[("may", "1.5", "")]);
        let mut shorter_list = [payment(("another", "7", ""))];
        resume(&folder, &mut shorter_list).unwrap().write(&shorter_list).unwrap();
        let resumed = |payment| {
            let mut list = [payment];
            resume(&folder, &mut list).map(|_| (list[0].paid_earlier, list[0].recorded)).ok()
        };

        assert_eq!(resumed(payment(("may", "1.5", ""))), Some((true, Recorded::Seen)));
        assert_eq!(resumed(payment(("may", "6", ""))), Some((false, Recorded::OtherPayment)));
        assert_eq!(resumed(payment(("may", "1.5", "June"))), Some((false, Recorded::OtherPayment)));
        let mut of_other_source = payment(("may", "1.5", ""));
        of_other_source.request.source = "payroll".to_owned();
        assert_eq!(resumed(of_other_source), None);
        let other_group = Wallet { group: GroupId::from_bytes([1; 32]), ..WALLET };
        assert!(
            Results::resume(file(&folder), &mut [payment(("may", "1.5", ""))], (other_group, None), |_| true)
                .is_err()
        );
    }

    #[test]
    fn a_line_whose_replacement_was_settled_is_not_sent_again() {
        let folder = tempfile::tempdir().unwrap();
        let line =
            ListPayment { listed_id: Some("may".to_owned()), ..settled(("may-replaced-replaced", "1", "")) };
        resume(&folder, &mut []).unwrap().write(&[line]).unwrap();
        let mut list = [payment(("may", "1", ""))];

        let results = resume(&folder, &mut list).unwrap();

        assert_eq!((list[0].request.id.as_str(), list[0].paid_earlier), ("may-replaced-replaced", true));
        assert!(results.open_left(WALLET.network).is_empty());
    }

    #[test]
    fn no_cell_is_a_formula_and_the_next_run_knows_each_line() {
        let lines = [
            ("=1+1", "2", "=1+1"),
            ("'=1+1", "3", "a;+2"),
            ("@SUM(1)", "4", "-5 %"),
            ("007", "5", "\u{202e}x"),
        ];
        let folder = paid(&lines);
        let mut list = lines.map(payment);

        let results = resume(&folder, &mut list).unwrap();

        assert!(list.iter().all(|payment| payment.paid_earlier) && results.left.is_empty());
        let text = fs::read_to_string(file(&folder)).unwrap();
        assert!(!text.split([',', ';', '\n']).any(|cell| cell.starts_with(['=', '+', '-', '@'])), "{text}");
        assert!(!text.contains('\u{202e}'));
    }

    #[test]
    fn results_without_apostrophes_and_fees_serve_also_after_a_spreadsheet_saved_them() {
        let written = format!(
            "id,address,amount,memo,state,transaction,earlier,payer,problem\n=a,anna,1.5,+Müller,settled,t,false,{}/desk,\n",
            WALLET.group
        );
        let saved =
            written.replace(',', ";").replace("1.5", "1,50").replace("false", "FALSE").replace('\n', "\r\n");
        let wide = format!("\u{feff}{}", saved.replace(';', "\t"));
        let wide = Vec::from_iter(wide.encode_utf16().flat_map(u16::to_le_bytes));
        let windows = Vec::from_iter(saved.chars().map(|letter| letter as u8));
        for content in [written.as_bytes(), saved.as_bytes(), &wide, &windows] {
            let folder = tempfile::tempdir().unwrap();
            fs::write(file(&folder), content).unwrap();
            let mut list = [payment(("=a", "1.5", "+Müller"))];
            resume(&folder, &mut list).unwrap();
            assert!(list[0].paid_earlier, "{}", decode(content));
        }
    }

    #[test]
    fn a_paid_id_of_an_unknown_payment_is_not_recorded_as_paid() {
        let folder = tempfile::tempdir().unwrap();
        let unknown = ListPayment { likeness: Likeness::Unknown, ..settled(("a", "1", "")) };
        resume(&folder, &mut []).unwrap().write(&[unknown]).unwrap();
        let mut list = [payment(("a", "1", ""))];

        resume(&folder, &mut list).unwrap();

        assert!(!list[0].paid_earlier);
        assert!(fs::read_to_string(file(&folder)).unwrap().contains("are not known"));
    }

    #[test]
    fn a_pending_line_says_who_has_stopped_it_and_a_settled_one_does_not() {
        let stops = vec![igra_api::RequestStop::cancel("anna: wrong amount")];
        let mut line = ListPayment { stops, ..settled(("a", "1", "")) };
        assert_eq!(Fate::of(&line, "").problem, "");

        line.state = Some(SessionState::Accepted);

        assert_eq!(Fate::of(&line, "").problem, "a was cancelled by anna (\"wrong amount\")");
    }

    /// A folder with the results of a list whose lines are all settled.
    pub fn paid(lines: &[(&str, &str, &str)]) -> TempDir {
        let folder = tempfile::tempdir().unwrap();
        resume(&folder, &mut []).unwrap().write(&Vec::from_iter(lines.iter().copied().map(settled))).unwrap();
        folder
    }

    pub fn resume(folder: &TempDir, payments: &mut [ListPayment]) -> Result<Results> {
        Results::resume(file(folder), payments, (WALLET, None), |_| true)
    }

    pub fn payment((id, kas, memo): (&str, &str, &str)) -> ListPayment {
        let (source, recipient, amount) = ("desk".into(), "anna".into(), Sompi::from_kas(kas).unwrap());
        let request = Request { source, id: id.into(), recipient, amount, deadline: None, memo: memo.into() };
        ListPayment::new(2, request, WALLET.network)
    }

    fn settled(line: (&str, &str, &str)) -> ListPayment {
        let (state, transaction) = (Some(SessionState::Settled), Some("t".into()));
        ListPayment { state, transaction, likeness: Likeness::Same, ..payment(line) }
    }

    fn file(folder: &TempDir) -> PathBuf {
        folder.path().join("may.results.csv")
    }
}
