//! The event loop of the dashboard on a terminal.
//!
//! Real time, the terminal and files live here; the dashboard gets keys and spans of time, and says
//! what shall be written. A frame is drawn only when something changed, at most thirty times a
//! second; while nothing runs the loop waits for a key.

#![expect(clippy::disallowed_types, reason = "a face measures the real time between two frames")]

use std::io::{IsTerminal as _, stdout};
use std::mem::ManuallyDrop;
use std::time::{Duration, Instant};

use crossterm::event::{Event, KeyEventKind, MouseButton, MouseEvent, MouseEventKind, poll, read};
use ratatui::Terminal;
use ratatui_crossterm::CrosstermBackend;

use crate::dashboard::app::{App, DisplayOptions as Looks, Opened};
use crate::dashboard::cells::{Hit, draw};
use crate::dashboard::default_key_bindings::Command;
use crate::dashboard::hosting::click;
use crate::dashboard::key_press::{Key, Press};
use crate::dashboard::page_model::Role;
use crate::dashboard::theme::{THEMES, Theme};
use crate::kernel::Span;
use crate::scenario::Overrides;
use crate::scenario::source_from_arguments::written;
use crate::texts::Key as _;
use crate::texts::cli::Talk;

use crate::cli::chapter_argument::chapter_named;
use crate::cli::environment::{named_language, words};
use crate::cli::exercises::{learner_workspace, lesson_progress_file, user_data};
use crate::cli::exit_codes::Exit;
use crate::cli::kubectl_files::edited;
use crate::cli::output::console::Screen;
use crate::cli::output::io_error_messages::reason;
use crate::cli::output::progress::Progress;
use crate::cli::prepared_run::Prepared;
use crate::cli::run_setup::load_given;
use crate::cli::tui::colour_depth::{Depth, depth};
use crate::cli::tui::exit_signals::Ending;
use crate::cli::tui::file_effects::{Host, Next};
use crate::cli::tui::open_in_editor::edit;
use crate::cli::tui::plain_text_mode;
use crate::cli::tui::terminal_setup::{Held, press};

/// The arguments of `dashboard`, which `frame` and `learn` share.
pub(in crate::cli) struct DashboardArgs {
    /// None opens the guided path.
    pub(in crate::cli) files: Vec<String>,
    pub(in crate::cli) overrides: Overrides,
    /// The time to begin at, as written.
    pub(in crate::cli) at: Option<String>,
    pub(in crate::cli) theme: Option<String>,
    pub(in crate::cli) ascii: bool,
    pub(in crate::cli) mouse: bool,
    /// The chapter to show beside the run.
    pub(in crate::cli) lesson: Option<String>,
    /// Columns and rows, where there is no terminal to ask.
    pub(in crate::cli) size: Option<(u16, u16)>,
}

/// Two frames have at least this between them.
const FRAME: Duration = Duration::from_millis(33);
/// So long may keys that come one after the other hold up what plays.
const HELD: Duration = Duration::from_millis(100);
/// How often the learner's file is looked at.
const LOOK: Duration = Duration::from_millis(250);
/// How long an idle loop waits before it looks whether the program shall end.
const IDLE: Duration = Duration::from_millis(500);
/// How long a request may lie unseen while the dashboard serves.
const SERVE: Duration = Duration::from_millis(4);

/// Opens the dashboard.
pub(in crate::cli) fn dashboard(wishes: &DashboardArgs, screen: &mut Screen) -> Exit {
    use_remembered_language(screen);
    let mut app = match begin(wishes, screen) {
        Ok(app) => app,
        Err(exit) => return exit,
    };
    if wishes.files.is_empty() && wishes.lesson.is_none() {
        app.resume_course(None);
    }
    show(app, wishes.mouse, screen)
}

/// `--lang` and `PROVA_LANG` win over what was last chosen in the dashboard.
fn use_remembered_language(screen: &mut Screen) {
    if named_language(&words()).is_none() {
        screen.lang = user_data::language().unwrap_or(screen.lang);
    }
}

/// Opens the dashboard at an exercise.
pub(in crate::cli) fn learn(
    id: &str,
    warning: Option<String>,
    wishes: &DashboardArgs,
    screen: &mut Screen,
) -> Exit {
    use_remembered_language(screen);
    let mut app = match begin(wishes, screen) {
        Ok(app) => app,
        Err(exit) => return exit,
    };
    if let Err(why) = app.sit(id) {
        screen.complain(&why);
        return Exit::Invalid;
    }
    if let Some(warning) = warning {
        app.tell(Role::Warning, warning);
    }
    show(app, wishes.mouse, screen)
}

fn show(mut app: App, mouse: bool, screen: &mut Screen) -> Exit {
    let (keys, wrong) = learner_workspace::keys(screen);
    app.set_keys(keys);
    if let Some(wrong) = wrong {
        // What is said of the progress is not talked over.
        let before = app.screen().notice.map(|notice| format!("{} · ", notice.letters()));
        app.tell(Role::Bad, before.unwrap_or_default() + &wrong);
    }
    let terminal = stdout().is_terminal() && std::io::stdin().is_terminal();
    if screen.look.plain || !terminal {
        return plain_text_mode::converse(&mut app, screen);
    }
    screen.flush();
    let (mut host, ending) = (Host::new(), Ending::catch());
    let shown = on_terminal(&mut app, &mut host, &ending, mouse, depth(screen) == Depth::True);
    let mut exit = host.close(&app, true, screen);
    // The program ends now; freeing a large cluster piece by piece would take seconds.
    std::mem::forget(app);
    ending.pass_on();
    if let Err(why) = shown {
        let text = Talk::NoTerminal.fill(screen.lang, &[("reason", reason(&why, screen.lang))]);
        screen.complain(&format!("{}: {text}", Talk::Error.text(screen.lang)));
        exit = Exit::Files;
    }
    exit
}

/// The dashboard with what was named open.
///
/// Errors: the exit code, after the reason was shown.
pub(in crate::cli) fn begin(wishes: &DashboardArgs, screen: &mut Screen) -> Result<App, Exit> {
    let theme = match wishes.theme.as_deref() {
        Some(name) => Theme::named(name).ok_or_else(|| {
            let names: Vec<&str> = THEMES.iter().map(|theme| theme.id).collect();
            let args = [("name", name.to_owned()), ("names", names.join(", "))];
            let text = Talk::NoTheme.fill(screen.lang, &args);
            screen.complain(&format!("{}: {text}", Talk::Error.text(screen.lang)));
            Exit::Usage
        })?,
        None => &THEMES[0],
    };
    let theme = match depth(screen) {
        Depth::None => Theme::monochrome(),
        Depth::Basic if theme.has_colours() => Theme::basic(),
        Depth::Basic | Depth::Palette | Depth::True => theme,
    };
    let size = wishes.size.unwrap_or((80, 24));
    let look = Looks {
        lang: screen.lang,
        ascii: wishes.ascii,
        still: false,
        projector: None,
        theme,
        size,
    };
    let lesson = wishes.lesson.as_deref().map(|named| chapter_named(named, screen)).transpose()?;
    let (progress, warning) = learner_workspace::progress_or_warning(screen)?;
    let mut app = App::new(look, progress);
    app.set_lessons(lesson_progress_file::read());
    if let Some(warning) = warning {
        app.tell(Role::Warning, warning);
    }
    let mut at = wishes.at.clone();
    if wishes.files.is_empty() && lesson.is_some() {
        app.resume_course(lesson.as_deref());
    } else if !wishes.files.is_empty() {
        let staged = load_given(&wishes.files, &wishes.overrides, false, screen)?;
        let first_break =
            staged.plan.bookmarks.iter().find(|own| own.is_called(crate::ask::FIRST_FAILURE));
        at = at.or_else(|| Some(first_break?.at.as_ref()?.value.to_string()));
        let progress = Progress::begin(Talk::Starting, screen);
        let begun = app.open(opened(&staged, lesson));
        drop(progress);
        begun.map_err(|why| {
            let reason = Talk::CannotBuild.fill(screen.lang, &[("reason", why)]);
            screen.complain(&format!("{}: {reason}", Talk::Error.text(screen.lang)));
            Exit::Invalid
        })?;
    }
    if let Some(at) = &at {
        app.go(at).map_err(|why| {
            screen.complain(&format!("{}: {why}", Talk::Error.text(screen.lang)));
            Exit::Usage
        })?;
    }
    Ok(app)
}

/// What was named, with the text into which sessions can be saved: words of the command line belong
/// to the run that is saved.
fn opened(staged: &Prepared, lesson: Option<String>) -> Opened {
    let names: Vec<&str> = staged.names.iter().map(String::as_str).collect();
    let written = written(&names, &staged.overrides, &staged.plan, &staged.shelf);
    let first = || staged.names.first().cloned().unwrap_or_default();
    let (name, text) = written.map_or_else(|| (first(), None), |it| (it.name, Some(it.text)));
    Opened { name, text, plan: staged.plan.clone(), lesson }
}

/// The loop on a terminal.
///
/// Errors: the terminal does not obey.
fn on_terminal(
    app: &mut App,
    host: &mut Host,
    ending: &Ending,
    mouse: bool,
    deep: bool,
) -> std::io::Result<()> {
    // Our theme decides about colours, NO_COLOR included; crossterm must not decide again.
    crossterm::style::force_color_output(true);
    let held = Held::take(mouse)?;
    // `held` shows the cursor again; ratatui's own attempt panics on a terminal that has hung up.
    let mut terminal = ManuallyDrop::new(Terminal::new(CrosstermBackend::new(stdout()))?);
    let mut state = Loop { hits: Vec::new(), dirty: true, drawn: None, ticked: Instant::now() };
    let size = terminal.size()?;
    app.resize(size.width, size.height);
    while !ending.is_asked() {
        if state.dirty && state.may_draw() {
            let screen = app.screen();
            let theme = app.look().theme;
            terminal.draw(|frame| {
                state.hits = draw(&screen, theme, frame.buffer_mut());
                if !deep && let Some(inks) = &theme.inks {
                    inks.lower(frame.buffer_mut());
                }
            })?;
            state.dirty = false;
            state.drawn = Some(Instant::now());
        }
        let wait = state.wait(app, host);
        let came = poll(wait)?;
        if came {
            if !app.is_busy() {
                // The time in which nothing played is not made up for.
                state.ticked = Instant::now();
            }
            let event = read()?;
            if is_suspend(&event) {
                held.suspend()?;
                terminal.clear()?;
                state.dirty = true;
                continue;
            }
            state.event(app, event);
        }
        // What a key did is drawn before anything plays on, unless a key that is held would stop it.
        if !came || state.ticked.elapsed() >= HELD {
            state.tick(app);
        }
        state.dirty |= host.server.pump(app) | host.watch.look(app);
        host.session.keep(app);
        // What is carried out is seen at once.
        state.dirty |= app.wants();
        match host.carry_out(app) {
            Next::On => continue,
            Next::End => break,
            Next::Edit(file) => edit(app, &file, &held)?,
            Next::EditText(text) => app.provide(held.lend(|| edited(&text))?),
        }
        ending.forget_keyboard();
        terminal.clear()?;
        state.dirty = true;
    }
    drop(held);
    Ok(())
}

/// What the loop remembers.
struct Loop {
    hits: Vec<Hit>,
    dirty: bool,
    drawn: Option<Instant>,
    ticked: Instant,
}

impl Loop {
    fn may_draw(&self) -> bool {
        self.drawn.is_none_or(|drawn| drawn.elapsed() >= FRAME)
    }

    fn wait(&self, app: &App, host: &Host) -> Duration {
        if app.wants() || host.server.is_busy() {
            return Duration::ZERO;
        }
        let watch = &host.watch;
        if app.is_busy() {
            // While a run plays on its own pace there is time until the next frame.
            let hurries = app.is_chasing() || app.is_behind();
            return if hurries { Duration::ZERO } else { Duration::from_millis(5) };
        }
        let left = self.drawn.map_or(Duration::ZERO, |drawn| FRAME.saturating_sub(drawn.elapsed()));
        match (self.dirty, watch.is_busy()) {
            _ if app.is_served() => SERVE,
            (true, _) => left,
            (false, true) => FRAME,
            (false, false) if watch.is_on() => LOOK,
            (false, false) => IDLE,
        }
    }

    fn tick(&mut self, app: &mut App) {
        let passed = self.ticked.elapsed().min(Duration::from_millis(250));
        self.ticked = Instant::now();
        if app.is_busy() {
            let nanos = u64::try_from(passed.as_nanos()).unwrap_or(0);
            self.dirty |= app.tick(Span::nanos(nanos));
        }
    }

    fn event(&mut self, app: &mut App, event: Event) {
        match event {
            Event::Key(key) if key.kind != KeyEventKind::Release => {
                if let Some(press) = press(key) {
                    app.press(press);
                    // A key is answered at once.
                    self.drawn = None;
                }
            }
            Event::Resize(columns, rows) => {
                app.resize(columns, rows);
                self.drawn = None;
            }
            Event::Paste(text) => app.paste(&text),
            Event::Mouse(mouse) => self.mouse(app, mouse),
            Event::Key(_) | Event::FocusGained | Event::FocusLost => return,
        }
        self.dirty = true;
    }

    fn mouse(&self, app: &mut App, mouse: MouseEvent) {
        let is_drag = mouse.kind == MouseEventKind::Drag(MouseButton::Left);
        if mouse.kind == MouseEventKind::ScrollDown {
            app.command(Command::Down);
        } else if mouse.kind == MouseEventKind::ScrollUp {
            app.command(Command::Up);
        } else if is_drag || mouse.kind == MouseEventKind::Down(MouseButton::Left) {
            click(app, &self.hits, (mouse.column, mouse.row), is_drag);
        }
    }
}

fn is_suspend(event: &Event) -> bool {
    let Event::Key(key) = event else { return false };
    press(*key) == Some(Press { key: Key::Letter('z'), shift: false, ctrl: true })
}
