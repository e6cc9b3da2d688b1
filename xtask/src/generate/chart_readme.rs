//! Makes the tables of the chart's README from the comments in its values and profiles.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};

use crate::places;

/// The generated part of the README begins after this.
const MARK: &str = "-->\n";

/// The text that the README should have.
pub fn text(chart: &Path) -> Result<String> {
    let old = places::read(&chart.join("README.md"))?;
    let (head, _) =
        old.split_once(MARK).context("the chart's README has lost the comment before its tables")?;
    let mut text = format!("{head}{MARK}\n## Profiles\n\n| profile | purpose |\n|---|---|\n");
    for file in profiles(chart)? {
        let profile = places::read(&file)?;
        let comment: Vec<&str> = profile.lines().map_while(|line| line.strip_prefix("# ")).collect();
        text +=
            &format!("| `{}` | {} |\n", file.file_stem().unwrap_or_default().display(), comment.join(" "));
    }
    text += "\n## Values\n\n| value | default | meaning |\n|---|---|---|\n";
    Ok(text + &rows(&places::read(&chart.join("values.yaml"))?)?)
}

/// The files of the chart's profiles.
pub fn profiles(chart: &Path) -> Result<Vec<PathBuf>> {
    let entries = std::fs::read_dir(chart.join("profiles"))?;
    let mut files = entries.map(|entry| Ok(entry?.path())).collect::<Result<Vec<_>>>()?;
    files.sort();
    Ok(files)
}

/// Each value is on one line, below its comment, and at most one level deep.
fn rows(values: &str) -> Result<String> {
    let (mut rows, mut section, mut comment) = (String::new(), "", Vec::new());
    for line in values.lines() {
        if let Some(words) = line.trim().strip_prefix("# ") {
            comment.push(words);
        } else if let Some(name) = line.strip_suffix(':') {
            section = name;
        } else if let Some((key, default)) = line.split_once(": ") {
            let name = key.strip_prefix("  ").map_or(key.to_owned(), |key| format!("{section}.{key}"));
            ensure!(!comment.is_empty(), "the chart's value {name} needs a comment above it");
            rows += &format!("| `{name}` | `{default}` | {} |\n", std::mem::take(&mut comment).join(" "));
        }
    }
    Ok(rows)
}
