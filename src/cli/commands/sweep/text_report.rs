//! The results of `prova sweep` as text.

use crate::kernel::SimTime;
use crate::lab::{Distribution, Measure, quantiles};
use crate::texts::verdict::{Results, Sweeps, Verdict};
use crate::texts::{Key as _, Lang};

use super::about;
use super::series::{SeedResult, Series};
use crate::cli::output::console::{Paint, Screen};
use crate::cli::prepared_run::Prepared;
use crate::cli::reports::print_verdict;
use crate::cli::{expectations, number_format};

/// So many seeds are named in a line.
const SHOWN_MAX: usize = 12;

/// The title and the quantiles of each measure.
pub(super) fn distributions(result: &Series, measures: &[&Measure], screen: &mut Screen) {
    let lang = screen.lang;
    let setting = result.setting.as_ref().map(|own| format!(" · {own}")).unwrap_or_default();
    let title = title(result, lang) + &setting;
    screen.line(&screen.painted(&title, Paint::Bold));
    for (place, measure) in measures.iter().enumerate() {
        let values = result.values(place);
        // People read seconds, unless most values would round away; `--json` and `--csv` keep the unit.
        let short = values.iter().filter(|value| (1..1_000).contains(*value)).count();
        let in_seconds = measure.unit == "ms" && short * 2 <= values.len();
        let (unit, size) = if in_seconds { ("s", 1_000.0) } else { (measure.unit, 1.0) };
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
}

/// The scenario and the seeds.
pub(super) fn title(result: &Series, lang: Lang) -> String {
    let seed = |own: Option<&SeedResult>| own.map(|own| own.seed.to_string()).unwrap_or_default();
    let args = [
        ("count", result.seeds.len().to_string()),
        ("first", seed(result.seeds.first())),
        ("last", seed(result.seeds.last())),
    ];
    format!("{} · {}", result.staged.plan.title, Sweeps::Title.fill(lang, &args))
}

/// The seeds that did not pass, and why.
pub(super) fn verdict(result: &Series, screen: &mut Screen) {
    let (lang, staged) = (screen.lang, &result.staged);
    let open = result.inconclusive();
    if !open.is_empty() {
        let args = [("count", open.len().to_string()), ("seeds", list(&open))];
        screen.wrapped("? ", &Results::InconclusiveSeeds.fill(lang, &args), Paint::Plain, 2);
    }
    match result.objected() {
        Some((run, end)) => print_verdict::closing(staged, &run, &end, screen),
        None => failures(staged, result, screen),
    }
    if let Some((sample, kept)) = result.shrunk() {
        counterexample(staged, sample, kept, screen);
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
fn failures(staged: &Prepared, result: &Series, screen: &mut Screen) {
    let lang = screen.lang;
    for assumption in result.assumptions(lang) {
        screen.wrapped("· ", &assumption, Paint::Dim, 2);
    }
    let failed: Vec<&SeedResult> = result.failed().collect();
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
            .filter(|sample| sample.failed.contains(&number))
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
fn counterexample(staged: &Prepared, sample: &SeedResult, kept: &[usize], screen: &mut Screen) {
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
    if let Some(broken) = sample.failed.first().and_then(|number| plan.expect.get(*number)) {
        let what = [("what", expectations::title(&broken.value, lang))];
        screen.wrapped("  ", &Sweeps::StillBroken.fill(lang, &what), Paint::Plain, 4);
    }
}

/// A step as its author wrote it; of one that takes several lines only its word.
pub(super) fn written(staged: &Prepared, number: usize) -> String {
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
