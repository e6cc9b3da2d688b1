//! One hash over all that the coordinators of a run wrote, sent, signed, submitted and reported. A change that only
//! moves code leaves it the same.

use std::fmt::{self, Write};

use igra_core::{Effect, Row, Step};
use igra_group::MemberIndex;

/// The hash of the steps of a run so far.
#[derive(Clone, Debug, Default)]
pub struct Fingerprint(blake3::Hasher);

impl Fingerprint {
    pub(crate) fn add(&mut self, member: MemberIndex, step: &Step) {
        // The rows of a step are one batch, so only the order of those with the same key matters.
        let mut rows: Vec<&Row> = step.writes.iter().collect();
        rows.sort_by_key(|row| (row.family, &row.key));
        for Row { family, key, value, promise } in rows {
            self.text((family, promise, value.is_some()));
            self.bytes(key);
            self.bytes(value.as_deref().unwrap_or_default());
        }
        for effect in &step.effects {
            match effect {
                Effect::Send { to, kind, epoch, sequence, body } => {
                    self.text((to, kind, epoch, sequence));
                    self.bytes(body);
                }
                other => self.text(other),
            }
        }
        self.text((member, &step.ignored, &step.alarms));
    }

    fn bytes(&mut self, bytes: &[u8]) {
        self.0.update(&(bytes.len() as u64).to_le_bytes()).update(bytes);
    }

    fn text(&mut self, value: impl fmt::Debug) {
        let mut text = String::new();
        write!(text, "{value:?}").expect("a string takes any text");
        self.bytes(text.as_bytes());
    }
}

impl fmt::Display for Fingerprint {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.0.finalize().to_hex()[..16])
    }
}
