//! Makes a run without expectations inconclusive if callers from outside the cluster are sent to a finished Job.
//!
//! The ClusterIP Service of a finished Job is idle, because its callers may have ended with the Job. A NodePort, a load
//! balancer or a route has callers that the run does not see, and its selector is more likely wrong.

use crate::api::gateway::HTTP_ROUTE;
use crate::api::service::ServiceType;
use crate::api::{Kind, Object, Resource as _, Service};
use crate::final_health::broken_routes::backends_of;
use crate::final_health::dump_baseline::dumped;
use crate::final_health::is_top_level;
use crate::final_health::services::completed_backend;
use crate::observe::Observation;
use crate::run::Run;
use crate::simulation_texts::LocalizedText;

use super::Untested;
use super::check::{Check, CheckContext, Finding};
use super::open_questions::object_name;

pub(super) const CHECK: Check = Check { name: "exposed-jobs", find };

const SERVICE_OF_JOB: LocalizedText = LocalizedText {
    tr: "{object}: yalnızca tamamlanmış olan {job} nesnesini seçiyor; küme dışından gelen istekleri yanıtlayacak pod yok. spec.selector alanını denetleyin",
    en: "{object}: it selects only {job}, which has finished, so no pod answers callers from outside the cluster. Check its spec.selector",
};
const ROUTE_TO_JOB: LocalizedText = LocalizedText {
    tr: "{object}: istekleri {service} servisine gönderiyor, ama bu servis yalnızca tamamlanmış olan {job} nesnesini seçiyor; yanıt verecek pod yok. Hedef servisi ve onun spec.selector alanını denetleyin",
    en: "{object}: its backend {service} selects only {job}, which has finished, so no pod answers. Check the backend and its spec.selector",
};

fn find(cx: &CheckContext<'_>) -> Vec<Finding> {
    let Some(observation) = cx.kubernetes() else { return Vec::new() };
    let model = &observation.model;
    let mut findings = Vec::new();
    for object in model.all(Kind::Service).filter(|object| is_top_level(object.meta())) {
        let is_exposed = Service::of(object).is_some_and(|service| {
            matches!(service.spec.kind, ServiceType::NodePort | ServiceType::LoadBalancer)
        });
        if is_exposed
            && let Some(job) = only_finished_job(object, observation)
            && !has_dumped_spec(cx.run, object)
        {
            findings.push(report(SERVICE_OF_JOB, object, object, job));
        }
    }

    let routes = model.all(Kind::Ingress).chain(model.all(HTTP_ROUTE));
    for route in routes.filter(|route| is_top_level(route.meta())) {
        for key in backends_of(route) {
            if let Some(service) = model.get(Kind::Service, &key)
                && let Some(job) = only_finished_job(service, observation)
                && !(has_dumped_spec(cx.run, route) && has_dumped_spec(cx.run, service))
            {
                findings.push(report(ROUTE_TO_JOB, route, service, job));
                break;
            }
        }
    }
    findings
}

/// The finished Job behind a Service, unless the Service also selects a workload that is scaled to zero or suspended.
fn only_finished_job<'o>(object: &Object, observation: &'o Observation) -> Option<&'o Object> {
    let service = Service::of(object)?;
    let model = &observation.model;
    if service.spec.kind == ServiceType::ExternalName || model.ready_endpoints(&object.key()) > 0 {
        return None;
    }
    let job = completed_backend(service, observation)?;

    let kinds = [
        Kind::Deployment,
        Kind::StatefulSet,
        Kind::ReplicaSet,
        Kind::ReplicationController,
        Kind::Job,
    ];
    let mut workloads =
        kinds.into_iter().flat_map(|kind| model.in_namespace(kind, &service.metadata.namespace));
    let has_idle_workload = workloads.any(|workload| {
        let is_finished = matches!(workload, Object::Job(job) if job.is_finished());
        let labels = workload.template().map(|template| &template.metadata.labels);
        !is_finished
            && is_top_level(workload.meta())
            && labels.is_some_and(|labels| labels.contains_all(&service.spec.selector))
    });
    (!has_idle_workload).then_some(job)
}

/// Whether an object has the spec that it has in the cluster dump, even if the manifests apply it again.
fn has_dumped_spec(run: &Run, object: &Object) -> bool {
    dumped(run, &(object.kind(), object.key())).is_some_and(|old| old.same_spec(object))
}

fn report(text: LocalizedText, object: &Object, service: &Object, job: &Object) -> Finding {
    let name = |object: &Object| object_name(object.kind(), &object.key());
    let args = [("object", name(object)), ("service", name(service)), ("job", name(job))];
    Finding::untested(
        Untested::new("job-exposed", |lang| text.fill(lang, &args)).about(&object.key()),
    )
}
