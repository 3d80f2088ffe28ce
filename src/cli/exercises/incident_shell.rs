//! Runs kubectl commands or a server for an exercise, outside the dashboard.
//!
//! Each command replays the incident's journal and then appends to it, so no other state needs to be stored.

use std::io::ErrorKind;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use crate::course::embedded_assets::WorkspaceSources;
use crate::course::exercise_revision::workspace_path;
use crate::course::grading_texts::GradingMessage;
use crate::course::incident_journal::{
    self, COMMAND_DURATION, MAX_TIME, strip_trailing_clock_line,
};
use crate::course::{Exercise, Submission, load_submission, ron_loader};
use crate::kernel::{SimTime, Span};
use crate::lab::{KubectlSession, RunOptions, Timeline};
use crate::texts::Key as _;
use crate::texts::dashboard::kubectl::KubectlPromptText;
use crate::texts::incidents::IncidentText;

use crate::cli::exercises::learn_subcommands::report_invalid_exercise;
use crate::cli::exercises::learner_workspace;
use crate::cli::exit_codes::CliExit;
use crate::cli::input_sources::InputSources;
use crate::cli::output::atomic_write;
use crate::cli::output::console::CliScreen;
use crate::cli::output::file_error::write_error_mapper;
use crate::cli::output::io_error_messages::describe_io_error;
use crate::cli::read_text_file;
use crate::cli::serving::boot_served_cluster::report_failure;
use crate::cli::serving::real_time_pacing::{PacingClock, Speed, time_after};
use crate::cli::serving::{
    TimelineServer, kubeconfig_location, kubectl_driver, save_as_scenario, shutdown_signals,
};

/// The timeout of one command, in simulated time.
const COMMAND_TIMEOUT: Span = Span::mins(5);

/// An exercise's cluster, in the state in which the learner left it.
struct ExerciseCluster<'e> {
    exercise: &'e Exercise,
    timeline: Timeline,
    journal: String,
    /// The simulated time that is recorded in the journal.
    clock: SimTime,
    /// How many of the timeline's actions are in the journal.
    recorded: usize,
}

impl<'e> ExerciseCluster<'e> {
    fn open(
        exercise: &'e Exercise,
        screen: &mut CliScreen,
    ) -> Result<ExerciseCluster<'e>, CliExit> {
        learner_workspace::create_files(exercise).map_err(|error| error.report(screen))?;
        let (lang, disk) = (screen.lang, InputSources::new(screen.lang));
        // Read the journal first, so that `record` detects a change made before it is replayed.
        let journal = exercise.learner_text(&disk);
        let loaded =
            load_submission(exercise, &exercise.desk_file(), &WorkspaceSources { disk: &disk });
        let plan = match &loaded.value {
            Some(Submission::Scenario(scenario)) => &scenario.0,
            Some(Submission::Answers(_)) => {
                let text = IncidentText::NoCluster.fill(lang, &[("id", &exercise.id)]);
                return Err(report_failure(screen, &text, CliExit::Usage));
            }
            None => {
                screen.error(&ron_loader::render_load_errors(&loaded, lang));
                return Err(CliExit::Invalid);
            }
        };
        let (clock, live) =
            (plan.until, Arc::new(incident_journal::build_interactive_plan(plan, MAX_TIME)));
        let mut timeline = Timeline::new(live, RunOptions { seed: None, observe: false })
            .map_err(|error| report_invalid_exercise(&error.to_string(), screen))?;
        timeline.seek(clock);
        Ok(ExerciseCluster { exercise, timeline, journal, clock, recorded: 0 })
    }

    /// Records the new API requests and the current simulated time in the incident's journal file.
    ///
    /// If another process has changed the journal, it is left alone. The new requests are saved to a separate
    /// file, an error is printed, and `false` is returned.
    fn update_journal(&mut self, command: &str, screen: &mut CliScreen) -> Result<bool, CliExit> {
        if self.exercise.incident.is_none() {
            return Ok(true);
        }
        let (actions, now) = (self.timeline.actions(), self.timeline.run().now());
        let new = actions.iter().skip(self.recorded);
        let text =
            incident_journal::append_requests(&self.journal, command, new, (self.clock, now));
        (self.clock, self.recorded) = (self.clock.max(now), actions.len());
        let file = self.exercise.desk_file();
        let unsaved = save_journal(&file, &self.journal, &text);
        let Some(copy) =
            unsaved.map_err(|error| write_error_mapper(&file)(error).report(screen))?
        else {
            self.journal = text;
            return Ok(true);
        };
        let args = [("file", file), ("own", copy)];
        report_failure(screen, &IncidentText::OtherWindow.fill(screen.lang, &args), CliExit::Io);
        Ok(false)
    }
}

/// Replaces the journal `expected` with `text`. If the file has changed and `text` has new requests, saves
/// `text` under another name and returns that name.
fn save_journal(file: &str, expected: &str, text: &str) -> std::io::Result<Option<String>> {
    let _lock = atomic_write::acquire_state_dir_lock()?;
    let current = match read_text_file::read(file) {
        Err(error) if error.kind() == ErrorKind::NotFound => String::new(),
        result => result?,
    };
    // Ignore the recorded time when comparing journals. Read-only commands advance it too, so no work is
    // lost if it is overwritten.
    let is_unchanged = |text: &str| {
        strip_trailing_clock_line(text.trim_start_matches('\u{feff}'))
            == strip_trailing_clock_line(expected.trim_start_matches('\u{feff}'))
    };
    if is_unchanged(&current) {
        return learner_workspace::write_file(file, text).map(|()| None);
    }
    if is_unchanged(text) {
        return Ok(None);
    }
    let (mut name, mut number) = (format!("{file}.eski"), 1_u64);
    loop {
        match atomic_write::create_new_file(Path::new(&name), text.as_bytes()) {
            Err(error) if error.kind() == ErrorKind::AlreadyExists => number += 1,
            result => return result.map(|()| Some(name)),
        }
        name = format!("{file}.eski-{number}");
    }
}

/// Resolves a `-f` path against the current directory, then against the exercise's directory.
pub(crate) fn resolve_manifest_path(exercise: &Exercise, name: &str) -> String {
    let local = workspace_path(exercise, name);
    if !Path::new(name).exists() && Path::new(&local).exists() { local } else { name.to_owned() }
}

/// Runs one kubectl command or `sleep`. `-f -` reads `input`, or standard input if it is `None`.
///
/// Errors: the exit code, after reporting a failure to read or write the exercise's files.
pub(crate) fn run_command(
    exercise: &Exercise,
    args: &[String],
    input: Option<&str>,
    screen: &mut CliScreen,
) -> Result<CliExit, CliExit> {
    let (lang, mut cluster) = (screen.lang, ExerciseCluster::open(exercise, screen)?);
    let args = match args {
        [first, rest @ ..] if first == "kubectl" || first == "k" => rest,
        _ => args,
    };
    if cluster.clock >= MAX_TIME {
        return Ok(report_failure(
            screen,
            &incident_journal::time_limit_message(lang),
            CliExit::Failed,
        ));
    }
    let (exit, duration) = match args {
        [sleep, span @ ..] if sleep == "sleep" => {
            match incident_journal::parse_sleep_duration(&span.concat()) {
                Some(span) if span < MAX_TIME.since(cluster.clock) => (CliExit::Success, span),
                Some(_) => {
                    return Ok(report_failure(
                        screen,
                        &incident_journal::time_limit_message(lang),
                        CliExit::Usage,
                    ));
                }
                None => {
                    return Ok(report_failure(
                        screen,
                        GradingMessage::InvalidDuration.text(lang),
                        CliExit::Usage,
                    ));
                }
            }
        }
        _ => {
            let read = |name: &str| match input.filter(|_| name == "-") {
                Some(text) => Ok(vec![("STDIN".to_owned(), text.into())]),
                None => kubectl_driver::read_manifests(&resolve_manifest_path(exercise, name)),
            };
            let mut session = match KubectlSession::new(args) {
                Ok(session) => session,
                Err(error) => {
                    screen.error(&error);
                    return Ok(CliExit::Failed);
                }
            };
            let timeline = &mut cluster.timeline;
            (
                kubectl_driver::run_session(
                    &mut session,
                    timeline,
                    (COMMAND_TIMEOUT, &read),
                    screen,
                ),
                COMMAND_DURATION,
            )
        }
    };
    cluster.timeline.seek(time_after(&cluster.timeline, duration));
    let is_recorded = cluster.update_journal(&format!("kubectl {}", args.join(" ")), screen)?;
    Ok(if is_recorded { exit } else { CliExit::Io })
}

/// Runs an input line. A here-document consumes the following lines.
///
/// Errors: the same as for [`run_command`].
pub(crate) fn run_line(
    exercise: &Exercise,
    line: &str,
    following: impl Iterator<Item = String>,
    screen: &mut CliScreen,
) -> Result<CliExit, CliExit> {
    let (line, input) = match incident_journal::split_heredoc(line) {
        Some((line, end)) => {
            let body = following.take_while(|line| line.trim() != end);
            (line, body.map(|line| line + "\n").collect())
        }
        None => (line, String::new()),
    };
    match prova_kubectl::split_shell_words(line) {
        Ok(args) if args.is_empty() => Ok(CliExit::Success),
        Ok(args) => run_command(exercise, &args, Some(&input), screen),
        Err(error) => Ok(report_failure(screen, &error, CliExit::Usage)),
    }
}

/// Serves the incident's cluster in real time until the process is interrupted. Each write request is
/// recorded in the journal immediately.
///
/// Errors: the exit code, after reporting that the exercise is not an incident, a server or file error, or a
/// concurrent change to the journal.
pub(crate) fn serve_incident(exercise: &Exercise, screen: &mut CliScreen) -> Result<(), CliExit> {
    let lang = screen.lang;
    if exercise.incident.is_none() {
        let text = IncidentText::NoIncident.fill(lang, &[("id", &exercise.id)]);
        return Err(report_failure(screen, &text, CliExit::Usage));
    }
    let path = kubeconfig_location::resolve_destination(kubeconfig_location::DEFAULT_PATH, lang)
        .map_err(|error| report_failure(screen, &error, CliExit::Io))?;
    let mut cluster = ExerciseCluster::open(exercise, screen)?;
    let session =
        save_as_scenario::create_unsavable_session(&exercise.desk_file(), &cluster.timeline);
    let clock = PacingClock::new(Speed::Times(1), false);
    let (mut server, config) = TimelineServer::start(0, &cluster.timeline, clock, session)
        .map_err(|error| {
            report_failure(
                screen,
                &KubectlPromptText::CannotListen
                    .fill(lang, &[("reason", describe_io_error(&error, lang))]),
                CliExit::Io,
            )
        })?;
    server.is_incident = true;
    let shutdown = shutdown_signals::catch_signals();
    kubeconfig_location::write(&path, &config, lang)
        .map_err(|error| report_failure(screen, &error, CliExit::Io))?;
    kubeconfig_location::export_commands(&path).iter().for_each(|line| screen.write_line(line));
    screen.flush();
    screen.print_info(&IncidentText::Served.fill(lang, &[("file", exercise.desk_file())]));
    while !shutdown.load(Ordering::SeqCst) {
        server.wait();
        server.clock.tick(&mut cluster.timeline);
        server.poll(&mut cluster.timeline);
        // Rewinding the clock must not undo recorded actions.
        if cluster.timeline.run().now() < cluster.clock {
            cluster.timeline.seek(cluster.clock);
            server.on_rewind(&cluster.timeline);
        }
        if cluster.timeline.actions().len() > cluster.recorded
            && !cluster.update_journal("", screen)?
        {
            return Err(CliExit::Io);
        }
    }
    cluster.update_journal("", screen)?.then_some(()).ok_or(CliExit::Io)
}
