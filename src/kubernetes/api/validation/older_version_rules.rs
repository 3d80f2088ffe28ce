//! Validation for older Kubernetes versions, which have stricter rules and silently drop disabled fields.
//!
//! Each kind's own validation follows the newest version. Rules that were later relaxed, and kinds and fields
//! that were added later, are handled here by feature gate.
//!
//! Simplified: updates use only the newest rules and drop no fields.
//! Source: kubernetes/kubernetes:pkg/features/kube_features.go; pkg/api/pod/util.go `DropDisabledPodFields`.

use std::sync::Arc;

use serde_json::Value;

use crate::api::name_syntax::is_dns1035_label;
use crate::api::pod::RestartPolicy;
use crate::api::{Kind, Object, PodSpec};

use super::{FieldError, object_meta};

/// The feature gates that relaxed a rule or added a kind or field. All are on in the newest version.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ValidationGates {
    /// `RelaxedServiceNameValidation`: the name of a Service may begin with a digit.
    pub relaxed_service_names: bool,
    /// `HPAScaleToZero`: an autoscaler can scale to zero replicas.
    pub scale_to_zero: bool,
    /// `HPAConfigurableTolerance`: an autoscaler can set its own tolerance.
    pub own_tolerance: bool,
    /// `PodLevelResources`: a pod can set pod-level resources.
    pub pod_level_resources: bool,
    /// `ContainerRestartRules`: a container can set its own restart policy and rules.
    pub restart_rules: bool,
    /// `RestartAllContainersOnContainerExits`: a restart rule can restart all containers.
    pub restart_all: bool,
    /// `DynamicResourceAllocation`: enables ResourceClaims and related kinds.
    pub device_claims: bool,
    /// The `VolumeAttributesClass` feature gate, which enables the VolumeAttributesClass API.
    pub attributes_classes: bool,
    /// `MutatingAdmissionPolicy`: enables these policies and their bindings.
    pub mutating_policies: bool,
    /// The `ClusterTrustBundle` feature gate, which enables the ClusterTrustBundle API.
    pub trust_bundles: bool,
    /// The `PodCertificateRequest` feature gate, which enables the PodCertificateRequest API.
    pub pod_certificates: bool,
}

impl ValidationGates {
    /// Enables or disables all gates.
    pub const fn all(enabled: bool) -> ValidationGates {
        ValidationGates {
            relaxed_service_names: enabled,
            scale_to_zero: enabled,
            own_tolerance: enabled,
            pod_level_resources: enabled,
            restart_rules: enabled,
            restart_all: enabled,
            device_claims: enabled,
            attributes_classes: enabled,
            mutating_policies: enabled,
            trust_bundles: enabled,
            pod_certificates: enabled,
        }
    }

    /// Whether the API server serves `kind` with these gates.
    pub fn serve(self, kind: Kind) -> bool {
        let gated: [(bool, &[Kind]); 5] = [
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
        gated.iter().all(|(is_on, kinds)| *is_on || !kinds.contains(&kind))
    }

    /// Removes the fields of disabled features from a new object.
    pub fn drop_disabled(self, object: &mut Object) {
        if self == ValidationGates::all(true) {
            return;
        }
        if let (Object::HorizontalPodAutoscaler(scaler), false) = (&mut *object, self.own_tolerance)
            && let Some(behavior) = &mut Arc::make_mut(scaler).spec.behavior
        {
            let rules = [&mut behavior.scale_up, &mut behavior.scale_down].into_iter().flatten();
            rules.for_each(|rules| rules.tolerance = None);
        }
        // Simplified: the fields are dropped from pods but not from templates.
        let Object::Pod(pod) = object else { return };
        let mut spec = PodSpec::clone(&pod.spec);
        if !self.pod_level_resources {
            spec.rest.set("resources", None);
        }
        if !self.restart_rules {
            drop_restart_rules(&mut spec);
        }
        // An unchanged spec stays shared with its template.
        if *pod.spec != spec {
            Arc::make_mut(pod).spec = spec.into();
        }
    }
}

/// Sidecars keep their restart policy, because they predate this feature.
///
/// Source: `dropContainerRestartRules`.
fn drop_restart_rules(spec: &mut PodSpec) {
    let lists =
        [("initContainers", &mut spec.init_containers), ("containers", &mut spec.containers)];
    for (list, containers) in lists {
        let is_sidecar =
            |policy: &RestartPolicy| list == "initContainers" && *policy == RestartPolicy::Always;
        let mut updated = containers.to_vec();
        updated.iter_mut().for_each(|container| {
            container.restart_policy = container.restart_policy.filter(is_sidecar)
        });
        *containers = updated.into();
        let mut raw = spec.rest.get(list).cloned();
        let entries = raw.iter_mut().filter_map(Value::as_array_mut).flatten();
        for fields in entries.filter_map(Value::as_object_mut) {
            fields.remove("restartPolicyRules");
        }
        spec.rest.set(list, raw);
    }
}

fn reject_restart_all_action(spec: &PodSpec, path: &str, errors: &mut Vec<FieldError>) {
    for list in ["initContainers", "containers"] {
        for (container, json) in super::indexed_items(spec.rest.get(list)) {
            for (index, rule) in super::indexed_items(json.get("restartPolicyRules")) {
                let action = super::str_field(rule, "action");
                if action == "RestartAllContainers" {
                    let path =
                        format!("{path}.{list}[{container}].restartPolicyRules[{index}].action");
                    errors.push(FieldError::not_supported(path, action, &["Restart"]));
                }
            }
        }
    }
}

/// Returns the additional errors of a new object when feature gates are off.
pub fn validate_for_older_version(object: &Object, gates: ValidationGates) -> Vec<FieldError> {
    let mut errors = Vec::new();
    let name = &object.meta().name;
    if let Object::Service(_) = object
        && !gates.relaxed_service_names
        && !is_dns1035_label(name)
    {
        errors.push(FieldError::invalid_text("metadata.name", name, object_meta::DNS1035_ERROR));
    }
    if let Object::HorizontalPodAutoscaler(scaler) = object
        && !gates.scale_to_zero
        && scaler.spec.min_replicas == 0
    {
        let detail = "must be greater than or equal to 1";
        errors.push(FieldError::invalid("spec.minReplicas", "0", detail));
    }
    if let Some(spec) = object.pod_spec().filter(|_| gates.restart_rules && !gates.restart_all) {
        let path = if object.kind() == Kind::Pod { "spec" } else { "spec.template.spec" };
        reject_restart_all_action(spec, path, &mut errors);
    }
    errors
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::validation::validate_create;
    use crate::api::{ObjectMeta, Service};
    use serde_json::json;

    const OLD: ValidationGates = ValidationGates::all(false);
    const NEW: ValidationGates = ValidationGates::all(true);

    #[test]
    fn disabled_feature_gates_drop_gated_fields_and_disable_gated_kinds() {
        let rules = json!([{"action": "RestartAllContainers", "exitCodes": {"operator": "In", "values": [3]}}]);
        let container = json!({"name": "c", "image": "x", "restartPolicy": "Never", "restartPolicyRules": rules});
        let spec = json!({"resources": {"requests": {"cpu": "1"}}, "containers": [container]});
        let pod = Object::from_json(Kind::Pod, json!({"spec": spec})).expect("a pod");
        let retained = |gates: ValidationGates| {
            let mut copy = pod.clone();
            gates.drop_disabled(&mut copy);
            let json = copy.to_json();
            ["resources", "containers/0/restartPolicy", "containers/0/restartPolicyRules"]
                .map(|field| json.pointer(&format!("/spec/{field}")).is_some())
        };
        assert_eq!((retained(NEW), retained(OLD)), ([true; 3], [false; 3]));
        assert_eq!(
            (
                validate_for_older_version(&pod, NEW).len(),
                validate_for_older_version(&pod, ValidationGates { restart_all: false, ..NEW })
                    .len()
            ),
            (0, 1)
        );
        assert!(
            NEW.serve(Kind::DeviceClass) && OLD.serve(Kind::Pod) && !OLD.serve(Kind::DeviceClass)
        );
    }

    #[test]
    fn older_version_validation_rejects_values_allowed_by_newer_feature_gates() {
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
            assert_eq!(validate_create(&object), []);
            assert_eq!(validate_for_older_version(&object, NEW), []);
            let errors = validate_for_older_version(&object, OLD);
            assert_eq!(errors.first().map(|error| error.path.as_str()), Some(path));
        }
    }
}
