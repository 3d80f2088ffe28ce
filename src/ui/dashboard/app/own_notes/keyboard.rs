//! Pages and searches a user's own notes while they have the focus.

use crate::dashboard::default_key_bindings::Command;
use crate::dashboard::key_press::Key;
use crate::dashboard::page_model::{Role, Text};
use crate::dashboard::screen_model::Focus;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::own_notes::OwnNotesText;

use super::notes_layout::NotesView;
use crate::dashboard::app::App;
use crate::dashboard::app::ui_state::UiState;

/// The line at which a search of the notes begins.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::app) enum SearchStart {
    Current,
    Next,
    Previous,
}

impl App {
    /// Scrolls the focused notes with a paging key. Returns whether the key was handled.
    pub(in crate::app) fn try_scroll_own_notes(&mut self, key: Key) -> bool {
        let is_paging = matches!(key, Key::Home | Key::End | Key::PageUp | Key::PageDown);
        if !is_paging || !self.ui.are_own_notes_focused() {
            return false;
        }
        // This brings the cached view up to date with the selection.
        self.ui.own_notes_page();
        let Some(session) = self.ui.session.as_deref_mut() else { return false };
        let Some(state) = &session.reading.own_notes else { return false };
        let Some((view, _)) = &state.cached else { return false };

        if key == Key::Home {
            session.panes.lesson.selected = Some(state.layout.top(&state.notes));
        } else if key == Key::End {
            let last = state.notes.lines().len().checked_sub(1);
            session.panes.lesson.selected = last.map(|line| state.layout.selection_of(line));
        } else {
            // The time for paging grows with the square of a page's length, and a page for playback is short.
            let view = NotesView { is_playing: true, ..view.clone() };
            let page = state.layout.page(&state.notes, &view);
            self.scroll_page(&page, key == Key::PageDown);
        }
        true
    }
}

impl UiState {
    pub(in crate::app) fn are_own_notes_focused(&self) -> bool {
        let Some(session) = &self.session else { return false };
        session.focus == Focus::Lesson && session.reading.own_notes.is_some()
    }

    /// In the focused notes, the commands of the filter search the text. Returns whether the command was handled.
    pub(in crate::app) fn try_search_command(&mut self, command: Command) -> bool {
        if !self.are_own_notes_focused() {
            return false;
        }
        if command == Command::Filter {
            self.open_notes_search();
        } else if command == Command::NextMatch {
            self.search_own_notes(SearchStart::Next);
        } else if command == Command::PreviousMatch {
            self.search_own_notes(SearchStart::Previous);
        } else {
            return false;
        }
        true
    }

    /// Asks for the words to search for, which are kept as the filter of the notes' pane.
    fn open_notes_search(&mut self) {
        self.open_filter_prompt();
        let help = self.words().text(OwnNotesText::SearchHow);
        let lang = self.display.lang;
        let Some(overlay) = &mut self.overlay else { return };
        OwnNotesText::SearchTitle.text(lang).clone_into(&mut overlay.title);
        overlay.label = Some(OwnNotesText::Search.text(lang).to_owned());
        overlay.text = help.lines().map(|line| Text::new(Role::Faint, line)).collect();
        overlay.typed.clear();
    }

    /// Selects the nearest line that has the searched words, and continues at the other end of the notes if it
    /// must. Does nothing unless the notes have the focus.
    pub(in crate::app) fn search_own_notes(&mut self, start: SearchStart) {
        if !self.are_own_notes_focused() {
            return;
        }
        let Some(current) = self.current_notes_line() else { return };
        let Some(session) = self.session.as_deref_mut() else { return };
        let (Some(state), pane) = (&session.reading.own_notes, &mut session.panes.lesson) else {
            return;
        };
        if pane.filter.is_empty() {
            return self.notify(Role::Unknown, self.words().text(OwnNotesText::SearchFirst));
        }

        let lines = state.notes.lines();
        let matches = |line: &usize| pane.filter.lets_through(state.notes.source(&lines[*line]));
        let split = (current + usize::from(start == SearchStart::Next)).min(lines.len());
        let (mut above, mut below) = (0..split, split..lines.len());
        let found = if start == SearchStart::Previous {
            let wrapped = || below.rfind(matches).map(|line| (line, OwnNotesText::FoundFromEnd));
            above.rfind(matches).map(|line| (line, OwnNotesText::Found)).or_else(wrapped)
        } else {
            let wrapped = || above.find(matches).map(|line| (line, OwnNotesText::FoundFromStart));
            below.find(matches).map(|line| (line, OwnNotesText::Found)).or_else(wrapped)
        };

        let args = [("text", pane.filter.text.trim().to_owned())];
        let Some((line, message)) = found else {
            return self.notify(Role::Unknown, self.words().fill(OwnNotesText::NotFound, &args));
        };
        pane.selected = Some(state.layout.selection_of(line));
        self.notify(Role::Accent, self.words().fill(message, &args));
    }

    /// The index of the line that the user has selected, or that the run has led to.
    fn current_notes_line(&mut self) -> Option<usize> {
        let page = self.own_notes_page()?;
        let session = self.session.as_deref()?;
        let state = session.reading.own_notes.as_ref()?;
        let selection = session.panes.lesson.selection(&page)?;
        let marked = state.cached.as_ref().and_then(|(view, _)| view.marked.as_ref());
        state.layout.line_of_selection(&selection).or(marked.map(|marked| marked.lines.start))
    }
}
