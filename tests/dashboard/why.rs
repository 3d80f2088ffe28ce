//! Tests that after user actions, `w` and the views report the headline's problem first and blame nothing unrelated.

use prova_api::{Kind, Pod};
use prova_dashboard::app::Focus;
use prova_dashboard::page_model::Target;
use prova_dashboard::plain_text_renderer::sentences;
use prova_dashboard::selectable_lines::LineSelection;
use prova_kernel::{SimTime, Span};
use prova_narration::explanation::{Problem, Subject, explain, find_causes};
use prova_observe::FactKind;
use prova_ui_texts::Lang;
use prova_wire::Note;

use crate::interventions::Intervened;
use crate::map_log::play;
use crate::size;
use crate::stage::keys;

const UNUSED: &str = "kubectl create configmap unused";
const RECOVERY: &str = r#"do recover(node("n2"))"#;
const API_OUTAGE: [(u64, &str); 3] = [
    (75, r#"do crash(apiserver(1), for: "20s")"#),
    (75, r#"do crash(apiserver(2), for: "20s")"#),
    (75, r#"do crash(apiserver(3), for: "20s")"#),
];

/// Presses keys, and returns the sentences of the focused panel once its replays have ended.
fn read(intervened: &mut Intervened, pressed: &str) -> String {
    let app = &mut intervened.app;
    keys(app, pressed);
    app.screen();
    while pressed.ends_with('w') && app.is_busy() {
        app.tick(Span::ZERO);
    }
    let mut screen = app.screen();
    let focus = if pressed.ends_with('w') { Focus::Why } else { Focus::Main };
    screen.panels.retain(|panel| panel.focus == focus);
    let mut lines = sentences(&screen);
    lines.retain(|line| !line.contains("On the timeline"));
    lines.join("\n")
}

fn cause_lines(text: &str) -> String {
    let lines =
        text.lines().filter(|line| line.contains("cause: at") || line.contains("Without the step"));
    lines.collect::<Vec<_>>().join("\n")
}

/// The `cause:` lines of a subject's present problem.
fn causes_of(intervened: &Intervened, subject: &Subject) -> String {
    let run = intervened.run();
    let problem = Problem::of_explanation(run, subject, &explain(run, subject, Lang::En));
    let problems = vec![problem.expect("a problem")];
    find_causes(run, problems.clone()).lines(&problems, false, run, Lang::En).join("\n")
}

#[test]
fn why_starts_from_the_headline_and_not_from_a_member_that_died_earlier() {
    for second in [98, 110] {
        let text = read(&mut play("leader-election", &API_OUTAGE, second), "w");
        let answer = text.split("Other problems").next().unwrap_or_default().to_lowercase();
        assert!(answer.contains("no scheduler leads") && !answer.contains("etcd-3"), "{text}");
    }
}

#[test]
fn unrelated_change_does_not_displace_the_headline() {
    let mut intervened = play("node-failure", &[(130, "kubectl cordon n1")], 131);
    let text = read(&mut intervened, "w");
    let answer = text.split("Other problems").next().unwrap_or_default();
    assert!(answer.contains("node/n2 is not Ready"), "{text}");
}

#[test]
fn card_of_a_healthy_object_lists_the_problem_of_the_headline() {
    let mut intervened = play("node-failure", &[], 130);
    let node = Target::Object(Kind::Node, prova_api::ObjectKey::new("", "n1"));
    intervened.app.stand(Focus::Main, &LineSelection::On(node));
    let text = read(&mut intervened, "w");
    let (_, others) = text.split_once("Other problems").expect(&text);
    assert!(others.contains("node/n2"), "{text}");
}

#[test]
fn unused_config_map_is_never_a_cause() {
    let mut recovering = play("node-failure", &[(140, UNUSED), (150, RECOVERY)], 153);
    let causes = cause_lines(&read(&mut recovering, "w"));
    assert!(causes.contains("cause: at 60") && !causes.contains("unused"), "{causes}");
    for case in 0..size::cases(4, 120) {
        let mut intervened = Intervened::generate(case);
        intervened.enter(UNUSED);
        let delay = Span::secs([3, 12, 30, 70][(case % 4) as usize]);
        let at = (intervened.run().now() + delay).min(intervened.run().plan().until);
        intervened.go_to(at);
        let causes = cause_lines(&read(&mut intervened, "1 w"));
        assert!(!causes.contains("unused"), "{}; at {at}: {causes}", intervened.description);
    }
}

#[test]
fn step_that_only_changes_the_name_of_a_pod_is_no_cause() {
    let lines = [(20, UNUSED), (30, "kubectl rollout restart deployment database")];
    let mut intervened = play("scale-up", &lines, 80);
    let pods = intervened.run().seen().expect("an observation").model.of::<Pod>();
    let databases = pods.filter(|pod| pod.metadata.name.starts_with("database-"));
    let pod = databases.max_by_key(|pod| pod.metadata.creation_timestamp).expect("a database");
    let line = format!(r#"do hang("pod/{}")"#, pod.metadata.name);
    intervened.enter(&line);
    intervened.go_to(SimTime::from_secs(88));
    let causes = cause_lines(&read(&mut intervened, "w"));
    assert!(causes.contains("cause: at 80") && causes.lines().count() == 1, "{causes}");
}

#[test]
fn service_that_the_headline_reports_is_not_called_healthy() {
    let line = "kubectl scale deployment backend --replicas=0";
    let text = read(&mut play("scale-up", &[(73, line)], 98), "w");
    assert!(text.contains("scaled to zero") && !text.contains("Nothing is wrong"), "{text}");
}

#[test]
fn cluster_with_a_slow_link_is_explained_with_the_latency_of_its_clients() {
    let line = r#"do slow_link(outside, node("n1"), latency: "20ms")"#;
    let text = read(&mut play("scale-up", &[(73, line)], 98), "w");
    assert!(text.contains("p99") && !text.contains("Nothing is wrong"), "{text}");
}

#[test]
fn lost_request_is_blamed_on_the_crash_and_not_on_later_steps() {
    let intervened = play("node-failure", &[(140, UNUSED), (150, RECOVERY)], 153);
    let facts = intervened.run().seen().expect("an observation").facts.iter();
    let losses = facts.filter(|(_, fact)| matches!(fact.what, FactKind::Noted(Note::Request(_))));
    let (loss, _) = losses.last().expect("a lost request");
    let causes = causes_of(&intervened, &Subject::Fact(loss));
    assert!(causes.starts_with("cause: at 60") && causes.lines().count() == 1, "{causes}");
}

#[test]
fn pod_that_waits_for_a_scheduler_is_blamed_on_its_crash() {
    let line = "kubectl set image deployment/backend api=nginx:missing";
    let intervened = play("leader-election", &[(104, line)], 106);
    let mut pods = intervened.run().seen().expect("an observation").model.of::<Pod>();
    let pod = pods.find(|pod| pod.spec.node_name.is_empty()).expect("a pending pod");
    let causes = causes_of(&intervened, &Subject::Object(Kind::Pod, pod.metadata.key()));
    assert!(causes.starts_with("cause: at 100") && causes.lines().count() == 1, "{causes}");
}

#[test]
fn finished_rollout_is_not_blamed_for_the_loss_of_a_later_scale_down() {
    let line = "kubectl set resources deployment backend --requests=memory=6Gi --limits=memory=6Gi";
    // Whether a request meets a pod that is being deleted is chance, so the rollout is tried at several times.
    // It ends before the traffic begins, because it would otherwise lose requests itself.
    let mut runs = (12..30).map(|at| {
        let mut intervened = play("scale-up", &[(at, line)], at + 1);
        keys(&mut intervened.app, "end");
        intervened
    });
    let with_late_loss = runs.find(|intervened| {
        let clients = intervened.run().seen().expect("an observed run").metrics.clients.values();
        let first_loss = clients.filter_map(|client| Some(client.lost_between?.0)).min();
        // The load begins to fall at 900 s. An earlier loss may well be due to the rollout.
        first_loss.is_some_and(|at| at.as_secs() > 900)
    });
    let intervened = with_late_loss.expect("a run that loses a request only in a scale-down");
    let run = intervened.run();
    let problem = Problem::of_losses(run, None).expect("a lost request");
    assert_eq!(find_causes(run, vec![problem.clone()]).steps_of(&problem, run, Lang::En), []);
}

#[test]
fn service_without_its_deployment_is_not_compared_with_the_ports_of_another() {
    let intervened = play("scale-up", &[(60, "kubectl delete deployment frontend")], 120);
    let text = format!("{:?}", explain(intervened.run(), &Subject::Cluster, Lang::En).diagnosis);
    assert!(text.contains("service/frontend") && !text.contains("no port named"), "{text}");
}

#[test]
fn election_names_the_holder_that_the_lease_does() {
    let line = r#"kubectl patch lease kube-scheduler -n kube-system --type=merge -p '{"spec":{"holderIdentity":"me"}}'"#;
    let text = read(&mut play("leader-election", &[(66, line)], 80), "5");
    assert!(text.contains("The Lease names me"), "{text}");
}

#[test]
fn restore_stops_the_leader_without_a_lost_majority() {
    let lines = [(50, r#"do snapshot_save("b")"#), (85, r#"do snapshot_restore("b")"#)];
    let text = read(&mut play("leader-election", &lines, 86), "5");
    assert!(text.contains("stopped for the restore") && !text.contains("no majority"), "{text}");
}

#[test]
fn inactive_autoscaler_is_not_shown_to_scale() {
    let line = "kubectl autoscale deployment frontend --name=second --min=1 --max=5 --cpu=80%";
    let text = read(&mut play("scale-up", &[(240, line)], 270), "1");
    assert!(text.contains("more than one HPA") && !text.contains("→ 0 pod"), "{text}");
}

#[test]
fn cpu_sample_is_explained_by_the_load_that_it_measured() {
    let lines = [
        (60, r#"do load_change("customers", constant(0))"#),
        (180, r#"do load_change("customers", constant(120))"#),
    ];
    let mut intervened = play("scale-up", &lines, 190);
    let text = read(&mut intervened, "9 w w");
    assert!(text.contains("the load fell"), "{text}");
    intervened.go_to(SimTime::from_secs(205));
    let text = read(&mut intervened, "esc esc 9 w w");
    assert!(text.contains("the load rose"), "{text}");
}

#[test]
fn pod_on_a_dead_node_stays_pending() {
    let line = "kubectl scale deployment frontend --replicas=8";
    let text = read(&mut play("node-failure", &[(65, line)], 90), "1");
    assert!(text.contains("Pending") && !text.contains("ContainerCreating"), "{text}");
}
