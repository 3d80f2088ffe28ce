//! kubectl in an exercise, outside the dashboard: one command at a time, or a server.
//!
//! Each command of an incident replays the journal and extends it, so no other state is kept.

use std::io::ErrorKind;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use crate::course::embedded_assets::Desk;
use crate::course::exercise_revision::beside;
use crate::course::grading_texts::Grading;
use crate::course::incident_journal::{self, COMMAND_TAKES, LATEST, without_clock};
use crate::course::{Exercise, Work, ron_loader, work};
use crate::kernel::{SimTime, Span};
use crate::lab::{KubectlSession, Options, Timeline};
use crate::texts::Key as _;
use crate::texts::dashboard::kubectl::Kubectl;
use crate::texts::incidents::Incidents;

use crate::cli::exercises::learn_subcommands::broken;
use crate::cli::exercises::learner_workspace;
use crate::cli::exit_codes::Exit;
use crate::cli::input_sources::Shelf;
use crate::cli::output::atomic_write;
use crate::cli::output::console::Screen;
use crate::cli::output::file_error::trouble;
use crate::cli::output::io_error_messages::reason;
use crate::cli::read_text_file;
use crate::cli::serving::boot_served_cluster::fail;
use crate::cli::serving::real_time_pacing::{Clock, Speed, later};
use crate::cli::serving::{
    Serving, kubeconfig_location, kubectl_driver, save_as_scenario, shutdown_signals,
};

/// How much virtual time a command may wait.
const WAIT_MAX: Span = Span::mins(5);

/// The cluster of an exercise, where the learner has left it.
struct Cluster<'e> {
    exercise: &'e Exercise,
    timeline: Timeline,
    journal: String,
    /// The journal's clock.
    clock: SimTime,
    /// How many of the timeline's actions are in the journal.
    recorded: usize,
}

impl<'e> Cluster<'e> {
    fn open(exercise: &'e Exercise, screen: &mut Screen) -> Result<Cluster<'e>, Exit> {
        learner_workspace::lay_out(exercise).map_err(|it| it.told(screen))?;
        let (lang, disk) = (screen.lang, Shelf::new(screen.lang));
        // Read first: if it changes before it is played, `record` sees a conflict.
        let journal = exercise.learner_text(&disk);
        let loaded = work(exercise, &exercise.desk_file(), &Desk { disk: &disk });
        let plan = match &loaded.value {
            Some(Work::Scenario(both)) => &both.0,
            Some(Work::Answers(_)) => {
                let text = Incidents::NoCluster.fill(lang, &[("id", &exercise.id)]);
                return Err(fail(screen, &text, Exit::Usage));
            }
            None => {
                screen.complain(&ron_loader::errors(&loaded, lang));
                return Err(Exit::Invalid);
            }
        };
        let (clock, live) = (plan.until, Arc::new(incident_journal::live_plan(plan, LATEST)));
        let mut timeline = Timeline::new(live, Options { seed: None, observe: false })
            .map_err(|why| broken(&why.to_string(), screen))?;
        timeline.seek(clock);
        Ok(Cluster { exercise, timeline, journal, clock, recorded: 0 })
    }

    /// Writes the new requests and the clock into the journal of an incident.
    ///
    /// A journal that another window has changed meanwhile stays. New requests then go into a file
    /// beside it, and the result is false, after the complaint.
    fn record(&mut self, command: &str, screen: &mut Screen) -> Result<bool, Exit> {
        if self.exercise.incident.is_none() {
            return Ok(true);
        }
        let (actions, now) = (self.timeline.actions(), self.timeline.run().now());
        let new = actions.iter().skip(self.recorded);
        let text = incident_journal::extended(&self.journal, command, new, (self.clock, now));
        (self.clock, self.recorded) = (self.clock.max(now), actions.len());
        let file = self.exercise.desk_file();
        let unsaved = save(&file, &self.journal, &text);
        let Some(own) = unsaved.map_err(|why| trouble(&file)(why).told(screen))? else {
            self.journal = text;
            return Ok(true);
        };
        let args = [("file", file), ("own", own)];
        fail(screen, &Incidents::OtherWindow.fill(screen.lang, &args), Exit::Files);
        Ok(false)
    }
}

/// Replaces the journal `known` with `text`. If the file holds another one and `text` has new
/// requests, gives the name under which `text` was kept instead.
fn save(file: &str, known: &str, text: &str) -> std::io::Result<Option<String>> {
    let _lock = atomic_write::lock()?;
    let found = match read_text_file::read(file) {
        Err(why) if why.kind() == ErrorKind::NotFound => String::new(),
        read => read?,
    };
    // A window that only reads moves the clock, and no work is lost with that.
    let is_known = |it: &str| {
        without_clock(it.trim_start_matches('\u{feff}'))
            == without_clock(known.trim_start_matches('\u{feff}'))
    };
    if is_known(&found) {
        return learner_workspace::put(file, text).map(|()| None);
    }
    if is_known(text) {
        return Ok(None);
    }
    let (mut name, mut number) = (format!("{file}.eski"), 1_u64);
    loop {
        match atomic_write::create(Path::new(&name), text.as_bytes()) {
            Err(why) if why.kind() == ErrorKind::AlreadyExists => number += 1,
            done => return done.map(|()| Some(name)),
        }
        name = format!("{file}.eski-{number}");
    }
}

/// The name of a file for `-f`: as it is, or else in the exercise's folder.
pub(in crate::cli) fn located(exercise: &Exercise, name: &str) -> String {
    let own = beside(exercise, name);
    if !Path::new(name).exists() && Path::new(&own).exists() { own } else { name.to_owned() }
}

/// Runs one kubectl command, or `sleep`. `input` is what `-f -` reads; none is the standard input.
///
/// Errors: the exercise's files cannot be read or written, after the complaint.
pub(in crate::cli) fn command(
    exercise: &Exercise,
    words: &[String],
    input: Option<&str>,
    screen: &mut Screen,
) -> Result<Exit, Exit> {
    let (lang, mut cluster) = (screen.lang, Cluster::open(exercise, screen)?);
    let words = match words {
        [first, rest @ ..] if first == "kubectl" || first == "k" => rest,
        _ => words,
    };
    if cluster.clock >= LATEST {
        return Ok(fail(screen, &incident_journal::too_late(lang), Exit::Failed));
    }
    let (exit, takes) = match words {
        [sleep, span @ ..] if sleep == "sleep" => match incident_journal::seconds(&span.concat()) {
            Some(span) if span < LATEST.since(cluster.clock) => (Exit::Fine, span),
            Some(_) => return Ok(fail(screen, &incident_journal::too_late(lang), Exit::Usage)),
            None => return Ok(fail(screen, Grading::NotATime.text(lang), Exit::Usage)),
        },
        _ => {
            let read = |name: &str| match input.filter(|_| name == "-") {
                Some(text) => Ok(vec![("STDIN".to_owned(), text.into())]),
                None => kubectl_driver::manifests(&located(exercise, name)),
            };
            let mut session = match KubectlSession::new(words) {
                Ok(session) => session,
                Err(why) => {
                    screen.complain(&why);
                    return Ok(Exit::Failed);
                }
            };
            let timeline = &mut cluster.timeline;
            (
                kubectl_driver::drive(&mut session, timeline, (WAIT_MAX, &read), screen),
                COMMAND_TAKES,
            )
        }
    };
    cluster.timeline.seek(later(&cluster.timeline, takes));
    let is_recorded = cluster.record(&format!("kubectl {}", words.join(" ")), screen)?;
    Ok(if is_recorded { exit } else { Exit::Files })
}

/// Runs a typed line. A here-document takes the following lines.
///
/// Errors: as [`command`].
pub(in crate::cli) fn line(
    exercise: &Exercise,
    line: &str,
    following: impl Iterator<Item = String>,
    screen: &mut Screen,
) -> Result<Exit, Exit> {
    let (line, input) = match incident_journal::heredoc(line) {
        Some((line, end)) => {
            let body = following.take_while(|line| line.trim() != end);
            (line, body.map(|line| line + "\n").collect())
        }
        None => (line, String::new()),
    };
    match prova_kubectl::split(line) {
        Ok(words) if words.is_empty() => Ok(Exit::Fine),
        Ok(words) => command(exercise, &words, Some(&input), screen),
        Err(why) => Ok(fail(screen, &why, Exit::Usage)),
    }
}

/// Serves an incident in real time until it is interrupted, and journals each write at once.
///
/// Errors: it is no incident, the server or a file fails, or another window has changed the
/// journal; after the complaint.
pub(in crate::cli) fn serve(exercise: &Exercise, screen: &mut Screen) -> Result<(), Exit> {
    let lang = screen.lang;
    if exercise.incident.is_none() {
        let text = Incidents::NoIncident.fill(lang, &[("id", &exercise.id)]);
        return Err(fail(screen, &text, Exit::Usage));
    }
    let path = kubeconfig_location::destination(kubeconfig_location::DEFAULT, lang)
        .map_err(|why| fail(screen, &why, Exit::Files))?;
    let mut cluster = Cluster::open(exercise, screen)?;
    let session = save_as_scenario::session(&exercise.desk_file(), &cluster.timeline);
    let clock = Clock::new(Speed::Times(1), false);
    let (mut serving, config) =
        Serving::start(0, &cluster.timeline, clock, session).map_err(|why| {
            fail(
                screen,
                &Kubectl::CannotListen.fill(lang, &[("reason", reason(&why, lang))]),
                Exit::Files,
            )
        })?;
    let is_asked_to_end = shutdown_signals::catch_signals();
    kubeconfig_location::write(&path, &config, lang)
        .map_err(|why| fail(screen, &why, Exit::Files))?;
    kubeconfig_location::lines_to_paste(&path).iter().for_each(|line| screen.line(line));
    screen.flush();
    screen.talk(&Incidents::Served.fill(lang, &[("file", exercise.desk_file())]));
    while !is_asked_to_end.load(Ordering::SeqCst) {
        serving.wait();
        serving.clock.play(&mut cluster.timeline);
        serving.pump(&mut cluster.timeline);
        // What has been recorded cannot be undone by turning the clock back.
        if cluster.timeline.run().now() < cluster.clock {
            cluster.timeline.seek(cluster.clock);
            serving.rewound(&cluster.timeline);
        }
        if cluster.timeline.actions().len() > cluster.recorded && !cluster.record("", screen)? {
            return Err(Exit::Files);
        }
    }
    cluster.record("", screen)?.then_some(()).ok_or(Exit::Files)
}
