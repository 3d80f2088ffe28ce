//! The metrics view (Ölçüm): a chart of the run so far, and tables of desired and actual replicas,
//! availability, latencies, time without a leader and rejected calls.

use crate::api::well_known_constants::NS_KUBE_SYSTEM;
use crate::api::{Kind, Object, WorkloadProgress};
use crate::cluster::{ActorRole, ElectionGroup};
use crate::dashboard::page_model::{Block, Page, PageRow, Role, SizeTier, Table, Target, Text};
use crate::dashboard::picture::Picture;
use crate::dashboard::view_context::ViewContext;
use crate::kernel::{Span, StableSort as _};
use crate::narration::client_names::client_name;
use crate::narration::{fact_sentence, number_format};
use crate::observe::{LatencyHistogram, RequestCounts};
use crate::scenario::Plan;
use crate::scenario::steps::Action;
use crate::ui_texts::dashboard::views::metrics as words;
use crate::ui_texts::dashboard::views::metrics::MetricsViewText;
use crate::ui_texts::{Key as _, Lang};
use crate::wire::api::StatusReason;

use super::View;
use super::diagrams::{autoscaler_chart, time_series};
use super::shared_helpers::{
    display_key, format_percent, is_process_running, linked_row, number_text, numeric_column,
    text_column,
};

pub(super) const WORKLOAD_KINDS: [Kind; 3] = [Kind::Deployment, Kind::StatefulSet, Kind::DaemonSet];
const ROWS_MAX: usize = 200;

pub(super) const VIEW: View =
    View::new("metrics", Some('9'), (words::NAME, words::HINT), build_page)
        .with_detail_page(detail_page)
        .with_list(LIST_PAGE)
        .with_selection_highlight();

const LIST_PAGE: &str = "figures";

/// Whether the scenario only demonstrates an autoscaler responding to load. The dashboard initially shows the
/// chart for such a scenario.
pub(crate) fn is_autoscaling_scenario(plan: &Plan) -> bool {
    plan.objects.iter().any(|object| object.kind() == Kind::HorizontalPodAutoscaler)
        && !plan.traffic.is_empty()
        && plan.cluster.groups.is_empty()
        && plan.steps.iter().all(|step| matches!(step.action.value, Action::LoadChange(_)))
}

fn build_page(cx: &ViewContext<'_>) -> Page {
    let mut chart = autoscaler_chart::build_autoscaler_chart(cx)
        .unwrap_or_else(|| time_series::build_chart(cx));
    super::verdict::add_verdict_to_headline(&mut chart.head, cx);
    let title = Text::plain(chart.head.says.as_str());
    Page { title, blocks: vec![Block::Picture(Picture::Chart(Box::new(chart)))] }
}

fn detail_page(cx: &ViewContext<'_>, target: &Target) -> Option<Page> {
    matches!(target, Target::Named(name) if name == LIST_PAGE).then(|| build_metrics_list_page(cx))
}

fn build_metrics_list_page(cx: &ViewContext<'_>) -> Page {
    let heading = |key: MetricsViewText| Block::Heading(Text::new(Role::Title, key.text(cx.lang)));
    let mut blocks = vec![heading(MetricsViewText::Workloads), workload_table(cx)];
    blocks.extend([
        heading(MetricsViewText::Requests),
        request_table(cx),
        heading(MetricsViewText::Figures),
    ]);
    blocks.push(Block::Pairs(summary_statistics(cx)));
    Page { title: Text::default(), blocks }
}

fn workload_table(cx: &ViewContext<'_>) -> Block {
    let tr = |key: MetricsViewText| key.text(cx.lang);
    let columns = vec![
        text_column(tr(MetricsViewText::Workload), SizeTier::Small, 14, 1),
        numeric_column(tr(MetricsViewText::Desired), SizeTier::Small, 7),
        numeric_column(tr(MetricsViewText::Present), SizeTier::Normal, 8),
        numeric_column(tr(MetricsViewText::Ready), SizeTier::Small, 5),
        numeric_column(tr(MetricsViewText::Available), SizeTier::Small, 14),
    ];
    let model = &cx.seen.model;
    let workloads = WORKLOAD_KINDS.into_iter().flat_map(|kind| model.all(kind));
    let non_system = workloads.filter(|object| object.meta().namespace != NS_KUBE_SYSTEM);
    let mut workloads: Vec<_> =
        non_system.filter_map(|object| Some((object, workload_progress(object)?))).collect();
    if workloads.len() > ROWS_MAX {
        // If not all workloads fit, prefer those with unready pods.
        workloads.stable_sort_by_key(|(_, pods)| pods.ready >= pods.wanted);
        workloads.truncate(ROWS_MAX);
    }
    let rows = workloads.into_iter().map(|(object, pods)| {
        let (kind, key) = (object.kind(), object.key());
        let role = if pods.ready < pods.wanted { Role::Warning } else { Role::Good };
        let name = if kind == Kind::Deployment {
            display_key(&key)
        } else {
            fact_sentence::object_name(kind, &key)
        };
        let cells = vec![
            Text::state(role, name, cx.ascii),
            number_text(pods.wanted),
            number_text(pods.have),
            Text::new(role, pods.ready.to_string()),
            number_text(pods.available),
        ];
        linked_row(Target::Object(kind, key), cells)
    });
    Block::Table(Table {
        columns,
        rows: rows.collect(),
        empty: tr(MetricsViewText::NoWorkloads).to_owned(),
    })
}

pub(super) fn workload_progress(object: &Object) -> Option<WorkloadProgress> {
    let Object::Deployment(deployment) = object else { return object.progress() };
    let (desired, status) = (deployment.spec.replicas, &deployment.status);
    let (current, ready, available) =
        (status.replicas, status.ready_replicas, status.available_replicas);
    Some(WorkloadProgress {
        wanted: desired,
        have: current,
        ready,
        available,
        updated: status.updated_replicas,
        rolled_out: ready == desired,
    })
}

fn request_table(cx: &ViewContext<'_>) -> Block {
    let tr = |key: MetricsViewText| key.text(cx.lang);
    let columns = vec![
        text_column(tr(MetricsViewText::Client), SizeTier::Small, 12, 1),
        numeric_column(tr(MetricsViewText::Served), SizeTier::Small, 6),
        numeric_column(tr(MetricsViewText::Lost), SizeTier::Small, 6),
        numeric_column(tr(MetricsViewText::Availability), SizeTier::Small, 8),
        numeric_column("p50", SizeTier::Normal, 7),
        numeric_column("p90", SizeTier::Wide, 7),
        numeric_column("p99", SizeTier::Normal, 7),
    ];
    let clients = cx.seen.metrics.clients.iter();
    let rows = clients.map(|(name, counts)| {
        let target = cx.seen.directory.find(name).map(Target::Process);
        PageRow { target, cells: request_cells(cx.lang, name, counts), now: false }
    });
    Block::Table(Table {
        columns,
        rows: rows.collect(),
        empty: tr(MetricsViewText::NoRequests).to_owned(),
    })
}

fn request_cells(lang: Lang, name: &str, counts: &RequestCounts) -> Vec<Text> {
    let lost = if counts.lost() == 0 { Role::Plain } else { Role::Bad };
    let percentile = |percent: u64| Text::plain(format_percentile(&counts.latency, percent, lang));
    vec![
        Text::new(Role::Strong, client_name(lang, name)),
        Text::plain(number_format::format_count(lang, counts.served)),
        Text::new(lost, number_format::format_count(lang, counts.lost())),
        Text::plain(format_percent(lang, counts.availability())),
        percentile(50),
        percentile(90),
        percentile(99),
    ]
}

fn format_percentile(latency: &LatencyHistogram, percent: u64, lang: Lang) -> String {
    latency
        .percentile(percent)
        .map_or_else(|| "-".to_owned(), |span| number_format::format_span(lang, span))
}

fn summary_statistics(cx: &ViewContext<'_>) -> Vec<(String, Text)> {
    let (lang, metrics) = (cx.lang, &cx.seen.metrics);
    let none = || MetricsViewText::None.text(lang).to_owned();
    let leader = match metrics.raft_leader_known() {
        Some(name) => Text::state(Role::Leader, name, cx.ascii),
        None => Text::state(Role::Bad, none(), cx.ascii),
    };
    let (waiting, unready) = count_pending_and_unready(cx);
    let refused: Vec<String> = metrics
        .refused
        .iter()
        .map(|(code, count)| {
            MetricsViewText::RefusedTimes.fill(
                lang,
                &[
                    ("code", format_status_code(*code)),
                    ("count", number_format::format_count(lang, *count)),
                ],
            )
        })
        .collect();
    let refused = if refused.is_empty() { none() } else { refused.join(", ") };
    let writes = &metrics.write_latency;
    let args = [
        ("half", format_percentile(writes, 50, lang)),
        ("ninety", format_percentile(writes, 90, lang)),
        ("most", format_percentile(writes, 99, lang)),
    ];
    let write_latency =
        if writes.count() == 0 { none() } else { MetricsViewText::Percentiles.fill(lang, &args) };
    let sim = cx.run.sim();
    let rows = [
        (MetricsViewText::RaftLeader, leader),
        (MetricsViewText::Elections, number_text(metrics.elections)),
        (MetricsViewText::Leaderless, format_leaderless_time(cx)),
        (MetricsViewText::Pending, number_text(waiting)),
        (MetricsViewText::Unready, number_text(unready)),
        (MetricsViewText::SchedulerQueue, format_scheduler_queue(cx)),
        (MetricsViewText::ControllerQueue, format_controller_queues(cx)),
        (MetricsViewText::Refused, Text::plain(refused)),
        (MetricsViewText::Writes, Text::plain(write_latency)),
        (
            MetricsViewText::WriteGap,
            Text::plain(number_format::format_span(lang, metrics.write_gap())),
        ),
        (MetricsViewText::Commands, number_text(sim.world().kubectl_busy())),
        (
            MetricsViewText::Queue,
            Text::plain(number_format::format_count(lang, sim.pending() as u64)),
        ),
    ];
    rows.into_iter().map(|(key, text)| (key.text(lang).to_owned(), text)).collect()
}

/// Formats an HTTP status code with its most common reason.
fn format_status_code(code: u16) -> String {
    let common = [
        StatusReason::BadRequest,
        StatusReason::Unauthorized,
        StatusReason::Forbidden,
        StatusReason::NotFound,
        StatusReason::Conflict,
        StatusReason::Expired,
        StatusReason::Invalid,
    ];
    let mut reasons = common.into_iter().chain([
        StatusReason::TooManyRequests,
        StatusReason::InternalError,
        StatusReason::ServiceUnavailable,
        StatusReason::Timeout,
    ]);
    reasons
        .find(|reason| reason.code() == code)
        .map_or_else(|| code.to_string(), |reason| format!("{code} {reason:?}"))
}

/// Counts the unscheduled pods, and the pods that are neither ready nor finished.
fn count_pending_and_unready(cx: &ViewContext<'_>) -> (usize, usize) {
    let tally = cx.seen.model.tally();
    let waiting = tally.on("").iter().map(|group| group.pods).sum();
    let groups = tally.nodes().flat_map(|(_, groups)| groups);
    let unready = groups.filter(|group| !group.state.ready && !group.state.ended);
    (waiting, unready.map(|group| group.pods).sum())
}

fn format_leaderless_time(cx: &ViewContext<'_>) -> Text {
    let (lang, metrics) = (cx.lang, &cx.seen.metrics);
    let periods: Vec<Span> = metrics.leaderless_until(cx.run.now()).map(|(_, span)| span).collect();
    let args = [
        ("total", number_format::format_span(lang, periods.iter().copied().sum())),
        ("count", periods.len().to_string()),
    ];
    let text = Text::plain(MetricsViewText::LeaderlessText.fill(lang, &args));
    match metrics.leaderless_since {
        Some(since) => {
            let message = MetricsViewText::NoLeaderSince
                .fill(lang, &[("at", number_format::format_timestamp(lang, since))]);
            let state = Text::state(Role::Bad, message, cx.ascii).letters();
            text.and(Role::Plain, "; ").and(Role::Bad, state)
        }
        None => text,
    }
}

fn leader_role(cx: &ViewContext<'_>, group: ElectionGroup) -> Option<ActorRole> {
    let world = cx.run.sim().world();
    let slot = world.leader(group, |slot| is_process_running(cx, slot))?;
    cx.seen.directory.role(slot)
}

fn format_scheduler_queue(cx: &ViewContext<'_>) -> Text {
    let none = || Text::new(Role::Faint, MetricsViewText::None.text(cx.lang));
    let Some(ActorRole::Scheduler(number)) = leader_role(cx, ElectionGroup::Scheduler) else {
        return none();
    };
    let sizes = cx.run.sim().world().scheduler_queue(number);
    let Some([active, backoff, parked, tried]) = sizes else { return none() };
    let args = [
        ("active", active.to_string()),
        ("tried", tried.to_string()),
        ("backoff", backoff.to_string()),
        ("parked", parked.to_string()),
    ];
    Text::plain(MetricsViewText::SchedulerQueueText.fill(cx.lang, &args))
}

/// Lists the controllers with queued or active work.
fn format_controller_queues(cx: &ViewContext<'_>) -> Text {
    let none = || Text::new(Role::Faint, MetricsViewText::None.text(cx.lang));
    let Some(ActorRole::Controllers(number)) = leader_role(cx, ElectionGroup::Controllers) else {
        return none();
    };
    let loads = cx.run.sim().world().controller_loads(number);
    let busy = loads.iter().filter(|(_, waiting, working)| waiting + working > 0);
    let format_load = |(name, waiting, working): &(&str, usize, usize)| {
        let args = [
            ("name", (*name).to_owned()),
            ("waiting", waiting.to_string()),
            ("working", working.to_string()),
        ];
        MetricsViewText::ControllerQueueText.fill(cx.lang, &args)
    };
    let parts: Vec<String> = busy.map(format_load).collect();
    if parts.is_empty() { Text::plain("0") } else { Text::plain(parts.join("; ")) }
}
