//! `prova sweep`: runs many seeds and reports the distribution of the results.

mod export;
mod input;
mod plot;
mod series;
mod text_report;

use std::io::IsTerminal as _;
use std::ops::RangeInclusive;
use std::sync::atomic::{AtomicU64, Ordering};

use clap::ArgMatches;
use clap::parser::ValueSource;
use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};

use crate::lab::{MEASURES, Measure, Sample, Sweep, measure, shrink};
use crate::scenario::Overrides;
use crate::scenario::did_you_mean::nearest;
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::cli::{Help, Talk};
use crate::texts::escaping::shell_word;
use crate::texts::shards::Shards;
use crate::texts::sweep_plots::Plots;
use crate::texts::verdict::Sweeps;

use super::Verb;
use crate::cli::clap_command_tree::{flag, many, number, option, place, positional, sub};
use crate::cli::exit_codes::Exit;
use crate::cli::output::console::Screen;
use crate::cli::run_setup::load_given;
use crate::cli::shards::{self, Job, Mode, Shard};
use crate::cli::{number_format, panic_hook, shared_options};
use input::Input;
use series::{SeedResult, Series};

use crate::cli::prepared_run::Prepared;
use crate::cli::reports::output_files;
use crate::cli::reports::output_files::Destination;

pub(super) const VERB: Verb = Verb { name: "sweep", alias: "tara", define, run };

/// The arguments of `sweep`.
struct SweepArgs {
    files: Vec<String>,
    overrides: Overrides,
    /// One setting per series.
    vary: Vec<String>,
    /// `1..1000`, as written.
    seeds: String,
    /// The names of the measures.
    measures: Vec<String>,
    /// None means all cores.
    threads: Option<usize>,
    /// Find the fewest steps of the first failure.
    shrink: bool,
    form: Form,
    /// `--plot` without a file.
    draws: bool,
    /// The file of `--plot`.
    svg: Option<String>,
}

/// The output format.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Form {
    Text,
    Json,
    Csv,
}

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    let measures: Vec<&str> = MEASURES.iter().map(|measure| measure.name).collect();
    sub(lang, names, Help::Sweep, "DOSYA")
        .after_help(Help::Measures.fill(lang, &[("names", measures.join(", "))]))
        .arg(
            positional(lang, "files", "DOSYA", Help::Files)
                .num_args(1..)
                .required_unless_present_any(["kustomize", "merge", "plot"]),
        )
        .arg(option(lang, ("seeds", "tohumlar"), "1..1000", Help::Seeds))
        .arg(many(lang, ("measure", "olcu"), "AD", Help::Measure))
        .arg(shared_options::kustomize_arg(lang))
        .args(shared_options::override_args(lang))
        .arg(
            many(lang, ("vary", "degistir"), "AD=DEĞER", Plots::VaryHelp).allow_hyphen_values(true),
        )
        .arg(option(lang, ("plot", "ciz"), "DOSYA.svg", Plots::PlotHelp).num_args(0..=1))
        .args(shards::args(lang))
        .arg(
            option(lang, ("out", "cikti"), "KLASÖR", Shards::OutHelp)
                .requires("shard")
                .conflicts_with("merge"),
        )
        .arg(number(lang, ("threads", "iplik"), Help::Threads))
        .arg(flag(lang, "json", None, Help::Json))
        .arg(flag(lang, "shrink", Some("kucult"), Help::Shrink).conflicts_with("csv"))
        .arg(flag(lang, "csv", None, Help::Csv).conflicts_with("json"))
}

fn run(matches: &ArgMatches, screen: &mut Screen) -> Exit {
    let form = if matches.get_flag("csv") {
        Form::Csv
    } else if matches.get_flag("json") {
        Form::Json
    } else {
        Form::Text
    };
    let svg = shared_options::text(matches, "plot");
    let args = SweepArgs {
        files: shared_options::files(matches),
        overrides: shared_options::overrides(matches),
        vary: shared_options::texts(matches, "vary"),
        seeds: shared_options::text(matches, "seeds").unwrap_or_else(|| "1..20".to_owned()),
        measures: shared_options::texts(matches, "measure"),
        threads: shared_options::integer(matches, "threads")
            .and_then(|count| usize::try_from(count).ok()),
        shrink: matches.get_flag("shrink"),
        form,
        draws: matches.contains_id("plot") && svg.is_none(),
        svg,
    };
    if let Some(text) = misuse(&args, matches, screen.lang) {
        return refuse(&text, Exit::Usage, screen);
    }
    screen.is_json = form != Form::Text;
    let done = shards::mode(matches, screen).and_then(|mode| match mode {
        Mode::Whole => whole(&args, screen),
        Mode::Shard(shard, folder) => one_shard(&args, (shard, &folder), screen),
        Mode::Merge(folder) => merged(&args, &folder, screen),
    });
    done.unwrap_or_else(|exit| exit)
}

/// What is wrong with the options, where clap cannot tell.
fn misuse(args: &SweepArgs, matches: &ArgMatches, lang: Lang) -> Option<String> {
    let is_svg = |name: &str| name == "-" || name.to_ascii_lowercase().ends_with(".svg");
    let is_given = |name: &&&str| matches.value_source(name) == Some(ValueSource::CommandLine);
    if let Some(name) = args.svg.as_deref().filter(|name| !is_svg(name)) {
        Some(Plots::NotSvg.fill(lang, &[("word", name)]))
    } else if args.draws && args.form != Form::Text {
        Some(Plots::NeedsFile.text(lang).to_owned())
    } else if !args.files.is_empty() {
        None
    } else if matches.contains_id("merge") {
        let name = JOB_OPTIONS.iter().find(is_given)?;
        Some(Plots::NeedsInput.fill(lang, &[("option", format!("--{name}"))]))
    } else {
        Some(Talk::Missing.fill(lang, &[("word", format!("<{}>...", place(lang, "DOSYA")))]))
    }
}

/// Most seeds of one sweep.
const SEEDS_MAX: u64 = crate::scenario::limits::SEEDS;
/// What is measured when nothing is asked for.
const USUAL: &[&str] = &["recovery-time", "requests-lost", "leaderless-time", "write-gap"];

/// The options that describe the job, and not how it is played or shown.
const JOB_OPTIONS: &[&str] =
    &["seeds", "measure", "vary", "seed", "nodes", "until", "set", "bug", "create-namespace"];

type Measures = Vec<&'static Measure>;

/// Plays every seed and shows the distributions.
fn whole(args: &SweepArgs, screen: &mut Screen) -> Result<Exit, Exit> {
    let (staged, seeds, measures) = load(args, screen)?;
    let mut all = if args.vary.is_empty() {
        vec![Series::new(None, staged)]
    } else {
        Input::of(staged, args, &measures, screen)?.load(screen)?
    };
    let file = plot_file(args, screen)?;
    for series in &mut all {
        series.seeds = results(&series.staged, seeds.clone(), &measures, args, screen)?;
    }
    report(all, &measures, args, file, screen)
}

/// Plays one shard. The result of a seed is a list with one entry per series.
fn one_shard(args: &SweepArgs, place: (Shard, &str), screen: &mut Screen) -> Result<Exit, Exit> {
    let (job, measures) = job(args, screen)?;
    let exit = shards::run(&job, place, screen, |seeds, screen| {
        let mut rows: Vec<Vec<SeedResult>> = seeds.clone().map(|_| Vec::new()).collect();
        for series in job.description.load(screen)? {
            let column = results(&series.staged, seeds.clone(), &measures, args, screen)?;
            rows.iter_mut().zip(column).for_each(|(row, result)| row.push(result));
        }
        Ok(rows)
    });
    let shown = [
        (args.form == Form::Json, " --json"),
        (args.form == Form::Csv, " --csv"),
        (args.shrink, " --shrink"),
        (args.draws, " --plot"),
    ];
    let mut options: String = shown.iter().filter(|own| own.0).map(|own| own.1).collect();
    options.extend(args.svg.iter().map(|name| format!(" --plot {}", shell_word(name))));
    if exit == Exit::Fine && !options.is_empty() {
        let args = [("verb", VERB.name), ("folder", place.1), ("options", &options)];
        screen.talk(&Shards::ShownByMerge.fill(screen.lang, &args));
    }
    Ok(exit)
}

/// Shows the results of all shards in a folder.
fn merged(args: &SweepArgs, folder: &str, screen: &mut Screen) -> Result<Exit, Exit> {
    let lang = screen.lang;
    let expected = if args.files.is_empty() { None } else { Some(job(args, screen)?.0) };
    let (job, rows): (Job<Input>, Vec<Vec<SeedResult>>) =
        shards::merge(VERB.name, folder, expected.as_ref(), screen)?;
    let measures = measures(&job.description.measures, lang);
    let measures = measures.map_err(|text| refuse(&text, Exit::Files, screen))?;
    let mut all = job.description.load(screen)?;
    for row in rows {
        all.iter_mut().zip(row).for_each(|(series, result)| series.seeds.push(result));
    }
    let file = plot_file(args, screen)?;
    report(all, &measures, args, file, screen)
}

fn load(
    args: &SweepArgs,
    screen: &mut Screen,
) -> Result<(Prepared, RangeInclusive<u64>, Measures), Exit> {
    let lang = screen.lang;
    let asked =
        seeds(&args.seeds, lang).and_then(|seeds| Ok((seeds, measures(&args.measures, lang)?)));
    let (seeds, measures) = asked.map_err(|text| refuse(&text, Exit::Usage, screen))?;
    Ok((load_given(&args.files, &args.overrides, screen.is_json, screen)?, seeds, measures))
}

fn job(args: &SweepArgs, screen: &mut Screen) -> Result<(Job<Input>, Measures), Exit> {
    let (staged, seeds, measures) = load(args, screen)?;
    Ok((Input::of(staged, args, &measures, screen)?.into_job(seeds), measures))
}

fn results(
    staged: &Prepared,
    seeds: RangeInclusive<u64>,
    measures: &[&'static Measure],
    args: &SweepArgs,
    screen: &mut Screen,
) -> Result<Vec<SeedResult>, Exit> {
    panic_hook::sweep_begins(&staged.names, &staged.overrides);
    let played = play(staged, seeds, measures, args.threads, screen);
    played.map(SeedResult::all).map_err(|reason| cannot_build(reason, screen))
}

/// The steps that the first failure needs. Its seed is played again, since a shard keeps no verdict.
fn fewest_steps(series: &Series) -> Result<Option<Vec<usize>>, String> {
    let (staged, Some(first)) = (&series.staged, series.failed().next()) else { return Ok(None) };
    panic_hook::sweep_begins(&staged.names, &staged.overrides);
    panic_hook::shrinking_begins();
    crate::lab::sweep(&staged.plan, first.seed..=first.seed, &[], &|_| {})
        .and_then(|again| again.samples.first().map(|own| shrink(&staged.plan, own)).transpose())
        .map_err(|why| why.to_string())
}

fn plot_file(args: &SweepArgs, screen: &mut Screen) -> Result<Option<Destination>, Exit> {
    args.svg.as_ref().map(|name| output_files::open_plot(name, screen)).transpose()
}

fn report(
    mut all: Vec<Series>,
    measures: &[&Measure],
    args: &SweepArgs,
    file: Option<Destination>,
    screen: &mut Screen,
) -> Result<Exit, Exit> {
    for series in all.iter_mut().filter(|_| args.shrink) {
        series.kept = fewest_steps(series).map_err(|reason| cannot_build(reason, screen))?;
    }
    match args.form {
        Form::Text => {
            for (place, series) in all.iter().enumerate() {
                if place > 0 {
                    screen.line("");
                }
                text_report::distributions(series, measures, screen);
                if args.draws && all.len() == 1 {
                    plot::to_terminal(&all, measures, screen);
                }
                text_report::verdict(series, screen);
            }
            if args.draws && all.len() > 1 {
                screen.line("");
                plot::to_terminal(&all, measures, screen);
            }
        }
        Form::Json => screen.line(&export::to_json(&all, measures, screen.lang).to_string()),
        Form::Csv => export::to_csv(&all, measures, screen),
    }
    if let Some(file) = args.svg.as_deref().zip(file) {
        output_files::write_plot(file, &plot::to_svg(&all, measures, screen.lang), screen)?;
    }
    Ok(series::exit_of(&all))
}

fn cannot_build(reason: String, screen: &mut Screen) -> Exit {
    refuse(&Talk::CannotBuild.fill(screen.lang, &[("reason", reason)]), Exit::Invalid, screen)
}

fn refuse(text: &str, exit: Exit, screen: &mut Screen) -> Exit {
    screen.complain(&format!("{}: {text}", Talk::Error.text(screen.lang)));
    exit
}

/// `1..1000`, `1..=1000`, or a single seed.
fn seeds(text: &str, lang: Lang) -> Result<RangeInclusive<u64>, String> {
    let bad = || Talk::BadSeeds.fill(lang, &[("word", text)]);
    let number = |text: &str| text.trim().parse::<u64>().map_err(|_| bad());
    let (first, last) = match text.split_once("..") {
        Some((first, last)) => (number(first)?, number(last.trim_start_matches('='))?),
        None => (number(text)?, number(text)?),
    };
    if first > last {
        return Err(bad());
    }
    if last - first >= SEEDS_MAX {
        return Err(
            Talk::TooManySeeds.fill(lang, &[("most", number_format::count(lang, SEEDS_MAX))])
        );
    }
    Ok(first..=last)
}

fn measures(names: &[String], lang: Lang) -> Result<Vec<&'static Measure>, String> {
    if names.is_empty() {
        return Ok(USUAL.iter().filter_map(|name| measure(name)).collect());
    }
    let find = |name: &String| {
        measure(name).ok_or_else(|| {
            let mut text = Talk::UnknownMeasure.fill(lang, &[("word", name)]);
            let mut near = nearest(name, MEASURES.iter().map(|one| one.name));
            if near.is_empty() {
                near = MEASURES.iter().map(|one| one.name.to_owned()).collect();
            }
            let hint = Talk::DidYouMean.fill(lang, &[("names", near.join(", "))]);
            text.push_str(&format!("\n  {hint}"));
            text
        })
    };
    names.iter().map(find).collect()
}

fn play(
    staged: &Prepared,
    seeds: RangeInclusive<u64>,
    measures: &[&'static Measure],
    threads: Option<usize>,
    screen: &Screen,
) -> Result<Sweep, String> {
    let count = seeds.end() - seeds.start() + 1;
    let shown = std::io::stderr().is_terminal() && !screen.look.quiet;
    let target = if shown { ProgressDrawTarget::stderr() } else { ProgressDrawTarget::hidden() };
    let bar = ProgressBar::with_draw_target(Some(count), target);
    if let Ok(style) = ProgressStyle::with_template(Talk::Progress.text(screen.lang)) {
        bar.set_style(style);
    }
    bar.set_message("0");
    let failed = AtomicU64::new(0);
    let progress = |sample: &Sample| {
        if sample.failed() {
            let now = failed.fetch_add(1, Ordering::Relaxed) + 1;
            bar.set_message(now.to_string());
        }
        bar.inc(1);
    };
    let pool = rayon::ThreadPoolBuilder::new().num_threads(pool_size(threads, count)).build();
    let pool = pool.map_err(|why| why.to_string())?;
    let plan = &staged.plan;
    let result = pool.install(|| crate::lab::sweep(plan, seeds, measures, &progress));
    bar.finish_and_clear();
    result.map_err(|why| why.to_string())
}

/// How many threads to start; 0 means one per core. More than there are seeds, or than a few per
/// core, would only cost memory: the result is the same.
fn pool_size(asked: Option<usize>, seeds: u64) -> usize {
    const PER_CORE_MAX: usize = 4;
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    let seeds = usize::try_from(seeds).unwrap_or(usize::MAX);
    asked.unwrap_or(0).min(seeds).min(cores * PER_CORE_MAX)
}

fn about(measure: &Measure, lang: Lang) -> String {
    let key = match measure.name {
        "leaderless-time" => Sweeps::MeasureLeaderless,
        "write-gap" => Sweeps::MeasureWriteGap,
        "recovery-time" => Sweeps::MeasureRecovery,
        "requests-lost" => Sweeps::MeasureLost,
        "requests-served" => Sweeps::MeasureServed,
        "downtime" => Sweeps::MeasureDowntime,
        "human-actions" => Sweeps::MeasureActions,
        "pods-pending" => Sweeps::MeasurePending,
        "pods-created" => Sweeps::MeasureCreated,
        "elections" => Sweeps::MeasureElections,
        "events-delivered" => Sweeps::MeasureEvents,
        _ => return measure.about.to_owned(),
    };
    key.text(lang).to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ranges_of_seeds_include_both_ends() {
        assert_eq!(seeds("1..20", Lang::Tr), Ok(1..=20));
        assert_eq!(seeds("3..=5", Lang::Tr), Ok(3..=5));
        assert_eq!(seeds("7", Lang::Tr), Ok(7..=7));
        for bad in ["", "5..1", "a..b", "1..", "-1..3", "1..99999999999"] {
            assert!(seeds(bad, Lang::Tr).is_err(), "{bad}");
        }
    }

    #[test]
    fn a_sweep_starts_no_more_threads_than_it_can_use() {
        let cores = std::thread::available_parallelism().map_or(1, usize::from);
        assert_eq!(pool_size(Some(1_000_000), SEEDS_MAX), cores * 4);
        assert_eq!(pool_size(Some(1_000_000), 3), 3);
        assert_eq!((pool_size(Some(2), 20), pool_size(None, 20)), (2, 0));
    }

    #[test]
    fn a_mistyped_quantity_finds_its_name() {
        let found = measures(&["recovery-tme".to_owned()], Lang::Tr).map(|_| ());
        assert!(found.is_err_and(|text| text.contains("recovery-time")));
        let usual = measures(&[], Lang::Tr).map(|list| list.len());
        assert_eq!(usual, Ok(USUAL.len()));
    }

    #[test]
    fn every_quantity_is_described_in_turkish() {
        for measure in MEASURES {
            assert_ne!(about(measure, Lang::Tr), measure.about, "{}", measure.name);
        }
    }
}
