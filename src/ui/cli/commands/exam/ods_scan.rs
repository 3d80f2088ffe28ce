//! Measures the sheets of an `.ods` file before `calamine` reads it.
//!
//! `calamine` expands repeated rows and cells, and fills the rectangle around them, so a file of a few hundred
//! bytes can need gigabytes. It also drops the zeros that a number format puts before an ID.

use std::collections::BTreeMap;

use quick_xml::Reader;
use quick_xml::events::{BytesStart, Event};

use super::workbook::{MAX_BYTES, MAX_CELLS, Position, WorkbookError, damaged};

/// The shown width of each number that has leading zeros, by the index of its sheet and its position.
pub(super) type PaddedNumbers = BTreeMap<(usize, Position), usize>;

#[derive(Default)]
struct Scan {
    padded_numbers: PaddedNumbers,
    /// The number of sheets before this one.
    sheet_index: usize,
    sheet_name: String,
    /// The first row and column of the current cell.
    position: Position,
    row_repeats: usize,
    column_repeats: usize,
    /// Whether the current cell has a value or a formula.
    is_filled: bool,
    is_number: bool,
    /// The number of rows and columns up to the last filled cell of this sheet.
    extent: Position,
    /// The cells in the rectangles of the earlier sheets.
    earlier_cells: usize,
    /// The cells that are expanded while the rows are read, including empty ones before another cell.
    expanded_cells: usize,
    text_bytes: usize,
}

/// Checks that the sheets are within the limits, and finds the numbers with leading zeros.
pub(super) fn scan_ods_content(content: &[u8]) -> Result<PaddedNumbers, WorkbookError> {
    let mut reader = Reader::from_reader(content);
    reader.config_mut().expand_empty_elements = true;
    let mut scan = Scan::default();
    loop {
        match reader.read_event().map_err(damaged)? {
            Event::Start(element) => scan.start(&element)?,
            Event::End(element) => scan.end(element.name().0),
            Event::Text(text) => scan.text(&text.xml10_content()),
            Event::GeneralRef(_) => scan.add_text(size_of::<char>()),
            Event::Eof => return Ok(scan.padded_numbers),
            Event::Empty(_)
            | Event::CData(_)
            | Event::Comment(_)
            | Event::Decl(_)
            | Event::PI(_)
            | Event::DocType(_) => {}
        }
        scan.check_limits()?;
    }
}

fn attribute(element: &BytesStart<'_>, name: &str) -> Result<Option<String>, WorkbookError> {
    Ok(element.try_get_attribute(name).map_err(damaged)?.map(|found| found.value.into_owned()))
}

/// The value of an attribute that counts repetitions.
fn count(element: &BytesStart<'_>, name: &str) -> Result<usize, WorkbookError> {
    let Some(text) = attribute(element, name)? else { return Ok(1) };
    Ok(text.parse::<u32>().map_err(damaged)?.max(1) as usize)
}

impl Scan {
    fn start(&mut self, element: &BytesStart<'_>) -> Result<(), WorkbookError> {
        match element.name().0 {
            "table:table" => {
                self.sheet_name = attribute(element, "table:name")?.unwrap_or_default();
            }
            "table:table-row" => self.row_repeats = count(element, "table:number-rows-repeated")?,
            "table:table-cell" | "table:covered-table-cell" => self.start_cell(element)?,
            "text:s" => self.add_text(count(element, "text:c")?),
            _ => self.add_text(1),
        }
        Ok(())
    }

    fn start_cell(&mut self, element: &BytesStart<'_>) -> Result<(), WorkbookError> {
        // `calamine` expands a run of empty cells only if another cell follows it, so count the
        // previous run now.
        if !self.is_filled {
            self.expanded_cells += self.column_repeats;
        }
        self.column_repeats = count(element, "table:number-columns-repeated")?;
        let attributes = element.attributes_raw();
        self.is_filled = attributes.contains("value") || attributes.contains("table:formula");
        self.is_number = attribute(element, "office:value")?.is_some();
        if self.is_filled {
            let (row, column) = self.position;
            self.extent = (row + self.row_repeats, self.extent.1.max(column + self.column_repeats));
            self.expanded_cells += self.column_repeats;
            self.add_text(attributes.len());
        }
        Ok(())
    }

    fn end(&mut self, name: &str) {
        match name {
            "table:table" => {
                self.earlier_cells += self.extent.0 * self.extent.1;
                self.sheet_index += 1;
                self.position = (0, 0);
                self.extent = (0, 0);
            }
            "table:table-row" => {
                self.position = (self.position.0 + self.row_repeats, 0);
                self.column_repeats = 0;
            }
            "table:table-cell" | "table:covered-table-cell" => {
                self.position.1 += self.column_repeats;
                self.is_number = false;
            }
            _ => {}
        }
    }

    fn text(&mut self, text: &str) {
        self.add_text(text.len());
        let is_padded = text.starts_with('0') && text.bytes().all(|byte| byte.is_ascii_digit());
        if !self.is_number || !is_padded {
            return;
        }
        // The limits were checked when the cell started, so these loops are short.
        let (top, left) = self.position;
        for row in top..top + self.row_repeats {
            for column in left..left + self.column_repeats {
                self.padded_numbers.insert((self.sheet_index, (row, column)), text.len());
            }
        }
        self.is_number = false;
    }

    fn add_text(&mut self, bytes: usize) {
        if self.is_filled {
            let copies = self.row_repeats.saturating_mul(self.column_repeats);
            self.text_bytes = self.text_bytes.saturating_add(bytes.saturating_mul(copies));
        }
    }

    fn check_limits(&self) -> Result<(), WorkbookError> {
        let cells = self.extent.0.saturating_mul(self.extent.1).saturating_add(self.earlier_cells);
        if cells.max(self.expanded_cells) > MAX_CELLS || self.text_bytes > MAX_BYTES {
            let row = self.position.0 + self.row_repeats;
            return Err(WorkbookError::SheetTooLarge { sheet: self.sheet_name.clone(), row });
        }
        Ok(())
    }
}
