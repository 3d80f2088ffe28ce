//! Selects candidate changes to replay, based on the diagnosis of a run at a time when it has a problem.
//!
//! Invariant: no candidate removes a probe, a limit, a budget or a policy, and none undoes a step.

use serde_json::{Value, json};

use crate::api::{Kind, Object, ObjectKey, PodDisruptionBudget, Resource as _};
use crate::ask::criteria::roles::{has_volume_claim, is_database};
use crate::ask::remedy::commands::{kubectl_step, object_arguments};
use crate::ask::remedy::quota::propose_quota_for_pods;
use crate::ask::remedy::safety::{propose_redundancy, replace_if_unsafe};
use crate::ask::remedy::{ProposedRemedy, find_hpa, propose_scaling};
use crate::ask::shortage::{hard_spread_constraints, unschedulable_message};
use crate::ask::survey::{SurveyedWorkload, WorkloadId, WorkloadSurvey, nodes};
use crate::cluster::InitialSnapshot;
use crate::kernel::{OrderedSet, SimTime, Span};
use crate::narration::explanation::{
    Condition, Explanation, FindingLevel, Subject, Wait, explain, flatten, top_level_owner,
};
use crate::observe::{CommittedState, FactKind, Observation, loss_reason_name};
use crate::runner::{Run, Variation};
use crate::scenario::plan::APPLY_AT;
use crate::ui_texts::Lang;
use crate::wire::{FaultKind, Note};

use super::corrections::{Corrector, open_ports};
use super::scope::Scope;
use super::settings::{SettingChange, shorten_wait};

/// The approximate delay from the step that wrote an object to a remedy's command on that object. It ensures
/// that the object exists when the command runs.
const COMMAND_DELAY: Span = Span::secs(2);
/// The maximum number of objects for which candidates are collected at one moment.
const MAX_OBJECTS: usize = 8;
const HOSTNAME: &str = "kubernetes.io/hostname";

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Change {
    Setting(SettingChange),
    Command(SimTime, ProposedRemedy),
}

/// The order in which candidates are tried.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Priority {
    /// A fix for a value, such as a port or a name, that does not match what it refers to.
    Correction,
    /// A timeout that prolongs the problem.
    Timeout,
    Workload,
    OtherSetting,
}

/// Alternative changes to one field or setting, smallest change first.
#[derive(Clone, Debug)]
pub(super) struct Candidate {
    pub(super) priority: Priority,
    pub(super) alternatives: Vec<Change>,
    /// Whether the change acts on what the diagnosis names. Any other change may help only by chance.
    pub(super) is_diagnosed: bool,
}

impl Candidate {
    pub(super) fn is_correction(&self) -> bool {
        self.priority == Priority::Correction
    }

    /// Whether the change adds a hook or a probe, which takes effect only in a pod that has started.
    pub(super) fn needs_running_pod(&self) -> bool {
        self.alternatives.iter().filter_map(Change::command).any(|(_, remedy)| {
            matches!(remedy, ProposedRemedy::PreStop { .. })
                || matches!(remedy, ProposedRemedy::SetField { pointer, .. } if pointer.ends_with("/readinessProbe"))
        })
    }
}

impl Change {
    const fn command(&self) -> Option<(SimTime, &ProposedRemedy)> {
        if let Change::Command(at, remedy) = self { Some((*at, remedy)) } else { None }
    }

    pub(super) const fn is_command(&self) -> bool {
        self.command().is_some()
    }

    pub(super) fn assignment(&self) -> Option<&str> {
        if let Change::Setting(setting) = self { Some(&setting.assignment) } else { None }
    }

    pub(super) fn kubectl_arguments(&self) -> Option<String> {
        self.command()?.1.kubectl_arguments()
    }

    pub(super) fn describe(&self, lang: Lang) -> String {
        match self {
            Change::Setting(setting) => setting.describe(lang),
            Change::Command(_, remedy) => remedy.describe(lang),
        }
    }

    fn has_same_target(&self, other: &Change) -> bool {
        match (self, other) {
            (Change::Setting(left), Change::Setting(right)) => left.name == right.name,
            (Change::Command(_, left), Change::Command(_, right)) => left.has_same_target(right),
            _ => false,
        }
    }
}

/// The time of the latest command. The target objects of all commands exist by then.
pub(super) fn start_time(changes: &[Change]) -> Option<SimTime> {
    changes.iter().filter_map(Change::command).map(|(at, _)| at).max()
}

fn timed_commands(changes: &[Change], commands: impl Iterator<Item = String>) -> Variation {
    let start = start_time(changes).unwrap_or_default();
    let times = (0..).map(|index| start + Span::millis(index));
    Variation::with_steps(times.zip(commands.filter_map(|line| kubectl_step(&line))).collect())
}

/// Converts either one setting change or any number of commands into a variation to replay.
pub(super) fn to_variation(changes: &[Change]) -> Variation {
    if let [Change::Setting(setting)] = changes {
        return Variation::with_setting(setting.name.clone(), setting.value.clone());
    }
    timed_commands(changes, changes.iter().filter_map(Change::kubectl_arguments))
}

/// Returns a variation that only restarts the pods that `changes` would replace. Returns `None` if no pod is
/// replaced, or if the purpose of the changes is to choose the pods' nodes.
pub(super) fn equivalent_restart(changes: &[Change]) -> Option<Variation> {
    let remedies = changes.iter().filter_map(Change::command).map(|(_, remedy)| remedy);
    let replaces_pods = |remedy: &&ProposedRemedy| {
        matches!(remedy, ProposedRemedy::PreStop { .. })
            || matches!(remedy, ProposedRemedy::SetField { pointer, .. } if pointer.starts_with("/spec/template/"))
    };
    let workloads: OrderedSet<WorkloadId> =
        remedies.filter(replaces_pods).filter_map(ProposedRemedy::target).collect();
    let restarts = workloads.iter().map(|id| format!("rollout restart {}", object_arguments(id)));
    (!workloads.is_empty()).then(|| timed_commands(changes, restarts))
}

/// Adds candidate remedies for the current problems of `subject` to `candidates`, skipping duplicates.
pub(super) fn collect(run: &Run, subject: &Subject, candidates: &mut Vec<Candidate>) {
    let Some(observation) = run.seen() else { return };
    let explanation = explain(run, subject, Lang::En);
    let empty = (&InitialSnapshot::default(), &OrderedSet::new());
    let survey = WorkloadSurvey::from_model(&observation.model, empty, None);
    let model = &observation.model;
    let collector = Collector { run, observation, model, survey, explanation };
    let waits = collector.explanation.waits();
    let settings = waits.into_iter().filter_map(|wait| setting_candidate(&collector, wait));
    let objects = collector.involved_objects(subject);
    let commands = objects.iter().flat_map(|object| collector.object_candidates(object));
    for candidate in commands.chain(settings) {
        let Some(first) = candidate.alternatives.first() else { continue };
        let is_same = |known: &&mut Candidate| {
            known.alternatives.iter().any(|one| one.has_same_target(first))
        };
        match candidates.iter_mut().find(is_same) {
            Some(known) => known.is_diagnosed |= candidate.is_diagnosed,
            None => candidates.push(candidate),
        }
    }
}

fn setting_candidate(collector: &Collector<'_>, wait: &Wait) -> Option<Candidate> {
    let changes = shorten_wait(collector.run, wait)?;
    let is_timeout = changes.first()?.is_failure_timeout();
    let findings = flatten(collector.explanation.diagnosis.iter());
    Some(Candidate {
        priority: if is_timeout { Priority::Timeout } else { Priority::OtherSetting },
        alternatives: changes.into_iter().map(Change::Setting).collect(),
        is_diagnosed: is_timeout
            && findings.iter().any(|(_, finding)| finding.wait.as_ref() == Some(wait)),
    })
}

struct Collector<'r> {
    run: &'r Run,
    observation: &'r Observation,
    model: &'r CommittedState,
    survey: WorkloadSurvey,
    explanation: Explanation,
}

impl Collector<'_> {
    /// The objects that the diagnosis names, the Services at which the subject has lost requests, and the
    /// workloads behind those Services.
    fn involved_objects(&self, subject: &Subject) -> Vec<WorkloadId> {
        let findings = self.explanation.findings().into_iter().map(|(_, finding)| finding);
        let findings = findings.filter(|finding| finding.level != FindingLevel::Remark);
        let mut objects: Vec<WorkloadId> =
            findings.filter_map(|finding| finding.object.clone()).collect();
        if let Subject::Object(kind, key) = subject {
            objects.push((*kind, key.clone()));
        } else if matches!(subject, Subject::Cluster | Subject::Client(_)) {
            let scope = Scope::of(self.run, subject);
            let lost = scope.lost_requests(self.observation);
            let mut services: Vec<&ObjectKey> =
                lost.map(|(_, request)| request.told_of()).collect();
            // Most losses repeat the previous one's Service, and comparing is cheaper than inserting.
            services.dedup();
            let services: OrderedSet<&ObjectKey> = services.into_iter().collect();
            objects.extend(services.into_iter().map(|key| (Kind::Service, key.clone())));
        }
        let mut involved: Vec<WorkloadId> = Vec::new();
        for (kind, key) in objects {
            let backends = self.survey.workloads.values().filter(|workload| {
                let mut services = workload.services(self.model).into_iter();
                kind == Kind::Service && services.any(|service| service.metadata.key() == key)
            });
            let backends: Vec<WorkloadId> =
                backends.map(|workload| workload.owner.clone()).collect();
            for object in [top_level_owner(self.run, (kind, key))].into_iter().chain(backends) {
                if !involved.contains(&object) && object.0 != Kind::Node {
                    involved.push(object);
                }
            }
        }
        involved.truncate(MAX_OBJECTS);
        involved
    }

    fn object_candidates(&self, id: &WorkloadId) -> Vec<Candidate> {
        let Some(object) = self.model.get(id.0, &id.1) else { return Vec::new() };
        let findings = self.explanation.findings().into_iter().map(|(_, finding)| finding);
        let findings: Vec<_> = findings
            .filter(|finding| {
                finding
                    .object
                    .clone()
                    .is_some_and(|object| top_level_owner(self.run, object) == *id)
            })
            .collect();
        let mut fields: Vec<&str> = findings.iter().map(|finding| finding.field).collect();
        // A program that leaks memory reaches any limit, only later.
        fields.retain(|field| *field != "resources.limits.memory" || !self.has_leaked_memory(id));
        let corrector = Corrector { run: self.run, model: self.model, object, fields };
        let corrections =
            corrector.corrections().into_iter().map(|all| (Priority::Correction, all));
        let mut changes: Vec<Vec<ProposedRemedy>> = corrector.probe_timeouts();
        if let Some(workload) =
            self.survey.workloads.get(id).filter(|_| object.template().is_some())
        {
            let is_overloaded =
                findings.iter().any(|finding| finding.condition == Condition::PodOverloaded);
            changes.extend(self.capacity_changes(workload, is_overloaded));
            let singles = self.placement_changes(workload, object).into_iter();
            changes.extend(
                singles.chain(self.availability_changes(workload, object)).map(|one| vec![one]),
            );
        }
        if let Some(budget) = PodDisruptionBudget::of(object) {
            changes.push(vec![ProposedRemedy::Budget { key: id.1.clone() }]);
            if budget.status.current_healthy < budget.status.expected_pods {
                changes.push(vec![ProposedRemedy::EvictUnhealthy { key: id.1.clone() }]);
            }
        }
        let all = corrections.chain(changes.into_iter().map(|all| (Priority::Workload, all)));
        all.map(|(priority, remedies)| {
            let is_diagnosed = priority == Priority::Correction
                || remedies.iter().any(|one| self.is_diagnosed(one));
            let safe =
                remedies.into_iter().map(|one| replace_if_unsafe(one, &self.survey, self.run));
            let timed =
                safe.filter(|one| !one.is_advice()).filter_map(|one| self.schedule(one, id));
            Candidate { priority, alternatives: timed.collect(), is_diagnosed }
        })
        .collect()
    }

    /// Whether a finding names the field that a change of a workload sets.
    fn is_diagnosed(&self, remedy: &ProposedRemedy) -> bool {
        let mut fields = self.explanation.findings().into_iter().map(|(_, finding)| finding.field);
        if let ProposedRemedy::SetField { pointer, .. } = remedy {
            return fields
                .any(|field| !field.is_empty() && pointer.contains(&field.replace('.', "/")));
        }
        matches!(remedy, ProposedRemedy::PreStop { .. })
            && fields.any(|field| field == "lifecycle.preStop")
    }

    fn has_leaked_memory(&self, workload: &WorkloadId) -> bool {
        let is_own =
            |pod: &ObjectKey| top_level_owner(self.run, (Kind::Pod, pod.clone())) == *workload;
        self.observation.facts.iter().any(|(_, fact)| {
            matches!(&fact.what, FactKind::Noted(Note::Fault { kind: FaultKind::MemoryLeak, pods, .. })
                if pods.iter().any(is_own))
        })
    }

    /// Whether a pod of the workload was deleted while the workload wanted pods. A preStop hook gives clients
    /// time to move to other pods, so it is of no use when the workload is scaled to zero or deleted.
    fn has_stopped_one_of_its_pods(&self, workload: &WorkloadId) -> bool {
        let mut wants_pods = true;
        self.observation.facts.iter().any(|(_, fact)| {
            let FactKind::Changed(change) = &fact.what else { return false };
            if change.kind == workload.0 && change.key == workload.1 {
                wants_pods = change.new.as_ref().is_some_and(|new| new.replicas() != Some(0));
            }
            let is_running = |pod: &Object| !pod.meta().is_terminating();
            wants_pods
                && change.kind == Kind::Pod
                && change.old.as_ref().is_some_and(is_running)
                && !change.new.as_ref().is_some_and(is_running)
                && top_level_owner(self.run, (Kind::Pod, change.key.clone())) == *workload
        })
    }

    /// Chooses the time of a command: just after its object was created, or after the last step that wrote its
    /// field. Returns `None` if the command would undo that step.
    fn schedule(&self, remedy: ProposedRemedy, workload: &WorkloadId) -> Option<Change> {
        let target = remedy.target().filter(|(kind, key)| self.model.get(*kind, key).is_some());
        let (kind, key) = target.as_ref().unwrap_or(workload);
        let mut written = APPLY_AT;
        for fact in self.observation.facts.changes_of(*kind, key) {
            let FactKind::Changed(change) = &fact.what else { continue };
            match (&change.old, &change.new, &remedy) {
                (None, ..) => written = fact.at,
                (Some(old), Some(new), ProposedRemedy::SetField { pointer, value, .. })
                    if !old.same_spec(new) =>
                {
                    let [old, new] =
                        [old, new].map(|object| object.to_json().pointer(pointer).cloned());
                    if old != new && old.as_ref() == Some(value) {
                        return None;
                    } else if old != new {
                        written = fact.at;
                    }
                }
                _ => {}
            }
        }
        let at = SimTime::from_secs(written.as_secs()) + COMMAND_DELAY;
        (at < self.run.plan().until).then_some(Change::Command(at, remedy))
    }

    /// Proposes more replicas for a workload that is overloaded or whose autoscaler is at its maximum.
    fn capacity_changes(
        &self,
        workload: &SurveyedWorkload,
        is_overloaded: bool,
    ) -> Option<Vec<ProposedRemedy>> {
        let counts = [2, 5].map(|factor| workload.desired.saturating_mul(factor));
        if let Some(hpa) = find_hpa(&workload.owner, self.model) {
            let raise = |count| ProposedRemedy::MaxReplicas { hpa: hpa.metadata.key(), count };
            let is_at_maximum = hpa.status.desired_replicas >= hpa.spec.max_replicas;
            if is_at_maximum {
                return Some(counts.map(raise).into());
            }
        }
        let scale = |count: &usize| propose_scaling(workload, *count, self.model);
        is_overloaded.then(|| counts.iter().filter_map(scale).collect())
    }

    /// Changes for pods that a quota or a rule of the scheduler keeps from running.
    fn placement_changes(
        &self,
        workload: &SurveyedWorkload,
        object: &Object,
    ) -> Vec<ProposedRemedy> {
        let owner = workload.owner.clone();
        let rejection = object.conditions().and_then(|all| all.get("ReplicaFailure"));
        let missing = workload.desired.saturating_sub(workload.pods.len());
        let mut changes =
            rejection.map_or_else(Vec::new, |_| propose_quota_for_pods(self.run, &owner, missing));
        let Some(pod) = workload.pods.iter().find(|pod| unschedulable_message(pod).is_some())
        else {
            return changes;
        };
        let rules: Vec<usize> =
            hard_spread_constraints(&pod.spec).into_iter().map(|(index, _)| index).collect();
        if !rules.is_empty() {
            changes.push(ProposedRemedy::Spread { owner: owner.clone(), rules });
        }
        if owner.0 == Kind::Deployment
            && workload.pods.len() > workload.desired
            && workload.desired > 1
        {
            changes.push(ProposedRemedy::MaxUnavailable { owner });
        }
        changes
    }

    /// The reasons for which requests were lost at the workload's Services, whichever Service they were sent to.
    fn loss_reasons(&self, workload: &SurveyedWorkload) -> OrderedSet<&'static str> {
        let services: Vec<ObjectKey> = workload
            .services(self.model)
            .into_iter()
            .map(|service| service.metadata.key())
            .collect();
        let mut reasons = OrderedSet::new();
        for (_, request) in Scope::Run.lost_requests(self.observation) {
            if let Some(reason) = request.lost
                && services.contains(request.told_of())
            {
                reasons.insert(loss_reason_name(reason));
            }
        }
        reasons
    }

    /// Changes that keep a workload serving while its pods are replaced, drained or lost.
    fn availability_changes(
        &self,
        workload: &SurveyedWorkload,
        object: &Object,
    ) -> Vec<ProposedRemedy> {
        let owner = &workload.owner;
        let is_draining = nodes(self.model).any(|node| node.spec.unschedulable);
        let hosts: OrderedSet<_> = workload.pods.iter().map(|pod| &pod.spec.node_name).collect();
        let reasons = self.loss_reasons(workload);
        if reasons.is_empty() || workload.desired == 0 {
            return Vec::new();
        }
        let mut changes = Vec::new();
        if is_draining {
            // The drain has already evicted some pods. Count all pods, because a PodDisruptionBudget must
            // exist before the drain begins.
            let before = SurveyedWorkload { serving: workload.pods.clone(), ..workload.clone() };
            changes.extend(propose_redundancy(&before, None, self.model));
        } else if workload.desired == 1 || hosts.len() == 1 {
            changes.extend(propose_redundancy(workload, Some(HOSTNAME), self.model));
        }
        let json = object.to_json();
        let set = |pointer: String, value: Value| ProposedRemedy::SetField {
            object: owner.clone(),
            pointer,
            value,
        };
        let unavailable = "/spec/strategy/rollingUpdate/maxUnavailable";
        if json
            .pointer(unavailable)
            .is_some_and(|max| max == "100%" || max.as_u64() >= Some(workload.desired as u64))
        {
            changes.push(set(unavailable.to_owned(), json!(0)));
        }
        // Keep the Recreate strategy where it protects data that two pods must not open at once.
        if json["spec"]["strategy"]["type"] == "Recreate"
            && !has_volume_claim(workload)
            && !is_database(workload)
        {
            changes.push(set("/spec/strategy/type".to_owned(), json!("RollingUpdate")));
        }
        // A pod refuses connections before it starts listening and after it stops. Behind an Ingress, the
        // client sees this as a bad backend.
        let is_refusing = reasons.iter().any(|reason| ["refused", "bad-backend"].contains(reason));
        let Some(template) = object.template().filter(|_| is_refusing) else { return changes };
        let containers = &template.spec.containers;
        let port = workload.pods.iter().find_map(|pod| open_ports(self.run, pod).first().copied());
        if let Some(port) =
            port.filter(|_| containers.iter().all(|one| one.readiness_probe.is_none()))
        {
            let index = containers
                .iter()
                .position(|one| one.ports.iter().any(|declared| declared.container_port == port));
            let pointer =
                format!("/spec/template/spec/containers/{}/readinessProbe", index.unwrap_or(0));
            changes.push(set(pointer, json!({"tcpSocket": {"port": port}, "periodSeconds": 2})));
        }
        if containers.iter().all(|container| container.pre_stop().is_none())
            && self.has_stopped_one_of_its_pods(owner)
        {
            let containers = containers.iter().map(|container| container.name.clone()).collect();
            changes.push(ProposedRemedy::PreStop { owner: owner.clone(), containers });
        }
        changes
    }
}
