//! Tests of device allocation for a pod's claims.

use serde_json::json;

use super::*;

fn object(kind: Kind, json: Value) -> Object {
    Object::from_json(kind, json).expect("an object")
}

/// Two machines: `a` has two small cards and a large one, `b` a large one.
fn known(claims: &[Value]) -> Devices {
    let card = |name: &str, memory: &str, bus: i64| {
        json!({"name": name, "attributes": {"bus": {"int": bus}, "model": {"string": memory}},
            "capacity": {"memory": {"value": memory}}})
    };
    let slice = |node: &str, devices: Value| {
        object(
            Kind::ResourceSlice,
            json!({"metadata": {"name": node}, "spec": {"driver": "gpu.example.com",
                "nodeName": node, "pool": {"name": node}, "devices": devices}}),
        )
    };
    let expression = json!({"cel": {"expression": "device.driver == 'gpu.example.com'"}});
    let class = json!({"metadata": {"name": "gpu"}, "spec": {"selectors": [expression]}});
    let mut devices = Devices::default();
    devices.objects.replace(Kind::DeviceClass, &[object(Kind::DeviceClass, class)]);
    devices.objects.replace(Kind::DeviceTaintRule, &[]);
    let small = [card("gpu-0", "16Gi", 1), card("gpu-1", "16Gi", 2), card("gpu-2", "40Gi", 2)];
    let slices = [slice("a", json!(small)), slice("b", json!([card("gpu-0", "40Gi", 1)]))];
    devices.objects.replace(Kind::ResourceSlice, &slices);
    let claims: Vec<Object> = claims
        .iter()
        .zip(1..)
        .map(|(spec, number)| {
            let meta = json!({"name": format!("c{number}"), "namespace": "default"});
            object(Kind::ResourceClaim, json!({"metadata": meta, "spec": {"devices": spec}}))
        })
        .collect();
    devices.objects.replace(Kind::ResourceClaim, &claims);
    devices
}

fn pod(claims: usize) -> Pod {
    let wishes = (1..=claims).map(
        |number| json!({"name": format!("w{number}"), "resourceClaimName": format!("c{number}")}),
    );
    let wishes: Vec<Value> = wishes.collect();
    let pod = json!({"metadata": {"name": "p", "namespace": "default"},
        "spec": {"containers": [], "resourceClaims": wishes}});
    object(Kind::Pod, pod).as_kind::<Pod>().expect("a pod").as_ref().clone()
}

/// What the claims of a pod get on a machine: `gpu=gpu-0 gpu=gpu-1`.
fn given(claims: &[Value], node: &str) -> String {
    let wishes = known(claims).wishes(&pod(claims.len()));
    let wishes = match wishes {
        Ok(wishes) => wishes.expect("the pod has claims"),
        Err(why) => return why,
    };
    match wishes.choose(node) {
        Ok(None) => "nothing".to_owned(),
        Ok(Some(all)) => {
            let all = all.iter().flatten();
            all.map(|own| format!("{}={}", own.request, own.id.device))
                .collect::<Vec<_>>()
                .join(" ")
        }
        Err(why) => why,
    }
}

#[test]
fn a_claim_gets_the_first_devices_that_fit_all_its_wishes() {
    let exactly = |fields: Value| {
        let mut own = json!({"deviceClassName": "gpu"});
        own.as_object_mut().expect("fields").extend(fields.as_object().expect("fields").clone());
        json!({"requests": [{"name": "gpu", "exactly": own}]})
    };
    let large = "device.capacity['gpu.example.com'].memory.compareTo(quantity('40Gi')) >= 0";
    let large = json!([{"cel": {"expression": large}}]);
    let two = exactly(json!({"count": 2}));
    assert_eq!(given(std::slice::from_ref(&two), "a"), "gpu=gpu-0 gpu=gpu-1");
    assert_eq!(given(std::slice::from_ref(&two), "b"), "nothing");
    assert_eq!(given(&[exactly(json!({"selectors": large}))], "a"), "gpu=gpu-2");
    assert_eq!(
        given(&[exactly(json!({"allocationMode": "All"}))], "a"),
        "gpu=gpu-0 gpu=gpu-1 gpu=gpu-2"
    );
    // The second claim of the pod gets what the first has left.
    assert_eq!(given(&[two.clone(), exactly(json!({}))], "a"), "gpu=gpu-0 gpu=gpu-1 gpu=gpu-2");
    assert_eq!(given(&[two.clone(), two.clone()], "a"), "nothing");

    let mut same = two;
    same["constraints"] = json!([{"matchAttribute": "gpu.example.com/bus"}]);
    assert_eq!(given(&[same], "a"), "gpu=gpu-1 gpu=gpu-2");

    let large = json!({"name": "large", "deviceClassName": "gpu", "selectors": large, "count": 2});
    let small = json!({"name": "small", "deviceClassName": "gpu"});
    let either = json!({"requests": [{"name": "gpu", "firstAvailable": [large, small]}]});
    assert_eq!(given(&[either], "a"), "gpu/small=gpu-0");

    let absent = json!({"requests": [{"name": "gpu", "exactly": {"deviceClassName": "tpu"}}]});
    assert_eq!(given(&[absent], "a"), "request gpu: device class tpu does not exist");
    let wrong = json!([{"cel": {"expression": "device.attributes['gpu.example.com'].speed > 1"}}]);
    assert_eq!(
        given(&[exactly(json!({"selectors": wrong}))], "a"),
        "claim default/c1: CEL runtime error: no such key: speed"
    );
}

#[test]
fn what_a_claim_has_nobody_else_gets_and_only_its_machine_reaches_it() {
    let one = json!({"requests": [{"name": "gpu", "exactly": {"deviceClassName": "gpu"}}]});
    let mut devices = known(&[one.clone(), one]);
    let first = pod(1);
    let wishes = devices.wishes(&first).expect("it can be had").expect("a claim");
    let chosen = wishes.choose("b").expect("no error").expect("a device");
    for claim in wishes.reserved(&first, "b", &chosen) {
        devices.objects.set(Kind::ResourceClaim, claim.key(), Some(claim));
    }
    let again = devices.wishes(&first).expect("it is there").expect("a claim");
    assert!(again.are_near("b", &Labels::default()) && !again.are_near("a", &Labels::default()));
    let both = devices.wishes(&pod(2)).expect("it can be had").expect("claims");
    assert_eq!(both.choose("b"), Ok(None));
}

#[test]
fn a_tainted_device_goes_only_to_a_request_that_bears_its_taint() {
    let first = |selector: Value, effect: &str, request: Value| {
        let mut devices = known(&[json!({"requests": [{"name": "gpu", "exactly": request}]})]);
        let spec = json!({"deviceSelector": selector, "taint": {"key": "hot", "effect": effect}});
        let rule = object(Kind::DeviceTaintRule, json!({"metadata": {"name": "r"}, "spec": spec}));
        devices.objects.replace(Kind::DeviceTaintRule, &[rule]);
        let wishes = devices.wishes(&pod(1)).expect("it can be had").expect("a claim");
        let chosen = wishes.choose("a").expect("no error");
        chosen.map_or_else(|| "nothing".into(), |all| all[0][0].id.device.clone())
    };
    let plain = || json!({"deviceClassName": "gpu"});
    let bearing = |key: &str| json!({"deviceClassName": "gpu", "tolerations": [{"key": key, "operator": "Exists"}]});
    let one = || json!({"pool": "a", "device": "gpu-0"});
    assert_eq!(first(one(), "NoSchedule", plain()), "gpu-1");
    assert_eq!(first(one(), "NoExecute", bearing("cold")), "gpu-1");
    assert_eq!(first(one(), "NoExecute", bearing("hot")), "gpu-0");
    assert_eq!(first(one(), "None", plain()), "gpu-0");
    assert_eq!(first(json!({"pool": "b"}), "NoSchedule", plain()), "gpu-0");
    assert_eq!(first(json!({}), "NoSchedule", plain()), "nothing");
    assert_eq!(first(Value::Null, "NoSchedule", plain()), "gpu-0");
    let all = json!({"deviceClassName": "gpu", "allocationMode": "All"});
    assert_eq!(first(one(), "NoSchedule", all), "nothing");
}
