//! Distinguishes a command's target that was deleted from a target that never existed. kubectl gives the same
//! response for both.

use crate::api::{Kind, Object};
use crate::observe::Observation;
use crate::run::Run;
use crate::wire::recorded_command::{CommandTarget, CommandVerb, RecordedCommand};

use super::unused_names::{all_objects, changed_object};

/// The targets of `wait --for=delete`. Any other command has none.
pub(super) fn deletion_targets(command: &RecordedCommand) -> &[CommandTarget] {
    let is_awaited = command.verb == CommandVerb::Wait { is_for_deletion: true };
    if is_awaited && !command.has_manifests { &command.targets } else { &[] }
}

/// Whether `wait --for=delete` has a name or selector that matched nothing in the whole run.
pub(super) fn awaits_unknown_deletion(
    command: &RecordedCommand,
    run: &Run,
    observation: &Observation,
) -> bool {
    if run.is_large() {
        return false;
    }
    let objects = || {
        let retained = run.replays.retained_matches.facts().filter_map(changed_object);
        all_objects(run.plan(), observation).chain(retained)
    };
    deletion_targets(command).iter().any(|target| {
        // Simplified: the short name of a custom resource is not resolved, so its objects are matched by name alone.
        let kind = target
            .kind
            .or_else(|| objects().map(Object::kind).find(|kind| target.is_of_kind(*kind)));
        !objects().any(|object| {
            kind.is_none_or(|kind| object.kind() == kind) && target.matches_metadata(object)
        })
    })
}

/// Whether `rollout undo` names a revision that its workload never reached, as opposed to a pruned one.
pub(super) fn names_unknown_revision(
    command: &RecordedCommand,
    run: &Run,
    observation: &Observation,
) -> bool {
    let wanted =
        if let CommandVerb::RolloutUndo { revision } = command.verb { revision } else { None };
    let mut history = all_objects(run.plan(), observation).filter(|object| {
        let owner = object.meta().name.as_str().rsplit_once('-').map(|(owner, _)| owner);
        matches!(object.kind(), Kind::ReplicaSet | Kind::ControllerRevision)
            && command
                .targets
                .iter()
                .any(|target| target.name.is_none() || target.name.as_deref() == owner)
    });
    !history.any(|object| revision_of(object) >= wanted)
}

fn revision_of(object: &Object) -> Option<i64> {
    let json = object.to_json();
    let annotation = &json["metadata"]["annotations"]["deployment.kubernetes.io/revision"];
    json["revision"].as_i64().or_else(|| annotation.as_str()?.parse().ok())
}
