//! Tests that the headline and the causes of `w` belong to the problem with which its card opens, and that a verdict
//! dates its diagnosis.

use prova::dashboard::app::App;
use prova::dashboard::plain_text_renderer::sentences;
use prova::kernel::Span;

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
