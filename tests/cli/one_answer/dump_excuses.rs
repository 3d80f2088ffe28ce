//! Tests which failures `run` and `fits` disregard because of a cluster dump or `--ignore`, and that a
//! changed ConfigMap is tried.

use std::path::PathBuf;

use super::routes::write_dump;
use crate::{folder, process_exit_code, prova, stderr_text, stdout_text};

const APPLICATION: &str = r#"
{kind: ConfigMap, apiVersion: v1, metadata: {name: site}, data: {default.conf: "server { listen 80; }"}}
---
{kind: ConfigMap, apiVersion: v1, metadata: {name: rules}, data: {prometheus.yml: "global: {}"}}
---
{kind: Deployment, apiVersion: apps/v1, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}},
 template: {metadata: {labels: {app: web, release: one}}, spec: {volumes: [{name: v, configMap: {name: site}}],
  containers: [{name: c, image: "nginx:1.27", volumeMounts: [{name: v, mountPath: /etc/nginx/conf.d}],
   env: [{name: MODE, value: live}], readinessProbe: {tcpSocket: {port: 80}}}]}}}}
---
{kind: Deployment, apiVersion: apps/v1, metadata: {name: cache}, spec: {selector: {matchLabels: {app: cache}},
 template: {metadata: {labels: {app: cache}}, spec: {volumes: [{name: v, emptyDir: {}}],
  initContainers: [{name: i, image: "busybox:1.36", command: [touch, /v/ready], volumeMounts: [{name: v, mountPath: /v}]}],
  containers: [{name: c, image: "redis:7.2", volumeMounts: [{name: v, mountPath: /state}],
   readinessProbe: {exec: {command: [bash, -c, "test -f /state/ready"]}}}]}}}}
---
{kind: Deployment, apiVersion: apps/v1, metadata: {name: metrics}, spec: {selector: {matchLabels: {app: metrics}},
 template: {metadata: {labels: {app: metrics, release: one}}, spec: {volumes: [{name: v, configMap: {name: rules}}],
  containers: [{name: c, image: "prom/prometheus:v2.55.0", args: [--config.file=/etc/prometheus/prometheus.yml],
   volumeMounts: [{name: v, mountPath: /etc/prometheus}]}]}}}}
---
{kind: Deployment, apiVersion: apps/v1, metadata: {name: api}, spec: {selector: {matchLabels: {app: api}},
 template: {metadata: {labels: {app: api}}, spec: {
  containers: [{name: c, image: "shop/api:1", ports: [{containerPort: 8080}], readinessProbe: {tcpSocket: {port: 8080}}}]}}}}
"#;

/// A text of the application, and its replacement.
type Edit = (&'static str, &'static str);

const ROLLOUT: Edit = ("release: one", "release: two");
const WRONG_PORT: Edit = ("{port: 8080}", "{port: 8000}");
const NO_BASH: Edit = ("redis:7.2", "redis:7.2-alpine");
const NO_SEMICOLON: Edit = ("listen 80;", "listen 80");

const MISTAKES: [Edit; 10] = [
    ("env:", "securityContext: {capabilities: {drop: [ALL]}}, env:"),
    NO_BASH,
    WRONG_PORT,
    NO_SEMICOLON,
    ("{prometheus.yml:", "{prometheus.yaml:"),
    ("{default.conf:", "{default.txt:"),
    ("env:", "securityContext: {readOnlyRootFilesystem: true}, env:"),
    ("env:", "securityContext: {runAsUser: 1000}, env:"),
    ("env:", "lifecycle: {postStart: {exec: {command: [cat, /absent]}}}, env:"),
    (
        "configMap: {name: site}",
        "configMap: {name: site, items: [{key: default.conf, path: a.txt}]}",
    ),
];
const HARMLESS: [Edit; 4] = [
    ("redis:7.2", "redis:7.4"),
    ("nginx:1.27", "nginx:1.28"),
    ("v2.55.0", "v2.55.1"),
    ("\"shop/api:1\",", "\"shop/api:2\", securityContext: {runAsUser: 7},"),
];

const RUN: &str = "run dump.yaml new.yaml -q --until 90s";
const FITS: &str = "ask dump.yaml fits new.yaml --seeds 1";
const ROUTES: [&str; 4] =
    ["run new.yaml -q --until 90s", RUN, "run dump.yaml maps.yaml new.yaml -q --until 90s", FITS];

/// The exit code of a command line, and its outputs on one line.
pub(super) fn call(dir: &PathBuf, line: &str) -> (i32, String) {
    let done = prova(&["--lang", "en"].into_iter().chain(line.split(' ')).collect::<Vec<_>>(), dir);
    let text = stdout_text(&done) + &stderr_text(&done);
    (process_exit_code(&done), text.split_whitespace().collect::<Vec<_>>().join(" "))
}

#[track_caller]
pub(super) fn assert_call(dir: &PathBuf, line: &str, code: i32, phrase: &str) -> String {
    let (actual, text) = call(dir, line);
    assert!(actual == code && text.contains(phrase), "{line}: {actual}: {text}");
    text
}

fn dumped(name: &str) -> PathBuf {
    let dir = folder(name);
    write_dump(&dir, APPLICATION);
    let maps =
        prova(&["kubectl", "app.yaml", "--at", "90s", "--", "get", "cm", "-Ao", "yaml"], &dir);
    std::fs::write(dir.join("maps.yaml"), stdout_text(&maps)).unwrap();
    dir
}

fn write_edited(dir: &std::path::Path, edits: &[Edit]) {
    let mut text = APPLICATION.to_owned();
    for (old, new) in edits {
        assert!(text.contains(old), "{old}");
        text = text.replace(old, new);
    }
    std::fs::write(dir.join("new.yaml"), text).unwrap();
}

#[test]
fn a_mistake_that_stops_a_plain_run_passes_neither_over_the_dump_nor_in_fits() {
    let (dir, mut passed) = (dumped("excuses-mistakes"), Vec::new());
    for mistake in MISTAKES {
        write_edited(&dir, &[ROLLOUT, mistake]);
        let passing = ROUTES.into_iter().filter(|route| ![1, 7].contains(&call(&dir, route).0));
        passed.extend(passing.map(|route| (mistake.1, route)));
    }
    assert!(passed.is_empty(), "{passed:#?}");
}

#[test]
fn any_edits_pass_by_all_routes_or_by_none() {
    let dir = dumped("excuses-property");
    let mistake = proptest::option::of(proptest::sample::select(&MISTAKES[..]));
    let inputs = (mistake, proptest::sample::subsequence(HARMLESS.to_vec(), 1..=4));
    let mut runner = proptest::test_runner::TestRunner::new(crate::size::proptest_config(2, 60));
    let result = runner.run(&inputs, |(mistake, harmless)| {
        write_edited(&dir, &[mistake.as_slice(), &harmless[..], &[ROLLOUT]].concat());
        assert_eq!(ROUTES.map(|route| call(&dir, route).0 == 0), [mistake.is_none(); 4]);
        Ok(())
    });
    result.unwrap();
    write_edited(&dir, &HARMLESS);
    assert_eq!(ROUTES.map(|route| call(&dir, route).0), [0; 4]);
}

#[test]
fn a_probe_that_worked_in_the_dump_is_excused_after_an_unrelated_change() {
    let dir = dumped("excuses-misread");
    let probe = ("-f /state/ready", "-f /state/other");
    let dump = std::fs::read_to_string(dir.join("dump.yaml")).unwrap();
    std::fs::write(dir.join("dump.yaml"), dump.replace(probe.0, probe.1)).unwrap();
    let group = ("initContainers:", "securityContext: {supplementalGroups: [7]}, initContainers:");
    write_edited(&dir, &[probe, group, ("redis:7.2", "redis:7.2.5")]);
    assert_call(&dir, "run new.yaml -q --until 90s", 1, "/state/other");
    assert_call(&dir, RUN, 0, "");
}

const ONE_WORKLOAD: &str = r#"
---
{kind: Service, apiVersion: v1, metadata: {name: a}, spec: {selector: {app: a}, ports: [{port: 8088}]}}
---
{kind: Deployment, apiVersion: apps/v1, metadata: {name: a}, spec: {selector: {matchLabels: {app: a}},
 template: {metadata: {labels: {app: a}}, spec: {volumes: [{name: v, hostPath: {path: /var/lib/a-v1.2}}],
  containers: [{name: c, CONTAINER}, {name: s, image: "busybox:1.36", command: [sleep, "9000"]}]}}}}
"#;

#[test]
fn a_failure_that_is_also_predicted_for_the_dumped_pod_is_excused_after_a_change_that_can_cause_others()
 {
    // Prova dumps each container while it is ready. The row's replacement is then made in both the dump and the
    // manifest, so that the dump shows a ready pod that Prova could mistake for a failing one.
    let rows: [(&str, Edit); 6] = [
        ("image: 'shop/a:1', readinessProbe: {httpGet: {port: 8088}}", ("shop/a:1", "nginx:1.27")),
        (
            "image: 'shop/a:1', ports: [{containerPort: 8088}], readinessProbe: {exec: {command: [bash, -c, ':']}}",
            ("shop/a:1", "nginx:1.27-alpine"),
        ),
        (
            "image: 'shop/a:1', ports: [{containerPort: 8088}], command: [sh, -c, serve-a]",
            ("serve-a", "sed 1d /opt/launch.sh | sh"),
        ),
        (
            "image: 'shop/a:1', ports: [{containerPort: 8088}], volumeMounts: [{name: v, mountPath: /v}], \
             readinessProbe: {exec: {command: [touch, /tmp/ready]}}",
            ("/tmp/ready", "/v/ready"),
        ),
        (
            "image: 'shop/a:1', readinessProbe: {httpGet: {port: 8088}}}, \
             {name: p, image: 'shop/proxy:1', lifecycle: {postStart: {exec: {command: [proxy, wait]}}}",
            ("shop/a:1", "nginx:1.28"),
        ),
        (
            "image: 'busybox:1.36', command: [sh, -c, 'httpd -p 8088; sleep 9000'], \
             readinessProbe: {exec: {command: [whoami]}}",
            ("whoami", "bash"),
        ),
    ];
    let dns = ("volumes:", "dnsConfig: {options: [{name: ndots, value: '2'}]}, volumes:");
    let alias = (
        "volumes:",
        "hostAliases: [{ip: 192.0.2.1, hostnames: [unused.corp]}], dnsConfig: {searches: [corp]}, volumes:",
    );
    let hook =
        ("name: c,", "name: c, lifecycle: {postStart: {exec: {command: [sh, -c, 'exit 1']}}},");
    let (dir, mut wrong) = (folder("excuses-disproved"), Vec::new());
    for (container, (old, new)) in rows {
        let manifest = ONE_WORKLOAD.replace("CONTAINER", container);
        write_dump(&dir, &manifest);
        let dump = std::fs::read_to_string(dir.join("dump.yaml")).unwrap();
        std::fs::write(dir.join("dump.yaml"), dump.replace(old, new)).unwrap();
        for (edit, expected) in [(dns, &[0][..]), (alias, &[0]), (hook, &[1, 7])] {
            std::fs::write(
                dir.join("new.yaml"),
                manifest.replace(old, new).replace(edit.0, edit.1),
            )
            .unwrap();
            let (code, text) = call(&dir, RUN);
            if !expected.contains(&code) {
                wrong.push(format!("{new}, {}: {code}: {text}", edit.1));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn a_prediction_that_the_dumped_pod_would_not_have_met_excuses_nothing() {
    let dir = folder("excuses-unmet");
    for program in [
        "command: [sh, -c, 'mkdir /a && httpd -p 8088 && sleep 3600; echo done']",
        "command: [sleep, '9000'], readinessProbe: {tcpSocket: {port: 8088}}, \
         lifecycle: {postStart: {exec: {command: [sh, -c, 'mkdir /a && httpd -p 8088; true']}}}",
    ] {
        let manifest =
            ONE_WORKLOAD.replace("CONTAINER", &format!("image: 'busybox:1.36', {program}"));
        write_dump(&dir, &manifest);
        let edited = manifest.replace("name: c,", "name: c, securityContext: {runAsUser: 1000},");
        std::fs::write(dir.join("new.yaml"), edited).unwrap();
        assert_call(&dir, "run dump.yaml app.yaml -q --until 90s", 0, "");
        assert_call(&dir, RUN, 1, "deployment/a");
    }
}

#[test]
fn a_hook_that_loses_a_host_alias_or_a_search_domain_is_not_excused() {
    let dir = folder("excuses-name-resolution");
    let container = "image: 'busybox:1.36', command: [sleep, '9000'], readinessProbe: {tcpSocket: {port: 8088}}, \
        lifecycle: {postStart: {exec: {command: [sh, -c, 'grep corp /etc/hosts /etc/resolv.conf && httpd -p 8088; true']}}}";
    let manifest = ONE_WORKLOAD.replace("CONTAINER", container);
    std::fs::write(dir.join("new.yaml"), &manifest).unwrap();
    for field in
        ["hostAliases: [{ip: 127.0.0.1, hostnames: [corp]}]", "dnsConfig: {searches: [corp]}"]
    {
        write_dump(&dir, &manifest.replace("volumes:", &format!("{field}, volumes:")));
        assert_call(&dir, "run dump.yaml app.yaml -q --until 90s", 0, "");
        assert_call(&dir, RUN, 1, "deployment/a");
    }
}

#[test]
fn a_probe_that_a_change_to_another_container_breaks_is_not_excused() {
    let (dir, mut wrong) = (folder("excuses-neighbor"), Vec::new());
    let sleeping = "image: 'busybox:1.36', command: [sleep, '9000']";
    let with_hook = format!(
        "{sleeping}, env: [{{name: PORT, value: '80'}}, {{name: LOG, value: info}}], \
         lifecycle: {{postStart: {{exec: {{command: [sh, -c, 'httpd -p $PORT']}}}}}}"
    );
    for (sidecar, (old, new), expected) in [
        ("image: 'nginx:1.27'", ("nginx:", "nginxinc/nginx-unprivileged:"), 1),
        ("image: 'nginx:1.27'", ("1.27", "1.28"), 0),
        (&with_hook, ("$PORT", "81"), 1),
        (&with_hook, ("info", "debug"), 0),
    ] {
        let containers = format!(
            "{sleeping}, readinessProbe: {{tcpSocket: {{port: 80}}}}}}, {{name: p, {sidecar}"
        );
        // The Service is left out, because its own check would find the closed port.
        let deployment = &ONE_WORKLOAD[ONE_WORKLOAD.rfind("---").unwrap()..];
        let manifest = deployment.replace("CONTAINER", &containers);
        write_dump(&dir, &manifest);
        std::fs::write(dir.join("new.yaml"), manifest.replace(old, new)).unwrap();
        let codes = [ROUTES[0], RUN, FITS].map(|route| call(&dir, route).0);
        if codes != [expected; 3] {
            wrong.push((new, codes));
        }
    }
    assert!(wrong.is_empty(), "{wrong:?}");
}

#[test]
fn a_sidecar_that_keeps_the_probed_port_keeps_the_excuse() {
    let dir = folder("excuses-harmless-neighbor");
    let containers = "image: 'shop/a:1', readinessProbe: {httpGet: {port: 8088}}}, \
        {name: p, image: 'shop/proxy:1', args: ['--log=$(LOG)'], env: [{name: LOG, value: info}], \
        lifecycle: {postStart: {exec: {command: [proxy, wait, '8088']}}}";
    let manifest = ONE_WORKLOAD.replace("CONTAINER", containers);
    write_dump(&dir, &manifest);
    // Prova predicts that nginx does not serve this port, so only the dump lets the probe pass.
    let with_nginx = |text: &str| text.replace("shop/a:1", "nginx:1.27");
    let dump = std::fs::read_to_string(dir.join("dump.yaml")).unwrap();
    std::fs::write(dir.join("dump.yaml"), with_nginx(&dump)).unwrap();
    for (old, new) in [("info", "debug"), ("wait,", "wait, --quiet,")] {
        std::fs::write(dir.join("new.yaml"), with_nginx(&manifest).replace(old, new)).unwrap();
        assert_call(&dir, RUN, 0, "");
    }
}

#[test]
fn an_ignored_doubt_is_listed_and_the_rest_is_judged() {
    let dir = dumped("excuses-ignore");
    for route in [RUN, FITS] {
        let accepting = format!("{route} --ignore default/new");
        let renamed = ("api}", "new}");
        write_edited(&dir, &[WRONG_PORT, renamed]);
        assert_call(&dir, route, 7, "--ignore default/new");
        assert_call(&dir, &accepting, 0, "Ignored: Deployment/default/new");
        assert_call(&dir, &format!("{accepting}w"), 2, "matches no object");
        write_edited(&dir, &[WRONG_PORT, renamed, NO_BASH]);
        assert_call(&dir, &accepting, 1, "cache");
        // `fits` asks whether the changed workloads start, so it fails even if such a workload is ignored.
        let (code, text) = if route == FITS { (1, "cache") } else { (0, "Ignored: ") };
        assert_call(&dir, &format!("{accepting} --ignore default/cache"), code, text);
    }
}

#[test]
fn ignoring_one_object_does_not_accept_an_uncalled_webhook_for_the_others() {
    let dir = folder("excuses-webhook");
    let scenario = r##"(title: "t", until: "30s", apply: [inline(r#"
{kind: ValidatingWebhookConfiguration, apiVersion: admissionregistration.k8s.io/v1, metadata: {name: policy},
 webhooks: [{name: a.b.example, clientConfig: {url: "https://b.example"}, sideEffects: None, admissionReviewVersions: [v1],
  rules: [{operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [secrets]}]}]}"#)],
steps: [(at: "15s", do: apply(inline("{kind: Secret, apiVersion: v1, metadata: {name: a}}"))),
        (at: "20s", do: apply(inline("{kind: Secret, apiVersion: v1, metadata: {name: b}}")))],
expect: [eventually(that: exists("secret/b"))])"##;
    std::fs::write(dir.join("s.ron"), scenario).unwrap();
    assert_call(&dir, "run s.ron -q --ignore default/a", 7, "--ignore /policy");
    assert_call(&dir, "run s.ron -q --ignore /policy", 0, "Ignored: ");
}

#[test]
fn an_ignored_cron_job_may_fail() {
    let dir = dumped("excuses-cron-job");
    let cron_job = "---\n{kind: CronJob, apiVersion: batch/v1, metadata: {name: a}, spec: {schedule: '0 3 * * *', \
        jobTemplate: {spec: {backoffLimit: 0, template: {spec: {restartPolicy: Never, \
        containers: [{name: c, image: 'busybox:1.36', command: ['false']}]}}}}}}";
    std::fs::write(dir.join("new.yaml"), cron_job).unwrap();
    for route in [RUN, FITS] {
        assert_call(&dir, route, 1, "");
        assert_call(&dir, &format!("{route} --ignore default/a"), 0, "default/a");
    }
}

#[test]
fn a_changed_config_map_is_tried_although_it_restarts_no_pod() {
    let dir = dumped("excuses-untried");
    write_edited(&dir, &[NO_SEMICOLON]);
    for route in &ROUTES[1..] {
        assert_call(&dir, route, 1, "with the new content of configmap/site");
    }
    write_edited(&dir, &[("listen 80;", "listen 8080;")]);
    assert_call(&dir, RUN, 1, "did not become ready (Readiness probe failed: dial tcp");
    write_edited(&dir, &[]);
    assert!(!assert_call(&dir, RUN, 0, "").contains("not tried"));
    let unused = "{kind: ConfigMap, apiVersion: v1, metadata: {name: unused}, data: {a: b}}";
    std::fs::write(dir.join("new.yaml"), unused).unwrap();
    assert!(!assert_call(&dir, RUN, 0, "with it: configmap/unused").contains("restart the"));
}

#[test]
fn fits_assumes_the_files_of_a_config_map_that_the_dump_omits() {
    let dir = dumped("excuses-assumed");
    write_edited(
        &dir,
        &[("metrics", "new"), ("configMap: {name: rules}", "configMap: {name: other}")],
    );
    assert_call(&dir, FITS, 0, "other");
}

#[test]
fn the_namespace_option_applies_manifests_to_their_namesakes_and_is_recorded() {
    let dir = folder("excuses-namespace");
    let namespace = "{kind: Namespace, apiVersion: v1, metadata: {name: shop}}\n---";
    let objects = APPLICATION.replace("metadata: {name:", "metadata: {namespace: shop, name:");
    write_dump(&dir, &format!("---\n{namespace}{objects}"));
    write_edited(&dir, &[]);
    assert_call(&dir, RUN, 0, "`-n shop`");
    // The dump keeps the manifest's variables, so no pod of `web` is replaced.
    let sets = "kubectl dump.yaml new.yaml --set namespace=shop --at 60s -- get rs -n shop -o name";
    assert_eq!(assert_call(&dir, sets, 0, "").matches("/web-").count(), 1);
    assert!(!assert_call(&dir, &format!("{RUN} -n shop"), 0, "").contains("`-n shop`"));
    write_edited(&dir, &[WRONG_PORT]);
    assert_call(&dir, &format!("{RUN} -n shop --ignore shop/api --record r.jsonl"), 0, "Ignored: ");
    assert_call(&dir, "replay r.jsonl", 0, "");
    assert_call(&dir, "run app.yaml -n default", 3, "P0224");

    let page = include_str!("../../../book/manual/your-own-cluster.md");
    let recipe =
        page.lines().find_map(|line| line.strip_prefix("    prova run cluster.yaml deploy/"));
    let recipe = format!("run dump.yaml new.yaml{}", recipe.unwrap().replace(" --lang en", ""));
    for (accepted, code) in [("", 7), ("shop/api # checked\n", 0)] {
        std::fs::write(dir.join("accepted.txt"), accepted).unwrap();
        assert_call(&dir, &recipe, code, "shop/api");
    }
}

#[test]
fn a_pod_name_from_before_a_later_apply_is_valid_with_omitted_and_with_kept_values() {
    let dir = dumped("excuses-names");
    let write = |steps: &str| {
        let update = r#"(at: "10s", do: set_image("deployment/web", "nginx:1.28"))"#;
        let text = format!(
            r#"(title: "t", until: "2m", cluster: (from: "dump.yaml"), steps: [{update}, {steps}])"#
        );
        std::fs::write(dir.join("s.ron"), text).unwrap();
    };
    let apply = r#"(at: "80s", do: apply("app.yaml"))"#;
    let names = ["", apply].map(|steps| {
        write(steps);
        let text = call(&dir, "kubectl s.ron --at 60s -- get po -l app=web -o name").1;
        text.split(' ').next().unwrap().to_owned()
    });
    assert_ne!(names[0], names[1]);
    for name in names {
        write(&format!(r#"(at: "60s", do: kubectl("delete {name}")), {apply}"#));
        assert_call(&dir, "run s.ron -q", 0, "");
    }
}

#[test]
fn a_host_path_volume_of_the_dump_is_not_taken_for_a_new_one() {
    let volume = "{kind: PersistentVolume, apiVersion: v1, metadata: {name: data}, spec: {storageClassName: manual, \
        accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, hostPath: {path: /srv, type: Directory}}}\n---\n\
        {kind: PersistentVolumeClaim, apiVersion: v1, metadata: {name: data}, spec: {storageClassName: manual, \
        accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}";
    let workload = "---\n{kind: StatefulSet, apiVersion: apps/v1, metadata: {name: a}, spec: {selector: {matchLabels: {app: a}}, \
        template: {metadata: {labels: {app: a}}, spec: {volumes: [{name: v, persistentVolumeClaim: {claimName: data}}], \
        containers: [{name: c, image: 'prom/prometheus:v2.55.0', volumeMounts: [{name: v, mountPath: /prometheus}]}]}}}}";
    let dir = folder("excuses-volume");
    write_dump(&dir, &format!("---\n{volume}\n{workload}"));
    let dump = std::fs::read_to_string(dir.join("dump.yaml")).unwrap();
    assert!(dump.contains("type: Directory\n"));
    std::fs::write(
        dir.join("dump.yaml"),
        dump.replace("type: Directory\n", "type: DirectoryOrCreate\n"),
    )
    .unwrap();
    std::fs::write(dir.join("new.yaml"), workload.replace("55.0", "55.1")).unwrap();
    assert_call(&dir, RUN, 0, "");
}
