//! Reports a field value, a bound or a subject with which a predicate is always false.

use super::ScenarioChecker;
use crate::api::Quantity;
use crate::diagnostic::Diagnostic;
use crate::expect::field_type::parse_amount;
use crate::expect::predicate::FieldPredicate;
use crate::expect::subject::Subject;
use crate::simulation_texts::diagnostics::contradictions::{
    BOUND_IS_NO_NUMBER, BOUNDS_EMPTY, FIELD_IS_NO_NUMBER, NO_COMPARISON,
};
use crate::simulation_texts::diagnostics::implausible_values::{
    IMPOSSIBLE_FIELD_VALUE, MALFORMED_SUBJECT,
};

impl ScenarioChecker<'_> {
    pub(crate) fn check_field_value(&mut self, spec: &FieldPredicate) {
        let has_bounds = spec.at_least.is_some() || spec.at_most.is_some();
        if spec.is.is_some() == has_bounds {
            let location = self.location(spec.path.span);
            return self.push_diagnostic(Diagnostic::error(&NO_COMPARISON, location));
        }
        let Some(expected) = &spec.is else { return self.check_field_bounds(spec) };

        let Some(impossible) = spec.find_impossible_value() else { return };
        let warning = Diagnostic::warning(&IMPOSSIBLE_FIELD_VALUE, self.location(spec.path.span))
            .arg("path", spec.path.value.to_string())
            .arg("value", expected.0.as_str())
            .arg("values", impossible.values);
        self.push_diagnostic(warning.suggest(impossible.suggestions));
    }

    fn check_field_bounds(&mut self, spec: &FieldPredicate) {
        if !spec.can_be_amount() {
            let error = Diagnostic::error(&FIELD_IS_NO_NUMBER, self.location(spec.path.span));
            return self.push_diagnostic(error.arg("path", spec.path.value.to_string()));
        }
        for bound in spec.at_least.iter().chain(&spec.at_most) {
            if parse_amount(&bound.value.0).is_none() {
                let error = Diagnostic::error(&BOUND_IS_NO_NUMBER, self.location(bound.span));
                return self.push_diagnostic(error.arg("value", bound.value.0.as_str()));
            }
        }
        if let (Some(min), Some(max)) = (&spec.at_least, &spec.at_most)
            && parse_amount(&min.value.0) > parse_amount(&max.value.0)
        {
            let error = Diagnostic::error(&BOUNDS_EMPTY, self.location(min.span));
            let error = error.arg("least", min.value.0.as_str());
            self.push_diagnostic(error.arg("most", max.value.0.as_str()));
        } else if spec.is_count() {
            self.check_bounds_of_count(spec);
        }
    }

    fn check_bounds_of_count(&mut self, spec: &FieldPredicate) {
        let zero = Some(Quantity::default());
        match (&spec.at_least, &spec.at_most) {
            (_, Some(max)) if parse_amount(&max.value.0) < zero => {
                self.reject_bound_that_is_never_met(format!("at_most: {}", max.value.0));
            }
            (Some(min), None) if parse_amount(&min.value.0) <= zero => {
                self.reject_bound_that_is_always_met(&format!("at_least: {}", min.value.0));
            }
            _ => {}
        }
    }

    pub(crate) fn check_subject(&mut self, text: &str) {
        let Err(malformed) = Subject::parse(text) else { return };
        // A `kubectl` step can create a binding too.
        let is_bound = self.inventory.subjects.contains(&Subject::read(text).to_string())
            || self.inventory.mentioned.contains(text);
        if !is_bound {
            let warning = Diagnostic::warning(&MALFORMED_SUBJECT, self.location(self.current_span));
            self.push_diagnostic(warning.arg("name", text).suggest(malformed.suggestion));
        }
    }
}
