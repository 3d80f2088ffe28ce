//! Reads a user's own notes as plain Markdown. Directives and HTML are shown literally, and an image is replaced by its
//! description and file name.

use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};

use crate::simulation_texts::escaping::escape_unprintable;

use super::markdown_to_blocks::{TextBlock, events_to_blocks};

/// Deeper lists are not indented further, because the panel is narrow.
const INDENT_MAX: usize = 4;

/// Converts notes to blocks without control characters. `image` is the word that labels an image.
pub fn parse_plain_notes(text: &str, image: &str) -> Vec<TextBlock> {
    let text = text.replace("\r\n", "\n").replace('\r', "\n");
    let mut reader =
        NotesReader { image, events: Vec::new(), lists: Vec::new(), endings: Vec::new() };
    for event in Parser::new_ext(&text, Options::ENABLE_TABLES) {
        reader.read(event);
    }
    events_to_blocks(&mut reader.events.into_iter(), "")
}

/// Converts to text the Markdown elements that the chapter parser drops: list numbers, link URLs, images and HTML.
struct NotesReader<'t> {
    image: &'t str,
    events: Vec<Event<'t>>,
    /// The next number of each open list, or `None` if it has bullets.
    lists: Vec<Option<u64>>,
    /// The text that follows each open link or image.
    endings: Vec<String>,
}

impl<'t> NotesReader<'t> {
    #[expect(clippy::wildcard_enum_match_arm, reason = "the other events are read as in a chapter")]
    fn read(&mut self, event: Event<'t>) {
        match event {
            Event::Text(text) | Event::Code(text) => self.push_text(&text),
            Event::InlineHtml(html) => self.push_html(&html),
            Event::Html(line) => {
                self.end_block();
                self.push_html(&line);
            }
            Event::HardBreak | Event::End(TagEnd::Item | TagEnd::HtmlBlock) => self.end_block(),
            Event::Start(Tag::List(first)) => self.lists.push(first),
            Event::End(TagEnd::List(_)) => {
                self.lists.pop();
            }
            Event::Start(Tag::Item) => self.begin_item(),
            Event::Start(Tag::Image { dest_url, .. }) => {
                self.push_text(&format!("[{}: ", self.image));
                self.endings.push(file_name(&dest_url).to_owned());
            }
            Event::End(TagEnd::Image) => {
                let name = self.endings.pop().unwrap_or_default();
                let gap = if self.ends_with(" ") { "" } else { ", " };
                self.push_text(&format!("{gap}{name}]"));
            }
            Event::Start(Tag::Link { dest_url, .. }) => self.endings.push(dest_url.to_string()),
            Event::End(TagEnd::Link) => {
                let address = self.endings.pop().unwrap_or_default();
                if !self.ends_with(&address) {
                    self.push_text(&format!(" ({address})"));
                }
            }
            other => self.events.push(other),
        }
    }

    fn ends_with(&self, ending: &str) -> bool {
        matches!(self.events.last(), Some(Event::Text(text)) if text.ends_with(ending))
    }

    fn begin_item(&mut self) {
        self.end_block();
        let indent = "· ".repeat(self.lists.len().saturating_sub(1).min(INDENT_MAX));
        let mut marker = "-".to_owned();
        if let Some(Some(number)) = self.lists.last_mut() {
            marker = format!("{number}.");
            *number += 1;
        }
        self.push_text(&format!("{indent}{marker} "));
    }

    /// Text is escaped after parsing, because an entity such as `&#27;` also yields a control character.
    fn push_text(&mut self, text: &str) {
        self.events.push(Event::Text(escape_unprintable(text).replace('\t', "    ").into()));
    }

    /// Tags other than images stay, because in notes `<pod-name>` is more often a placeholder than markup.
    fn push_html(&mut self, html: &str) {
        let html = html.replace('\n', " ");
        let mut rest = html.as_str();
        while let Some((before, tag)) = rest.split_once("<img ")
            && let Some((attributes, after)) = tag.split_once('>')
            && let Some(source) = attribute(attributes, "src")
        {
            let description = attribute(attributes, "alt").unwrap_or_default();
            let gap = if description.is_empty() { "" } else { ", " };
            let name = file_name(source);
            self.push_text(&format!("{before}[{}: {description}{gap}{name}]", self.image));
            rest = after;
        }
        self.push_text(rest);
    }

    fn end_block(&mut self) {
        self.events.push(Event::End(TagEnd::Paragraph));
    }
}

fn attribute<'t>(attributes: &'t str, name: &str) -> Option<&'t str> {
    attributes.split_once(&format!("{name}=\""))?.1.split('"').next()
}

/// The last part of an image's address, or the media type of an embedded image.
fn file_name(address: &str) -> &str {
    match address.strip_prefix("data:") {
        Some(data) => data.split([';', ',']).next().unwrap_or(data),
        None => address.rsplit('/').next().unwrap_or(address),
    }
}
