//! `prova storm`: plays random plans until one violates a property, and shrinks that one.

mod report;
mod workers;

use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};

use clap::ArgMatches;
use serde::{Deserialize, Serialize};

use crate::kernel::Span;
use crate::scenario::limits::SEEDS;
use crate::storm::{self, KINDS, Played, Storm};
use crate::texts::cli::{Help, Talk};
use crate::texts::storm::Storms;
use crate::texts::{Key as _, Lang};

use super::Verb;
use crate::cli::clap_command_tree::{flag, number, option, positional, sub};
use crate::cli::exit_codes::Exit;
use crate::cli::output::console::Screen;
use crate::cli::output::{atomic_write, io_error_messages};
use crate::cli::shards::{self, Job, Mode};
use crate::cli::{number_format, shared_options};
use report::{Found, Summary};

use crate::cli::bug_option;
pub(in crate::cli) use workers::how_to_repeat;

pub(super) const VERB: Verb = Verb { name: "storm", alias: "firtina", define, run };

const RUNS: u64 = 100;
/// The longest `--time`.
const TIME_MAX: Span = Span::mins(30);

/// What decides the runs of a storm, besides their seeds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Description {
    kind: String,
    time_ms: u64,
    bugs: Vec<String>,
}

fn kind_names() -> String {
    KINDS.iter().map(|kind| kind.name).collect::<Vec<_>>().join(", ")
}

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    let help = format!("{}: {}", Storms::KindHelp.text(lang), kind_names());
    let kind = positional(lang, "kind", "AD", Storms::KindHelp).help(help);
    let bug = shared_options::override_args(lang).into_iter().filter(|arg| arg.get_id() == "bug");
    let of_job = [
        number(lang, ("runs", "kosu"), Storms::RunsHelp),
        number(lang, ("seed", "tohum"), Storms::SeedHelp),
        option(lang, ("time", "sure"), "60s", Storms::TimeHelp),
    ];
    sub(lang, names, Storms::About, "AD")
        .arg(kind)
        .args(of_job.into_iter().chain(bug))
        .arg(option(lang, ("out", "cikti"), "KLASÖR", Storms::OutHelp))
        .args(shards::args(lang))
        .arg(number(lang, ("threads", "iplik"), Help::Threads))
        .arg(flag(lang, "json", None, Help::Json).conflicts_with("shard"))
}

fn run(matches: &ArgMatches, screen: &mut Screen) -> Exit {
    play_and_report(matches, screen).unwrap_or_else(|exit| exit)
}

fn play_and_report(matches: &ArgMatches, screen: &mut Screen) -> Result<Exit, Exit> {
    let asked = job(matches, screen.lang).map_err(|text| refuse(&text, Exit::Usage, screen))?;
    let threads = shared_options::integer(matches, "threads");
    let play = |job: &Job<Description>, seeds: RangeInclusive<u64>, screen: &mut Screen| {
        let storm = job.description.storm(screen)?;
        let played = workers::play(&storm, &job.description, (seeds, threads), screen);
        played.map_err(|reason| {
            refuse(
                &Talk::CannotBuild.fill(screen.lang, &[("reason", reason)]),
                Exit::Invalid,
                screen,
            )
        })
    };
    let (job, results): (_, Vec<Option<Played>>) = match (shards::mode(matches, screen)?, asked) {
        (Mode::Merge(folder), asked) => shards::merge(VERB.name, &folder, asked.as_ref(), screen)?,
        (Mode::Shard(shard, folder), Some(job)) => {
            let play = |seeds, screen: &mut Screen| play(&job, seeds, screen);
            return Ok(shards::run(&job, (shard, &folder), screen, play));
        }
        (Mode::Whole, Some(job)) => {
            let results = play(&job, job.seeds.clone(), screen)?;
            (job, results)
        }
        // `job` asks for the kind.
        (Mode::Shard(..) | Mode::Whole, None) => return Err(Exit::Usage),
    };
    let storm = job.description.storm(screen)?;
    let summary = Summary::of(&job, &storm, results);
    let folder = shared_options::text(matches, "out").unwrap_or_default();
    let found = summary.violating_seed.map(|seed| shrink(&storm, &job, (seed, &folder), screen));
    let found = found.transpose()?;
    if matches.get_flag("json") {
        screen.line(&summary.to_json(found.as_ref(), screen.lang).to_string());
    } else {
        summary.print(found.as_ref(), screen);
    }
    Ok(if found.is_some() { Exit::Failed } else { Exit::Fine })
}

/// The job on the command line; none for `--merge` alone.
fn job(matches: &ArgMatches, lang: Lang) -> Result<Option<Job<Description>>, String> {
    let Some(word) = shared_options::text(matches, "kind") else {
        let describes = ["runs", "seed", "time", "bug"].iter().any(|id| matches.contains_id(id));
        let is_merge_alone = matches.contains_id("merge") && !describes;
        let missing = || Storms::NoKind.fill(lang, &[("names", kind_names())]);
        return is_merge_alone.then_some(None).ok_or_else(missing);
    };
    let unknown = || Storms::BadKind.fill(lang, &[("word", &word), ("names", &kind_names())]);
    let kind = storm::kind(&word).ok_or_else(unknown)?;
    let first = shared_options::integer(matches, "seed").unwrap_or(1);
    let runs = shared_options::integer(matches, "runs").unwrap_or(RUNS);
    let last =
        runs.checked_sub(1).filter(|_| runs <= SEEDS).and_then(|more| first.checked_add(more));
    let most = number_format::count(lang, SEEDS);
    let last = last.ok_or_else(|| Storms::BadRuns.fill(lang, &[("most", most)]))?;
    let time = shared_options::text(matches, "time").map_or(Ok(kind.time), |word| {
        let time = word.parse().ok().filter(|time| (Span::secs(1)..=TIME_MAX).contains(time));
        time.ok_or_else(|| {
            Storms::BadTime.fill(lang, &[("word", word), ("most", TIME_MAX.to_string())])
        })
    })?;
    let bugs = shared_options::texts(matches, "bug");
    check_bugs(kind.name, &bugs, lang)?;
    let description = Description { kind: kind.name.to_owned(), time_ms: time.as_millis(), bugs };
    let command = description.command(first, runs);
    Ok(Some(Job { verb: VERB.name, command, seeds: first..=last, description }))
}

/// A bug that is named but has no effect would make a clean storm a false pass.
fn check_bugs(kind: &str, bugs: &[String], lang: Lang) -> Result<(), String> {
    let sets =
        |name: &str, prefix| bug_option::setting(name).is_some_and(|it| it.starts_with(prefix));
    let mut of_etcd = bugs.iter().filter(|name| sets(name, "etcd.bug="));
    if let Some(first) = of_etcd.next()
        && let Some(second) = of_etcd.find(|name| *name != first)
    {
        return Err(Storms::TwoBugs.fill(lang, &[("first", first), ("second", second)]));
    }
    match bugs.iter().find(|name| kind == "etcd" && sets(name, "kube-")) {
        Some(name) => Err(Storms::BugOfKubernetes.fill(lang, &[("name", name)])),
        None => Ok(()),
    }
}

impl Description {
    /// The command that plays so many runs from a seed on.
    fn command(&self, seed: u64, runs: u64) -> String {
        let (kind, time) = (&self.kind, Span::millis(self.time_ms));
        let is_usual = storm::kind(kind).is_some_and(|own| own.time == time);
        let time = if is_usual { String::new() } else { format!(" --time {time}") };
        let bugs: String = self.bugs.iter().map(|name| format!(" --bug {name}")).collect();
        format!("prova storm {kind} --seed {seed} --runs {runs}{time}{bugs}")
    }

    /// Errors: the exit code, if a folder of shards describes something unknown.
    fn storm(&self, screen: &mut Screen) -> Result<Storm, Exit> {
        let bugs: Option<Vec<String>> =
            self.bugs.iter().map(|own| bug_option::setting(own)).collect();
        let kind = storm::kind(&self.kind).filter(|_| self.time_ms <= TIME_MAX.as_millis());
        let (kind, bugs) = kind.zip(bugs).ok_or_else(|| {
            refuse(&Storms::Unknown.fill(screen.lang, &[("word", &self.kind)]), Exit::Files, screen)
        })?;
        Ok(Storm { kind, time: Span::millis(self.time_ms), bugs })
    }
}

/// Shrinks the violation of a seed, and writes its scenario into a folder.
fn shrink(
    storm: &Storm,
    job: &Job<Description>,
    (seed, folder): (u64, &str),
    screen: &mut Screen,
) -> Result<Found, Exit> {
    let (lang, command) = (screen.lang, job.description.command(seed, 1));
    let Some(example) = workers::shrink(storm, (seed, &command), screen) else {
        let text = Storms::NotRepeated.fill(lang, &[("seed", seed.to_string())]);
        return Err(refuse(&text, Exit::Differs, screen));
    };
    let text = example.scenario(&command, lang);
    let path = free_name(Path::new(folder), &format!("storm-{}-{seed}", storm.kind.name), &text);
    let file = path.display().to_string();
    if let Err(why) = atomic_write::replace(&path, text.as_bytes()) {
        let args = [("file", file), ("reason", io_error_messages::reason(&why, lang))];
        let repeat = Storms::Repeat.fill(lang, &[("command", command)]);
        let text = format!("{}\n  {repeat}", Storms::CannotWrite.fill(lang, &args));
        return Err(refuse(&text, Exit::Files, screen));
    }
    Ok(Found { seed, example, file })
}

/// `stem.ron`, or `stem-2.ron` and so on where that holds another text: its owner may have edited it.
fn free_name(folder: &Path, stem: &str, text: &str) -> PathBuf {
    let mut path = folder.join(format!("{stem}.ron"));
    for number in 2_u64.. {
        let is_same =
            path.is_file() && std::fs::read(&path).is_ok_and(|own| own == text.as_bytes());
        if is_same || !atomic_write::is_taken(&path) {
            break;
        }
        path = folder.join(format!("{stem}-{number}.ron"));
    }
    path
}

fn refuse(text: &str, exit: Exit, screen: &mut Screen) -> Exit {
    screen.complain(&format!("{}: {text}", Talk::Error.text(screen.lang)));
    exit
}
