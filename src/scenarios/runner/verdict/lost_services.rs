//! Makes a verdict inconclusive if a Service of a cluster dump is lost, and the dump does not show who needs it.

use crate::api::service::{EndpointSlice, SERVICE_NAME_LABEL, ServicePort};
use crate::api::{Kind, Object, ObjectKey, Pod, Resource as _, Service, Str};
use crate::final_health::dump_baseline::{had_endpoints, is_serving};
use crate::kernel::{OrderedMap, OrderedSet};
use crate::run::Run;
use crate::runtime::WorkloadId;
use crate::scenario::caveats::{Caveat, CaveatKind};
use crate::scenario::dump::needed_service;
use crate::simulation_texts::LocalizedText;

use super::open_questions::object_name;
use super::program_findings::top_owner;
use super::{Assumption, Untested, Verdict, VerdictCause, VerdictStatus};

const OMITTED_ADDRESS: LocalizedText = LocalizedText {
    tr: "{service} silindi, değişti ya da hazır podu kalmadı; {object} iş yükünün ona gerek duyup duymadığı dökümden anlaşılmıyor. Bu iş yükünü bildirim dosyalarıyla koşun",
    en: "the dump does not show whether {object} needs {service}, which was deleted, changed or left without a ready pod. Run that workload from its manifests",
};

/// The Services of the cluster dump that have since been deleted, had a port changed, or lost all ready pods.
fn lost_services(run: &Run) -> Vec<ObjectKey> {
    let (Some(dump), Some(seen)) = (&run.plan().cluster.snapshot, run.seen()) else {
        return Vec::new();
    };
    // The slices spare a search through the pods for each healthy Service.
    let slices = seen
        .model
        .of::<EndpointSlice>()
        .filter(|slice| slice.endpoints.iter().any(|endpoint| endpoint.conditions.serving));
    let served = slices.filter_map(|slice| {
        let name = slice.metadata.labels.get(&SERVICE_NAME_LABEL)?;
        Some(ObjectKey::new(&slice.metadata.namespace, name))
    });
    let served: OrderedSet<ObjectKey> = served.collect();
    let is_lost = |old: &Service| {
        let key = old.metadata.key();
        let Some(new) = seen.model.get(Kind::Service, &key).and_then(Service::of) else {
            return true;
        };
        let is_kept = |old: &ServicePort| {
            new.spec.ports.iter().any(|new| {
                (new.port, &new.protocol, &new.target_port)
                    == (old.port, &old.protocol, &old.target_port)
            })
        };
        !old.spec.ports.iter().all(is_kept)
            || !served.contains(&key)
                && !old.spec.selector.is_empty()
                && !seen.model.pods_of(Kind::Service, &key).into_iter().any(is_serving)
                && had_endpoints(old, dump)
    };
    let lost = dump.objects.iter().filter_map(Service::of).filter(|old| is_lost(old));
    lost.map(|service| service.metadata.key()).collect()
}

pub(super) fn restart_count(pod: &Pod) -> i64 {
    pod.status.container_statuses.iter().map(|status| i64::from(status.restart_count)).sum()
}

/// Each workload that may need a lost Service, with that Service.
fn possible_callers<'l>(run: &Run, lost: &'l [ObjectKey]) -> OrderedMap<WorkloadId, &'l ObjectKey> {
    let dumped = || run.plan().cluster.snapshot.iter().flat_map(|dump| &dump.objects);
    let stored = |kind: Kind| run.seen().into_iter().flat_map(move |seen| seen.model.all(kind));
    let restarts: OrderedMap<_, _> =
        dumped().filter_map(Pod::of).map(|pod| (pod.metadata.uid, restart_count(pod))).collect();
    let pods = stored(Kind::Pod).filter_map(|object| {
        let pod = Pod::of(object)?;
        let was_started = restarts.get(&pod.metadata.uid) != Some(&restart_count(pod));
        (was_started || !pod.is_terminal()).then_some((object, was_started))
    });
    // The pods of Jobs may be gone by the end, so their templates are tried too.
    let jobs =
        dumped().filter(|object| matches!(object, Object::Job(job) if job.status.active > 0));
    let cron_jobs = stored(Kind::CronJob)
        .filter(|object| matches!(object, Object::CronJob(cron) if !cron.spec.suspend));
    let all = pods.chain(jobs.map(|job| (job, false))).chain(cron_jobs.map(|cron| (cron, true)));
    let mut tried = OrderedSet::new();
    all.filter_map(|(object, was_started)| {
        let owner = top_owner(run, &(object.kind(), object.key()));
        tried.insert((owner.clone(), object.kind(), was_started)).then_some(())?;
        let find = |kind: Kind, name: &Str| {
            run.seen()?.model.get(kind, &ObjectKey::new(&owner.1.namespace, name))
        };
        let service =
            needed_service(&run.plan().cluster.catalog, &find, (object, was_started), lost)?;
        Some((top_owner(run, &owner), service))
    })
    .collect()
}

/// Whether a failure of the workload could change the verdict.
pub(super) fn is_judged(run: &Run, workload: &WorkloadId) -> bool {
    // The first kind affects expectations about the workload, and the second those about requests.
    let caveats =
        [CaveatKind::Fails, CaveatKind::Blocks].map(|kind| Caveat::about(workload, "", kind));
    let mut expectations = run.plan().expect.iter();
    run.plan().is_bare
        || expectations
            .any(|expected| caveats.iter().any(|caveat| caveat.turns(&expected.value, false)))
}

impl Verdict {
    /// In a run that would pass, reports each workload that may need a Service that was lost since the cluster dump.
    pub(super) fn doubt_lost_services(&mut self, run: &Run) {
        let lost =
            if self.status == VerdictStatus::Passed { lost_services(run) } else { Vec::new() };
        if lost.is_empty() {
            return;
        }
        for (workload, service) in possible_callers(run, &lost) {
            if is_judged(run, &workload) {
                let args = [
                    ("object", object_name(workload.0, &workload.1)),
                    ("service", object_name(Kind::Service, service)),
                ];
                let found = Untested::new("not-in-dump", |lang| OMITTED_ADDRESS.fill(lang, &args));
                self.add_reason(VerdictStatus::Inconclusive, VerdictCause::Untested(found));
            }
        }
        if self.status == VerdictStatus::Passed {
            self.assumptions.insert(0, Assumption::LostServicesAreUnused(lost));
        }
    }
}
