//! Converts the program behavior that Prova could not simulate into the verdict's assumptions and its reasons
//! for being inconclusive.

mod assumed_ports;

use prova_shell::{Guess, GuessKind};

use crate::HostFailure;
use crate::api::ingress::IngressRules;
use crate::api::omitted_values::is_content_omitted;
use crate::api::{Container, Kind, Object, ObjectKey, PodSpec, Str};
use crate::final_health::dump_baseline::dumped;
use crate::final_health::past_failures::PastFailure;
use crate::images::commands::is_interpreter;
use crate::kernel::{OrderedMap, OrderedSet};
use crate::run::Run;
use crate::runtime::{ProgramFinding, WorkloadId};
use crate::scenario::caveats::{Caveat, CaveatKind};
use crate::scenario::expect::Expectation;
use crate::scenario::target::FaultTarget;
use crate::wire::ingress_annotations::{refused_path, unsimulated_annotations, unsimulated_path};
use crate::wire::process_messages::referenced_objects;

use super::dumped_programs::excuses_findings;
use super::expectation_subject::{build_ready_expectation, build_requests_expectation, subject_of};
use super::{Assumption, Verdict, VerdictCause, VerdictStatus};

const WORKLOAD_KINDS: [Kind; 7] = [
    Kind::Pod,
    Kind::ReplicaSet,
    Kind::Deployment,
    Kind::StatefulSet,
    Kind::DaemonSet,
    Kind::Job,
    Kind::CronJob,
];

pub(super) fn declared(run: &Run) -> impl Iterator<Item = &Object> {
    run.plan().objects.iter().chain(run.plan().steps.iter().flat_map(|step| &step.objects))
}

/// An existing object, or the last state of an applied one.
pub(super) fn last_state<'r>(run: &'r Run, id: &WorkloadId) -> Option<&'r Object> {
    let observation = run.seen()?;
    let removed = || Some(&observation.outcomes.applied.get(id)?.1.as_ref()?.object);
    observation.model.get(id.0, &id.1).or_else(removed)
}

fn has_timed_out(run: &Run, workload: &WorkloadId) -> bool {
    run.seen().is_some_and(|observation| observation.outcomes.timed_out.contains_key(workload))
}

/// Returns the top-level workload: the Deployment of a ReplicaSet, or the CronJob of a Job. If the ReplicaSet
/// or Job has been deleted, the owner is inferred from its name.
pub(super) fn top_owner(run: &Run, (kind, key): &WorkloadId) -> WorkloadId {
    let find = |kind: Kind, key: &ObjectKey| last_state(run, &(kind, key.clone()));
    let named = |name: &str| ObjectKey::new(key.namespace.clone(), name);
    let owner = match find(*kind, key) {
        Some(object) => object.meta().controller().map(|owner| (owner.kind, named(&owner.name))),
        None => key.name.rsplit_once('-').and_then(|(name, _)| {
            let owner = if *kind == Kind::Job { Kind::CronJob } else { Kind::Deployment };
            find(owner, &named(name)).filter(|_| *kind != Kind::Pod).map(|_| (owner, named(name)))
        }),
    };
    owner.filter(|(kind, _)| WORKLOAD_KINDS.contains(kind)).unwrap_or_else(|| (*kind, key.clone()))
}

/// The assumptions and unsimulated features recorded for each workload, excluding the cluster's own
/// components.
fn findings(run: &Run) -> OrderedMap<WorkloadId, OrderedSet<&ProgramFinding>> {
    let mut all: OrderedMap<WorkloadId, OrderedSet<&ProgramFinding>> = OrderedMap::new();
    for (workload, findings) in run.sim().world().program_findings() {
        if findings.iter().all(super::load_assumptions::is_about_load) {
            continue;
        }
        let (kind, key) = top_owner(run, workload);
        let is_declared =
            || declared(run).any(|object| object.kind() == kind && object.key() == key);
        if key.namespace != "kube-system" || is_declared() {
            all.entry((kind, key)).or_default().extend(findings);
        }
    }
    all
}

pub(super) fn assumptions(run: &Run) -> impl Iterator<Item = Assumption> {
    let mut all = findings(run);
    let port_guesses = assumed_ports::guesses(run);
    for (workload, _) in &port_guesses {
        all.entry(workload.clone()).or_default();
    }
    all.into_iter().filter_map(move |(workload, findings)| {
        // A script records the assumed exit of a program when it starts it, before anything can stop it.
        let removal = run.seen().and_then(|seen| seen.outcomes.applied.get(&workload)?.1.as_ref());
        let was_stopped = has_timed_out(run, &workload)
            || removal.is_some_and(
                |removal| matches!(&removal.object, Object::Job(job) if !job.is_finished()),
            );
        let ports = port_guesses.iter().filter(|(owner, _)| *owner == workload);
        let guesses = findings.into_iter().filter_map(|finding| match finding {
            ProgramFinding::Assumed(guess) if was_stopped && guess.kind == GuessKind::Exit => {
                Some(Guess::new(GuessKind::RunTime, &guess.subject))
            }
            ProgramFinding::Assumed(guess) | ProgramFinding::ReliedOn(_, guess) => {
                Some(guess.clone())
            }
            ProgramFinding::NotSimulated(..)
            | ProgramFinding::AssumedRequestCost { .. }
            | ProgramFinding::DelayedRequests
            | ProgramFinding::UnsentLoad(_) => None,
        });
        let guesses = guesses.chain(ports.map(|(_, guess)| guess.clone()));
        let guesses: Vec<_> = guesses.collect::<OrderedSet<_>>().into_iter().collect();
        let (kind, key) = workload;
        (!guesses.is_empty()).then_some(Assumption::ProgramsBehave { kind, key, guesses })
    })
}

/// For a workload of the cluster dump, a container and a new word of its command that names a file which the dump
/// omits.
fn omitted_file<'r>(run: &'r Run, workload: &WorkloadId) -> Option<(&'r Str, &'r Str)> {
    let (old, new) = (dumped(run, workload)?.pod_spec()?, last_state(run, workload)?.pod_spec()?);
    let containers = |spec: &'r PodSpec| spec.init_containers.iter().chain(&*spec.containers);
    let words = |container: &'r Container| container.command.iter().chain(&container.args);
    let is_omitted = |(kind, name): (Kind, &Str)| {
        last_state(run, &(kind, ObjectKey::new(workload.1.namespace.clone(), name)))
            .is_some_and(is_content_omitted)
    };
    containers(new).find_map(|container| {
        let mounts = container.volume_mounts.iter().filter(|mount| {
            let volume = new.volumes.iter().filter(|volume| volume.name == mount.name);
            volume.flat_map(referenced_objects).any(is_omitted)
        });
        let word = words(container).find(|word| {
            mounts.clone().any(|mount| word.contains(mount.mount_path.as_str()))
                && containers(old).flat_map(words).all(|other| other != *word)
        })?;
        Some((&container.name, word))
    })
}

/// Makes the verdict inconclusive if its result depends on program behavior that is not simulated.
pub(super) fn add_caveats(verdict: &mut Verdict, run: &Run) {
    let unsent_loads = super::load_assumptions::unsent_loads(run);
    verdict.remarks.extend(unsent_loads.into_iter().map(VerdictCause::Untested));
    let declared: OrderedSet<WorkloadId> =
        declared(run).map(|object| (object.kind(), object.key())).collect();
    for (workload, findings) in findings(run) {
        let caveat = |name: &str, subject: &str| {
            Caveat::about(
                &workload,
                &format!("spec.containers[{name}] ({subject})"),
                CaveatKind::Fails,
            )
        };
        let skipped = findings.iter().find_map(|finding| {
            let ProgramFinding::NotSimulated(name, what) = finding else { return None };
            Some(caveat(name, what))
        });
        let file = run.plan().expects_health.then(|| omitted_file(run, &workload)).flatten();
        let skipped = skipped.or(file.map(|(name, word)| caveat(name, word)));
        let guessed = findings.iter().find_map(|finding| {
            let ProgramFinding::ReliedOn(name, guess) = finding else { return None };
            Some(caveat(name, &guess.subject))
        });
        let (expects_failures, script) = script_caveats(run, &workload, &findings);
        let (skipped, guessed) = (skipped.or(expects_failures), guessed.or(script));
        let is_skipped = skipped.is_some() && !excuses_findings(run, &workload, &findings);
        let Some(caveat) = skipped.or(guessed) else { continue };
        let is_expected =
            run.plan().expect.iter().any(|expected| caveat.turns(&expected.value, false));
        let is_relevant = is_expected
            || run.plan().expects_health && dumped(run, &workload).is_some()
            || declared.contains(&workload)
            || run.plan().expects_health && has_timed_out(run, &workload);
        if is_relevant && (verdict.doubt_failures(run, &workload, &caveat) || is_skipped) {
            verdict.add_reason(VerdictStatus::Inconclusive, VerdictCause::Caveat(caveat));
        }
    }
    for ingress in called_ingresses(run) {
        let (meta, id) = (ingress.meta(), (Kind::Ingress, ingress.key()));
        let annotation = unsimulated_annotations(meta).next();
        let path_field = |path| format!("spec.rules ({path})");
        let unsimulated = annotation
            .map(|name| format!("metadata.annotations[{name}]"))
            .or(unsimulated_path(meta).map(path_field));
        if unsimulated.is_some() {
            verdict.doubt(|cause| is_about_requests(run, cause));
        }
        // If the controller refuses the Ingress, a request that failed here fails too.
        if let Some(field) = unsimulated.or(refused_path(meta).map(path_field)) {
            let caveat = Caveat::about(&id, &field, CaveatKind::Blocks);
            verdict.add_reason(VerdictStatus::Inconclusive, VerdictCause::Caveat(caveat));
        }
    }
}

/// The caveats for a Job whose script, in a language such as Python, was assumed to succeed. The first makes
/// every result inconclusive, because the Job expects failures. The second makes only a failure so, because
/// a deadline or an expectation may depend on the assumed end. Any other program whose duration is assumed
/// gets the second caveat if its own deadline was missed or its Job was replaced, and so does any program of a
/// bare pod.
fn script_caveats(
    run: &Run,
    workload: &WorkloadId,
    findings: &OrderedSet<&ProgramFinding>,
) -> (Option<Caveat>, Option<Caveat>) {
    let programs = findings.iter().filter_map(|finding| {
        let ProgramFinding::Assumed(guess) = finding else { return None };
        matches!(guess.kind, GuessKind::Exit | GuessKind::RunTime).then_some(&guess.subject)
    });
    let program = programs.min_by_key(|name| !is_interpreter(name));
    let can_finish = matches!(workload.0, Kind::Job | Kind::CronJob | Kind::Pod);
    let Some(name) = program.filter(|_| can_finish) else {
        return (None, None);
    };
    let job = last_state(run, workload);
    let json = job.map(Object::to_json).unwrap_or_default();
    let spec = json.pointer("/spec/jobTemplate/spec").unwrap_or(&json["spec"]);
    let caveat =
        |field: &str| Caveat::about(workload, &format!("{field} ({name})"), CaveatKind::Fails);
    let has_deadline = [spec, &spec["template"]["spec"]]
        .iter()
        .any(|spec| !spec["activeDeadlineSeconds"].is_null());
    let is_late = has_timed_out(run, workload);
    if !is_interpreter(name) || workload.0 == Kind::Pod {
        let field =
            if has_deadline { "spec.activeDeadlineSeconds" } else { "spec.concurrencyPolicy" };
        return (
            None,
            (is_late && (has_deadline || run.plan().expects_health)).then(|| caveat(field)),
        );
    }
    let mut fields = ["backoffLimitPerIndex", "podFailurePolicy"].into_iter();
    let expects_failures = fields.find(|field| !spec[field].is_null());
    (
        expects_failures.map(|field| caveat(&format!("spec.{field}"))),
        (has_deadline || is_late || !run.plan().expects_health)
            .then(|| caveat("spec.containers[].command")),
    )
}

fn expectation_of(run: &Run, cause: &VerdictCause) -> Option<Expectation> {
    // No guess about a program explains a lost object or a Job that was never created.
    if let VerdictCause::Object(kind, key, _)
    | VerdictCause::Past(kind, key, PastFailure::Failed { .. } | PastFailure::Replaced(_)) =
        cause
    {
        return Some(build_ready_expectation(&(*kind, key.clone())));
    }
    if let VerdictCause::Host(HostFailure::Client { name, .. }) = cause {
        return run.plan().manual_deployment.is_none().then(|| build_requests_expectation(name));
    }
    let VerdictCause::Expectation(number) = cause else { return None };
    Some(run.plan().expect.get(*number)?.value.clone())
}

pub(super) fn subject_of_cause(run: &Run, cause: &VerdictCause) -> Option<WorkloadId> {
    subject_of(&expectation_of(run, cause)?)
}

/// Whether `other` is a Service that selects the workload's pods, or a custom resource, which may own them.
fn depends_on(run: &Run, other: &WorkloadId, workload: &WorkloadId) -> bool {
    let (Some(Object::Service(service)), Some(object)) =
        (last_state(run, other), last_state(run, workload))
    else {
        return matches!(other.0, Kind::Custom(_));
    };
    let labels =
        object.template().map_or(&object.meta().labels, |template| &template.metadata.labels);
    // A StatefulSet adds labels that its template does not have.
    let pods = run.seen().map(|seen| seen.model.pods_of(workload.0, &workload.1));
    let mut all = pods.iter().flatten().map(|pod| &pod.metadata.labels).chain([labels]);
    all.any(|labels| labels.contains_all(&service.spec.selector))
}

fn is_about_requests(run: &Run, cause: &VerdictCause) -> bool {
    matches!(expectation_of(run, cause), Some(Expectation::Requests(_)))
}

impl Verdict {
    /// Marks as inconclusive each failure that may result from the unsimulated behavior in `caveat`. Returns
    /// whether there was such a failure.
    pub(super) fn doubt_failures(
        &mut self,
        run: &Run,
        workload: &WorkloadId,
        caveat: &Caveat,
    ) -> bool {
        let expects_health = run.plan().expects_health;
        let is_own = |cause: &VerdictCause| {
            expectation_of(run, cause).is_some_and(|expected| caveat.turns(&expected, false))
                && (!expects_health || subject_of_cause(run, cause).as_ref() == Some(workload))
        };
        let has_own =
            self.reasons.iter().map(|reason| &reason.cause).chain(&self.ignored).any(is_own);
        // A failure about a Service or a client may result from this workload's unsimulated behavior. A
        // failure about another workload is treated as independent.
        let is_dependent = |cause: &VerdictCause| {
            expectation_of(run, cause).is_some_and(|expected| {
                caveat.turns(&expected, true)
                    && subject_of(&expected).is_none_or(|other| {
                        !WORKLOAD_KINDS.contains(&other.0)
                            && (!expects_health || depends_on(run, &other, workload))
                    })
            })
        };
        self.doubt(|cause| is_own(cause) || (has_own || !expects_health) && is_dependent(cause))
    }

    pub(super) fn doubt(&mut self, is_affected: impl Fn(&VerdictCause) -> bool) -> bool {
        let mut has_changed = false;
        for reason in self
            .reasons
            .iter_mut()
            .filter(|reason| reason.status == VerdictStatus::Failed && is_affected(&reason.cause))
        {
            (reason.status, has_changed) = (VerdictStatus::Inconclusive, true);
        }
        self.status =
            self.reasons.iter().map(|reason| reason.status).fold(VerdictStatus::Passed, Ord::max);
        has_changed
    }
}

/// The Ingresses through which a client may send its requests.
fn called_ingresses(run: &Run) -> Vec<&Object> {
    let urls = run.plan().traffic.iter().filter_map(|client| client.url.as_ref());
    let urls: Vec<&str> = urls.map(|url| url.value.as_str()).collect();
    let ingresses =
        run.seen().into_iter().flat_map(|observation| observation.model.all(Kind::Ingress));
    // A client without a URL takes its URL from an Ingress that routes to the client's target Service.
    let leads_to_client = |ingress: &Object| {
        let Object::Stored(stored) = ingress else { return false };
        let mut outside = run.plan().traffic.iter().filter(|client| {
            client.from.as_ref().is_some_and(|from| from.value == FaultTarget::Outside)
        });
        IngressRules::of(stored).is_some_and(|rules| {
            outside.any(|client| {
                rules.backends().any(|backend| {
                    client.service.value.rsplit('/').next() == Some(&backend.service.name)
                })
            })
        })
    };
    let is_called = |ingress: &Object| {
        let rules = ingress.meta().rest.at("/spec/rules").and_then(|rules| rules.as_array());
        let hosts: Vec<&str> = rules
            .into_iter()
            .flatten()
            .map(|rule| rule["host"].as_str().unwrap_or_default())
            .collect();
        urls.iter().any(|url| {
            hosts.is_empty() || hosts.iter().any(|host| url.contains(host.trim_start_matches('*')))
        })
    };
    ingresses.filter(|ingress| is_called(ingress) || leads_to_client(ingress)).collect()
}
