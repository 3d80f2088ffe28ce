//! Builds the map for scenarios without Kubernetes, showing the last known and actual state of each machine.

use crate::api::{Kind, ObjectKey, Str};
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{
    AdministratorView, ClusterPicture, Headline, LastKnownMachineState, MachineFault, NodeView,
    PodDisplayState, PodView, ReportedStatus, ZoneView,
};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::shared_helpers::natural_sort_key;
use crate::hosts::{AdminActivity, CurrentAdminTask, ManualContainer, ManualDeployment};
use crate::kernel::{ActorState, OrderedMap, SimTime, Span, StableSort as _};
use crate::narration::explanation::{FindingLevel, leading_findings};
use crate::narration::number_format;
use crate::observe::ResponseCounts;
use crate::runner::host_containers;
use crate::runtime::PodActivity;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_picture::{ManualOperationText, PictureHeadline};
use crate::ui_texts::dashboard::views::objects::ObjectViewText;

use super::{
    captions, client_label, client_totals, last_step_sentence, node_states, recent_events,
    tables_without_kubernetes,
};

/// A container whose requests wait longer than this is shown as overloaded.
const OVERLOAD_LATENCY: Span = Span::millis(250);

pub(super) fn build_picture(cx: &ViewContext<'_>, plan: &ManualDeployment) -> ClusterPicture {
    let mut answers = cx.seen.request_rate.of_late(cx.run.now());
    node_states::count_pending_as_lost(cx, &mut answers);
    let zones = build_zones(cx, plan, &answers);
    let watch = cx.run.sim().world().hosts().map(|hosts| hosts.watch(cx.run.now()));
    let watch = watch.unwrap_or_default();
    let mut cluster = ClusterPicture {
        zones,
        customers: client_totals(cx),
        client_label: client_label(cx),
        seconds: cx.seen.request_rate.seconds().collect(),
        log: recent_events::recent_entries(cx),
        ..ClusterPicture::default()
    };
    let stale: Vec<usize> =
        cluster.nodes().map(|node| count_stale_addresses(cx, &node.name)).collect();
    let knowledge =
        cluster.nodes().zip(&stale).map(|(node, stale)| last_known_state(cx, node, &watch, *stale));
    let person = AdministratorView {
        sleeps: watch.asleep_until.is_some(),
        does: describe_admin_activity(cx, plan, &watch),
        sum: format_container_totals(cx, &cluster),
        knows: knowledge.collect(),
    };
    let mut head = build_headline(cx, (&cluster, &watch), stale.iter().sum());
    head.step = last_step_sentence::describe_last_step(cx);
    (cluster.person, cluster.head) = (Some(person), head);
    cluster.loss = super::headline_subject::item_without_kubernetes(&cluster);
    cluster.news = recent_events::entries_to_highlight(cx, &cluster);
    cluster
}

fn build_zones(
    cx: &ViewContext<'_>,
    plan: &ManualDeployment,
    answers: &OrderedMap<Str, ResponseCounts>,
) -> Vec<ZoneView> {
    let mut zones: OrderedMap<&str, Vec<&str>> = OrderedMap::new();
    for machine in &cx.run.plan().cluster.nodes {
        let zone = machine.zone.as_deref().unwrap_or_default();
        zones.entry(zone).or_default().push(&machine.name);
    }
    let zone = |(name, mut machines): (&str, Vec<&str>)| {
        machines.stable_sort_by_key(|name| natural_sort_key(name));
        let capacity = machines.len();
        let indexed = machines.into_iter().enumerate();
        let nodes = indexed.map(|(index, name)| build_machine(cx, plan, (index, name), answers));
        ZoneView { target: None, name: name.into(), nodes: nodes.collect(), room: capacity }
    };
    zones.into_iter().map(zone).collect()
}

fn build_machine(
    cx: &ViewContext<'_>,
    plan: &ManualDeployment,
    (index, name): (usize, &str),
    answers: &OrderedMap<Str, ResponseCounts>,
) -> NodeView {
    let sim = cx.run.sim();
    let state = sim.world().runtime_of(name).map(|slot| sim.state(slot));
    let fault = match state {
        Some(ActorState::Crashed) => Some(MachineFault::Dead),
        Some(ActorState::Paused) => Some(MachineFault::Frozen),
        Some(ActorState::Running) | None => None,
    };
    let running = sim.world().aboard(name, cx.run.now());
    let activities: OrderedMap<&Str, PodActivity> =
        running.iter().map(|(pod, activity)| (&pod.metadata.name, *activity)).collect();
    let since = cx.run.now().since(SimTime::ZERO);
    let specs = plan.containers.iter().filter(|spec| spec.machine == name);
    let specs = specs.filter(|spec| spec.at.is_none_or(|at| at <= since));
    NodeView {
        target: Target::Object(Kind::Node, ObjectKey::new("", name)),
        name: name.into(),
        place: index,
        belief: ReportedStatus::Ready,
        beat: None,
        grace: Span::ZERO,
        is_monitored: false,
        fault,
        was_shut_down: false,
        cordoned: false,
        pressure: None,
        pods: specs
            .map(|spec| build_container(cx, spec, fault, activities.get(&spec.name)))
            .collect(),
        cpu: 0,
        taken: 0,
        answers: answers.get(name).copied().unwrap_or_default(),
    }
}

fn build_container(
    cx: &ViewContext<'_>,
    spec: &ManualContainer,
    fault: Option<MachineFault>,
    activity: Option<&PodActivity>,
) -> PodView {
    let display = match activity {
        _ if fault.is_some() => PodDisplayState::Gone,
        None | Some(PodActivity::Rests) => PodDisplayState::Broken,
        Some(PodActivity::Fetches(progress)) => PodDisplayState::Starts(progress / 2),
        Some(PodActivity::Starts(progress)) => PodDisplayState::Starts(500 + progress / 2),
        Some(PodActivity::Works(wait)) if *wait > OVERLOAD_LATENCY => PodDisplayState::Full,
        Some(PodActivity::Works(_)) => PodDisplayState::Works,
        Some(PodActivity::Lags) => PodDisplayState::Full,
        Some(PodActivity::Hangs) => PodDisplayState::Broken,
        Some(PodActivity::Ends) => PodDisplayState::Ends,
    };
    let orders = cx.seen.disks.orders_by_hand(&spec.name);
    PodView {
        target: Target::Object(Kind::Pod, ObjectKey::new("default", spec.name.clone())),
        name: spec.service.to_string(),
        // Show the number of stored orders, so that the user can see when databases have diverged.
        version: orders.map(|orders| number_format::format_count(cx.lang, orders)),
        new: false,
        look: display,
        word: ManualOperationText::Down.text(cx.lang).to_owned(),
        cpu: 0,
        lags: activity == Some(&PodActivity::Lags),
        replaced: false,
    }
}

fn count_stale_addresses(cx: &ViewContext<'_>, machine: &str) -> usize {
    tables_without_kubernetes::address_table(cx, machine)
        .iter()
        .filter(|line| !line.is_there)
        .count()
}

/// Compares the administrator's last observation of a machine with its actual state.
fn last_known_state(
    cx: &ViewContext<'_>,
    node: &NodeView,
    watch: &AdminActivity,
    stale: usize,
) -> LastKnownMachineState {
    let lang = cx.lang;
    let record = watch.machines.iter().find(|record| record.machine == node.name);
    let text = ManualOperationText::Stale.fill(lang, &[("count", stale.to_string())]);
    let stale = if stale > 0 && node.fault.is_none() { text } else { String::new() };
    let Some((record, at)) = record.and_then(|record| Some((record, record.looked?))) else {
        let brief = ["?".to_owned(), String::new()];
        return LastKnownMachineState {
            saw: ManualOperationText::Never.text(lang).to_owned(),
            brief,
            stale,
            ..LastKnownMachineState::default()
        };
    };
    let actual = host_containers(cx.run, &node.name);
    let counts = [("up", record.up.to_string()), ("all", record.of.to_string())];
    let observed = match record.silent {
        true => ManualOperationText::SawNone.text(lang).to_owned(),
        false => ManualOperationText::Saw.fill(lang, &counts),
    };
    let is_wrong = record.silent != actual.is_off
        || !record.silent && record.up != actual.planned - actual.down.len();
    let span = number_format::approximate_duration(lang, cx.run.now().since(at));
    let status =
        if record.silent { "✖".to_owned() } else { format!("{}/{}", record.up, record.of) };
    let brief = [status, ObjectViewText::Ago.fill(lang, &[("age", span.as_str())])];
    LastKnownMachineState {
        saw: observed,
        is_wrong,
        ago: ManualOperationText::Ago.fill(lang, &[("span", span)]),
        brief,
        stale,
    }
}

fn describe_admin_activity(
    cx: &ViewContext<'_>,
    plan: &ManualDeployment,
    watch: &AdminActivity,
) -> String {
    let lang = cx.lang;
    let rough = |span: Span| [("span", number_format::approximate_duration(lang, span))];
    if let Some(until) = watch.asleep_until {
        return ManualOperationText::Sleeps.fill(lang, &rough(until.since(cx.run.now())));
    }
    if watch.machines.iter().all(|record| record.looked.is_none()) {
        return ManualOperationText::SetsUp.text(lang).to_owned();
    }
    let text = match &watch.doing {
        None => return ManualOperationText::Rests.fill(lang, &rough(plan.looks_every)),
        Some(CurrentAdminTask::Starts(name)) => {
            ManualOperationText::Starts.fill(lang, &[("name", name.as_str())])
        }
        Some(CurrentAdminTask::Copies(name)) => {
            ManualOperationText::Copies.fill(lang, &[("name", name.as_str())])
        }
    };
    let queue = ManualOperationText::Queue.fill(lang, &[("count", watch.waiting.to_string())]);
    if watch.waiting == 0 { text } else { format!("{text}; {queue}") }
}

fn count_down_containers(node: &NodeView) -> usize {
    node.pods
        .iter()
        .filter(|pod| matches!(pod.look, PodDisplayState::Broken | PodDisplayState::Gone))
        .count()
}

fn format_container_totals(cx: &ViewContext<'_>, cluster: &ClusterPicture) -> String {
    let total: usize = cluster.nodes().map(|node| node.pods.len()).sum();
    let up = total - cluster.nodes().map(count_down_containers).sum::<usize>();
    ManualOperationText::Sum.fill(cx.lang, &[("all", total.to_string()), ("up", up.to_string())])
}

/// Describes the most important condition and its consequence.
fn build_headline(
    cx: &ViewContext<'_>,
    (cluster, watch): (&ClusterPicture, &AdminActivity),
    stale: usize,
) -> Headline {
    let lang = cx.lang;
    let to_headline = |summary: String, detail: String| Headline {
        says: summary,
        more: detail,
        step: String::new(),
    };
    if watch.machines.iter().all(|record| record.looked.is_none()) {
        return to_headline(
            ManualOperationText::Building.text(lang).to_owned(),
            ManualOperationText::BuildingMore.text(lang).to_owned(),
        );
    }
    let off: Vec<&NodeView> = cluster.nodes().filter(|node| node.fault.is_some()).collect();
    let degraded: Vec<&NodeView> = cluster
        .nodes()
        .filter(|node| node.fault.is_none() && count_down_containers(node) > 0)
        .collect();
    let count: usize = degraded.iter().map(|node| count_down_containers(node)).sum();
    let count = ("count", count.to_string());
    let asleep_note = watch.asleep_until.map(|until| {
        let span = number_format::approximate_duration(lang, until.since(cx.run.now()));
        ManualOperationText::NobodyLooks.fill(lang, &[("span", span)])
    });
    let is_noticed = |node: &&NodeView| {
        let record = watch.machines.iter().find(|record| record.machine == node.name);
        record.is_some_and(|record| record.silent || record.up < record.of)
    };
    let detail = |nodes: &[&NodeView]| match &asleep_note {
        Some(text) => text.clone(),
        None if !nodes.iter().any(is_noticed) => ManualOperationText::NotSeen.text(lang).to_owned(),
        None => ManualOperationText::OneByOne.text(lang).to_owned(),
    };
    match (off.as_slice(), degraded.as_slice()) {
        ([node], _) => to_headline(
            ManualOperationText::MachineOff.fill(lang, &[("node", node.name.as_str())]),
            detail(&off),
        ),
        ([_, ..], _) => {
            let names: Vec<&str> = off.iter().take(4).map(|node| node.name.as_str()).collect();
            let args = [("count", off.len().to_string()), ("names", names.join(", "))];
            to_headline(ManualOperationText::MachinesOff.fill(lang, &args), detail(&off))
        }
        ([], [node]) => {
            let args = [("node", node.name.to_string()), count];
            to_headline(ManualOperationText::ContainersDown.fill(lang, &args), detail(&degraded))
        }
        ([], [_, ..]) => {
            to_headline(ManualOperationText::ManyDown.fill(lang, &[count]), detail(&degraded))
        }
        ([], []) => all_running_headline(cx, cluster, stale),
    }
}

/// The headline when all containers are running. Requests may still be failing.
fn all_running_headline(cx: &ViewContext<'_>, cluster: &ClusterPicture, stale: usize) -> Headline {
    let lang = cx.lang;
    let recent = cluster.customers.map(|customers| customers.late).unwrap_or_default();
    let mut databases: Vec<u64> = cx.seen.disks.databases();
    databases.sort_unstable_by(|left, right| right.cmp(left));
    let orders: Vec<String> =
        databases.iter().map(|count| number_format::format_count(lang, *count)).collect();
    let diverged = ManualOperationText::Drifts
        .fill(lang, &[("count", databases.len().to_string()), ("orders", orders.join(", "))]);
    let (served, findings) = (recent.served.to_string(), leading_findings(cx.run, lang));
    let (summary, detail) = if recent.lost > 0 {
        let summary = PictureHeadline::Losing.fill(lang, &[("lost", recent.lost.to_string())]);
        let detail = match stale {
            0 => PictureHeadline::LosingMore.fill(lang, &[("served", served)]),
            _ => ManualOperationText::StaleMore.fill(lang, &[("count", stale.to_string())]),
        };
        (summary, detail)
    } else if databases.len() > 1 {
        (ManualOperationText::Diverged.text(lang).to_owned(), diverged)
    } else if let Some(problem) = findings.iter().find(|found| found.level == FindingLevel::Problem)
    {
        captions::describe_finding(cx, cluster, (problem, &findings))
    } else {
        let rate = number_format::format_rate(
            lang,
            cluster.customers.map_or(0, |customers| customers.rate),
        );
        let healthy = PictureHeadline::CalmServed.fill(lang, &[("rate", rate)]);
        (PictureHeadline::Calm.text(lang).to_owned(), healthy)
    };
    Headline { says: summary, more: detail, step: String::new() }
}
