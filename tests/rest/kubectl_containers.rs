//! Tests the built-in kubectl's commands that access containers, such as `exec`, and kubectl running inside a
//! container.

use crate::kubectl_verbs::Client;
use crate::session::{EMPTY, RestSession};

fn client_with_pod(options: &str) -> Client {
    let mut client = Client::new();
    client.expect(&format!("run box {options}"), 0, "created");
    client.expect("wait --for=condition=Ready pod/box", 0, "");
    client
}

#[test]
fn sessions_take_only_the_input_that_they_read() {
    let mut client = client_with_pod("--image=busybox:1.36 -it --attach=false");
    client.input.extend([
        "cd /tmp\n",
        "echo $((2+3)) > sum\n",
        "exit 3\n",
        "cat /tmp/sum\n",
        "exit\n",
    ]);
    client.expect("exec -it box -- hostname", 0, "box\n");
    client.expect("exec -it box -- sh", 3, "/tmp # ");
    client.expect("attach -it box", 0, "5\n");
    client.input.extend(["echo $((6*7))\n", "exit\n"]);
    client.expect("debug box -it --image=busybox:1.36", 0, "42\n");
    client.session.assert_replays();
}

#[test]
fn run_prints_all_output_passes_on_the_exit_code_and_removes_the_pod() {
    let mut client = Client::new();
    let run = "run once --image=busybox:1.36 --rm -it";
    client.expect(&format!("{run} --restart=Never -- echo hi"), 0, "hi\npod \"once\" deleted");
    client.expect(
        &format!("{run} --restart=Never -- sh -c 'echo a; sleep 9; echo b; exit 4'"),
        4,
        "a\nb\npod",
    );
    client.input.push_back("echo $((6*7))\n");
    client.expect(&format!("{run} -- sh"), 0, "42\n");
    client.expect("get pod once", 1, "NotFound");
    client.expect("run once --image=busybox --rm", 1, "only be used for attached");
}

#[test]
fn cp_copies_files_and_directories_both_ways() {
    let mut client = client_with_pod("--image=busybox:1.36 -- sleep 3600");
    client.files.extend([("site/a".into(), b"text".to_vec()), ("site/sub/b".into(), vec![0, 255])]);
    client.expect("cp site box:/tmp", 0, "");
    client.expect("cp site/a default/box:/renamed", 0, "");
    client.expect("exec box -- cat /tmp/site/a /renamed", 0, "texttext");
    client.expect("cp box:/tmp/site back", 0, "");
    client.expect("cp box:renamed one", 0, "");
    assert_eq!(
        (&*client.files["back/sub/b"], &*client.files["one"]),
        (&[0, 255][..], &b"text"[..])
    );
    client.expect("cp box:/tmp/absent x", 1, "No such file");
}

#[test]
fn port_forward_follows_a_service_to_its_target_port() {
    let mut client = client_with_pod("--image=nginx:1.27");
    client.expect("expose pod box --port=81 --target-port=80", 0, "");
    client.expect("port-forward svc/box 81", 1, "Forwarding from 127.0.0.1:81 -> 80\n");
    client.expect("port-forward svc/box 8080:80", 1, "does not have a service port 80");
    client.expect("port-forward box 70000:80", 1, "error parsing local port");
}

#[test]
fn kubectl_in_a_pod_has_the_rights_of_its_service_account() {
    let mut client = client_with_pod("--image=bitnami/kubectl --command -- sleep 3600");
    client.expect(
        "exec box -- kubectl get cm",
        1,
        "\"system:serviceaccount:default:default\" cannot list",
    );
    client.expect(
        "create rolebinding b --clusterrole=edit --serviceaccount=default:default",
        0,
        "",
    );
    let script = "kubectl create cm made --dry-run=client -o yaml | tee /tmp/m | kubectl apply -f - && kubectl get -f /tmp/m -o name";
    client.expect(&format!("exec box -- sh -c '{script}'"), 0, "made created\nconfigmap/made\n");
    let text =
        client.expect("exec box -- sh -c 'kubectl kustomize || echo guessed'", 126, "[prova]");
    assert!(!text.contains("guessed"), "{text}");
    let run = "run once --image=bitnami/kubectl --restart=Never --rm --attach";
    client.expect(&format!("{run} -- get secrets -A"), 1, "Forbidden");
    let no_token = r#"--overrides='{"spec":{"automountServiceAccountToken":false}}'"#;
    client.expect(&format!("{run} {no_token} -- get cm"), 1, "localhost:8080 was refused");
    let policy = "apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: {name: deny}\nspec: {podSelector: {}, policyTypes: [Egress]}";
    client.files.insert("deny".into(), policy.into());
    client.expect("apply -f deny", 0, "created");
    client.session.advance(10);
    client.expect("exec box -- kubectl get cm", 1, "i/o timeout");
    client.session.assert_replays();
}

#[test]
fn script_in_a_pod_branches_only_on_failures_that_a_real_kubectl_would_have() {
    let mut client = client_with_pod("--image=bitnami/kubectl --command -- sleep 3600");
    let binding = "create clusterrolebinding b --clusterrole=cluster-admin";
    client.expect(&format!("{binding} --serviceaccount=default:default"), 0, "");

    let unsupported = [
        "get pods -o kyaml",
        "get pods -o go-template={{html}}",
        "apply -f https://example.com/a.yaml",
        "debug node/n1 --image=busybox",
        "exec box -- kubectl kustomize",
    ];
    for command in unsupported {
        let text = client.expect(
            &format!("exec box -- sh -c 'kubectl {command} || echo branched'"),
            126,
            "[prova]",
        );
        assert!(!text.contains("branched"), "{command}: {text}");
    }

    // The user's own text is quoted in the error, and must not be taken for a notice.
    let script = r#"kubectl get cm "a is not simulated" || echo branched"#;
    client.expect(&format!("exec box -- sh -c '{script}'"), 0, "branched");
}

#[test]
fn overlapping_steps_with_the_same_line_keep_their_own_answers() {
    let line = r#"kubectl("exec box -- sh -c 'test -e /tmp/f && exit 3; touch /tmp/f; sleep 4'")"#;
    let steps = format!(
        r#"steps: [(at: "5s", do: kubectl("run box --image=busybox:1.36 -- sleep 3600")),
        (at: "22s", do: {line}), (at: "23s", do: {line})]"#
    );
    let session = RestSession::new(&EMPTY.replace("steps: []", &steps));

    let commands = session.timeline.run().seen().unwrap().command_runs();
    let execs = commands.iter().filter(|run| run.command.sent.contains("exec"));
    let successes: Vec<bool> = execs.map(|command| command.answer.unwrap().1.is_ok()).collect();
    assert_eq!(successes, [true, false]);
}

#[test]
fn a_scenario_step_can_write_a_file_in_a_container() {
    let steps = r#"steps: [
        (at: "5s", do: kubectl("run box --image=busybox:1.36 -- sleep 3600")),
        (at: "25s", do: kubectl("exec -it box -- sh -c 'cat; sleep 2; echo fig > /tmp/f'"))]"#;
    let mut session = RestSession::new(&EMPTY.replace("steps: []", steps));
    assert_eq!(session.run_kubectl("exec box -- cat /tmp/f"), (0, "fig\n".to_owned()));
}

#[test]
fn the_default_command_is_a_shell_unless_it_is_an_interpreter() {
    for image in ["ubuntu", "bash"] {
        let mut client = client_with_pod(&format!("--image={image} -it --attach=false"));
        client.input.extend(["echo $((6*7))\n", "exit\n"]);
        client.expect("attach -it box", 0, "42\n");
    }
    client_with_pod("--image=ruby -it --attach=false").expect("logs box", 0, "not simulated");
}

#[test]
fn old_busybox_images_number_the_addresses_of_a_name() {
    for (image, text) in [
        ("busybox:1.27.2", "Address 1: 10.96.0.1 "),
        ("gcr.io/google-containers/busybox", "Address 1: 10.96.0.1 "),
        ("busybox", "Address: 10.96.0.1\n"),
    ] {
        let mut client = client_with_pod(&format!("--image={image} -- sleep 3600"));
        client.expect("wait -n kube-system --for=condition=Available deploy/coredns", 0, "");
        client.expect("exec box -- nslookup kubernetes.default.svc.cluster.local", 0, text);
    }
}
