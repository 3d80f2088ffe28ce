//! Tests that error messages state the cause and the fix without repeating them.

use std::fmt::Write as _;

use super::{
    assert_contains_all, dir_with_file, folder, process_exit_code, prova, run_ok, stderr_text,
    stdout_text,
};

const POD: &str = "apiVersion: v1\nkind: Pod\nmetadata: {name: web}\n\
    spec: {containers: [{name: web, image: \"shop/web:1\"}]}\n";

/// A single-node cluster, as in kind and minikube.
const DUMP: &str = "apiVersion: v1\nkind: Node\nmetadata:\n  name: only\n  resourceVersion: \"4\"\n  \
    uid: 11111111-0000-4000-8000-000000000000\n  labels: {node-role.kubernetes.io/control-plane: \"\"}\n\
    status:\n  allocatable: {cpu: \"2\", memory: 4Gi, pods: \"110\"}\n  nodeInfo: {kubeletVersion: v1.33.0}\n  \
    conditions: [{type: Ready, status: \"True\"}]\n";

fn pod_scenario_text(rest: &str) -> String {
    format!("(title: \"t\", apply: [inline(r#\"{POD}\"#)], {rest})")
}

/// The exit code and all output of a command on one file, in English.
fn run_on_file(args: &[&str], (file, text): (&str, &str)) -> (i32, String) {
    let dir = dir_with_file(&format!("cures-{file}"), file, text);
    let output = prova(&[args, &[file, "--lang", "en", "--plain"]].concat(), &dir);
    (process_exit_code(&output), format!("{}{}", stdout_text(&output), stderr_text(&output)))
}

fn numbered_documents(count: usize, template: &str) -> String {
    (0..count).fold(String::new(), |mut text, number| {
        writeln!(text, "---\n{}", template.replace('#', &number.to_string())).unwrap();
        text
    })
}

#[test]
fn scenario_generated_from_a_single_node_dump_passes() {
    let dir = dir_with_file("cures-new", "dump.yaml", DUMP);
    drop(std::fs::remove_file(dir.join("own.ron")));
    run_ok(&["new", "own.ron", "--from-cluster", "dump.yaml"], &dir);
    assert_contains_all(&run_ok(&["run", "own.ron", "--until", "90s"], &dir), &["0 worker"]);
}

#[test]
fn dump_with_invalid_objects_is_reported_as_inconclusive_in_quiet_mode() {
    let broken = POD.replace("{name: web}", "{name: web, creationTimestamp: yesterday}");
    let (exit, text) = run_on_file(
        &["run", "-q", "--until", "20s"],
        ("gap.yaml", &format!("{DUMP}---\n{broken}")),
    );
    assert_eq!(exit, 7, "{text}");
    assert_contains_all(&text, &["P0603"]);
}

#[test]
fn nodes_without_a_kubelet_are_grouped_and_not_reported_ready() {
    let node = "apiVersion: v1\nkind: Node\nmetadata: {name: paper-#}\nstatus: {allocatable: {cpu: \"1\"}}";
    let (_, text) =
        run_on_file(&["run", "--until", "3m"], ("paper.yaml", &numbered_documents(40, node)));
    assert_contains_all(&text, &["P0605", "paper-0 is not ready: Ready=Unknown", "and 33 more"]);
    assert!(!text.contains("is ready"), "{text}");
    assert!(text.lines().count() < 45, "{text}");
}

#[test]
fn custom_resources_applied_with_their_crd_are_reported_once_with_a_fix() {
    let definition = "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\n\
        metadata: {name: shops.example.com}\nspec:\n  group: example.com\n  scope: Namespaced\n  \
        names: {kind: Shop, plural: shops}\n  versions: [{name: v1, served: true, storage: true, \
        schema: {openAPIV3Schema: {type: object}}}]\n";
    let shops =
        numbered_documents(30, "apiVersion: example.com/v1\nkind: Shop\nmetadata: {name: shop-#}");
    let (exit, text) =
        run_on_file(&["run", "--until", "20s"], ("both.yaml", &format!("{definition}{shops}")));
    assert_eq!(exit, 1, "{text}");
    let output = text.split("Verdict").next().unwrap();
    assert_contains_all(
        output,
        &["30 objects", "apply the definitions first", "(and 29 more like it)"],
    );
    assert_eq!(output.matches("no matches for kind").count(), 1, "{output}");
    let dir = dir_with_file("cures-apart", "crds.yaml", definition);
    std::fs::write(dir.join("app.yaml"), shops).unwrap();
    assert!(!run_ok(&["check", "crds.yaml", "app.yaml"], &dir).contains("P0290"));
}

#[test]
fn repeated_diagnostics_are_collapsed_and_suggest_a_fix() {
    let map = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, namespace: team-#}";
    let (_, text) = run_on_file(&["check"], ("homeless.yaml", &numbered_documents(20, map)));
    assert_contains_all(&text, &["(and 17 more like it)", "--create-namespace"]);
    let (exit, text) = run_on_file(
        &["check"],
        ("wrong.yaml", &numbered_documents(25, &format!("{map}\ndatta: {{}}"))),
    );
    assert_eq!((exit, text.matches("error[P0201]").count()), (3, 10), "{text}");
    assert_contains_all(&text, &["15 more", "25 errors"]);
}

#[test]
fn helm_chart_input_suggests_helm_template() {
    let chart = dir_with_file(
        "cures-helm/shop",
        "Chart.yaml",
        "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    );
    std::fs::write(chart.join("values.yaml"), "replicas: 2\n").unwrap();
    let output = prova(&["run", "shop", "--lang", "en"], &folder("cures-helm"));
    assert_eq!(process_exit_code(&output), 3);
    assert_contains_all(&stderr_text(&output), &["helm template shop", "1 error"]);
}

#[test]
fn pull_failure_matches_an_untagged_image_and_reports_the_cause() {
    let text = pod_scenario_text(
        r#"until: "1m", steps: [(at: "1s", do: image_pull_failure("shop/web"))],
        expect: [never(that: ready("pod/web"))]"#,
    );
    let dir = dir_with_file("cures-pull", "s.ron", &text);
    let output = run_ok(&["run", "s.ron"], &dir);
    assert_contains_all(
        &output,
        &["ImagePullBackOff: Failed to pull image", "the registry does not answer"],
    );
    assert!(!output.contains("P0411"), "{output}");
    assert_contains_all(
        &run_ok(&["explain", "s.ron", "pod/web"], &dir),
        &["the registry does not answer"],
    );
}

#[test]
fn full_etcd_is_reported_while_its_alarm_is_active() {
    let text = pod_scenario_text(
        r#"until: "9m", cluster: (settings: {"quota-backend-bytes": 560000, "etcd-compaction-interval": "0s"}),
        steps: [(at: "480s", do: etcdctl("compact $rev")), (at: "490s", do: etcdctl("defrag")),
            (at: "500s", do: etcdctl("alarm disarm"))],
        expect: [eventually(that: ready("pod/web"))]"#,
    );
    let dir = dir_with_file("cures-full", "s.ron", &text);
    let output = run_ok(&["run", "s.ron"], &dir);
    assert_eq!(output.matches("etcd is full").count(), 1, "{output}");
    assert!(output.find("etcd is full") < output.find("lost the lead"), "{output}");
    let reports_full =
        |at| run_ok(&["explain", "s.ron", "pod/web", "--at", at], &dir).contains("etcd is full");
    assert_eq!(["20s", "495s", "510s"].map(reports_full), [false, true, false]);
}

#[test]
fn cordon_accepts_control_plane_node_and_zero_grace_delete_prints_force_flag() {
    let text = pod_scenario_text(
        r#"until: "40s", steps: [(at: "10s", do: cordon("cp-1")), (at: "20s", do: delete("pod/web", grace: "0s"))],
        expect: [eventually(that: cordoned("cp-1")), never(that: event(reason: "OutOfcpu"))]"#,
    );
    let output = run_ok(&["run", "s.ron"], &dir_with_file("cures-cordon", "s.ron", &text));
    assert_contains_all(&output, &["kubectl delete pod web --grace-period=0 --force"]);
    assert!(!output.contains("P0412"), "{output}");
    let (exit, text) = run_on_file(&["check"], ("cp.ron", &text.replace("cp-1", "cp-2")));
    assert_eq!(exit, 3);
    assert_contains_all(&text, &["did you mean: `cp-1`"]);
}

#[test]
fn mistake_in_a_scenario_gets_a_suggestion() {
    for (rest, suggestion) in [
        (
            r#"expect: [requests(availability_at_most: "50%", lost_at_most: 9)]"#,
            "did you mean: `lost_at_least`\n",
        ),
        (r#"expect: [count(that: event(reason: "Pulled"), at_least: 1)]"#, "did you mean: `of`\n"),
        (r#"expect: [eventually(of: ready("pod/web"))]"#, "did you mean: `that`\n"),
        (r#"steps: [(at: "9s", do: crash("pod/web"))]"#, "`host_of(\"pod/web\")`"),
        (
            r#"traffic: [(name: "a", service: "kubernetes", from: "deployment/web", rate: constant(1))]"#,
            "`through`",
        ),
    ] {
        let (exit, text) = run_on_file(&["check"], ("slip.ron", &pod_scenario_text(rest)));
        assert_eq!(exit, 3, "{text}");
        assert_contains_all(&text, &[suggestion, "1 error\n"]);
    }
}
