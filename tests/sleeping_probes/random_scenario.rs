//! Generates random scenarios with probes of every handler type, and faults that change their results.

use prova_kernel::{Purpose, Slot, Stream};
use serde_json::{Value, json};

const APPS: usize = 3;

/// `busybox` scripts that create a file permanently, intermittently or after a delay, and one script that
/// waits for a Service.
const SCRIPTS: [&str; 4] = [
    "touch /tmp/ok; nc -lk -p 8080",
    "touch /tmp/ok; sleep 25; rm /tmp/ok; sleep 4; touch /tmp/ok; sleep 70",
    "sleep 8; touch /tmp/ok; sleep 3600",
    "touch /tmp/ok; until nc -z app0 80; do sleep 1; done; sleep 20; rm /tmp/ok; sleep 3600",
];

/// Commands for exec probes: an unknown command, a slow command, and commands that check a file, local ports
/// or a Service.
const PROBE_COMMANDS: [&str; 6] = [
    "/app/check",
    "cat /tmp/ok",
    "nc -z localhost 8080",
    "nc -z localhost 8081",
    "nc -z app0 80",
    "sleep 2",
];

/// Temporary faults. `@app`, `@node` and `@for` are replaced with random values.
const FAULTS: [&str; 20] = [
    "hang(of: @app, @for)",
    "hang(of: @app, pods: 1, @for)",
    "not_ready(of: @app, @for)",
    "not_ready(of: @app, @for)",
    r#"slow_app(of: @app, by: "300ms", @for)"#,
    r#"slow_app(of: @app, by: "1s", @for)"#,
    r#"slow_app(of: @app, by: "2500ms", @for)"#,
    "pause(target: node(@node), @for)",
    "pause(target: node(@node), @for)",
    "pause(target: kubelet(@node), @for)",
    "pause(target: kubelet(@node), @for)",
    "pause(target: runtime(@node), @for)",
    "crash(target: node(@node), @for)",
    "crash(target: kubelet(@node), @for)",
    "crash(target: runtime(@node), @for)",
    "crash(target: proxy(@node), @for)",
    "crash(target: apiserver(1), @for)",
    "shut_down(node: @node, @for)",
    "partition(a: [node(@node)], b: [control_plane(1)], @for)",
    r#"image_pull_failure(image: "shop/*", @for)"#,
];

const STEPS: [&str; 18] = [
    "container_crash(of: @app)",
    r#"container_crash(of: @app, container: "c0", times: 2, oom: true)"#,
    r#"memory_leak(of: @app, by: "300Mi", over: "10s")"#,
    r#"fill_disk(of: @app, by: "95Gi", pods: 1)"#,
    r#"load_change("clients", constant(25))"#,
    r#"load_change("clients", constant(1))"#,
    r#"resize(of: @app, requests: {"cpu": "20m"}, limits: {"cpu": "20m"})"#,
    r#"resize(of: @app, requests: {"cpu": "3"}, limits: {"cpu": "3"})"#,
    "restart(@app)",
    r#"set_image(of: @app, image: "shop/slow:2")"#,
    "scale(@app, 0)",
    "scale(@app, 3)",
    "delete(@app)",
    r#"delete(of: "pod/app1-*", grace: "1s")"#,
    "drain(node: @node, force: true)",
    r#"write(of: @app, path: "/tmp/ok", text: "x")"#,
    r#"kubectl("patch configmap settings -p '{\"data\":{\"mode\":\"b\"}}'")"#,
    r#"kubectl("delete service app0")"#,
];

struct ScenarioRng(Stream);

impl ScenarioRng {
    fn pick<T: Clone>(&mut self, choices: &[T]) -> T {
        choices[self.0.index(choices.len())].clone()
    }

    fn sample_one_in(&mut self, count: u64) -> bool {
        self.0.below(count) == 0
    }

    fn random_probe(&mut self, port: u16) -> Value {
        let port = if self.sample_one_in(8) { 8081 } else { port };
        let mut probe = match self.0.below(6) {
            0 | 1 => json!({"httpGet": {"path": "/", "port": port}}),
            2 => json!({"tcpSocket": {"port": port}}),
            3 => json!({"grpc": {"port": port}}),
            _ => json!({"exec": {"command": ["sh", "-c", self.pick(&PROBE_COMMANDS)]}}),
        };
        probe["periodSeconds"] = self.pick(&[1, 1, 2, 2, 3, 10]).into();
        probe["timeoutSeconds"] = self.pick(&[1, 1, 1, 3, 5]).into();
        probe["initialDelaySeconds"] = self.pick(&[0, 0, 3, 12]).into();
        probe["failureThreshold"] = self.pick(&[1, 3, 3, 8]).into();
        probe
    }

    fn random_container(&mut self, number: u16) -> Value {
        let mut container = match self.0.below(12) {
            0..=4 => json!({"image": "shop/web:1"}),
            5 => json!({"image": "shop/slow:1"}),
            6 => json!({"image": "shop/mortal:1"}),
            7 | 8 => json!({"image": "busybox", "command": ["sh", "-c", self.pick(&SCRIPTS)]}),
            9 => {
                json!({"image": "registry.k8s.io/e2e-test-images/agnhost:2.40", "args": ["liveness"]})
            }
            10 => {
                json!({"image": "wordpress:6", "env": [{"name": "WORDPRESS_DB_HOST", "value": "app0:80"}]})
            }
            _ => json!({"image": "nginx"}),
        };
        let is_on_80 = container["image"] == "nginx" || container["image"] == "wordpress:6";
        let port = if is_on_80 { 80 } else { 8080 + number };
        container["name"] = format!("c{number}").into();
        container["ports"] = json!([{"containerPort": port}]);
        container["resources"] =
            json!({"requests": {"cpu": "50m"}, "limits": {"cpu": "100m", "memory": "256Mi"}});
        container["volumeMounts"] = json!([{"name": "settings", "mountPath": "/etc/settings"}]);
        if !self.sample_one_in(6) {
            container["readinessProbe"] = self.random_probe(port);
            container["readinessProbe"]["successThreshold"] = self.pick(&[1, 1, 3]).into();
        }
        if !self.sample_one_in(4) {
            container["livenessProbe"] = self.random_probe(port);
        }
        if self.sample_one_in(4) {
            container["startupProbe"] =
                json!({"tcpSocket": {"port": port}, "periodSeconds": 1, "failureThreshold": 20});
        }
        if self.sample_one_in(4) {
            container["lifecycle"] = json!({"preStop": {"sleep": {"seconds": 4}}});
        }
        container
    }

    fn pod_spec(&mut self) -> Value {
        let mut spec = json!({
            "containers": [self.random_container(0)],
            "terminationGracePeriodSeconds": self.pick(&[5, 10]),
            "volumes": [{"name": "settings", "configMap": {"name": "settings"}}],
        });
        let mut second = self.random_container(1);
        match self.0.below(4) {
            0 => spec["containers"] = json!([spec["containers"][0], second]),
            1 => {
                second["restartPolicy"] = "Always".into();
                spec["initContainers"] = json!([second]);
            }
            _ => {}
        }
        spec
    }

    /// Generates a random step. Most steps occur on a whole second, which is when probes fire after a pause.
    /// Some occur during a probe call.
    fn random_step(&mut self) -> String {
        let any = self.0.below(1_000_000);
        let micros = self.0.between(25, 130) * 1_000_000 + self.pick(&[0, 0, 0, 0, 250, 500, any]);
        let action = if self.sample_one_in(3) { self.pick(&STEPS) } else { self.pick(&FAULTS) };
        let action = action
            .replace("@app", &format!("\"deployment/app{}\"", self.0.index(APPS)))
            .replace("@node", self.pick(&["\"n1\"", "\"n2\""]))
            .replace("@for", &format!("for: \"{}s\"", self.pick(&[1, 2, 5, 12, 30])));
        format!("(at: \"{micros}us\", do: {action})")
    }
}

fn format_inline_manifest(object: &Value) -> String {
    format!("inline(r#\"{object}\"#)")
}

fn deployment(name: &str, replicas: u64, spec: &Value) -> Value {
    let labels = json!({"app": name});
    json!({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": name}, "spec": {
        "replicas": replicas,
        "selector": {"matchLabels": labels},
        "template": {"metadata": {"labels": labels}, "spec": spec},
    }})
}

/// Pods that fill the CPU of both nodes, so that a probe can fail without any change to its own pod.
fn busy_neighbors() -> Value {
    let container = json!({
        "name": "stress", "image": "polinux/stress", "command": ["stress", "--cpu", "8"],
        "resources": {"requests": {"cpu": "3"}},
    });
    deployment("neighbor", 2, &json!({"containers": [container]}))
}

pub(crate) fn generate(seed: u64) -> String {
    let mut rng = ScenarioRng(Stream::new(seed, Slot(0), Purpose::named("scenario")));
    let mut objects = vec![
        json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "settings"}, "data": {"mode": "a"}}),
        json!({"apiVersion": "v1", "kind": "Service", "metadata": {"name": "app0"},
            "spec": {"selector": {"app": "app0"}, "ports": [{"port": 80, "targetPort": 8080}]}}),
    ];
    for app in 0..APPS {
        objects.push(deployment(&format!("app{app}"), rng.0.between(1, 3), &rng.pod_spec()));
    }
    let mut pod = json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "alone"}, "spec": rng.pod_spec()});
    pod["spec"]["activeDeadlineSeconds"] = rng.0.between(30, 120).into();
    objects.push(pod);
    let mut steps: Vec<String> = (0..rng.0.between(6, 16)).map(|_| rng.random_step()).collect();
    let mut container = rng.random_container(0);
    container["volumeMounts"] = json!([]);
    let pod = json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "static"}, "spec": {"containers": [container]}});
    steps
        .push(format!("(at: \"20s\", do: put_manifest(\"n1\", {}))", format_inline_manifest(&pod)));
    if seed.is_multiple_of(2) {
        let manifest = format_inline_manifest(&busy_neighbors());
        steps.push(format!("(at: \"{}s\", do: apply({manifest}))", rng.0.between(25, 90)));
    }
    format!(
        r#"(
    title: "random", seed: {seed}, until: "160s",
    cluster: (
        kubernetes: "{}",
        nodes: [(name: "n", count: 2)],
        settings: {{"kubelet.shutdownGracePeriod": "{}s"}},
        images: {{
            "shop/web": (pull: "1s", stop: "{}ms", request_cpu: "10ms"),
            "shop/slow": (start: "4s", ready: "9s", stop: "3s"),
            "shop/mortal": (runs_for: "35s", exit_code: 1),
        }},
    ),
    apply: [{}],
    traffic: [(name: "clients", service: "app0", rate: constant({}), start: "20s")],
    steps: [{}],
)"#,
        rng.pick(&["1.34", "1.37"]),
        rng.pick(&[0, 10]),
        rng.pick(&[500, 2000]),
        objects.iter().map(format_inline_manifest).collect::<Vec<_>>().join(",\n"),
        rng.pick(&[1, 1, 9]),
        steps.join(",\n"),
    )
}

/// A two-minute scenario with one pod per handler type, each probed twice a second.
pub(crate) fn steady_scenario() -> String {
    let handlers = ["httpGet", "tcpSocket", "grpc", "exec"];
    let objects = handlers.map(|handler| {
        let action =
            if handler == "exec" { json!({"command": ["true"]}) } else { json!({"port": 8080}) };
        let probe = json!({handler: action, "periodSeconds": 1});
        let container = json!({
            "name": "app", "image": "shop/web:1", "ports": [{"containerPort": 8080}],
            "readinessProbe": probe, "livenessProbe": probe,
        });
        format_inline_manifest(&deployment(
            &handler.to_lowercase(),
            1,
            &json!({"containers": [container]}),
        ))
    });
    let cluster = r#"(settings: {"system-pods": "false"})"#;
    format!(
        r#"(title: "steady", until: "2m", cluster: {cluster}, apply: [{}])"#,
        objects.join(", ")
    )
}
