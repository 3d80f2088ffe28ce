//! The results of `prova sweep` as text.

use crate::kernel::SimTime;
use crate::runner::{DistributionSummary, SweepMeasure, summarize_distribution};
use crate::ui_texts::cli::CliMessage;
use crate::ui_texts::verdict::{SweepText, VerdictStatusText, VerdictText};
use crate::ui_texts::{Key as _, Lang};

use super::describe_measure;
use super::series::{SeedResult, SweepSeries};
use crate::cli::output::console::{CliScreen, CliTextStyle};
use crate::cli::prepared_run::PreparedPlan;
use crate::cli::reports::print_verdict;
use crate::cli::{expectations, number_format};

const MAX_LISTED_SEEDS: usize = 12;

/// Prints the title and the quantiles of each measure.
pub(super) fn print_distributions(
    series: &SweepSeries,
    measures: &[&SweepMeasure],
    screen: &mut CliScreen,
) {
    let lang = screen.lang;
    let setting =
        series.setting.as_ref().map(|setting| format!(" · {setting}")).unwrap_or_default();
    let title = format_title(series, lang) + &setting;
    screen.write_line(&screen.styled(&title, CliTextStyle::Bold));
    for (index, measure) in measures.iter().enumerate() {
        let values = series.measure_values(index);
        // Show seconds unless most values are below one second. `--json` and `--csv` keep the original unit.
        let short = values.iter().filter(|value| (1..1_000).contains(*value)).count();
        let in_seconds = measure.unit == "ms" && short * 2 <= values.len();
        let (unit, divisor) = if in_seconds { ("s", 1_000.0) } else { (measure.unit, 1.0) };
        let unit = if unit == "1" { String::new() } else { format!(" [{unit}]") };
        screen.write_line("");
        screen.write_line(&format!(
            "{}{unit}: {}",
            screen.styled(measure.name, CliTextStyle::Bold),
            describe_measure(measure, lang)
        ));
        match summarize_distribution(&values) {
            Some(stats) => print_quantiles(&stats, divisor, screen),
            None => screen.write_line(&format!("  {}", SweepText::NoValues.text(lang))),
        }
    }
    screen.write_line("");
}

/// Formats the scenario's title and the seed range.
pub(super) fn format_title(series: &SweepSeries, lang: Lang) -> String {
    let seed = |result: Option<&SeedResult>| {
        result.map(|result| result.seed.to_string()).unwrap_or_default()
    };
    let args = [
        ("count", series.seeds.len().to_string()),
        ("first", seed(series.seeds.first())),
        ("last", seed(series.seeds.last())),
    ];
    format!("{} · {}", series.prepared.plan.title, SweepText::Title.fill(lang, &args))
}

/// Prints the seeds that did not pass, with the reasons.
pub(super) fn print_verdicts(series: &SweepSeries, shrinks: bool, screen: &mut CliScreen) {
    let (lang, prepared) = (screen.lang, &series.prepared);
    let inconclusive = series.inconclusive_seeds();
    if !inconclusive.is_empty() {
        let args =
            [("count", inconclusive.len().to_string()), ("seeds", format_seeds(&inconclusive))];
        screen.write_wrapped(
            "? ",
            &VerdictStatusText::InconclusiveSeeds.fill(lang, &args),
            CliTextStyle::Plain,
            2,
        );
    }
    match series.rerun_inconclusive() {
        Some((run, report)) => print_verdict::print_report(prepared, (&run, &report), None, screen),
        None => print_failures(prepared, series, screen),
    }
    if let Some((sample, steps)) = series.shrunk_failure() {
        print_counterexample(prepared, sample, steps, screen);
    } else if shrinks {
        screen.write_wrapped("· ", CliMessage::NothingToShrink.text(lang), CliTextStyle::Plain, 2);
    }
}

/// Prints the distribution on two lines, with each value divided by `divisor`.
fn print_quantiles(stats: &DistributionSummary, divisor: f64, screen: &mut CliScreen) {
    let lang = screen.lang;
    let number = |value: f64| number_format::format_number(lang, value / divisor);
    let n = stats.n.to_string();
    let cells = [
        (SweepText::Count.text(lang), n),
        (SweepText::Smallest.text(lang), number(stats.min)),
        ("p10", number(stats.p10)),
        ("p25", number(stats.p25)),
        (SweepText::Median.text(lang), number(stats.median)),
        ("p75", number(stats.p75)),
        ("p90", number(stats.p90)),
        ("p99", number(stats.p99)),
        (SweepText::Greatest.text(lang), number(stats.max)),
        (SweepText::Mean.text(lang), number(stats.mean)),
    ];
    for half in cells.chunks(5) {
        let line: Vec<String> =
            half.iter().map(|(name, value)| format!("{name:>8} {value:<8}")).collect();
        screen.write_line(line.concat().trim_end());
    }
}

/// Prints each violated expectation with its seeds.
fn print_failures(prepared: &PreparedPlan, series: &SweepSeries, screen: &mut CliScreen) {
    let lang = screen.lang;
    for remark in series.remarks(lang) {
        screen.write_wrapped("· ", &remark, CliTextStyle::Warning, 2);
    }
    for assumption in series.assumptions(lang) {
        screen.write_wrapped("· ", &assumption, CliTextStyle::Dim, 2);
    }
    let failed: Vec<&SeedResult> = series.failed_seeds().collect();
    if failed.is_empty() {
        let sign = screen.status_mark(true);
        screen.write_line(&format!("{sign} {}", SweepText::AllHeld.text(lang)));
        return;
    }
    let text = SweepText::BrokenSeeds.fill(lang, &[("count", failed.len().to_string())]);
    let sign = screen.status_mark(false);
    screen.write_line(&format!("{sign} {}", screen.styled(&text, CliTextStyle::Bad)));
    for (number, expectation) in prepared.plan.expect.iter().enumerate() {
        let seeds: Vec<u64> = failed
            .iter()
            .filter(|sample| sample.failed.contains(&number))
            .map(|sample| sample.seed)
            .collect();
        if !seeds.is_empty() {
            let title = expectations::title(&expectation.value, lang);
            let args = [("count", seeds.len().to_string()), ("what", title)];
            screen.write_wrapped(
                "  ",
                &SweepText::BrokenOne.fill(lang, &args),
                CliTextStyle::Plain,
                4,
            );
            screen.write_wrapped(
                "    ",
                &SweepText::Seeds.fill(lang, &[("seeds", format_seeds(&seeds))]),
                CliTextStyle::Dim,
                6,
            );
        }
    }
    let down: Vec<u64> =
        failed.iter().filter(|result| result.down > 0).map(|result| result.seed).collect();
    if !down.is_empty() {
        let title = VerdictText::Up.text(lang).to_owned();
        let args = [("count", down.len().to_string()), ("what", title)];
        screen.write_wrapped("  ", &SweepText::BrokenOne.fill(lang, &args), CliTextStyle::Plain, 4);
    }
    let bugs: Vec<u64> =
        failed.iter().filter(|result| result.violations > 0).map(|result| result.seed).collect();
    if !bugs.is_empty() {
        let args = [("count", bugs.len().to_string()), ("seeds", format_seeds(&bugs))];
        screen.write_wrapped("  ", &SweepText::Violations.fill(lang, &args), CliTextStyle::Bad, 4);
    }
    let command = prepared.rerun_command(failed[0].seed);
    screen.write_wrapped(
        "  ",
        &SweepText::Look.fill(lang, &[("command", command)]),
        CliTextStyle::Plain,
        4,
    );
}

/// Prints the minimal failing steps in scenario syntax.
fn print_counterexample(
    prepared: &PreparedPlan,
    sample: &SeedResult,
    steps: &[usize],
    screen: &mut CliScreen,
) {
    let (lang, plan) = (screen.lang, &prepared.plan);
    let args = [
        ("seed", sample.seed.to_string()),
        ("count", steps.len().to_string()),
        ("all", plan.steps.len().to_string()),
    ];
    let head = if steps.is_empty() { SweepText::ShrunkToNothing } else { SweepText::Shrunk };
    screen.write_line("");
    screen.write_wrapped("", &head.fill(lang, &args), CliTextStyle::Bold, 2);
    for number in steps {
        screen.write_line(&format!("  {},", step_source(prepared, *number)));
    }
    if let Some(broken) = sample.failed.first().and_then(|number| plan.expect.get(*number)) {
        let params = [("what", expectations::title(&broken.value, lang))];
        screen.write_wrapped(
            "  ",
            &SweepText::StillBroken.fill(lang, &params),
            CliTextStyle::Plain,
            4,
        );
    }
}

/// The source text of a step. A multi-line step is abbreviated to its name.
pub(super) fn step_source(prepared: &PreparedPlan, number: usize) -> String {
    let step = &prepared.plan.steps[number];
    let (name, span) = (step.action.value.word(), step.action.span);
    let texts = prepared.sources.loaded_texts();
    let files = prepared.names.iter().filter_map(|name| texts.get(name));
    let mut snippets = files.filter_map(|text| text.get(span.start..span.end));
    let snippet = snippets.find(|source| source.starts_with(name) && !source.contains('\n'));
    let source = snippet.map_or_else(|| format!("{name}(…)"), str::to_owned);
    format!("(at: \"{}\", do: {source})", step.at.since(SimTime::ZERO))
}

fn format_seeds(seeds: &[u64]) -> String {
    let listed: Vec<String> = seeds.iter().take(MAX_LISTED_SEEDS).map(u64::to_string).collect();
    let more = if seeds.len() > MAX_LISTED_SEEDS { ", …" } else { "" };
    format!("{}{more}", listed.join(", "))
}
