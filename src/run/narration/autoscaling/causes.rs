//! Continues a causal chain from a scaled workload to the autoscaler's decision, its metric and the load.
//!
//! The controller syncs on a timer, so the causal graph leads only to the autoscaler's creation.

use crate::api::{HorizontalPodAutoscaler, Kind, Resource as _};
use crate::kernel::SimTime;
use crate::lab::Run;
use crate::narration::client_names::client_name;
use crate::narration::{fact_sentence, number_format};
use crate::observe::{CausalChainEntry, Fact, FactId, FactKind, Observation};
use crate::texts::autoscaling::ScalingCauseText;
use crate::texts::{Key as _, Lang};
use crate::wire::Note;

use super::decision::{ScalingDecision, decision_history, replica_change};
use super::formula::ValueUnit;
use super::load::ClientLoad;
use super::scale_target;

#[derive(Clone, Debug)]
pub struct CausalLink {
    /// The underlying fact and its depth in the chain.
    pub reason: CausalChainEntry,
    /// Overrides the fact's time and description.
    pub description: Option<(SimTime, String)>,
}

/// If the chain includes a rescale by an autoscaler, continues it with that decision and its causes.
pub fn extend_with_scaling_causes(
    run: &Run,
    reasons: &[CausalChainEntry],
    lang: Lang,
) -> Vec<CausalLink> {
    let plain = |reason: &CausalChainEntry| CausalLink { reason: *reason, description: None };
    let found = run.seen().and_then(|observation| {
        reasons
            .iter()
            .find_map(|reason| Some((reason.depth, find_decision(run, observation, reason)?)))
    });
    let Some((depth, (scaler, decision))) = found else {
        return reasons.iter().map(plain).collect();
    };
    let mut causes: Vec<CausalLink> =
        reasons.iter().filter(|reason| reason.depth <= depth).map(plain).collect();
    let (sentences, step) = describe_decision(run, scaler, &decision, lang);
    let description = sentences.into_iter().map(|text| (decision.fact, Some((decision.at, text))));
    // If the scenario supplies the metric directly, the causal chain already contains the `set_metric` step.
    let is_metric_step = |id: &FactId| {
        let kind =
            run.seen().and_then(|observation| observation.facts.get(*id)).map(|fact| &fact.what);
        matches!(kind, Some(FactKind::Noted(Note::Fault { name: "set_metric", .. })))
    };
    let deeper = reasons.iter().filter(|reason| reason.depth > depth).map(|reason| reason.fact);
    let step = step.or_else(|| deeper.clone().find(is_metric_step));
    let links = description.chain(step.map(|fact| (fact, None))).zip(depth + 1..);
    causes.extend(links.map(|((fact, description), depth)| CausalLink {
        reason: CausalChainEntry { fact, depth },
        description,
    }));
    causes
}

/// Finds the decision that caused a workload's rescale, or the status update being explained.
fn find_decision<'a>(
    run: &Run,
    observation: &'a Observation,
    reason: &CausalChainEntry,
) -> Option<(&'a HorizontalPodAutoscaler, ScalingDecision)> {
    let fact = observation.facts.get(reason.fact)?;
    let mut scalers = observation.model.of::<HorizontalPodAutoscaler>();
    if let FactKind::Changed(change) = &fact.what
        && change.kind == Kind::HorizontalPodAutoscaler
        && reason.depth == 0
    {
        let scaler = scalers.find(|scaler| scaler.key() == change.key)?;
        let decision = decision_history(run, scaler)
            .into_iter()
            .find(|decision| decision.fact == reason.fact)?;
        return Some((scaler, decision));
    }
    let change = replica_change(&fact.what)?;
    scalers.filter(|scaler| is_about_scale_target(scaler, fact)).find_map(|scaler| {
        let next = decision_history(run, scaler)
            .into_iter()
            .find(|decision| decision.fact >= reason.fact)?;
        (next.rescaled && (next.current, next.desired) == change)
            .then_some((scaler, ScalingDecision { at: fact.at, ..next }))
    })
}

fn is_about_scale_target(scaler: &HorizontalPodAutoscaler, fact: &Fact) -> bool {
    let (kind, key) = scale_target(scaler);
    fact.is_about(kind, &key)
}

/// Returns one sentence each for the decision, the metric and the load, plus the step that changed the load.
fn describe_decision(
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
    let (kind, key) = scale_target(scaler);
    let Some(load) = ClientLoad::for_workload(run, (kind, &key)).filter(|_| reading.is_cpu())
    else {
        return (lines, None);
    };
    let rate = |rate: u64| ValueUnit::Rate.format_value(lang, rate);
    let shares = load.client_rates(decision.at).filter(|(_, share)| *share > 0);
    let shares: Vec<String> = shares
        .map(|(name, share)| format!("{} {}", client_name(lang, name), rate(share)))
        .collect();
    let trend = load.find_trend_start(decision.at, is_above);
    let (since, before) = trend.unwrap_or((decision.at, 0));
    let args = [
        ("rate", rate(load.total_rate(decision.at))),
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
    (lines, trend.and_then(|_| load.last_load_change_between(since, decision.at)))
}
