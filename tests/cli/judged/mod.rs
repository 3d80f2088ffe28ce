//! What the end of a run says where nobody wrote expectations: small manifests and scenarios, and the
//! exit code that a real cluster would deserve.

use super::{code, out, prova, with};
use expected::Expected::{self, Failed, Inconclusive, Passed};

mod accounts;
mod applies;
mod expected;
mod hindered;
mod operators;
mod outages;
mod programs;
mod storage;
mod verdict;
mod workloads;

/// It all comes up.
const UP: i32 = 0;
/// Something stays down.
const DOWN: i32 = 1;
/// It depends on what is not simulated.
const UNTOLD: i32 = 7;

/// A pod with these fields beside its one container.
fn pod(fields: &str, container: &str) -> String {
    format!(
        "{{apiVersion: v1, kind: Pod, metadata: {{name: p, labels: {{app: p}}}}, \
         spec: {{{fields} containers: [{{name: c, image: nginx, {container}}}]}}}}\n"
    )
}

/// A pod with one volume.
fn mounts(source: &str) -> String {
    pod(&format!("volumes: [{{name: v, {source}}}],"), "volumeMounts: [{name: v, mountPath: /v}]")
}

fn judged(name: &str, file: &str, text: &str, expected: Expected) -> Option<String> {
    let place = with(name, file, text);
    let mut args = vec!["run", file, "--nodes", "2", "--lang", "en", "--plain"];
    args.extend(matches!(expected, Expected::FailedProbe(_)).then_some("-v"));
    expected.mismatch(&prova(&args, &place)).map(|mismatch| format!("{text}\n{mismatch}"))
}

/// Plays every manifest and says which ends otherwise.
fn all(name: &str, rows: &[(Expected, String)]) {
    let wrong: Vec<String> = rows
        .iter()
        .filter_map(|(expected, text)| judged(name, "m.yaml", text, *expected))
        .collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
}

#[test]
fn what_the_machine_lacks_keeps_a_pod_down() {
    let rows = [
        (Passed, pod("", "")),
        (Failed("PodOSNotSupported"), pod("os: {name: windows},", "")),
        (
            Failed("forbidden sysctl: \"kernel.msgmax\""),
            pod("securityContext: {sysctls: [{name: kernel.msgmax, value: \"1\"}]},", ""),
        ),
        (
            Passed,
            pod("securityContext: {sysctls: [{name: net.ipv4.tcp_syncookies, value: \"1\"}]},", ""),
        ),
        (
            Failed("ReadinessGatesNotReady"),
            pod("readinessGates: [{conditionType: example.com/gate}],", ""),
        ),
        (Failed("RuntimeClass \"gvisor\" not found"), pod("runtimeClassName: gvisor,", "")),
        (
            Failed("resourceclaim…\"none\" not found"),
            pod("resourceClaims: [{name: gpu, resourceClaimName: none}],", ""),
        ),
        (Failed("OutOfcpu"), pod("nodeName: n1,", "resources: {requests: {cpu: \"100\"}}")),
        (Failed("driver name example.com not found"), mounts("csi: {driver: example.com}")),
        (
            Failed("git-repo volume plugin has been disabled"),
            mounts("gitRepo: {repository: \"https://example.com/r\"}"),
        ),
        (Failed("no volume plugin matched"), mounts("flexVolume: {driver: k8s/nfs}")),
        (Inconclusive("spec.volumes[v].nfs"), mounts("nfs: {server: 10.0.0.9, path: /}")),
        (Inconclusive("hostPath.type"), mounts("hostPath: {path: /data, type: Directory}")),
        (Passed, mounts("hostPath: {path: /var/log, type: Directory}")),
        (Passed, mounts("hostPath: {path: /data, type: DirectoryOrCreate}")),
    ];
    all("judged-machine", &rows);
}

#[test]
fn a_zone_is_a_label_only_where_one_is_written() {
    let zone = "topology.kubernetes.io/zone";
    let chosen = pod(&format!("nodeSelector: {{{zone}: a}},"), "");
    let scenario = |zone: &str| {
        format!(
            "(title: \"t\", until: \"1m\", cluster: (nodes: [(name: \"n\"{zone})]), apply: [inline(r#\"{chosen}\"#)])"
        )
    };
    all("judged-zone", &[(Failed("didn't match Pod's node affinity/selector"), chosen.clone())]);
    let name = "judged-zone-scenario";
    for (text, expected) in [
        (scenario(", zone: \"a\""), Passed),
        (scenario(""), Failed("didn't match Pod's node affinity/selector")),
    ] {
        assert_eq!(judged(name, "s.ron", &text, expected), None);
    }
}

#[test]
fn a_volume_belongs_to_one_claim() {
    let volume = "{apiVersion: v1, kind: PersistentVolume, metadata: {name: pv}, spec: {storageClassName: manual, \
                  capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /d}}}";
    let claim = |name: &str| {
        format!(
            "{{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {{name: {name}}}, spec: {{storageClassName: manual, \
             accessModes: [ReadWriteOnce], resources: {{requests: {{storage: 1Gi}}}}}}}}"
        )
    };
    let user = |claim: &str| mounts(&format!("persistentVolumeClaim: {{claimName: {claim}}}"));
    let of = |source: &str| volume.replace("hostPath: {path: /d}", source);
    let rows = [
        (Passed, [volume, &claim("a"), &user("a")].join("\n---\n")),
        (
            Failed("persistentvolumeclaim/b: ProvisioningFailed"),
            [volume, &claim("a"), &claim("b"), &user("b")].join("\n---\n"),
        ),
        (
            Failed("no volume plugin matched"),
            [of("glusterfs: {endpoints: e, path: p}"), claim("a"), user("a")].join("\n---\n"),
        ),
        (
            Inconclusive("spec.awsElasticBlockStore"),
            [of("awsElasticBlockStore: {volumeID: v}"), claim("a"), user("a")].join("\n---\n"),
        ),
    ];
    all("judged-claims", &rows);
}

#[test]
fn jobs_are_judged_by_what_became_of_them() {
    let job = |more: &str, command: &str| {
        format!(
            "{{{more} template: {{spec: {{restartPolicy: Never, containers: [{{name: c, image: busybox, command: [{command}]}}]}}}}}}"
        )
    };
    let alone = |spec: String| {
        format!("{{apiVersion: batch/v1, kind: Job, metadata: {{name: j}}, spec: {spec}}}")
    };
    let each_minute = |spec: String| {
        format!(
            "{{apiVersion: batch/v1, kind: CronJob, metadata: {{name: j}}, spec: {{schedule: \"* * * * *\", jobTemplate: {{spec: {spec}}}}}}}"
        )
    };
    let rows = [
        (Passed, alone(job("ttlSecondsAfterFinished: 5,", "date"))),
        (
            Failed("job/j…BackoffLimitExceeded"),
            alone(job("ttlSecondsAfterFinished: 5, backoffLimit: 0,", "\"false\"")),
        ),
        (Passed, each_minute(job("", "date"))),
        (
            Failed("cronjob/j…BackoffLimitExceeded"),
            each_minute(job("backoffLimit: 0,", "\"false\"")),
        ),
    ];
    all("judged-jobs", &rows);
}

#[test]
fn a_service_needs_a_port_that_its_pods_have() {
    let service = |port: &str| {
        format!(
            "{}---\n{{apiVersion: v1, kind: Service, metadata: {{name: s}}, \
             spec: {{selector: {{app: p}}, ports: [{{port: 80, targetPort: {port}}}]}}}}",
            pod("", "ports: [{name: http, containerPort: 80}]")
        )
    };
    all(
        "judged-target-ports",
        &[(Passed, service("http")), (Failed(": 0 ready endpoints"), service("web"))],
    );
}

#[test]
fn a_namespace_can_demand_more_of_its_pods() {
    let inside = |level: &str| {
        let pod = pod("", "").replace("{name: p,", "{name: p, namespace: shop,");
        format!(
            "{{apiVersion: v1, kind: Namespace, metadata: {{name: shop, labels: {{pod-security.kubernetes.io/enforce: {level}}}}}}}\n---\n{pod}"
        )
    };
    all(
        "judged-security",
        &[
            (Passed, inside("baseline")),
            (Failed("violates PodSecurity \"restricted"), inside("restricted")),
        ],
    );
}

#[test]
fn a_namespace_that_its_file_makes_too_late_is_a_refusal() {
    let map = "{apiVersion: v1, kind: ConfigMap, metadata: {name: c, namespace: late}}";
    let space = "{apiVersion: v1, kind: Namespace, metadata: {name: late}}";
    let (pod, of) = (pod("", ""), |one: &str, two: &str| format!("{one}\n---\n{two}\n---\n"));
    let rows = [
        (Passed, of(space, map) + &pod),
        (Failed("namespaces \"late\" not found"), of(map, space) + &pod),
    ];
    all("judged-late-namespace", &rows);
}

#[test]
fn what_a_manifest_foretells_is_waited_for() {
    let probe = "readinessProbe: {initialDelaySeconds: 720, httpGet: {path: /, port: 80}}";
    let rows = [
        (Passed, pod("", probe)),
        (Failed("pod/p…(1 time)…(Error, 1)"), pod("", "command: [sh, -c, \"sleep 900; exit 1\"]")),
        (Passed, pod("", "command: [sh, -c, \"sleep 900000; exit 1\"]")),
    ];
    all("judged-late", &rows);
}

#[test]
fn a_robot_gets_the_token_of_its_account() {
    let secret = "{apiVersion: v1, kind: Secret, type: kubernetes.io/service-account-token, metadata: \
         {name: t, annotations: {kubernetes.io/service-account.name: robot}}}\n---\n";
    let account = "{apiVersion: v1, kind: ServiceAccount, metadata: {name: robot}}\n---\n";
    let needs = pod("", "env: [{name: T, valueFrom: {secretKeyRef: {name: t, key: token}}}]");
    let rows = [
        (Passed, format!("{account}{secret}{needs}")),
        (Failed("CreateContainerConfigError: secret \"t\" not found"), format!("{secret}{needs}")),
    ];
    all("judged-token", &rows);
}

#[test]
fn a_scenario_without_expectations_is_judged_by_its_end() {
    let scenario = |until: &str, manifest: &str, steps: &str| {
        format!(
            "(title: \"t\", until: \"{until}\", cluster: (nodes: [(name: \"n\", count: 2)]), \
             apply: [inline(r#\"{manifest}\"#)], steps: [{steps}])"
        )
    };
    let crash = "(at: \"60s\", do: container_crash(of: \"pod/p\"))";
    let held =
        "{apiVersion: v1, kind: ConfigMap, metadata: {name: c, finalizers: [example.com/x]}}";
    let lost = "{apiVersion: v1, kind: ConfigMap, metadata: {name: c, namespace: nowhere}}";
    let rows = [
        (Passed, scenario("2m", &pod("", ""), "")),
        (Passed, scenario("2m", &pod("", ""), crash)),
        (
            Failed("CrashLoopBackOff…(Error, 1)"),
            scenario("5m", &pod("", "command: [\"false\"]"), ""),
        ),
        (
            Failed("pod/p…(1 time)…(Error, 1)"),
            scenario("65s", &pod("", "command: [sh, -c, \"sleep 40; exit 1\"]"), ""),
        ),
        (
            Failed("configmap/c…finalizers: example.com/x"),
            scenario("2m", held, "(at: \"30s\", do: delete(\"configmap/c\"))"),
        ),
        // The rest of an apply comes; a warning has spoken of the missing namespace before.
        (Passed, scenario("1m", &format!("{}---\n{lost}", pod("", "")), "")),
    ];
    let wrong: Vec<String> = rows
        .iter()
        .filter_map(|(expected, text)| judged("judged-scenario", "s.ron", text, *expected))
        .collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
}

#[test]
fn many_seeds_are_no_greener_than_one() {
    let refused = format!(
        "{}---\n{{apiVersion: a.example/v1, kind: B, metadata: {{name: c}}}}\n",
        pod("", "")
    );
    let profile = "securityContext: {seccompProfile: {type: Localhost, localhostProfile: a.json}},";
    for (expected, text) in [
        (Passed, pod("", "")),
        (Failed("2 seeds…applied"), refused),
        (Inconclusive("localhostProfile"), pod(profile, "")),
    ] {
        let place = with("judged-sweep", "m.yaml", &text);
        let output = prova(&["sweep", "m.yaml", "--seeds", "1..2", "--lang", "en"], &place);
        assert_eq!(expected.mismatch(&output), None, "{text}");
    }
}
