//! Tests with small workbooks. In their XML, `@` stands for a cell with an address.

use std::io::Write;

use igra_group::Network;
use igra_lists::{self as list, DecimalMark, Options};
use rust_xlsxwriter::{Format, Workbook, Worksheet, XlsxError};
use zip::{ZipWriter, write::SimpleFileOptions};

use super::*;

const ADDRESS: &str = "kaspasim:qp4cdvnnlu60ecvadwqyal668at50tdya23z782fcq099hdhsad5kmcw4uhd7";
const HEAD: &str = r#"<row><c t="s"><v>0</v></c><c t="s"><v>1</v></c><c t="s"><v>2</v></c></row>"#;
const SEVEN: &str = "<c><v>7</v></c>";
/// The styles 1 to 4 are a date, euros, KAS and the local currency.
const STYLES: &str = r#"<styleSheet><numFmts><numFmt numFmtId="164" formatCode="0.00\ [$€-407]"/>
<numFmt numFmtId="165" formatCode="0.00 &quot;KAS&quot;_);[Red]-0"/></numFmts><cellXfs><xf numFmtId="0"/>
<xf numFmtId="14"/><xf numFmtId="164"/><xf numFmtId="165"/><xf numFmtId="7"/></cellXfs></styleSheet>"#;

#[test]
fn cells_give_exact_amounts_whatever_the_decimal_mark_is() {
    for (id, amount, expected) in [
        (SEVEN, "<c><v>1.125</v></c>", "7 1.125"),
        (SEVEN, "<c><f>0.1+0.2</f><v>0.30000000000000004</v></c>", "7 0.3"),
        (SEVEN, "<c><v>4.4500000000000455</v></c>", "7 4.45"),
        (SEVEN, "<c><v>0.0100000000093132</v></c>", "7 0.01"),
        (SEVEN, "<c><v>9999999.99999999</v></c>", "7 9999999.99999999"),
        (r#"<c s="1"><v>46143</v></c>"#, r#"<c s="3"><v>1E-8</v></c>"#, "2026-05-01 0.00000001"),
        (r#"<c t="inlineStr"><is><t>007</t></is></c>"#, r#"<c t="str"><v>2,5</v></c>"#, "007 2.5"),
        ("<c><v>1790412345678901234</v></c>", SEVEN, "1.7904123456789E+18 7"),
    ] {
        let rows = format!(r#"{HEAD}<row hidden="1"/><row r="5">{id}@{amount}</row>"#);
        assert_eq!(first_line(&rows, Some(DecimalMark::Comma)).unwrap(), format!("5: {expected}"));
    }
}

#[test]
fn a_cell_that_may_not_be_this_amount_of_kas_is_refused() {
    for (amount, words) in [
        (r#"<c s="1"><v>46143</v></c>"#, "not an amount"),
        (r#"<c s="2"><v>5</v></c>"#, "formatted with \"€\""),
        (r#"<c s="4"><v>5</v></c>"#, "formatted with \"$\""),
        (r#"<c t="e"><v>#REF!</v></c>"#, "not an amount"),
        (r#"<c t="b"><v>1</v></c>"#, "not an amount"),
        (r#"<c t="str"><v>1.250</v></c>"#, "ambiguous"),
        ("<c><v>0.123456789</v></c>", "\"0.123456789\" has more than 8 decimals"),
        ("<c><v>1.0000000001</v></c>", "more than 8 decimals"),
        ("<c><v>0.3333333333333333</v></c>", "more than 8 decimals"),
        ("<c><v>123456789.12345678</v></c>", "15 digits"),
        ("<c><f>1+1</f><v/></c>", "row 2 has a formula without a result"),
    ] {
        let error = first_line(&format!("{HEAD}<row>{SEVEN}@{amount}</row>"), None).unwrap_err();
        assert!(format!("{error:#}").contains(words), "{amount}: {error:#}");
    }
}

#[test]
fn an_amount_is_refused_if_its_format_shows_another_number() {
    let is_read = |code: &str| {
        let styles = STYLES.replace("0.00\\ [$€-407]", &code.replace('"', "&quot;").replace('<', "&lt;"));
        let rows = format!(r#"{HEAD}<row>{SEVEN}@<c s="2"><v>15000</v></c></row>"#);
        read(&workbook_with(&[("visible", &rows)], "s", &styles)).is_ok()
    };
    for code in [
        "0.00,",
        "#,##0,,",
        "0,.0",
        "0.0,\\ \"KAS\"",
        "[<1000]0;0.0,",
        "0\"000\"",
        "0\\.00",
        "0\",\"00",
        "0%",
        ";;;",
    ] {
        assert!(!is_read(code), "{code}");
    }
    for code in [
        "General",
        "#,##0.00",
        "#\\ ##0.0;-0,",
        "0.00E+00",
        "[>=10000000]##\\,##\\,##\\,##0;##,##0",
        "_(* #,##0_);_(* \\(0\\)",
        "[>1]0\" KAS\";0.00\" KAS\"",
    ] {
        assert!(is_read(code), "{code}");
    }
}

#[test]
fn the_name_of_the_sheet_counts_as_a_title() {
    let named = |name: &str| read(&workbook_with(&[("visible", &one_payment())], name, STYLES));
    for name in ["NACHO ", "Salaries in EUR "] {
        let error = named(name).unwrap_err();
        assert!(format!("{error:#}").contains("only KAS can be paid"), "{error:#}");
    }
    for name in ["Sheet", "Tabelle", "Лист", "Marketing", "Payroll May 202"] {
        assert!(named(name).is_ok(), "{name}");
    }
}

#[test]
fn hidden_rows_distant_cells_and_formatted_ids_are_refused() {
    for (row, words) in [
        (r#"<row hidden="true"><c/>@</row>"#, "row 2 is hidden"),
        (r#"<row>@<c r="XFD1048576"><v>1</v></c></row>"#, "256 columns"),
        (r#"<row><c s="3"><v>1</v></c>@</row>"#, "its format adds"),
    ] {
        let error = first_line(&format!("{HEAD}{row}"), None).unwrap_err();
        assert!(format!("{error:#}").contains(words), "{row}: {error:#}");
    }
}

#[test]
fn only_a_payments_own_cells_must_be_in_plain_view() {
    type Change = fn(&mut Worksheet) -> Result<&mut Worksheet, XlsxError>;
    fn struck() -> Format {
        Format::new().set_font_strikethrough()
    }
    let changes: [(Change, Option<&str>); 10] = [
        (|it| it.set_column_hidden(0), Some("the address in A3 is in a hidden column")),
        (|it| it.set_column_range_hidden(1, 2), Some("the amount in B3 is in a hidden column")),
        (|it| it.write_with_format(3, 1, 7, &struck()), Some("B4 is struck through")),
        (
            |it| it.write_rich_string(3, 1, &[(&struck(), "1"), (&Format::new(), "7")]),
            Some("B4 is struck through"),
        ),
        (
            |it| it.merge_range(2, 1, 3, 1, "1.5", &Format::new())?.write(3, 1, 7),
            Some("B4 is hidden under a merged"),
        ),
        (
            |it| it.merge_range(2, 0, 2, 1, ADDRESS, &Format::new())?.write(2, 1, 7),
            Some("B3 is hidden under a merged"),
        ),
        (|it| it.merge_range(0, 0, 0, 2, "May", &Format::new())?.set_row_hidden(0), None),
        (|it| it.merge_range(2, 2, 3, 2, "Sales", &struck()), None),
        (|it| it.set_column_hidden(2), None),
        (|it| it.write(4, 1, 0)?.set_row_hidden(4), None),
    ];
    for (change, words) in changes {
        let mut book = Workbook::new();
        let rows = [["address", "amount", "team"], [ADDRESS, "1.5", "Sales"], [ADDRESS, "7", "Sales"]];
        change(book.add_worksheet().write_row_matrix(1, 0, rows).unwrap()).unwrap();

        let error = read(&book.save_to_buffer().unwrap()).err().map(|error| format!("{error:#}"));

        assert_eq!(error.is_some(), words.is_some(), "{words:?}: {error:?}");
        assert!(error.as_deref().unwrap_or_default().contains(words.unwrap_or_default()), "{error:?}");
    }
}

#[test]
fn exactly_one_visible_sheet_has_the_list() {
    let (notes, bare) = (r#"<row hidden="1">@</row>"#, format!("<row>@{SEVEN}</row>"));
    let wide = r#"<row><c r="NB1"><v>1</v></c></row>"#;

    let (text, sheets) = read(&workbook(&[
        ("visible", notes),
        ("hidden", &bare),
        ("visible", &bare),
        ("visible", HEAD),
        ("visible", wide),
    ]))
    .unwrap();

    assert_eq!(text, format!("\"{ADDRESS}\"\t\"7\"\n"));
    assert_eq!(sheets, r#"Sheet: "s2". Ignored sheets: "s0", "s1" (hidden), "s3", "s4""#);
    let unfinished =
        format!(r#"<row><c t="str"><v>Konto</v></c><c t="str"><v>Due (KAS)</v></c></row>{notes}"#);
    let error = read(&workbook(&[("visible", &unfinished), ("visible", &bare)])).unwrap_err();
    assert!(error.to_string().contains("both have a list"), "{error}");
}

#[test]
fn a_small_file_that_would_fill_the_memory_is_refused() {
    for rows in [" ".repeat(100_000), "<xf/>".repeat(100)] {
        let error = archive::inspect(&workbook(&[("visible", &rows)]), 50_000).err().unwrap();
        assert!(error.to_string().contains("when unpacked"), "{error}");
    }
}

fn read(content: &[u8]) -> Result<(String, String)> {
    super::read(content, None, &Choice::default())
}

fn one_payment() -> String {
    format!("{HEAD}<row>{SEVEN}@{SEVEN}</row>")
}

fn first_line(rows: &str, decimal_mark: Option<DecimalMark>) -> Result<String> {
    let (text, _) = read(&workbook(&[("visible", rows)]))?;
    let options = Options { name: None, decimal_mark, ..Options::default() };
    let line = list::read(text.as_bytes(), "desk", Network::Simnet, &options, &Default::default())?
        .list
        .lines
        .remove(0);
    let request = line.request.map_err(anyhow::Error::msg)?;
    Ok(format!("{}: {} {}", line.number, request.id, request.amount.to_kas()))
}

/// A workbook from the state and the rows of each sheet.
fn workbook(sheets: &[(&str, &str)]) -> Vec<u8> {
    workbook_with(sheets, "s", STYLES)
}

/// Each sheet has this name and a number.
fn workbook_with(sheets: &[(&str, &str)], name: &str, styles: &str) -> Vec<u8> {
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    let mut add = |path: &str, xml: &str| {
        zip.start_file(path, SimpleFileOptions::default()).unwrap();
        zip.write_all(xml.as_bytes()).unwrap();
    };
    let link = |id: &str, kind: &str| {
        format!(r#"<Relationship Id="{id}" Type="/relationships/{kind}" Target="/xl/{id}.xml"/>"#)
    };
    let (mut names, mut links) = (String::new(), String::new());
    for (at, (state, rows)) in sheets.iter().enumerate() {
        let rows = rows.replace('@', r#"<c t="s"><v>3</v></c>"#);
        add(&format!("xl/s{at}.xml"), &format!("<worksheet><sheetData>{rows}</sheetData></worksheet>"));
        names += &format!(r#"<sheet name="{name}{at}" state="{state}" r:id="s{at}"/>"#);
        links += &link(&format!("s{at}"), "worksheet");
    }
    let strings = ["id", "address", "amount", ADDRESS].map(|text| format!("<si><t>{text}</t></si>")).concat();
    add("_rels/.rels", &format!("<Relationships>{}</Relationships>", link("workbook", "officeDocument")));
    add("xl/_rels/workbook.xml.rels", &format!("<Relationships>{links}</Relationships>"));
    add("xl/workbook.xml", &format!("<workbook><sheets>{names}</sheets></workbook>"));
    add("xl/sharedStrings.xml", &format!("<sst>{strings}</sst>"));
    add("xl/styles.xml", styles);
    zip.finish().unwrap().into_inner()
}
