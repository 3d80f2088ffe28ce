//! Holds the history that `explain` tells against a second run: its periods, phases, losses and waits.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

use prova_api::{Kind, Node, ObjectKey, Pod, TaintEffect};
use prova_kernel::{SimTime, Span};
use prova_narration::explanation::{Condition, Finding};
use prova_narration::explanation::{EarlierProblem, FindingLevel, HistorySearch, Past, Phase};
use prova_narration::explanation::{Subject, Wait, WaitKind, explain, waits_before};
use prova_observe::{FactKind, Observation};
use prova_runner::{Run, RunOptions};
use prova_scenario::{Overrides, Plan, load, settings};
use prova_ui_texts::Lang;
use prova_wire::Note;
use prova_wire::setting_definition::SettingValue as _;

use super::reason_checks::{active_pods, false_claim, max_length, pull_times};
use crate::FolderSources;

const MAX_NODES: usize = 20;
/// The history and the run may differ by this much at the ends of a phase.
const MARGIN: Span = Span::secs(1);
/// A request is reported as lost up to this long after it was sent.
const LOSS_DELAY: Span = Span::secs(5);
/// Each subject costs one more run.
const MAX_SUBJECTS_PER_KIND: usize = 2;

/// What was compared, so that a test can see that it was not empty.
#[derive(Debug, Default)]
pub(super) struct Checked {
    pub(super) phases: u64,
    lost: u64,
    waits: u64,
    /// The waits that were held against an upper bound.
    bounded: u64,
    failures: Vec<String>,
}

/// A time at which the state must show a phase, or must no longer show its problem.
struct Probe<'a> {
    at: SimTime,
    subject: &'a Subject,
    problem: &'a EarlierProblem,
    phase: Option<&'a Phase>,
}

fn load_plan(dir: &Path, file: &str) -> Arc<Plan> {
    let loaded = load(&[file], &Overrides::default(), &FolderSources(dir));
    Arc::new(loaded.value.unwrap_or_else(|| panic!("{file}: {:?}", loaded.diagnostics)))
}

/// The cluster, its clients, and the first nodes and workloads that ever had a problem.
fn histories(run: &Run) -> Vec<(Subject, Past)> {
    let observation = run.seen().unwrap();
    let history = |subject: Subject| {
        let past = HistorySearch::new(run, &subject, Lang::En).unwrap().advance(u64::MAX).unwrap();
        (subject, past)
    };
    let cluster = history(Subject::Cluster);
    let problems = cluster.1.problems.iter().chain(&cluster.1.ongoing);
    let mut objects: Vec<(Kind, ObjectKey)> =
        problems.filter_map(|one| one.problem.as_ref()?.object().cloned()).collect();
    let nodes = observation.model.keys(Kind::Node);
    let faulty = nodes.filter(|key| observation.facts.fault_on(&key.name).is_some());
    objects.extend(faulty.map(|key| (Kind::Node, key.clone())));
    // The cluster's history leaves out a workload whose problem an outage covers.
    if objects.iter().all(|(kind, _)| *kind != Kind::Deployment) && !cluster.1.problems.is_empty() {
        let first = observation.model.keys(Kind::Deployment).find(|key| key.namespace == "default");
        objects.extend(first.map(|key| (Kind::Deployment, key.clone())));
    }
    objects.sort();
    objects.dedup();
    let objects = objects.chunk_by(|left, right| left.0 == right.0);
    let objects = objects.flat_map(|of_kind| of_kind.iter().take(MAX_SUBJECTS_PER_KIND).cloned());
    let objects = objects.map(|(kind, key)| history(Subject::Object(kind, key)));
    objects.chain([cluster]).collect()
}

fn loss_times(observation: &Observation, client: &str) -> Vec<SimTime> {
    let is_loss = |what: &FactKind| matches!(what, FactKind::Noted(Note::Request(request)) if request.client == client);
    observation
        .facts
        .iter()
        .filter(|(_, fact)| is_loss(&fact.what))
        .map(|(_, fact)| fact.at)
        .collect()
}

impl Checked {
    fn require(&mut self, holds: bool, message: impl FnOnce() -> String) {
        self.failures.extend((!holds).then(message));
    }

    /// Each phase has the losses of its time, and together they are the client's total.
    fn check_losses(&mut self, observation: &Observation, past: &Past) {
        for (client, counts) in observation.metrics.clients.iter() {
            let (times, mut total) = (loss_times(observation, client), 0);
            let problems = past.problems.iter().chain(&past.ongoing);
            for problem in problems.filter(|problem| problem.client.as_ref() == Some(client)) {
                for (index, phase) in problem.phases.iter().enumerate() {
                    let next =
                        problem.phases.get(index + 1).map_or(SimTime::MAX, |next| next.since);
                    let is_inside =
                        |at: &&SimTime| (phase.since..=phase.until).contains(at) && **at < next;
                    let lost = times.iter().filter(is_inside).count() as u64;
                    self.require(phase.lost == Some(lost) && lost > 0, || {
                        format!("{lost} lost in {phase:?}")
                    });
                }
                let sum: u64 = problem.phases.iter().filter_map(|phase| phase.lost).sum();
                let has_sum =
                    problem.text.replace(',', "").contains(&format!(" lost {sum} request"));
                self.require(has_sum, || format!("{sum} lost in: {}", problem.text));
                total += sum;
            }
            self.require(total == counts.lost(), || {
                format!("{client}: {total} of {}", counts.lost())
            });
            self.lost += total;
        }
    }

    /// Phases follow each other. Each begins and ends at a fact, unless the run has none about that time.
    fn check_order(&mut self, problem: &EarlierProblem, fact_times: &BTreeSet<SimTime>) {
        let mut previous = problem.since;
        for phase in &problem.phases {
            let is_ordered = previous <= phase.since
                && phase.since < phase.until
                && phase.until <= problem.until;
            self.require(is_ordered && !phase.text.is_empty(), || {
                format!("out of order: {phase:?}")
            });
            // A single lost request begins when it was sent, which is not a fact.
            let ends = [phase.until, phase.since].into_iter().take(if phase.lost == Some(1) {
                1
            } else {
                2
            });
            let is_at_fact = |at: SimTime| {
                fact_times
                    .range(at.saturating_sub(MARGIN / 10)..=at)
                    .next_back()
                    .is_none_or(|fact| *fact == at)
            };
            self.require(ends.into_iter().all(is_at_fact), || format!("not at a fact: {phase:?}"));
            previous = phase.until;
        }
    }

    fn check_state(&mut self, run: &Run, probe: &Probe<'_>) {
        let levels = |run: &Run| -> Vec<FindingLevel> {
            let explanation = explain(run, probe.subject, Lang::En);
            let findings = explanation.diagnosis.iter().chain(&explanation.remarks).filter(|one| {
                if *probe.subject == Subject::Cluster {
                    return probe.phase.is_some() || one.text == probe.problem.summary;
                }
                one.condition > Condition::EtcdUnreachable
                    && one.condition != Condition::RequestsLost
            });
            // A ready pod that cannot reach a Service is a remark, whose reason is about that Service.
            let level = |one: &Finding| {
                if one.deepest().object == one.object {
                    one.level
                } else {
                    one.level.max(one.deepest().level)
                }
            };
            findings.map(level).collect()
        };
        // A relapse of less than a second is not listed.
        let is_gone_later = || {
            let mut later = run.clone();
            later.play_until(run.now() + MARGIN);
            !levels(&later).contains(&FindingLevel::Problem)
        };
        let agrees = match probe.phase {
            Some(phase) => {
                levels(run).iter().any(|level| *level != FindingLevel::Remark)
                    && is_in_state(run, &phase.text)
            }
            None => !levels(run).contains(&FindingLevel::Problem) || is_gone_later(),
        };
        self.require(agrees, || {
            format!(
                "{:?} at {}: {:?}: {}",
                probe.subject, probe.at, probe.phase, probe.problem.text
            )
        });
    }

    /// A phase's reason is true inside the phase, and a Deployment has its pods when its problem has ended.
    fn check_reason(&mut self, run: &Run, finished: &Run, probe: &Probe<'_>) {
        if let Some(phase) = probe.phase {
            let claim = false_claim(run, finished, phase);
            self.require(claim.is_none(), || {
                format!("{claim:?} is false at {}: {phase:?}", probe.at)
            });
        } else if let Subject::Object(Kind::Deployment, key) = probe.subject
            && let Some(deployment) = run.seen().unwrap().model.get(Kind::Deployment, key)
        {
            let has_pods = Some(active_pods(run, deployment)) >= deployment.replicas();
            self.require(has_pods, || {
                format!("pods are missing at {}: {}", probe.at, probe.problem.text)
            });
        }
    }

    /// A wait is no longer than its reason allows. A finished pull took as long as a kubelet says.
    fn check_length(&mut self, finished: &Run, wait: &Wait, now: SimTime) {
        let length = wait.until.filter(|_| !wait.is_open).unwrap_or(now).since(wait.since);
        let fits = if wait.kind == WaitKind::ImagePull && !wait.is_open {
            let is_near = |time: Span| time.max(length) <= time.min(length) + MARGIN / 10;
            pull_times(finished, wait).into_iter().any(is_near)
        } else {
            max_length(finished, wait).is_none_or(|max| length <= max)
        };
        self.bounded += u64::from(max_length(finished, wait).is_some());
        self.require(fits, || {
            format!("{length} from {} does not fit: {}", wait.since, wait.reason)
        });
    }

    /// Checks the waits before every fact, and that `prova run` prints no others.
    fn check_story(&mut self, finished: &Run, story: &str) {
        let facts = finished.seen().unwrap().facts.iter();
        let facts =
            facts.filter(|(_, fact)| !matches!(fact.what, FactKind::Noted(Note::Request(_))));
        let mut sentences = BTreeSet::new();
        for wait in facts.flat_map(|(id, _)| waits_before(finished, id, Lang::En)) {
            if sentences.insert(wait.sentence(Lang::En)) {
                self.check_length(finished, &wait, finished.now());
            }
        }
        for line in story.lines().map(str::trim).filter(|line| line.starts_with("waited ")) {
            let is_checked = sentences.iter().any(|sentence| sentence.starts_with(line));
            self.require(is_checked, || format!("not a wait before any fact: {line}"));
        }
    }

    /// A finished wait keeps its start, and its length fits the value that its setting has in this run.
    fn check_wait(&mut self, plan: &Plan, wait: &Wait, later: &[Wait]) {
        self.waits += 1;
        self.require(later.contains(wait), || format!("{wait:?} became one of {later:?}"));
        let (Some(setting), Some(until)) = (&wait.setting, wait.until) else { return };
        let value = plan.cluster.settings.get(setting).cloned();
        let value = value.unwrap_or_else(|| settings::find(setting).unwrap().default.clone());
        let is_older =
            plan.cluster.kubernetes.older_defaults().any(|(flag, _)| setting.ends_with(flag));
        self.require(is_older || wait.value == value, || format!("{setting} is {value}: {wait:?}"));
        if [WaitKind::NodeGracePeriod, WaitKind::Toleration].contains(&wait.kind) {
            let length =
                wait.value.parse().map(Span::secs).ok().or_else(|| Span::read(&wait.value));
            let is_long_enough =
                length.is_some_and(|length| until.since(wait.since) + MARGIN >= length);
            self.require(is_long_enough, || format!("shorter than its setting: {wait:?}"));
        }
    }
}

/// Whether the API objects show what a phase says, for the sentences that they can confirm without a diagnosis.
fn is_in_state(run: &Run, text: &str) -> bool {
    let observation = run.seen().unwrap();
    let nodes = || observation.model.of::<Node>();
    let is_ready = |node: &Node| node.status.conditions.is_true("Ready");
    let has_taint =
        |node: &Node| node.spec.taints.iter().any(|taint| taint.effect == TaintEffect::NoExecute);
    let says =
        |node: &Node, words: &str| text.contains(&format!("node/{} {words}", node.metadata.name));
    nodes().all(|node| !says(node, "is not Ready") || !is_ready(node))
        && nodes().all(|node| !says(node, "is still reported Ready") || is_ready(node))
        && (!text.contains("while it tolerates the taint") || nodes().any(has_taint))
        && (!text.contains(" is starting")
            || observation.model.of::<Pod>().any(|pod| !pod.is_ready()))
        && (!text.contains("etcd has no leader") || observation.metrics.raft_leader.is_none())
}

fn probes<'a>(subject: &'a Subject, past: &'a Past) -> Vec<Probe<'a>> {
    let mut probes = Vec::new();
    let all = || past.problems.iter().chain(&past.ongoing).filter(|one| one.client.is_none());
    // A refused command is an event, and not a state.
    for problem in all().filter(|one| !one.text.starts_with("the command failed")) {
        for phase in &problem.phases {
            let margin = MARGIN.min(phase.until.since(phase.since) / 2);
            let middle = phase.since + phase.until.since(phase.since) / 2;
            let times = [phase.since + margin, middle, phase.until.saturating_sub(margin)];
            probes.extend(times.map(|at| Probe { at, subject, problem, phase: Some(phase) }));
        }
        let at = problem.until + MARGIN;
        if all().all(|other| !(other.since..=other.until + MARGIN / 2).contains(&at)) {
            probes.push(Probe { at, subject, problem, phase: None });
        }
    }
    for problem in past.problems.iter().chain(&past.ongoing).filter(|one| one.client.is_some()) {
        for phase in problem.phases.iter().filter(|one| one.until.since(one.since) > LOSS_DELAY) {
            let times = [phase.since + MARGIN, phase.until.saturating_sub(LOSS_DELAY)];
            probes.extend(times.map(|at| Probe { at, subject, problem, phase: Some(phase) }));
        }
    }
    probes
}

/// Checks the histories of a scenario against a second run of it.
pub(super) fn check_history(dir: &Path, file: &str) -> Checked {
    let (plan, mut checked) = (load_plan(dir, file), Checked::default());
    let [mut finished, mut run] =
        [(); 2].map(|()| Run::new(plan.clone(), RunOptions::default()).unwrap());
    finished.finish();
    let (observation, histories) = (finished.seen().unwrap(), histories(&finished));
    let fact_times =
        observation.facts.iter().map(|(_, fact)| fact.at).chain([finished.now()]).collect();
    let mut all: Vec<Probe<'_>> = Vec::new();
    for (subject, past) in &histories {
        if *subject == Subject::Cluster {
            checked.check_losses(observation, past);
        }
        for problem in past.problems.iter().chain(&past.ongoing) {
            checked.check_order(problem, &fact_times);
            checked.phases += problem.phases.len() as u64;
        }
        all.extend(probes(subject, past).into_iter().filter(|probe| probe.at < plan.until));
    }
    all.sort_by_key(|probe| probe.at);
    for probe in &all {
        run.play_until(probe.at);
        if probe.problem.client.is_none() {
            checked.check_state(&run, probe);
        }
        checked.check_reason(&run, &finished, probe);
        let explanation = explain(&run, probe.subject, Lang::En);
        for wait in explanation.waits() {
            checked.check_length(&finished, wait, probe.at);
        }
        let Some(fact) = explanation.chain.first().map(|link| link.fact) else { continue };
        let later = waits_before(&finished, fact, Lang::En);
        for wait in waits_before(&run, fact, Lang::En) {
            checked.check_wait(&plan, &wait, &later);
        }
    }
    let story = crate::prova(&["run", file, "--lang", "en"], &dir.to_path_buf());
    checked.check_story(&finished, &crate::stdout_text(&story));
    checked.failures.sort();
    checked.failures.dedup();
    let text = std::fs::read_to_string(dir.join("s.ron")).unwrap_or_default();
    assert!(checked.failures.is_empty(), "{file}:\n{}\n{text}", checked.failures.join("\n"));
    checked
}

#[test]
fn history_of_a_built_in_scenario_agrees_with_its_run() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let entries = std::fs::read_dir(root.join("scenarios")).unwrap();
    let names = entries.map(|entry| entry.unwrap().file_name().into_string().unwrap());
    let files = names.filter(|name| name.ends_with(".ron")).map(|name| format!("scenarios/{name}"));
    let mut files: Vec<String> =
        files.filter(|file| load_plan(root, file).cluster.nodes.len() <= MAX_NODES).collect();
    files.sort();
    let main = [
        "node-failure",
        "leader-election",
        "front-door",
        "workloads",
        "with-kubernetes-six",
        "api-flood",
        "quorum-loss",
        "refused-pods",
        "persistent-volume",
        "lost-lease",
        "split-vote",
    ]
    .map(|name| format!("scenarios/{name}.ron"));
    files.retain(|file| !main.contains(file));
    let (mut total, mut failed) = (Checked::default(), Vec::new());
    for file in main.into_iter().chain(crate::size::sample(files, 1)) {
        match std::panic::catch_unwind(|| check_history(root, &file)) {
            Ok(Checked { phases, lost, waits, bounded, .. }) => {
                total.bounded += bounded;
                (total.phases, total.lost, total.waits) =
                    (total.phases + phases, total.lost + lost, total.waits + waits);
            }
            Err(_) => failed.push(file),
        }
    }
    eprintln!("{total:?}");
    assert!(failed.is_empty(), "{failed:?}");
    assert!(total.phases >= 10 && total.lost > 1_000 && total.waits > 0, "{total:?}");
    assert!(total.bounded >= 100, "{total:?}");
}

#[test]
fn overload_that_moves_between_nodes_is_one_problem() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let checked = check_history(root, "scenarios/with-kubernetes-campaign.ron");
    assert!((1..20).contains(&checked.phases), "{checked:?}");
}

#[test]
fn node_that_the_autoscaler_removes_has_no_problem() {
    let output = crate::prova(
        &["explain", "cluster-autoscaler", "--lang", "en"],
        &crate::folder("history-removed"),
    );
    let answer = crate::stdout_text(&output);
    assert!(answer.contains("removed 1 node") && !answer.contains("heartbeat"), "{answer}");
}

#[test]
fn wait_for_a_heartbeat_keeps_its_length_after_the_node_has_recovered() {
    let steps = r#"(at: "60s", do: crash(node("n2"))), (at: "4m", do: recover(node("n2")))"#;
    let dir = crate::dir_with_file(
        "history-wait",
        "s.ron",
        &format!(r#"(title: "t", until: "5m", steps: [{steps}])"#),
    );
    let checked = check_history(&dir, "s.ron");
    assert!(checked.waits > 0 && checked.phases >= 2, "{checked:?}");
}
