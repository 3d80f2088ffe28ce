//! Shows a user's own notes in the lesson panel. They do not scroll with playback, and no progress is recorded.

use crate::course::plain_notes::parse_plain_notes;
use crate::dashboard::effective_keymap::MessageFormatter;
use crate::dashboard::lesson_panel::prose_to_lines;
use crate::dashboard::page_model::{Block, Page, PassageView, Role, Text};
use crate::ui_texts::dashboard::own_notes::OwnNotesText;
use crate::ui_texts::escaping::escape_unprintable;
use crate::ui_texts::{Key as _, Lang};

use super::App;
use super::screen::build_screen::PageCache;

/// The panel lays out its whole page for every frame, so longer notes would stall playback.
const SHOWN_KIB: usize = 512;
const SHOWN_LINES: usize = 10_000;
/// A longer listing is split, because `paragraph_line_index` numbers fewer than 1,000 lines of a passage.
const PASSAGE_LINES_MAX: usize = 900;

/// The page of the notes, with Prova's own labels in each language.
#[derive(Debug)]
pub(super) struct OwnNotes {
    turkish: Page,
    english: Page,
}

impl OwnNotes {
    pub(super) fn page(&self, lang: Lang) -> &Page {
        if lang == Lang::En { &self.english } else { &self.turkish }
    }
}

impl App {
    /// Shows Markdown beside the open run, instead of a chapter or the scenario's notes.
    #[doc(hidden)]
    pub fn show_own_notes(&mut self, title: &str, text: &str) {
        let page = |lang| build_page(title, text, MessageFormatter { lang, ..self.ui.words() });
        let notes = OwnNotes { turkish: page(Lang::Tr), english: page(Lang::En) };
        self.ui.begin_reading();
        self.ui.cache = PageCache::default();
        let Some(session) = &mut self.ui.session else { return };
        session.own_notes = Some(notes);
        session.lesson = None;
        // An empty ID matches no chapter, so switching the language does not reload one.
        session.lesson_source.0 = Some(String::new());
        session.shows_notes = true;
        session.hides_future = false;
    }
}

fn build_page(title: &str, text: &str, words: MessageFormatter<'_>) -> Page {
    let lang = words.lang;
    let passage = |lines: &[Text]| PassageView { lines: lines.to_vec(), ..PassageView::default() };
    let length: usize = text.split_inclusive('\n').take(SHOWN_LINES).map(str::len).sum();
    let shown = (0..=length.min(SHOWN_KIB * 1_024)).rev().find_map(|end| text.get(..end));
    let shown = shown.unwrap_or_default();
    let mut passages = Vec::new();
    if shown.len() < text.len() {
        let warning = OwnNotesText::Shortened
            .fill(lang, &[("size", shown.len().div_ceil(1_024).to_string())]);
        passages.push(passage(&[Text::new(Role::Warning, warning)]));
    }
    for block in parse_plain_notes(shown, OwnNotesText::Image.text(lang)) {
        passages.extend(prose_to_lines(&[block], words).chunks(PASSAGE_LINES_MAX).map(passage));
    }
    if passages.is_empty() {
        passages.push(passage(&[Text::new(Role::Faint, OwnNotesText::Empty.text(lang))]));
    }
    let title = Text::plain(escape_unprintable(title).replace(['\t', '\n'], " "));
    Page { title, blocks: vec![Block::Passages(passages)] }
}
