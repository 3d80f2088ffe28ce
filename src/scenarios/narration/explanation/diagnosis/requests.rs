//! Diagnoses a client's lost requests, and the NetworkPolicies that drop them.

use serde_json::Value;

use crate::api::ingress::IngressRules;
use crate::api::network_policy::PolicyDirection;
use crate::api::service::dns_service_key;
use crate::api::{Kind, LabelSelector, Object, ObjectKey, Pod, Service, Str};
use crate::client_names::client_name;
use crate::fact_sentence::loss_reason_text;
use crate::kernel::{SimTime, Span};
use crate::number_format::{format_count, format_span};
use crate::observe::{FactId, loss_reason_name};
pub(super) use crate::runner::RECENT_LOSS;
use crate::runner::client_losses;
use crate::runtime::MissingAddress;
use crate::simulation_texts::diagnosis::RequestDiagnosis;
use crate::simulation_texts::narration::NarrationMessage;
use crate::traffic::TrafficClient;
use crate::wire::Note;
use crate::wire::network_policy_table::PolicyDenial;
use crate::wire::observer_notes::{RequestLossReason, RequestNote};
use crate::wire::request_failure::FailureReason;

use super::explainer::format_selector;
use super::services::{ingress_rules, own_labels};
use super::{Args, Condition, Explainer, Finding, FindingLevel, list, name};

/// How far back failed requests are counted when explaining a client's current losses.
const RECENT_FAILURES: Span = Span::secs(60);

fn parse_selector(json: &Value) -> Option<LabelSelector> {
    serde_json::from_value(json.clone()).ok().filter(|_| json.is_object())
}

/// Formats the ingress or egress rules of a NetworkPolicy with the field names of the manifest.
fn format_rules(policy: &Value, (field, peers): (&str, &str)) -> String {
    let items = |json: &Value| json.as_array().cloned().unwrap_or_default();
    let peer = |peer: Value| {
        let fields = ["namespaceSelector", "podSelector"].into_iter();
        let selectors = fields.filter_map(|field| {
            Some(format!("{field} {}", format_selector(&parse_selector(&peer[field])?)))
        });
        let block = peer["ipBlock"]["cidr"].as_str().map(|cidr| format!("ipBlock {cidr}"));
        selectors.chain(block).collect::<Vec<_>>().join(" + ")
    };
    let rule = |rule: Value| {
        let ports = items(&rule["ports"])
            .into_iter()
            .map(|port| format!("port {}", port["port"]).replace('"', ""));
        list(items(&rule[peers]).into_iter().map(peer).chain(ports))
    };
    items(&policy["spec"][field]).into_iter().map(rule).collect::<Vec<_>>().join("; ")
}

impl<'r> Explainer<'r> {
    pub(crate) fn last_loss(&self, client: &str) -> Option<(FactId, &'r RequestNote)> {
        self.observation.metrics.clients.get(client)?.lost_between?;
        self.notes(self.end()).find_map(|(id, note)| {
            let Note::Request(request) = note else { return None };
            (request.client == client).then_some((id, &**request))
        })
    }

    /// What the client saw of a lost request, such as a timeout.
    pub(crate) fn describe_loss(&self, request: &RequestNote) -> String {
        match request.lost {
            Some(RequestLossReason::ErrorStatus(status)) => {
                self.text(NarrationMessage::Status, &[("status", &status)])
            }
            reason => reason
                .map_or("", |reason| loss_reason_text(loss_reason_name(reason), self.lang))
                .to_owned(),
        }
    }

    /// States how many requests a client has lost, and when.
    fn loss_count(&self, client: &Str, key: RequestDiagnosis) -> Finding {
        let counts = self.observation.metrics.clients.get(client).cloned().unwrap_or_default();
        let (first, last) = counts.lost_between.unwrap_or_default();
        let reason = self.last_loss(client).map(|(_, request)| self.describe_loss(request));
        let args: Args<'_> = &[
            ("client", &client_name(self.lang, client)),
            ("lost", &format_count(self.lang, counts.lost())),
            ("all", &format_count(self.lang, counts.lost() + counts.served)),
            ("first", &self.time(first)),
            ("last", &self.time(last)),
            ("why", &reason.unwrap_or_default()),
        ];
        self.remark(if counts.lost() == 0 { RequestDiagnosis::NoneLost } else { key }, args)
    }

    /// The latency of a client's answers so far, if there has been a fault that slows requests.
    fn latency_clause(&self, client: &Str) -> Option<String> {
        if !self.run.has_slowing_fault() {
            return None;
        }
        let latency = &self.observation.metrics.clients.get(client)?.latency;
        let percentile = |percent| Some(format_span(self.lang, latency.percentile(percent)?));
        let args: Args<'_> =
            &[("median", &percentile(50)?), ("tail", &percentile(99)?), ("max", &percentile(100)?)];
        Some(self.text(RequestDiagnosis::Latency, args))
    }

    pub(super) fn client_problem(&self, client: &Str) -> Option<Finding> {
        client_losses(self.run, client)?;
        let (id, request) = self.last_loss(client)?;
        let mut reasons = self.loss_reasons(id, request, self.now.saturating_sub(RECENT_FAILURES));
        if let Some(problem) = self.other_service_problem(id, request)
            && reasons.iter().all(|reason| reason.text != problem.text)
        {
            reasons.push(problem);
        }
        let finding = self
            .loss_count(client, RequestDiagnosis::Losing)
            .at_level(FindingLevel::Problem)
            .classified(Condition::RequestsLost);
        let finding = Finding { loss: Some(id), ..finding };
        Some(finding.caused_by(reasons.is_empty().then_some(id)).because(reasons))
    }

    /// The problem of a Service that was deleted, or had no endpoint for one of the client's recent requests. With
    /// only the reason of the last loss, the diagnosis would alternate between two problems.
    fn other_service_problem(&self, id: FactId, last: &RequestNote) -> Option<Finding> {
        let mut clients = self.run.sim().world().clients().iter().map(|traffic| traffic.client());
        let client = clients.find(|client| client.name == last.client)?;
        let was_deleted = |service: &&ObjectKey| {
            self.model.get(Kind::Service, service).is_none()
                && self.observation.facts.newest(Kind::Service, service).is_some()
        };
        if let Some(deleted) =
            [&client.service].into_iter().chain(client.through.iter()).find(was_deleted)
        {
            return self
                .service_problem(deleted)
                .filter(|_| last.lost == Some(RequestLossReason::TimedOut));
        }
        if last.lost == Some(RequestLossReason::NoEndpoint) {
            return None;
        }
        let is_recent = |(id, _): &(FactId, _)| self.now.since(self.time_of(*id)) <= RECENT_LOSS;
        let (other_id, other) = self.notes(id).take_while(is_recent).find_map(|(id, note)| {
            let Note::Request(other) = note else { return None };
            let lacks_endpoint = other.lost == Some(RequestLossReason::NoEndpoint);
            (other.client == last.client && lacks_endpoint).then_some((id, other))
        })?;
        self.loss_reason(other_id, other).filter(|finding| finding.level == FindingLevel::Problem)
    }

    /// What the pod recorded about a lost request, without the present state of the cluster.
    pub(crate) fn recorded_loss_findings(&self, id: FactId) -> Vec<Finding> {
        let Some(Note::Request(request)) = self.note(id) else { return Vec::new() };
        self.pod_failures(id, request, self.time_of(id))
    }

    /// Why a request was lost, if the fact records one. The present state explains only a recent loss.
    pub(super) fn lost_request_findings(&self, id: FactId) -> Vec<Finding> {
        let at = self.time_of(id);
        let Some(Note::Request(request)) = self.note(id) else { return Vec::new() };
        if self.now.since(at) > RECENT_LOSS {
            return self.recorded_loss_findings(id);
        }
        self.loss_reasons(id, request, at)
    }

    /// Explains a lost request, preferably by the failures recorded at the pods since `since`. If the
    /// Service still has a problem, reports that instead, because its finding names the field to change.
    pub(crate) fn loss_reasons(
        &self,
        id: FactId,
        request: &RequestNote,
        since: SimTime,
    ) -> Vec<Finding> {
        // Behind an ingress controller, the Service with the wrong port is the route's and not the client's.
        let is_closed = request
            .failure
            .as_ref()
            .is_some_and(|one| matches!(one.reason, FailureReason::ClosedPort(_)));
        let routed = request.led.as_ref().filter(|_| is_closed);
        if let Some(problem) = routed.and_then(|route| self.service_problem(&route.service)) {
            return vec![problem];
        }
        if let Some(problem) = self.rules_of_deleted_node(request) {
            return vec![problem];
        }
        let current = self.loss_reason(id, request);
        let is_lasting =
            current.as_ref().is_some_and(|finding| finding.level == FindingLevel::Problem);
        let is_lasting = is_lasting && self.service_problem(request.told_of()).is_some();
        // If this request found no endpoint, a pod's recent refusals of other requests do not explain it.
        let lacks_endpoint =
            current.is_some() && request.lost == Some(RequestLossReason::NoEndpoint);
        let recorded = if is_lasting || lacks_endpoint {
            Vec::new()
        } else {
            self.pod_failures(id, request, since)
        };
        if recorded.is_empty() { Vec::from_iter(current) } else { recorded }
    }

    fn missing_address(&self, service: &ObjectKey, missing: &MissingAddress) -> Finding {
        let (text, field, port) = match missing {
            MissingAddress::TcpPort(port) => {
                (RequestDiagnosis::PortNotOffered, "spec.ports", *port)
            }
            MissingAddress::LoadBalancer => (RequestDiagnosis::NoLoadBalancer, "spec.type", 0),
            MissingAddress::InvalidPort(variable) => {
                return self.problem(RequestDiagnosis::InvalidPort, &[("variable", variable)]);
            }
        };
        let args: Args<'_> = &[("service", &name(Kind::Service, service)), ("port", &port)];
        let cause = self.observation.facts.newest(Kind::Service, service);
        self.problem(text, args).about(Kind::Service, service).field(field).caused_by(cause)
    }

    fn loss_reason(&self, id: FactId, request: &RequestNote) -> Option<Finding> {
        let mut clients = self.run.sim().world().clients().iter().map(|traffic| traffic.client());
        let client = clients.find(|client| {
            client.name == request.client && self.run.plan().manual_deployment.is_none()
        })?;
        let service = request.told_of();
        let sent = self.time_of(id).saturating_sub(request.took);
        if let Some(denial) = &request.barred {
            let hops: Vec<&ObjectKey> =
                [&client.service].into_iter().chain(client.through.iter()).collect();
            let caller = hops.windows(2).find(|pair| pair[1] == service).map(|pair| pair[0]);
            let caller = caller
                .and_then(|caller| self.model.pods_of(Kind::Service, caller).into_iter().next());
            let past = self.past_denial(denial, service, sent);
            return Some(past.unwrap_or_else(|| self.policy_denial(denial, caller, service)));
        }
        let address = self.run.sim().world().client_address(&client.name, service);
        let missing = address.and_then(|address| address.missing.as_ref());
        let is_unrouted = request.pod.is_none()
            && matches!(request.lost?, RequestLossReason::Refused | RequestLossReason::TimedOut);
        if let Some((service, missing)) = missing.filter(|_| is_unrouted) {
            return Some(self.missing_address(service, missing));
        }
        let entry_node = || {
            let machine = self.observation.directory.machine_of(request.asked?)?;
            Some(
                self.problem(RequestDiagnosis::EntryNode, &[("node", &machine.name)])
                    .because([self.node_problem(&machine.name)?]),
            )
        };
        let pod = || self.object_problem(Kind::Pod, request.pod.as_ref()?);
        match request.lost? {
            RequestLossReason::NoRule => self.unmatched_url(client),
            RequestLossReason::NoDns => {
                self.service_problem(&dns_service_key()).or_else(entry_node)
            }
            RequestLossReason::Closed => {
                let finding = self.unexposed_service(service, sent);
                Some(finding.about(Kind::Service, service).field("spec.type"))
            }
            RequestLossReason::Pending => {
                self.object_finding(self.model.get(Kind::Service, service)?)
            }
            RequestLossReason::Leaves | RequestLossReason::ErrorStatus(_) => None,
            RequestLossReason::Unavailable | RequestLossReason::BadBackend => {
                let route = request
                    .led
                    .as_ref()
                    .and_then(|route| self.object_problem(route.kind, &route.by));
                route.or_else(|| self.service_problem(service))
            }
            // The Service has recovered since the loss, so its present state does not explain it.
            RequestLossReason::NoEndpoint if self.model.ready_endpoints(service) > 0 => {
                entry_node().or_else(|| self.local_policy(service)).or_else(|| self.write_outage())
            }
            RequestLossReason::NoEndpoint
            | RequestLossReason::NoName
            | RequestLossReason::Refused
            | RequestLossReason::TimedOut => {
                let local = || self.local_policy(service).filter(|_| request.pod.is_none());
                self.service_problem(service)
                    .or_else(pod)
                    .or_else(entry_node)
                    .or_else(local)
                    .or_else(|| self.stale_rules(request, sent))
                    .or_else(|| self.timeout_in_backlog(request))
            }
        }
    }

    /// Reports a request that a node's stale proxy rules sent to a pod that no longer exists.
    fn stale_rules(&self, request: &RequestNote, sent: SimTime) -> Option<Finding> {
        let key = request.pod.as_ref().filter(|key| self.model.get(Kind::Pod, key).is_none())?;
        if let Some(past) = self.past_rules(request, key, sent) {
            return Some(past);
        }
        let proxy = ObjectKey::new("kube-system", "kube-proxy");
        let reason = match self.model.get(Kind::DaemonSet, &proxy) {
            Some(_) => self.object_problem(Kind::DaemonSet, &proxy).or_else(|| self.write_outage()),
            None => Some(self.missing(Kind::DaemonSet, &proxy))
                .filter(|missing| missing.cause.is_some()),
        };
        Some(
            self.problem(RequestDiagnosis::StaleRules, &[("pod", &name(Kind::Pod, key))])
                .because(reason),
        )
    }

    /// Reports stale Service rules if a request entered at a machine whose Node is deleted. The kube-proxy pod is
    /// deleted with the Node, so nothing updates those rules.
    fn rules_of_deleted_node(&self, request: &RequestNote) -> Option<Finding> {
        let pod = request.pod.as_ref().filter(|key| self.model.get(Kind::Pod, key).is_none())?;
        let node = &self.observation.directory.machine_of(request.asked?)?.name;
        let deleted = self.node_problem(node)?;
        if deleted.condition != Condition::NodeDeleted {
            return None;
        }
        let entry = self.problem(RequestDiagnosis::EntryNode, &[("node", node)]).because([deleted]);
        Some(
            self.problem(RequestDiagnosis::StaleRules, &[("pod", &name(Kind::Pod, pod))])
                .because([entry]),
        )
    }

    fn local_policy(&self, key: &ObjectKey) -> Option<Finding> {
        let service = self.get::<Service>(&key.namespace, &key.name)?;
        let policies = [
            ("spec.externalTrafficPolicy", service.keeps_outside_local()),
            ("spec.internalTrafficPolicy", service.keeps_inside_local()),
        ];
        let (field, _) = policies.into_iter().find(|(_, is_local)| *is_local)?;
        let finding = self.problem(
            RequestDiagnosis::LocalOnly,
            &[("service", &name(Kind::Service, key)), ("field", &field)],
        );
        Some(finding.about(Kind::Service, key).field(field))
    }

    /// Compares a client's URL with the rules of the Ingresses.
    fn unmatched_url(&self, client: &TrafficClient) -> Option<Finding> {
        let url = client.url.as_ref()?;
        let ingresses: Vec<IngressRules> =
            self.model.all(Kind::Ingress).filter_map(ingress_rules).collect();
        let matches = |rules: &&IngressRules| {
            rules.default.is_some()
                || rules.paths.iter().any(|rule| rule.fits(&url.host, &url.path).is_some())
        };
        if let Some(rules) = ingresses.iter().find(matches) {
            return self
                .class_problem(rules)
                .map(|finding| finding.at_level(FindingLevel::Problem));
        }
        let nearest = ingresses
            .iter()
            .rev()
            .max_by_key(|rules| rules.paths.iter().any(|rule| rule.host == url.host))?;
        let rules = list(
            nearest
                .paths
                .iter()
                .map(|rule| format!("{}{} ({:?})", rule.host, rule.path, rule.kind)),
        );
        let args: Args<'_> = &[
            ("url", &format!("{}{}", url.host, url.path)),
            ("ingress", &name(Kind::Ingress, &nearest.key)),
            ("rules", &rules),
        ];
        Some(
            self.problem(RequestDiagnosis::NoRule, args)
                .about(Kind::Ingress, &nearest.key)
                .field("spec.rules"),
        )
    }

    /// Compares what a policy allows with the connection that it dropped.
    pub(super) fn policy_denial(
        &self,
        denial: &PolicyDenial,
        caller: Option<&Pod>,
        service: &ObjectKey,
    ) -> Finding {
        let policy = self
            .model
            .get(Kind::NetworkPolicy, &denial.policy)
            .map(Object::to_json)
            .unwrap_or_default();
        let (field, direction) = match denial.direction {
            PolicyDirection::Ingress => ("spec.ingress", ("ingress", "from")),
            PolicyDirection::Egress => ("spec.egress", ("egress", "to")),
        };
        let service = if denial.by_name { dns_service_key() } else { service.clone() };
        let (slices, rules) = (self.model.slices_of(&service), format_rules(&policy, direction));
        let args: Args<'_> = &[
            ("policy", &name(Kind::NetworkPolicy, &denial.policy)),
            ("field", &field),
            ("rules", &rules),
            ("service", &name(Kind::Service, &service)),
            ("ports", &list(slices.iter().flat_map(|slice| &slice.ports).map(|port| port.port))),
        ];
        let caller =
            caller.filter(|_| !rules.is_empty() && denial.direction == PolicyDirection::Ingress);
        let caller = caller.map(|pod| {
            self.remark(
                RequestDiagnosis::Caller,
                &[
                    ("labels", &own_labels(&pod.metadata.labels)),
                    ("namespace", &pod.metadata.namespace),
                ],
            )
        });
        let finding = self.problem(
            if rules.is_empty() { RequestDiagnosis::DeniesAll } else { RequestDiagnosis::Denies },
            args,
        );
        let cause = self.observation.facts.newest(Kind::NetworkPolicy, &denial.policy);
        finding
            .about(Kind::NetworkPolicy, &denial.policy)
            .field(field)
            .caused_by(cause)
            .because(caller)
    }

    pub(super) fn policy_remark(&self, policy: &Object) -> Option<Finding> {
        let selector = parse_selector(&policy.to_json()["spec"]["podSelector"]).unwrap_or_default();
        let pods = self
            .all::<Pod>(&policy.meta().namespace)
            .filter(|pod| selector.matches(&pod.metadata.labels));
        let mut clients = self
            .observation
            .metrics
            .clients
            .keys()
            .filter_map(|client| self.client_problem(client));
        let blocked = clients
            .find(|finding| finding.deepest().object == Some((Kind::NetworkPolicy, policy.key())));
        let args: Args<'_> = &[("selector", &format_selector(&selector)), ("count", &pods.count())];
        Some(blocked.unwrap_or_else(|| {
            self.remark(RequestDiagnosis::Isolates, args).field("spec.podSelector")
        }))
    }

    pub(super) fn client_findings(&self, client: &Str) -> Vec<Finding> {
        if let Some(problem) = self.client_problem(client) {
            return vec![problem];
        }
        let failures = self
            .last_loss(client)
            .map(|(id, request)| self.pod_failures(id, request, SimTime::ZERO));
        let mut summary = self.loss_count(client, RequestDiagnosis::LostEarlier);
        summary.text += &self.latency_clause(client).unwrap_or_default();
        let mut remarks = vec![summary.because(failures.unwrap_or_default())];
        // Look for the delay in detecting a node failure, because requests to a failed node are lost until
        // the node controller marks it as not ready.
        let detection = self.last_loss(client).and_then(|(loss, _)| {
            let (fault, end) =
                (self.observation.facts.causes(loss).next()?, self.time_of(loss) + RECENT_LOSS);
            let marks = self
                .changes(self.end())
                .take_while(|(id, _)| *id > fault)
                .filter(|(id, _)| self.time_of(*id) <= end);
            marks
                .filter_map(|(id, _)| self.node_detection(id))
                .find(|step| step.cause == Some(fault))?
                .waits
                .pop()
        });
        remarks.extend(
            detection
                .map(|wait| self.remark(RequestDiagnosis::UntilDetected, &[]).waiting(Some(wait))),
        );
        if !self.control_plane_problems().is_empty() {
            remarks.push(self.remark(RequestDiagnosis::NoControlPlaneNeeded, &[]));
        }
        remarks
    }
}
