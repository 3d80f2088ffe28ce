//! Proposes new values for fields that do not match what they refer to: a port, a label, a name, a key or a
//! limit. A replay shows that a value works, but not that it was meant, so a name must also be similar.

use serde_json::{Value, json};

use crate::api::{Kind, Object, ObjectKey, Pod, Quantity, Resource as _, Service};
use crate::ask::capacity::{MilliResources, is_daemon_or_static_pod};
use crate::ask::remedy::ProposedRemedy;
use crate::ask::survey::{is_control_plane, nodes};
use crate::observe::CommittedState;
use crate::runner::Run;

use super::similar_names::{NameKind, intended_word, is_similar_name};

const POD_SPEC: &str = "/spec/template/spec";
const PROBES: [&str; 3] = ["readinessProbe", "livenessProbe", "startupProbe"];
const WORKLOAD_KINDS: [Kind; 3] = [Kind::Deployment, Kind::StatefulSet, Kind::DaemonSet];
/// The objects that Kubernetes creates itself. They are never suggested for a misspelt name.
const BUILT_IN_NAMES: [&str; 3] = ["default", "kube-root-ca.crt", "kubernetes"];
/// The JSON pointer suffixes of fields that refer to another object by name, with that object's kind.
const REFERENCES: [(&str, Kind); 12] = [
    ("/configMapRef/name", Kind::ConfigMap),
    ("/configMapKeyRef/name", Kind::ConfigMap),
    ("/configMap/name", Kind::ConfigMap),
    ("/secretRef/name", Kind::Secret),
    ("/secretKeyRef/name", Kind::Secret),
    ("/secret/secretName", Kind::Secret),
    ("/persistentVolumeClaim/claimName", Kind::PersistentVolumeClaim),
    ("/serviceAccountName", Kind::ServiceAccount),
    ("/priorityClassName", Kind::PriorityClass),
    ("/service/name", Kind::Service),
    ("/ingressClassName", Kind::IngressClass),
    ("/scaleTargetRef/name", Kind::Deployment),
];

/// A JSON pointer, and the values to try there.
type Proposal = (String, Vec<Value>);

pub(super) struct Corrector<'r> {
    pub(super) run: &'r Run,
    pub(super) model: &'r CommittedState,
    pub(super) object: &'r Object,
    /// The fields that the diagnosis names for the object and its pods.
    pub(super) fields: Vec<&'static str>,
}

/// The ports that a pod's programs listen on. Where that is not known, these are the ports that it declares.
pub(super) fn open_ports(run: &Run, pod: &Pod) -> Vec<i32> {
    let runtime = run.sim().world().runtime(&pod.spec.node_name);
    let runs = runtime.map(|runtime| runtime.container_runs(pod)).unwrap_or_default();
    let modeled = runs.iter().filter_map(|run| run.model.ports.as_deref()).flatten();
    let ports: Vec<i32> = modeled.copied().collect();
    let declared = pod.spec.containers.iter().flat_map(|container| &container.ports);
    if ports.is_empty() { declared.map(|port| port.container_port).collect() } else { ports }
}

/// Lists the strings and numbers in a document, each with its pointer.
fn scalars<'v>(value: &'v Value, pointer: &str, found: &mut Vec<(String, &'v Value)>) {
    if let Value::Object(fields) = value {
        for (key, value) in fields {
            let key = key.replace('~', "~0").replace('/', "~1");
            scalars(value, &format!("{pointer}/{key}"), found);
        }
    } else if let Value::Array(items) = value {
        for (index, item) in items.iter().enumerate() {
            scalars(item, &format!("{pointer}/{index}"), found);
        }
    } else {
        found.push((pointer.to_owned(), value));
    }
}

/// Returns the word that the field at `pointer` was meant to have, unless its `word` is valid.
fn corrected_word(pointer: &str, word: &str, valid: &[String]) -> Option<Value> {
    if valid.iter().any(|other| other == word) {
        return None;
    }
    let valid: Vec<&str> =
        valid.iter().map(String::as_str).filter(|other| !BUILT_IN_NAMES.contains(other)).collect();
    let kind = if pointer.ends_with("KeyRef/key") { NameKind::Key } else { NameKind::Name };
    intended_word(word, &valid, kind).map(Value::from)
}

/// Returns the ports to try instead of `port`, or none if `port` is the number or name of an open port.
fn other_ports(port: &Value, pod: &Pod, open: &[i32]) -> Vec<Value> {
    let mut declared = pod.spec.containers.iter().flat_map(|container| &container.ports);
    let named = declared.find(|declared| port == declared.name.as_str());
    let number = named.map(|declared| i64::from(declared.container_port)).or(port.as_i64());
    let is_open = open.iter().any(|open| Some(i64::from(*open)) == number);
    open.iter().filter(|_| !is_open).take(2).map(|open| json!(open)).collect()
}

fn parse_quantity(value: &Value) -> Option<Quantity> {
    value.as_str()?.parse().ok()
}

impl Corrector<'_> {
    /// The changes to try. Each inner list has the alternatives for one field.
    pub(super) fn corrections(&self) -> Vec<Vec<ProposedRemedy>> {
        // The specifications of these kinds are immutable.
        if [Kind::Pod, Kind::Job, Kind::PersistentVolumeClaim].contains(&self.object.kind()) {
            return Vec::new();
        }
        let (json, mut values) = (self.object.to_json(), Vec::new());
        scalars(&json["spec"], "/spec", &mut values);
        let selector = Service::of(self.object).and_then(|service| self.other_selector(service));
        let pods = self.model.pods_of(self.object.kind(), &self.object.key());
        let pods = selector.as_ref().map_or(pods, |(_, pods)| pods.clone());
        // Use the newest pod, because during a rollout the older pods have an outdated template.
        let pod = pods.into_iter().max_by_key(|pod| pod.metadata.creation_timestamp);
        let mut proposals: Vec<Proposal> = Vec::new();
        proposals.extend(selector.map(|(labels, _)| ("/spec/selector".to_owned(), vec![labels])));
        for (pointer, value) in values {
            let parent = pointer.rsplit_once('/').and_then(|(parent, _)| json.pointer(parent));
            let valid = parent.and_then(|parent| self.valid_words(&pointer, parent));
            let word = valid.and_then(|valid| corrected_word(&pointer, value.as_str()?, &valid));
            let numbers = pod.map(|pod| self.other_numbers(&pointer, value, pod));
            let route = self.other_backend_ports(&json, &pointer, value);
            proposals.push((
                pointer,
                word.into_iter().chain(numbers.into_iter().flatten()).chain(route).collect(),
            ));
        }
        proposals.extend(self.startup_probes(&json));
        self.to_remedies(proposals)
    }

    /// Longer timeouts for the probes that fail.
    pub(super) fn probe_timeouts(&self) -> Vec<Vec<ProposedRemedy>> {
        let (json, mut proposals) = (self.object.to_json(), Vec::new());
        let containers = json.pointer(&format!("{POD_SPEC}/containers")).and_then(Value::as_array);
        for (index, container) in containers.into_iter().flatten().enumerate() {
            for probe in PROBES
                .iter()
                .filter(|probe| self.fields.contains(probe) && container[probe].is_object())
            {
                let timeout = container[probe]["timeoutSeconds"].as_u64().unwrap_or(1);
                let pointer = format!("{POD_SPEC}/containers/{index}/{probe}/timeoutSeconds");
                proposals.push((pointer, vec![json!(timeout.saturating_mul(5))]));
            }
        }
        self.to_remedies(proposals)
    }

    fn to_remedies(&self, proposals: Vec<Proposal>) -> Vec<Vec<ProposedRemedy>> {
        let object = (self.object.kind(), self.object.key());
        let to_remedies = |(pointer, values): Proposal| {
            let set = |value| ProposedRemedy::SetField {
                object: object.clone(),
                pointer: pointer.clone(),
                value,
            };
            values.into_iter().map(set).collect()
        };
        proposals.into_iter().filter(|(_, values)| !values.is_empty()).map(to_remedies).collect()
    }

    fn neighbor(&self, kind: Kind, name: &Value) -> Option<&Object> {
        self.model.get(kind, &ObjectKey::new(self.object.meta().namespace.clone(), name.as_str()?))
    }

    /// The names, keys or label values that the field at `pointer` may refer to.
    fn valid_words(&self, pointer: &str, parent: &Value) -> Option<Vec<String>> {
        let namespace = &self.object.meta().namespace;
        if let Some((_, kind)) = REFERENCES.iter().find(|(end, _)| pointer.ends_with(end)) {
            // If the object existed, a step has deleted it, and its name is not misspelt.
            let name = parent[pointer.rsplit('/').next()?].as_str()?;
            if self
                .run
                .seen()?
                .facts
                .newest(*kind, &ObjectKey::new(namespace.clone(), name))
                .is_some()
            {
                return None;
            }
            let is_near = |key: &&ObjectKey| key.namespace == *namespace || !kind.is_namespaced();
            let names = self.model.keys(*kind).filter(is_near).map(|key| key.name.to_string());
            return (parent["optional"] != true).then(|| names.collect());
        }
        let sources =
            [("/configMapKeyRef/key", Kind::ConfigMap), ("/secretKeyRef/key", Kind::Secret)];
        if let Some((_, kind)) = sources.iter().find(|(end, _)| pointer.ends_with(end)) {
            let source = self.neighbor(*kind, &parent["name"])?.to_json();
            return Some(source["data"].as_object()?.keys().cloned().collect());
        }
        let (path, key) = pointer.rsplit_once('/')?;
        let key = key.replace("~1", "/");
        let labeled: Vec<&Object> = if path.ends_with("/nodeSelector") {
            self.model.all(Kind::Node).collect()
        } else if path.ends_with("/podSelector/matchLabels")
            && path != "/spec/podSelector/matchLabels"
        {
            self.model.all(Kind::Pod).collect()
        } else {
            return None;
        };
        let values =
            labeled.into_iter().filter_map(|object| object.meta().labels.get(key.as_str()));
        Some(values.map(ToString::to_string).collect())
    }

    /// Other values for a port, for the path of a failing probe, and for a limit or request that does not fit.
    fn other_numbers(&self, pointer: &str, value: &Value, pod: &Pod) -> Vec<Value> {
        let is_named = |field: &str| {
            self.fields.contains(&field)
                && pointer.contains(&format!("/{}", field.replace('.', "/")))
        };
        let is_probed = PROBES.into_iter().any(is_named);
        if pointer.ends_with("/targetPort") || is_probed && pointer.ends_with("/port") {
            return other_ports(value, pod, &open_ports(self.run, pod));
        } else if is_probed && pointer.ends_with("/httpGet/path") && value != "/" {
            return vec![json!("/")];
        }
        let Some(amount) = parse_quantity(value) else { return Vec::new() };
        if is_named("resources.limits.memory") {
            let mebibytes = (amount.value() >> 20).max(64);
            return [2, 8]
                .map(|factor| json!(format!("{}Mi", mebibytes.saturating_mul(factor))))
                .into();
        } else if is_named("resources.limits.cpu") {
            let raised = |factor| Quantity::from_milli(amount.milli_value().saturating_mul(factor));
            return [2, 5].map(|factor| json!(raised(factor))).into();
        }
        let resource = pointer.split_once("/resources/requests/").map(|(_, resource)| resource);
        let resource = resource.filter(|_| pod.spec.node_name.is_empty());
        let fitting = resource.and_then(|resource| self.fitting_request(resource, amount));
        // A request that is far too large usually has the wrong unit.
        let text = value.as_str().unwrap_or_default();
        let is_number = |digits: &&str| digits.parse::<u32>().is_ok_and(|number| number >= 50);
        let smaller_unit = match resource.filter(|_| fitting.is_some()) {
            Some("cpu") => Some(text).filter(is_number).map(|cores| json!(format!("{cores}m"))),
            Some(_) => {
                text.strip_suffix("Gi").filter(is_number).map(|size| json!(format!("{size}Mi")))
            }
            None => None,
        };
        smaller_unit.into_iter().chain(fitting).collect()
    }

    /// Returns a smaller resource request with which all replicas fit, if `request` is too large even for an
    /// otherwise empty node.
    fn fitting_request(&self, resource: &str, request: Quantity) -> Option<Value> {
        let workers = nodes(self.model).filter(|node| !is_control_plane(node));
        let free: Vec<i128> = workers
            .map(|node| {
                MilliResources::from_node_free_capacity(node, self.model, is_daemon_or_static_pod)
            })
            .map(|free| free.amount(resource))
            .collect();
        let largest =
            free.iter().copied().max().filter(|max| *max < request.milli_value().into())?;
        // One more pod must fit on a node for a rolling update.
        let replicas = usize::try_from(self.object.replicas().unwrap_or(1)).ok()?;
        let share = largest / i128::try_from(replicas.div_ceil(free.len()) + 1).ok()?;
        match resource {
            "cpu" => Some(json!(format!("{}m", share / 100 * 100))),
            "memory" => Some(json!(format!("{}Mi", ((share / 1_000) >> 26) << 6))),
            _ => None,
        }
    }

    /// Other ports for the backend of an Ingress, or for an ingress rule of a NetworkPolicy.
    fn other_backend_ports(&self, json: &Value, pointer: &str, port: &Value) -> Vec<Value> {
        let mut valid: Vec<i32> = Vec::new();
        if let Some(backend) = pointer.strip_suffix("/port/number") {
            let name = json.pointer(&format!("{backend}/name"));
            let service = name.and_then(|name| Service::of(self.neighbor(Kind::Service, name)?));
            valid.extend(
                service.iter().flat_map(|service| &service.spec.ports).map(|port| port.port),
            );
        } else if pointer.starts_with("/spec/ingress/") && pointer.ends_with("/port") {
            let selector: Option<crate::api::LabelSelector> =
                serde_json::from_value(json["spec"]["podSelector"].clone()).ok();
            let pods = self
                .model
                .in_namespace(Kind::Pod, &self.object.meta().namespace)
                .filter_map(Pod::of);
            let mut pods = pods.filter(|pod| {
                selector.as_ref().is_some_and(|all| all.matches(&pod.metadata.labels))
            });
            valid.extend(pods.next().into_iter().flat_map(|pod| open_ports(self.run, pod)));
        }
        let is_valid = valid.iter().any(|valid| port == valid);
        valid.into_iter().filter(|_| !is_valid).take(2).map(|port| json!(port)).collect()
    }

    /// If a Service selects no workload or several, returns the selector and the pods of the workload that it
    /// was probably intended to select.
    fn other_selector(&self, service: &Service) -> Option<(Value, Vec<&Pod>)> {
        let (meta, selector) = (&service.metadata, &service.spec.selector);
        let workloads =
            WORKLOAD_KINDS.iter().flat_map(|kind| self.model.in_namespace(*kind, &meta.namespace));
        let pods = self.model.in_namespace(Kind::Pod, &meta.namespace);
        let bare = pods.filter(|pod| pod.meta().controller().is_none());
        let all: Vec<&Object> = workloads.chain(bare).collect();
        let labels_of = |object: &'_ Object| {
            object.template().map_or_else(
                || object.meta().labels.clone(),
                |template| template.metadata.labels.clone(),
            )
        };
        if selector.is_empty()
            || all.iter().filter(|one| labels_of(one).contains_all(selector)).count() == 1
        {
            return None;
        }
        // A workload is meant if the Service is named after it, or if it has a value for every label that the
        // selector asks for. One common label, such as the name of the application, is not enough.
        let resemblance = |object: &Object| {
            let labels = labels_of(object);
            let has_values = selector.iter().all(|(key, wanted)| {
                (labels.iter()).any(|(other, value)| {
                    value == wanted || other == key && is_similar_name(wanted, value)
                })
            });
            2 * usize::from(is_similar_name(&meta.name, &object.meta().name))
                + usize::from(has_values)
        };
        let highest = all.iter().map(|object| resemblance(object)).max().filter(|max| *max > 0)?;
        let mut likeliest = all.iter().filter(|object| resemblance(object) == highest);
        let best = likeliest.next().filter(|_| likeliest.next().is_none())?;
        let labels = labels_of(best);
        (!labels.is_empty() && labels != *selector)
            .then(|| (json!(labels), self.model.pods_of(best.kind(), &best.key())))
    }

    /// Gives a container more time to start, if its liveness or startup probe fails. A new startup probe checks
    /// what the liveness probe checks.
    fn startup_probes(&self, json: &Value) -> Vec<Proposal> {
        let containers = json.pointer(&format!("{POD_SPEC}/containers")).and_then(Value::as_array);
        let propose = |(index, container): (usize, &Value)| {
            let pointer = format!("{POD_SPEC}/containers/{index}/startupProbe");
            if let Some(threshold) = container["startupProbe"]["failureThreshold"].as_u64() {
                let values = [3, 20].map(|factor| json!(threshold.saturating_mul(factor))).into();
                return self
                    .fields
                    .contains(&"startupProbe")
                    .then(|| (pointer + "/failureThreshold", values));
            }
            let liveness = container["livenessProbe"].as_object()?;
            let handlers = ["httpGet", "tcpSocket", "exec", "grpc"];
            let (name, handler) =
                liveness.iter().find(|(name, _)| handlers.contains(&name.as_str()))?;
            let probe = json!({name: handler, "periodSeconds": 5, "failureThreshold": 60});
            self.fields.contains(&"livenessProbe").then(|| (pointer, vec![probe]))
        };
        containers.into_iter().flatten().enumerate().filter_map(propose).collect()
    }
}
