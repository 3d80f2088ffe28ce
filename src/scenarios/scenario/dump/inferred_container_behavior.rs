//! Infers program behavior from a dump's container statuses: crash-looping containers keep crashing, unready
//! ones stay unready, stuck pods stay stuck, and running jobs keep running.

use serde::Deserialize as _;
use serde_json::Value as Json;

use crate::api::{Kind, Quantity, Str, Time, Uid};
use crate::kernel::{OrderedMap, OrderedSet, Span};
use crate::wire::node_machine_messages::AppModelOverrides;

/// A duration longer than any simulation run.
const NEVER: Span = Span::hours(24 * 365 * 50);
/// A container that is still not ready after this time is assumed to be stuck.
const STUCK_AFTER_NANOS: u64 = 120_000_000_000;
/// The run time assumed for a container that started and exited within the same second. It is too short for
/// the container to become ready.
const SHORTEST_RUN: Span = Span::millis(10);
const IMAGE_PULL_ERRORS: [&str; 3] = ["ErrImagePull", "ImagePullBackOff", "ErrImageNeverPull"];

/// Container behavior, keyed by pod or controller UID and container name.
pub(super) type InferredBehaviors = OrderedMap<(Uid, Str), AppModelOverrides>;

#[derive(Default)]
pub(super) struct BehaviorCollector {
    /// Containers with non-default behavior, each with its pod's controller.
    unusual: Vec<((Uid, Str), Option<Uid>, AppModelOverrides)>,
    /// The run times of successful containers in nanoseconds, by controller.
    succeeded: Vec<((Uid, Str), u64)>,
    /// The number of pods of each controller.
    pods: OrderedMap<Uid, usize>,
    /// The controller of each Job.
    jobs: OrderedMap<Uid, Option<Uid>>,
    missing_images: OrderedSet<Str>,
    pub(super) stuck_pods: OrderedSet<Uid>,
}

impl BehaviorCollector {
    pub(super) fn add_object(&mut self, kind: Kind, json: &Json, dumped_at: u64) {
        if kind == Kind::Pod {
            self.add_pod(json, dumped_at);
        } else if kind == Kind::Job
            && let Some(job) = uid_at(json, &["metadata", "uid"])
        {
            self.jobs.entry(job).or_insert(controller_uid(json));
        }
    }

    fn add_pod(&mut self, pod: &Json, dumped_at: u64) {
        let controller = controller_uid(pod);
        for status in container_statuses(pod) {
            if let (Some(ran), Some(owner)) = (successful_run_nanos(status), controller) {
                self.succeeded.push(((owner, str_at(status, &["name"]).into()), ran));
            }
        }
        let Some(uid) = uid_at(pod, &["metadata", "uid"]) else { return };
        self.stuck_pods.extend(is_stuck_before_start(pod, dumped_at).then_some(uid));
        if let Some(owner) = controller {
            *self.pods.entry(owner).or_default() += 1;
        }
        for status in container_statuses(pod) {
            let name = str_at(status, &["name"]);
            if IMAGE_PULL_ERRORS.contains(&str_at(status, &["state", "waiting", "reason"])) {
                self.missing_images.insert(Str::from(container_image(pod, name)));
            }
            if let Some(behavior) = infer_behavior(pod, status, dumped_at) {
                self.unusual.push(((uid, name.into()), controller, behavior));
            }
        }
    }

    /// Returns the inferred behaviors and the images that cannot be pulled.
    pub(super) fn finish(self) -> (InferredBehaviors, OrderedSet<Str>) {
        // A Job's pods are grouped under its CronJob, if it has one.
        let top_owner = |owner: Uid| self.jobs.get(&owner).copied().flatten().unwrap_or(owner);
        let mut longest: OrderedMap<(Uid, Str), u64> = OrderedMap::new();
        for ((owner, name), ran) in self.succeeded {
            let entry = longest.entry((top_owner(owner), name)).or_default();
            *entry = ran.max(*entry);
        }
        let mut behaviors = InferredBehaviors::new();
        let mut crashes: OrderedMap<(Uid, Str), (usize, AppModelOverrides)> = OrderedMap::new();
        for ((uid, name), controller, mut behavior) in self.unusual {
            // A running job is assumed to take as long as its longest successful run.
            if let Some(owner) = controller.filter(|_| behavior.runs_for == Some(NEVER))
                && let Some(ran) = longest.get(&(top_owner(owner), name.clone()))
            {
                behavior.runs_for = Some(Span::nanos(*ran).max(Span::secs(1)));
            }
            if let Some(owner) = controller.filter(|_| behavior.exit_code.is_some()) {
                let (count, entry) = crashes.entry((owner, name.clone())).or_default();
                *count += 1;
                entry.clone_from(&behavior);
            }
            behaviors.insert((uid, name), behavior);
        }
        // If all of a controller's pods crash, its future pods crash too.
        for ((owner, name), (count, behavior)) in crashes {
            if self.pods.get(&owner) == Some(&count) {
                behaviors.insert((owner, name), behavior);
            }
        }
        (behaviors, self.missing_images)
    }
}

/// Whether the pod has been unready for longer than a normal startup takes.
fn is_long_unready(pod: &Json, dumped_at: u64) -> bool {
    let mut conditions = pod["status"]["conditions"].as_array().into_iter().flatten();
    let ready = conditions.find(|condition| condition["type"] == "Ready");
    let since = ready.and_then(|condition| timestamp_at(condition, &["lastTransitionTime"]));
    let since = since.or_else(|| timestamp_at(pod, &["metadata", "creationTimestamp"]));
    ready.is_none_or(|condition| condition["status"] != "True")
        && since.is_some_and(|since| dumped_at.saturating_sub(since) > STUCK_AFTER_NANOS)
}

/// Whether the pod has been waiting a long time for a node, a sandbox or a container, for a reason that no
/// other inference explains.
fn is_stuck_before_start(pod: &Json, dumped_at: u64) -> bool {
    let is_explained = |status: &Json| {
        let [reason, message] =
            ["reason", "message"].map(|field| str_at(status, &["state", "waiting", field]));
        reason == "CrashLoopBackOff"
            || IMAGE_PULL_ERRORS.contains(&reason)
            || reason == "CreateContainerConfigError" && message.ends_with("\" not found")
            || status["state"]["terminated"]["exitCode"].as_i64().is_some_and(|code| code != 0)
    };
    let waits = str_at(pod, &["status", "phase"]) == "Pending"
        || container_statuses(pod).any(|status| status["state"]["waiting"].is_object());
    waits && is_long_unready(pod, dumped_at) && !container_statuses(pod).any(is_explained)
}

/// The run time of a successful container, in nanoseconds.
fn successful_run_nanos(status: &Json) -> Option<u64> {
    let end = value_at(status, &["state", "terminated"])
        .filter(|end| end["exitCode"].as_i64() == Some(0))?;
    Some(timestamp_at(end, &["finishedAt"])?.saturating_sub(timestamp_at(end, &["startedAt"])?))
}

/// Infers a container's behavior from its status. Returns `None` if the default behavior applies.
fn infer_behavior(pod: &Json, status: &Json, dumped_at: u64) -> Option<AppModelOverrides> {
    let ends = matches!(str_at(pod, &["spec", "restartPolicy"]), "Never" | "OnFailure");
    if value_at(status, &["state", "running"]).is_some_and(Json::is_object) {
        let since = timestamp_at(status, &["state", "running", "startedAt"]).unwrap_or_default();
        let ready = status.get("ready").and_then(Json::as_bool) == Some(true);
        // Treat a container as failing if it has restarted and its pod has long been unready, because a
        // crash-looping container may have been running when the dump was taken.
        let keeps_failing =
            status["restartCount"].as_u64() > Some(0) && is_long_unready(pod, dumped_at);
        let stuck =
            !ready && (keeps_failing || dumped_at.saturating_sub(since) > STUCK_AFTER_NANOS);
        let is_initializing = str_at(pod, &["status", "phase"]) == "Pending";
        let runs_for = (ends || stuck && is_initializing).then_some(NEVER);
        let ready_after = stuck.then_some(NEVER);
        let any = ends || stuck;
        return any.then(|| AppModelOverrides {
            runs_for,
            ready_after,
            ..AppModelOverrides::default()
        });
    }
    let last = [&["state", "terminated"], &["lastState", "terminated"]];
    let end = last.into_iter().find_map(|path| value_at(status, path))?;
    let backs_off = str_at(status, &["state", "waiting", "reason"]) == "CrashLoopBackOff";
    if !backs_off && (ends || value_at(status, &["state", "terminated"]).is_none()) {
        return None;
    }
    let ran = timestamp_at(end, &["finishedAt"]).zip(timestamp_at(end, &["startedAt"]));
    let ran = ran.map(|(finished, started)| finished.saturating_sub(started));
    let runs_for = Span::nanos(ran.or(backs_off.then_some(0))?).max(SHORTEST_RUN);
    let code = end.get("exitCode").and_then(Json::as_i64).unwrap_or_default();
    let mut behavior = AppModelOverrides {
        runs_for: Some(runs_for),
        exit_code: i32::try_from(code).ok(),
        ..AppModelOverrides::default()
    };
    if str_at(end, &["reason"]) == "OOMKilled" {
        let limit = memory_limit(pod, str_at(status, &["name"]));
        behavior.memory = limit.map(|limit| limit + 1);
        (behavior.listens_after, behavior.ready_after) = (Some(runs_for), Some(runs_for));
    }
    Some(behavior)
}

fn container_statuses(pod: &Json) -> impl Iterator<Item = &Json> {
    let lists = [&["status", "initContainerStatuses"], &["status", "containerStatuses"]];
    lists.into_iter().filter_map(|path| value_at(pod, path)?.as_array()).flatten()
}

fn find_container<'a>(pod: &'a Json, name: &str) -> Option<&'a Json> {
    let lists = [&["spec", "initContainers"], &["spec", "containers"]];
    let mut all = lists.into_iter().filter_map(|path| value_at(pod, path)?.as_array()).flatten();
    all.find(|spec| str_at(spec, &["name"]) == name)
}

fn container_image<'a>(pod: &'a Json, name: &str) -> &'a str {
    find_container(pod, name).map_or("", |spec| str_at(spec, &["image"]))
}

fn memory_limit(pod: &Json, name: &str) -> Option<u64> {
    let limit =
        parse_quantity(value_at(find_container(pod, name)?, &["resources", "limits", "memory"]))?;
    u64::try_from(limit.value()).ok()
}

fn parse_quantity(json: Option<&Json>) -> Option<Quantity> {
    serde_json::from_value(json?.clone()).ok()
}

/// Looks up a nested value by a sequence of keys. This avoids `JsonFieldAccess::pointer`, which would copy
/// each key twice.
fn value_at<'a>(json: &'a Json, path: &[&str]) -> Option<&'a Json> {
    path.iter().try_fold(json, |json, key| json.get(key))
}

fn str_at<'a>(json: &'a Json, path: &[&str]) -> &'a str {
    value_at(json, path).and_then(Json::as_str).unwrap_or_default()
}

fn timestamp_at(json: &Json, path: &[&str]) -> Option<u64> {
    Time::unix_nanos(str_at(json, path))
}

fn uid_at(json: &Json, path: &[&str]) -> Option<Uid> {
    Uid::deserialize(value_at(json, path)?).ok()
}

/// The UID of an object's controller.
fn controller_uid(json: &Json) -> Option<Uid> {
    let owners = value_at(json, &["metadata", "ownerReferences"])?.as_array()?;
    let owner =
        owners.iter().find(|owner| owner.get("controller").and_then(Json::as_bool) == Some(true));
    uid_at(owner?, &["uid"])
}
