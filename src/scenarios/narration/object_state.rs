//! Describes the current state of an object in a few lines.

use crate::api::pod_status::{ContainerState, ContainerStateTerminated, ContainerStatus};
use crate::api::{
    ConditionStatus, Event, Kind, Node, Object, ObjectKey, Pod, Resource as _, Time,
    well_known_constants,
};
use crate::api::{PersistentVolumeClaim, Str};
use crate::kernel::SimTime;
use crate::observe::{CommittedState, format_quota_usage, status_columns};
use crate::simulation_texts::verdict::ExplainText;
use crate::simulation_texts::verdict::StorageStatusText;
use crate::simulation_texts::{Key as _, Lang};

/// Formats an object name in kubectl style.
pub fn name(kind: Kind, key: &ObjectKey) -> String {
    super::fact_sentence::object_name(kind, key)
}

/// Describes an object's state as (label, value) rows.
#[expect(clippy::wildcard_enum_match_arm, reason = "other kinds have no description")]
pub fn rows(object: &Object, model: &CommittedState, lang: Lang) -> Vec<(&'static str, String)> {
    let mut rows = Vec::new();
    match object {
        Object::Pod(pod) => {
            rows.push((ExplainText::Phase, format_phase(pod)));
            rows.push((ExplainText::Node, text_or_none_label(&pod.spec.node_name, lang)));
            rows.push((ExplainText::Conditions, format_conditions(&pod.status.conditions.0)));
            let all = describe_containers(pod, lang).chain(
                pull_error(pod, model).or_else(|| failed_probe(pod, model)).map(str::to_owned),
            );
            rows.extend(all.map(|text| (ExplainText::Containers, text)));
        }
        Object::Node(node) => {
            rows.push((ExplainText::Conditions, format_conditions(&node.status.conditions.0)));
            rows.push((ExplainText::Taints, format_taints(node, lang)));
        }
        Object::Deployment(deployment) => {
            let (desired, status) = (deployment.spec.replicas, &deployment.status);
            let numbers =
                [desired, status.replicas, status.ready_replicas, status.available_replicas];
            rows.push((ExplainText::Replicas, format_replicas(numbers, lang)));
            rows.push((ExplainText::Conditions, format_conditions(&status.conditions.0)));
        }
        Object::ReplicaSet(set) => {
            let status = &set.status;
            let numbers = [
                set.spec.replicas,
                status.replicas,
                status.ready_replicas,
                status.available_replicas,
            ];
            rows.push((ExplainText::Replicas, format_replicas(numbers, lang)));
        }
        Object::EndpointSlice(slice) => {
            let ready = slice.endpoints.iter().filter(|endpoint| endpoint.conditions.ready).count();
            rows.push((ExplainText::Endpoints, format!("{ready}/{}", slice.endpoints.len())));
        }
        Object::PodDisruptionBudget(budget) => {
            let status = &budget.status;
            let args = [
                ("healthy", status.current_healthy.to_string()),
                ("desired", status.desired_healthy.to_string()),
                ("allowed", status.disruptions_allowed.to_string()),
            ];
            rows.push((ExplainText::Budget, ExplainText::BudgetText.fill(lang, &args)));
            rows.push((ExplainText::Conditions, format_conditions(&status.conditions.0)));
        }
        Object::ResourceQuota(quota) => rows.push((ExplainText::Used, format_quota_usage(quota))),
        _ => {
            if let Some(progress) = object.progress() {
                let numbers = [progress.wanted, progress.have, progress.ready, progress.available];
                rows.push((ExplainText::Replicas, format_replicas(numbers, lang)));
            }
            // None of the displayed columns depends on the time.
            let columns = status_columns(object, Time(SimTime::ZERO));
            if !columns.is_empty() {
                rows.push((ExplainText::Columns, columns.join(", ")));
                let all = object.conditions().filter(|all| !all.is_empty());
                rows.extend(all.map(|all| (ExplainText::Conditions, format_conditions(&all.0))));
            }
        }
    }
    rows.extend(
        bound_claims(object, model, lang).into_iter().map(|text| (ExplainText::Storage, text)),
    );
    if object.meta().is_terminating() {
        rows.push((ExplainText::DeletionMark, "deletionTimestamp".to_owned()));
    }
    rows.into_iter().map(|(label, value)| (label.text(lang), value)).collect()
}

/// Describes the volume that is bound to a claim, or to each claim of a pod. Unbound claims are skipped,
/// because the diagnosis reports them.
fn bound_claims(object: &Object, model: &CommittedState, lang: Lang) -> Vec<String> {
    let meta = object.meta();
    let mut names: Vec<Str> =
        object.as_kind::<Pod>().into_iter().flat_map(|pod| pod.claim_names()).collect();
    names.extend((object.kind() == Kind::PersistentVolumeClaim).then(|| meta.name.clone()));
    let describe = |name: Str| {
        let claim = model.get(
            Kind::PersistentVolumeClaim,
            &ObjectKey::new(meta.namespace.clone(), name.clone()),
        )?;
        let volume = &claim.as_kind::<PersistentVolumeClaim>()?.spec.volume_name;
        (!volume.is_empty()).then(|| {
            StorageStatusText::Bound.fill(lang, &[("claim", name.as_str()), ("volume", volume)])
        })
    };
    names.into_iter().filter_map(describe).collect()
}

fn text_or_none_label(text: &str, lang: Lang) -> String {
    if text.is_empty() { ExplainText::None.text(lang).to_owned() } else { text.to_owned() }
}

fn format_taints(node: &Node, lang: Lang) -> String {
    let taints =
        node.spec.taints.iter().map(|taint| format!("{}:{}", taint.key, taint.effect.name()));
    text_or_none_label(&taints.collect::<Vec<_>>().join(", "), lang)
}

/// The pod phase, with `Terminating` if the pod is being deleted.
fn format_phase(pod: &Pod) -> String {
    let phase = format!("{:?}", pod.status.phase);
    if pod.metadata.is_terminating() { format!("{phase}, Terminating") } else { phase }
}

fn format_replicas([desired, current, ready, available]: [i32; 4], lang: Lang) -> String {
    let args = [
        ("wanted", desired.to_string()),
        ("have", current.to_string()),
        ("ready", ready.to_string()),
        ("available", available.to_string()),
    ];
    ExplainText::ReplicasText.fill(lang, &args)
}

fn format_conditions(all: &[crate::api::Condition]) -> String {
    let describe = |condition: &crate::api::Condition| {
        let details = [condition.reason.as_str(), condition.message.as_str()];
        let details: Vec<&str> = details.into_iter().filter(|part| !part.is_empty()).collect();
        let negative_types = [
            well_known_constants::REPLICA_FAILURE,
            well_known_constants::DISRUPTION_TARGET,
            "Failed".into(),
        ];
        let is_true = condition.status == ConditionStatus::True;
        let healthy = details.is_empty() || is_true && !negative_types.contains(&condition.kind);
        let text = format!("{}={:?}", condition.kind, condition.status);
        if healthy { text } else { format!("{text} ({})", details.join(": ")) }
    };
    all.iter().map(describe).collect::<Vec<_>>().join(", ")
}

/// Describes each container, skipping completed init containers.
fn describe_containers(pod: &Pod, lang: Lang) -> impl Iterator<Item = String> {
    let done = |status: &&ContainerStatus| {
        status.state.terminated.as_ref().is_some_and(|end| end.exit_code == 0)
    };
    let init = pod.status.init_container_statuses.iter().filter(move |container| !done(container));
    init.chain(&pod.status.container_statuses).map(move |status| {
        let args = [
            ("name", status.name.to_string()),
            ("state", describe_container_state(&status.state, lang)),
            ("count", status.restart_count.to_string()),
        ];
        let text = ExplainText::Restarts.fill(lang, &args);
        match &status.last_state.terminated {
            Some(end) => ExplainText::LastRun
                .fill(lang, &[("text", text), ("why", describe_termination(end))]),
            None => text,
        }
    })
}

/// Formats a container's termination, such as `OOMKilled, 137` or `Error, 1, "no database"`.
fn describe_termination(end: &ContainerStateTerminated) -> String {
    match end.message.trim() {
        "" => format!("{}, {}", end.reason, end.exit_code),
        message => format!("{}, {}, {message:?}", end.reason, end.exit_code),
    }
}

fn describe_container_state(state: &ContainerState, lang: Lang) -> String {
    if let Some(waiting) = &state.waiting {
        return ExplainText::Waiting.fill(lang, &[("why", waiting.reason.as_str())]);
    }
    if let Some(ended) = &state.terminated {
        return ExplainText::Ended.fill(lang, &[("why", describe_termination(ended))]);
    }
    ExplainText::Running.text(lang).to_owned()
}

/// Explains why a pod is not ready, from container waiting reasons, the last termination or volume events.
pub fn explain_pod_not_ready(pod: &Pod, model: &CommittedState) -> String {
    let status = &pod.status;
    let init = status.init_container_statuses.iter().map(|container| ("Init:", container));
    let others = status.container_statuses.iter().map(|container| ("", container));
    if let Some(problem) =
        init.chain(others).find_map(|(prefix, container)| container_problem(prefix, container))
    {
        let cause = pull_error(pod, model)
            .and_then(|error| error.split(" [prova]").next()?.rsplit(": ").next());
        let cause = cause.or_else(|| failed_probe(pod, model));
        let cause = cause.map(|cause| format!(" ({cause})")).unwrap_or_default();
        return format!("{}, {problem}{cause}", format_phase(pod));
    }
    if let Some(event) = volume_failure_event(pod, model) {
        return format!("{}, {}: {}", format_phase(pod), event.reason, event.message);
    }
    let waiting =
        status.container_statuses.iter().find_map(|container| container.state.waiting.as_ref());
    if let Some(waiting) = waiting {
        return format!("{}, {}", format_phase(pod), waiting.reason);
    }
    let condition = |kind: &str| {
        status.conditions.get(kind).filter(|found| found.status != ConditionStatus::True)
    };
    let found = condition(&well_known_constants::POD_SCHEDULED)
        .or_else(|| condition(&well_known_constants::READY));
    match found {
        Some(found) if !found.reason.is_empty() => {
            let claims =
                pod.claim_names().map(|name| ObjectKey::new(pod.metadata.namespace.clone(), name));
            let volumes = claims.filter_map(|key| awaited_volume(&key, model));
            let causes = volumes.chain(failed_probe(pod, model).map(str::to_owned));
            let text = format!("{}, {}: {}", format_phase(pod), found.reason, found.message);
            causes.fold(text, |text, cause| format!("{text} ({cause})"))
        }
        _ => match model
            .get(Kind::Node, &ObjectKey::new("", pod.spec.node_name.clone()))
            .and_then(Node::of)
        {
            Some(node) if !node.status.conditions.is_true(&well_known_constants::READY) => {
                format!("{}, node/{} NotReady", format_phase(pod), node.metadata.name)
            }
            Some(_) | None => format_phase(pod),
        },
    }
}

/// Describes a container's problem, or `None` if it is running or starting normally.
fn container_problem(prefix: &str, status: &ContainerStatus) -> Option<String> {
    let (name, state) = (&status.name, &status.state);
    if let Some(end) = state.terminated.as_ref().filter(|end| end.exit_code != 0) {
        return Some(format!("{prefix}{name}: {}", describe_termination(end)));
    }
    let waiting = state.waiting.as_ref()?;
    if matches!(waiting.reason.as_str(), "" | "ContainerCreating" | "PodInitializing") {
        return None;
    }
    let message = match waiting.message.as_str() {
        "" => String::new(),
        message => format!(": {message}"),
    };
    let end = status.last_state.terminated.as_ref();
    let end = end.map(|end| format!(" ({})", describe_termination(end))).unwrap_or_default();
    Some(format!("{prefix}{}{message}{end}", waiting.reason))
}

/// The error that caused a pod's ImagePullBackOff. Only the failed pull's Event contains it.
fn pull_error<'m>(pod: &Pod, model: &'m CommittedState) -> Option<&'m str> {
    let all = pod.status.init_container_statuses.iter().chain(&pod.status.container_statuses);
    all.filter_map(|container| container.state.waiting.as_ref())
        .find(|waiting| waiting.reason == "ImagePullBackOff")?;
    let events = model.in_namespace(Kind::Event, &pod.metadata.namespace).filter_map(Event::of);
    let failed = events.filter(|event| {
        event.involved_object.uid == pod.metadata.uid
            && event.message.contains("Failed to pull image")
    });
    failed.max_by_key(|event| event.last_timestamp).map(|event| event.message.as_str())
}

/// Returns the Event message about the failed probe that made the kubelet kill a container. The container
/// status shows only an exit code, often 0.
pub(super) fn failed_probe<'m>(pod: &Pod, model: &'m CommittedState) -> Option<&'m str> {
    let mut statuses =
        pod.status.init_container_statuses.iter().chain(&pod.status.container_statuses);
    statuses.find_map(|status| {
        let last_run = status.last_state.terminated.as_ref()?;
        // The kubelet rate-limits a pod's Events, so an older Event is accepted if a signal could have ended
        // this run too.
        let may_be_killed =
            [0, 137, 143].contains(&last_run.exit_code) && last_run.reason != "OOMKilled";
        let prefix = format!("Container {} failed ", status.name);
        let mut events =
            model.in_namespace(Kind::Event, &pod.metadata.namespace).filter_map(Event::of);
        let kill = events.find(|event| {
            event.involved_object.uid == pod.metadata.uid
                && event.message.starts_with(prefix.as_str())
                && (may_be_killed || event.last_timestamp >= Some(last_run.started_at))
        });
        kill.map(|event| event.message.as_str())
    })
}

/// Names the volume and class of a claim that waits for one particular volume, because no Event reports them.
pub(super) fn awaited_volume(key: &ObjectKey, model: &CommittedState) -> Option<String> {
    let Object::PersistentVolumeClaim(claim) = model.get(Kind::PersistentVolumeClaim, key)? else {
        return None;
    };
    let (name, volume, class) = (&key.name, &claim.spec.volume_name, claim.class());
    let exists = model.get(Kind::PersistentVolume, &ObjectKey::new("", volume.clone())).is_some();
    let state = if exists { "" } else { " NotFound" };
    (!claim.is_bound() && !volume.is_empty()).then(|| {
        format!("pvc/{name}: volumeName \"{volume}\"{state}, storageClassName \"{class}\"")
    })
}

/// The latest volume Event for a pod that has no IP yet.
fn volume_failure_event<'m>(pod: &Pod, model: &'m CommittedState) -> Option<&'m Event> {
    if !pod.status.pod_ip.is_empty() || pod.spec.volumes.is_empty() {
        return None;
    }
    let events = model.in_namespace(Kind::Event, &pod.metadata.namespace).filter_map(Event::of);
    let of_pod = events.filter(|event| {
        event.involved_object.uid == pod.metadata.uid
            && ["FailedMount", "FailedAttachVolume"].contains(&event.reason.as_str())
    });
    of_pod.max_by_key(|event| event.last_timestamp).map(AsRef::as_ref)
}
