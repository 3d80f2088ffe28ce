//! Finds the objects that a learner has added although a rule does not allow them.

use crate::api::Kind;

use super::object_fields::ObjectFields;
use super::object_rules::{RuleInputs, find_same_object};

/// The first new object that matches none of the patterns. An incident that allows test pods allows test Jobs
/// too.
pub(super) fn find_addition<'e>(
    patterns: &[String],
    evidence: &'e RuleInputs,
) -> Option<&'e ObjectFields> {
    let is_allowed = |object: &ObjectFields, pattern: &str| {
        let may_be_test = evidence.is_incident && object.kind == Kind::Job;
        let names = pattern.strip_prefix("pod/").filter(|_| may_be_test);
        object.matches(pattern)
            || names.is_some_and(|names| object.matches(&format!("job/{names}")))
    };
    evidence.after.iter().find(|object| {
        !patterns.iter().any(|pattern| is_allowed(object, pattern))
            && find_same_object(object, &evidence.before).is_none()
    })
}
