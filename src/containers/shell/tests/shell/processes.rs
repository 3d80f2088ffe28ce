//! Tests of virtual time, signals, terminals and external programs.

use prova_shell::signals::{KILL, TERM};
use prova_shell::{Event, Files, Pid, Stdin, Stream};

use crate::harness::{Container, Ran, SECOND, run};

fn started(script: &str) -> Container {
    let mut container = Container::new();
    container.start(script);
    container
}

fn type_text(container: &mut Container, session: Pid, text: &str) -> Ran {
    container.events.clear();
    container.table.write_stdin(session, text.as_bytes());
    container.settle();
    container.ran(session)
}

fn is_idle_at(container: &mut Container, now: u64) -> bool {
    let Container { table, volumes, mounts, user, .. } = container;
    table.is_idle_at(now, &Files { volumes, mounts, user })
}

#[test]
fn table_is_idle_until_a_timer_is_due_or_input_arrives() {
    let mut container = started("sleep 5; echo done");
    assert!(is_idle_at(&mut container, 5 * SECOND - 1));
    assert!(!is_idle_at(&mut container, 5 * SECOND));

    let mut container = Container::serving();
    let session = container.spawn(&["cat"], Stdin::Open);
    assert!(!is_idle_at(&mut container, 0));
    container.settle();
    assert!(is_idle_at(&mut container, 0));
    container.table.write_stdin(session, b"a\n");
    assert!(!is_idle_at(&mut container, 0));
    container.settle();
    assert_eq!(container.ran(session).stdout, "a\n");
}

#[test]
fn only_sleep_takes_time_and_a_clone_continues_alike() {
    let mut container =
        started("for i in $(seq 1000); do :; done; echo $(sleep 5; echo $RANDOM) | cat; exit 3");
    assert_eq!(container.progress.wake_at, Some(5 * SECOND));
    let mut clone = container.clone();
    assert_eq!((container.forward(5), clone.forward(5)), (1, 1));
    assert_eq!((container.ran(1).code, container.ran(1)), (Some(3), clone.ran(1)));
}

#[test]
fn pid_1_ignores_untrapped_signals_and_takes_other_sessions_with_it() {
    let mut container = started("sleep infinity");
    let exec = container.start("kill 1; kill -9 1; ps; sleep 9");
    container.table.signal(1, TERM);
    container.settle();
    assert_eq!(container.ran(1).code, None);
    assert!(
        container
            .ran(exec)
            .stdout
            .starts_with("PID   USER     TIME  COMMAND\n    1 root      0:00 sleep infinity\n")
    );
    container.table.signal(1, KILL);
    container.settle();
    assert_eq!([1, exec].map(|session| container.ran(session).code), [Some(137); 2]);
}

#[test]
fn a_trap_interrupts_wait_but_not_a_foreground_command() {
    for (pause, seconds) in [("sleep 10 & wait $!", 0), ("sleep 10", 7)] {
        let mut container = started(&format!("trap 'exit 5' TERM; while true; do {pause}; done"));
        assert!(container.forward(86_403) < 5, "{pause}");
        container.table.signal(1, TERM);
        container.settle();
        assert_eq!(
            container.progress.wake_at.map_or(0, |time| time - container.now),
            seconds * SECOND
        );
        container.forward(seconds);
        assert_eq!(container.ran(1).code, Some(5));
    }
}

#[test]
fn a_parked_loop_notices_a_file_in_the_iteration_that_it_would_have_reached() {
    let mut container = started("until [ \"$(cat go 2>/dev/null)\" = now ]; do sleep 7; done");
    assert!(container.forward(7002) < 5);
    assert!(container.progress.watches_files && !container.progress.is_busy);
    container.start("echo now >go");
    assert_eq!(container.progress.wake_at, Some(7007 * SECOND));
    container.forward(5);
    assert_eq!(container.ran(1).code, Some(0));
}

#[test]
fn a_loop_without_a_pause_is_busy_for_free() {
    let mut container = started("while [ ! -f stop ]; do :; done");
    assert_eq!((container.progress.is_busy, container.progress.wake_at), (true, None));
    container.start("touch stop");
    assert_eq!(container.ran(1).code, Some(0));
}

#[test]
fn loops_that_make_progress_are_not_parked() {
    for script in [
        "yes | head -n 30 | while read x; do sleep 1; done",
        "while :; do echo y; done | head -n 30",
        "end=$(($(date +%s) + 30)); while [ $(date +%s) -lt $end ]; do sleep 1; done",
        "sleep 30 & while kill -0 $! 2>/dev/null; do sleep 1; done",
        "(sleep 30; touch f) & until [ -f f ]; do sleep 1; done",
        "until [ $(echo $((RANDOM % 50))) = 0 ]; do :; done",
        "set -- a a a a a a; while shift; do :; done",
        "! timeout 30 sh -c 'while :; do :; done'",
    ] {
        assert_eq!(run(script).code, Some(0), "{script}");
    }
}

#[test]
fn a_terminal_prompts_and_survives_errors() {
    let mut container = Container::serving();
    let session = container.spawn(&["sh"], Stdin::Terminal);
    assert_eq!(
        type_text(&mut container, session, "cat <<E\na\nE\necho \\\n'b\n'\n").stdout,
        "a\nb\n\n"
    );
    let prompts = container.events.iter().filter_map(|event| {
        let Event::Prompt { continuation, .. } = event else { return None };
        Some(if *continuation { '>' } else { '$' })
    });
    assert_eq!(prompts.collect::<String>(), "$>>$>>$");
    for (line, status) in
        [("fi", 2), ("{ echo ${x?}; } >f", 2), ("echo $(perl) >f", 126), ("nosuch", 127)]
    {
        let ran = type_text(&mut container, session, &format!("{line} && echo no\necho $?\n"));
        assert_eq!(ran.stdout, format!("{status}\n"), "{line}");
    }
    type_text(&mut container, session, "cat >f\nb\n");
    assert!(
        container.table.is_reading_stdin(session)
            && !container.table.is_waiting_for_command(session)
    );
    for code in [None, Some(0)] {
        container.table.close_stdin(session);
        container.settle();
        assert_eq!(container.ran(session).code, code);
    }
}

#[test]
fn ctrl_c_ends_the_line_and_spares_background_jobs() {
    let mut container = Container::new();
    container.spawn(&["sh"], Stdin::Terminal);
    type_text(&mut container, 1, "sleep 99 | cat &\n");
    for line in [
        "sleep 9",
        "while :; do :; done",
        "read x",
        "x=$(cat)",
        "if true",
        "wait",
        "yes >/dev/null",
    ] {
        type_text(&mut container, 1, &format!("{line}; echo no\n"));
        container.table.interrupt(1);
        assert_eq!(type_text(&mut container, 1, "echo $?\n").stdout, "130\n", "{line}");
        assert_eq!(container.table.process_count(), 3);
    }
    assert!(type_text(&mut container, 1, "jobs; kill %1\n").stdout.ends_with(" sleep 99 | cat\n"));
    assert_eq!(container.table.process_count(), 1);
}

#[test]
fn ctrl_c_ends_a_script_that_is_pid_1_unless_it_is_trapped() {
    for (script, ends) in [
        ("while :; do sleep 9; done", true),
        ("trap : INT; while :; do sleep 9; done", false),
        ("exec sleep 9", false),
    ] {
        let mut container = Container::new();
        container.spawn(&["sh", "-c", script], Stdin::Terminal);
        type_text(&mut container, 1, "");
        container.table.interrupt(1);
        type_text(&mut container, 1, "");
        assert_eq!(container.table.has_processes(1), !ends, "{script}");
    }
}

#[test]
fn external_programs_work_in_pipes_and_can_be_cancelled() {
    let mut container =
        started("echo $(echo in | kubectl apply | tr a-z A-Z); timeout 2 kubectl wait");
    let Some(Event::External { pid, .. }) = container.events.pop() else { panic!("not started") };
    assert_eq!(container.table.external_stdin(pid), (b"in\n".to_vec(), true));
    container.table.external_output(pid, Stream::Stdout, b"out\n");
    container.table.external_exit(pid, 0);
    container.forward(2);
    assert_eq!((container.ran(1).stdout.as_str(), container.ran(1).code), ("OUT\n", Some(143)));
    assert_eq!(
        container.events.iter().filter(|event| matches!(event, Event::Cancelled { .. })).count(),
        1
    );
}
