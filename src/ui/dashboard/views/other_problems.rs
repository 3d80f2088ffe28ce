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
    /// Adds a finding, and returns whether it has a reason of its own: one that those before it do not state, about
    /// an object to which they do not lead.
    fn add(&mut self, cx: &ViewContext<'_>, finding: &'f Finding) -> bool {
        let parts = flatten([finding]);
        let texts: Vec<&str> = parts.iter().map(|(_, part)| part.text.as_str()).collect();
        let (mut is_new, mut roots) = (false, Vec::new());
        for (_, leaf) in parts.iter().filter(|(_, part)| part.reasons.is_empty()) {
            let root = leaf.object.clone().map(|object| top_level_owner(cx.run, object));
            let is_known = self.texts.contains(&leaf.text.as_str())
                || root.as_ref().is_some_and(|root| self.roots.contains(root));
            is_new |= !is_known;
            roots.extend(root);
        }
        let is_new = is_new && !self.texts.contains(&finding.text.as_str());
        self.texts.extend(texts);
        self.roots.extend(roots);
        is_new
    }
}

/// The problems among `findings` that have a reason which `shown` and the others lack. The reasons for which requests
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
