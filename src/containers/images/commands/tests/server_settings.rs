//! Tests of how servers handle their configuration files, variables and directories.

use prova_shell::files::{Content, Inode};
use prova_shell::{Files, Mount, User, Volume};
use serde_json::{Value, json};

use super::*;
use crate::servers::{HttpRequest, Page};

/// A pod with a ConfigMap at `mount`.
fn make_pod(mut container: Value, mount: &str) -> Pod {
    container["volumeMounts"] = json!([{"name": "v", "mountPath": mount}]);
    let spec =
        json!({"containers": [container], "volumes": [{"name": "v", "configMap": {"name": "m"}}]});
    serde_json::from_value(json!({"spec": spec})).expect("a pod")
}

fn image_of(pod: &Pod) -> ContainerImage<'_> {
    ContainerImage::new(Catalog::built_in(), pod, ContainerIndex(0)).expect("a container")
}

#[test]
fn mounted_files_are_checked_as_arguments_are() {
    let (mysql, postgres) = ("/etc/mysql/conf.d/a.cnf", "-c config_file=/c/p.conf");
    for (image, args, path, text, expected) in [
        ("mysql:8.4", "", mysql, "[mysqld]\ndefault_authentication_plugin=a", "exit 1"),
        ("mysql:8.0", "", mysql, "[mysqld]\ndefault_authentication_plugin=a", "assumed"),
        (
            "mysql:8.0",
            "",
            mysql,
            "[client]\r\nx=1\r\n[mysqld]\r\nskip-name-resolve # a\r\nuser = mysql\r\nsql_mode = \"A,B\"\npid-file=/a\nskip-host-cache\nlog-bin\nserver-id=1",
            "assumed",
        ),
        ("mysql:8.0", "", mysql, "max_connections=5", "exit 1"),
        ("mysql:8.0", "", mysql, "[mysqld]\nbind-address = 127.0.0.1", "loopback"),
        ("mysql:8.0", "--bind-address=*", mysql, "[mysqld]\nbind-address = 127.0.0.1", "assumed"),
        ("mysql:8.0", "", "/etc/mysql/conf.d/a.txt", "x", "assumed"),
        ("mariadb:11", "", mysql, "[mariadb]\nmax_conections=5", "exit 1"),
        ("redis:7", "/c/r.conf", "/c/r.conf", "maxmemory 2Mi", "exit 1"),
        ("redis:7", "/c/r.conf", "/c/r.conf", "maxmemory=2mb", "exit 1"),
        ("redis:7", "redis-server /c/r.conf", "/c/r.conf", "daemonize yes", "exit 0"),
        ("redis:7", "/c/r.conf", "/c/r.conf", "bind 127.0.0.1 -::1", "loopback"),
        (
            "redis:7",
            "/c/r.conf",
            "/c/r.conf",
            "# a\nbind 127.0.0.1 0.0.0.0\nsave \"\"\ndir /data\nmaxmemory 2mb\nuser default on nopass\nrename-command A \"\"",
            "assumed",
        ),
        ("redis:7", "/c/r.conf", "/c/r.conf", "maxmemory 2mb # a", "exit 1"),
        ("redis:7", "/c/r.conf", "/c/r.conf", "user a on nopass # a", "exit 1"),
        ("redis:7", "/c/r.conf", "/c/r.conf", &format!("user a on #{:064} ~*", 0), "assumed"),
        ("redis:7", "/c/r.conf", "/c/r.conf", "requirepass #a\nrename-command A #b", "assumed"),
        ("postgres:16", postgres, "/c/p.conf", "listen_addresses = 0.0.0.0", "exit 1"),
        ("postgres:16", postgres, "/c/p.conf", "lc_time = en_US.utf8", "exit 1"),
        (
            "postgres:16",
            postgres,
            "/c/p.conf",
            "lc_time = en_US.UTF-8\nseq_page_cost .5",
            "loopback",
        ),
        ("postgres:16", postgres, "/c/p.conf", "shared_buffers = 1Gi", "exit 1"),
        ("postgres:16", postgres, "/c/p.conf", "work_mem = '8MB' # a", "loopback"),
        (
            "postgres:16",
            postgres,
            "/c/p.conf",
            "listen_addresses = '*'\nDateStyle = 'iso, mdy'\ntimezone UTC\nhba_file='/a'\nmax_wal_size = 1GB\t# a",
            "assumed",
        ),
        ("rabbitmq:4", "", "/etc/rabbitmq/a.conf", "x", "assumed"),
    ] {
        let (directory, _) = path.rsplit_once('/').expect("a path");
        let pod = make_pod(
            json!({"image": image, "args": args.split_whitespace().collect::<Vec<_>>()}),
            directory,
        );
        let mut root = Volume::new(Inode::new(Content::Directory, 0o755));
        root.insert(&path[1..], Inode::file(text.as_bytes()));
        let mounts = [Mount { path: "/".into(), ..Mount::default() }];
        let files = Files { volumes: &mut [root], mounts: &mounts, user: &User::default() };
        let settings =
            image_of(&pod).server_settings(image_of(&pod).reads_configuration().then_some(&files));
        let found = settings.crash.as_ref().map(|crash| format!("exit {}", crash.code));
        let found = found
            .or(settings.loopback.as_ref().map(|_| "loopback".to_owned()))
            .or(settings.unread.first().map(|_| "assumed".to_owned()));
        assert_eq!(found.unwrap_or_default(), expected, "{image} {text}: {settings:?}");
    }
}

#[test]
fn a_root_password_that_ends_in_a_newline_stops_mysql_and_mongodb() {
    for (image, prefix) in [("mysql:8.0", "MYSQL"), ("mongo:7", "MONGO_INITDB")] {
        for (password, is_fatal) in [("x\n", true), ("x", false)] {
            let env = json!([{"name": format!("{prefix}_ROOT_USERNAME"), "value": "a"}, {"name": format!("{prefix}_ROOT_PASSWORD"), "value": password}]);
            let pod = make_pod(json!({"image": image, "env": env}), "/a");
            let behavior = predict_behavior(
                Catalog::built_in(),
                (&pod.spec, ContainerIndex(0)),
                &pod.metadata,
                &|_| None,
            );
            let kind = behavior.and_then(|behavior| behavior.crash).map(|crash| crash.reason.kind);
            assert_eq!(
                kind,
                is_fatal.then_some(crate::crash::CrashKind::TrailingNewline),
                "{image}"
            );
        }
    }
}

#[test]
fn a_known_server_writes_only_to_its_own_paths() {
    for (image, argument, path, may_write) in [
        ("redis:7", "--save", "/data", true),
        ("redis:7", "--save", "/shared", false),
        ("redis:7", "--logfile=/shared/log", "/shared", true),
        ("mariadb:11", "--verbose", "/var/lib/mysql", true),
        ("mariadb:11", "--verbose", "/var/shared", false),
    ] {
        let pod = make_pod(json!({"image": image, "args": [argument]}), "/a");
        assert_eq!(
            image_of(&pod).server_may_write(path, false),
            may_write,
            "{image} {argument} {path}"
        );
    }
}

#[test]
fn busybox_httpd_listens_on_its_port_and_serves_its_directory() {
    let run = |script: &str| {
        predict_container_behavior(
            json!({"image": "busybox", "command": ["sh", "-c", script]}),
            "Always",
            &|_| None,
        )
    };
    assert_eq!(run("httpd -fvp 81 -h /tmp").ports, Some(vec![81]));
    assert_eq!(run("httpd -f -h /www").end, exits_after(0, 1));
    let read = |path: &str| match path {
        "/www/d" => Page::Directory(Vec::new()),
        "/www/d/index.html" => Page::File(Vec::new()),
        _ => Page::Missing,
    };
    for (target, status) in [("/", 404), ("/d", 302), ("/d/", 200), ("/healthz", 404)] {
        let request = HttpRequest { method: "GET", target, ..HttpRequest::default() };
        assert_eq!(
            httpd_response("/www", &request, &read).map(|response| response.0),
            Some(status)
        );
    }
}

#[test]
fn only_a_script_that_reads_the_calendar_depends_on_the_date() {
    let hangs_on = |script: &str| run_script(script, "Never").hangs_on;
    assert_eq!(hangs_on("printf %s x; [ $(date +%H) -lt 9 ] || exit 1").as_deref(), Some("date"));
    assert_eq!(hangs_on("[ $(date +%s) -gt 9 ] || exit 1"), None);
}
