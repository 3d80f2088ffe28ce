//! PersistentVolumes and claims: matching, late binding, protection and reclaiming.

use super::*;

pub(super) fn generate(situation: &mut TestCase, rng: &mut SplitMix64) {
    match rng.variant(3) {
        0 => add_volume_matching_steps(situation, rng),
        1 => add_reclaim_steps(situation, rng),
        _ => add_late_binding_steps(situation, rng),
    }
}

fn pod_with_claim(name: &str) -> Value {
    let mut pod = make_pod("db", 1, true);
    pod["spec"]["volumes"] =
        json!([{"name": "data", "persistentVolumeClaim": {"claimName": name}}]);
    pod
}

fn create_class(situation: &mut TestCase, mode: &str) {
    let class = json!({"provisioner": "kubernetes.io/no-provisioner", "volumeBindingMode": mode});
    situation.create(STORAGE_CLASS, "$NS", class);
}

fn local_volume(name: &str, size: &str, node: &str) -> Value {
    let mut volume = volume(name, size);
    let terms =
        json!([{"matchExpressions": [{"key": HOSTNAME, "operator": "In", "values": [node]}]}]);
    volume["spec"]["local"] = volume["spec"]["hostPath"].take();
    volume["spec"]["nodeAffinity"] = json!({"required": {"nodeSelectorTerms": terms}});
    volume
}

fn add_volume_matching_steps(situation: &mut TestCase, rng: &mut SplitMix64) {
    for (name, size) in [("small", "1Gi"), ("medium", "3Gi"), ("large", "8Gi")] {
        let mut volume = volume(name, size);
        volume["metadata"] = json!({"labels": {"size": name}});
        match rng.next_below(7) {
            0 => volume["spec"]["accessModes"] = json!(["ReadWriteOnce", "ReadWriteMany"]),
            1 => {
                volume["spec"]["claimRef"] =
                    json!({"namespace": "$NS", "name": format!("for-{name}")})
            }
            2 => volume["spec"]["volumeMode"] = json!("Block"),
            _ => {}
        }
        situation.create(VOLUME, &format!("$NS-{name}"), volume);
    }
    situation.settle();
    for name in ["first", "second", "for-medium"] {
        let mut claim = claim(rng.pick(&["500Mi", "1Gi", "2Gi", "5Gi", "20Gi"]));
        match rng.next_below(7) {
            0 => claim["spec"]["accessModes"] = json!(["ReadWriteMany"]),
            1 => claim["spec"]["selector"] = json!({"matchLabels": {"size": "large"}}),
            2 => claim["spec"]["volumeName"] = json!("$NS-medium"),
            _ => {}
        }
        situation.create(CLAIM, name, claim);
        situation.settle();
    }
}

fn add_reclaim_steps(situation: &mut TestCase, rng: &mut SplitMix64) {
    // No plugin deletes a local volume, so the real controller touches no file.
    let mut volume = local_volume("disk", "2Gi", rng.pick(&["n1", "n3"]));
    let policy = rng.pick(&["Retain", "Retain", "Delete"]);
    volume["spec"]["persistentVolumeReclaimPolicy"] = json!(policy);
    situation.create(VOLUME, "$NS-disk", volume);
    situation.settle();
    situation.create(CLAIM, "data", claim("1Gi"));
    situation.wait_until(CLAIM, "data", "/status/phase", json!("Bound"));
    let mut pod = pod_with_claim("data");
    pod["metadata"]["labels"]["pinned"] = json!("yes");
    situation.create(POD, "db", pod);
    situation.settle();
    let deletes_volume = rng.sample_one_in(3);
    if deletes_volume {
        situation.delete(VOLUME, "$NS-disk");
    }
    if rng.sample_one_in(2) {
        set_spec(situation, CLAIM, "data", json!({"resources": {"requests": {"storage": "4Gi"}}}));
    }
    situation.delete(CLAIM, "data");
    situation.settle();
    situation.delete(POD, "db");
    situation.settle();
    if policy == "Retain" && !deletes_volume {
        set_spec(situation, VOLUME, "$NS-disk", json!({"claimRef": null}));
        situation.settle();
    }
}

fn add_late_binding_steps(situation: &mut TestCase, rng: &mut SplitMix64) {
    create_class(situation, "WaitForFirstConsumer");
    let nodes = rng.pick(&[["n1", "n2"], ["n3", "n1"], ["n2", "cp-1"]]);
    situation.create(VOLUME, "$NS-small", local_volume("small", "1Gi", nodes[0]));
    situation.create(VOLUME, "$NS-large", local_volume("large", "5Gi", nodes[1]));
    situation.settle();
    let mut pod = pod_with_claim("data");
    pod["metadata"]["labels"]["pinned"] = json!("yes");
    // Only one volume may fit, because the scheduler chooses among nodes at random.
    let size = rng.pick(&["1Gi", "1Gi", "3Gi", "3Gi", "9Gi"]);
    if size == "1Gi" {
        pod["spec"]["nodeSelector"] = json!({HOSTNAME: rng.pick(&["n1", "n2", "n3"])});
    }
    situation.create(CLAIM, "data", claim(size));
    situation.settle();
    situation.create(POD, "db", pod);
    situation.settle();
    situation.delete(POD, "db");
    situation.settle();
    situation.delete(CLAIM, "data");
    situation.settle();
}
