//! Tests the verdicts for an image's programs, and for a server's addresses and configuration files.

use serde_json::{Value, json};

use crate::{folder, prova, stdout_text};

/// A pod that mounts the ConfigMap `c` at the path `mount`. If `mount` is empty, nothing is mounted.
fn pod(mut container: Value, mount: &str) -> Value {
    container["name"] = json!("c");
    if !mount.is_empty() {
        container["volumeMounts"] = json!([{"name": "v", "mountPath": mount}]);
    }
    json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "p", "labels": {"app": "web"}},
        "spec": {"containers": [container], "volumes": [{"name": "v", "configMap": {"name": "c"}}]}})
}

/// Runs the objects with a ConfigMap of one file, and checks the exit code and a part of the output.
#[track_caller]
fn assert_run(objects: &[Value], (file, text): (&str, &str), (code, part): (i32, &str)) {
    let dir = folder(&format!("server-settings-{}", std::panic::Location::caller().line()));
    let map = json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "c"}, "data": {file: text}});
    let list = json!({"apiVersion": "v1", "kind": "List", "items": ([objects, &[map]].concat())});
    std::fs::write(dir.join("a.json"), list.to_string()).unwrap();
    let output = prova(&["run", "a.json", "--until", "60s", "--lang", "en"], &dir);
    let report = stdout_text(&output).split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(output.status.code() == Some(code) && report.contains(part), "{report}");
}

const NO_FILE: (&str, &str) = ("a", "");

#[test]
fn mounted_configuration_is_checked_or_assumed() {
    let probe = |port: u16| json!({"tcpSocket": {"port": port}});
    let mysql = [pod(
        json!({"image": "mysql:8.4", "env": [{"name": "MYSQL_ROOT_PASSWORD", "value": "x"}]}),
        "/etc/mysql/conf.d",
    )];
    assert_run(
        &mysql,
        ("a.cnf", "[mysqld]\nquery_cache_size = 1M"),
        (1, "query_cache_size in /etc/mysql/conf.d/a.cnf"),
    );
    assert_run(
        &mysql,
        ("a.cnf", "[client]\r\nx=1\r\n[mysqld]\r\nskip-name-resolve # fast\r\n"),
        (0, ""),
    );
    let redis = [pod(
        json!({"image": "redis:7", "command": ["sh", "-c", "exec redis-server /c/r.conf"], "readinessProbe": probe(6379)}),
        "/c",
    )];
    assert_run(&redis, ("r.conf", "maxmemory 2Mi"), (1, "maxmemory 2mi in /c/r.conf"));
    assert_run(&redis, ("r.conf", "bind 127.0.0.1 -::1"), (1, "listens only on 127.0.0.1"));
    assert_run(&redis, ("r.conf", "bind 127.0.0.1 0.0.0.0\nsave \"\"\nmaxmemory 2mb"), (0, ""));
    assert_run(&redis, ("r.conf", "maxmemory 2mb # cap"), (1, "maxmemory in /c/r.conf"));
    assert_run(&redis, ("r.conf", "include /c/more.conf"), (0, "accepts the configuration in /c"));
    assert_run(&redis, ("r.conf", "port 6380"), (1, "6379"));
    let postgres = [pod(
        json!({"image": "postgres:16", "args": ["-c", "config_file=/c/p.conf"], "readinessProbe": probe(5432), "env": [{"name": "POSTGRES_PASSWORD", "value": "x"}]}),
        "/c",
    )];
    assert_run(&postgres, ("p.conf", "work_mem = '8MB' # more"), (1, "listens only on 127.0.0.1"));
    assert_run(&postgres, ("p.conf", "listen_addresses = '*'\nwork_mem = '8MB' # more"), (0, ""));
    assert_run(&postgres, ("p.conf", "listen_addresses = '*'\nport = 5433"), (1, "5432"));
    assert_run(&postgres, ("p.conf", "listen_addresses = *"), (1, "listen_addresses in /c/p.conf"));
    assert_run(
        &[pod(json!({"image": "rabbitmq:4"}), "/etc/rabbitmq/conf.d")],
        NO_FILE,
        (0, "accepts the configuration in /etc/rabbitmq/conf.d"),
    );
}

#[test]
fn loopback_serves_only_its_own_pod_and_a_probe_goes_to_its_host() {
    let server = |probe: Value| {
        [pod(
            json!({"image": "python:3.12", "command": ["sh", "-c", "exec python -m http.server -b localhost"], "readinessProbe": probe}),
            "",
        )]
    };
    assert_run(
        &server(json!({"tcpSocket": {"port": 8000}})),
        NO_FILE,
        (1, "listens only on 127.0.0.1"),
    );
    assert_run(
        &server(json!({"exec": {"command": ["curl", "-f", "localhost:8000"]}})),
        NO_FILE,
        (0, ""),
    );
    assert_run(
        &server(json!({"tcpSocket": {"port": 8000, "host": "localhost"}})),
        NO_FILE,
        (1, "does not go to the pod"),
    );
}

#[test]
fn a_program_that_the_image_may_lack_is_an_assumption() {
    let probed = |image: &str| {
        [pod(
            json!({"image": image, "readinessProbe": {"exec": {"command": ["curl", "localhost"]}}}),
            "",
        )]
    };
    assert_run(&probed("example/app:1"), NO_FILE, (0, "the image has curl"));
    assert_run(&probed("httpd:2.4"), NO_FILE, (1, "executable file not found"));
}

#[test]
fn busybox_httpd_serves_the_files_of_its_directory() {
    let probed = |path: &str| {
        [pod(
            json!({"image": "busybox:1.36", "command": ["sh", "-c", "cd /www; httpd -f -p 81"], "readinessProbe": {"httpGet": {"port": 81, "path": path}}}),
            "/www",
        )]
    };
    assert_run(&probed("/"), ("index.html", "hi"), (0, ""));
    assert_run(&probed("/healthz"), ("index.html", "hi"), (1, "404"));
}

#[test]
fn a_pod_without_ports_does_not_silently_serve_a_service() {
    let service = json!({"apiVersion": "v1", "kind": "Service", "metadata": {"name": "web"}, "spec": {"selector": {"app": "web"}, "ports": [{"port": 80}]}});
    let mut web = pod(json!({"image": "example/app:1", "ports": [{"containerPort": 80}]}), "");
    web["metadata"]["name"] = json!("web");
    let with_worker = |arg: &str| {
        [service.clone(), web.clone(), pod(json!({"image": "example/app:1", "args": [arg]}), "")]
    };
    assert_run(&with_worker("work"), NO_FILE, (7, "targetPort (80)"));
    assert_run(&with_worker("--url=http://web:80"), NO_FILE, (7, "targetPort (80)"));
    assert_run(&with_worker("--port=80"), NO_FILE, (0, ""));
}

#[test]
fn a_known_server_writes_only_its_own_paths() {
    let with_reader = |args: &[&str]| {
        let mounts = json!([{"name": "v", "mountPath": "/shared"}]);
        [
            json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "p"}, "spec": {"volumes": [{"name": "v", "emptyDir": {}}], "containers": [
            {"name": "c", "image": "redis:7", "args": args, "volumeMounts": mounts},
            {"name": "d", "image": "busybox", "command": ["sh", "-c", "sleep 5; cat /shared/log && sleep 999"], "volumeMounts": mounts}]}}),
        ]
    };
    assert_run(&with_reader(&["--save", ""]), NO_FILE, (1, "/shared/log"));
    assert_run(&with_reader(&["--logfile", "/shared/log"]), NO_FILE, (0, ""));
}

#[test]
fn only_a_real_removal_of_lost_and_found_saves_postgres() {
    let on_disk = |first: &str| {
        let script = format!("{first}; exec docker-entrypoint.sh postgres");
        let mut pod = pod(
            json!({"image": "postgres:16", "command": ["sh", "-c", script], "env": [{"name": "POSTGRES_PASSWORD", "value": "x"}]}),
            "/var/lib/postgresql/data",
        );
        pod["spec"]["volumes"] =
            json!([{"name": "v", "persistentVolumeClaim": {"claimName": "d"}}]);
        [
            json!({"apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "metadata": {"name": "disk"}, "provisioner": "ebs.csi.aws.com"}),
            json!({"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "d"},
                "spec": {"storageClassName": "disk", "accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}}),
            pod,
        ]
    };
    assert_run(&on_disk("rm -f /tmp/x"), NO_FILE, (1, "lost+found"));
    // The verdict is inconclusive only because the provisioner may not be installed.
    assert_run(&on_disk("rm -rf /var/lib/postgresql/data/*"), NO_FILE, (7, "provisioner"));
}

#[test]
fn a_word_in_an_echo_changes_no_verdict() {
    let scripted = |image: &str, script: &str, probe: &Value| {
        let ports = json!([{"containerPort": 8080}]);
        [pod(
            json!({"image": image, "command": ["sh", "-c", script], "ports": ports, "readinessProbe": probe}),
            "",
        )]
    };
    let ping = json!({"exec": {"command": ["sh", "-c", "redis-cli ping | grep PONG"]}});
    assert_run(
        &scripted("redis:7", "echo --requirepass; exec redis-server", &ping),
        NO_FILE,
        (0, ""),
    );
    assert_run(
        &scripted("redis:7", "exec redis-server --requirepass x", &ping),
        NO_FILE,
        (1, "readinessProbe"),
    );
    let probe = json!({"tcpSocket": {"port": 8081}});
    let app = |script: &str| scripted("example/app:1", script, &probe);
    assert_run(&app("echo metrics on 8081; exec ./app"), NO_FILE, (7, "readinessProbe (8081)"));
    assert_run(&app("echo uvicorn --port 1; exec ./app --metrics :8081"), NO_FILE, (0, ""));
    assert_run(
        &app("exec uvicorn app:app --host 0.0.0.0 --port 8080"),
        NO_FILE,
        (1, "readinessProbe"),
    );
}

#[test]
fn a_probe_of_the_host_networks_loopback_asks_the_server_for_its_path() {
    let probed = |path: &str| {
        let probe = json!({"httpGet": {"host": "127.0.0.1", "port": 80, "path": path}});
        let mut pod = pod(json!({"image": "nginx:1.27", "readinessProbe": probe}), "");
        pod["spec"]["hostNetwork"] = json!(true);
        [pod]
    };
    assert_run(&probed("/"), NO_FILE, (0, ""));
    assert_run(&probed("/healthz"), NO_FILE, (1, "404"));
}
