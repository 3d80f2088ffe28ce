//! Validation of older Kubernetes versions: the values that they also reject, and the disabled
//! fields that they silently drop.
//!
//! The rules of each kind are those of the newest version. A rule that became milder lives on here,
//! behind the feature gate that made it so; so do kinds and fields that came later.
//!
//! Simplified: a change of a stored object is held to the newest rules only, and keeps all its fields.
//! Source: kubernetes/kubernetes:pkg/features/kube_features.go; pkg/api/pod/util.go `DropDisabledPodFields`.

use std::sync::Arc;

use serde_json::Value;

use crate::api::name_syntax::is_dns1035_label;
use crate::api::pod::RestartPolicy;
use crate::api::{Kind, Object, PodSpec};

use super::{FieldError, object_meta};

/// The feature gates that made a rule milder, or brought a kind or a field; all are on in the newest
/// version.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Gates {
    /// `RelaxedServiceNameValidation`: the name of a Service may begin with a digit.
    pub relaxed_service_names: bool,
    /// `HPAScaleToZero`: an autoscaler may go down to no pods at all.
    pub scale_to_zero: bool,
    /// `HPAConfigurableTolerance`: an autoscaler may have a tolerance of its own.
    pub own_tolerance: bool,
    /// `PodLevelResources`: a pod may ask for resources as a whole.
    pub pod_level_resources: bool,
    /// `ContainerRestartRules`: a container may have a restart policy and rules of its own.
    pub restart_rules: bool,
    /// `RestartAllContainersOnContainerExits`: such a rule may start the whole pod anew.
    pub restart_all: bool,
    /// `DynamicResourceAllocation`: there are claims to devices.
    pub device_claims: bool,
    /// `VolumeAttributesClass`: there is that kind.
    pub attributes_classes: bool,
    /// `MutatingAdmissionPolicy`: there are such policies and their bindings.
    pub mutating_policies: bool,
    /// `ClusterTrustBundle`: there is that kind.
    pub trust_bundles: bool,
    /// `PodCertificateRequest`: there is that kind.
    pub pod_certificates: bool,
}

impl Gates {
    /// All on, or all off.
    #[must_use]
    pub const fn all(on: bool) -> Gates {
        Gates {
            relaxed_service_names: on,
            scale_to_zero: on,
            own_tolerance: on,
            pod_level_resources: on,
            restart_rules: on,
            restart_all: on,
            device_claims: on,
            attributes_classes: on,
            mutating_policies: on,
            trust_bundles: on,
            pod_certificates: on,
        }
    }

    /// Whether objects of a kind can be made.
    #[must_use]
    pub fn serve(self, kind: Kind) -> bool {
        let later: [(bool, &[Kind]); 5] = [
            (
                self.device_claims,
                &[
                    Kind::DeviceClass,
                    Kind::ResourceClaim,
                    Kind::ResourceClaimTemplate,
                    Kind::ResourceSlice,
                ],
            ),
            (self.attributes_classes, &[Kind::VolumeAttributesClass]),
            (
                self.mutating_policies,
                &[Kind::MutatingAdmissionPolicy, Kind::MutatingAdmissionPolicyBinding],
            ),
            (self.trust_bundles, &[Kind::ClusterTrustBundle]),
            (self.pod_certificates, &[Kind::PodCertificateRequest]),
        ];
        later.iter().all(|(is_on, kinds)| *is_on || !kinds.contains(&kind))
    }

    /// Takes the fields whose gates are off out of a new object.
    pub fn drop_disabled(self, object: &mut Object) {
        if self == Gates::all(true) {
            return;
        }
        if let (Object::HorizontalPodAutoscaler(scaler), false) = (&mut *object, self.own_tolerance)
            && let Some(behavior) = &mut Arc::make_mut(scaler).spec.behavior
        {
            let rules = [&mut behavior.scale_up, &mut behavior.scale_down].into_iter().flatten();
            rules.for_each(|rules| rules.tolerance = None);
        }
        // Simplified: a template keeps them; the pods that are made of it lose them.
        let Object::Pod(pod) = object else { return };
        let mut spec = PodSpec::clone(&pod.spec);
        if !self.pod_level_resources {
            spec.rest.set("resources", None);
        }
        if !self.restart_rules {
            drop_restart_rules(&mut spec);
        }
        // A spec that loses nothing stays shared with its template.
        if *pod.spec != spec {
            Arc::make_mut(pod).spec = spec.into();
        }
    }
}

/// Only sidecars keep their policy; they were there before.
///
/// Source: `dropContainerRestartRules`.
fn drop_restart_rules(spec: &mut PodSpec) {
    let lists =
        [("initContainers", &mut spec.init_containers), ("containers", &mut spec.containers)];
    for (list, containers) in lists {
        let stays = |own: &RestartPolicy| list == "initContainers" && *own == RestartPolicy::Always;
        let mut all = containers.to_vec();
        all.iter_mut().for_each(|own| own.restart_policy = own.restart_policy.filter(stays));
        *containers = all.into();
        let mut left = spec.rest.get(list).cloned();
        let each = left.iter_mut().filter_map(Value::as_array_mut).flatten();
        for fields in each.filter_map(Value::as_object_mut) {
            fields.remove("restartPolicyRules");
        }
        spec.rest.set(list, left);
    }
}

/// The rules of containers that would start the whole pod anew.
fn check_actions(spec: &PodSpec, path: &str, errors: &mut Vec<FieldError>) {
    for list in ["initContainers", "containers"] {
        for (container, own) in super::items(spec.rest.get(list)) {
            for (place, rule) in super::items(own.get("restartPolicyRules")) {
                let action = super::text(rule, "action");
                if action == "RestartAllContainers" {
                    let path =
                        format!("{path}.{list}[{container}].restartPolicyRules[{place}].action");
                    errors.push(FieldError::not_supported(path, action, &["Restart"]));
                }
            }
        }
    }
}

/// Everything that is wrong with a new object only where a gate is off.
#[must_use]
pub fn older(object: &Object, gates: Gates) -> Vec<FieldError> {
    let mut errors = Vec::new();
    let name = &object.meta().name;
    if let Object::Service(_) = object
        && !gates.relaxed_service_names
        && !is_dns1035_label(name)
    {
        errors.push(FieldError::invalid_text("metadata.name", name, object_meta::DNS1035));
    }
    if let Object::HorizontalPodAutoscaler(scaler) = object
        && !gates.scale_to_zero
        && scaler.spec.min_replicas == 0
    {
        let why = "must be greater than or equal to 1";
        errors.push(FieldError::invalid("spec.minReplicas", "0", why));
    }
    if let Some(spec) = object.pod_spec().filter(|_| gates.restart_rules && !gates.restart_all) {
        let path = if object.kind() == Kind::Pod { "spec" } else { "spec.template.spec" };
        check_actions(spec, path, &mut errors);
    }
    errors
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::validation::create;
    use crate::api::{ObjectMeta, Service};
    use serde_json::json;

    const OLD: Gates = Gates::all(false);
    const NEW: Gates = Gates::all(true);

    #[test]
    fn what_came_later_is_dropped_or_not_served() {
        let rules = json!([{"action": "RestartAllContainers", "exitCodes": {"operator": "In", "values": [3]}}]);
        let container = json!({"name": "c", "image": "x", "restartPolicy": "Never", "restartPolicyRules": rules});
        let spec = json!({"resources": {"requests": {"cpu": "1"}}, "containers": [container]});
        let pod = Object::from_json(Kind::Pod, json!({"spec": spec})).expect("a pod");
        let kept = |gates: Gates| {
            let mut own = pod.clone();
            gates.drop_disabled(&mut own);
            let json = own.to_json();
            ["resources", "containers/0/restartPolicy", "containers/0/restartPolicyRules"]
                .map(|field| json.pointer(&format!("/spec/{field}")).is_some())
        };
        assert_eq!((kept(NEW), kept(OLD)), ([true; 3], [false; 3]));
        assert_eq!(
            (older(&pod, NEW).len(), older(&pod, Gates { restart_all: false, ..NEW }).len()),
            (0, 1)
        );
        assert!(
            NEW.serve(Kind::DeviceClass) && OLD.serve(Kind::Pod) && !OLD.serve(Kind::DeviceClass)
        );
    }

    #[test]
    fn what_became_allowed_is_refused_only_where_its_gate_is_off() {
        let spec = serde_json::from_value(json!({"ports": [{"port": 80}]})).expect("a spec");
        let metadata = ObjectMeta::named("default", "1web");
        let service = Service { metadata, spec };
        let queue = json!({"metric": {"name": "queue"}, "target": {"type": "Value", "value": 5}});
        let scaler = json!({
            "metadata": {"name": "web", "namespace": "default"},
            "spec": {
                "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"},
                "minReplicas": 0, "maxReplicas": 3,
                "metrics": [{"type": "External", "external": queue}],
            },
        });
        let scaler = Object::from_json(Kind::HorizontalPodAutoscaler, scaler).expect("a scaler");
        for (mut object, path) in
            [(Object::from(service), "metadata.name"), (scaler, "spec.minReplicas")]
        {
            object.complete();
            assert_eq!(create(&object), []);
            assert_eq!(older(&object, NEW), []);
            let refused = older(&object, OLD);
            assert_eq!(refused.first().map(|error| error.path.as_str()), Some(path));
        }
    }
}
