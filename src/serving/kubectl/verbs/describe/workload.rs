//! The descriptions of workloads, autoscalers and disruption budgets.

use prova_apimachinery::time;
use prova_kernel::StableSort as _;
use serde_json::Value;

use crate::context::Context;
use crate::error::{Result, VerbResultExt};
use crate::go_formatting::{join, non_empty_or};
use crate::json_field_access::JsonFieldAccess;
use crate::verbs::describe::output_templates::{
    LABELS_AND_ANNOTATIONS, METADATA, NAME_AND_NAMESPACE, fill_template, fill_template_per_item,
    format_controlled_by, format_list_section,
};
use crate::verbs::describe::pod::describe_pod_template;
use crate::verbs::{rollout, target_pod};
use crate::{label_selector_text, resource_discovery};

const CREATED: &str = "CreationTimestamp:\t{metadata.creationTimestamp:time}\n";

fn format_conditions(object: &Value) -> String {
    let heading = "Conditions:\n  Type\tStatus\tReason\n  ----\t------\t------\n";
    format_list_section(object, "status.conditions", heading, "  {type} \t{status}\t{reason}\n")
}

/// The objects that a workload controls.
fn list_owned_objects(
    cx: &mut Context<'_>,
    owner: &Value,
    api_version: &str,
    plural: &str,
) -> Result<Vec<Value>> {
    let mut objects = cx.list(
        &resource_discovery::resource_path(api_version, plural, owner.namespace(), ""),
        &label_selector_text::pod_selector(owner),
        "",
    )?;
    objects.retain(|object| target_pod::is_controlled_by(object, owner));
    Ok(objects)
}

/// Formats the number of a workload's pods in each phase, along with its pod template.
fn describe_pods_and_template(cx: &mut Context<'_>, owner: &Value) -> Result<String> {
    let pods = list_owned_objects(cx, owner, "v1", "pods")?;
    let [running, waiting, succeeded, failed] = ["Running", "Pending", "Succeeded", "Failed"]
        .map(|phase| pods.iter().filter(|pod| pod.str_at("status.phase") == phase).count());
    let template = describe_pod_template(owner.value_at("spec.template"));
    Ok(format!(
        "Pods Status:\t{running} Running / {waiting} Waiting / {succeeded} Succeeded / {failed} \
         Failed\n{template}"
    ))
}

pub(super) fn describe_deployment(cx: &mut Context<'_>, object: &Value) -> Result<String> {
    let mut text =
        fill_template(object, &[NAME_AND_NAMESPACE, CREATED, LABELS_AND_ANNOTATIONS].concat());
    text += &fill_template(
        object,
        "Selector:\t{spec.selector:selector}\nReplicas:\t{spec.replicas|0} desired | \
         {status.updatedReplicas|0} updated | {status.replicas|0} total | \
         {status.availableReplicas|0} available | {status.unavailableReplicas|0} \
         unavailable\nStrategyType:\t{spec.strategy.type}\nMinReadySeconds:\t{spec.\
         minReadySeconds|0}\n?RollingUpdateStrategy:\t{spec.strategy.rollingUpdate.\
         maxUnavailable} max unavailable, {spec.strategy.rollingUpdate.maxSurge} max surge\n",
    );
    text += &(describe_pod_template(object.value_at("spec.template")) + &format_conditions(object));
    let mut old = list_owned_objects(cx, object, "apps/v1", "replicasets")
        .catch_failure()?
        .unwrap_or_default();
    if !old.is_empty() {
        old.stable_sort_by_key(|set| {
            (set.display_at("metadata.creationTimestamp"), set.name().to_owned())
        });
        let new = old.iter().position(|set| {
            rollout::is_same_pod_template(
                set.value_at("spec.template"),
                object.value_at("spec.template"),
            )
        });
        let new = Vec::from_iter(new.map(|index| old.remove(index)));
        for (title, sets) in [("OldReplicaSets", old), ("NewReplicaSet", new)] {
            let sets = sets.iter().map(|set| {
                fill_template(
                    set,
                    "{metadata.name} ({status.replicas|0}/{spec.replicas|0} replicas created)",
                )
            });
            text += &format!("{title}:\t{}\n", non_empty_or(&join(sets, ", "), "<none>"));
        }
    }
    Ok(text)
}

pub(super) fn describe_replica_set(cx: &mut Context<'_>, object: &Value) -> Result<String> {
    let selector = format!(
        "Selector:\t{}\n",
        non_empty_or(&label_selector_text::pod_selector(object), "<none>")
    );
    let replicas = fill_template(
        object,
        "Replicas:\t{status.replicas|0} current / {spec.replicas|0} desired\n",
    );
    let rest = describe_pods_and_template(cx, object)?;
    Ok([
        fill_template(object, NAME_AND_NAMESPACE),
        selector,
        fill_template(object, LABELS_AND_ANNOTATIONS),
        format_controlled_by(object),
        replicas,
        rest,
        format_conditions(object),
    ]
    .concat())
}

pub(super) fn describe_stateful_set(cx: &mut Context<'_>, object: &Value) -> Result<String> {
    let details = "Replicas:\t{spec.replicas|0} desired | {status.replicas|0} total\nUpdate \
                   Strategy:\t{spec.updateStrategy.type}\n?  \
                   Partition:\t{spec.updateStrategy.rollingUpdate.partition}\n?  \
                   MaxUnavailable:\t{spec.updateStrategy.rollingUpdate.maxUnavailable}\n";
    let mut text = fill_template(
        object,
        &[
            NAME_AND_NAMESPACE,
            CREATED,
            "Selector:\t{spec.selector:selector}\n",
            LABELS_AND_ANNOTATIONS,
            details,
        ]
        .concat(),
    );
    text += &describe_pods_and_template(cx, object)?;
    text += if object.array_at("spec.volumeClaimTemplates").is_empty() {
        "Volume Claims:\t<none>\n"
    } else {
        "Volume Claims:\n"
    };
    let claim = "  Name:\t{metadata.name}\n  StorageClass:\t{spec.storageClassName}\n  \
                 Labels:\t{metadata.labels:labels}\n  \
                 Annotations:\t{metadata.annotations:labels}\n  \
                 Capacity:\t{spec.resources.requests.storage|<default>}\n  Access \
                 Modes:\t{spec.accessModes|[]}\n";
    Ok(text + &fill_template_per_item(object, "spec.volumeClaimTemplates", claim))
}

pub(super) fn describe_daemon_set(cx: &mut Context<'_>, object: &Value) -> Result<String> {
    let selectors = "Selector:\t{spec.selector:selector}\nNode-Selector:\t{spec.template.spec.\
                     nodeSelector:set}\n";
    let counts = fill_template(
        &object["status"],
        "Desired Number of Nodes Scheduled: {desiredNumberScheduled|0}\nCurrent Number of Nodes \
         Scheduled: {currentNumberScheduled|0}\nNumber of Nodes Scheduled with Up-to-date Pods: \
         {updatedNumberScheduled|0}\nNumber of Nodes Scheduled with Available Pods: \
         {numberAvailable|0}\nNumber of Nodes Misscheduled: {numberMisscheduled|0}\n",
    );
    Ok(fill_template(object, &[NAME_AND_NAMESPACE, selectors, LABELS_AND_ANNOTATIONS].concat())
        + &counts
        + &describe_pods_and_template(cx, object)?)
}

pub(super) fn describe_job(_: &mut Context<'_>, job: &Value) -> Result<String> {
    let mut text = fill_template(
        job,
        &[NAME_AND_NAMESPACE, "Selector:\t{spec.selector:selector}\n", LABELS_AND_ANNOTATIONS]
            .concat(),
    ) + &format_controlled_by(job);
    text += &fill_template(
        job,
        "?Parallelism:\t{spec.parallelism}\nCompletions:\t{spec.completions|<unset>}\n?Completion \
         Mode:\t{spec.completionMode}\n?Suspend:\t{spec.suspend}\n?Backoff \
         Limit:\t{spec.backoffLimit}\n?TTL Seconds After \
         Finished:\t{spec.ttlSecondsAfterFinished}\n?Start \
         Time:\t{status.startTime:time}\n?Completed At:\t{status.completionTime:time}\n",
    );
    if let [Some((start, _)), Some((end, _))] =
        ["status.startTime", "status.completionTime"].map(|path| time::parse(job.str_at(path)))
    {
        text += &format!("Duration:\t{}\n", time::human_duration(end - start));
    }
    text += &fill_template(
        job,
        "?Active Deadline Seconds:\t{spec.activeDeadlineSeconds}s\nPods \
         Statuses:\t{status.active|0} Active",
    );
    text += &(fill_template(job, "? ({status.ready} Ready)")
        + &fill_template(job, " / {status.succeeded|0} Succeeded / {status.failed|0} Failed\n"));
    if job.str_at("spec.completionMode") == "Indexed" {
        text += &fill_template(job, "Completed Indexes:\t{status.completedIndexes|<none>}\n");
    }
    Ok(text + &describe_pod_template(job.value_at("spec.template")))
}

pub(super) fn describe_cron_job(_: &mut Context<'_>, object: &Value) -> Result<String> {
    let mut text = fill_template(object, METADATA);
    text += &fill_template(
        &object["spec"],
        "Schedule:\t{schedule}\nConcurrency \
         Policy:\t{concurrencyPolicy}\nSuspend:\t{suspend:bool|<unset>}\nSuccessful Job History \
         Limit:\t{successfulJobsHistoryLimit|<unset>}\nFailed Job History \
         Limit:\t{failedJobsHistoryLimit|<unset>}\n",
    );
    text += &format!(
        "Starting Deadline Seconds:\t{}\n",
        non_empty_or(&fill_template(object, "?{spec.startingDeadlineSeconds}s"), "<unset>")
    );
    let job = object.value_at("spec.jobTemplate.spec");
    text += &fill_template(
        job,
        "Selector:\t{selector:selector|<unset>}\nParallelism:\t{parallelism|<unset>}\nCompletions:\
         \t{completions|<unset>}\n?Active Deadline Seconds:\t{activeDeadlineSeconds}s\n",
    );
    text += &(describe_pod_template(&job["template"])
        + &fill_template(object, "Last Schedule Time:\t{status.lastScheduleTime:time|<unset>}\n"));
    let active = join(object.array_at("status.active").iter().map(|job| job.str_at("name")), ", ");
    Ok(format!("{text}Active Jobs:\t{}\n", non_empty_or(&active, "<none>")))
}

pub(super) fn describe_disruption_budget(_: &mut Context<'_>, object: &Value) -> Result<String> {
    let details = "?Min available:\t{spec.minAvailable}\n?Max \
         unavailable:\t{spec.maxUnavailable}\nSelector:\t{spec.selector:selector|<unset>}\nStatus:\
         \n    Allowed disruptions:\t{status.disruptionsAllowed|0}\n    \
         Current:\t{status.currentHealthy|0}\n    Desired:\t{status.desiredHealthy|0}\n    \
         Total:\t{status.expectedPods|0}\n";
    Ok(fill_template(object, &[NAME_AND_NAMESPACE, details].concat()))
}

pub(super) fn describe_autoscaler(cx: &mut Context<'_>, object: &Value) -> Result<String> {
    let object = &cx.get(&resource_discovery::resource_path(
        "autoscaling/v2",
        "horizontalpodautoscalers",
        object.namespace(),
        object.name(),
    ))?;
    let reference = "Reference:\t{spec.scaleTargetRef.kind}/{spec.scaleTargetRef.name}\nMetrics:\
                     \t( current / target )\n";
    let mut text = fill_template(object, &[METADATA, CREATED, reference].concat());
    for (index, spec) in object.array_at("spec.metrics").iter().enumerate() {
        text += &format_metric(spec, &object.value_at("status.currentMetrics")[index]);
    }
    text += &fill_template(
        &object["spec"],
        "Min replicas:\t{minReplicas|<unset>}\nMax \
         replicas:\t{maxReplicas}\n?{behavior:if}Behavior:\n",
    );
    for (title, path) in
        [("Scale Up", "spec.behavior.scaleUp"), ("Scale Down", "spec.behavior.scaleDown")]
    {
        let rules = object.value_at(path);
        if !rules.is_null() {
            text += &format!(
                "  {title}:\n{}",
                fill_template(
                    rules,
                    "?    Stabilization Window: {stabilizationWindowSeconds} seconds\n"
                )
            );
            let heading =
                fill_template(rules, "    Select Policy: {selectPolicy|Max}\n    Policies:\n");
            text += &format_list_section(
                rules,
                "policies",
                &heading,
                "      - Type: {type}\tValue: {value}\tPeriod: {periodSeconds} seconds\n",
            );
        }
    }
    text += &fill_template(
        object,
        "{spec.scaleTargetRef.kind} pods:\t{status.currentReplicas|0} current / \
         {status.desiredReplicas|0} desired\n",
    );
    let heading = "Conditions:\n  Type\tStatus\tReason\tMessage\n  ----\t------\t------\t-------\n";
    Ok(text
        + &format_list_section(
            object,
            "status.conditions",
            heading,
            "  {type}\t{status}\t{reason}\t{message}\n",
        ))
}

fn format_metric(spec: &Value, status: &Value) -> String {
    let (key, title) = match spec.str_at("type") {
        "Resource" => ("resource", "resource {name} on pods"),
        "ContainerResource" => {
            ("containerResource", "resource {name} of container \"{container}\" on pods")
        }
        "Pods" => ("pods", "\"{metric.name}\" on pods"),
        "Object" => {
            ("object", "\"{metric.name}\" on {describedObject.kind}/{describedObject.name}")
        }
        _ => ("external", "\"{metric.name}\""),
    };
    let (target, current) = (&spec[key]["target"], &status[key]["current"]);
    let field = if target.has_value_at("averageValue") { "averageValue" } else { "value" };
    let (note, current, target) = match (key, field) {
        ("resource" | "containerResource", "value") => (
            "  (as a percentage of request)",
            fill_template(current, "?{averageUtilization}% ({averageValue})"),
            non_empty_or(&fill_template(target, "?{averageUtilization}%"), "<auto>").to_owned(),
        ),
        ("object" | "external", "value") => {
            (" (target value)", current.display_at(field), target.display_at(field))
        }
        ("object" | "external", _) => {
            (" (target average value)", current.display_at(field), target.display_at(field))
        }
        _ => ("", current.display_at(field), target.display_at(field)),
    };
    format!(
        "  {}{note}:\t{} / {target}\n",
        fill_template(&spec[key], title),
        non_empty_or(&current, "<unknown>")
    )
}
