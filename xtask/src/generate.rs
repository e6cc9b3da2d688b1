//! `cargo xtask gen`: writes the generated files in the repository.

pub mod chart_readme;
pub mod fields_page;
mod routes_page;
mod source;
mod tables;

use std::{
    fs,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, bail};

use crate::{
    places::{self, Places},
    programs::{command, output},
    progress::say,
    setup::Tools,
    workspace,
};

/// The namespace and the release name in `manifests/install.yaml`.
const NAMESPACE: &str = "igra-system";
const RELEASE: [&str; 5] = ["template", "igra", "--skip-tests", "--namespace", NAMESPACE];

/// A generated file: its path and the text that it should have.
struct Generated {
    file: PathBuf,
    text: String,
}

/// Writes all generated files. With `check`, nothing is written, and a file that differs is an error.
pub fn run(places: &Places, tools: &Tools, check: bool) -> Result<()> {
    let mut copies = custom_resources(places)?;
    copies.extend(monitoring(places)?);
    let chart = chart_folder(places);
    copies.push(Generated { file: chart.join("README.md"), text: chart_readme::text(&chart)? });
    let mut stale = settle(places, &copies, check)?;
    stale.extend(settle(places, &api_description(places)?, check)?);
    stale.extend(settle(places, &reference_tables(places)?, check)?);
    // The chart is rendered after its copies are written.
    stale.extend(settle(places, &[install_manifest(places, tools)?], check)?);
    if check && !stale.is_empty() {
        bail!("out of date: {}. Run cargo xtask gen", stale.join(", "));
    }
    if stale.is_empty() {
        say("generated files: all up to date");
    } else {
        say(format!("generated files: wrote {}", stale.join(", ")));
    }
    Ok(())
}

/// The custom resource definitions, as plain files, as templates of the chart, and as a page of the manual.
fn custom_resources(places: &Places) -> Result<Vec<Generated>> {
    let scratch = places.own_scratch("generated")?;
    let (plain, chart) = (scratch.join("plain"), scratch.join("chart"));
    let mut operator = command(workspace::built(places, "igra-operator")?, &["crds"]);
    output(operator.arg("--out").arg(&plain).arg("--chart").arg(&chart))?;
    let mut files = files_of(&plain, &places.root.join("crds/generated"))?;
    let templates = "templates/crds";
    files.extend(files_of(&chart.join(templates), &chart_folder(places).join(templates))?);
    files.push(Generated {
        file: places.root.join("docs/reference/fields.md"),
        text: fields_page::text(&plain)?,
    });
    places::remove(&scratch)?;
    Ok(files)
}

/// The OpenAPI description of a signer's API, which the signer prints, and the same as a page of the manual.
fn api_description(places: &Places) -> Result<[Generated; 2]> {
    let text = output(&mut command(workspace::built(places, "igra-signer")?, &["openapi"]))?;
    let page = routes_page::text(&serde_json::from_str(&text)?)?;
    Ok([
        Generated { file: places.root.join("docs/reference/openapi.json"), text },
        Generated { file: places.root.join("docs/reference/routes.md"), text: page },
    ])
}

/// The pages of the reference, with the tables that come from the code.
fn reference_tables(places: &Places) -> Result<Vec<Generated>> {
    let pages = files_below(&places.root.join("docs/reference"), "md")?.into_iter();
    pages.map(|file| Ok(Generated { text: tables::filled(&places.root, &file)?, file })).collect()
}

/// The files with an extension at or below a path, in order.
fn files_below(path: &Path, extension: &str) -> Result<Vec<PathBuf>> {
    if path.is_file() {
        return Ok(Vec::from_iter(
            path.extension().is_some_and(|it| it == extension).then(|| path.to_owned()),
        ));
    }
    let mut files = Vec::new();
    for entry in fs::read_dir(path).with_context(|| format!("could not read {}", path.display()))? {
        files.extend(files_below(&entry?.path(), extension)?);
    }
    files.sort();
    Ok(files)
}

/// Copies of the alerts and dashboards for the chart, because a chart can only read its own files.
fn monitoring(places: &Places) -> Result<Vec<Generated>> {
    let (plain, chart) = (places.root.join("manifests/monitoring"), chart_folder(places).join("monitoring"));
    let mut files = files_of(&plain.join("dashboards"), &chart.join("dashboards"))?;
    files.push(Generated { file: chart.join("rules.yaml"), text: places::read(&plain.join("rules.yaml"))? });
    Ok(files)
}

/// All files of a folder, as the content of files with the same names in another folder.
fn files_of(folder: &Path, kept: &Path) -> Result<Vec<Generated>> {
    let mut files = Vec::new();
    for entry in fs::read_dir(folder).with_context(|| format!("could not read {}", folder.display()))? {
        let entry = entry?;
        files.push(Generated { file: kept.join(entry.file_name()), text: places::read(&entry.path())? });
    }
    files.sort_by(|one, other| one.file.cmp(&other.file));
    Ok(files)
}

fn chart_folder(places: &Places) -> PathBuf {
    places.root.join("charts/igra-operator")
}

fn install_manifest(places: &Places, tools: &Tools) -> Result<Generated> {
    Ok(Generated {
        file: places.root.join("manifests/install.yaml"),
        text: rendered(tools, &chart_folder(places))?,
    })
}

/// The objects of a chart with its default values, for people without helm.
pub fn rendered(tools: &Tools, chart: &Path) -> Result<String> {
    let objects = output(command(&tools.helm, &RELEASE).arg(chart))?;
    let head = "# Rendered from charts/igra-operator by `cargo xtask gen`; not to be edited.\n";
    // Helm creates the namespace by a flag. kubectl needs it as an object, which must come first.
    let namespace = format!("---\napiVersion: v1\nkind: Namespace\nmetadata:\n  name: {NAMESPACE}\n");
    Ok(format!("{head}{namespace}{objects}"))
}

/// Writes the files that differ, unless `check` is set. Returns their names.
fn settle(places: &Places, files: &[Generated], check: bool) -> Result<Vec<String>> {
    let mut stale = Vec::new();
    for one in files {
        if fs::read_to_string(&one.file).is_ok_and(|text| text == one.text) {
            continue;
        }
        stale.push(shown(places, &one.file));
        if !check {
            if let Some(folder) = one.file.parent() {
                places::made(folder.to_path_buf())?;
            }
            places::write(&one.file, &one.text)?;
        }
    }
    Ok(stale)
}

fn shown(places: &Places, file: &Path) -> String {
    file.strip_prefix(&places.root).unwrap_or(file).display().to_string()
}
