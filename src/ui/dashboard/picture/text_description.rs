//! Describes the whole picture in sentences, with the reported state beside the actual state.

use crate::dashboard::page_model::Target;
use crate::kernel::OrderedMap;
use crate::narration::number_format;
use crate::picture::fault_label;
use crate::raft::Position;
use crate::ui_texts::dashboard::views::cluster_picture::{PictureAltText, PictureLabel};
use crate::ui_texts::dashboard::views::compare::BranchOutcomeText;
use crate::ui_texts::dashboard::views::election::{ElectionText, LoggedWriteText};
use crate::ui_texts::dashboard::views::map_layers::LayerLabel;
use crate::ui_texts::{Key as _, Lang};

use super::{
    BranchComparison, BranchOutcome, ClusterPicture, ElectedComponent, ElectionPicture,
    ElectionTimer, EtcdMemberState, Headline, LastKnownMachineState, MachineFault, NodeView,
    PendingReason, Picture, PodDisplayState, PodView, ReportedStatus, WriteOutage,
};

/// A sentence and the item that it refers to.
type PictureSentence<'a> = (Option<&'a Target>, String);

/// Describes a picture from top to bottom.
pub fn sentences(picture: &Picture, lang: Lang) -> Vec<PictureSentence<'_>> {
    let mut out = headline_sentences(picture.head());
    match picture {
        Picture::Cluster(cluster) => describe_cluster(cluster, lang, &mut out),
        Picture::Ballot(election) => describe_election(election, lang, &mut out),
        Picture::Futures(comparison) => describe_comparison(comparison, lang, &mut out),
        Picture::Chart(chart) => out.extend(chart.describe(lang)),
    }
    out
}

fn headline_sentences(head: &Headline) -> Vec<PictureSentence<'_>> {
    let parts = [&head.more, &head.step].into_iter().filter(|text| !text.is_empty());
    parts.map(|text| (None, text.clone())).collect()
}

pub(crate) fn member_state_label(state: EtcdMemberState, lang: Lang) -> &'static str {
    match state {
        EtcdMemberState::Leader => PictureLabel::Leader,
        EtcdMemberState::Follower => PictureLabel::Follower,
        EtcdMemberState::Learner => PictureLabel::Learner,
        EtcdMemberState::Unstarted => PictureLabel::Unstarted,
        EtcdMemberState::Removed => PictureLabel::Removed,
        EtcdMemberState::Candidate => PictureLabel::Candidate,
        EtcdMemberState::Dead => PictureLabel::Dead,
        EtcdMemberState::Frozen => PictureLabel::Frozen,
    }
    .text(lang)
}

fn describe_control_plane<'a>(
    cluster: &'a ClusterPicture,
    lang: Lang,
    out: &mut Vec<PictureSentence<'a>>,
) {
    for member in &cluster.etcd {
        let text = format!("{}: {}", member.name, member.role);
        let text =
            if member.is_cut { format!("{text}; {}", PictureLabel::Cut.text(lang)) } else { text };
        out.push((Some(&member.target), text));
    }
    let outage = cluster.shut.map(|outage| match outage {
        WriteOutage::NoLeader => PictureLabel::NoLeader,
        WriteOutage::NoMajority => PictureLabel::NoMajority,
        WriteOutage::NoApi => PictureLabel::NoApi,
        WriteOutage::NoSpace => PictureLabel::NoSpace,
    });
    let idle = cluster.idle.iter().map(|component| match component {
        ElectedComponent::Scheduler => PictureLabel::NoScheduler,
        ElectedComponent::Controllers => PictureLabel::NoControllers,
    });
    out.extend(outage.into_iter().chain(idle).map(|key| (None, key.text(lang).to_owned())));
    out.extend(cluster.strains.iter().map(|strain| (None, strain.word.clone())));
}

fn describe_cluster<'a>(
    cluster: &'a ClusterPicture,
    lang: Lang,
    out: &mut Vec<PictureSentence<'a>>,
) {
    describe_control_plane(cluster, lang, out);
    let heading =
        if cluster.person.is_some() { PictureLabel::Known } else { PictureLabel::Believed };
    out.push((None, format!("{}; {}:", heading.text(lang), PictureLabel::True.text(lang))));
    if let Some(person) = &cluster.person {
        out.push((
            None,
            format!("{}: {}; {}", PictureLabel::Person.text(lang), person.does, person.sum),
        ));
        let machines = cluster.nodes().zip(&person.knows);
        machines.for_each(|(node, knowledge)| describe_machine(node, knowledge, lang, out));
    } else if cluster.is_crowded() {
        describe_zones(cluster, lang, out);
    } else {
        for zone in &cluster.zones {
            out.extend(cluster.zone_label(zone, lang).map(|label| (None, format!("{label}:"))));
            zone.nodes.iter().for_each(|node| describe_node(node, lang, out));
        }
    }
    for pod in &cluster.waiting {
        let key = match pod.lack {
            PendingReason::Look => PictureLabel::NotPlaced,
            PendingReason::Cpu | PendingReason::Memory => PictureLabel::NoFit,
            PendingReason::Match => PictureLabel::NoMatch,
        };
        out.push((Some(&pod.target), format!("{}: {}", pod.name, key.text(lang))));
    }
    if cluster.queue > cluster.waiting.len() {
        let more = (cluster.queue - cluster.waiting.len()).to_string();
        out.push((None, PictureLabel::MorePods.fill(lang, &[("count", more)])));
    }
    describe_rollout_and_autoscaler(cluster, lang, out);
    super::layer_description::describe_layer(cluster, lang, out);
    if let Some(clients) = cluster.customers {
        let rate = number_format::format_rate(lang, clients.rate);
        let lost = number_format::format_count(lang, clients.lost);
        let label = if clients.is_loss_over() {
            LayerLabel::LostEarlier.pair()
        } else {
            PictureLabel::Lost.pair()
        };
        // Skip the incomplete current second.
        let last = cluster.seconds.iter().rev().nth(1).copied().unwrap_or_default();
        let text = format!(
            "{}: {}; {} {}, {} {}; {} / {}: {}",
            cluster.client_label,
            PictureLabel::Rate.fill(lang, &[("rate", rate)]),
            last.served,
            PictureLabel::AnsweredRate.text(lang),
            last.lost,
            PictureLabel::LostRate.text(lang),
            PictureLabel::Answered.text(lang),
            PictureLabel::LostRow.text(lang),
            label.fill(lang, &[("count", lost)]),
        );
        out.push((None, text));
    }
    for entry in &cluster.log {
        out.push((Some(&entry.target), format!("{}: {}", entry.at, entry.text)));
    }
}

fn status_label(status: ReportedStatus, lang: Lang) -> &'static str {
    match status {
        ReportedStatus::Ready => "Ready",
        ReportedStatus::NotReady => "NotReady",
        ReportedStatus::Unknown => "Unknown",
        ReportedStatus::Deleted => PictureLabel::Deleted.text(lang),
        ReportedStatus::Nothing => PictureLabel::Boots.text(lang),
    }
}

/// Describes a machine in a scenario without Kubernetes.
fn describe_machine<'a>(
    node: &'a NodeView,
    knowledge: &LastKnownMachineState,
    lang: Lang,
    out: &mut Vec<PictureSentence<'a>>,
) {
    let mut parts = vec![format!("{} {}", node.name, knowledge.saw), knowledge.ago.clone()];
    parts.extend(node.label().map(|label| label.text(lang).to_owned()));
    parts.push(knowledge.stale.clone());
    parts.retain(|part| !part.is_empty());
    out.push((Some(&node.target), parts.join("; ")));
    out.extend(node.pods.iter().map(|pod| (Some(&pod.target), describe_pod(pod, lang))));
}

fn describe_node<'a>(node: &'a NodeView, lang: Lang, out: &mut Vec<PictureSentence<'a>>) {
    let mut parts = vec![format!("{} {}", node.name, status_label(node.belief, lang))];
    if let Some(beat) = node.beat.filter(|_| node.is_late()) {
        parts.push(PictureAltText::Beat.fill(lang, &[("secs", beat.as_secs().to_string())]));
        if let Some(left) = node.time_until_unknown().map(crate::kernel::Span::as_secs) {
            parts.push(PictureAltText::GivesUp.fill(lang, &[("secs", left.to_string())]));
        }
    }
    parts.extend(node.label().map(|label| label.text(lang).to_owned()));
    parts.extend(node.pressure.iter().map(|pressure| pressure.to_string()));
    if node.cordoned {
        parts.push(PictureLabel::Cordoned.text(lang).to_owned());
    }
    if node.answers.lost > 0 {
        let args = [("lost", node.answers.lost), ("all", node.answers.all())];
        let args = args.map(|(name, count)| (name, count.to_string()));
        parts.push(PictureAltText::LostHere.fill(lang, &args));
    }
    out.push((Some(&node.target), parts.join("; ")));
    out.extend(node.pods.iter().map(|pod| (Some(&pod.target), describe_pod(pod, lang))));
}

fn describe_pod(pod: &PodView, lang: Lang) -> String {
    let state = match pod.look {
        PodDisplayState::Works => PictureAltText::Works.text(lang).to_owned(),
        PodDisplayState::Starts(part) => {
            let args = [("percent", (part / 10).to_string())];
            PictureAltText::Starts.fill(lang, &args)
        }
        PodDisplayState::Full => PictureLabel::Full.text(lang).to_owned(),
        PodDisplayState::Broken => pod.word.clone(),
        PodDisplayState::Ends if pod.is_completed() => pod.word.clone(),
        PodDisplayState::Ends => PictureAltText::Ends.text(lang).to_owned(),
        PodDisplayState::Gone if pod.may_not_have_run() => {
            PictureAltText::OnDownMachine.fill(lang, &[("status", &pod.word)])
        }
        PodDisplayState::Gone => PictureAltText::Gone.text(lang).to_owned(),
    };
    match &pod.version {
        Some(version) => format!("{} {version}: {state}", pod.name),
        None => format!("{}: {state}", pod.name),
    }
}

/// Lists each zone's node counts by status.
fn describe_zones<'a>(cluster: &'a ClusterPicture, lang: Lang, out: &mut Vec<PictureSentence<'a>>) {
    for zone in &cluster.zones {
        let mut parts = Vec::new();
        for state in [
            ReportedStatus::Ready,
            ReportedStatus::NotReady,
            ReportedStatus::Unknown,
            ReportedStatus::Nothing,
            ReportedStatus::Deleted,
        ] {
            let count = zone.nodes.iter().filter(|node| node.belief == state).count();
            if count > 0 {
                let count = number_format::format_count(lang, u64::try_from(count).unwrap_or(0));
                parts.push(format!("{count} {}", status_label(state, lang)));
            }
        }
        let mut faults: OrderedMap<MachineFault, usize> = OrderedMap::new();
        for fault in zone.nodes.iter().filter_map(|node| node.fault) {
            *faults.entry(fault).or_default() += 1;
        }
        let faults = faults.into_iter();
        parts.extend(
            faults.map(|(fault, count)| format!("{}: {count}", fault_label(fault).text(lang))),
        );
        out.push((zone.target.as_ref(), format!("{} {}", zone.name, parts.join("; "))));
    }
}

fn describe_rollout_and_autoscaler(
    cluster: &ClusterPicture,
    lang: Lang,
    out: &mut Vec<PictureSentence<'_>>,
) {
    if let Some(rollout) = &cluster.rollout {
        let [old, new] = &rollout.versions;
        let counts = format!(
            "{old}: {}; {new}: {} + {}",
            rollout.ready[0], rollout.ready[1], rollout.coming
        );
        out.push((None, format!("{}: {counts}", rollout.name)));
    }
    if let Some(scaler) = &cluster.scaler {
        let args = [
            ("name", scaler.name.clone()),
            ("pods", scaler.pods[0].to_string()),
            ("wanted", scaler.pods[1].to_string()),
        ];
        let mut text = PictureLabel::ScalerWants.fill(lang, &args);
        if let Some(next) = scaler.next {
            let args = [("secs", next.as_secs().to_string())];
            text = format!("{text}; {}", PictureLabel::ScalerNext.fill(lang, &args));
        }
        out.push((None, text));
    }
}

fn describe_comparison<'a>(
    comparison: &'a BranchComparison,
    lang: Lang,
    out: &mut Vec<PictureSentence<'a>>,
) {
    for side in &comparison.sides {
        describe_branch(side, lang, out);
    }
    for (at, name) in &comparison.marks {
        let args = [("at", number_format::format_timestamp(lang, *at)), ("name", name.clone())];
        out.push((None, BranchOutcomeText::Both.fill(lang, &args)));
    }
    out.extend(comparison.why.iter().map(|text| (None, text.clone())));
}

/// Lists when each workload lacked pods, and the marks that only this branch has.
fn describe_branch(side: &BranchOutcome, lang: Lang, out: &mut Vec<PictureSentence<'_>>) {
    for row in &side.rows {
        let names = [("side", side.name.clone()), ("name", row.name.clone())];
        for gap in &row.gaps {
            let [side, name] = names.clone();
            let mut args = vec![
                side,
                name,
                ("from", number_format::format_timestamp(lang, gap.from)),
                ("works", gap.works.to_string()),
                ("wanted", gap.wanted.to_string()),
            ];
            let key = match gap.until {
                Some(until) => {
                    args.push(("until", number_format::format_timestamp(lang, until)));
                    args.push(("span", number_format::format_span(lang, until.since(gap.from))));
                    BranchOutcomeText::Missing
                }
                None => BranchOutcomeText::MissingOn,
            };
            out.push((None, key.fill(lang, &args)));
        }
    }
    for (at, name) in &side.marks {
        let args = [
            ("side", side.name.clone()),
            ("at", number_format::format_timestamp(lang, *at)),
            ("name", name.clone()),
        ];
        out.push((None, BranchOutcomeText::At.fill(lang, &args)));
    }
}

/// Lists the drawn entries of a member's log by term, and then the writes of `etcdctl` in them.
fn describe_entries(
    election: &ElectionPicture,
    member: &super::ElectionMember,
    lang: Lang,
) -> String {
    let columns = election.columns.iter().zip(&member.column_terms);
    let entries: Vec<_> = columns.filter_map(|(index, term)| index.zip(*term)).collect();
    let terms = entries.chunk_by(|left, right| left.1 == right.1).map(|run| {
        let indexes: Vec<String> = run.iter().map(|(index, _)| index.to_string()).collect();
        let args = [("term", run[0].1.to_string()), ("indexes", indexes.join(" "))];
        ElectionText::EntriesOfTerm.fill(lang, &args)
    });
    let writes = entries.iter().filter_map(|&(index, term)| {
        let write = election.write_at(Position { index, term })?;
        let is_committed = index <= member.commit;
        let key =
            if is_committed { LoggedWriteText::InEntry } else { LoggedWriteText::Uncommitted };
        Some(key.fill(lang, &[("index", index.to_string()), ("write", write.text())]))
    });
    terms.chain(writes).collect::<Vec<_>>().join("; ")
}

/// Lists the writes that a member has just erased.
fn describe_erased_writes(election: &ElectionPicture, lang: Lang) -> Vec<String> {
    let Some(row) = election.erasure() else { return Vec::new() };
    let name = election.seats.get(row.lane).map_or("", |member| member.name.as_str());
    let describe = |entry: &Position| {
        let (index, write) = (entry.index.to_string(), election.write_at(*entry)?.text());
        let args = [("name", name), ("index", &index), ("write", &write)];
        Some(LoggedWriteText::Erased.fill(lang, &args))
    };
    row.entries.iter().filter_map(describe).collect()
}

fn describe_election<'a>(
    election: &'a ElectionPicture,
    lang: Lang,
    out: &mut Vec<PictureSentence<'a>>,
) {
    for member in &election.seats {
        let mut parts = vec![member.role.to_owned(), member.note.clone()];
        parts.extend(member.is_cut.then(|| PictureLabel::Cut.text(lang).to_owned()));
        if !member.ballots.is_empty() {
            let (votes, all) = (member.votes(), member.ballots.len());
            parts.push(format!("{} {votes}/{all}", PictureLabel::Votes.text(lang)));
        }
        let ticks = member.timer.and_then(ElectionTimer::ticks);
        parts.extend(ticks.map(|ticks| format!("{} {ticks}", PictureLabel::Timer.text(lang))));
        if election.shows_terms() {
            parts.push(PictureLabel::Term.fill(lang, &[("term", member.term.to_string())]));
        }
        if election.shows_logs() {
            parts.push(ElectionText::LogEnd.fill(lang, &[("index", member.last.to_string())]));
            parts.push(member.log_note.clone());
            parts.push(describe_entries(election, member, lang));
        }
        parts.retain(|part| !part.is_empty());
        out.push((Some(&member.target), format!("{}: {}", member.name, parts.join("; "))));
    }
    out.extend(describe_erased_writes(election, lang).into_iter().map(|text| (None, text)));
    let links = election.slow_links.iter().map(|link| link.sentence(lang));
    out.extend(links.filter(|text| *text != election.head.more).map(|text| (None, text)));
    for row in &election.rows {
        let at = number_format::format_timestamp(lang, row.at);
        out.push((None, format!("{at}: {}", row.sentence)));
    }
    let name = |index: usize| election.seats.get(index).map(|member| member.name.as_str());
    for message in &election.messages {
        let Some(key) = message.word.label() else { continue };
        let (from, to) = (name(message.from).unwrap_or(""), name(message.to).unwrap_or(""));
        let lost = if message.lost { PictureLabel::LostRow.text(lang) } else { "" };
        out.push((None, format!("{from} → {to}: {} {lost}", key.text(lang))));
    }
    if let Some(lease) = election.lease.as_ref().filter(|lease| !lease.is_empty()) {
        let lease = lease.replace("   ", "; ");
        out.push((None, format!("{}: {lease}", ElectionText::Lease.text(lang))));
    }
    out.extend(election.waiting.iter().map(|(_, text)| (None, format!("Kubernetes: {text}"))));
}
