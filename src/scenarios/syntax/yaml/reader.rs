//! Builds syntax trees from YAML events: documents, anchors, duplicate keys and limits.
//!
//! After a syntax error, parsing resumes at the next `---` line, so the other documents in the file are still
//! checked.

mod attach_values;
pub(super) mod object_by_object;
mod parser_error_location;
mod scalar_tags;

use saphyr_parser::{Event, Parser, Tag};

use super::alias_expanded_size::ExpandedSize;
use super::json_reader::{self, JsonReadError};
use super::rewrite_lenient_syntax::{OffsetMap, SyntaxFixups};
use super::{block_sections, merge_keys, text_prescan};
use crate::diagnostic::{Diagnostic, Diagnostics, Severity};
use crate::kernel::OrderedMap;
use crate::limits;
use crate::lookalike_characters;
use crate::simulation_texts::diagnostics::{input, yaml_syntax};
use crate::source::{FileId, SourceFile, SourceLocation, Span};
use crate::syntax_tree::{MapEntry, SyntaxNode, Value};

/// One document of a file.
#[derive(Clone, Debug, PartialEq)]
pub struct YamlDocument {
    /// The root node. Empty documents have none.
    pub root: SyntaxNode,
    /// Where a missing `---` merged two objects into `root`, so that one of them is lost.
    pub missing_separator: Option<Span>,
}

/// Parses every document in a span of `file` and appends the problems to `diagnostics`.
///
/// The span covers a whole YAML file or the content of a raw string in a scenario.
pub fn parse_yaml_documents(
    file: &SourceFile,
    (id, part): (FileId, Span),
    diagnostics: &mut Diagnostics,
) -> Vec<YamlDocument> {
    let text = file.slice(Span::new(0, part.end));
    let start = part.start.min(text.len());
    let nul_error =
        || lookalike_characters::lookalike_error('\0', (id, start + text[start..].find('\0')?));
    if let Some(error) = text_prescan::check_limits(text, (id, start)).or_else(nul_error) {
        diagnostics.push(error);
        return Vec::new();
    }
    let copy_budget = Some(limits::ALIAS_BYTES + text.len());
    let mut reader = FileReader { file, id, last_id: 0, copy_budget, documents: Vec::new() };
    for part in text_prescan::split_documents(text, start) {
        let is_json = part.start == start && file.slice(part).trim_start().starts_with('{');
        diagnostics.extend(if is_json { reader.read_json(part) } else { reader.read_yaml(part) });
        if reader.copy_budget.is_none() {
            break;
        }
    }
    reader.documents
}

/// The state shared by the documents of one file.
struct FileReader<'t> {
    file: &'t SourceFile,
    id: FileId,
    last_id: u32,
    /// The remaining number of bytes that anchor and alias expansion may copy, or `None` once the limit is
    /// exceeded.
    copy_budget: Option<usize>,
    documents: Vec<YamlDocument>,
}

impl FileReader<'_> {
    /// Parses a span as JSON, falling back to flow-style YAML.
    fn read_json(&mut self, part: Span) -> Diagnostics {
        let mut builder = TreeBuilder::new(self, part);
        let text = &self.file.text[..part.end];
        let result = json_reader::emit_json_events(text, part.start, &mut |event, span| {
            builder.handle_event(event, span).is_ok()
        });
        let Err(JsonReadError::Syntax(offset, expected)) = result else {
            let mut diagnostics = self.collect_documents(&mut builder);
            diagnostics.extend(builder.diagnostics);
            return diagnostics;
        };
        let location = builder.location(builder.char_span(offset));
        drop(builder);
        let diagnostics = self.read_yaml(part);
        // The YAML parser rejects some valid JSON. Report the JSON error unless YAML got further.
        let is_before = |diagnostic: &Diagnostic| {
            diagnostic.severity == Severity::Error && diagnostic.place.span.start <= offset
        };
        let is_quoted = text[part.start..].trim_start()[1..].trim_start().starts_with('"');
        if !is_quoted || !diagnostics.iter().any(is_before) {
            return diagnostics;
        }
        let mut diagnostics = Diagnostics::new();
        diagnostics.push(Diagnostic::error(&input::JSON_SYNTAX, location).arg("detail", expected));
        diagnostics
    }

    fn read_yaml(&mut self, part: Span) -> Diagnostics {
        let text = &self.file.text[..part.end];
        let (mut diagnostics, mut fixups) =
            (Diagnostics::new(), SyntaxFixups::for_document(text, part.start));
        let mut start = Some(part.start);
        while let Some(from) = start {
            let mut builder = TreeBuilder::new(self, Span::new(from, part.end));
            let outcome = builder.parse_until_interrupted(&mut fixups);
            diagnostics.extend(self.collect_documents(&mut builder));
            start = match outcome {
                ParseOutcome::Retry => {
                    // The document is read again from its start.
                    self.documents.truncate(self.documents.len() - usize::from(builder.finished));
                    Some(builder.document_start)
                }
                ParseOutcome::ErrorAt(offset) => find_next_document_start(text, offset.max(from)),
                ParseOutcome::End => None,
            };
            if outcome != ParseOutcome::Retry {
                diagnostics.extend(builder.diagnostics);
            }
        }
        diagnostics
    }

    /// Takes the finished documents and returns the diagnostics of all but the last one.
    fn collect_documents(&mut self, builder: &mut TreeBuilder<'_>) -> Diagnostics {
        self.documents.append(&mut builder.documents);
        (self.last_id, self.copy_budget) = (builder.last_id, builder.copy_budget);
        std::mem::take(&mut builder.earlier_diagnostics)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ParseOutcome {
    /// The end of the text was reached.
    End,
    /// There is an error at this byte offset.
    ErrorAt(usize),
    /// Syntax that `kubectl` accepts was fixed up, and the document must be parsed again.
    Retry,
}

/// The start of the first `---` line after `offset`.
fn find_next_document_start(text: &str, offset: usize) -> Option<usize> {
    let mut from = offset;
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
struct CollectionFrame {
    anchor: usize,
    start: usize,
    end: usize,
    /// Whether an element is invalid, which suppresses errors about the collection itself.
    broken: bool,
    /// Whether the mapping has an unquoted `<<` key.
    has_merge_key: bool,
    collection: PartialCollection,
}

enum PartialCollection {
    Seq(Vec<SyntaxNode>),
    /// A mapping. The `keys` index is only built once there are many keys or a duplicate.
    Map {
        entries: Vec<MapEntry>,
        keys: OrderedMap<String, Span>,
        key: Option<(String, Span)>,
    },
}

struct TreeBuilder<'t> {
    file: &'t SourceFile,
    id: FileId,
    offsets: OffsetMap,
    part: Span,
    last_id: u32,
    /// The size of the current object: the document or an item of a `List`.
    object_size: ExpandedSize,
    /// See [`FileReader::copy_budget`].
    copy_budget: Option<usize>,
    stack: Vec<CollectionFrame>,
    anchors: OrderedMap<usize, (SyntaxNode, ExpandedSize)>,
    documents: Vec<YamlDocument>,
    /// The diagnostics of the current document.
    diagnostics: Diagnostics,
    earlier_diagnostics: Diagnostics,
    /// The offset of the current document's first line.
    document_start: usize,
    /// Whether the current document is already in `documents`.
    finished: bool,
}

impl<'t> TreeBuilder<'t> {
    fn new(reader: &FileReader<'t>, part: Span) -> TreeBuilder<'t> {
        TreeBuilder {
            file: reader.file,
            id: reader.id,
            offsets: OffsetMap::default(),
            part,
            last_id: reader.last_id,
            object_size: ExpandedSize::default(),
            copy_budget: reader.copy_budget,
            stack: Vec::new(),
            anchors: OrderedMap::new(),
            documents: Vec::new(),
            diagnostics: Diagnostics::new(),
            earlier_diagnostics: Diagnostics::new(),
            document_start: part.start,
            finished: false,
        }
    }

    /// Parses until the end of the text, the first error, or syntax that needs a fixup.
    fn parse_until_interrupted(&mut self, fixups: &mut SyntaxFixups) -> ParseOutcome {
        let file = self.file;
        let (text, offsets) = fixups.apply(&file.text, self.part);
        self.offsets = offsets;
        let mut parser = Parser::new_from_str(&text);
        while let Some(next) = parser.next_event() {
            let (event, span) = match next {
                Ok(next) => next,
                Err(error) => return self.handle_scan_error(&error, fixups),
            };
            let span =
                Span::new(self.byte_offset(span.start.index()), self.byte_offset(span.end.index()));
            if let Err(offset) = self.handle_event(event, span) {
                return ParseOutcome::ErrorAt(offset);
            }
        }
        ParseOutcome::End
    }

    fn byte_offset(&self, character: usize) -> usize {
        self.offsets.byte_offset(character).min(self.part.end)
    }

    fn location(&self, span: Span) -> SourceLocation {
        SourceLocation { file: self.id, span }
    }

    /// Handles one event. The error is the byte offset at which parsing must stop.
    fn handle_event(&mut self, event: Event<'_>, span: Span) -> Result<(), usize> {
        match event {
            Event::Nothing | Event::StreamStart | Event::StreamEnd | Event::DocumentEnd => {}
            Event::DocumentStart(_) => {
                self.earlier_diagnostics.extend(std::mem::take(&mut self.diagnostics));
                // Search backward only to the end of the previous document, because several JSON objects may
                // be on one line.
                let from = self
                    .documents
                    .last()
                    .map_or(self.part.start, |document| document.root.span.end);
                let from = from.min(span.start);
                let newline = self.file.text[from..span.start].rfind('\n');
                self.document_start = from + newline.map_or(0, |end| end + 1);
                self.finished = false;
                self.anchors.clear();
                self.object_size = ExpandedSize::default();
                if self.documents.len() == limits::DOCUMENTS {
                    self.diagnostics
                        .push(text_prescan::too_many_documents_error(self.location(span)));
                    return Err(span.start);
                }
            }
            Event::Alias(anchor) => {
                if let Some(size) = self.anchors.get(&anchor).map(|(_, size)| *size) {
                    self.check_object_limits(size, span)?;
                    self.charge_copy_budget(size, span)?;
                    let node = SyntaxNode { span, ..self.anchors[&anchor].0.clone() };
                    self.attach_value(node);
                } else {
                    // The alias refers to an anchor whose value is still being parsed, as in `a: &x [*x]`.
                    self.diagnostics.push(Diagnostic::error(
                        &yaml_syntax::YAML_UNKNOWN_ANCHOR,
                        self.location(span),
                    ));
                    let node = self.new_node(span, Value::Null);
                    self.attach_value(node);
                }
            }
            Event::Scalar(text, style, anchor, tag) => {
                if text.len() > limits::SCALAR_BYTES {
                    let error = Diagnostic::error(&input::VALUE_TOO_LONG, self.location(span));
                    self.diagnostics
                        .push(error.arg("most", limits::format_mebibytes(limits::SCALAR_BYTES)));
                    return Err(span.start);
                }
                self.check_object_limits(ExpandedSize::scalar(text.len()), span)?;
                let value = self.resolve_scalar(&text, style, tag.as_deref(), span);
                let node = match value {
                    Some(value) => self.new_node(span, value),
                    None => SyntaxNode { id: SyntaxNode::BROKEN, span, value: Value::Null },
                };
                self.register_anchor(anchor, &node)?;
                self.attach_value(node);
            }
            Event::SequenceStart(anchor, tag) => {
                self.open_collection(
                    PartialCollection::Seq(Vec::new()),
                    anchor,
                    tag.as_deref(),
                    span,
                )?;
            }
            Event::MappingStart(anchor, tag) => {
                let collection = PartialCollection::Map {
                    entries: Vec::new(),
                    keys: OrderedMap::new(),
                    key: None,
                };
                self.open_collection(collection, anchor, tag.as_deref(), span)?;
            }
            Event::SequenceEnd | Event::MappingEnd => self.close_collection(span)?,
        }
        Ok(())
    }

    fn new_node(&mut self, span: Span, value: Value) -> SyntaxNode {
        self.last_id += 1;
        SyntaxNode { id: self.last_id, span, value }
    }

    fn register_anchor(&mut self, anchor: usize, node: &SyntaxNode) -> Result<(), usize> {
        if anchor > 0 {
            let size = ExpandedSize::from_node(node);
            self.charge_copy_budget(size, node.span)?;
            self.anchors.insert(anchor, (node.clone(), size));
        }
        Ok(())
    }

    /// Deducts a copied value from the file's copy budget.
    fn charge_copy_budget(&mut self, size: ExpandedSize, span: Span) -> Result<(), usize> {
        self.copy_budget =
            self.copy_budget.and_then(|budget| budget.checked_sub(size.memory_bytes()));
        if self.copy_budget.is_none() {
            self.diagnostics.push(text_prescan::object_too_large_error(self.location(span)));
            return Err(span.start);
        }
        Ok(())
    }

    /// Counts a new value against the limits of one object.
    fn check_object_limits(&mut self, size: ExpandedSize, span: Span) -> Result<(), usize> {
        self.object_size.values += size.values;
        self.object_size.bytes += size.bytes;
        if self.object_size.values > limits::OBJECT_VALUES
            || self.object_size.bytes > limits::OBJECT_BYTES
            || self.stack.len() + size.depth > limits::DEPTH
        {
            self.diagnostics.push(text_prescan::object_too_large_error(self.location(span)));
            return Err(span.start);
        }
        Ok(())
    }

    /// Whether the next value is an item of a `List`.
    fn is_between_items(&self) -> bool {
        let [root, list] = self.stack.as_slice() else { return false };
        matches!(&root.collection, PartialCollection::Map { key: Some((key, _)), .. } if key == block_sections::ITEMS)
            && matches!(list.collection, PartialCollection::Seq(_))
    }

    fn open_collection(
        &mut self,
        collection: PartialCollection,
        anchor: usize,
        tag: Option<&Tag>,
        span: Span,
    ) -> Result<(), usize> {
        if matches!(collection, PartialCollection::Map { .. }) && self.is_between_items() {
            self.object_size = ExpandedSize::default();
        }
        self.check_object_limits(ExpandedSize::scalar(0), span)?;
        self.report_unknown_tag(tag, span);
        self.stack.push(CollectionFrame {
            anchor,
            start: span.start,
            end: span.end,
            broken: false,
            has_merge_key: false,
            collection,
        });
        Ok(())
    }

    fn close_collection(&mut self, span: Span) -> Result<(), usize> {
        let Some(frame) = self.stack.pop() else { return Ok(()) };
        let flow = span.end > span.start;
        let end = if flow { span.end } else { frame.end };
        let mut missing_separator = None;
        let value = match frame.collection {
            PartialCollection::Seq(items) => Value::Seq(items),
            PartialCollection::Map { mut entries, keys, .. } => {
                if !keys.is_empty() && keys.len() < entries.len() {
                    if self.stack.is_empty() && !flow {
                        missing_separator = super::missing_separator::find_with_loss(&entries);
                    }
                    // For duplicate keys, the last one wins.
                    entries.retain(|entry| keys.get(&entry.key) == Some(&entry.key_span));
                }
                Value::Map(if frame.has_merge_key {
                    merge_keys::expand_merge_keys(entries)
                } else {
                    entries
                })
            }
        };
        let mut node = self.new_node(Span::new(frame.start, end), value);
        if frame.broken {
            node.id = SyntaxNode::BROKEN;
        }
        self.register_anchor(frame.anchor, &node)?;
        self.attach_value(node);
        if missing_separator.is_some()
            && let Some(document) = self.documents.last_mut()
        {
            document.missing_separator = missing_separator;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests;
