//! `prova storm`: runs random plans until one violates a property, then shrinks it.

mod report;
mod workers;

use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};

use clap::ArgMatches;
use serde::{Deserialize, Serialize};

use crate::kernel::Span;
use crate::scenario::limits::SEEDS;
use crate::storm::{self, KINDS, Storm, StormSeedResult};
use crate::ui_texts::cli::{CliMessage, HelpText};
use crate::ui_texts::storm::StormText;
use crate::ui_texts::{Key as _, Lang};

use super::SubcommandSpec;
use crate::cli::clap_command_tree::{flag, number_option, option, positional_arg, subcommand};
use crate::cli::exit_codes::CliExit;
use crate::cli::output::console::CliScreen;
use crate::cli::output::{atomic_write, io_error_messages};
use crate::cli::shards::{self, ShardMode, ShardedJob};
use crate::cli::{number_format, shared_options};
use report::{ShrunkViolation, StormSummary};

use crate::cli::bug_option;
use crate::cli::windows_support::display_path;
pub(crate) use workers::reproduction_hint;

pub(super) const VERB: SubcommandSpec =
    SubcommandSpec { name: "storm", alias: "firtina", define, run };

const DEFAULT_RUNS: u64 = 100;
/// The maximum value of `--time`.
const MAX_TIME: Span = Span::mins(30);

/// The parameters that, together with the seeds, determine the randomized runs of `prova storm`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename = "Description")]
struct StormParameters {
    kind: String,
    time_ms: u64,
    bugs: Vec<String>,
}

fn kind_names() -> String {
    KINDS.iter().map(|kind| kind.name).collect::<Vec<_>>().join(", ")
}

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    let help = format!("{}: {}", StormText::KindHelp.text(lang), kind_names());
    let kind = positional_arg(lang, "kind", "AD", StormText::KindHelp).help(help);
    let bug = shared_options::override_args(lang).into_iter().filter(|arg| arg.get_id() == "bug");
    let job_args = [
        number_option(lang, ("runs", "kosu"), StormText::RunsHelp),
        number_option(lang, ("seed", "tohum"), StormText::SeedHelp),
        option(lang, ("time", "sure"), "60s", StormText::TimeHelp),
    ];
    subcommand(lang, names, StormText::About, "AD")
        .arg(kind)
        .args(job_args.into_iter().chain(bug))
        .arg(option(lang, ("out", "cikti"), "KLASÖR", StormText::OutHelp))
        .args(shards::shard_args(lang))
        .arg(number_option(lang, ("threads", "iplik"), HelpText::Threads))
        .arg(flag(lang, "json", None, HelpText::Json).conflicts_with("shard"))
}

fn run(matches: &ArgMatches, screen: &mut CliScreen) -> CliExit {
    run_and_report(matches, screen).unwrap_or_else(|exit| exit)
}

fn run_and_report(matches: &ArgMatches, screen: &mut CliScreen) -> Result<CliExit, CliExit> {
    let requested = parse_job(matches, screen.lang)
        .map_err(|text| report_error(&text, CliExit::Usage, screen))?;
    let threads = shared_options::integer_value(matches, "threads");
    let run_seeds =
        |job: &ShardedJob<StormParameters>, seeds: RangeInclusive<u64>, screen: &mut CliScreen| {
            let storm = job.description.to_storm(screen)?;
            let results = workers::run_seeds(&storm, &job.description, (seeds, threads), screen);
            results.map_err(|reason| {
                report_error(
                    &CliMessage::CannotBuild.fill(screen.lang, &[("reason", reason)]),
                    CliExit::Invalid,
                    screen,
                )
            })
        };
    let (job, results): (_, Vec<Option<StormSeedResult>>) =
        match (shards::parse_shard_mode(matches, screen)?, requested) {
            (ShardMode::Merge(folder), requested) => {
                shards::merge_shards(VERB.name, &folder, requested.as_ref(), screen)?
            }
            (ShardMode::Shard(shard, folder), Some(job)) => {
                let run_seeds = |seeds, screen: &mut CliScreen| run_seeds(&job, seeds, screen);
                return Ok(shards::run_shard(&job, (shard, &folder), screen, run_seeds));
            }
            (ShardMode::Unsharded, Some(job)) => {
                let results = run_seeds(&job, job.seeds.clone(), screen)?;
                (job, results)
            }
            // `parse_job` has already rejected a missing kind.
            (ShardMode::Shard(..) | ShardMode::Unsharded, None) => return Err(CliExit::Usage),
        };
    let storm = job.description.to_storm(screen)?;
    let summary = StormSummary::new(&job, &storm, results);
    let folder = shared_options::string_value(matches, "out").unwrap_or_default();
    let violation =
        summary.violating_seed.map(|seed| shrink_and_save(&storm, &job, (seed, &folder), screen));
    let violation = violation.transpose()?;
    if matches.get_flag("json") {
        screen.write_line(&summary.to_json(violation.as_ref(), screen.lang).to_string());
    } else {
        summary.print(violation.as_ref(), screen);
    }
    Ok(if violation.is_some() { CliExit::Failed } else { CliExit::Success })
}

/// Parses the job from the command line. Returns `None` for `--merge` alone.
fn parse_job(
    matches: &ArgMatches,
    lang: Lang,
) -> Result<Option<ShardedJob<StormParameters>>, String> {
    let Some(text) = shared_options::string_value(matches, "kind") else {
        let has_job_options =
            ["runs", "seed", "time", "bug"].iter().any(|id| matches.contains_id(id));
        let is_merge_alone = matches.contains_id("merge") && !has_job_options;
        let missing = || StormText::NoKind.fill(lang, &[("names", kind_names())]);
        return is_merge_alone.then_some(None).ok_or_else(missing);
    };
    let unknown = || StormText::BadKind.fill(lang, &[("word", &text), ("names", &kind_names())]);
    let kind = storm::find_kind(&text).ok_or_else(unknown)?;
    let first = shared_options::integer_value(matches, "seed").unwrap_or(1);
    let runs = shared_options::integer_value(matches, "runs").unwrap_or(DEFAULT_RUNS);
    let last =
        runs.checked_sub(1).filter(|_| runs <= SEEDS).and_then(|more| first.checked_add(more));
    let max = number_format::format_count(lang, SEEDS);
    let last = last.ok_or_else(|| StormText::BadRuns.fill(lang, &[("most", max)]))?;
    let time = shared_options::string_value(matches, "time").map_or(Ok(kind.time), |text| {
        let time = text.parse().ok().filter(|time| (Span::secs(1)..=MAX_TIME).contains(time));
        time.ok_or_else(|| {
            StormText::BadTime.fill(lang, &[("word", text), ("most", MAX_TIME.to_string())])
        })
    })?;
    let bugs = shared_options::string_values(matches, "bug");
    check_bugs(kind.name, &bugs, lang)?;
    let description =
        StormParameters { kind: kind.name.to_owned(), time_ms: time.as_millis(), bugs };
    let command = description.command_line(first, runs);
    Ok(Some(ShardedJob {
        verb: VERB.name,
        command,
        seeds: first..=last,
        description,
        is_private: false,
    }))
}

/// Rejects injected bugs that would have no effect, because a passing result would be misleading.
fn check_bugs(kind: &str, bugs: &[String], lang: Lang) -> Result<(), String> {
    let sets = |name: &str, prefix| {
        bug_option::setting_for_bug(name).is_some_and(|setting| setting.starts_with(prefix))
    };
    let mut etcd_bugs = bugs.iter().filter(|name| sets(name, "etcd.bug="));
    if let Some(first) = etcd_bugs.next()
        && let Some(second) = etcd_bugs.find(|name| *name != first)
    {
        return Err(StormText::TwoBugs.fill(lang, &[("first", first), ("second", second)]));
    }
    match bugs.iter().find(|name| kind == "etcd" && sets(name, "kube-")) {
        Some(name) => Err(StormText::BugOfKubernetes.fill(lang, &[("name", name)])),
        None => Ok(()),
    }
}

impl StormParameters {
    /// The command line that executes `runs` runs starting at `seed`.
    fn command_line(&self, seed: u64, runs: u64) -> String {
        let (kind, time) = (&self.kind, Span::millis(self.time_ms));
        let is_default = storm::find_kind(kind).is_some_and(|kind| kind.time == time);
        let time = if is_default { String::new() } else { format!(" --time {time}") };
        let bugs: String = self.bugs.iter().map(|name| format!(" --bug {name}")).collect();
        format!("prova storm {kind} --seed {seed} --runs {runs}{time}{bugs}")
    }

    /// Errors: the exit code, if the parameters from a shard directory are not recognized.
    fn to_storm(&self, screen: &mut CliScreen) -> Result<Storm, CliExit> {
        let bugs: Option<Vec<String>> =
            self.bugs.iter().map(|name| bug_option::setting_for_bug(name)).collect();
        let kind = storm::find_kind(&self.kind).filter(|_| self.time_ms <= MAX_TIME.as_millis());
        let (kind, bugs) = kind.zip(bugs).ok_or_else(|| {
            report_error(
                &StormText::Unknown.fill(screen.lang, &[("word", &self.kind)]),
                CliExit::Io,
                screen,
            )
        })?;
        Ok(Storm { kind, time: Span::millis(self.time_ms), bugs })
    }
}

/// Minimizes the failing plan for a seed and saves it as a scenario file in the given directory.
fn shrink_and_save(
    storm: &Storm,
    job: &ShardedJob<StormParameters>,
    (seed, folder): (u64, &str),
    screen: &mut CliScreen,
) -> Result<ShrunkViolation, CliExit> {
    let (lang, command) = (screen.lang, job.description.command_line(seed, 1));
    let Some(example) = workers::shrink_with_progress(storm, (seed, &command), screen) else {
        let text = StormText::NotRepeated.fill(lang, &[("seed", seed.to_string())]);
        return Err(report_error(&text, CliExit::Mismatch, screen));
    };
    let text = example.render_scenario(&command, lang);
    let path = unused_path(Path::new(folder), &format!("storm-{}-{seed}", storm.kind.name), &text);
    let file = display_path(&path);
    if let Err(error) = atomic_write::replace_file(&path, text.as_bytes()) {
        let args = [("file", file), ("reason", io_error_messages::describe_io_error(&error, lang))];
        let repeat = StormText::Repeat.fill(lang, &[("command", command)]);
        let text = format!("{}\n  {repeat}", StormText::CannotWrite.fill(lang, &args));
        return Err(report_error(&text, CliExit::Io, screen));
    }
    Ok(ShrunkViolation { seed, example, file })
}

/// Returns `stem.ron`, or `stem-2.ron` and so on if that file has different content, which the user may have
/// edited.
fn unused_path(folder: &Path, stem: &str, text: &str) -> PathBuf {
    let mut path = folder.join(format!("{stem}.ron"));
    for number in 2_u64.. {
        let is_same =
            path.is_file() && std::fs::read(&path).is_ok_and(|bytes| bytes == text.as_bytes());
        if is_same || !atomic_write::is_path_taken(&path) {
            break;
        }
        path = folder.join(format!("{stem}-{number}.ron"));
    }
    path
}

fn report_error(text: &str, exit: CliExit, screen: &mut CliScreen) -> CliExit {
    screen.error(&format!("{}: {text}", CliMessage::Error.text(screen.lang)));
    exit
}
