//! Tests of the executables, files and ports of images.

use super::*;

#[test]
fn missing_programs_and_files_fail_in_known_images() {
    let rows = [
        ("busybox", "slep 3600", exits_after(0, 127)),
        ("busybox", "slep 3600; sleep 2", exits_after(2, 0)),
        ("busybox", "echo x > /nowhere/x && sleep 9", exits_after(0, 1)),
        ("busybox", "cat /config/x && sleep 9", exits_after(0, 1)),
        ("busybox", "cd /nowhere && sleep 9", exits_after(0, 2)),
        ("busybox", "mkdir -p /app/x; cd /app && touch y && sleep 9", exits_after(9, 0)),
        ("busybox", "[ -f /config/x ] || exit 3; sleep 9", exits_after(0, 3)),
        ("busybox", "cp /etc/hosts /tmp/x; cat /tmp/x && sleep 9", exits_after(9, 0)),
        ("alpine", "apk add curl; curl x.org; sleep 9", exits_after(14, 0)),
        ("nginx", "service nginx start", exits_after(0, 0)),
        ("nginx", "nginx; sleep 5", exits_after(5, 0)),
        ("nginx", "nginx -g 'daemon off;'", ProcessEnd::Unknown(Span::ZERO)),
        ("httpd", "httpd -k start", exits_after(0, 0)),
        ("httpd", "httpd -DFOREGROUND", ProcessEnd::Unknown(Span::ZERO)),
    ];
    for (image, script, end) in rows {
        let container = serde_json::json!({"image": image, "command": ["sh", "-c", script]});
        let behavior = predict_container_behavior(container, "Never", &|_| Some(true));
        assert_eq!((behavior.end, behavior.is_sure), (end, true), "{image} {script}");
    }
    let rows = [
        (serde_json::json!({"image": "busybox", "command": ["sleep 3600"]}), NOT_STARTED),
        (serde_json::json!({"image": "shop/web", "command": ["sleep 3600"]}), NOT_STARTED),
        (serde_json::json!({"image": "shop/web", "command": ["while", "true;"]}), NOT_STARTED),
        (serde_json::json!({"image": "nginx", "args": ["sleep 1000"]}), 127),
    ];
    for (container, code) in rows {
        let end = predict_container_behavior(container.clone(), "Always", &|_| Some(true)).end;
        assert_eq!(end, exits_after(0, code), "{container}");
    }
}

#[test]
fn images_run_their_default_commands() {
    let rows = [
        (serde_json::json!({"image": "busybox:1.36"}), Some(exits_after(0, 0))),
        (serde_json::json!({"image": "docker.io/library/hello-world"}), Some(exits_after(0, 0))),
        (serde_json::json!({"image": "busybox", "args": ["sleep", "3"]}), Some(exits_after(3, 0))),
        (serde_json::json!({"image": "nginx", "args": ["nginx", "-t"]}), Some(exits_after(0, 0))),
        (serde_json::json!({"image": "nginx"}), None),
        (serde_json::json!({"image": "php"}), Some(exits_after(0, 0))),
        (serde_json::json!({"image": "php:8.2-apache"}), None),
        (serde_json::json!({"image": "php:8.2-fpm-alpine"}), None),
        (serde_json::json!({"image": "ubuntu", "tty": true}), Some(ProcessEnd::Never)),
        (serde_json::json!({"image": "amazoncorretto:21"}), Some(exits_after(0, 0))),
        (
            serde_json::json!({"image": "gcr.io/distroless/base-debian12"}),
            Some(exits_after(0, NOT_STARTED)),
        ),
        (serde_json::json!({"image": "mcr.microsoft.com/dotnet/sdk:8.0"}), Some(exits_after(0, 0))),
        (
            serde_json::json!({"image": "registry.access.redhat.com/ubi9/ubi", "tty": true}),
            Some(ProcessEnd::Never),
        ),
        (
            serde_json::json!({"image": "nicolaka/netshoot", "args": ["sleep", "3"]}),
            Some(exits_after(3, 0)),
        ),
        (
            serde_json::json!({"image": "maven", "command": ["cat"], "tty": true}),
            Some(ProcessEnd::Never),
        ),
        (serde_json::json!({"image": "postgres:16"}), Some(exits_after(1, 1))),
        (
            serde_json::json!({"image": "mysql:8", "env": [{"name": "MYSQL_ROOT_PASSWORD", "value": "x"}]}),
            None,
        ),
        (
            serde_json::json!({"image": "mysql:8", "env": [{"name": "MYSQL_ROOT_PASSWORD", "value": ""}]}),
            Some(exits_after(1, 1)),
        ),
        (serde_json::json!({"image": "shop/tool", "args": ["date"]}), None),
        (
            serde_json::json!({"image": "shop/tool", "args": ["/bin/sh", "-c", "exit 2"]}),
            Some(exits_after(0, 2)),
        ),
    ];
    for (container, end) in rows {
        let json = serde_json::json!({"spec": {"containers": [container]}});
        let pod = Object::from_json(Kind::Pod, json).expect("a pod");
        let spec = pod.pod_spec().expect("a pod's spec");
        let found = predict_behavior(
            Catalog::built_in(),
            (spec, ContainerIndex(0)),
            &make_metadata(),
            &|_| Some(true),
        );
        assert_eq!(found.map(|behavior| behavior.end), end, "{container}");
    }
}

#[test]
fn official_images_listen_on_their_default_ports() {
    let rows = [
        (serde_json::json!({"image": "nginx:1.27"}), Some(vec![80])),
        (serde_json::json!({"image": "php:8-fpm"}), Some(vec![9000])),
        (serde_json::json!({"image": "php:8"}), None),
        (serde_json::json!({"image": "shop/nginx"}), None),
        (serde_json::json!({"image": "nginx", "args": ["-c", "/x"]}), None),
        (
            serde_json::json!({
                "image": "nginx", "volumeMounts": [{"name": "c", "mountPath": "/etc/nginx/conf.d"}],
            }),
            None,
        ),
        (serde_json::json!({"image": "postgres", "env": [{"name": "PGPORT", "value": "1"}]}), None),
    ];
    for (json, expected) in rows {
        let container = serde_json::from_value(json.clone()).expect("a container");
        assert_eq!(known_ports(Catalog::built_in(), &container), expected, "{json}");
    }
}

#[test]
fn listen_time_and_ports_are_inferred_from_the_command() {
    let rows = [
        ("sleep 60; nc -lk -p 8080 -e echo hi", Some(60), Some(vec![8080])),
        ("nc -lvnp 81", Some(0), Some(vec![81])),
        ("python3 -m http.server", Some(0), Some(vec![8000])),
        ("python3 -m http.server 80 & /app/x", Some(0), None),
        ("until nc -z db 5432; do sleep 1; done; sleep 9", None, None),
    ];
    for (script, serves, ports) in rows {
        let behavior = run_script(script, "Always");
        assert_eq!((behavior.serves, behavior.ports), (serves.map(Span::secs), ports), "{script}");
    }
}

#[test]
fn stress_memory_usage_follows_its_arguments() {
    let container = serde_json::json!({
        "image": "polinux/stress", "command": ["stress"],
        "args": ["--vm", "1", "--vm-bytes", "250M", "--vm-hang", "1"],
    });
    let behavior = predict_container_behavior(container, "Always", &|_| Some(true));
    assert_eq!((behavior.end, behavior.load.memory), (ProcessEnd::Never, Some(250 << 20)));
}

#[test]
fn stress_ng_image_passes_its_arguments_to_the_load_generator() {
    for image in ["alexeiled/stress-ng", "ghcr.io/colinianking/stress-ng:latest"] {
        let container = serde_json::json!({"image": image, "args": ["--cpu", "2", "-t", "90s"]});
        let behavior = predict_container_behavior(container, "Never", &|_| Some(true));
        assert_eq!((behavior.end, behavior.load.cpu_milli), (exits_after(90, 0), Some(2000)));
    }
}

#[test]
fn reading_an_endless_device_to_its_end_keeps_one_core_busy() {
    for script in [
        "dd if=/dev/zero of=/dev/null",
        "dd if=/dev/urandom bs=1M > /dev/null",
        "dd of=/dev/null < /dev/zero",
        "sha1sum /dev/zero",
        "/usr/bin/sha512sum /dev/urandom | head -c 8",
        "md5sum < /dev/urandom",
        "cat /dev/urandom > /dev/null",
        "cat /dev/urandom | md5sum",
        "cat /dev/zero | sha256sum",
        "dd if=/dev/urandom | bzip2 -9 > /dev/null",
        "dd if=/dev/zero | gzip | cksum",
        "cat /dev/urandom | gzip --best | gzip -d > /dev/null",
    ] {
        let behavior = run_script(script, "Never");
        assert_eq!(
            (behavior.end, behavior.load.cpu_milli),
            (ProcessEnd::Never, Some(1000)),
            "{script}"
        );
    }
}

#[test]
fn reading_part_of_an_endless_device_or_into_a_file_ends() {
    for script in [
        "dd if=/dev/zero of=/dev/null count=1",
        "dd if=/dev/zero of=/tmp/fill",
        "dd if=/dev/zero > /tmp/fill",
        "dd if=/dev/urandom | head -c 32",
        "dd if=/dev/urandom | gzip | head -c 32",
        "dd if=/dev/urandom bs=16 count=1 | md5sum",
        "head -c 16 /dev/urandom | md5sum",
        "head -c 16 /dev/zero | md5sum",
        "cat /dev/urandom | tr -dc a-z | head -c 32",
        "md5sum /etc/hosts",
    ] {
        let behavior = run_script(script, "Never");
        assert_eq!((behavior.end, behavior.load.cpu_milli), (exits_after(0, 0), None), "{script}");
    }
}
