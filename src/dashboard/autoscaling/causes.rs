//! Continues a causal chain from a scaled workload to the autoscaler's decision, its metric and the load.
//!
//! The controller syncs by the clock, so the causal graph knows only that the autoscaler was created.

use crate::api::{HorizontalPodAutoscaler, Kind, Resource as _};
use crate::dashboard::picture::Unit;
use crate::kernel::SimTime;
use crate::lab::Run;
use crate::narration::client_names::client_name;
use crate::narration::{fact_sentence, number_format};
use crate::observe::{Fact, FactId, Observation, Reason, What};
use crate::texts::dashboard::views::chart::Because;
use crate::texts::{Key as _, Lang};
use crate::wire::Note;

use super::decision::{Decision, decisions, replica_change};
use super::load::Load;
use super::scale_target;

/// A link of a causal chain.
#[derive(Clone, Debug)]
pub struct Cause {
    /// The fact that it tells of or was read from, and its depth.
    pub reason: Reason,
    /// Its moment and sentence, where they are not those of the fact.
    pub told: Option<(SimTime, String)>,
}

/// The same chain; behind a scaling that an autoscaler decided, that decision and its causes.
pub fn behind_scaling(run: &Run, reasons: &[Reason], lang: Lang) -> Vec<Cause> {
    let plain = |reason: &Reason| Cause { reason: *reason, told: None };
    let found = run.seen().and_then(|seen| {
        reasons.iter().find_map(|reason| Some((reason.depth, decided(run, seen, reason)?)))
    });
    let Some((depth, (scaler, decision))) = found else {
        return reasons.iter().map(plain).collect();
    };
    let mut causes: Vec<Cause> =
        reasons.iter().filter(|own| own.depth <= depth).map(plain).collect();
    let (sentences, step) = sentences(run, scaler, &decision, lang);
    let told = sentences.into_iter().map(|text| (decision.fact, Some((decision.at, text))));
    // The chain has found the `set_metric` step behind a served metric already.
    let is_metric_step = |id: &FactId| {
        let what = run.seen().and_then(|seen| seen.facts.get(*id)).map(|fact| &fact.what);
        matches!(what, Some(What::Noted(Note::Fault { name: "set_metric", .. })))
    };
    let deeper = reasons.iter().filter(|own| own.depth > depth).map(|own| own.fact);
    let step = step.or_else(|| deeper.clone().find(is_metric_step));
    let links = told.chain(step.map(|fact| (fact, None))).zip(depth + 1..);
    causes
        .extend(links.map(|((fact, told), depth)| Cause { reason: Reason { fact, depth }, told }));
    causes
}

/// The decision behind a fact: a workload that was scaled, or the status of an autoscaler that was
/// asked about.
fn decided<'a>(
    run: &Run,
    seen: &'a Observation,
    reason: &Reason,
) -> Option<(&'a HorizontalPodAutoscaler, Decision)> {
    let fact = seen.facts.get(reason.fact)?;
    let mut scalers = seen.model.of::<HorizontalPodAutoscaler>();
    if let What::Changed(change) = &fact.what
        && change.kind == Kind::HorizontalPodAutoscaler
        && reason.depth == 0
    {
        let scaler = scalers.find(|own| own.key() == change.key)?;
        let decision = decisions(run, scaler).into_iter().find(|own| own.fact == reason.fact)?;
        return Some((scaler, decision));
    }
    let change = replica_change(&fact.what)?;
    scalers.filter(|own| scales(own, fact)).find_map(|scaler| {
        let next = decisions(run, scaler).into_iter().find(|own| own.fact >= reason.fact)?;
        (next.rescaled && (next.current, next.desired) == change)
            .then_some((scaler, Decision { at: fact.at, ..next }))
    })
}

fn scales(scaler: &HorizontalPodAutoscaler, fact: &Fact) -> bool {
    let (kind, key) = scale_target(scaler);
    fact.is_about(kind, &key)
}

/// The decision, the metric and the load in a sentence each, and the step that changed the load.
fn sentences(
    run: &Run,
    scaler: &HorizontalPodAutoscaler,
    decision: &Decision,
    lang: Lang,
) -> (Vec<String>, Option<FactId>) {
    let name = fact_sentence::object(Kind::HorizontalPodAutoscaler, &scaler.key());
    let mut said = vec![format!("{name}: {}", decision.formula(lang).sentence())];
    let Some(reading) = decision.deciding() else { return (said, None) };
    let is_above = reading.value > Some(reading.target);
    let args = [
        ("metric", reading.label(lang)),
        ("value", reading.unit.words(lang, reading.value.unwrap_or(0))),
        ("target", reading.unit.words(lang, reading.target)),
    ];
    let key = if reading.unit == Unit::Percent { Because::Utilization } else { Because::Value };
    said.push(key.fill(lang, &args));
    let (kind, key) = scale_target(scaler);
    let Some(load) = Load::on(run, (kind, &key)).filter(|_| reading.is_cpu()) else {
        return (said, None);
    };
    let rate = |rate: u64| Unit::Rate.words(lang, rate);
    let shares = load.shares(decision.at).filter(|(_, share)| *share > 0);
    let shares: Vec<String> = shares
        .map(|(name, share)| format!("{} {}", client_name(lang, name), rate(share)))
        .collect();
    let trend = load.trend(decision.at, is_above);
    let (since, before) = trend.unwrap_or((decision.at, 0));
    let args = [
        ("rate", rate(load.rate(decision.at))),
        ("before", rate(before)),
        ("since", number_format::short(lang, since.since(SimTime::ZERO))),
    ];
    let key = match (trend, is_above) {
        (None, _) => Because::Load,
        (Some(_), true) => Because::LoadRose,
        (Some(_), false) => Because::LoadFell,
    };
    let shares = if shares.len() > 1 { format!(" ({})", shares.join(", ")) } else { String::new() };
    said.push(format!("{}{shares}", key.fill(lang, &args)));
    (said, trend.and_then(|_| load.change_between(since, decision.at)))
}
