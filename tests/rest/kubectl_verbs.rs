//! Tests of the built-in kubectl's verbs that need a shell: its kubeconfig, files, input and ports.

use std::collections::{BTreeMap, VecDeque};

use prova_kubectl::{Environment, IoReply, IoRequest};
use prova_runner::{KubectlProgress, KubectlSession};
use serde_json::json;

use crate::session::{EMPTY, RestSession, make_deployment};

/// A cluster and the environment of its kubectl.
pub(crate) struct Client {
    pub(crate) session: RestSession,
    environment: Environment,
    pub(crate) files: BTreeMap<String, Vec<u8>>,
    /// The lines that the user will type.
    pub(crate) input: VecDeque<&'static str>,
}

impl Client {
    pub(crate) fn new() -> Client {
        let environment = Environment { kubeconfig: None, is_terminal: true };
        Client {
            session: RestSession::new(EMPTY),
            environment,
            files: BTreeMap::new(),
            input: VecDeque::new(),
        }
    }

    /// Runs a command, and checks its exit code and a part of its output, which it returns.
    #[track_caller]
    pub(crate) fn expect(&mut self, line: &str, code: i32, part: &str) -> String {
        let args = prova_kubectl::split_shell_words(line).expect("a command line");
        let mut command =
            KubectlSession::new(&args).expect(line).in_shell(self.environment.clone());
        for _ in 0..200 {
            let progress = command.poll(&mut self.session.timeline);
            if let KubectlProgress::Exited(exit) = progress {
                let (stdout, stderr) = command.take_output();
                let text = stdout + &stderr;
                assert!(exit == code && text.contains(part), "{line}: exit {exit}\n{text}");
                return text;
            } else if let KubectlProgress::NeedsManifests(name) = progress {
                command.provide_files(Ok(vec![(name.clone(), self.files[&name].clone())]));
            } else if let Some(reply) =
                command.shell_request().and_then(|request| self.answer(request))
            {
                command.reply(reply);
            } else {
                self.session.advance(1);
            }
        }
        panic!("{line} does not end: {:?}", command.take_output());
    }

    fn answer(&mut self, request: &IoRequest) -> Option<IoReply> {
        if let IoRequest::Interact { wants_input } = request {
            return wants_input.then(|| {
                self.input.pop_front().map_or(IoReply::InputEnd, |line| IoReply::Input(line.into()))
            });
        } else if let IoRequest::ReadTree(root) = request {
            let files = self.files.iter().filter_map(|(path, bytes)| {
                Some((path.strip_prefix(root)?.trim_start_matches('/').to_owned(), bytes.clone()))
            });
            return Some(IoReply::Files(files.collect()));
        } else if let IoRequest::SaveConfig(text) = request {
            self.environment.kubeconfig = Some(text.clone());
        } else if let IoRequest::WriteFile { path, bytes } = request {
            self.files.insert(path.clone(), bytes.clone());
        }
        Some(if *request == IoRequest::Accept {
            IoReply::Failed("closed".into())
        } else {
            IoReply::Done
        })
    }
}

#[test]
fn the_current_context_decides_namespace_and_identity() {
    let mut client = Client::new();
    client.expect("config current-context", 0, "kubernetes-admin\n");
    client.expect("create namespace shop", 0, "");
    client.expect("config set-context --current --namespace=shop", 0, "modified.");
    client.expect("config view --minify -o jsonpath={..namespace}", 0, "shop");
    client.expect("create sa robot -o yaml", 0, "namespace: shop");
    client.expect("get sa robot -n default", 1, "NotFound");
    let token = client.expect("create token robot", 0, ".");
    client.expect(&format!("config set-credentials robot --token={}", token.trim()), 0, "set.");
    client.expect("config view", 0, "token: REDACTED");
    client.expect("config use-context bot", 1, "no context exists");
    client.expect("config set-context bot --user=robot", 0, "created.");
    client.expect("get pods --context bot", 1, "localhost:8080 was refused");
    client.expect("config set-context bot --cluster=prova", 0, "modified.");
    client.expect("config use-context bot", 0, "Switched");
    client.expect("get pods", 1, "\"system:serviceaccount:shop:robot\" cannot list");
    client.expect("config rename-context bot b", 0, "renamed");
    client.expect("config get-contexts", 0, "\n*         b ");
    client.expect("config delete-context b", 0, "removed your active context");
    client.expect("get pods", 1, "was refused");
    client.expect("cluster-info --context kubernetes-admin", 0, "control plane is running at");
    client.session.assert_replays();
}

#[test]
fn diff_shows_changes_without_making_them_and_masks_secrets() {
    let mut client = Client::new();
    for (file, replicas, password) in [("old", 1, "YWFh"), ("new", 2, "YmJi")] {
        let secret = json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "s"}, "data": {"p": password}});
        client.files.insert(
            file.into(),
            format!("{}\n---\n{secret}", make_deployment("web", replicas)).into(),
        );
    }
    client.expect("diff -f old", 1, "\n+kind: Deployment\n");
    client.expect("apply -f old", 0, "web created");
    client.session.advance(20);
    let text = client.expect("diff -f new", 1, "\n-  replicas: 1\n+  replicas: 2\n");
    assert!(
        text.contains("*** (after)") && !text.contains("YWFh") && !text.contains("YmJi"),
        "{text}"
    );
    assert_eq!(client.expect("diff -f old", 0, ""), "");
    client.expect("diff -f new --as nobody", 2, "Forbidden");
}

#[test]
fn go_templates_render_or_fail_with_a_reason() {
    let mut client = Client::new();
    let command = "create secret generic s --from-literal=a=x --from-literal=b.c=yz --dry-run=client -o go-template";
    for (template, expected) in [
        (
            r#"{{range $k, $v := .data}}{{printf "%-4s" $k}}{{$v | base64decode}}{{"\n"}}{{end}}"#,
            "a   x\nb.c yz\n",
        ),
        (
            r#"{{index .data "b.c" | len}} {{.no.such}} {{(index . `metadata`).name}}"#,
            "4 <no value> s",
        ),
        (r#"{{if .no}}1{{else if and (eq .kind "Pod" "Secret") (gt 2 -1)}}2{{else}}3{{end}}"#, "2"),
        ("a {{- /* note */ -}} b{{with .metadata}}{{.name}}{{$.kind}}{{end}}", "absSecret"),
        ("{{$n := 1}}{{range .data}}{{$n = print $n 2}}{{end}}{{$n}}", "1 22"),
    ] {
        assert_eq!(client.expect(&format!("{command}='{template}'"), 0, ""), expected);
    }
    let doubling = format!("{{{{$x := .kind}}}}{}", "{{$x = print $x $x}}".repeat(60));
    for (template, reason) in [
        ("{{.kind", "unclosed action"),
        ("{{range .data}}", "unexpected EOF"),
        ("{{.data.a-b}}", "bad character U+002D"),
        ("{{upper .kind}}", "function \"upper\" not defined"),
        ("{{$x}}", "undefined variable"),
        (&"{{if 1}}".repeat(5_000), "depth exceeded"),
        (&doubling, "too much work"),
    ] {
        client.expect(&format!("{command}='{template}'"), 1, reason);
    }
}

#[test]
fn debug_adds_a_container_or_copies_the_pod() {
    let mut client = Client::new();
    client.expect("run web --image=nginx:1.27", 0, "created");
    client.expect("debug web", 1, "you must specify --image");
    let first = client.expect("debug web --image=busybox --target=web", 0, "name to debugger-");
    assert_ne!(client.expect("debug web --image=alpine", 0, "name to debugger-"), first);
    client.expect(
        "get pod web -o jsonpath={.spec.ephemeralContainers[*].image}",
        0,
        "busybox alpine",
    );
    client.expect("debug web --copy-to=copy --set-image=*=redis:7 -c web -- sleep 9", 0, "");
    let fields = "{.metadata.labels.run}{.spec..image}{.spec..command}";
    assert_eq!(
        client.expect(&format!("get pod copy -o jsonpath={fields}"), 0, ""),
        r#"redis:7["sleep","9"]"#
    );
}

#[test]
fn record_stores_the_command_as_the_change_cause() {
    let mut client = Client::new();
    client.files.insert("web.json".to_owned(), make_deployment("web", 1).to_string().into_bytes());
    client.expect("apply -f web.json --record", 0, "Flag --record has been deprecated");
    client.session.advance(5);
    client.expect(
        "rollout history deploy/web",
        0,
        "kubectl apply --filename=web.json --record=true",
    );
    for (line, object, output) in [
        ("set image deploy/web main=nginx:1.27", "deploy/web", "image updated"),
        ("scale deploy/web --replicas=2", "deploy/web", "scaled"),
        ("patch deploy/web --patch={}", "deploy/web", "patched"),
        ("label deploy/web absent-", "deploy/web", "not labeled"),
        ("expose deploy/web --port=80", "service/web", "exposed"),
        ("autoscale deploy/web --max=3", "hpa/web", "autoscaled"),
    ] {
        let text = client.expect(&format!("{line} --record"), 0, output);
        assert_eq!(text.matches("deprecated").count(), 1, "{text}");
        let get = format!("get {object} -o jsonpath={{.metadata.annotations}}");
        client.expect(&get, 0, &format!("kubectl {line} --record=true"));
    }
    let text = client.expect("annotate service/web a=b --record=false -o yaml", 0, "deprecated");
    assert!(text.contains("kubectl expose") && !text.contains("kubectl annotate"), "{text}");
}
