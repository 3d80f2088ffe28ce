//! Diagnoses a host name that a program reports it cannot resolve or reach.

use serde_json::Value;

use crate::api::service::dns_service_key;
use crate::api::{ConfigMap, Kind, ObjectKey, Pod, Service, Str};
use crate::simulation_texts::diagnosis::{ObjectDiagnosis, PodDiagnosis, ReferenceDiagnosis};
use crate::wire::Note;
use crate::wire::network_policy_table::PolicyDenial;

use super::containers::PodContainer;
use super::{Args, Explainer, Finding, containers_of, list, name};

/// The maximum number of ready pods that the cluster's diagnosis examines for failing to reach a Service.
const MAX_WAITING_PODS: usize = 16;

/// The text that wget, nc, curl, nslookup, nginx and Go programs print before a name that does not resolve.
const LOOKUP_ERRORS: [&str; 6] = [
    "bad address '",
    "Could not resolve host: ",
    "can't find ",
    "can't resolve '",
    "host not found in upstream \"",
    ": lookup ",
];

fn unresolved_host(line: &str) -> Option<&str> {
    let (_, rest) = LOOKUP_ERRORS.iter().find_map(|error| line.split_once(error))?;
    let host = rest.split(|ch: char| !ch.is_alphanumeric() && !".-_".contains(ch)).next();
    host.filter(|host| !host.is_empty())
}

impl Explainer<'_> {
    /// Explains why the host name or address in a container's log line does not resolve to a Service.
    pub(super) fn lookup_problem(&self, id: PodContainer<'_>, line: &str) -> Option<Finding> {
        let (pod, _) = id;
        let spec = &self.model.get(Kind::Pod, &pod.metadata.key())?.to_json()["spec"];
        let mut aliases = spec["hostAliases"].as_array().into_iter().flatten();
        let is_in_line = |alias: &&Value| alias["ip"].as_str().is_some_and(|ip| line.contains(ip));
        if let Some(alias) = aliases.find(is_in_line) {
            let names = list(alias["hostnames"].as_array()?.iter().filter_map(Value::as_str));
            let finding = self.problem(
                ReferenceDiagnosis::HostAlias,
                &[("names", &names), ("ip", &alias["ip"].as_str()?)],
            );
            return Some(finding.field("spec.hostAliases"));
        }
        let host = unresolved_host(line)?;
        // Strip `.cluster.local` to get the original short name. BusyBox's nslookup tries a short name in
        // every search domain, and this domain is the last.
        let short_name = host.strip_suffix(".cluster.local").filter(|name| !name.contains('.'));
        let host = short_name.unwrap_or(host);
        let Some((hostname, key)) = self.parse_cluster_name(host, &pod.metadata.namespace) else {
            let is_inside = host.trim_end_matches('.').ends_with(".cluster.local");
            let text = if is_inside {
                ReferenceDiagnosis::MalformedName
            } else {
                ReferenceDiagnosis::OutsideName
            };
            return Some(self.problem(text, &[("host", &host)]));
        };
        // Source: kubernetes.io/docs/concepts/services-networking/dns-pod-service, "Pod's DNS Policy".
        let policy = spec["dnsPolicy"].as_str().unwrap_or("ClusterFirst");
        if policy == "Default" || policy == "ClusterFirst" && spec["hostNetwork"] == true {
            let key = if policy == "Default" {
                ReferenceDiagnosis::NodeResolver
            } else {
                ReferenceDiagnosis::HostNetworkResolver
            };
            return Some(self.problem(key, &[]).field("spec.dnsPolicy"));
        }
        if short_name.is_some() && self.model.get(Kind::Service, &key).is_some() {
            return Some(self.problem(
                ReferenceDiagnosis::ShortLookup,
                &[("host", &host), ("ns", &key.namespace)],
            ));
        }
        let denial = self.denials(pod, &key).into_iter().find(|denial| denial.by_name);
        let reason = denial
            .map(|denial| self.policy_denial(&denial, None, &key))
            .or_else(|| self.pod_name_problem(host, hostname?, &key))
            .or_else(|| self.service_problem(&key))
            .or_else(|| self.service_problem(&dns_service_key()))?;
        let finding = match self.source_of_value(id, host) {
            Some(source) => self
                .problem(ReferenceDiagnosis::LooksUpFrom, &[("host", &host), ("source", &source)]),
            None => self.problem(ReferenceDiagnosis::LooksUp, &[("host", &host)]),
        };
        Some(finding.because([reason]))
    }

    /// Diagnoses the Service that a pod in `namespace` depends on, and returns the name to show for it. The
    /// runtime reads a host `A.B` as the Service `A` in the namespace `B`, but it may be `POD.SERVICE`.
    pub(super) fn dependency_problem(
        &self,
        namespace: &Str,
        service: &ObjectKey,
    ) -> (String, Option<Finding>) {
        let host = format!("{}.{}", service.name, service.namespace);
        match self.parse_cluster_name(&host, namespace) {
            Some((Some(hostname), key)) => {
                let problem = self.pod_name_problem(&host, hostname, &key);
                (host.clone(), problem.or_else(|| self.service_problem(&key)))
            }
            Some((None, _)) | None => (name(Kind::Service, service), self.service_problem(service)),
        }
    }

    /// Splits `[POD.]SERVICE[.NAMESPACE[.svc[.cluster.local]]]` into the pod's host name and the Service.
    fn parse_cluster_name<'h>(
        &self,
        host: &'h str,
        namespace: &Str,
    ) -> Option<(Option<&'h str>, ObjectKey)> {
        let host = host.trim_end_matches('.');
        let (rest, is_qualified) =
            match host.trim_end_matches(".cluster.local").strip_suffix(".svc") {
                Some(rest) => (rest, true),
                None => (host, false),
            };
        let exists = |kind, namespace: &str, name: &str| {
            self.model.get(kind, &ObjectKey::new(namespace, name)).is_some()
        };
        let is_namespace = |name| is_qualified || exists(Kind::Namespace, "", name);
        let is_pod_name = |pod, service| {
            !exists(Kind::Namespace, "", service)
                && (exists(Kind::Service, namespace, service) || exists(Kind::Pod, namespace, pod))
        };
        let (hostname, service, namespace) = match rest.split('.').collect::<Vec<_>>()[..] {
            [service] => (None, service, namespace.as_str()),
            [pod, service] if is_pod_name(pod, service) => (Some(pod), service, namespace.as_str()),
            [service, namespace] if is_namespace(namespace) => (None, service, namespace),
            [pod, service, namespace] if is_namespace(namespace) => (Some(pod), service, namespace),
            _ => return None,
        };
        Some((hostname, ObjectKey::new(namespace, service)))
    }

    /// Explains why the pod with this host name has no record under a Service.
    ///
    /// Source: kubernetes.io/docs/concepts/services-networking/dns-pod-service, "Pod's hostname and subdomain
    /// fields".
    fn pod_name_problem(&self, host: &str, hostname: &str, key: &ObjectKey) -> Option<Finding> {
        let service = self.get::<Service>(&key.namespace, &key.name)?;
        let field = |pod: &Pod, name| Some(pod.spec.rest.get(name)?.as_str()?.to_owned());
        let mut pods = self.all::<Pod>(&key.namespace);
        let Some(pod) = pods.find(|pod| {
            field(pod, "hostname").as_deref().unwrap_or(&pod.metadata.name) == hostname
        }) else {
            return Some(self.missing(Kind::Pod, &ObjectKey::new(key.namespace.clone(), hostname)));
        };
        let subdomain = field(pod, "subdomain").unwrap_or_default();
        let args: Args<'_> = &[
            ("host", &host),
            ("pod", &name(Kind::Pod, &pod.metadata.key())),
            ("service", &key.name),
            ("subdomain", &subdomain),
        ];
        if key.name != subdomain {
            let finding = self.problem(ReferenceDiagnosis::OtherSubdomain, args);
            Some(finding.about(Kind::Pod, &pod.metadata.key()).field("spec.subdomain"))
        } else if !service.spec.is_headless() {
            Some(
                self.problem(ReferenceDiagnosis::NotHeadless, args)
                    .about(Kind::Service, key)
                    .field("spec.clusterIP"),
            )
        } else {
            self.object_problem(Kind::Pod, &pod.metadata.key())
        }
    }

    /// The policies that now keep a pod from reaching the ports of a Service.
    fn denials(&self, pod: &Pod, key: &ObjectKey) -> Vec<PolicyDenial> {
        let runtime = self.run.sim().world().runtime(&pod.spec.node_name);
        let ports = self
            .get::<Service>(&key.namespace, &key.name)
            .into_iter()
            .flat_map(|service| &service.spec.ports);
        ports.filter_map(|port| runtime?.service_denial(pod, (key, port.port))).collect()
    }

    /// Reports a Service that a running container has failed to reach, as long as the cause persists. Only a
    /// container's first failure is recorded.
    pub(super) fn lasting_dependency(&self, pod: &Pod) -> Option<Finding> {
        let starts = containers_of(pod).filter_map(|(_, status)| status.state.running.as_ref());
        let (since, key) = (starts.map(|running| running.started_at.0).min()?, pod.metadata.key());
        let mut notes = self.notes(self.end()).take_while(|(id, _)| self.time_of(*id) >= since);
        notes.find_map(|(id, note)| {
            let Note::Waits { pod: waiting, container, service, barred } = note else {
                return None;
            };
            // Only running containers count: a finished init container has reached its dependency.
            containers_of(pod).find(|(_, status)| {
                *waiting == key && status.name == *container && status.state.running.is_some()
            })?;
            let (dependency, problem) = self.dependency_problem(&key.namespace, service);
            let reason = if barred.is_some() {
                let denial = self.denials(pod, service).into_iter().next()?;
                self.policy_denial(&denial, Some(pod), service)
            } else {
                // If the Service has had endpoints since then, the recorded failure is stale.
                problem.filter(|_| self.last_endpoint_loss(service) < Some(id))?
            };
            let args: Args<'_> = &[("service", &dependency)];
            Some(self.in_progress(PodDiagnosis::AwaitsService, args).because([reason]))
        })
    }

    /// Reports the latest pod that is ready although it cannot reach a Service.
    pub(crate) fn blocked_pod(&self) -> Option<Finding> {
        let waiting = self.notes(self.end()).filter_map(|(_, note)| {
            let Note::Waits { pod, .. } = note else { return None };
            self.get::<Pod>(&pod.namespace, &pod.name).filter(|pod| pod.is_ready())
        });
        waiting.take(MAX_WAITING_PODS).find_map(|pod| {
            let (key, reason) = (pod.metadata.key(), self.lasting_dependency(pod)?);
            let args: Args<'_> = &[("pod", &name(Kind::Pod, &key)), ("problem", &reason.text)];
            Some(
                self.remark(ObjectDiagnosis::ReadyButBlocked, args)
                    .about(Kind::Pod, &key)
                    .because(reason.reasons),
            )
        })
    }

    /// The environment variable or ConfigMap key from which a container gets `text`.
    fn source_of_value(&self, (pod, container): PodContainer<'_>, text: &str) -> Option<String> {
        let variable = container.env.iter().find(|variable| variable.value.contains(text));
        let maps = self.all::<ConfigMap>(&pod.metadata.namespace);
        let mut keys =
            maps.filter(|map| pod.uses(Kind::ConfigMap, &map.metadata.name)).filter_map(|map| {
                let (key, _) = map.data.iter().find(|(_, value)| value.contains(text))?;
                Some(format!("{}, data.{key}", name(Kind::ConfigMap, &map.metadata.key())))
            });
        variable.map(|variable| format!("env {}", variable.name)).or_else(|| keys.next())
    }
}
