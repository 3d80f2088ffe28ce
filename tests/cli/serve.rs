//! `prova serve`, `prova clock` and `prova kubectl`, with Prova's own HTTPS client.

use std::io::{BufRead, BufReader, Read as _};
use std::path::{Path, PathBuf};
use std::process::{Child, Stdio};

use prova_apimachinery::message::{JSON, Request};
use prova_http_server::{Kubeconfig, LoopbackClient};
use prova_scenario::diagnostic::Diagnostics;
use prova_scenario::source::SourceFiles;
use prova_scenario::yaml;
use serde_json::{Value, json};

use crate::{
    MANIFEST, PASSING, folder, process_exit_code, prova, scenario, send_signal, stderr_text,
    stdout_text,
};

mod client_certificates;
mod dialogues;
mod generated_secrets;
mod raw_requests;
mod sessions;

const CONFIG_MAPS: &str = "/api/v1/namespaces/default/configmaps";
const SECOND: u64 = 1_000_000_000;

/// A running `prova serve`, killed when the test ends.
struct ServerProcess {
    child: Child,
    dir: PathBuf,
    kubeconfig: PathBuf,
    client: LoopbackClient,
}

fn empty_dir(name: &str) -> PathBuf {
    std::fs::remove_dir_all(folder(name)).unwrap();
    folder(name)
}

#[cfg(unix)]
#[track_caller]
fn assert_owner_only(path: &Path) {
    use std::os::unix::fs::PermissionsExt as _;
    assert_eq!(std::fs::metadata(path).unwrap().permissions().mode() & 0o777, 0o600, "{path:?}");
}

/// On Windows a file has the access list of its folder, so there is no mode to check.
#[cfg(not(unix))]
#[track_caller]
fn assert_owner_only(path: &Path) {
    assert!(path.is_file(), "{path:?}");
}

impl ServerProcess {
    fn start(dir: PathBuf, args: &[&str]) -> ServerProcess {
        let mut child = crate::program::command()
            .args(["serve", "--port", "0", "--json", "--lang", "en"])
            .args(args)
            .current_dir(&dir)
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .unwrap();
        let mut line = String::new();
        BufReader::new(child.stdout.take().unwrap()).read_line(&mut line).unwrap();
        assert!(!line.is_empty(), "{}", stderr_text(&child.wait_with_output().unwrap()));
        let ready: Value = serde_json::from_str(&line).unwrap();
        let kubeconfig = PathBuf::from(ready["kubeconfig"].as_str().unwrap());
        let mut files = SourceFiles::new();
        let id = files.add("kubeconfig", std::fs::read_to_string(&kubeconfig).unwrap());
        let file = files.get(id).unwrap();
        let parsed = yaml::parse_yaml_documents(file, (id, file.whole()), &mut Diagnostics::new())
            [0]
        .root
        .json();
        let client = LoopbackClient::new(&Kubeconfig::from_json(&parsed).unwrap()).unwrap();
        ServerProcess { child, dir, kubeconfig, client }
    }

    fn send(&self, request: &Request) -> (u16, Value) {
        let response = self.client.send(request).unwrap();
        (response.status, serde_json::from_slice(&response.body).unwrap())
    }

    fn get(&self, target: &str) -> (u16, Value) {
        self.send(&Request::new("GET", target))
    }

    fn create_config_map(&self, name: &str, text: &str) {
        let map = json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}, "data": {"a": text}});
        let (status, body) = self.send(&Request::new("POST", CONFIG_MAPS).with_body(JSON, &map));
        assert_eq!(status, 201, "{body}");
    }

    fn watch(&self) -> impl BufRead + use<> {
        let request = Request::new("GET", format!("{CONFIG_MAPS}?watch=true"));
        let (head, body) = self.client.send_streaming(&request).unwrap();
        assert_eq!(head.status, 200);
        body
    }

    fn run_clock_command(&self, args: &[&str]) -> Value {
        let named = ["clock", "--json", "--kubeconfig", self.kubeconfig.to_str().unwrap()];
        let output = prova(&[&named, args].concat(), &self.dir);
        assert_eq!(process_exit_code(&output), 0, "{args:?}: {}", stderr_text(&output));
        serde_json::from_str(&stdout_text(&output)).unwrap()
    }

    /// Sends SIGTERM and returns the server's stderr. On Windows the server is killed instead.
    fn stop(mut self) -> String {
        if cfg!(windows) {
            assert!(self.child.try_wait().unwrap().is_none(), "the server has ended by itself");
            self.child.kill().unwrap();
        } else {
            send_signal("TERM", &self.child);
        }
        let mut stderr = String::new();
        self.child.stderr.take().unwrap().read_to_string(&mut stderr).unwrap();
        let status = self.child.wait().unwrap();
        assert!(cfg!(windows) || status.success(), "{status}: {stderr}");
        stderr
    }

    /// Stops the server, and asserts that it printed each file's name with the digest that replaying the file
    /// gives. On Windows the server is killed and prints nothing, so this only checks that the files replay.
    fn stop_and_replay(self, files: &[&str]) {
        let dir = self.dir.clone();
        let stderr = self.stop();
        for file in files {
            let line =
                format!("(digest {}); to replay it: prova run {file}", replayed_digest(file, &dir));
            assert!(cfg!(windows) || stderr.contains(&line), "{line}\n{stderr}");
            assert_owner_only(&dir.join(file));
        }
    }
}

impl Drop for ServerProcess {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

fn find_event(watch: &mut impl BufRead, matches: impl Fn(&Value) -> bool) -> Value {
    watch.lines().map(|line| serde_json::from_str(&line.unwrap()).unwrap()).find(matches).unwrap()
}

fn replayed_digest(file: &str, dir: &PathBuf) -> String {
    let output = prova(&["run", file, "--json"], dir);
    let report: Value = serde_json::from_str(&stdout_text(&output)).unwrap();
    report["digest"].as_str().unwrap_or_else(|| panic!("{report}")).to_owned()
}

#[test]
fn server_starts_with_a_ready_cluster_and_an_owner_only_kubeconfig() {
    let server = ServerProcess::start(empty_dir("serve-ready"), &["--paused", "--nodes", "2"]);
    assert_owner_only(&server.kubeconfig);
    assert_eq!(server.get("/api/v1/nodes").1["items"].as_array().unwrap().len(), 3);
    assert_eq!(server.get("/api/v1/namespaces/default/serviceaccounts/default").0, 200);
    let dir = server.dir.clone();
    assert_eq!(server.stop(), "");
    assert!(!dir.join(".prova/serve-1.ron").exists(), "a session without writes is not saved");
}

#[test]
fn server_requires_authentication_and_restricts_clock_api_to_admin() {
    let mut server = ServerProcess::start(empty_dir("serve-credentials"), &["--paused"]);
    let ask = json!({"apiVersion": "authentication.k8s.io/v1", "kind": "TokenRequest", "spec": {}});
    let path = "/api/v1/namespaces/default/serviceaccounts/default/token";
    let issued = server.send(&Request::new("POST", path).with_body(JSON, &ask)).1;
    let account = issued["status"]["token"].as_str().unwrap();
    let unsigned = account.rsplit_once('.').unwrap().0;
    for (token, secrets, clock) in
        [("", 403, 401), ("x", 401, 401), (unsigned, 401, 401), (account, 403, 403)]
    {
        token.clone_into(&mut server.client.token);
        assert_eq!(server.get("/api/v1/secrets").0, secrets, "{token}");
        assert_eq!(server.send(&Request::new("POST", "/prova/v1/clock/play")).0, clock, "{token}");
    }
    assert_eq!(server.run_clock_command(&[])["paused"], true);
}

#[test]
fn token_review_accepts_kubeconfig_tokens() {
    let server = ServerProcess::start(empty_dir("serve-review"), &["--paused"]);
    let user = |token: &str| {
        let review = json!({"apiVersion": "authentication.k8s.io/v1", "kind": "TokenReview", "spec": {"token": token}});
        let request = Request::new("POST", "/apis/authentication.k8s.io/v1/tokenreviews");
        let answer = server.send(&request.with_body(JSON, &review)).1;
        assert_eq!(answer["spec"]["token"], token);
        answer["status"]["user"]["username"].clone()
    };
    assert_eq!(user(&server.client.token), "kubernetes-admin");
    assert_eq!(user("context:kubernetes-admin"), Value::Null);
}

#[test]
fn kubeconfig_is_overwritten_only_after_its_server_exits() {
    let dir = empty_dir("serve-foreign");
    std::fs::write(dir.join("mine"), "kind: Config\n").unwrap();
    let server = ServerProcess::start(dir.clone(), &["--paused"]);
    for (file, reason) in [
        ("mine", "not overwritten"),
        (".kube/config", "never touches"),
        (".prova/kubeconfig", "still running"),
    ] {
        let output = prova(&["serve", "--lang", "en", "--kubeconfig", file], &dir);
        assert!(
            process_exit_code(&output) == 6 && stderr_text(&output).contains(reason),
            "{}",
            stderr_text(&output)
        );
    }
    assert_eq!(std::fs::read_to_string(dir.join("mine")).unwrap(), "kind: Config\n");
    assert!(!dir.join(".kube").exists());
    drop(server);
    assert_eq!(ServerProcess::start(dir, &["--paused"]).get("/version").0, 200);
}

#[test]
fn pausing_freezes_the_cluster_and_rewinding_ends_watches_with_410() {
    let server = ServerProcess::start(empty_dir("serve-back"), &["--speed", "10"]);
    let paused = server.run_clock_command(&["pause"]);
    let leases = "/apis/coordination.k8s.io/v1/leases";
    assert_eq!(server.get(leases), server.get(leases));
    assert_eq!(
        server.run_clock_command(&["status"]),
        paused,
        "reads change neither the time nor the digest"
    );
    let now = server.run_clock_command(&["forward", "30s"])["now_ns"].as_u64().unwrap();
    assert_eq!(now, paused["now_ns"].as_u64().unwrap() + 30 * SECOND);
    let mut watch = server.watch();
    server.create_config_map("late", "1");
    find_event(&mut watch, |event| event["object"]["metadata"]["name"] == "late");
    server.run_clock_command(&["back", "20s"]);
    assert_eq!(find_event(&mut watch, |event| event["type"] == "ERROR")["object"]["code"], 410);
    assert_eq!(server.get(&format!("{CONFIG_MAPS}/late")).0, 404);
    server.run_clock_command(&["forward", "21s"]);
    assert_eq!(server.get(&format!("{CONFIG_MAPS}/late")).0, 200);
}

#[test]
fn clock_commands_still_work_while_the_api_server_is_down() {
    let server = ServerProcess::start(empty_dir("serve-dead"), &["--paused"]);
    server.run_clock_command(&["goto", "20s"]);
    server.run_clock_command(&["do", "crash(apiserver(1))"]);
    let refused = server.client.connect().unwrap_err();
    assert_eq!(refused.kind(), std::io::ErrorKind::ConnectionRefused);
    let second = prova(&["serve", "--lang", "en"], &server.dir);
    assert!(stderr_text(&second).contains("still running"), "{}", stderr_text(&second));
    server.run_clock_command(&["back", "5s"]);
    assert_eq!(server.get("/api/v1/nodes").0, 200);
    for (args, part) in [(["do", "crash(node(\"n9\"))"], "n9"), (["back", "soon"], "soon")] {
        let output = prova(
            &[&["clock"], args.as_slice(), &["--kubeconfig", ".prova/kubeconfig"]].concat(),
            &server.dir,
        );
        assert!(
            process_exit_code(&output) == 2 && stderr_text(&output).contains(part),
            "{}",
            stderr_text(&output)
        );
    }
}

#[test]
fn stalled_watcher_does_not_block_writers_or_other_watchers() {
    let server = ServerProcess::start(empty_dir("serve-stalled"), &["--paused"]);
    let (mut stalled, mut reading) = (server.watch(), server.watch());
    let (text, count) = ("x".repeat(900_000), 24);
    for number in 0..count {
        let name = format!("large-{number}");
        server.create_config_map(&name, &text);
        find_event(&mut reading, |event| event["object"]["metadata"]["name"] == name);
    }
    let mut received = Vec::new();
    let broken = stalled.read_to_end(&mut received).unwrap_err();
    let timeouts = [std::io::ErrorKind::WouldBlock, std::io::ErrorKind::TimedOut];
    assert!(!timeouts.contains(&broken.kind()), "the server has dropped it");
    assert!(received.len() < count * text.len());
}

#[test]
fn saved_session_and_abandoned_branch_replay_with_the_same_digests() {
    let dir = empty_dir("serve-saved");
    std::fs::write(dir.join("a.ron"), scenario(PASSING)).unwrap();
    let server = ServerProcess::start(dir.clone(), &["a.ron", "--paused", "--seed", "7"]);
    server.run_clock_command(&["goto", "50s"]);
    server.create_config_map("left", "ş \"#\n");
    server.run_clock_command(&["goto", "40s"]);
    server.create_config_map("kept", "1");
    server.run_clock_command(&["do", "crash(node(\"n2\"))"]);
    let live = server.run_clock_command(&["goto", "2m"]);
    assert_eq!(live["branches"], 1);
    let saved = server.run_clock_command(&["save", "mine.ron"])["files"].clone();
    assert_eq!(saved[0]["digest"], live["digest"]);
    assert_eq!(saved[0]["digest"], replayed_digest("mine.ron", &dir));
    assert_eq!(saved[1]["digest"], replayed_digest("mine-branch-1.ron", &dir));
    assert_ne!(saved[0]["digest"], saved[1]["digest"]);
    server.stop_and_replay(&[".prova/serve-1.ron", ".prova/serve-1-branch-1.ron"]);
}

#[test]
#[cfg_attr(windows, ignore = "checks Unix permissions")]
fn session_file_with_request_bodies_is_owner_only() {
    let dir = empty_dir("serve-dashboard");
    std::fs::write(dir.join("a.ron"), scenario(PASSING)).unwrap();
    let dashboard = |lines: &str| {
        let line = r#"umask 022; printf '%s\n' "$1" | "$0" dashboard a.ron --at 9s --plain"#;
        let args = ["-c", line, env!("CARGO_BIN_EXE_prova"), lines];
        let mut shell = crate::program::isolated_command("sh");
        let output = shell.args(args).current_dir(&dir).output().unwrap();
        assert_eq!(process_exit_code(&output), 0, "{}", stderr_text(&output));
    };
    dashboard(":kubectl create secret generic s --from-literal a=b\n:save named.ron");
    let holds_the_secret_privately = |file: &str| {
        let text = std::fs::read_to_string(dir.join(file)).unwrap();
        assert!(text.contains("Yg=="), "{file}: {text}");
        assert_owner_only(&dir.join(file));
    };
    holds_the_secret_privately(".prova/oturum.ron");
    holds_the_secret_privately("named.ron");
    assert_eq!(process_exit_code(&prova(&["new", "--from-session", "copy.ron"], &dir)), 0);
    holds_the_secret_privately("copy.ron");
    dashboard(r#":do cordon("n1")"#);
    holds_the_secret_privately(".prova/oturum-2.ron");
}

#[test]
#[cfg_attr(windows, ignore = "sends a Unix signal")]
fn session_saved_at_max_speed_replays_with_the_same_digest() {
    let dir = empty_dir("serve-max");
    let server = ServerProcess::start(dir.clone(), &["--speed", "max", "--save", "fast.ron"]);
    server.create_config_map("a", "1");
    let stderr = server.stop();
    assert!(stderr.contains(&replayed_digest("fast.ron", &dir)), "{stderr}");
}

#[test]
fn built_in_kubectl_runs_at_a_given_time_and_waits_in_virtual_time() {
    let dir = empty_dir("kubectl");
    std::fs::write(dir.join("a.ron"), scenario(PASSING)).unwrap();
    std::fs::write(dir.join("web.yaml"), MANIFEST).unwrap();
    let kubectl = |line: &str| {
        let args: Vec<&str> =
            ["kubectl", "--lang", "en"].into_iter().chain(line.split(' ')).collect();
        let output = prova(&args, &dir);
        (process_exit_code(&output), stdout_text(&output) + &stderr_text(&output))
    };
    assert_eq!(kubectl("a.ron -- get deploy -o name"), (0, "deployment.apps/web\n".into()));
    let missing = "Error from server (NotFound): deployments.apps \"web\" not found\n";
    assert_eq!(kubectl("a.ron --at 4.9s -- get deploy web"), (1, missing.into()));
    assert_eq!(kubectl("-- apply -f ."), (0, "deployment.apps/web created\n".into()));
    let (exit, output) = kubectl("a.ron --at 5.5s -- rollout status deploy/web");
    assert!(exit == 0 && output.ends_with("successfully rolled out\n"), "{output}");
    let (exit, output) = kubectl("a.ron --limit 5s -- get pods -w");
    assert!(exit == 1 && output.contains("still waiting after 5s"), "{output}");
}
