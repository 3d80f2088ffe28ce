//! The HTML of the slides. Without its script the page is a document, with one slide below the other.

use crate::narration::LineSeverity;
use crate::ui_texts::escaping::escape_xml;
use crate::ui_texts::{Key as _, Lang};

use super::slide::{Sentence, Slide};

/// Nothing outside the file may be loaded, whatever a text contains.
const CONTENT_POLICY: &str =
    "default-src 'none'; img-src data:; style-src 'unsafe-inline'; script-src 'unsafe-inline'";
/// A longer caption is set in smaller type, so that the figure keeps its room.
const LONG_CAPTION_CHARS: usize = 140;
/// The sentences of one instant beyond this number are only counted.
const MAX_SENTENCES: usize = 6;

crate::ui_texts::texts! {
    enum DeckText {
        AllStops { tr: "Koşunun {count} durağı var.", en: "The run has {count} stop(s)." },
        SomeStops { tr: "Koşunun {count} durağı {slides} slaytta özetlendi; hepsini aşağıdaki komut gösterir.", en: "The run's {count} stops are summarised in {slides} slides; the command below shows all of them." },
        Keys { tr: "Ok tuşlarıyla, kumandayla ya da kaydırarak ilerleyin. F tam ekran yapar.", en: "Turn with the arrow keys, a clicker or a swipe. F fills the screen." },
        Previous { tr: "Önceki slayt", en: "Previous slide" },
        Next { tr: "Sonraki slayt", en: "Next slide" },
        More { tr: "ve aynı anda {count} olay daha", en: "and {count} more at the same time" },
        Untitled { tr: "Bir koşu", en: "A run" },
    }
}

pub(super) struct Deck<'d> {
    pub(super) title: String,
    pub(super) slides: Vec<Slide>,
    pub(super) stop_count: usize,
    pub(super) command: &'d str,
    pub(super) lang: Lang,
}

pub(super) fn render(deck: &Deck<'_>) -> String {
    let lang = deck.lang;
    let title =
        if deck.title.trim().is_empty() { DeckText::Untitled.text(lang) } else { &deck.title };
    let title = escape_xml(title);
    let figure_styles =
        prova_book::THEME.get_file("figures.css").and_then(|file| file.contents_utf8());

    let counts =
        [("count", deck.stop_count.to_string()), ("slides", deck.slides.len().to_string())];
    let extent =
        if deck.slides.len() < deck.stop_count { DeckText::SomeStops } else { DeckText::AllStops };
    let slides: String =
        (0..deck.slides.len()).map(|index| render_slide(deck, index, &title)).collect();
    format!(
        "<!DOCTYPE html>\n<html lang=\"{code}\">\n<head>\n<meta charset=\"utf-8\">\n\
         <meta http-equiv=\"Content-Security-Policy\" content=\"{CONTENT_POLICY}\">\n\
         <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n<title>{title}</title>\n\
         <style>\n{figure_styles}{styles}</style>\n</head>\n<body>\n<main>\n\
         <section class=\"slide cover\" id=\"s0\"><h1>{title}</h1><p>{extent}</p><p class=\"keys\">{keys}</p>\
         <footer><code>{command}</code></footer></section>\n{slides}</main>\n\
         <nav><button id=\"previous\" aria-label=\"{previous}\">←</button><button id=\"next\" aria-label=\"{next}\">→</button></nav>\n\
         <script type=\"module\">\n{script}</script>\n</body>\n</html>\n",
        code = if lang == Lang::Tr { "tr" } else { "en" },
        figure_styles = figure_styles.unwrap_or_default(),
        styles = include_str!("slides.css"),
        extent = extent.fill(lang, &counts),
        keys = DeckText::Keys.text(lang),
        command = escape_xml(deck.command),
        previous = DeckText::Previous.text(lang),
        next = DeckText::Next.text(lang),
        script = include_str!("slides.js"),
    )
}

/// Escapes a text, and keeps its line breaks.
fn lines_html(text: &str) -> String {
    text.trim().lines().map(|line| escape_xml(line.trim())).collect::<Vec<_>>().join("<br>")
}

fn render_slide(deck: &Deck<'_>, index: usize, title: &str) -> String {
    let (slide, number) = (&deck.slides[index], index + 1);
    let sentence_html = |sentence: &Sentence| {
        format!(
            "{}<span>{}</span>",
            lines_html(&sentence.main_clause),
            escape_xml(&sentence.consequences)
        )
    };
    let mut sentences: Vec<String> =
        slide.sentences.iter().take(MAX_SENTENCES).map(sentence_html).collect();
    if let Some(count @ 1..) = slide.sentences.len().checked_sub(MAX_SENTENCES) {
        sentences.push(DeckText::More.fill(deck.lang, &[("count", count.to_string())]));
    }
    let caption = sentences.join("<br>");
    let is_long =
        caption.chars().count() > LONG_CAPTION_CHARS || caption.matches("<br>").count() > 1;

    let waits =
        slide.waits.iter().map(|text| format!("<p class=\"wait\">{}</p>", escape_xml(text)));
    let notes =
        slide.notes.iter().map(|text| format!("<p class=\"note\">{}</p>", lines_html(text)));
    let side: String = notes.chain(waits).chain(slide.passage.clone()).collect();
    format!(
        "<section class=\"slide {tone}\" id=\"s{number}\">\
         <header><b>{time}</b><span>{title}</span><span>{number}/{total}</span></header>\
         <h2 class=\"{length}\">{caption}</h2><div class=\"content\">\
         <div class=\"sekil\"><div class=\"picture\" role=\"img\" aria-label=\"{description}\">{figure}</div></div>\
         <div class=\"side\">{side}</div></div><footer><code>{command}</code></footer></section>\n",
        tone = match slide.tone {
            LineSeverity::Bad => "bad",
            LineSeverity::Warning => "warning",
            LineSeverity::Good | LineSeverity::Lead => "good",
            LineSeverity::Neutral
            | LineSeverity::Faint
            | LineSeverity::Act
            | LineSeverity::Mark => "neutral",
        },
        time = slide.time,
        total = deck.slides.len(),
        length = if is_long { "long" } else { "short" },
        description = escape_xml(&slide.description),
        figure = slide.figure,
        command = escape_xml(&slide.command),
    )
}
