//! `prova sweep`: runs many seeds and reports the distribution of the results.

mod json_and_csv;

use std::io::IsTerminal as _;
use std::mem::discriminant;
use std::ops::RangeInclusive;
use std::sync::atomic::{AtomicU64, Ordering};

use clap::ArgMatches;
use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};

use crate::kernel::SimTime;
use crate::lab::{
    Assumption, Distribution, MEASURES, Measure, Options, Report, Run, Sample, Status, Sweep,
    measure, quantiles, shrink,
};
use crate::scenario::Overrides;
use crate::scenario::did_you_mean::nearest;
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::cli_help_and_errors::{Help, Talk};
use crate::texts::verdict::{Results, Sweeps, Verdict};

use super::Verb;
use crate::cli::clap_command_tree::{flag, many, number, option, positional, sub};
use crate::cli::exit_codes::Exit;
use crate::cli::load_and_start_run::{Prepared, load_given};
use crate::cli::output::console::{Paint, Screen};
use crate::cli::shared_options;
use crate::cli::{
    expectations, number_format, output::print_verdict, output::run_summary, panic_hook,
};

pub(super) const VERB: Verb = Verb { name: "sweep", alias: "tara", define, run };

/// The arguments of `sweep`.
struct SweepArgs {
    files: Vec<String>,
    overrides: Overrides,
    /// `1..1000`, as written.
    seeds: String,
    /// The names of the measures.
    measures: Vec<String>,
    /// None means all cores.
    threads: Option<usize>,
    /// Find the fewest steps of the first failure.
    shrink: bool,
    form: Form,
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
                .required_unless_present("kustomize"),
        )
        .arg(option(lang, ("seeds", "tohumlar"), "1..1000", Help::Seeds))
        .arg(many(lang, ("measure", "olcu"), "AD", Help::Measure))
        .arg(shared_options::kustomize_arg(lang))
        .args(shared_options::override_args(lang))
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
    let args = SweepArgs {
        files: shared_options::files(matches),
        overrides: shared_options::overrides(matches),
        seeds: shared_options::text(matches, "seeds").unwrap_or_else(|| "1..20".to_owned()),
        measures: shared_options::texts(matches, "measure"),
        threads: shared_options::integer(matches, "threads")
            .and_then(|count| usize::try_from(count).ok()),
        shrink: matches.get_flag("shrink"),
        form,
    };
    sweep(&args, screen)
}

/// Most seeds of one sweep.
const SEEDS_MAX: u64 = crate::scenario::limits::SEEDS;
/// So many seeds are named in a line.
const SHOWN_MAX: usize = 12;
/// What is measured when nothing is asked for.
const USUAL: &[&str] = &["recovery-time", "requests-lost", "leaderless-time", "write-gap"];

/// Plays every seed and shows the distributions.
fn sweep(wishes: &SweepArgs, screen: &mut Screen) -> Exit {
    let lang = screen.lang;
    let asked =
        seeds(&wishes.seeds, lang).and_then(|seeds| Ok((seeds, measures(&wishes.measures, lang)?)));
    let (seeds, measures) = match asked {
        Ok(asked) => asked,
        Err(text) => {
            screen.complain(&format!("{}: {text}", Talk::Error.text(lang)));
            return Exit::Usage;
        }
    };
    let json = wishes.form != Form::Text;
    let staged = match load_given(&wishes.files, &wishes.overrides, json, screen) {
        Ok(staged) => staged,
        Err(exit) => return exit,
    };
    panic_hook::sweep_begins(&staged.names, &staged.overrides);
    let result = play(&staged, seeds, &measures, wishes.threads, screen);
    let result = result.and_then(|result| {
        let first = result.failed().next().filter(|_| wishes.shrink);
        panic_hook::shrinking_begins();
        let kept = first.map(|sample| shrink(&staged.plan, sample)).transpose();
        Ok((kept.map_err(|why| why.to_string())?, result))
    });
    let (kept, result) = match result {
        Ok(both) => both,
        Err(reason) => {
            let text = Talk::CannotBuild.fill(lang, &[("reason", reason)]);
            screen.complain(&format!("{}: {text}", Talk::Error.text(lang)));
            return Exit::Invalid;
        }
    };
    let shrunk = result.failed().next().zip(kept.as_deref());
    let objected = objected(&staged, &result);
    match wishes.form {
        Form::Text => {
            to_text(&staged, &result, &measures, screen);
            match &objected {
                Some((run, end)) => print_verdict::closing(&staged, run, end, screen),
                None => failures(&staged, &result, screen),
            }
            if let Some((sample, kept)) = shrunk {
                counterexample(&staged, sample, kept, screen);
            }
        }
        Form::Json => {
            let told = (&result, shrunk, objected.as_ref());
            screen.line(&json_and_csv::to_json(&staged, told, &measures, lang).to_string());
        }
        Form::Csv => json_and_csv::to_csv(&result, &measures, screen),
    }
    let verdicts = result.samples.iter().map(|sample| &sample.verdict);
    let worst = verdicts.max_by_key(|verdict| (verdict.found_a_bug(), verdict.status));
    worst.map_or(Exit::Fine, |verdict| run_summary::exit_of(verdict))
}

fn inconclusive(result: &Sweep) -> Vec<u64> {
    let all = result.samples.iter().filter(|sample| sample.verdict.status == Status::Inconclusive);
    all.map(|sample| sample.seed).collect()
}

/// The run of the first inconclusive seed where none failed, played again to show its reasons.
fn objected(staged: &Prepared, result: &Sweep) -> Option<(Run, Report)> {
    let seed = *inconclusive(result).first().filter(|_| result.status() == Status::Inconclusive)?;
    let options = Options { seed: Some(seed), observe: true };
    let mut run = Run::new(staged.plan.clone(), options).ok()?;
    let end = run.finish();
    Some((run, end))
}

/// What the verdict of any seed assumes; of each kind of assumption the first.
fn assumptions(result: &Sweep, lang: Lang) -> Vec<String> {
    let mut found: Vec<&Assumption> = Vec::new();
    for assumption in result.samples.iter().flat_map(|sample| &sample.verdict.assumptions) {
        if found.iter().all(|known| discriminant(*known) != discriminant(assumption)) {
            found.push(assumption);
        }
    }
    found.into_iter().map(|own| crate::tell::verdict::assumption(own, lang)).collect()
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

fn to_text(staged: &Prepared, result: &Sweep, measures: &[&Measure], screen: &mut Screen) {
    let lang = screen.lang;
    let seed =
        |sample: Option<&Sample>| sample.map(|sample| sample.seed.to_string()).unwrap_or_default();
    let args = [
        ("count", result.samples.len().to_string()),
        ("first", seed(result.samples.first())),
        ("last", seed(result.samples.last())),
    ];
    let title = format!("{} · {}", staged.plan.title, Sweeps::Title.fill(lang, &args));
    screen.line(&screen.painted(&title, Paint::Bold));
    for (place, measure) in measures.iter().enumerate() {
        let values = result.values(place);
        // People read seconds; `--json` and `--csv` keep the measure's own unit.
        let (unit, size) = if measure.unit == "ms" { ("s", 1_000.0) } else { (measure.unit, 1.0) };
        let unit = if unit == "1" { String::new() } else { format!(" [{unit}]") };
        screen.line("");
        screen.line(&format!(
            "{}{unit}: {}",
            screen.painted(measure.name, Paint::Bold),
            about(measure, lang)
        ));
        match quantiles(&values) {
            Some(shape) => shape_lines(&shape, size, screen),
            None => screen.line(&format!("  {}", Sweeps::NoValues.text(lang))),
        }
    }
    screen.line("");
    let open = inconclusive(result);
    if !open.is_empty() {
        let args = [("count", open.len().to_string()), ("seeds", list(&open))];
        screen.wrapped("? ", &Results::InconclusiveSeeds.fill(lang, &args), Paint::Plain, 2);
    }
}

/// The distribution in two lines, each value divided by `size`.
fn shape_lines(shape: &Distribution, size: f64, screen: &mut Screen) {
    let lang = screen.lang;
    let number = |value: f64| number_format::number(lang, value / size);
    let n = shape.n.to_string();
    let cells = [
        (Sweeps::Count.text(lang), n),
        (Sweeps::Smallest.text(lang), number(shape.min)),
        ("p10", number(shape.p10)),
        ("p25", number(shape.p25)),
        (Sweeps::Median.text(lang), number(shape.median)),
        ("p75", number(shape.p75)),
        ("p90", number(shape.p90)),
        ("p99", number(shape.p99)),
        (Sweeps::Greatest.text(lang), number(shape.max)),
        (Sweeps::Mean.text(lang), number(shape.mean)),
    ];
    for half in cells.chunks(5) {
        let line: Vec<String> =
            half.iter().map(|(name, value)| format!("{name:>8} {value:<8}")).collect();
        screen.line(line.concat().trim_end());
    }
}

/// The seeds that broke something, and what.
fn failures(staged: &Prepared, result: &Sweep, screen: &mut Screen) {
    let lang = screen.lang;
    for assumption in assumptions(result, lang) {
        screen.wrapped("· ", &assumption, Paint::Dim, 2);
    }
    let failed: Vec<&Sample> = result.failed().collect();
    if failed.is_empty() {
        let sign = screen.mark(true);
        screen.line(&format!("{sign} {}", Sweeps::AllHeld.text(lang)));
        return;
    }
    let text = Sweeps::BrokenSeeds.fill(lang, &[("count", failed.len().to_string())]);
    let sign = screen.mark(false);
    screen.line(&format!("{sign} {}", screen.painted(&text, Paint::Bad)));
    for (number, expectation) in staged.plan.expect.iter().enumerate() {
        let broke: Vec<u64> = failed
            .iter()
            .filter(|sample| sample.verdict.expectation(number) == Status::Failed)
            .map(|sample| sample.seed)
            .collect();
        if !broke.is_empty() {
            let what = expectations::title(&expectation.value, lang);
            let args = [("count", broke.len().to_string()), ("what", what)];
            screen.wrapped("  ", &Sweeps::BrokenOne.fill(lang, &args), Paint::Plain, 4);
            screen.wrapped(
                "    ",
                &Sweeps::Seeds.fill(lang, &[("seeds", list(&broke))]),
                Paint::Dim,
                6,
            );
        }
    }
    let down: Vec<u64> = failed.iter().filter(|one| one.down > 0).map(|one| one.seed).collect();
    if !down.is_empty() {
        let what = Verdict::Up.text(lang).to_owned();
        let args = [("count", down.len().to_string()), ("what", what)];
        screen.wrapped("  ", &Sweeps::BrokenOne.fill(lang, &args), Paint::Plain, 4);
    }
    let bugs: Vec<u64> =
        failed.iter().filter(|one| one.violations > 0).map(|one| one.seed).collect();
    if !bugs.is_empty() {
        let args = [("count", bugs.len().to_string()), ("seeds", list(&bugs))];
        screen.wrapped("  ", &Sweeps::Violations.fill(lang, &args), Paint::Bad, 4);
    }
    let command = staged.again(failed[0].seed);
    screen.wrapped("  ", &Sweeps::Look.fill(lang, &[("command", command)]), Paint::Plain, 4);
}

/// The steps that a failure needs, as they stand in a scenario.
fn counterexample(staged: &Prepared, sample: &Sample, kept: &[usize], screen: &mut Screen) {
    let (lang, plan) = (screen.lang, &staged.plan);
    let args = [
        ("seed", sample.seed.to_string()),
        ("count", kept.len().to_string()),
        ("all", plan.steps.len().to_string()),
    ];
    let head = if kept.is_empty() { Sweeps::ShrunkToNothing } else { Sweeps::Shrunk };
    screen.line("");
    screen.wrapped("", &head.fill(lang, &args), Paint::Bold, 2);
    for number in kept {
        screen.line(&format!("  {},", written(staged, *number)));
    }
    if let Some(broken) =
        sample.failed_expectations().next().and_then(|number| plan.expect.get(number))
    {
        let what = [("what", expectations::title(&broken.value, lang))];
        screen.wrapped("  ", &Sweeps::StillBroken.fill(lang, &what), Paint::Plain, 4);
    }
}

/// A step as its author wrote it; of one that takes several lines only its word.
fn written(staged: &Prepared, number: usize) -> String {
    let step = &staged.plan.steps[number];
    let (word, span) = (step.action.value.word(), step.action.span);
    let texts = staged.shelf.read_so_far();
    let own = staged.names.iter().filter_map(|name| texts.get(name));
    let mut own =
        own.filter_map(|text| text.trim_start_matches('\u{feff}').get(span.start..span.end));
    let own = own.find(|words| words.starts_with(word) && !words.contains('\n'));
    let words = own.map_or_else(|| format!("{word}(…)"), str::to_owned);
    format!("(at: \"{}\", do: {words})", step.at.since(SimTime::ZERO))
}

fn list(seeds: &[u64]) -> String {
    let shown: Vec<String> = seeds.iter().take(SHOWN_MAX).map(u64::to_string).collect();
    let more = if seeds.len() > SHOWN_MAX { ", …" } else { "" };
    format!("{}{more}", shown.join(", "))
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
