//! The key bar: the currently available keys, most important first.

use crate::dashboard::default_key_bindings::{BINDINGS, Command, find_default_binding};
use crate::dashboard::screen_model::{Focus, KeyHint};
use crate::ui_texts::dashboard::command_labels;
use crate::ui_texts::dashboard::general::DashboardText;
use crate::ui_texts::dashboard::guided_path::GuidedPathText;
use crate::ui_texts::dashboard::own_notes::OwnNotesText;
use crate::ui_texts::dashboard::views::compare::BranchOutcomeText;
use crate::ui_texts::{Key as TextKey, LocalizedText};

use crate::dashboard::app::App;
use crate::dashboard::app::menus::prompt_overlay::PromptKind;
use crate::dashboard::app::ui_state::UiState;

impl UiState {
    /// A hint for a key that cannot be rebound.
    pub(in crate::app) fn fixed_key_hint(&self, key: &str, label: impl TextKey) -> KeyHint {
        let symbols = if self.display.ascii && key == "↑↓" { "^v" } else { key };
        let label = label.text(self.display.lang).to_owned();
        KeyHint { key: symbols.to_owned(), said: key.to_owned(), word: label }
    }

    /// Builds the key hint for a command, using `label` or the command's default label. Returns `None` if the
    /// command has no key or no label.
    pub(in crate::app) fn key_hint(
        &self,
        command: Command,
        label: Option<LocalizedText>,
    ) -> Option<KeyHint> {
        let label = if command == Command::Play && self.is_playing() {
            Some(command_labels::PAUSE_BAR)
        } else {
            label
        };
        let label = label.or(find_default_binding(command)?.bar)?;
        let label = label.template(self.display.lang).to_owned();
        let key_label = |ascii: bool| self.keys.on_bar(command, ascii);
        Some(KeyHint { key: key_label(self.display.ascii)?, said: key_label(true)?, word: label })
    }
}

impl App {
    /// The available keys, most important first. The status of a running server precedes them, because every
    /// layout has this line.
    pub(super) fn key_hints(&self) -> Vec<KeyHint> {
        self.lessons
            .guided_key_hints(&self.ui, &self.kubectl, &self.exercises, || self.default_key_hints())
            .unwrap_or_else(|| self.default_key_hints())
    }

    /// Returns the key hints to show when no step-by-step lesson is active.
    pub(super) fn default_key_hints(&self) -> Vec<KeyHint> {
        if self.kubectl.has_keyboard_focus(&self.ui) {
            return self.kubectl.kubectl_key_hints(&self.ui);
        }
        let status_hint =
            |label| KeyHint { key: "●".to_owned(), said: String::new(), word: label };
        self.server_status_text()
            .map(status_hint)
            .into_iter()
            .chain(self.panel_key_hints())
            .collect()
    }

    fn panel_key_hints(&self) -> Vec<KeyHint> {
        if self.ui.display.projector.is_some()
            && self.ui.overlay.is_none()
            && self.ui.session.is_some()
        {
            return self.projector_key_hints();
        }
        if self.ui.overlay.is_none() && self.exercises.is_task_focused(&self.ui) {
            return self
                .exercises
                .task_key_hints(&self.ui, |command, label| self.command_hint(command, label));
        }
        if let Some(overlay) = &self.ui.overlay {
            let confirm = if matches!(overlay.kind, PromptKind::Setting(_) | PromptKind::Seed) {
                DashboardText::BarFork
            } else if overlay.items.is_empty() {
                DashboardText::BarDone
            } else {
                DashboardText::BarTake
            };
            let mut keys = vec![("Enter", confirm), ("Esc", DashboardText::BarBack)];
            if overlay.kind.is_read_only() {
                keys = vec![("↑↓", DashboardText::BarRead), ("Esc", DashboardText::BarClose)];
            } else if !overlay.items.is_empty() {
                keys.insert(0, ("↑↓", DashboardText::BarChoose));
            }
            return keys
                .into_iter()
                .map(|(key, label)| self.ui.fixed_key_hint(key, label))
                .collect();
        }
        self.focused_panel_key_hints()
    }

    fn home_key_hints(&self) -> Vec<KeyHint> {
        let home = [
            Command::In,
            Command::Exercises,
            Command::Language,
            Command::Palette,
            Command::Hint,
            Command::Help,
            Command::Quit,
        ];

        let other = |command| {
            (command == Command::Language).then_some(GuidedPathText::OtherLanguage.pair())
        };
        let rest =
            home.into_iter().filter_map(|command| self.command_hint(command, other(command)));
        std::iter::once(self.ui.fixed_key_hint("↑↓", DashboardText::BarChoose))
            .chain(self.command_hint(Command::Out, None).filter(|_| self.is_in_notes()))
            .chain(rest)
            .collect()
    }

    fn focused_panel_key_hints(&self) -> Vec<KeyHint> {
        match &self.ui.session {
            None => self.home_key_hints(),
            Some(session)
                if session.focus == Focus::Main
                    && session.outcome_comparison_branch().is_some() =>
            {
                let entries = [
                    (Command::In, Some(BranchOutcomeText::Fields.pair())),
                    (Command::Forward, Some(BranchOutcomeText::Together.pair())),
                    (Command::Branches, Some(BranchOutcomeText::Branches.pair())),
                    (Command::Out, None),
                    (Command::Play, None),
                    (Command::Panel, None),
                    (Command::Quit, None),
                ];
                entries
                    .into_iter()
                    .filter_map(|(key, label)| self.command_hint(key, label))
                    .collect()
            }
            Some(session) if session.focus == Focus::Why => self.causes_key_hints(),
            Some(_) if self.ui.are_own_notes_focused() => self.own_notes_key_hints(),
            Some(session) if session.focus == Focus::Lesson => {
                let first = [Command::Play, Command::Panel];
                let rest = BINDINGS
                    .iter()
                    .map(|row| row.command)
                    .filter(|command| !first.contains(command));
                let hints = first
                    .into_iter()
                    .chain(rest)
                    .filter_map(|command| self.command_hint(command, None));
                let mut hints: Vec<KeyHint> = hints.collect();
                hints.insert(
                    hints.len().min(1),
                    self.ui.fixed_key_hint("↑↓", DashboardText::BarRead),
                );
                hints
            }
            Some(session) => {
                let mut commands: Vec<Command> = BINDINGS.iter().map(|row| row.command).collect();
                // Put the lesson key early, so that it fits even on a narrow bar.
                if self.next_panel() == Some(Focus::Lesson) {
                    commands.retain(|command| *command != Command::Panel);
                    let why_index = commands.iter().position(|command| *command == Command::Why);
                    commands.insert(why_index.map_or(0, |why_index| why_index + 1), Command::Panel);
                }
                let commands = commands.into_iter();
                // If a page is open, list the key that closes it first.
                let opened = session.has_open_detail();
                let home = self.exercises.is_open().then_some(command_labels::TASK_PANEL_BAR);
                let label = home.filter(|_| !opened && session.focus == Focus::Main);
                let first = (opened || label.is_some()).then_some((Command::Out, label));
                let rest = commands.filter(|command| first.is_none() || *command != Command::Out);
                let rest = rest.map(|command| (command, None));
                let commands = first.into_iter().chain(rest);
                commands.filter_map(|(command, label)| self.command_hint(command, label)).collect()
            }
        }
    }

    /// The key hints for the causes panel. The panel's own keys are listed first, so that they fit on a
    /// narrow key bar.
    fn causes_key_hints(&self) -> Vec<KeyHint> {
        let first = [Command::Out, Command::Fork, Command::Panel];
        let rest = BINDINGS.iter().map(|row| row.command).filter(|key| !first.contains(key));
        let hints = first.into_iter().chain(rest).filter_map(|key| self.command_hint(key, None));
        let mut hints: Vec<KeyHint> = hints.collect();
        hints.insert(hints.len().min(1), self.ui.fixed_key_hint("↑↓", DashboardText::BarScroll));
        hints
    }

    /// The key hints for a user's own notes, beginning with the keys that read them.
    fn own_notes_key_hints(&self) -> Vec<KeyHint> {
        let mut hints = Vec::from_iter(self.command_hint(Command::Play, None));
        hints.push(self.ui.fixed_key_hint("↑↓", DashboardText::BarRead));
        hints.push(self.ui.fixed_key_hint("PgDn", OwnNotesText::BarPage));
        hints.extend(self.command_hint(Command::Filter, Some(OwnNotesText::Search.pair())));
        hints.extend(self.command_hint(Command::Panel, None));
        let listed = [Command::Play, Command::Filter, Command::Panel];
        let rest = BINDINGS.iter().map(|row| row.command).filter(|key| !listed.contains(key));
        hints.extend(rest.filter_map(|key| self.command_hint(key, None)));
        hints
    }

    /// Returns the key hints for projector mode: the stops, the questions that a class asks, and the exit.
    fn projector_key_hints(&self) -> Vec<KeyHint> {
        let focus = self.ui.session.as_ref().map(|session| session.focus);
        let mut commands = vec![Command::Why, Command::Panel, Command::Menu, Command::Fork];
        if focus == Some(Focus::Why) {
            commands = vec![Command::Out, Command::Fork];
        }
        let hint = |(key, label): (&str, LocalizedText)| {
            let label = label.template(self.ui.display.lang).to_owned();
            KeyHint { key: key.to_owned(), said: key.to_owned(), word: label }
        };
        // If exiting has no key binding, show its palette command.
        let end = self
            .command_hint(Command::Projector, Some(command_labels::PROJECTOR_BAR))
            .or_else(|| {
                let palette = self.ui.keys.on_bar(Command::Palette, true)?;
                let key = palette + command_labels::PROJECTOR.0.template(self.ui.display.lang);
                Some(hint((&key, command_labels::PROJECTOR_BAR)))
            });
        let mut hints = vec![hint(("←→", command_labels::STOP_BAR))];
        hints.extend(commands.into_iter().filter_map(|command| self.command_hint(command, None)));
        hints.extend(end);
        hints.extend(self.command_hint(Command::Play, None));
        hints
    }

    /// `label` overrides the default label. Returns `None` if the command has no key or no label.
    pub(super) fn command_hint(
        &self,
        command: Command,
        label: Option<LocalizedText>,
    ) -> Option<KeyHint> {
        // Label the Tab key with the name of the next panel. Hide the hint if there is only one panel.
        let label = if command == Command::Panel && self.ui.session.is_some() {
            Some(match self.next_panel()? {
                Focus::Main => command_labels::VIEW_PANEL_BAR,
                Focus::Lesson => command_labels::LESSON_PANEL_BAR,
                Focus::Why => command_labels::WHY_BAR,
                Focus::Task => command_labels::TASK_PANEL_BAR,
            })
        } else if command == Command::Fork && self.lists_remedies() {
            Some(command_labels::REMEDY_BAR)
        } else {
            label
        };
        self.ui.key_hint(command, label)
    }

    pub(super) fn help_hint(&self) -> KeyHint {
        let key_label = |ascii: bool| {
            let key = self.ui.keys.on_bar(Command::Help, ascii);
            key.unwrap_or_else(|| self.words().key(Command::Help))
        };
        let label = command_labels::MORE_BAR.template(self.ui.display.lang).to_owned();
        KeyHint { key: key_label(self.ui.display.ascii), said: key_label(true), word: label }
    }
}
