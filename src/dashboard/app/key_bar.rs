//! The key bar: the currently available keys, most important first.

use crate::dashboard::default_key_bindings::{BINDINGS, Command, binding_of};
use crate::dashboard::screen_model::{Focus, Hint};
use crate::texts::dashboard::command_labels;
use crate::texts::dashboard::general::Say;
use crate::texts::dashboard::guided_path::Path;
use crate::texts::dashboard::views::compare::Fate;
use crate::texts::{Key as TextKey, Pair};

use super::App;
use super::ui_state::UiState;

impl UiState {
    /// A key that nobody can give away, and its word.
    pub(super) fn fixed(&self, key: &str, word: impl TextKey) -> Hint {
        let signs = if self.look.ascii && key == "↑↓" { "^v" } else { key };
        let word = word.text(self.look.lang).to_owned();
        Hint { key: signs.to_owned(), said: key.to_owned(), word }
    }

    /// A command's keys with `word`, or with its default label; `None` without a key or a label.
    pub(super) fn key_hint(&self, command: Command, word: Option<Pair>) -> Option<Hint> {
        let word = if command == Command::Play && self.is_playing() {
            Some(command_labels::PAUSE_BAR)
        } else {
            word
        };
        let word = word.or(binding_of(command)?.bar)?;
        let word = word.template(self.look.lang).to_owned();
        let shown = |ascii: bool| self.keys.on_bar(command, ascii);
        Some(Hint { key: shown(self.look.ascii)?, said: shown(true)?, word })
    }
}

impl App {
    /// The keys that matter, the most important first. A running server is shown before them,
    /// since every layout has this line.
    pub(super) fn bar(&self) -> Vec<Hint> {
        self.lessons
            .path_bar(&self.ui, &self.kubectl, &self.exercises, || self.usual_bar())
            .unwrap_or_else(|| self.usual_bar())
    }

    /// The keys off the guided path.
    pub(super) fn usual_bar(&self) -> Vec<Hint> {
        if self.kubectl.is_in_kubectl(&self.ui) {
            return self.kubectl.kubectl_bar(&self.ui);
        }
        let sign = |word| Hint { key: "●".to_owned(), said: String::new(), word };
        self.serving_words().map(sign).into_iter().chain(self.panel_bar()).collect()
    }

    fn panel_bar(&self) -> Vec<Hint> {
        if self.ui.look.projector.is_some() && self.ui.overlay.is_none() && self.ui.stage.is_some()
        {
            return self.projector_bar();
        }
        if self.ui.overlay.is_none() && self.exercises.is_in_task(&self.ui) {
            return self.exercises.task_bar(&self.ui, |command, label| self.key_of(command, label));
        }
        if let Some(overlay) = &self.ui.overlay {
            let take = if overlay.items.is_empty() { Say::BarDone } else { Say::BarTake };
            let mut keys = vec![("Enter", take), ("Esc", Say::BarBack)];
            if overlay.ask.is_text() {
                keys = vec![("↑↓", Say::BarRead), ("Esc", Say::BarClose)];
            } else if !overlay.items.is_empty() {
                keys.insert(0, ("↑↓", Say::BarChoose));
            }
            return keys.into_iter().map(|(key, word)| self.ui.fixed(key, word)).collect();
        }
        let home = [
            Command::In,
            Command::Exercises,
            Command::Language,
            Command::Palette,
            Command::Hint,
            Command::Help,
            Command::Quit,
        ];
        match &self.ui.stage {
            None => {
                let other = |it| (it == Command::Language).then_some(Path::OtherLanguage.pair());
                let rest = home.into_iter().filter_map(|it| self.key_of(it, other(it)));
                std::iter::once(self.ui.fixed("↑↓", Say::BarChoose)).chain(rest).collect()
            }
            Some(stage) if stage.focus == Focus::Main && stage.outcome().is_some() => {
                let own = [
                    (Command::In, Some(Fate::Fields.pair())),
                    (Command::Forward, Some(Fate::Together.pair())),
                    (Command::Branches, Some(Fate::Branches.pair())),
                    (Command::Out, None),
                    (Command::Play, None),
                    (Command::Panel, None),
                    (Command::Quit, None),
                ];
                own.into_iter().filter_map(|(key, word)| self.key_of(key, word)).collect()
            }
            Some(stage) if stage.focus == Focus::Lesson => {
                let first = [Command::Play, Command::Panel];
                let rest = BINDINGS.iter().map(|row| row.command).filter(|it| !first.contains(it));
                let all = first.into_iter().chain(rest).filter_map(|it| self.key_of(it, None));
                let mut all: Vec<Hint> = all.collect();
                all.insert(all.len().min(1), self.ui.fixed("↑↓", Say::BarRead));
                all
            }
            Some(stage) => {
                let mut all: Vec<Command> = BINDINGS.iter().map(|row| row.command).collect();
                // The way to the lesson is on every bar, however narrow.
                if self.next_panel() == Some(Focus::Lesson) {
                    all.retain(|command| *command != Command::Panel);
                    let why = all.iter().position(|command| *command == Command::Why);
                    all.insert(why.map_or(0, |why| why + 1), Command::Panel);
                }
                let all = all.into_iter();
                // Whoever opened something is told first how to get out of it.
                let opened = stage.has_opened();
                let home = self.exercises.is_open().then_some(command_labels::TASK_PANEL_BAR);
                let word = home.filter(|_| !opened && stage.focus == Focus::Main);
                let first = (opened || word.is_some()).then_some((Command::Out, word));
                let rest = all.filter(|command| first.is_none() || *command != Command::Out);
                let rest = rest.map(|command| (command, None));
                let all = first.into_iter().chain(rest);
                all.filter_map(|(command, word)| self.key_of(command, word)).collect()
            }
        }
    }

    /// Before a class: the arrows, playing, and the way out.
    fn projector_bar(&self) -> Vec<Hint> {
        let arrows = [
            ("←→", command_labels::FACT_BAR),
            ("↑", command_labels::WHY_BAR),
            ("↓", command_labels::OUT_BAR),
        ];
        let hint = |(key, word): (&str, Pair)| {
            let word = word.template(self.ui.look.lang).to_owned();
            Hint { key: key.to_owned(), said: key.to_owned(), word }
        };
        // Without a key of its own the way out is its name in the palette.
        let end =
            self.key_of(Command::Projector, Some(command_labels::PROJECTOR_BAR)).or_else(|| {
                let palette = self.ui.keys.on_bar(Command::Palette, true)?;
                let key = palette + command_labels::PROJECTOR.0.template(self.ui.look.lang);
                Some(hint((&key, command_labels::PROJECTOR_BAR)))
            });
        let own = self.key_of(Command::Play, None).into_iter().chain(end);
        arrows.into_iter().map(hint).chain(own).collect()
    }

    /// A command's keys and its word on the bar, or another one; none where it has neither.
    pub(super) fn key_of(&self, command: Command, word: Option<Pair>) -> Option<Hint> {
        // Tab says where it leads; where there is one panel only, it leads nowhere.
        let word = if command == Command::Panel && self.ui.stage.is_some() {
            Some(match self.next_panel()? {
                Focus::Main => command_labels::VIEW_PANEL_BAR,
                Focus::Lesson => command_labels::LESSON_PANEL_BAR,
                Focus::Why => command_labels::WHY_BAR,
                Focus::Task => command_labels::TASK_PANEL_BAR,
            })
        } else {
            word
        };
        self.ui.key_hint(command, word)
    }

    /// The way to all keys.
    pub(super) fn more(&self) -> Hint {
        let shown = |ascii: bool| {
            let key = self.ui.keys.on_bar(Command::Help, ascii);
            key.unwrap_or_else(|| self.words().key(Command::Help))
        };
        let word = command_labels::MORE_BAR.template(self.ui.look.lang).to_owned();
        Hint { key: shown(self.ui.look.ascii), said: shown(true), word }
    }
}
