//! The stop signal and the symbolic links of a container's script.

use serde_json::json;

use crate::dir_with_file;

/// The exit code of a script that gets its stop signal after a minute.
fn exit_code(name: &str, image: &str, script: &str) -> String {
    let container = json!({"name": "c", "image": image, "command": ["sh", "-c", script]});
    let pod = json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "a"},
        "spec": {"restartPolicy": "Never", "activeDeadlineSeconds": 60, "containers": [container]}});
    let session = "kubectl apply -f pod.json > /dev/null; sleep 120
        kubectl get pod a -o jsonpath='{.status.containerStatuses[0].state.terminated.exitCode}'\n";
    crate::shell::run("shell", session, &dir_with_file(name, "pod.json", &pod.to_string())).1
}

#[test]
fn the_stop_signal_depends_on_the_image_and_its_tag() {
    let script = "trap 'exit 15' TERM; trap 'exit 3' QUIT; trap 'exit 10' USR1; trap 'exit 28' WINCH; sleep 999 & wait";
    for (image, signal) in [
        ("php:8.3-fpm-alpine", "3"),
        ("php:8.3-apache", "28"),
        ("php:8.3-cli", "15"),
        ("wordpress:6", "28"),
        ("wordpress:cli", "15"),
        ("haproxy:3.0", "10"),
    ] {
        assert_eq!(exit_code("stop-signal", image, script), signal, "{image}");
    }
}

#[test]
fn files_are_read_and_written_through_symbolic_links() {
    for script in [
        "echo old > a; ln -s a b; echo new > b; grep new a",
        "echo old > a; ln -s a b; ln -s b c; echo new >> c; grep new a",
        "ln -s a b; echo new > b; grep new a",
        "mkdir d; ln -s d b; echo new > b/a; rm -r b; grep new d/a",
        "echo old > a; echo x > c; ln -s a b; mv b c; echo new > c; grep new a",
        "echo new > a; ln -s a b; sed -i s/new/old/ b; grep new a",
    ] {
        let script = format!("cd /tmp; {script} && exit 7");
        assert_eq!(exit_code("links", "busybox:1.36", &script), "7", "{script}");
    }
}
