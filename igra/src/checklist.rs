//! Shows the items of the production checklist, and parses their names.

use clap::builder::{PossibleValuesParser, TypedValueParser};
use igra_config::text::visible;
use igra_crds::checklist::{Id, Item, ItemStatus};

/// A line for each item, and one for its fix.
pub fn table(items: &[Item]) -> String {
    let lines = |Item { id, status, message, fix }: &Item| {
        let fix = fix.as_ref().filter(|_| *status != ItemStatus::Accepted);
        let fix = fix.map(|fix| format!("{:>25} {}\n", "fix:", visible(fix))).unwrap_or_default();
        format!("{status:<9} {id:<15} {}\n{fix}", visible(message))
    };
    items.iter().map(lines).collect()
}

/// Parses the name of one of these items.
pub fn one_of(items: &'static [Id]) -> impl TypedValueParser<Value = Id> {
    PossibleValuesParser::new(items.iter().map(<&str>::from)).try_map(|name| name.parse::<Id>())
}
