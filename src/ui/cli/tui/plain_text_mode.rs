//! The dashboard's plain mode: numbered sentences for screen readers, pipes and logs.
//!
//! This is another renderer for the same dashboard: it prints the screen, reads a line, and repeats. A line
//! contains keys (`⇧→` is `shift+right`), a palette command after `:`, or `seç 3` to select the item in the
//! third sentence. An empty line is Enter. While the kubectl prompt is open, a line is a kubectl command.

#![expect(clippy::disallowed_types, reason = "a served cluster runs in real time")]

use std::time::Instant;

use crate::dashboard::app::App;
use crate::dashboard::default_key_bindings::Command;
use crate::dashboard::key_press::{Key, KeyPress, parse_key_sequence};
use crate::dashboard::page_model::Role;
use crate::dashboard::plain_text_renderer::{
    describe_key_bindings, numbered_sentences, sentence_target,
};
use crate::dashboard::screen_model::Screen;
use crate::kernel::Span;
use crate::ui_texts::cli::CliMessage;
use crate::ui_texts::dashboard::exercise_panel::ExercisePanelText;
use crate::ui_texts::dashboard::kubectl::KubectlPromptText;
use crate::ui_texts::shell::ShellText;
use crate::ui_texts::{Key as _, fold_case_and_diacritics};

use crate::cli::exit_codes::CliExit;
use crate::cli::output::console::{CliScreen, CliTextStyle};
use crate::cli::read_text_file::read_line_lossy;
use crate::cli::tui::file_effects::{HostAction, TerminalHost};

/// The real time that one tick represents, since there is no animation.
const TICK_DURATION: Span = Span::millis(1_000);

/// Prints the screen and reads commands until the input ends.
pub(crate) fn run_plain_mode(app: &mut App, screen: &mut CliScreen) -> CliExit {
    app.resize(80, 24);
    let mut host = TerminalHost::new(app);
    print_screen(app, screen);
    screen.write_wrapped("", &app.words().text(CliMessage::PlainHow), CliTextStyle::Plain, 2);
    let mut views_listed = print_key_help(app, screen);
    screen.flush();
    while let Some(line) = next_line(app, &mut host) {
        // While the shell is reading input, pass the line untrimmed, so that a here-document keeps its
        // indentation and empty lines.
        if app.is_at_prompt()
            && line != "esc"
            && app.screen().console.is_some_and(|console| console.is_reading)
        {
            app.paste(&format!("{line}\n"));
        } else {
            handle_line(app, line.trim(), screen);
        }
        while app.is_chasing() {
            app.tick(TICK_DURATION);
        }
        host.autosave(app);
        if execute_effects(app, &mut host) || screen.is_closed() {
            break;
        }
        host.autosave(app);
        // Building the screen may request replays. Finish them before printing, because the screen is not
        // printed again until the next line of input.
        app.screen();
        while app.is_replaying() {
            app.advance_replays();
        }
        print_screen(app, screen);
        if !views_listed && !app.screen().tabs.is_empty() {
            views_listed = print_key_help(app, screen);
        }
        screen.flush();
    }
    host.close(app, false, screen)
}

/// Reads a line, serving API requests while it waits.
fn next_line(app: &mut App, host: &mut TerminalHost) -> Option<String> {
    let read = || Some(read_line_lossy()?.trim_end_matches(['\r', '\n']).to_owned());
    if !app.is_served() {
        return read();
    }
    // Poll at least once, so that a piped line that is already waiting finds the same run as a typed one.
    host.server.poll(app);
    std::thread::scope(|scope| {
        let (reader, mut last_tick) = (scope.spawn(read), Instant::now());
        while !reader.is_finished() && app.is_served() {
            host.server.poll(app);
            host.save_session(app);
            host.server.wait();
            let elapsed = std::mem::replace(&mut last_tick, Instant::now()).elapsed();
            app.tick(
                Span::nanos(u64::try_from(elapsed.as_nanos()).unwrap_or(0)).min(TICK_DURATION),
            );
        }
        reader.join().ok().flatten()
    })
}

/// Executes the dashboard's effects until none remain. Returns `true` to quit.
fn execute_effects(app: &mut App, host: &mut TerminalHost) -> bool {
    loop {
        match host.execute_effects(app) {
            HostAction::Continue => {}
            HostAction::Quit => return true,
            // Plain mode cannot hand the terminal to an editor, so ask the user to open the file.
            HostAction::Edit(file) => {
                let lang = app.look().lang;
                app.tell(
                    Role::Unknown,
                    ExercisePanelText::NoScreenToLend.fill(lang, &[("file", file)]),
                );
            }
            HostAction::EditFile { .. } => {
                app.provide(Err(ShellText::NoEditor.text(app.look().lang).into()))
            }
            HostAction::EditText(_) => {
                app.provide(Err(KubectlPromptText::NoEditor.text(app.look().lang).into()))
            }
        }
        while app.is_prompt_busy() || app.is_at_prompt() && app.is_chasing() {
            app.tick(Span::ZERO);
        }
        app.settle_lesson_prompt();
        app.settle_figure_step();
        host.watch.wait_until_idle(app);
        if !app.wants() {
            return false;
        }
    }
}

/// Prints the available keys. Returns whether the list included any views.
fn print_key_help(app: &mut App, screen: &mut CliScreen) -> bool {
    let content = app.screen();
    screen.write_wrapped("", &describe_key_bindings(&content), CliTextStyle::Plain, 2);
    !content.tabs.is_empty()
}

/// Removes a final word `enter`, and returns whether there was one.
fn strip_enter(line: &str) -> (&str, bool) {
    match line.rsplit_once(' ') {
        Some((text, last)) if last.eq_ignore_ascii_case("enter") => (text, true),
        _ => (line, false),
    }
}

/// An open prompt takes the whole line as its input. An empty line closes it, unless it holds an answer that has
/// not been rejected.
fn handle_overlay_line(app: &mut App, line: &str, content: &Screen, screen: &mut CliScreen) {
    let Some(overlay) = &content.overlay else { return };
    let (word, rest) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
    let number = rest.trim().parse::<usize>();
    if let ("sec" | "select", Ok(number)) = (fold_case_and_diacritics(word).as_str(), number) {
        select_item(app, number, screen);
    } else if line.is_empty()
        && app.has_pending_answer()
        && (overlay.chosen.is_some() || content.notice.is_none())
    {
        app.press(KeyPress::of(Key::Enter));
    } else if line.is_empty() || fold_case_and_diacritics(line) == "esc" {
        app.press(KeyPress::of(Key::Esc));
    } else if parse_key_sequence(line).iter().all(|press| press.typed().is_none()) {
        parse_key_sequence(line).into_iter().for_each(|press| app.press(press));
    } else {
        // Clear any previously rejected input, so that the new line replaces it.
        if overlay.input.as_ref().is_some_and(|(_, typed)| !typed.is_empty()) {
            app.press(KeyPress::ctrl('u'));
        }
        app.paste(strip_enter(line).0);
        app.press(KeyPress::of(Key::Enter));
    }
}

fn handle_line(app: &mut App, line: &str, screen: &mut CliScreen) {
    let content = app.screen();
    if content.overlay.as_ref().is_some_and(|overlay| overlay.input.is_some()) {
        return handle_overlay_line(app, line, &content, screen);
    }
    let console = content.console.filter(|_| content.overlay.is_none());
    if let Some(command) = line.strip_prefix(':') {
        // The palette always has a key binding, but an open prompt would treat that key as text.
        let is_free = console.is_none() && content.overlay.is_none();
        match app.keys().first(Command::Palette, false).filter(|_| is_free) {
            Some(press) => app.press(press),
            None => app.command(Command::Palette),
        }
        app.paste(command.trim());
        app.press(KeyPress::of(Key::Enter));
        return;
    }
    if let Some(console) = console {
        if fold_case_and_diacritics(line) == "enter" {
            return app.press(KeyPress::of(Key::Enter));
        } else if line.is_empty() || fold_case_and_diacritics(line) == "esc" {
            return app.press(KeyPress::of(Key::Esc));
        }
        // While a kubectl command is running, a line without letters or digits is treated as a sequence of
        // shortcuts.
        let types_word = |press: &KeyPress| press.typed().is_some_and(char::is_alphanumeric);
        if console.status.is_none() || parse_key_sequence(line).iter().any(types_word) {
            // A line that a waiting command has held up must not run together with this one.
            if !console.input.0.is_empty() {
                app.press(KeyPress::ctrl('u'));
            }
            app.paste(line);
            app.press(KeyPress::of(Key::Enter));
            // In a lesson, the first Enter only resumes a waiting command, and leaves the line in the input.
            if console.status.is_some() {
                app.settle_lesson_prompt();
                if app.screen().console.is_some_and(|console| console.input.0 == line) {
                    app.press(KeyPress::of(Key::Enter));
                }
            }
            return;
        }
    }
    let (word, rest) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
    if let ("sec" | "select", Ok(number)) =
        (fold_case_and_diacritics(word).as_str(), rest.trim().parse::<usize>())
    {
        select_item(app, number, screen);
        return;
    } else if line.is_empty() {
        return app.press(KeyPress::of(Key::Enter));
    }
    // The answer to a quiz question may contain spaces, or be the name of a key, such as `Delete`.
    let is_control = |press: &KeyPress| {
        press.ctrl || [Key::Enter, Key::Esc, Key::Backspace].contains(&press.key)
    };
    let (text, has_enter) = strip_enter(line);
    let is_text = content.overlay.is_none() && !parse_key_sequence(text).iter().any(is_control);
    if is_text && app.has_text_input_focus() && !app.is_at_prompt() {
        app.paste(text);
        return press_keys(app, if has_enter { "enter" } else { "" });
    }
    // Input arrives as whole lines, so a single letter is a keyboard shortcut, not the start of an answer.
    // Press Esc first to leave answer input.
    if app.are_letters_answers() && line.parse().is_ok_and(char::is_alphabetic) {
        app.press(KeyPress::of(Key::Esc));
    }
    press_keys(app, line);
}

fn press_keys(app: &mut App, line: &str) {
    for press in parse_key_sequence(line) {
        app.press(press);
        // Unless the cluster is being served, play for one second and then pause.
        if app.keys().command_of(press) == Some(Command::Play) && !app.is_served() {
            app.tick(TICK_DURATION);
            while app.is_chasing() {
                app.tick(TICK_DURATION);
            }
            if app.is_playing() {
                app.press(press);
            }
        }
    }
}

/// Selects the item that the numbered sentence describes.
fn select_item(app: &mut App, number: usize, screen: &mut CliScreen) {
    match sentence_target(&app.screen(), number) {
        Some((focus, stop)) => app.stand(focus, &stop),
        None => {
            let args = [("number", number.to_string())];
            screen.error(&CliMessage::NoChoice.fill(screen.lang, &args));
        }
    }
}

fn print_screen(app: &mut App, screen: &mut CliScreen) {
    let content = app.screen();
    for sentence in numbered_sentences(&content) {
        let is_code = content.lesson.is_some() && sentence.contains('│');
        if is_code || content.console.is_some() && content.overlay.is_none() {
            // Preserve whitespace, because indentation and column alignment are significant in manifests and
            // kubectl output.
            screen.write_line(&sentence);
        } else {
            screen.write_wrapped("", &sentence, CliTextStyle::Plain, 4);
        }
    }
    screen.write_line("");
}
