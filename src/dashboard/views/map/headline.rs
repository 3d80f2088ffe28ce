//! The headline of the map: the most severe current condition and its consequence.

use crate::dashboard::picture::{
    Belief, Cluster, Countdown, Fault, Headline, Lack, Member, Node, Office, PodLook, Shut,
    Standing, Timeout,
};
use crate::dashboard::view_context::Scene;
use crate::kernel::Span;
use crate::narration::number_format;
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::dashboard::views::cluster_picture::Headline as W;
use crate::texts::dashboard::views::map_layers::LayerHeadline;

use super::consequences;
use super::layers::{Concerns, Said};

/// The sentences above the picture.
pub(super) fn headline(scene: &Scene<'_>, cluster: &Cluster, concerns: Concerns) -> Headline {
    let lang = scene.lang;
    let first = |ways: &[fn(&Cluster, Lang) -> Option<Said>]| {
        ways.iter().find_map(|way| way(cluster, lang))
    };
    let found = first(&[building, closed, machines, silent, parted, pressed, waiting, offices])
        .or_else(|| concerns.data.clone().filter(|_| first(&[broken]).is_none()))
        .or_else(|| {
            concerns
                .service
                .clone()
                .filter(|_| concerns.is_service_stranded && first(&[broken, short]).is_none())
        })
        .or_else(|| {
            first(&[load, broken, short, held, ailing, rollout, deleted, remains, strained, boots])
        });
    let (says, mut more) = found.unwrap_or_else(|| {
        consequences::beyond_pods(cluster, calm(cluster, lang), &concerns, lang)
    });
    // Two things at once are both told; what follows from the first can be seen.
    let troubles: [fn(&Cluster, Lang) -> Option<Said>; 5] =
        [closed, machines, silent, waiting, remains];
    let mut troubles = troubles.iter().filter_map(|way| way(cluster, lang));
    if let Some((second, _)) = troubles.find(|(first, _)| *first == says).and(troubles.next()) {
        more = second;
    } else if let Some((drain, _)) = held(cluster, lang).filter(|(drain, _)| *drain != says) {
        // Somebody waits for this drain, whatever else is wrong.
        more = drain;
    }
    if offices(cluster, lang).is_some_and(|(idle, _)| idle == says)
        && super::control_plane_degradation::unauthorized(scene).is_some()
    {
        W::Expired.text(lang).clone_into(&mut more);
    }
    consequences::add(cluster, (&says, &mut more), &concerns, lang);
    // Customers who are answered rest on this.
    if cluster.shut.is_some() && scene.run.sim().world().assumes_dns() {
        more = format!("{more} {}", W::DnsAssumed.text(lang));
    }
    Headline { says, more, step: String::new() }
}

fn plain(says: W, more: W, lang: Lang) -> Said {
    (says.text(lang).to_owned(), more.text(lang).to_owned())
}

/// The cluster is not there yet.
fn building(cluster: &Cluster, lang: Lang) -> Option<Said> {
    if cluster.nodes().all(|node| node.belief == Belief::Nothing) {
        return Some(plain(W::Building, W::BuildingMore, lang));
    }
    let waits = |node: &Node| node.belief == Belief::NotReady && node.fault.is_none();
    cluster.nodes().any(waits).then(|| not_all_ready(cluster, lang))
}

/// A machine is no node yet; whatever else is wrong matters more.
fn boots(cluster: &Cluster, lang: Lang) -> Option<Said> {
    let boots = cluster.nodes().any(|node| node.belief == Belief::Nothing);
    boots.then(|| not_all_ready(cluster, lang))
}

fn not_all_ready(cluster: &Cluster, lang: Lang) -> Said {
    let ready = cluster.nodes().filter(|node| node.belief == Belief::Ready).count();
    let args = [("nodes", cluster.nodes().count().to_string()), ("ready", ready.to_string())];
    (W::NotAllReady.text(lang).to_owned(), W::BuildingNodes.fill(lang, &args))
}

/// Nothing can be written.
fn closed(cluster: &Cluster, lang: Lang) -> Option<Said> {
    Some(match cluster.shut? {
        Shut::NoApi => plain(W::NoApi, W::NoApiMore, lang),
        Shut::NoSpace => plain(W::NoSpace, W::NoMajorityMore, lang),
        Shut::NoLeader => plain(W::NoLeader, W::NoLeaderMore, lang),
        Shut::NoMajority if cluster.etcd.iter().all(|member| member.standing.is_down()) => {
            plain(W::NoMember, W::NoMajorityMore, lang)
        }
        Shut::NoMajority => {
            let (alive, all) = Member::voters(&cluster.etcd);
            let args = [("all", all.to_string()), ("alive", alive.to_string())];
            (W::NoMajority.fill(lang, &args), W::NoMajorityMore.text(lang).to_owned())
        }
    })
}

/// So many names are told.
const NAMES_MAX: usize = 4;

fn names(nodes: &[&Node]) -> String {
    let mut names: Vec<&str> = nodes.iter().map(|node| node.name.as_str()).collect();
    if names.len() > NAMES_MAX {
        names.truncate(NAMES_MAX);
        names.push("…");
    }
    names.join(", ")
}

fn count(lang: Lang, count: usize) -> String {
    number_format::count(lang, u64::try_from(count).unwrap_or(u64::MAX))
}

fn secs(span: Option<Span>) -> String {
    span.map_or(0, Span::as_secs).to_string()
}

/// What becomes of the pods of a machine that is known to be silent.
fn becomes(cluster: &Cluster, node: &Node, lang: Lang) -> String {
    let takes = |other: &Node| {
        other.name != node.name
            && other.fault.is_none_or(|fault| fault == Fault::ProxyDead)
            && !other.cordoned
            && other.belief == Belief::Ready
    };
    let replaced = node.pods.iter().filter(|pod| pod.replaced).count();
    let is_evicted =
        node.pods.iter().filter(|pod| pod.replaced).all(|pod| pod.word == "Terminating");
    let mut others = cluster.nodes().flat_map(|own| &own.pods);
    let is_coming = cluster.missing + cluster.queue > 0
        || others.any(|pod| matches!(pod.look, PodLook::Starts(_)));
    let key = if node.pods.is_empty() {
        W::HeardEmpty.pair()
    } else if replaced == 0 {
        W::HeardStays.pair()
    } else if !cluster.nodes().any(takes) {
        W::HeardNowhere.pair()
    } else if !is_evicted {
        W::HeardMore.pair()
    } else if is_coming {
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

/// Machines that are dead or stand still.
fn machines(cluster: &Cluster, lang: Lang) -> Option<Said> {
    let down = |node: &&Node| matches!(node.fault, Some(Fault::Dead | Fault::Frozen));
    let down: Vec<&Node> = cluster.nodes().filter(down).collect();
    let known = down.iter().filter(|node| node.belief != Belief::Ready).count();
    let [node] = down[..] else {
        let args = [("count", down.len().to_string()), ("names", names(&down))];
        let more = if known == 0 { W::ManyUnheard } else { W::ManyDeadMore };
        let more = more.fill(lang, &[("known", known.to_string())]);
        return (!down.is_empty()).then(|| (W::ManyDead.fill(lang, &args), more));
    };
    let name = [("node", node.name.as_str())];
    let says = match (node.fault, known) {
        (Some(Fault::Frozen), _) => W::MachineFrozen,
        _ if node.was_shut_down => W::Off,
        (_, 0) => W::Unheard,
        (_, _) => W::Heard,
    };
    let more = if known > 0 {
        // Among very many machines the pods are not gathered.
        if cluster.is_crowded() {
            W::HeardMore.text(lang).to_owned()
        } else {
            becomes(cluster, node, lang)
        }
    } else if node.answers.lost > 0 {
        W::UnheardLost.fill(lang, &name)
    } else {
        let args = [("secs", secs(node.beat)), ("grace", node.grace.as_secs().to_string())];
        W::UnheardMore.fill(lang, &args)
    };
    let is_due = |own: &Countdown| {
        own.at == node.target && own.timeout == Timeout::Toleration && own.left.is_zero()
    };
    let is_evicting = says == W::Heard && cluster.countdowns.iter().any(is_due);
    let says = if is_evicting { LayerHeadline::Evicting.pair() } else { says.pair() };
    Some((says.fill(lang, &name), more))
}

/// Machines that work and are not heard.
fn silent(cluster: &Cluster, lang: Lang) -> Option<Said> {
    let cut: Vec<&Node> = cluster.nodes().filter(|node| node.fault == Some(Fault::Cut)).collect();
    let Some(first) = cut.first() else { return programs(cluster, lang) };
    let age = secs(cut.iter().filter_map(|node| node.beat).min());
    let whole = cluster.zones.iter().find(|zone| {
        !zone.name.is_empty()
            && zone.nodes.len() == cut.len()
            && zone.nodes.iter().all(|node| node.fault == Some(Fault::Cut))
    });
    let says = match (whole, cut.len()) {
        (_, 1) => W::NodeCut.fill(lang, &[("node", first.name.as_str()), ("secs", &age)]),
        (Some(zone), _) => W::ZoneCut.fill(lang, &[("zone", zone.name.as_str()), ("secs", &age)]),
        (None, count) => {
            let args = [("count", count.to_string()), ("names", names(&cut))];
            W::ManyCut.fill(lang, &args)
        }
    };
    let known = cut.iter().filter(|node| node.belief != Belief::Ready).count();
    let more = match known {
        0 => W::CutMore.text(lang).to_owned(),
        _ => W::CutKnown.fill(lang, &[("count", known.to_string())]),
    };
    Some((says, more))
}

/// Programs of a machine that do not do their work.
fn programs(cluster: &Cluster, lang: Lang) -> Option<Said> {
    let (fault, node) =
        cluster.nodes().filter_map(|node| Some((node.fault?, node))).min_by_key(|it| it.0)?;
    let of_kubelet = match node.belief {
        _ if node
            .pods
            .iter()
            .any(|pod| matches!(pod.look, PodLook::Broken | PodLook::Starts(_))) =>
        {
            W::KubeletLacks
        }
        Belief::Unknown | Belief::Deleted => W::KubeletKnown,
        Belief::Ready | Belief::NotReady | Belief::Nothing => W::KubeletMore,
    };
    let (says, more) = match fault {
        Fault::KubeletFrozen => (W::KubeletFrozen, of_kubelet),
        Fault::KubeletDead => (W::KubeletDead, of_kubelet),
        Fault::RuntimeDead => (W::RuntimeDead, W::RuntimeMore),
        Fault::ProxyDead => (W::ProxyDead, W::ProxyMore),
        Fault::Dead | Fault::Frozen | Fault::Cut => return None,
    };
    Some((says.fill(lang, &[("node", node.name.as_str())]), more.text(lang).to_owned()))
}

/// Machines that Kubernetes was told to forget.
fn deleted(cluster: &Cluster, lang: Lang) -> Option<Said> {
    let all: Vec<&Node> = cluster.nodes().filter(|node| node.belief == Belief::Deleted).collect();
    let says = W::NodeDeleted.fill(lang, &[("names", names(&all))]);
    (!all.is_empty()).then(|| (says, W::NodeDeletedMore.text(lang).to_owned()))
}

/// Members of etcd that reach no majority.
fn parted(cluster: &Cluster, lang: Lang) -> Option<Said> {
    let cut = cluster.etcd.iter().filter(|member| member.is_cut);
    let names = cut.map(|member| member.name.as_str()).collect::<Vec<_>>().join(", ");
    let more = W::MemberCutMore.text(lang).to_owned();
    (!names.is_empty()).then(|| (W::MemberCut.fill(lang, &[("names", names.as_str())]), more))
}

/// The control plane works, and not as it should.
fn strained(cluster: &Cluster, _lang: Lang) -> Option<Said> {
    cluster.strains.first().map(|own| own.said.clone())
}

/// Machines on which memory, disk or process numbers run short.
fn pressed(cluster: &Cluster, lang: Lang) -> Option<Said> {
    let all: Vec<&Node> = cluster.nodes().filter(|node| node.pressure.is_some()).collect();
    let word = all.first()?.pressure.as_deref()?;
    let key = if all.len() == 1 { W::Pressed } else { W::ManyPressed };
    let args =
        [("names", names(&all)), ("word", word.to_owned()), ("count", count(lang, all.len()))];
    Some((key.fill(lang, &args), W::PressedMore.text(lang).to_owned()))
}

/// Pods without a node.
fn waiting(cluster: &Cluster, lang: Lang) -> Option<Said> {
    let first = cluster.waiting.first()?;
    let count = [("count", count(lang, cluster.queue))];
    if cluster.idle.contains(&Office::Scheduler) {
        let more = W::IdleMore.text(lang).to_owned();
        return Some((W::NoScheduler.fill(lang, &count), more));
    }
    let looked = cluster.waiting.iter().find(|pod| pod.lack != Lack::Look).unwrap_or(first);
    let cpu = number_format::cores(lang, looked.cpu);
    Some(match looked.lack {
        Lack::Look => (W::Placing.fill(lang, &count), String::new()),
        Lack::Memory => (W::NoMemory.fill(lang, &count), String::new()),
        Lack::Match => (W::NoMatch.fill(lang, &count), String::new()),
        Lack::Cpu => {
            let args = [("name", looked.name.clone()), ("cpu", cpu)];
            (W::NoRoom.fill(lang, &count), W::NoRoomMore.fill(lang, &args))
        }
    })
}

/// Work that nobody does.
fn offices(cluster: &Cluster, lang: Lang) -> Option<Said> {
    let key = match cluster.idle.first()? {
        Office::Scheduler => W::IdleScheduler,
        Office::Controllers => W::IdleControllers,
    };
    Some(plain(key, W::IdleMore, lang))
}

/// Pods that cannot keep up, and requests that are lost without another reason.
fn load(cluster: &Cluster, lang: Lang) -> Option<Said> {
    let late = cluster.customers.map(|customers| customers.late).unwrap_or_default();
    let mut pods = cluster.nodes().flat_map(|node| &node.pods);
    if let Some(pod) = pods.find(|pod| pod.look == PodLook::Full) {
        if pod.lags {
            let says = W::Slowed.fill(lang, &[("name", pod.name.as_str())]);
            return Some((says, W::SlowedMore.text(lang).to_owned()));
        }
        let next = cluster.scaler.as_ref().and_then(|scaler| scaler.next);
        let more = match next {
            Some(next) => W::OverloadScaler.fill(lang, &[("secs", next.as_secs().to_string())]),
            None => W::OverloadMore.text(lang).to_owned(),
        };
        return Some((W::Overload.fill(lang, &[("name", pod.name.as_str())]), more));
    }
    let more = W::LosingMore.fill(lang, &[("served", late.served.to_string())]);
    let says = W::Losing.fill(lang, &[("lost", late.lost.to_string())]);
    (late.lost > 0).then_some((says, more))
}

fn broken(cluster: &Cluster, lang: Lang) -> Option<Said> {
    let mut pods = cluster.nodes().flat_map(|node| &node.pods);
    let pod = pods.find(|pod| pod.look == PodLook::Broken)?;
    // The application may well work: its other pods do.
    let name = match &pod.version {
        Some(version) => format!("{} {version}", pod.name),
        None => pod.name.clone(),
    };
    let args = [("name", name.as_str()), ("word", pod.word.as_str())];
    let stuck = cluster.rollout.as_ref().filter(|it| pod.new && it.name == pod.name);
    let more = stuck.map_or_else(String::new, |it| {
        let ready = it.ready[0].to_string();
        W::RolloutStuck.fill(lang, &[("old", it.versions[0].as_str()), ("ready", &ready)])
    });
    let key = if pod.word == "Running" { W::Unready } else { W::Broken };
    Some((key.fill(lang, &args), more))
}

/// Pods that nobody may create.
fn short(cluster: &Cluster, lang: Lang) -> Option<Said> {
    let it = cluster.short.as_ref()?;
    let key = if it.quota.is_some() { W::ShortQuota } else { W::Short };
    let args = [("name", it.name.as_str()), ("quota", it.quota.as_deref().unwrap_or_default())];
    let counts = [("have", it.have.to_string()), ("wanted", it.wanted.to_string())];
    Some((key.fill(lang, &args), W::ShortMore.fill(lang, &counts)))
}

/// A pod that does not work and is not drawn.
fn ailing(cluster: &Cluster, lang: Lang) -> Option<Said> {
    let it = cluster.ailing.as_ref()?;
    let args = [("name", it.name.as_str()), ("word", it.word.as_str())];
    let more = match it.among {
        Some(all) => W::AilingAmong.fill(lang, &[("count", count(lang, all))]),
        None => W::AilingMore.text(lang).to_owned(),
    };
    Some((W::Broken.fill(lang, &args), more))
}

/// A drain that does not end.
fn held(cluster: &Cluster, lang: Lang) -> Option<Said> {
    let it = cluster.held.as_ref()?;
    let args = [("node", it.node.as_str()), ("budget", it.budget.as_str())];
    Some((W::Held.fill(lang, &args), W::HeldMore.text(lang).to_owned()))
}

fn rollout(cluster: &Cluster, lang: Lang) -> Option<Said> {
    let it = cluster.rollout.as_ref()?;
    let [old, new] = &it.versions;
    let args = [("name", it.name.as_str()), ("old", old), ("new", new)];
    let ready = it.ready.iter().sum::<usize>().to_string();
    let counts = [("ready", ready), ("wanted", it.wanted.to_string())];
    Some((W::Rollout.fill(lang, &args), W::RolloutMore.fill(lang, &counts)))
}

/// What is over in truth and not yet made good: nobody is harmed by it now.
fn remains(cluster: &Cluster, lang: Lang) -> Option<Said> {
    let unheard = |node: &&Node| node.belief == Belief::Unknown && node.fault.is_none();
    let unheard = cluster.nodes().filter(unheard).count();
    if unheard > 0 {
        let says = W::Returned.fill(lang, &[("count", count(lang, unheard))]);
        return Some((says, W::ReturnedMore.text(lang).to_owned()));
    }
    let (alive, all) = Member::voters(&cluster.etcd);
    let is_down = |member: &&Member| matches!(member.standing, Standing::Dead | Standing::Frozen);
    let down = cluster.etcd.iter().filter(is_down).count();
    // So many more may stop before no majority is left.
    let spare = alive.saturating_sub(all / 2);
    let says = W::MembersDown.fill(lang, &[("count", down.to_string())]);
    let more = W::MembersDownMore.fill(lang, &[("count", spare.to_string())]);
    (down > 0 && cluster.shut.is_none()).then_some((says, more))
}

/// Nothing is wrong.
fn calm(cluster: &Cluster, lang: Lang) -> Said {
    let all = || cluster.nodes().flat_map(|node| &node.pods);
    let ending = all().filter(|pod| pod.look == PodLook::Ends).count();
    let pods = all().count() - ending;
    let works = all().filter(|pod| pod.look == PodLook::Works).count();
    // Pods that are wanted and not there yet do not work either.
    let wanted = pods.saturating_add(cluster.missing);
    let count = [("pods", wanted.to_string()), ("ready", works.to_string())];
    if works < wanted {
        // Of very many machines the pods are not gathered one by one.
        let more = if cluster.is_crowded() && pods == 0 {
            String::new()
        } else {
            W::StartingMore.fill(lang, &count)
        };
        let says = if works == pods && !cluster.is_crowded() { W::Missing } else { W::Starting };
        return (says.fill(lang, &[("count", cluster.missing.to_string())]), more);
    }
    if ending > 0 {
        return (W::Ending.fill(lang, &[("count", ending.to_string())]), String::new());
    }
    let rate = cluster.customers.map_or(0, |customers| customers.rate / 1_000);
    let more = match (rate, pods) {
        (0, 0) if cluster.is_crowded() => String::new(),
        (0, 0) => W::CalmEmpty.text(lang).to_owned(),
        (0, _) => W::CalmMore.fill(lang, &count),
        (rate, _) => W::CalmServed.fill(lang, &[("rate", rate.to_string())]),
    };
    (W::Calm.text(lang).to_owned(), more)
}
