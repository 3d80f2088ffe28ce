//! The kubectl prompt, and the kubectl lines of the action menu.

mod background_jobs;

use prova_dashboard::app::{App, DisplayOptions, HostEffect};
use prova_dashboard::default_key_bindings::Command;
use prova_dashboard::key_bindings_parser;
use prova_dashboard::key_press::KeyPress;
use prova_dashboard::plain_text_renderer::sentences;
use prova_kernel::Span;

use crate::stage::{English, digest_of, keys, open, screen_text};

/// Opens the kubectl prompt at 30 s in the `node-failure` scenario.
fn open_prompt(size: (u16, u16)) -> App {
    let mut app = open("node-failure", DisplayOptions { size, ..English::options() });
    keys(&mut app, "g 30s enter K");
    app
}

/// Runs a command and returns the screen reader text.
fn run(app: &mut App, line: &str) -> String {
    app.paste(line);
    keys(app, "enter");
    plain_text(app)
}

fn plain_text(app: &mut App) -> String {
    sentences(&app.screen()).join("\n")
}

#[track_caller]
fn assert_contains(text: &str, expected: &str) {
    assert!(text.contains(expected), "no `{expected}` in:\n{text}");
}

fn prompt_input(app: &mut App) -> String {
    app.screen().console.expect("an open prompt").input.0
}

#[test]
fn read_returns_current_state_without_changing_the_run() {
    let mut app = open_prompt((80, 24));
    let digest = app.digest();
    assert!(!run(&mut app, "kubectl get nodes").contains("NotReady"));
    assert_contains(&screen_text(&mut app), "$ kubectl get nodes");
    assert_eq!((app.digest(), app.done()), (digest, None));
    keys(&mut app, "esc g 120s enter : k space get space nodes enter");
    assert_contains(&screen_text(&mut app), "NotReady");
}

#[test]
fn cluster_map_stays_visible_with_the_prompt_on_a_large_screen() {
    let mut app = open_prompt((120, 36));
    run(&mut app, "get nodes");
    let screen = screen_text(&mut app);
    assert_contains(&screen, "what Kubernetes believes");
    assert_contains(&screen, "STATUS");
}

#[test]
fn tab_completes_and_arrows_navigate_history() {
    let mut app = open_prompt((80, 24));
    keys(&mut app, "descr tab deploym tab fr tab");
    assert_eq!(prompt_input(&mut app), "describe deployments frontend ");
    keys(&mut app, "enter get space nodes space tab tab");
    assert_contains(&screen_text(&mut app), "n1  n2  n3");
    keys(&mut app, "up");
    assert_eq!(prompt_input(&mut app), "describe deployments frontend");
    keys(&mut app, "down");
    assert!(prompt_input(&mut app).starts_with("get nodes"));
}

#[test]
fn long_output_scrolls_back_to_its_command() {
    let mut app = open_prompt((80, 24));
    run(&mut app, "get deployment frontend -o yaml");
    assert!(!screen_text(&mut app).contains("$ kubectl"));
    keys(&mut app, &"pgup ".repeat(30));
    assert_contains(&screen_text(&mut app), "$ kubectl get deployment");
}

#[test]
fn watch_streams_until_stopped_or_rewound() {
    let mut app = open_prompt((80, 24));
    assert_contains(&run(&mut app, "get nodes -w"), "the clock is paused");
    keys(&mut app, ": goto space 100s enter + + + +");
    assert!(!plain_text(&mut app).contains("NotReady"));
    for _ in 0..30 {
        // Playing stops at the lesson's bookmarks.
        if !app.is_playing() {
            keys(&mut app, "space");
        }
        app.tick(Span::millis(100));
    }
    assert_contains(&plain_text(&mut app), "NotReady");
    app.press(KeyPress::ctrl('c'));
    assert_eq!(app.effects(), [], "Ctrl-C stops the command, not the dashboard");
    assert!(app.screen().console.is_some_and(|console| console.status.is_none()));
    run(&mut app, "get nodes -w");
    keys(&mut app, ": goto space 40s enter");
    assert_contains(&plain_text(&mut app), "time went back");
}

#[test]
fn a_line_typed_while_a_command_waits_runs_after_it() {
    let mut app = open_prompt((80, 24));
    run(&mut app, "create configmap note --from-file=text=note.txt");
    assert_eq!(app.effects(), [HostEffect::ReadFile("note.txt".to_owned())]);
    let line = ". /dev/null; echo a-b.c,d:$((40+2))";
    line.chars().for_each(|ch| app.press(KeyPress::letter(ch)));
    assert_contains(&screen_text(&mut app), line);
    assert!(!app.is_playing());
    keys(&mut app, "enter");
    app.provide(Ok(vec![("note.txt".to_owned(), b"a".to_vec())]));
    assert_contains(&plain_text(&mut app), "a-b.c,d:42");
}

#[test]
fn kubectl_writes_create_timeline_branches_that_are_saved_in_the_session() {
    let mut app = open_prompt((80, 24));
    let original = app.digest();
    keys(&mut app, ": goto space 40s enter");
    assert_contains(&run(&mut app, "scale deployment frontend --replicas=5"), "Branch 2 opened");
    keys(&mut app, ": goto space 35s enter");
    assert_contains(&run(&mut app, "cordon n1"), "Branch 3 opened");
    keys(&mut app, "esc end");
    let session = app.session("benim.ron").expect("a session");
    assert_eq!(Some(digest_of(&session)), app.digest(), "{session}");
    let replicas = "get deployment frontend -o jsonpath=is{.spec.replicas}";
    keys(&mut app, "K");
    assert!(!run(&mut app, replicas).contains("is5"));
    keys(&mut app, "esc v down enter K");
    assert_contains(&run(&mut app, replicas), "is5");
    keys(&mut app, "esc v enter g 30s enter");
    assert_eq!((app.digest(), app.done()), (original, None));
}

#[test]
fn kubectl_prompt_requests_files_from_host_and_escapes_control_characters() {
    let mut app = open_prompt((80, 24));
    run(&mut app, "create configmap note --from-file=text=note.txt");
    assert_eq!(app.effects(), [HostEffect::ReadFile("note.txt".to_owned())]);
    app.provide(Ok(vec![("note.txt".to_owned(), b"a\x1b[2Jb".to_vec())]));
    assert_contains(&plain_text(&mut app), "configmap/note created");
    run(&mut app, "get configmap note -o jsonpath={.data.text}");
    assert_contains(&screen_text(&mut app), r"a\u001b[2Jb");
    run(&mut app, "apply -f gone.yaml");
    assert_eq!(app.effects(), [HostEffect::ReadManifests("gone.yaml".to_owned())]);
    app.provide(Err("it does not exist".to_owned()));
    assert_contains(&plain_text(&mut app), "it does not exist");
}

#[test]
fn pasted_lines_run_in_turn_and_files_rewind_with_the_cluster() {
    let mut app = open_prompt((80, 24));
    app.paste("sleep 90\nget nodes | grep -c NotReady > /tmp/count\ncat <<EOF\n  $(cat /tmp/count) down\n");
    assert_contains(&screen_text(&mut app), "> ▏");
    keys(&mut app, "space : enter");
    assert_contains(&run(&mut app, "EOF"), "\n  1 down\n :\n");
    keys(&mut app, ": goto space 40s enter");
    assert_contains(&run(&mut app, "cat /tmp/count"), "No such file");
    keys(&mut app, ": goto space 125s enter");
    assert_contains(&run(&mut app, "cat /tmp/count"), "\n1\n");
    assert_eq!((app.effects(), app.done()), (Vec::new(), None));
}

#[test]
fn interrupt_ends_a_loop_and_drops_the_lines_behind_it() {
    let mut app = open_prompt((80, 24));
    app.paste("word=kept\nwhile true; do sleep 0.1; done\nword=lost\n");
    assert_contains(&plain_text(&mut app), "the clock is paused");
    app.press(KeyPress::ctrl('c'));
    run(&mut app, "watch kubectl get nodes");
    keys(&mut app, ": goto space 40s enter");
    assert_eq!(plain_text(&mut app).matches("STATUS").count(), 1);
    keys(&mut app, "esc");
    assert_contains(&run(&mut app, "echo is $word"), "is kept");
}

#[test]
fn a_request_loop_in_the_background_keeps_up_with_playback() {
    let mut app = open("scale-up", English::options());
    keys(&mut app, "g 30s enter K");
    run(&mut app, "while true; do curl -s n1:30080 > /dev/null; done &");
    keys(&mut app, "esc space");
    for _ in 0..40 {
        app.tick(Span::millis(50));
    }
    let requests = app.timeline().expect("a scenario is open").1.actions().len();
    assert!(requests >= 30, "{requests}");
}

#[test]
fn pasted_lines_and_interrupts_go_to_the_pod_until_its_shell_exits() {
    let mut app = open_prompt((80, 24));
    app.paste(
        "run box --image=busybox -- sleep 999\nsleep 15\nexec -it box -- sh\ncd /tmp\nsleep 500\n",
    );
    app.press(KeyPress::ctrl('c'));
    assert_contains(&screen_text(&mut app), "/tmp # ▏");
    app.paste("echo in $(hostname)\nexit\necho on $(hostname)\n");
    let screen = screen_text(&mut app);
    assert!(screen.contains("in box") && screen.contains("on workstation"), "{screen}");
}

#[test]
fn action_menu_shows_the_kubectl_command_for_non_fault_actions() {
    let mut app = open("node-failure", English::options());
    keys(&mut app, "g 110s enter 1 down down down down m");
    let menu = plain_text(&mut app);
    assert_contains(&menu, "kubectl drain n3 --ignore-daemonsets");
    assert_contains(&menu, "crash(node(\"n3\"))");
}

#[test]
fn custom_binding_overrides_the_default_prompt_key() {
    let keys = key_bindings_parser::parse_bindings_file(
        "tuslar.ron",
        r#"(version: 1, keys: {"why": ["K"]})"#,
    )
    .value;
    let keys = keys.expect("the file is valid");
    assert_eq!(keys.command_of(KeyPress::letter('K')), Some(Command::Why));
    assert_eq!(keys.keys(Command::Kubectl), []);
}

#[test]
fn set_selector_and_a_yaml_patch_change_a_service() {
    let mut app = open_prompt((120, 36));
    for (command, selector) in [
        ("set selector service frontend app=blue", r#"{"app":"blue"}"#),
        ("patch service frontend -p 'spec: {selector: {app: green}}'", r#"{"app":"green"}"#),
    ] {
        run(&mut app, &format!("kubectl {command}"));
        assert_contains(
            &run(&mut app, "kubectl get svc frontend -o jsonpath={.spec.selector}"),
            selector,
        );
    }
}

#[test]
fn etcdctl_answers_on_a_paused_clock_and_its_steps_rewind_and_replay() {
    let mut app = open_prompt((80, 24));
    run(&mut app, "etcdctl put fiyat 15-lira");
    assert_contains(&run(&mut app, "etcdctl watch fiyat --rev=1"), "PUT\nfiyat\n15-lira");
    keys(&mut app, "esc esc end");
    let session = app.session("benim.ron").expect("a session");
    assert_contains(&session, "etcdctl(\"watch fiyat --rev=1 --for=0s\")");
    assert_eq!(Some(digest_of(&session)), app.digest(), "{session}");
    keys(&mut app, "g 20s enter K");
    assert_contains(&run(&mut app, "etcdctl del fiyat | sed s/^/deleted:/"), "deleted:0");
}
