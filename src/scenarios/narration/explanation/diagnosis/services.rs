//! Diagnoses Services and Ingresses: from the selector or rule to the port of a pod.

use crate::api::ingress::IngressRules;
use crate::api::service::ServiceType;
use crate::api::{Kind, Labels, Object, ObjectKey, Pod, Service, Str};
use crate::runner::{
    InputKind, PortEvidence, absent_backend, broken_target_port, completed_backend, ingress_matcher,
};
use crate::scenario::did_you_mean::find_similar_words;
use crate::simulation_texts::diagnosis::ServiceDiagnosis;

use super::explainer::format_labels;
use super::{
    Args, Condition, Explainer, Finding, FindingLevel, MAX_EXAMINED_PODS, list, name, worst,
};

/// The kinds whose pods a Service may select.
const WORKLOAD_KINDS: [Kind; 7] = [
    Kind::Deployment,
    Kind::StatefulSet,
    Kind::DaemonSet,
    Kind::ReplicaSet,
    Kind::ReplicationController,
    Kind::Job,
    Kind::CronJob,
];

const TARGET_PORT: &str = "spec.ports.targetPort";

/// Scores how well labels match a selector. A nearly equal value adds to the score, because it suggests a
/// typo.
pub(super) fn resemblance(selector: &Labels, labels: &Labels) -> usize {
    selector.iter().map(|(key, wanted)| label_resemblance(key, wanted, labels)).sum()
}

/// Scores one label of a selector. The score is above 1 if `labels` has its value, or nearly so.
pub(super) fn label_resemblance(key: &Str, wanted: &Str, labels: &Labels) -> usize {
    match labels.get(key) {
        Some(value) if value == wanted => 4,
        Some(value) if !find_similar_words(wanted, [value.as_str()]).is_empty() => 3,
        _ if labels.iter().any(|(_, value)| value == wanted) => 2,
        Some(_) => 1,
        None => 0,
    }
}

/// The labels that a user wrote, without those that controllers add.
pub(super) fn own_labels(labels: &Labels) -> String {
    let added = [
        "pod-template-hash",
        "controller-revision-hash",
        "statefulset.kubernetes.io/pod-name",
        "apps.kubernetes.io/pod-index",
    ];
    let text = format_labels(&added.iter().fold(labels.clone(), |labels, key| labels.without(key)));
    if text.is_empty() { "<none>".to_owned() } else { text }
}

pub(super) fn ingress_rules(ingress: &Object) -> Option<IngressRules> {
    let Object::Stored(stored) = ingress else { return None };
    IngressRules::of(stored)
}

impl Explainer<'_> {
    /// Diagnoses a Service that a client depends on. Having no ready endpoints or a closed target port is then always a
    /// problem, even where it would otherwise be only a remark.
    pub(super) fn service_problem(&self, key: &ObjectKey) -> Option<Finding> {
        let Some(object) = self.model.get(Kind::Service, key) else {
            return Some(self.missing(Kind::Service, key));
        };
        let finding = self.object_finding(object)?;
        if finding.level != FindingLevel::Remark {
            return Some(finding);
        }
        (self.model.ready_endpoints(key) == 0 || finding.field == TARGET_PORT)
            .then(|| finding.at_level(FindingLevel::Problem))
    }

    pub(super) fn service_finding(&self, service: &Service) -> Option<Finding> {
        let key = service.metadata.key();
        let endpoints = self.model.ready_endpoints(&key);
        if service.spec.kind == ServiceType::ExternalName || endpoints > 0 && self.is_crowded() {
            return None;
        }
        let args: Args<'_> = &[("service", &name(Kind::Service, &key)), ("count", &endpoints)];
        if service.spec.selector.is_empty() {
            return (endpoints == 0 && key.name != "kubernetes")
                .then(|| self.remark(ServiceDiagnosis::NoSelector, args).field("spec.selector"));
        }
        let mut pods = self.model.pods_of(Kind::Service, &key);
        pods.retain(|pod| !pod.is_terminal());
        let ready: Vec<&Pod> = pods
            .iter()
            .copied()
            .filter(|pod| pod.is_ready() && !pod.metadata.is_terminating())
            .collect();
        let port = self.target_port_finding(service, &ready);
        if endpoints == 0 {
            let recreation = pods.first().and_then(|pod| self.recreation(pod));
            let reason = port
                .or_else(|| self.no_backend(service, pods))
                .or_else(|| self.controller_outage());
            let level = reason.as_ref().map_or(FindingLevel::InProgress, |reason| reason.level);
            // The chain of a Service that waits for a replacement begins with that pod, and leads to the loss.
            let starting = reason
                .as_ref()
                .filter(|_| level == FindingLevel::InProgress && recreation.is_none());
            let replacement = starting.and_then(|reason| {
                let (kind, pod) = reason.object.as_ref().filter(|(kind, _)| *kind == Kind::Pod)?;
                let created = self.creation(self.end(), (*kind, pod))?;
                // A pod that has already been ready is not a replacement. Ignore earlier pods with the same name.
                let was_ready = self.transition(self.end(), pod, Pod::is_ready) > Some(created);
                self.last_endpoint_loss(&key).and((!was_ready).then_some(created))
            });
            // A pod that cannot start keeps the Service down, whatever strategy began the outage.
            let reasons = if level == FindingLevel::Problem {
                [reason, recreation]
            } else {
                [recreation, reason]
            };
            let finding = self
                .in_progress(ServiceDiagnosis::NoEndpoints, args)
                .at_level(level)
                .caused_by(replacement)
                .because(reasons.into_iter().flatten())
                .because(self.endpoint_disruption(&key));
            let condition = if level == FindingLevel::InProgress {
                Condition::Other
            } else {
                Condition::NoEndpoints
            };
            return Some(finding.classified(condition));
        }
        let failing = || {
            let pod =
                self.worst_pod(ready).filter(|finding| finding.level == FindingLevel::Problem)?;
            let finding = self.problem(ServiceDiagnosis::FailingEndpoint, args).because([pod]);
            Some(self.with_shared_overload(finding, &name(Kind::Service, &key), &pods, true))
        };
        worst(port.into_iter().chain(failing()).chain(self.load_balancer(service, args)))
    }

    /// Reports a Service's target port that a ready pod does not listen on. If an unknown program may open
    /// the port, the finding is only a remark, because the verdict assumes that the port is open.
    fn target_port_finding(&self, service: &Service, ready: &[&Pod]) -> Option<Finding> {
        let broken = broken_target_port(self.run, InputKind::of(self.run.plan()), service, ready)?;
        let (pod, target) = (broken.pod, broken.target());
        let is_assumed_open = broken.evidence() == PortEvidence::Undeclared;
        let level = if is_assumed_open { FindingLevel::Remark } else { FindingLevel::Problem };
        let reason = broken.closed.as_ref().map_or_else(
            || {
                let ports = pod.spec.containers.iter().flat_map(|container| &container.ports);
                let ports = list(ports.map(|port| {
                    format!("{} {}", port.name, port.container_port).trim().to_owned()
                }));
                self.problem(
                    ServiceDiagnosis::UnknownPortName,
                    &[("target", &target), ("ports", &ports)],
                )
            },
            |closed| self.closed_port_finding(closed),
        );
        let labels = own_labels(&pod.metadata.labels);
        let args: Args<'_> = &[
            ("service", &name(Kind::Service, &service.metadata.key())),
            ("port", &broken.port.port),
            ("target", &target),
            ("selector", &format_labels(&service.spec.selector)),
            ("pod", &name(Kind::Pod, &pod.metadata.key())),
            ("labels", &labels),
        ];
        let finding = self.problem(ServiceDiagnosis::TargetPort, args).at_level(level);
        let finding = finding.field(TARGET_PORT).because([reason.at_level(level)]);
        // Pods with the same labels are versions of one workload, so the selector is not at fault.
        let mut others = ready.iter().take(MAX_EXAMINED_PODS).filter(|other| {
            other.metadata.labels != pod.metadata.labels
                && own_labels(&other.metadata.labels) != labels
        });
        if is_assumed_open || others.all(|other| self.pod_port_problem(service, other).is_some()) {
            return Some(finding);
        }
        let stranger = self
            .problem(ServiceDiagnosis::OtherWorkload, args)
            .about(Kind::Pod, &pod.metadata.key());
        Some(stranger.field("metadata.labels").because([finding]))
    }

    /// Reports a Service's target port on which `pod` refuses connections.
    pub(super) fn pod_port_problem(&self, service: &Service, pod: &Pod) -> Option<Finding> {
        let finding = self.target_port_finding(service, &[pod]);
        finding.filter(|finding| finding.level == FindingLevel::Problem)
    }

    /// Explains why a Service selects no pods, or why none of its pods is ready.
    fn no_backend(&self, service: &Service, pods: Vec<&Pod>) -> Option<Finding> {
        let (selector, namespace) = (&service.spec.selector, &service.metadata.namespace);
        if let Some(job) = self.run.seen().and_then(|seen| completed_backend(service, seen)) {
            let job = name(Kind::Job, &job.key());
            return Some(self.remark(ServiceDiagnosis::JobCompleted, &[("object", &job)]));
        }
        let kinds = WORKLOAD_KINDS.into_iter().chain([Kind::Pod]);
        let selected =
            kinds.flat_map(|kind| self.model.in_namespace(kind, namespace)).filter(|object| {
                let labels = object.template().map(|template| &template.metadata.labels);
                labels.unwrap_or(&object.meta().labels).contains_all(selector)
            });
        if let Some(workload) = absent_backend(selected) {
            let (kind, key) = (workload.kind(), workload.key());
            if workload.replicas() != Some(0) {
                // A Job that has not created a pod yet has no finding.
                let no_pods = || {
                    self.problem(
                        ServiceDiagnosis::NoPods,
                        &[("selector", &format_labels(selector)), ("namespace", namespace)],
                    )
                };
                return self.object_finding(workload).or_else(|| (kind == Kind::Job).then(no_pods));
            }
            let scaled = self.latest_change(self.end(), (kind, &key), |change| {
                change.old.as_ref().and_then(Object::replicas) != Some(0)
            });
            let remark =
                self.remark(ServiceDiagnosis::ScaledToZero, &[("object", &name(kind, &key))]);
            return Some(remark.about(kind, &key).field("spec.replicas").caused_by(scaled));
        } else if !pods.is_empty() {
            return self.worst_pod(pods);
        }
        let candidates =
            || self.model.of::<Pod>().take(MAX_EXAMINED_PODS).filter(|pod| !pod.is_terminal());
        let is_namesake = |pod: &Pod| pod.metadata.name.starts_with(service.metadata.name.as_str());
        let neighbours = candidates().filter(|pod| pod.metadata.namespace == *namespace);
        let nearest = neighbours.max_by_key(|pod| {
            resemblance(selector, &pod.metadata.labels) + 2 * usize::from(is_namesake(pod))
        });
        let args: Args<'_> = &[("selector", &format_labels(selector)), ("namespace", namespace)];
        let finding =
            match (candidates().find(|pod| pod.metadata.labels.contains_all(selector)), nearest) {
                (Some(pod), _) => self.problem(
                    ServiceDiagnosis::OtherNamespace,
                    &[args, &[("other", &pod.metadata.namespace)]].concat(),
                ),
                (None, Some(pod)) => {
                    let (pod_name, labels) =
                        (name(Kind::Pod, &pod.metadata.key()), own_labels(&pod.metadata.labels));
                    self.problem(
                        ServiceDiagnosis::OtherLabels,
                        &[args, &[("pod", &pod_name), ("labels", &labels)]].concat(),
                    )
                }
                (None, None) => self.problem(ServiceDiagnosis::NoPods, args),
            };
        Some(
            finding
                .field("spec.selector")
                .caused_by(self.last_endpoint_loss(&service.metadata.key())),
        )
    }

    fn load_balancer(&self, service: &Service, args: Args<'_>) -> Option<Finding> {
        let is_balanced = |service: &Service| service.spec.kind == ServiceType::LoadBalancer;
        if !is_balanced(service) || service.ingress().next().is_some() {
            return None;
        } else if ["", "false", "none"]
            .contains(&self.setting("kube-controller-manager.cloud-provider").as_str())
        {
            return Some(self.remark(ServiceDiagnosis::NoCloudProvider, args).field("spec.type"));
        }
        let requested = self.transition(self.end(), &service.metadata.key(), is_balanced);
        let wait = requested.map(|id| self.load_balancer_wait(self.time_of(id)));
        Some(
            self.in_progress(ServiceDiagnosis::AddressPending, args)
                .waiting(wait)
                .caused_by(requested)
                .because(self.controller_outage()),
        )
    }

    /// Reports how many of the selected pods are endpoints, why a pod is not, and why a client cannot reach
    /// them.
    pub(super) fn service_remarks(&self, service: &Service, is_well: bool) -> Vec<Finding> {
        let key = service.metadata.key();
        let (mut pods, endpoints) =
            (self.model.pods_of(Kind::Service, &key), self.model.ready_endpoints(&key));
        pods.retain(|pod| !pod.is_terminal());
        let args: Args<'_> = &[
            ("count", &endpoints),
            ("all", &pods.len()),
            ("selector", &format_labels(&service.spec.selector)),
        ];
        let remark = (endpoints > 0 && !pods.is_empty())
            .then(|| self.remark(ServiceDiagnosis::Endpoints, args));
        // The diagnosis of a large cluster skips Service ports, unless the user asks about a Service.
        let ready: Vec<&Pod>;
        (ready, pods) = pods.into_iter().partition(|pod| pod.is_ready());
        let port =
            (is_well && self.is_crowded()).then(|| self.target_port_finding(service, &ready));
        let mut clients = self.observation.metrics.clients.keys().filter(|client| {
            is_well && self.last_loss(client).is_some_and(|(_, loss)| *loss.told_of() == key)
        });
        let losses = clients.find_map(|client| self.client_problem(client));
        port.flatten()
            .into_iter()
            .chain(losses)
            .chain(
                (self.model.get(Kind::Service, &key).is_some_and(|object| {
                    object.to_json()["spec"]["sessionAffinity"] == "ClientIP"
                }))
                .then(|| {
                    self.remark(ServiceDiagnosis::Affinity, &[]).field("spec.sessionAffinity")
                }),
            )
            .chain(remark.map(|remark| remark.because(self.worst_pod(pods))))
            .collect()
    }

    pub(super) fn ingress_finding(&self, ingress: &Object) -> Option<Finding> {
        let rules = ingress_rules(ingress)?;
        let backend = rules.backends().find_map(|backend| {
            let args: Args<'_> = &[
                ("ingress", &name(Kind::Ingress, &rules.key)),
                ("service", &name(Kind::Service, &backend.service)),
                ("port", &backend.port),
            ];
            let service = self.get::<Service>(&backend.service.namespace, &backend.service.name);
            let reason = match service.filter(|service| {
                service.spec.kind != ServiceType::ExternalName && backend.port_of(service).is_none()
            }) {
                // Skip `use-annotation`, which is not a real port. It tells the AWS Load Balancer Controller
                // to read the backend from an annotation.
                _ if backend.port.to_string() == "use-annotation" => return None,
                Some(service) => self.problem(
                    ServiceDiagnosis::OtherServicePort,
                    &[("ports", &list(service.spec.ports.iter().map(|port| port.port)))],
                ),
                // The verdict accepts an idle Service as long as no client needs it.
                None if self.run.plan().expects_health && service.is_some() => {
                    self.object_finding(self.model.get(Kind::Service, &backend.service)?)?
                }
                None => self.service_problem(&backend.service)?,
            };
            Some(
                self.in_progress(ServiceDiagnosis::Backend, args)
                    .at_level(reason.level)
                    .field("spec.rules.backend")
                    .because([reason]),
            )
        });
        worst(self.class_problem(&rules).into_iter().chain(backend))
    }

    /// Finds an Ingress that no ingress controller handles. If the cluster has no controller at all, this is
    /// only a remark, because manifests usually assume that the cluster provides one.
    pub(super) fn class_problem(&self, rules: &IngressRules) -> Option<Finding> {
        let is_served = ingress_matcher(self.model)(rules);
        if is_served == Some(true) {
            return None;
        }
        let classes = list(self.model.keys(Kind::IngressClass).map(|key| &key.name));
        let class = ObjectKey::new("", rules.class.clone().unwrap_or_default());
        let args: Args<'_> = &[
            ("ingress", &name(Kind::Ingress, &rules.key)),
            ("class", &class.name),
            ("names", &classes),
        ];
        let finding = match &rules.class {
            _ if is_served.is_none() => {
                let class = rules
                    .class
                    .as_ref()
                    .filter(|_| self.model.get(Kind::IngressClass, &class).is_none())
                    .map(|_| {
                        self.remark(ServiceDiagnosis::UnknownClass, args)
                            .because([self.missing(Kind::IngressClass, &class)])
                    });
                self.remark(ServiceDiagnosis::NoController, args).because(class)
            }
            None if classes.is_empty() => self.problem(ServiceDiagnosis::NoClasses, args),
            None => self.problem(ServiceDiagnosis::NoClass, args),
            Some(_) if self.model.get(Kind::IngressClass, &class).is_some() => {
                self.problem(ServiceDiagnosis::OtherController, args)
            }
            Some(_) => self
                .problem(ServiceDiagnosis::UnknownClass, args)
                .because([self.missing(Kind::IngressClass, &class)]),
        };
        Some(finding.field("spec.ingressClassName").about(Kind::Ingress, &rules.key))
    }
}
