//! Finds additional problems that the diagnosis would otherwise report only after the first problem is fixed.

use crate::api::{Kind, Object, Pod, Service};
use crate::simulation_texts::diagnosis::ObjectDiagnosis;

use super::services::{ingress_rules, label_resemblance, resemblance};
use super::{Explainer, Finding, FindingLevel, flatten, name};

/// The number of pods of one object that are examined.
const MAX_PODS: usize = 8;
/// The maximum number of objects examined for further problems, and also of further problems reported.
const MAX_FURTHER_PROBLEMS: usize = 3;

impl Explainer<'_> {
    /// Lists other problems of the findings' objects, skipping root causes that are already reported.
    pub(crate) fn further_problems(&self, findings: &[Finding]) -> Vec<Finding> {
        let problems = findings.iter().filter(|finding| finding.level == FindingLevel::Problem);
        // A client's finding names no object, so take the object from the finding's reasons.
        let objects =
            problems.filter_map(|finding| finding.path().find_map(|part| part.object.as_ref()));
        let objects = objects.filter_map(|(kind, key)| self.model.get(*kind, key));
        let mut known: Vec<_> = flatten(findings)
            .into_iter()
            .map(|(_, finding)| (self.problem_id(finding), finding.text.clone()))
            .collect();
        let candidates =
            objects.take(MAX_FURTHER_PROBLEMS).flat_map(|object| self.problems_of(object));
        let further = candidates.filter(|finding| {
            let Some(root) = finding.root() else { return false };
            // Identify a problem by the deepest finding with a field. The field distinguishes two problems of
            // one workload, and the root cause often has no field.
            let fields = finding
                .path()
                .filter(|part| part.level == FindingLevel::Problem && !part.field.is_empty());
            let id = self.problem_id(fields.last().unwrap_or(root));
            let is_new = known.iter().all(|(other, text)| *other != id && *text != root.text);
            known.push((id, root.text.clone()));
            is_new
        });
        further.take(MAX_FURTHER_PROBLEMS).collect()
    }

    fn problems_of(&self, object: &Object) -> Vec<Finding> {
        if let Some(rules) = ingress_rules(object) {
            let services = rules.backends().flat_map(|backend| {
                let service = self.model.get(Kind::Service, &backend.service);
                let behind = service.map(|service| self.problems_of(service)).unwrap_or_default();
                self.service_problem(&backend.service).into_iter().chain(behind)
            });
            return services.collect();
        } else if object.kind() == Kind::Node || self.is_crowded() {
            return Vec::new();
        }
        let service =
            object.as_kind::<Service>().filter(|service| !service.spec.selector.is_empty());
        let mut pods = self.model.pods_of(object.kind(), &object.key());
        if pods.is_empty() {
            pods.extend(service.and_then(|service| self.intended_pod(service)));
        }
        pods.retain(|pod| !pod.is_terminal() && !pod.metadata.is_terminating());
        let (ready, unready): (Vec<_>, Vec<_>) = pods.into_iter().partition(|pod| pod.is_ready());
        let port = service.and_then(|service| {
            // A program that is still starting, or that crashes, has no open port to compare.
            let is_running = |pod: &&&Pod| {
                let statuses = &pod.status.container_statuses;
                !statuses.is_empty()
                    && statuses
                        .iter()
                        .all(|status| status.state.running.is_some() && status.restart_count == 0)
            };
            let pod = ready.first().or(unready.iter().find(is_running))?;
            Some(self.pod_port_problem(service, pod)?.about(Kind::Service, &object.key()))
        });
        port.into_iter()
            .chain(unready.into_iter().take(MAX_PODS).flat_map(|pod| self.pod_problems(pod)))
            .collect()
    }

    /// The pod that a Service without pods was most likely intended to select: one whose workload has its name,
    /// or that matches every label of its selector at least approximately. One matching label is not enough, because
    /// all components of an application may share it.
    fn intended_pod(&self, service: &Service) -> Option<&Pod> {
        let (meta, selector) = (&service.metadata, &service.spec.selector);
        let is_intended = |pod: &&Pod| {
            let (_, workload) = self.top_controller(&(Kind::Pod, pod.metadata.key()));
            let labels = &pod.metadata.labels;
            workload.name == meta.name
                || selector.iter().all(|(key, wanted)| label_resemblance(key, wanted, labels) > 1)
        };
        let is_mismatch = self.service_finding(service)?.root()?.field == "spec.selector";
        let pods = self.all::<Pod>(&meta.namespace).filter(|pod| is_mismatch && !pod.is_terminal());
        pods.filter(is_intended).max_by_key(|pod| resemblance(selector, &pod.metadata.labels))
    }

    /// The diagnosis of a pod, and what else would keep it from starting.
    fn pod_problems(&self, pod: &Pod) -> Vec<Finding> {
        let key = pod.metadata.key();
        let first = self.object_problem(Kind::Pod, &key);
        // The status of a pod on a failed node is stale.
        if self.is_unattended(&pod.spec.node_name) {
            return first.into_iter().collect();
        }
        let has_started = |name| {
            super::containers_of(pod).any(|(container, status)| {
                container.name == name
                    && (status.state.waiting.is_none() || status.restart_count > 0)
            })
        };
        let containers = pod.spec.init_containers.iter().chain(pod.spec.containers.iter());
        let waiting = containers.filter(|container| !has_started(container.name.as_str()));
        let references = waiting.filter_map(|container| self.missing_reference((pod, container)));
        let states = super::containers_of(pod)
            .filter_map(|(container, status)| self.container_finding((pod, container), status));
        let others =
            self.volume_problem(pod).into_iter().chain(references).chain(states).map(|reason| {
                let finding = self.in_progress(
                    ObjectDiagnosis::SecondProblem,
                    &[("object", &name(Kind::Pod, &key))],
                );
                finding.about(Kind::Pod, &key).because([reason])
            });
        first.into_iter().chain(others).collect()
    }
}
