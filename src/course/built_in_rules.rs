//! The rules of every incident and exercise of manifests: `kube-system` stays, and nobody gains rights.

use serde::Deserialize;

use crate::api::rbac::RbacPolicy;
use crate::api::{Kind, Object};
use crate::lab::{Run, policy_of};
use crate::scenario::plan::Plan;
use crate::texts::Lang;

use super::access_rules::gained;
use super::exercise_schema::Exercise;
use super::grading_texts::Grading;
use super::object_fields::{self, Fields};
use super::object_rules::difference;

const SYSTEM: &str = "kube-system";
const RBAC: [Kind; 4] =
    [Kind::Role, Kind::ClusterRole, Kind::RoleBinding, Kind::ClusterRoleBinding];

/// A rule that holds without being written.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum BuiltIn {
    /// What the stage has in `kube-system` is unchanged.
    System,
    /// Nobody gains a permission, except a user whom a `may_only` rule bounds.
    Rights,
}

/// What these rules protect, as it is without the learner's work.
pub(super) struct Baseline {
    system: Vec<Fields>,
    policy: RbacPolicy,
}

fn is_system(object: &Object) -> bool {
    let meta = object.meta();
    meta.namespace == SYSTEM || object.kind() == Kind::Namespace && meta.name == SYSTEM
}

fn system_objects(run: &Run) -> Vec<Fields> {
    let all = run.seen().into_iter().flat_map(|seen| seen.model.everything());
    object_fields::of_all(all.filter(|object| is_system(object)))
}

/// Whether a plan can break one of these rules. Only then is the start worth a run of its own.
pub(super) fn are_at_stake(plan: &Plan, start: &Plan) -> bool {
    let mut objects = plan.objects.iter().chain(plan.steps.iter().flat_map(|step| &step.objects));
    objects.any(|object| is_system(object) || RBAC.contains(&object.kind()))
        || plan.steps.iter().any(|step| !start.steps.iter().any(|it| it.action == step.action))
}

impl Baseline {
    pub(super) fn of(run: &Run) -> Option<Baseline> {
        Some(Baseline { system: system_objects(run), policy: policy_of(&run.seen()?.model) })
    }

    /// The name, the demand and the objection of each rule that the end of a run breaks.
    pub(super) fn broken(
        &self,
        exercise: &Exercise,
        run: &Run,
        lang: Lang,
    ) -> Vec<(&'static str, Grading, String)> {
        let one = |rule: BuiltIn| match rule {
            BuiltIn::System => {
                let now = system_objects(run);
                let seen = self.system.iter().find_map(|it| difference(it, &now, &|_| true, lang));
                Some(("system", Grading::SystemStays, seen?))
            }
            BuiltIn::Rights => {
                let is_bounded = |user: &str| exercise.rules.iter().any(|it| it.that.bounds(user));
                let seen = gained(&self.policy, &run.seen()?.model, &is_bounded, lang);
                Some(("rights", Grading::NoNewRights, seen?))
            }
        };
        let all = [BuiltIn::System, BuiltIn::Rights].into_iter();
        all.filter(|rule| !exercise.waives.contains(rule)).filter_map(one).collect()
    }
}
