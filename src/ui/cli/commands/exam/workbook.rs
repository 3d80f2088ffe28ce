//! Reads the sheets of an `.xlsx` or `.ods` workbook as tab-separated text, so that a class list in a workbook is
//! parsed by the rules for CSV.
//!
//! Invariant: time and memory are bounded by the limits below, however small the file is.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;
use std::io::{self, Cursor, Read as _};

use calamine::{Data, Ods, Reader as _, SheetType, SheetVisible, Xlsx};
use zip::ZipArchive;

use crate::scenario::limits::format_mebibytes;
use crate::ui_texts::exam_command::ExamText;
use crate::ui_texts::{Key as _, Lang};

use super::ods_scan::scan_ods_content;

/// The limit on the unpacked files, and on the text of all cells. A list of 10,000 students needs half of it.
pub(super) const MAX_BYTES: usize = 32 << 20;
/// The limit on the cells of all sheets, including the empty ones between others.
pub(super) const MAX_CELLS: usize = 2_000_000;
/// A spreadsheet keeps only 15 significant digits, so a number of this size or more may be rounded.
const FIRST_ROUNDED_NUMBER: f64 = 1e15;
const ODS_CONTENT: &str = "content.xml";

/// A cell's row and column, counted from 0.
pub(super) type Position = (usize, usize);

/// Why a workbook cannot be read. Rows are counted from 1.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum WorkbookError {
    Damaged(String),
    TooLarge,
    SheetTooLarge { sheet: String, row: usize },
    UnsavedFormula { sheet: String, row: usize },
}

impl WorkbookError {
    pub(super) fn text(self, lang: Lang) -> String {
        let at = |text: ExamText, sheet: String, row: usize| {
            text.fill(lang, &[("sheet", sheet), ("row", row.to_string())])
        };
        match self {
            Self::Damaged(reason) => ExamText::WorkbookDamaged.fill(lang, &[("reason", reason)]),
            Self::TooLarge => {
                ExamText::WorkbookTooLarge.fill(lang, &[("size", format_mebibytes(MAX_BYTES))])
            }
            Self::SheetTooLarge { sheet, row } => at(ExamText::SheetTooLarge, sheet, row),
            Self::UnsavedFormula { sheet, row } => at(ExamText::UnsavedFormula, sheet, row),
        }
    }
}

pub(super) fn damaged(error: impl Display) -> WorkbookError {
    // A library's message can quote any amount of the file.
    WorkbookError::Damaged(error.to_string().chars().take(100).collect())
}

/// A visible sheet that is not empty.
#[derive(Debug)]
pub(super) struct Sheet {
    pub(super) name: String,
    /// The rows that are not empty, with tabs between their cells.
    pub(super) text: String,
    /// The sheet's row number for each line of `text`.
    pub(super) row_numbers: Vec<usize>,
}

/// The cells of a sheet that are not empty.
struct SheetCells {
    name: String,
    cells: BTreeMap<Position, String>,
}

/// Whether the bytes begin like a zip file, which both formats are.
pub(crate) fn is_workbook(bytes: &[u8]) -> bool {
    bytes.starts_with(b"PK\x03\x04")
}

pub(super) fn read_sheets(bytes: &[u8]) -> Result<Vec<Sheet>, WorkbookError> {
    let sheets = match unpack_ods_content(bytes)? {
        Some(content) => read_ods(bytes, &content)?,
        None => read_xlsx(bytes)?,
    };
    let mut cells_left = MAX_CELLS;
    let filled = sheets.into_iter().filter(|sheet| !sheet.cells.is_empty());
    filled.map(|sheet| sheet.into_text(&mut cells_left)).collect()
}

/// Unpacks every file once, which checks its checksum and its real size; `calamine` limits neither. Returns the
/// content of an `.ods` file, or `None` for another format.
fn unpack_ods_content(bytes: &[u8]) -> Result<Option<Vec<u8>>, WorkbookError> {
    let mut archive = ZipArchive::new(Cursor::new(bytes)).map_err(damaged)?;
    if archive.decompressed_size().is_some_and(|size| size > MAX_BYTES as u128) {
        return Err(WorkbookError::TooLarge);
    }

    let mut bytes_left = MAX_BYTES as u64;
    let mut content = None;
    for index in 0..archive.len() {
        let entry = archive.by_index(index).map_err(damaged)?;
        let name = entry.name().map_err(damaged)?;
        let is_content = name.eq_ignore_ascii_case(ODS_CONTENT);
        if is_content && content.is_some() {
            return Err(damaged(name));
        }
        let mut limited = entry.take(bytes_left + 1);
        let size = if is_content {
            io::copy(&mut limited, content.insert(Vec::new()))
        } else {
            io::copy(&mut limited, &mut io::sink())
        };
        bytes_left =
            bytes_left.checked_sub(size.map_err(damaged)?).ok_or(WorkbookError::TooLarge)?;
    }
    Ok(content)
}

fn is_shown(sheet: &calamine::Sheet) -> bool {
    sheet.typ == SheetType::WorkSheet && sheet.visible == SheetVisible::Visible
}

fn read_ods(bytes: &[u8], content: &[u8]) -> Result<Vec<SheetCells>, WorkbookError> {
    let padded_numbers = scan_ods_content(content)?;
    let mut workbook = Ods::new(Cursor::new(bytes)).map_err(damaged)?;
    let mut sheets = Vec::new();
    let mut names = BTreeSet::new();
    for (index, sheet) in workbook.sheets_metadata().to_vec().into_iter().enumerate() {
        if !is_shown(&sheet) || !names.insert(sheet.name.clone()) {
            continue;
        }
        let range = workbook.worksheet_range(&sheet.name).map_err(damaged)?;
        let (top, left) = range.start().unwrap_or_default();
        let mut cells = BTreeMap::new();
        for (row, column, value) in range.used_cells() {
            let position = (top as usize + row, left as usize + column);
            let digits = padded_numbers.get(&(index, position)).copied();
            cells.insert(position, cell_text(value, digits.unwrap_or(0)));
        }
        cells.retain(|_, text| !text.is_empty());
        sheets.push(SheetCells { name: sheet.name, cells });
    }
    Ok(sheets)
}

/// Reads cell by cell, because `worksheet_range` would allocate the whole rectangle around them.
fn read_xlsx(bytes: &[u8]) -> Result<Vec<SheetCells>, WorkbookError> {
    let mut workbook = Xlsx::new(Cursor::new(bytes)).map_err(damaged)?;
    let mut sheets = Vec::new();
    // Many cells can refer to one shared string, and many sheets to one file, so the unpacked size
    // does not limit the amount of text.
    let mut bytes_left = MAX_BYTES;
    for sheet in workbook.sheets_metadata().to_vec().into_iter().filter(is_shown) {
        let mut reader = workbook.worksheet_cells_reader(&sheet.name).map_err(damaged)?;
        let mut cells = BTreeMap::new();
        let mut without_value = BTreeSet::new();
        while let Some((cell, style)) = reader.next_cell_with_style_id().map_err(damaged)? {
            let format = reader.styles().get(style).and_then(|style| style.number_format.as_ref());
            let code = format.map_or("", |format| format.format_code.as_str());
            let digits = if code.bytes().all(|byte| byte == b'0') { code.len() } else { 0 };
            let value = Data::from(cell.get_value().clone());
            let text = cell_text(&value, digits);
            let cost = text.len() + MAX_BYTES / MAX_CELLS;
            bytes_left = bytes_left.checked_sub(cost).ok_or(WorkbookError::TooLarge)?;

            let (row, column) = cell.get_position();
            if value == Data::Empty {
                without_value.insert((row, column));
            } else if !text.is_empty() {
                cells.insert((row as usize, column as usize), text);
            }
        }
        drop(reader);

        // A library that generates workbooks stores formulas without their results. Refuse such a
        // cell instead of reading it as empty.
        let mut reader = workbook.worksheet_cells_reader(&sheet.name).map_err(damaged)?;
        while !without_value.is_empty()
            && let Some(cell) = reader.next_formula().map_err(damaged)?
        {
            if without_value.remove(&cell.get_position()) && !cell.get_value().is_empty() {
                let row = cell.get_position().0 as usize + 1;
                return Err(WorkbookError::UnsavedFormula { sheet: sheet.name, row });
            }
        }
        sheets.push(SheetCells { name: sheet.name, cells });
    }
    Ok(sheets)
}

/// A cell as a spreadsheet writes it to CSV. `digits` is the width to which its format pads a number with zeros.
fn cell_text(value: &Data, digits: usize) -> String {
    match value {
        // Write an exponent, so that the class list's checks recognize the ID as rounded.
        Data::Float(number) if *number >= FIRST_ROUNDED_NUMBER => {
            format!("{number:E}").replace('E', "E+")
        }
        Data::Float(_) | Data::Int(_) => {
            let number = value.to_string();
            "0".repeat(digits.saturating_sub(number.len())) + &number
        }
        // A date is stored as a number of days, which would be mistaken for an ID.
        Data::DateTime(time) => {
            let (year, month, day, ..) = time.to_ymd_hms_milli();
            format!("{year:04}-{month:02}-{day:02}")
        }
        Data::String(text) | Data::DateTimeIso(text) | Data::DurationIso(text) => {
            text.replace("\r\n", "\n").replace('\r', "\n").trim().to_owned()
        }
        Data::Bool(_) | Data::Error(_) | Data::Empty => value.to_string(),
    }
}

impl SheetCells {
    /// Leaves out the empty rows and columns, so that a stray cell far from the list costs nothing.
    fn into_text(self, cells_left: &mut usize) -> Result<Sheet, WorkbookError> {
        let rows: BTreeSet<usize> = self.cells.keys().map(|(row, _)| *row).collect();
        let columns: BTreeSet<usize> = self.cells.keys().map(|(_, column)| *column).collect();
        let Some(rest) = cells_left.checked_sub(rows.len().saturating_mul(columns.len())) else {
            let row = rows.last().map_or(0, |row| row + 1);
            return Err(WorkbookError::SheetTooLarge { sheet: self.name, row });
        };
        *cells_left = rest;

        let mut sheet = Sheet { name: self.name, text: String::new(), row_numbers: Vec::new() };
        for row in rows {
            let cell = |column: &usize| self.cells.get(&(row, *column)).map_or("", String::as_str);
            let line = Vec::from_iter(columns.iter().map(cell).map(quote_cell)).join("\t") + "\n";
            sheet.row_numbers.extend(line.matches('\n').map(|_| row + 1));
            sheet.text += &line;
        }
        Ok(sheet)
    }
}

/// Quotes a cell that holds any delimiter of a class list, so that none of them splits it.
fn quote_cell(text: &str) -> String {
    if text.contains(['\t', ',', ';', '|', '"', '\n']) {
        format!("\"{}\"", text.replace('"', "\"\""))
    } else {
        text.to_owned()
    }
}
