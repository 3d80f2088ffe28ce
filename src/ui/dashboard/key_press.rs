//! Key presses, independent of terminal and browser.
//!
//! On a Turkish keyboard `i` and `ı` are separate keys, and Shift gives `İ` and `I`. Bindings treat all four
//! as one key. Text input is left as typed.

use std::fmt;

use prova_shell::line_editor::EditKey;

use crate::ui_texts::fold_case_and_diacritics;

/// A key on the keyboard.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Key {
    /// A printable character, including the space bar.
    Letter(char),
    /// The Enter key.
    Enter,
    /// The Escape key.
    Esc,
    /// The Tab key.
    Tab,
    /// The Backspace key.
    Backspace,
    /// The Delete key.
    Delete,
    /// The up arrow.
    Up,
    /// The down arrow.
    Down,
    /// The left arrow.
    Left,
    /// The right arrow.
    Right,
    /// The Page Up key.
    PageUp,
    /// The Page Down key.
    PageDown,
    /// The Home key.
    Home,
    /// The End key.
    End,
}

/// A key and its modifiers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct KeyPress {
    /// The key that was pressed.
    pub key: Key,
    /// Whether the Shift key was held. This is false for characters such as `B`, which already imply Shift.
    pub shift: bool,
    /// Whether Control was held.
    pub ctrl: bool,
}

impl From<KeyPress> for EditKey {
    fn from(press: KeyPress) -> EditKey {
        match press.key {
            Key::Letter(ch) if press.ctrl => EditKey::Ctrl(ch),
            Key::Letter(ch) => EditKey::Insert(ch),
            Key::Backspace => EditKey::Backspace,
            Key::Delete => EditKey::Delete,
            Key::Left if press.ctrl => EditKey::WordLeft,
            Key::Right if press.ctrl => EditKey::WordRight,
            Key::Left => EditKey::Left,
            Key::Right => EditKey::Right,
            Key::Home => EditKey::Home,
            Key::End => EditKey::End,
            Key::Up => EditKey::Up,
            Key::Down => EditKey::Down,
            Key::Enter | Key::Esc | Key::Tab | Key::PageUp | Key::PageDown => EditKey::Other,
        }
    }
}

impl KeyPress {
    /// Creates a key press without modifiers.
    pub const fn of(key: Key) -> KeyPress {
        KeyPress { key, shift: false, ctrl: false }
    }

    /// Creates a key press for a character without modifiers.
    pub const fn letter(ch: char) -> KeyPress {
        KeyPress::of(Key::Letter(ch))
    }

    /// Creates a key press with the Shift modifier.
    pub const fn shift(key: Key) -> KeyPress {
        KeyPress { key, shift: true, ctrl: false }
    }

    /// Creates a key press for a character with the Ctrl modifier.
    pub const fn ctrl(ch: char) -> KeyPress {
        KeyPress { key: Key::Letter(ch), shift: false, ctrl: true }
    }

    /// Normalizes the press for binding lookup: maps `I`, `İ` and `ı` to `i`, and clears Shift on characters.
    #[must_use]
    pub fn plain(self) -> KeyPress {
        let Key::Letter(ch) = self.key else { return self };
        let ch = match ch {
            'I' | 'İ' | 'ı' => 'i',
            other if self.ctrl => other.to_ascii_lowercase(),
            other => other,
        };
        KeyPress { key: Key::Letter(ch), shift: false, ctrl: self.ctrl }
    }

    /// Returns the character that this key press types, if any.
    pub fn typed(self) -> Option<char> {
        let Key::Letter(ch) = self.key else { return None };
        (!self.ctrl).then_some(ch)
    }
}

/// Names of special keys. The first name of a key is used for display, and the others are aliases.
const NAMES: &[(&str, Key)] = &[
    ("Space", Key::Letter(' ')),
    ("boşluk", Key::Letter(' ')),
    ("Enter", Key::Enter),
    ("Esc", Key::Esc),
    ("Tab", Key::Tab),
    ("Backspace", Key::Backspace),
    ("Delete", Key::Delete),
    ("↑", Key::Up),
    ("up", Key::Up),
    ("yukarı", Key::Up),
    ("↓", Key::Down),
    ("down", Key::Down),
    ("aşağı", Key::Down),
    ("←", Key::Left),
    ("left", Key::Left),
    ("sol", Key::Left),
    ("→", Key::Right),
    ("right", Key::Right),
    ("sağ", Key::Right),
    ("PgUp", Key::PageUp),
    ("PgDn", Key::PageDown),
    ("Home", Key::Home),
    ("End", Key::End),
];

/// The accepted prefixes for Shift.
const SHIFT: &[&str] = &["⇧", "shift+", "shift-"];
/// The accepted prefixes for Control.
const CTRL: &[&str] = &["^", "ctrl+", "ctrl-"];

/// Formats a press as `Space`, `⇧→` or `^P`.
impl fmt::Display for KeyPress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(if self.ctrl { CTRL[0] } else { "" })?;
        f.write_str(if self.shift { SHIFT[0] } else { "" })?;
        match (NAMES.iter().find(|(_, key)| *key == self.key), self.key) {
            (Some((name, _)), _) => f.write_str(name),
            (None, Key::Letter(ch)) if self.ctrl => {
                write!(f, "{}", ch.to_ascii_uppercase())
            }
            (None, Key::Letter(ch)) => write!(f, "{ch}"),
            (None, other) => write!(f, "{other:?}"),
        }
    }
}

/// The names of all special keys, for spelling suggestions.
pub fn key_names() -> impl Iterator<Item = &'static str> {
    NAMES.iter().map(|(name, _)| *name)
}

/// Parses a key such as `p`, `Space`, `⇧→`, `shift+right`, `^P` or `ctrl-p`.
///
/// Returns `None` for an unknown name, or a combination that terminals cannot distinguish (`⇧Enter`).
pub fn parse_key(word: &str) -> Option<KeyPress> {
    let (mut rest, mut shift, mut ctrl) = (word, false, false);
    loop {
        if let Some(key) = strip_modifier(rest, SHIFT) {
            (rest, shift) = (key, true);
        } else if let Some(key) = strip_modifier(rest, CTRL) {
            (rest, ctrl) = (key, true);
        } else {
            break;
        }
    }
    let folded = fold_case_and_diacritics(rest);
    let key = match NAMES.iter().find(|(name, _)| fold_case_and_diacritics(name) == folded) {
        Some((_, key)) => *key,
        None => Key::Letter(single_char(rest.chars())?),
    };
    match key {
        Key::Letter(ch) if ch.is_control() => None,
        Key::Letter(ch) if ctrl => {
            (ch.is_ascii_alphabetic() && !shift).then(|| KeyPress::ctrl(ch.to_ascii_lowercase()))
        }
        Key::Letter(ch) if shift => single_char(ch.to_uppercase())
            .filter(|capital| capital.is_uppercase())
            .map(KeyPress::letter),
        Key::Letter(_) | Key::Enter | Key::Esc | Key::Tab | Key::Backspace => {
            (!shift && !ctrl).then_some(KeyPress::of(key))
        }
        Key::Delete
        | Key::Up
        | Key::Down
        | Key::Left
        | Key::Right
        | Key::PageUp
        | Key::PageDown
        | Key::Home
        | Key::End => Some(KeyPress { key, shift, ctrl }),
    }
}

/// Removes a modifier prefix from a key name. A prefix with nothing after it is treated as a key.
fn strip_modifier<'w>(word: &'w str, prefixes: &[&str]) -> Option<&'w str> {
    prefixes.iter().find_map(|prefix| {
        let (before, rest) = word.split_at_checked(prefix.len())?;
        (before.eq_ignore_ascii_case(prefix) && !rest.is_empty()).then_some(rest)
    })
}

fn single_char(mut chars: impl Iterator<Item = char>) -> Option<char> {
    chars.next().filter(|_| chars.next().is_none())
}

/// Parses space-separated keys: `5 f`, `g 60s enter`, `shift+right`, `ctrl+p`.
///
/// A word that is not a key name is typed as text.
pub fn parse_key_sequence(line: &str) -> Vec<KeyPress> {
    line.split_whitespace().flat_map(parse_key_or_text).collect()
}

fn parse_key_or_text(word: &str) -> Vec<KeyPress> {
    match parse_key(word) {
        Some(press) => vec![press],
        None => word.chars().map(KeyPress::letter).collect(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn turkish_i_variants_normalize_to_the_same_key() {
        for ch in ['i', 'I', 'ı', 'İ'] {
            assert_eq!(KeyPress::letter(ch).plain(), KeyPress::letter('i'));
            assert_eq!(KeyPress::letter(ch).typed(), Some(ch));
        }
        assert_ne!(KeyPress::letter('B').plain(), KeyPress::letter('b').plain());
    }

    #[test]
    fn parse_key_sequence_handles_named_keys_and_literal_text() {
        let line = "5 shift+right ctrl+p boşluk 60s Enter";
        let chars = "60s".chars().map(KeyPress::letter);
        let mut expected =
            vec![KeyPress::letter('5'), KeyPress::shift(Key::Right), KeyPress::ctrl('p')];
        expected.push(KeyPress::letter(' '));
        expected.extend(chars);
        expected.push(KeyPress::of(Key::Enter));
        assert_eq!(parse_key_sequence(line), expected);
    }

    #[test]
    fn displayed_key_names_round_trip() {
        let arrow = KeyPress { key: Key::Up, shift: true, ctrl: true };
        let keys = NAMES.iter().map(|(_, key)| KeyPress::of(*key));
        let others = ['p', 'Ö', '^', '-', '+'].map(KeyPress::letter).into_iter();
        for press in
            keys.chain(others).chain([KeyPress::ctrl('p'), KeyPress::shift(Key::Right), arrow])
        {
            assert_eq!(parse_key(&press.to_string()), Some(press), "{press}");
        }
        assert_eq!(KeyPress::letter(' ').to_string(), "Space");
        assert_eq!(KeyPress::ctrl('p').to_string(), "^P");
    }

    #[test]
    fn parses_alternative_spellings_and_rejects_invalid_names() {
        let rows = [
            ("ctrl-P", Some(KeyPress::ctrl('p'))),
            ("Shift+sağ", Some(KeyPress::shift(Key::Right))),
            ("⇧b", Some(KeyPress::letter('B'))),
            ("SPACE", Some(KeyPress::letter(' '))),
            ("⇧Enter", None),
            ("⇧.", None),
            ("^ş", None),
            ("spce", None),
            ("\t", None),
            ("", None),
        ];
        for (word, press) in rows {
            assert_eq!(parse_key(word), press, "{word}");
        }
    }
}
