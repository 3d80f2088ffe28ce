//! Converts Markdown to plain blocks for the lesson panel and screen readers.

use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};

use super::directive_parser::{ChapterPart, split_chapter};

/// One block of text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TextBlock {
    /// A heading and its level, from 1.
    Heading(u8, String),
    /// A paragraph.
    Text(String),
    /// An item of a list.
    Item(String),
    /// A block quote.
    Quote(String),
    /// Verbatim lines of code.
    Code(Vec<String>),
    /// A row of a table.
    Row(Vec<String>),
    /// A reference to an exercise.
    Exercise(String),
    /// A reference to a quiz question.
    Quiz(String),
}

/// Converts Markdown that may contain directives to text blocks.
pub(crate) fn parse_blocks(text: &str) -> Vec<TextBlock> {
    convert_to_blocks(text, "")
}

/// Like `blocks`, but keeps the backticks around inline code so that a renderer can style it.
pub(crate) fn parse_blocks_keeping_backticks(text: &str) -> Vec<TextBlock> {
    convert_to_blocks(text, "`")
}

/// Renders the blocks after the title as word-wrapped plain text. Code blocks are indented and keep their
/// line breaks.
pub(crate) fn to_plain_text(blocks: &[TextBlock], columns: usize) -> String {
    let wrap = |lead: &str, text: &str| {
        let lines =
            crate::simulation_texts::wrap_words(text, columns.saturating_sub(lead.len()).max(20));
        format!("{lead}{}\n", lines.join(&format!("\n{}", " ".repeat(lead.len()))))
    };
    let is_list = |block: &TextBlock| matches!(block, TextBlock::Item(_) | TextBlock::Row(_));
    let render = |block: &TextBlock| match block {
        TextBlock::Heading(1, _) | TextBlock::Exercise(_) | TextBlock::Quiz(_) => String::new(),
        TextBlock::Heading(_, text) | TextBlock::Text(text) => wrap("", text),
        TextBlock::Item(text) => wrap("- ", text),
        TextBlock::Quote(text) => wrap("  ", text),
        TextBlock::Row(cells) => wrap("  ", &cells.join("  ·  ")),
        TextBlock::Code(lines) => lines.iter().map(|line| format!("    {line}\n")).collect(),
    };
    let groups = blocks.chunk_by(|block, next| is_list(block) && is_list(next));
    let paragraphs: Vec<String> = groups.map(|group| group.iter().map(render).collect()).collect();
    paragraphs.join("\n").trim_matches('\n').to_owned()
}

fn convert_to_blocks(text: &str, code_mark: &'static str) -> Vec<TextBlock> {
    let mut markdown = String::with_capacity(text.len());
    split_chapter(text).iter().for_each(|part| push_plain_text(&mut markdown, part));
    parse_markdown(&markdown, code_mark)
}

/// Appends a part of a chapter without its directives, keeping their text and glossary terms.
pub(super) fn push_plain_text(out: &mut String, part: &ChapterPart<'_>) {
    match part {
        ChapterPart::Text(text) => {
            // Drop unmatched tags, except in a code block.
            let mut rest = *text;
            while let Some((before, tag)) = rest.split_once("{{").filter(|_| !text.contains("```"))
            {
                let end = tag.split_once("}}").filter(|_| tag.starts_with(['#', '/']));
                out.extend([before, if end.is_some() { "" } else { "{{" }]);
                rest = end.map_or(tag, |(_, after)| after);
            }
            out.push_str(rest);
        }
        ChapterPart::Directive(directive) if directive.word == "terim" => {
            out.push_str(directive.args)
        }
        ChapterPart::Directive(directive) => {
            let parts = split_chapter(directive.body.unwrap_or_default());
            parts.iter().for_each(|part| push_plain_text(out, part));
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum ParentBlock {
    Item,
    Quote,
}

#[derive(Default)]
struct BlockBuilder {
    blocks: Vec<TextBlock>,
    text: String,
    row: Vec<String>,
    parents: Vec<ParentBlock>,
    code: bool,
    heading: Option<u8>,
    /// The delimiter around inline code.
    code_mark: &'static str,
}

fn parse_markdown(text: &str, code_mark: &'static str) -> Vec<TextBlock> {
    let mut builder = BlockBuilder { code_mark, ..BlockBuilder::default() };
    for event in Parser::new_ext(text, Options::ENABLE_TABLES) {
        builder.handle_event(event);
    }
    builder.flush();
    builder.blocks
}

impl BlockBuilder {
    #[expect(
        clippy::wildcard_enum_match_arm,
        reason = "Markdown elements that lessons do not use are treated as plain text"
    )]
    fn handle_event(&mut self, event: Event<'_>) {
        match event {
            Event::Text(text) => self.text.push_str(&text),
            Event::Code(text) => self.text.extend([self.code_mark, &text, self.code_mark]),
            Event::SoftBreak | Event::HardBreak => self.text.push(' '),
            Event::Start(tag) => self.start_tag(tag),
            Event::End(tag) => self.end_tag(tag),
            _ => {}
        }
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "as above")]
    fn start_tag(&mut self, tag: Tag<'_>) {
        match tag {
            Tag::Heading { level, .. } => {
                self.flush();
                self.heading = Some(level as u8);
            }
            Tag::Item => {
                self.flush();
                self.parents.push(ParentBlock::Item);
            }
            Tag::BlockQuote(_) => {
                self.flush();
                self.parents.push(ParentBlock::Quote);
            }
            Tag::CodeBlock(_) => {
                self.flush();
                self.code = true;
            }
            Tag::Table(_) => self.flush(),
            _ => {}
        }
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "as above")]
    fn end_tag(&mut self, tag: TagEnd) {
        match tag {
            TagEnd::Heading(_) | TagEnd::Paragraph | TagEnd::CodeBlock => self.flush(),
            TagEnd::Item | TagEnd::BlockQuote(_) => {
                self.flush();
                self.parents.pop();
            }
            TagEnd::TableCell => self.row.push(std::mem::take(&mut self.text)),
            TagEnd::TableRow | TagEnd::TableHead => {
                self.blocks.push(TextBlock::Row(std::mem::take(&mut self.row)));
            }
            _ => {}
        }
    }

    /// Turns the pending text into a block.
    fn flush(&mut self) {
        let text = std::mem::take(&mut self.text);
        let (heading, code) = (self.heading.take(), std::mem::take(&mut self.code));
        if code {
            self.blocks.push(TextBlock::Code(text.lines().map(str::to_owned).collect()));
            return;
        }
        let text = text.trim().to_owned();
        if text.is_empty() {
            return;
        }
        self.blocks.push(match (heading, self.parents.last()) {
            (Some(level), _) => TextBlock::Heading(level, text),
            (None, Some(ParentBlock::Item)) => TextBlock::Item(text),
            (None, Some(ParentBlock::Quote)) => TextBlock::Quote(text),
            (None, None) => TextBlock::Text(text),
        });
    }
}
