//! Programs, images and configurations that would fail on a real cluster, or whose outcome is unknown.

use super::ExpectedOutcome::{Failed, FailedProbe, Inconclusive, Passed};
use super::{assert_exit_codes, pod_manifest};

fn job_manifest(command: &str) -> String {
    format!(
        "{{apiVersion: batch/v1, kind: Job, metadata: {{name: j}}, spec: {{backoffLimit: 0, template: {{spec: \
         {{restartPolicy: Never, containers: [{{name: c, image: \"busybox:1.36\", command: {command}}}]}}}}}}}}\n"
    )
}

fn config_map(key: &str, text: &str) -> String {
    let text = text.replace('\n', "\\n");
    format!(
        "{{apiVersion: v1, kind: ConfigMap, metadata: {{name: m}}, data: {{{key}: \"{text}\"}}}}\n---\n"
    )
}

#[test]
fn job_with_an_unknown_outcome_is_inconclusive() {
    let rows = [
        (
            Inconclusive("command (date)"),
            job_manifest(r#"[sh, -c, "[ $(date +%u) = 4 ] || exit 1"]"#),
        ),
        // Simulated time begins on a Thursday, so this Job's test for Sunday fails.
        (
            Failed("job/j…BackoffLimitExceeded"),
            job_manifest(r#"[sh, -c, "[ $(date +%u) = 7 ] || exit 1"]"#),
        ),
        (
            Failed("job/j…BackoffLimitExceeded"),
            job_manifest(r#"[python3, -c, "import sys; sys.exit(3)"]"#)
                .replace("busybox:1.36", "shop/tool"),
        ),
        (
            Failed("job/j…BackoffLimitExceeded"),
            job_manifest(r#"[sh, -c, "[ -n \"$MODE\" ] || exit 1"]"#),
        ),
        (Passed, job_manifest(r#"[sh, -c, "date; sleep 5"]"#)),
        (
            Passed,
            job_manifest(
                r#"[sh, -c, "[ -n \"$MODE\" ] || exit 1"], env: [{name: MODE, value: a}]"#,
            ),
        ),
        (
            Passed,
            job_manifest(r#"[python3, -c, "import sys; sys.exit(0)"]"#)
                .replace("busybox:1.36", "shop/tool"),
        ),
        (
            Failed("job/j…BackoffLimitExceeded"),
            job_manifest("[kubectl, get, pods]").replace("busybox:1.36", "bitnami/kubectl"),
        ),
    ];
    assert_exit_codes("judged-ends", &rows);
}

#[test]
fn images_must_exist_and_have_required_configuration() {
    let image =
        |image: &str| pod_manifest("", "").replace("image: nginx", &format!("image: \"{image}\""));
    let hello = "{apiVersion: v1, kind: Service, metadata: {name: hello}, \
                 spec: {selector: {app: p}, ports: [{port: 80}]}}";
    let mongo = "{apiVersion: v1, kind: Service, metadata: {name: mongo}, \
                 spec: {selector: {app: db}, ports: [{port: 27017}]}}\n---\n\
                 {apiVersion: v1, kind: Pod, metadata: {name: db, labels: {app: db}}, \
                 spec: {containers: [{name: c, image: mongo}]}}";
    let rows = [
        (Failed("ImagePullBackOff…no such host"), image("registry.example.com/team/app:1")),
        (
            Failed("ImagePullBackOff…not found"),
            image("mcr.microsoft.com/windows/nanoserver:ltsc2022"),
        ),
        (Failed("CrashLoopBackOff…(Error, 1)"), image("mcr.microsoft.com/mssql/server")),
        (
            Passed,
            pod_manifest("", "env: [{name: ACCEPT_EULA, value: 'Y'}]")
                .replace("nginx", "mcr.microsoft.com/mssql/server"),
        ),
        (Failed("ImagePullBackOff…not found"), image("bitnami/redis:7.2")),
        (Failed("CrashLoopBackOff…(Error, 1)"), image("mongo-express")),
        (Passed, format!("{mongo}\n---\n{}", image("mongo-express"))),
        (Failed("ImagePullBackOff…authorization failed"), image("ngnix")),
        (Failed("ImagePullBackOff…manifest.v1+prettyjws"), image("nginx:1.7.9")),
        (Failed("ImagePullBackOff…manifest.v1+prettyjws"), image("registry.k8s.io/redis:e2e")),
        // nginx in this image resolves `hello` at startup.
        (Failed("CrashLoopBackOff…(Error, 1)"), image("gcr.io/google-samples/hello-frontend:1.0")),
        (Passed, format!("{hello}\n---\n{}", image("gcr.io/google-samples/hello-frontend:1.0"))),
        (Inconclusive("image (harbor.local/web)"), image("harbor.local/web")),
        (Passed, image("shop/web:1")),
    ];
    assert_exit_codes("judged-images", &rows);
}

#[test]
fn probe_must_target_a_listening_port() {
    let probed_pod = |image: &str, more: &str| {
        let probe = format!("readinessProbe: {{httpGet: {{path: /healthz, port: 8081}}}}, {more}");
        pod_manifest("", &probe).replace("image: nginx", &format!("image: {image}"))
    };
    let rows = [
        // The declared ports are only informational.
        (
            Inconclusive("readinessProbe (8081)"),
            probed_pod("shop/web", "ports: [{containerPort: 8080}]"),
        ),
        (
            Inconclusive("readinessProbe (8081)"),
            probed_pod("shop/web", "env: [{name: PORT, value: \"3000\"}]"),
        ),
        // The image's health port is known, but its other ports are not.
        (
            Inconclusive("readinessProbe (8081)"),
            probed_pod("haproxytech/kubernetes-ingress:3.1", "ports: [{containerPort: 8080}]"),
        ),
        (Passed, probed_pod("ghcr.io/kedacore/keda:2.17.0", "ports: [{containerPort: 8080}]")),
        (Passed, probed_pod("shop/web", "ports: [{containerPort: 8081}]")),
        (
            Passed,
            probed_pod("shop/web", "ports: [{containerPort: 8080}], args: [\"--health=:8081\"]"),
        ),
        (Passed, probed_pod("shop/web", "")),
    ];
    assert_exit_codes("judged-ports", &rows);
}

#[test]
fn known_programs_fail_on_invalid_configuration() {
    let runs = |image: &str, more: &str| {
        pod_manifest("", more).replace("image: nginx", &format!("image: {image}"))
    };
    let password = "{name: MYSQL_ROOT_PASSWORD, value: x}";
    let root = format!("env: [{password}, {{name: MYSQL_USER, value: root}}]");
    let option =
        format!("env: [{password}], args: [--default-authentication-plugin=mysql_native_password]");
    let limit =
        |size: &str| format!("env: [{password}], resources: {{limits: {{memory: {size}}}}}");
    let exec =
        |program: &str| format!("readinessProbe: {{exec: {{command: [{program}, --version]}}}}");
    let rows = [
        (Failed("CrashLoopBackOff…(Error, 1)"), runs("mysql:8.0", &root)),
        (Passed, runs("mysql:8.0", &root.replace("value: root", "value: app"))),
        (Failed("CrashLoopBackOff…(Error, 1)"), runs("mysql:8.4", &option)),
        (Passed, runs("mysql:8.0", &option)),
        (Failed("CrashLoopBackOff…OOMKilled"), runs("mysql:8.0", &limit("128Mi"))),
        (Passed, runs("mysql:8.0", &limit("1Gi"))),
        (FailedProbe("\"mongo\": executable file not found"), runs("mongo:7", &exec("mongo"))),
        (Passed, runs("mongo:7", &exec("mongosh"))),
        (
            FailedProbe("statuscode: 404"),
            runs("tomcat:10", "readinessProbe: {httpGet: {path: /, port: 8080}}"),
        ),
    ];
    assert_exit_codes("judged-told", &rows);
}

#[test]
fn config_files_in_arguments_must_exist() {
    let reads = |key: &str| {
        let mount = "args: [\"--config=/etc/app/config.yml\"], volumeMounts: [{name: v, mountPath: /etc/app}]";
        let pod = pod_manifest("volumes: [{name: v, configMap: {name: m}}],", mount);
        format!("{}{}", config_map(key, "a: b"), pod.replace("image: nginx", "image: shop/web"))
    };
    let runs = |image: &str, more: &str| {
        pod_manifest("", more).replace("image: nginx", &format!("image: {image}"))
    };
    let rows = [
        (Passed, reads("config.yml")),
        (Inconclusive("args (/etc/app/config.yml)"), reads("config.yaml")),
        (
            Failed("CrashLoopBackOff…(Error, 1)"),
            runs("redis:7", "command: [redis-server, /etc/redis/redis.conf]"),
        ),
        (Passed, runs("redis:7", "command: [redis-server]")),
        (
            Failed("CrashLoopBackOff…(Error, 2)"),
            runs("prom/prometheus:v2.53.0", "args: [--web.enable-lifecycle]"),
        ),
        (
            Passed,
            runs("prom/prometheus:v2.53.0", "args: [--config.file=/etc/prometheus/prometheus.yml]"),
        ),
        (Passed, runs("prom/prometheus:v2.53.0", "")),
    ];
    assert_exit_codes("judged-files", &rows);
}

#[test]
fn first_container_arg_is_treated_as_executable_or_config_depending_on_image() {
    let pod_with_arg = |image: &str, path: &str, source: &str| {
        let mount = format!("args: [{path}], volumeMounts: [{{name: v, mountPath: /given}}]");
        let pod = pod_manifest(&format!("volumes: [{{name: v, {source}}}],"), &mount);
        format!(
            "{}{}",
            config_map("a.conf", "appendonly no"),
            pod.replace("image: nginx", &format!("image: {image}"))
        )
    };
    let files = "configMap: {name: m}";
    let renamed = "configMap: {name: m, items: [{key: a.conf, path: a.yml}]}";
    let rows = [
        (Passed, pod_with_arg("redis:7", "/given/a.conf", files)),
        (
            Failed("CrashLoopBackOff…(Error, 1)"),
            pod_with_arg("redis:7", "/given/b.conf", "emptyDir: {}"),
        ),
        (Passed, pod_with_arg("registry:2", "/given/a.yml", renamed)),
        (Passed, pod_with_arg("acme/server:1", "/given/a.conf", files)),
        // This image has no entrypoint.
        (
            Failed("exec: \"/given/a.conf\": permission denied"),
            pod_with_arg("busybox", "/given/a.conf", files),
        ),
        (
            Inconclusive("containers[c].command"),
            pod_with_arg("acme/server:1", "/given/store", "emptyDir: {}"),
        ),
    ];
    assert_exit_codes("judged-first-words", &rows);
}

#[test]
fn run_passes_with_unused_objects_and_fails_with_dangling_references() {
    let daemons = |selector: &str| {
        format!(
            "{{apiVersion: apps/v1, kind: DaemonSet, metadata: {{name: d}}, spec: {{selector: {{matchLabels: {{app: d}}}}, \
             template: {{metadata: {{labels: {{app: d}}}}, spec: {{nodeSelector: {{{selector}}}, containers: [{{name: c, image: nginx}}]}}}}}}}}"
        )
    };
    let scaler = "{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: h}, \
                  spec: {maxReplicas: 3, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}}";
    let ingress = "{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: i}, spec: \
                   {defaultBackend: {service: {name: web, port: {number: 80}}}}}";
    let deployment = |name: &str| {
        format!(
            "{{apiVersion: apps/v1, kind: Deployment, metadata: {{name: {name}}}, spec: {{selector: {{matchLabels: {{app: d}}}}, \
             template: {{metadata: {{labels: {{app: d}}}}, spec: {{containers: [{{name: c, image: nginx, \
             resources: {{requests: {{cpu: 100m}}}}}}]}}}}}}}}"
        )
    };
    let service = |name: &str| {
        format!(
            "{{apiVersion: v1, kind: Service, metadata: {{name: {name}}}, spec: {{selector: {{app: d}}, ports: [{{port: 80}}]}}}}"
        )
    };
    let routed_to = |port: &str| {
        let ingress = ingress.replace("number: 80", port);
        format!("{ingress}\n---\n{}\n---\n{}", deployment("web"), service("web"))
    };
    let rows = [
        (Passed, daemons("kubernetes.io/os: linux")),
        // A DaemonSet that matches no node may be intentional, so it is reported only as a note.
        (Passed, daemons("kubernetes.io/os: windows")),
        (Passed, scaler.to_owned()),
        // If other Deployments exist, the target name is probably a typo.
        (
            Failed("failed: horizontalpodautoscaler/h…deployment/web"),
            format!("{scaler}\n---\n{}", deployment("webb")),
        ),
        (Passed, format!("{scaler}\n---\n{}", deployment("web"))),
        // If there is a workload, an Ingress without a backend fails, like a Service without pods.
        (Passed, ingress.to_owned()),
        (Failed("failed: ingress/i…service/web"), format!("{ingress}\n---\n{}", deployment("web"))),
        (
            Failed("failed: ingress/i…service/web"),
            format!("{ingress}\n---\n{}\n---\n{}", deployment("webb"), service("webb")),
        ),
        (Failed("service/web, port 81"), routed_to("number: 81")),
        (Failed("service/web, port http"), routed_to("name: http")),
        (Passed, ingress.replace("number: 80", "name: use-annotation")),
        (Passed, format!("{ingress}\n---\n{}\n---\n{}", deployment("web"), service("web"))),
    ];
    assert_exit_codes("judged-nobody", &rows);
}

#[test]
fn autoscaler_that_can_never_scale_fails() {
    let workload = |kind: &str| {
        format!(
            "{{apiVersion: apps/v1, kind: {kind}, metadata: {{name: web}}, spec: {{selector: {{matchLabels: {{app: {kind}}}}}, \
             template: {{metadata: {{labels: {{app: {kind}}}}}, spec: {{containers: [{{name: c, image: nginx, \
             resources: {{requests: {{cpu: 100m}}}}}}]}}}}}}}}"
        )
    };
    let hpa = |name: &str, target: &str| {
        format!(
            "\n---\n{{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {{name: {name}}}, \
             spec: {{maxReplicas: 3, scaleTargetRef: {{{target}, name: web}}}}}}"
        )
    };
    let (deployment, daemons) = (workload("Deployment"), workload("DaemonSet"));
    let first = hpa("a", "apiVersion: apps/v1, kind: Deployment");
    let rows = [
        (Passed, format!("{deployment}{first}")),
        // Only the API group is compared, not the version.
        (Passed, deployment.clone() + &hpa("a", "apiVersion: apps/v1beta1, kind: Deployment")),
        (
            Failed("no matches for kind \"Deployment\" in group \"extensions\""),
            deployment.clone() + &hpa("a", "apiVersion: extensions/v1beta1, kind: Deployment"),
        ),
        (
            Failed("could not find the requested resource"),
            daemons.clone() + &hpa("a", "apiVersion: apps/v1, kind: DaemonSet"),
        ),
        // No Deployment has this name, but an object of another kind does.
        (
            Failed("failed: horizontalpodautoscaler/a…deployment/web"),
            daemons + &hpa("a", "apiVersion: apps/v1, kind: Deployment"),
        ),
        (
            Failed("failed: horizontalpodautoscaler/a…statefulset/web"),
            deployment.clone() + &hpa("a", "apiVersion: apps/v1, kind: StatefulSet"),
        ),
        // A custom resource may be created elsewhere.
        (Passed, deployment.clone() + &hpa("a", "apiVersion: argoproj.io/v1alpha1, kind: Rollout")),
        (
            Failed("controlled by more than one HPA"),
            deployment + &first + &hpa("b", "apiVersion: apps/v1, kind: Deployment"),
        ),
    ];
    assert_exit_codes("judged-autoscalers", &rows);
}

#[test]
fn verdict_reflects_config_files_defined_in_manifests() {
    let web = |text: &str, port: i32| {
        let mounts = format!(
            "readinessProbe: {{httpGet: {{path: /, port: {port}}}}}, volumeMounts: [{{name: v, mountPath: /etc/nginx/conf.d}}]"
        );
        config_map("d.conf", text)
            + &pod_manifest("volumes: [{name: v, configMap: {name: m}}],", &mounts)
    };
    let script = |text: &str| {
        let command = "command: [sh, /s/run.sh], volumeMounts: [{name: v, mountPath: /s}]";
        config_map("run.sh", text)
            + &pod_manifest("volumes: [{name: v, configMap: {name: m}}],", command)
    };
    let writes = |count: u32| {
        let command = format!("dd if=/dev/zero of=/tmp/f bs=1M count={count}; sleep 3600");
        let more = format!(
            "command: [sh, -c, \"{command}\"], resources: {{limits: {{ephemeral-storage: 50Mi}}}}"
        );
        pod_manifest("", &more)
    };
    let rows = [
        (Passed, web("server {\n  listen 8080;\n  return 200;\n}", 8080)),
        // The declared ports are only informational.
        (
            Passed,
            web("server {\n  listen 8080;\n  return 200;\n}", 8080)
                .replace("readinessProbe", "ports: [{containerPort: 80}], readinessProbe"),
        ),
        (Failed("statuscode: 404"), web("server {\n  listen 8080;\n}", 8080)),
        (Failed("the program listens on 8080"), web("server {\n  listen 8080;\n}", 80)),
        (Failed("invalid parameter \"root\""), web("server {\n  listen 80\n  root /x;\n}", 80)),
        (
            Failed("host not found in upstream"),
            web("server {\n  listen 80;\n  location / { proxy_pass http://backend:8080; }\n}", 80),
        ),
        (Passed, script("sleep 3600")),
        (Failed("CrashLoopBackOff"), script("echo a\nexit 1")),
        (Failed("CrashLoopBackOff"), script("sync\nexit 1")),
        (Passed, writes(20)),
        (Inconclusive("limits.ephemeral-storage"), writes(200)),
    ];
    assert_exit_codes("judged-configuration", &rows);
}

#[test]
fn unverifiable_sub_path_mount_makes_verdict_inconclusive() {
    let mount = |source: &str, path: &str, part: &str| {
        let mount = format!("volumeMounts: [{{name: v, mountPath: {path}, subPath: {part}}}]");
        let pod = pod_manifest(&format!("volumes: [{{name: v, {source}}}],"), &mount);
        format!("{}{pod}", config_map("a.conf", "server { listen 80; }"))
    };
    let (map, empty) = ("configMap: {name: m}", "emptyDir: {}");
    let profile = "annotations: {container.apparmor.security.beta.kubernetes.io/c: localhost/x}";
    let rows = [
        (Passed, mount(map, "/etc/nginx/conf.d/default.conf", "a.conf")),
        (Failed("Is a directory"), mount(empty, "/etc/nginx/conf.d/default.conf", "a.conf")),
        (
            Inconclusive("volumeMounts (/etc/nginx/conf.d)"),
            mount(map, "/etc/nginx/conf.d", "a.conf"),
        ),
        (
            Inconclusive("container.apparmor"),
            pod_manifest("", "").replace("labels: {app: p}", profile),
        ),
    ];
    assert_exit_codes("judged-mounts", &rows);
}
