//! Tests verdicts for small manifests and scenarios without explicit expectations. Each exit code must match
//! the outcome on a real cluster.

use super::{dir_with_file, process_exit_code, prova, stdout_text};
use expected::ExpectedOutcome::{self, Failed, Inconclusive, Passed};

mod accounts;
mod applies;
mod charts;
mod devices;
mod expected;
mod guesses;
mod jobs;
mod operators;
mod outages;
mod outcomes;
mod programs;
mod reported;
mod storage;
mod unsimulated;
mod verdict;
mod workloads;

const PASSED: i32 = 0;
const FAILED: i32 = 1;
/// The result depends on something that is not simulated.
const INCONCLUSIVE: i32 = 7;

/// A single-container pod with extra spec and container fields.
fn pod_manifest(fields: &str, container: &str) -> String {
    format!(
        "{{apiVersion: v1, kind: Pod, metadata: {{name: p, labels: {{app: p}}}}, \
         spec: {{{fields} containers: [{{name: c, image: nginx, {container}}}]}}}}\n"
    )
}

fn pod_with_volume(source: &str) -> String {
    pod_manifest(
        &format!("volumes: [{{name: v, {source}}}],"),
        "volumeMounts: [{name: v, mountPath: /v}]",
    )
}

fn exit_code_mismatch(
    name: &str,
    file: &str,
    text: &str,
    expected: ExpectedOutcome,
) -> Option<String> {
    let dir = dir_with_file(name, file, text);
    let mut args = vec!["run", file, "--nodes", "2", "--lang", "en", "--plain"];
    args.extend(matches!(expected, ExpectedOutcome::FailedProbe(_)).then_some("-v"));
    expected.describe_mismatch(&prova(&args, &dir)).map(|mismatch| format!("{text}\n{mismatch}"))
}

/// Runs each manifest and reports all unexpected exit codes.
fn assert_exit_codes(name: &str, rows: &[(ExpectedOutcome, String)]) {
    let mismatches: Vec<String> = rows
        .iter()
        .filter_map(|(expected, text)| exit_code_mismatch(name, "m.yaml", text, *expected))
        .collect();
    assert!(mismatches.is_empty(), "{}", mismatches.join("\n\n"));
}

#[test]
fn pod_fails_if_the_node_lacks_a_required_feature() {
    let rows = [
        (Passed, pod_manifest("", "")),
        (Failed("PodOSNotSupported"), pod_manifest("os: {name: windows},", "")),
        (
            Failed("forbidden sysctl: \"kernel.msgmax\""),
            pod_manifest("securityContext: {sysctls: [{name: kernel.msgmax, value: \"1\"}]},", ""),
        ),
        (
            Passed,
            pod_manifest(
                "securityContext: {sysctls: [{name: net.ipv4.tcp_syncookies, value: \"1\"}]},",
                "",
            ),
        ),
        (
            Failed("ReadinessGatesNotReady"),
            pod_manifest("readinessGates: [{conditionType: example.com/gate}],", ""),
        ),
        (
            Failed("RuntimeClass \"gvisor\" not found"),
            pod_manifest("runtimeClassName: gvisor,", ""),
        ),
        (
            Failed("resourceclaim…\"none\" not found"),
            pod_manifest("resourceClaims: [{name: gpu, resourceClaimName: none}],", ""),
        ),
        (
            Failed("OutOfcpu"),
            pod_manifest("nodeName: n1,", "resources: {requests: {cpu: \"100\"}}"),
        ),
        (
            Failed("driver name example.com not found"),
            pod_with_volume("csi: {driver: example.com}"),
        ),
        (
            Failed("git-repo volume plugin has been disabled"),
            pod_with_volume("gitRepo: {repository: \"https://example.com/r\"}"),
        ),
        (Failed("no volume plugin matched"), pod_with_volume("flexVolume: {driver: k8s/nfs}")),
        (Inconclusive("spec.volumes[v].nfs"), pod_with_volume("nfs: {server: 10.0.0.9, path: /}")),
        (
            Inconclusive("hostPath.type"),
            pod_with_volume("hostPath: {path: /data, type: Directory}"),
        ),
        (Passed, pod_with_volume("hostPath: {path: /var/log, type: Directory}")),
        (Passed, pod_with_volume("hostPath: {path: /data, type: DirectoryOrCreate}")),
    ];
    assert_exit_codes("judged-machine", &rows);
}

#[test]
fn nodes_have_a_zone_label_only_if_configured() {
    let zone = "topology.kubernetes.io/zone";
    let chosen = pod_manifest(&format!("nodeSelector: {{{zone}: a}},"), "");
    let scenario = |zone: &str| {
        format!(
            "(title: \"t\", until: \"1m\", cluster: (nodes: [(name: \"n\"{zone})]), apply: [inline(r#\"{chosen}\"#)])"
        )
    };
    assert_exit_codes(
        "judged-zone",
        &[(Failed("didn't match Pod's node affinity/selector"), chosen.clone())],
    );
    let name = "judged-zone-scenario";
    for (text, expected) in [
        (scenario(", zone: \"a\""), Passed),
        (scenario(""), Failed("didn't match Pod's node affinity/selector")),
    ] {
        assert_eq!(exit_code_mismatch(name, "s.ron", &text, expected), None);
    }
}

#[test]
fn persistent_volume_binds_to_only_one_claim() {
    let volume = "{apiVersion: v1, kind: PersistentVolume, metadata: {name: pv}, spec: {storageClassName: manual, \
                  capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /d}}}";
    let claim = |name: &str| {
        format!(
            "{{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {{name: {name}}}, spec: {{storageClassName: manual, \
             accessModes: [ReadWriteOnce], resources: {{requests: {{storage: 1Gi}}}}}}}}"
        )
    };
    let user =
        |claim: &str| pod_with_volume(&format!("persistentVolumeClaim: {{claimName: {claim}}}"));
    let with_source = |source: &str| volume.replace("hostPath: {path: /d}", source);
    let rows = [
        (Passed, [volume, &claim("a"), &user("a")].join("\n---\n")),
        (
            Failed("persistentvolumeclaim/b: ProvisioningFailed"),
            [volume, &claim("a"), &claim("b"), &user("b")].join("\n---\n"),
        ),
        (
            Failed("no volume plugin matched"),
            [with_source("glusterfs: {endpoints: e, path: p}"), claim("a"), user("a")]
                .join("\n---\n"),
        ),
        (
            Inconclusive("spec.awsElasticBlockStore"),
            [with_source("awsElasticBlockStore: {volumeID: v}"), claim("a"), user("a")]
                .join("\n---\n"),
        ),
    ];
    assert_exit_codes("judged-claims", &rows);
}

#[test]
fn verdict_reflects_job_outcomes() {
    let job = |more: &str, command: &str| {
        format!(
            "{{{more} template: {{spec: {{restartPolicy: Never, containers: [{{name: c, image: busybox, command: [{command}]}}]}}}}}}"
        )
    };
    let standalone = |spec: String| {
        format!("{{apiVersion: batch/v1, kind: Job, metadata: {{name: j}}, spec: {spec}}}")
    };
    let each_minute = |spec: String| {
        format!(
            "{{apiVersion: batch/v1, kind: CronJob, metadata: {{name: j}}, spec: {{schedule: \"* * * * *\", jobTemplate: {{spec: {spec}}}}}}}"
        )
    };
    let rows = [
        (Passed, standalone(job("ttlSecondsAfterFinished: 5,", "date"))),
        (
            Failed("job/j…BackoffLimitExceeded"),
            standalone(job("ttlSecondsAfterFinished: 5, backoffLimit: 0,", "\"false\"")),
        ),
        (Passed, each_minute(job("", "date"))),
        (
            Failed("cronjob/j…BackoffLimitExceeded"),
            each_minute(job("backoffLimit: 0,", "\"false\"")),
        ),
    ];
    assert_exit_codes("judged-jobs", &rows);
}

#[test]
fn service_target_port_must_match_a_pod_port() {
    let service = |port: &str| {
        format!(
            "{}---\n{{apiVersion: v1, kind: Service, metadata: {{name: s}}, \
             spec: {{selector: {{app: p}}, ports: [{{port: 80, targetPort: {port}}}]}}}}",
            pod_manifest("", "ports: [{name: http, containerPort: 80}]")
        )
    };
    assert_exit_codes(
        "judged-target-ports",
        &[(Passed, service("http")), (Failed(": 0 ready endpoints"), service("web"))],
    );
}

#[test]
fn namespace_enforces_its_pod_security_level() {
    let with_level = |level: &str| {
        let pod = pod_manifest("", "").replace("{name: p,", "{name: p, namespace: shop,");
        format!(
            "{{apiVersion: v1, kind: Namespace, metadata: {{name: shop, labels: {{pod-security.kubernetes.io/enforce: {level}}}}}}}\n---\n{pod}"
        )
    };
    assert_exit_codes(
        "judged-security",
        &[
            (Passed, with_level("baseline")),
            (Failed("violates PodSecurity \"restricted"), with_level("restricted")),
        ],
    );
}

#[test]
fn object_applied_before_its_namespace_is_rejected() {
    let map = "{apiVersion: v1, kind: ConfigMap, metadata: {name: c, namespace: late}}";
    let namespace = "{apiVersion: v1, kind: Namespace, metadata: {name: late}}";
    let (pod, join) = (pod_manifest("", ""), |first: &str, second: &str| {
        format!("{first}\n---\n{second}\n---\n")
    });
    let rows = [
        (Passed, join(namespace, map) + &pod),
        (Failed("namespaces \"late\" not found"), join(map, namespace) + &pod),
    ];
    assert_exit_codes("judged-late-namespace", &rows);
}

#[test]
fn run_waits_for_delays_declared_in_the_manifest() {
    let probe = "readinessProbe: {initialDelaySeconds: 720, httpGet: {path: /, port: 80}}";
    let rows = [
        (Passed, pod_manifest("", probe)),
        (
            Failed("pod/p…(1 time)…(Error, 1)"),
            pod_manifest("", "command: [sh, -c, \"sleep 900; exit 1\"]"),
        ),
        (Passed, pod_manifest("", "command: [sh, -c, \"sleep 900000; exit 1\"]")),
    ];
    assert_exit_codes("judged-late", &rows);
}

#[test]
fn token_secret_is_populated_only_if_its_service_account_exists() {
    let secret = "{apiVersion: v1, kind: Secret, type: kubernetes.io/service-account-token, metadata: \
         {name: t, annotations: {kubernetes.io/service-account.name: robot}}}\n---\n";
    let account = "{apiVersion: v1, kind: ServiceAccount, metadata: {name: robot}}\n---\n";
    let consumer =
        pod_manifest("", "env: [{name: T, valueFrom: {secretKeyRef: {name: t, key: token}}}]");
    let rows = [
        (Passed, format!("{account}{secret}{consumer}")),
        (
            Failed("CreateContainerConfigError: secret \"t\" not found"),
            format!("{secret}{consumer}"),
        ),
    ];
    assert_exit_codes("judged-token", &rows);
}

#[test]
fn scenario_without_expectations_checks_the_final_state() {
    let scenario = |until: &str, manifest: &str, steps: &str| {
        format!(
            "(title: \"t\", until: \"{until}\", cluster: (nodes: [(name: \"n\", count: 2)]), \
             apply: [inline(r#\"{manifest}\"#)], steps: [{steps}])"
        )
    };
    let crash = "(at: \"60s\", do: container_crash(of: \"pod/p\"))";
    let with_finalizer =
        "{apiVersion: v1, kind: ConfigMap, metadata: {name: c, finalizers: [example.com/x]}}";
    let lost = "{apiVersion: v1, kind: ConfigMap, metadata: {name: c, namespace: nowhere}}";
    let rows = [
        (Passed, scenario("2m", &pod_manifest("", ""), "")),
        (Passed, scenario("2m", &pod_manifest("", ""), crash)),
        (
            Failed("CrashLoopBackOff…(Error, 1)"),
            scenario("5m", &pod_manifest("", "command: [\"false\"]"), ""),
        ),
        (
            Failed("pod/p…(1 time)…(Error, 1)"),
            scenario("65s", &pod_manifest("", "command: [sh, -c, \"sleep 40; exit 1\"]"), ""),
        ),
        (
            Failed("configmap/c…finalizers: example.com/x"),
            scenario("2m", with_finalizer, "(at: \"30s\", do: delete(\"configmap/c\"))"),
        ),
        // The other objects are still applied; the missing namespace gets a warning.
        (Passed, scenario("1m", &format!("{}---\n{lost}", pod_manifest("", "")), "")),
    ];
    let mismatches: Vec<String> = rows
        .iter()
        .filter_map(|(expected, text)| {
            exit_code_mismatch("judged-scenario", "s.ron", text, *expected)
        })
        .collect();
    assert!(mismatches.is_empty(), "{}", mismatches.join("\n\n"));
}

#[test]
fn sweep_gives_the_same_verdict_as_a_single_run() {
    let refused = format!(
        "{}---\n{{apiVersion: a.example/v1, kind: B, metadata: {{name: c}}}}\n",
        pod_manifest("", "")
    );
    let profile = "securityContext: {seccompProfile: {type: Localhost, localhostProfile: a.json}},";
    for (expected, text) in [
        (Passed, pod_manifest("", "")),
        (Failed("2 seeds…applied"), refused),
        (Inconclusive("localhostProfile"), pod_manifest(profile, "")),
    ] {
        let dir = dir_with_file("judged-sweep", "m.yaml", &text);
        let output = prova(&["sweep", "m.yaml", "--seeds", "1..2", "--lang", "en"], &dir);
        assert_eq!(expected.describe_mismatch(&output), None, "{text}");
    }
}
