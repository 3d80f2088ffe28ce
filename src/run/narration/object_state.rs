//! Describes the current state of an object in a few lines.

use crate::api::ConditionStatus;
use crate::api::Event;
use crate::api::Kind;
use crate::api::Node;
use crate::api::Object;
use crate::api::ObjectKey;
use crate::api::Pod;
use crate::api::Resource as _;
use crate::api::Time;
use crate::api::pod_status::{ContainerState, ContainerStateTerminated, ContainerStatus};
use crate::api::well_known_constants;
use crate::kernel::SimTime;
use crate::observe::CommittedState;
use crate::observe::{format_quota_usage, status_columns};
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::verdict::ExplainText;

/// An object as kubectl names it.
pub fn name(kind: Kind, key: &ObjectKey) -> String {
    super::fact_sentence::object(kind, key)
}

/// Labels and values that describe an object among the others.
#[expect(clippy::wildcard_enum_match_arm, reason = "a kind without a description has none")]
pub fn rows(object: &Object, model: &CommittedState, lang: Lang) -> Vec<(&'static str, String)> {
    let label = |key: ExplainText| key.text(lang);
    let mut rows = Vec::new();
    match object {
        Object::Pod(pod) => {
            rows.push((label(ExplainText::Phase), phase(pod)));
            rows.push((label(ExplainText::Node), or_none(&pod.spec.node_name, lang)));
            rows.push((label(ExplainText::Conditions), conditions(&pod.status.conditions.0)));
            let all = containers(pod, lang).chain(pull_error(pod, model).map(str::to_owned));
            rows.extend(all.map(|text| (label(ExplainText::Containers), text)));
        }
        Object::Node(node) => {
            rows.push((label(ExplainText::Conditions), conditions(&node.status.conditions.0)));
            rows.push((label(ExplainText::Taints), taints(node, lang)));
        }
        Object::Deployment(it) => {
            let (wanted, status) = (it.spec.replicas, &it.status);
            let numbers =
                [wanted, status.replicas, status.ready_replicas, status.available_replicas];
            rows.push((label(ExplainText::Replicas), replicas(numbers, lang)));
            rows.push((label(ExplainText::Conditions), conditions(&status.conditions.0)));
        }
        Object::ReplicaSet(it) => {
            let status = &it.status;
            let numbers = [
                it.spec.replicas,
                status.replicas,
                status.ready_replicas,
                status.available_replicas,
            ];
            rows.push((label(ExplainText::Replicas), replicas(numbers, lang)));
        }
        Object::EndpointSlice(slice) => {
            let ready = slice.endpoints.iter().filter(|endpoint| endpoint.conditions.ready).count();
            rows.push((
                label(ExplainText::Endpoints),
                format!("{ready}/{}", slice.endpoints.len()),
            ));
        }
        Object::PodDisruptionBudget(it) => {
            let status = &it.status;
            let args = [
                ("healthy", status.current_healthy.to_string()),
                ("desired", status.desired_healthy.to_string()),
                ("allowed", status.disruptions_allowed.to_string()),
            ];
            rows.push((label(ExplainText::Budget), ExplainText::BudgetText.fill(lang, &args)));
            rows.push((label(ExplainText::Conditions), conditions(&status.conditions.0)));
        }
        Object::ResourceQuota(it) => rows.push((label(ExplainText::Used), format_quota_usage(it))),
        _ => {
            if let Some(it) = object.progress() {
                let numbers = [it.wanted, it.have, it.ready, it.available];
                rows.push((label(ExplainText::Replicas), replicas(numbers, lang)));
            }
            // None of the columns that are told depends on the moment.
            let columns = status_columns(object, Time(SimTime::ZERO));
            if !columns.is_empty() {
                rows.push((label(ExplainText::Columns), columns.join(", ")));
                let all = object.conditions().filter(|all| !all.is_empty());
                rows.extend(all.map(|all| (label(ExplainText::Conditions), conditions(&all.0))));
            }
        }
    }
    let links = super::storage_wait_reason::links(object, model, lang);
    rows.extend(links.into_iter().map(|text| (label(ExplainText::Storage), text)));
    if object.meta().is_terminating() {
        rows.push((label(ExplainText::DeletionMark), "deletionTimestamp".to_owned()));
    }
    rows
}

fn or_none(text: &str, lang: Lang) -> String {
    if text.is_empty() { ExplainText::None.text(lang).to_owned() } else { text.to_owned() }
}

fn taints(node: &Node, lang: Lang) -> String {
    let taints = node.spec.taints.iter().map(|it| format!("{}:{}", it.key, it.effect.name()));
    or_none(&taints.collect::<Vec<_>>().join(", "), lang)
}

/// The phase; a pod that is being deleted says so, as in kubectl's table.
fn phase(pod: &Pod) -> String {
    let phase = format!("{:?}", pod.status.phase);
    if pod.metadata.is_terminating() { format!("{phase}, Terminating") } else { phase }
}

fn replicas([wanted, have, ready, available]: [i32; 4], lang: Lang) -> String {
    let args = [
        ("wanted", wanted.to_string()),
        ("have", have.to_string()),
        ("ready", ready.to_string()),
        ("available", available.to_string()),
    ];
    ExplainText::ReplicasText.fill(lang, &args)
}

fn conditions(all: &[crate::api::Condition]) -> String {
    let one = |condition: &crate::api::Condition| {
        let why = [condition.reason.as_str(), condition.message.as_str()];
        let why: Vec<&str> = why.into_iter().filter(|part| !part.is_empty()).collect();
        let is_trouble = [
            well_known_constants::REPLICA_FAILURE,
            well_known_constants::DISRUPTION_TARGET,
            "Failed".into(),
        ];
        let is_true = condition.status == ConditionStatus::True;
        let healthy = why.is_empty() || is_true && !is_trouble.contains(&condition.kind);
        let text = format!("{}={:?}", condition.kind, condition.status);
        if healthy { text } else { format!("{text} ({})", why.join(": ")) }
    };
    all.iter().map(one).collect::<Vec<_>>().join(", ")
}

/// Init containers that ended well are done with.
fn containers(pod: &Pod, lang: Lang) -> impl Iterator<Item = String> {
    let done = |status: &&ContainerStatus| {
        status.state.terminated.as_ref().is_some_and(|end| end.exit_code == 0)
    };
    let init = pod.status.init_container_statuses.iter().filter(move |own| !done(own));
    init.chain(&pod.status.container_statuses).map(move |status| {
        let args = [
            ("name", status.name.to_string()),
            ("state", container(&status.state, lang)),
            ("count", status.restart_count.to_string()),
        ];
        let text = ExplainText::Restarts.fill(lang, &args);
        match &status.last_state.terminated {
            Some(end) => {
                ExplainText::LastRun.fill(lang, &[("text", text), ("why", how_it_ended(end))])
            }
            None => text,
        }
    })
}

/// `OOMKilled, 137`; `Error, 1, "no database"`.
fn how_it_ended(end: &ContainerStateTerminated) -> String {
    match end.message.trim() {
        "" => format!("{}, {}", end.reason, end.exit_code),
        words => format!("{}, {}, {words:?}", end.reason, end.exit_code),
    }
}

fn container(state: &ContainerState, lang: Lang) -> String {
    if let Some(waiting) = &state.waiting {
        return ExplainText::Waiting.fill(lang, &[("why", waiting.reason.as_str())]);
    }
    if let Some(ended) = &state.terminated {
        return ExplainText::Ended.fill(lang, &[("why", how_it_ended(ended))]);
    }
    ExplainText::Running.text(lang).to_owned()
}

/// Why a pod is not ready, in Kubernetes' own words: what holds a container back, how it ended
/// last, or what its node says of its volumes.
pub fn why_not_ready(pod: &Pod, model: &CommittedState) -> String {
    let status = &pod.status;
    let init = status.init_container_statuses.iter().map(|own| ("Init:", own));
    let others = status.container_statuses.iter().map(|own| ("", own));
    if let Some(trouble) = init.chain(others).find_map(|(stage, own)| trouble(stage, own)) {
        let cause = pull_error(pod, model).and_then(|error| error.rsplit(": ").next());
        let cause = cause.map(|cause| format!(" ({cause})")).unwrap_or_default();
        return format!("{}, {trouble}{cause}", phase(pod));
    }
    if let Some(told) = volume_trouble(pod, model) {
        return format!("{}, {}: {}", phase(pod), told.reason, told.message);
    }
    let waiting = status.container_statuses.iter().find_map(|own| own.state.waiting.as_ref());
    if let Some(waiting) = waiting {
        return format!("{}, {}", phase(pod), waiting.reason);
    }
    let condition = |kind: &str| {
        status.conditions.get(kind).filter(|found| found.status != ConditionStatus::True)
    };
    let found = condition(&well_known_constants::POD_SCHEDULED)
        .or_else(|| condition(&well_known_constants::READY));
    match found {
        Some(found) if !found.reason.is_empty() => {
            format!("{}, {}: {}", phase(pod), found.reason, found.message)
        }
        _ => phase(pod),
    }
}

/// What is wrong with one container; none when it runs, or waits for its turn.
fn trouble(stage: &str, status: &ContainerStatus) -> Option<String> {
    let (name, state) = (&status.name, &status.state);
    if let Some(end) = state.terminated.as_ref().filter(|end| end.exit_code != 0) {
        return Some(format!("{stage}{name}: {}", how_it_ended(end)));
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
    let end = end.map(|end| format!(" ({})", how_it_ended(end))).unwrap_or_default();
    Some(format!("{stage}{}{message}{end}", waiting.reason))
}

/// The error behind a pod's ImagePullBackOff: only the Event of the failed pull has it.
fn pull_error<'m>(pod: &Pod, model: &'m CommittedState) -> Option<&'m str> {
    let all = pod.status.init_container_statuses.iter().chain(&pod.status.container_statuses);
    all.filter_map(|own| own.state.waiting.as_ref())
        .find(|own| own.reason == "ImagePullBackOff")?;
    let told = model.in_namespace(Kind::Event, &pod.metadata.namespace).filter_map(Event::of);
    let failed = told.filter(|told| {
        told.involved_object.uid == pod.metadata.uid
            && told.message.contains("Failed to pull image")
    });
    failed.max_by_key(|told| told.last_timestamp).map(|told| told.message.as_str())
}

/// The newest Event about a volume that a pod without an address waits for.
fn volume_trouble<'m>(pod: &Pod, model: &'m CommittedState) -> Option<&'m Event> {
    if !pod.status.pod_ip.is_empty() || pod.spec.volumes.is_empty() {
        return None;
    }
    let told = model.in_namespace(Kind::Event, &pod.metadata.namespace).filter_map(Event::of);
    let of_pod = told.filter(|told| {
        told.involved_object.uid == pod.metadata.uid
            && ["FailedMount", "FailedAttachVolume"].contains(&told.reason.as_str())
    });
    of_pod.max_by_key(|told| told.last_timestamp).map(AsRef::as_ref)
}
