//! Shows a user's own notes in the lesson panel, and makes them follow the run. No progress is recorded.

mod keyboard;
mod notes_layout;

use std::sync::Arc;

use crate::course::plain_notes::{NoteTurn, PlainNotes};
use crate::dashboard::lesson_panel::split_sentences;
use crate::dashboard::page_model::{Page, Role, Target};
use crate::dashboard::screen_model::Focus;
use crate::dashboard::selectable_lines::LineSelection;
use crate::kernel::SimTime;
use crate::runner::SeekTarget;
use crate::ui_texts::wrap_words;

use super::App;
use super::open_scenario_state::OpenScenario;
use super::playback::playback_controls::PlaybackSpeed;
use super::screen::build_screen::PageCache;
use super::ui_state::UiState;
pub(super) use keyboard::SearchStart;
use notes_layout::{MarkedPassage, NotesLayout, NotesView};

/// The columns of a caption's row that its mark, its margins and an ellipsis take.
const CAPTION_MARGIN: usize = 6;

#[derive(Debug)]
pub(super) struct OwnNotes {
    notes: PlainNotes,
    layout: NotesLayout,
    /// The line that the user had scrolled to before playing or seeking. It stays until a passage is marked.
    resting: Option<LineSelection>,
    /// The most recently rendered page, with the view for which it was rendered.
    cached: Option<(NotesView, Arc<Page>)>,
    /// Whether a screen has been built since the notes were opened.
    pub(super) is_seen: bool,
}

impl OwnNotes {
    /// Follows the run again. `scrolled_to` is the user's selection, if there was one.
    pub(super) fn resume(&mut self, scrolled_to: Option<LineSelection>) {
        if let Some(line @ LineSelection::Line(..)) = scrolled_to {
            self.resting = Some(line);
        }
    }

    pub(super) fn notes(&self) -> &PlainNotes {
        &self.notes
    }

    fn can_follow(&self) -> bool {
        self.notes.passages().next().is_some()
    }
}

impl App {
    /// Shows notes beside the open run, instead of a chapter or the scenario's notes. `warnings` are shown above
    /// them.
    pub fn show_own_notes(&mut self, notes: PlainNotes, warnings: Vec<String>) {
        if let Some(warning) = warnings.first() {
            self.ui.notify(Role::Warning, warning);
        }
        self.ui.begin_reading();
        self.ui.cache = PageCache::default();
        let Some(session) = &mut self.ui.session else { return };
        let layout = NotesLayout::new(&notes, warnings);
        let notes = OwnNotes { notes, layout, resting: None, cached: None, is_seen: false };
        if notes.can_follow() {
            session.playback.pace = PlaybackSpeed::Facts;
        }
        session.reading.own_notes = Some(notes);
        session.lesson = None;
        // An empty ID matches no chapter, so switching the language does not reload one.
        session.reading.lesson_source.0 = Some(String::new());
        session.reading.shows_notes = true;
        session.spoilers.hides_future = false;
        self.ui.focus_unseen_own_notes();
    }
}

impl UiState {
    /// On a narrow screen, notes that can follow the run open on the picture, whose caption quotes them. A
    /// terminal reports its size only after the notes are opened, so this is decided again until they are seen.
    pub(super) fn focus_unseen_own_notes(&mut self) {
        let is_narrow = self.is_screen_narrow();
        let Some(session) = &mut self.session else { return };
        if let Some(notes) = session.reading.own_notes.as_ref().filter(|notes| !notes.is_seen) {
            let shows_picture = is_narrow && notes.can_follow();
            session.focus = if shows_picture { Focus::Main } else { Focus::Lesson };
        }
    }

    /// Moves the notes to the passage for the cursor's time, and returns their page.
    pub(super) fn own_notes_page(&mut self) -> Option<Arc<Page>> {
        let session = self.session.as_deref_mut()?;
        let state = session.reading.own_notes.as_mut()?;
        let turns = state.notes.turns(session.live.timeline().run());
        let marked = turns.last().and_then(|turn| {
            let lines = turn.passage?.lines.clone();
            Some(MarkedPassage { lines, at: turn.at, fact_at: turn.fact_at })
        });
        let last_shown = turns.iter().rev().find_map(|turn| turn.passage);
        let last_shown = last_shown.map(|passage| state.layout.selection_of(passage.lines.start));

        // Without a passage on the current fact, the notes stay where the user or an earlier fact left them.
        let pane = &mut session.panes.lesson;
        if let Some(marked) = &marked {
            state.resting = None;
            pane.followed = Some(LineSelection::On(Target::Moment(marked.at)));
        } else {
            pane.followed = state.resting.clone().or(last_shown);
        }
        let mut positions = [&pane.selected, &pane.followed].into_iter().flatten();
        let section = positions.find_map(NotesLayout::section_of_selection);
        let marked_section =
            marked.as_ref().map(|marked| state.layout.section_of(marked.lines.start));
        let section = section.or(marked_section).unwrap_or(0);

        let view = NotesView {
            section,
            marked,
            lang: self.display.lang,
            is_playing: session.playback.playing,
        };
        if state.cached.as_ref().is_none_or(|(cached, _)| *cached != view) {
            let page = Arc::new(state.layout.page(&state.notes, &view));
            state.cached = Some((view, page));
        }
        state.cached.as_ref().map(|(_, page)| page.clone())
    }
}

impl OpenScenario {
    /// The title and the start of the marked passage, in two rows of a screen with this many columns.
    pub(super) fn own_notes_caption(&self, columns: u16) -> Option<String> {
        let passage =
            self.reading.own_notes.as_ref()?.notes.turns(self.timeline().run()).last()?.passage?;
        let colon = if passage.title.ends_with(['?', '!', '.']) { "" } else { ":" };
        let caption = format!("{}{colon} {}", passage.title, passage.opening.trim_end_matches(':'));

        // The picture would shorten the text by clauses, which can change what the user wrote.
        let rows = wrap_words(&caption, usize::from(columns).saturating_sub(CAPTION_MARGIN));
        let [first, second, _, ..] = rows.as_slice() else { return Some(caption) };
        let second = second.trim_end_matches([' ', '…']);
        if second.ends_with(['.', '!', '?']) {
            return Some(format!("{first} {second}"));
        }
        let shortened = format!("{first} {second}…");

        // A sentence that ends in the second row is a better place to stop than the end of that row.
        let sentences = Vec::from_iter(split_sentences(&shortened));
        let whole = sentences[..sentences.len().saturating_sub(1)].join(" ");
        Some(if whole.chars().count() > usize::from(columns) { whole } else { shortened })
    }

    /// The turns in all of the run that has been simulated. There are none while the notes are closed.
    fn known_turns(&self) -> Vec<NoteTurn<'_>> {
        let (cursor, known) = (self.timeline().run(), self.timeline().known());
        let run = if cursor.now() > known.now() { cursor } else { known };
        match &self.reading.own_notes {
            Some(state) if self.reading.shows_notes => state.notes.turns(run),
            Some(_) | None => Vec::new(),
        }
    }

    /// The first time after `after`, and up to `to`, at which a new passage pauses playback. At a constant speed,
    /// playback does not pause.
    pub(super) fn next_pause_of_own_notes(&self, after: SimTime, to: SimTime) -> Option<SimTime> {
        if self.playback.pace != PlaybackSpeed::Facts || self.usage.is_served {
            return None;
        }
        let turns = self.known_turns();
        let mut pauses = turns.iter().enumerate().filter(|(index, turn)| {
            let is_repeat = turns[..*index].last().is_some_and(|previous| turn.repeats(previous));
            turn.passage.is_some() && !is_repeat
        });
        pauses.find(|(_, turn)| after < turn.at && turn.at <= to).map(|(_, turn)| turn.at)
    }

    /// After a step to the next or previous event, returns to the nearest passage that the step has passed over.
    pub(super) fn return_to_skipped_passage(&mut self) {
        let Some(origin) = self.seeking.step_origin.take() else { return };
        let now = self.now();
        let turns = self.known_turns();
        let mut times = turns.iter().filter(|turn| turn.passage.is_some()).map(|turn| turn.at);
        let skipped = match origin < now {
            true => times.find(|at| origin < *at && *at < now),
            false => times.rfind(|at| now < *at && *at < origin),
        };
        if let Some(at) = skipped {
            self.seek_to(SeekTarget::Time(at));
        }
    }
}
