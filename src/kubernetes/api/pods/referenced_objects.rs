//! Finds the API objects that a pod references, for static pod validation and the Node authorizer.

use serde_json::Value;

use crate::api::{Kind, Object, Pod};

/// Fields that reference a Secret, at any depth of a pod.
const SECRET_FIELDS: [&str; 5] =
    ["azureFile", "nodePublishSecretRef", "secret", "secretKeyRef", "secretRef"];
/// The fields that reference a ConfigMap by name.
const CONFIG_MAP_FIELDS: [&str; 3] = ["configMap", "configMapKeyRef", "configMapRef"];
/// Volume sources that need the API server, and the resources that they reference.
const API_BACKED_VOLUMES: [(&str, &str); 7] = [
    ("/csi", "csidrivers (via CSI volumes)"),
    ("/glusterfs", "endpoints (via glusterFS volumes)"),
    ("/persistentVolumeClaim", "persistentvolumeclaims"),
    ("/ephemeral", "persistentvolumeclaims (via ephemeral volumes)"),
    ("/serviceAccountToken", "serviceaccounts (via projected volumes)"),
    ("/clusterTrustBundle", "clustertrustbundles"),
    ("/podCertificate", "podcertificates"),
];

impl Pod {
    /// Returns the first API resource that the pod depends on, such as `secrets`. The name is the one used in
    /// the kubelet's error message.
    ///
    /// Source: kubernetes/kubernetes:pkg/api/pod/util.go `HasAPIObjectReference`.
    pub fn api_reference(&self) -> Option<&'static str> {
        let json = Object::from(self.clone()).to_json();
        let spec = json.get("spec")?;
        let text = |field: &str| spec.get(field).and_then(Value::as_str).unwrap_or_default();
        let items = |parent: &Value, field: &str| -> Vec<Value> {
            parent.get(field).and_then(Value::as_array).cloned().unwrap_or_default()
        };
        let volumes = items(spec, "volumes");
        let projected = volumes.iter().flat_map(|volume| items(&volume["projected"], "sources"));
        let sources: Vec<Value> = volumes.iter().cloned().chain(projected).collect();
        let from_volumes = || {
            let uses =
                |pointer: &str| sources.iter().any(|source| source.pointer(pointer).is_some());
            API_BACKED_VOLUMES
                .iter()
                .find(|(pointer, _)| uses(pointer))
                .map(|(_, resource)| *resource)
        };
        if !text("serviceAccountName").is_empty() || !text("serviceAccount").is_empty() {
            Some("serviceaccounts")
        } else if has_reference(spec, &SECRET_FIELDS, None)
            || !items(spec, "imagePullSecrets").is_empty()
        {
            Some("secrets")
        } else if has_reference(spec, &CONFIG_MAP_FIELDS, None) {
            Some("configmaps")
        } else if !items(spec, "resourceClaims").is_empty() {
            Some("resourceclaims")
        } else {
            from_volumes()
        }
    }

    /// Whether the pod references the given object in its namespace.
    ///
    /// Source: kubernetes/kubernetes:plugin/pkg/auth/authorizer/node/graph.go `AddPod`.
    pub fn uses(&self, kind: Kind, name: &str) -> bool {
        let json = Object::from(self.clone()).to_json();
        let lists = |pointer: &str, field: &str| {
            let list = json.pointer(pointer).and_then(Value::as_array);
            list.is_some_and(|list| list.iter().any(|entry| entry[field] == name))
        };
        if kind == Kind::Secret {
            has_reference(&json["spec"], &SECRET_FIELDS, Some(name))
                || lists("/spec/imagePullSecrets", "name")
        } else if kind == Kind::ConfigMap {
            has_reference(&json["spec"], &CONFIG_MAP_FIELDS, Some(name))
        } else if kind == Kind::ResourceClaim {
            let paths = ["/spec/resourceClaims", "/status/resourceClaimStatuses"];
            paths.into_iter().any(|path| lists(path, "resourceClaimName"))
        } else if kind == Kind::PersistentVolumeClaim {
            self.claim_names().any(|claim| claim == name)
        } else {
            kind == Kind::ServiceAccount && self.spec.service_account_name == name
        }
    }
}

/// Whether any of `fields`, at any nesting depth, references the object named `target`. If `target` is
/// `None`, any reference matches.
fn has_reference(value: &Value, fields: &[&str], target: Option<&str>) -> bool {
    let is_named = |child: &Value| {
        let text = |field: &str| child.get(field).and_then(Value::as_str);
        let matches = |name: &str| target.map_or(!name.is_empty(), |target| target == name);
        ["name", "secretName"].into_iter().filter_map(text).any(matches)
    };
    let recurse = |child: &Value| has_reference(child, fields, target);
    let mut entries = value.as_object().into_iter().flatten();
    entries.any(|(key, child)| fields.contains(&key.as_str()) && is_named(child) || recurse(child))
        || value.as_array().into_iter().flatten().any(recurse)
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::api::{Kind, Object};

    #[test]
    fn detects_references_to_api_objects() {
        let reference = |field: &str, value: Value| {
            let mut spec = json!({"containers": [{"name": "c", "image": "x"}]});
            if field == "container" {
                spec["containers"][0]["env"] = json!([{"name": "A", "valueFrom": value}]);
            } else if field == "volume" {
                spec["volumes"] = json!([value]);
            } else {
                spec[field] = value;
            }
            let json = json!({"metadata": {"name": "p", "namespace": "default"}, "spec": spec});
            let Object::Pod(pod) = Object::from_json(Kind::Pod, json).expect("a pod") else {
                panic!("the kind is Pod")
            };
            pod.api_reference()
        };
        let key = json!({"name": "a", "key": "b"});
        let projected = |source: Value| json!({"name": "v", "projected": {"sources": [source]}});
        for (field, value, expected) in [
            ("hostNetwork", json!(true), None),
            ("serviceAccountName", json!("default"), Some("serviceaccounts")),
            ("imagePullSecrets", json!([{"name": "a"}]), Some("secrets")),
            ("container", json!({"secretKeyRef": key}), Some("secrets")),
            ("container", json!({"configMapKeyRef": key}), Some("configmaps")),
            ("container", json!({"fieldRef": {"fieldPath": "metadata.name"}}), None),
            ("volume", json!({"name": "v", "hostPath": {"path": "/etc"}}), None),
            ("volume", json!({"name": "v", "emptyDir": {}}), None),
            ("volume", json!({"name": "v", "secret": {"secretName": "a"}}), Some("secrets")),
            ("volume", json!({"name": "v", "configMap": {"name": "a"}}), Some("configmaps")),
            (
                "volume",
                json!({"name": "v", "persistentVolumeClaim": {"claimName": "a"}}),
                Some("persistentvolumeclaims"),
            ),
            ("volume", projected(json!({"downwardAPI": {"items": []}})), None),
            (
                "volume",
                projected(json!({"serviceAccountToken": {"path": "a"}})),
                Some("serviceaccounts (via projected volumes)"),
            ),
        ] {
            assert_eq!(reference(field, value.clone()), expected, "{field}: {value}");
        }
    }
}
