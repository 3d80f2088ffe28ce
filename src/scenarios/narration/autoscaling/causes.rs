//! The causes of a rescale: the autoscaler's decision, its metric and the load.

use crate::api::{HorizontalPodAutoscaler, Kind, Resource as _};
use crate::client_names::client_name;
use crate::kernel::{SimTime, Span};
use crate::observe::{Fact, FactId, FactKind};
use crate::runner::Run;
use crate::simulation_texts::autoscaling::ScalingCauseText;
use crate::simulation_texts::{Key as _, Lang};
use crate::{fact_sentence, number_format};

use super::decision::{ScalingDecision, decision_history, replica_change};
use super::formula::ValueUnit;
use super::load::ClientLoad;
use super::{describe_other_workloads, scale_target};

/// An upper bound of the time from a measurement to its arrival at the metrics server.
const SCRAPE_DURATION: Span = Span::millis(100);

/// Finds the scaling decision for a fact, which is either an autoscaler's status update or the rescale of its
/// workload.
pub fn decision_behind(
    run: &Run,
    id: FactId,
) -> Option<(&HorizontalPodAutoscaler, ScalingDecision)> {
    let observation = run.seen()?;
    let fact = observation.facts.get(id)?;
    let mut scalers = observation.model.of::<HorizontalPodAutoscaler>();
    if let FactKind::Changed(change) = &fact.what
        && change.kind == Kind::HorizontalPodAutoscaler
    {
        let scaler = scalers.find(|scaler| scaler.key() == change.key)?;
        let decision =
            decision_history(run, scaler).into_iter().find(|decision| decision.fact == id)?;
        return Some((scaler, decision));
    }
    let change = replica_change(&fact.what)?;
    scalers.filter(|scaler| is_about_scale_target(scaler, fact)).find_map(|scaler| {
        let next =
            decision_history(run, scaler).into_iter().find(|decision| decision.fact >= id)?;
        (next.rescaled && (next.current, next.desired) == change)
            .then_some((scaler, ScalingDecision { at: fact.at, ..next }))
    })
}

fn is_about_scale_target(scaler: &HorizontalPodAutoscaler, fact: &Fact) -> bool {
    let (kind, key) = scale_target(scaler);
    fact.is_about(kind, &key)
}

/// The period that the CPU samples of a decision at `at` cover: that between the last two scrapes before it.
///
/// Simplified: scrapes are not recorded, so their times are counted back from the latest one.
fn sample_window(run: &Run, at: SimTime) -> (SimTime, SimTime) {
    let world = run.sim().world();
    let Some(server) = world.metrics_server() else { return (at, at) };
    let latest = world.node_names().find_map(|node| server.scraped_at(node, run.now()));
    let Some(latest) = latest else { return (at, at) };
    let period = server.resolution();
    let later_scrapes = latest.since(at.min(latest)).as_nanos().div_ceil(period.as_nanos().max(1));
    let end = latest.saturating_sub(period.saturating_mul(later_scrapes) + SCRAPE_DURATION);
    (end.saturating_sub(period), end)
}

/// Returns one sentence each for the decision, the metric and the load, plus the step that changed the load.
pub fn describe_decision(
    run: &Run,
    scaler: &HorizontalPodAutoscaler,
    decision: &ScalingDecision,
    lang: Lang,
) -> (Vec<String>, Option<FactId>) {
    let name = fact_sentence::object_name(Kind::HorizontalPodAutoscaler, &scaler.key());
    let mut lines = vec![format!("{name}: {}", decision.build_formula(lang).to_sentence())];
    let Some(reading) = decision.deciding_metric() else { return (lines, None) };
    let is_above = reading.value > Some(reading.target);
    let args = [
        ("metric", reading.label(lang)),
        ("value", reading.unit.format_value(lang, reading.value.unwrap_or(0))),
        ("target", reading.unit.format_value(lang, reading.target)),
    ];
    let key = if reading.unit == ValueUnit::Percent {
        ScalingCauseText::Utilization
    } else {
        ScalingCauseText::Value
    };
    lines.push(key.fill(lang, &args));
    lines.extend(describe_other_workloads(run, scaler, decision.at, lang));
    let (kind, key) = scale_target(scaler);
    let Some(load) = ClientLoad::for_workload(run, (kind, &key)).filter(|_| reading.is_cpu())
    else {
        return (lines, None);
    };
    let rate = |rate: u64| ValueUnit::Rate.format_value(lang, rate);
    let (start, end) = sample_window(run, decision.at);
    let trend = load.find_trend_start(end, is_above);
    // Without a load trend that matches the decision, report the load in the middle of the window. The sample is an
    // average, so an opposite change near the end of the window has barely affected it.
    let at = if trend.is_some() { end } else { start + end.since(start) / 2 };
    let shares = load.client_rates(at).filter(|(_, share)| *share > 0);
    let shares: Vec<String> = shares
        .map(|(name, share)| format!("{} {}", client_name(lang, name), rate(share)))
        .collect();
    let (since, before) = trend.unwrap_or((at, 0));
    let args = [
        ("rate", rate(load.total_rate(at))),
        ("before", rate(before)),
        ("since", number_format::compact_duration(lang, since.since(SimTime::ZERO))),
    ];
    let key = match (trend, is_above) {
        (None, _) => ScalingCauseText::Load,
        (Some(_), true) => ScalingCauseText::LoadRose,
        (Some(_), false) => ScalingCauseText::LoadFell,
    };
    let shares = if shares.len() > 1 { format!(" ({})", shares.join(", ")) } else { String::new() };
    lines.push(format!("{}{shares}", key.fill(lang, &args)));
    (lines, trend.and_then(|_| load.last_load_change_between(since, at)))
}
