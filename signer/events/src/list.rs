//! Reads a list of payments in CSV, as programs and spreadsheets write it.

use std::collections::BTreeMap;

use csv::{ReaderBuilder, StringRecord, Trim};
use igra_group::{Network, Sompi};

use crate::Request;

const COLUMNS: [&str; 4] = ["id", "address", "amount", "memo"];
const HEAD: &str = "the first line names the columns: id,address,amount,memo";

/// One line of a list.
#[derive(Debug, PartialEq, Eq)]
pub struct Line {
    /// Counted from 1.
    pub number: usize,
    /// The checked request, or what is wrong with the line.
    pub request: Result<Request, String>,
}

/// Why no line of a list can be read.
#[derive(Debug, thiserror::Error)]
pub enum ListError {
    #[error("it is not a text in UTF-8: save it as \"CSV UTF-8\"")]
    Encoding,
    #[error("it has no column {0:?}; {HEAD}")]
    MissingColumn(&'static str),
    #[error("the column {0:?} is unknown, or is there twice; {HEAD}")]
    StrangeColumn(String),
    #[error(transparent)]
    Csv(#[from] csv::Error),
}

/// Reads all lines as requests of one source. Empty lines are left out.
pub fn read(content: &[u8], source: &str, network: Network) -> Result<Vec<Line>, ListError> {
    let text =
        str::from_utf8(content).map_err(|_| ListError::Encoding)?.replace("\r\n", "\n").replace('\r', "\n");
    let delimiter = text.bytes().find(|byte| b",;\t".contains(byte)).unwrap_or(b',');
    let reader = ReaderBuilder::new()
        .delimiter(delimiter)
        .has_headers(false)
        .flexible(true)
        .trim(Trim::All)
        .from_reader(text.as_bytes());
    let mut rows =
        reader.into_records().filter(|row| !row.as_ref().is_ok_and(|row| row.iter().all(str::is_empty)));
    let columns = columns(&rows.next().transpose()?.unwrap_or_default())?;
    let (mut lines, mut ids) = (Vec::new(), BTreeMap::new());
    for row in rows {
        let row = row?;
        let number = line_number(&row, &text);
        let request = request(&row, &columns, source, network).and_then(|request| {
            match ids.insert(request.id.clone(), number) {
                Some(other) => Err(format!("the id {} is on line {other} too", request.id)),
                None => Ok(request),
            }
        });
        lines.push(Line { number, request });
    }
    Ok(lines)
}

fn columns(head: &StringRecord) -> Result<Vec<String>, ListError> {
    let names: Vec<String> = head.iter().map(str::to_lowercase).collect();
    let count = |name: &str| names.iter().filter(|other| *other == name).count();
    if let Some(missing) = COLUMNS.into_iter().find(|name| *name != "memo" && count(name) == 0) {
        return Err(ListError::MissingColumn(missing));
    }
    // Spreadsheets add empty columns.
    match names.iter().find(|name| !name.is_empty() && (!COLUMNS.contains(&name.as_str()) || count(name) > 1))
    {
        Some(strange) => Err(ListError::StrangeColumn(strange.clone())),
        None => Ok(names),
    }
}

/// The reader counts empty lines as a part of the row that follows them.
fn line_number(row: &StringRecord, text: &str) -> usize {
    let Some(start) = row.position() else { return 0 };
    start.line() as usize + text.bytes().skip(start.byte() as usize).take_while(|byte| *byte == b'\n').count()
}

fn request(
    row: &StringRecord,
    columns: &[String],
    source: &str,
    network: Network,
) -> Result<Request, String> {
    let fields = || columns.iter().zip(row);
    if row.len() != columns.len() || fields().any(|(column, value)| column.is_empty() && !value.is_empty()) {
        return Err(
            "its fields do not fit the columns: is one missing, or is there a comma in an amount or a memo?"
                .to_owned(),
        );
    }
    let field =
        |name: &str| fields().find(|(column, _)| *column == name).map_or("", |(_, value)| value).to_owned();
    let request = Request {
        source: source.to_owned(),
        id: field("id"),
        recipient: field("address"),
        amount: Sompi::from_kas(&field("amount")).map_err(|error| error.to_string())?,
        deadline: None,
        memo: field("memo"),
    };
    request.check(network).map_err(|error| error.message)?;
    Ok(request)
}

#[cfg(test)]
mod tests {
    use igra_keys::test_keys::address;

    use super::*;

    fn lines(text: &str) -> Vec<Line> {
        read(text.replace('@', &address(Network::Simnet, 3)).as_bytes(), "desk", Network::Simnet).unwrap()
    }

    #[test]
    fn lists_from_spreadsheets_read_like_plain_ones() {
        let plain = lines("id,address,amount\na,@,1.5\n");
        assert_eq!(plain[0].request.as_ref().unwrap().amount, Sompi(150_000_000));
        for text in
            ["\u{feff}ID;Address;Amount\r\na;@;1.50\r\n;;\r\n", "amount\tid\taddress\t\r 1.5 \t\"a\"\t@\t"]
        {
            assert_eq!(lines(text), plain, "{text:?}");
        }
    }

    #[test]
    fn every_wrong_line_is_found_with_its_number() {
        let foreign = address(Network::Mainnet, 3);
        let text = format!(
            "id,address,amount,memo\r\na,@,1,\r\n\r\na,@,2,\r\nb,@,1,500,\r\nc,@,\"1,5\",\r\nd,{foreign},1,\r\ne,@,0,\r\nf,@,1"
        );
        let wrong = lines(&text).into_iter().filter(|line| line.request.is_err()).map(|line| line.number);
        assert_eq!(Vec::from_iter(wrong), [4, 5, 6, 7, 8, 9]);
    }
}
