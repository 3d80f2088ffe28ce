//! Checks the results of a run's commands to find those that had no effect.
//!
//! A command that found nothing or changed nothing, or a wait that did not succeed, makes the run
//! inconclusive, unless an `answer` predicate expects that result. A rejected command is reported without
//! affecting the verdict, because the scenario may be meant to demonstrate the rejection.

use std::collections::VecDeque;

use crate::api::{Kind, Str};
use crate::kernel::{EventId, OrderedMap};
use crate::observe::{FactId, FactKind, Observation, RecordedCommand};
use crate::predicate_evaluation::command_answers::named_answer;
use crate::run::Run;
use crate::scenario::expect::Expectation;
use crate::scenario::expect::predicate::{CommandOutputPredicate, Predicate};
use crate::scenario::plan::PlannedStep;
use crate::scenario::steps::{Action, FaultDescription, fault_description};
use crate::verdict::Untested;
use crate::wire::{FaultEffect, Note};

use super::absent_targets::Arguments;
use super::{ExecutedStep, Miss, MissReason, StepFindings, in_step, may_miss, spelling};

const MAX_ERROR_CHARS: usize = 300;

/// The errors of kubectl, the API server and etcd for a name or selector that matches nothing.
const NOT_FOUND: [&str; 11] = [
    "member not found",
    "bad leader transferee",
    "\" not found",
    "(NotFound)",
    "could not find the requested resource",
    "doesn't have a resource type",
    "no matching resources found",
    "no objects passed to",
    "No resources found",
    "unable to find container",
    "is not valid for pod",
];

/// Substrings that identify a rejected request. Such an error is not treated as a missing target even if it
/// contains a `NOT_FOUND` text, for example about a missing ServiceAccount.
const REFUSALS: [&str; 3] = ["is forbidden", "webhook \"", "is invalid"];

/// Substrings of the errors in which kubectl rewords a response, or refuses because of the cluster's state.
const CLUSTER_ERRORS: [&str; 6] =
    ["server", "onnection", "failed to ", "failed: ", "paused deployment", PRUNED_OR_UNKNOWN];

const PRUNED_OR_UNKNOWN: &str = "unable to find specified revision";

/// Substrings of kubectl's output for an object that it did not change.
const UNCHANGED: [&str; 7] = [
    "(no change)",
    " unchanged",
    " not labeled",
    "\" not found.",
    " already cordoned",
    " already uncordoned",
    "skipped rollback",
];

/// The verbs that print a line for each object that they change.
const WRITING_VERBS: [&str; 12] = [
    "annotate", "apply", "cordon", "delete", "drain", "label", "patch", "rollout", "scale", "set",
    "taint", "uncordon",
];

/// The global flags of kubectl, and those of `wait` and `rollout undo`, whose value may be a separate word.
pub(super) const FLAGS_WITH_VALUE: [&str; 16] = [
    "-n",
    "--namespace",
    "--as",
    "--as-group",
    "--context",
    "--request-timeout",
    "--for",
    "--timeout",
    "-l",
    "--selector",
    "--field-selector",
    "-f",
    "--filename",
    "-o",
    "--output",
    "--to-revision",
];

struct Command<'r> {
    line: &'r str,
    start: FactId,
    answer: Option<(FactId, &'r Result<Str, Str>)>,
}

/// The commands of a run, by the event that started them.
pub(super) struct CommandLog<'r> {
    run: &'r Run,
    observation: &'r Observation,
    commands: OrderedMap<EventId, Command<'r>>,
    /// The failed operations on snapshots and encryption, with their targets.
    failures: OrderedMap<EventId, (&'static FaultDescription, &'r str)>,
    expected: Vec<&'r CommandOutputPredicate>,
}

impl Command<'_> {
    /// Returns the command's verb and the word after it, such as `rollout` and `undo`.
    fn verb(&self) -> [&str; 2] {
        let words = self.line.split_whitespace();
        let mut plain = words.clone().zip(words.skip(1)).filter_map(|(before, word)| {
            (!word.starts_with('-') && !FLAGS_WITH_VALUE.contains(&before)).then_some(word)
        });
        [plain.next().unwrap_or_default(), plain.next().unwrap_or_default()]
    }

    fn has_flag(&self, flags: &[&str]) -> bool {
        self.line.split([' ', '=']).any(|word| flags.contains(&word))
    }

    fn is_wait(&self) -> bool {
        matches!(self.verb(), ["wait", _] | ["rollout", "status"])
    }

    /// Whether the command is meant to run until it is interrupted.
    fn is_stream(&self) -> bool {
        match self.verb() {
            ["get" | "events", _] => {
                self.line.starts_with("kubectl")
                    && self.has_flag(&["-w", "--watch", "--watch-only"])
            }
            ["logs", _] => self.has_flag(&["-f", "--follow"]),
            verb => matches!(verb, ["watch", _] | ["lease", "keep-alive"]),
        }
    }

    fn error(&self) -> Option<&str> {
        self.answer?.1.as_ref().err().map(Str::as_str)
    }

    fn miss(&self, reason: MissReason) -> Miss {
        let Some(error) = self.error() else {
            return Miss::new(reason, format!("`{}`", self.line));
        };
        // Skip the progress lines that kubectl prints before the error.
        let lines =
            error.lines().skip_while(|line| !line.to_ascii_lowercase().starts_with("error"));
        let lines: Vec<&str> = lines.collect();
        let error = if lines.is_empty() { error.replace('\n', "; ") } else { lines.join("; ") };
        let start: String = error.chars().take(MAX_ERROR_CHARS).collect();
        let ellipsis = if start.len() < error.len() { "…" } else { "" };
        Miss::new(reason, format!("`{}`: {start}{ellipsis}", self.line))
    }
}

impl<'r> CommandLog<'r> {
    pub(super) fn new(run: &'r Run, observation: &'r Observation) -> CommandLog<'r> {
        let (mut commands, mut failures) = (OrderedMap::new(), OrderedMap::new());
        let mut running: OrderedMap<&str, VecDeque<EventId>> = OrderedMap::new();
        for (id, fact) in observation.facts.iter() {
            let FactKind::Noted(note) = &fact.what else { continue };
            if let Note::Fault { effect: FaultEffect::Fails, name, target, .. } = note {
                failures.extend(
                    fault_description(name)
                        .map(|description| (fact.event, (description, target.as_str()))),
                );
            } else if let Note::Kubectl { command, outcome: None } = note {
                running.entry(command.as_str()).or_default().push_back(fact.event);
                commands.insert(
                    fact.event,
                    Command { line: RecordedCommand::parse(command).sent, start: id, answer: None },
                );
            } else if let Note::Kubectl { command, outcome: Some(outcome) } = note
                && let Some(event) = running.get_mut(command.as_str()).and_then(VecDeque::pop_front)
                && let Some(command) = commands.get_mut(&event)
            {
                command.answer = Some((id, outcome));
            }
        }
        let mut expected = Vec::new();
        for predicate in
            run.plan().expect.iter().flat_map(|expectation| predicates_of(&expectation.value))
        {
            collect_answers(predicate, &mut expected);
        }
        CommandLog { run, observation, commands, failures, expected }
    }

    /// Reports each initial `kubectl apply` of the plan's manifests that was rejected or got no response.
    pub(super) fn report_initial_commands(&self, findings: &mut StepFindings) {
        let is_bare = self.run.plan().is_bare;
        for command in
            self.run.initial_applies().iter().filter_map(|event| self.commands.get(event))
        {
            if command.answer.is_none() && self.run.is_over() {
                let list = if is_bare { &mut findings.reasons } else { &mut findings.remarks };
                list.push(command.miss(MissReason::Unanswered).to_finding(None));
            } else if command.error().is_some() && !is_bare {
                findings.remarks.push(command.miss(MissReason::Refused).to_finding(None));
            }
        }
    }

    /// Returns the reason why a step's commands tested nothing, if any. The first command that failed for
    /// another reason gets a remark, which does not affect the verdict.
    pub(super) fn judge_step(
        &self,
        step: &PlannedStep,
        executed: &ExecutedStep,
        remarks: &mut Vec<Untested>,
    ) -> Option<Miss> {
        let (action, is_bare) = (&step.action.value, self.run.plan().is_bare);
        let is_request = matches!(action, Action::Request(_));
        // Do not check API requests from a recorded session, because errors and conflicts are normal for API
        // clients.
        if executed.events.is_empty() || executed.miss.is_some() || is_request && may_miss(step) {
            return None;
        }
        for (_, (description, target)) in
            self.failures.range(executed.events.clone()).filter(|_| !is_bare)
        {
            let text = |lang| {
                in_step(Some(step), description.text.fill(lang, &[("target", target)]), lang)
            };
            remarks.push(Untested::new(MissReason::Refused.code(), text).at(step.action.span));
        }
        let commands = || self.commands.range(executed.events.clone()).map(|(_, command)| command);
        let problem =
            commands().find_map(|command| Some((command, self.find_problem(command, step)?)));
        let Some((command, reason)) = problem else {
            let is_empty =
                |command| self.has_changed_nothing(command, step) && !self.is_expected(command);
            let mut miss = commands()
                .next()
                .filter(|_| commands().all(is_empty))
                .map(|first| first.miss(MissReason::Unchanged));
            // For `--ignore-not-found` and `rollout undo`, report the problem without affecting the verdict.
            // If kubectl skips a rollback to the current template, that is treated like a rejected command.
            let is_tolerated = |command: &Command<'_>| {
                command.verb() == ["rollout", "undo"] || command.has_flag(&["--ignore-not-found"])
            };
            let tolerated = miss.take_if(|_| commands().all(is_tolerated));
            remarks.extend(tolerated.map(|miss| miss.to_finding(Some(step))));
            return miss;
        };
        // In a run without expectations, the error has already failed the run, so do not report it again.
        if is_bare && command.error().is_some() && !is_request {
            return None;
        }
        let is_remark =
            reason == MissReason::Refused || reason == MissReason::Unanswered && !is_bare;
        if !is_remark && !self.is_expected(command) {
            let similar = command
                .error()
                .and_then(|error| spelling::suggest_for_error(error, &self.observation.model));
            return Some(command.miss(reason).suggest(similar));
        }
        // Skip drains, because an unfinished drain is reported separately, with its PodDisruptionBudget.
        if !command.line.starts_with("kubectl drain ") {
            remarks.push(command.miss(reason).to_finding(Some(step)));
        }
        None
    }

    fn find_problem(&self, command: &Command<'_>, step: &PlannedStep) -> Option<MissReason> {
        let action = &step.action.value;
        if command.answer.is_none() {
            let reason = if step.at == self.run.now() {
                MissReason::AtTheEnd
            } else if command.is_wait() {
                MissReason::WaitFailed
            } else if command.is_stream() || matches!(action, Action::Flood(_)) {
                return None;
            } else {
                MissReason::Unanswered
            };
            return self.run.is_over().then_some(reason);
        }
        if self.has_unknown_target(command) {
            return Some(MissReason::NotFound);
        }
        let is_not_found = |line: &str| {
            NOT_FOUND.iter().any(|text| line.contains(text))
                && !REFUSALS.iter().any(|text| line.contains(text))
        };
        // For a manifest, "not found" means a missing namespace or CRD, and not a missing target of the step.
        let creates = matches!(action, Action::Apply(_)) || command.verb()[0] == "apply";
        Some(if command.error()?.lines().any(is_not_found) && !creates {
            MissReason::NotFound
        } else if command.is_wait() {
            MissReason::WaitFailed
        } else if matches!(action, Action::Kubectl(_)) && self.is_client_error(command) {
            MissReason::NotSent
        } else {
            MissReason::Refused
        })
    }

    /// Whether the command names an object or revision that never existed, which its output alone does not
    /// show.
    fn has_unknown_target(&self, command: &Command<'_>) -> bool {
        let Some((_, outcome)) = command.answer else { return false };
        let arguments = || Arguments::parse(command.line);
        match outcome {
            Err(error) => {
                error.contains(PRUNED_OR_UNKNOWN)
                    && arguments().names_unknown_revision(self.run, self.observation)
            }
            Ok(_) if command.is_wait() => {
                arguments().awaits_unknown_deletion(self.run, self.observation)
            }
            Ok(output) => {
                command.has_flag(&["--pod-selector"])
                    && !output.contains("evicting pod ")
                    && !output.contains("pod/")
            }
        }
    }

    /// Whether kubectl failed before it sent a write. Reads take no simulated time but writes do, so such a
    /// command ends at the time at which it started.
    fn is_client_error(&self, command: &Command<'_>) -> bool {
        let Some((end, Err(error))) = command.answer else { return false };
        let time = |id: FactId| self.observation.facts.get(id).map(|fact| fact.at);
        error.starts_with("error: ")
            && time(command.start) == time(end)
            && !REFUSALS.iter().chain(&CLUSTER_ERRORS).any(|text| error.contains(text))
    }

    fn has_changed_nothing(&self, command: &Command<'_>, step: &PlannedStep) -> bool {
        let Some((end, Ok(output))) = command.answer else { return false };
        let [verb, _] = command.verb();
        // Skip commands with JSONPath output, because they may print nothing even though the object changed.
        if !WRITING_VERBS.contains(&verb)
            || command.has_flag(&["--dry-run", "jsonpath", "-ojsonpath"])
        {
            return false;
        }
        if output.lines().all(|line| {
            line.starts_with("No resources found")
                || UNCHANGED.iter().any(|text| line.contains(text))
        }) {
            return true;
        }
        // These commands report success even if nothing changed, so look for a change in the run's recorded
        // history. That does not work for pods and Leases, because not all of their changes are recorded.
        let is_silent = verb == "scale"
            || matches!(
                step.action.value,
                Action::SetImage(_) | Action::Cordon(_) | Action::Uncordon(_) | Action::Apply(_)
            );
        let is_recorded = !self.run.is_large()
            && step.objects.iter().all(|object| !matches!(object.kind(), Kind::Pod | Kind::Lease));
        let is_unrelated = |id: u32| {
            self.observation.facts.get(FactId(id)).is_some_and(|fact| {
                !matches!(&fact.what, FactKind::Changed(change) if !matches!(change.kind, Kind::Pod | Kind::Event))
            })
        };
        is_silent && is_recorded && (command.start.0..end.0).all(is_unrelated)
    }

    /// Whether an `answer` predicate expects the command's result.
    fn is_expected(&self, command: &Command<'_>) -> bool {
        let Some((_, outcome)) = command.answer else { return false };
        self.expected.iter().any(|answer| {
            let Some(part) = named_answer(&answer.to, command.line, outcome) else { return false };
            let (Ok(text) | Err(text)) = part;
            part.is_err() == outcome.is_err()
                && answer.says.as_ref().is_none_or(|part| text.contains(part.as_str()))
                && answer.failed.map_or(answer.says.is_some(), |failed| failed == outcome.is_err())
        })
    }
}

fn predicates_of(expectation: &Expectation) -> Vec<&Predicate> {
    match expectation {
        Expectation::Always(spec) => vec![&spec.that],
        Expectation::Eventually(spec) => vec![&spec.that],
        Expectation::Settles(spec) => vec![&spec.that],
        Expectation::Before(spec) => vec![&spec.first, &spec.then],
        Expectation::Never(_)
        | Expectation::Count(_)
        | Expectation::Guarantee(_)
        | Expectation::Requests(_)
        | Expectation::Upkeep(_) => Vec::new(),
    }
}

fn collect_answers<'p>(predicate: &'p Predicate, found: &mut Vec<&'p CommandOutputPredicate>) {
    if let Predicate::All(parts) | Predicate::Any(parts) = predicate {
        parts.iter().for_each(|part| collect_answers(part, found));
    } else if let Predicate::Answer(answer) = predicate {
        found.push(answer);
    }
}
