//! The dashboard's plain mode: numbered sentences for screen readers, pipes and logs.
//!
//! The same product with another renderer: the screen is said, a line is read, the screen is said
//! again. A line holds keys (`⇧→` is `shift+right`), a command of the palette after `:`, or
//! `seç 3` to stand on what the third sentence speaks of. While the kubectl prompt is open, a line
//! is a kubectl command.

#![expect(clippy::disallowed_types, reason = "a served cluster runs in real time")]

use std::time::Instant;

use crate::dashboard::app::App;
use crate::dashboard::default_key_bindings::Command;
use crate::dashboard::key_press::{Key, Press, line_of_keys};
use crate::dashboard::page_model::Role;
use crate::dashboard::plain_text_renderer::{choice, keys, numbered};
use crate::kernel::Span;
use crate::texts::Key as _;
use crate::texts::cli::Talk;
use crate::texts::dashboard::exercise_panel::Task;
use crate::texts::dashboard::kubectl::Kubectl;
use crate::texts::fold;

use crate::cli::exit_codes::Exit;
use crate::cli::output::console::{Paint, Screen};
use crate::cli::tui::file_effects::{Host, Next};

/// Real time that a played stretch stands for: there is no animation.
const STRETCH: Span = Span::millis(1_000);

/// Says, reads, says again, until the input ends.
pub(in crate::cli) fn converse(app: &mut App, screen: &mut Screen) -> Exit {
    app.resize(80, 24);
    say(app, screen);
    screen.wrapped("", &app.words().text(Talk::PlainHow), Paint::Plain, 2);
    let mut views_told = tell_keys(app, screen);
    screen.flush();
    let mut host = Host::new();
    while let Some(line) = next_line(app, &mut host) {
        obey(app, line.trim(), screen);
        while app.is_chasing() {
            app.tick(STRETCH);
        }
        host.session.keep(app);
        if obeyed(app, &mut host) || screen.closed() {
            break;
        }
        say(app, screen);
        if !views_told && !app.screen().tabs.is_empty() {
            views_told = tell_keys(app, screen);
        }
        screen.flush();
    }
    host.close(app, false, screen)
}

/// Reads a line; a server answers its clients meanwhile.
fn next_line(app: &mut App, host: &mut Host) -> Option<String> {
    let read = || std::io::stdin().lines().next()?.ok();
    if !app.is_served() {
        return read();
    }
    std::thread::scope(|scope| {
        let (reader, mut ticked) = (scope.spawn(read), Instant::now());
        while !reader.is_finished() && app.is_served() {
            host.server.pump(app);
            host.session.keep(app);
            host.server.wait();
            let passed = std::mem::replace(&mut ticked, Instant::now()).elapsed();
            app.tick(Span::nanos(u64::try_from(passed.as_nanos()).unwrap_or(0)).min(STRETCH));
        }
        reader.join().ok().flatten()
    })
}

/// Carries out what the dashboard wants, until nothing is wanted; true when it wants to end.
fn obeyed(app: &mut App, host: &mut Host) -> bool {
    loop {
        match host.carry_out(app) {
            Next::On => {}
            Next::End => return true,
            // There is no screen to lend; the file can be opened beside.
            Next::Edit(file) => {
                let lang = app.look().lang;
                app.tell(Role::Unknown, Task::NoScreenToLend.fill(lang, &[("file", file)]));
            }
            Next::EditText(_) => app.provide(Err(Kubectl::NoEditor.text(app.look().lang).into())),
        }
        host.watch.settle(app);
        if !app.wants() {
            return false;
        }
    }
}

/// Says once what can be pressed; whether there were views to name.
fn tell_keys(app: &mut App, screen: &mut Screen) -> bool {
    let seen = app.screen();
    screen.wrapped("", &keys(&seen), Paint::Plain, 2);
    !seen.tabs.is_empty()
}

fn obey(app: &mut App, line: &str, screen: &mut Screen) {
    // A question is answered with the line as it stands; an empty line leaves it.
    if let Some(over) = app.screen().overlay
        && over.input.is_some()
    {
        let (word, rest) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
        let number = rest.trim().parse::<usize>();
        if let ("sec" | "select", Ok(number)) = (fold(word).as_str(), number) {
            choose(app, number, screen);
        } else if line.is_empty() || fold(line) == "esc" {
            app.press(Press::of(Key::Esc));
        } else if line_of_keys(line).iter().all(|press| press.typed().is_none()) {
            line_of_keys(line).into_iter().for_each(|press| app.press(press));
        } else {
            // A line that was refused is written anew here, not mended letter by letter.
            let typed = over.input.as_ref().map_or(0, |(_, typed)| typed.chars().count());
            (0..typed).for_each(|_| app.press(Press::of(Key::Backspace)));
            app.paste(line);
            app.press(Press::of(Key::Enter));
        }
        return;
    }
    let seen = app.screen();
    let console = seen.console.filter(|_| seen.overlay.is_none());
    if let Some(words) = line.strip_prefix(':') {
        // The palette is never without a key, but a prompt or a text may take that as a letter.
        let is_free = console.is_none() && seen.overlay.is_none();
        match app.keys().first(Command::Palette, false).filter(|_| is_free) {
            Some(press) => app.press(press),
            None => app.command(Command::Palette),
        }
        app.paste(words.trim());
        app.press(Press::of(Key::Enter));
        return;
    }
    if let Some(console) = console {
        if fold(line) == "enter" {
            return app.press(Press::of(Key::Enter));
        } else if line.is_empty() || fold(line) == "esc" {
            return app.press(Press::of(Key::Esc));
        }
        // While a command waits, a line holds keys.
        if console.status.is_none() {
            app.paste(line);
            return app.press(Press::of(Key::Enter));
        }
    }
    let (word, rest) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
    if let ("sec" | "select", Ok(number)) = (fold(word).as_str(), rest.trim().parse::<usize>()) {
        choose(app, number, screen);
        return;
    }
    for press in line_of_keys(line) {
        app.press(press);
        // What plays in a terminal plays one second here, unless it is served.
        if app.keys().command_of(press) == Some(Command::Play) && !app.is_served() {
            app.tick(STRETCH);
            while app.is_chasing() {
                app.tick(STRETCH);
            }
            if app.is_playing() {
                app.press(press);
            }
        }
    }
}

/// Stands on what the n-th sentence speaks of.
fn choose(app: &mut App, number: usize, screen: &mut Screen) {
    match choice(&app.screen(), number) {
        Some((focus, stop)) => app.stand(focus, &stop),
        None => {
            let args = [("number", number.to_string())];
            screen.complain(&Talk::NoChoice.fill(screen.lang, &args));
        }
    }
}

fn say(app: &mut App, screen: &mut Screen) {
    let seen = app.screen();
    for sentence in numbered(&seen) {
        let is_code = seen.lesson.is_some() && sentence.contains('│');
        if is_code || seen.console.is_some() && seen.overlay.is_none() {
            // The columns and the indentation of manifests and of kubectl's output carry meaning.
            screen.line(&sentence);
        } else {
            screen.wrapped("", &sentence, Paint::Plain, 4);
        }
    }
    screen.line("");
}
