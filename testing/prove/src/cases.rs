//! The table of cases. Each has a group, its transactions, a question and the expected answer. Some leave out a rule.
//!
//! The run fails if a case has another answer. So it shows a rule that is broken, and also a rule that no search needs.

use crate::{
    mask::Mask,
    model::{Model, Shape, World},
    rules::OmittedRule,
    search::{Finding, Outcome, liveness, safety},
    story::story,
    universe::Universe,
    universes::{self, Lines},
};

/// The question of a case.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Question {
    /// Can an event end twice?
    Twice,
    /// Is there a state from which one of these events cannot end, if these members go on?
    Stuck { live: Mask, events: Mask },
}

/// The expected answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Expected {
    /// No state is wrong.
    Nothing,
    /// A rule is left out, and the search finds the damage.
    Found,
    /// All rules hold, and the search finds something nevertheless: a risk that the threat model names.
    Residual,
}

/// When a case runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Length {
    /// In the ordinary tests too.
    Quick,
    /// In the full run only.
    Full,
}

/// One search.
#[derive(Clone, Copy, Debug)]
pub struct Case {
    pub name: &'static str,
    pub about: &'static str,
    pub shape: Shape,
    pub lines: Lines,
    pub world: World,
    pub omitted_rule: Option<OmittedRule>,
    pub question: Question,
    pub expected: Expected,
    pub length: Length,
}

/// The result of a case.
#[derive(Clone, Debug)]
pub struct Verdict {
    pub outcome: Outcome,
    pub coins: usize,
    pub transactions: usize,
    pub story: Vec<String>,
    pub as_expected: bool,
}

impl Case {
    /// Runs the search, with a bound on the states that it keeps.
    pub fn run(&self, most_states: usize) -> Verdict {
        let universe = Universe::read(self.lines.0, self.lines.1);
        let live = match self.question {
            Question::Twice => None,
            Question::Stuck { live, .. } => Some(live),
        };
        let mut model = Model::new(&universe, self.shape, self.world, self.omitted_rule, live);
        let outcome = match self.question {
            Question::Twice => safety(&mut model, most_states),
            Question::Stuck { live, events } => liveness(&mut model, live, events, most_states),
        };
        let story = story(&model, &outcome.finding, live);
        let as_expected = self.fits(&outcome.finding);
        let coins = universe.coin_names.len();
        Verdict { outcome, coins, transactions: universe.len(), story, as_expected }
    }

    fn fits(&self, finding: &Finding) -> bool {
        match finding {
            Finding::Nothing => self.expected == Expected::Nothing,
            Finding::EndedTwice { .. } | Finding::Stuck { .. } => self.expected != Expected::Nothing,
            Finding::Unfinished => false,
        }
    }
}

const G322: Shape = Shape { n: 3, m: 2, q: 2, liars: 0 };
const G323: Shape = Shape { n: 3, m: 2, q: 3, liars: 1 };
const G423: Shape = Shape { n: 4, m: 2, q: 3, liars: 1 };
/// Nobody lies. These cases show what stopped members can do to the others.
const G323_HONEST: Shape = Shape { n: 3, m: 2, q: 3, liars: 0 };
const G433: Shape = Shape { n: 4, m: 3, q: 3, liars: 1 };
const G433_HONEST: Shape = Shape { n: 4, m: 3, q: 3, liars: 0 };

const A: Mask = Mask(1);
const B: Mask = Mask(2);
const FIRST_TWO: Mask = Mask(0b11);
const FIRST_THREE: Mask = Mask(0b111);
const ANY: Mask = Mask(0b111);

/// All cases, in the order in which they run.
pub fn cases() -> Vec<Case> {
    let mut all = promised_once();
    all.extend(moved_once());
    all.extend(ended_always());
    all.extend(rules_missing());
    all.extend(washing_rules_missing());
    all.extend(moving_rules_missing());
    all.extend(ways_out_missing());
    all
}

fn twice(name: &'static str, about: &'static str, shape: Shape, lines: Lines) -> Case {
    Case {
        name,
        about,
        shape,
        lines,
        world: World::CALM,
        omitted_rule: None,
        question: Question::Twice,
        expected: Expected::Nothing,
        length: Length::Quick,
    }
}

fn stuck(name: &'static str, about: &'static str, shape: Shape, lines: Lines, live: Mask) -> Case {
    Case { question: Question::Stuck { live, events: A }, ..twice(name, about, shape, lines) }
}

impl Case {
    fn full(self) -> Self {
        Self { length: Length::Full, ..self }
    }

    fn with(self, change: impl Fn(&mut World)) -> Self {
        let mut world = self.world;
        change(&mut world);
        Self { world, ..self }
    }

    fn rollbacks(self, rollbacks: u8) -> Self {
        self.with(|world| world.rollbacks = rollbacks)
    }

    fn all_restored(self) -> Self {
        self.with(|world| world.all_restored = true)
    }

    fn stepwise(self) -> Self {
        self.with(|world| world.stepwise = true)
    }

    fn without(self, omitted_rule: OmittedRule) -> Self {
        Self { omitted_rule: Some(omitted_rule), expected: Expected::Found, ..self }
    }

    fn found(self) -> Self {
        Self { expected: Expected::Found, ..self }
    }
}

/// With all rules, no event ends twice.
fn promised_once() -> Vec<Case> {
    use universes::*;
    vec![
        twice("once-322", "two events, batches, voids, change", G322, EVENTS).full(),
        twice("once-323", "two events, batches, voids, change", G323, EVENTS).full(),
        twice("once-few-322", "two events, a batch, a void, change", G322, FEW_EVENTS),
        twice("once-few-423", "two events, a batch, a void, change", G423, FEW_EVENTS),
        twice("once-few-433", "two events, a batch, a void, change", G433, FEW_EVENTS),
        twice("once-steps-322", "the same, stepwise", G322, FEW_EVENTS).stepwise(),
        twice("steps-322", "acceptance and reorganisation one by one", G322, PARENTS).stepwise(),
        twice("steps-323", "acceptance and reorganisation one by one", G323, PARENTS).stepwise(),
        twice("sweep-small-322", "one rollback", G322, ONE_TAG_SMALL).rollbacks(1),
        twice("sweep-322", "one rollback, payments carry the tag or not", G322, ONE_TAG).rollbacks(1).full(),
        twice("sweep-323", "one rollback, payments carry the tag or not", G323, ONE_TAG).rollbacks(1).full(),
        twice("sweep-423", "one rollback, payments carry the tag or not", G423, ONE_TAG).rollbacks(1).full(),
        twice("sweep-433", "one rollback, payments carry the tag or not", G433, ONE_TAG).rollbacks(1).full(),
        twice("sweep-voids-322", "one rollback, voids and batches", G322, ONE_TAG_VOIDS).rollbacks(1).full(),
        twice("sweep-voids-323", "one rollback, voids and batches", G323, ONE_TAG_VOIDS).rollbacks(1),
        twice("sweep-steps-322", "two rollbacks, one tag that comes to be", G322, ONE_TAG_STEPS)
            .rollbacks(2)
            .stepwise()
            .full(),
        twice("sweep-steps-323", "two rollbacks, one tag that comes to be", G323, ONE_TAG_STEPS)
            .rollbacks(2)
            .stepwise(),
        twice("two-tags-322", "two rollbacks, two tags", G322, TWO_TAGS).rollbacks(2).full(),
        twice("two-tags-323", "two rollbacks, two tags", G323, TWO_TAGS).rollbacks(2),
        twice("two-tags-423", "two rollbacks, two tags", G423, TWO_TAGS).rollbacks(2).full(),
        // With approvals of coins that do not exist yet, this case has too many states.
        twice("sweep-all-steps-322", "one rollback, stepwise", G322, ONE_TAG)
            .rollbacks(1)
            .stepwise()
            .with(|world| world.sees_coins = true)
            .full(),
        twice("three-tags-322", "three rollbacks, three tags", G322, THREE_TAGS).rollbacks(3).full(),
        twice("three-tags-423", "three rollbacks, three tags", G423, THREE_TAGS).rollbacks(3).full(),
        twice("two-tags-steps-322", "two rollbacks, stepwise", G322, TWO_TAGS_SMALL)
            .rollbacks(2)
            .stepwise()
            .full(),
        twice("everybody-322", "everybody may be rolled back", G322, EVERYBODY).rollbacks(3),
        twice("everybody-423", "everybody may be rolled back", G423, EVERYBODY).rollbacks(3).full(),
        twice("restored-322", "everything is restored, unmarked", G322, EVERYBODY).all_restored(),
        twice("restored-deposit-322", "the same, with a deposit", G322, RESTORED).all_restored(),
        twice("restored-whole-322", "the same, and a payment needs all of it", G322, RESTORED_WHOLE)
            .all_restored(),
        twice("restored-empty-322", "the same, and the wallet was empty", G322, RESTORED_EMPTY)
            .all_restored(),
        twice(
            "restored-no-trace",
            "the same, and a deposit came and went whole",
            G322,
            RESTORED_WITHOUT_CHANGE,
        )
        .all_restored(),
        twice("restored-void-322", "the same, after a cancel", G322, VOID_AND_SWEEP)
            .all_restored()
            .with(|world| world.cancel = true),
        twice("void-rollbacks-322", "a cancel, and two members lose their stores", G322, VOID_AND_SWEEP)
            .rollbacks(2)
            .with(|world| world.may_turn = ANY),
        twice("deposit-322", "a deposit around a rollback", G322, DEPOSIT).rollbacks(1),
        twice("deposit-323", "a deposit around a rollback", G323, DEPOSIT).rollbacks(1),
        twice("deposit-steps-323", "a deposit around a rollback, stepwise", G323, DEPOSIT)
            .rollbacks(1)
            .stepwise(),
    ]
}

/// With all rules, no event ends twice when a group moves to another one.
fn moved_once() -> Vec<Case> {
    use universes::*;
    vec![
        twice("move-322", "a group moves", G322, MOVE).full(),
        twice("move-323", "a group moves", G323, MOVE).full(),
        twice("move-small-423", "a group moves", G423, MOVE_SMALL),
        twice("move-steps-322", "a group moves, stepwise", G322, MOVE_SMALL).stepwise(),
        twice("move-steps-323", "a group moves, stepwise", G323, MOVE_SMALL).stepwise(),
        twice("move-sweep-322", "a group moves, one rollback", G322, MOVE_AND_SWEEP).rollbacks(1),
        twice("move-sweep-323", "a group moves, one rollback", G323, MOVE_AND_SWEEP).rollbacks(1),
        twice("move-sweep-steps-322", "the same, stepwise", G322, MOVE_AND_SWEEP)
            .rollbacks(1)
            .stepwise()
            .full(),
        twice("move-called-off-322", "a move is called off, and begun again", G322, CALLED_OFF).stepwise(),
        twice("move-called-off-323", "a move is called off, and begun again", G323, CALLED_OFF).stepwise(),
        twice("move-deposit-322", "a group moves, a deposit", G322, MOVE_AND_DEPOSIT),
        twice("move-deposit-323", "a group moves, a deposit", G323, MOVE_AND_DEPOSIT),
        twice("move-deposit-steps-322", "the same, stepwise", G322, MOVE_AND_DEPOSIT).stepwise(),
    ]
}

/// With all rules, every event can still end.
fn ended_always() -> Vec<Case> {
    use universes::*;
    let deadline = |case: Case| case.with(|world| world.deadline = true);
    let turning = |case: Case, who: Mask| case.with(|world| world.may_turn = who);
    let seen = |case: Case| case.stepwise().with(|world| world.sees_coins = true);
    let both = |case: Case| Case { question: Question::Stuck { live: FIRST_TWO, events: A | B }, ..case };
    let standing = |case: Case| case.with(|world| world.sees_coins = true);
    vec![
        deadline(stuck("ends-deadline-322", "a split, one member stopped", G322, VOIDS, FIRST_TWO)),
        turning(
            deadline(stuck("ends-against-322", "any member may turn against it", G322, VOIDS, FIRST_TWO)),
            ANY,
        ),
        turning(
            deadline(stuck("ends-against-323", "any member may turn", G323_HONEST, VOIDS, FIRST_THREE)),
            ANY,
        ),
        turning(deadline(stuck("ends-against-433", "one stopped", G433_HONEST, VOIDS, FIRST_THREE)), ANY)
            .full(),
        turning(
            stuck("ends-cancel-322", "no deadline, but a cancel that all see", G322, VOIDS, FIRST_TWO)
                .with(|world| world.cancel = true),
            ANY,
        ),
        stuck("ends-payloads-322", "two payloads under one key", G322, TWO_PAYLOADS, FIRST_TWO)
            .with(|world| world.two_payloads = true),
        standing(both(stuck("ends-contended-322", "two events want one coin", G322, CONTENDED, FIRST_TWO))),
        seen(stuck(
            "ends-parents-322",
            "the anchor is consolidated and comes back",
            G322,
            PARENTS,
            FIRST_TWO,
        )),
        deadline(seen(stuck("ends-parents-voids-322", "with voids", G322, PARENTS_AND_VOIDS, FIRST_TWO)))
            .full(),
        stuck("ends-sweep-322", "one rollback, one member stopped", G322, SWEEP_AND_END, FIRST_TWO)
            .rollbacks(1),
        stuck("ends-sweep-323", "one rollback", G323_HONEST, SWEEP_AND_END, FIRST_THREE).rollbacks(1),
        stuck("ends-sweep-433", "one rollback, the liar is silent", G433, SWEEP_AND_END, FIRST_THREE)
            .rollbacks(1),
        seen(
            stuck("ends-sweep-steps-322", "one rollback, stepwise", G322, SWEEP_AND_END, FIRST_TWO)
                .rollbacks(1),
        ),
        stuck("ends-sweep-twice-322", "two rollbacks, two tags", G322, SWEEP_TWICE_AND_END, FIRST_TWO)
            .rollbacks(2),
        stuck("ends-everybody-322", "everybody may be rolled back", G322, EVERYBODY, FIRST_TWO).rollbacks(3),
        stuck("ends-everybody-323", "everybody may be rolled back", G323_HONEST, EVERYBODY, FIRST_THREE)
            .rollbacks(3),
        stuck("ends-sweep-twice-323", "two rollbacks", G323_HONEST, SWEEP_TWICE_AND_END, FIRST_THREE)
            .rollbacks(2),
        stuck("ends-move-322", "a group moves, one member stopped", G322, MOVE_SMALL, FIRST_TWO),
        stuck("ends-move-323", "a group moves", G323_HONEST, MOVE_SMALL, FIRST_THREE),
        seen(stuck("ends-move-steps-322", "a group moves, stepwise", G322, MOVE_SMALL, FIRST_TWO)),
    ]
}

/// Without one of the rules for approving and signing, an event ends twice.
fn rules_missing() -> Vec<Case> {
    use universes::*;
    let liar_more = Shape { liars: 1, ..G322 };
    let two_liars = Shape { liars: 2, ..G433 };
    vec![
        twice("no-anchor", "the anchor rule is not asked", G322, TWO_COINS).without(OmittedRule::NoAnchor),
        twice("accepted-kills", "accepted is taken for dead", G322, TAKEN_COIN)
            .stepwise()
            .without(OmittedRule::AcceptedKills),
        twice("liar-322", "one liar more than f", liar_more, TWO_COINS).found(),
        twice("liar-433", "one liar more than f", two_liars, TWO_COINS).found(),
        twice("void-unrecorded", "a void is not recorded under its event", G322, PAY_OR_VOID)
            .without(OmittedRule::VoidUnrecorded),
        twice("parent-kills", "a parent kills its child", G322, CHILD).without(OmittedRule::ParentKills),
        twice("parent-shares", "a child shares an input with its parent", G322, OWN_CHILD)
            .without(OmittedRule::ParentShares),
        twice("short-certificate", "a certificate of q − 1", G323, TWO_COINS)
            .without(OmittedRule::ShortCertificate),
    ]
}

/// Without one of the rules about rollbacks, an event ends twice.
fn washing_rules_missing() -> Vec<Case> {
    use universes::*;
    let small = |name, about, omitted_rule| {
        twice(name, about, G322, ONE_TAG_SMALL).rollbacks(1).without(omitted_rule)
    };
    vec![
        twice("unnoticed", "a rollback that nobody notices, beyond f", G322, TWO_COINS)
            .rollbacks(1)
            .without(OmittedRule::Unnoticed),
        twice("heal-by-answers", "promises are healed by peers' answers", G322, TWO_COINS)
            .rollbacks(1)
            .without(OmittedRule::HealByAnswers),
        twice("gap-ignored", "everything is restored, and the gap is ignored", G322, TWO_COINS)
            .all_restored()
            .without(OmittedRule::GapIgnored),
        small("sweep-without-tag", "a sweep needs no tag", OmittedRule::SweepWithoutTag),
        small("one-coin-unswept", "one coin may stay unswept", OmittedRule::OneCoinUnswept),
        small("no-tombstones", "leaving without tombstones", OmittedRule::NoTombstones),
        small("scan-first", "the scan is made before the sweep", OmittedRule::ScanFirst),
        small(
            "quarantined-pays",
            "quarantined members approve tagged payments",
            OmittedRule::QuarantinedPays,
        ),
        twice("leave-at-accepted", "leaving is judged at accepted", G322, ONE_TAG_STEPS)
            .rollbacks(1)
            .stepwise()
            .without(OmittedRule::LeaveAtAccepted),
        twice("tag-kept", "the tag is kept after a second rollback", G322, TWO_TAGS_SMALL)
            .rollbacks(2)
            .without(OmittedRule::TagKept),
        twice("deposit-by-memory", "a deposit is new if the node thinks so", G322, DEPOSIT)
            .rollbacks(1)
            .without(OmittedRule::DepositByMemory),
        Case {
            expected: Expected::Residual,
            ..twice("deposit-reorganised", "a deep deposit is taken back just then", G322, DEPOSIT)
                .rollbacks(1)
                .with(|world| world.deep_deposits_move = true)
        },
    ]
}

/// Without one of the rules about migration, an event ends twice.
fn moving_rules_missing() -> Vec<Case> {
    use universes::*;
    let small = |name, about, omitted_rule| twice(name, about, G322, MOVE_SMALL).without(omitted_rule);
    vec![
        twice("moved-pays", "who approved a move goes on paying", G322, MOVE_AND_DEPOSIT)
            .without(OmittedRule::MovedPays),
        small("begins-at-once", "the new group waits for nothing", OmittedRule::BeginsAtOnce),
        small("begins-early", "the new group begins with the first coin", OmittedRule::BeginsEarly),
        small("begins-untold", "the new group takes over no tombstones", OmittedRule::BeginsUntold),
        small(
            "begins-at-accepted",
            "the new group begins by what is accepted",
            OmittedRule::BeginsAtAccepted,
        )
        .stepwise(),
        twice("late-by-memory", "a deposit is late if the node thinks so", G322, MOVE_AND_DEPOSIT)
            .without(OmittedRule::LateByMemory),
    ]
}

/// Without one of the rules that let events end, some states are stuck for ever.
fn ways_out_missing() -> Vec<Case> {
    use universes::*;
    let contended = stuck("reservation-veto", "reservations are a veto", G322, CONTENDED, FIRST_TWO);
    vec![
        stuck("dead-without-parents", "dead is looked for without parents", G322, PARENTS, FIRST_TWO)
            .stepwise()
            .with(|world| world.sees_coins = true)
            .without(OmittedRule::NoParents),
        Case { question: Question::Stuck { live: FIRST_TWO, events: A | B }, ..contended }
            .with(|world| world.sees_coins = true)
            .without(OmittedRule::ReservationVeto),
        stuck("no-deadline", "no deadline, and a live member denies for good", G322, VOIDS, FIRST_TWO)
            .with(|world| world.may_turn = Mask::one(0))
            .found(),
        stuck("payload-no-reason", "a second payload is no reason to void", G322, TWO_PAYLOADS, FIRST_TWO)
            .with(|world| world.two_payloads = true)
            .without(OmittedRule::SecondPayloadNoReason),
    ]
}
