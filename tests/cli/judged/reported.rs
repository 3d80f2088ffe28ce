//! Behavior that users of Kubernetes have reported in public.

use serde_json::json;

use super::guesses::{assert_run, object, workload};
use super::outcomes::{job, server, steps};
use super::{FAILED, PASSED};

#[test]
fn volume_of_an_image_hides_a_claim_above_it() {
    let size =
        json!({"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}});
    let claim = object("v1", "PersistentVolumeClaim", json!({"spec": size}));
    for (image, mount, file, is_kept) in [
        ("postgres:17", "/var/lib/postgresql", "/var/lib/postgresql/data/f", false),
        ("postgres:17", "/var/lib/postgresql", "/var/lib/postgresql/f", true),
        ("postgres:18", "/var/lib/postgresql", "/var/lib/postgresql/data/f", true),
        ("mongo:8.0", "/data", "/data/db/f", false),
        ("mongo:8.0", "/data/db", "/data/db/f", true),
    ] {
        let pod = json!({
            "volumes": [{"name": "v", "persistentVolumeClaim": {"claimName": "a"}}],
            "containers": [{"name": "c", "image": image, "command": ["sleep", "999"],
                "volumeMounts": [{"name": "v", "mountPath": mount}]}],
        });
        let folder = file.trim_end_matches("/f");
        let objects = [claim.clone(), workload("Deployment", pod)];
        let (write, read) = (
            format!(r#"kubectl("exec deploy/a -- sh -c 'mkdir -p {folder}; touch {file}'")"#),
            format!(r#"kubectl("exec deploy/a -- cat {file}")"#),
        );
        let by_step = steps(
            150,
            &[&format!(r#"write("deployment/a", "{file}", "1")"#), r#"delete("pod/a-*")"#],
        );
        let fields =
            format!(r#"{by_step} expect: [settles(that: data("deployment/a", "{file}", "1"))],"#);
        assert_run("reported-volume", &objects, &fields, if is_kept { PASSED } else { FAILED }, "");
        let by_exec =
            steps(170, &[&write, r#"delete("pod/a-*")"#, r#"kubectl("get pods")"#, &read]);
        let fields = format!(
            r#"{by_exec} expect: [eventually(that: answer(to: "kubectl exec deploy/a -- cat", failed: {}))],"#,
            !is_kept
        );
        assert_run("reported-volume", &objects, &fields, PASSED, "");
    }
}

#[test]
fn kubelet_admits_pods_as_soon_as_it_reports_no_pressure() {
    let fields = r#"until: "11m", cluster: (nodes: [(name: "n1", storage: "20Gi")]),
        steps: [(at: "1m", do: fill_disk("deployment/a", "19Gi", over: "1m"))],
        expect: [count(of: event(reason: "Evicted"), from: "3m", exactly: 0)],"#;
    assert_run("reported-pressure", &[workload("Deployment", server())], fields, PASSED, "");
}

#[test]
fn only_a_drained_node_goes_down_without_losing_requests() {
    let mut pod = server();
    pod["nodeName"] = "n1".into();
    let service = json!({"spec": {"selector": {"app": "a"}, "ports": [{"port": 80}]}});
    let objects = [workload("Deployment", pod), object("v1", "Service", service)];
    for (first, code) in [(r#"drain("n2")"#, PASSED), (r#"drain("n3")"#, FAILED)] {
        let fields = steps(150, &[first, r#"crash(node("n2"), for: "30s")"#])
            + r#"traffic: [(name: "u", service: "a", rate: constant(5), start: "35s")],
            expect: [requests(lost_at_most: 0)],"#;
        assert_run("reported-drain", &objects, &fields, code, "");
    }
}

#[test]
fn pre_install_hook_that_needs_an_ordinary_object_is_inconclusive() {
    let mut hook = job("true", json!({}));
    hook["metadata"]["annotations"] = json!({"helm.sh/hook": "pre-upgrade, pre-install"});
    hook["spec"]["template"]["spec"]["containers"][0]["envFrom"] =
        json!([{"configMapRef": {"name": "a"}}]);
    let mut objects = [object("v1", "ConfigMap", json!({})), hook];
    assert_run("reported-hook", &objects, "", 7, "the hook has completed: ConfigMap a");
    objects[0]["metadata"]["annotations"] = json!({"helm.sh/hook": "pre-install"});
    let output = assert_run("reported-hook", &objects, "", PASSED, "");
    assert!(!output.contains("P0228"), "{output}");
}

#[test]
fn image_that_is_never_pulled_fails_with_a_way_to_go_on() {
    let pod = json!({"containers": [{"name": "c", "image": "mine:1", "imagePullPolicy": "Never"}]});
    assert_run("reported-never", &[workload("Deployment", pod)], "", FAILED, "IfNotPresent");
}

#[test]
fn node_port_is_checked_against_the_configured_range() {
    let fields = r#"cluster: (settings: {"service-node-port-range": "8000-9000"}),"#;
    for (port, code, part) in [(8080, PASSED, ""), (30080, 3, "between 8000 and 9000")] {
        let spec = json!({"type": "NodePort", "ports": [{"port": 80, "nodePort": port}]});
        assert_run(
            "reported-port",
            &[object("v1", "Service", json!({"spec": spec}))],
            fields,
            code,
            part,
        );
    }
}
