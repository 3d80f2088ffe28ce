//! The metrics view (Metrik): a chart of the run so far, and as its list desired against actual
//! state, availability, latencies, time without a leader and rejected calls.

use crate::api::well_known_constants::NS_KUBE_SYSTEM;
use crate::api::{Kind, Object, WorkloadProgress};
use crate::cluster::Group;
use crate::cluster::Role as Seat;
use crate::dashboard::page_model::{Block, Page, Role, Row, Table, Target, Text, Tier};
use crate::dashboard::picture::Picture;
use crate::dashboard::view_context::Scene;
use crate::kernel::Span;
use crate::narration::client_names::client_name;
use crate::narration::{fact_sentence, number_format};
use crate::observe::{Latency, RequestCounts};
use crate::scenario::Plan;
use crate::scenario::steps::Action;
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::dashboard::views::metrics as words;
use crate::texts::dashboard::views::metrics::FigureWords as W;
use crate::wire::api::StatusReason;

use super::View;
use super::shared_helpers::{column, is_alive, number, numbers, row, share, shown};
use super::{autoscaler_chart, time_series};

/// The kinds that keep a number of pods.
pub(super) const WORKLOADS: [Kind; 3] = [Kind::Deployment, Kind::StatefulSet, Kind::DaemonSet];
/// The most rows of workloads.
const ROWS_MAX: usize = 200;

pub(super) const VIEW: View = View::new("metrics", Some('9'), (words::NAME, words::HINT), page)
    .opening(inside)
    .with_list(LIST)
    .lighting_the_choice();

/// The name of the page of figures.
const LIST: &str = "figures";

/// Whether all that happens in a scenario is that an autoscaler follows a load: it opens with the chart.
pub(crate) fn is_about_scaling(plan: &Plan) -> bool {
    plan.objects.iter().any(|own| own.kind() == Kind::HorizontalPodAutoscaler)
        && !plan.traffic.is_empty()
        && plan.cluster.groups.is_empty()
        && plan.steps.iter().all(|step| matches!(step.action.value, Action::LoadChange(_)))
}

fn page(scene: &Scene<'_>) -> Page {
    let mut chart = autoscaler_chart::chart(scene).unwrap_or_else(|| time_series::chart(scene));
    super::verdict::show_in(&mut chart.head, scene);
    let title = Text::plain(chart.head.says.as_str());
    Page { title, blocks: vec![Block::Picture(Picture::Chart(Box::new(chart)))] }
}

fn inside(scene: &Scene<'_>, target: &Target) -> Option<Page> {
    matches!(target, Target::Named(name) if name == LIST).then(|| list(scene))
}

fn list(scene: &Scene<'_>) -> Page {
    let heading = |key: W| Block::Heading(Text::new(Role::Title, key.text(scene.lang)));
    let mut blocks = vec![heading(W::Workloads), workloads(scene)];
    blocks.extend([heading(W::Requests), requests(scene), heading(W::Figures)]);
    blocks.push(Block::Pairs(figures(scene)));
    Page { title: Text::default(), blocks }
}

fn workloads(scene: &Scene<'_>) -> Block {
    let word = |key: W| key.text(scene.lang);
    let columns = vec![
        column(word(W::Workload), Tier::Small, 14, 1),
        numbers(word(W::Desired), Tier::Small, 7),
        numbers(word(W::Present), Tier::Normal, 8),
        numbers(word(W::Ready), Tier::Small, 5),
        numbers(word(W::Available), Tier::Small, 14),
    ];
    let model = &scene.seen.model;
    let all = WORKLOADS.into_iter().flat_map(|kind| model.all(kind));
    let own = all.filter(|it| it.meta().namespace != NS_KUBE_SYSTEM);
    let mut all: Vec<_> = own.filter_map(|it| Some((it, progress(it)?))).collect();
    if all.len() > ROWS_MAX {
        // Of very many, those that lack something are worth a row.
        all.sort_by_key(|(_, pods)| pods.ready >= pods.wanted);
        all.truncate(ROWS_MAX);
    }
    let rows = all.into_iter().map(|(it, pods)| {
        let (kind, key) = (it.kind(), it.key());
        let role = if pods.ready < pods.wanted { Role::Warning } else { Role::Good };
        let name =
            if kind == Kind::Deployment { shown(&key) } else { fact_sentence::object(kind, &key) };
        let cells = vec![
            Text::state(role, name, scene.ascii),
            number(pods.wanted),
            number(pods.have),
            Text::new(role, pods.ready.to_string()),
            number(pods.available),
        ];
        row(Target::Object(kind, key), cells)
    });
    Block::Table(Table { columns, rows: rows.collect(), empty: word(W::NoWorkloads).to_owned() })
}

/// How many pods a workload wants and has.
pub(super) fn progress(object: &Object) -> Option<WorkloadProgress> {
    let Object::Deployment(it) = object else { return object.progress() };
    let (wanted, own) = (it.spec.replicas, &it.status);
    let (have, ready, available) = (own.replicas, own.ready_replicas, own.available_replicas);
    Some(WorkloadProgress {
        wanted,
        have,
        ready,
        available,
        updated: own.updated_replicas,
        rolled_out: ready == wanted,
    })
}

fn requests(scene: &Scene<'_>) -> Block {
    let word = |key: W| key.text(scene.lang);
    let columns = vec![
        column(word(W::Client), Tier::Small, 12, 1),
        numbers(word(W::Served), Tier::Small, 6),
        numbers(word(W::Lost), Tier::Small, 6),
        numbers(word(W::Availability), Tier::Small, 8),
        numbers("p50", Tier::Normal, 7),
        numbers("p90", Tier::Wide, 7),
        numbers("p99", Tier::Normal, 7),
    ];
    let clients = scene.seen.metrics.clients.iter();
    let rows = clients.map(|(name, counts)| {
        let target = scene.seen.directory.find(name).map(Target::Process);
        Row { target, cells: request_cells(scene.lang, name, counts), now: false }
    });
    Block::Table(Table { columns, rows: rows.collect(), empty: word(W::NoRequests).to_owned() })
}

fn request_cells(lang: Lang, name: &str, counts: &RequestCounts) -> Vec<Text> {
    let lost = if counts.lost() == 0 { Role::Plain } else { Role::Bad };
    let percentile = |percent: u64| Text::plain(percentile(&counts.latency, percent, lang));
    vec![
        Text::new(Role::Strong, client_name(lang, name)),
        Text::plain(number_format::count(lang, counts.served)),
        Text::new(lost, number_format::count(lang, counts.lost())),
        Text::plain(share(lang, counts.availability())),
        percentile(50),
        percentile(90),
        percentile(99),
    ]
}

fn percentile(latency: &Latency, percent: u64, lang: Lang) -> String {
    latency
        .percentile(percent)
        .map_or_else(|| "-".to_owned(), |span| number_format::span(lang, span))
}

fn figures(scene: &Scene<'_>) -> Vec<(String, Text)> {
    let (lang, metrics) = (scene.lang, &scene.seen.metrics);
    let none = || W::None.text(lang).to_owned();
    let leader = match metrics.raft_leader_known() {
        Some(name) => Text::state(Role::Leader, name, scene.ascii),
        None => Text::state(Role::Bad, none(), scene.ascii),
    };
    let (waiting, unready) = waiting_and_unready(scene);
    let refused: Vec<String> = metrics
        .refused
        .iter()
        .map(|(code, count)| {
            W::RefusedTimes.fill(
                lang,
                &[("code", named(*code)), ("count", number_format::count(lang, *count))],
            )
        })
        .collect();
    let refused = if refused.is_empty() { none() } else { refused.join(", ") };
    let writes = &metrics.write_latency;
    let args = [
        ("half", percentile(writes, 50, lang)),
        ("ninety", percentile(writes, 90, lang)),
        ("most", percentile(writes, 99, lang)),
    ];
    let written = if writes.count() == 0 { none() } else { W::Percentiles.fill(lang, &args) };
    let sim = scene.run.sim();
    let rows = [
        (W::RaftLeader, leader),
        (W::Elections, number(metrics.elections)),
        (W::Leaderless, leaderless(scene)),
        (W::Pending, number(waiting)),
        (W::Unready, number(unready)),
        (W::SchedulerQueue, scheduler_queue(scene)),
        (W::ControllerQueue, controller_queues(scene)),
        (W::Refused, Text::plain(refused)),
        (W::Writes, Text::plain(written)),
        (W::WriteGap, Text::plain(number_format::span(lang, metrics.write_gap()))),
        (W::Commands, number(sim.world().kubectl_busy())),
        (W::Queue, Text::plain(number_format::count(lang, sim.pending() as u64))),
    ];
    rows.into_iter().map(|(key, text)| (key.text(lang).to_owned(), text)).collect()
}

/// An HTTP code with its usual reason.
fn named(code: u16) -> String {
    use StatusReason as R;
    let usual = [
        R::BadRequest,
        R::Unauthorized,
        R::Forbidden,
        R::NotFound,
        R::Conflict,
        R::Expired,
        R::Invalid,
    ];
    let mut all = usual.into_iter().chain([
        R::TooManyRequests,
        R::InternalError,
        R::ServiceUnavailable,
        R::Timeout,
    ]);
    all.find(|own| own.code() == code)
        .map_or_else(|| code.to_string(), |own| format!("{code} {own:?}"))
}

/// How many pods have no node, and how many are not ready though they have not ended.
fn waiting_and_unready(scene: &Scene<'_>) -> (usize, usize) {
    let tally = scene.seen.model.tally();
    let waiting = tally.on("").iter().map(|alike| alike.pods).sum();
    let all = tally.nodes().flat_map(|(_, all)| all);
    let unready = all.filter(|alike| !alike.state.ready && !alike.state.ended);
    (waiting, unready.map(|alike| alike.pods).sum())
}

fn leaderless(scene: &Scene<'_>) -> Text {
    let (lang, metrics) = (scene.lang, &scene.seen.metrics);
    let stretches: Vec<Span> =
        metrics.leaderless_until(scene.run.now()).map(|(_, span)| span).collect();
    let args = [
        ("total", number_format::span(lang, stretches.iter().copied().sum())),
        ("count", stretches.len().to_string()),
    ];
    let text = Text::plain(W::LeaderlessText.fill(lang, &args));
    match metrics.leaderless_since {
        Some(since) => {
            let words = W::NoLeaderSince.fill(lang, &[("at", number_format::moment(lang, since))]);
            let state = Text::state(Role::Bad, words, scene.ascii).letters();
            text.and(Role::Plain, "; ").and(Role::Bad, state)
        }
        None => text,
    }
}

/// The number of the process that leads a group.
fn leader(scene: &Scene<'_>, group: Group) -> Option<Seat> {
    let world = scene.run.sim().world();
    let slot = world.leader(group, |slot| is_alive(scene, slot))?;
    scene.seen.directory.role(slot)
}

fn scheduler_queue(scene: &Scene<'_>) -> Text {
    let none = || Text::new(Role::Faint, W::None.text(scene.lang));
    let Some(Seat::Scheduler(number)) = leader(scene, Group::Scheduler) else { return none() };
    let sizes = scene.run.sim().world().scheduler_queue(number);
    let Some([active, backoff, parked, tried]) = sizes else { return none() };
    let args = [
        ("active", active.to_string()),
        ("tried", tried.to_string()),
        ("backoff", backoff.to_string()),
        ("parked", parked.to_string()),
    ];
    Text::plain(W::SchedulerQueueText.fill(scene.lang, &args))
}

/// The controllers that have something to do.
fn controller_queues(scene: &Scene<'_>) -> Text {
    let none = || Text::new(Role::Faint, W::None.text(scene.lang));
    let Some(Seat::Controllers(number)) = leader(scene, Group::Controllers) else { return none() };
    let loads = scene.run.sim().world().controller_loads(number);
    let busy = loads.iter().filter(|(_, waiting, working)| waiting + working > 0);
    let told = |(name, waiting, working): &(&str, usize, usize)| {
        let args = [
            ("name", (*name).to_owned()),
            ("waiting", waiting.to_string()),
            ("working", working.to_string()),
        ];
        W::ControllerQueueText.fill(scene.lang, &args)
    };
    let words: Vec<String> = busy.map(told).collect();
    if words.is_empty() { Text::plain("0") } else { Text::plain(words.join("; ")) }
}
