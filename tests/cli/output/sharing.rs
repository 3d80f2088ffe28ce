//! Several programs in one folder, and the terminal that the dashboard shares with the shell.

use prova::course::embedded_assets::exercise_ids;
use prova::course::learner_progress::{LearnerProgress, parse};

use super::{code, ends, err, has, names, place, put, read, start, type_into, until};

const PROGRESS: &str = ".prova/ilerleme.ron";
const SESSION: &str = ".prova/oturum.ron";
const EXERCISE: &str = "14-b-alarmi-kisalt";

fn progress(here: &std::path::Path) -> LearnerProgress {
    parse(PROGRESS, &read(here, PROGRESS)).value.unwrap()
}

#[test]
fn programs_that_run_at_once_keep_all_records() {
    let here = place("race");
    let ids = &exercise_ids()[..16];
    let all: Vec<_> =
        ids.iter().map(|id| start(&format!("prova learn {id} --hint"), &here)).collect();
    for child in all {
        let output = child.wait_with_output().unwrap();
        assert_eq!(code(&output), 0, "{}", err(&output));
    }
    let mut progress = progress(&here);
    assert!(ids.iter().all(|id| progress.of(id).hint == 1), "{progress:?}");
    assert_eq!(names(&here.join(".prova")), ["ilerleme.ron", "lock"]);
}

#[test]
fn an_exercise_that_is_open_twice_loses_no_hint() {
    let here = place("twice");
    let mut open = start(&format!("prova learn {EXERCISE} --line"), &here);
    until(|| has(&here, PROGRESS, EXERCISE));
    ends(0, &format!("for _ in 1 2 3; do prova learn {EXERCISE} --hint; done"), &here);
    type_into(&mut open, "h\nq\n");
    open.wait_with_output().unwrap();
    assert_eq!(progress(&here).of(EXERCISE).hint, 3);
}

#[test]
fn a_former_session_is_kept_and_becomes_a_scenario() {
    let here = place("in-turn");
    let cordon =
        |node| format!(r#"echo ':do cordon("{node}")' | prova dashboard green.ron --at 9s"#);
    ends(0, &cordon("n1"), &here);
    let said = err(&ends(0, &cordon("n2"), &here));
    let (_, command) = said.trim_end().split_once("scenario: ").unwrap();
    ends(0, &format!("{command} && prova new --from-session last.ron"), &here);
    ends(0, "prova check earlier.ron", &here);
    assert!(has(&here, "earlier.ron", r#"cordon("n1")"#), "{}", read(&here, "earlier.ron"));
    assert!(has(&here, "last.ron", r#"cordon("n2")"#));
}

#[test]
fn two_open_dashboards_keep_one_session_each() {
    let here = place("side-by-side");
    let mut both =
        [0, 1].map(|_| start("exec prova dashboard green.ron --at 9s >/dev/null", &here));
    for (which, step) in [
        (0, r#"cordon("n1")"#),
        (1, r#"cordon("n2")"#),
        (0, r#"uncordon("n1")"#),
        (1, r#"uncordon("n2")"#),
    ] {
        type_into(&mut both[which], &format!(":do {step}\n"));
        until(|| has(&here, SESSION, step));
    }
    for child in both {
        child.wait_with_output().unwrap();
    }
    let folder = here.join(".prova");
    let sessions: Vec<String> = names(&folder).into_iter().filter(|it| it != "lock").collect();
    assert_eq!(sessions.len(), 2, "{sessions:?}");
    for step in [r#"uncordon("n1")"#, r#"uncordon("n2")"#] {
        assert!(sessions.iter().any(|name| has(&folder, name, step)), "{step}");
    }
}

#[test]
fn a_signal_ends_the_dashboard_with_the_terminal_restored() {
    for (signal, exit) in [("TERM", 0), ("INT", 130), ("QUIT", 131), ("HUP", 129)] {
        let here = place(&format!("signal-{signal}"));
        let lines = "ulimit -c 0; stty rows 24 cols 80; stty -g >before\n\
                     sh -c 'echo $$ >pid; exec prova dashboard green.ron'\n\
                     echo $? >exit; stty -g >after\n";
        put(&here, "in-terminal", lines);
        // `script` of util-linux provides the pseudo-terminal.
        let terminal = start("script -qfc 'sh in-terminal' /dev/null >screen", &here);
        until(|| has(&here, "screen", "deneme"));
        ends(0, &format!("kill -{signal} $(cat pid)"), &here);
        until(|| has(&here, "after", "\n"));
        terminal.wait_with_output().unwrap();
        assert_eq!(read(&here, "after"), read(&here, "before"), "{signal}");
        assert!(has(&here, "screen", "\u{1b}[?1049l"), "{signal}");
        assert_eq!(read(&here, "exit"), format!("{exit}\n"));
    }
}
