//! `prova serve`, `prova clock` and `prova kubectl`, with Prova's own HTTPS client.

use std::io::{BufRead, BufReader, Read as _};
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use prova::scenario::diagnostic::Diagnostics;
use prova::scenario::source::SourceFiles;
use prova::scenario::yaml;
use prova_http::{Kubeconfig, LoopbackClient};
use prova_protocol::message::{JSON, Request};
use serde_json::{Value, json};

use crate::{HOLDS, MANIFEST, code, err, folder, out, prova, scenario};

mod raw_requests;

const CONFIG_MAPS: &str = "/api/v1/namespaces/default/configmaps";
const SECOND: u64 = 1_000_000_000;

/// A running `prova serve`, killed when the test ends.
struct Served {
    child: Child,
    place: PathBuf,
    kubeconfig: PathBuf,
    client: LoopbackClient,
}

fn empty(name: &str) -> PathBuf {
    std::fs::remove_dir_all(folder(name)).unwrap();
    folder(name)
}

fn mode(path: &Path) -> u32 {
    std::fs::metadata(path).unwrap().permissions().mode() & 0o777
}

impl Served {
    fn start(place: PathBuf, words: &[&str]) -> Served {
        let mut child = crate::program::command()
            .args(["serve", "--port", "0", "--json", "--lang", "en"])
            .args(words)
            .current_dir(&place)
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .unwrap();
        let mut line = String::new();
        BufReader::new(child.stdout.take().unwrap()).read_line(&mut line).unwrap();
        assert!(!line.is_empty(), "{}", err(&child.wait_with_output().unwrap()));
        let ready: Value = serde_json::from_str(&line).unwrap();
        let kubeconfig = PathBuf::from(ready["kubeconfig"].as_str().unwrap());
        let mut files = SourceFiles::new();
        let id = files.add("kubeconfig", std::fs::read_to_string(&kubeconfig).unwrap());
        let file = files.get(id).unwrap();
        let parsed = yaml::read(file, (id, file.whole()), &mut Diagnostics::new())[0].root.json();
        let client = LoopbackClient::new(&Kubeconfig::from_json(&parsed).unwrap()).unwrap();
        Served { child, place, kubeconfig, client }
    }

    fn send(&self, request: &Request) -> (u16, Value) {
        let response = self.client.send(request).unwrap();
        (response.status, serde_json::from_slice(&response.body).unwrap())
    }

    fn get(&self, target: &str) -> (u16, Value) {
        self.send(&Request::new("GET", target))
    }

    fn create(&self, name: &str, text: &str) {
        let map = json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}, "data": {"a": text}});
        let (status, body) = self.send(&Request::new("POST", CONFIG_MAPS).with_body(JSON, &map));
        assert_eq!(status, 201, "{body}");
    }

    fn watch(&self) -> impl BufRead + use<> {
        let request = Request::new("GET", format!("{CONFIG_MAPS}?watch=true"));
        let (head, body) = self.client.open(&request).unwrap();
        assert_eq!(head.status, 200);
        body
    }

    fn clock(&self, words: &[&str]) -> Value {
        let named = ["clock", "--json", "--kubeconfig", self.kubeconfig.to_str().unwrap()];
        let output = prova(&[&named, words].concat(), &self.place);
        assert_eq!(code(&output), 0, "{words:?}: {}", err(&output));
        serde_json::from_str(&out(&output)).unwrap()
    }

    /// Sends SIGTERM and gives what the server said on stderr.
    fn stop(mut self) -> String {
        let kill = Command::new("sh").args(["-c", &format!("kill {}", self.child.id())]).status();
        assert!(kill.unwrap().success());
        let mut said = String::new();
        self.child.stderr.take().unwrap().read_to_string(&mut said).unwrap();
        assert_eq!(self.child.wait().unwrap().code(), Some(0), "{said}");
        said
    }
}

impl Drop for Served {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// The first event of a watch that is `wanted`.
fn event(watch: &mut impl BufRead, wanted: impl Fn(&Value) -> bool) -> Value {
    watch.lines().map(|line| serde_json::from_str(&line.unwrap()).unwrap()).find(wanted).unwrap()
}

fn replayed_digest(file: &str, place: &PathBuf) -> String {
    let output = prova(&["run", file, "--json"], place);
    let report: Value = serde_json::from_str(&out(&output)).unwrap();
    report["digest"].as_str().unwrap_or_else(|| panic!("{report}")).to_owned()
}

#[test]
fn the_cluster_is_ready_and_its_kubeconfig_private_when_the_line_is_printed() {
    let served = Served::start(empty("serve-ready"), &["--paused", "--nodes", "2"]);
    assert_eq!(mode(&served.kubeconfig), 0o600);
    assert_eq!(served.get("/api/v1/nodes").1["items"].as_array().unwrap().len(), 3);
    assert_eq!(served.get("/api/v1/namespaces/default/serviceaccounts/default").0, 200);
    let place = served.place.clone();
    assert_eq!(served.stop(), "");
    assert!(!place.join(".prova/serve-1.ron").exists(), "a session without writes is not saved");
}

#[test]
fn credentials_are_required_and_the_clock_is_the_administrators() {
    let mut served = Served::start(empty("serve-credentials"), &["--paused"]);
    let ask = json!({"apiVersion": "authentication.k8s.io/v1", "kind": "TokenRequest", "spec": {}});
    let path = "/api/v1/namespaces/default/serviceaccounts/default/token";
    let issued = served.send(&Request::new("POST", path).with_body(JSON, &ask)).1;
    let account = issued["status"]["token"].as_str().unwrap();
    let unsigned = account.rsplit_once('.').unwrap().0;
    for (token, secrets, clock) in
        [("", 403, 401), ("x", 401, 401), (unsigned, 401, 401), (account, 403, 403)]
    {
        token.clone_into(&mut served.client.token);
        assert_eq!(served.get("/api/v1/secrets").0, secrets, "{token}");
        assert_eq!(served.send(&Request::new("POST", "/prova/v1/clock/play")).0, clock, "{token}");
    }
    assert_eq!(served.clock(&[])["paused"], true);
}

#[test]
fn a_token_review_knows_the_tokens_of_the_kubeconfig() {
    let served = Served::start(empty("serve-review"), &["--paused"]);
    let user = |token: &str| {
        let review = json!({"apiVersion": "authentication.k8s.io/v1", "kind": "TokenReview", "spec": {"token": token}});
        let request = Request::new("POST", "/apis/authentication.k8s.io/v1/tokenreviews");
        let answer = served.send(&request.with_body(JSON, &review)).1;
        assert_eq!(answer["spec"]["token"], token);
        answer["status"]["user"]["username"].clone()
    };
    assert_eq!(user(&served.client.token), "kubernetes-admin");
    assert_eq!(user("context:kubernetes-admin"), Value::Null);
}

#[test]
fn only_the_kubeconfig_of_a_server_that_has_ended_is_overwritten() {
    let place = empty("serve-foreign");
    std::fs::write(place.join("mine"), "kind: Config\n").unwrap();
    let served = Served::start(place.clone(), &["--paused"]);
    for (file, why) in [
        ("mine", "not overwritten"),
        (".kube/config", "never touches"),
        (".prova/kubeconfig", "still running"),
    ] {
        let output = prova(&["serve", "--lang", "en", "--kubeconfig", file], &place);
        assert!(code(&output) == 6 && err(&output).contains(why), "{}", err(&output));
    }
    assert_eq!(std::fs::read_to_string(place.join("mine")).unwrap(), "kind: Config\n");
    assert!(!place.join(".kube").exists());
    drop(served);
    assert_eq!(Served::start(place, &["--paused"]).get("/version").0, 200);
}

#[test]
fn a_paused_moment_stands_and_going_back_ends_watches_with_410() {
    let served = Served::start(empty("serve-back"), &["--speed", "10"]);
    let paused = served.clock(&["pause"]);
    let leases = "/apis/coordination.k8s.io/v1/leases";
    assert_eq!(served.get(leases), served.get(leases));
    assert_eq!(served.clock(&["status"]), paused, "reads change neither the time nor the digest");
    let now = served.clock(&["forward", "30s"])["now_ns"].as_u64().unwrap();
    assert_eq!(now, paused["now_ns"].as_u64().unwrap() + 30 * SECOND);
    let mut watch = served.watch();
    served.create("late", "1");
    event(&mut watch, |event| event["object"]["metadata"]["name"] == "late");
    served.clock(&["back", "20s"]);
    assert_eq!(event(&mut watch, |event| event["type"] == "ERROR")["object"]["code"], 410);
    assert_eq!(served.get(&format!("{CONFIG_MAPS}/late")).0, 404);
    served.clock(&["forward", "21s"]);
    assert_eq!(served.get(&format!("{CONFIG_MAPS}/late")).0, 200);
}

#[test]
fn a_dead_control_plane_refuses_while_the_clock_still_answers() {
    let served = Served::start(empty("serve-dead"), &["--paused"]);
    served.clock(&["goto", "20s"]);
    served.clock(&["do", "crash(apiserver(1))"]);
    let refused = served.client.connect().unwrap_err();
    assert_eq!(refused.kind(), std::io::ErrorKind::ConnectionRefused);
    let second = prova(&["serve", "--lang", "en"], &served.place);
    assert!(err(&second).contains("still running"), "{}", err(&second));
    served.clock(&["back", "5s"]);
    assert_eq!(served.get("/api/v1/nodes").0, 200);
    for (words, part) in [(["do", "crash(node(\"n9\"))"], "n9"), (["back", "soon"], "soon")] {
        let output = prova(
            &[&["clock"], words.as_slice(), &["--kubeconfig", ".prova/kubeconfig"]].concat(),
            &served.place,
        );
        assert!(code(&output) == 2 && err(&output).contains(part), "{}", err(&output));
    }
}

#[test]
fn a_watcher_that_never_reads_holds_up_neither_writers_nor_other_watchers() {
    let served = Served::start(empty("serve-stalled"), &["--paused"]);
    let (mut stalled, mut reading) = (served.watch(), served.watch());
    let (text, count) = ("x".repeat(900_000), 24);
    for number in 0..count {
        let name = format!("large-{number}");
        served.create(&name, &text);
        event(&mut reading, |event| event["object"]["metadata"]["name"] == name);
    }
    let mut received = Vec::new();
    let broken = stalled.read_to_end(&mut received).unwrap_err();
    assert_ne!(broken.kind(), std::io::ErrorKind::WouldBlock, "the server has dropped it");
    assert!(received.len() < count * text.len());
}

#[test]
fn a_session_and_the_branch_that_it_left_replay_to_their_digests() {
    let place = empty("serve-saved");
    std::fs::write(place.join("a.ron"), scenario(HOLDS)).unwrap();
    let served = Served::start(place.clone(), &["a.ron", "--paused", "--seed", "7"]);
    served.clock(&["goto", "50s"]);
    served.create("left", "ş \"#\n");
    served.clock(&["goto", "40s"]);
    served.create("kept", "1");
    served.clock(&["do", "crash(node(\"n2\"))"]);
    let live = served.clock(&["goto", "2m"]);
    assert_eq!(live["branches"], 1);
    let saved = served.clock(&["save", "mine.ron"])["files"].clone();
    assert_eq!(saved[0]["digest"], live["digest"]);
    assert_eq!(saved[0]["digest"], replayed_digest("mine.ron", &place));
    assert_eq!(saved[1]["digest"], replayed_digest("mine-branch-1.ron", &place));
    assert_ne!(saved[0]["digest"], saved[1]["digest"]);
    let said = served.stop();
    for file in [".prova/serve-1.ron", ".prova/serve-1-branch-1.ron"] {
        let line =
            format!("(digest {}); to replay it: prova run {file}", replayed_digest(file, &place));
        assert!(said.contains(&line), "{line}\n{said}");
        assert_eq!(mode(&place.join(file)), 0o600);
    }
}

#[test]
fn only_its_owner_reads_a_dashboard_session_with_request_bodies() {
    let place = empty("serve-dashboard");
    std::fs::write(place.join("a.ron"), scenario(HOLDS)).unwrap();
    let dashboard = |lines: &str| {
        let line = r#"umask 022; printf '%s\n' "$1" | "$0" dashboard a.ron --at 9s --plain"#;
        let words = ["-c", line, env!("CARGO_BIN_EXE_prova"), lines];
        let mut shell = crate::program::isolated("sh");
        let output = shell.args(words).current_dir(&place).output().unwrap();
        assert_eq!(code(&output), 0, "{}", err(&output));
    };
    dashboard(":kubectl create secret generic s --from-literal a=b\n:save named.ron");
    let holds_the_secret_privately = |file: &str| {
        let text = std::fs::read_to_string(place.join(file)).unwrap();
        assert!(text.contains("Yg=="), "{file}: {text}");
        assert_eq!(mode(&place.join(file)), 0o600, "{file}");
    };
    holds_the_secret_privately(".prova/oturum.ron");
    holds_the_secret_privately("named.ron");
    assert_eq!(code(&prova(&["new", "--from-session", "copy.ron"], &place)), 0);
    holds_the_secret_privately("copy.ron");
    dashboard(r#":do cordon("n1")"#);
    holds_the_secret_privately(".prova/oturum-2.ron");
}

#[test]
fn a_session_at_full_speed_replays_to_its_digest() {
    let place = empty("serve-max");
    let served = Served::start(place.clone(), &["--speed", "max", "--save", "fast.ron"]);
    served.create("a", "1");
    let said = served.stop();
    assert!(said.contains(&replayed_digest("fast.ron", &place)), "{said}");
}

#[test]
fn the_built_in_kubectl_answers_at_a_moment_and_waits_in_virtual_time() {
    let place = empty("kubectl");
    std::fs::write(place.join("a.ron"), scenario(HOLDS)).unwrap();
    std::fs::write(place.join("web.yaml"), MANIFEST).unwrap();
    let kubectl = |line: &str| {
        let words: Vec<&str> =
            ["kubectl", "--lang", "en"].into_iter().chain(line.split(' ')).collect();
        let output = prova(&words, &place);
        (code(&output), out(&output) + &err(&output))
    };
    assert_eq!(kubectl("a.ron -- get deploy -o name"), (0, "deployment.apps/web\n".into()));
    let missing = "Error from server (NotFound): deployments.apps \"web\" not found\n";
    assert_eq!(kubectl("a.ron --at 4.9s -- get deploy web"), (1, missing.into()));
    assert_eq!(kubectl("-- apply -f ."), (0, "deployment.apps/web created\n".into()));
    let (exit, said) = kubectl("a.ron --at 5.5s -- rollout status deploy/web");
    assert!(exit == 0 && said.ends_with("successfully rolled out\n"), "{said}");
    let (exit, said) = kubectl("a.ron --limit 5s -- get pods -w");
    assert!(exit == 1 && said.contains("still waiting after 5s"), "{said}");
}
