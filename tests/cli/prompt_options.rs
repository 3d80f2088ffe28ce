//! Tests that each option of `curl` and `wget`, and each global flag of kubectl, takes effect at the prompt or is
//! refused.

/// An option as its source file first names it, a command line, and a part of that line's output.
type Row = (&'static str, &'static str, &'static str);

const SETUP: &str = r#"kubectl run web --image=nginx:1.27 --overrides='{"spec": {"containers": [{"name": "web",
        "image": "nginx:1.27", "ports": [{"containerPort": 80, "hostPort": 81}]}]}}'
    kubectl expose pod web --port=80 --type=NodePort; kubectl create configmap keep; sleep 30
    kubectl exec -i web -- sh -c 'cat > /etc/nginx/conf.d/default.conf; nginx -s reload' <<'END'
server {
    location / { return 200 "$request_method $uri|$http_user_agent|$http_content_length|$http_authorization$http_cookie|"; }
    location /old { return 302 http://$http_host/new; }
    location /down { return 503; }
}
END
    node=$(kubectl get pod web -o jsonpath='{.status.hostIP}')
    port=$(kubectl get service web -o jsonpath='{.spec.ports[0].nodePort}')
    kubectl port-forward web 8080:80 > /dev/null &
    kubectl proxy > /dev/null &
    kubectl proxy --port 8002 --token sesame > /dev/null &
    kubectl proxy --port 8003 --as ayse --as-group system:masters > /dev/null &
    api=localhost:8001/api/v1/namespaces/default; json='Content-Type: application/json'
    printf 'a\r\nb\n' > lines; sleep 5
"#;

/// The rows that run against a pod's host port, a Service's node port and a forwarded port, as `$url`.
const TO_PODS: &[Row] = &[
    ("s", "curl -s $url/down -f; echo code=$?", "\ncode=22"),
    ("S", "curl -sS $url/down -f", "curl: (22)"),
    ("f", "curl -f $url/down", "returned error: 503"),
    ("i", "curl -i $url", "HTTP/1.1 200 OK"),
    ("I", "curl -I $url | grep -c -e HTTP -e curl", "\n1\n"),
    ("L", "curl -L -d a $url/old", "GET /new|curl/8.10.1||"),
    ("v", "curl -v $url", "> GET / HTTP/1.1"),
    ("o", "curl -o out $url; echo saved $(cat out)", "saved GET /"),
    ("O", "curl -O $url/page; echo saved $(cat page)", "saved GET /page"),
    ("D", "curl -LD head $url/old > /dev/null; grep -c HTTP/ head", "\n2\n"),
    ("w", "curl -w '=%{http_code}' $url", "|=200"),
    ("X", "curl -X PUT $url", "PUT /|"),
    ("H", "curl -H 'Cookie: tea' $url", "|tea|"),
    ("A", "curl -A tea $url", "|tea|"),
    ("u", "curl -u a:b $url", "|Basic YTpi|"),
    ("d", "curl -d @lines -d c $url", "POST /|curl/8.10.1|4|"),
    ("d", "curl -d a $url", "[prova] The body of a request to a pod is not simulated"),
    ("data-binary", "curl --data-binary @- $url < lines", "POST /|curl/8.10.1|5|"),
    ("data-raw", "curl --data-raw @lines $url", "POST /|curl/8.10.1|6|"),
    ("resolve", "curl --resolve a.test:${url#*:}:$host a.test:${url#*:}", "GET /|"),
    ("retry", "t=$(date +%s); curl --retry 2 $url/down; echo took $(($(date +%s) - t))", "took 3"),
    ("g", "curl -g $url/[1]", "GET /[1]|"),
    ("q", "wget -q -O /dev/null $url; echo code=$?", "\ncode=0"),
    ("O", "wget -O - $url", "GET /|Wget|"),
    ("P", "rm -rf to; mkdir to; wget -P to $url/page; cat to/page", "GET /page|"),
    ("spider", "wget --spider $url", "remote file exists"),
    ("S", "wget -SO - $url", "  HTTP/1.1 200 OK"),
    ("U", "wget -U tea -O - $url", "|tea|"),
    ("header", "wget --header 'Cookie: tea' -O - $url", "|tea|"),
    ("post-data", "wget --post-data abc -O - $url", "POST /|Wget|3|"),
];

const TO_THE_API: &[Row] = &[
    (
        "d",
        r#"curl -X DELETE -H "$json" -d '{"dryRun":["All"]}' $api/configmaps/keep; k get cm"#,
        "\nkeep ",
    ),
    ("d", r#"curl -X DELETE -d '{"dryRun":["All"]}' $api/configmaps/keep"#, r#""code": 415"#),
    (
        "d",
        r#"echo '{"metadata":{"name":"a"}}' | curl -H "$json" -d @- $api/configmaps; k get cm a"#,
        "\na ",
    ),
    ("d", "curl -d @none $api/configmaps; echo code=$?", "code=26"),
    (
        "A",
        r#"curl -A tea -H "$json" -d '{"metadata":{"name":"b"},"data":{"k":"v"}}' $api/configmaps"#,
        r#""manager":"tea""#,
    ),
    (
        "post-data",
        r#"wget -qO- --header "$json" --post-data '{"metadata":{"name":"c"}}' $api/configmaps"#,
        r#""name": "c""#,
    ),
    (
        "H",
        r#"curl -X PATCH -H 'Content-Type: application/merge-patch+json' -d '{"data":{"k":"v"}}' $api/configmaps/a"#,
        r#""k": "v""#,
    ),
    ("H", "curl -H 'Accept: application/yaml' $api/configmaps/keep", "kind: ConfigMap"),
    ("H", "curl -H 'Authorization: Bearer sesame' $api/pods", r#"User \"deniz\" cannot list"#),
    ("H", "curl -H 'Authorization: Bearer wrong' $api/pods", r#""code": 401"#),
    ("H", "curl -H 'Impersonate-User: ayse' $api/pods", r#"User \"ayse\" cannot list"#),
    (
        "H",
        "curl -H Impersonate-User:a -H Impersonate-Group:system:masters -H Impersonate-Group:b $api/pods",
        "PodList",
    ),
    ("H", "curl -H 'Host: shop.test' $api/pods", "\nForbidden\n"),
    ("X", "curl -X POST $api/pods/web/exec?command=id", "\nForbidden\n"),
    ("X", "curl -X PUT -A tea $api/pods/web/proxy/a", "PUT /a|tea|"),
    ("u", "curl -u a:b $api/pods", "system:anonymous"),
    ("token", "curl localhost:8002/api/v1/pods", r#"User \"deniz\" cannot list"#),
    ("token", "kubectl --token sesame auth whoami", "deniz"),
    ("token", "kubectl --token wrong get pods", "Unauthorized"),
    ("as", "kubectl --as ayse port-forward web 8081:80", "User \"ayse\" cannot"),
    (
        "as-group",
        "curl -d '{}' -H \"$json\" localhost:8003/apis/authentication.k8s.io/v1/selfsubjectreviews",
        "\"ayse\"",
    ),
    ("context", "kubectl --context kubernetes-admin auth whoami", "kubernetes-admin"),
    ("context", "kubectl --context staging get pods", "context \"staging\" does not exist"),
    ("k", "curl -k https://127.0.0.1:6443/api/v1/pods", r#"User \"system:anonymous\" cannot"#),
    (
        "k",
        "curl -k -H 'Authorization: Bearer sesame' https://localhost:6443/api",
        "\n  \"kind\": \"APIVersions\"",
    ),
    ("k", "curl -k https://cp-1:6443", "answers only at https://127.0.0.1:6443"),
    ("f", "curl -f localhost:6443/api", "returned error: 400"),
    ("s", "curl -s $api/pods?pretty=false", r#""kind":"PodList""#),
    ("n", "kubectl -n kube-public get pods", "in kube-public namespace"),
    ("h", "kubectl delete configmap keep -h > /dev/null; kubectl get configmap", "\nkeep "),
    ("cacert", "curl --cacert none https://$node:81; echo code=$?", "code=77"),
    (
        "retry-connrefused",
        "t=$(date +%s); curl --retry 1 --retry-connrefused localhost:1; echo took $(($(date +%s) - t))",
        "took 1",
    ),
    (
        "retry-delay",
        "t=$(date +%s); curl --retry 1 --retry-delay 7 $node:81/down; echo took $(($(date +%s) - t))",
        "took 7",
    ),
];

/// These rows run while a NetworkPolicy drops every packet to the pod.
const TO_A_SILENT_POD: &[Row] = &[
    ("m", "curl -m 2 $node:$port", "after 2000 milliseconds"),
    ("connect-timeout", "curl --connect-timeout 3 $node:$port", "after 3000 milliseconds"),
    ("T", "wget -T 2 $node:$port", "download timed out"),
];

/// `$url` is a ConfigMap, which must outlast these rows.
const REFUSED: &[Row] = &[
    ("k", "curl -k -X DELETE https://$url", "`kubectl proxy: https://` is not simulated"),
    ("X", "curl -X DELETE https://localhost:6443/${url#*/}", "add -k"),
    ("H", "curl -H Impersonate-Uid:1 -X DELETE $url", "Impersonate-Uid` is not simulated"),
    ("H", "curl -H X-Tea:1 ${url%/*/*}/pods/web/proxy/", "X-Tea` is not simulated"),
    ("X", "curl -X DELETE localhost:8001//${url#*/}", "//PATH` is not simulated"),
    ("H", "curl -H @headers -X DELETE $url", "`curl -H @FILE` is not simulated"),
    ("u", "curl -u ayse -X DELETE $url", "is not simulated"),
    ("resolve", "curl --resolve '*:8001:127.0.0.1' -X DELETE $url", "is not simulated"),
    ("t", "wget -t 3 $url", "`wget --tries` is not simulated"),
    ("no-verbose", "wget --no-verbose $url", "`wget --no-verbose` is not simulated"),
    ("no-cache", "wget --no-cache $url", "`wget --no-cache` is not simulated"),
];

/// The options that ask for what the command always does: IPv4 and HTTP/1.1, without a buffer, a progress meter
/// or a check of the certificate.
const ALWAYS_IN_EFFECT: [&str; 5] =
    ["4", "http1.1", "N", "no-progress-meter", "no-check-certificate"];

const MARK: &str = "#row#";

/// Runs the script, and returns what it printed to both streams, in order, and the saved session.
fn run(name: &str, script: &str) -> (String, String) {
    let dir = crate::folder(&format!("prompt-options-{name}"));
    let [input, output, session] = ["script", "output", "session.ron"].map(|name| dir.join(name));
    let _ = std::fs::remove_file(&session);
    std::fs::write(&input, script).unwrap();
    let file = std::fs::File::create(&output).unwrap();
    let mut command = crate::program::command();
    command.args(["shell", "--lang", "en", "--set", "token-auth-file=sesame,deniz,42"]);
    command.args(["--save", "session.ron"]);
    command.current_dir(&dir).stdin(std::fs::File::open(input).unwrap());
    command.stdout(file.try_clone().unwrap()).stderr(file).status().unwrap();
    (std::fs::read_to_string(output).unwrap(), std::fs::read_to_string(session).unwrap())
}

/// Runs each group's first line and then its rows, all in one session.
fn assert_rows(name: &str, setup: &str, groups: &[(&str, &[Row])]) {
    let mut script = setup.to_owned();
    for (first, rows) in groups {
        script += &format!("{first}\n");
        script.extend(rows.iter().map(|(_, line, _)| format!("echo '{MARK}'\n{line}\n")));
    }
    let (output, _) = run(name, &script);
    let mut parts = output.split(MARK).skip(1);
    let mut failures = Vec::new();
    for (first, rows) in groups {
        for (_, line, expected) in *rows {
            let part = parts.next().unwrap_or_default();
            if !part.contains(expected) {
                failures.push(format!("{first}\n{line}\nexpected: {expected}\nprinted: {part}"));
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n\n"));
}

#[test]
fn each_option_takes_effect_on_each_route() {
    let deny = r#"echo '{"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "metadata": {"name": "n"},
        "spec": {"podSelector": {}}}' | kubectl apply -f -; sleep 10"#;
    let groups = [
        ("host=$node; url=$host:81", TO_PODS),
        ("host=$node; url=$host:$port", TO_PODS),
        ("host=127.0.0.1; url=localhost:8080", TO_PODS),
        ("", TO_THE_API),
        (deny, TO_A_SILENT_POD),
    ];
    assert_rows("effects", SETUP, &groups);
}

#[test]
fn an_option_without_an_effect_is_refused_and_changes_nothing() {
    let setup = "kubectl create configmap keep; kubectl proxy > /dev/null &
        sleep 1; url=localhost:8001/api/v1/namespaces/default/configmaps/keep\n";
    for (_, line, expected) in REFUSED {
        // A refusal ends a script, so the saved session shows what was written.
        let (output, session) = run("refusals", &format!("{setup}{line}"));
        assert!(output.contains(expected), "{line}: {output}");
        assert!(session.contains("POST") && !session.contains("DELETE"), "{line}: {session}");
    }
}

#[test]
fn the_tables_have_every_accepted_option() {
    let tables = [TO_PODS, TO_THE_API, TO_A_SILENT_POD, REFUSED].concat();
    for (command, file, constant) in [
        ("curl", "containers/shell/commands/curl.rs", "const SPEC"),
        ("wget", "containers/shell/commands/wget.rs", "const SPEC"),
        ("kubectl", "serving/kubectl/argument_parser.rs", "const GLOBAL_FLAGS"),
    ] {
        let path = format!("{}/src/{file}", env!("CARGO_MANIFEST_DIR"));
        let source = std::fs::read_to_string(path).unwrap();
        let list = source.split_once(constant).unwrap().1.split('"').nth(1).unwrap();
        // kubectl refuses the flags that are marked with `!`.
        for entry in list.split_whitespace().filter(|entry| !entry.starts_with(['!', '\\'])) {
            let option = entry.split(['|', '/', '=']).next().unwrap();
            let is_tested = tables.iter().any(|(name, line, _)| {
                *name == option && (command == "kubectl" || line.contains(command))
            });
            assert!(is_tested || ALWAYS_IN_EFFECT.contains(&option), "{command} {option}");
        }
    }
}

#[test]
fn an_image_without_evidence_is_called_an_assumption_once() {
    let script = "kubectl create deployment web --image=nginx:1.27; echo next
        kubectl set image deployment/web nginx=nginx:1.97; kubectl run other --image=me/app";
    let (output, _) = run("image", script);
    assert_eq!(output.matches("[prova]").count(), 1, "{output}");
    assert!(output.contains("assumes that the image nginx:1.97 exists"), "{output}");
}
