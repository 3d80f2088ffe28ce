//! The headline of the map: the most severe current condition and its consequence.

use crate::dashboard::picture::{
    ClusterPicture, Countdown, ElectedComponent, EtcdMemberState, EtcdMemberView, Headline,
    MachineFault, NodeView, PendingReason, PodDisplayState, ReportedStatus, TimeoutKind,
    WriteOutage,
};
use crate::dashboard::view_context::ViewContext;
use crate::kernel::Span;
use crate::narration::number_format;
use crate::texts::dashboard::views::cluster_picture::PictureHeadline as W;
use crate::texts::dashboard::views::map_layers::LayerHeadline;
use crate::texts::{Key as _, Lang};

use super::consequences;
use super::diagnosis::apply_diagnosis;
use super::layers::{HeadlineText, LayerProblems};

/// Builds the sentences shown above the map.
pub(super) fn build_headline(
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
    concerns: LayerProblems,
) -> Headline {
    let lang = cx.lang;
    let first = |describers: &[fn(&ClusterPicture, Lang) -> Option<HeadlineText>]| {
        describers.iter().find_map(|describe| describe(cluster, lang))
    };
    let found = first(&[
        describe_cluster_startup,
        describe_write_outage,
        describe_down_nodes,
        describe_partitioned_nodes,
        describe_etcd_partition,
        describe_node_pressure,
        describe_unscheduled_pods,
        describe_leaderless_component,
    ])
    .or_else(|| concerns.data.clone().filter(|_| first(&[describe_failing_pod]).is_none()))
    .or_else(|| {
        concerns.service.clone().filter(|_| {
            concerns.is_service_stranded
                && first(&[describe_failing_pod, describe_missing_replicas]).is_none()
        })
    })
    .or_else(|| {
        first(&[
            describe_overload,
            describe_failing_pod,
            describe_missing_replicas,
            describe_blocked_drain,
            describe_hidden_failing_pod,
            describe_rollout,
            describe_deleted_nodes,
            describe_recovery,
            describe_degradation,
            describe_booting_nodes,
        ])
    });
    let (summary, detail) = found.unwrap_or_else(|| {
        consequences::headline_without_pod_failures(
            cluster,
            describe_healthy_cluster(cluster, lang),
            &concerns,
            lang,
        )
    });
    let (summary, mut detail) = apply_diagnosis(cx, cluster, (summary, detail));
    // If there are two problems, report both. The map already shows the consequences of the first.
    let problems: [fn(&ClusterPicture, Lang) -> Option<HeadlineText>; 5] = [
        describe_write_outage,
        describe_down_nodes,
        describe_partitioned_nodes,
        describe_unscheduled_pods,
        describe_recovery,
    ];
    let mut problems = problems.iter().filter_map(|describe| describe(cluster, lang));
    if let Some((second, _)) = problems.find(|(first, _)| *first == summary).and(problems.next()) {
        detail = second;
    } else if let Some((drain, _)) =
        describe_blocked_drain(cluster, lang).filter(|(drain, _)| *drain != summary)
    {
        // Always report a blocked drain, because a user is waiting for it.
        detail = drain;
    }
    if describe_leaderless_component(cluster, lang).is_some_and(|(idle, _)| idle == summary)
        && super::control_plane_degradation::detect_unauthorized_component(cx).is_some()
    {
        W::Expired.text(lang).clone_into(&mut detail);
    }
    consequences::append_consequences(cluster, (&summary, &mut detail), &concerns, lang);
    // Successful client requests depend on the assumption that DNS still works.
    if cluster.shut.is_some() && cx.run.sim().world().assumes_dns() {
        detail = format!("{detail} {}", W::DnsAssumed.text(lang));
    }
    Headline { says: summary, more: detail, step: String::new() }
}

fn static_headline(summary: W, detail: W, lang: Lang) -> HeadlineText {
    (summary.text(lang).to_owned(), detail.text(lang).to_owned())
}

fn describe_cluster_startup(cluster: &ClusterPicture, lang: Lang) -> Option<HeadlineText> {
    if cluster.nodes().all(|node| node.belief == ReportedStatus::Nothing) {
        return Some(static_headline(W::Building, W::BuildingMore, lang));
    }
    let is_starting =
        |node: &NodeView| node.belief == ReportedStatus::NotReady && node.fault.is_none();
    cluster.nodes().any(is_starting).then(|| describe_unready_nodes(cluster, lang))
}

/// Describes machines that have not registered as nodes yet. Any other problem takes priority.
fn describe_booting_nodes(cluster: &ClusterPicture, lang: Lang) -> Option<HeadlineText> {
    let is_booting = cluster.nodes().any(|node| node.belief == ReportedStatus::Nothing);
    is_booting.then(|| describe_unready_nodes(cluster, lang))
}

fn describe_unready_nodes(cluster: &ClusterPicture, lang: Lang) -> HeadlineText {
    let ready = cluster.nodes().filter(|node| node.belief == ReportedStatus::Ready).count();
    let args = [("nodes", cluster.nodes().count().to_string()), ("ready", ready.to_string())];
    (W::NotAllReady.text(lang).to_owned(), W::BuildingNodes.fill(lang, &args))
}

fn describe_write_outage(cluster: &ClusterPicture, lang: Lang) -> Option<HeadlineText> {
    Some(match cluster.shut? {
        WriteOutage::NoApi => static_headline(W::NoApi, W::NoApiMore, lang),
        WriteOutage::NoSpace => static_headline(W::NoSpace, W::NoMajorityMore, lang),
        WriteOutage::NoLeader => static_headline(W::NoLeader, W::NoLeaderMore, lang),
        WriteOutage::NoMajority if cluster.etcd.iter().all(|member| member.standing.is_down()) => {
            static_headline(W::NoMember, W::NoMajorityMore, lang)
        }
        WriteOutage::NoMajority => {
            let (alive, total) = EtcdMemberView::voters(&cluster.etcd);
            let args = [("all", total.to_string()), ("alive", alive.to_string())];
            (W::NoMajority.fill(lang, &args), W::NoMajorityMore.text(lang).to_owned())
        }
    })
}

/// The maximum number of node names in a headline.
const MAX_NAMES: usize = 4;

fn format_node_names(nodes: &[&NodeView]) -> String {
    let mut names: Vec<&str> = nodes.iter().map(|node| node.name.as_str()).collect();
    if names.len() > MAX_NAMES {
        names.truncate(MAX_NAMES);
        names.push("…");
    }
    names.join(", ")
}

fn format_count(lang: Lang, count: usize) -> String {
    number_format::format_count(lang, u64::try_from(count).unwrap_or(u64::MAX))
}

fn format_secs(span: Option<Span>) -> String {
    span.map_or(0, Span::as_secs).to_string()
}

/// Describes what happens to the pods of a node that is known to be unreachable.
fn describe_pod_impact(cluster: &ClusterPicture, node: &NodeView, lang: Lang) -> String {
    let is_schedulable = |other: &NodeView| {
        other.name != node.name
            && other.fault.is_none_or(|fault| fault == MachineFault::ProxyDead)
            && !other.cordoned
            && other.belief == ReportedStatus::Ready
    };
    let replaced = node.pods.iter().filter(|pod| pod.replaced).count();
    let is_evicted =
        node.pods.iter().filter(|pod| pod.replaced).all(|pod| pod.word == "Terminating");
    let mut others = cluster.nodes().flat_map(|node| &node.pods);
    let is_replacing = cluster.missing + cluster.queue > 0
        || others.any(|pod| matches!(pod.look, PodDisplayState::Starts(_)));
    let key = if node.pods.is_empty() {
        W::HeardEmpty.pair()
    } else if replaced == 0 {
        W::HeardStays.pair()
    } else if !cluster.nodes().any(is_schedulable) {
        W::HeardNowhere.pair()
    } else if !is_evicted {
        W::HeardMore.pair()
    } else if is_replacing {
        LayerHeadline::Replacing.pair()
    } else if replaced < node.pods.len() {
        LayerHeadline::PartlyReplaced.pair()
    } else {
        LayerHeadline::Replaced.pair()
    };
    let left = node.pods.len() - replaced;
    key.fill(
        lang,
        &[
            ("node", node.name.to_string()),
            ("count", replaced.to_string()),
            ("left", left.to_string()),
        ],
    )
}

/// Describes crashed or frozen nodes.
pub(super) fn describe_down_nodes(cluster: &ClusterPicture, lang: Lang) -> Option<HeadlineText> {
    let down =
        |node: &&NodeView| matches!(node.fault, Some(MachineFault::Dead | MachineFault::Frozen));
    let down: Vec<&NodeView> = cluster.nodes().filter(down).collect();
    let detected = down.iter().filter(|node| node.belief != ReportedStatus::Ready).count();
    let [node] = down[..] else {
        let args = [("count", down.len().to_string()), ("names", format_node_names(&down))];
        let detail = if detected == 0 { W::ManyUnheard } else { W::ManyDeadMore };
        let detail = detail.fill(lang, &[("known", detected.to_string())]);
        return (!down.is_empty()).then(|| (W::ManyDead.fill(lang, &args), detail));
    };
    let name = [("node", node.name.as_str())];
    let summary = match (node.fault, detected) {
        (Some(MachineFault::Frozen), _) => W::MachineFrozen,
        _ if node.was_shut_down => W::Off,
        (_, 0) => W::Unheard,
        (_, _) => W::Heard,
    };
    let detail = if detected > 0 {
        // In a large cluster, the map model does not include individual pods.
        if cluster.is_crowded() {
            W::HeardMore.text(lang).to_owned()
        } else {
            describe_pod_impact(cluster, node, lang)
        }
    } else if node.answers.lost > 0 {
        W::UnheardLost.fill(lang, &name)
    } else {
        let args = [("secs", format_secs(node.beat)), ("grace", node.grace.as_secs().to_string())];
        W::UnheardMore.fill(lang, &args)
    };
    let is_due = |countdown: &Countdown| {
        countdown.target == node.target
            && countdown.timeout == TimeoutKind::Toleration
            && countdown.remaining.is_zero()
    };
    let is_evicting = summary == W::Heard && cluster.countdowns.iter().any(is_due);
    let summary = if is_evicting { LayerHeadline::Evicting.pair() } else { summary.pair() };
    Some((summary.fill(lang, &name), detail))
}

fn describe_partitioned_nodes(cluster: &ClusterPicture, lang: Lang) -> Option<HeadlineText> {
    let isolated: Vec<&NodeView> =
        cluster.nodes().filter(|node| node.fault == Some(MachineFault::Cut)).collect();
    let Some(first) = isolated.first() else { return describe_node_component_fault(cluster, lang) };
    let age = format_secs(isolated.iter().filter_map(|node| node.beat).min());
    let isolated_zone = cluster.zones.iter().find(|zone| {
        !zone.name.is_empty()
            && zone.nodes.len() == isolated.len()
            && zone.nodes.iter().all(|node| node.fault == Some(MachineFault::Cut))
    });
    let summary = match (isolated_zone, isolated.len()) {
        (_, 1) => W::NodeCut.fill(lang, &[("node", first.name.as_str()), ("secs", &age)]),
        (Some(zone), _) => W::ZoneCut.fill(lang, &[("zone", zone.name.as_str()), ("secs", &age)]),
        (None, count) => {
            let args = [("count", count.to_string()), ("names", format_node_names(&isolated))];
            W::ManyCut.fill(lang, &args)
        }
    };
    let detected = isolated.iter().filter(|node| node.belief != ReportedStatus::Ready).count();
    let detail = match detected {
        0 => W::CutMore.text(lang).to_owned(),
        _ => W::CutKnown.fill(lang, &[("count", detected.to_string())]),
    };
    Some((summary, detail))
}

fn describe_node_component_fault(cluster: &ClusterPicture, lang: Lang) -> Option<HeadlineText> {
    let (fault, node) =
        cluster.nodes().filter_map(|node| Some((node.fault?, node))).min_by_key(|entry| entry.0)?;
    let kubelet_detail = match node.belief {
        _ if node.pods.iter().any(|pod| {
            matches!(pod.look, PodDisplayState::Broken | PodDisplayState::Starts(_))
        }) =>
        {
            W::KubeletLacks
        }
        ReportedStatus::Unknown | ReportedStatus::Deleted => W::KubeletKnown,
        ReportedStatus::Ready | ReportedStatus::NotReady | ReportedStatus::Nothing => {
            W::KubeletMore
        }
    };
    let (summary, detail) = match fault {
        MachineFault::KubeletFrozen => (W::KubeletFrozen, kubelet_detail),
        MachineFault::KubeletDead => (W::KubeletDead, kubelet_detail),
        MachineFault::RuntimeDead => (W::RuntimeDead, W::RuntimeMore),
        MachineFault::ProxyDead => (W::ProxyDead, W::ProxyMore),
        MachineFault::Dead | MachineFault::Frozen | MachineFault::Cut => return None,
    };
    Some((summary.fill(lang, &[("node", node.name.as_str())]), detail.text(lang).to_owned()))
}

fn describe_deleted_nodes(cluster: &ClusterPicture, lang: Lang) -> Option<HeadlineText> {
    let nodes: Vec<&NodeView> =
        cluster.nodes().filter(|node| node.belief == ReportedStatus::Deleted).collect();
    let summary = W::NodeDeleted.fill(lang, &[("names", format_node_names(&nodes))]);
    (!nodes.is_empty()).then(|| (summary, W::NodeDeletedMore.text(lang).to_owned()))
}

fn describe_etcd_partition(cluster: &ClusterPicture, lang: Lang) -> Option<HeadlineText> {
    let isolated = cluster.etcd.iter().filter(|member| member.is_cut);
    let names = isolated.map(|member| member.name.as_str()).collect::<Vec<_>>().join(", ");
    let detail = W::MemberCutMore.text(lang).to_owned();
    (!names.is_empty()).then(|| (W::MemberCut.fill(lang, &[("names", names.as_str())]), detail))
}

fn describe_degradation(cluster: &ClusterPicture, _lang: Lang) -> Option<HeadlineText> {
    cluster.strains.first().map(|degradation| degradation.said.clone())
}

/// Describes nodes under memory, disk or PID pressure.
fn describe_node_pressure(cluster: &ClusterPicture, lang: Lang) -> Option<HeadlineText> {
    let nodes: Vec<&NodeView> = cluster.nodes().filter(|node| node.pressure.is_some()).collect();
    let condition = nodes.first()?.pressure.as_deref()?;
    let key = if nodes.len() == 1 { W::Pressed } else { W::ManyPressed };
    let args = [
        ("names", format_node_names(&nodes)),
        ("word", condition.to_owned()),
        ("count", format_count(lang, nodes.len())),
    ];
    Some((key.fill(lang, &args), W::PressedMore.text(lang).to_owned()))
}

pub(super) fn describe_unscheduled_pods(
    cluster: &ClusterPicture,
    lang: Lang,
) -> Option<HeadlineText> {
    let first = cluster.waiting.first()?;
    let count = [("count", format_count(lang, cluster.queue))];
    if cluster.idle.contains(&ElectedComponent::Scheduler) {
        let detail = W::IdleMore.text(lang).to_owned();
        return Some((W::NoScheduler.fill(lang, &count), detail));
    }
    let attempted =
        cluster.waiting.iter().find(|pod| pod.lack != PendingReason::Look).unwrap_or(first);
    let cpu = number_format::format_cores(lang, attempted.cpu);
    Some(match attempted.lack {
        PendingReason::Look => (W::Placing.fill(lang, &count), String::new()),
        PendingReason::Memory => (W::NoMemory.fill(lang, &count), String::new()),
        PendingReason::Match => (W::NoMatch.fill(lang, &count), String::new()),
        PendingReason::Cpu => {
            let args = [("name", attempted.name.clone()), ("cpu", cpu)];
            (W::NoRoom.fill(lang, &count), W::NoRoomMore.fill(lang, &args))
        }
    })
}

fn describe_leaderless_component(cluster: &ClusterPicture, lang: Lang) -> Option<HeadlineText> {
    let key = match cluster.idle.first()? {
        ElectedComponent::Scheduler => W::IdleScheduler,
        ElectedComponent::Controllers => W::IdleControllers,
    };
    Some(static_headline(key, W::IdleMore, lang))
}

/// Describes overloaded pods, or lost requests that have no other explanation.
fn describe_overload(cluster: &ClusterPicture, lang: Lang) -> Option<HeadlineText> {
    let recent = cluster.customers.map(|customers| customers.late).unwrap_or_default();
    let mut pods = cluster.nodes().flat_map(|node| &node.pods);
    if let Some(pod) = pods.find(|pod| pod.look == PodDisplayState::Full) {
        if pod.lags {
            let summary = W::Slowed.fill(lang, &[("name", pod.name.as_str())]);
            return Some((summary, W::SlowedMore.text(lang).to_owned()));
        }
        let next = cluster.scaler.as_ref().and_then(|scaler| scaler.next);
        let detail = match next {
            Some(next) => W::OverloadScaler.fill(lang, &[("secs", next.as_secs().to_string())]),
            None => W::OverloadMore.text(lang).to_owned(),
        };
        return Some((W::Overload.fill(lang, &[("name", pod.name.as_str())]), detail));
    }
    let detail = W::LosingMore.fill(lang, &[("served", recent.served.to_string())]);
    let summary = W::Losing.fill(lang, &[("lost", recent.lost.to_string())]);
    (recent.lost > 0).then_some((summary, detail))
}

pub(super) fn describe_failing_pod(cluster: &ClusterPicture, lang: Lang) -> Option<HeadlineText> {
    let mut pods = cluster.nodes().flat_map(|node| &node.pods);
    let pod = pods.find(|pod| pod.look == PodDisplayState::Broken)?;
    // The application's other pods may still be healthy.
    let name = match &pod.version {
        Some(version) => format!("{} {version}", pod.name),
        None => pod.name.clone(),
    };
    let args = [("name", name.as_str()), ("word", pod.word.as_str())];
    let stuck = cluster.rollout.as_ref().filter(|rollout| pod.new && rollout.name == pod.name);
    let detail = stuck.map_or_else(String::new, |rollout| {
        let ready = rollout.ready[0].to_string();
        W::RolloutStuck.fill(lang, &[("old", rollout.versions[0].as_str()), ("ready", &ready)])
    });
    let key = if pod.word == "Running" { W::Unready } else { W::Broken };
    Some((key.fill(lang, &args), detail))
}

/// Describes a workload whose pods cannot be created.
pub(super) fn describe_missing_replicas(
    cluster: &ClusterPicture,
    lang: Lang,
) -> Option<HeadlineText> {
    let shortfall = cluster.short.as_ref()?;
    let key = if shortfall.quota.is_some() { W::ShortQuota } else { W::Short };
    let args = [
        ("name", shortfall.name.as_str()),
        ("quota", shortfall.quota.as_deref().unwrap_or_default()),
    ];
    let counts = [("have", shortfall.have.to_string()), ("wanted", shortfall.wanted.to_string())];
    Some((key.fill(lang, &args), W::ShortMore.fill(lang, &counts)))
}

pub(super) fn describe_hidden_failing_pod(
    cluster: &ClusterPicture,
    lang: Lang,
) -> Option<HeadlineText> {
    let pod = cluster.ailing.as_ref()?;
    let args = [("name", pod.name.as_str()), ("word", pod.word.as_str())];
    let detail = match pod.among {
        Some(total) => W::AilingAmong.fill(lang, &[("count", format_count(lang, total))]),
        None => W::AilingMore.text(lang).to_owned(),
    };
    Some((W::Broken.fill(lang, &args), detail))
}

fn describe_blocked_drain(cluster: &ClusterPicture, lang: Lang) -> Option<HeadlineText> {
    let drain = cluster.held.as_ref()?;
    let args = [("node", drain.node.as_str()), ("budget", drain.budget.as_str())];
    Some((W::Held.fill(lang, &args), W::HeldMore.text(lang).to_owned()))
}

fn describe_rollout(cluster: &ClusterPicture, lang: Lang) -> Option<HeadlineText> {
    let rollout = cluster.rollout.as_ref()?;
    let [old, new] = &rollout.versions;
    let args = [("name", rollout.name.as_str()), ("old", old), ("new", new)];
    let ready = rollout.ready.iter().sum::<usize>().to_string();
    let counts = [("ready", ready), ("wanted", rollout.wanted.to_string())];
    Some((W::Rollout.fill(lang, &args), W::RolloutMore.fill(lang, &counts)))
}

/// Describes a fault that no longer affects users but from which the cluster has not fully recovered.
fn describe_recovery(cluster: &ClusterPicture, lang: Lang) -> Option<HeadlineText> {
    let is_unknown =
        |node: &&NodeView| node.belief == ReportedStatus::Unknown && node.fault.is_none();
    let unknown = cluster.nodes().filter(is_unknown).count();
    if unknown > 0 {
        let summary = W::Returned.fill(lang, &[("count", format_count(lang, unknown))]);
        return Some((summary, W::ReturnedMore.text(lang).to_owned()));
    }
    let (alive, total) = EtcdMemberView::voters(&cluster.etcd);
    let is_down = |member: &&EtcdMemberView| {
        matches!(member.standing, EtcdMemberState::Dead | EtcdMemberState::Frozen)
    };
    let down = cluster.etcd.iter().filter(is_down).count();
    // Compute how many more etcd members would have to fail for the cluster to lose quorum.
    let spare = alive.saturating_sub(total / 2);
    let summary = W::MembersDown.fill(lang, &[("count", down.to_string())]);
    let detail = W::MembersDownMore.fill(lang, &[("count", spare.to_string())]);
    (down > 0 && cluster.shut.is_none()).then_some((summary, detail))
}

pub(super) fn describe_healthy_cluster(cluster: &ClusterPicture, lang: Lang) -> HeadlineText {
    let all_pods = || cluster.nodes().flat_map(|node| &node.pods);
    let terminating = all_pods().filter(|pod| pod.look == PodDisplayState::Ends).count();
    let pods = all_pods().count() - terminating;
    let ready = all_pods().filter(|pod| pod.look == PodDisplayState::Works).count();
    // Desired pods that do not exist yet count as not ready.
    let desired = pods.saturating_add(cluster.missing);
    let count = [("pods", desired.to_string()), ("ready", ready.to_string())];
    if ready < desired {
        // kubectl says Running before the program in the container answers.
        let running = ready
            + all_pods()
                .filter(|pod| {
                    matches!(pod.look, PodDisplayState::Starts(_)) && pod.word == "Running"
                })
                .count();
        // In a large cluster, the map model does not include individual pods.
        let detail = if cluster.is_crowded() && pods == 0 {
            String::new()
        } else if running > ready {
            W::WarmingUp.fill(lang, &[&count[..], &[("running", running.to_string())]].concat())
        } else {
            W::StartingMore.fill(lang, &count)
        };
        let summary = if ready == pods && !cluster.is_crowded() { W::Missing } else { W::Starting };
        return (summary.fill(lang, &[("count", cluster.missing.to_string())]), detail);
    }
    if terminating > 0 {
        return (W::Ending.fill(lang, &[("count", terminating.to_string())]), String::new());
    }
    let rate = cluster.customers.map_or(0, |customers| customers.rate / 1_000);
    let detail = match (rate, pods) {
        (0, 0) if cluster.is_crowded() => String::new(),
        (0, 0) => W::CalmEmpty.text(lang).to_owned(),
        (0, _) => W::CalmMore.fill(lang, &count),
        (rate, _) => W::CalmServed.fill(lang, &[("rate", rate.to_string())]),
    };
    (W::Calm.text(lang).to_owned(), detail)
}
