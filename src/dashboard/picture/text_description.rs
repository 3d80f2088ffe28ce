//! Describes the whole picture in sentences, with the reported state beside the actual state.

use crate::dashboard::page_model::Target;
use crate::kernel::OrderedMap;
use crate::narration::number_format;
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::dashboard::views::cluster_picture::{Label, Spoken as W};
use crate::texts::dashboard::views::compare::Fate;

use super::{
    Ballot, Belief, Cluster, Fault, Futures, Headline, Knows, Lack, Node, Office, Picture, Pod,
    PodLook, Shut, Side, Standing, Word,
};

/// A sentence, and what it speaks of.
type Said<'a> = (Option<&'a Target>, String);

/// A picture from top to bottom.
#[must_use]
pub fn sentences(picture: &Picture, lang: Lang) -> Vec<Said<'_>> {
    let mut said = head(picture.head());
    match picture {
        Picture::Cluster(cluster) => of_cluster(cluster, lang, &mut said),
        Picture::Ballot(ballot) => of_ballot(ballot, lang, &mut said),
        Picture::Futures(both) => of_futures(both, lang, &mut said),
        Picture::Chart(chart) => said.extend(chart.spoken(lang)),
    }
    said
}

fn head(head: &Headline) -> Vec<Said<'_>> {
    let all = [&head.more, &head.step].into_iter().filter(|text| !text.is_empty());
    all.map(|text| (None, text.clone())).collect()
}

/// A member's standing in a word.
fn standing(standing: Standing, lang: Lang) -> &'static str {
    match standing {
        Standing::Leader => Label::Leader,
        Standing::Follower => Label::Follower,
        Standing::Learner => Label::Learner,
        Standing::Removed => Label::Removed,
        Standing::Candidate => Label::Candidate,
        Standing::Dead => Label::Dead,
        Standing::Frozen => Label::Frozen,
    }
    .text(lang)
}

fn of_cluster<'a>(cluster: &'a Cluster, lang: Lang, said: &mut Vec<Said<'a>>) {
    for member in &cluster.etcd {
        let text = format!("{}: {}", member.name, standing(member.standing, lang));
        let text = if member.is_cut { format!("{text}; {}", Label::Cut.text(lang)) } else { text };
        said.push((Some(&member.target), text));
    }
    let shut = cluster.shut.map(|shut| match shut {
        Shut::NoLeader => Label::NoLeader,
        Shut::NoMajority => Label::NoMajority,
        Shut::NoApi => Label::NoApi,
        Shut::NoSpace => Label::NoSpace,
    });
    let idle = cluster.idle.iter().map(|office| match office {
        Office::Scheduler => Label::NoScheduler,
        Office::Controllers => Label::NoControllers,
    });
    said.extend(shut.into_iter().chain(idle).map(|key| (None, key.text(lang).to_owned())));
    said.extend(cluster.strains.iter().map(|own| (None, own.word.clone())));
    let believed = if cluster.person.is_some() { Label::Known } else { Label::Believed };
    said.push((None, format!("{}; {}:", believed.text(lang), Label::True.text(lang))));
    if let Some(person) = &cluster.person {
        said.push((None, format!("{}: {}; {}", Label::Person.text(lang), person.does, person.sum)));
        let all = cluster.nodes().zip(&person.knows);
        all.for_each(|(node, knows)| machine(node, knows, lang, said));
    } else if cluster.is_crowded() {
        zones(cluster, lang, said);
    } else {
        cluster.nodes().for_each(|one| node(one, lang, said));
    }
    for pod in &cluster.waiting {
        let key = match pod.lack {
            Lack::Look => Label::NotPlaced,
            Lack::Cpu | Lack::Memory => Label::NoFit,
            Lack::Match => Label::NoMatch,
        };
        said.push((Some(&pod.target), format!("{}: {}", pod.name, key.text(lang))));
    }
    if cluster.queue > cluster.waiting.len() {
        let more = (cluster.queue - cluster.waiting.len()).to_string();
        said.push((None, Label::MorePods.fill(lang, &[("count", more)])));
    }
    story(cluster, lang, said);
    super::layer_description::describe(cluster, lang, said);
    if let Some(it) = cluster.customers {
        let rate = number_format::rate(lang, it.rate);
        let lost = number_format::count(lang, it.lost);
        // The present second is not over.
        let last = cluster.seconds.iter().rev().nth(1).copied().unwrap_or_default();
        let text = format!(
            "{}: {}; {} {}, {} {}; {} / {}: {}",
            Label::Customers.text(lang),
            Label::Rate.fill(lang, &[("rate", rate)]),
            last.served,
            Label::AnsweredRate.text(lang),
            last.lost,
            Label::LostRate.text(lang),
            Label::Answered.text(lang),
            Label::LostRow.text(lang),
            Label::Lost.fill(lang, &[("count", lost)]),
        );
        said.push((None, text));
    }
    for entry in &cluster.log {
        said.push((Some(&entry.target), format!("{}: {}", entry.at, entry.text)));
    }
}

fn belief(belief: Belief, lang: Lang) -> &'static str {
    match belief {
        Belief::Ready => "Ready",
        Belief::NotReady => "NotReady",
        Belief::Unknown => "Unknown",
        Belief::Deleted => Label::Deleted.text(lang),
        Belief::Nothing => Label::Boots.text(lang),
    }
}

/// A machine without Kubernetes.
fn machine<'a>(node: &'a Node, knows: &Knows, lang: Lang, said: &mut Vec<Said<'a>>) {
    let mut parts = vec![format!("{} {}", node.name, knows.saw), knows.ago.clone()];
    parts.extend(node.label().map(|it| it.text(lang).to_owned()));
    parts.push(knows.stale.clone());
    parts.retain(|part| !part.is_empty());
    said.push((Some(&node.target), parts.join("; ")));
    said.extend(node.pods.iter().map(|one| (Some(&one.target), pod(one, lang))));
}

fn node<'a>(node: &'a Node, lang: Lang, said: &mut Vec<Said<'a>>) {
    let mut parts = vec![format!("{} {}", node.name, belief(node.belief, lang))];
    if let Some(beat) = node.beat.filter(|_| node.is_late()) {
        parts.push(W::Beat.fill(lang, &[("secs", beat.as_secs().to_string())]));
        let left = node.grace.saturating_sub(beat).as_secs();
        if node.belief != Belief::Unknown && left > 0 {
            parts.push(W::GivesUp.fill(lang, &[("secs", left.to_string())]));
        }
    }
    parts.extend(node.label().map(|it| it.text(lang).to_owned()));
    parts.extend(node.pressure.iter().map(|it| it.to_string()));
    if node.cordoned {
        parts.push(Label::Cordoned.text(lang).to_owned());
    }
    if node.answers.lost > 0 {
        let args = [("lost", node.answers.lost), ("all", node.answers.all())];
        let args = args.map(|(name, count)| (name, count.to_string()));
        parts.push(W::LostHere.fill(lang, &args));
    }
    said.push((Some(&node.target), parts.join("; ")));
    said.extend(node.pods.iter().map(|one| (Some(&one.target), pod(one, lang))));
}

fn pod(pod: &Pod, lang: Lang) -> String {
    let state = match pod.look {
        PodLook::Works => W::Works.text(lang).to_owned(),
        PodLook::Starts(part) => {
            let args = [("percent", (part / 10).to_string())];
            W::Starts.fill(lang, &args)
        }
        PodLook::Full => Label::Full.text(lang).to_owned(),
        PodLook::Broken => pod.word.clone(),
        PodLook::Ends => W::Ends.text(lang).to_owned(),
        PodLook::Gone => W::Gone.text(lang).to_owned(),
    };
    match &pod.version {
        Some(version) => format!("{} {version}: {state}", pod.name),
        None => format!("{}: {state}", pod.name),
    }
}

/// Zones with how many of their nodes are how.
fn zones<'a>(cluster: &'a Cluster, lang: Lang, said: &mut Vec<Said<'a>>) {
    for zone in &cluster.zones {
        let mut parts = Vec::new();
        for state in
            [Belief::Ready, Belief::NotReady, Belief::Unknown, Belief::Nothing, Belief::Deleted]
        {
            let count = zone.nodes.iter().filter(|node| node.belief == state).count();
            if count > 0 {
                let count = number_format::count(lang, u64::try_from(count).unwrap_or(0));
                parts.push(format!("{count} {}", belief(state, lang)));
            }
        }
        let mut faults: OrderedMap<Fault, usize> = OrderedMap::new();
        for fault in zone.nodes.iter().filter_map(|node| node.fault) {
            *faults.entry(fault).or_default() += 1;
        }
        let faults = faults.into_iter();
        parts.extend(faults.map(|(fault, count)| format!("{}: {count}", fault.label().text(lang))));
        said.push((zone.target.as_ref(), format!("{} {}", zone.name, parts.join("; "))));
    }
}

/// A Deployment between two versions, and the autoscaler.
fn story(cluster: &Cluster, lang: Lang, said: &mut Vec<Said<'_>>) {
    if let Some(it) = &cluster.rollout {
        let [old, new] = &it.versions;
        let counts = format!("{old}: {}; {new}: {} + {}", it.ready[0], it.ready[1], it.coming);
        said.push((None, format!("{}: {counts}", it.name)));
    }
    if let Some(it) = &cluster.scaler {
        let args = [
            ("name", it.name.clone()),
            ("pods", it.pods[0].to_string()),
            ("wanted", it.pods[1].to_string()),
        ];
        let mut text = Label::ScalerWants.fill(lang, &args);
        if let Some(next) = it.next {
            let args = [("secs", next.as_secs().to_string())];
            text = format!("{text}; {}", Label::ScalerNext.fill(lang, &args));
        }
        said.push((None, text));
    }
}

fn of_futures<'a>(both: &'a Futures, lang: Lang, said: &mut Vec<Said<'a>>) {
    for side in &both.sides {
        of_side(side, lang, said);
    }
    said.extend(both.gain.iter().map(|gain| (None, gain.text.clone())));
    for (at, name) in &both.marks {
        let args = [("at", number_format::moment(lang, *at)), ("name", name.clone())];
        said.push((None, Fate::Both.fill(lang, &args)));
    }
    said.extend(both.why.iter().map(|text| (None, text.clone())));
}

/// One future: when each workload was short of pods, and what was lost.
fn of_side(side: &Side, lang: Lang, said: &mut Vec<Said<'_>>) {
    for row in &side.rows {
        let of = [("side", side.name.clone()), ("name", row.name.clone())];
        if row.gaps.is_empty() {
            said.push((None, Fate::Whole.fill(lang, &of)));
        }
        for gap in &row.gaps {
            let [side, name] = of.clone();
            let mut args = vec![
                side,
                name,
                ("from", number_format::moment(lang, gap.from)),
                ("works", gap.works.to_string()),
                ("wanted", gap.wanted.to_string()),
            ];
            let key = match gap.until {
                Some(until) => {
                    args.push(("until", number_format::moment(lang, until)));
                    args.push(("span", number_format::span(lang, until.since(gap.from))));
                    Fate::Missing
                }
                None => Fate::MissingOn,
            };
            said.push((None, key.fill(lang, &args)));
        }
    }
    let args = [("side", side.name.clone()), ("lost", number_format::count(lang, side.lost))];
    said.push((None, Fate::LostOf.fill(lang, &args)));
    for (at, name) in &side.marks {
        let args = [
            ("side", side.name.clone()),
            ("at", number_format::moment(lang, *at)),
            ("name", name.clone()),
        ];
        said.push((None, Fate::At.fill(lang, &args)));
    }
}

fn of_ballot<'a>(ballot: &'a Ballot, lang: Lang, said: &mut Vec<Said<'a>>) {
    for seat in &ballot.seats {
        let mut parts = vec![standing(seat.standing, lang).to_owned()];
        if seat.led {
            parts.push(Label::OldLeader.text(lang).to_owned());
        }
        parts.push(Label::Term.fill(lang, &[("term", seat.term.to_string())]));
        parts.extend(seat.is_cut.then(|| Label::Cut.text(lang).to_owned()));
        if seat.standing == Standing::Candidate {
            let votes = format!("{} {}/{}", Label::Votes.text(lang), seat.votes, ballot.majority);
            parts.push(votes);
        }
        if let Some(patience) = seat.patience {
            parts.push(format!("{} %{}", Label::Timer.text(lang), patience / 10));
        }
        if let Some(name) = &seat.voted {
            parts.push(Label::VotedFor.fill(lang, &[("name", name.as_str())]));
        }
        let last = ballot.first + u64::try_from(seat.log.iter().flatten().count()).unwrap_or(0);
        let log = format!("{} {}–{}", Label::Log.text(lang), ballot.first, last.saturating_sub(1));
        parts.push(log);
        said.push((Some(&seat.target), format!("{}: {}", seat.name, parts.join("; "))));
    }
    let name = |place: usize| ballot.seats.get(place).map(|seat| seat.name.as_str());
    for message in &ballot.messages {
        let key = match message.word {
            Word::WouldYou => Label::AskWould,
            Word::Vote => Label::AskVote,
            Word::Yes => Label::SayYes,
            Word::No => Label::SayNo,
            Word::Lead => Label::SayLead,
            Word::Write => Label::SayWrite,
            Word::Have => Label::SayHave,
            Word::Other => continue,
        };
        let (from, to) = (name(message.from).unwrap_or(""), name(message.to).unwrap_or(""));
        let lost = if message.lost { Label::LostRow.text(lang) } else { "" };
        said.push((None, format!("{from} → {to}: {} {lost}", key.text(lang))));
    }
    for entry in &ballot.events {
        said.push((Some(&entry.target), format!("{}: {}", entry.at, entry.text)));
    }
    said.extend([Label::Rule1, Label::Rule2].map(|key| (None, key.text(lang).to_owned())));
}
