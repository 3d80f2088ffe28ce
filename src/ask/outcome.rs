//! What one run of an experiment found.

use crate::api::{Pod, PodPhase};
use crate::kernel::{SimTime, Span};
use crate::lab::{Assumption, Report, Status, halt, holds};
use crate::narration::verdict as words;
use crate::scenario::expect::predicate::Predicate;
use crate::scenario::load::predicate;
use crate::texts::Lang;
use crate::texts::ask::{Assuming, Finding, Noting};

use super::remedy::Change;
use super::script::{Script, reference};
use super::shortage::{self, Shortage};
use super::survey::{self, Class, Workload};
use super::trial::{Claim, Subject, Trial};
use super::{duration, listed, say};

/// How a workload fares. An earlier variant is worse.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum State {
    /// It has no ready pod at the end.
    Down,
    /// It had none for a while.
    Interrupted,
    /// It has fewer than it wants at the end.
    Short,
    /// The scheduler preempted pods of it.
    Preempted,
    Moved,
    Placed,
}

impl State {
    /// A word for programs.
    pub fn word(self) -> &'static str {
        match self {
            State::Down => "down",
            State::Interrupted => "interrupted",
            State::Short => "short",
            State::Preempted => "preempted",
            State::Moved => "moved",
            State::Placed => "placed",
        }
    }
}

/// One workload of an answer.
#[derive(Clone, Debug)]
pub struct Row {
    pub object: String,
    pub state: State,
    pub text: String,
    /// Its serving pods at the end, and how many it wants.
    pub ready: usize,
    pub wanted: usize,
    /// How long it had no ready pod, where that is over.
    pub down_for: Option<Span>,
}

/// The first thing that breaks.
#[derive(Clone, Debug)]
pub struct Break {
    /// The time in the scenario, and since the experiment's first step.
    pub at: SimTime,
    pub after: Span,
    pub object: String,
    pub text: String,
    pub cause: String,
}

/// A quantity that chance may change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Measure {
    OutageSeconds,
    DurationSeconds,
    RequestsLost,
    NodesRemoved,
}

impl Measure {
    /// A word for programs.
    pub fn word(self) -> &'static str {
        match self {
            Measure::OutageSeconds => "outage_seconds",
            Measure::DurationSeconds => "duration_seconds",
            Measure::RequestsLost => "requests_lost",
            Measure::NodesRemoved => "nodes_removed",
        }
    }
}

#[derive(Clone, Debug)]
pub struct Outcome {
    /// The status of `lab`'s verdict, and whether it found a bug in Prova.
    pub status: Status,
    pub found_a_bug: bool,
    /// What follows "Yes" or "No".
    pub summary: String,
    pub first: Option<Break>,
    pub rows: Vec<Row>,
    pub notes: Vec<String>,
    /// The verdict's reasons besides the expectations: what is not simulated.
    pub caveats: Vec<String>,
    pub measure: Option<(Measure, u64)>,
    pub script: Script,
    pub(super) assumed: Vec<String>,
    /// What might turn it.
    pub(super) remedies: Vec<Change>,
    /// The subjects of the expectations that were broken.
    broken: Vec<Subject>,
}

impl Outcome {
    /// Ends a trial with its verdict.
    pub(super) fn of(trial: &Trial, lang: Lang) -> Outcome {
        let report: Report = trial.run.report();
        let verdict = &report.verdict;
        let caveats = words::findings(&trial.run, &report, lang, false);
        let all = trial.subjects.iter().zip(&report.outcomes);
        Outcome {
            status: verdict.status,
            found_a_bug: verdict.found_a_bug(),
            summary: String::new(),
            first: None,
            rows: Vec::new(),
            notes: Vec::new(),
            caveats: caveats.into_iter().map(|(_, text)| text).collect(),
            measure: None,
            script: Script { until: Some(trial.now()), ..trial.script.clone() },
            assumed: verdict.assumptions.iter().map(|own| assumption(own, lang)).collect(),
            remedies: Vec::new(),
            broken: all.filter(|(_, own)| own.is_broken()).map(|(it, _)| it.clone()).collect(),
        }
    }

    pub(super) fn is_broken(&self, subject: &Subject) -> bool {
        self.broken.contains(subject)
    }

    pub(super) fn fails(&self, workload: &Workload) -> bool {
        self.is_broken(&Subject::Workload(workload.owner.clone()))
    }

    /// Takes note of something that broke; the earliest stays.
    pub(super) fn breaks(
        &mut self,
        trial: &Trial,
        (at, object): (SimTime, String),
        text: String,
        cause: String,
    ) {
        let at = at.clamp(trial.begins, trial.now());
        if self.first.as_ref().is_none_or(|known| at < known.at) {
            self.script.first_break = Some(at);
            self.first = Some(Break { at, after: trial.since_begin(at), object, text, cause });
        }
    }

    /// Takes note that a workload ends with too few pods, and gives the reason.
    pub(super) fn lacks_pods(&mut self, trial: &Trial, own: &Workload, lang: Lang) -> Shortage {
        let shortage = shortage::of(trial, own, lang).unwrap_or_default();
        let lost = trial.watch.record(&own.owner).and_then(|it| it.first_loss);
        let at = shortage.since.or(lost).unwrap_or(trial.begins);
        let (ready, wanted) = (trial.watch.serving(&own.owner), wanted(trial, own));
        let text = say!(lang, Finding::EndsWith, ready = ready, wanted = wanted);
        self.breaks(trial, (at, own.name()), text, shortage.text.clone());
        shortage
    }

    /// Adds a row for each judged workload that the experiment has harmed. `until_back` is the sentence
    /// for one that waits for lost nodes.
    pub(super) fn add_harmed(&mut self, trial: &Trial, until_back: Option<Finding>, lang: Lang) {
        self.rows
            .extend(trial.survey.judged().filter_map(|own| harm(trial, own, until_back, lang)));
        self.rows.sort_by_key(|row| (row.state, std::cmp::Reverse(row.down_for)));
    }

    /// Notes the Jobs that had pods on these nodes.
    pub(super) fn note_jobs(&mut self, trial: &Trial, is_hit: &dyn Fn(&str) -> bool, lang: Lang) {
        let all = trial.survey.workloads.values().filter(|own| own.class == Class::Batch);
        let hit = all.filter(|own| own.pods.iter().any(|pod| is_hit(&pod.spec.node_name)));
        let names: Vec<String> = hit.map(Workload::name).collect();
        if !names.is_empty() {
            self.notes.push(say!(lang, Noting::JobsHit, names = listed(names, lang)));
        }
    }

    /// The objects of the rows in these states.
    pub(super) fn objects(&self, states: &[State]) -> Vec<&str> {
        let rows = self.rows.iter().filter(|row| states.contains(&row.state));
        rows.map(|row| row.object.as_str()).collect()
    }

    /// Greater is worse.
    pub(super) fn severity(&self) -> (Status, [usize; 4], i128) {
        let count = |state| self.objects(&[state]).len();
        let halts = usize::from(self.is_broken(&Subject::ControlPlane));
        let measure = self.measure.map_or(0, |(what, value)| {
            i128::from(value) * if what == Measure::NodesRemoved { -1 } else { 1 }
        });
        (
            self.status,
            [count(State::Down), halts, count(State::Interrupted), count(State::Short)],
            measure,
        )
    }
}

/// The images differ from run to run, and a report names each assumption once.
fn assumption(own: &Assumption, lang: Lang) -> String {
    if matches!(own, Assumption::ImagesCanBePulled { .. }) {
        return say!(lang, Assuming::Images);
    }
    words::assumption(own, lang)
}

fn wanted(trial: &Trial, own: &Workload) -> usize {
    survey::wanted(&own.owner, trial.model()).unwrap_or(own.wanted)
}

/// A row with the present numbers of a workload.
pub(super) fn row(trial: &Trial, own: &Workload, state: State, text: String) -> Row {
    let (ready, wanted) = (trial.watch.serving(&own.owner), wanted(trial, own));
    Row { object: own.name(), state, text, ready, wanted, down_for: None }
}

/// The pods of a node agent come and go with their nodes, so it lacks pods only where they are preempted.
pub(super) fn must_recover(trial: &Trial, own: &Workload) -> bool {
    !own.is_bound_to_nodes() || trial.watch.was_preempted(&own.owner)
}

fn harm(trial: &Trial, own: &Workload, until_back: Option<Finding>, lang: Lang) -> Option<Row> {
    let record = trial.watch.record(&own.owner).cloned().unwrap_or_default();
    let (ready, needs) = (record.serving.len(), own.needs(trial.model()));
    let is_short = ready < needs && must_recover(trial, own);
    let shortage = (is_short || ready == 0).then(|| shortage::of(trial, own, lang)).flatten();
    let with_reason = |text: String| match &shortage {
        Some(why) => format!("{text}: {}", why.text),
        None => text,
    };
    let count = say!(lang, Finding::ServesWith, ready = ready, wanted = wanted(trial, own));
    if ready == 0 {
        let since = record.down_since.unwrap_or(trial.begins);
        let may_pass = shortage.as_ref().is_none_or(|why| why.may_pass);
        let text = if may_pass && (until_back.is_none() || halt(&trial.run).is_none()) {
            say!(lang, Finding::StillDown, time = duration(trial.now().since(since), lang))
        } else {
            let until_back = until_back.filter(|_| own.class != Class::Bare);
            say!(lang, until_back.unwrap_or(Finding::StaysDown))
        };
        Some(row(trial, own, State::Down, with_reason(text)))
    } else if record.first_down.is_some() {
        let mut text = say!(lang, Finding::DownFor, time = duration(record.down_for, lang));
        if is_short {
            text = format!("{text}; {}", with_reason(count));
        }
        Some(Row { down_for: Some(record.down_for), ..row(trial, own, State::Interrupted, text) })
    } else {
        is_short.then(|| row(trial, own, State::Short, with_reason(count)))
    }
}

/// A predicate about a workload, and that none of its pods is Pending where some find no node: a
/// node autoscaler could change that, and nothing else.
pub(super) fn with_pending(trial: &Trial, own: &Workload, that: String) -> String {
    let pods = shortage::pods_of(own, trial.model());
    let is_new = |pod: &Pod| !trial.watch.hopeless.contains(&pod.metadata.uid);
    let is_harmed = pods.iter().any(|pod| is_new(pod) && shortage::unschedulable(pod).is_some());
    let is_met = |it: Predicate| holds(&it, trial.seen()).0;
    if !is_harmed || predicate(&that, Lang::En).is_ok_and(is_met) {
        return that;
    }
    let before = own.pods.iter().filter(|pod| pod.status.phase == PodPhase::Pending).count();
    let of = reference(own.owner.0, &own.owner.1);
    format!("all([{that}, pods(of: {of}, phase: Pending, at_most: {before})])")
}

/// The expectations that the judged workloads end as well as they began, but for those that `differ`.
pub(super) fn all_recover(
    trial: &Trial,
    differ: &dyn Fn(&Workload) -> bool,
    lang: Lang,
) -> Vec<Claim> {
    let claim = |own: &Workload| {
        let that = with_pending(trial, own, own.is_as_before());
        let note = say!(lang, Noting::Recovers, object = own.name());
        (Subject::Workload(own.owner.clone()), trial.expects("settles", &that, &note))
    };
    trial
        .survey
        .judged()
        .filter(|own| must_recover(trial, own) && !differ(own))
        .map(claim)
        .collect()
}
