//! The results of `prova sweep` as JSON and CSV.

use serde_json::{Value, json};

use crate::runner::{DistributionSummary, SweepMeasure, summarize_distribution};
use crate::ui_texts::verdict::VerdictText;
use crate::ui_texts::{Key as _, Lang};

use super::series::SweepSeries;
use super::text_report::step_source;
use crate::cli::expectations;
use crate::cli::output::console::CliScreen;
use crate::cli::reports::run_summary;

/// Returns one object per measure and series: a list, or the bare object if there is only one.
pub(super) fn to_json(all_series: &[SweepSeries], measures: &[&SweepMeasure], lang: Lang) -> Value {
    let mut objects: Vec<Value> =
        all_series.iter().flat_map(|series| series_json(series, measures, lang)).collect();
    if objects.len() == 1 { objects.remove(0) } else { Value::Array(objects) }
}

fn series_json(series: &SweepSeries, measures: &[&SweepMeasure], lang: Lang) -> Vec<Value> {
    let (prepared, rerun) = (&series.prepared, series.rerun_inconclusive());
    let shrunk = series.shrunk_failure().map(|(sample, indices)| {
        let steps = indices.iter().map(|number| step_source(prepared, *number));
        json!({"seed": sample.seed, "steps": steps.collect::<Vec<_>>()})
    });
    let failed: Vec<Value> = series
        .failed_seeds()
        .map(|sample| {
            let broken = sample.broken.iter().filter_map(|number| prepared.plan.expect.get(*number));
            let broken: Vec<String> = broken.map(|check| expectations::title(&check.value, lang)).collect();
            json!({"seed": sample.seed, "broken": broken, "down": sample.down, "violations": sample.violations})
        })
        .collect();
    let assumes = series.seeds.iter().any(|sample| sample.assumes_dns);
    let dns = assumes.then(|| VerdictText::DnsAssumed.text(lang).to_owned());
    let remarks: Vec<String> = dns.into_iter().chain(series.remarks(lang)).collect();
    let to_object = |(index, measure): (usize, &&SweepMeasure)| {
        let values = series.measure_values(index);
        let mut object = json!({
            "schema": "prova.sweep/1",
            "measure": measure.name, "unit": measure.unit, "n": values.len(),
            "quantiles": summarize_distribution(&values).map(|stats| distribution_json(&stats)),
            "samples": values,
            "seeds": series.seeds.len(),
            "status": series.status().word(),
            "failed": failed,
            "inconclusive": series.inconclusive_seeds(),
            "assumptions": series.assumptions(lang),
            "remarks": remarks,
        });
        if let Some((run, report)) = &rerun {
            object["objected"] = run_summary::to_json(prepared, run, report, lang);
        }
        if let Some(shrunk) = &shrunk {
            object["shrunk"] = shrunk.clone();
        }
        if let Some(setting) = &series.setting {
            object["setting"] = json!(setting);
        }
        object
    };
    measures.iter().enumerate().map(to_object).collect()
}

fn distribution_json(stats: &DistributionSummary) -> Value {
    json!({
        "min": stats.min, "p10": stats.p10, "p25": stats.p25, "median": stats.median,
        "p75": stats.p75, "p90": stats.p90, "p99": stats.p99, "max": stats.max, "mean": stats.mean,
    })
}

/// Prints the results as CSV, one line per value. With `--vary`, an extra column names the setting.
pub(super) fn print_csv(
    all_series: &[SweepSeries],
    measures: &[&SweepMeasure],
    screen: &mut CliScreen,
) {
    let last =
        if all_series.iter().any(|series| series.setting.is_some()) { ",setting" } else { "" };
    screen.write_line(&format!("seed,measure,unit,value,expectations_broken,digest{last}"));
    all_series.iter().for_each(|series| print_series_csv_rows(series, measures, screen));
    // The table has no column for remarks, so they go to standard error.
    let lang = screen.lang;
    all_series
        .iter()
        .flat_map(|series| series.remarks(lang))
        .for_each(|remark| screen.print_info(&remark));
}

fn print_series_csv_rows(series: &SweepSeries, measures: &[&SweepMeasure], screen: &mut CliScreen) {
    let quoted = |setting: &String| format!(",\"{}\"", setting.replace('"', "\"\""));
    let last = series.setting.as_ref().map(quoted).unwrap_or_default();
    for sample in &series.seeds {
        for (index, measure) in measures.iter().enumerate() {
            for value in sample.values.get(index).into_iter().flatten() {
                screen.write_line(&format!(
                    "{},{},{},{value},{},{}{last}",
                    sample.seed,
                    measure.name,
                    measure.unit,
                    sample.broken.len(),
                    sample.digest
                ));
            }
        }
    }
}
