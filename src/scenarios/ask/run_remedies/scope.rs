//! The part of a run that a remedy must improve.

use crate::api::{Kind, Object, ObjectKey, Pod, PodPhase, Resource as _, Service, Str, gateway};
use crate::ask::survey::WorkloadId;
use crate::kernel::SimTime;
use crate::narration::explanation::{FindingLevel, Subject, diagnose_object};
use crate::observe::{FactKind, Observation};
use crate::runner::Run;
use crate::ui_texts::Lang;
use crate::wire::Note;
use crate::wire::observer_notes::RequestNote;

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Scope {
    /// The verdict and all requests. This is also the scope of a node, a component or a policy, whose problems
    /// show in other objects. Their candidates still come only from their own explanation.
    Run,
    Client(Str),
    /// A workload and its Services, a Service and its workloads, or a route. The subject comes first.
    Objects(Vec<WorkloadId>),
}

/// Whether a Service selects the pods of a workload, or a pod without a controller.
fn selects(service: &Object, workload: &Object) -> bool {
    let template = workload.template().map(|template| &template.metadata.labels);
    let labels = template.or((workload.kind() == Kind::Pod).then(|| &workload.meta().labels));
    Service::of(service).zip(labels).is_some_and(|(service, labels)| {
        !service.spec.selector.is_empty() && labels.contains_all(&service.spec.selector)
    })
}

/// Whether a subject is a Pending pod, or an object that such a pod blocks.
pub(super) fn is_about_pending_pod(run: &Run, subject: &Subject) -> bool {
    let (Subject::Object(kind, key), Some(observation)) = (subject, run.seen()) else {
        return false;
    };
    let is_pending = |kind: Kind, key: &ObjectKey| {
        let pod = observation.model.get(kind, key).and_then(Pod::of);
        pod.is_some_and(|pod| pod.status.phase == PodPhase::Pending)
    };
    if is_pending(*kind, key) {
        return true;
    }
    let Some(finding) = diagnose_object(run, (*kind, key), Lang::En) else { return false };
    let mut objects = finding.path().filter_map(|part| part.object.as_ref());
    finding.level == FindingLevel::Problem && objects.any(|(kind, key)| is_pending(*kind, key))
}

impl Scope {
    /// The scope of a subject. For a pod with a controller, `subject` must be its workload.
    pub(super) fn of(run: &Run, subject: &Subject) -> Scope {
        if let Subject::Client(name) = subject {
            return Scope::Client(name.clone());
        }
        let (Subject::Object(kind, key), Some(observation)) = (subject, run.seen()) else {
            return Scope::Run;
        };
        let model = &observation.model;
        let serving = [Kind::Pod, Kind::Service, Kind::Ingress, gateway::HTTP_ROUTE];
        let object = model.get(*kind, key);
        let Some(object) = object.filter(|one| serving.contains(kind) || one.template().is_some())
        else {
            return Scope::Run;
        };
        let kinds = [Kind::Service, Kind::Deployment, Kind::StatefulSet, Kind::DaemonSet];
        let related = (kinds.into_iter())
            .flat_map(|kind| model.in_namespace(kind, &key.namespace))
            .filter(|other| selects(object, other) || selects(other, object));
        Scope::Objects(
            [object].into_iter().chain(related).map(|one| (one.kind(), one.key())).collect(),
        )
    }

    /// The subject, if it is an object.
    pub(super) fn object(&self) -> Option<&WorkloadId> {
        if let Scope::Objects(objects) = self { objects.first() } else { None }
    }

    /// Whether a failure of `object` is one of the subject. A Service fails with its workloads, but a workload
    /// does not fail with its Services.
    pub(super) fn fails_with(&self, object: &WorkloadId) -> bool {
        let is_related = matches!(self, Scope::Objects(objects) if objects.contains(object));
        self.object() == Some(object) || is_related && object.0 != Kind::Service
    }

    fn contains(&self, request: &RequestNote) -> bool {
        match self {
            Scope::Run => true,
            Scope::Client(name) => request.client == *name,
            Scope::Objects(objects) => objects.iter().any(|id| passes_through(request, id)),
        }
    }

    /// The lost requests in this scope, each with its time.
    pub(super) fn lost_requests<'o>(
        &'o self,
        observation: &'o Observation,
    ) -> impl Iterator<Item = (SimTime, &'o RequestNote)> {
        observation.facts.iter().filter_map(|(_, fact)| {
            let FactKind::Noted(Note::Request(request)) = &fact.what else { return None };
            let request: &RequestNote = request;
            (request.lost.is_some() && self.contains(request)).then_some((fact.at, request))
        })
    }
}

/// Whether a request was sent to a Service, failed at it, or was forwarded by a route.
fn passes_through(request: &RequestNote, (kind, key): &(Kind, ObjectKey)) -> bool {
    let route = request.led.as_deref();
    if *kind != Kind::Service {
        return route.is_some_and(|route| route.kind == *kind && route.by == *key);
    }
    [&request.service, request.told_of()].contains(&key)
        || route.is_some_and(|route| route.service == *key)
}
