//! Compares the shell with the output of dash, BusyBox's shell and bash, recorded by `.ci/record-shells`.

use prova_shell::{Dialect, Event, Flavour, GuessKind, Stdin, signals};

use crate::harness::Container;

const DASH: Dialect = Dialect::Dash { has_pipefail: Some(false) };
const SHELLS: [(&str, Dialect, Flavour); 3] = [
    ("sh", DASH, Flavour::Gnu),
    ("sh", Dialect::Ash, Flavour::Busybox),
    ("bash", DASH, Flavour::Gnu),
];

/// Starts a script like a container's command, probe or hook: unknown results are replaced by assumptions.
fn start(container: &mut Container, shell: &str, script: &str) -> u32 {
    let session = container.spawn(&[shell, "-c", script], Stdin::Closed);
    container.table.assume_unknown_results(session);
    container.forward(10);
    session
}

fn is_not_simulated(container: &Container) -> bool {
    container
        .events
        .iter()
        .any(|event| matches!(event, Event::NotSimulated { .. } | Event::Skipped { .. }))
}

/// The exit code and the output, or `None` if the shell reported them as unknown.
fn answer((shell, dialect, flavour): (&str, Dialect, Flavour), script: &str) -> Option<String> {
    let mut container = Container { dialect, flavour, is_minimal: true, ..Container::serving() };
    let session = start(&mut container, shell, &script.replace('⏎', "\n").replace('␍', "\r"));
    let ran = container.ran(session);
    let output = ran.stdout.replace('\n', "⏎").replace('\t', "␉").replace('\r', "␍");
    (!is_not_simulated(&container) && !output.contains('…'))
        .then(|| format!("{} {output}", ran.code.unwrap_or(-1)))
}

#[test]
fn scripts_agree_with_the_real_shells_or_are_not_simulated() {
    // Counts of (all runs, runs not simulated), first for ordinary scripts, then for erroneous ones.
    let (mut counts, mut differences) = ([(0, 0); 2], String::new());
    for line in include_str!("dialects.txt").lines().skip(1) {
        let [kind, script, answers @ ..] = &line.split('\t').collect::<Vec<_>>()[..] else {
            panic!("{line}")
        };
        let mut expected = "";
        for (shell, recorded) in SHELLS.into_iter().zip(answers) {
            expected = if *recorded == "=" { expected } else { recorded };
            let count = &mut counts[usize::from(*kind != "posix" && *kind != shell.0)];
            count.0 += 1;
            match answer(shell, script) {
                None => count.1 += 1,
                Some(actual) if actual == expected => {}
                Some(actual) => {
                    differences +=
                        &format!("{script}\n  {shell:?}: {expected:?}, Prova: {actual:?}\n")
                }
            }
        }
    }
    println!("runs and not simulated: ordinary {:?}, mistakes {:?}", counts[0], counts[1]);
    assert!(differences.is_empty(), "{differences}");
    assert!(counts[0].0 + counts[1].0 >= 3 * 300, "{counts:?}");
    assert!(counts.iter().all(|(runs, unknown)| unknown * 10 <= *runs), "{counts:?}");
}

#[test]
fn an_unknown_shell_accepts_bash_syntax_as_an_assumption() {
    let mut container = Container::new();
    start(&mut container, "sh", "x=1\n[[ a == a ]] && cat <<< yes");
    assert_eq!(container.ran(1).stdout, "yes\n");
    assert!(
        container
            .events
            .iter()
            .any(|event| matches!(event, Event::Assumed { guess, .. } if guess.subject == "[["))
    );
}

#[test]
fn sigterm_stops_pid_1_only_where_the_real_shell_stops() {
    for ((shell, dialect, flavour), script, code, output) in [
        (SHELLS[0], "timeout 100 sleep 99", None, ""),
        (SHELLS[1], "timeout 100 sleep 99", None, ""),
        (SHELLS[2], "timeout 100 sleep 99", Some(143), ""),
        (SHELLS[0], "trap 'echo bye' EXIT; sleep 99", None, ""),
        (SHELLS[2], "trap 'echo bye' EXIT; sleep 99", Some(143), "bye\n"),
    ] {
        let mut container = Container { dialect, flavour, ..Container::new() };
        start(&mut container, shell, script);
        container.table.signal(1, signals::TERM);
        container.forward(1);
        let ran = container.ran(1);
        assert_eq!((ran.code, ran.stdout.as_str()), (code, output), "{shell} {dialect:?} {script}");
    }
}

#[test]
fn a_limit_of_the_simulator_does_not_end_a_containers_script() {
    for script in [
        "for i in $(seq 200); do sleep 1 & done; wait",
        "f() { f; }; f",
        "x=a; while :; do x=$x$x; done",
        "cat /dev/zero",
        "printf %9999999s a",
    ] {
        let mut container = Container::new();
        start(&mut container, "sh", script);
        assert!(is_not_simulated(&container) && container.ran(1).code.is_none(), "{script}");
    }
    let mut container = Container::new();
    start(&mut container, "sh", "i=0; while [ $i -lt 1000000 ]; do i=$((i+1)); done");
    let is_slow = |event: &Event| matches!(event, Event::Assumed { guess, is_decisive: true, .. } if guess.kind == GuessKind::Duration);
    assert!(container.events.iter().any(is_slow));
}

#[test]
fn with_shared_processes_only_a_kill_of_a_child_is_simulated() {
    for (script, is_simulated) in
        [("sleep 9 & kill $!", true), ("kill -HUP 7", false), ("kill 1", false)]
    {
        let mut container = Container { shares_processes: true, ..Container::new() };
        start(&mut container, "sh", script);
        assert_eq!(!is_not_simulated(&container), is_simulated, "{script}");
    }
}
