//! `kubectl rollout status`.
//!
//! Source: kubernetes/kubectl:pkg/polymorphichelpers/rollout_status.go.

use serde_json::Value;

use crate::context::Context;
use crate::error::{Result, fail};
use crate::go_formatting::quote;
use crate::json_field_access::Json;
use crate::verbs::rollout::{REVISION, USAGE, group_kind, select};
use crate::verbs::{FILES, Verb, wait};

pub(in crate::verbs) const STATUS: Verb = Verb {
    name: "rollout status",
    aliases: &[],
    usage: USAGE,
    summary: "Show the status of a rollout, and wait for its end",
    flags: &[FILES, "l/selector= revision=int timeout=duration w/watch"],
    run,
};

enum Progress {
    Waiting(String),
    Done(String),
}

fn run(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    let selection = select(cx)?;
    cx.visit(&selection, |cx, item| {
        let progress = match group_kind(item).as_str() {
            "Deployment.apps" => deployment,
            "DaemonSet.apps" => daemon_set,
            "StatefulSet.apps" => stateful_set,
            other => return fail(format!("no status viewer has been implemented for {other}")),
        };
        let deadline = cx.deadline(args.duration_nanos("timeout").unwrap_or(0));
        let has_ended =
            cx.await_object(&item.collection(), &item.name, deadline, &mut |cx, object| {
                let Some(object) = object else { return fail("object has been deleted") };
                let running =
                    object.annotation(REVISION).and_then(|text| text.parse().ok()).unwrap_or(0);
                if let Some(wanted) = args.int("revision").filter(|wanted| {
                    object["kind"] == "Deployment" && ![0, running].contains(wanted)
                }) {
                    return fail(format!(
                        "desired revision ({wanted}) is different from the running revision \
                         ({running})"
                    ));
                } else if !["", "RollingUpdate"].contains(&object.text("spec.updateStrategy.type"))
                {
                    return fail(
                        "rollout status is only available for RollingUpdate strategy type",
                    );
                }
                match progress(object)? {
                    Progress::Waiting(text) => cx.say(text + "...").map(|()| args.is_off("watch")),
                    Progress::Done(text) => cx.say(text).map(|()| true),
                }
            })?;
        if has_ended { Ok(()) } else { fail(wait::TIMED_OUT) }
    })
}

fn is_observed(object: &Value) -> bool {
    object.int("metadata.generation") <= object.int("status.observedGeneration")
}

fn deployment(object: &Value) -> Result<Progress> {
    let name = quote(object.name());
    let [total, updated, available] =
        ["replicas", "updatedReplicas", "availableReplicas"].map(|key| object["status"].int(key));
    let wanted = object.int("spec.replicas");
    let is_late =
        |c: &Value| c["type"] == "Progressing" && c["reason"] == "ProgressDeadlineExceeded";
    let reason = if !is_observed(object) {
        return Ok(Progress::Waiting(
            "Waiting for deployment spec update to be observed".to_owned(),
        ));
    } else if object.list("status.conditions").iter().any(is_late) {
        return fail(format!("deployment {name} exceeded its progress deadline"));
    } else if updated < wanted {
        format!("{updated} out of {wanted} new replicas have been updated")
    } else if total > updated {
        format!("{} old replicas are pending termination", total.saturating_sub(updated))
    } else if available < updated {
        format!("{available} of {updated} updated replicas are available")
    } else {
        return Ok(Progress::Done(format!("deployment {name} successfully rolled out")));
    };
    Ok(Progress::Waiting(format!("Waiting for deployment {name} rollout to finish: {reason}")))
}

fn daemon_set(object: &Value) -> Result<Progress> {
    let name = quote(object.name());
    let [wanted, updated, available] =
        ["desiredNumberScheduled", "updatedNumberScheduled", "numberAvailable"]
            .map(|key| object["status"].int(key));
    let reason = if !is_observed(object) {
        return Ok(Progress::Waiting(
            "Waiting for daemon set spec update to be observed".to_owned(),
        ));
    } else if updated < wanted {
        format!("{updated} out of {wanted} new pods have been updated")
    } else if available < wanted {
        format!("{available} of {wanted} updated pods are available")
    } else {
        return Ok(Progress::Done(format!("daemon set {name} successfully rolled out")));
    };
    Ok(Progress::Waiting(format!("Waiting for daemon set {name} rollout to finish: {reason}")))
}

fn stateful_set(object: &Value) -> Result<Progress> {
    let [ready, updated, current] = ["readyReplicas", "updatedReplicas", "currentReplicas"]
        .map(|key| object["status"].int(key));
    let (wanted, revision) = (object.int("spec.replicas"), object.text("status.updateRevision"));
    let to_update =
        wanted.saturating_sub(object.int("spec.updateStrategy.rollingUpdate.partition"));
    let is_partitioned = object.has("spec.updateStrategy.rollingUpdate");
    Ok(if !is_observed(object) || object.int("status.observedGeneration") == 0 {
        Progress::Waiting("Waiting for statefulset spec update to be observed".to_owned())
    } else if ready < wanted {
        Progress::Waiting(format!("Waiting for {} pods to be ready", wanted.saturating_sub(ready)))
    } else if is_partitioned && updated < to_update {
        Progress::Waiting(format!(
            "Waiting for partitioned roll out to finish: {updated} out of {to_update} new pods \
             have been updated"
        ))
    } else if is_partitioned {
        Progress::Done(format!(
            "partitioned roll out complete: {updated} new pods have been updated..."
        ))
    } else if revision != object.text("status.currentRevision") {
        Progress::Waiting(format!(
            "waiting for statefulset rolling update to complete {updated} pods at revision \
             {revision}"
        ))
    } else {
        Progress::Done(format!(
            "statefulset rolling update complete {current} pods at revision {revision}..."
        ))
    })
}
