//! Adds to a failed check what the learner needs to understand it: refused objects, and the share of answered
//! requests.

use crate::narration::number_format::format_tenths;
use crate::observe::FactKind;
use crate::runner::Run;
use crate::scenario::expect::Expectation;
use crate::simulation_texts::{Key as _, Lang};
use crate::wire::Note;

crate::texts! {
    pub enum FailureDetail {
        Refused {
            tr: "API sunucusu bir nesneyi reddetti: {error}",
            en: "the API server refused an object: {error}",
        },
        NoNamespace {
            tr: "{name} ad alanı bulunmadığı için API sunucusu içindeki nesneleri reddetti; adını denetleyin ya da onlardan önce bir `kind: Namespace` nesnesi yazın",
            en: "namespace {name} was not found, so the API server refused its objects; check its name, or put an object of `kind: Namespace` before them",
        },
        Availability { tr: "yanıt oranı %{percent}; {counts}", en: "{percent}% answered; {counts}" },
    }
}

/// Describes the first error that applying the run's manifests gave.
pub(super) fn describe_refusal(run: &Run, lang: Lang) -> Option<String> {
    let error = run.seen()?.facts.iter().find_map(|(_, fact)| {
        let FactKind::Noted(Note::Kubectl { command, outcome: Some(Err(output)) }) = &fact.what
        else {
            return None;
        };
        if !command.starts_with("kubectl apply") {
            return None;
        }
        output.lines().next()
    })?;
    let namespace =
        error.strip_prefix("namespaces \"").and_then(|rest| rest.strip_suffix("\" not found"));
    Some(match namespace {
        Some(name) => FailureDetail::NoNamespace.fill(lang, &[("name", name)]),
        None => FailureDetail::Refused.fill(lang, &[("error", error)]),
    })
}

/// Puts the percentage of answered requests before `counts` if the expectation sets a minimum availability. `observed`
/// is the expectation's raw result, such as `served 90, lost 10`.
pub(super) fn with_availability(
    counts: String,
    observed: &str,
    expectation: &Expectation,
    lang: Lang,
) -> String {
    if let Expectation::Requests(spec) = expectation
        && spec.availability_at_least.is_some()
        && let Some(tenths) = answered_per_mille(observed)
    {
        let args = [("percent", format_tenths(lang, tenths)), ("counts", counts)];
        return FailureDetail::Availability.fill(lang, &args);
    }
    counts
}

/// Rounds down, so that a share just below its bound does not look sufficient.
fn answered_per_mille(observed: &str) -> Option<u64> {
    let (served, rest) = observed.strip_prefix("served ")?.split_once(", lost ")?;
    let served: u64 = served.parse().ok()?;
    let lost: u64 = rest.split(',').next()?.parse().ok()?;
    served.checked_mul(1_000)?.checked_div(served.checked_add(lost)?)
}
