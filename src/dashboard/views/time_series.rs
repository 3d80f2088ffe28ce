//! Plots of requests and of pods from the start to the cursor, and the chart of a run without an autoscaler.

use crate::api::well_known_constants::NS_KUBE_SYSTEM;
use crate::api::{Kind, Object, ObjectKey, WorkloadProgress};
use crate::dashboard::picture::{Chart, Curve, Headline, Plot, Subject, Unit};
use crate::dashboard::view_context::Scene;
use crate::kernel::SimTime;
use crate::narration::number_format;
use crate::observe::{Answers, What};
use crate::texts::Key as _;
use crate::texts::dashboard::views::chart::{ChartWords as W, Situation};

use super::metrics::{WORKLOADS, progress};
use super::shared_helpers::shown;

/// How many points a sampled curve has across the whole time axis.
pub(super) const SAMPLES: u64 = 600;
/// Request counts are averaged over a 60th of the time axis: single seconds are mostly noise.
const AVERAGES: u64 = 60;
/// Workloads beyond these have no plot.
const WORKLOADS_MAX: usize = 6;

/// A chart with its time axis and nothing else.
pub(super) fn empty_chart(scene: &Scene<'_>) -> Chart {
    let now = scene.run.now();
    Chart {
        head: Headline::default(),
        now,
        end: Chart::axis_end(now, scene.run.plan().until),
        plots: Vec::new(),
        formula: None,
        choices: Vec::new(),
        new_pod: None,
    }
}

/// A plot of one curve.
pub(super) fn plot(subject: Subject, title: &str, actual: Curve) -> Plot {
    Plot {
        subject,
        title: title.to_owned(),
        unit: if subject == Subject::Pods { Unit::Count } else { Unit::Rate },
        actual,
        wanted: None,
        rule: None,
        scalings: Vec::new(),
        rank: 0,
    }
}

/// Answered and lost requests, and the pods of each workload.
pub(super) fn chart(scene: &Scene<'_>) -> Chart {
    let lang = scene.lang;
    let mut chart = empty_chart(scene);
    let (served, lost) = scene.seen.metrics.all_requests();
    if served + lost > 0 {
        let curve = requests(scene, chart.end, |own| own.served);
        chart.plots.push(plot(Subject::Requests, W::Answered.text(lang), curve));
    }
    if lost > 0 {
        let curve = requests(scene, chart.end, |own| own.lost);
        chart.plots.push(plot(Subject::Losses, W::Lost.text(lang), curve));
    }
    let all = WORKLOADS.into_iter().flat_map(|kind| scene.seen.model.all(kind));
    let own = all.filter(|it| it.meta().namespace != NS_KUBE_SYSTEM);
    let mut own: Vec<(&Object, WorkloadProgress)> =
        own.filter_map(|it| Some((it, progress(it)?))).collect();
    let missing: i64 =
        own.iter().map(|(_, pods)| i64::from((pods.wanted - pods.ready).max(0))).sum();
    let key = match (own.is_empty(), missing) {
        (true, _) => Situation::NoWorkloads,
        (false, 0) => Situation::AllReady,
        (false, _) => Situation::Missing,
    };
    chart.head.says = key.fill(lang, &[("count", missing.to_string())]);
    if served + lost > 0 {
        let counts = [("served", served), ("lost", lost)];
        let counts = counts.map(|(name, count)| (name, number_format::count(lang, count)));
        chart.head.more = W::Totals.fill(lang, &counts);
    }
    if own.len() > WORKLOADS_MAX {
        own.sort_by_key(|(_, pods)| pods.ready >= pods.wanted);
        own.truncate(WORKLOADS_MAX);
    }
    let keys: Vec<(Kind, ObjectKey)> = own.iter().map(|(it, _)| (it.kind(), it.key())).collect();
    for (place, pods) in pod_plots(scene, &keys).into_iter().enumerate() {
        // Where room is short, the workloads that lack pods stay.
        let lacks =
            pods.actual.at(chart.now) < pods.wanted.as_ref().and_then(|it| it.at(chart.now));
        chart.plots.push(Plot { rank: 1 + place + if lacks { 0 } else { WORKLOADS_MAX }, ..pods });
    }
    chart
}

/// Requests per second, of the seconds that are over.
fn requests(scene: &Scene<'_>, end: SimTime, count: fn(Answers) -> u32) -> Curve {
    let over = usize::try_from(scene.run.now().as_secs()).unwrap_or(usize::MAX);
    let seconds = scene.seen.flow.seconds().map(count).chain(std::iter::repeat(0)).take(over);
    let seconds: Vec<u32> = seconds.collect();
    let width = (end.as_secs() / AVERAGES).max(1);
    let chunk = usize::try_from(width).unwrap_or(1);
    let mean = |counts: &[u32]| {
        let sum: u64 = counts.iter().copied().map(u64::from).sum();
        (sum * 1_000).div_ceil(counts.len().max(1) as u64)
    };
    let point = |(place, counts)| (SimTime::from_secs(place * width), Some(mean(counts)));
    let points = (0_u64..).zip(seconds.chunks(chunk)).map(point).collect();
    let rate = Unit::Rate.words(scene.lang, seconds.rchunks(chunk).next().map_or(0, mean));
    Curve { label: W::Rate.fill(scene.lang, &[("rate", rate)]), points }
}

/// Ready and wanted pods in thousandths; none of either where there is no workload.
fn ready_and_wanted(workload: Option<&Object>) -> [u64; 2] {
    let pods = workload.and_then(progress).map_or([0, 0], |pods| [pods.ready, pods.wanted]);
    pods.map(|count| u64::try_from(count).unwrap_or(0) * 1_000)
}

/// Ready against wanted pods, for each of these workloads that exists.
pub(super) fn pod_plots(scene: &Scene<'_>, workloads: &[(Kind, ObjectKey)]) -> Vec<Plot> {
    let lang = scene.lang;
    let mut histories: Vec<Vec<(SimTime, [u64; 2])>> = vec![Vec::new(); workloads.len()];
    for (_, fact) in scene.seen.facts.iter() {
        let What::Changed(change) = &fact.what else { continue };
        let mut all = workloads.iter().zip(&mut histories);
        if let Some((_, history)) = all.find(|((kind, key), _)| fact.is_about(*kind, key)) {
            if history.is_empty() {
                // A run may begin with a cluster that is up.
                history.push((SimTime::ZERO, ready_and_wanted(change.old.as_ref())));
            }
            history.push((fact.at, ready_and_wanted(change.new.as_ref())));
        }
    }
    type History = Vec<(SimTime, [u64; 2])>;
    let one = |((kind, key), mut history): (&(Kind, ObjectKey), History)| {
        let now = ready_and_wanted(Some(scene.seen.model.get(*kind, key)?));
        history.push((if history.is_empty() { SimTime::ZERO } else { scene.run.now() }, now));
        let curve = |word: W, pick: fn([u64; 2]) -> u64| Curve {
            label: word.fill(lang, &[("count", Unit::Count.words(lang, pick(now)))]),
            points: history.iter().map(|(at, pods)| (*at, Some(pick(*pods)))).collect(),
        };
        let title = W::PodsOf.fill(lang, &[("name", shown(key))]);
        let wanted = Some(curve(W::Wanted, |[_, wanted]| wanted));
        Some(Plot { wanted, ..plot(Subject::Pods, &title, curve(W::Ready, |[ready, _]| ready)) })
    };
    workloads.iter().zip(histories).filter_map(one).collect()
}
