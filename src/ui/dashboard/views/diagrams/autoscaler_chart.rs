//! The chart of one autoscaler: the load and its losses, its metrics against their targets, the pods, and its
//! formula. Latency and nodes join them when they change.

use crate::api::{HorizontalPodAutoscaler, Kind, ObjectKey, Pod, Resource as _};
use crate::cluster::ElectionGroup;
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{
    AutoscalerChoice, MetricsChart, Plot, PlotKind, ScalingFormula, StepCurve, ValueUnit,
};
use crate::dashboard::view_context::ViewContext;
use crate::kernel::{SimTime, Span, StableSort as _};
use crate::narration::autoscaling::{
    ClientLoad, CpuCeiling, MetricReading, ScalingDecision, decision_history, scale_target,
};
use crate::observe::election_log::ElectionEventKind;
use crate::ui_texts::Key as _;
use crate::ui_texts::autoscaling::{FormulaText, ScalingDecisionText};
use crate::ui_texts::dashboard::views::chart::ChartLabel;

use super::time_series::{SAMPLES, empty_chart, new_plot, pod_plots};
use super::workload_plots::{WorkloadRequests, node_plot};
use crate::views::map;
use crate::views::shared_helpers::display_key;

const MAX_AUTOSCALERS: usize = 50;
/// The `maxReplicas` line is omitted if it exceeds the peak pod count by this factor, since it would flatten
/// the plot.
const HEADROOM: u64 = 4;
/// The ranks of the plots that give way to the pods and the deciding metric.
const LOAD_RANK: usize = 1;
const NODES_RANK: usize = 2;
const LATENCY_RANK: usize = 3;
const OTHER_METRICS_RANK: usize = 4;

/// Charts the selected autoscaler, or else the first. `None` if there are no autoscalers.
pub(crate) fn build_autoscaler_chart(cx: &ViewContext<'_>) -> Option<MetricsChart> {
    let lang = cx.lang;
    let scalers = autoscalers_in_manifest_order(cx);
    let scaler = *scalers.iter().find(|hpa| is_selected(cx, hpa)).or(scalers.first())?;
    let (kind, key) = scale_target(scaler);
    let history = decision_history(cx.run, scaler);
    let latest = history.last();
    let mut chart = empty_chart(cx);
    if let Some(load) = ClientLoad::for_workload(cx.run, (kind, &key)) {
        chart.plots = build_request_plots(cx, &load, chart.end);
    }
    let readings = latest.into_iter().flat_map(|decision| &decision.readings);
    for (index, reading) in readings.enumerate() {
        let decides = latest
            .and_then(ScalingDecision::deciding_metric)
            .map_or(index == 0, |deciding| deciding == reading);
        let rank = if decides { 0 } else { OTHER_METRICS_RANK + index };
        chart.plots.push(Plot { rank, ..usage_plot(cx, reading, &history) });
    }
    for mut pods in pod_plots(cx, &[(kind, key.clone())]) {
        let max = u64::try_from(scaler.spec.max_replicas).unwrap_or(0);
        let label = ChartLabel::Max.fill(lang, &[("count", max.to_string())]);
        let fits = (pods.peak()..=pods.peak() * HEADROOM).contains(&(max * 1_000));
        pods.rule = fits.then_some((max * 1_000, label));
        let change = |decision: &ScalingDecision| {
            (decision.at, decision.desired.cast_signed() - decision.current.cast_signed())
        };
        pods.scalings = history.iter().filter(|decision| decision.rescaled).map(change).collect();
        chart.plots.push(pods);
    }
    chart.plots.extend(node_plot(cx).map(|plot| Plot { rank: NODES_RANK, ..plot }));
    let pending = || ScalingFormula {
        terms: Vec::new(),
        outcome: ScalingDecisionText::NotYet.text(lang).to_owned(),
    };
    let mut formula = latest.map_or_else(pending, |decision| decision.build_formula(lang));
    if let Some(ceiling) = CpuCeiling::find(cx.run, scaler, &history) {
        formula.outcome = format!("{} {}", formula.outcome, ceiling.summary(lang));
    }
    chart.formula = Some(formula);
    chart.head.says = latest.map_or_else(
        || ScalingDecisionText::NotYet.text(lang).to_owned(),
        |decision| decision.headline(lang),
    );
    let load = summarize_plots(cx, &key, &chart.plots);
    let parts = [map::machine_fault_headline(cx), map::describe_recent_losses(cx), load];
    chart.head.more = parts.into_iter().flatten().collect::<Vec<_>>().join(" ");
    let choice = |hpa: &&HorizontalPodAutoscaler| AutoscalerChoice {
        target: Target::Object(Kind::HorizontalPodAutoscaler, hpa.key()),
        name: display_key(&hpa.key()),
        shown: hpa.key() == scaler.key(),
    };
    chart.choices = scalers.iter().map(choice).collect();
    chart.new_pod = find_scale_up_pod(cx, (kind, &key), &history)
        .map(|pod| (Target::Object(Kind::Pod, pod.key()), pod.metadata.name.to_string()));
    Some(chart)
}

/// Returns the autoscalers in manifest order, because authors put the most relevant one first.
fn autoscalers_in_manifest_order<'a>(cx: &ViewContext<'a>) -> Vec<&'a HorizontalPodAutoscaler> {
    let planned = cx.run.plan().objects.iter();
    let planned = planned.filter(|object| object.kind() == Kind::HorizontalPodAutoscaler);
    let planned: Vec<ObjectKey> =
        planned.map(|object| object.key()).take(MAX_AUTOSCALERS).collect();
    let mut scalers: Vec<&HorizontalPodAutoscaler> = cx.seen.model.of().collect();
    scalers.stable_sort_by_key(|hpa| {
        planned.iter().position(|key| *key == hpa.key()).unwrap_or(usize::MAX)
    });
    scalers.truncate(MAX_AUTOSCALERS);
    scalers
}

/// Whether the selection is this autoscaler or a pod of its workload.
fn is_selected(cx: &ViewContext<'_>, scaler: &HorizontalPodAutoscaler) -> bool {
    let Some(Target::Object(selected, name)) = cx.chosen else { return false };
    if *selected == Kind::Pod {
        let (kind, key) = scale_target(scaler);
        return cx.seen.model.pods_of(kind, &key).iter().any(|pod| pod.key() == *name);
    }
    *selected == Kind::HorizontalPodAutoscaler && *name == scaler.key()
}

/// The load with its losses, and the latency if it has changed.
fn build_request_plots(cx: &ViewContext<'_>, load: &ClientLoad, end: SimTime) -> Vec<Plot> {
    let (lang, now) = (cx.lang, cx.run.now());
    let step = Span::nanos((end.as_nanos() / SAMPLES).max(1));
    let moments = (0..=SAMPLES).map(|index| SimTime::ZERO + step.saturating_mul(index));
    let moments = moments.take_while(|at| *at < now).chain([now]);
    let points = moments.map(|at| (at, Some(load.total_rate(at)))).collect();
    let label = ChartLabel::Rate
        .fill(lang, &[("rate", ValueUnit::Rate.format_value(lang, load.total_rate(now)))]);
    let requests = WorkloadRequests::new(cx, load, end);
    let mut plots = vec![Plot {
        rank: LOAD_RANK,
        lost: requests.lost_curve(cx),
        ..new_plot(PlotKind::Requests, ChartLabel::Load.text(lang), StepCurve { label, points })
    }];
    plots.extend(requests.latency_plot(cx).map(|plot| Plot { rank: LATENCY_RANK, ..plot }));
    plots
}

fn usage_plot(cx: &ViewContext<'_>, reading: &MetricReading, history: &[ScalingDecision]) -> Plot {
    let (lang, unit) = (cx.lang, reading.unit);
    let point = |decision: &ScalingDecision| {
        let same = decision.readings.iter().find(|other| other.is_same_metric(reading));
        (decision.at, same.and_then(|same| same.value))
    };
    let points = without_controller_outages(cx, history.iter().map(point).collect());
    let label = match points
        .last()
        .and_then(|(_, value)| *value)
        .map(|value| unit.format_value(lang, value))
    {
        None => ChartLabel::Unknown.text(lang).to_owned(),
        Some(value) if unit == ValueUnit::Percent => {
            ChartLabel::OfRequest.fill(lang, &[("value", value)])
        }
        Some(value) => value,
    };
    let curve = StepCurve { label, points };
    let target =
        FormulaText::Target.fill(lang, &[("value", unit.format_value(lang, reading.target))]);
    let rule = Some((reading.target, target));
    Plot { unit, rule, ..new_plot(PlotKind::Usage, &reading.label(lang), curve) }
}

/// Interrupts a curve of the autoscaler's readings while the controller manager has no leader, because
/// nothing is measured then.
fn without_controller_outages(
    cx: &ViewContext<'_>,
    mut points: Vec<(SimTime, Option<u64>)>,
) -> Vec<(SimTime, Option<u64>)> {
    let (mut leader, mut kept) = (None, None);
    for event in cx.seen.elections.events(ElectionGroup::Controllers) {
        let index = points.partition_point(|(at, _)| *at <= event.at);
        if matches!(event.kind, ElectionEventKind::Won { .. } | ElectionEventKind::LeaseRenewed) {
            leader = Some(event.member);
            points.splice(index..index, kept.take().map(|value| (event.at, value)));
        } else if matches!(
            event.kind,
            ElectionEventKind::StateChanged { .. } | ElectionEventKind::SteppedDown { .. }
        ) && leader.take_if(|member| *member == event.member).is_some()
        {
            kept = points[..index].last().map(|(_, value)| *value);
            points.insert(index, (event.at, None));
        }
    }
    points
}

/// The current load and pod counts, for the second line of the headline.
fn summarize_plots(cx: &ViewContext<'_>, key: &ObjectKey, plots: &[Plot]) -> Option<String> {
    let (lang, now) = (cx.lang, cx.run.now());
    let format_value =
        |curve: &StepCurve| ValueUnit::Rate.format_value(lang, curve.value_at(now).unwrap_or(0));
    let clause = |plot: &Plot| match (plot.subject, &plot.desired) {
        (PlotKind::Requests, _) => {
            Some(ChartLabel::Receives.fill(lang, &[("rate", format_value(&plot.actual))]))
        }
        (PlotKind::Pods, Some(desired)) => Some(ChartLabel::ReadyOf.fill(
            lang,
            &[("ready", format_value(&plot.actual)), ("wanted", format_value(desired))],
        )),
        (
            PlotKind::Pods
            | PlotKind::Usage
            | PlotKind::Losses
            | PlotKind::Latency
            | PlotKind::Nodes,
            _,
        ) => None,
    };
    let clauses: Vec<String> = plots.iter().filter_map(clause).collect();
    (!clauses.is_empty()).then(|| format!("{}: {}.", display_key(key), clauses.join("; ")))
}

/// The first pod created by the latest rescale, if that was a scale-up.
fn find_scale_up_pod<'a>(
    cx: &ViewContext<'a>,
    (kind, key): (Kind, &ObjectKey),
    history: &[ScalingDecision],
) -> Option<&'a Pod> {
    let scaling = history
        .iter()
        .rfind(|decision| decision.rescaled)
        .filter(|decision| decision.desired > decision.current)?;
    let created = |pod: &Pod| pod.metadata.creation_timestamp.map(|time| time.0);
    // Timestamps have a resolution of one second.
    let since = SimTime::from_secs(scaling.at.as_secs());
    let pods = cx.seen.model.pods_of(kind, key).into_iter();
    pods.filter(|pod| created(pod) >= Some(since)).min_by_key(|pod| (created(pod), pod.key()))
}
