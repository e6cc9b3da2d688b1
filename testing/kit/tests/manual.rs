//! Checks the links of the manual, the references to it in messages, alerts and comments, and the advised kubectl commands.

use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
    sync::LazyLock,
};

use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};
use regex::Regex;

const NONE: [&str; 0] = [];

#[test]
fn every_link_leads_to_a_file_and_a_heading() {
    let broken = files(&root(), &["md"]).into_iter().flat_map(|page| {
        broken_links(&page).into_iter().map(move |link| format!("{}: {link}", page.display()))
    });

    assert_eq!(Vec::from_iter(broken), NONE);
}

#[test]
fn a_link_to_a_missing_file_or_heading_is_noticed() {
    let folder = tempfile::tempdir().unwrap();
    let page = folder.path().join("page.md");
    let text = "# 1. A `group`'s name\n\n```sh\n# comment [a](example.md)\n```\n\n\
                [a](#1-a-groups-name) [b](page.md#comment) [c](gone.md) ![d](gone.png) [e](https://example.org)";
    fs::write(&page, text).unwrap();

    assert_eq!(broken_links(&page), ["page.md#comment", "gone.md", "gone.png"]);
}

#[test]
fn every_page_and_section_that_a_message_or_alert_names_exists() {
    let mention = Regex::new(r#"(?:"([^"\n]+)" in )?(docs/[a-z0-9/-]+\.md)(#[a-z0-9-]+)?"#).unwrap();
    let continued_literal = Regex::new(r"\\\n *").unwrap();
    let (mut count, mut broken) = (0, Vec::new());

    for file in files(&root(), &["rs", "yaml", "toml", "txt", "tpl", "json", "py", "mts"]) {
        let text = String::from_utf8_lossy(&fs::read(&file).unwrap()).into_owned();
        let text = continued_literal.replace_all(&text, "").replace("\\\"", "\"");
        for found in mention.captures_iter(&text) {
            let heading = found.get(1).map(|heading| anchor(heading.as_str()));
            let section = heading.as_deref().or(found.get(3).map(|link| &link.as_str()[1..]));
            count += 1;
            if !exists(&root().join(&found[2]), section) {
                broken.push(format!("{}: {}", file.display(), &found[0]));
            }
        }
    }

    assert!(count > 100, "only {count} references were found");
    assert_eq!(broken, NONE);
}

/// Flux removes a field that kubectl has set under its own name.
#[test]
fn every_advised_patch_annotation_and_label_names_our_field_manager() {
    let is_advice = |file: &PathBuf| {
        let path = file.strip_prefix(root()).unwrap();
        !path.iter().any(|part| part == "testing" || part == "tests")
    };
    let files = files(&root(), &["md", "rs", "yaml", "txt", "tpl", "sh"]).into_iter().filter(is_advice);

    let lacking = files.flat_map(|file| {
        let commands = without_field_manager(&String::from_utf8_lossy(&fs::read(&file).unwrap()));
        commands.into_iter().map(move |command| format!("{}: {command}", file.display()))
    });

    assert_eq!(Vec::from_iter(lacking), NONE);
}

#[test]
fn a_command_without_our_field_manager_is_noticed() {
    let text = "`kubectl patch` kubectl label a --field-manager=igra b && kubectl \\\n  annotate c d\n";

    assert_eq!(without_field_manager(text), ["kubectl annotate c d"]);
}

#[test]
fn the_index_links_to_every_page() {
    let docs = root().join("docs");
    let listed = |index: PathBuf| {
        let folder = index.parent().unwrap().to_owned();
        links(&index).into_iter().filter_map(move |link| folder.join(link).canonicalize().ok())
    };
    let listed = BTreeSet::from_iter(
        ["README.md", "internals/README.md", "internals/decisions/README.md"]
            .into_iter()
            .flat_map(|it| listed(docs.join(it))),
    );

    let unlisted = files(&docs, &["md"]).into_iter().filter(|page| !listed.contains(page));

    assert_eq!(Vec::from_iter(unlisted), Vec::<PathBuf>::new());
}

#[test]
fn only_the_page_of_releases_names_their_commits() {
    let table = root().join("docs/reference/releases.md");
    let (text, commit) = (fs::read_to_string(&table).unwrap(), Regex::new(r"\| `([0-9a-f]{7})").unwrap());
    let commits = Vec::from_iter(commit.captures_iter(&text).map(|found| found[1].to_owned()));
    let names_a_commit = |page: &PathBuf| {
        let text = fs::read_to_string(page).unwrap();
        commits.iter().any(|commit| text.contains(commit.as_str()))
    };

    let pages = files(&root(), &["md"]).into_iter().filter(names_a_commit);

    assert_eq!(commits.len(), releases().count(), "each frozen release needs its commit in the table");
    assert_eq!(Vec::from_iter(pages), [table]);
}

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").canonicalize().unwrap()
}

/// The folders with the frozen files of releases.
fn releases() -> impl Iterator<Item = PathBuf> {
    let entries = fs::read_dir(root().join("releases")).unwrap();
    entries.map(|entry| entry.unwrap().path()).filter(|folder| folder.join("answers.json").is_file())
}

/// The files with these extensions below a folder, in order, without build output and frozen files.
fn files(folder: &Path, extensions: &[&str]) -> Vec<PathBuf> {
    let paths = BTreeSet::from_iter(fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()));
    let is_skipped = |path: &PathBuf| {
        [".git", "target", "dist", "node_modules"].iter().any(|name| path.ends_with(name))
            || releases().any(|release| release == *path)
    };
    let mut found = Vec::new();
    for path in paths {
        if path.is_dir() && !is_skipped(&path) {
            found.extend(files(&path, extensions));
        } else if path.extension().is_some_and(|extension| extensions.iter().any(|it| extension == *it)) {
            found.push(path);
        }
    }
    found
}

/// `{MANAGER}` is the flag in `igra/src/cluster/kubectl.rs`, which builds the commands in `igra`'s messages.
fn without_field_manager(text: &str) -> Vec<String> {
    static COMMAND: LazyLock<Regex> =
        LazyLock::new(|| Regex::new(r"kubectl[ \n]+(?:patch|annotate|label)[ \n][^`&;\n]+").unwrap());
    let text = Vec::from_iter(text.split("\\\n").map(str::trim_start)).concat();
    let commands = COMMAND.find_iter(&text).map(|found| found.as_str().to_owned());
    commands.filter(|it| !it.contains("--field-manager=igra") && !it.contains("{MANAGER}")).collect()
}

fn broken_links(page: &Path) -> Vec<String> {
    let mut links = links(page);
    links.retain(|link| !link.contains("://") && !leads_somewhere(page, link));
    links
}

fn leads_somewhere(page: &Path, link: &str) -> bool {
    let (file, section) = link.split_once('#').map_or((link, None), |(file, it)| (file, Some(it)));
    let target = if file.is_empty() { page.to_owned() } else { page.with_file_name(file) };
    exists(&target, section)
}

fn links(page: &Path) -> Vec<String> {
    let text = fs::read_to_string(page).unwrap();
    let target = |event| match event {
        Event::Start(Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. }) => Some(dest_url.to_string()),
        _ => None,
    };
    Parser::new_ext(&text, Options::ENABLE_TABLES).filter_map(target).collect()
}

fn exists(file: &Path, section: Option<&str>) -> bool {
    file.exists() && section.is_none_or(|section| anchors(file).contains(section))
}

fn anchors(page: &Path) -> BTreeSet<String> {
    let text = fs::read_to_string(page).unwrap();
    let (mut anchors, mut heading) = (BTreeSet::new(), String::new());
    for event in Parser::new_ext(&text, Options::ENABLE_TABLES) {
        match event {
            Event::Start(Tag::Heading { .. }) => heading.clear(),
            Event::Text(words) | Event::Code(words) => heading.push_str(&words),
            Event::End(TagEnd::Heading(_)) => anchors.extend([anchor(&heading)]),
            Event::InlineHtml(tag) => {
                anchors.extend(tag.strip_prefix("<a id=\"").map(|id| id.trim_end_matches("\">").to_owned()));
            }
            _ => {}
        }
    }
    anchors
}

/// A heading's anchor, as viewers of Markdown make it.
fn anchor(heading: &str) -> String {
    let kept = heading.chars().filter(|letter| letter.is_alphanumeric() || " -_".contains(*letter));
    kept.collect::<String>().to_lowercase().replace(' ', "-")
}
