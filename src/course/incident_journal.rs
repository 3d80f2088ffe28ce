//! Incidents: the journal of what a learner wrote to the cluster, and scripts of kubectl lines.
//!
//! Both have one format. Invariant: it can express only requests to the API and the passing of time.

use std::fmt::Write as _;

use serde::Deserialize;

use crate::kernel::{SimTime, Span};
use crate::lab::{Run, UserAction};
use crate::observe::What;
use crate::scenario::Loaded;
use crate::scenario::diagnostic::Diagnostic;
use crate::scenario::load::{action, action_with_objects};
use crate::scenario::plan::{Plan, PlannedStep};
use crate::scenario::scalar_types::Duration;
use crate::scenario::source::{self, Place, ReadError, Sources};
use crate::scenario::steps::Action;
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::diagnostics::contradictions::BAD_KUBECTL;
use crate::texts::{Key as _, Lang};
use crate::wire::Note;

use super::exercise_files;
use super::exercise_schema::Exercise;
use super::grading::{self, Work};
use super::grading_texts::Grading;
use super::ron_loader::Reading;

/// The journal, in the learner's folder of the incident.
pub const FILE: &str = "journal.txt";
/// The virtual time that one typed command takes.
pub const COMMAND_TAKES: Span = Span::secs(2);
/// The clock stops here, because every verdict replays all of it.
pub const LATEST: SimTime = SimTime::from_secs(4 * 3600);

/// The timing of an incident.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[non_exhaustive]
pub struct Incident {
    /// When the learner gets the cluster.
    pub opens: Duration,
    /// How long the cluster is left alone after the learner has finished. Default: a minute.
    #[serde(default = "minute")]
    pub settle: Duration,
    /// How long it is then observed. Default: a minute.
    #[serde(default = "minute")]
    pub watch: Duration,
}

fn minute() -> Duration {
    Duration(Span::mins(1))
}

impl Incident {
    /// The moment at which the learner gets the cluster.
    #[must_use]
    pub fn opening(&self) -> SimTime {
        SimTime::ZERO + self.opens.0
    }
}

/// The stage with the journal's steps. The plan ends at the journal's clock.
pub(super) fn load(exercise: &Exercise, disk: &dyn Sources) -> Loaded<Work> {
    let mut loaded = exercise_files::stage(exercise, disk);
    let (Some(Work::Scenario(both)), Some(incident)) = (&mut loaded.value, &exercise.incident)
    else {
        return loaded;
    };
    let mut reading = Reading::default();
    let Some(file) = reading.fetch(&exercise.desk_file(), disk) else { return reading.done(None) };
    let Some(source) = reading.files.get(file).cloned() else { return reading.done(None) };
    let mut script = Script { exercise, clock: incident.opening(), steps: Vec::new() };
    let mut lines = source.text.lines().enumerate();
    while let Some((number, line)) = lines.next() {
        if let Err(why) = script.line(line.trim(), &mut lines.by_ref().map(|(_, line)| line)) {
            let start = source.line_start(number + 1);
            let place = Place { file, span: source::Span::new(start, start + line.len()) };
            reading.found.push(Diagnostic::error(&BAD_KUBECTL, place).arg("why", why));
            return reading.done(None);
        }
    }
    both.0.steps.extend(script.steps);
    both.0.steps.sort_by_key(|step| step.at);
    both.0.until = script.clock;
    loaded
}

/// A journal that is being read.
struct Script<'e> {
    exercise: &'e Exercise,
    clock: SimTime,
    steps: Vec<PlannedStep>,
}

impl Script<'_> {
    fn line(&mut self, line: &str, rest: &mut dyn Iterator<Item = &str>) -> Result<(), String> {
        let lang = self.exercise.lang;
        let (word, argument) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
        let time = || seconds(argument).ok_or(Grading::NotATime.text(lang));
        match word {
            _ if line.is_empty() || line.starts_with('#') => Ok(()),
            "sleep" => self.advance(time()?),
            "at" => {
                let at = SimTime::ZERO + time()?;
                if at < self.clock {
                    return Err(Grading::TimeGoesBack.text(lang).to_owned());
                }
                self.advance(at.since(self.clock))
            }
            "kubectl" | "k" => self.kubectl(argument, rest),
            _ if line.starts_with("request(") => {
                let request @ Action::Request(_) = action(line, lang)? else {
                    return Err(Grading::NotALine.text(lang).to_owned());
                };
                self.push(request, Vec::new());
                Ok(())
            }
            _ => Err(Grading::NotALine.text(lang).to_owned()),
        }
    }

    fn kubectl(&mut self, words: &str, rest: &mut dyn Iterator<Item = &str>) -> Result<(), String> {
        let (exercise, lang) = (self.exercise, self.exercise.lang);
        let step = match heredoc(words) {
            Some((words, end)) => {
                let mut body = String::new();
                loop {
                    match rest.next() {
                        Some(line) if line.trim() == end => break,
                        Some(line) => body.extend([line, "\n"]),
                        None => return Err(Grading::OpenHeredoc.fill(lang, &[("end", end)])),
                    }
                }
                format!("kubectl({:?}, stdin: inline({body:?}))", words.trim())
            }
            None => format!("kubectl({words:?})"),
        };
        // `-f` finds what the learner was given, and nothing else of the course.
        let given = |name: &str| {
            let path = exercise.given.iter().find(|path| path.rsplit('/').next() == Some(name));
            path.and_then(|path| exercise.asset(path)).map(str::to_owned).ok_or(ReadError::NotFound)
        };
        let (action, objects) = action_with_objects(&step, FILE, &given, lang)?;
        if let Action::Kubectl(kubectl) = &action {
            kubectl
                .invocation()
                .map_err(|why| why.lines().next().unwrap_or_default().to_owned())?;
        }
        self.push(action, objects);
        self.advance(COMMAND_TAKES)
    }

    fn push(&mut self, action: Action, objects: Vec<crate::api::Object>) {
        // The state at the opening is what the learner's changes are compared with.
        let opening = self.exercise.incident.as_ref().map_or(SimTime::ZERO, Incident::opening);
        self.clock = self.clock.max(opening + Span::nanos(1));
        let (at, action) = (self.clock, Spanned::bare(action));
        self.steps.push(PlannedStep { at, action, objects, note: String::new() });
    }

    fn advance(&mut self, span: Span) -> Result<(), String> {
        if span > LATEST.since(self.clock.min(LATEST)) {
            return Err(too_late(self.exercise.lang));
        }
        self.clock += span;
        Ok(())
    }
}

/// A line that ends with `<<EOF`: what stands before, and the word that ends the here-document.
#[must_use]
pub fn heredoc(line: &str) -> Option<(&str, &str)> {
    let (command, end) = line.rsplit_once("<<")?;
    let end = end.trim().trim_matches(['\'', '"']);
    (!end.is_empty() && end.chars().all(char::is_alphanumeric)).then_some((command, end))
}

/// Says that the clock has reached [`LATEST`].
#[must_use]
pub fn too_late(lang: Lang) -> String {
    Grading::TooLate.fill(lang, &[("most", LATEST.since(SimTime::ZERO).to_string())])
}

/// The argument of `sleep`: seconds, or a duration with its unit.
#[must_use]
pub fn seconds(word: &str) -> Option<Span> {
    let word = word.trim();
    let span = word.parse::<Span>().or_else(|_| format!("{word}s").parse()).ok()?;
    // More is refused later; this only keeps sums from overflowing.
    Some(span.min(Span::hours(1_000)))
}

/// The plan in which a learner goes on working, until `until`. Nothing in it tells the cause.
#[must_use]
pub fn live_plan(plan: &Plan, until: SimTime) -> Plan {
    let mut plan = plan.clone().judged_by([]);
    (plan.until, plan.seed) = (until.min(LATEST), super::exercise_attempt::FIRST_SEED);
    plan.notes.clear();
    plan.bookmarks.clear();
    plan
}

/// A journal without its last line, if that only sets the clock.
#[must_use]
pub fn without_clock(journal: &str) -> &str {
    let text = journal.trim_end();
    let parts = text.rsplit_once('\n').filter(|(_, last)| last.starts_with("at "));
    parts.map_or(text, |(before, _)| before)
}

/// A journal whose clock was `clock`, with the API requests among `actions`, and its clock at `now`.
#[must_use]
pub fn extended<'a>(
    journal: &str,
    command: &str,
    actions: impl Iterator<Item = (SimTime, &'a UserAction)>,
    (mut clock, now): (SimTime, SimTime),
) -> String {
    let mut text = format!("{}\n", without_clock(journal));
    let mut at = |moment: SimTime| {
        clock = clock.max(moment).min(LATEST);
        let time = format!("{}.{:09}", clock.as_secs(), clock.as_nanos() % 1_000_000_000);
        format!("at {}s\n", time.trim_end_matches('0').trim_end_matches('.'))
    };
    let mut writes = actions.filter(|(_, it)| matches!(it.action, Action::Request(_))).peekable();
    if writes.peek().is_some() && !command.is_empty() {
        // Writing to a String cannot fail.
        let _ = writeln!(text, "\n# {}", command.replace(char::is_control, " "));
    }
    for (moment, write) in writes {
        let _ = writeln!(text, "{}{}", at(moment), write.words);
    }
    text + &at(now)
}

/// The commands of an author's script that fail, each as a sentence: such a script proves nothing.
pub(super) fn failed_commands(exercise: &Exercise, work: &Work, lang: Lang) -> Vec<String> {
    let (Work::Scenario(both), Some(incident)) = (work, &exercise.incident) else {
        return Vec::new();
    };
    let plan = live_plan(&both.0, both.0.until + COMMAND_TAKES);
    let Ok(mut run) = grading::begin(plan.into(), None) else { return Vec::new() };
    run.finish();
    let facts = Run::seen(&run).into_iter().flat_map(|seen| seen.facts.iter());
    let failed = facts.filter(|(_, fact)| fact.at > incident.opening()).filter_map(|(_, fact)| {
        let What::Noted(Note::Kubectl { command, outcome: Some(Err(why)) }) = &fact.what else {
            return None;
        };
        Some(
            Grading::CommandFails
                .fill(lang, &[("command", command.as_str()), ("why", why.as_str())]),
        )
    });
    failed.collect()
}
