//! Tests of device allocation for a pod's claims.

use serde_json::json;

use super::*;

fn object_from_json(kind: Kind, json: Value) -> Object {
    Object::from_json(kind, json).expect("an object")
}

/// Two nodes: `a` has two small GPUs and a large one, `b` has a large one.
fn build_cache_with_claims(claims: &[Value]) -> DeviceCache {
    let card = |name: &str, memory: &str, bus: i64| {
        json!({"name": name, "attributes": {"bus": {"int": bus}, "model": {"string": memory}},
            "capacity": {"memory": {"value": memory}}})
    };
    let slice = |node: &str, devices: Value| {
        object_from_json(
            Kind::ResourceSlice,
            json!({"metadata": {"name": node}, "spec": {"driver": "gpu.example.com",
                "nodeName": node, "pool": {"name": node}, "devices": devices}}),
        )
    };
    let expression = json!({"cel": {"expression": "device.driver == 'gpu.example.com'"}});
    let class = json!({"metadata": {"name": "gpu"}, "spec": {"selectors": [expression]}});
    let mut devices = DeviceCache::default();
    devices.objects.replace(Kind::DeviceClass, &[object_from_json(Kind::DeviceClass, class)]);
    devices.objects.replace(Kind::DeviceTaintRule, &[]);
    let small = [card("gpu-0", "16Gi", 1), card("gpu-1", "16Gi", 2), card("gpu-2", "40Gi", 2)];
    let slices = [slice("a", json!(small)), slice("b", json!([card("gpu-0", "40Gi", 1)]))];
    devices.objects.replace(Kind::ResourceSlice, &slices);
    let claims: Vec<Object> = claims
        .iter()
        .zip(1..)
        .map(|(spec, number)| {
            let meta = json!({"name": format!("c{number}"), "namespace": "default"});
            object_from_json(
                Kind::ResourceClaim,
                json!({"metadata": meta, "spec": {"devices": spec}}),
            )
        })
        .collect();
    devices.objects.replace(Kind::ResourceClaim, &claims);
    devices
}

fn pod_with_claims(claims: usize) -> Pod {
    let needs = (1..=claims).map(
        |number| json!({"name": format!("w{number}"), "resourceClaimName": format!("c{number}")}),
    );
    let needs: Vec<Value> = needs.collect();
    let pod = json!({"metadata": {"name": "p", "namespace": "default"},
        "spec": {"containers": [], "resourceClaims": needs}});
    object_from_json(Kind::Pod, pod).as_kind::<Pod>().expect("a pod").as_ref().clone()
}

/// The allocation on a node, formatted as `gpu=gpu-0 gpu=gpu-1`.
fn describe_allocation(claims: &[Value], node: &str) -> String {
    let needs = build_cache_with_claims(claims).wishes(&pod_with_claims(claims.len()));
    let needs = match needs {
        Ok(needs) => needs.expect("the pod has claims"),
        Err(error) => return error,
    };
    match needs.choose(node) {
        Ok(None) => "nothing".to_owned(),
        Ok(Some(all)) => {
            let all = all.iter().flatten();
            all.map(|pick| format!("{}={}", pick.request, pick.id.device))
                .collect::<Vec<_>>()
                .join(" ")
        }
        Err(error) => error,
    }
}

#[test]
fn claim_gets_the_first_devices_that_satisfy_its_requests() {
    let exactly = |fields: Value| {
        let mut request = json!({"deviceClassName": "gpu"});
        request
            .as_object_mut()
            .expect("fields")
            .extend(fields.as_object().expect("fields").clone());
        json!({"requests": [{"name": "gpu", "exactly": request}]})
    };
    let large = "device.capacity['gpu.example.com'].memory.compareTo(quantity('40Gi')) >= 0";
    let large = json!([{"cel": {"expression": large}}]);
    let two = exactly(json!({"count": 2}));
    assert_eq!(describe_allocation(std::slice::from_ref(&two), "a"), "gpu=gpu-0 gpu=gpu-1");
    assert_eq!(describe_allocation(std::slice::from_ref(&two), "b"), "nothing");
    assert_eq!(describe_allocation(&[exactly(json!({"selectors": large}))], "a"), "gpu=gpu-2");
    assert_eq!(
        describe_allocation(&[exactly(json!({"allocationMode": "All"}))], "a"),
        "gpu=gpu-0 gpu=gpu-1 gpu=gpu-2"
    );
    // The second claim gets the remaining device.
    assert_eq!(
        describe_allocation(&[two.clone(), exactly(json!({}))], "a"),
        "gpu=gpu-0 gpu=gpu-1 gpu=gpu-2"
    );
    assert_eq!(describe_allocation(&[two.clone(), two.clone()], "a"), "nothing");

    let mut same = two;
    same["constraints"] = json!([{"matchAttribute": "gpu.example.com/bus"}]);
    assert_eq!(describe_allocation(&[same], "a"), "gpu=gpu-1 gpu=gpu-2");

    let large = json!({"name": "large", "deviceClassName": "gpu", "selectors": large, "count": 2});
    let small = json!({"name": "small", "deviceClassName": "gpu"});
    let either = json!({"requests": [{"name": "gpu", "firstAvailable": [large, small]}]});
    assert_eq!(describe_allocation(&[either], "a"), "gpu/small=gpu-0");

    let absent = json!({"requests": [{"name": "gpu", "exactly": {"deviceClassName": "tpu"}}]});
    assert_eq!(describe_allocation(&[absent], "a"), "request gpu: device class tpu does not exist");
    let invalid_selectors =
        json!([{"cel": {"expression": "device.attributes['gpu.example.com'].speed > 1"}}]);
    assert_eq!(
        describe_allocation(&[exactly(json!({"selectors": invalid_selectors}))], "a"),
        "claim default/c1: CEL runtime error: no such key: speed"
    );
}

#[test]
fn allocated_device_is_exclusive_and_local_to_its_node() {
    let single = json!({"requests": [{"name": "gpu", "exactly": {"deviceClassName": "gpu"}}]});
    let mut devices = build_cache_with_claims(&[single.clone(), single]);
    let first = pod_with_claims(1);
    let needs = devices.wishes(&first).expect("it is available").expect("a claim");
    let chosen = needs.choose("b").expect("no error").expect("a device");
    for claim in needs.reserved(&first, "b", &chosen) {
        devices.objects.set(Kind::ResourceClaim, claim.key(), Some(claim));
    }
    let reloaded = devices.wishes(&first).expect("it is there").expect("a claim");
    assert!(
        reloaded.are_near("b", &Labels::default()) && !reloaded.are_near("a", &Labels::default())
    );
    let both = devices.wishes(&pod_with_claims(2)).expect("it is available").expect("claims");
    assert_eq!(both.choose("b"), Ok(None));
}

#[test]
fn tainted_device_requires_a_toleration() {
    let first = |selector: Value, effect: &str, request: Value| {
        let mut devices =
            build_cache_with_claims(&[json!({"requests": [{"name": "gpu", "exactly": request}]})]);
        let spec = json!({"deviceSelector": selector, "taint": {"key": "hot", "effect": effect}});
        let rule = object_from_json(
            Kind::DeviceTaintRule,
            json!({"metadata": {"name": "r"}, "spec": spec}),
        );
        devices.objects.replace(Kind::DeviceTaintRule, &[rule]);
        let needs = devices.wishes(&pod_with_claims(1)).expect("it is available").expect("a claim");
        let chosen = needs.choose("a").expect("no error");
        chosen.map_or_else(|| "nothing".into(), |all| all[0][0].id.device.clone())
    };
    let plain = || json!({"deviceClassName": "gpu"});
    let tolerating = |key: &str| json!({"deviceClassName": "gpu", "tolerations": [{"key": key, "operator": "Exists"}]});
    let single = || json!({"pool": "a", "device": "gpu-0"});
    assert_eq!(first(single(), "NoSchedule", plain()), "gpu-1");
    assert_eq!(first(single(), "NoExecute", tolerating("cold")), "gpu-1");
    assert_eq!(first(single(), "NoExecute", tolerating("hot")), "gpu-0");
    assert_eq!(first(single(), "None", plain()), "gpu-0");
    assert_eq!(first(json!({"pool": "b"}), "NoSchedule", plain()), "gpu-0");
    assert_eq!(first(json!({}), "NoSchedule", plain()), "nothing");
    assert_eq!(first(Value::Null, "NoSchedule", plain()), "gpu-0");
    let all = json!({"deviceClassName": "gpu", "allocationMode": "All"});
    assert_eq!(first(single(), "NoSchedule", all), "nothing");
}
