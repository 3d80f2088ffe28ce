//! Tests `prova shell`, and the same shell in an incident exercise that runs without the full-screen
//! dashboard.

use std::fs;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::Stdio;

use crate::links::symlink;
use crate::{folder, process_exit_code, prova, send_signal, stderr_text, stdout_text};

const INCIDENT_FOLDER: &str = "alistirmalar/05-x-geri-gelen-pod";

fn empty_folder(name: &str) -> PathBuf {
    let name = format!("shell-{name}");
    fs::remove_dir_all(folder(&name)).unwrap();
    folder(&name)
}

/// Returns the exit code, stdout and stderr.
pub(crate) fn run(args: &str, script: &str, dir: &Path) -> (i32, String, String) {
    let mut command = crate::program::command();
    command
        .args(args.split(' '))
        .current_dir(dir)
        .env("PROVA_LANG", "en")
        .env("VISUAL", "echo edited >>");
    let mut child = command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    child.stdin.take().unwrap().write_all(script.as_bytes()).unwrap();
    let output = child.wait_with_output().unwrap();
    (process_exit_code(&output), stdout_text(&output), stderr_text(&output))
}

/// Asserts that the script succeeds and prints `expected`. Returns its stderr.
#[track_caller]
fn assert_prints(args: &str, script: &str, dir: &Path, expected: &str) -> String {
    let (code, stdout, stderr) = run(args, script, dir);
    assert_eq!((code, stdout.as_str()), (0, expected), "{stderr}");
    stderr
}

#[test]
fn the_role_view_may_read_the_metrics_of_its_namespace() {
    let script = "kubectl create rolebinding v --clusterrole=view --user=vera > /dev/null
        sleep 1
        kubectl auth can-i list pods.metrics.k8s.io --as vera
        kubectl auth can-i list pods.metrics.k8s.io --as vera -n kube-system
        kubectl get clusterrole system:aggregated-metrics-reader -o jsonpath='{.rules[0].apiGroups[0]}'\n";
    assert_prints("shell", script, &empty_folder("view-top"), "yes\nno\nmetrics.k8s.io");
}

#[test]
fn background_writes_at_the_end_of_a_script_are_saved() {
    let dir = empty_folder("last-job");
    let script = "for name in a b c; do kubectl create cm $name > /dev/null; done &\n";
    assert_prints("shell --save s.ron", script, &dir, "");
    let names = "configmap/a\nconfigmap/b\nconfigmap/c\n";
    assert_prints("shell s.ron --resume", "kubectl get cm a b c -o name\n", &dir, names);

    // The rate limit delays the commands after the first 200.
    let script = "for i in $(seq 205); do kubectl create cm c$i; done &\n";
    assert!(run("shell", script, &dir).1.contains("configmap/c205 created"));

    let endless = "while true; do etcdctl put a b > /dev/null; etcdctl del a > /dev/null; done &\n";
    let script = format!(":do crash(etcd(1))\n{endless}");
    let (_, _, stderr) = run("shell", &script, &dir);
    assert!(stderr.contains("A background job has not finished"), "{stderr}");
}

#[test]
fn background_writes_at_the_end_of_an_incident_are_recorded() {
    let dir = empty_folder("last-job-of-incident");
    let script =
        "for name in a b c; do curl -s -m 2 n1:30080; kubectl create cm late-$name; done &\n";
    let (_, stdout, _) = run("learn 05-x --line", script, &dir);
    assert!(stdout.contains("configmap/late-c created"), "{stdout}");
    let (_, stdout, _) = run("learn 05-x --line", "kubectl get cm -o name\n", &dir);
    assert!(stdout.contains("configmap/late-c"), "{stdout}");
}

#[test]
fn kubectl_works_in_pipes_here_documents_and_substitutions() {
    let script = "word=tea
cat <<EOF | k apply -f -
apiVersion: v1
kind: Secret
metadata:
  name: menu
stringData: {drink: $word}
EOF
echo \"is $(kubectl get secret menu -o jsonpath='{.data.drink}' | base64 -d)\"
mkdir all; kubectl create cm one --dry-run=client -o yaml > all/one.yaml
kubectl apply -f all -o name | xargs kubectl get -o name
kubectl get cm two 2>/dev/null || exit 7
echo unreachable";
    let (code, stdout, stderr) = run("shell", script, &empty_folder("pipes"));
    assert_eq!((code, &*stdout, &*stderr), (7, "secret/menu created\nis tea\nconfigmap/one\n", ""));
}

#[test]
fn working_folder_is_readable_and_changes_only_by_save() {
    let dir = empty_folder("files");
    fs::create_dir(dir.join("sub")).unwrap();
    for name in ["a.txt", "b.txt", "c.txt", "sub/d.txt"] {
        fs::write(dir.join(name), format!("{name}\n")).unwrap();
    }
    let script = "echo more >> a.txt\nmv b.txt moved.txt\nrm c.txt\nmkdir -p sub\ncat *.txt sub/*
echo new > sub/new.txt; save sub/new.txt\nsave a.txt || echo kept";
    let stderr = assert_prints("shell", script, &dir, "a.txt\nmore\nb.txt\nsub/d.txt\nkept\n");
    assert!(stderr.contains("save -f"), "{stderr}");
    let on_disk = ["a.txt", "b.txt", "c.txt", "moved.txt", "sub/new.txt"]
        .map(|name| fs::read_to_string(dir.join(name)).unwrap_or_default());
    assert_eq!(on_disk, ["a.txt\n", "b.txt\n", "c.txt\n", "", "new\n"]);
}

#[test]
fn scripts_from_windows_run_at_the_prompt_but_not_in_a_pod() {
    let dir = empty_folder("encodings");
    let text = "\u{feff}#!/bin/sh\r\nif true; then\r\necho Ayşe\r\nfi\r\n";
    let encodings: [Vec<u8>; 3] = [
        text.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        text.encode_utf16().flat_map(u16::to_be_bytes).collect(),
        text.as_bytes().to_vec(),
    ];
    for bytes in encodings {
        fs::write(dir.join("a.sh"), bytes).unwrap();
        let script = "sh a.sh; ./a.sh; . ./a.sh; cat a.sh | sh";
        assert_prints("shell", script, &dir, &"Ayşe\n".repeat(4));
        let mut command = crate::program::command();
        command.arg("shell").current_dir(&dir).stdin(fs::File::open(dir.join("a.sh")).unwrap());
        assert_eq!(stdout_text(&command.output().unwrap()), "Ayşe\n");
    }
    let script = "k run p --image=busybox -- sleep 999 > /dev/null; sleep 30
k cp a.sh p:/tmp/a.sh; k exec p -- sh /tmp/a.sh || echo failed";
    let stderr = assert_prints("shell", script, &dir, "failed\n");
    assert!(stderr.contains("syntax error"), "{stderr}");
}

#[test]
fn a_script_that_is_not_utf8_is_refused() {
    let dir = empty_folder("script-in-code-page");
    fs::write(dir.join("a.sh"), b"#!/bin/sh\ncat <<EOF\nAy\xfee\nEOF\n").unwrap();
    for script in ["sh a.sh", "./a.sh", ". ./a.sh", "cat a.sh | sh"] {
        let (code, stdout, stderr) = run("shell", script, &dir);
        assert!(code != 0 && stdout.is_empty(), "{script}: {stdout}");
        assert!(stderr.contains("line 3 is not UTF-8 text; save"), "{script}: {stderr}");
    }

    // The second script is too long to be checked before it starts.
    for (padding, line, expected) in [(0, 4, ""), (2_000, 2_004, "first\n")] {
        let start = format!("echo first\n{}cat <<EOF\npart\n", "# comment\n".repeat(padding));
        fs::write(dir.join("a.sh"), [start.as_bytes(), b"Ay\xfee\nEOF\n"].concat()).unwrap();
        let mut command = crate::program::command();
        command.args(["shell", "--lang=en"]).current_dir(&dir);
        let output = command.stdin(fs::File::open(dir.join("a.sh")).unwrap()).output().unwrap();
        assert_eq!((process_exit_code(&output), stdout_text(&output).as_str()), (3, expected));
        assert!(stderr_text(&output).contains(&format!("line {line} is not UTF-8")));
    }
}

#[test]
fn a_manifest_with_invalid_bytes_is_applied_with_a_warning() {
    let dir = empty_folder("manifest-in-code-page");
    let manifest = b"apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: {a: Ay\xfee}\n";
    fs::write(dir.join("a.yaml"), manifest).unwrap();
    for apply in
        ["k apply -f a.yaml", "cp a.yaml b.yaml; k apply -f b.yaml", "k apply -f - < a.yaml"]
    {
        let script = format!("{apply} > /dev/null; k get cm a -o jsonpath={{.data.a}}; echo");
        let stderr = assert_prints("shell", &script, &dir, "Ay\u{fffd}e\n");
        assert!(stderr.contains(":4:13: ") && stderr.contains("as UTF-8 (P0008)"), "{stderr}");
    }
}

#[test]
fn every_pattern_sees_the_working_folder_before_it_is_listed() {
    let dir = empty_folder("patterns");
    for name in ["a1", "a2", "b=1"] {
        fs::write(dir.join(name), "").unwrap();
    }
    let script = "echo a?\necho a[2-3]\necho b=*\necho http://web/?x ready?\ncd /etc; echo ready?";
    assert_prints("shell", script, &dir, "a1 a2\na2\nb=1\nhttp://web/?x ready?\nready?\n");
}

#[test]
fn path_with_backslashes_gets_a_hint_and_an_escape_does_not() {
    let script = r"kubectl apply -f .\web.yaml
cat sub\a.txt
echo a > .\out.txt
printf 'one\ntwo\n' >&2; echo tls\.crt >&2
.\steps.sh";
    let (_, _, stderr) = run("shell", script, &empty_folder("backslashes"));
    let hints: Vec<&str> =
        stderr.lines().filter_map(|line| Some(line.split_once("write: ")?.1)).collect();
    assert_eq!(hints, ["./web.yaml", "sub/a.txt", "./out.txt", "./steps.sh"], "{stderr}");
}

#[test]
fn copy_over_a_limit_names_the_limit() {
    let dir = empty_folder("large");
    fs::create_dir(dir.join("all")).unwrap();
    for (name, mebibytes) in [("big", 17), ("all/a", 3), ("all/b", 3), ("all/c", 3)] {
        fs::File::create(dir.join(name)).unwrap().set_len(mebibytes << 20).unwrap();
    }
    let script = "k run p --image=busybox -- sleep 999 > /dev/null; sleep 30
k cp big p:/tmp || echo file\nk cp all p:/tmp || echo folder";
    let stderr = assert_prints("shell", script, &dir, "file\nfolder\n");
    assert!(stderr.contains("at most 4 MiB") && stderr.contains("at most 8 MiB"), "{stderr}");
}

#[test]
fn sleep_and_watch_take_virtual_time_up_to_the_limit() {
    let script = "start=$(date +%s); sleep 1m30s; echo $(($(date +%s) - start))
timeout 5 watch -t echo tick\nkubectl get pods -w\necho unreachable";
    let (code, stdout, stderr) = run("shell --limit 10s", script, &empty_folder("time"));
    assert_eq!((code, stdout.as_str()), (1, "90\ntick\ntick\ntick\n"), "{stderr}");
    assert!(stderr.contains("still waiting after 10s"), "{stderr}");
}

#[test]
fn endless_commands_do_not_hang_a_script() {
    let dir = empty_folder("endless");
    assert_prints("shell", "f() { f | f & }; f 2> /dev/null; echo alive", &dir, "alive\n");
    let (code, stdout, _) = run("shell --limit 3s", "while k version --client; do :; done", &dir);
    assert_eq!((code, stdout.matches("Client Version").count()), (1, 203));
    assert_eq!(run("shell --limit 3s", "sleep infinity", &dir).0, 1);
}

#[test]
fn a_mistyped_program_is_answered_with_its_name() {
    let (_, _, stderr) = run("shell --lang en", "kubeclt get pods", &empty_folder("mistyped"));
    assert!(stderr.contains("Did you mean kubectl?") && !stderr.contains("simulated"), "{stderr}");
}

#[test]
fn refusals_are_translated_and_name_a_way_on() {
    let script = "kubectl plugin list\ndocker ps 2>/dev/null || echo guessed";
    let (code, stdout, stderr) = run("shell --lang tr", script, &empty_folder("refusals"));
    assert_eq!((code, stdout.as_str()), (126, ""));
    for part in ["yerleşik kubectl'de yok", "prova serve", "`docker` benzetilmiyor", "kubectl run"]
    {
        assert!(stderr.contains(part), "{stderr}");
    }
}

#[test]
fn incident_writes_files_only_in_its_folder_and_journals_requests() {
    let dir = empty_folder("incident");
    let script = "cat > notes.txt <<EOF\nq\n  h\nEOF\ncreate cm notes --from-file=notes.txt
for file in ../out '..\\out' ~/out journal.txt; do echo forged > $file; done\nq\n";
    run("learn 05-x --line", script, &dir);
    assert!(!dir.join("out").exists() && !dir.join("alistirmalar/out").exists());
    let notes = "q\n  h\n";
    assert_eq!(fs::read_to_string(dir.join(INCIDENT_FOLDER).join("notes.txt")).unwrap(), notes);
    assert_prints("learn 05-x -- get cm notes -o jsonpath={.data.*}", "", &dir, notes);
}

#[test]
#[cfg_attr(windows, ignore = "needs symbolic links, and a POSIX shell as the editor")]
fn incident_keeps_what_the_editor_wrote_and_follows_no_link() {
    let dir = empty_folder("incident-link");
    let exercise = dir.join(INCIDENT_FOLDER);
    fs::create_dir_all(&exercise).unwrap();
    symlink(&dir, &exercise.join("link"));
    let script = "echo first > notes.txt\nvi notes.txt\ncreate cm notes --from-file=notes.txt
echo forged > link/out\nq\n";
    let (_, _, stderr) = run("learn 05-x --line", script, &dir);
    assert!(stderr.contains("symbolic link") && !dir.join("out").exists(), "{stderr}");
    let notes = "first\nedited\n";
    assert_eq!(fs::read_to_string(exercise.join("notes.txt")).unwrap(), notes);
    assert_prints("learn 05-x -- get cm notes -o jsonpath={.data.*}", "", &dir, notes);
}

#[test]
fn saved_session_replays_and_resumes_without_what_was_rewound() {
    let dir = empty_folder("rewind");
    let script =
        "k create cm early > early\nsleep 10\nk create cm late > late\nrewind 5; sleep 10; ls";
    let files = "early\ns-branch-1.ron\ns.ron\n";
    let stderr = assert_prints("shell --save s.ron", script, &dir, files);
    assert!(fs::read_to_string(dir.join("s-branch-1.ron")).unwrap().contains("late"));
    assert_replays(&stderr, "s.ron", &dir);
    assert_prints(
        "shell --resume s.ron",
        "k get cm early late -o name --ignore-not-found",
        &dir,
        "configmap/early\n",
    );
}

#[test]
#[cfg_attr(windows, ignore = "needs symbolic links, which Wine 8.0 lacks")]
fn session_is_not_saved_through_a_symbolic_link() {
    let (dir, outside) = (empty_folder("link"), empty_folder("link-target"));
    symlink(&outside, &dir.join("link"));
    let (code, _, stderr) = run("shell", "save --session link/s.ron", &dir);
    assert!(code == 1 && stderr.contains("symbolic link"), "{stderr}");
    assert!(!outside.join("s.ron").exists());
}

#[test]
#[cfg_attr(windows, ignore = "sends a Unix signal")]
fn signal_saves_a_script_that_waits_for_input_or_runs() {
    use std::io::BufRead as _;
    for (signal, rest) in [("TERM", ""), ("INT", "; while :; do sleep 1; date > /dev/null; done")] {
        let dir = empty_folder("signal");
        let mut command = crate::program::command();
        command.args(["shell", "--save", "s.ron", "--limit", "24h"]).current_dir(&dir);
        let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
        let mut input = child.stdin.take().unwrap();
        writeln!(input, "kubectl create configmap kept{rest}").unwrap();
        let mut output = std::io::BufReader::new(child.stdout.take().unwrap());
        output.read_line(&mut String::new()).unwrap();
        send_signal(signal, &child);
        assert_eq!(child.wait().unwrap().code(), Some(130), "{signal}");
        assert!(fs::read_to_string(dir.join("s.ron")).unwrap().contains("kept"), "{signal}");
    }
}

/// `scenarios/sessions/shell.ron` is a recording of this session up to the `rewind` command.
/// `.ci/web-digests` replays that recording in WebAssembly.
#[test]
fn volume_file_survives_a_killed_container_but_not_a_rewind() {
    let script = r#"kubectl create -f - > /dev/null <<EOF
apiVersion: v1
kind: Pod
metadata: {name: box}
spec:
  volumes: [{name: data, emptyDir: {}}]
  containers:
  - name: box
    image: busybox
    command: [sh, -c, 'trap exit TERM; sleep 3600 & wait']
    volumeMounts: [{name: data, mountPath: /data}]
EOF
sleep 30
kubectl exec -i box -- sh
echo $((1 << 40)) | tee /tmp/note > /data/note
exit
kubectl exec box -- kill 1
sleep 30
kubectl exec -i box -- sh
cat /data/note; test -e /tmp/note || echo restarted
exit
save --session s.ron
rewind 35; kubectl exec box -- sh -c 'test -e /data/note || echo gone'"#;
    let dir = empty_folder("restart");
    let stderr = assert_prints("shell", script, &dir, "1099511627776\nrestarted\ngone\n");
    assert_replays(&stderr, "s.ron", &dir);
}

#[test]
fn curl_reaches_a_node_port_and_a_forwarded_port_while_kubectl_runs() {
    let script = "{ k run web --image=nginx --port=80; k expose pod web --type=NodePort; } > /dev/null; sleep 30
echo hello > page; kubectl cp page web:/usr/share/nginx/html/index.html
curl -s $(k get pod web -o jsonpath={.status.hostIP}):$(k get svc web -o jsonpath={..nodePort})
kubectl port-forward svc/web 8080:80 > log &
curl -s localhost:8080; grep Handling log
kill $!; curl -s localhost:8080; echo $?";
    assert_prints(
        "shell",
        script,
        &empty_folder("curl"),
        "hello\nhello\nHandling connection for 8080\n7\n",
    );
}

#[track_caller]
fn assert_replays(stderr: &str, file: &str, dir: &PathBuf) {
    let digest =
        stderr.split("(digest ").nth(1).and_then(|rest| rest.split(')').next()).expect(stderr);
    let replayed = stdout_text(&prova(&["run", file, "--json"], dir));
    assert!(replayed.contains(&format!("\"digest\":\"{digest}\"")), "{digest}: {replayed}");
}
