//! Changes a healthy application, once after applying it and once from its dump, and compares the verdicts with
//! each other and with the diagnosis.

use std::path::{Path, PathBuf};

use proptest::prelude::*;
use proptest::sample::select;
use serde_json::{Value, json};

use super::verdicts::{Answers, agreeing_answers};
use crate::{folder, prova, stdout_text};

pub(super) const APPLICATION: &str = r##"
{kind: ConfigMap, apiVersion: v1, metadata: {name: site}, data: {COLOR: blue, start.sh: "#!/bin/sh\ntrue"}}
---
{kind: Secret, apiVersion: v1, metadata: {name: login}, stringData: {POSTGRES_PASSWORD: open-sesame}}
---
{kind: ServiceAccount, apiVersion: v1, metadata: {name: tidy}}
---
{kind: RoleBinding, apiVersion: rbac.authorization.k8s.io/v1, metadata: {name: tidy},
 roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view},
 subjects: [{kind: ServiceAccount, name: tidy, namespace: default}]}
---
{kind: Deployment, apiVersion: apps/v1, metadata: {name: site}, spec: {replicas: 2, selector: {matchLabels: {app: site}},
 template: {metadata: {labels: {app: site, track: stable}}, spec: {
  volumes: [{name: files, configMap: {name: site, defaultMode: 493}}],
  initContainers: [{name: start, image: "busybox:1.37", command: [/start.sh],
   volumeMounts: [{name: files, mountPath: /start.sh, subPath: start.sh}]}],
  containers: [{name: site, image: "nginx:1.27", ports: [{containerPort: 80}], envFrom: [{configMapRef: {name: site}}],
   readinessProbe: {httpGet: {path: /, port: 80}}}]}}}}
---
{kind: Service, apiVersion: v1, metadata: {name: site}, spec: {selector: {app: site, track: stable}, ports: [{port: 80}]}}
---
{kind: StatefulSet, apiVersion: apps/v1, metadata: {name: store}, spec: {selector: {matchLabels: {app: store}},
 template: {metadata: {labels: {app: store}}, spec: {
  containers: [{name: store, image: "postgres:16", envFrom: [{secretRef: {name: login}}]}]}}}}
---
{kind: Deployment, apiVersion: apps/v1, metadata: {name: spare}, spec: {replicas: 0, selector: {matchLabels: {app: spare}},
 template: {metadata: {labels: {app: spare}}, spec: {
  containers: [{name: spare, image: "nginx:1.27", resources: {requests: {cpu: 50}}}]}}}}
---
{kind: Job, apiVersion: batch/v1, metadata: {name: export}, spec: {backoffLimit: 0, template: {spec: {restartPolicy: Never,
 nodeSelector: {kubernetes.io/hostname: n1}, containers: [{name: export, image: "busybox:1.37", command: [sleep, "900"]}]}}}}
---
{kind: CronJob, apiVersion: batch/v1, metadata: {name: tidy}, spec: {schedule: "* * * * *", jobTemplate: {spec: {backoffLimit: 0,
 template: {spec: {restartPolicy: Never, serviceAccountName: tidy,
  containers: [{name: tidy, image: "alpine/k8s:1.31.1", command: [sh, -c, "kubectl get pods"]}]}}}}}}
"##;

/// The kinds of the usual dump, which has no ConfigMaps, Secrets or roles.
const KINDS: &str = "ns,nodes,deploy,rs,sts,ds,job,cronjob,po,svc,ing,netpol,pdb,sa,pvc,pv";

/// Changes after which everything still works, as kubectl commands.
const HARMLESS: [&str; 9] = [
    "set env statefulset/store TZ=UTC",
    "rollout restart deployment/site",
    "rollout restart statefulset/store",
    "set image deployment/site site=nginx:1.28",
    "set image statefulset/store store=postgres:16.4",
    "set resources statefulset/store --requests=cpu=150m",
    "scale deployment/site --replicas=3",
    r#"patch cronjob tidy -p '{"spec": {"schedule": "*/2 * * * *"}}'"#,
    "drain n2 --ignore-daemonsets",
];

/// Mistakes, each with what the verdict names if the dump cannot decide.
const MISTAKES: [(&str, &str); 12] = [
    (
        r#"patch statefulset store --type=json -p '[{"op": "remove", "path": "/spec/template/spec/containers/0/envFrom"}, {"op": "add", "path": "/spec/template/spec/containers/0/readinessProbe", "value": {"tcpSocket": {"port": 5432}}}]'"#,
        "",
    ),
    (
        r#"patch deployment site --type=json -p '[{"op": "add", "path": "/spec/template/spec/initContainers/0/command", "value": ["sh", "/start.sh/none"]}]'"#,
        "/start.sh/none",
    ),
    (r#"patch service site -p '{"spec": {"selector": {"app": "stie"}}}'"#, ""),
    (
        r#"patch deployment site -p '{"spec": {"template": {"metadata": {"labels": {"track": "new"}}}}}'"#,
        "",
    ),
    (
        r#"patch service site -p '{"spec": {"ports": [{"port": 80, "targetPort": 81}]}}'"#,
        "targetPort (81)",
    ),
    (
        r#"patch deployment site --type=json -p '[{"op": "add", "path": "/spec/template/spec/containers/0/readinessProbe/httpGet/port", "value": 81}]'"#,
        "",
    ),
    (
        r#"patch deployment site --type=json -p '[{"op": "add", "path": "/spec/template/spec/containers/0/envFrom/0/configMapRef/name", "value": "stie"}]'"#,
        "configmap/stie",
    ),
    (
        r#"patch statefulset store --type=json -p '[{"op": "remove", "path": "/spec/template/spec/containers/0/envFrom"}]'"#,
        "",
    ),
    (
        r#"patch cronjob tidy -p '{"spec": {"jobTemplate": {"spec": {"template": {"spec": {"serviceAccountName": "default"}}}}}}'"#,
        "kubectl get pods",
    ),
    ("scale deployment/spare --replicas=1", ""),
    ("scale deployment/site --replicas=0", ""),
    ("drain n1 --ignore-daemonsets", ""),
];

/// Runs the commands on the application, which is either applied or taken from its dump.
pub(super) fn answers(dir: &PathBuf, is_dump: bool, commands: &[&str]) -> Answers {
    let (start, source) = match is_dump {
        true => (0, r#"cluster: (from: "dump.yaml")"#),
        false => (90, r#"apply: ["app.yaml"]"#),
    };
    let steps = commands.iter().zip([start + 5, start + 35]);
    let steps: Vec<_> = steps
        .map(|(command, at)| format!(r#"(at: "{at}s", do: kubectl({}))"#, json!(command)))
        .collect();
    let client = format!(
        r#"(name: "c", service: "site", rate: constant(1), from: node("n3"), start: "{}s")"#,
        start + 1
    );
    let scenario =
        format!(r#"(title: "t", {source}, traffic: [{client}], steps: [{}])"#, steps.join(", "));
    std::fs::write(dir.join("app.ron"), scenario).unwrap();
    agreeing_answers(dir, "app.ron", &format!("{}s", start + 200))
}

pub(super) fn write_dump(dir: &PathBuf, application: &str) {
    std::fs::write(dir.join("app.yaml"), application).unwrap();
    let command = ["kubectl", "app.yaml", "--at", "90s", "--", "get", KINDS, "-A", "-o", "yaml"];
    std::fs::write(dir.join("dump.yaml"), stdout_text(&prova(&command, dir))).unwrap();
}

fn application_with_dump(name: &str) -> PathBuf {
    let dir = folder(name);
    write_dump(&dir, APPLICATION);
    dir
}

#[track_caller]
pub(super) fn assert_routes_agree(dir: &PathBuf, commands: &[&str], lacks: Option<&str>) {
    let [applied, dump] = [false, true].map(|is_dump| answers(dir, is_dump, commands));
    let status = if lacks.is_some() { "failed" } else { "passed" };
    assert_eq!(applied.status, status, "{commands:?}: {}", applied.report);
    let names_gap = lacks.is_some_and(|name| !name.is_empty() && dump.report.contains(name));
    assert!(
        dump.status == status || dump.status == "inconclusive" && names_gap,
        "{commands:?}: {}",
        dump.report
    );
}

#[test]
fn a_harmless_change_passes_by_both_routes() {
    let dir = application_with_dump("one-answer-harmless");
    HARMLESS.iter().for_each(|command| assert_routes_agree(&dir, &[command], None));
}

#[test]
fn a_new_pod_does_not_get_the_uid_of_a_pod_that_prova_dumped() {
    let dir = application_with_dump("one-answer-uids");
    assert_eq!(answers(&dir, true, &[HARMLESS[1], HARMLESS[3]]).status, "passed");
}

#[test]
fn a_mistake_fails_by_both_routes_unless_the_dump_names_what_it_lacks() {
    let dir = application_with_dump("one-answer-mistakes");
    for (command, lacks) in MISTAKES {
        assert_routes_agree(&dir, &[command], Some(lacks));
    }
}

#[test]
fn an_earlier_harmless_change_does_not_alter_the_verdict_of_either_route() {
    let dir = application_with_dump("one-answer-routes");
    let harmless = select(&HARMLESS[..]).prop_map(|command| (command, None));
    let mistake = select(&MISTAKES[..]).prop_map(|(command, lacks)| (command, Some(lacks)));
    let cases = (select(&HARMLESS[..]), prop_oneof![harmless, mistake]);
    let cases = cases.prop_filter("no effect", |(first, (second, _))| first != second);
    let mut runner = proptest::test_runner::TestRunner::new(crate::size::proptest_config(2, 120));
    let result = runner.run(&cases, |(first, (second, lacks))| {
        assert_routes_agree(&dir, &[first, second], lacks);
        Ok(())
    });
    result.unwrap();
}

#[test]
fn a_partly_failed_command_reports_only_its_failures() {
    let dir = folder("one-answer-partial");
    let map = |name: &str| {
        format!("{{kind: ConfigMap, apiVersion: v1, metadata: {{name: {name}}}}}\n---\n")
    };
    std::fs::write(dir.join("app.yaml"), map("present")).unwrap();
    std::fs::write(dir.join("both.yaml"), map("present") + &map("absent")).unwrap();
    let scenario = r#"(title: "t", until: "20s", apply: ["app.yaml"], steps: [(at: "15s", do: kubectl("delete -f both.yaml"))])"#;
    std::fs::write(dir.join("app.ron"), scenario).unwrap();
    let printed = stdout_text(&prova(&["run", "app.ron", "--lang", "en"], &dir));
    let (story, verdict) = printed.split_once("Verdict").unwrap();
    assert!(story.contains("\"present\" deleted"), "{printed}");
    assert!(verdict.contains("absent") && !verdict.contains("present"), "{printed}");
}

#[test]
fn the_system_pods_of_a_dumped_node_that_a_step_took_down_are_a_remark() {
    let dir = application_with_dump("one-answer-crash");
    let scenario = r#"(title: "t", until: "420s", cluster: (from: "dump.yaml"), steps: [(at: "5s", do: crash(node("n3")))])"#;
    std::fs::write(dir.join("app.ron"), scenario).unwrap();
    let printed = stdout_text(&prova(&["run", "app.ron", "--lang", "en"], &dir));
    let (_, verdict) = printed.split_once("Verdict").unwrap();
    assert!(verdict.contains("kube-proxy") && !verdict.contains("✖ daemonset"), "{printed}");
}

#[test]
fn a_dumped_job_fails_only_by_a_deadline_that_its_command_cannot_meet() {
    let dir = folder("one-answer-deadline");
    let job = APPLICATION.replacen("backoffLimit: 0", "activeDeadlineSeconds: 150", 1);
    for (seconds, code, text) in [("900", 1, "✖ job/export"), ("120", 0, "is not tested")] {
        write_dump(&dir, &job.replace("900", seconds));
        let output = prova(&["run", "dump.yaml", "--until", "250s", "--lang", "en"], &dir);
        let printed = stdout_text(&output);
        assert!(printed.contains(text) && !printed.contains("already unhealthy"), "{printed}");
        assert_eq!(output.status.code(), Some(code), "{printed}");
        assert_eq!(prova(&["run", "app.yaml", "--until", "250s"], &dir).status.code(), Some(code));
    }
}

#[test]
fn a_new_claim_that_can_get_no_volume_is_not_overlooked() {
    let dir = folder("one-answer-claims");
    let claim = r#"{kind: PersistentVolumeClaim, apiVersion: v1, metadata: {name: data},
 spec: {storageClassName: local, accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}}}"#;
    let class = r#"{kind: StorageClass, apiVersion: storage.k8s.io/v1, metadata: {name: local},
 provisioner: kubernetes.io/no-provisioner, volumeBindingMode: WaitForFirstConsumer}"#;
    let volume = r#"{kind: PersistentVolume, apiVersion: v1, metadata: {name: disk},
 spec: {storageClassName: local, accessModes: [ReadWriteOnce], capacity: {storage: 2Gi}, hostPath: {path: /data}}}"#;
    let (small, misspelled) = (volume.replace("2Gi", "1Gi"), class.replace("local", "lokal"));
    let rows: [(&[&str], i32, bool); 5] = [
        (&[claim], 0, true),
        (&[claim, class], 0, true),
        (&[claim, class, volume], 0, false),
        (&[claim, class, &small], 1, true),
        (&[claim, &misspelled], 1, true),
    ];
    for (documents, code, is_reported) in rows {
        std::fs::write(dir.join("app.yaml"), documents.join("\n---\n")).unwrap();
        let output = prova(&["run", "app.yaml", "--until", "40s", "--lang", "en"], &dir);
        let printed = stdout_text(&output);
        assert_eq!(output.status.code(), Some(code), "{printed}");
        assert_eq!(printed.contains("it gets no volume"), is_reported, "{printed}");
    }
}

fn report(dir: &Path, file: &str) -> Value {
    let output = prova(&["run", file, "--json", "--lang", "en"], &dir.to_path_buf());
    serde_json::from_str(&stdout_text(&output)).unwrap_or_else(|_| panic!("{output:?}"))
}

#[test]
fn only_a_client_that_still_loses_every_request_fails_the_run() {
    let dir = application_with_dump("one-answer-clients");
    let deny = r#"apply(inline("{kind: NetworkPolicy, apiVersion: networking.k8s.io/v1, metadata: {name: none}, spec: {podSelector: {}}}"))"#;
    let (deny, allow) = (
        format!(r#"(at: "30s", do: {deny})"#),
        r#"(at: "50s", do: kubectl("delete networkpolicy none"))"#,
    );
    for (rate, steps, status) in [
        ("5", deny.clone(), "failed"),
        ("0.1", deny.clone(), "failed"),
        ("5", format!("{deny}, {allow}"), "passed"),
    ] {
        let client = format!(r#"(name: "c", service: "site", rate: constant({rate}))"#);
        let scenario = format!(
            r#"(title: "t", cluster: (from: "dump.yaml"), traffic: [{client}], steps: [{steps}])"#
        );
        std::fs::write(dir.join("app.ron"), scenario).unwrap();
        assert_eq!(agreeing_answers(&dir, "app.ron", "110s").status, status, "{rate} {steps}");
    }
}

#[test]
fn lost_data_and_a_blocked_deletion_are_no_pass() {
    let dir = application_with_dump("one-answer-questions");
    let hold =
        json!(r#"patch service site -p '{"metadata": {"finalizers": ["example.com/hold"]}}'"#);
    for (first, second, code) in [
        (
            r#"write(of: "pod/store-0", path: "/tmp/a", text: "a")"#.to_owned(),
            r#"delete("pod/store-0")"#,
            "data-lost",
        ),
        (
            format!("kubectl({hold})"),
            r#"kubectl("delete service site --wait=false")"#,
            "deletion-blocked",
        ),
    ] {
        let steps = format!(r#"(at: "5s", do: {first}), (at: "10s", do: {second})"#);
        let scenario = format!(
            r#"(title: "t", until: "35s", cluster: (from: "dump.yaml"), steps: [{steps}])"#
        );
        std::fs::write(dir.join("app.ron"), scenario).unwrap();
        assert_eq!(report(&dir, "app.ron")["untested"][0]["code"], code);
    }
}

#[test]
fn an_ingress_that_the_installed_controller_ignores_is_no_pass() {
    let dir = folder("one-answer-ignored");
    let text = r#"
{kind: Pod, apiVersion: v1, metadata: {name: edge, labels: {app: edge}}, spec: {containers: [{name: c, image: "traefik:v3.1"}]}}
---
{kind: Service, apiVersion: v1, metadata: {name: edge}, spec: {selector: {app: edge}, ports: [{port: 80}]}}
---
{kind: IngressClass, apiVersion: networking.k8s.io/v1, metadata: {name: other}, spec: {controller: example.com/other}}
---
{kind: Ingress, apiVersion: networking.k8s.io/v1, metadata: {name: site},
 spec: {ingressClassName: other, defaultBackend: {service: {name: edge, port: {number: 80}}}}}
"#;
    std::fs::write(dir.join("app.yaml"), text).unwrap();
    let answers = agreeing_answers(&dir, "app.yaml", "40s");
    assert!(answers.report.contains("ingress-ignored"), "{}", answers.report);
}

#[test]
fn a_dumped_cron_job_is_assumed_to_work_until_a_manifest_binds_its_role() {
    let dir = application_with_dump("one-answer-schedule");
    let cron_job = APPLICATION.rsplit("---").next().unwrap().replace("* * * * *", "*/2 * * * *");
    let caller = cron_job.replace("kubectl get pods", "wget -qO- site");
    let binding = APPLICATION.split("---").nth(3).unwrap().replace("view", "system:basic-user");
    for (text, code) in [(cron_job, 0), (caller, 0), (binding, 7)] {
        std::fs::write(dir.join("new.yaml"), text).unwrap();
        let output = prova(&["run", "dump.yaml", "new.yaml", "--until", "170s"], &dir);
        assert_eq!(output.status.code(), Some(code), "{}", stdout_text(&output));
    }
}

#[test]
fn a_dump_excuses_neither_an_idle_service_nor_further_pending_pods() {
    let dir = folder("one-answer-excuses");
    let service = "{kind: Service, apiVersion: v1, metadata: {name: spare}, spec: {selector: {app: spare}, ports: [{port: 80}]}}";
    let pending = APPLICATION.replace("replicas: 0", "replicas: 1");
    for (text, command) in [
        (format!("{APPLICATION}---\n{service}"), "delete deployment spare"),
        (pending, "scale deployment/spare --replicas=3"),
    ] {
        write_dump(&dir, &text);
        for (steps, status) in [
            (String::new(), "passed"),
            (format!(r#"(at: "5s", do: kubectl("{command}"))"#), "failed"),
        ] {
            let scenario = format!(
                r#"(title: "t", until: "30s", cluster: (from: "dump.yaml"), steps: [{steps}])"#
            );
            std::fs::write(dir.join("app.ron"), scenario).unwrap();
            assert_eq!(report(&dir, "app.ron")["status"], status, "{command}");
        }
    }
}

#[test]
fn a_server_script_that_needs_an_omitted_file_survives_a_restart() {
    let dir = folder("one-answer-script");
    let script = r#"command: [sh, -c, "grep -q blue /files/COLOR && test $COLOR = blue && exec nginx -g 'daemon off;'"],
   volumeMounts: [{name: files, mountPath: /files}], ports:"#;
    write_dump(&dir, &APPLICATION.replacen("ports:", script, 1));
    assert_routes_agree(&dir, &["rollout restart deployment/site"], None);
}

#[test]
fn a_saved_session_is_judged_as_its_manifests_are() {
    let dir = folder("one-answer-session");
    let broken_job = APPLICATION.replace("kubectl get pods", "exit 4");
    let no_namespace = APPLICATION.replace("{name: store}", "{name: store, namespace: absent}");
    for (number, (text, status)) in
        [(APPLICATION, "passed"), (&broken_job, "failed"), (&no_namespace, "failed")]
            .iter()
            .enumerate()
    {
        std::fs::write(dir.join("app.yaml"), text).unwrap();
        let file = format!("saved-{number}.ron");
        crate::shell::run(&format!("shell app.yaml --save {file}"), "sleep 1", &dir);
        assert_eq!(report(&dir, "app.yaml")["status"], *status);
        assert_eq!(report(&dir, &file)["status"], *status);
    }
}
