//! PersistentVolumes and claims: matching, late binding, protection and reclaiming.

use super::*;

pub(super) fn write(situation: &mut Situation, dice: &mut Dice) {
    match dice.variant(3) {
        0 => matching(situation, dice),
        1 => ending(situation, dice),
        _ => late_binding(situation, dice),
    }
}

fn user(name: &str) -> Value {
    let mut pod = pod("db", 1, true);
    pod["spec"]["volumes"] =
        json!([{"name": "data", "persistentVolumeClaim": {"claimName": name}}]);
    pod
}

fn create_class(situation: &mut Situation, mode: &str) {
    let class = json!({"provisioner": "kubernetes.io/no-provisioner", "volumeBindingMode": mode});
    situation.create(STORAGE_CLASS, "$NS", class);
}

/// A volume on one node's disk.
fn local(name: &str, size: &str, node: &str) -> Value {
    let mut volume = volume(name, size);
    let terms =
        json!([{"matchExpressions": [{"key": HOSTNAME, "operator": "In", "values": [node]}]}]);
    volume["spec"]["local"] = volume["spec"]["hostPath"].take();
    volume["spec"]["nodeAffinity"] = json!({"required": {"nodeSelectorTerms": terms}});
    volume
}

fn matching(situation: &mut Situation, dice: &mut Dice) {
    for (name, size) in [("small", "1Gi"), ("medium", "3Gi"), ("large", "8Gi")] {
        let mut volume = volume(name, size);
        volume["metadata"] = json!({"labels": {"size": name}});
        match dice.below(7) {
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
    situation.rest();
    for name in ["first", "second", "for-medium"] {
        let mut claim = claim(dice.pick(&["500Mi", "1Gi", "2Gi", "5Gi", "20Gi"]));
        match dice.below(7) {
            0 => claim["spec"]["accessModes"] = json!(["ReadWriteMany"]),
            1 => claim["spec"]["selector"] = json!({"matchLabels": {"size": "large"}}),
            2 => claim["spec"]["volumeName"] = json!("$NS-medium"),
            _ => {}
        }
        situation.create(CLAIM, name, claim);
        situation.rest();
    }
}

fn ending(situation: &mut Situation, dice: &mut Dice) {
    // No plugin deletes a local volume, so the real controller touches no file.
    let mut volume = local("disk", "2Gi", dice.pick(&["n1", "n3"]));
    let policy = dice.pick(&["Retain", "Retain", "Delete"]);
    volume["spec"]["persistentVolumeReclaimPolicy"] = json!(policy);
    situation.create(VOLUME, "$NS-disk", volume);
    situation.rest();
    situation.create(CLAIM, "data", claim("1Gi"));
    situation.rest_until(CLAIM, "data", "/status/phase", json!("Bound"));
    let mut pod = user("data");
    pod["metadata"]["labels"]["pinned"] = json!("yes");
    situation.create(POD, "db", pod);
    situation.rest();
    let deletes_volume = dice.one_in(3);
    if deletes_volume {
        situation.delete(VOLUME, "$NS-disk");
    }
    if dice.one_in(2) {
        set_spec(situation, CLAIM, "data", json!({"resources": {"requests": {"storage": "4Gi"}}}));
    }
    situation.delete(CLAIM, "data");
    situation.rest();
    situation.delete(POD, "db");
    situation.rest();
    if policy == "Retain" && !deletes_volume {
        set_spec(situation, VOLUME, "$NS-disk", json!({"claimRef": null}));
        situation.rest();
    }
}

fn late_binding(situation: &mut Situation, dice: &mut Dice) {
    create_class(situation, "WaitForFirstConsumer");
    let nodes = dice.pick(&[["n1", "n2"], ["n3", "n1"], ["n2", "cp-1"]]);
    situation.create(VOLUME, "$NS-small", local("small", "1Gi", nodes[0]));
    situation.create(VOLUME, "$NS-large", local("large", "5Gi", nodes[1]));
    situation.rest();
    let mut pod = user("data");
    pod["metadata"]["labels"]["pinned"] = json!("yes");
    // Only one volume may fit, because the scheduler chooses among nodes at random.
    let size = dice.pick(&["1Gi", "1Gi", "3Gi", "3Gi", "9Gi"]);
    if size == "1Gi" {
        pod["spec"]["nodeSelector"] = json!({HOSTNAME: dice.pick(&["n1", "n2", "n3"])});
    }
    situation.create(CLAIM, "data", claim(size));
    situation.rest();
    situation.create(POD, "db", pod);
    situation.rest();
    situation.delete(POD, "db");
    situation.rest();
    situation.delete(CLAIM, "data");
    situation.rest();
}
