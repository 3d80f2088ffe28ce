//! Builds request and pod count plots, and the default chart for runs without an autoscaler.

use crate::api::well_known_constants::NS_KUBE_SYSTEM;
use crate::api::{Kind, Object, ObjectKey, WorkloadProgress};
use crate::dashboard::picture::{Headline, MetricsChart, Plot, PlotKind, StepCurve, ValueUnit};
use crate::dashboard::view_context::ViewContext;
use crate::kernel::{SimTime, StableSort as _};
use crate::narration::number_format;
use crate::observe::{FactKind, ResponseCounts};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::chart::{ChartHeadline, ChartLabel};

use crate::views::map::describe_recent_losses;
use crate::views::metrics::{WORKLOAD_KINDS, workload_progress};
use crate::views::shared_helpers::display_key;

/// The number of samples across the time axis.
pub(crate) const SAMPLES: u64 = 600;
/// Request counts are averaged into this many buckets, because per-second counts are noisy.
const AVERAGING_BUCKETS: u64 = 60;
/// The maximum number of workloads to plot.
const WORKLOADS_MAX: usize = 6;

pub(crate) fn empty_chart(cx: &ViewContext<'_>) -> MetricsChart {
    let now = cx.run.now();
    MetricsChart {
        head: Headline::default(),
        now,
        end: MetricsChart::axis_end(now, cx.run.plan().until),
        plots: Vec::new(),
        formula: None,
        choices: Vec::new(),
        new_pod: None,
    }
}

pub(crate) fn new_plot(subject: PlotKind, title: &str, actual: StepCurve) -> Plot {
    let is_rate = matches!(subject, PlotKind::Requests | PlotKind::Losses);
    Plot {
        subject,
        title: title.to_owned(),
        unit: if is_rate { ValueUnit::Rate } else { ValueUnit::Count },
        actual,
        desired: None,
        lost: None,
        rule: None,
        scalings: Vec::new(),
        rank: 0,
    }
}

/// Plots served and lost requests, and the pods of each workload.
pub(crate) fn build_chart(cx: &ViewContext<'_>) -> MetricsChart {
    let lang = cx.lang;
    let mut chart = empty_chart(cx);
    let (served, lost) = cx.seen.metrics.all_requests();
    if served + lost > 0 {
        let curve = request_rate_curve(cx, chart.end, |counts| counts.served);
        chart.plots.push(new_plot(PlotKind::Requests, ChartLabel::Answered.text(lang), curve));
    }
    if lost > 0 {
        let curve = request_rate_curve(cx, chart.end, |counts| counts.lost);
        chart.plots.push(new_plot(PlotKind::Losses, ChartLabel::Lost.text(lang), curve));
    }
    let objects = WORKLOAD_KINDS.into_iter().flat_map(|kind| cx.seen.model.all(kind));
    let workloads = objects.filter(|object| object.meta().namespace != NS_KUBE_SYSTEM);
    let mut workloads: Vec<(&Object, WorkloadProgress)> =
        workloads.filter_map(|object| Some((object, workload_progress(object)?))).collect();
    let missing: i64 =
        workloads.iter().map(|(_, pods)| i64::from((pods.wanted - pods.ready).max(0))).sum();
    let key = match (workloads.is_empty(), missing) {
        (true, _) => ChartHeadline::NoWorkloads,
        (false, 0) => ChartHeadline::AllReady,
        (false, _) => ChartHeadline::Missing,
    };
    chart.head.says = key.fill(lang, &[("count", missing.to_string())]);
    if served + lost > 0 {
        let counts = [("served", served), ("lost", lost)];
        let counts = counts.map(|(name, count)| (name, number_format::format_count(lang, count)));
        let parts = [describe_recent_losses(cx), Some(ChartLabel::Totals.fill(lang, &counts))];
        chart.head.more = parts.into_iter().flatten().collect::<Vec<_>>().join(" ");
    }
    if workloads.len() > WORKLOADS_MAX {
        workloads.stable_sort_by_key(|(_, pods)| pods.ready >= pods.wanted);
        workloads.truncate(WORKLOADS_MAX);
    }
    let keys: Vec<(Kind, ObjectKey)> =
        workloads.iter().map(|(object, _)| (object.kind(), object.key())).collect();
    for (index, pods) in pod_plots(cx, &keys).into_iter().enumerate() {
        // If space is limited, prefer workloads with missing pods.
        let is_short = pods.actual.value_at(chart.now)
            < pods.desired.as_ref().and_then(|curve| curve.value_at(chart.now));
        chart
            .plots
            .push(Plot { rank: 1 + index + if is_short { 0 } else { WORKLOADS_MAX }, ..pods });
    }
    chart
}

/// The number of seconds that one point of a request curve averages.
pub(super) fn bucket_secs(end: SimTime) -> u64 {
    (end.as_secs() / AVERAGING_BUCKETS).max(1)
}

/// Requests per second, counting only completed seconds.
fn request_rate_curve(
    cx: &ViewContext<'_>,
    end: SimTime,
    count: fn(ResponseCounts) -> u32,
) -> StepCurve {
    let elapsed = usize::try_from(cx.run.now().as_secs()).unwrap_or(usize::MAX);
    let seconds =
        cx.seen.request_rate.seconds().map(count).chain(std::iter::repeat(0)).take(elapsed);
    let seconds: Vec<u32> = seconds.collect();
    let width = bucket_secs(end);
    let chunk = usize::try_from(width).unwrap_or(1);
    let mean = |counts: &[u32]| {
        let sum: u64 = counts.iter().copied().map(u64::from).sum();
        (sum * 1_000).div_ceil(counts.len().max(1) as u64)
    };
    let point = |(index, counts)| (SimTime::from_secs(index * width), Some(mean(counts)));
    let points = (0_u64..).zip(seconds.chunks(chunk)).map(point).collect();
    let rate = ValueUnit::Rate.format_value(cx.lang, seconds.rchunks(chunk).next().map_or(0, mean));
    StepCurve { label: ChartLabel::Rate.fill(cx.lang, &[("rate", rate)]), points }
}

/// The ready and desired pod counts in thousandths, or zeros if the workload does not exist.
fn ready_and_desired_millipods(workload: Option<&Object>) -> [u64; 2] {
    let pods =
        workload.and_then(workload_progress).map_or([0, 0], |pods| [pods.ready, pods.wanted]);
    pods.map(|count| u64::try_from(count).unwrap_or(0) * 1_000)
}

/// Plots ready and desired pods for each of these workloads that exists.
pub(crate) fn pod_plots(cx: &ViewContext<'_>, workloads: &[(Kind, ObjectKey)]) -> Vec<Plot> {
    let lang = cx.lang;
    let mut histories: Vec<Vec<(SimTime, [u64; 2])>> = vec![Vec::new(); workloads.len()];
    for (_, fact) in cx.seen.facts.iter() {
        let FactKind::Changed(change) = &fact.what else { continue };
        let mut entries = workloads.iter().zip(&mut histories);
        if let Some((_, history)) = entries.find(|((kind, key), _)| fact.is_about(*kind, key)) {
            if history.is_empty() {
                // The workload may already exist when the run starts.
                history.push((SimTime::ZERO, ready_and_desired_millipods(change.old.as_ref())));
            }
            history.push((fact.at, ready_and_desired_millipods(change.new.as_ref())));
        }
    }
    type ReplicaHistory = Vec<(SimTime, [u64; 2])>;
    let to_plot = |((kind, key), mut history): (&(Kind, ObjectKey), ReplicaHistory)| {
        let now = ready_and_desired_millipods(Some(cx.seen.model.get(*kind, key)?));
        history.push((if history.is_empty() { SimTime::ZERO } else { cx.run.now() }, now));
        let curve = |label: ChartLabel, pick: fn([u64; 2]) -> u64| StepCurve {
            label: label.fill(lang, &[("count", ValueUnit::Count.format_value(lang, pick(now)))]),
            points: history.iter().map(|(at, pods)| (*at, Some(pick(*pods)))).collect(),
        };
        let title = ChartLabel::PodsOf.fill(lang, &[("name", display_key(key))]);
        let desired = Some(curve(ChartLabel::Wanted, |[_, desired]| desired));
        Some(Plot {
            desired,
            ..new_plot(PlotKind::Pods, &title, curve(ChartLabel::Ready, |[ready, _]| ready))
        })
    };
    workloads.iter().zip(histories).filter_map(to_plot).collect()
}
