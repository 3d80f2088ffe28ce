//! Messages name the cause and the cure, and say the same thing once.

use std::fmt::Write as _;

use super::{code, err, folder, has, out, prova, said, with};

const POD: &str = "apiVersion: v1\nkind: Pod\nmetadata: {name: web}\n\
    spec: {containers: [{name: web, image: \"shop/web:1\"}]}\n";

/// A cluster of one node, as kind and minikube have it.
const DUMP: &str = "apiVersion: v1\nkind: Node\nmetadata:\n  name: only\n  resourceVersion: \"4\"\n  \
    uid: 11111111-0000-4000-8000-000000000000\n  labels: {node-role.kubernetes.io/control-plane: \"\"}\n\
    status:\n  allocatable: {cpu: \"2\", memory: 4Gi, pods: \"110\"}\n  nodeInfo: {kubeletVersion: v1.33.0}\n  \
    conditions: [{type: Ready, status: \"True\"}]\n";

fn scenario(rest: &str) -> String {
    format!("(title: \"t\", apply: [inline(r#\"{POD}\"#)], {rest})")
}

/// The exit code and all output of a command on one file, in English.
fn answer(words: &[&str], (file, text): (&str, &str)) -> (i32, String) {
    let place = with(&format!("cures-{file}"), file, text);
    let output = prova(&[words, &[file, "--lang", "en", "--plain"]].concat(), &place);
    (code(&output), format!("{}{}", out(&output), err(&output)))
}

fn numbered(count: usize, template: &str) -> String {
    (0..count).fold(String::new(), |mut text, number| {
        writeln!(text, "---\n{}", template.replace('#', &number.to_string())).unwrap();
        text
    })
}

#[test]
fn a_cluster_of_one_node_becomes_a_scenario_that_passes() {
    let place = with("cures-new", "dump.yaml", DUMP);
    drop(std::fs::remove_file(place.join("own.ron")));
    said(&["new", "own.ron", "--from-cluster", "dump.yaml"], &place);
    has(&said(&["run", "own.ron", "--until", "90s"], &place), &["0 worker"]);
}

#[test]
fn a_dump_with_unreadable_objects_is_inconclusive_even_when_quiet() {
    let broken = POD.replace("{name: web}", "{name: web, creationTimestamp: yesterday}");
    let (exit, text) =
        answer(&["run", "-q", "--until", "20s"], ("gap.yaml", &format!("{DUMP}---\n{broken}")));
    assert_eq!(exit, 7, "{text}");
    has(&text, &["P0603"]);
}

#[test]
fn nodes_without_a_kubelet_are_never_called_ready_and_share_their_lines() {
    let node = "apiVersion: v1\nkind: Node\nmetadata: {name: paper-#}\nstatus: {allocatable: {cpu: \"1\"}}";
    let (_, text) = answer(&["run", "--until", "3m"], ("paper.yaml", &numbered(40, node)));
    has(&text, &["P0605", "4 nodes ready", "the same for 35 more (Ready=Unknown)"]);
    assert!(text.lines().count() < 45, "{text}");
}

#[test]
fn custom_resources_beside_their_definition_are_reported_once_with_the_cure() {
    let definition = "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\n\
        metadata: {name: shops.example.com}\nspec:\n  group: example.com\n  scope: Namespaced\n  \
        names: {kind: Shop, plural: shops}\n  versions: [{name: v1, served: true, storage: true, \
        schema: {openAPIV3Schema: {type: object}}}]\n";
    let shops = numbered(30, "apiVersion: example.com/v1\nkind: Shop\nmetadata: {name: shop-#}");
    let (exit, text) =
        answer(&["run", "--until", "20s"], ("both.yaml", &format!("{definition}{shops}")));
    assert_eq!(exit, 1, "{text}");
    let story = text.split("Verdict").next().unwrap();
    has(story, &["30 objects", "apply the definitions first", "(and 29 more like it)"]);
    assert_eq!(story.matches("no matches for kind").count(), 1, "{story}");
    let place = with("cures-apart", "crds.yaml", definition);
    std::fs::write(place.join("app.yaml"), shops).unwrap();
    assert!(!said(&["check", "crds.yaml", "app.yaml"], &place).contains("P0290"));
}

#[test]
fn many_findings_of_one_code_are_folded_and_name_the_cure() {
    let map = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, namespace: team-#}";
    let (_, text) = answer(&["check"], ("homeless.yaml", &numbered(20, map)));
    has(&text, &["(and 17 more like it)", "--create-namespace"]);
    let (exit, text) =
        answer(&["check"], ("wrong.yaml", &numbered(25, &format!("{map}\ndatta: {{}}"))));
    assert_eq!((exit, text.matches("error[P0201]").count()), (3, 10), "{text}");
    has(&text, &["15 more", "25 errors"]);
}

#[test]
fn a_helm_chart_is_answered_with_helm_template() {
    let chart =
        with("cures-helm/shop", "Chart.yaml", "apiVersion: v2\nname: shop\nversion: 1.0.0\n");
    std::fs::write(chart.join("values.yaml"), "replicas: 2\n").unwrap();
    let output = prova(&["run", "shop", "--lang", "en"], &folder("cures-helm"));
    assert_eq!(code(&output), 3);
    has(&err(&output), &["helm template shop", "1 error"]);
}

#[test]
fn the_error_behind_a_back_off_is_told_and_an_image_needs_no_tag() {
    let text = scenario(
        r#"until: "1m", steps: [(at: "1s", do: image_pull_failure("shop/web"))],
        expect: [never(that: ready("pod/web"))]"#,
    );
    let place = with("cures-pull", "s.ron", &text);
    let story = said(&["run", "s.ron"], &place);
    has(&story, &["ImagePullBackOff: Failed to pull image", "the registry does not answer"]);
    assert!(!story.contains("P0411"), "{story}");
    has(&said(&["explain", "s.ron", "pod/web"], &place), &["the registry does not answer"]);
}

#[test]
fn a_full_etcd_is_told_as_long_as_its_alarm_is_raised() {
    let text = scenario(
        r#"until: "9m", cluster: (settings: {"quota-backend-bytes": 560000, "etcd-compaction-interval": "0s"}),
        steps: [(at: "480s", do: etcdctl("compact $rev")), (at: "490s", do: etcdctl("defrag")),
            (at: "500s", do: etcdctl("alarm disarm"))],
        expect: [eventually(that: ready("pod/web"))]"#,
    );
    let place = with("cures-full", "s.ron", &text);
    let story = said(&["run", "s.ron"], &place);
    assert_eq!(story.matches("etcd is full").count(), 1, "{story}");
    assert!(story.find("etcd is full") < story.find("lost the lead"), "{story}");
    let tells =
        |at| said(&["explain", "s.ron", "pod/web", "--at", at], &place).contains("etcd is full");
    assert_eq!(["20s", "495s", "510s"].map(tells), [false, true, false]);
}

#[test]
fn control_plane_nodes_can_be_named_and_a_forced_deletion_is_printed_so() {
    let text = scenario(
        r#"until: "40s", steps: [(at: "10s", do: cordon("cp-1")), (at: "20s", do: delete("pod/web", grace: "0s"))],
        expect: [eventually(that: cordoned("cp-1")), never(that: event(reason: "OutOfcpu"))]"#,
    );
    let story = said(&["run", "s.ron"], &with("cures-cordon", "s.ron", &text));
    has(&story, &["kubectl delete pod web --grace-period=0 --force"]);
    assert!(!story.contains("P0412"), "{story}");
    let (exit, text) = answer(&["check"], ("cp.ron", &text.replace("cp-1", "cp-2")));
    assert_eq!(exit, 3);
    has(&text, &["did you mean: `cp-1`"]);
}

#[test]
fn a_slip_in_a_scenario_is_answered_with_what_was_meant() {
    for (rest, meant) in [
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
        let (exit, text) = answer(&["check"], ("slip.ron", &scenario(rest)));
        assert_eq!(exit, 3, "{text}");
        has(&text, &[meant, "1 error\n"]);
    }
}
