//! Cuts a document in block style into its top-level entries and the items of its `items`.
//!
//! `block_scanner` reads each section if it can, and the YAML parser reads the others: one unusual
//! value slows down only the object that has it.

use saphyr_parser::{Event, Parser};

use super::block_scanner::Scanner;
use super::rewrite_lenient_syntax::Mends;
use crate::source::Span;

/// Takes an event; `None` ends the reading.
type Receiver<'r> = dyn FnMut(Event<'_>, Span) -> Option<()> + 'r;

/// The key whose value is read item by item.
pub(super) const ITEMS: &str = "items";

/// Whether a text has none of the characters that the scanner does not look for.
pub(super) fn has_usual_characters(text: &str) -> bool {
    let ends_line = |(at, _): (usize, &str)| text[at + 1..].starts_with('\n');
    !text.contains('\0') && !text.contains('\u{feff}') && text.match_indices('\r').all(ends_line)
}

/// Hands the events of the document that is `text` from `start` on to `take`; an empty one has none.
///
/// `None`: the document is no mapping in block style, has anchors, or is not valid YAML.
pub(super) fn read(text: &str, start: usize, take: &mut Receiver<'_>) -> Option<()> {
    let scanner = Scanner { text, line: start, at: start, events: Vec::new() };
    Sections { scanner, take }.document()
}

struct Sections<'t, 'r> {
    scanner: Scanner<'t>,
    take: &'r mut Receiver<'r>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Section {
    Entry,
    Item,
}

impl Sections<'_, '_> {
    fn document(&mut self) -> Option<()> {
        if self.rest().starts_with("---") {
            self.scanner.end_line(self.scanner.at + 3)?;
        } else {
            self.scanner.enter_line(self.scanner.at);
        }
        self.skip_comments();
        if self.scanner.is_at_end() {
            return Some(());
        }
        self.mark(Event::DocumentStart(false), self.scanner.at)?;
        self.mark(Event::MappingStart(0, None), self.scanner.at)?;
        while !self.scanner.is_at_end() {
            if self.scanner.column() > 0 || !self.rest().starts_with(char::is_alphabetic) {
                return None;
            }
            let key = self.scanner.at;
            if self.enters_items() {
                self.items(key)?;
            } else {
                self.scanner.enter_line(key);
                self.section(Section::Entry)?;
            }
        }
        self.mark(Event::MappingEnd, self.scanner.at)
    }

    fn rest(&self) -> &str {
        self.scanner.text.get(self.scanner.at..).unwrap_or_default()
    }

    fn mark(&mut self, event: Event<'_>, at: usize) -> Option<()> {
        (self.take)(event, Span::new(at, at))
    }

    fn skip_line(&mut self) {
        let length = self.rest().find('\n').map_or(self.rest().len(), |end| end + 1);
        self.scanner.enter_line(self.scanner.at + length);
    }

    fn is_at_comment_or_blank(&self) -> bool {
        matches!(self.scanner.byte(self.scanner.at), b'#' | b'\n' | b'\r')
    }

    fn skip_comments(&mut self) {
        while self.is_at_comment_or_blank() {
            self.skip_line();
        }
    }

    /// Moves from `items:` to its first dash, if these stand here.
    fn enters_items(&mut self) -> bool {
        let is_key = self.rest().strip_prefix(ITEMS).is_some_and(|rest| rest.starts_with(':'));
        if !is_key || self.scanner.end_line(self.scanner.at + ITEMS.len() + 1).is_none() {
            return false;
        }
        self.skip_comments();
        self.rest().strip_prefix("- ").is_some_and(|rest| rest.starts_with(char::is_alphabetic))
    }

    fn items(&mut self, key: usize) -> Option<()> {
        let (column, dash) = (self.scanner.column(), self.scanner.at);
        let name = Event::Scalar(ITEMS.into(), saphyr_parser::ScalarStyle::Plain, 0, None);
        (self.take)(name, Span::new(key, key + ITEMS.len()))?;
        self.mark(Event::SequenceStart(0, None), if column == 0 { dash + 2 } else { dash })?;
        while self.scanner.column() == column && self.scanner.is_at_dash() {
            self.section(Section::Item)?;
        }
        self.mark(Event::SequenceEnd, self.scanner.at)
    }

    /// Whether the current line belongs to a section that began in `column`.
    fn continues(&self, section: Section, column: usize) -> bool {
        self.scanner.column() > column
            || self.is_at_comment_or_blank()
            || self.scanner.byte(self.scanner.at) == b'\t'
            || section == Section::Entry && self.scanner.is_at_dash()
    }

    fn section(&mut self, section: Section) -> Option<()> {
        let (line, column) = (self.scanner.line, self.scanner.column());
        self.scanner.events.clear();
        let scanned = match section {
            Section::Entry => self.scanner.entry(0),
            Section::Item => self.scanner.item(0),
        };
        if scanned.is_some() && !self.continues(section, column) {
            return self
                .scanner
                .events
                .drain(..)
                .try_for_each(|(event, at)| (self.take)(event, at));
        }
        self.scanner.enter_line(line);
        self.skip_line();
        while self.continues(section, column) {
            self.skip_line();
        }
        let end = if self.scanner.is_at_end() { self.scanner.at } else { self.scanner.line };
        self.parse(Span::new(line, end))
    }

    /// Has the parser read some lines as a document, and passes on what is inside its outermost block.
    fn parse(&mut self, lines: Span) -> Option<()> {
        let (text, offsets) = Mends::default().copy(self.scanner.text, lines);
        // What ends with these lines ends, in the whole text, behind the next line's indentation.
        let next = self.scanner.at;
        let byte = |at| Some(offsets.byte(at)).filter(|at| *at < lines.end).unwrap_or(next);
        let (mut parser, mut depth) = (Parser::new_from_str(&text), 0_usize);
        while let Some(parsed) = parser.next_event() {
            let (event, span) = parsed.ok()?;
            let span = Span::new(byte(span.start.index()), byte(span.end.index()));
            let is_inside = match &event {
                Event::MappingStart(0, _) | Event::SequenceStart(0, _) => {
                    depth += 1;
                    depth > 1
                }
                Event::MappingEnd | Event::SequenceEnd => {
                    depth = depth.checked_sub(1)?;
                    depth > 0
                }
                // An empty block has another span at the end of a text than within it.
                Event::Scalar(text, _, 0, _) if depth > 0 => {
                    (span.end < lines.end || !text.trim_matches('\n').is_empty()).then_some(true)?
                }
                Event::StreamStart | Event::DocumentStart(false) => false,
                Event::DocumentEnd | Event::StreamEnd | Event::Nothing => false,
                Event::DocumentStart(true)
                | Event::Alias(_)
                | Event::Scalar(..)
                | Event::MappingStart(..)
                | Event::SequenceStart(..) => return None,
            };
            if is_inside {
                (self.take)(event, span)?;
            }
        }
        Some(())
    }
}
