//! The headline text for each finding. The map's headline has room for one short sentence and a reason.

use crate::api::Kind;
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{
    ClusterPicture, ElectedComponent, NodeView, PendingReason, ReportedStatus,
};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::capitalize_sentence;
use crate::dashboard::views::shared_helpers::display_key;
use crate::narration::explanation::{Condition, Finding, FindingLevel};
use crate::narration::number_format::{format_cores, format_count};
use crate::observe::PodState;
use crate::ui_texts::dashboard::views::cluster_picture::PictureHeadline;
use crate::ui_texts::dashboard::views::map_layers::LayerHeadline;
use crate::ui_texts::dashboard::views::why::CauseViewText;
use crate::ui_texts::{Key, Lang};

use super::control_plane_degradation::degradation;
use super::custom_resources::{describe_missing_operator, is_about_custom_resource};
use super::layers::target_pod;
use super::machine_captions::{format_node_names, machine_caption};
use super::pod_states::display_name;

/// The two sentences of a headline: a summary of the situation, and its reason or consequence.
pub(super) type HeadlineText = (String, String);

/// The number of findings that have the same kind of condition as this one, including itself.
pub(super) fn count_alike(finding: &Finding, findings: &[Finding]) -> usize {
    let kind = std::mem::discriminant(&finding.condition);
    findings.iter().filter(|other| std::mem::discriminant(&other.condition) == kind).count()
}

pub(super) fn describe_finding(
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
    (finding, findings): (&Finding, &[Finding]),
) -> HeadlineText {
    // Do not capitalize an object's name at the start of a sentence.
    let sentence = |clause: &str| {
        let mut objects =
            std::iter::once(finding).chain(&finding.reasons).flat_map(|part| &part.object);
        let is_name =
            objects.any(|(_, key)| clause.split([' ', ',', ':']).next() == Some(key.name.as_str()));
        let clause = if is_name { clause.to_owned() } else { capitalize_sentence(clause, cx.lang) };
        format!("{}.", clause.trim_end_matches('.'))
    };
    let reason = finding.headline_reason().map(|reason| sentence(&reason));
    let is_about_application = finding.object.as_ref().is_some_and(|(kind, _)| *kind != Kind::Node)
        || finding.condition == Condition::RequestsLost;
    let caption = control_plane_caption(cx, cluster, (finding, findings))
        .or_else(|| node_caption(cx, cluster, finding))
        .or_else(|| pod_caption(cx, cluster, finding))
        .or_else(|| application_caption(cx, cluster, finding));
    match caption {
        Some((summary, detail)) => {
            let shows_reason = is_about_application
                && !cx.hides_answers
                && finding.condition != Condition::RollingOut;
            (summary, reason.filter(|_| shows_reason).unwrap_or(detail))
        }
        None if cx.hides_answers && !is_symptom(&finding.condition) => {
            (CauseViewText::NotAsWanted.text(cx.lang).to_owned(), String::new())
        }
        None => (sentence(&finding.text), reason.unwrap_or_default()),
    }
}

/// Counts the requests that were lost in the last three seconds, if there are any.
pub(in crate::dashboard::views) fn describe_recent_losses(cx: &ViewContext<'_>) -> Option<String> {
    let lost = cx.seen.request_rate.sum_of_late(cx.run.now()).lost;
    (lost > 0).then(|| PictureHeadline::Losing.fill(cx.lang, &[("lost", lost.to_string())]))
}

/// Whether a finding without a caption describes only a visible symptom, and so does not reveal its cause.
fn is_symptom(condition: &Condition) -> bool {
    *condition < Condition::KubeletRejected
        || [Condition::DataLost, Condition::OrdersLost].contains(condition)
}

fn fill(summary: impl Key, detail: impl Key, lang: Lang, args: &[(&str, String)]) -> HeadlineText {
    (summary.fill(lang, args), detail.fill(lang, args))
}

fn format_size(lang: Lang, count: usize) -> String {
    format_count(lang, u64::try_from(count).unwrap_or(u64::MAX))
}

#[expect(clippy::wildcard_enum_match_arm, reason = "other conditions have other captions")]
fn control_plane_caption(
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
    (finding, findings): (&Finding, &[Finding]),
) -> Option<HeadlineText> {
    let lang = cx.lang;
    let running = cluster.etcd.iter().filter(|member| member.votes && !member.standing.is_down());
    Some(match finding.condition {
        Condition::NoApiServer => {
            fill(PictureHeadline::NoApi, PictureHeadline::NoApiMore, lang, &[])
        }
        Condition::EtcdFull => {
            fill(PictureHeadline::NoSpace, PictureHeadline::NoMajorityMore, lang, &[])
        }
        Condition::NoEtcdLeader => {
            fill(PictureHeadline::NoLeader, PictureHeadline::NoLeaderMore, lang, &[])
        }
        Condition::NoQuorum { alive: 0, .. } => {
            fill(PictureHeadline::NoMember, PictureHeadline::NoMajorityMore, lang, &[])
        }
        // `alive` counts the members that reach each other, as the finding's own text says.
        Condition::NoQuorum { alive, .. } if alive != running.count() => return None,
        Condition::NoQuorum { alive, voters } => {
            let args = [("all", voters.to_string()), ("alive", alive.to_string())];
            fill(PictureHeadline::NoMajority, PictureHeadline::NoMajorityMore, lang, &args)
        }
        Condition::MemberIsolated(_) => {
            let names = findings.iter().filter_map(|other| {
                let Condition::MemberIsolated(slot) = other.condition else { return None };
                Some(cx.seen.directory.name(slot).to_string())
            });
            let names = names.collect::<Vec<String>>().join(", ");
            fill(
                PictureHeadline::MemberCut,
                PictureHeadline::MemberCutMore,
                lang,
                &[("names", names)],
            )
        }
        Condition::MemberDown { spare } => (
            PictureHeadline::MembersDown
                .fill(lang, &[("count", count_alike(finding, findings).to_string())]),
            PictureHeadline::MembersDownMore.fill(lang, &[("count", spare.to_string())]),
        ),
        Condition::NoScheduler => {
            fill(PictureHeadline::IdleScheduler, PictureHeadline::IdleMore, lang, &[])
        }
        Condition::NoControllers => {
            fill(PictureHeadline::IdleControllers, PictureHeadline::IdleMore, lang, &[])
        }
        _ => degradation(cx, finding, findings)?.said,
    })
}

/// The caption of a finding about nodes. The affected nodes are counted in `cluster`, because the diagnosis
/// lists only some of them.
#[expect(clippy::wildcard_enum_match_arm, reason = "other conditions have other captions")]
fn node_caption(
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
    finding: &Finding,
) -> Option<HeadlineText> {
    let lang = cx.lang;
    let alike = |is_alike: fn(&NodeView) -> bool| {
        let nodes: Vec<&NodeView> = cluster.nodes().filter(|node| is_alike(node)).collect();
        vec![("names", format_node_names(&nodes)), ("count", format_size(lang, nodes.len()))]
    };
    let node = || {
        let (_, key) = finding.object.as_ref()?;
        cluster.nodes().find(|node| node.name == key.name)
    };
    Some(match &finding.condition {
        Condition::ClusterStarting
            if cluster.nodes().all(|node| node.belief == ReportedStatus::Nothing) =>
        {
            fill(PictureHeadline::Building, PictureHeadline::BuildingMore, lang, &[])
        }
        Condition::ClusterStarting | Condition::NodeNotReady | Condition::NodeBooting => {
            let ready = cluster.nodes().filter(|node| node.belief == ReportedStatus::Ready).count();
            let args =
                [("nodes", cluster.nodes().count().to_string()), ("ready", ready.to_string())];
            // The map does not draw the control plane's machines, or one that is still off.
            let summary = if ready < cluster.nodes().count() {
                PictureHeadline::NotAllReady
            } else if finding.condition == Condition::ClusterStarting {
                PictureHeadline::Building
            } else {
                return None;
            };
            fill(summary, PictureHeadline::BuildingNodes, lang, &args)
        }
        Condition::Machine(_) => machine_caption(cx, cluster, node()?)?,
        Condition::NodePressure => {
            let mut args = alike(|node| node.pressure.is_some());
            args.push(("word", node()?.pressure.as_ref()?.to_string()));
            let has_several = cluster.nodes().filter(|node| node.pressure.is_some()).count() > 1;
            fill(
                if has_several { PictureHeadline::ManyPressed } else { PictureHeadline::Pressed },
                PictureHeadline::PressedMore,
                lang,
                &args,
            )
        }
        Condition::NodeDeleted => {
            let args = alike(|node| node.belief == ReportedStatus::Deleted);
            fill(PictureHeadline::NodeDeleted, PictureHeadline::NodeDeletedMore, lang, &args)
        }
        Condition::NodeReturned => {
            let args = alike(|node| node.belief == ReportedStatus::Unknown && node.fault.is_none());
            fill(PictureHeadline::Returned, PictureHeadline::ReturnedMore, lang, &args)
        }
        Condition::DrainBlocked(budget) => {
            let args = [("node", node()?.name.to_string()), ("budget", budget.to_string())];
            fill(PictureHeadline::Held, PictureHeadline::HeldMore, lang, &args)
        }
        _ => return None,
    })
}

#[expect(clippy::wildcard_enum_match_arm, reason = "other conditions have other captions")]
fn pod_caption(
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
    finding: &Finding,
) -> Option<HeadlineText> {
    let (lang, (kind, key)) = (cx.lang, finding.object.clone()?);
    let target = Target::Object(kind, key);
    let pod = target_pod(cx, &target)?;
    let tile = cluster.nodes().flat_map(|node| &node.pods).find(|tile| tile.target == target);
    let name = display_name(cx, pod);
    Some(match &finding.condition {
        Condition::PodUnscheduled if finding.deepest().field == "spec.schedulingGates" => (
            PictureHeadline::Placing.fill(lang, &[("count", format_size(lang, cluster.queue))]),
            String::new(),
        ),
        Condition::PodUnscheduled => describe_unscheduled_pods(cluster, &target, lang)?,
        Condition::PodSlow => {
            fill(PictureHeadline::Slowed, PictureHeadline::SlowedMore, lang, &[("name", name)])
        }
        Condition::PodOverloaded => {
            let scaler = cluster.scaler.as_ref().filter(|scaler| scaler.name == name);
            let next = scaler.and_then(|scaler| scaler.next);
            let detail =
                next.map_or(PictureHeadline::OverloadMore, |_| PictureHeadline::OverloadScaler);
            let seconds = next.unwrap_or_default().as_secs().to_string();
            fill(PictureHeadline::Overload, detail, lang, &[("name", name), ("secs", seconds)])
        }
        Condition::PodHangs if !cx.hides_answers => return None,
        Condition::PodHangs | Condition::PodFails => {
            let word =
                tile.map_or_else(|| PodState::of(pod).word.into_owned(), |tile| tile.word.clone());
            let rollout = cluster.rollout.as_ref();
            let stuck =
                rollout.filter(|rollout| rollout.name == name && tile.is_some_and(|tile| tile.new));
            let detail = stuck.map(|rollout| {
                let args =
                    [("old", rollout.versions[0].clone()), ("ready", rollout.ready[0].to_string())];
                PictureHeadline::RolloutStuck.fill(lang, &args)
            });
            // The application's other pods may still be healthy.
            let version = tile.and_then(|tile| tile.version.as_ref());
            let name = version.map_or(name.clone(), |version| format!("{name} {version}"));
            let key =
                if word == "Running" { PictureHeadline::Unready } else { PictureHeadline::Broken };
            let mut summary = key.fill(lang, &[("name", name), ("word", word)]);
            if let Some(count) = cluster.ailing.as_ref().and_then(|pod| pod.among) {
                summary = format!(
                    "{summary} {}",
                    PictureHeadline::AilingAmong.fill(lang, &[("count", format_size(lang, count))])
                );
            }
            (summary, detail.unwrap_or_default())
        }
        Condition::StaleConfiguration(kind, key) => {
            let args =
                [("name", name), ("source", format!("{} {}", kind.name(), display_key(key)))];
            fill(LayerHeadline::StaleConfiguration, LayerHeadline::StaleUntilRestart, lang, &args)
        }
        _ => return None,
    })
}

fn describe_unscheduled_pods(
    cluster: &ClusterPicture,
    target: &Target,
    lang: Lang,
) -> Option<HeadlineText> {
    let count = [("count", format_size(lang, cluster.queue))];
    if cluster.idle.contains(&ElectedComponent::Scheduler) {
        return Some(fill(PictureHeadline::NoScheduler, PictureHeadline::IdleMore, lang, &count));
    }
    let pod =
        cluster.waiting.iter().find(|pod| pod.target == *target).or(cluster.waiting.first())?;
    Some(match pod.lack {
        PendingReason::Look => (PictureHeadline::Placing.fill(lang, &count), String::new()),
        PendingReason::Memory => (PictureHeadline::NoMemory.fill(lang, &count), String::new()),
        PendingReason::Match => (PictureHeadline::NoMatch.fill(lang, &count), String::new()),
        PendingReason::Cpu => {
            let args = [("name", pod.name.clone()), ("cpu", format_cores(lang, pod.cpu))];
            (
                PictureHeadline::NoRoom.fill(lang, &count),
                PictureHeadline::NoRoomMore.fill(lang, &args),
            )
        }
    })
}

#[expect(clippy::wildcard_enum_match_arm, reason = "other conditions have other captions")]
fn application_caption(
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
    finding: &Finding,
) -> Option<HeadlineText> {
    let lang = cx.lang;
    let name = finding.object.as_ref().map(|(_, key)| display_key(key)).unwrap_or_default();
    Some(match finding.condition {
        Condition::CreationRejected => {
            let shortage = super::missing_pods::replica_shortage(cx, finding)?;
            // Once the object that caused the rejection has changed, the finding is `InProgress`
            // and no longer a problem, because the controller's next retry may succeed.
            let key = if finding.level == FindingLevel::InProgress {
                PictureHeadline::ShortUntilRetry
            } else if shortage.quota.is_some() {
                PictureHeadline::ShortQuota
            } else {
                PictureHeadline::Short
            };
            let args = [
                ("name", shortage.name),
                ("quota", shortage.quota.unwrap_or_default()),
                ("have", shortage.have.to_string()),
                ("wanted", shortage.wanted.to_string()),
            ];
            fill(key, PictureHeadline::ShortMore, lang, &args)
        }
        Condition::NoEndpoints => fill(
            LayerHeadline::NoEndpoints,
            LayerHeadline::NoEndpointsMore,
            lang,
            &[("name", name)],
        ),
        Condition::RequestsLost => match describe_recent_losses(cx) {
            Some(losses) => {
                let served = [("served", cluster.customers?.late.served.to_string())];
                (losses, PictureHeadline::LosingMore.fill(lang, &served))
            }
            None => {
                let clients = cx.seen.metrics.clients.values();
                let last = clients.filter_map(|counts| Some(counts.lost_between?.1)).max()?;
                let age = [("secs", cx.run.now().since(last).as_secs().to_string())];
                (PictureHeadline::LastLoss.fill(lang, &age), String::new())
            }
        },
        Condition::Other if is_about_custom_resource(finding) => {
            (describe_missing_operator(cx)?, String::new())
        }
        Condition::RollingOut => {
            let rollout = cluster.rollout.as_ref()?;
            let [old, new] = rollout.versions.clone();
            let args = [
                ("name", rollout.name.clone()),
                ("old", old),
                ("new", new),
                ("ready", rollout.ready.iter().sum::<usize>().to_string()),
                ("wanted", rollout.wanted.to_string()),
            ];
            fill(PictureHeadline::Rollout, PictureHeadline::RolloutMore, lang, &args)
        }
        _ => return None,
    })
}
