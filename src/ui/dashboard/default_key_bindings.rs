//! The default key bindings: one table, which drives the key bar, the help, the palette and the
//! test. A user may rebind commands ([`super::effective_keymap`]); the table itself does not change.
//!
//! On a Turkish keyboard `[ ] { } \ | ~ # @` need AltGr, so no command is bound only to those. A key has the
//! same meaning in every view.

use crate::ui_texts::dashboard::command_labels as words;
use crate::ui_texts::{LocalizedText, fold_case_and_diacritics};

use super::key_press::{Key, KeyPress};

/// A command that is run by a key or from the palette.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Command {
    /// Toggles playback.
    Play,
    /// Moves forward one step.
    Forward,
    /// Moves back one step.
    Back,
    /// Jumps to the next notable fact.
    NextFact,
    /// Jumps to the previous notable fact.
    PreviousFact,
    /// Skips forward ten seconds.
    Later,
    /// Skips back ten seconds.
    Earlier,
    /// Jumps to the start of the run.
    Begin,
    /// Jumps to the end of the run.
    End,
    /// Increases the playback speed.
    Faster,
    /// Decreases the playback speed.
    Slower,
    /// Prompts for a position to jump to.
    Goto,
    /// Moves the selection up.
    Up,
    /// Moves the selection down.
    Down,
    /// Opens the selected item.
    In,
    /// Closes the current page or panel.
    Out,
    /// Shows the view with this index.
    View(usize),
    /// Shows the previous view.
    LastView,
    /// Switches between the diagram and its list form.
    List,
    /// Focuses the next panel.
    Panel,
    /// Opens the command palette.
    Palette,
    /// Prompts for a filter.
    Filter,
    /// Jumps to the next fact that matches the filter.
    NextMatch,
    /// Jumps to the previous fact that matches the filter.
    PreviousMatch,
    /// Sets a bookmark.
    Mark,
    /// Lists the bookmarks.
    Marks,
    /// Shows the causes of the selected item.
    Why,
    /// Compares with another time or branch.
    Compare,
    /// Creates a branch of the run.
    Fork,
    /// Lists the branches.
    Branches,
    /// Opens the details of the selected item.
    Details,
    /// Shows the selected object as YAML.
    Raw,
    /// Lists the actions for the selected item.
    Menu,
    /// Shows a hint for the current screen or exercise.
    Hint,
    /// Shows all keys.
    Help,
    /// Lists the exercises.
    Exercises,
    /// Opens the learner's file in an editor.
    Edit,
    /// Resets the exercise.
    Again,
    /// Shows the solution of a completed exercise.
    Solution,
    /// Skips the exercise.
    Skip,
    /// Opens the list of lessons and scenarios.
    Lessons,
    /// Evaluates a predicate across many seeds.
    Seeds,
    /// Saves the session as a scenario.
    Save,
    /// Switches to the next theme.
    Theme,
    /// Toggles ASCII-only output.
    Ascii,
    /// Toggles animation.
    Motion,
    /// Toggles projector mode, with one panel and large text.
    Projector,
    /// Switches the language.
    Language,
    /// Exits the dashboard.
    Quit,
    /// Opens the kubectl prompt.
    Kubectl,
    /// Serves the timeline to API clients.
    Serve,
    /// Stops the server.
    StopServing,
    /// Shows the map's next layer.
    Layer,
}

/// A command with its default keys and labels.
#[derive(Clone, Copy, Debug)]
pub struct KeyBinding {
    /// The command to run.
    pub command: Command,
    /// The default keys. If empty, the command is available only from the palette.
    pub keys: &'static [KeyPress],
    /// The command's name in the palette.
    pub name: LocalizedText,
    /// A one-sentence description.
    pub help: LocalizedText,
    /// The label on the key bar, if the command appears there.
    pub bar: Option<LocalizedText>,
}

const fn make_binding(
    command: Command,
    keys: &'static [KeyPress],
    (name, help): (LocalizedText, LocalizedText),
    bar: Option<LocalizedText>,
) -> KeyBinding {
    KeyBinding { command, keys, name, help, bar }
}

const fn unmodified_key(key: Key) -> KeyPress {
    KeyPress::of(key)
}

const fn char_key(ch: char) -> KeyPress {
    KeyPress::letter(ch)
}

/// The key bindings for all commands except those that switch views, in the order used by the help page and
/// the key bar.
#[rustfmt::skip]
pub const BINDINGS: &[KeyBinding] = &[
    make_binding(Command::Play, &[char_key(' ')], words::PLAY, Some(words::PLAY_BAR)),
    make_binding(Command::Forward, &[unmodified_key(Key::Right), char_key('.')], words::FORWARD, Some(words::STEP_BAR)),
    make_binding(Command::Back, &[unmodified_key(Key::Left), char_key(',')], words::BACK, None),
    make_binding(Command::NextFact, &[KeyPress::shift(Key::Right), char_key('>')], words::NEXT_FACT, Some(words::FACT_BAR)),
    make_binding(Command::PreviousFact, &[KeyPress::shift(Key::Left), char_key('<')], words::PREVIOUS_FACT, None),
    make_binding(Command::Goto, &[char_key('g')], words::GOTO, Some(words::GOTO_BAR)),
    make_binding(Command::Why, &[char_key('w')], words::WHY, Some(words::WHY_BAR)),
    make_binding(Command::Fork, &[char_key('c')], words::FORK, Some(words::FORK_BAR)),
    make_binding(Command::Quit, &[char_key('q')], words::QUIT, Some(words::QUIT_BAR)),
    make_binding(Command::Compare, &[char_key('f')], words::COMPARE, Some(words::COMPARE_BAR)),
    make_binding(Command::Menu, &[char_key('m')], words::MENU, Some(words::MENU_BAR)),
    make_binding(Command::Panel, &[unmodified_key(Key::Tab)], words::PANEL, Some(words::PANEL_BAR)),
    make_binding(Command::List, &[char_key('t')], words::LIST, Some(words::LIST_BAR)),
    make_binding(Command::Layer, &[char_key('o')], words::LAYER, Some(words::LAYER_BAR)),
    make_binding(Command::Up, &[unmodified_key(Key::Up), char_key('k')], words::UP, None),
    make_binding(Command::Down, &[unmodified_key(Key::Down), char_key('j')], words::DOWN, None),
    make_binding(Command::In, &[unmodified_key(Key::Enter)], words::IN, Some(words::IN_BAR)),
    make_binding(Command::Out, &[unmodified_key(Key::Esc)], words::OUT, Some(words::OUT_BAR)),
    make_binding(Command::Filter, &[char_key('/')], words::FILTER, Some(words::FILTER_BAR)),
    make_binding(Command::Marks, &[char_key('B')], words::MARKS, Some(words::MARKS_BAR)),
    make_binding(Command::Mark, &[char_key('b')], words::MARK, None),
    make_binding(Command::Later, &[unmodified_key(Key::PageDown)], words::LATER, None),
    make_binding(Command::Earlier, &[unmodified_key(Key::PageUp)], words::EARLIER, None),
    make_binding(Command::Begin, &[unmodified_key(Key::Home)], words::BEGIN, None),
    make_binding(Command::End, &[unmodified_key(Key::End)], words::END, None),
    make_binding(Command::Faster, &[char_key('+')], words::FASTER, None),
    make_binding(Command::Slower, &[char_key('-')], words::SLOWER, None),
    make_binding(Command::NextMatch, &[char_key('n')], words::NEXT_MATCH, None),
    make_binding(Command::PreviousMatch, &[char_key('N')], words::PREVIOUS_MATCH, None),
    make_binding(Command::Details, &[char_key('d')], words::DETAILS, None),
    make_binding(Command::Raw, &[char_key('y')], words::RAW, None),
    make_binding(Command::LastView, &[char_key('0')], words::LAST_VIEW, None),
    make_binding(Command::Palette, &[char_key(':'), KeyPress::ctrl('p')], words::PALETTE, Some(words::PALETTE_BAR)),
    make_binding(Command::Kubectl, &[char_key('K')], words::KUBECTL, Some(words::KUBECTL_BAR)),
    make_binding(Command::Branches, &[char_key('v')], words::BRANCHES, None),
    make_binding(Command::Seeds, &[], words::SEEDS, None),
    make_binding(Command::Save, &[], words::SAVE, None),
    make_binding(Command::Lessons, &[], words::LESSONS, None),
    make_binding(Command::Theme, &[], words::THEME, None),
    make_binding(Command::Ascii, &[], words::ASCII, None),
    make_binding(Command::Motion, &[], words::MOTION, None),
    make_binding(Command::Projector, &[], words::PROJECTOR, None),
    make_binding(Command::Language, &[char_key('L')], words::LANGUAGE, None),
    make_binding(Command::Serve, &[], words::SERVE, None),
    make_binding(Command::StopServing, &[], words::STOP_SERVING, None),
    make_binding(Command::Hint, &[char_key('h')], words::HINT, Some(words::HINT_BAR)),
    make_binding(Command::Exercises, &[char_key('l')], words::EXERCISES, Some(words::EXERCISES_BAR)),
    make_binding(Command::Edit, &[char_key('e')], words::EDIT, None),
    make_binding(Command::Again, &[char_key('r')], words::AGAIN, None),
    make_binding(Command::Solution, &[char_key('s')], words::SOLUTION, None),
    make_binding(Command::Skip, &[char_key('x')], words::SKIP, None),
    make_binding(Command::Help, &[char_key('?')], words::HELP, None),
];

/// Commands that got default keys after release 0.1.0. If a user's file binds such a key to another command,
/// the user's binding wins.
pub(super) const OVERRIDABLE_DEFAULTS: &[Command] =
    &[Command::Kubectl, Command::Language, Command::Skip, Command::Layer];

/// Returns the binding of a command, or `None` for a view.
pub fn find_default_binding(command: Command) -> Option<&'static KeyBinding> {
    BINDINGS.iter().find(|binding| binding.command == command)
}

/// Former command names that users' key files may still contain.
const LEGACY_NAMES: &[(LocalizedText, Command)] = &[
    (LocalizedText { tr: "ham nesne", en: "raw object" }, Command::Raw),
    (LocalizedText { tr: "pano değiştir", en: "next panel" }, Command::Panel),
];

/// Finds a binding by its palette name or key bar label, in either language.
pub fn find_binding_by_name(word: &str) -> Option<&'static KeyBinding> {
    let query = fold_case_and_diacritics(word.trim());
    let matches = |name: &LocalizedText| {
        fold_case_and_diacritics(name.tr) == query || fold_case_and_diacritics(name.en) == query
    };
    let by_name = BINDINGS.iter().find(|row| matches(&row.name));
    let on_bar = || BINDINGS.iter().find(|row| row.bar.as_ref().is_some_and(matches));
    let legacy = || {
        let (_, command) = LEGACY_NAMES.iter().find(|(name, _)| matches(name))?;
        BINDINGS.iter().find(|row| row.command == *command)
    };
    by_name.or_else(on_bar).or_else(legacy)
}

/// All command names in both languages, for spelling suggestions.
pub fn binding_names() -> impl Iterator<Item = &'static str> {
    BINDINGS.iter().flat_map(|row| [row.name.tr, row.name.en])
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dashboard::effective_keymap::Keymap;
    use crate::dashboard::views::VIEWS;
    use std::collections::BTreeSet;

    /// Characters that need AltGr on a Turkish Q or F keyboard.
    const ALT_GR: &str = "[]{}\\|~#@€`";

    #[test]
    fn default_key_bindings_are_unique_and_do_not_require_altgr() {
        let keys: Vec<char> = VIEWS.iter().filter_map(|view| view.key).collect();
        let mut taken: BTreeSet<KeyPress> = keys.iter().map(|key| char_key(*key)).collect();
        assert_eq!(taken.len(), keys.len());
        for binding in BINDINGS {
            for press in binding.keys {
                assert_eq!(press.plain(), *press, "{:?}: i is one key", binding.command);
                assert!(taken.insert(*press), "{press:?} has two meanings");
                assert_eq!(Keymap::default().command_of(*press), Some(binding.command));
            }
            let avoids_alt_gr = |press: &&KeyPress| {
                let Key::Letter(ch) = press.key else { return true };
                !ALT_GR.contains(ch)
            };
            let reachable = binding.keys.iter().any(|press| avoids_alt_gr(&press));
            assert!(binding.keys.is_empty() || reachable, "{:?} needs AltGr", binding.command);
        }
    }

    #[test]
    fn every_command_has_one_binding_with_labels_in_both_languages() {
        let commands: BTreeSet<Command> = BINDINGS.iter().map(|row| row.command).collect();
        assert_eq!(commands.len(), BINDINGS.len());
        let mut names = BTreeSet::new();
        for row in BINDINGS {
            let label = format!("{:?}", row.command);
            crate::ui_texts::assert_translation_complete(&label, row.name);
            crate::ui_texts::assert_translation_complete(&label, row.help);
            row.bar
                .iter()
                .for_each(|bar| crate::ui_texts::assert_translation_complete(&label, *bar));
            assert!(names.insert(row.name.tr), "{}", row.name.tr);
            let bar = row.bar.map_or(0, |bar| bar.tr.chars().count().max(bar.en.chars().count()));
            assert!(bar <= 12, "{label}: too long for the bar");
        }
    }

    #[test]
    fn find_binding_by_name_accepts_english_and_turkish_names() {
        for row in BINDINGS {
            for name in [Some(row.name), row.bar].into_iter().flatten() {
                for word in [name.tr.to_uppercase(), name.en.to_owned()] {
                    let found = find_binding_by_name(&word).map(|row| row.command);
                    assert_eq!(found, Some(row.command), "{word}");
                }
            }
        }
    }
}
