//! The plots that an autoscaler's chart adds when they have something to tell: lost requests, latency and nodes.

use crate::api::{ConditionStatus, Kind, Object, well_known_constants};
use crate::dashboard::picture::{Plot, PlotKind, StepCurve, ValueUnit};
use crate::dashboard::view_context::ViewContext;
use crate::kernel::{SimTime, Span};
use crate::narration::autoscaling::ClientLoad;
use crate::narration::number_format::format_count;
use crate::observe::FactKind;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::chart::ChartLabel;

use super::time_series::{bucket_secs, new_plot};
use crate::views::details::process_detail::is_control_plane;

/// Latency is compared between periods with at least this many served requests, so that one slow request is no change.
const MIN_PERIOD_REQUESTS: u64 = 10;
/// Latency has changed if it has doubled or halved, and by at least this much.
const MIN_LATENCY_CHANGE: Span = Span::millis(20);
/// Nodes that become ready by this time are the start of the cluster, and no change.
const CLUSTER_START: SimTime = SimTime::from_secs(10);

/// The requests that finished in one period.
#[derive(Clone, Copy, Default)]
struct Requests {
    served: u64,
    lost: u64,
    total_latency: Span,
}

impl Requests {
    fn add(self, other: Requests) -> Requests {
        Requests {
            served: self.served + other.served,
            lost: self.lost + other.lost,
            total_latency: self.total_latency + other.total_latency,
        }
    }

    fn sum(seconds: &[Requests]) -> Requests {
        seconds.iter().copied().fold(Requests::default(), Requests::add)
    }

    fn mean_latency(self) -> Option<Span> {
        (self.served > 0).then(|| self.total_latency / self.served)
    }
}

/// The requests of a workload's clients, in each second up to the current one.
pub(super) struct WorkloadRequests {
    seconds: Vec<Requests>,
    /// The number of seconds that one point of a curve averages.
    bucket: usize,
}

impl WorkloadRequests {
    pub(super) fn new(cx: &ViewContext<'_>, load: &ClientLoad, end: SimTime) -> WorkloadRequests {
        let to_index = |second: u64| usize::try_from(second).unwrap_or(usize::MAX);
        let mut seconds = vec![Requests::default(); to_index(cx.run.now().as_secs()) + 1];
        for (client, _) in load.client_rates(cx.run.now()) {
            for counts in cx.seen.client_requests.of_client(client) {
                let Some(sum) = seconds.get_mut(to_index(counts.second)) else { continue };
                let (served, lost) = (u64::from(counts.served), u64::from(counts.lost));
                *sum = sum.add(Requests { served, lost, total_latency: counts.total_latency });
            }
        }
        WorkloadRequests { seconds, bucket: to_index(bucket_secs(end)) }
    }

    /// The seconds that have ended.
    fn completed(&self) -> &[Requests] {
        &self.seconds[..self.seconds.len() - 1]
    }

    /// One point for each bucket. The last one covers a whole bucket too, so that it is no noisier than the others.
    fn points(&self, value: impl Fn(&[Requests]) -> Option<u64>) -> Vec<(SimTime, Option<u64>)> {
        let seconds = self.completed();
        let point = |start: usize| {
            let end = (start + self.bucket).min(seconds.len());
            let bucket = &seconds[end.saturating_sub(self.bucket)..end];
            (SimTime::from_secs(start as u64), value(bucket))
        };
        (0..seconds.len()).step_by(self.bucket).map(point).collect()
    }

    /// The lost requests per second. `None` if none was lost.
    pub(super) fn lost_curve(&self, cx: &ViewContext<'_>) -> Option<StepCurve> {
        let total = Requests::sum(&self.seconds).lost;
        if total == 0 {
            return None;
        }
        let points = self.points(|seconds| {
            Some((Requests::sum(seconds).lost * 1_000).div_ceil(seconds.len() as u64))
        });
        let rate = points.last().and_then(|(_, rate)| *rate).unwrap_or(0);
        let key = if rate > 0 { ChartLabel::LosesNow } else { ChartLabel::LostInAll };
        let args = [
            ("rate", ValueUnit::Rate.format_value(cx.lang, rate)),
            ("count", format_count(cx.lang, total)),
        ];
        Some(StepCurve { label: key.fill(cx.lang, &args), points })
    }

    /// The mean latency of the served requests. `None` until it has changed.
    pub(super) fn latency_plot(&self, cx: &ViewContext<'_>) -> Option<Plot> {
        if !self.has_latency_changed() {
            return None;
        }
        let points =
            self.points(|seconds| Some(Requests::sum(seconds).mean_latency()?.as_nanos() / 1_000));
        let curve = StepCurve { label: String::new(), points };
        let mut plot = new_plot(PlotKind::Latency, ChartLabel::Latency.text(cx.lang), curve);
        plot.actual.label = match plot.current_value(cx.lang) {
            Some(value) => ChartLabel::Mean.fill(cx.lang, &[("value", value)]),
            None => ChartLabel::NoAnswers.text(cx.lang).to_owned(),
        };
        Some(plot)
    }

    /// The periods do not depend on the time axis, so a plot that has appeared stays.
    fn has_latency_changed(&self) -> bool {
        let (mut period, mut means) = (Requests::default(), Vec::new());
        for second in self.completed() {
            period = period.add(*second);
            if period.served >= MIN_PERIOD_REQUESTS {
                means.extend(std::mem::take(&mut period).mean_latency());
            }
        }
        let range = means.iter().min().zip(means.iter().max());
        range.is_some_and(|(min, max)| *max >= *min * 2 && *max >= *min + MIN_LATENCY_CHANGE)
    }
}

/// The number of ready worker nodes. `None` until it has changed.
pub(super) fn node_plot(cx: &ViewContext<'_>) -> Option<Plot> {
    let directory = &cx.seen.directory;
    let is_ready_worker = |object: Option<&Object>| {
        let Some(Object::Node(node)) = object else { return false };
        let slots = directory.machine(&node.metadata.name).into_iter().flat_map(|host| &host.slots);
        node.status.conditions.status(&well_known_constants::READY) == Some(ConditionStatus::True)
            && !slots.filter_map(|slot| directory.role(*slot)).any(is_control_plane)
    };
    let mut changes: Vec<(SimTime, i64)> = Vec::new();
    for (_, fact) in cx.seen.facts.iter() {
        let FactKind::Changed(change) = &fact.what else { continue };
        let [old, new] = [&change.old, &change.new].map(|node| is_ready_worker(node.as_ref()));
        if old != new {
            changes.push((fact.at, if new { 1 } else { -1 }));
        }
    }
    if changes.iter().all(|(at, change)| *at <= CLUSTER_START && *change > 0) {
        return None;
    }

    // Nodes may exist when the run starts, so the curve is built from the present backwards.
    let ready = cx.seen.model.all(Kind::Node).filter(|node| is_ready_worker(Some(node))).count();
    let (mut count, mut points) = (ready as u64, Vec::new());
    for (at, change) in changes.into_iter().rev() {
        if at <= CLUSTER_START && change > 0 {
            break;
        }
        points.push((at, Some(count * 1_000)));
        count = count.saturating_add_signed(-change);
    }
    points.push((SimTime::ZERO, Some(count * 1_000)));
    points.reverse();
    let label = ChartLabel::Ready.fill(cx.lang, &[("count", format_count(cx.lang, ready as u64))]);
    Some(new_plot(PlotKind::Nodes, ChartLabel::Nodes.text(cx.lang), StepCurve { label, points }))
}
