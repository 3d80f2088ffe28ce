//! Tests `:do` at the prompt, the refusals that suggest it, and what kubectl and curl show after its faults.

use std::fs;
use std::path::{Path, PathBuf};

use crate::folder;
use crate::shell::run;

const SHELL: &str = "shell three.ron --at 30s";
const UNREADY: &str =
    "sleep 20; echo $(kubectl get pods -n kube-system | grep 0/1 | cut -d' ' -f1)";

/// A new folder with a scenario of three control planes.
fn scenario_folder(name: &str) -> PathBuf {
    let name = format!("prompt-steps-{name}");
    fs::remove_dir_all(folder(&name)).unwrap();
    let scenario = r#"(title: "a", until: "10m", cluster: (control_planes: 3, etcd: 3))"#;
    fs::write(folder(&name).join("three.ron"), scenario).unwrap();
    folder(&name)
}

#[track_caller]
fn output(args: &str, script: &str, dir: &Path) -> String {
    let (code, stdout, stderr) = run(args, script, dir);
    assert_eq!(code, 0, "{script}\n{stdout}{stderr}");
    stdout
}

#[track_caller]
fn suggested_line(script: &str, dir: &Path) -> String {
    let (_, _, stderr) = run(SHELL, script, dir);
    stderr.lines().map(str::trim).find(|line| line.starts_with(":do ")).expect(&stderr).to_owned()
}

#[test]
fn pod_is_unready_exactly_while_its_process_is_down_on_a_live_machine() {
    let rows = [
        ("crash(etcd(2))", "etcd-cp-2"),
        ("crash(scheduler(2))", "etcd-cp-2 kube-scheduler-cp-2"),
        ("recover(etcd(2))", "kube-scheduler-cp-2"),
        (r#"crash(kubelet("cp-2"), for: "1s")"#, "kube-scheduler-cp-2"),
        (r#"crash(control_plane(2), for: "1s")"#, ""),
        (r#"crash(apiserver(3), for: "25s")"#, "kube-apiserver-cp-3"),
        ("pause(scheduler(3))", ""),
        ("stop_member(etcd(1))", "etcd-cp-1"),
        ("recover(etcd(1))", ""),
        (r#"etcdctl("member remove etcd-3")"#, "etcd-cp-3"),
        ("crash(control_plane(3))", "etcd-cp-3"),
    ];
    let script = rows.map(|(step, _)| format!(":do {step}\n{UNREADY}\n")).concat();
    let printed = output(SHELL, &script, &scenario_folder("readiness"));
    assert_eq!(printed.lines().collect::<Vec<_>>(), rows.map(|(_, pods)| pods));
}

#[test]
fn step_is_saved_rewound_and_explained() {
    let dir = scenario_folder("journal");
    let script = ":eylem crash(scheduler(3))\nsleep 10; n=2\n:do \"crash(etcd($n))\"\nrewind 5s";
    output(&format!("{SHELL} --save session.ron"), script, &dir);
    assert_eq!(output("shell --resume session.ron", UNREADY, &dir), "kube-scheduler-cp-3\n");
    let (_, text, _) = run("explain session.ron pod/kube-system/kube-scheduler-cp-3", "", &dir);
    assert!(text.contains("scheduler-3"), "{text}");
}

#[test]
fn step_without_a_target_is_not_reported_as_done() {
    let dir = scenario_folder("no-target");
    for step in ["crash(follower(etcd))", "partition([follower(etcd)], [leader(etcd)])"] {
        let (_, _, stderr) = run("shell", &format!(":do {step}"), &dir);
        assert!(stderr.contains("nothing matched follower(etcd)"), "{stderr}");
    }
    let partly = ":do partition([control_plane(1), follower(etcd)], [node(\"n1\")])";
    let (_, _, stderr) = run("shell", partly, &dir);
    assert!(stderr.contains("done") && !stderr.contains("nothing matched"), "{stderr}");
    let (_, _, stderr) = run(SHELL, ":do crash(follower(scheduler))", &dir);
    assert!(stderr.contains("done") && !stderr.contains("nothing matched"), "{stderr}");
}

#[test]
fn step_that_cannot_run_fails_with_its_reason() {
    let dir = scenario_folder("errors");
    for (line, reason) in [
        (":do", "usage: :do crash("),
        (r#":do crash(node("n9"))"#, "n9"),
        (":do crash(etcd(1)) // why", "comment"),
        (r#":do apply("a.yaml")"#, "kubectl apply -f"),
        ("sudo -i", "is not simulated"),
        ("kubectl exec -n kube-system kube-scheduler-cp-1 -- kill 1", "not found"),
    ] {
        let (code, _, stderr) = run(SHELL, line, &dir);
        assert!(code != 0 && stderr.contains(reason), "{line}: {stderr}");
    }
}

#[test]
fn refused_node_command_suggests_a_step_for_its_target() {
    let dir = scenario_folder("advice");
    for (line, step) in [
        ("ssh root@n2", r#"crash(node("n2"))"#),
        ("ssh cp-2 sudo reboot", r#"crash(control_plane(2), for: "1m")"#),
        ("sudo systemctl stop kubelet", r#"crash(kubelet("n1"))"#),
        ("ssh cp-2 systemctl stop kubelet", r#"crash(kubelet("cp-2"))"#),
        ("service containerd start", r#"recover(runtime("n1"))"#),
        ("sudo mv /etc/kubernetes/manifests/etcd.yaml /tmp", "crash(etcd(1))"),
        ("vi /etc/kubernetes/manifests/kube-apiserver.yaml", "crash(apiserver(1))"),
    ] {
        assert_eq!(suggested_line(line, &dir), format!(":do {step}"));
    }
}

#[test]
fn read_only_node_command_suggests_a_kubectl_command_that_works() {
    let dir = scenario_folder("read-only");
    for (line, command) in [
        ("ssh n2 systemctl status kubelet", "kubectl describe node n2"),
        ("ssh n2 df -h", "kubectl describe node n2"),
        ("ssh n2 journalctl -u kubelet", "kubectl events --for node/n2"),
        ("journalctl -u kubelet", "kubectl events --for node/n1"),
        ("ssh cp-2 systemctl is-active etcd", "kubectl get pods -n kube-system -o wide"),
    ] {
        let (_, _, stderr) = run(SHELL, line, &dir);
        assert!(stderr.contains(&format!("  {command}")) && !stderr.contains(":do"), "{stderr}");
        assert!(!output(SHELL, command, &dir).is_empty(), "{command}");
    }
}

#[test]
fn suggested_restore_brings_back_a_working_pod() {
    let dir = scenario_folder("restore");
    let before =
        "kubectl run web --image=nginx; sleep 30; sudo ETCDCTL_API=3 etcdctl snapshot save a.db
        kubectl delete pod web; etcdctl snapshot save b.db; sleep 30";
    let line = suggested_line(&format!("{before}\netcdutl snapshot restore a.db"), &dir);
    let script = format!("{before}\n{line}\nsleep 90; kubectl exec web -- echo back");
    assert!(output(SHELL, &script, &dir).ends_with("\nback\n"));
}

#[test]
fn restore_without_a_snapshot_suggests_saving_one_first() {
    let dir = scenario_folder("unsaved");
    let (_, _, stderr) = run(SHELL, "etcdutl snapshot restore a.db", &dir);
    let advice = stderr.split_once("Save one first").expect(&stderr).1;
    let lines: Vec<&str> = advice.lines().skip(1).map(str::trim).collect();
    let (save, restore) = (lines[0], lines[1]);
    let script = format!(
        "kubectl create configmap kept\n{save}\nkubectl delete configmap kept\n{restore}
        sleep 90; kubectl get configmap kept -o name"
    );
    assert!(output(SHELL, &script, &dir).ends_with("\nconfigmap/kept\n"));
}

#[test]
fn incident_takes_no_step_and_suggests_none() {
    let script = ":do crash(node(\"n1\"))\nssh n1\netcdutl snapshot restore a\nsleep 90\nkubectl get nodes\n";
    let (_, stdout, stderr) = run("learn 05-x --line", script, &scenario_folder("incident"));
    assert!(stderr.contains("only kubectl changes") && stderr.contains("`ssh`"), "{stderr}");
    assert!(!stderr.contains(":do"), "{stderr}");
    assert!(stdout.contains(" Ready") && !stdout.contains("NotReady"), "{stdout}");
}

#[test]
fn slow_server_exceeds_max_time_but_not_the_connect_timeout() {
    let script = r#"kubectl run web --image=nginx; kubectl expose pod web --port 80 --type NodePort
        kubectl run client --image=curlimages/curl -- sleep 999; sleep 30
        :do slow_app("pod/web", "3s")
        url=$(minikube service web --url); echo BEGIN
        for limit in '-m 1' '-m 0' '--connect-timeout 1' '--connect-timeout 1 -m 2'; do
            for prefix in env 'kubectl exec client --'; do
                $prefix curl -so /dev/null -w '%{http_code} %{time_total}\n' $limit $url | cut -c1-7
            done | uniq
        done"#;
    let printed = output(SHELL, script, &scenario_folder("timeouts"));
    assert!(printed.ends_with("BEGIN\n000 1.0\n200 3.0\n200 3.0\n000 2.0\n"), "{printed}");
}

#[test]
fn palette_does_not_deny_a_line_that_it_runs() {
    let dir = scenario_folder("palette");
    for (keys, is_denied) in
        [(": do space crash(etcd(1))", false), (": goto space 61s", false), (": xyz", true)]
    {
        let args = ["frame", "three.ron", "--at", "5s", "--lang", "en", "--keys", keys];
        let screen = crate::stdout_text(&crate::prova(&args, &dir)).to_lowercase();
        assert_eq!(screen.contains("nothing matches"), is_denied, "{screen}");
    }
}
