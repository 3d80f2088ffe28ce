//! Sets up the terminal for the dashboard and restores it on every exit path.
//!
//! Raw mode, the alternate screen, mouse capture and bracketed paste are enabled together. They are disabled
//! on exit, on a panic (before its message is printed), on a signal, and while the program is suspended.

use std::io::{Stdout, Write as _, stdout};
use std::sync::atomic::{AtomicBool, Ordering};

use crossterm::event::{
    DisableBracketedPaste, DisableMouseCapture, EnableBracketedPaste, EnableMouseCapture, KeyCode,
    KeyEvent, KeyModifiers,
};
use crossterm::terminal::{
    EnterAlternateScreen, LeaveAlternateScreen, disable_raw_mode, enable_raw_mode,
};
use crossterm::{cursor, execute};

use crate::dashboard::key_press::{Key, KeyPress};

/// Whether the terminal is set up for the dashboard, so that a panic must restore it.
static IS_ACTIVE: AtomicBool = AtomicBool::new(false);

/// Restores the terminal when dropped.
#[derive(Debug)]
pub(crate) struct TerminalGuard {
    mouse: bool,
}

impl TerminalGuard {
    /// Sets up the terminal for the dashboard.
    ///
    /// Errors: there is no terminal, or terminal I/O failed.
    pub(crate) fn acquire(mouse: bool) -> std::io::Result<TerminalGuard> {
        let guard = TerminalGuard { mouse };
        guard.enter()?;
        Ok(guard)
    }

    fn enter(&self) -> std::io::Result<()> {
        enable_raw_mode()?;
        IS_ACTIVE.store(true, Ordering::SeqCst);
        let mut out: Stdout = stdout();
        execute!(out, EnterAlternateScreen, cursor::Hide)?;
        // Ignore the error from the legacy Windows console. There, `terminal_events` detects pasted text
        // instead.
        let _ = execute!(out, EnableBracketedPaste);
        if self.mouse {
            execute!(out, EnableMouseCapture)?;
        }
        Ok(())
    }

    /// Restores the terminal, suspends its job, and sets the terminal up again on resume.
    ///
    /// Errors: terminal I/O failed.
    #[cfg(unix)]
    pub(crate) fn suspend(&self) -> std::io::Result<()> {
        restore_terminal();
        // Stop the whole process group, as Ctrl-Z does. If a script started Prova, the user's shell
        // takes the terminal back only when that script has stopped too.
        rustix::process::kill_current_process_group(rustix::process::Signal::TSTP)?;
        self.enter()
    }

    /// Releases the terminal to another program for the duration of `run`.
    ///
    /// Errors: terminal I/O failed.
    pub(crate) fn with_released<T>(&self, run: impl FnOnce() -> T) -> std::io::Result<T> {
        restore_terminal();
        let result = run();
        self.enter()?;
        Ok(result)
    }

    /// Does nothing: this platform has no job control.
    #[cfg(not(unix))]
    pub(crate) fn suspend(&self) -> std::io::Result<()> {
        Ok(())
    }
}

impl Drop for TerminalGuard {
    fn drop(&mut self) {
        restore_terminal();
    }
}

/// Whether the dashboard, rather than the shell or an editor, controls the terminal.
#[cfg(unix)]
pub(crate) fn is_active() -> bool {
    IS_ACTIVE.load(Ordering::SeqCst)
}

/// Restores the terminal if it is set up, ignoring errors.
pub(crate) fn restore_terminal() {
    if !IS_ACTIVE.swap(false, Ordering::SeqCst) {
        return;
    }
    let mut out = stdout();
    // Disable mouse capture in a separate call. On Windows it fails if capture was never enabled, and the
    // remaining cleanup must still run.
    let _ = execute!(out, DisableMouseCapture);
    let _ = execute!(out, DisableBracketedPaste, LeaveAlternateScreen, cursor::Show);
    let _ = disable_raw_mode();
    let _ = out.flush();
}

/// Converts a crossterm key event. Returns `None` for unsupported keys.
pub(crate) fn convert_key(event: KeyEvent) -> Option<KeyPress> {
    let key = match event.code {
        KeyCode::Char(ch) => Key::Letter(ch),
        KeyCode::Enter => Key::Enter,
        KeyCode::Esc => Key::Esc,
        KeyCode::Tab | KeyCode::BackTab => Key::Tab,
        KeyCode::Backspace => Key::Backspace,
        KeyCode::Delete => Key::Delete,
        KeyCode::Up => Key::Up,
        KeyCode::Down => Key::Down,
        KeyCode::Left => Key::Left,
        KeyCode::Right => Key::Right,
        KeyCode::PageUp => Key::PageUp,
        KeyCode::PageDown => Key::PageDown,
        KeyCode::Home => Key::Home,
        KeyCode::End => Key::End,
        KeyCode::Insert
        | KeyCode::F(_)
        | KeyCode::Null
        | KeyCode::CapsLock
        | KeyCode::ScrollLock
        | KeyCode::NumLock
        | KeyCode::PrintScreen
        | KeyCode::Pause
        | KeyCode::Menu
        | KeyCode::KeypadBegin
        | KeyCode::Media(_)
        | KeyCode::Modifier(_) => return None,
    };
    // Some terminals report AltGr as Control plus Alt. Treat that as the plain character.
    let alt = event.modifiers.contains(KeyModifiers::ALT);
    let ctrl = event.modifiers.contains(KeyModifiers::CONTROL) && !alt;
    let shift = event.modifiers.contains(KeyModifiers::SHIFT);
    let shift = shift && !matches!(key, Key::Letter(_) | Key::Tab);
    Some(KeyPress { key, shift, ctrl })
}

/// Like [`convert_key`], for the prompt, where Alt-B and Alt-F are other names for Ctrl-← and Ctrl-→.
pub(crate) fn convert_prompt_key(event: KeyEvent) -> Option<KeyPress> {
    let is_alt = event.modifiers == KeyModifiers::ALT;
    let key = if is_alt && [KeyCode::Char('b'), KeyCode::Left].contains(&event.code) {
        Key::Left
    } else if is_alt && [KeyCode::Char('f'), KeyCode::Right].contains(&event.code) {
        Key::Right
    } else {
        return convert_key(event);
    };
    Some(KeyPress { key, shift: false, ctrl: true })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn terminal_keys_convert_to_dashboard_keys() {
        let event = |code, modifiers| convert_key(KeyEvent::new(code, modifiers));
        assert_eq!(event(KeyCode::Char('B'), KeyModifiers::SHIFT), Some(KeyPress::letter('B')));
        assert_eq!(event(KeyCode::Right, KeyModifiers::SHIFT), Some(KeyPress::shift(Key::Right)));
        assert_eq!(event(KeyCode::Char('p'), KeyModifiers::CONTROL), Some(KeyPress::ctrl('p')));
        let alt_gr = KeyModifiers::CONTROL | KeyModifiers::ALT;
        assert_eq!(event(KeyCode::Char('<'), alt_gr), Some(KeyPress::letter('<')));
        assert_eq!(event(KeyCode::F(1), KeyModifiers::NONE), None);
    }
}
