//! Builds syntax trees from YAML events: documents, anchors, duplicate keys and limits.
//!
//! When a document breaks the rules of YAML, the reading goes on behind the next `---` line, so a
//! file with one bad document still gets the others checked.

mod attach_values;
pub(super) mod object_by_object;
mod parser_error_location;
mod scalar_tags;

use saphyr_parser::{Event, Parser, Tag};

use super::alias_expanded_size::Size;
use super::json_reader::{self, Halt};
use super::rewrite_lenient_syntax::{Mends, Offsets};
use super::{block_sections, merge_keys, text_prescan};
use crate::diagnostic::{Diagnostic, Diagnostics, Severity};
use crate::kernel::OrderedMap;
use crate::limits;
use crate::lookalike_characters;
use crate::source::{FileId, Place, SourceFile, Span};
use crate::syntax_tree::{Entry, Node, Value};
use crate::texts::diagnostics::{input, yaml_syntax};

/// One document of a file.
#[derive(Clone, Debug, PartialEq)]
pub struct Document {
    /// Its value; an empty document has none.
    pub root: Node,
}

/// Reads every document in a part of `file`; what is wrong goes to `found`.
///
/// The part is the whole of a YAML file, or the inside of a raw string in a scenario.
pub fn read(
    file: &SourceFile,
    (id, part): (FileId, Span),
    found: &mut Diagnostics,
) -> Vec<Document> {
    let text = file.slice(Span::new(0, part.end));
    let start = part.start.min(text.len());
    let zero = || lookalike_characters::error('\0', (id, start + text[start..].find('\0')?));
    if let Some(refusal) = text_prescan::refusal(text, (id, start)).or_else(zero) {
        found.push(refusal);
        return Vec::new();
    }
    let copies = Some(limits::ALIAS_BYTES + text.len());
    let mut whole = Whole { file, id, ids: 0, copies, documents: Vec::new() };
    for part in text_prescan::documents(text, start) {
        let is_json = part.start == start && file.slice(part).trim_start().starts_with('{');
        found.extend(if is_json { whole.json(part) } else { whole.yaml(part) });
        if whole.copies.is_none() {
            break;
        }
    }
    whole.documents
}

/// What the documents of one text share.
struct Whole<'t> {
    file: &'t SourceFile,
    id: FileId,
    ids: u32,
    /// What anchors and aliases may still copy \[bytes\]; `None` when they have copied too much.
    copies: Option<usize>,
    documents: Vec<Document>,
}

impl Whole<'_> {
    /// Reads a part as JSON, or else as YAML, which has braces too.
    fn json(&mut self, part: Span) -> Diagnostics {
        let mut builder = Builder::new(self, part);
        let text = &self.file.text[..part.end];
        let halt = json_reader::read(text, part.start, &mut |event, span| {
            builder.take(event, span).is_ok()
        });
        let Err(Halt::Syntax(at, expected)) = halt else {
            let mut found = self.keep(&mut builder);
            found.extend(builder.found);
            return found;
        };
        let place = builder.place(builder.letter(at));
        drop(builder);
        let found = self.yaml(part);
        // YAML stops at some valid JSON; unless it came further, the error is one of JSON.
        let is_before =
            |it: &Diagnostic| it.severity == Severity::Error && it.place.span.start <= at;
        let is_quoted = text[part.start..].trim_start()[1..].trim_start().starts_with('"');
        if !is_quoted || !found.iter().any(is_before) {
            return found;
        }
        let mut found = Diagnostics::new();
        found.push(Diagnostic::error(&input::JSON_SYNTAX, place).arg("detail", expected));
        found
    }

    fn yaml(&mut self, part: Span) -> Diagnostics {
        let text = &self.file.text[..part.end];
        let (mut found, mut mends) = (Diagnostics::new(), Mends::of(text, part.start));
        let mut start = Some(part.start);
        while let Some(from) = start {
            let mut builder = Builder::new(self, Span::new(from, part.end));
            let stop = builder.run(&mut mends);
            found.extend(self.keep(&mut builder));
            start = match stop {
                Stop::Mended => {
                    // The document is read again from its start.
                    self.documents.truncate(self.documents.len() - usize::from(builder.finished));
                    Some(builder.opened)
                }
                Stop::At(at) => next_document(text, at.max(from)),
                Stop::End => None,
            };
            if stop != Stop::Mended {
                found.extend(builder.found);
            }
        }
        found
    }

    /// Takes over the finished documents, and returns what was found in all but the last one.
    fn keep(&mut self, builder: &mut Builder<'_>) -> Diagnostics {
        self.documents.append(&mut builder.documents);
        (self.ids, self.copies) = (builder.ids, builder.copies);
        std::mem::take(&mut builder.settled)
    }
}

/// Why a reading ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stop {
    /// With the text.
    End,
    /// At this byte: what stands there breaks the rules.
    At(usize),
    /// At something that `kubectl` reads; the document is to be read again.
    Mended,
}

/// The start of the first line behind `at` that opens a document.
fn next_document(text: &str, at: usize) -> Option<usize> {
    let mut from = at;
    loop {
        let line = from + text.get(from..)?.find('\n')? + 1;
        let rest = text.get(line..)?;
        if rest.starts_with("---") && rest[3..].chars().next().is_none_or(char::is_whitespace) {
            return Some(line);
        }
        from = line;
    }
}

/// A list or mapping that is still open.
struct Frame {
    anchor: usize,
    start: usize,
    end: usize,
    /// Something in it cannot be read; then nobody shall complain about the whole.
    broken: bool,
    /// It has the key `<<` without quotes.
    merges: bool,
    open: Open,
}

enum Open {
    Seq(Vec<Node>),
    /// `keys` stays empty while the keys are few and all different.
    Map {
        entries: Vec<Entry>,
        keys: OrderedMap<String, Span>,
        key: Option<(String, Span)>,
    },
}

struct Builder<'t> {
    file: &'t SourceFile,
    id: FileId,
    offsets: Offsets,
    part: Span,
    ids: u32,
    /// The size of the object under reading: of the document, or of an item of a `List`.
    object: Size,
    /// See [`Whole::copies`].
    copies: Option<usize>,
    stack: Vec<Frame>,
    anchors: OrderedMap<usize, (Node, Size)>,
    documents: Vec<Document>,
    /// What is wrong with the document under reading.
    found: Diagnostics,
    /// What is wrong with those before it.
    settled: Diagnostics,
    /// The first line of the document under reading.
    opened: usize,
    /// Whether that document is among `documents` already.
    finished: bool,
}

impl<'t> Builder<'t> {
    fn new(whole: &Whole<'t>, part: Span) -> Builder<'t> {
        Builder {
            file: whole.file,
            id: whole.id,
            offsets: Offsets::default(),
            part,
            ids: whole.ids,
            object: Size::default(),
            copies: whole.copies,
            stack: Vec::new(),
            anchors: OrderedMap::new(),
            documents: Vec::new(),
            found: Diagnostics::new(),
            settled: Diagnostics::new(),
            opened: part.start,
            finished: false,
        }
    }

    /// Reads until the end, the first breach, or something to be put right first.
    fn run(&mut self, mends: &mut Mends) -> Stop {
        let file = self.file;
        let (text, offsets) = mends.copy(&file.text, self.part);
        self.offsets = offsets;
        let mut parser = Parser::new_from_str(&text);
        while let Some(next) = parser.next_event() {
            let (event, span) = match next {
                Ok(next) => next,
                Err(error) => return self.stopped(&error, mends),
            };
            let span = Span::new(self.byte(span.start.index()), self.byte(span.end.index()));
            if let Err(at) = self.take(event, span) {
                return Stop::At(at);
            }
        }
        Stop::End
    }

    fn byte(&self, character: usize) -> usize {
        self.offsets.byte(character).min(self.part.end)
    }

    fn place(&self, span: Span) -> Place {
        Place { file: self.id, span }
    }

    /// One event; `Err` is the byte at which the reading must stop.
    fn take(&mut self, event: Event<'_>, span: Span) -> Result<(), usize> {
        match event {
            Event::Nothing | Event::StreamStart | Event::StreamEnd | Event::DocumentEnd => {}
            Event::DocumentStart(_) => {
                self.settled.extend(std::mem::take(&mut self.found));
                // Only as far back as the last document, since JSON objects may share one line.
                let from = self.documents.last().map_or(self.part.start, |it| it.root.span.end);
                let from = from.min(span.start);
                let above = self.file.text[from..span.start].rfind('\n');
                self.opened = from + above.map_or(0, |end| end + 1);
                self.finished = false;
                self.anchors.clear();
                self.object = Size::default();
                if self.documents.len() == limits::DOCUMENTS {
                    self.found.push(text_prescan::too_many(self.place(span)));
                    return Err(span.start);
                }
            }
            Event::Alias(anchor) => {
                if let Some(size) = self.anchors.get(&anchor).map(|(_, size)| *size) {
                    self.room(size, span)?;
                    self.copy(size, span)?;
                    let node = Node { span, ..self.anchors[&anchor].0.clone() };
                    self.put(node);
                } else {
                    // An anchor that is still open: `a: &x [*x]`.
                    self.found.push(Diagnostic::error(
                        &yaml_syntax::YAML_UNKNOWN_ANCHOR,
                        self.place(span),
                    ));
                    let node = self.node(span, Value::Null);
                    self.put(node);
                }
            }
            Event::Scalar(text, style, anchor, tag) => {
                if text.len() > limits::SCALAR_BYTES {
                    let long = Diagnostic::error(&input::VALUE_TOO_LONG, self.place(span));
                    self.found.push(long.arg("most", limits::mebibytes(limits::SCALAR_BYTES)));
                    return Err(span.start);
                }
                self.room(Size::one(text.len()), span)?;
                let value = self.scalar(&text, style, tag.as_deref(), span);
                let node = match value {
                    Some(value) => self.node(span, value),
                    None => Node { id: Node::BROKEN, span, value: Value::Null },
                };
                self.anchor(anchor, &node)?;
                self.put(node);
            }
            Event::SequenceStart(anchor, tag) => {
                self.open(Open::Seq(Vec::new()), anchor, tag.as_deref(), span)?;
            }
            Event::MappingStart(anchor, tag) => {
                let open = Open::Map { entries: Vec::new(), keys: OrderedMap::new(), key: None };
                self.open(open, anchor, tag.as_deref(), span)?;
            }
            Event::SequenceEnd | Event::MappingEnd => self.close(span)?,
        }
        Ok(())
    }

    fn node(&mut self, span: Span, value: Value) -> Node {
        self.ids += 1;
        Node { id: self.ids, span, value }
    }

    fn anchor(&mut self, anchor: usize, node: &Node) -> Result<(), usize> {
        if anchor > 0 {
            let size = Size::of(node);
            self.copy(size, node.span)?;
            self.anchors.insert(anchor, (node.clone(), size));
        }
        Ok(())
    }

    /// Counts a copy of a value against the limit of the file.
    fn copy(&mut self, size: Size, span: Span) -> Result<(), usize> {
        self.copies = self.copies.and_then(|left| left.checked_sub(size.memory()));
        if self.copies.is_none() {
            self.found.push(text_prescan::too_big(self.place(span)));
            return Err(span.start);
        }
        Ok(())
    }

    /// Counts a new value against the limits of one object.
    fn room(&mut self, size: Size, span: Span) -> Result<(), usize> {
        self.object.values += size.values;
        self.object.bytes += size.bytes;
        if self.object.values > limits::OBJECT_VALUES
            || self.object.bytes > limits::OBJECT_BYTES
            || self.stack.len() + size.depth > limits::DEPTH
        {
            self.found.push(text_prescan::too_big(self.place(span)));
            return Err(span.start);
        }
        Ok(())
    }

    /// Whether the next value is an item of a `List`.
    fn is_between_items(&self) -> bool {
        let [root, list] = self.stack.as_slice() else { return false };
        matches!(&root.open, Open::Map { key: Some((key, _)), .. } if key == block_sections::ITEMS)
            && matches!(list.open, Open::Seq(_))
    }

    fn open(
        &mut self,
        open: Open,
        anchor: usize,
        tag: Option<&Tag>,
        span: Span,
    ) -> Result<(), usize> {
        if matches!(open, Open::Map { .. }) && self.is_between_items() {
            self.object = Size::default();
        }
        self.room(Size::one(0), span)?;
        self.foreign_tag(tag, span);
        self.stack.push(Frame {
            anchor,
            start: span.start,
            end: span.end,
            broken: false,
            merges: false,
            open,
        });
        Ok(())
    }

    fn close(&mut self, span: Span) -> Result<(), usize> {
        let Some(frame) = self.stack.pop() else { return Ok(()) };
        let flow = span.end > span.start;
        let end = if flow { span.end } else { frame.end };
        let value = match frame.open {
            Open::Seq(items) => Value::Seq(items),
            Open::Map { mut entries, keys, .. } => {
                if !keys.is_empty() && keys.len() < entries.len() {
                    // Of a key that is written twice, the last one counts.
                    entries.retain(|entry| keys.get(&entry.key) == Some(&entry.key_span));
                }
                Value::Map(if frame.merges { merge_keys::expand(entries) } else { entries })
            }
        };
        let mut node = self.node(Span::new(frame.start, end), value);
        if frame.broken {
            node.id = Node::BROKEN;
        }
        self.anchor(frame.anchor, &node)?;
        self.put(node);
        Ok(())
    }
}

#[cfg(test)]
mod tests;
