//! Changes values in a YAML text, and keeps its comments, order and line endings.
//!
//! The YAML library does not say where a value stands. So this module proposes edits by indentation, and accepts one only
//! if the library reads the wanted document from the result.

use std::ops::Range;

use serde_yaml::{Mapping, Value};

/// The text with the wanted content. `None` if its layout allows no such edit.
pub fn keeping_layout(text: &str, wanted: &Value) -> Option<String> {
    let (mut text, mut current) = (text.to_owned(), parse(text)?);
    while current != *wanted {
        let change = Change::make_next(current.as_mapping_mut()?, wanted.as_mapping()?)?;
        let is_right = |proposal: &String| parse(proposal).as_ref() == Some(&current);
        let block = || change.in_block_style(&text)?.into_iter().find(is_right);
        let flow = || change.in_flow_style(&text, is_right);
        // In block style, a list in brackets would be written anew.
        text = if change.appended().is_some() { flow().or_else(block) } else { block().or_else(flow) }?;
    }
    Some(text)
}

/// One field that is added, replaced or removed.
struct Change {
    parents: Vec<String>,
    field: String,
    old: Option<Value>,
    new: Option<Value>,
}

impl Change {
    /// Removes the first difference from `current`, and returns it.
    fn make_next(current: &mut Mapping, wanted: &Mapping) -> Option<Self> {
        let key =
            current.keys().chain(wanted.keys()).find(|key| current.get(*key) != wanted.get(*key))?.clone();
        let (field, new) = (key.as_str()?.to_owned(), wanted.get(&key).cloned());
        if let (Some(Value::Mapping(current)), Some(Value::Mapping(wanted))) = (current.get_mut(&key), &new) {
            let mut change = Self::make_next(current, wanted)?;
            change.parents.insert(0, field);
            return Some(change);
        }
        let old = match new.clone() {
            Some(new) => current.insert(key, new),
            None => current.shift_remove(&key),
        };
        Some(Self { parents: Vec::new(), field, old, new })
    }

    /// The proposal that keeps most comes first.
    fn in_block_style(&self, text: &str) -> Option<Vec<String>> {
        let lines = Vec::from_iter(text.split_inclusive('\n'));
        let mut siblings = 0..lines.len();
        for parent in &self.parents {
            siblings = entry(&lines, siblings, parent)?;
            siblings.start += 1;
        }
        let depth = depth_of(&lines[siblings.clone()])?;
        let whole = entry(&lines, siblings.clone(), &self.field).unwrap_or(siblings.end..siblings.end);
        let Some(new) = &self.new else { return Some(vec![splice(&lines, whole, "", depth)]) };
        let written =
            serde_yaml::to_string(&Mapping::from_iter([(self.field.as_str().into(), new.clone())])).ok()?;
        let mut proposals = Vec::new();
        if !whole.is_empty() {
            let body = whole.start + 1..whole.end;
            if let Some((items, depth)) = self.appended().zip(depth_of(&lines[body.clone()])) {
                proposals.push(splice(
                    &lines,
                    body.end..body.end,
                    &serde_yaml::to_string(items).ok()?,
                    depth,
                ));
            }
            proposals.push(splice(&lines, body, written.split_once('\n')?.1, depth));
        }
        proposals.push(splice(&lines, whole, &written, depth));
        Some(proposals)
    }

    /// For braces and brackets. It writes JSON, so a JSON file stays one.
    fn in_flow_style(&self, text: &str, is_right: impl Fn(&String) -> bool) -> Option<String> {
        let json = |value: &Value| serde_json::to_string(value).unwrap_or_default();
        let (old, new) = match (&self.old, self.appended()) {
            (Some(old), Some(items)) => {
                let comma = if old.get(0).is_some() { ", " } else { "" };
                ("]".to_owned(), format!("{comma}{}]", Vec::from_iter(items.iter().map(json)).join(", ")))
            }
            (Some(old), None) => (json(old), json(self.new.as_ref()?)),
            (None, _) => ("{".to_owned(), format!("{{\"{}\": {}, ", self.field, json(self.new.as_ref()?))),
        };
        text.match_indices(&old)
            .map(|(at, _)| [&text[..at], &new, &text[at + old.len()..]].concat())
            .find(is_right)
    }

    /// The new items of a list that only grows.
    fn appended(&self) -> Option<&[Value]> {
        self.new.as_ref()?.as_sequence()?.strip_prefix(self.old.as_ref()?.as_sequence()?.as_slice())
    }
}

fn parse(text: &str) -> Option<Value> {
    serde_yaml::from_str(text).ok()
}

/// The lines of a field and its value, without the comments that lead to the next field.
fn entry(lines: &[&str], siblings: Range<usize>, field: &str) -> Option<Range<usize>> {
    let depth = depth_of(&lines[siblings.clone()])?;
    let is_named =
        |line: &str| line.split_once(':').is_some_and(|(key, _)| key.trim_matches([' ', '"', '\'']) == field);
    let first = siblings.clone().find(|at| indentation(lines[*at]) == depth && is_named(lines[*at]))?;
    let is_inside = |at: &usize| indentation(lines[*at]) > depth || lines[*at].trim_start().starts_with("- ");
    let following = (first + 1..siblings.end).take_while(|at| is_inside(at) || !has_content(lines[*at]));
    Some(first..following.filter(is_inside).last().unwrap_or(first) + 1)
}

fn depth_of(lines: &[&str]) -> Option<usize> {
    lines.iter().copied().find(|line| has_content(line)).map(indentation)
}

fn has_content(line: &str) -> bool {
    !line.trim().is_empty() && !line.trim_start().starts_with('#') && !line.starts_with("---")
}

fn indentation(line: &str) -> usize {
    line.len() - line.trim_start_matches(' ').len()
}

/// Replaces some lines by a text, which gets this indentation and the line ending of the first line.
fn splice(lines: &[&str], replaced: Range<usize>, new: &str, depth: usize) -> String {
    let ending = if lines.first().is_some_and(|line| line.ends_with("\r\n")) { "\r\n" } else { "\n" };
    let mut text = lines[..replaced.start].concat();
    if !text.is_empty() && !text.ends_with('\n') {
        text += ending;
    }
    text.extend(new.lines().map(|line| format!("{:depth$}{line}{ending}", "")));
    text + &lines[replaced.end..].concat()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_changed_field_is_written() {
        for (before, after) in [
            ("spec:\n  a: 1", "spec:\n  a: 1\n  signed: |\n    x\n"),
            (
                "---\r\n'spec': # why\r\n    a:\r\n    - 1\r\n        # more\r\n\r\n# next\r\nb: 2\r\n",
                "---\r\n'spec': # why\r\n    a:\r\n    - 1\r\n        # more\r\n    signed: |\r\n      x\r\n\r\n# next\r\nb: 2\r\n",
            ),
            (
                "b: |\n  spec:\n    signed: 1\nspec:\n  signed: | # generated\n    x\n  # limit\n  a: 1\n",
                "b: |\n  spec:\n    signed: 1\nspec:\n  signed: | # generated\n    y\n  # limit\n  a: 1\n",
            ),
            ("spec:\n  signed: ''\n  a: 1\n", "spec:\n  signed: |\n    x\n  a: 1\n"),
            ("spec:\n  lifted:\n    - a # May\n", "spec:\n  lifted:\n    - a # May\n    - b\n"),
            ("spec:\n  a: [1]\n  lifted: [a] # May\n", "spec:\n  a: [1]\n  lifted: [a, \"b\"] # May\n"),
            ("metadata:\n  uid: u\n  name: n # ours\nstatus:\n  a: 1\n", "metadata:\n  name: n # ours\n"),
            (r#"{"spec": {"a": 1}}"#, r#"{"spec": {"signed": "x\n", "a": 1}}"#),
            (r#"spec: {"signed": "x\n"} # why"#, r#"spec: {"signed": "y\n"} # why"#),
        ] {
            assert_eq!(keeping_layout(before, &parse(after).unwrap()).as_deref(), Some(after));
        }
    }

    #[test]
    fn an_edit_that_would_change_another_value_is_not_made() {
        let wanted = parse("{spec: {a: 1, signed: x}, copy: {a: 1}}").unwrap();

        assert_eq!(keeping_layout("spec: &shared\n  a: 1\ncopy: *shared\n", &wanted), None);
    }
}
