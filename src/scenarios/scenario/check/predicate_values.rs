//! Warns about a field value or a subject with which a predicate is always false.

use super::ScenarioChecker;
use crate::diagnostic::Diagnostic;
use crate::expect::predicate::FieldPredicate;
use crate::expect::subject::Subject;
use crate::simulation_texts::diagnostics::implausible_values::{
    IMPOSSIBLE_FIELD_VALUE, MALFORMED_SUBJECT,
};

impl ScenarioChecker<'_> {
    pub(crate) fn check_field_value(&mut self, spec: &FieldPredicate) {
        let Some(impossible) = spec.find_impossible_value() else { return };
        let warning = Diagnostic::warning(&IMPOSSIBLE_FIELD_VALUE, self.location(spec.path.span))
            .arg("path", spec.path.value.to_string())
            .arg("value", spec.is.0.as_str())
            .arg("values", impossible.values);
        self.push_diagnostic(warning.suggest(impossible.suggestions));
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
