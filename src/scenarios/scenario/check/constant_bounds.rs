//! Warns about bounds that are always met or never met, whatever happens in the run.

use super::ScenarioChecker;
use crate::diagnostic::Diagnostic;
use crate::expect::requests::Requests;
use crate::expect::upkeep::Upkeep;
use crate::scalar_types::Duration;
use crate::simulation_texts::diagnostics::CodeText;
use crate::simulation_texts::diagnostics::implausible_values::{ALWAYS_MET, NEVER_MET};

/// One bound of an expectation, as it is written, and whether every run meets it.
struct Bound {
    text: String,
    is_always_met: bool,
}

fn lower_bound(name: &str, min: Option<u64>) -> Option<Bound> {
    min.map(|min| Bound { text: format!("{name}: {min}"), is_always_met: min == 0 })
}

fn other_bound(is_set: bool) -> Option<Bound> {
    is_set.then(|| Bound { text: String::new(), is_always_met: false })
}

impl ScenarioChecker<'_> {
    fn warn_of_bound(&mut self, code: &'static CodeText, bound: String) {
        let location = self.location(self.current_span);
        self.push_diagnostic(Diagnostic::warning(code, location).arg("bound", bound));
    }

    /// Reports an error for a bound that cannot fail. The bounds that earlier releases accepted get
    /// only a warning, because stored scenarios must still load.
    pub(crate) fn reject_bound_that_is_always_met(&mut self, bound: &str) {
        let location = self.location(self.current_span);
        self.push_diagnostic(Diagnostic::error(&ALWAYS_MET, location).arg("bound", bound));
    }

    pub(super) fn reject_bound_that_is_never_met(&mut self, bound: String) {
        let location = self.location(self.current_span);
        self.push_diagnostic(Diagnostic::error(&NEVER_MET, location).arg("bound", bound));
    }

    /// A bound that is always met is harmless beside one that is not, as in `at_least: 0, at_most: 3`.
    fn check_some_bound_can_fail(&mut self, bounds: impl IntoIterator<Item = Option<Bound>>) {
        let bounds: Vec<Bound> = bounds.into_iter().flatten().collect();
        if !bounds.is_empty() && bounds.iter().all(|bound| bound.is_always_met) {
            let texts: Vec<String> = bounds.into_iter().map(|bound| bound.text).collect();
            self.warn_of_bound(&ALWAYS_MET, texts.join(", "));
        }
    }

    fn check_range(&mut self, prefix: &str, min: Option<u64>, max: Option<u64>) {
        if let (Some(min), Some(max)) = (min, max)
            && min > max
        {
            let bound = format!("{prefix}_at_least: {min}, {prefix}_at_most: {max}");
            self.warn_of_bound(&NEVER_MET, bound);
        }
    }

    /// Checks the bounds of `count`, `pods` or `endpoints`.
    pub(crate) fn check_count_bounds(&mut self, [min, max, exactly]: [Option<u64>; 3]) {
        self.bounds([min, max, exactly]);
        let others = other_bound(max.or(exactly).is_some());
        self.check_some_bound_can_fail([lower_bound("at_least", min), others]);

        let Some(exactly) = exactly else { return };
        if let Some(min) = min.filter(|min| *min > exactly) {
            self.warn_of_bound(&NEVER_MET, format!("at_least: {min}, exactly: {exactly}"));
        } else if let Some(max) = max.filter(|max| *max < exactly) {
            self.warn_of_bound(&NEVER_MET, format!("at_most: {max}, exactly: {exactly}"));
        }
    }

    /// Checks the number in `ready` or `available`, which is a lower bound.
    pub(crate) fn check_replica_bound(&mut self, replicas: Option<u32>) {
        self.check_some_bound_can_fail([lower_bound("replicas", replicas.map(u64::from))]);
    }

    /// Checks that `all` or `any` has an operand.
    pub(crate) fn check_operand_count(&mut self, is_all: bool, count: usize) {
        match (count, is_all) {
            (0, true) => self.warn_of_bound(&ALWAYS_MET, "all([])".to_owned()),
            (0, false) => self.warn_of_bound(&NEVER_MET, "any([])".to_owned()),
            _ => {}
        }
    }

    pub(crate) fn check_request_bounds(&mut self, spec: &Requests) {
        let availability = spec.availability_at_least.map(|ratio| u64::from(ratio.0));
        self.check_some_bound_can_fail([
            lower_bound("lost_at_least", spec.lost_at_least),
            lower_bound("pods_at_least", spec.pods_at_least),
            lower_bound("availability_at_least", availability),
            lower_bound("near_at_least", spec.near_at_least.map(|ratio| u64::from(ratio.0))),
            other_bound(spec.lost_at_most.or(spec.pods_at_most).is_some()),
            other_bound(spec.bounds_latency()),
        ]);
        self.check_range("lost", spec.lost_at_least, spec.lost_at_most);
        self.check_range("pods", spec.pods_at_least, spec.pods_at_most);
        if spec.p99_at_most == Some(Duration::default()) {
            self.warn_of_bound(&NEVER_MET, "p99_at_most: \"0s\"".to_owned());
        }
        if spec.p99_at_least == Some(Duration::default()) {
            self.reject_bound_that_is_always_met("p99_at_least: \"0s\"");
        } else if let (Some(min), Some(max)) = (spec.p99_at_least, spec.p99_at_most)
            && min > max
        {
            let bound = format!("p99_at_least: \"{min}\", p99_at_most: \"{max}\"");
            self.reject_bound_that_is_never_met(bound);
        }
    }

    pub(crate) fn check_upkeep_bounds(&mut self, spec: &Upkeep) {
        let length = spec.until.as_ref().unwrap_or(&self.inventory.until).value;
        let downtime = |suffix: &str, time: Duration| format!("downtime_at_{suffix}: \"{time}\"");
        self.check_some_bound_can_fail([
            lower_bound("actions_at_least", spec.actions_at_least),
            spec.downtime_at_least
                .map(|min| Bound { text: downtime("least", min), is_always_met: min.0.is_zero() }),
            spec.downtime_at_most
                .map(|max| Bound { text: downtime("most", max), is_always_met: max >= length }),
            other_bound(spec.actions_at_most.or(spec.databases).is_some()),
        ]);
        self.check_range("actions", spec.actions_at_least, spec.actions_at_most);

        let longest = spec.downtime_at_most.map_or(length, |max| max.min(length));
        if let Some(min) = spec.downtime_at_least.filter(|min| *min > longest) {
            self.warn_of_bound(&NEVER_MET, downtime("least", min));
        }
    }
}
