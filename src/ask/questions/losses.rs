//! The experiment of `lose-node` and `lose-zone`: nodes lose power and do not come back.

use std::sync::Arc;

use crate::api::{Kind, Node, ObjectKey, Pod, Resource as _, Str};
use crate::ask::answer::{Assumed, Experiment};
use crate::ask::outcome::{Measure, Outcome, State};
use crate::ask::remedy::{Needs, replicas};
use crate::ask::script::{Script, quoted, reference, time};
use crate::ask::study::{Refusal, Study};
use crate::ask::survey::{Owner, Workload, is_control_plane, is_ready, nodes};
use crate::ask::trial::{Claim, QUIET, Subject, TICK, Trial};
use crate::ask::{duration, listed, say, shortage};
use crate::kernel::{OrderedSet, Span};
use crate::lab::{Status, halt};
use crate::texts::Lang;
use crate::texts::ask::{Asking, Assuming, Finding, Noting, Summing};

/// How long the cluster is watched at most, besides 10 s for each node: the node controller taints no
/// faster.
const HORIZON: Span = Span::mins(30);
/// A control plane that has not taken over by then will not.
const FAILOVER: Span = Span::mins(2);

pub(super) struct Loss {
    pub(super) nodes: Vec<Arc<Node>>,
    /// The zone that they make up.
    pub(super) zone: Option<Str>,
    /// The nodes whose loss would be the same.
    pub(super) equals: Vec<Str>,
}

/// Whether every serving pod of a workload is on these nodes.
pub(super) fn is_doomed(workload: &Workload, is_lost: impl Fn(&Str) -> bool) -> bool {
    !workload.serving.is_empty() && workload.serving.iter().all(|pod| is_lost(&pod.spec.node_name))
}

/// The predicate that a workload has a ready pod on a node that stays, and on which it has none now.
fn serves_elsewhere(trial: &Trial, own: &Workload, lost: &OrderedSet<Str>) -> String {
    let ready: Vec<&Str> =
        own.pods.iter().filter(|pod| pod.is_ready()).map(|pod| &pod.spec.node_name).collect();
    let stays = |node: &&Str| {
        !(lost.contains(*node) || trial.watch.dead.contains(*node) || ready.contains(node))
    };
    let of = reference(own.owner.0, &own.owner.1);
    let is_on =
        |node: &Str| format!("pods(of: {of}, ready: true, on: {}, at_least: 1)", quoted(node));
    let names = nodes(trial.model()).map(|node| &node.metadata.name);
    let each: Vec<String> = names.filter(stays).map(is_on).collect();
    if each.is_empty() {
        return own.ready_pods(ready.len() + 1);
    }
    format!("any([{}])", each.join(", "))
}

impl Loss {
    fn names(&self) -> Vec<Str> {
        self.nodes.iter().map(|node| node.metadata.name.clone()).collect()
    }

    fn place(&self) -> Str {
        self.zone.clone().or_else(|| self.names().into_iter().next()).unwrap_or_default()
    }

    /// A pod on a dead node counts as ready until its loss is noticed. So of `strict`, and of pods that
    /// nothing replaces, it is asked at the moment of the loss whether one runs elsewhere.
    fn claims(
        &self,
        trial: &Trial,
        (lost, strict): (&OrderedSet<Str>, Option<&Owner>),
        lang: Lang,
    ) -> Vec<Claim> {
        let keeps_serving = |own: &Workload| {
            let that = if strict == Some(&own.owner) {
                serves_elsewhere(trial, own, lost)
            } else if !own.has_object() && is_doomed(own, |node| lost.contains(node)) {
                let is_there = |of, pod: &Pod| {
                    format!("pods(of: {of}, on: {}, at_least: 1)", quoted(&pod.spec.node_name))
                };
                format!("not({})", own.each_pod("all", is_there))
            } else {
                let note = say!(lang, Noting::KeepsServing, object = own.name());
                return trial.expects("always", &own.has_a_ready_pod(), &note);
            };
            let note = quoted(&say!(
                lang,
                Noting::ServesElsewhere,
                object = own.name(),
                place = self.place()
            ));
            let (from, until) = (time(trial.begins), time(trial.begins + TICK));
            format!("always(that: {that}, from: {from}, until: {until}, note: {note})")
        };
        let judged = trial.survey.judged();
        let mut claims: Vec<Claim> =
            judged.map(|own| (Subject::Workload(own.owner.clone()), keeps_serving(own))).collect();
        let mut expect = |word, that: &str, note| {
            claims.push((Subject::ControlPlane, trial.expects(word, that, &say!(lang, note))));
        };
        if let Some(node) = self.witness() {
            let node = reference(Kind::Node, &node);
            expect(
                "eventually",
                &format!("condition(of: {node}, kind: \"Ready\", is: Unknown)"),
                Noting::Noticed,
            );
        }
        if self.nodes.iter().any(|node| is_control_plane(node)) {
            let leaders = "all([leader(etcd), leader(scheduler), leader(controller_manager)])";
            expect("settles", leaders, Noting::ControlPlaneWorks);
        }
        claims
    }

    /// The node whose status shows that the loss was noticed.
    fn witness(&self) -> Option<ObjectKey> {
        let node = self.nodes.iter().find(|node| is_ready(node)).or(self.nodes.first());
        node.map(|node| node.metadata.key())
    }

    /// Plays until the loss is noticed, and gives that time.
    fn wait_for_notice(&self, trial: &mut Trial) -> Option<Span> {
        let key = self.witness()?;
        let is_noticed = |trial: &Trial| {
            let node = trial.model().get(Kind::Node, &key).and_then(Node::of);
            let ready = node.and_then(|node| node.status.conditions.get("Ready"));
            ready.is_some_and(|own| own.status == crate::api::ConditionStatus::Unknown)
        };
        trial.settle((HORIZON, HORIZON), &mut |trial| {
            is_noticed(trial)
                || trial.since_begin(trial.now()) > FAILOVER && halt(&trial.run).is_some()
        });
        trial.watch.changed = trial.now();
        is_noticed(trial).then(|| trial.since_begin(trial.now()))
    }

    /// Switches the nodes off, and plays until the cluster has settled.
    fn strike(
        &self,
        study: &Study,
        mut trial: Trial,
        strict: Option<&Owner>,
    ) -> Result<Outcome, Refusal> {
        let (lang, names) = (study.lang, self.names());
        let lost: OrderedSet<Str> = names.iter().cloned().collect();
        // The target `zone` leaves the control plane out.
        let has_workers = self.nodes.iter().any(|node| !is_control_plane(node));
        let zone =
            self.zone.iter().filter(|_| has_workers).map(|zone| format!("zone({})", quoted(zone)));
        let single = self.nodes.iter().filter(|node| self.zone.is_none() || is_control_plane(node));
        let single = single.filter(|node| is_ready(node));
        for target in
            zone.chain(single.map(|node| format!("node({})", quoted(&node.metadata.name))))
        {
            trial.act(study, format!("crash({target})"), String::new())?;
        }
        trial.judge_by(study, self.claims(&trial, (&lost, strict), lang))?;
        trial.lose(&names);
        let noticed = self.wait_for_notice(&mut trial);
        if noticed.is_some() {
            let limit = HORIZON + Span::secs(10).saturating_mul(names.len() as u64);
            trial.settle((QUIET, limit), &mut |_| false);
        }
        let mut outcome = Outcome::of(&trial, lang);
        let until_back =
            if self.zone.is_some() { Finding::UntilZoneIsBack } else { Finding::UntilNodeIsBack };
        outcome.add_harmed(&trial, Some(until_back), lang);
        self.explain(&trial, &lost, &mut outcome, lang);
        let mut serving = trial.survey.judged().flat_map(|own| &own.serving);
        if let Some(span) =
            noticed.filter(|_| serving.any(|pod| lost.contains(&pod.spec.node_name)))
        {
            outcome.notes.push(say!(lang, Noting::UntilNoticed, time = duration(span, lang)));
        }
        outcome.note_jobs(&trial, &|node| lost.contains(node), lang);
        let longest = outcome.rows.iter().filter_map(|row| row.down_for).max();
        outcome.measure =
            longest.map(|span| (Measure::OutageSeconds, span.as_millis().div_ceil(1_000)));
        outcome.summary = summary(&outcome, lang);
        Ok(outcome)
    }

    fn explain(&self, trial: &Trial, lost: &OrderedSet<Str>, outcome: &mut Outcome, lang: Lang) {
        let mut needs = Needs::default();
        needs.lost_zone.clone_from(&self.zone);
        let fails = |own: &&Workload| outcome.fails(own) || is_doomed(own, |it| lost.contains(it));
        let failed: Vec<&Workload> = trial.survey.judged().filter(fails).collect();
        // Of those that break at once, one that stays down is named.
        let (down, back): (Vec<_>, Vec<_>) =
            failed.into_iter().partition(|own| trial.watch.serving(&own.owner) == 0);
        for own in down.into_iter().chain(back) {
            let record = trial.watch.record(&own.owner).cloned().unwrap_or_default();
            let shortage = shortage::of(trial, own, lang).filter(|_| record.serving.is_empty());
            let cause = if is_doomed(own, |node| lost.contains(node)) {
                needs.push(replicas(own, own.wanted + 1, trial.model()));
                let nodes: OrderedSet<&Str> =
                    own.serving.iter().map(|pod| &pod.spec.node_name).collect();
                let nodes = listed(nodes, lang);
                match own.serving.len() {
                    1 => say!(lang, Finding::OnlyPod, nodes = nodes),
                    count => say!(lang, Finding::AllPods, count = count, nodes = nodes),
                }
            } else if record.preempted.is_empty() {
                shortage.as_ref().map(|why| why.text.clone()).unwrap_or_default()
            } else {
                say!(lang, Finding::PreemptedByLost, pods = listed(&record.preempted, lang))
            };
            shortage.iter().for_each(|why| needs.add(trial, (&own.owner, why), 1));
            let at = record.first_down.unwrap_or(trial.begins);
            outcome.breaks(trial, (at, own.name()), say!(lang, Finding::NoReadyPod), cause);
        }
        if outcome.is_broken(&Subject::ControlPlane) {
            let all = nodes(trial.model()).filter(|node| is_control_plane(node));
            let (all, hit) =
                (all.count(), self.nodes.iter().filter(|node| is_control_plane(node)).count());
            let cause = say!(lang, Finding::ControlPlaneLost, count = hit, all = all);
            let object = say!(lang, Finding::ControlPlane);
            outcome.breaks(trial, (trial.begins, object), say!(lang, Finding::Stops), cause);
            outcome.notes.push(say!(lang, Noting::NothingMoves));
        } else {
            outcome.remedies = needs.into_changes(trial);
        }
    }
}

impl Experiment for Loss {
    fn title(&self, lang: Lang) -> String {
        let (name, count) = (self.place(), self.equals.len());
        match (&self.zone, count) {
            (Some(_), _) => say!(lang, Asking::LoseZoneTitle, name = name),
            (None, 0) => say!(lang, Asking::LoseNodeTitle, name = name),
            (None, _) => {
                say!(lang, Asking::LoseClassTitle, name = name, names = listed(&self.equals, lang))
            }
        }
    }

    fn words(&self) -> Vec<String> {
        let question = if self.zone.is_some() { "lose-zone" } else { "lose-node" };
        vec![question.to_owned(), self.place().to_string()]
    }

    fn set_up(&self, script: &mut Script) {
        script.setup.autoscaled.retain(|(zone, _)| self.zone.is_none() || *zone != self.zone);
    }

    fn play(&self, study: &Study, trial: Trial) -> Result<Outcome, Refusal> {
        let (names, survey) = (self.names(), trial.survey.clone());
        let mut doomed = survey.judged().filter(|own| is_doomed(own, |node| names.contains(node)));
        let Some(doomed) = doomed.find(|own| own.has_object()) else {
            return self.strike(study, trial, None);
        };
        // A replacement may be ready before the loss is noticed, or depend on what is not simulated. The
        // workload is down until then all the same.
        let outcome = self.strike(study, trial.clone(), None)?;
        if outcome.status == Status::Failed {
            return Ok(outcome);
        }
        self.strike(study, trial, Some(&doomed.owner))
    }

    fn assumptions(&self, study: &Study) -> Vec<Assumed> {
        let mut texts = vec![Assuming::NodesStayAway];
        texts.extend(
            (!study.nodes().any(|node| is_control_plane(node))).then_some(Assuming::ManagedPlane),
        );
        texts.into_iter().map(|text| Assumed::fixed(say!(study.lang, text))).collect()
    }
}

fn summary(outcome: &Outcome, lang: Lang) -> String {
    let about = |text, names: Vec<&str>| {
        (!names.is_empty())
            .then(|| say!(lang, text, count = names.len(), names = listed(&names, lang)))
    };
    let halts =
        outcome.is_broken(&Subject::ControlPlane).then(|| say!(lang, Summing::ControlPlaneStops));
    let down = about(Summing::GoDown, outcome.objects(&[State::Down, State::Interrupted]));
    if halts.is_some() || down.is_some() {
        return halts.into_iter().chain(down).collect::<Vec<_>>().join(" ");
    }
    let short = about(Summing::StayShort, outcome.objects(&[State::Short]));
    [say!(lang, Summing::AllServe)].into_iter().chain(short).collect::<Vec<_>>().join(" ")
}
