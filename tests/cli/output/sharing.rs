//! Concurrent processes in one directory, and terminal restoration on exit.

use std::process::Stdio;

use prova_course::embedded_assets::exercise_ids;
use prova_course::learner_progress::{LearnerProgress, parse};

use super::{
    assert_bash_exit_code, assert_exit_code, assert_exits, bash, command, file_contains,
    file_names, process_exit_code, read, stderr_text, test_dir, wait_until, write_file,
    write_to_stdin,
};

const PROGRESS: &str = ".prova/ilerleme.ron";
const SESSION: &str = ".prova/oturum.ron";
const DASHBOARD: &str = "prova dashboard green.ron --at 9s";
const EXERCISE: &str = "14-b-alarmi-kisalt";

fn progress(dir: &std::path::Path) -> LearnerProgress {
    parse(PROGRESS, &read(dir, PROGRESS)).value.unwrap()
}

#[test]
fn concurrent_processes_keep_all_progress_records() {
    let dir = test_dir("race");
    let ids = &exercise_ids()[..16];
    let all: Vec<_> = ids
        .iter()
        .map(|id| command(&format!("prova learn {id} --hint"), &dir).spawn().unwrap())
        .collect();
    for child in all {
        let output = child.wait_with_output().unwrap();
        assert_eq!(process_exit_code(&output), 0, "{}", stderr_text(&output));
    }
    let mut progress = progress(&dir);
    assert!(ids.iter().all(|id| progress.of(id).hint == 1), "{progress:?}");
    assert_eq!(file_names(&dir.join(".prova")), ["ilerleme.ron", "lock"]);
}

#[test]
fn hint_progress_is_kept_when_two_processes_open_an_exercise() {
    let dir = test_dir("twice");
    let mut open = command(&format!("prova learn {EXERCISE} --line"), &dir).spawn().unwrap();
    wait_until(|| file_contains(&dir, PROGRESS, EXERCISE));
    for _ in 0..3 {
        assert_exit_code(0, &format!("prova learn {EXERCISE} --hint"), &dir);
    }
    write_to_stdin(&mut open, "h\nq\n");
    open.wait_with_output().unwrap();
    assert_eq!(progress(&dir).of(EXERCISE).hint, 3);
}

#[test]
fn previous_session_is_kept_and_converts_to_a_scenario() {
    let dir = test_dir("in-turn");
    let cordon = |node: &str| {
        assert_exits(0, &mut command(DASHBOARD, &dir), &format!(":do cordon({node:?})\n"))
    };
    cordon("n1");
    let stderr = stderr_text(&cordon("n2"));
    let (_, proposed) = stderr.trim_end().split_once("scenario: ").unwrap();
    assert_exit_code(0, proposed, &dir);
    assert_exit_code(0, "prova new --from-session last.ron", &dir);
    assert_exit_code(0, "prova check earlier.ron", &dir);
    assert!(file_contains(&dir, "earlier.ron", r#"cordon("n1")"#), "{}", read(&dir, "earlier.ron"));
    assert!(file_contains(&dir, "last.ron", r#"cordon("n2")"#));
}

#[test]
fn concurrent_dashboards_save_separate_session_files() {
    let dir = test_dir("side-by-side");
    let mut both = [0, 1].map(|_| command(DASHBOARD, &dir).stdout(Stdio::null()).spawn().unwrap());
    for (index, step) in [
        (0, r#"cordon("n1")"#),
        (1, r#"cordon("n2")"#),
        (0, r#"uncordon("n1")"#),
        (1, r#"uncordon("n2")"#),
    ] {
        write_to_stdin(&mut both[index], &format!(":do {step}\n"));
        wait_until(|| file_contains(&dir, SESSION, step));
    }
    for child in both {
        child.wait_with_output().unwrap();
    }
    let folder = dir.join(".prova");
    let sessions: Vec<String> =
        file_names(&folder).into_iter().filter(|name| name.ends_with(".ron")).collect();
    assert_eq!(sessions.len(), 2, "{sessions:?}");
    for step in [r#"uncordon("n1")"#, r#"uncordon("n2")"#] {
        assert!(sessions.iter().any(|name| file_contains(&folder, name, step)), "{step}");
    }
}

#[test]
#[cfg_attr(not(target_os = "linux"), ignore = "needs signals and a pseudo-terminal")]
fn a_signal_ends_the_dashboard_with_the_terminal_restored() {
    for (signal, exit) in [("TERM", 0), ("INT", 130), ("QUIT", 131), ("HUP", 129)] {
        let dir = test_dir(&format!("signal-{signal}"));
        let lines = "ulimit -c 0; stty rows 24 cols 80; stty -g >before\n\
                     sh -c 'echo $$ >pid; exec prova dashboard green.ron'\n\
                     echo $? >exit; stty -g >after\n";
        write_file(&dir, "in-terminal", lines);
        // `script` of util-linux provides the pseudo-terminal.
        let terminal =
            bash("script -qfc 'sh in-terminal' /dev/null >screen", &dir).spawn().unwrap();
        wait_until(|| file_contains(&dir, "screen", "deneme"));
        assert_bash_exit_code(0, &format!("kill -{signal} $(cat pid)"), &dir);
        wait_until(|| file_contains(&dir, "after", "\n"));
        terminal.wait_with_output().unwrap();
        assert_eq!(read(&dir, "after"), read(&dir, "before"), "{signal}");
        assert!(file_contains(&dir, "screen", "\u{1b}[?1049l"), "{signal}");
        assert_eq!(read(&dir, "exit"), format!("{exit}\n"));
    }
}
