//! The rules that have the same type in a GroupPolicy, in a signer's policy file, in its core and in its database.
//!
//! `docs/internals/architecture.md` shows how to add a rule. Records are lists of [`Stored`], so old ones stay valid.

use std::{collections::BTreeSet, fmt, io};

use borsh::{BorshDeserialize, BorshSerialize};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{Digest, Kas, Period, ReserveRule, Sompi};

const MAX_TIERS: usize = 16;

/// Further rules on payments, and the people who may approve, veto or cancel them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(!deny_unknown_fields)]
pub struct Restrictions {
    /// Up to 16 approval tiers: what larger payments need in addition to the signatures that their source requires. A
    /// payment must satisfy every tier whose `amount` it exceeds. Default: `[]`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    pub above: Vec<Above>,
    /// The guardians, as names from `approvers`. Each guardian alone can veto a payment or freeze the group.
    /// Default: `[]`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 32), inner(length(max = 40)))]
    pub guardians: Vec<String>,
    /// The hashes of the vetoes and freezes that are lifted. A veto or freeze is in force again if its hash is removed
    /// from this list. Default: `[]`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 1024))]
    pub lifted: Vec<Digest>,
    /// The policy administrators, as names from `approvers`. In a group with owners, each of them alone can cancel any
    /// payment and resume halted members. Default: `[]`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 32), inner(length(max = 40)))]
    pub administrators: Vec<String>,
    /// A reserve holds most funds at an address from which the chain releases only a share to the group in each window.
    /// `igra reserve new` prints this block. Payments to the reserve skip the maximum amount, approval tiers and
    /// spending limits. See docs/reference/policy.md#reserve.
    ///
    /// The reserve is optional and unaudited.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reserve: Option<ReserveRule>,
}

/// An approval tier: payments above an amount need approvals, a waiting time, or both.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema, BorshSerialize, BorshDeserialize)]
#[serde(deny_unknown_fields)]
#[schemars(!deny_unknown_fields)]
pub struct Above {
    /// The tier applies to payments of more than this amount, in KAS and in quotes.
    pub amount: Kas,
    /// How many of `approvers` must approve the payment. Their signatures on the request count as approvals.
    /// Default: `0`.
    #[serde(default, skip_serializing_if = "is_zero")]
    #[schemars(range(max = 32))]
    pub approvals: u8,
    /// Who may approve, as names from the policy's `approvers`. Default: `[]`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 32), inner(length(max = 40)))]
    pub approvers: Vec<String>,
    /// How long a member holds the payment after first seeing it, for example `12h`. It must be shorter than the
    /// deadline of every source.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub wait: Option<Period>,
}

/// One rule as the database stores it. A new variant goes last.
#[derive(BorshSerialize, BorshDeserialize)]
enum Stored {
    Above(Above),
    Guardian(String),
    Lifted(Digest),
    Administrator(String),
    Reserve(ReserveRule),
}

impl Restrictions {
    /// Whether there is no rule. Files and digests then leave them out.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// The approval tiers that a payment of this amount must satisfy.
    pub fn lines_for(&self, amount: Sompi) -> impl Iterator<Item = &Above> {
        self.above.iter().filter(move |line| amount > line.amount.0)
    }

    /// Each rule as a sentence, for the owners who sign the policy.
    pub fn sentences(&self) -> Vec<String> {
        let Self { above, guardians, lifted, administrators, reserve } = self;
        let guardians =
            guardians.iter().map(|name| format!("{name} alone may veto a payment or freeze the group"));
        let lifted = lifted.iter().map(|stop| format!("the veto or freeze {stop} is lifted"));
        let administrators = administrators.iter().map(|name| {
            format!("{name} alone may permanently cancel any payment, including a bridge's, and clear a halt")
        });
        let people = guardians.chain(lifted).chain(administrators);
        let reserve = reserve.iter().flat_map(ReserveRule::sentences);
        above.iter().map(ToString::to_string).chain(people).chain(reserve).collect()
    }

    /// The approvers that a rule names.
    pub fn names(&self) -> BTreeSet<&String> {
        self.above
            .iter()
            .flat_map(|line| &line.approvers)
            .chain(&self.guardians)
            .chain(&self.administrators)
            .collect()
    }

    /// Checks that each rule can be met, with these approvers and the shortest deadline of a source in seconds.
    ///
    /// # Errors
    /// The key of the first mistake, and what is wrong there.
    pub fn check(&self, approvers: &BTreeSet<&String>, deadline: u64) -> Result<(), (String, String)> {
        let Self { above, guardians, lifted: _, administrators, reserve: _ } = self;
        let check_names = |key: String, names: &[String]| {
            let mut seen = BTreeSet::new();
            match names.iter().find(|name| !approvers.contains(name) || !seen.insert(*name)) {
                Some(name) if approvers.contains(name) => Err((key, format!("{name:?} is listed twice"))),
                Some(name) => Err((key, format!("{name:?} is not among the approvers"))),
                None => Ok(()),
            }
        };
        if above.len() > MAX_TIERS {
            return Err(("above".to_owned(), format!("at most {MAX_TIERS} approval tiers are allowed")));
        }
        for (at, line) in above.iter().enumerate() {
            check_names(format!("above.{at}.approvers"), &line.approvers)?;
            line.check(deadline).map_err(|(key, what)| (format!("above.{at}.{key}"), what))?;
        }
        check_names("guardians".to_owned(), guardians)?;
        check_names("administrators".to_owned(), administrators)
    }
}

impl Above {
    /// The end of the tier's waiting time for a payment that was first seen at `seen`. Both are seconds since 1970.
    pub fn end_of_wait(&self, seen: u64) -> Option<u64> {
        Some(seen.saturating_add(self.wait?.seconds()))
    }

    fn check(&self, deadline: u64) -> Result<(), (&'static str, String)> {
        let (approvals, approvers) = (usize::from(self.approvals), self.approvers.len());
        if approvals > approvers || approvals == 0 && approvers > 0 {
            return Err((
                "approvals",
                format!("must be from 1 to the number of approvers, which is {approvers}"),
            ));
        }
        match self.wait {
            None if approvals == 0 => {
                Err(("approvals", "an approval tier needs approvals, a wait, or both".to_owned()))
            }
            Some(wait) if wait.seconds() >= deadline => Err((
                "wait",
                format!("a source has a deadline of {deadline} seconds, so its payments would expire first"),
            )),
            Some(_) | None => Ok(()),
        }
    }
}

impl fmt::Display for Above {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { amount, approvals, approvers, wait } = self;
        let people = (*approvals > 0).then(|| format!("needs {approvals} of {}", approvers.join(", ")));
        let needs = Vec::from_iter(people.into_iter().chain(wait.map(|wait| format!("waits {wait}"))));
        write!(f, "a payment above {} {}", amount.0, needs.join(", and "))
    }
}

impl BorshSerialize for Restrictions {
    fn serialize<W: io::Write>(&self, writer: &mut W) -> io::Result<()> {
        let Self { above, guardians, lifted, administrators, reserve } = self.clone();
        let rules = above.into_iter().map(Stored::Above).chain(guardians.into_iter().map(Stored::Guardian));
        let rules = rules.chain(lifted.into_iter().map(Stored::Lifted));
        let rules = rules.chain(administrators.into_iter().map(Stored::Administrator));
        let rules = rules.chain(reserve.map(Stored::Reserve));
        BorshSerialize::serialize(&Vec::from_iter(rules), writer)
    }
}

impl BorshDeserialize for Restrictions {
    fn deserialize_reader<R: io::Read>(reader: &mut R) -> io::Result<Self> {
        let mut all = Self::default();
        for rule in Vec::deserialize_reader(reader)? {
            match rule {
                Stored::Above(line) => all.above.push(line),
                Stored::Guardian(name) => all.guardians.push(name),
                Stored::Lifted(stop) => all.lifted.push(stop),
                Stored::Administrator(name) => all.administrators.push(name),
                Stored::Reserve(reserve) => all.reserve = Some(reserve),
            }
        }
        Ok(all)
    }
}

fn is_zero(number: &u8) -> bool {
    *number == 0
}
