//! Fills the tables of the manual that come from the code.
//!
//! Such a table follows a line like `<!-- cargo xtask gen: variants crds/src/status.rs Reason -->`. Its heading is written
//! by hand, and its rows are replaced.
//!
//! | line | rows |
//! |---|---|
//! | `variants FILE ENUM` | The variants of an enum, with their comments |
//! | `settings STRUCT FOLDER…` | The fields of a file that serde reads, with their defaults and comments |
//! | `metrics PREFIX FILE…` | The metrics that the files register, with their help texts |

use std::path::Path;

use anyhow::{Context, Result, bail};

use super::source;
use crate::places;

const MARK: &str = "<!-- cargo xtask gen: ";

/// The text of a page, with current rows in its marked tables.
pub fn filled(root: &Path, page: &Path) -> Result<String> {
    let text = places::read(page)?;
    let (mut lines, mut filled) = (text.split_inclusive('\n').peekable(), String::new());
    while let Some(line) = lines.next() {
        filled.push_str(line);
        let Some(words) = line.strip_prefix(MARK).and_then(|rest| rest.trim_end().strip_suffix("-->")) else {
            continue;
        };
        let old = Vec::from_iter(std::iter::from_fn(|| lines.next_if(|line| line.starts_with('|'))));
        let context = || format!("could not fill the table `{}` of {}", words.trim(), page.display());
        filled.extend(
            old.get(..2).context("no heading follows the line").with_context(context)?.iter().copied(),
        );
        for cells in rows(root, words).with_context(context)? {
            filled.push_str(&row(&cells));
        }
    }
    Ok(filled)
}

/// A row of a table in `docs/reference`.
pub fn row(cells: &[String]) -> String {
    let cell =
        |text: &String| Vec::from_iter(text.split_whitespace().map(linked)).join(" ").replace('|', "\\|");
    format!("| {} |\n", Vec::from_iter(cells.iter().map(cell)).join(" | "))
}

fn rows(root: &Path, words: &str) -> Result<Vec<Vec<String>>> {
    let paths = |names: &[&str]| Vec::from_iter(names.iter().map(|name| root.join(name)));
    let rows = match Vec::from_iter(words.split_whitespace()).as_slice() {
        ["variants", file, name] => source::variants(&places::read(&root.join(file))?, name)?,
        ["settings", name, folders @ ..] => source::settings(&read_all(&paths(folders))?, name)?,
        ["metrics", prefix, files @ ..] => source::metrics(&read_all(&paths(files))?, prefix)?,
        _ => bail!("there is no such kind of table"),
    };
    match rows.iter().find(|cells| cells.last().is_none_or(String::is_empty)) {
        Some(cells) => bail!("{} has no comment", cells[0]),
        None if rows.is_empty() => bail!("it has no rows"),
        None => Ok(rows),
    }
}

fn read_all(paths: &[std::path::PathBuf]) -> Result<Vec<String>> {
    let mut texts = Vec::new();
    for path in paths {
        for file in super::files_below(path, "rs")? {
            texts.push(places::read(&file)?);
        }
    }
    Ok(texts)
}

/// Turns a word that is the path of a page into a link, which has the words of its section or of its file.
fn linked(word: &str) -> String {
    let path = word.trim_start_matches('(').trim_end_matches(['.', ',', ';', ':', ')']);
    let Some(page) = path.strip_prefix("docs/").filter(|page| page.contains(".md")) else {
        return word.to_owned();
    };
    let name = page.rsplit(['/', '#']).next().unwrap_or(page).trim_end_matches(".md").replace('-', " ");
    let target = page.strip_prefix("reference/").map_or_else(|| format!("../{page}"), str::to_owned);
    word.replace(path, &format!("[{name}]({target})"))
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    const HEAD: &str =
        "Before.\n\n<!-- cargo xtask gen: variants code.rs Code -->\n| code | meaning |\n|---|---|\n";

    #[test]
    fn the_rows_are_replaced_and_the_rest_stays() {
        let filled = fill("enum Code {\n/// A | B.\nLate }").unwrap();

        assert_eq!(filled, format!("{HEAD}| `Late` | A \\| B. |\n\nAfter.\n"));
    }

    #[test]
    fn a_missing_comment_is_an_error() {
        let error = format!("{:#}", fill("enum Code { Late }").unwrap_err());

        assert!(error.ends_with("page.md: `Late` has no comment"), "{error}");
    }

    #[test]
    fn the_path_of_a_page_becomes_a_link() {
        let row = row(&[format!("See {0}/runbook.md#start-here, or ({0}/reference/api.md).", "docs")]);

        assert_eq!(row, "| See [start here](../runbook.md#start-here), or ([api](api.md)). |\n");
    }

    fn fill(code: &str) -> Result<String> {
        let folder = tempfile::tempdir().unwrap();
        fs::write(folder.path().join("code.rs"), code).unwrap();
        fs::write(folder.path().join("page.md"), format!("{HEAD}| `Old` | Gone. |\n\nAfter.\n")).unwrap();
        filled(folder.path(), &folder.path().join("page.md"))
    }
}
