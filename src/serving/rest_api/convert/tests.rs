//! Tests of the conversion in both directions.

use super::*;

fn make_stored_object(kind: Kind, json: Value) -> Object {
    let mut object = Object::from_json(kind, json).expect("an object");
    object.complete();
    object
}

#[test]
fn a_served_object_converts_back_to_the_stored_one() {
    let metadata = json!({"name": "web", "creationTimestamp": "2026-01-01T00:00:01.500000Z"});
    let pod_spec = json!({"containers": [{"name": "main", "image": "nginx"}]});
    let metric = |name: &str| {
        let target = json!({"type": "Utilization", "averageUtilization": 70});
        json!({"type": "Resource", "resource": {"name": name, "target": target}})
    };
    let event = json!({"involvedObject": {"kind": "Node", "name": "n1"}, "message": "Starting",
        "source": {"component": "kubelet", "host": "n1"}, "count": 2});
    let node = json!({"spec": {"podCIDR": "10.244.1.0/24"},
        "status": {"nodeInfo": {"kubeletVersion": "v1.37.0"}}});
    let pod = json!({"spec": pod_spec,
        "status": {"podIP": "10.244.1.2", "containerStatuses": [{"name": "main"}]}});
    let scaler = |metrics: Value| json!({"spec": {"maxReplicas": 3, "metrics": metrics}});
    let cases = [
        (Kind::Pod, "v1", pod),
        (Kind::Node, "v1", node),
        (Kind::Node, "v1", json!({})),
        (Kind::Service, "v1", json!({"spec": {"type": "LoadBalancer", "clusterIP": "10.96.0.9"}})),
        (Kind::Event, "v1", event.clone()),
        (Kind::Event, "events.k8s.io/v1", event),
        (Kind::Deployment, "apps/v1", json!({"spec": {"template": {"spec": pod_spec}}})),
        (Kind::EndpointSlice, "discovery.k8s.io/v1", json!({"ports": [{"port": 80}]})),
        (
            Kind::Lease,
            "coordination.k8s.io/v1",
            json!({"spec": {"renewTime": "2026-01-01T00:00:02Z"}}),
        ),
        (Kind::HorizontalPodAutoscaler, "autoscaling/v1", scaler(json!([metric("cpu")]))),
        (
            Kind::HorizontalPodAutoscaler,
            "autoscaling/v1",
            scaler(json!([metric("cpu"), metric("memory")])),
        ),
    ];
    for (kind, api_version, mut json) in cases {
        json["metadata"] = metadata.clone();
        let (resource, object) =
            (ServedResource::from_kind(kind, api_version), make_stored_object(kind, json));
        let mut served = to_served(&resource, &object, 0);
        align_defaults_with_stored(&mut served, &object, &[], false);
        let mut restored = from_served(&resource, served.clone()).expect("a served object");
        // The API server also applies defaults before comparing.
        restored.complete();
        assert_eq!(restored, object, "{served}");
    }
}

#[test]
fn owner_reference_with_overlong_kind_is_rejected() {
    let resource = ServedResource::from_kind(Kind::ConfigMap, "v1");
    let owned_by = |kind: &str| {
        let owner = json!({"apiVersion": "example.com/v1", "kind": kind, "name": "a", "uid": ""});
        from_served(&resource, json!({"metadata": {"ownerReferences": [owner]}}))
    };
    assert!(owned_by("Gear").is_ok());
    assert!(owned_by(&"G".repeat(1_000)).is_err());
}
