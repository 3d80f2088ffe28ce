//! Workloads under load and faults, and their `explain` output.

use super::ExpectedOutcome::{Failed, FailedProbe, Inconclusive, Passed};
use super::{
    assert_exit_codes, dir_with_file, exit_code_mismatch, pod_manifest, prova, stdout_text,
};

/// A one-replica Deployment that requests 100m CPU.
const WEB: &str = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 1, selector: \
    {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: \
    \"shop/web:1\", resources: {requests: {cpu: 100m}}}, {name: logs, image: \"shop/logs:1\"}]}}}}";

/// Runs a scenario with these manifests and fields, and asserts that it passes.
fn assert_passes(name: &str, manifests: &[&str], fields: &str) {
    let manifests = manifests.join("\n---\n");
    let text = format!("(title: \"t\", apply: [inline(r#\"{manifests}\"#)], {fields})");
    let output =
        prova(&["run", "s.ron", "--lang", "en", "--plain"], &dir_with_file(name, "s.ron", &text));
    assert!(
        output.status.success(),
        "{text}\n{}\n{}",
        stdout_text(&output),
        super::super::stderr_text(&output)
    );
}

fn hpa_manifest(metric: &str) -> String {
    format!(
        "{{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {{name: web}}, spec: {{scaleTargetRef: \
         {{apiVersion: apps/v1, kind: Deployment, name: web}}, maxReplicas: 8, metrics: [{metric}], behavior: \
         {{scaleDown: {{stabilizationWindowSeconds: 0}}}}}}}}"
    )
}

#[test]
fn autoscaler_scales_on_pod_and_object_metrics() {
    let object = |target: &str| {
        let described = "describedObject: {apiVersion: v1, kind: Service, name: web}";
        format!("{{type: Object, object: {{metric: {{name: m}}, {described}, target: {target}}}}}")
    };
    let average = "{type: AverageValue, averageValue: 10}";
    let pods = format!("{{type: Pods, pods: {{metric: {{name: m}}, target: {average}}}}}");
    // A `Value` metric does not fall as pods are added, so the replicas double up to `maxReplicas`.
    let rows = [(pods, 4, 2), (object(average), 4, 2), (object("{type: Value, value: 20}"), 8, 8)];
    for (metric, high, low) in rows {
        let fields = format!(
            r#"until: "4m", steps: [(at: "20s", do: set_metric("m", 40)), (at: "2m", do: set_metric("m", 20))],
            expect: [
                always(that: pods(of: "deployment/web", exactly: {high}), from: "100s", until: "2m"),
                always(that: pods(of: "deployment/web", exactly: {low}), from: "200s"),
            ]"#
        );
        assert_passes("served-metrics", &[WEB, &hpa_manifest(&metric)], &fields);
    }
}

#[test]
fn autoscaler_scales_on_container_cpu() {
    let service = "{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}";
    let hpa_for = |container: &str| {
        let target = "target: {type: Utilization, averageUtilization: 50}";
        hpa_manifest(&format!(
            "{{type: ContainerResource, containerResource: {{name: cpu, container: {container}, {target}}}}}"
        ))
    };
    let load =
        r#"until: "4m", traffic: [(name: "c", service: "web", rate: constant(100), start: "20s")]"#;
    let grows = r#"eventually(that: pods(of: "deployment/web", at_least: 2))"#;
    assert_passes(
        "container-metric",
        &[WEB, service, &hpa_for("web")],
        &format!("{load}, expect: [{grows}]"),
    );
    // The other container has no CPU request, so its utilization is undefined.
    let stays = r#"always(that: pods(of: "deployment/web", at_most: 1)),
        eventually(that: event(reason: "FailedGetContainerResourceMetric", contains: "missing request for cpu"))"#;
    assert_passes(
        "container-metric",
        &[WEB, service, &hpa_for("logs")],
        &format!("{load}, expect: [{stays}]"),
    );
}

#[test]
fn even_etcd_member_count_adds_no_fault_tolerance() {
    for (members, tolerated) in [(4, 1), (6, 2)] {
        let crash = |at: &str, member: u32| format!(r#"(at: "{at}", do: crash(etcd({member}))),"#);
        let first: String = (1..=tolerated).map(|member| crash("20s", member)).collect();
        let last = crash("3m", tolerated + 1);
        let fields = format!(
            r#"until: "6m", cluster: (etcd: {members}),
            steps: [{first} (at: "2m", do: scale("deployment/web", 2)), {last} (at: "5m", do: scale("deployment/web", 3))],
            expect: [
                eventually(that: ready("deployment/web", 2), from: "2m", within: "35s"),
                always(that: pods(of: "deployment/web", at_most: 2)),
            ]"#
        );
        assert_passes("even-etcd", &[WEB], &fields);
    }
}

#[test]
fn job_pod_on_a_failed_node_is_replaced() {
    let job = "{apiVersion: batch/v1, kind: Job, metadata: {name: j}, spec: {completions: 2, parallelism: 2, template: \
        {spec: {restartPolicy: Never, containers: [{name: c, image: busybox, command: [sleep, \"60\"], resources: \
        {requests: {cpu: 100m}}}]}}}}";
    // The Job completes only after the lost pod has also terminated.
    let fields = r#"until: "12m", cluster: (nodes: [(name: "n", count: 2)]), steps: [(at: "30s", do: crash(node("n1"))),
        (at: "9m", do: recover(node("n1")))],
        expect: [
            always(that: not(condition(of: "job/j", kind: "Complete", is: True)), until: "9m"),
            eventually(that: condition(of: "job/j", kind: "SuccessCriteriaMet", is: True), from: "6m", within: "2m"),
            eventually(that: condition(of: "job/j", kind: "Complete", is: True)),
        ]"#;
    assert_passes("job-dead-machine", &[job], fields);
}

#[test]
fn pod_is_scheduled_only_on_nodes_that_declare_its_features() {
    let rules = "restartPolicy: Never, restartPolicyRules: [{action: RestartAllContainers, exitCodes: {operator: In, values: [88]}}]";
    let (with_feature, plain) =
        (pod_manifest("restartPolicy: Never,", rules), pod_manifest("", ""));
    let fields = |expect: &str| {
        format!(
            r#"until: "1m", cluster: (settings: {{"kubelet.NodeDeclaredFeatures": false}}), expect: [{expect}]"#
        )
    };
    let waits = r#"eventually(that: event(reason: "FailedScheduling", contains: "didn't match Pod's required features")),
        always(that: pods(of: "pod/p", ready: true, exactly: 0))"#;
    let runs = r#"eventually(that: pods(of: "pod/p", ready: true, exactly: 1))"#;
    assert_passes("declared-features", &[&with_feature], &fields(waits));
    assert_passes("declared-features", &[&plain], &fields(runs));
    assert_passes(
        "declared-features",
        &[&with_feature],
        &format!(r#"until: "1m", expect: [{runs}]"#),
    );
}

#[test]
fn csi_driver_without_published_capacity_blocks_scheduling() {
    let driver = |tracks_capacity: bool| {
        format!(
            "{{apiVersion: storage.k8s.io/v1, kind: CSIDriver, metadata: {{name: d.example.com}}, spec: {{storageCapacity: {tracks_capacity}}}}}"
        )
    };
    let class = "{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: s}, provisioner: d.example.com, \
        volumeBindingMode: WaitForFirstConsumer}";
    let claim = "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: c}, spec: {storageClassName: s, \
        accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}";
    let user = super::pod_with_volume("persistentVolumeClaim: {claimName: c}");
    let waits = r#"until: "1m", expect: [always(that: pods(of: "pod/p", ready: true, exactly: 0)),
        eventually(that: event(reason: "FailedScheduling", contains: "did not have enough free storage"))]"#;
    let runs =
        r#"until: "1m", expect: [eventually(that: pods(of: "pod/p", ready: true, exactly: 1))]"#;
    assert_passes("no-room", &[&driver(true), class, claim, &user], waits);
    assert_passes("no-room", &[&driver(false), class, claim, &user], runs);
    // A real driver would publish its capacity, but the manifests do not show whether one is installed.
    let alone = [&driver(true), class, claim, &user].join("\n---\n");
    assert_eq!(
        exit_code_mismatch("no-room", "m.yaml", &alone, Inconclusive("CSIStorageCapacity")),
        None
    );
}

#[test]
fn private_registry_image_is_not_assumed_to_match_official_image() {
    let serves = |image: &str, port: u16, more: &str| {
        let probe = format!("readinessProbe: {{httpGet: {{path: /healthz, port: {port}}}}}");
        let fields = format!("ports: [{{containerPort: {port}}}], {probe}, {more}");
        pod_manifest("", &fields).replace("image: nginx", &format!("image: \"{image}\""))
    };
    let strict = "securityContext: {runAsNonRoot: true, readOnlyRootFilesystem: true}";
    let rows = [
        (FailedProbe("8080: connect: connection refused"), serves("nginx:1.27", 8080, "")),
        (
            FailedProbe("8080: connect: connection refused"),
            serves("registry.shop.io/library/nginx:1.27", 8080, ""),
        ),
        (FailedProbe("statuscode: 404"), serves("registry.shop.io/nginx:1.27", 80, "")),
        (
            Inconclusive("image (registry.shop.io/nginx:1.27)"),
            serves("registry.shop.io/nginx:1.27", 8080, ""),
        ),
        (Inconclusive("runAsNonRoot"), serves("registry.shop.io/nginx:1.27", 8080, strict)),
        (Passed, serves("registry.shop.io/web/nginx:1.27", 8080, "")),
    ];
    assert_exit_codes("judged-namesakes", &rows);
}

#[test]
fn script_fails_when_a_per_replica_service_is_missing() {
    let script = r#"own() { getent hosts db-${1}; }\nIP=$(own ${HOSTNAME##*-} | awk '{ print $1 }')\n[ -n \"$IP\" ] || exit 1"#;
    let manifests = |services: u32| {
        let service = |number| {
            format!(
                "---\n{{apiVersion: v1, kind: Service, metadata: {{name: db-{number}}}, spec: {{selector: {{app: db}}, ports: [{{port: 80}}]}}}}\n"
            )
        };
        let services: String = (0..services).map(service).collect();
        format!(
            "{{apiVersion: v1, kind: ConfigMap, metadata: {{name: m}}, data: {{init.sh: \"{script}\"}}}}\n---\n\
             {{apiVersion: apps/v1, kind: StatefulSet, metadata: {{name: db}}, spec: {{replicas: 2, selector: {{matchLabels: \
             {{app: db}}}}, template: {{metadata: {{labels: {{app: db}}}}, spec: {{volumes: [{{name: v, configMap: {{name: m}}}}], \
             initContainers: [{{name: i, image: \"shop/db:1\", command: [sh, /s/init.sh], volumeMounts: [{{name: v, mountPath: /s}}]}}], \
             containers: [{{name: c, image: \"shop/db:1\"}}]}}}}}}}}\n{services}"
        )
    };
    assert_exit_codes(
        "judged-lookups",
        &[(Passed, manifests(2)), (Failed("service/db-1"), manifests(1))],
    );
}

#[test]
fn explain_shows_workload_status_and_causes() {
    let fallback = pod_manifest("", "terminationMessagePolicy: FallbackToLogsOnError")
        .replace("nginx", "\"postgres:16\"");
    let dir = dir_with_file("explained-workloads", "m.yaml", &fallback);
    let rows: [(&[&str], &[&str]); 6] = [
        (&["job", "job/gonder"], &["Status Failed", "BackoffLimitExceeded"]),
        (&["cron-job", "cronjob/ozet", "--at", "30m"], &["Active 1"]),
        (&["scale-to-zero", "deployment/isci"], &["a metric changed: kuyruk (25)"]),
        (
            &["storage-capacity", "csistoragecapacity/n1", "--at", "100s"],
            &["changed: Capacity 10Gi"],
        ),
        (&["preemption", "deployment/report"], &["preempted it for pod/payment"]),
        (&["m.yaml", "pod/p"], &["superuser password is not specified"]),
    ];
    for (args, parts) in rows {
        let output =
            stdout_text(&prova(&[&["explain"], args, &["--lang", "en", "--plain"]].concat(), &dir));
        let output = output.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(parts.iter().all(|part| output.contains(part)), "{parts:?}\n{output}");
    }
    let checked = prova(&["check", "m.yaml", "--lang", "en"], &dir);
    assert!(!(stdout_text(&checked) + &super::super::stderr_text(&checked)).contains("P0210"));
}
