//! `kubectl rollout status`.
//!
//! Source: kubernetes/kubectl:pkg/polymorphichelpers/rollout_status.go.

use serde_json::Value;

use crate::context::Context;
use crate::error::{Result, fail};
use crate::go_formatting::quote;
use crate::json_field_access::JsonFieldAccess;
use crate::verbs::rollout::{REVISION, USAGE, group_kind, select_workloads};
use crate::verbs::{FILE_FLAGS, Verb, wait};

pub(in crate::verbs) const STATUS: Verb = Verb {
    name: "rollout status",
    aliases: &[],
    usage: USAGE,
    summary: "Show the status of a rollout, and wait for its end",
    flags: &[FILE_FLAGS, "l/selector= revision=int timeout=duration w/watch"],
    run,
};

enum RolloutProgress {
    Waiting(String),
    Done(String),
}

fn run(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    let selection = select_workloads(cx)?;
    cx.for_each_selected_object(&selection, |cx, item| {
        let progress = match group_kind(item).as_str() {
            "Deployment.apps" => deployment_status,
            "DaemonSet.apps" => daemon_set_status,
            "StatefulSet.apps" => stateful_set_status,
            other => return fail(format!("no status viewer has been implemented for {other}")),
        };
        let deadline = cx.deadline(args.duration_nanos("timeout").unwrap_or(0));
        let has_ended =
            cx.await_object(&item.collection_path(), &item.name, deadline, &mut |cx, object| {
                let Some(object) = object else { return fail("object has been deleted") };
                let running =
                    object.annotation(REVISION).and_then(|text| text.parse().ok()).unwrap_or(0);
                if let Some(desired) = args.get_int("revision").filter(|desired| {
                    object["kind"] == "Deployment" && ![0, running].contains(desired)
                }) {
                    return fail(format!(
                        "desired revision ({desired}) is different from the running revision \
                         ({running})"
                    ));
                } else if !["", "RollingUpdate"]
                    .contains(&object.str_at("spec.updateStrategy.type"))
                {
                    return fail(
                        "rollout status is only available for RollingUpdate strategy type",
                    );
                }
                match progress(object)? {
                    RolloutProgress::Waiting(text) => {
                        cx.println(text + "...").map(|()| args.is_flag_disabled("watch"))
                    }
                    RolloutProgress::Done(text) => cx.println(text).map(|()| true),
                }
            })?;
        if has_ended { Ok(()) } else { fail(wait::TIMED_OUT) }
    })
}

fn is_generation_observed(object: &Value) -> bool {
    object.i64_at("metadata.generation") <= object.i64_at("status.observedGeneration")
}

fn deployment_status(object: &Value) -> Result<RolloutProgress> {
    let name = quote(object.name());
    let [total, updated, available] = ["replicas", "updatedReplicas", "availableReplicas"]
        .map(|key| object["status"].i64_at(key));
    let desired = object.i64_at("spec.replicas");
    let deadline_exceeded =
        |c: &Value| c["type"] == "Progressing" && c["reason"] == "ProgressDeadlineExceeded";
    let reason = if !is_generation_observed(object) {
        return Ok(RolloutProgress::Waiting(
            "Waiting for deployment spec update to be observed".to_owned(),
        ));
    } else if object.array_at("status.conditions").iter().any(deadline_exceeded) {
        return fail(format!("deployment {name} exceeded its progress deadline"));
    } else if updated < desired {
        format!("{updated} out of {desired} new replicas have been updated")
    } else if total > updated {
        format!("{} old replicas are pending termination", total.saturating_sub(updated))
    } else if available < updated {
        format!("{available} of {updated} updated replicas are available")
    } else {
        return Ok(RolloutProgress::Done(format!("deployment {name} successfully rolled out")));
    };
    Ok(RolloutProgress::Waiting(format!(
        "Waiting for deployment {name} rollout to finish: {reason}"
    )))
}

fn daemon_set_status(object: &Value) -> Result<RolloutProgress> {
    let name = quote(object.name());
    let [desired, updated, available] =
        ["desiredNumberScheduled", "updatedNumberScheduled", "numberAvailable"]
            .map(|key| object["status"].i64_at(key));
    let reason = if !is_generation_observed(object) {
        return Ok(RolloutProgress::Waiting(
            "Waiting for daemon set spec update to be observed".to_owned(),
        ));
    } else if updated < desired {
        format!("{updated} out of {desired} new pods have been updated")
    } else if available < desired {
        format!("{available} of {desired} updated pods are available")
    } else {
        return Ok(RolloutProgress::Done(format!("daemon set {name} successfully rolled out")));
    };
    Ok(RolloutProgress::Waiting(format!(
        "Waiting for daemon set {name} rollout to finish: {reason}"
    )))
}

fn stateful_set_status(object: &Value) -> Result<RolloutProgress> {
    let [ready, updated, current] = ["readyReplicas", "updatedReplicas", "currentReplicas"]
        .map(|key| object["status"].i64_at(key));
    let (desired, revision) =
        (object.i64_at("spec.replicas"), object.str_at("status.updateRevision"));
    let to_update =
        desired.saturating_sub(object.i64_at("spec.updateStrategy.rollingUpdate.partition"));
    let is_partitioned = object.has_value_at("spec.updateStrategy.rollingUpdate");
    Ok(if !is_generation_observed(object) || object.i64_at("status.observedGeneration") == 0 {
        RolloutProgress::Waiting("Waiting for statefulset spec update to be observed".to_owned())
    } else if ready < desired {
        RolloutProgress::Waiting(format!(
            "Waiting for {} pods to be ready",
            desired.saturating_sub(ready)
        ))
    } else if is_partitioned && updated < to_update {
        RolloutProgress::Waiting(format!(
            "Waiting for partitioned roll out to finish: {updated} out of {to_update} new pods \
             have been updated"
        ))
    } else if is_partitioned {
        RolloutProgress::Done(format!(
            "partitioned roll out complete: {updated} new pods have been updated..."
        ))
    } else if revision != object.str_at("status.currentRevision") {
        RolloutProgress::Waiting(format!(
            "waiting for statefulset rolling update to complete {updated} pods at revision \
             {revision}"
        ))
    } else {
        RolloutProgress::Done(format!(
            "statefulset rolling update complete {current} pods at revision {revision}..."
        ))
    })
}
