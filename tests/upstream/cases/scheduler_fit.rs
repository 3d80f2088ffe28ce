//! `k8s/scheduler_fit`: resource fit, error messages, the number of nodes to find, and queue backoff.

use prova_api::pod::PodSpec;
use prova_api::{Labels, RawFields, Str};
use prova_scheduler::fit_error::{FilterReason, FitError};
use prova_scheduler::framework::FilterPlugin;
use prova_scheduler::plugins::node_resources_fit::NodeResourcesFit;
use prova_scheduler::queue::backoff_duration;
use prova_scheduler::scheduling_cycle::target_feasible_node_count;
use serde_json::Value;

use super::case::{ConformanceCase, check_eq, text_or};
use super::fixtures;

pub(crate) fn run(case: &ConformanceCase) -> Result<(), String> {
    match case.kind() {
        "" | "filter" => check_fit(case),
        "fit_error_message" => check_fit_error(case),
        "nodes_to_find" => {
            let read = |field: &str| fixtures::parse_integer(&case.input()[field]);
            let percentage = u32::try_from(read("percentage")?).map_err(|e| e.to_string())?;
            let nodes = usize::try_from(read("num_nodes")?).map_err(|e| e.to_string())?;
            let want = fixtures::parse_integer(&case.expect()["nodes_to_find"])?;
            check_eq(
                "nodes to find",
                &i64::try_from(target_feasible_node_count(percentage, nodes)),
                &Ok(want),
            )
        }
        "queue_backoff" => check_backoff(case),
        _ => case.unknown_kind(),
    }
}

fn spec(pod: &Value) -> Result<PodSpec, String> {
    let mut rest = RawFields::default();
    // Pod-level resources.
    rest.set("resources", pod.get("resources").cloned());
    Ok(PodSpec {
        rest,
        containers: fixtures::containers(&pod["containers"])?,
        init_containers: fixtures::containers(&pod["init_containers"])?,
        overhead: fixtures::resources(&pod["overhead"])?,
        ..PodSpec::default()
    })
}

fn check_fit(case: &ConformanceCase) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    let mut node = fixtures::node("node", Labels::default());
    node.status.allocatable = fixtures::resources(&input["node"]["allocatable"])?;
    let mut existing = Vec::new();
    for (number, pod) in (0..).zip(fixtures::array_elements(&input["existing"])) {
        let spec = PodSpec { node_name: "node".into(), ..spec(pod)? };
        existing.push(fixtures::pod(number, Labels::default(), spec));
    }
    let mut snapshot = fixtures::snapshot(vec![node], existing);
    let names = |field: &str| {
        fixtures::array_elements(&input["ignored"][field]).map(fixtures::string_or_empty).collect()
    };
    let plugin = NodeResourcesFit {
        ignored_resources: names("resources"),
        ignored_resource_groups: names("groups"),
        ..NodeResourcesFit::default()
    };
    let pod = fixtures::pod_info(fixtures::pod(1000, Labels::default(), spec(&input["pod"])?));
    let id = snapshot.order()[0];
    let verdict = plugin.filter(&Vec::new(), &pod, snapshot.node(id));
    check_eq("fits", &Some(verdict.is_ok()), &expect["fits"].as_bool())?;
    let reasons = verdict.err().map(|rejection| rejection.reason.texts()).unwrap_or_default();
    let expected: Vec<String> = fixtures::array_elements(&expect["reasons"])
        .map(|text| fixtures::string_or_empty(text).to_string())
        .collect();
    check_eq("reasons", &reasons, &expected)?;
    let Some(insufficient) = expect.get("insufficient") else { return Ok(()) };
    let mut expected: Vec<(Str, Vec<i64>)> = Vec::new();
    for item in fixtures::array_elements(insufficient) {
        let amounts: Result<_, _> =
            fixtures::array_elements(item).skip(1).map(fixtures::parse_integer).collect();
        expected.push((fixtures::string_or_empty(&item[0]), amounts?));
    }
    let found = plugin.insufficient(&pod, snapshot.node(id)).into_iter();
    let found: Vec<(Str, Vec<i64>)> = found
        .map(|short| (short.name, vec![short.requested, short.used, short.capacity]))
        .collect();
    check_eq("insufficient", &found, &expected)
}

fn check_fit_error(case: &ConformanceCase) -> Result<(), String> {
    let input = case.input();
    let nodes = usize::try_from(fixtures::parse_integer(&input["num_nodes"])?)
        .map_err(|e| e.to_string())?;
    let mut error = FitError {
        nodes,
        pre_filter: text_or(input, "prefilter_message", "").to_owned(),
        post_filter: text_or(input, "postfilter_message", "").to_owned(),
        ..FitError::default()
    };
    for reason in fixtures::array_elements(&input["node_reasons"]) {
        error.count(&FilterReason::Text(fixtures::string_or_empty(reason)), 1);
    }
    check_eq("message", &error.to_string().as_str(), &text_or(case.expect(), "message", ""))
}

/// Returns the value of the first field whose name starts with one of `words`. A value with a time unit is
/// converted to nanoseconds.
fn parse_amount_by_prefix(value: &Value, words: &[&str]) -> Result<u64, String> {
    let named = |name: &str| words.iter().any(|word| name.starts_with(word));
    let (name, value) = fixtures::object_entries(value)
        .find(|(name, _)| named(name))
        .ok_or_else(|| format!("no field of {words:?}"))?;
    if let Some(text) = value.as_str() {
        let span: prova_kernel::Span = text.parse().map_err(|e| format!("{text}: {e:?}"))?;
        return Ok(span.as_nanos());
    }
    let number = value.as_f64().ok_or_else(|| format!("{name} is no number"))?;
    let unit = match name.rsplit('_').next() {
        Some("ns" | "attempts" | "count") => 1.0,
        Some("ms") => 1e6,
        _ => 1e9,
    };
    format!("{:.0}", number * unit).parse().map_err(|e| format!("{name}: {e}"))
}

fn check_backoff(case: &ConformanceCase) -> Result<(), String> {
    let input = case.input();
    let initial = parse_amount_by_prefix(input, &["initial"])?;
    let max = parse_amount_by_prefix(input, &["max", "greatest"])?;
    let attempts = fixtures::object_entries(input).find(|(name, _)| name.contains("attempt"));
    let attempts = fixtures::parse_integer(attempts.ok_or("no attempts")?.1)?;
    let attempts = u32::try_from(attempts).map_err(|e| e.to_string())?;
    let span = prova_kernel::Span::nanos;
    let got = backoff_duration(span(initial), span(max), attempts).as_nanos();
    check_eq("back-off", &got, &parse_amount_by_prefix(case.expect(), &[""])?)
}
