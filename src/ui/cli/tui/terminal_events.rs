//! Reads terminal events, and normalizes Windows console events to match Unix events.
//!
//! On Windows, crossterm reports pasted text as keys, and the character of an Alt code only as a release.
//!
//! Source: crossterm 0.29, `src/event/source/windows.rs` and `src/event/sys/windows/parse.rs`.
//!
//! On Windows, eight or more characters that arrive at once therefore count as a paste, unless they are all the
//! same. An Alt code types its character, unless that is an ASCII letter or digit.

use std::collections::VecDeque;
use std::io;
use std::time::Duration;

use crossterm::event::{Event, KeyCode, KeyEvent, KeyEventKind, KeyModifiers, poll, read};

use crate::dashboard::key_press::Key;

use super::terminal_setup::convert_key;

/// The longest pause between the events of one burst. It is not zero, because with a zero timeout crossterm
/// stops at the first input record that it ignores, such as a press of Shift.
const BURST_GAP: Duration = Duration::from_millis(5);
/// On Unix, crossterm reads nothing once the timeout has passed, so a zero timeout would never see a key.
const MIN_TIMEOUT: Duration = Duration::from_micros(50);
/// The minimum length of a paste. A shorter burst may be shortcuts that were typed during a slow frame.
const MIN_PASTE_CHARS: usize = 8;

#[derive(Debug, Default)]
pub(super) struct EventReader {
    /// The events of the last burst that have not been returned yet.
    pending: VecDeque<Event>,
    /// The characters that were pressed and not yet released.
    held: Vec<char>,
}

impl EventReader {
    /// Waits up to `timeout` for an event.
    ///
    /// Errors: terminal I/O failed.
    pub(super) fn next_event(&mut self, timeout: Duration) -> io::Result<Option<Event>> {
        if self.pending.is_empty() && poll(timeout.max(MIN_TIMEOUT))? {
            let mut burst = vec![read()?];
            if !cfg!(windows) {
                return Ok(burst.pop());
            }
            while matches!(burst.last(), Some(Event::Key(_))) && poll(BURST_GAP)? {
                burst.push(read()?);
            }
            self.pending = convert_burst(burst, &mut self.held).into();
        }
        Ok(self.pending.pop_front())
    }
}

/// Converts events that arrived together: key releases are dropped, and consecutive characters become one
/// paste event.
fn convert_burst(burst: Vec<Event>, held: &mut Vec<char>) -> Vec<Event> {
    let events: Vec<Event> =
        burst.into_iter().filter_map(|event| drop_release(event, held)).collect();
    let mut converted = Vec::new();
    for run in events.chunk_by(|left, right| pasted_char(left).and(pasted_char(right)).is_some()) {
        let text: Vec<char> = run.iter().filter_map(pasted_char).collect();
        let is_key_repeat = text.windows(2).all(|pair| pair[0] == pair[1]);
        if text.len() < MIN_PASTE_CHARS || is_key_repeat {
            converted.extend_from_slice(run);
        } else {
            converted.push(Event::Paste(text.into_iter().collect()));
        }
    }
    converted
}

/// Drops a key release. A release without a preceding press is an Alt code, and is converted to a press.
fn drop_release(event: Event, held: &mut Vec<char>) -> Option<Event> {
    let Event::Key(key) = event else { return Some(event) };
    let is_press = key.kind != KeyEventKind::Release;
    let KeyCode::Char(ch) = key.code else { return is_press.then_some(Event::Key(key)) };
    let was_held = held.contains(&ch);
    held.retain(|other| *other != ch);
    if is_press {
        held.push(ch);
        return Some(Event::Key(key));
    }
    // Match the release with any held key, because if Shift is released first, a key's release reports a
    // different character than its press.
    let had_press = was_held || held.pop().is_some();
    // Do not treat a shortcut as an Alt code. A terminal may consume the press of its own shortcut, such as
    // Ctrl-V, and forward only the release.
    let is_shortcut = ch.is_ascii_alphanumeric()
        || key.modifiers.intersects(KeyModifiers::CONTROL | KeyModifiers::ALT);
    (!had_press && !is_shortcut).then(|| Event::Key(KeyEvent::new(key.code, KeyModifiers::NONE)))
}

/// Returns the character that this event represents if it is part of pasted text.
fn pasted_char(event: &Event) -> Option<char> {
    let Event::Key(key) = event else { return None };
    let press = convert_key(*key)?;
    match (press.key, press.ctrl) {
        (Key::Enter, false) => Some('\r'),
        (Key::Enter | Key::Letter('j'), true) => Some('\n'),
        (Key::Tab, false) => Some('\t'),
        _ => press.typed(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn key_event(ch: char, kind: KeyEventKind) -> Event {
        let code = match ch {
            '\r' => KeyCode::Enter,
            '\t' => KeyCode::Tab,
            '\x1b' => KeyCode::Esc,
            _ => KeyCode::Char(ch),
        };
        Event::Key(KeyEvent::new_with_kind(code, KeyModifiers::NONE, kind))
    }

    fn press(ch: char) -> Event {
        key_event(ch, KeyEventKind::Press)
    }

    fn release(ch: char) -> Event {
        key_event(ch, KeyEventKind::Release)
    }

    fn keystrokes(text: &str) -> Vec<Event> {
        text.chars().flat_map(|ch| [press(ch), release(ch)]).collect()
    }

    #[test]
    fn a_burst_of_text_is_a_paste_but_shortcuts_and_a_held_key_are_not() {
        let text = "kubectl wait pod/a\r\techo Ayşe --\r";
        let converted = convert_burst(keystrokes(&format!("{text}\x1b")), &mut Vec::new());
        assert_eq!(converted, [Event::Paste(text.to_owned()), press('\x1b')]);
        for text in ["g30s\r", "jjjjjjjjjjjj"] {
            let presses: Vec<Event> = text.chars().map(press).collect();
            assert_eq!(convert_burst(keystrokes(text), &mut Vec::new()), presses);
        }
    }

    #[test]
    fn an_alt_code_types_its_character_and_other_releases_do_not() {
        let mut held = Vec::new();
        for (event, expected) in [
            (release('ğ'), Some(press('ğ'))),
            (press(':'), Some(press(':'))),
            (press(':'), Some(press(':'))),
            (release('.'), None),
            (release('v'), None),
            (release('\r'), None),
            (release('~'), Some(press('~'))),
        ] {
            assert_eq!(convert_burst(vec![event], &mut held).pop(), expected);
        }
    }
}
