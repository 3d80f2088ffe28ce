//! Runs the pages' `kubectl` blocks and records their output.
//!
//! All blocks that use the same scenario share one simulation. Each block runs on a copy of that simulation,
//! taken at the time that the block specifies.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::dashboard::app::HostEffect;
use crate::dashboard::scene_frames::find_first_frame;
use crate::kernel::{SimTime, Span};
use crate::prompt_shell::{Output, Status, Workstation, screen_text};
use crate::runner::{KubectlProgress, KubectlSession, RunOptions, Timeline};
use crate::scenario::plan::Plan;
use crate::ui_texts::book_listings::ListingText;
use crate::ui_texts::{Key as _, Lang};

use super::scenario_measurements::{load_plan, to_sim_time};
use crate::BookError;
use crate::loading::listings::{
    BlockCommand, KubectlBlock, Listings, ManifestListing, PageProblem,
};
use crate::loading::source_loader::{BookSources, ProjectDirectory, page_name, scenario_file};

/// The timeout of one command, in simulated time.
const COMMAND_TIMEOUT: Span = Span::mins(15);
/// The simulated time between two polls of a waiting command.
const POLL_INTERVAL: Span = Span::millis(50);
/// The maximum number of polls. It prevents an endless loop if simulated time does not advance.
const MAX_POLLS: u32 = 100_000;
/// How far past the end of its scenario a block may run.
const OVERTIME: Span = Span::mins(24 * 60);

/// The recorded output of a `kubectl` block.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct KubectlTranscript {
    /// The line of the page on which the block begins.
    pub line: usize,
    /// Each command with its output.
    pub commands: Vec<(String, String)>,
}

/// Transcripts keyed by page name and block key.
pub type Transcripts = BTreeMap<(String, String), KubectlTranscript>;

/// A `kubectl` block to run, together with the page that contains it and the manifests on that page.
struct KubectlBlockJob<'s> {
    file: &'s str,
    key: &'s str,
    block: &'s KubectlBlock,
    manifests: &'s [ManifestListing<'s>],
}

impl BookSources {
    pub(super) fn record_transcripts(
        &self,
        pages: &[(&str, Listings<'_>)],
        errors: &mut Vec<BookError>,
    ) -> Transcripts {
        let mut by_scenario: BTreeMap<&str, Vec<KubectlBlockJob<'_>>> = BTreeMap::new();
        for (file, listings) in pages {
            for (key, block) in &listings.blocks {
                let job = KubectlBlockJob { file, key, block, manifests: &listings.manifests };
                by_scenario.entry(&block.scenario).or_default().push(job);
            }
        }
        let results =
            self.runs.parallel_map(by_scenario.into_iter().collect(), |(scenario, jobs)| {
                let mut shared =
                    load_plan(&scenario_file(scenario), (None, &[]), &ProjectDirectory(&self.root))
                        .and_then(|plan| Ok((plan.until, build_extended_timeline(plan, true)?)));
                let run_job = |job| {
                    let result = match &mut shared {
                        Ok((end, timeline)) => run_kubectl_block(&job, timeline, *end, self.lang),
                        Err(error) => {
                            (KubectlTranscript::default(), Some((job.block.line, error.clone())))
                        }
                    };
                    (job, result)
                };
                jobs.into_iter().map(run_job).collect::<Vec<_>>()
            });
        let mut transcripts = Transcripts::new();
        for (job, (transcript, problem)) in results.into_iter().flatten() {
            errors.extend(problem.map(|problem| BookError::in_file(job.file, problem)));
            transcripts.insert((page_name(job.file).to_owned(), job.key.to_owned()), transcript);
        }
        transcripts
    }
}

/// Creates a timeline that continues past the end of its plan.
pub(crate) fn build_extended_timeline(mut plan: Plan, observe: bool) -> Result<Timeline, String> {
    plan.until += OVERTIME;
    Timeline::new(Arc::new(plan), RunOptions { seed: None, observe })
        .map_err(|error| error.to_string())
}

/// Runs a block, stopping at the first error.
fn run_kubectl_block(
    job: &KubectlBlockJob<'_>,
    shared: &mut Timeline,
    end: SimTime,
    lang: Lang,
) -> (KubectlTranscript, Option<PageProblem>) {
    let KubectlBlock { scenario, at, commands, line, marks } = job.block;
    let mut transcript = KubectlTranscript { line: *line, commands: Vec::new() };
    let Some(time) = resolve_time(shared, at, end) else {
        let names =
            shared.run().plan().bookmarks.iter().map(|bookmark| bookmark.name.value.as_str());
        let names = names.collect::<Vec<_>>().join(", ");
        let args = [("scenario", scenario), ("at", at), ("all", &names)];
        return (transcript, Some((*line, ListingText::NoMoment.fill(lang, &args))));
    };
    match find_first_frame(shared, time, marks, lang) {
        Ok(time) => shared.seek(time),
        Err(message) => return (transcript, Some((*line, message))),
    }
    let mut fork = shared.clone();
    // Use English in both editions, because the real tools print English.
    let mut shell = Workstation::new(Lang::En, None, true);
    for manifest in job.manifests {
        shell.add_file(&manifest.name, &format!("{}\n", manifest.yaml));
    }
    for command in commands {
        let (exit, output) = run_command(&command.text, &mut shell, &mut fork);
        let problem = check_command_result(command, exit, &output, lang);
        transcript.commands.push((command.text.clone(), output));
        if let Some(message) = problem {
            return (transcript, Some((command.line, message)));
        }
    }
    (transcript, None)
}

/// Resolves a bookmark name or a time literal. Returns `None` if it is after `end`.
fn resolve_time(timeline: &mut Timeline, at: &str, end: SimTime) -> Option<SimTime> {
    let bookmarks = &timeline.run().plan().bookmarks;
    let Some(number) = bookmarks.iter().position(|bookmark| bookmark.name.value == at) else {
        return at.parse().ok().map(to_sim_time).filter(|time| *time <= end);
    };
    loop {
        let furthest = timeline.known();
        let (found, now) = (furthest.bookmarks().get(&number).copied(), furthest.now());
        if found.is_some() || now >= end {
            return found;
        }
        timeline.seek(end.min(now + Span::secs(1)));
    }
}

/// Runs a command in the same shell that lessons use. Returns the exit code (`None` if the command is still
/// running) and the output.
fn run_command(
    text: &str,
    shell: &mut Workstation,
    timeline: &mut Timeline,
) -> (Option<i32>, String) {
    let line = text.split("\\\n").map(str::trim).collect::<Vec<_>>().join(" ");
    let output = run_line(&line, shell, timeline);
    if shell.status() != Status::Ready {
        return (None, output);
    }
    // Print the exit code in a subshell that exits with the same code, so the next command sees the same
    // `$?`.
    let code = run_line("(code=$?; echo $code; exit $code)", shell, timeline);
    (code.lines().find_map(|line| line.parse().ok()), output)
}

fn run_line(line: &str, shell: &mut Workstation, timeline: &mut Timeline) -> String {
    shell.enter_line(line);
    let mut deadline = timeline.run().now() + COMMAND_TIMEOUT;
    for _ in 0..MAX_POLLS {
        match shell.poll(timeline) {
            Status::Busy => {}
            Status::Sleeping(until) if until < timeline.end() => {
                timeline.seek(until);
                deadline = until + COMMAND_TIMEOUT;
            }
            Status::Waiting(until) if until <= deadline => timeline.seek(until),
            Status::NeedsHost => {
                let answer = match shell.take_effect() {
                    Some(HostEffect::ListFolder(_)) => Ok(Vec::new()),
                    Some(HostEffect::ReadFile(name) | HostEffect::ReadManifests(name)) => {
                        Err(format!("the path {name:?} does not exist"))
                    }
                    Some(_) | None => Err("a page has no editor and no disk".to_owned()),
                };
                shell.provide(answer);
            }
            Status::Ready
            | Status::Reading
            | Status::Exited(_)
            | Status::Sleeping(_)
            | Status::Waiting(_) => break,
        }
    }
    let text = |output| match output {
        Output::Stdout(bytes) | Output::Stderr(bytes) => screen_text(&bytes),
        Output::Note(note) => note + "\n",
        Output::Clear | Output::Redraw => String::new(),
    };
    shell.take_output().into_iter().map(text).collect()
}

/// Runs kubectl without a shell. Returns its exit code (`None` if it is still waiting after
/// [`COMMAND_TIMEOUT`]) and its output.
pub(crate) fn run_kubectl(
    args: &[String],
    timeline: &mut Timeline,
    file: &dyn Fn(&str) -> Option<String>,
) -> (Option<i32>, String) {
    let mut session = match KubectlSession::new(args) {
        Ok(session) => session,
        Err(error) => return (Some(1), error),
    };
    let deadline = timeline.end().min(timeline.run().now() + COMMAND_TIMEOUT);
    let mut output = String::new();
    loop {
        let progress = session.poll(timeline);
        let (stdout, stderr) = session.take_output();
        output.extend([stderr, stdout]);
        let now = timeline.run().now();
        match progress {
            KubectlProgress::Exited(code) => return (Some(code), output),
            KubectlProgress::NeedsManifests(name) | KubectlProgress::NeedsFile(name) => {
                let found = file(&name).map(|text| vec![(name.clone(), (text + "\n").into())]);
                session.provide_files(
                    found.ok_or_else(|| format!("the path {name:?} does not exist")),
                );
            }
            KubectlProgress::NeedsEdit(_) => {
                session.provide_files(Err("a page has no editor; use kubectl patch".to_owned()));
            }
            KubectlProgress::Waiting if now >= deadline => return (None, output),
            KubectlProgress::Waiting => timeline.seek(deadline.min(now + POLL_INTERVAL)),
        }
    }
}

/// Returns an error message if the exit code or output is not as expected.
fn check_command_result(
    command: &BlockCommand,
    exit: Option<i32>,
    output: &str,
    lang: Lang,
) -> Option<String> {
    let missing = command.expected_output.iter().find(|text| !output.contains(text.as_str()));
    let unwanted = command.absent_output.iter().find(|text| output.contains(text.as_str()));
    let (output, limit) = (indent_output(output), COMMAND_TIMEOUT.to_string());
    let (text, extra) = match (exit.map(|code| code != 0), command.must_fail) {
        (None, _) => (ListingText::NeverEnds, Some(("limit", &limit))),
        (Some(true), false) => (ListingText::Failed, None),
        (Some(false), true) => (ListingText::DidNotFail, None),
        (Some(_), _) if missing.is_none() => (ListingText::Shown, Some(("text", unwanted?))),
        (Some(_), _) => (ListingText::NotShown, Some(("text", missing?))),
    };
    let args = [("command", &command.text), ("output", &output)].into_iter().chain(extra);
    Some(text.fill(lang, &args.collect::<Vec<_>>()))
}

/// Indents output for use in an error message.
pub(crate) fn indent_output(output: &str) -> String {
    output.lines().map(|line| format!("    {line}")).collect::<Vec<_>>().join("\n")
}
