//! Matches a pod's tolerations against taints.
//!
//! Used by the scheduler, the taint eviction controller and the kubelet.

use crate::api::node::{Taint, TaintEffect};
use crate::api::pod::Toleration;

impl Toleration {
    /// Whether this toleration matches `taint`.
    ///
    /// An empty effect or key is a wildcard. `Gt` and `Lt` compare integers and match only if `comparison` is
    /// set (feature gate `TaintTolerationComparisonOperators`, off by default).
    /// Source: k8s.io/api/core/v1 `Toleration.ToleratesTaint`.
    pub fn tolerates(&self, taint: &Taint, comparison: bool) -> bool {
        if self.effect.is_some_and(|effect| effect != taint.effect) {
            return false;
        }
        if !self.key.is_empty() && self.key != taint.key {
            return false;
        }
        let numbers = || {
            let values = (taint.value.parse::<i64>().ok()?, self.value.parse::<i64>().ok()?);
            comparison.then_some(values)
        };
        match self.operator.as_str() {
            "" | "Equal" => self.value == taint.value,
            "Exists" => true,
            "Gt" => numbers().is_some_and(|(taint, bound)| taint > bound),
            "Lt" => numbers().is_some_and(|(taint, bound)| taint < bound),
            _ => false,
        }
    }
}

impl Toleration {
    /// Whether this tolerates every taint that `other` does, for at least as long.
    ///
    /// Source: kubernetes/kubernetes:pkg/util/tolerations/tolerations.go `isSuperset`.
    fn is_superset_of(&self, other: &Toleration) -> bool {
        let is_exists = self.operator == "Exists";
        let is_equal =
            |toleration: &Toleration| matches!(toleration.operator.as_str(), "" | "Equal");
        let lasts_as_long = self.effect != Some(TaintEffect::NoExecute)
            || self
                .toleration_seconds
                .is_none_or(|limit| other.toleration_seconds.is_some_and(|secs| secs <= limit));
        self == other
            || (self.key == other.key || self.key.is_empty() && is_exists)
                && self.effect.is_none_or(|effect| other.effect == Some(effect))
                && (is_exists || is_equal(self) && is_equal(other) && self.value == other.value)
                && lasts_as_long
    }
}

/// Merges two lists of tolerations, removing any toleration that is made redundant by another.
///
/// Source: kubernetes/kubernetes:pkg/util/tolerations/tolerations.go `MergeTolerations`.
pub fn merge_tolerations(first: &[Toleration], second: &[Toleration]) -> Vec<Toleration> {
    let mut result: Vec<Toleration> = Vec::new();
    for next in first.iter().chain(second) {
        if !result.iter().any(|existing| existing.is_superset_of(next)) {
            result.retain(|existing| !next.is_superset_of(existing));
            result.push(next.clone());
        }
    }
    result
}

/// Whether any toleration matches `taint`.
pub fn is_tolerated(taint: &Taint, tolerations: &[Toleration], comparison: bool) -> bool {
    tolerations.iter().any(|toleration| toleration.tolerates(taint, comparison))
}

/// Returns the first taint that passes `filter` and is not tolerated.
///
/// Source: k8s.io/component-helpers `FindMatchingUntoleratedTaint`.
pub fn find_untolerated_taint<'t>(
    taints: &'t [Taint],
    tolerations: &[Toleration],
    comparison: bool,
    filter: impl Fn(&Taint) -> bool,
) -> Option<&'t Taint> {
    taints.iter().find(|taint| filter(taint) && !is_tolerated(taint, tolerations, comparison))
}

impl TaintEffect {
    /// Whether the effect prevents scheduling on the node.
    pub const fn forbids_placing(self) -> bool {
        matches!(self, TaintEffect::NoSchedule | TaintEffect::NoExecute)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn make_taint(key: &str, value: &str, effect: TaintEffect) -> Taint {
        Taint { key: key.into(), value: value.into(), effect, time_added: None }
    }

    #[test]
    fn toleration_matches_key_operator_value_and_effect() {
        let everything = Toleration { operator: "Exists".into(), ..Toleration::default() };
        assert!(everything.tolerates(&make_taint("a", "b", TaintEffect::NoExecute), false));
        let exact = Toleration {
            key: "a".into(),
            value: "b".into(),
            effect: Some(TaintEffect::NoSchedule),
            ..Toleration::default()
        };
        assert!(exact.tolerates(&make_taint("a", "b", TaintEffect::NoSchedule), false));
        assert!(!exact.tolerates(&make_taint("a", "b", TaintEffect::NoExecute), false));
        assert!(!exact.tolerates(&make_taint("a", "c", TaintEffect::NoSchedule), false));
    }

    #[test]
    fn numeric_operators_require_the_feature_gate() {
        let above = Toleration {
            key: "level".into(),
            operator: "Gt".into(),
            value: "5".into(),
            ..Toleration::default()
        };
        let seven = make_taint("level", "7", TaintEffect::NoSchedule);
        assert!(above.tolerates(&seven, true));
        assert!(!above.tolerates(&seven, false));
        assert!(!above.tolerates(&make_taint("level", "x", TaintEffect::NoSchedule), true));
    }
}
