//! Tests that the map shows all relevant problems, and that its menus offer the applicable actions.

use prova_api::Kind;
use prova_dashboard::app::{App, DisplayOptions};
use prova_dashboard::page_model::{SizeTier, Target};
use prova_dashboard::picture::{LayerKind, NodeView, ReportedStatus};
use prova_dashboard::view_context::{TextFilter, ViewContext};
use prova_dashboard::views::figure_models::cluster_model;
use prova_kernel::SimTime;
use prova_narration::explanation::{FindingLevel, Subject, diagnose_object, explain};
use prova_runner::{Run, RunOptions};
use prova_ui_texts::Lang;

use crate::stage::{English, keys, open, open_text, screen_text};
use crate::{common, size};

fn wide() -> DisplayOptions {
    DisplayOptions { size: (120, 36), ..English::options() }
}

fn screen_after(app: &mut App, line: &str) -> String {
    keys(app, line);
    screen_text(app)
}

/// The headline of the map and its detail.
fn headline(run: &Run, hides_answers: bool) -> Option<(String, String)> {
    let seen = run.seen()?;
    let cx = ViewContext {
        run,
        seen,
        known: seen,
        stops: &[],
        lang: Lang::En,
        ascii: false,
        tier: SizeTier::Wide,
        chosen: None,
        inside: None,
        raw: false,
        filter: &TextFilter::default(),
        asks: false,
        hides_answers,
    };
    cluster_model(&cx, LayerKind::Machines).map(|map| (map.head.says, map.head.more))
}

/// A problem that `explain` reports for the cluster, or for one of its workloads or custom resources.
fn reported_problem(run: &Run) -> Option<String> {
    let cluster = explain(run, &Subject::Cluster, Lang::En);
    let findings = cluster.findings().into_iter().map(|(_, finding)| finding.clone());
    let objects = run.seen()?.model.everything().filter(|object| {
        object.meta().controller().is_none()
            && (object.template().is_some() || matches!(object.kind(), Kind::Custom(_)))
    });
    let of_objects =
        objects.filter_map(|object| diagnose_object(run, (object.kind(), &object.key()), Lang::En));
    findings
        .chain(of_objects)
        .find(|finding| finding.level == FindingLevel::Problem)
        .map(|finding| finding.text)
}

#[test]
fn calm_headline_never_stands_beside_a_diagnosed_problem() {
    const MOMENTS: u64 = 60;
    let sample = [
        "operator",
        "before-kubernetes-two",
        "gateway",
        "job",
        "missing-config",
        "where-data-lives",
    ];
    let names =
        if size::is_full() { common::scenario_names() } else { sample.map(String::from).into() };
    let (mut calm, mut troubled, mut faults) = (0, 0, Vec::new());
    for name in names {
        let plan = common::load_builtin_plan(&name);
        if plan.is_etcd_alone() || plan.cluster.nodes.len() > 60 {
            continue;
        }
        let end = plan.until.as_nanos();
        let mut run = Run::new(plan, RunOptions::default()).expect("a checked plan");
        for moment in 1..MOMENTS {
            run.play_until(SimTime::from_nanos(end / MOMENTS * moment));
            let problem = reported_problem(&run);
            troubled += usize::from(problem.is_some());
            for hides_answers in [false, true] {
                let Some((says, more)) = headline(&run, hides_answers) else { continue };
                if hides_answers && format!("{says} {more}").contains("its operator") {
                    faults.push(format!(
                        "{name} at {}: the cause is shown: {says} {more}",
                        run.now()
                    ));
                }
                if says == "No problem is visible." {
                    calm += 1;
                    let contradiction =
                        problem.clone().or(more.contains("none of them").then_some(more));
                    faults.extend(
                        contradiction.map(|text| format!("{name} at {}: {text}", run.now())),
                    );
                }
            }
        }
    }
    assert!(calm > 20 && troubled > 20, "{calm} calm and {troubled} troubled moments");
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

const ZONE_FAILS_IN_A_ROLLOUT: &str = r##"(title: "t", until: "8m",
    cluster: (nodes: [(name: "a", count: 2, zone: "a"), (name: "b", count: 2, zone: "b"), (name: "c", count: 2, zone: "c")]),
    apply: [inline(r#"
{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 6, selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: "nginx:1.26", readinessProbe: {httpGet: {port: 80}, initialDelaySeconds: 10}}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}
"#)],
    traffic: [(name: "users", service: "web", rate: constant(2))],
    steps: [(at: "60s", do: set_image("deployment/web", "nginx:1.27")), (at: "70s", do: crash(zone("b")))])"##;

#[test]
fn map_names_zones_and_clients_and_shows_a_rollout_until_it_is_complete() {
    let mut app = open_text(ZONE_FAILS_IN_A_ROLLOUT, wide());
    // The old pods are gone at 430 s, and their replacements are not ready yet.
    for (at, is_rolling) in [(130, true), (430, true), (475, false)] {
        let text = screen_after(&mut app, &format!("g {at}s enter"));
        assert_eq!(text.contains("web  1.26"), is_rolling, "{text}");
        for part in ["Zone b is down", "─ zone a ─", "─ zone c ─", "users  2 requests/s"] {
            assert!(text.contains(part) && !text.contains("customer"), "{part}: {text}");
        }
    }
}

#[test]
fn map_and_menus_tell_what_is_true_now() {
    let rows = [
        ("isolated-leader", "g 61400ms enter 1", "★ old leader", "No problem is visible"),
        ("quorum-loss", "g 90s enter 1", "no majority", "→ Unknown"),
        ("leader-election", "g 70s enter 1 down enter", "(etcd-3) crashed", "deployment/"),
        ("leader-election", "g 70s enter 1 down m", "recover(etcd(3))", "destroy its disk"),
        ("node-failure", "g 70s enter 1 down m", "start again", "crash only the kubelet"),
        ("node-failure", "g 70s enter 1 / database enter", "database-", "● frontend-"),
        ("node-failure", "g 70s enter 1 / database enter esc", "the truth", "database-"),
        ("node-failure", "g 30s enter 1 w", "Nothing is wrong", "node/n1"),
        ("node-failure", "g 110s enter 2 w", "node/n2 is not Ready", "Nothing is recorded"),
        (
            "node-failure",
            "g 50s enter : set space default-unreachable-toleration-seconds=30 enter end",
            "520 requests are lost instead of 1,125",
            "No problem is visible",
        ),
        (
            "scale-up",
            "g 50s enter : do space crash(node(\"n1\")) enter g 60s enter 1",
            "n1 is down",
            "No problem is visible",
        ),
        (
            "scale-up",
            "g 50s enter : do space crash(node(\"n1\")) enter g 60s enter",
            "n1 is dead",
            "No problem is visible",
        ),
    ];
    for (scenario, line, shown, absent) in rows {
        let text = screen_after(&mut open(scenario, wide()), line);
        assert!(text.contains(shown) && !text.contains(absent), "{scenario}, {line}:\n{text}");
    }
}

#[test]
fn a_repair_comes_first_and_a_pod_without_a_node_has_no_faults() {
    let mut app = open("add-node", wide());
    keys(&mut app, "g 100s enter");
    let model = &app.timeline().expect("a run").1.run().seen().expect("an observation").model;
    let steps = |target| app.offered_actions(&target).into_iter().map(|(_, step, _)| step);
    let pending = model.backlog().waiting().next().expect("a pending pod").clone();
    assert!(steps(Target::Object(Kind::Pod, pending)).all(|step| step.starts_with("delete(")));
    let off = Target::Object(Kind::Node, prova_api::ObjectKey::new("", "n3"));
    assert_eq!(steps(off).next().as_deref(), Some("recover(node(\"n3\"))"));
}

#[test]
fn settings_are_found_by_the_terms_of_the_course() {
    let all = prova_scenario::settings::all();
    for (flag, _) in prova_ui_texts::setting_terms::TERMS {
        assert!(all.iter().any(|setting| setting.flag == *flag), "{flag} is no setting");
    }
    let rows = [
        ("tolerans space süresi", "default-unreachable-toleration-seconds"),
        ("fark space etme", "node-monitor-grace-period"),
        ("secim space zaman", "election-timeout"),
    ];
    for (typed, flag) in rows {
        let mut app = open("node-failure", DisplayOptions::default());
        let text = screen_after(&mut app, &format!("c enter {typed} enter"));
        assert!(text.contains(flag) && text.contains("değer"), "{text}");
    }
}

#[test]
fn screens_state_only_what_holds_in_the_run() {
    let fork = ": set space default-unreachable-toleration-seconds=30 enter end";
    let rows: [(&str, &str, &str, &[&str]); 7] = [
        // These kubelets cannot reach the load balancer, but their connections are still open.
        ("isolated-leader", "g 59s enter", "n1 Ready", &["cut off from the API server"]),
        // The outage is ongoing, although the last ten requests happened to succeed.
        ("node-failure", "g 105s enter", "some pages fail", &["✔ pages load"]),
        ("node-failure", fork, "With this change, 520", &["failed", "300 seconds"]),
        ("cluster-autoscaler", "g 1790s enter 1", "yedek1 is off", &["dead"]),
        ("leader-election", "g 110s enter", "No scheduler leads", &["There is no"]),
        ("leader-election", "g 70s enter down m", "start again", &["heal all"]),
        ("isolated-leader", "g 65s enter down m end", "heal all", &[]),
    ];
    for (name, line, shown, absent) in rows {
        let text = screen_after(&mut open(name, English::options()), line);
        assert!(
            text.contains(shown) && !absent.iter().any(|part| text.contains(part)),
            "{name}: {line}\n{text}"
        );
    }
    let text = screen_after(&mut open("leader-election", wide()), "g 70s enter down enter");
    assert!(text.contains("etcd-3") && !text.contains("Latest Events"), "{text}");
}

/// The map's model of a node at the dashboard's cursor.
fn drawn_node(app: &App, name: &str) -> NodeView {
    let cluster =
        cluster_model(&app.visible_state().expect("a run"), LayerKind::Machines).expect("a map");
    cluster.nodes().find(|node| node.name == name).expect(name).clone()
}

#[test]
fn countdown_to_unknown_ends_when_the_node_is_marked() {
    for (seed, grace) in [(1, "50s"), (2, "50s"), (3, "22s")] {
        let scenario = format!(
            r#"(title: "t", seed: {seed}, until: "3m", steps: [(at: "60s", do: crash(node("n2")))],
                cluster: (nodes: [(name: "n", count: 2)], settings: {{"node-monitor-grace-period": "{grace}"}}))"#
        );
        let mut app = open_text(&scenario, wide());
        keys(&mut app, "g 61s enter");
        let due =
            61_000 + drawn_node(&app, "n2").time_until_unknown().expect("a countdown").as_millis();
        for (at, status) in
            [(due - 100, ReportedStatus::Ready), (due + 100, ReportedStatus::Unknown)]
        {
            keys(&mut app, &format!("g {at}ms enter"));
            assert_eq!(drawn_node(&app, "n2").belief, status, "seed {seed} at {at} ms");
        }
    }
}

#[test]
fn drained_machine_that_goes_off_is_not_drawn_as_a_failure() {
    let text = screen_after(&mut open("maintenance", wide()), "g 140s enter");
    assert!(
        text.contains("n2 is off") && !text.contains("→ Unknown") && !text.contains("▀▄ ▄▀"),
        "{text}"
    );
    let cordoned_later = r#"(title: "t", until: "3m", cluster: (nodes: [(name: "n", count: 2)]),
        steps: [(at: "60s", do: crash(node("n2"))), (at: "70s", do: cordon("n2"))])"#;
    let text = screen_after(&mut open_text(cordoned_later, wide()), "g 80s enter");
    assert!(text.contains("n2 is dead"), "{text}");
}
