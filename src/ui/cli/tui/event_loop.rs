//! The event loop of the dashboard on a terminal.
//!
//! This module owns real time, the terminal and files. The dashboard receives keys and elapsed time, and
//! returns effects. A frame is drawn only after a change, at most 30 times a second. When idle, the loop
//! waits for a key.

#![expect(clippy::disallowed_types, reason = "a front end measures real time between frames")]

use std::io::{IsTerminal as _, stdout};
use std::mem::ManuallyDrop;
use std::time::{Duration, Instant};

use crossterm::event::{Event, KeyEventKind, MouseButton, MouseEvent, MouseEventKind};
use ratatui::Terminal;
use ratatui_crossterm::CrosstermBackend;

use crate::dashboard::app::{App, DisplayOptions, LoadedScenario};
use crate::dashboard::cells::{ClickableRegion, draw};
use crate::dashboard::default_key_bindings::Command;
use crate::dashboard::hosting::handle_click;
use crate::dashboard::key_press::{Key, KeyPress};
use crate::dashboard::page_model::Role;
use crate::dashboard::theme::{THEMES, Theme};
use crate::kernel::Span;
use crate::scenario::Overrides;
use crate::scenario::inline_manifests::inline_scenario;
use crate::scenario::source_from_arguments::scenario_source;
use crate::ui_texts::Key as _;
use crate::ui_texts::cli::CliMessage;

use crate::cli::environment::{command_line_args, explicit_language};
use crate::cli::exercises::{learner_workspace, lesson_progress_file, user_data};
use crate::cli::exit_codes::CliExit;
use crate::cli::kubectl_files::edit_text;
use crate::cli::output::console::CliScreen;
use crate::cli::output::io_error_messages::describe_io_error;
use crate::cli::output::progress::ProgressIndicator;
use crate::cli::prepared_run::PreparedPlan;
use crate::cli::run_setup::load_inputs;
use crate::cli::shell_files::edit_file;
use crate::cli::tui::colour_depth::{ColourDepth, colour_depth};
use crate::cli::tui::exit_signals::ExitSignal;
use crate::cli::tui::file_effects::{HostAction, TerminalHost};
use crate::cli::tui::lesson_option::LessonOption;
use crate::cli::tui::open_in_editor::open_file_in_editor;
use crate::cli::tui::plain_text_mode;
use crate::cli::tui::terminal_events::EventReader;
use crate::cli::tui::terminal_setup::{TerminalGuard, convert_key, convert_prompt_key};

/// The arguments of `dashboard`, which `frame` and `learn` share.
pub(crate) struct DashboardArgs {
    /// The input files. If there are none, the dashboard opens the interactive course.
    pub(crate) files: Vec<String>,
    pub(crate) overrides: Overrides,
    /// The start time, unparsed.
    pub(crate) at: Option<String>,
    pub(crate) theme: Option<String>,
    pub(crate) ascii: bool,
    pub(crate) mouse: bool,
    /// The chapter or the file of notes to show beside the run.
    pub(crate) lesson: Option<String>,
    /// Whether to open in projector mode.
    pub(crate) projector: bool,
    /// The size in columns and rows, for use without a terminal.
    pub(crate) size: Option<(u16, u16)>,
}

/// The minimum time between two frames.
const FRAME_INTERVAL: Duration = Duration::from_millis(33);
/// The longest time that continuous key input may delay playback.
const MAX_TICK_DELAY: Duration = Duration::from_millis(100);
/// How often the learner's file is checked for changes.
const FILE_POLL_INTERVAL: Duration = Duration::from_millis(250);
/// How often an idle loop checks for an exit signal.
const IDLE_TIMEOUT: Duration = Duration::from_millis(500);
/// How often requests are polled while the dashboard is serving.
const SERVER_POLL_INTERVAL: Duration = Duration::from_millis(4);

/// Opens the dashboard.
pub(crate) fn run_dashboard(args: &DashboardArgs, screen: &mut CliScreen) -> CliExit {
    use_remembered_language(screen);
    let mut app = match create_app(args, screen) {
        Ok(app) => app,
        Err(exit) => return exit,
    };
    if args.files.is_empty() && args.lesson.is_none() {
        app.resume_course(None);
    } else if args.at.is_none() && !args.projector {
        app.go_to_start_of_notes();
    }
    run_app(app, args.mouse, screen)
}

/// `--lang` and `PROVA_LANG` take precedence over the language last chosen in the dashboard.
fn use_remembered_language(screen: &mut CliScreen) {
    if explicit_language(&command_line_args()).is_none() {
        screen.lang = user_data::load_language().unwrap_or(screen.lang);
    }
}

/// Starts the dashboard and opens the exercise with the given ID.
pub(crate) fn run_exercise_dashboard(
    id: &str,
    warning: Option<String>,
    args: &DashboardArgs,
    screen: &mut CliScreen,
) -> CliExit {
    use_remembered_language(screen);
    let mut app = match create_app(args, screen) {
        Ok(app) => app,
        Err(exit) => return exit,
    };
    if let Err(error) = app.sit(id) {
        screen.error(&error);
        return CliExit::Invalid;
    }
    if let Some(warning) = warning {
        app.tell(Role::Warning, warning);
    }
    run_app(app, args.mouse, screen)
}

fn run_app(mut app: App, mouse: bool, screen: &mut CliScreen) -> CliExit {
    let (keys, error) = learner_workspace::load_keymap(screen);
    app.set_keys(keys);
    if let Some(error) = error {
        // Append to any warning about the progress file instead of replacing it.
        let before = app.screen().notice.map(|notice| format!("{} · ", notice.letters()));
        app.tell(Role::Bad, before.unwrap_or_default() + &error);
    }
    let terminal = stdout().is_terminal() && std::io::stdin().is_terminal();
    if screen.options.plain || !terminal {
        return plain_text_mode::run_plain_mode(&mut app, screen);
    }
    screen.flush();
    let (mut host, signal) = (TerminalHost::new(&mut app), ExitSignal::catch());
    let result = run_event_loop(
        &mut app,
        &mut host,
        &signal,
        mouse,
        colour_depth(screen) == ColourDepth::TrueColour,
    );
    let mut exit = host.close(&mut app, true, screen);
    // The process is about to exit, and dropping a large cluster would take seconds.
    std::mem::forget(app);
    signal.reraise();
    if let Err(error) = result {
        let text = CliMessage::NoTerminal
            .fill(screen.lang, &[("reason", describe_io_error(&error, screen.lang))]);
        screen.error(&format!("{}: {text}", CliMessage::Error.text(screen.lang)));
        exit = CliExit::Io;
    }
    exit
}

/// Creates the dashboard and opens the requested scenario or lesson.
///
/// Errors: the exit code, after printing the error.
pub(crate) fn create_app(args: &DashboardArgs, screen: &mut CliScreen) -> Result<App, CliExit> {
    let theme = choose_theme(args, screen)?;
    let size = args.size.unwrap_or((80, 24));
    let options = DisplayOptions {
        lang: screen.lang,
        ascii: args.ascii,
        still: false,
        projector: None,
        theme,
        size,
    };
    let option = LessonOption::resolve(args.lesson.as_deref(), !args.files.is_empty(), screen)?;
    let lesson = option.chapter();
    let (progress, warning) = learner_workspace::load_progress_or_warn(screen)?;
    let mut app = App::new(options, progress);
    app.set_lesson_progress(lesson_progress_file::load_lesson_progress());
    if let Some(warning) = warning {
        app.tell(Role::Warning, warning);
    }
    let mut at = args.at.clone();
    if args.files.is_empty() && lesson.is_some() {
        app.resume_course(lesson.as_deref());
    } else if !args.files.is_empty() {
        let prepared = load_inputs(&args.files, &args.overrides, false, screen)?;
        let first_failure = prepared
            .plan
            .bookmarks
            .iter()
            .find(|bookmark| bookmark.is_called(crate::ask::FIRST_FAILURE));
        at = at.or_else(|| Some(first_failure?.at.as_ref()?.value.to_string()));
        let progress = ProgressIndicator::start(CliMessage::Starting, screen);
        let result = app.open(to_opened_scenario(&prepared, lesson));
        if at.is_none() && result.is_ok() {
            return_to_saved_time(&mut app);
        }
        drop(progress);
        result.map_err(|error| {
            let reason = CliMessage::CannotBuild.fill(screen.lang, &[("reason", error)]);
            screen.error(&format!("{}: {reason}", CliMessage::Error.text(screen.lang)));
            CliExit::Invalid
        })?;
        if let Some(plan) = prepared.unchanged_plan() {
            app.set_unchanged_plan(plan);
        }
    }
    if let LessonOption::Notes { notes, warnings } = option {
        app.show_own_notes(notes, warnings);
    }
    if let Some(at) = &at {
        app.go(at).map_err(|error| {
            screen.error(&format!("{}: {error}", CliMessage::Error.text(screen.lang)));
            CliExit::Usage
        })?;
    }
    if args.projector {
        app.set_projector(true);
    }
    Ok(app)
}

/// Returns the requested theme, or the one that a terminal with few colours can show.
fn choose_theme(args: &DashboardArgs, screen: &mut CliScreen) -> Result<&'static Theme, CliExit> {
    let theme = match args.theme.as_deref() {
        Some(name) => Theme::named(name).ok_or_else(|| {
            let names = THEMES.iter().map(|theme| theme.name.template(screen.lang));
            let names: Vec<String> = names.map(|name| name.replace(' ', "-")).collect();
            let args = [("name", name.to_owned()), ("names", names.join(", "))];
            let text = CliMessage::NoTheme.fill(screen.lang, &args);
            screen.error(&format!("{}: {text}", CliMessage::Error.text(screen.lang)));
            CliExit::Usage
        })?,
        None => &THEMES[0],
    };
    Ok(match colour_depth(screen) {
        ColourDepth::None => Theme::monochrome(),
        ColourDepth::Basic if theme.has_colours() => Theme::basic(),
        ColourDepth::Basic | ColourDepth::Palette | ColourDepth::TrueColour => theme,
    })
}

/// Moves a reopened session to where it was left. No key may cut that short, because a write before the user's
/// last step would leave that step behind.
fn return_to_saved_time(app: &mut App) {
    let Some(at) = app.live_session().and_then(|live| live.saved_clock()) else { return };
    app.seek(at, None);
    while app.is_chasing() {
        app.tick(Span::ZERO);
    }
}

/// Pairs the plan with the scenario text that sessions are saved into, which includes the command-line
/// overrides.
fn to_opened_scenario(prepared: &PreparedPlan, lesson: Option<String>) -> LoadedScenario {
    let names: Vec<&str> = prepared.names.iter().map(String::as_str).collect();
    let source = scenario_source(&names, &prepared.overrides, &prepared.plan, &prepared.sources);
    // The user's manifests may move or change before the session is opened again.
    let is_on_disk = names.iter().any(|name| std::path::Path::new(name).exists());
    let source = source.map(|source| {
        if is_on_disk { inline_scenario(source, &prepared.plan, &prepared.sources) } else { source }
    });
    let first = || prepared.names.first().cloned().unwrap_or_default();
    let (name, text) =
        source.map_or_else(|| (first(), None), |source| (source.name, Some(source.text)));
    LoadedScenario { name, text, plan: prepared.plan.clone(), lesson }
}

/// Runs the dashboard on a terminal until it quits.
///
/// Errors: terminal I/O failed.
fn run_event_loop(
    app: &mut App,
    host: &mut TerminalHost,
    signal: &ExitSignal,
    mouse: bool,
    true_colour: bool,
) -> std::io::Result<()> {
    // The theme already handles colors and `NO_COLOR`, so disable crossterm's detection.
    crossterm::style::force_color_output(true);
    let guard = TerminalGuard::acquire(mouse)?;
    // `guard` restores the cursor. Ratatui must not try to restore it, because it panics if the terminal has
    // been disconnected.
    let mut terminal = ManuallyDrop::new(Terminal::new(CrosstermBackend::new(stdout()))?);
    let mut state = EventLoopState {
        hits: Vec::new(),
        dirty: true,
        last_draw: None,
        last_tick: Instant::now(),
    };
    let (size, mut reader) = (terminal.size()?, EventReader::default());
    app.resize(size.width, size.height);
    while !signal.is_received() {
        if state.dirty && state.is_frame_due() {
            let screen = app.screen();
            let theme = app.look().theme;
            terminal.draw(|frame| {
                state.hits = draw(&screen, theme, frame.buffer_mut());
                if !true_colour && let Some(palette) = &theme.inks {
                    palette.lower(frame.buffer_mut());
                }
            })?;
            state.dirty = false;
            state.last_draw = Some(Instant::now());
        }
        let event = reader.next_event(state.poll_timeout(app, host))?;
        let has_event = event.is_some();
        if let Some(event) = event {
            if !app.is_busy() {
                // Do not catch up on idle time.
                state.last_tick = Instant::now();
            }
            if is_suspend_key(&event) {
                guard.suspend()?;
                terminal.clear()?;
                state.dirty = true;
                continue;
            }
            state.handle_event(app, event);
        }
        // Redraw after a key press before playback continues, unless a key is being held down and would
        // stall playback.
        if !has_event || state.last_tick.elapsed() >= MAX_TICK_DELAY {
            state.tick(app);
        }
        state.dirty |= host.server.poll(app) | host.watch.poll(app);
        host.autosave(app);
        // Redraw as soon as the effects are executed.
        state.dirty |= app.wants();
        match host.execute_effects(app) {
            HostAction::Continue => continue,
            HostAction::Quit => break,
            HostAction::Edit(file) => open_file_in_editor(app, &file, &guard)?,
            HostAction::EditFile { program, name, text } => {
                let lang = app.look().lang;
                let edit = || edit_file(&program, &name, &text, &mut host.unsaved, lang);
                app.provide(guard.with_released(edit)?);
            }
            HostAction::EditText(text) => {
                let lang = app.look().lang;
                app.provide(guard.with_released(|| edit_text(&text, lang))?);
            }
        }
        signal.clear_interrupt();
        terminal.clear()?;
        state.dirty = true;
    }
    drop(guard);
    Ok(())
}

struct EventLoopState {
    hits: Vec<ClickableRegion>,
    dirty: bool,
    last_draw: Option<Instant>,
    last_tick: Instant,
}

impl EventLoopState {
    fn is_frame_due(&self) -> bool {
        self.last_draw.is_none_or(|last_draw| last_draw.elapsed() >= FRAME_INTERVAL)
    }

    fn poll_timeout(&self, app: &App, host: &TerminalHost) -> Duration {
        if app.wants() || host.server.is_busy() {
            return Duration::ZERO;
        }
        let watch = &host.watch;
        if app.is_busy() {
            // The loop can sleep briefly if the simulation is keeping up with the playback speed.
            let is_catching_up = app.is_chasing() || app.is_behind();
            return if is_catching_up { Duration::ZERO } else { Duration::from_millis(5) };
        }
        let remaining = self
            .last_draw
            .map_or(Duration::ZERO, |last_draw| FRAME_INTERVAL.saturating_sub(last_draw.elapsed()));
        match (self.dirty, watch.is_busy()) {
            _ if app.is_served() => SERVER_POLL_INTERVAL,
            (true, _) => remaining,
            (false, true) => FRAME_INTERVAL,
            (false, false) if watch.is_watching() => FILE_POLL_INTERVAL,
            (false, false) => IDLE_TIMEOUT,
        }
    }

    fn tick(&mut self, app: &mut App) {
        let elapsed = self.last_tick.elapsed().min(Duration::from_millis(250));
        self.last_tick = Instant::now();
        if app.is_busy() {
            let nanos = u64::try_from(elapsed.as_nanos()).unwrap_or(0);
            self.dirty |= app.tick(Span::nanos(nanos));
        }
    }

    fn handle_event(&mut self, app: &mut App, event: Event) {
        match event {
            Event::Key(key) if key.kind != KeyEventKind::Release => {
                let convert = if app.is_at_prompt() { convert_prompt_key } else { convert_key };
                if let Some(press) = convert(key) {
                    app.press(press);
                    // Redraw immediately after a key press.
                    self.last_draw = None;
                }
            }
            Event::Resize(columns, rows) => {
                app.resize(columns, rows);
                self.last_draw = None;
            }
            Event::Paste(text) => app.paste(&text),
            Event::Mouse(mouse) => self.handle_mouse(app, mouse),
            Event::Key(_) | Event::FocusGained | Event::FocusLost => return,
        }
        self.dirty = true;
    }

    fn handle_mouse(&self, app: &mut App, mouse: MouseEvent) {
        let is_drag = mouse.kind == MouseEventKind::Drag(MouseButton::Left);
        if mouse.kind == MouseEventKind::ScrollDown {
            app.command(Command::Down);
        } else if mouse.kind == MouseEventKind::ScrollUp {
            app.command(Command::Up);
        } else if is_drag || mouse.kind == MouseEventKind::Down(MouseButton::Left) {
            handle_click(app, &self.hits, (mouse.column, mouse.row), is_drag);
        }
    }
}

fn is_suspend_key(event: &Event) -> bool {
    let Event::Key(key) = event else { return false };
    convert_key(*key) == Some(KeyPress { key: Key::Letter('z'), shift: false, ctrl: true })
}
