//! Finds the line of a list whose id a spreadsheet may have made from a given one, or the other way round.
//!
//! | id | ids that count as the same |
//! |---|---|
//! | `001234` | `1234`, `1,234`, `1.234,00` |
//! | `1790412345678901234` | `1.79041E+18`, `1790412345678900000` |
//! | `may-1` | `1-May`, `01.Mai`, `5/1/2026`, `46143` |
//! | `1:5` | `01:05:00` |
//! | `true` | `TRUE`, `WAHR`, `1` |

use super::{
    ids::{self, Value},
    lines::ListPayment,
};
use crate::payments::replacements::ids_before;

/// A value is compared with this many on each side, so that a long list to one address does not take quadratic time.
const NEIGHBOURS: usize = 32;

/// The readings of the lines' ids, sorted by address and value.
pub struct Lookalikes<'a>(Vec<(&'a str, Value, &'a ListPayment)>);

impl<'a> Lookalikes<'a> {
    pub fn new(payments: impl Iterator<Item = &'a ListPayment>) -> Self {
        let mut all = Vec::from_iter(payments.flat_map(|payment| {
            let values = ids::values(payment.scope_and_id().1).into_iter();
            values.map(move |value| (payment.request.recipient.as_str(), value, payment))
        }));
        all.sort_unstable_by(|a, b| (a.0, &a.1).partial_cmp(&(b.0, &b.1)).expect("no value is NaN"));
        Self(all)
    }

    /// The lines whose ids a spreadsheet can change, each at least once.
    pub fn payments(&self) -> impl Iterator<Item = &'a ListPayment> {
        self.0.iter().map(|(_, _, payment)| *payment)
    }

    /// The amount does not count, because a spreadsheet may have rounded it too.
    pub fn find(&self, address: &str, id: &str) -> Option<&'a ListPayment> {
        // The file has neither the list's name nor the ending of a replacement.
        let id = ids_before(id).last().unwrap_or(id).strip_prefix(self.0.first()?.2.scope_and_id().0)?;
        ids::values(id).iter().find_map(|value| {
            let at = self.0.partition_point(|(to, other, _)| (*to, other) < (address, value));
            let mut near = self.0[at.saturating_sub(NEIGHBOURS)..].iter().take(2 * NEIGHBOURS);
            near.find(|(to, other, _)| value.may_be(other) && *to == address).map(|(_, _, payment)| *payment)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::payments::lists::results::tests::payment;

    #[test]
    fn an_id_is_found_in_each_form_that_a_spreadsheet_gives_it_and_the_other_way_round() {
        for (id, forms) in [
            (
                "1790412345678901234",
                "1.7904123456789E+018 1,79041E+18 1790412345678900000 1790412345678901248",
            ),
            ("1790498765432109876", "1.79049876543211E+018 1790498765432100000 1,790,498,765,432,110,000"),
            ("1234567", "001234567 1,234,567 1.234.567,00 1'234'567 12,34,567 1234567.0 1.23E+06 '1234567"),
            ("12e3", "12000 1.20E+04"),
            ("+4917", "4917"),
            ("7.10", "7.1 7,1 07.10.26 07.Okt"),
            ("may-1", "1-May 01.Mai 5/1/2026 2026-05-01 46143"),
            ("3-1", "1-Mar 03-janv. 03/01/26"),
            ("SEPT2", "2-Sep"),
            ("2026-05", "May-26 01.05.2026"),
            ("2026-05-01T10:00:00Z", "05/01/26 2026-05-01T10:00"),
            ("1:5", "01:05 01:05:00"),
            ("true", "TRUE WAHR 1"),
        ] {
            for form in forms.split(' ') {
                assert!(is_found(id, form) && is_found(form, id), "{id} {form}");
            }
        }
    }

    #[test]
    fn the_ids_of_the_next_list_are_not_found() {
        for (id, others) in [
            ("1790412345678901234", "1790412345678901235 1.79042E+18"),
            ("1000", "1001 100 inv-1000"),
            ("46143", "46144 46508"),
            ("may-1", "june-1 may-2 may-26"),
            ("2026-05-06", "2026-06-05 2027-05-06"),
            ("1/10/2026", "10/1/2026"),
            ("2026-05-01T10:00", "2026-05-01T11:00"),
        ] {
            for other in others.split(' ') {
                assert!(!is_found(id, other) && !is_found(other, id), "{id} {other}");
            }
        }
    }

    #[test]
    fn a_line_of_a_long_list_is_found_only_for_its_address() {
        let list = Vec::from_iter((0..1000).map(|id| payment((&id.to_string(), "5", ""))));
        let lookalikes = Lookalikes::new(list.iter());
        assert_eq!(lookalikes.find("anna", "700.00").unwrap().request.id, "700");
        assert!(lookalikes.find("bo", "999.00").is_none());
    }

    fn is_found(listed: &str, paid: &str) -> bool {
        Lookalikes::new([payment((listed, "5", ""))].iter()).find("anna", paid).is_some()
    }
}
