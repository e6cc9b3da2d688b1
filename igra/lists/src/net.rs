//! Finds a column with the net amount after a deduction. It compares numbers, so it works in any language.

use super::{DecimalMark, amount, amount_headers::is_only_fee, head::Head};

/// The most columns that are compared. Each pair of them is tried.
const MAX_COLUMNS: usize = 64;
/// An export may round each figure to two decimals by itself.
const ROUNDING_KAS: f64 = 0.01;
/// The relative error of a sum of floating-point numbers, with a margin.
const NOISE: f64 = 1e-14;

/// Two columns that have added up to the amount in each row so far.
struct ColumnPair {
    /// Their positions among the columns that are tried.
    places: [usize; 2],
    sums: [f64; 2],
}

/// The column of `others` that equals `gross` minus a second column in every payment. Neither column has only zeros.
pub(super) fn find(head: &Head<'_>, gross: usize, others: impl Iterator<Item = usize>) -> Option<usize> {
    let others = Vec::from_iter(others.take(MAX_COLUMNS));
    let pairs = (0..others.len()).flat_map(|second| (0..second).map(move |first| [first, second]));
    // An amount that follows both parts is their sum, as in `base,bonus,amount`, unless one of them is a fee.
    let is_deduction = |place: &usize| others[*place] > gross || is_only_fee(head.name(others[*place]));
    let pairs = pairs.filter(|places| places.iter().any(is_deduction));
    let mut pairs = Vec::from_iter(pairs.map(|places| ColumnPair { places, sums: [0.0; 2] }));
    for row in head.payments() {
        if pairs.is_empty() {
            return None;
        }
        // The decimal mark is not known yet.
        let readings = [DecimalMark::Point, DecimalMark::Comma].into_iter().filter_map(|mark| {
            let whole = amount::magnitude(row.field(gross), mark).filter(|whole| *whole > 0.0)?;
            Some((whole, Vec::from_iter(others.iter().map(|at| amount::magnitude(row.field(*at), mark)))))
        });
        let readings = Vec::from_iter(readings);
        // A line without an amount gets its own error.
        if !readings.is_empty() {
            pairs.retain_mut(|parts| readings.iter().any(|(whole, fields)| parts.add(*whole, fields)));
        }
    }
    pairs.iter().filter(|parts| parts.sums.iter().all(|sum| *sum > 0.0)).find_map(|parts| {
        let [first, second] = parts.places.map(|place| others[place]);
        let larger_first = if parts.sums[0] > parts.sums[1] { [first, second] } else { [second, first] };
        larger_first.into_iter().find(|at| !is_only_fee(head.name(*at)))
    })
}

impl ColumnPair {
    /// Counts one row, if its two fields add up to `whole`.
    fn add(&mut self, whole: f64, fields: &[Option<f64>]) -> bool {
        let [Some(first), Some(second)] = self.places.map(|place| fields[place]) else { return false };
        // A tiny fee on top of the amount must not pass as a rounding error.
        let tolerance = ROUNDING_KAS.min(first.min(second) / 2.0) + whole * NOISE;
        let fits = (first + second - whole).abs() <= tolerance;
        if fits {
            self.sums = [self.sums[0] + first, self.sums[1] + second];
        }
        fits
    }
}
