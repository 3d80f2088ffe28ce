//! Finds inconclusive results at the end of a run without expectations: ports of unknown programs, blocked
//! rollouts, and Jobs that are still waiting for a condition.

use prova_shell::{Guess, GuessKind};

use crate::api::stateful_set::UpdateStrategyType;
use crate::api::{Job, Kind, Object, ObjectKey, Pod};
use crate::final_health::jobs::cron_job_history;
use crate::final_health::pod_faults::job_container_with;
use crate::final_health::ports::PortEvidence;
use crate::final_health::{FinalHealth, is_unchanged_since_dump, root_owner};
use crate::kernel::OrderedMap;
use crate::observe::CommittedState;
use crate::run::Run;
use crate::runtime::CommandProgress;
use crate::scenario::caveats::{Caveat, CaveatKind};
use crate::simulation_texts::LocalizedText;

use super::{Assumption, Untested, Verdict, VerdictCause, VerdictStatus};

const HELD: LocalizedText = LocalizedText {
    tr: "{object}: {field} yüzünden pod şablonu bütün podlarda denenmedi. Bu bilerek yapıldıysa senaryoya bir beklenti yazın",
    en: "{object}: because of {field}, its pod template was not tried in all its pods. If that is intended, write an expectation",
};

const IN_LOOP: LocalizedText = LocalizedText {
    tr: "{object}: koşu bittiğinde {container} konteynerinin betiği hâlâ bir döngüde. Döngü daha sonra bitecekse --until ile koşuyu uzatın",
    en: "{object}: at the end, the script of container {container} is still in a loop. If the loop ends later, extend the run with --until",
};

impl Verdict {
    /// Makes the verdict inconclusive for each port that is probably closed. For a port that is merely
    /// undeclared, records the assumption that it responds.
    pub(super) fn add_uncertain_ports(&mut self, health: &FinalHealth) {
        for port in &health.uncertain_ports {
            let id = (Kind::Service, port.service.clone());
            if port.evidence == PortEvidence::Undeclared {
                let request = format!("{}:{}", port.service.name, port.port);
                let guesses = vec![Guess::new(GuessKind::Response, &request)];
                self.assumptions.push(Assumption::ProgramsBehave {
                    kind: id.0,
                    key: id.1,
                    guesses,
                });
            } else {
                let field = format!("spec.ports[].targetPort ({})", port.target);
                let caveat = Caveat::about(&id, &field, CaveatKind::Closed);
                self.add_reason(VerdictStatus::Inconclusive, VerdictCause::Caveat(caveat));
            }
        }
    }

    /// Unless the verdict has failed, marks it inconclusive for each workload whose outcome is not yet known.
    pub(super) fn add_unfinished_workloads(&mut self, run: &Run) {
        let Some(observation) = run.seen().filter(|_| self.status != VerdictStatus::Failed) else {
            return;
        };
        let model = &observation.model;
        let kinds =
            [Kind::Deployment, Kind::StatefulSet, Kind::DaemonSet, Kind::Job, Kind::CronJob];
        let held = kinds.into_iter().flat_map(|kind| model.all(kind)).filter_map(|object| {
            let field =
                holding_field(object, model).filter(|_| !is_unchanged_since_dump(run, object))?;
            let name = object_name(object.kind(), &object.key());
            let args = [("object", name.as_str()), ("field", field)];
            Some(Untested::new("rollout-held", |lang| HELD.fill(lang, &args)))
        });
        let looping = looping_jobs(run, model).into_iter().map(|(name, container)| {
            let args = [("object", name), ("container", container)];
            Untested::new("job-in-loop", |lang| IN_LOOP.fill(lang, &args))
        });
        for found in held.chain(looping) {
            self.add_reason(VerdictStatus::Inconclusive, VerdictCause::Untested(found));
        }
    }
}

pub(super) fn object_name(kind: Kind, key: &ObjectKey) -> String {
    let kind = kind.name().to_lowercase();
    if key.namespace == "default" {
        format!("{kind}/{}", key.name)
    } else {
        format!("{kind}/{key}")
    }
}

/// The field that keeps a workload from running its current template in all its pods.
fn holding_field(object: &Object, model: &CommittedState) -> Option<&'static str> {
    if let Object::Job(job) = object {
        let is_held = job.spec.parallelism == Some(0) && !job.spec.suspend && !job.is_finished();
        return is_held.then_some("spec.parallelism");
    }
    if let Object::CronJob(cron_job) = object {
        let is_held = cron_job.spec.job_template.spec.suspend
            && model.of::<Job>().any(|job| {
                let owner = job.metadata.controller();
                job.spec.suspend && owner.is_some_and(|owner| owner.uid == cron_job.metadata.uid)
            });
        return is_held.then_some("spec.jobTemplate.spec.suspend");
    }
    if let Object::Deployment(deployment) = object {
        let (spec, status) = (&deployment.spec, &deployment.status);
        let is_held = spec.paused && status.updated_replicas < status.replicas.max(spec.replicas);
        return is_held.then_some("spec.paused");
    }
    object.progress().filter(|progress| progress.updated < progress.have.max(progress.wanted))?;
    let is_held = if let Object::StatefulSet(set) = object {
        let strategy = &set.spec.update_strategy;
        strategy.kind == UpdateStrategyType::OnDelete
            || strategy.rolling_update.as_ref().is_some_and(|rolling| rolling.partition > 0)
    } else {
        object.to_json()["spec"]["updateStrategy"]["type"] == "OnDelete"
    };
    is_held.then_some("spec.updateStrategy")
}

/// Maps each Job or CronJob whose script is in a `while` or `until` loop to the looping container's name.
/// Skips a CronJob that has succeeded before, because its loop is known to end.
fn looping_jobs(run: &Run, model: &CommittedState) -> OrderedMap<String, String> {
    let looping = model.of::<Pod>().filter(|pod| !pod.is_terminal()).filter_map(|pod| {
        let container = job_container_with(run, pod, CommandProgress::InLoop)?;
        let (kind, key) = root_owner(pod, model);
        let owner = model.get(kind, &key)?;
        let has_succeeded =
            matches!(owner, Object::CronJob(cron) if cron.status.last_successful_time.is_some())
                || cron_job_history(run, owner.meta()).is_some_and(|history| history.has_completed);
        (!has_succeeded && !is_unchanged_since_dump(run, owner))
            .then(|| (object_name(kind, &key), container.to_string()))
    });
    looping.collect()
}
