//! A pod's references to API objects: a static pod may have none, and a node may read only those.

use serde_json::Value;

use crate::api::{Kind, Object, Pod};

/// Fields that name a Secret, wherever they stand in a pod.
const SECRETS: [&str; 5] =
    ["azureFile", "nodePublishSecretRef", "secret", "secretKeyRef", "secretRef"];
/// Fields that name a ConfigMap.
const CONFIG_MAPS: [&str; 3] = ["configMap", "configMapKeyRef", "configMapRef"];
/// Volumes that only the API server can tell about, with what it is asked for.
const VOLUMES: [(&str, &str); 7] = [
    ("/csi", "csidrivers (via CSI volumes)"),
    ("/glusterfs", "endpoints (via glusterFS volumes)"),
    ("/persistentVolumeClaim", "persistentvolumeclaims"),
    ("/ephemeral", "persistentvolumeclaims (via ephemeral volumes)"),
    ("/serviceAccountToken", "serviceaccounts (via projected volumes)"),
    ("/clusterTrustBundle", "clustertrustbundles"),
    ("/podCertificate", "podcertificates"),
];

impl Pod {
    /// The objects of the API server that it cannot start without, as the kubelet calls them:
    /// `secrets`. None for a pod that needs nobody but its machine.
    ///
    /// Source: kubernetes/kubernetes:pkg/api/pod/util.go `HasAPIObjectReference`.
    #[must_use]
    pub fn api_reference(&self) -> Option<&'static str> {
        let json = Object::from(self.clone()).to_json();
        let spec = json.get("spec")?;
        let text = |field: &str| spec.get(field).and_then(Value::as_str).unwrap_or_default();
        let items = |of: &Value, field: &str| -> Vec<Value> {
            of.get(field).and_then(Value::as_array).cloned().unwrap_or_default()
        };
        let volumes = items(spec, "volumes");
        let projected = volumes.iter().flat_map(|own| items(&own["projected"], "sources"));
        let sources: Vec<Value> = volumes.iter().cloned().chain(projected).collect();
        let asked = || {
            let asks = |pointer: &str| sources.iter().any(|own| own.pointer(pointer).is_some());
            VOLUMES.iter().find(|(pointer, _)| asks(pointer)).map(|(_, what)| *what)
        };
        if !text("serviceAccountName").is_empty() || !text("serviceAccount").is_empty() {
            Some("serviceaccounts")
        } else if names(spec, &SECRETS, None) || !items(spec, "imagePullSecrets").is_empty() {
            Some("secrets")
        } else if names(spec, &CONFIG_MAPS, None) {
            Some("configmaps")
        } else if !items(spec, "resourceClaims").is_empty() {
            Some("resourceclaims")
        } else {
            asked()
        }
    }

    /// Whether it uses an object of its namespace.
    ///
    /// Source: kubernetes/kubernetes:plugin/pkg/auth/authorizer/node/graph.go `AddPod`.
    #[must_use]
    pub fn uses(&self, kind: Kind, name: &str) -> bool {
        let json = Object::from(self.clone()).to_json();
        let lists = |pointer: &str, field: &str| {
            let list = json.pointer(pointer).and_then(Value::as_array);
            list.is_some_and(|list| list.iter().any(|own| own[field] == name))
        };
        if kind == Kind::Secret {
            names(&json["spec"], &SECRETS, Some(name)) || lists("/spec/imagePullSecrets", "name")
        } else if kind == Kind::ConfigMap {
            names(&json["spec"], &CONFIG_MAPS, Some(name))
        } else if kind == Kind::ResourceClaim {
            let places = ["/spec/resourceClaims", "/status/resourceClaimStatuses"];
            places.into_iter().any(|place| lists(place, "resourceClaimName"))
        } else if kind == Kind::PersistentVolumeClaim {
            self.claim_names().any(|own| own == name)
        } else {
            kind == Kind::ServiceAccount && self.spec.service_account_name == name
        }
    }
}

/// Whether one of these fields stands anywhere below, with this name in it or with any.
fn names(value: &Value, fields: &[&str], wanted: Option<&str>) -> bool {
    let is_named = |own: &Value| {
        let text = |field: &str| own.get(field).and_then(Value::as_str);
        let is_it = |name: &str| wanted.map_or(!name.is_empty(), |wanted| wanted == name);
        ["name", "secretName"].into_iter().filter_map(text).any(is_it)
    };
    let below = |own: &Value| names(own, fields, wanted);
    let mut entries = value.as_object().into_iter().flatten();
    entries.any(|(key, own)| fields.contains(&key.as_str()) && is_named(own) || below(own))
        || value.as_array().into_iter().flatten().any(below)
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::api::{Kind, Object};

    #[test]
    fn a_pod_that_needs_the_api_server_is_known() {
        let asks = |field: &str, value: Value| {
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
                panic!("a pod is a pod")
            };
            pod.api_reference()
        };
        let key = json!({"name": "a", "key": "b"});
        let projected = |source: Value| json!({"name": "v", "projected": {"sources": [source]}});
        for (field, value, wanted) in [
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
            assert_eq!(asks(field, value.clone()), wanted, "{field}: {value}");
        }
    }
}
