//! Changes values in a YAML text, and keeps its comments, order and line endings.
//!
//! The YAML library does not say where a value stands. So this module proposes edits by indentation, and accepts one only
//! if the library reads the wanted document from the result.
//!
//! `yamlpatch` keeps comments too, but cannot append to a list in brackets.

use std::ops::Range;

use serde_yaml::{Mapping, Value};

/// The text with the wanted content. `None` if its layout allows no such edit.
pub fn keeping_layout(text: &str, wanted: &Value) -> Option<String> {
    let (mut text, mut current) = (text.to_owned(), parse(text)?);
    while current != *wanted {
        let change = FieldChange::make_next(current.as_mapping_mut()?, wanted.as_mapping()?)?;
        let is_right = |proposal: &String| parse(proposal).as_ref() == Some(&current);
        let block = || change.in_block_style(&text)?.into_iter().find(is_right);
        let flow = || change.in_flow_style(&text, is_right);
        // Block style rewrites a list in brackets, so it comes first only if the list is empty and no comment is lost.
        let is_empty = change.old.as_ref().is_some_and(|old| old.get(0).is_none());
        let has_comments = |proposal: &String| proposal.matches('#').count() >= text.matches('#').count();
        text = match change.appended() {
            Some(_) => block().filter(|it| is_empty && has_comments(it)).or_else(flow).or_else(block),
            None => change.without_word(&text, is_right).or_else(block).or_else(flow),
        }?;
    }
    Some(text)
}

struct FieldChange {
    parents: Vec<Parent>,
    field: String,
    old: Option<Value>,
    new: Option<Value>,
}

/// One step from a mapping or a list to a value in it.
enum Parent {
    Field(String),
    Item(usize),
}

impl FieldChange {
    /// Removes the first difference from `current`, and returns it.
    fn make_next(current: &mut Mapping, wanted: &Mapping) -> Option<Self> {
        let key =
            current.keys().chain(wanted.keys()).find(|key| current.get(*key) != wanted.get(*key))?.clone();
        let (field, new) = (key.as_str()?.to_owned(), wanted.get(&key).cloned());
        let inner = current.get_mut(&key).zip(new.as_ref());
        if let Some(mut change) = inner.and_then(|(current, wanted)| Self::make_inside(current, wanted)) {
            change.parents.insert(0, Parent::Field(field));
            return Some(change);
        }
        let old = match new.clone() {
            Some(new) => current.insert(key, new),
            None => current.shift_remove(&key),
        };
        Some(Self { parents: Vec::new(), field, old, new })
    }

    /// `None` if the value has to be replaced as a whole.
    fn make_inside(current: &mut Value, wanted: &Value) -> Option<Self> {
        match (current, wanted) {
            (Value::Mapping(current), Value::Mapping(wanted)) => Self::make_next(current, wanted),
            (Value::Sequence(current), Value::Sequence(wanted)) if current.len() == wanted.len() => {
                let at = current.iter().zip(wanted).position(|(current, wanted)| current != wanted)?;
                let mut change = Self::make_inside(&mut current[at], &wanted[at])?;
                change.parents.insert(0, Parent::Item(at));
                Some(change)
            }
            (_, _) => None,
        }
    }

    /// The proposal that keeps most comes first.
    fn in_block_style(&self, text: &str) -> Option<Vec<String>> {
        let lines = Vec::from_iter(text.split_inclusive('\n'));
        // Blank out each parent's dash, so that an item's first field aligns with its siblings.
        let mut undashed = Vec::from_iter(lines.iter().map(|line| (*line).to_owned()));
        let mut siblings = 0..lines.len();
        for parent in &self.parents {
            match parent {
                Parent::Field(name) => {
                    siblings = entry(&undashed, siblings, name)?;
                    siblings.start += 1;
                }
                Parent::Item(at) => {
                    siblings = item(&undashed, siblings, *at)?;
                    undashed[siblings.start] = undashed[siblings.start].replacen('-', " ", 1);
                }
            }
        }
        let depth = depth_of(&undashed[siblings.clone()])?;
        let whole = entry(&undashed, siblings.clone(), &self.field).unwrap_or(siblings.end..siblings.end);
        let Some(new) = &self.new else { return Some(vec![splice(&lines, whole, "", depth)]) };
        let written =
            serde_yaml::to_string(&Mapping::from_iter([(self.field.as_str().into(), new.clone())])).ok()?;
        let mut proposals = Vec::new();
        if !whole.is_empty() {
            let body = whole.start + 1..whole.end;
            if let Some((items, depth)) = self.appended().zip(depth_of(&undashed[body.clone()])) {
                proposals.push(splice(
                    &lines,
                    body.end..body.end,
                    &serde_yaml::to_string(items).ok()?,
                    depth,
                ));
            }
            if let Some(item) = self.removed().and_then(|at| item(&undashed, body.clone(), at)) {
                let comments =
                    String::from_iter(undashed[item.clone()].iter().filter(|it| !has_content(it)).cloned());
                proposals.push(splice(&lines, item, &comments, 0));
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

    /// Removes a name from a list in brackets.
    fn without_word(&self, text: &str, is_right: impl Fn(&String) -> bool) -> Option<String> {
        let word = self.old.as_ref()?[self.removed()?].as_str()?;
        let spellings = [word.to_owned(), format!("\"{word}\""), format!("'{word}'")];
        let mut parts = spellings.iter().flat_map(|it| [format!("{it}, "), format!(", {it}"), it.clone()]);
        parts.find_map(|part| {
            text.match_indices(&part)
                .map(|(at, _)| [&text[..at], &text[at + part.len()..]].concat())
                .find(&is_right)
        })
    }

    /// The position of the first item that a shortened list has lost.
    fn removed(&self) -> Option<usize> {
        let new = self.new.as_ref()?.as_sequence()?;
        self.old.as_ref()?.as_sequence()?.iter().position(|item| !new.contains(item))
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
fn entry(lines: &[String], siblings: Range<usize>, field: &str) -> Option<Range<usize>> {
    let depth = depth_of(&lines[siblings.clone()])?;
    let is_named =
        |line: &str| line.split_once(':').is_some_and(|(key, _)| key.trim_matches([' ', '"', '\'']) == field);
    let first = siblings.clone().find(|at| indentation(&lines[*at]) == depth && is_named(&lines[*at]))?;
    let is_inside =
        |at: &usize| indentation(&lines[*at]) > depth || lines[*at].trim_start().starts_with("- ");
    let following = (first + 1..siblings.end).take_while(|at| is_inside(at) || !has_content(&lines[*at]));
    Some(first..following.filter(is_inside).last().unwrap_or(first) + 1)
}

/// The lines of one item of a list in block style.
fn item(lines: &[String], list: Range<usize>, number: usize) -> Option<Range<usize>> {
    let depth = depth_of(&lines[list.clone()])?;
    let has_dash = |at: &usize| indentation(&lines[*at]) == depth && lines[*at][depth..].starts_with('-');
    let mut firsts = list.clone().filter(has_dash).skip(number);
    Some(firsts.next()?..firsts.next().unwrap_or(list.end))
}

fn depth_of(lines: &[String]) -> Option<usize> {
    lines.iter().map(String::as_str).find(|line| has_content(line)).map(indentation)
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
            ("allow: []\nb: 1\n", "allow:\n- a\nb: 1\n"),
            ("allow: [] # none\n", "allow: [\"a\"] # none\n"),
            (
                "s:\n- api: {to: [a]}\n# why\n- api: # 2\n    to:\n    - a # 3\n  name: n\n",
                "s:\n- api: {to: [a]}\n# why\n- api: # 2\n    to:\n    - a # 3\n    - b\n  name: n\n",
            ),
            ("s:\n  # why\n  - api: {to: [a]}\n", "s:\n  # why\n  - api: {to: [a, \"b\"]}\n"),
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
