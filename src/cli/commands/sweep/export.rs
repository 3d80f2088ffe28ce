//! The results of `prova sweep` as JSON and CSV.

use serde_json::{Value, json};

use crate::lab::{Distribution, Measure, quantiles};
use crate::texts::verdict::Verdict;
use crate::texts::{Key as _, Lang};

use super::series::Series;
use super::text_report::written;
use crate::cli::expectations;
use crate::cli::output::console::Screen;
use crate::cli::reports::run_summary;

/// One object for one measure of one series, else a list of them, series by series.
pub(super) fn to_json(all: &[Series], measures: &[&Measure], lang: Lang) -> Value {
    let mut all: Vec<Value> = all.iter().flat_map(|own| objects(own, measures, lang)).collect();
    if all.len() == 1 { all.remove(0) } else { Value::Array(all) }
}

fn objects(result: &Series, measures: &[&Measure], lang: Lang) -> Vec<Value> {
    let (staged, objected) = (&result.staged, result.objected());
    let shrunk = result.shrunk().map(|(sample, kept)| {
        let steps = kept.iter().map(|number| written(staged, *number));
        json!({"seed": sample.seed, "steps": steps.collect::<Vec<_>>()})
    });
    let failed: Vec<Value> = result
        .failed()
        .map(|sample| {
            let broken = sample.broken.iter().filter_map(|number| staged.plan.expect.get(*number));
            let broken: Vec<String> = broken.map(|one| expectations::title(&one.value, lang)).collect();
            json!({"seed": sample.seed, "broken": broken, "down": sample.down, "violations": sample.violations})
        })
        .collect();
    let assumes = result.seeds.iter().any(|sample| sample.assumes_dns);
    let assumed = assumes.then(|| Verdict::DnsAssumed.text(lang));
    let one = |(place, measure): (usize, &&Measure)| {
        let values = result.values(place);
        let mut one = json!({
            "schema": "prova.sweep/1",
            "measure": measure.name, "unit": measure.unit, "n": values.len(),
            "quantiles": quantiles(&values).map(|shape| shape_json(&shape)),
            "samples": values,
            "seeds": result.seeds.len(),
            "status": result.status().word(),
            "failed": failed,
            "inconclusive": result.inconclusive(),
            "assumptions": result.assumptions(lang),
            "remarks": assumed.as_slice(),
        });
        if let Some((run, end)) = &objected {
            one["objected"] = run_summary::to_json(staged, run, end, lang);
        }
        if let Some(shrunk) = &shrunk {
            one["shrunk"] = shrunk.clone();
        }
        if let Some(setting) = &result.setting {
            one["setting"] = json!(setting);
        }
        one
    };
    measures.iter().enumerate().map(one).collect()
}

fn shape_json(shape: &Distribution) -> Value {
    json!({
        "min": shape.min, "p10": shape.p10, "p25": shape.p25, "median": shape.median,
        "p75": shape.p75, "p90": shape.p90, "p99": shape.p99, "max": shape.max, "mean": shape.mean,
    })
}

/// One line per value. With `--vary`, a last column names the setting.
pub(super) fn to_csv(all: &[Series], measures: &[&Measure], screen: &mut Screen) {
    let last = if all.iter().any(|own| own.setting.is_some()) { ",setting" } else { "" };
    screen.line(&format!("seed,measure,unit,value,expectations_broken,digest{last}"));
    all.iter().for_each(|own| csv_lines(own, measures, screen));
}

fn csv_lines(result: &Series, measures: &[&Measure], screen: &mut Screen) {
    let quoted = |setting: &String| format!(",\"{}\"", setting.replace('"', "\"\""));
    let last = result.setting.as_ref().map(quoted).unwrap_or_default();
    for sample in &result.seeds {
        for (place, measure) in measures.iter().enumerate() {
            for value in sample.values.get(place).into_iter().flatten() {
                screen.line(&format!(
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
