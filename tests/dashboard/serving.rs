//! Tests the dashboard's `:serve` command. The test itself acts as the server.

use prova_dashboard::app::{App, HostEffect};
use prova_kernel::{SimTime, Span};
use prova_runner::{KubectlProgress, KubectlSession};

use crate::stage::{English, digest_of, keys, open, screen_text};

fn serving_app() -> App {
    let mut app = open("first-pod", English::options());
    keys(&mut app, "g 30s enter : serve enter");
    assert_eq!(app.effects(), [HostEffect::Serve]);
    app.on_server_started(
        "https://127.0.0.1:1234",
        "config",
        vec!["export KUBECONFIG=x".to_owned()],
    );
    assert!(screen_text(&mut app).contains("export KUBECONFIG=x"));
    keys(&mut app, "esc");
    app
}

/// Runs a client command and asserts that it succeeds.
fn run_client_command(app: &mut App, line: &str) {
    let args = prova_kubectl::split_shell_words(line).expect("words");
    let mut session = KubectlSession::new(&args).expect("a command");
    let exited = KubectlProgress::Exited(0);
    assert!(
        app.serve(|live, _| live.write(|timeline| assert_eq!(session.poll(timeline), exited)).1)
    );
}

fn is_rewound(app: &mut App) -> bool {
    let mut result = None;
    app.serve(|_, is_rewound| {
        result = Some(is_rewound);
        prova_runner::WriteOutcome::Unchanged
    });
    result.expect("the timeline is lent")
}

#[test]
fn dashboard_shows_the_server_address_and_client_writes() {
    let mut app = serving_app();
    run_client_command(&mut app, "create configmap a");
    let screen = screen_text(&mut app);
    assert!(screen.contains("serving 127.0.0.1:1234"), "{screen}");
    assert!(screen.contains("POST /api/v1/namespaces/default/configmaps"), "{screen}");
    keys(&mut app, ": serve space stop enter");
    assert_eq!(app.effects(), [HostEffect::StopServing]);
    app.on_server_stopped();
    assert!(!screen_text(&mut app).contains("127.0.0.1"));
}

#[test]
fn only_rewind_or_branch_switch_ends_watches() {
    let mut app = serving_app();
    run_client_command(&mut app, "create configmap a");
    keys(&mut app, "pgdn");
    assert!(!is_rewound(&mut app));
    keys(&mut app, "pgup");
    assert!(is_rewound(&mut app));
    assert!(!is_rewound(&mut app));
    keys(&mut app, "v enter");
    assert!(is_rewound(&mut app));
}

#[test]
fn write_after_rewind_keeps_the_old_timeline_as_a_branch() {
    let mut app = serving_app();
    run_client_command(&mut app, "create configmap former");
    keys(&mut app, "g 30s enter");
    run_client_command(&mut app, "create configmap latter");
    let session = app.session("benim.ron").expect("a session");
    assert!(session.contains("latter") && !session.contains("former"), "{session}");
    keys(&mut app, "v down enter");
    assert!(app.session("benim.ron").is_some_and(|session| session.contains("former")));
}

#[test]
fn serve_mode_runs_past_scenario_end_time_and_replays_with_same_digest() {
    let mut app = serving_app();
    run_client_command(&mut app, "create configmap a");
    app.set_speed(10);
    app.set_playing(true);
    for _ in 0..60 {
        app.tick(Span::millis(100));
        assert!(!is_rewound(&mut app));
    }
    let (_, timeline) = app.timeline().expect("a timeline");
    assert!(app.is_playing() && timeline.run().now() > SimTime::from_secs(60));
    run_client_command(&mut app, "create configmap b");
    app.on_server_stopped();
    keys(&mut app, "end");
    let session = app.session("benim.ron").expect("a session");
    assert_eq!(Some(digest_of(&session)), app.digest(), "{session}");
}
