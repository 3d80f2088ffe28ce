//! The results of `prova sweep` as JSON and CSV.

use serde_json::{Value, json};

use crate::lab::{Distribution, Measure, Report, Run, Sample, Sweep, quantiles};
use crate::texts::verdict::Verdict;
use crate::texts::{Key as _, Lang};

use super::{assumptions, inconclusive, written};
use crate::cli::expectations;
use crate::cli::load_and_start_run::Prepared;
use crate::cli::output::console::Screen;
use crate::cli::output::run_summary;

/// All seeds, the steps that the first failure needs, and the run that was objected to.
type Found<'a> = (&'a Sweep, Option<(&'a Sample, &'a [usize])>, Option<&'a (Run, Report)>);

/// One object for one measure, a list of them for several.
pub(super) fn to_json(
    staged: &Prepared,
    (result, shrunk, objected): Found<'_>,
    measures: &[&Measure],
    lang: Lang,
) -> Value {
    let shrunk = shrunk.map(|(sample, kept)| {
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
    let assumes = result.samples.iter().any(|sample| sample.assumes_dns);
    let assumed = assumes.then(|| Verdict::DnsAssumed.text(lang));
    let one = |(place, measure): (usize, &&Measure)| {
        let values = result.values(place);
        let mut one = json!({
            "schema": "prova.sweep/1",
            "measure": measure.name, "unit": measure.unit, "n": values.len(),
            "quantiles": quantiles(&values).map(|shape| shape_json(&shape)),
            "samples": values,
            "seeds": result.samples.len(),
            "status": result.status().word(),
            "failed": failed,
            "inconclusive": inconclusive(result),
            "assumptions": assumptions(result, lang),
            "remarks": assumed.as_slice(),
        });
        if let Some((run, end)) = objected {
            one["objected"] = run_summary::to_json(staged, run, end, lang);
        }
        if let Some(shrunk) = &shrunk {
            one["shrunk"] = shrunk.clone();
        }
        one
    };
    let mut all: Vec<Value> = measures.iter().enumerate().map(one).collect();
    if all.len() == 1 { all.remove(0) } else { Value::Array(all) }
}

fn shape_json(shape: &Distribution) -> Value {
    json!({
        "min": shape.min, "p10": shape.p10, "p25": shape.p25, "median": shape.median,
        "p75": shape.p75, "p90": shape.p90, "p99": shape.p99, "max": shape.max, "mean": shape.mean,
    })
}

/// One line per value, and one for a seed without values.
pub(super) fn to_csv(result: &Sweep, measures: &[&Measure], screen: &mut Screen) {
    screen.line("seed,measure,unit,value,expectations_broken,digest");
    for sample in &result.samples {
        for (place, measure) in measures.iter().enumerate() {
            for value in sample.values.get(place).into_iter().flatten() {
                screen.line(&format!(
                    "{},{},{},{value},{},{}",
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
