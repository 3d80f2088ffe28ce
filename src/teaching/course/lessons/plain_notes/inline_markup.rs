//! Renders the markup within one line of notes. Whatever is not certainly markup stays as it was written.

use std::ops::Range;

use pulldown_cmark::{Event, Parser, Tag, TagEnd};

use crate::images::reference::contains_word;
use crate::simulation_texts::escaping::escape_unprintable;

/// Precedes the line, so that the parser finds no list, heading or block of HTML in it.
const PARAGRAPH_START: &str = "x ";
/// The HTML tags that only format text. In notes, any other tag is probably a placeholder, such as `<pod-name>`.
const FORMATTING_TAGS: &str = "a b br code em font i mark span strong u";
const IMAGE_EXTENSIONS: &str = "avif bmp gif jpeg jpg png svg webp";

/// How links and images are rendered.
#[derive(Clone, Copy)]
pub(super) enum LinkStyle<'t> {
    /// A link is followed by its address. An image is replaced by the word `image`, its description and its name.
    WithAddress { image: &'t str },
    /// Only the label of a link remains, for a title or a caption.
    LabelOnly,
}

/// An image that a line shows.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NoteImage {
    /// The text that stands for the image in the rendered line.
    pub label: String,
    /// The alternative text.
    pub description: String,
    /// The path or the URL, as it was written.
    pub address: String,
    /// Whether it is Obsidian's `![[image.png]]`, which may name a file in any folder.
    pub is_wiki_link: bool,
}

impl NoteImage {
    fn new(description: &str, address: &str, style: LinkStyle<'_>) -> NoteImage {
        NoteImage {
            label: to_single_line(&describe_image(description, address, style)),
            description: description.to_owned(),
            address: address.to_owned(),
            is_wiki_link: false,
        }
    }
}

/// Spells out control characters, and replaces tabs, line breaks and no-break spaces with spaces.
pub fn to_single_line(text: &str) -> String {
    escape_unprintable(text).replace('\t', "    ").replace(['\n', '\u{a0}'], " ")
}

pub(super) fn render_markup(line: &str, style: LinkStyle<'_>) -> String {
    render_with_images(line, style).0
}

pub(super) fn render_with_images(line: &str, style: LinkStyle<'_>) -> (String, Vec<NoteImage>) {
    if !line.bytes().any(|byte| matches!(byte, b'*' | b'_' | b'`' | b'[' | b'<' | b'&')) {
        return (line.to_owned(), Vec::new());
    }
    let source = format!("{PARAGRAPH_START}{line}");
    let mut renderer = Renderer {
        source: &source,
        style,
        out: String::new(),
        images: Vec::new(),
        copied: PARAGRAPH_START.len(),
    };
    for (event, range) in Parser::new(&source).into_offset_iter() {
        renderer.read(&event, range);
    }
    renderer.replace(source.len()..source.len(), "");
    let text = render_wiki_links(&renderer.out, style, &mut renderer.images);
    (text, renderer.images)
}

/// Copies the source, replacing the ranges that are markup. Backslashes are in no such range, so they all stay.
struct Renderer<'t> {
    source: &'t str,
    style: LinkStyle<'t>,
    out: String,
    images: Vec<NoteImage>,
    /// The length of the source that has been copied or replaced.
    copied: usize,
}

impl Renderer<'_> {
    #[expect(clippy::wildcard_enum_match_arm, reason = "all other elements stay as written")]
    fn read(&mut self, event: &Event<'_>, range: Range<usize>) {
        let written = &self.source[range.clone()];
        let (start, end) = (range.start, range.end);
        match event {
            Event::Code(code) => self.replace(range, code),
            Event::Text(text) if written.starts_with('&') && written.ends_with(';') => {
                self.replace(range, text);
            }
            Event::Start(Tag::Emphasis) if self.is_emphasis(&range, 1) => {
                self.replace(start..start + 1, "");
            }
            Event::End(TagEnd::Emphasis) if self.is_emphasis(&range, 1) => {
                self.replace(end - 1..end, "");
            }
            Event::Start(Tag::Strong) if self.is_emphasis(&range, 2) => {
                self.replace(start..start + 2, "");
            }
            Event::End(TagEnd::Strong) if self.is_emphasis(&range, 2) => {
                self.replace(end - 2..end, "");
            }
            Event::Start(Tag::Image { dest_url, .. }) => {
                let description = split_link(&written[1..]).map_or("", |(label, _)| label);
                self.replace_image(range, NoteImage::new(description, dest_url, self.style));
            }
            Event::Start(Tag::Link { .. }) if split_link(written).is_some() => {
                self.replace(start..start + 1, "");
            }
            Event::Start(Tag::Link { .. }) if written.starts_with("<http") => {
                self.replace(range, written.trim_matches(['<', '>']));
            }
            Event::End(TagEnd::Link) => self.end_link(range),
            Event::InlineHtml(tag) => self.read_html(tag, range),
            _ => {}
        }
    }

    fn replace(&mut self, range: Range<usize>, text: &str) {
        // The description of an image has been replaced together with the image.
        if range.start >= self.copied {
            self.out.extend([&self.source[self.copied..range.start], text]);
            self.copied = range.end;
        }
    }

    fn replace_image(&mut self, range: Range<usize>, image: NoteImage) {
        self.replace(range, &image.label);
        self.images.push(image);
    }

    /// Whether the `width` signs at each end of `range` are meant as emphasis. Markdown also finds emphasis in
    /// `["*"], ["*"]`, `*web*` and `__init__`, so only `**bold**` and a capitalized start of the line count.
    fn is_emphasis(&self, range: &Range<usize>, width: usize) -> bool {
        let before = &self.source[PARAGRAPH_START.len()..range.start];
        let (signs, inner) = self.source[range.clone()].split_at(width);
        if signs == "**" {
            let is_attached = before.ends_with(|ch: char| ch.is_alphanumeric() || ch == '/');
            return !is_attached && !inner.starts_with(['/', '.', ',', ']']);
        }
        inner.starts_with(char::is_uppercase) && !before.contains(char::is_alphabetic)
    }

    fn end_link(&mut self, range: Range<usize>) {
        let Some((label, address)) = split_link(&self.source[range.clone()]) else { return };
        let ending = match self.style {
            LinkStyle::WithAddress { .. } if label != address => format!(" ({address})"),
            LinkStyle::WithAddress { .. } | LinkStyle::LabelOnly => String::new(),
        };
        self.replace(range.start + 1 + label.len()..range.end, &ending);
    }

    fn read_html(&mut self, tag: &str, range: Range<usize>) {
        let name = tag.trim_start_matches(['<', '/']).split([' ', '/', '>']).next();
        let name = name.unwrap_or_default();
        if let Some(address) = attribute(tag, "src").filter(|_| name == "img") {
            let description = attribute(tag, "alt").unwrap_or_default();
            self.replace_image(range, NoteImage::new(description, address, self.style));
        } else if matches!(self.style, LinkStyle::LabelOnly) && contains_word(FORMATTING_TAGS, name)
        {
            self.replace(range, "");
        }
    }
}

/// The label and the address of `[label](address)`. A regular expression such as `[a-z]([a-z]*)` has neither.
fn split_link(written: &str) -> Option<(&str, &str)> {
    let (label, address) = written.strip_prefix('[')?.strip_suffix(')')?.rsplit_once("](")?;
    (!address.contains(['*', '[', '\\'])).then_some((label, address))
}

fn attribute<'t>(tag: &'t str, name: &str) -> Option<&'t str> {
    tag.split_once(&format!("{name}=\""))?.1.split('"').next()
}

fn describe_image(description: &str, address: &str, style: LinkStyle<'_>) -> String {
    let LinkStyle::WithAddress { image } = style else { return String::new() };
    // An embedded image has no file name, so it is named by its media type.
    let name = match address.strip_prefix("data:") {
        Some(data) => data.split([';', ',']).next().unwrap_or(data),
        None => address.rsplit('/').next().unwrap_or(address),
    };
    let gap = if description.is_empty() { "" } else { ", " };
    format!("[{image}: {description}{gap}{name}]")
}

/// Renders Obsidian's `![[image.png]]` and `[[note|label]]`. Beside the run, a link keeps its brackets, because
/// TOML and the shell use them too.
fn render_wiki_links(line: &str, style: LinkStyle<'_>, images: &mut Vec<NoteImage>) -> String {
    let mut out = String::new();
    let mut rest = line;
    while let Some((before, opened)) = rest.split_once("[[")
        && let Some((link, after)) = opened.split_once("]]")
    {
        let (target, label) = link.split_once('|').unwrap_or((link, link));
        let extension = target.rsplit('.').next().unwrap_or_default().to_ascii_lowercase();
        match before.strip_suffix('!') {
            Some(before) if contains_word(IMAGE_EXTENSIONS, &extension) => {
                let image = NoteImage { is_wiki_link: true, ..NoteImage::new("", target, style) };
                out.extend([before, &image.label]);
                images.push(image);
            }
            Some(_) | None if matches!(style, LinkStyle::LabelOnly) => {
                out.extend([before, label.rsplit(['/', '#']).next().unwrap_or(label)]);
            }
            Some(_) | None => out.extend([before, "[[", link, "]]"]),
        }
        rest = after;
    }
    out + rest
}
