//! Time series in equal buckets from the start to the cursor, computed from facts alone.

use crate::api::Deployment;
use crate::api::HorizontalPodAutoscaler;
use crate::api::Kind;
use crate::api::Object;
use crate::api::ObjectKey;
use crate::api::Pod;
use crate::api::well_known_constants::NS_KUBE_SYSTEM;
use crate::dashboard::page_model::{Role, Series};
use crate::dashboard::view_context::Scene;
use crate::kernel::Span;
use crate::kernel::{OrderedMap, SimTime};
use crate::observe::{Change, What, is_of_system};
use crate::tell::number_format;
use crate::texts::Key as _;
use crate::texts::dashboard::views::metrics::FigureWords as W;
use crate::wire::Note;

use super::shared_helpers::shown;

/// How many values a series has.
const BUCKETS: usize = 60;
/// Workloads beyond these have no series of their own.
const WORKLOADS_MAX: usize = 4;

/// A quantity that keeps its value until it changes.
#[derive(Clone, Default)]
struct Level {
    now: u64,
    values: Vec<u64>,
}

impl Level {
    /// One that had a value before anything was seen of it.
    fn from(now: u64) -> Level {
        Level { now, values: Vec::new() }
    }

    /// Fills up the buckets before `bucket` with the value that has held since the last change.
    fn reach(&mut self, bucket: usize) {
        while self.values.len() < bucket {
            self.values.push(self.now);
        }
    }

    fn set(&mut self, bucket: usize, value: u64) {
        self.reach(bucket);
        self.now = value;
    }
}

/// What is followed.
#[derive(Default)]
struct History {
    ready: Level,
    /// Desired and ready of each Deployment.
    workloads: OrderedMap<ObjectKey, (Level, Level)>,
    /// What each autoscaler wants.
    autoscalers: OrderedMap<ObjectKey, Level>,
    lost: Vec<u64>,
}

/// Whose history is shown: in a large cluster the changes of all others are many.
struct Shown {
    workloads: Vec<ObjectKey>,
    autoscalers: Vec<ObjectKey>,
}

/// The series up to the cursor.
pub(super) fn series(scene: &Scene<'_>) -> Vec<Series> {
    let now = scene.run.now();
    if scene.seen.facts.is_empty() || now == SimTime::ZERO {
        return Vec::new();
    }
    let step = Span::nanos((now.as_nanos() / BUCKETS as u64).max(1));
    let model = &scene.seen.model;
    let own = |it: &&Deployment| it.metadata.namespace != NS_KUBE_SYSTEM;
    let workloads = model.of::<Deployment>().filter(own);
    let autoscalers = model.of::<HorizontalPodAutoscaler>();
    let shown = Shown {
        workloads: workloads.take(WORKLOADS_MAX).map(|it| it.metadata.key()).collect(),
        autoscalers: autoscalers.take(WORKLOADS_MAX).map(|it| it.metadata.key()).collect(),
    };
    let mut history = History { lost: vec![0; BUCKETS], ..History::default() };
    if !scene.run.is_large() {
        history.ready.now = ready_at_first(scene);
    }
    for (_, fact) in scene.seen.facts.iter() {
        let bucket = usize::try_from(fact.at.as_nanos() / step.as_nanos()).unwrap_or(usize::MAX);
        let bucket = bucket.min(BUCKETS - 1);
        match &fact.what {
            What::Changed(change) => history.change(bucket, change, &shown),
            What::Noted(Note::Request(request)) if request.lost.is_some() => {
                history.lost[bucket] += 1;
            }
            What::Noted(_) => {}
        }
    }
    history.unchanged(scene, &shown);
    history.told(scene)
}

/// A pod that works; those of the cluster itself are not counted.
fn is_ready(object: Option<&Object>) -> bool {
    let works = |pod: &Pod| pod.is_ready() && !pod.is_terminal() && !is_of_system(pod);
    matches!(object, Some(Object::Pod(pod)) if works(pod))
}

/// How many pods worked before anything happened: a run may begin with a cluster that stands.
fn ready_at_first(scene: &Scene<'_>) -> u64 {
    let all = scene.seen.model.tally().nodes().flat_map(|(_, all)| all);
    let works = all.filter(|alike| alike.state.ready && !alike.state.ended);
    let now: usize = works.map(|alike| alike.pods).sum();
    let (mut came, mut went) = (0, 0);
    for (_, fact) in scene.seen.facts.iter() {
        if let What::Changed(change) = &fact.what
            && change.kind == Kind::Pod
        {
            came += u64::from(is_ready(change.new.as_ref()));
            went += u64::from(is_ready(change.old.as_ref()));
        }
    }
    (u64::try_from(now).unwrap_or(0) + went).saturating_sub(came)
}

fn count(number: i32) -> u64 {
    u64::try_from(number).unwrap_or(0)
}

/// Desired and ready pods of a Deployment; none before there was one.
fn pods_of(object: Option<&Object>) -> (u64, u64) {
    let Some(Object::Deployment(it)) = object else { return (0, 0) };
    (count(it.spec.replicas), count(it.status.ready_replicas))
}

/// What an autoscaler wants.
fn wanted_by(object: Option<&Object>) -> u64 {
    let Some(Object::HorizontalPodAutoscaler(it)) = object else { return 0 };
    count(it.status.desired_replicas)
}

impl History {
    fn change(&mut self, bucket: usize, change: &Change, shown: &Shown) {
        let (old, new) = (change.old.as_ref(), change.new.as_ref());
        match (change.kind, new) {
            (Kind::Pod, new) => {
                let now = self.ready.now + u64::from(is_ready(new));
                self.ready.set(bucket, now.saturating_sub(u64::from(is_ready(old))));
            }
            (_, Some(Object::Deployment(_))) if shown.workloads.contains(&change.key) => {
                let known = self.workloads.entry(change.key.clone());
                let (desired, ready) = known.or_insert_with(|| {
                    let (desired, ready) = pods_of(old);
                    (Level::from(desired), Level::from(ready))
                });
                let (wanted, works) = pods_of(new);
                desired.set(bucket, wanted);
                ready.set(bucket, works);
            }
            (Kind::Deployment, None) => {
                self.workloads.remove(&change.key);
            }
            (_, Some(Object::HorizontalPodAutoscaler(_)))
                if shown.autoscalers.contains(&change.key) =>
            {
                let known = self.autoscalers.entry(change.key.clone());
                let level = known.or_insert_with(|| Level::from(wanted_by(old)));
                level.set(bucket, wanted_by(new));
            }
            (_, Some(_) | None) => {}
        }
    }

    /// What was there from the beginning and never changed has a history, too.
    fn unchanged(&mut self, scene: &Scene<'_>, shown: &Shown) {
        let model = &scene.seen.model;
        for key in &shown.workloads {
            let (desired, ready) = pods_of(model.get(Kind::Deployment, key));
            let known = self.workloads.entry(key.clone());
            known.or_insert_with(|| (Level::from(desired), Level::from(ready)));
        }
        for key in &shown.autoscalers {
            let wanted = wanted_by(model.get(Kind::HorizontalPodAutoscaler, key));
            let known = self.autoscalers.entry(key.clone());
            known.or_insert_with(|| Level::from(wanted));
        }
    }

    fn told(mut self, scene: &Scene<'_>) -> Vec<Series> {
        let lang = scene.lang;
        let now = number_format::short(lang, Span::secs(scene.run.now().as_secs()));
        let about = |key: W| key.fill(lang, &[("now", &now)]);
        let level = |name: String, role: Role, mut level: Level| {
            level.reach(BUCKETS);
            // The last bucket ends at the cursor: it holds what holds now.
            if let Some(last) = level.values.last_mut() {
                *last = level.now;
            }
            let last = level.now.to_string();
            let unit = if level.now == 1 { W::AboutOnePod } else { W::AboutPods };
            Series { name, role, values: level.values, last, about: about(unit) }
        };
        let named = |key: W, name: &ObjectKey| key.fill(lang, &[("name", shown(name))]);
        let ready = std::mem::take(&mut self.ready);
        let mut series = Vec::new();
        // Of a large cluster single pods are not followed.
        if !scene.run.is_large() {
            series.push(level(W::ReadyPods.text(lang).to_owned(), Role::Good, ready));
        }
        for (key, (desired, ready)) in self.workloads {
            series.push(level(named(W::DesiredOf, &key), Role::Accent, desired));
            series.push(level(named(W::ReadyOf, &key), Role::Good, ready));
        }
        for (key, wanted) in self.autoscalers {
            series.push(level(named(W::HpaOf, &key), Role::Strong, wanted));
        }
        let lost: u64 = self.lost.iter().sum();
        if lost > 0 {
            series.push(Series {
                name: W::LostRequests.text(lang).to_owned(),
                role: Role::Bad,
                values: self.lost,
                last: number_format::count(lang, lost),
                about: about(W::AboutRequests),
            });
        }
        series
    }
}
