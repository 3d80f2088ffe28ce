//! What the statuses of a dump tell of its programs, which nobody can run: a container that crashes
//! again and again goes on so, one that is not ready does not become so, work that is under way goes
//! on.

use serde_json::Value as Json;

use super::Raw;
use crate::api::{Kind, Quantity, Str, Time, Uid};
use crate::kernel::{OrderedMap, OrderedSet, Span};
use crate::wire::node_machine_messages::AppSaid;

/// Longer than any run.
const NEVER: Span = Span::hours(24 * 365 * 50);
/// A container that is not ready after this time will not become so by itself \[ns\].
const PATIENCE: u64 = 120_000_000_000;
/// How long a container runs that started and ended in the same second: too short to be seen as ready.
const SHORTEST_RUN: Span = Span::millis(10);
/// Reasons to wait for an image that does not come.
const NO_IMAGE: [&str; 3] = ["ErrImagePull", "ImagePullBackOff", "ErrImageNeverPull"];

/// What is known of containers, by their pod or its controller.
pub(super) type Habits = OrderedMap<(Uid, Str), AppSaid>;

/// What the objects of a dump that was taken at `taken` tell: of containers, and of images that cannot
/// be fetched.
pub(super) fn of(all: &[Raw], taken: u64) -> (Habits, OrderedSet<Str>) {
    let (mut habits, mut lost) = (Habits::new(), OrderedSet::new());
    let mut crashes: OrderedMap<(Uid, Str), (usize, AppSaid)> = OrderedMap::new();
    let mut pods: OrderedMap<Uid, usize> = OrderedMap::new();
    for (_, pod) in all.iter().filter(|(kind, _)| *kind == Kind::Pod) {
        let Some(uid) = uid(pod, "/metadata/uid") else { continue };
        let controller = controller(pod);
        if let Some(owner) = controller {
            *pods.entry(owner).or_default() += 1;
        }
        for status in statuses(pod) {
            let name = Str::from(text(status, "/name"));
            if NO_IMAGE.contains(&text(status, "/state/waiting/reason")) {
                lost.insert(Str::from(image_of(pod, &name)));
            }
            let Some(mut said) = habit(pod, status, taken) else { continue };
            if said.runs_for == Some(NEVER) {
                said.runs_for = took(all, pod, &name).or(said.runs_for);
            }
            if let Some(owner) = controller.filter(|_| said.exit_code.is_some()) {
                let (count, known) = crashes.entry((owner, name.clone())).or_default();
                *count += 1;
                known.clone_from(&said);
            }
            habits.insert((uid, name), said);
        }
    }
    // What strikes every pod of a controller will strike the next one, too.
    for ((owner, name), (count, said)) in crashes {
        if pods.get(&owner) == Some(&count) {
            habits.insert((owner, name), said);
        }
    }
    (habits, lost)
}

/// Whose work a pod does: that of a CronJob, if its Job has one.
fn family(all: &[Raw], pod: &Json) -> Option<Uid> {
    let own = controller(pod)?;
    let mut jobs = all.iter().filter(|(kind, _)| *kind == Kind::Job);
    let job = jobs.find(|(_, job)| uid(job, "/metadata/uid") == Some(own));
    job.and_then(|(_, job)| controller(job)).or(Some(own))
}

/// How long the same work took in the longest of the pods beside this one that have done it.
fn took(all: &[Raw], pod: &Json, name: &str) -> Option<Span> {
    let owner = family(all, pod)?;
    let pods = all.iter().filter(|(kind, _)| *kind == Kind::Pod).map(|(_, pod)| pod);
    let beside = pods.filter(|other| family(all, other) == Some(owner)).flat_map(statuses);
    let ends = beside.filter(|status| text(status, "/name") == name);
    let ends = ends.filter_map(|status| status.pointer("/state/terminated"));
    let good = ends.filter(|end| end.get("exitCode").and_then(Json::as_i64) == Some(0));
    let spans = good.filter_map(|end| {
        Some(moment(end, "/finishedAt")?.saturating_sub(moment(end, "/startedAt")?))
    });
    spans.max().map(|ran| Span::nanos(ran).max(Span::secs(1)))
}

/// What one container does that an ordinary one would not.
fn habit(pod: &Json, status: &Json, taken: u64) -> Option<AppSaid> {
    let ends = matches!(text(pod, "/spec/restartPolicy"), "Never" | "OnFailure");
    if status.pointer("/state/running").is_some_and(Json::is_object) {
        let since = moment(status, "/state/running/startedAt").unwrap_or_default();
        let ready = status.get("ready").and_then(Json::as_bool) == Some(true);
        let stuck = !ready && taken.saturating_sub(since) > PATIENCE;
        let runs_for = ends.then_some(NEVER);
        let ready_after = stuck.then_some(NEVER);
        let any = ends || stuck;
        return any.then(|| AppSaid { runs_for, ready_after, ..AppSaid::default() });
    }
    let last = ["/state/terminated", "/lastState/terminated"];
    let end = last.iter().find_map(|path| status.pointer(path))?;
    let backs_off = text(status, "/state/waiting/reason") == "CrashLoopBackOff";
    if !backs_off && (ends || status.pointer("/state/terminated").is_none()) {
        return None;
    }
    let ran = moment(end, "/finishedAt").zip(moment(end, "/startedAt"));
    let ran = ran.map(|(finished, started)| finished.saturating_sub(started));
    let runs_for = Span::nanos(ran.or(backs_off.then_some(0))?).max(SHORTEST_RUN);
    let code = end.get("exitCode").and_then(Json::as_i64).unwrap_or_default();
    let mut said = AppSaid {
        runs_for: Some(runs_for),
        exit_code: i32::try_from(code).ok(),
        ..AppSaid::default()
    };
    if text(end, "/reason") == "OOMKilled" {
        let limit = limit_of(pod, text(status, "/name"));
        said.memory = limit.map(|limit| limit + 1);
        (said.listens_after, said.ready_after) = (Some(runs_for), Some(runs_for));
    }
    Some(said)
}

fn statuses(pod: &Json) -> impl Iterator<Item = &Json> {
    let lists = ["/status/initContainerStatuses", "/status/containerStatuses"];
    lists.into_iter().filter_map(|path| pod.pointer(path)?.as_array()).flatten()
}

/// The container of a pod called `name`.
fn container<'a>(pod: &'a Json, name: &str) -> Option<&'a Json> {
    let lists = ["/spec/initContainers", "/spec/containers"];
    let mut all = lists.into_iter().filter_map(|path| pod.pointer(path)?.as_array()).flatten();
    all.find(|own| text(own, "/name") == name)
}

fn image_of<'a>(pod: &'a Json, name: &str) -> &'a str {
    container(pod, name).map_or("", |own| text(own, "/image"))
}

fn limit_of(pod: &Json, name: &str) -> Option<u64> {
    let limit = quantity(container(pod, name)?.pointer("/resources/limits/memory"))?;
    u64::try_from(limit.value()).ok()
}

fn quantity(json: Option<&Json>) -> Option<Quantity> {
    serde_json::from_value(json?.clone()).ok()
}

fn text<'a>(json: &'a Json, path: &str) -> &'a str {
    json.pointer(path).and_then(Json::as_str).unwrap_or_default()
}

fn moment(json: &Json, path: &str) -> Option<u64> {
    Time::unix_nanos(text(json, path))
}

fn uid(json: &Json, path: &str) -> Option<Uid> {
    serde_json::from_value(json.pointer(path)?.clone()).ok()
}

/// The identity of the controller of an object.
fn controller(json: &Json) -> Option<Uid> {
    let owners = json.pointer("/metadata/ownerReferences")?.as_array()?;
    let own = owners.iter().find(|it| it.get("controller").and_then(Json::as_bool) == Some(true));
    uid(own?, "/uid")
}
