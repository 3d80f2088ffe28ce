//! Tests the kubelet's mirror pods, its admission under memory pressure, and `nfs` volumes.

use crate::{dir_with_file, prova, stdout_text};

/// The output of kubectl at a moment of the scenario.
fn kubectl_at(name: &str, scenario: &str, at: &str, line: &str) -> String {
    let dir = dir_with_file(&format!("kubelet-{name}"), "s.ron", scenario);
    let args = ["kubectl", "s.ron", "--at", at, "--"].into_iter().chain(line.split(' '));
    stdout_text(&prova(&args.collect::<Vec<_>>(), &dir))
}

#[test]
fn kubelet_of_a_deleted_node_creates_no_mirror_pods() {
    let scenario = r#"(title: "t", until: "2m", cluster: (control_planes: 3, etcd: 3),
        steps: [(at: "30s", do: kubectl("delete node cp-3"))])"#;
    for (at, has_mirrors) in [("25s", true), ("100s", false), ("100130ms", false)] {
        let pods = kubectl_at("mirror", scenario, at, "get pods -A -o name");
        assert_eq!(pods.contains("-cp-3\n"), has_mirrors, "{at}: {pods}");
    }
}

#[test]
fn only_a_toleration_of_no_schedule_admits_a_best_effort_pod_under_memory_pressure() {
    let pod = |name: &str, effect: &str| {
        format!(
            "apply(inline(r#\"{{apiVersion: v1, kind: Pod, metadata: {{name: {name}}}, spec: {{nodeName: n1, \
             tolerations: [{{operator: Exists, effect: {effect}}}], containers: [{{name: c, image: nginx}}]}}}}\"#))"
        )
    };
    let scenario = format!(
        r#"(title: "t", until: "7m", cluster: (nodes: [(name: "n1", memory: "2Gi")]), steps: [
            (at: "5s", do: kubectl("run hog --image=nginx:1.27")),
            (at: "30s", do: memory_leak(of: "pod/hog", by: "1980Mi", over: "260s")),
            (at: "6m", do: {}), (at: "6m", do: {})])"#,
        pod("a", "NoExecute"),
        pod("b", "NoSchedule"),
    );
    let line = "get pod a b -o jsonpath={.items[*].status.phase}";
    assert_eq!(kubectl_at("pressure", &scenario, "390s", line), "Failed Running");
}

#[test]
fn file_on_an_nfs_volume_is_read_by_a_later_pod_on_another_node() {
    let args = "kubectl where-data-lives --at 210s -- exec deploy/writer -- cat /server/note";
    let output = prova(&args.split(' ').collect::<Vec<_>>(), &crate::folder("kubelet-nfs"));
    assert_eq!(stdout_text(&output).trim(), "merhaba");
}
