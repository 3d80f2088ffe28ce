//! Says how close an autoscaler was to adding pods when requests began to be lost.
//!
//! Two targets that keep the same number of pods lose the same requests, so the count of losses alone does not show
//! that one of them is closer to a solution.

use crate::api::Object;
use crate::observe::FactKind;
use crate::runner::Run;
use crate::scenario::expect::Expectation;
use crate::simulation_texts::{Key as _, Lang};
use crate::wire::Note;

crate::texts! {
    enum MarginText {
        BeforeLosses {
            tr: "{seen}; kayıplardan önce {pods} podun kullanımı HPA hedefinin %{share} kadarıydı (%{usage}/%{target}); HPA, bu oran %100'ü yeterince aşınca pod ekler",
            en: "{seen}; before the losses, {pods} pod(s) ran at {share}% of the HPA's target ({usage}%/{target}%); it adds pods once that is far enough above 100%",
        },
    }
}

/// Adds the margin to what a failed check of requests has `seen`, if the run has an autoscaler with a utilization
/// target.
pub(super) fn add_scaling_margin(
    seen: &mut String,
    expectation: &Expectation,
    run: &Run,
    lang: Lang,
) {
    if matches!(expectation, Expectation::Requests(_))
        && let Some(text) = with_margin(seen, run, lang)
    {
        *seen = text;
    }
}

fn with_margin(seen: &str, run: &Run, lang: Lang) -> Option<String> {
    let mut facts = run.seen()?.facts.iter().map(|(_, fact)| &fact.what);
    let mut scalers = Vec::new();
    let first_loss = facts.find_map(|fact| {
        if let FactKind::Changed(change) = fact
            && let Some(object @ Object::HorizontalPodAutoscaler(scaler)) = &change.new
        {
            scalers.push((object, scaler));
        }
        if let FactKind::Noted(Note::Request(request)) = fact { Some(request) } else { None }
    })?;
    let service = first_loss.beyond.as_ref().unwrap_or(&first_loss.service);
    let (object, scaler) = scalers
        .into_iter()
        .rfind(|(_, scaler)| crate::narration::autoscaling::scale_target(scaler).1 == *service)?;

    let usage = i64::from(scaler.status.utilization()?);
    let target =
        object.to_json().pointer("/spec/metrics/0/resource/target/averageUtilization")?.as_i64()?;
    let args = [
        ("seen", seen.to_owned()),
        ("pods", scaler.status.current_replicas.to_string()),
        ("share", (usage * 100).checked_div(target)?.to_string()),
        ("usage", usage.to_string()),
        ("target", target.to_string()),
    ];
    Some(MarginText::BeforeLosses.fill(lang, &args))
}
