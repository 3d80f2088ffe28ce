//! The prompt overlay: an input line with a list of choices, or a text to read.
//!
//! Typing filters the list. Enter submits the selected item, or the input if the prompt accepts free text.

mod bookmarks;

use crate::dashboard::default_key_bindings::Command;
use crate::dashboard::key_press::{Key, KeyPress};
use crate::dashboard::page_model::{
    Block, Column, Page, PageRow, Role, SizeTier, Table, Target, Text,
};
use crate::dashboard::selectable_lines::LineSelection;
use crate::kernel::SimTime;
use crate::narration::number_format;
use crate::ui_texts::dashboard::general::DashboardText;
use crate::ui_texts::{Key as _, fold_case_and_diacritics};

use super::prompt_actions::MenuAction;
use crate::dashboard::app::App;
use crate::dashboard::app::ui_state::UiState;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::app) enum PromptKind {
    Palette,
    /// The list of key bindings. Enter runs the selected command.
    Help,
    /// Read-only text.
    Text,
    /// An exercise's hints. Pressing the hint key again reveals the next level.
    Hint,
    Goto,
    Filter,
    /// The actions available for the selection.
    Menu,
    /// Prompts for an action written in scenario syntax.
    Action,
    /// Prompts for the name of a new bookmark.
    Mark,
    /// Prompts for a bookmark to jump to.
    Marks,
    /// Prompts for the change to apply in a new branch.
    Fork,
    /// Prompts the user to choose a component flag to override.
    Settings,
    /// Prompts for a new value for the named flag.
    Setting(String),
    Seed,
    Compare,
    Branches,
    /// A predicate to evaluate across seeds.
    Seeds,
    /// The file name for saving the session.
    Save,
    Exercises,
    ConfirmReset,
    /// Prompts for the answer to the question with this name.
    Answer(String),
    /// Prompts the user to predict how long it takes to reach the bookmark with this name.
    Prediction(String),
}

impl PromptKind {
    /// Whether the overlay is read-only.
    pub(in crate::app) fn is_read_only(&self) -> bool {
        matches!(self, PromptKind::Text | PromptKind::Hint)
    }

    fn accepts_free_text(&self) -> bool {
        match self {
            PromptKind::Goto
            | PromptKind::Filter
            | PromptKind::Action
            | PromptKind::Mark
            | PromptKind::Setting(_)
            | PromptKind::Seed
            | PromptKind::Seeds
            | PromptKind::Save
            | PromptKind::Answer(_)
            | PromptKind::Prediction(_)
            | PromptKind::Palette => true,
            PromptKind::Help
            | PromptKind::Text
            | PromptKind::Hint
            | PromptKind::Menu
            | PromptKind::Marks
            | PromptKind::Fork
            | PromptKind::Settings
            | PromptKind::Compare
            | PromptKind::Exercises
            | PromptKind::ConfirmReset
            | PromptKind::Branches => false,
        }
    }
}

/// The number of rows that PageUp and PageDown move.
const PAGE_ROWS: usize = 10;

#[derive(Clone, Debug)]
pub(in crate::app) struct MenuItem {
    /// The two columns of a menu item: its key or name, and its description.
    pub(in crate::app) columns: [Text; 2],
    pub(in crate::app) action: MenuAction,
}

impl MenuItem {
    pub(in crate::app) fn new(name: Text, description: Text, action: MenuAction) -> MenuItem {
        MenuItem { columns: [name, description], action }
    }

    fn search_text(&self) -> String {
        fold_case_and_diacritics(&format!(
            "{} {}",
            self.columns[0].letters(),
            self.columns[1].letters()
        ))
    }
}

#[derive(Clone, Debug)]
pub(in crate::app) struct PromptOverlay {
    pub(in crate::app) kind: PromptKind,
    pub(in crate::app) title: String,
    /// The label of the input line. `None` if there is no input line.
    pub(in crate::app) label: Option<String>,
    pub(in crate::app) typed: String,
    pub(in crate::app) items: Vec<MenuItem>,
    /// An index into the matching items. `None` until the user moves the selection.
    pub(in crate::app) selected: Option<usize>,
    /// Text shown above the list.
    pub(in crate::app) text: Vec<Text>,
    /// The filter to restore on cancel.
    pub(in crate::app) original_filter: String,
}

impl PromptOverlay {
    /// The items that match the input, with their indices.
    pub(super) fn matching_items(&self) -> Vec<(usize, &MenuItem)> {
        let words: Vec<String> =
            self.typed.split_whitespace().map(fold_case_and_diacritics).collect();
        // A filter is free text, so it does not narrow the suggestions.
        let words = if self.kind == PromptKind::Filter { Vec::new() } else { words };
        let matches = |item: &MenuItem| {
            let text = item.search_text();
            words.iter().all(|word| text.contains(word.as_str()))
        };
        self.items.iter().enumerate().filter(|(_, item)| matches(item)).collect()
    }

    /// Whether the prompt is shown at the bottom of the screen, so that it does not cover the view it refers
    /// to.
    pub(in crate::app) fn is_docked_at_bottom(&self) -> bool {
        matches!(self.kind, PromptKind::Prediction(_))
    }

    pub(super) fn selected_item(&self) -> Option<&MenuItem> {
        self.items.get(self.selected_index()?)
    }

    /// Whether Enter picks the first match when nothing is selected.
    fn defaults_to_first_item(&self) -> bool {
        self.kind == PromptKind::Palette || self.kind == PromptKind::Goto && self.typed.is_empty()
    }

    /// The index of the selected item in `items`.
    fn selected_index(&self) -> Option<usize> {
        let matching = self.matching_items();
        let index = match self.selected {
            Some(index) => index.min(matching.len().saturating_sub(1)),
            None if self.kind.accepts_free_text() && !self.defaults_to_first_item() => return None,
            None => 0,
        };
        matching.get(index).map(|(number, _)| *number)
    }

    /// Builds the overlay's page and selection.
    pub(in crate::app) fn build_page_and_selection(
        &self,
        empty: &str,
    ) -> (Page, Option<LineSelection>) {
        let mut blocks = Vec::new();
        if !self.text.is_empty() {
            blocks.push(Block::Prose(self.text.clone()));
        }
        let matching = self.matching_items();
        if !self.items.is_empty() {
            let rows = matching.iter().map(|(number, item)| PageRow {
                target: Some(item_target(*number)),
                cells: item.columns.to_vec(),
                now: false,
            });
            let column = |share: u16| Column {
                head: String::new(),
                from: SizeTier::Small,
                least: 8,
                share,
                right: false,
            };
            let (columns, rows) = (vec![column(1), column(1)], rows.collect());
            blocks.push(Block::Table(Table { columns, rows, empty: empty.to_owned() }));
        }
        let page = Page { title: Text::new(Role::Title, self.title.as_str()), blocks };
        let selected = if self.kind.is_read_only() {
            Some(LineSelection::Line(0, self.selected.unwrap_or(0)))
        } else {
            self.selected_index().map(|number| LineSelection::On(item_target(number)))
        };
        (page, selected)
    }
}

fn item_target(number: usize) -> Target {
    Target::Named(format!("item/{number}"))
}

impl UiState {
    /// Opens an overlay with a list.
    pub(in crate::app) fn open_prompt(
        &mut self,
        kind: PromptKind,
        title: DashboardText,
        label: Option<DashboardText>,
        items: Vec<MenuItem>,
    ) {
        let lang = self.display.lang;
        let label = label.map(|label| label.text(lang));
        self.open_prompt_with_title(kind, title.text(lang), label, items);
    }

    /// Like `open_prompt`, with an arbitrary title and label.
    pub(in crate::app) fn open_prompt_with_title(
        &mut self,
        kind: PromptKind,
        title: &str,
        label: Option<&str>,
        items: Vec<MenuItem>,
    ) {
        self.overlay = Some(PromptOverlay {
            kind,
            title: title.to_owned(),
            label: label.map(str::to_owned),
            typed: String::new(),
            items,
            selected: None,
            text: Vec::new(),
            original_filter: String::new(),
        });
    }

    /// Opens a read-only text overlay.
    pub(in crate::app) fn show_text(&mut self, kind: PromptKind, title: &str, text: &str) {
        self.open_prompt_with_title(kind, title, None, Vec::new());
        if let Some(overlay) = &mut self.overlay {
            overlay.text = text.lines().map(Text::plain).collect();
            if overlay.kind == PromptKind::Hint {
                overlay.text.iter_mut().for_each(|line| {
                    *line = crate::dashboard::lesson_prose::highlight_inline_code(line)
                });
            }
        }
    }

    /// Closes the prompt and restores the previous filter.
    fn cancel_overlay(&mut self) {
        let Some(overlay) = self.overlay.take() else { return };
        if let (PromptKind::Filter, Some(session)) = (&overlay.kind, &mut self.session) {
            session.focused_pane_mut().filter.text = overlay.original_filter;
        }
    }

    /// Applies the filter as the user types.
    fn apply_live_filter(&mut self) {
        let Some(overlay) = &self.overlay else { return };
        if overlay.kind == PromptKind::Filter {
            let text = overlay.typed.clone();
            if let Some(session) = &mut self.session {
                session.focused_pane_mut().filter.text = text;
            }
        }
    }

    pub(in crate::app) fn append_to_overlay_input(&mut self, text: impl IntoIterator<Item = char>) {
        if let Some(overlay) = self.overlay.as_mut().filter(|overlay| overlay.label.is_some()) {
            overlay.typed.extend(text);
            overlay.selected = None;
            self.apply_live_filter();
        }
    }

    pub(super) fn prefill_overlay_input(&mut self, typed: impl Into<String>) {
        if let Some(overlay) = &mut self.overlay {
            overlay.typed = typed.into();
        }
    }

    pub(in crate::app) fn open_filter_prompt(&mut self) {
        let Some(session) = &mut self.session else { return };
        let text = session.focused_pane_mut().filter.text.clone();
        self.open_prompt(
            PromptKind::Filter,
            DashboardText::FilterTitle,
            Some(DashboardText::FilterLabel),
            Vec::new(),
        );
        if let Some(overlay) = &mut self.overlay {
            overlay.original_filter.clone_from(&text);
        }
        self.prefill_overlay_input(text);
        self.set_prompt_help(DashboardText::FilterHow);
    }

    /// Shows help text above the list.
    pub(in crate::app) fn set_prompt_help(&mut self, message: DashboardText) {
        let text = self.words().text(message);
        if let Some(overlay) = &mut self.overlay {
            overlay.text = text.lines().map(|line| Text::new(Role::Faint, line)).collect();
        }
    }

    pub(in crate::app) fn open_goto_prompt(&mut self) {
        let items = self.bookmark_menu_items();
        self.open_prompt(
            PromptKind::Goto,
            DashboardText::GotoTitle,
            Some(DashboardText::GotoLabel),
            items,
        );
        self.set_prompt_help(DashboardText::GotoHow);
        // The step number and the seed are not shown elsewhere in the screen frame, so add them to the
        // title.
        if let (Some(session), Some(overlay)) = (&self.session, &mut self.overlay) {
            let (run, lang) = (session.timeline().run(), self.display.lang);
            let step = DashboardText::TopStep.fill(lang, &[("step", run.steps().to_string())]);
            let seed = DashboardText::TopSeed.fill(lang, &[("seed", run.sim().seed().to_string())]);
            overlay.title = format!("{} · {step} · {seed}", overlay.title);
        }
    }

    pub(in crate::app) fn open_save_prompt(&mut self) {
        let lang = self.display.lang;
        let Some(session) = &self.session else { return };
        if !session.is_changed() {
            self.notify(Role::Unknown, self.words().text(DashboardText::NothingToSave));
            return;
        }
        if session.live.current_branch().source().is_none() {
            self.notify(Role::Unknown, DashboardText::NoScenarioText.text(lang));
            return;
        }
        let name = format!(
            "{}-oturum.ron",
            crate::dashboard::app::open_scenario_state::short_name(session.name())
        );
        self.open_prompt(
            PromptKind::Save,
            DashboardText::SaveTitle,
            Some(DashboardText::SaveLabel),
            Vec::new(),
        );
        self.prefill_overlay_input(name);
    }

    pub(in crate::app) fn open_seeds_prompt(&mut self) {
        if self.session.as_ref().is_some_and(|session| session.is_large_cluster()) {
            self.notify(Role::Unknown, DashboardText::TooLargeForSeeds.text(self.display.lang));
            return;
        }
        self.open_prompt(
            PromptKind::Seeds,
            DashboardText::SeedsTitle,
            Some(DashboardText::SeedsLabel),
            Vec::new(),
        );
        self.set_prompt_help(DashboardText::SeedsHow);
    }

    pub(in crate::app) fn format_current_time(&self) -> String {
        let now = self.session.as_ref().map_or(SimTime::ZERO, |session| session.now());
        // While the clock runs, use a fixed format so that its width does not change.
        if self.session.as_ref().is_some_and(|session| session.playback.playing) {
            return number_format::format_timestamp(self.display.lang, now);
        }
        number_format::compact_timestamp(self.display.lang, now)
    }

    /// Closes the hint if it would cover the explanation of a solved exercise or an error in the file.
    pub(in crate::app) fn close_hint(&mut self, covers: bool) {
        self.overlay =
            self.overlay.take().filter(|overlay| !covers || overlay.kind != PromptKind::Hint);
    }
}

impl App {
    pub(in crate::app) fn handle_overlay_key(&mut self, press: KeyPress) {
        if self.dismiss_prediction_on_key(press) {
            return;
        }
        let Some(overlay) = &mut self.ui.overlay else { return };
        let count = if overlay.kind.is_read_only() {
            overlay.text.len()
        } else {
            overlay.matching_items().len()
        };
        match press.key {
            Key::Esc => self.ui.cancel_overlay(),
            Key::Enter => self.submit_overlay(),
            Key::Up | Key::Down if count > 0 => {
                let current = overlay.selected;
                overlay.selected = Some(match (press.key == Key::Down, current) {
                    (true, None)
                        if overlay.kind.accepts_free_text()
                            && !overlay.defaults_to_first_item() =>
                    {
                        0
                    }
                    (true, None) => 1.min(count - 1),
                    (true, Some(index)) => (index + 1).min(count - 1),
                    (false, None) => 0,
                    (false, Some(index)) => index.saturating_sub(1),
                });
            }
            Key::PageDown | Key::PageUp | Key::Home | Key::End if count > 0 => {
                let current = overlay.selected.unwrap_or(0);
                overlay.selected = Some(if press.key == Key::PageDown {
                    (current + PAGE_ROWS).min(count - 1)
                } else if press.key == Key::PageUp {
                    current.saturating_sub(PAGE_ROWS)
                } else if press.key == Key::End {
                    count - 1
                } else {
                    0
                });
            }
            Key::Backspace => {
                overlay.typed.pop();
                overlay.selected = None;
                self.ui.apply_live_filter();
            }
            Key::Letter(_)
            | Key::Tab
            | Key::Delete
            | Key::Up
            | Key::Down
            | Key::Left
            | Key::Right
            | Key::PageUp
            | Key::PageDown
            | Key::Home
            | Key::End => self.type_into_overlay(press),
        }
    }

    fn type_into_overlay(&mut self, press: KeyPress) {
        let Some(overlay) = &mut self.ui.overlay else { return };
        let (typed, labelled) = (press.typed(), overlay.label.is_some());
        if let Some(ch) = typed.filter(|_| labelled) {
            return self.ui.append_to_overlay_input([ch]);
        }
        if labelled && press.plain() == KeyPress::ctrl('u') {
            (overlay.typed, overlay.selected) = (String::new(), None);
            return self.ui.apply_live_filter();
        }
        let (hints, empty) = (overlay.kind == PromptKind::Hint, overlay.items.is_empty());
        // Other keys use the standard list bindings.
        match self.ui.keys.command_of(press) {
            Some(Command::Down) if press.key != Key::Down => {
                self.handle_overlay_key(KeyPress::of(Key::Down));
            }
            Some(Command::Up) if press.key != Key::Up => {
                self.handle_overlay_key(KeyPress::of(Key::Up));
            }
            // Show the next hint without closing the overlay.
            Some(Command::Hint) if hints => self.exercises.show_next_hint(&mut self.ui),
            Some(Command::In) => self.submit_overlay(),
            Some(Command::Out) => self.ui.cancel_overlay(),
            Some(Command::Quit) if !labelled => self.ui.cancel_overlay(),
            Some(_) | None if typed.is_some() && empty => self.ui.overlay = None,
            Some(_) | None => {}
        }
    }

    pub(in crate::app) fn click_in_overlay(&mut self, stop: &LineSelection) {
        let Some(overlay) = &mut self.ui.overlay else { return };
        let index = overlay
            .matching_items()
            .iter()
            .position(|(number, _)| LineSelection::On(item_target(*number)) == *stop);
        if let Some(index) = index {
            let was_selected = overlay.selected == Some(index);
            overlay.selected = Some(index);
            if was_selected {
                self.submit_overlay();
            }
        }
    }
}
