//! Tests that the headline and the causes of `w` belong to the problem with which its card opens, and that a verdict
//! dates its diagnosis.

use prova_dashboard::app::App;
use prova_dashboard::plain_text_renderer::sentences;
use prova_kernel::Span;

use crate::map_log::play;
use crate::stage::keys;

const STEAL_LEASE: &str = r#"kubectl patch lease kube-scheduler -n kube-system --type=merge -p '{"spec":{"holderIdentity":"me"}}'"#;

/// Presses keys, and returns the sentences of the screen once its replays have ended.
fn read(app: &mut App, pressed: &str) -> Vec<String> {
    keys(app, pressed);
    app.screen();
    while app.is_busy() {
        app.tick(Span::ZERO);
    }
    let mut lines = sentences(&app.screen());
    lines.retain(|line| !line.contains("On the timeline"));
    lines
}

fn causes(lines: &[String]) -> String {
    let causes = lines.iter().filter(|line| line.contains("cause: "));
    causes.cloned().collect::<Vec<_>>().join("\n")
}

#[test]
fn card_opens_with_the_latest_of_two_elections() {
    let crash = r#"do crash(leader(etcd), for: "5s")"#;
    let causes =
        causes(&read(&mut play("leader-election", &[(30, crash), (45, crash)], 47).app, "w"));
    assert!(causes.contains("at 45") && !causes.contains("at 30"), "{causes}");
}

#[test]
fn recovery_that_fails_the_verdict_is_not_the_cause_of_lost_data() {
    let mut app = play("node-failure", &[(250, r#"do recover(node("n2"))"#)], 540).app;
    let lines = read(&mut app, "1 w");
    assert!(lines.iter().any(|line| line.contains("earlier")), "{lines:#?}");
    let causes = causes(&lines);
    assert!(causes.contains("at 60") && !causes.contains("at 250"), "{lines:#?}");
}

#[test]
fn stolen_lease_is_not_blamed_on_an_etcd_member() {
    let causes = causes(&read(&mut play("leader-election", &[(66, STEAL_LEASE)], 80).app, "w"));
    assert!(causes.contains("patch lease") && !causes.contains("etcd"), "{causes}");
}

#[test]
fn card_of_a_dead_node_also_says_why_a_replacement_waits() {
    let taint = "kubectl taint node n1 n3 dedicated=gpu:NoSchedule";
    let lines = read(&mut play("node-failure", &[(300, taint)], 420).app, "w");
    assert!(lines.iter().any(|line| line.contains("dedicated")), "{lines:#?}");
}

#[test]
fn verdict_dates_its_diagnosis_and_names_a_crash_that_had_to_wait() {
    let crash = r#"do container_crash("deployment/backend")"#;
    let lines = read(&mut play("leader-election", &[(104, crash)], 105).app, "end : verdict enter");
    assert!(lines.iter().any(|line| line.contains("Diagnosis at 1")), "{lines:#?}");
    let causes = causes(&lines);
    assert!(causes.contains("container crashes") && !causes.contains("at 104"), "{causes}");
}

#[test]
fn simultaneous_actions_are_told_apart() {
    let lines = [(30, "do crash(apiserver(1))"), (30, "do crash(etcd(2))")];
    let causes = causes(&read(&mut play("leader-election", &lines, 33).app, "w"));
    assert!(causes.contains("etcd-2") && !causes.contains("apiserver"), "{causes}");
}

#[test]
fn recovery_without_which_the_database_never_runs_is_not_the_cause_of_lost_data() {
    let lines = [(430, r#"do recover(node("n2"))"#), (460, "kubectl rollout restart deployment")];
    let lines = read(&mut play("node-failure", &lines, 485).app, "w");
    assert!(lines.iter().any(|line| line.contains("earlier orders are lost")), "{lines:#?}");
    assert!(!causes(&lines).contains("at 430"), "{lines:#?}");
}

#[test]
fn command_with_several_requests_is_one_cause() {
    let lines = [
        (65, "do crash(controller_manager(1))"),
        (66, "do crash(controller_manager(2))"),
        (67, "do crash(controller_manager(3))"),
        (80, "kubectl delete pod -l tier=backend --wait=false"),
        (120, "do recover(controller_manager(1))"),
    ];
    let lines = read(&mut play("leader-election", &lines, 121).app, "end : verdict enter");
    let causes = causes(&lines);
    assert!(causes.contains("delete pod -l") && !causes.contains("no single step"), "{lines:#?}");
}

#[test]
fn wait_of_a_standby_follows_the_edited_lease() {
    let line = r#"kubectl patch lease kube-scheduler -n kube-system --type=merge -p '{"spec":{"leaseDurationSeconds":50}}'"#;
    let text = read(&mut play("leader-election", &[(102, line)], 125).app, "w").join("\n");
    assert!(
        text.contains("50 s (spec.leaseDurationSeconds)") && !text.contains("for 15 s"),
        "{text}"
    );
}

#[test]
fn losses_after_a_restore_are_not_blamed_on_an_earlier_scale_up_alone() {
    let restore = r#"do snapshot_restore("b", bump_revision: 1000000000)"#;
    let lines = [(50, r#"do snapshot_save("b")"#), (130, restore)];
    let causes = causes(&read(&mut play("leader-election", &lines, 179).app, "w"));
    assert!(causes.contains("snapshot restore"), "{causes}");
}

#[test]
fn step_of_a_cause_line_is_not_repeated_as_a_chain() {
    let lines = read(&mut play("leader-election", &[(30, "do crash(apiserver(1))")], 33).app, "w");
    assert!(causes(&lines).contains("at 30"), "{lines:#?}");
    assert!(lines.iter().all(|line| !line.contains("What led to it")), "{lines:#?}");
}
