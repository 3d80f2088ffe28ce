//! What the statuses of a dump tell of its programs, which nobody can run: a container that crashes
//! again and again goes on so, one that is not ready does not become so, work that is under way goes
//! on.

use serde::Deserialize as _;
use serde_json::Value as Json;

use crate::api::{Kind, Quantity, Str, Time, Uid};
use crate::kernel::{OrderedMap, OrderedSet, Span};
use crate::wire::node_machine_messages::AppModelOverrides;

/// Longer than any run.
const NEVER: Span = Span::hours(24 * 365 * 50);
/// A container that is not ready after this time will not become so by itself \[ns\].
const PATIENCE: u64 = 120_000_000_000;
/// How long a container runs that started and ended in the same second: too short to be seen as ready.
const SHORTEST_RUN: Span = Span::millis(10);
/// Reasons to wait for an image that does not come.
const NO_IMAGE: [&str; 3] = ["ErrImagePull", "ImagePullBackOff", "ErrImageNeverPull"];

/// What is known of containers, by their pod or its controller.
pub(super) type Habits = OrderedMap<(Uid, Str), AppModelOverrides>;

/// What the objects of a dump have told so far.
#[derive(Default)]
pub(super) struct Observed {
    /// Containers that are not ordinary, each with the controller of its pod.
    unusual: Vec<((Uid, Str), Option<Uid>, AppModelOverrides)>,
    /// How long containers ran that succeeded, by the controller of their pod \[ns\].
    succeeded: Vec<((Uid, Str), u64)>,
    /// The number of pods of each controller.
    pods: OrderedMap<Uid, usize>,
    /// The controller of each Job.
    jobs: OrderedMap<Uid, Option<Uid>>,
    lost_images: OrderedSet<Str>,
}

impl Observed {
    /// Looks at one object of a dump that was taken at `taken`.
    pub(super) fn add(&mut self, kind: Kind, json: &Json, taken: u64) {
        if kind == Kind::Pod {
            self.add_pod(json, taken);
        } else if kind == Kind::Job
            && let Some(job) = uid(json, &["metadata", "uid"])
        {
            self.jobs.entry(job).or_insert(controller(json));
        }
    }

    fn add_pod(&mut self, pod: &Json, taken: u64) {
        let controller = controller(pod);
        for status in statuses(pod) {
            if let (Some(ran), Some(owner)) = (time_to_succeed(status), controller) {
                self.succeeded.push(((owner, text(status, &["name"]).into()), ran));
            }
        }
        let Some(uid) = uid(pod, &["metadata", "uid"]) else { return };
        if let Some(owner) = controller {
            *self.pods.entry(owner).or_default() += 1;
        }
        for status in statuses(pod) {
            let name = text(status, &["name"]);
            if NO_IMAGE.contains(&text(status, &["state", "waiting", "reason"])) {
                self.lost_images.insert(Str::from(image_of(pod, name)));
            }
            if let Some(said) = habit(pod, status, taken) {
                self.unusual.push(((uid, name.into()), controller, said));
            }
        }
    }

    /// What is known of containers, and the images that cannot be fetched.
    pub(super) fn finish(self) -> (Habits, OrderedSet<Str>) {
        // Whose work a pod does: that of a CronJob, if its Job has one.
        let family = |owner: Uid| self.jobs.get(&owner).copied().flatten().unwrap_or(owner);
        let mut longest: OrderedMap<(Uid, Str), u64> = OrderedMap::new();
        for ((owner, name), ran) in self.succeeded {
            let known = longest.entry((family(owner), name)).or_default();
            *known = ran.max(*known);
        }
        let mut habits = Habits::new();
        let mut crashes: OrderedMap<(Uid, Str), (usize, AppModelOverrides)> = OrderedMap::new();
        for ((uid, name), controller, mut said) in self.unusual {
            // Work that is under way takes as long as the same work took at most.
            if let Some(owner) = controller.filter(|_| said.runs_for == Some(NEVER))
                && let Some(ran) = longest.get(&(family(owner), name.clone()))
            {
                said.runs_for = Some(Span::nanos(*ran).max(Span::secs(1)));
            }
            if let Some(owner) = controller.filter(|_| said.exit_code.is_some()) {
                let (count, known) = crashes.entry((owner, name.clone())).or_default();
                *count += 1;
                known.clone_from(&said);
            }
            habits.insert((uid, name), said);
        }
        // What strikes every pod of a controller will strike the next one, too.
        for ((owner, name), (count, said)) in crashes {
            if self.pods.get(&owner) == Some(&count) {
                habits.insert((owner, name), said);
            }
        }
        (habits, self.lost_images)
    }
}

/// How long a container ran that has ended well \[ns\].
fn time_to_succeed(status: &Json) -> Option<u64> {
    let end =
        at(status, &["state", "terminated"]).filter(|end| end["exitCode"].as_i64() == Some(0))?;
    Some(moment(end, &["finishedAt"])?.saturating_sub(moment(end, &["startedAt"])?))
}

/// What one container does that an ordinary one would not.
fn habit(pod: &Json, status: &Json, taken: u64) -> Option<AppModelOverrides> {
    let ends = matches!(text(pod, &["spec", "restartPolicy"]), "Never" | "OnFailure");
    if at(status, &["state", "running"]).is_some_and(Json::is_object) {
        let since = moment(status, &["state", "running", "startedAt"]).unwrap_or_default();
        let ready = status.get("ready").and_then(Json::as_bool) == Some(true);
        let stuck = !ready && taken.saturating_sub(since) > PATIENCE;
        let runs_for = ends.then_some(NEVER);
        let ready_after = stuck.then_some(NEVER);
        let any = ends || stuck;
        return any.then(|| AppModelOverrides {
            runs_for,
            ready_after,
            ..AppModelOverrides::default()
        });
    }
    let last = [&["state", "terminated"], &["lastState", "terminated"]];
    let end = last.into_iter().find_map(|path| at(status, path))?;
    let backs_off = text(status, &["state", "waiting", "reason"]) == "CrashLoopBackOff";
    if !backs_off && (ends || at(status, &["state", "terminated"]).is_none()) {
        return None;
    }
    let ran = moment(end, &["finishedAt"]).zip(moment(end, &["startedAt"]));
    let ran = ran.map(|(finished, started)| finished.saturating_sub(started));
    let runs_for = Span::nanos(ran.or(backs_off.then_some(0))?).max(SHORTEST_RUN);
    let code = end.get("exitCode").and_then(Json::as_i64).unwrap_or_default();
    let mut said = AppModelOverrides {
        runs_for: Some(runs_for),
        exit_code: i32::try_from(code).ok(),
        ..AppModelOverrides::default()
    };
    if text(end, &["reason"]) == "OOMKilled" {
        let limit = limit_of(pod, text(status, &["name"]));
        said.memory = limit.map(|limit| limit + 1);
        (said.listens_after, said.ready_after) = (Some(runs_for), Some(runs_for));
    }
    Some(said)
}

fn statuses(pod: &Json) -> impl Iterator<Item = &Json> {
    let lists = [&["status", "initContainerStatuses"], &["status", "containerStatuses"]];
    lists.into_iter().filter_map(|path| at(pod, path)?.as_array()).flatten()
}

/// The container of a pod called `name`.
fn container<'a>(pod: &'a Json, name: &str) -> Option<&'a Json> {
    let lists = [&["spec", "initContainers"], &["spec", "containers"]];
    let mut all = lists.into_iter().filter_map(|path| at(pod, path)?.as_array()).flatten();
    all.find(|own| text(own, &["name"]) == name)
}

fn image_of<'a>(pod: &'a Json, name: &str) -> &'a str {
    container(pod, name).map_or("", |own| text(own, &["image"]))
}

fn limit_of(pod: &Json, name: &str) -> Option<u64> {
    let limit = quantity(at(container(pod, name)?, &["resources", "limits", "memory"]))?;
    u64::try_from(limit.value()).ok()
}

fn quantity(json: Option<&Json>) -> Option<Quantity> {
    serde_json::from_value(json?.clone()).ok()
}

/// The value at a path of keys; [`Json::pointer`] would copy each key twice.
fn at<'a>(json: &'a Json, path: &[&str]) -> Option<&'a Json> {
    path.iter().try_fold(json, |json, key| json.get(key))
}

fn text<'a>(json: &'a Json, path: &[&str]) -> &'a str {
    at(json, path).and_then(Json::as_str).unwrap_or_default()
}

fn moment(json: &Json, path: &[&str]) -> Option<u64> {
    Time::unix_nanos(text(json, path))
}

fn uid(json: &Json, path: &[&str]) -> Option<Uid> {
    Uid::deserialize(at(json, path)?).ok()
}

/// The identity of the controller of an object.
fn controller(json: &Json) -> Option<Uid> {
    let owners = at(json, &["metadata", "ownerReferences"])?.as_array()?;
    let own = owners.iter().find(|it| it.get("controller").and_then(Json::as_bool) == Some(true));
    uid(own?, &["uid"])
}
