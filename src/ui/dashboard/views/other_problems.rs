//! Selects the problems that have nothing to do with the one that a headline or a card already shows.

use crate::api::{Kind, ObjectKey};
use crate::dashboard::view_context::ViewContext;
use crate::narration::explanation::{Condition, Finding, FindingLevel, flatten, top_level_owner};

const OTHER_PROBLEMS_MAX: usize = 2;

/// What a finding says, and the workloads, Services or nodes to which its reasons lead.
#[derive(Default)]
struct KnownProblems<'f> {
    texts: Vec<&'f str>,
    roots: Vec<(Kind, ObjectKey)>,
}

impl<'f> KnownProblems<'f> {
    /// Adds a finding, and returns whether it shares no statement and no root with those before it.
    fn add(&mut self, cx: &ViewContext<'_>, finding: &'f Finding) -> bool {
        let parts = flatten([finding]);
        let texts: Vec<&str> = parts.iter().map(|(_, part)| part.text.as_str()).collect();
        let leaves = parts.iter().filter(|(_, part)| part.reasons.is_empty());
        let objects = leaves.filter_map(|(_, leaf)| leaf.object.clone());
        let roots: Vec<_> = objects.map(|object| top_level_owner(cx.run, object)).collect();
        let is_new = !texts.iter().any(|text| self.texts.contains(text))
            && !roots.iter().any(|root| self.roots.contains(root));
        self.texts.extend(texts);
        self.roots.extend(roots);
        is_new
    }
}

/// The problems among `findings` that are unrelated to `shown` and to each other. The reasons for which requests
/// are being lost come first.
pub(super) fn other_problems<'f>(
    cx: &ViewContext<'_>,
    findings: &'f [Finding],
    shown: &'f [Finding],
) -> Vec<&'f Finding> {
    let mut known = KnownProblems::default();
    for finding in shown {
        known.add(cx, finding);
    }
    let losses = findings.iter().filter(|finding| finding.condition == Condition::RequestsLost);
    let others = findings.iter().filter(|finding| finding.condition < Condition::RequestsLost);
    let candidates = losses.flat_map(|loss| &loss.reasons).chain(others);
    let problems = candidates.filter(|finding| finding.level == FindingLevel::Problem);
    problems.filter(|finding| known.add(cx, finding)).take(OTHER_PROBLEMS_MAX).collect()
}
