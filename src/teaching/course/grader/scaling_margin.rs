//! Says how close an autoscaler was to adding pods when requests began to be lost.
//!
//! Two targets that keep the same number of pods lose the same requests, so the count of losses alone does not show
//! that one of them is closer to a solution.

use super::check_observation::CheckObservation;
use crate::api::HorizontalPodAutoscaler;
use crate::narration::autoscaling::{ValueUnit, decision_history, scale_target};
use crate::observe::FactKind;
use crate::runner::Run;
use crate::scenario::expect::Expectation;
use crate::simulation_texts::{Key as _, Lang};
use crate::wire::Note;

crate::texts! {
    enum MarginText {
        BeforeLosses {
            tr: "kayıplardan önce {pods} podun kullanımı HPA hedefinin %{share} kadarıydı (%{usage}/%{target}); HPA, bu oran %100'ü yeterince aşınca pod ekler",
            en: "before the losses, {pods} pod(s) ran at {share}% of the HPA's target ({usage}%/{target}%); it adds pods once that is far enough above 100%",
        },
    }
}

/// Adds the margin to what a failed check of requests has `seen`, if the run has an autoscaler with a utilization
/// target.
pub(super) fn add_scaling_margin(
    seen: &mut CheckObservation,
    expectation: &Expectation,
    run: &Run,
    lang: Lang,
) {
    if matches!(expectation, Expectation::Requests(_))
        && let Some(text) = describe_margin(run, lang)
    {
        seen.add_detail(text);
    }
}

fn describe_margin(run: &Run, lang: Lang) -> Option<String> {
    let observation = run.seen()?;
    let (lost_at, first_loss) = observation.facts.iter().find_map(|(_, fact)| {
        let FactKind::Noted(Note::Request(request)) = &fact.what else { return None };
        Some((fact.at, request))
    })?;
    let service = first_loss.beyond.as_ref().unwrap_or(&first_loss.service);
    let mut scalers = observation.model.of::<HorizontalPodAutoscaler>();
    let scaler = scalers.find(|scaler| scale_target(scaler).1 == *service)?;

    let history = decision_history(run, scaler);
    let decision = history.iter().rfind(|decision| decision.at <= lost_at)?;
    let reading =
        decision.deciding_metric().filter(|reading| reading.unit == ValueUnit::Percent)?;
    // The report has thousandths of a percent.
    let (usage, target) = (reading.value? / 1_000, reading.target / 1_000);
    let args = [
        ("pods", decision.current.to_string()),
        ("share", (usage * 100).checked_div(target)?.to_string()),
        ("usage", usage.to_string()),
        ("target", target.to_string()),
    ];
    Some(MarginText::BeforeLosses.fill(lang, &args))
}
