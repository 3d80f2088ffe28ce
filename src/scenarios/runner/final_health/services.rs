//! The health of Services at the end of a run.

use crate::Run;
use crate::api::service::ServiceType;
use crate::api::{Kind, Object, Pod, Resource as _, Service};
use crate::kernel::OrderedMap;
use crate::scenario::default_scenario::should_have_pods;

use super::object_index::FinalStateIndex;
use super::ports::{PortEvidence, broken_target_port};
use super::{ObjectId, UncertainPort, UnhealthyReason, is_top_level, is_unchanged_since_dump};

/// Adds the Services that certainly refuse connections to `unhealthy`, and returns the ports that may do so.
pub(super) fn check_services(
    run: &Run,
    index: &FinalStateIndex<'_>,
    unhealthy: &mut OrderedMap<ObjectId, UnhealthyReason>,
) -> Vec<UncertainPort> {
    let mut uncertain = Vec::new();
    for object in index.model.all(Kind::Service).filter(|object| is_top_level(object.meta())) {
        let Object::Service(service) = object else { continue };
        let id = (Kind::Service, object.key());
        if has_no_endpoints(service, index) {
            unhealthy.insert(id, UnhealthyReason::Nobody);
            continue;
        }
        let pods = index.objects_selected_by(service).filter_map(Pod::of).map(AsRef::as_ref);
        let ready: Vec<&Pod> =
            pods.filter(|pod: &&Pod| pod.is_ready() && !pod.metadata.is_terminating()).collect();
        let Some(broken) = broken_target_port(run, service, &ready) else { continue };
        let evidence = broken.evidence();
        if let Some(closed) = broken.closed.as_ref().filter(|_| evidence == PortEvidence::Certain) {
            unhealthy.insert(id, UnhealthyReason::Closed(closed.number));
        } else if !is_unchanged_since_dump(run, object) {
            let (port, target) = (broken.port.port, broken.target());
            uncertain.push(UncertainPort { service: id.1, port, target, evidence });
        }
    }
    uncertain
}

/// Whether a Service that should have pods has no ready endpoints. Scaling to zero is not a failure.
fn has_no_endpoints<'m>(service: &'m Service, index: &FinalStateIndex<'m>) -> bool {
    let model = index.model;
    let selects =
        !service.spec.selector.is_empty() && service.spec.kind != ServiceType::ExternalName;
    if !selects || model.ready_endpoints(&service.metadata.key()) > 0 {
        return false;
    }
    let mut backends = index.objects_selected_by(service).peekable();
    backends.peek().is_none() || backends.any(should_have_pods)
}
