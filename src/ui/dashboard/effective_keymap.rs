//! The effective keymap: the default bindings with the user's overrides.
//!
//! All key labels come from here. A message refers to a key with a placeholder named after the command, such
//! as `{key_why}`. Only [`MessageFormatter`] fills these placeholders.

use crate::kernel::OrderedMap;
use crate::ui_texts::{
    Key as TextKey, Lang, LocalizedText, extract_placeholder_names, fill_placeholders,
};

use super::default_key_bindings::{BINDINGS, Command, OVERRIDABLE_DEFAULTS, find_default_binding};
use super::key_press::{Key, KeyPress};
use super::views::VIEWS;

const KEY_PLACEHOLDER_PREFIX: &str = "key_";

/// Maps keys to commands. The default value has the default bindings.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Keymap {
    /// The bindings that differ from the defaults.
    overrides: OrderedMap<Command, Vec<KeyPress>>,
}

impl Keymap {
    /// Replaces the keys of `command`.
    #[must_use]
    pub fn with(mut self, command: Command, keys: Vec<KeyPress>) -> Keymap {
        let keys: Vec<KeyPress> = keys.into_iter().map(KeyPress::plain).collect();
        for other in OVERRIDABLE_DEFAULTS {
            if self.keys(*other).iter().any(|key| keys.contains(key)) {
                let rest = self.keys(*other).iter().filter(|key| !keys.contains(key));
                let rest = rest.copied().collect();
                self.overrides.insert(*other, rest);
            }
        }
        self.overrides.insert(command, keys);
        self
    }

    /// The keys bound to `command`. Empty for a view, whose key is fixed.
    pub fn keys(&self, command: Command) -> &[KeyPress] {
        match self.overrides.get(&command) {
            Some(keys) => keys,
            None => find_default_binding(command).map_or(&[], |row| row.keys),
        }
    }

    /// The command bound to a key press.
    pub fn command_of(&self, press: KeyPress) -> Option<Command> {
        let press = press.plain();
        let is_bound = |command: &Command| self.keys(*command).contains(&press);
        let view = view_for_key(press).map(Command::View);
        view.or_else(|| BINDINGS.iter().map(|row| row.command).find(is_bound))
    }

    /// The command's keys formatted for display. Empty if it is unbound.
    pub fn shown(&self, command: Command) -> String {
        let keys: Vec<String> = self.keys(command).iter().map(KeyPress::to_string).collect();
        keys.join(" ")
    }

    /// The command's primary key, if any. With `ascii`, prefers a key that has an ASCII label.
    pub fn first(&self, command: Command, ascii: bool) -> Option<KeyPress> {
        let keys = self.keys(command);
        let plain = keys.iter().find(|key| ascii && key.to_string().is_ascii());
        plain.or_else(|| keys.first()).copied()
    }

    /// The command's label for the key bar, with forward and back keys combined. `None` if it is unbound.
    pub fn on_bar(&self, command: Command, ascii: bool) -> Option<String> {
        let forward = self.first(command, ascii)?;
        let steps = [(Command::Forward, Command::Back), (Command::NextFact, Command::PreviousFact)];
        let back = steps.into_iter().find(|(forward, _)| *forward == command);
        let Some(back) = back.and_then(|(_, back)| self.first(back, ascii)) else {
            return Some(forward.to_string());
        };
        let arrows = back.key == Key::Left && forward == KeyPress { key: Key::Right, ..back };
        Some(if arrows { format!("{back}→") } else { format!("{back} {forward}") })
    }
}

/// Returns the index of the view that a key opens.
pub fn view_for_key(press: KeyPress) -> Option<usize> {
    VIEWS.iter().position(|view| view.key.map(KeyPress::letter) == Some(press))
}

/// Formats messages in the user's language and with the user's key bindings.
#[derive(Clone, Copy, Debug)]
pub struct MessageFormatter<'k> {
    /// The language of the messages.
    pub lang: Lang,
    /// The bindings used for key placeholders.
    pub keys: &'k Keymap,
}

impl MessageFormatter<'_> {
    /// Formats a message that has only key placeholders.
    pub fn text(self, text: impl TextKey) -> String {
        self.fill::<&str>(text, &[])
    }

    /// Formats a message with `args`.
    pub fn fill<V: AsRef<str>>(self, text: impl TextKey, args: &[(&str, V)]) -> String {
        let args: Vec<(&str, &str)> =
            args.iter().map(|(name, value)| (*name, value.as_ref())).collect();
        self.fill_template(text.pair(), &args)
    }

    fn fill_template(self, text: LocalizedText, args: &[(&str, &str)]) -> String {
        let template = text.template(self.lang);
        let keys = extract_placeholder_names(template).into_iter();
        let keys: Vec<(&str, String)> = keys
            .filter_map(|placeholder| {
                Some((placeholder, self.key(command_for_placeholder(placeholder)?)))
            })
            .collect();
        let keys = keys.iter().map(|(placeholder, key)| (*placeholder, key.as_str()));
        let values: Vec<(&str, &str)> = keys.chain(args.iter().copied()).collect();
        fill_placeholders(template, &values)
    }

    /// Formats a bilingual text that is not defined in a message table, replacing its placeholders with the
    /// bound keys.
    pub fn of(self, text: LocalizedText) -> String {
        self.fill_template(text, &[])
    }

    /// Returns the command's primary key, or else its palette name.
    pub fn key(self, command: Command) -> String {
        let first = |command| self.keys.first(command, false).map(|key| key.to_string());
        let by_name = || {
            let name = find_default_binding(command).map_or("", |row| row.name.template(self.lang));
            format!("{} {name}", first(Command::Palette).unwrap_or_default())
        };
        first(command).unwrap_or_else(by_name)
    }
}

fn command_for_placeholder(placeholder: &str) -> Option<Command> {
    let name = placeholder.strip_prefix(KEY_PLACEHOLDER_PREFIX)?;
    let matches = |LocalizedText { en, .. }: &LocalizedText| en.replace(' ', "_") == name;
    BINDINGS.iter().find(|row| matches(&row.name)).map(|row| row.command)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dashboard::key_press::parse_key;
    use crate::ui_texts::cli::CliMessage;
    use crate::ui_texts::dashboard::exercise_panel::ExercisePanelText;
    use crate::ui_texts::dashboard::general::DashboardText;

    fn keymap_with_binding(command: Command, keys: &[&str]) -> Keymap {
        Keymap::default().with(command, keys.iter().filter_map(|key| parse_key(key)).collect())
    }

    #[test]
    fn overrides_replace_the_default_keys() {
        let keys = keymap_with_binding(Command::Why, &["F", "⇧→"]);
        assert_eq!(keys.command_of(KeyPress::letter('F')), Some(Command::Why));
        assert_eq!(keys.command_of(KeyPress::letter('w')), None);
        assert_eq!(keys.command_of(KeyPress::letter('g')), Some(Command::Goto));
        assert_eq!(keys.shown(Command::Why), "F ⇧→");
        assert_eq!(keys.on_bar(Command::Why, false).as_deref(), Some("F"));
        let keys = keymap_with_binding(Command::Why, &["ı"]);
        assert_eq!(keys.command_of(KeyPress::letter('İ')), Some(Command::Why));
    }

    #[test]
    fn key_bar_combines_forward_and_back_keys() {
        let rows: [(Keymap, [&str; 2]); 4] = [
            (Keymap::default(), ["←→", ", ."]),
            (keymap_with_binding(Command::Forward, &["ö", "→"]), ["← ö", ", ö"]),
            (keymap_with_binding(Command::Back, &[]), ["→", "."]),
            (keymap_with_binding(Command::Forward, &["^→"]), ["← ^→", ", ^→"]),
        ];
        for (keys, [unicode, ascii]) in rows {
            assert_eq!(keys.on_bar(Command::Forward, false).as_deref(), Some(unicode));
            assert_eq!(keys.on_bar(Command::Forward, true).as_deref(), Some(ascii));
        }
        let keys = Keymap::default();
        assert_eq!(keys.on_bar(Command::NextFact, false).as_deref(), Some("⇧←→"));
        assert_eq!(keys.on_bar(Command::Save, false), None);
    }

    #[test]
    fn messages_show_the_effective_keys() {
        let keys = keymap_with_binding(Command::Help, &["ö"])
            .with(Command::Save, vec![KeyPress::ctrl('s')]);
        let words = MessageFormatter { lang: Lang::Tr, keys: &keys };
        assert!(words.text(DashboardText::UnknownKey).contains("; ö bütün"));
        assert!(words.text(DashboardText::Unsaved).contains("(^S)"));
        let words = MessageFormatter { keys: &Keymap::default(), ..words };
        assert!(words.text(DashboardText::UnknownKey).contains("; ? bütün"));
        assert!(
            words.text(DashboardText::Unsaved).contains("(: kaydet)"),
            "without a key by its name"
        );
        let forked = words.fill(DashboardText::Forked, &[("number", "2"), ("name", "{key_help}")]);
        assert!(forked.starts_with("2. dal açıldı: {key_help}. v dalları"), "{forked}");
    }

    #[test]
    fn every_key_placeholder_names_a_command() {
        fn check_placeholders<K: TextKey>() {
            let texts = K::ALL.iter().flat_map(|key| extract_placeholder_names(key.pair().tr));
            for placeholder in
                texts.filter(|placeholder| placeholder.starts_with(KEY_PLACEHOLDER_PREFIX))
            {
                assert!(command_for_placeholder(placeholder).is_some(), "{placeholder}");
            }
        }
        let hints = VIEWS.iter().flat_map(|view| extract_placeholder_names(view.hint.tr));
        assert!(
            hints.into_iter().all(|placeholder| command_for_placeholder(placeholder).is_some())
        );
        check_placeholders::<DashboardText>();
        check_placeholders::<ExercisePanelText>();
        check_placeholders::<crate::ui_texts::dashboard::kubectl::KubectlPromptText>();
        check_placeholders::<crate::ui_texts::dashboard::guided_path::GuidedPathText>();
        check_placeholders::<CliMessage>();
    }
}
