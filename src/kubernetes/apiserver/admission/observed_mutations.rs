//! Applies to new pods the same changes that admission made to the pods of a cluster dump.
//!
//! The webhooks of a real cluster are not simulated. Their effect is inferred from the difference between
//! each dumped pod and its template.
//!
//! Simplified: the changes are applied even if the webhook is down and its failure policy is `Ignore`.

use serde::Deserialize as _;
use serde_json::{Value as Json, json};

use crate::api::{Kind, Labels, Namespace, Object, ObjectKey, Pod, Quantity, Str, Uid};
use crate::images::sidecar_injectors::{MESHES, OPT_IN_INJECTORS, SIDECAR_REQUESTS};
use crate::kernel::{OrderedMap, OrderedSet};
use crate::wire::api::StatusReason;

use super::super::status_errors::error_status;
use super::{AdmissionStop, Attributes};

const CONTAINER_LISTS: [&str; 2] = ["initContainers", "containers"];

/// One change to a pod's JSON.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PodEdit {
    /// Adds an item to a list in the spec.
    Add { list: &'static str, item: Json },
    /// Sets a field of the pod, or of the named container, to `to` if its submitted value is `from`.
    Set { container: Option<Str>, path: Vec<String>, from: Json, to: Json },
}

/// The admission mutations and rejections that were inferred from the pods of a cluster dump.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ObservedMutations {
    /// For each workload that has pods: the mutations of its pods, and the sidecar injection labels and
    /// annotations that these mutations already account for.
    pub by_workload: OrderedMap<(Kind, ObjectKey), (Vec<PodEdit>, OrderedSet<String>)>,
    /// The mutations that all workloads of a namespace have in common. They are applied to the other pods in
    /// that namespace.
    pub by_namespace: OrderedMap<Str, Vec<PodEdit>>,
    /// The containers that are injected for each sidecar injection label or annotation, such as
    /// `istio-injection=enabled`.
    pub by_request: OrderedMap<String, Vec<PodEdit>>,
    /// The controllers whose pods are rejected by an admission check that is not in the dump, with the
    /// rejection message.
    pub rejections: OrderedMap<Uid, Str>,
    /// The name and image of each injected container that runs in a ready pod of the dump.
    pub working_containers: OrderedSet<(Str, Str)>,
}

/// Returns the labels and annotations that request sidecar injection, as `key=value`. Returns `None` if
/// injection is disabled by one of them and requested by none.
///
/// Simplified: they are recognized by the naming convention of Istio, Linkerd, Consul, Kuma, Vault and Dapr.
pub fn injection_requests(labels: &Labels, annotations: &Labels) -> Option<OrderedSet<String>> {
    let (mut requests, mut opts_out) = (OrderedSet::new(), false);
    for (key, value) in labels.iter().chain(annotations.iter()) {
        let is_switch =
            ["inject", "injection", "dapr.io/enabled"].iter().any(|end| key.ends_with(end));
        if is_switch && matches!(value.as_str(), "false" | "disabled") {
            opts_out |= !OPT_IN_INJECTORS.iter().any(|domain| key.starts_with(domain));
        } else if is_switch || key == "istio.io/rev" {
            requests.insert(format!("{key}={value}"));
        }
    }
    (!opts_out || !requests.is_empty()).then_some(requests)
}

/// Whether a namespace's injection request is for a service mesh that none of the pod's injection labels or
/// annotations refers to.
fn is_for_another_mesh(request: &str, pod: &Pod) -> bool {
    let mut entries = pod.metadata.labels.iter().chain(pod.metadata.annotations.iter());
    let mesh = MESHES.iter().find(|mesh| request.contains(**mesh));
    mesh.is_some_and(|mesh| !entries.any(|(key, _)| key.contains(*mesh) && key.contains("inject")))
}

/// Raises the resource requests of injected sidecars to the values in the pod's annotations.
fn resize_sidecars(annotations: &Labels, pod: &mut Json) {
    for (name, keys) in SIDECAR_REQUESTS {
        let Some(sidecar) = find_container(pod, name) else { continue };
        for (resource, key) in ["cpu", "memory"].into_iter().zip(keys) {
            let Some(amount) = annotations.get(key) else { continue };
            let path = ["resources", "requests", resource].map(String::from);
            set_amount(sidecar, &path, (&Json::Null, &Json::Null, &json!(amount.as_str())));
        }
    }
}

impl ObservedMutations {
    /// Returns the Deployment or CronJob that owns a pod's controller, or the controller itself if it has no
    /// such owner.
    pub fn workload_of(controller: &Object) -> (Kind, ObjectKey) {
        let meta = controller.meta();
        let parent = meta
            .controller()
            .filter(|owner| matches!(owner.kind, Kind::Deployment | Kind::CronJob));
        let (kind, name) =
            parent.map_or((controller.kind(), &meta.name), |owner| (owner.kind, &owner.name));
        (kind, ObjectKey::new(meta.namespace.clone(), name.clone()))
    }

    /// The changes for a workload's pods, excluding those for sidecar injection that was requested after the
    /// dump.
    pub fn edits_of(&self, workload: &(Kind, ObjectKey)) -> &[PodEdit] {
        let edits = self.by_workload.get(workload).map(|(edits, _)| edits);
        edits.or_else(|| self.by_namespace.get(&workload.1.namespace)).map_or(&[], Vec::as_slice)
    }

    fn select_edits(
        &self,
        call: &Attributes<'_>,
        pod: &Pod,
    ) -> Result<Vec<&PodEdit>, AdmissionStop> {
        let meta = &pod.metadata;
        let mut workload = (Kind::Pod, meta.key());
        if let Some(owner) =
            meta.controller().filter(|owner| !matches!(owner.kind, Kind::Custom(_)))
        {
            if owner.kind == Kind::Node {
                return Ok(Vec::new());
            }
            let key = ObjectKey::new(meta.namespace.clone(), owner.name.clone());
            workload =
                call.find_object(owner.kind, key)?.as_ref().map_or(workload, Self::workload_of);
        }
        let mut edits: Vec<&PodEdit> = self.edits_of(&workload).iter().collect();
        let reflected = self.by_workload.get(&workload).map(|(_, requests)| requests);
        let requests = injection_requests(&meta.labels, &meta.annotations);
        let opts_out = requests.is_none();
        if opts_out || pod.spec.host_network {
            edits.retain(|edit| reflected.is_some() || edit.added_container().is_none());
        }
        if pod.spec.host_network {
            return Ok(edits);
        }
        let mut requests = requests.unwrap_or_default();
        if let Some(namespace) =
            call.get_cached::<Namespace>(&ObjectKey::new("", meta.namespace.clone()))
        {
            let inherited =
                injection_requests(&namespace.metadata.labels, &namespace.metadata.annotations);
            let applies = |request: &String| !opts_out || is_for_another_mesh(request, pod);
            requests.extend(inherited.into_iter().flatten().filter(applies));
        }
        let new =
            requests.iter().filter(|request| reflected.is_none_or(|all| !all.contains(*request)));
        edits.extend(new.filter_map(|request| self.by_request.get(request)).flatten());
        Ok(edits)
    }

    /// Applies the inferred mutations to a new pod after the admission plugins have run. Returns whether any
    /// were applied.
    ///
    /// Errors: the dump shows that pods of this controller are rejected, or the controller must be read from
    /// etcd first.
    pub(super) fn admit(
        &self,
        call: &Attributes<'_>,
        submitted: &Object,
        object: &mut Object,
    ) -> Result<bool, AdmissionStop> {
        let Object::Pod(pod) = submitted else { return Ok(false) };
        if let Some(message) =
            pod.metadata.controller().and_then(|owner| self.rejections.get(&owner.uid))
        {
            return Err(error_status(StatusReason::Forbidden, message.to_string()).into());
        }
        let edits = self.select_edits(call, pod)?;
        if edits.is_empty() {
            return Ok(false);
        }
        let (mut submitted, mut json) = (submitted.to_json(), object.to_json());
        for edit in edits {
            edit.apply(&mut submitted, &mut json);
        }
        resize_sidecars(&pod.metadata.annotations, &mut json);
        let edited = Object::from_json(Kind::Pod, json).map_err(|error| {
            error_status(StatusReason::InternalError, format!("Internal error occurred: {error}"))
        })?;
        if let (Object::Pod(pod), Object::Pod(edited)) = (object, edited) {
            let pod = std::sync::Arc::make_mut(pod);
            (pod.spec, pod.metadata.labels) = (edited.spec.clone(), edited.metadata.labels.clone());
        }
        Ok(true)
    }
}

impl PodEdit {
    /// The name of the container that this edit adds.
    pub fn added_container(&self) -> Option<&str> {
        let PodEdit::Add { list, item } = self else { return None };
        item["name"].as_str().filter(|_| CONTAINER_LISTS.contains(list))
    }

    /// The name of the field that this edit changes in the pod's spec, its metadata or a container.
    pub fn field(&self) -> &str {
        match self {
            PodEdit::Add { list, .. } => list,
            PodEdit::Set { container, path, .. } => {
                path.get(usize::from(container.is_none())).map_or("", String::as_str)
            }
        }
    }

    fn apply(&self, submitted: &mut Json, pod: &mut Json) -> Option<()> {
        match self {
            PodEdit::Add { list, item } => {
                if self.added_container().is_some_and(|name| find_container(pod, name).is_some()) {
                    return None;
                }
                let mut items = pod["spec"][*list].as_array().cloned().unwrap_or_default();
                let declared = submitted["spec"][*list].as_array().cloned().unwrap_or_default();
                if !declared.iter().any(|other| is_same_item(other, item)) {
                    // Remove any equivalent item first, such as a default toleration whose duration differs
                    // from that in the dumped cluster.
                    items.retain(|other| !is_same_item(other, item));
                    items.push(item.clone());
                    pod["spec"][*list] = items.into();
                }
            }
            PodEdit::Set { container, path, from, to } => {
                let (submitted, target) = match container {
                    Some(name) => (find_container(submitted, name)?, find_container(pod, name)?),
                    None => (submitted, pod),
                };
                let declared = path.iter().fold(&*submitted, |json, key| &json[key]);
                if container.is_some() && self.field() == "resources" {
                    return set_amount(target, path, (declared, from, to));
                }
                if declared == from {
                    *field_mut(target, path)? = to.clone();
                    if self.field() == "priorityClassName" {
                        // Remove `priority` and `preemptionPolicy`, so that the Priority plugin derives them
                        // from the new class.
                        let spec = target["spec"].as_object_mut()?;
                        spec.retain(|field, _| field != "priority" && field != "preemptionPolicy");
                    }
                }
            }
        }
        Some(())
    }
}

/// Sets a resource request or limit. If the template or a LimitRange now specifies a different amount, the
/// larger one is used, because the dump does not show which takes precedence.
fn set_amount(
    container: &mut Json,
    path: &[String],
    (declared, from, to): (&Json, &Json, &Json),
) -> Option<()> {
    let amount = |json: &Json| Quantity::deserialize(json).ok().map(|quantity| quantity.nano);
    let is_only_a_default = from.is_null() && !declared.is_null();
    let current = field_mut(container, path).filter(|_| !is_only_a_default)?;
    if amount(current) == amount(from) || amount(current) < amount(to) {
        *current = to.clone();
    }
    let (resources, name) = (&mut container["resources"], path.last()?);
    let request = resources.get("requests")?.get(name)?.clone();
    let limit = resources.get_mut("limits")?.get_mut(name)?;
    if amount(limit) < amount(&request) {
        *limit = request;
    }
    Some(())
}

/// Whether two list items are the same container, gate, toleration or spread constraint.
fn is_same_item(first: &Json, second: &Json) -> bool {
    let keys = [
        "name",
        "conditionType",
        "key",
        "operator",
        "value",
        "effect",
        "topologyKey",
        "whenUnsatisfiable",
    ];
    keys.iter().all(|key| first[key] == second[key])
}

fn find_container<'j>(pod: &'j mut Json, name: &str) -> Option<&'j mut Json> {
    let fields = pod.get_mut("spec")?.as_object_mut()?.iter_mut();
    let lists = fields.filter(|(field, _)| CONTAINER_LISTS.contains(&field.as_str()));
    lists
        .filter_map(|(_, list)| list.as_array_mut())
        .flatten()
        .find(|container| container["name"] == name)
}

/// The field at `path`, which is created if it is absent.
fn field_mut<'j>(json: &'j mut Json, path: &[String]) -> Option<&'j mut Json> {
    path.iter().try_fold(json, |json, key| {
        if json.is_null() {
            *json = json!({});
        }
        Some(json.as_object_mut()?.entry(key.as_str()).or_insert(Json::Null))
    })
}
