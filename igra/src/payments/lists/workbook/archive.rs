//! Checks the unpacked size of a workbook before calamine loads it, and finds the facts that calamine does not report.

use std::{
    collections::HashMap,
    io::{Cursor, Read},
};

use anyhow::{Context, Result, bail, ensure};
use quick_xml::{
    Reader,
    events::{BytesStart, Event},
};
use zip::ZipArchive;

use super::{MAX_SHEETS, UNREADABLE};

/// The memory that calamine takes for a shared string and for a style, however short their XML is.
const STRING_BYTES: usize = 24;
const STYLE_BYTES: usize = 1024;
/// Excel allows 255 characters. Each style gets its own copy of its format and of its font's name.
const MAX_FORMAT_BYTES: usize = 1024;

/// The rows in which the user sees something else than the stored values.
#[derive(Default)]
pub struct Unseen {
    hidden: Option<u32>,
    uncalculated: Option<u32>,
}

#[derive(Default)]
struct Index {
    size_bytes: usize,
    /// The relationship id of each sheet.
    sheets: Vec<String>,
    /// The path for each such id.
    targets: HashMap<String, String>,
}

/// Returns an item for each sheet, in the workbook's order. It unpacks everything, because stated sizes may be false.
pub fn inspect(content: &[u8], max_bytes: usize) -> Result<Vec<Unseen>> {
    let mut archive = ZipArchive::new(Cursor::new(content)).context(UNREADABLE)?;
    let (mut index, mut parts) = (Index::default(), HashMap::new());
    for at in 0..archive.len() {
        let file = archive.by_index(at).context(UNREADABLE)?;
        let (path, mut bytes) = (path_of(&file.name().context(UNREADABLE)?), Vec::new());
        let room = (max_bytes - index.size_bytes) as u64;
        index.size_bytes += file.take(room + 1).read_to_end(&mut bytes).context(UNREADABLE)?;
        let is_xml = path.ends_with(".xml") || path.ends_with(".rels");
        if index.size_bytes <= max_bytes && is_xml && !path.starts_with("customxml/") {
            let unseen = index.read(&path, &bytes).context(UNREADABLE)?;
            parts.insert(path, unseen);
        }
        ensure!(
            index.size_bytes <= max_bytes && index.sheets.len() <= MAX_SHEETS,
            "a workbook may have at most {MAX_SHEETS} sheets, and {} MiB when unpacked: save the list as \
             \"CSV UTF-8\"",
            max_bytes >> 20
        );
    }
    let sheets = index.sheets.iter().map(|id| parts.remove(index.targets.get(id)?));
    sheets.collect::<Option<Vec<_>>>().context(UNREADABLE)
}

impl Unseen {
    pub fn check(&self) -> Result<()> {
        if let Some(row) = self.hidden {
            bail!(
                "row {row} is hidden or filtered out. Show all rows, and delete those that must not be paid"
            );
        }
        if let Some(row) = self.uncalculated {
            bail!(
                "row {row} has a formula without a result: open the workbook in a spreadsheet, and save it"
            );
        }
        Ok(())
    }
}

impl Index {
    fn read(&mut self, path: &str, xml: &[u8]) -> Result<Unseen> {
        let (mut reader, mut unseen) = (Reader::from_reader(xml), Unseen::default());
        reader.config_mut().expand_empty_elements = true;
        let (mut row, mut is_hidden, mut is_text) = (0_u32, false, false);
        let (mut is_in_value, mut lacks_result) = (false, false);
        loop {
            let tag = match reader.read_event()? {
                Event::Start(tag) => tag,
                Event::Text(_) if is_in_value => {
                    lacks_result = false;
                    unseen.hidden = unseen.hidden.or(is_hidden.then_some(row));
                    continue;
                }
                Event::End(tag) => {
                    is_in_value = false;
                    if tag.local_name().into_inner() == "c" && lacks_result {
                        unseen.uncalculated = unseen.uncalculated.or(Some(row));
                    }
                    continue;
                }
                Event::Eof => return Ok(unseen),
                _ => continue,
            };
            match tag.local_name().into_inner() {
                "row" => {
                    row = attribute(&tag, "r").parse().unwrap_or(row.saturating_add(1));
                    is_hidden = matches!(attribute(&tag, "hidden").as_str(), "1" | "true")
                        || attribute(&tag, "ht") == "0";
                }
                "c" => (is_text, lacks_result) = (attribute(&tag, "t") == "str", false),
                "f" => lacks_result = true,
                // An empty text is a result too.
                "v" | "t" => (is_in_value, lacks_result) = (true, lacks_result && !is_text),
                "si" => self.size_bytes += STRING_BYTES,
                "xf" | "font" | "fill" | "border" => self.size_bytes += STYLE_BYTES,
                "numFmt" | "name" => ensure!(tag.len() <= MAX_FORMAT_BYTES, "a cell format is too long"),
                "sheet" if path == "workbook.xml" => self.sheets.push(attribute(&tag, "id")),
                "Relationship" if path == "_rels/workbook.xml.rels" => {
                    self.targets.insert(attribute(&tag, "Id"), path_of(&attribute(&tag, "Target")));
                }
                _ => {}
            }
        }
    }
}

/// The path from the workbook's folder on.
fn path_of(name: &str) -> String {
    name.to_lowercase().replace('\\', "/").trim_start_matches('/').trim_start_matches("xl/").to_owned()
}

fn attribute(tag: &BytesStart<'_>, name: &str) -> String {
    let mut all = tag.attributes();
    let found =
        all.with_checks(false).map_while(Result::ok).find(|it| it.key.local_name().into_inner() == name);
    found.map(|it| it.value.into_owned()).unwrap_or_default()
}
