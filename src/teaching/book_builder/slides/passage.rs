//! Renders the passage that belongs to a stop: one of the user's own notes, or one of a chapter.

use base64::Engine as _;

use crate::course::chapter::TextBlock;
use crate::course::plain_notes::{LineKind, NoteImage, NoteLine, NotePassage, PlainNotes};
use crate::dashboard::app::App;
use crate::kernel::{OrderedSet, SimTime};
use crate::ui_texts::dashboard::own_notes::OwnNotesText;
use crate::ui_texts::escaping::{escape_xml, escape_xml_content};
use crate::ui_texts::{Key as _, Lang};

use super::secrets::SecretMask;

/// The room beside a figure, in rows of `ROW_CHARS` characters. A passage ends with the first line beyond it.
const MAX_ROWS: usize = 26;
const ROW_CHARS: usize = 60;
const IMAGE_ROWS: usize = 9;

crate::ui_texts::texts! {
    enum PassageText {
        Continues { tr: "Devamı: {source}", en: "Continues in {source}" },
    }
}

/// An image that a line of notes shows.
#[derive(Clone, Copy, Debug)]
pub struct ImageReference<'n> {
    /// The path of the notes' file within their folder.
    pub file: &'n str,
    pub image: &'n NoteImage,
}

#[derive(Clone, Debug)]
pub struct EmbeddedImage {
    pub media_type: &'static str,
    pub bytes: Vec<u8>,
}

/// Follows the stops in order. A passage that the previous slide shows is not repeated.
pub(super) struct PassageReader<'h> {
    read_image: &'h mut dyn FnMut(&ImageReference<'_>) -> Option<EmbeddedImage>,
    previous_stop: SimTime,
    /// The first line of the last passage, or its index in the chapter.
    last_shown: Option<usize>,
    /// The passages whose images are in the file already. A second copy would only make it larger.
    embedded: OrderedSet<usize>,
}

/// One line of a passage.
struct Paragraph {
    class: &'static str,
    indent: usize,
    html: String,
    rows: usize,
}

impl Paragraph {
    fn of_text(class: &'static str, indent: usize, text: &str) -> Paragraph {
        let max = MAX_ROWS * ROW_CHARS;
        let cut = text.char_indices().nth(max).map(|(end, _)| format!("{}…", &text[..end]));
        let rows = text.chars().count().min(max).div_ceil(ROW_CHARS);
        Paragraph { class, indent, html: escape_xml_content(cut.as_deref().unwrap_or(text)), rows }
    }
}

impl<'h> PassageReader<'h> {
    pub(super) fn new(
        read_image: &'h mut dyn FnMut(&ImageReference<'_>) -> Option<EmbeddedImage>,
    ) -> Self {
        PassageReader {
            read_image,
            previous_stop: SimTime::ZERO,
            last_shown: None,
            embedded: OrderedSet::new(),
        }
    }

    /// The HTML of the passage for the stop that the dashboard shows.
    pub(super) fn read(&mut self, app: &App, secrets: &SecretMask, lang: Lang) -> Option<String> {
        let run = app.projected_state()?.run;
        let since = std::mem::replace(&mut self.previous_stop, run.now());
        let Some(notes) = app.own_notes() else {
            let (index, chapter) = app.chapter_passage()?;
            if self.last_shown.replace(index) == Some(index) {
                return None;
            }
            let blocks = chapter.passages.get(index)?.blocks.iter();
            return Some(join(
                blocks.flat_map(|block| block_paragraphs(block, secrets)),
                &chapter.head.title,
                lang,
            ));
        };

        // The latest turn is the stop's own. If the notes do not explain it, a passage since the last stop stands in.
        let turns = notes.turns(run);
        let mut recent = turns.iter().rev().take_while(|turn| turn.at > since);
        let passage: &NotePassage = recent.find_map(|turn| turn.passage)?;
        let first = passage.lines.start;
        if self.last_shown.replace(first) == Some(first) {
            return None;
        }
        let embeds = self.embedded.insert(first);
        let file = notes.file_name(first);
        let lines =
            notes.lines()[passage.lines.clone()].iter().filter(|line| line.kind != LineKind::Blank);
        let paragraphs = lines
            .map(|line| self.note_paragraph(notes, line, embeds.then_some(file), secrets, lang));
        Some(join(paragraphs, file, lang))
    }

    /// `file` is `None` if the line's images are only named.
    fn note_paragraph(
        &mut self,
        notes: &PlainNotes,
        line: &NoteLine,
        file: Option<&str>,
        secrets: &SecretMask,
        lang: Lang,
    ) -> Paragraph {
        let class = match line.kind {
            LineKind::Heading(_) | LineKind::FileName => "title",
            LineKind::Code { .. } | LineKind::Row | LineKind::Literal => "code",
            LineKind::Blank | LineKind::Item | LineKind::Rule | LineKind::Text => "",
        };
        let (text, images) = notes.shown_text_with_images(line, OwnNotesText::Image.text(lang));
        let mut paragraph = Paragraph::of_text(class, line.indent, &secrets.hide(&text));
        for image in &images {
            let label = escape_xml_content(&image.label);
            let Some(file) = file.filter(|_| paragraph.html.contains(&label)) else { continue };
            let Some(found) = (self.read_image)(&ImageReference { file, image }) else { continue };
            let element = format!(
                "<img alt=\"{}\" src=\"data:{};base64,{}\">",
                escape_xml(&secrets.hide(&image.description)),
                found.media_type,
                base64::engine::general_purpose::STANDARD.encode(&found.bytes)
            );
            paragraph.html = paragraph.html.replacen(&label, &element, 1);
            paragraph.rows += IMAGE_ROWS;
        }
        paragraph
    }
}

fn block_paragraphs(block: &TextBlock, secrets: &SecretMask) -> Vec<Paragraph> {
    let prose =
        |class, text: &str| Paragraph::of_text(class, 0, &secrets.hide(&text.replace('`', "")));
    match block {
        TextBlock::Heading(_, text) => vec![prose("title", text)],
        TextBlock::Text(text) | TextBlock::Quote(text) => vec![prose("", text)],
        TextBlock::Item(text) => vec![prose("", &format!("- {text}"))],
        TextBlock::Row(cells) => vec![prose("", &cells.join(" · "))],
        TextBlock::Code(lines) => {
            lines.iter().map(|line| Paragraph::of_text("code", 0, &secrets.hide(line))).collect()
        }
        TextBlock::Exercise(_) | TextBlock::Quiz(_) => Vec::new(),
    }
}

/// Joins the paragraphs that fit a slide, and says where the others are.
fn join(paragraphs: impl Iterator<Item = Paragraph>, source: &str, lang: Lang) -> String {
    let (mut html, mut rows) = (String::new(), 0);
    for paragraph in paragraphs {
        if rows >= MAX_ROWS {
            let text = PassageText::Continues.fill(lang, &[("source", source)]);
            html += &format!("<p class=\"continues\">{}</p>", escape_xml_content(&text));
            break;
        }
        rows += paragraph.rows.max(1);
        let Paragraph { class, indent, html: content, .. } = paragraph;
        let indent = if indent > 0 {
            format!(" style=\"margin-left:{}ch\"", indent.min(24))
        } else {
            String::new()
        };
        html += &format!("<p class=\"{class}\"{indent}>{content}</p>");
    }
    format!("<div class=\"passage\" style=\"--rows:{rows}\">{html}</div>")
}
