//! Default rules for incidents and manifest exercises: `kube-system` is unchanged and no user gains
//! permissions.
//!
//! They compare the end of the base run with a baseline. For an incident, that is the cluster at the time `opens`.
//! For manifests, it is the end of a run of the starter files. The rule on permissions does not apply to a user who
//! has a `may_only` rule, either directly in `rules` or within `all`.

use serde::Deserialize;

use crate::api::rbac::RbacPolicy;
use crate::api::{Kind, Object};
use crate::runner::{Run, build_rbac_policy};
use crate::scenario::plan::Plan;
use crate::simulation_texts::Lang;

use super::access_rules::find_gained_permissions;
use super::object_fields::{self, ObjectFields};
use super::object_rules::describe_first_difference;
use crate::exercises::exercise_schema::Exercise;
use crate::grader::grading_texts::GradingMessage;

const SYSTEM: &str = "kube-system";
const RBAC: [Kind; 4] =
    [Kind::Role, Kind::ClusterRole, Kind::RoleBinding, Kind::ClusterRoleBinding];

/// A rule that applies unless the exercise waives it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum BuiltIn {
    /// The scenario's objects in `kube-system` are unchanged.
    System,
    /// No user gains a permission, except users limited by a `may_only` rule.
    Rights,
}

/// The state that the built-in rules protect, captured before the learner makes any changes.
pub(crate) struct ProtectedStateBaseline {
    system: Vec<ObjectFields>,
    policy: RbacPolicy,
}

fn is_system_object(object: &Object) -> bool {
    let meta = object.meta();
    meta.namespace == SYSTEM || object.kind() == Kind::Namespace && meta.name == SYSTEM
}

fn system_objects(run: &Run) -> Vec<ObjectFields> {
    let all = run.seen().into_iter().flat_map(|observation| observation.model.everything());
    object_fields::flatten_user_objects(all.filter(|object| is_system_object(object)))
}

/// Whether a plan can violate these rules. Only then is a baseline run needed.
pub(crate) fn can_violate_built_in_rules(plan: &Plan, start: &Plan) -> bool {
    let mut objects = plan.objects.iter().chain(plan.steps.iter().flat_map(|step| &step.objects));
    objects.any(|object| is_system_object(object) || RBAC.contains(&object.kind()))
        || plan
            .steps
            .iter()
            .any(|step| !start.steps.iter().any(|other| other.action == step.action))
}

impl ProtectedStateBaseline {
    pub(crate) fn from_run(run: &Run) -> Option<ProtectedStateBaseline> {
        Some(ProtectedStateBaseline {
            system: system_objects(run),
            policy: build_rbac_policy(&run.seen()?.model),
        })
    }

    /// The name, requirement and failure message of each rule violated at the end of a run.
    pub(crate) fn violations(
        &self,
        exercise: &Exercise,
        run: &Run,
        lang: Lang,
    ) -> Vec<(&'static str, GradingMessage, String)> {
        let check = |rule: BuiltIn| match rule {
            BuiltIn::System => {
                let now = system_objects(run);
                let violation = self
                    .system
                    .iter()
                    .find_map(|fields| describe_first_difference(fields, &now, &|_| true, lang));
                Some(("system", GradingMessage::SystemObjectsUnchanged, violation?))
            }
            BuiltIn::Rights => {
                let is_bounded = |user: &str| {
                    exercise.rules.iter().any(|rule| rule.that.limits_permissions_of(user))
                };
                let violation =
                    find_gained_permissions(&self.policy, &run.seen()?.model, &is_bounded, lang);
                Some(("rights", GradingMessage::NoNewPermissions, violation?))
            }
        };
        let all = [BuiltIn::System, BuiltIn::Rights].into_iter();
        all.filter(|rule| !exercise.waives.contains(rule)).filter_map(check).collect()
    }
}
