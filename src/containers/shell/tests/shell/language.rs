//! Tests of the shell language.

use prova_shell::grammar::quote;
use prova_shell::{NotSimulated, Stdin};

use crate::harness::{Container, run};

#[test]
fn scripts_give_the_recorded_answers_of_busybox() {
    let lines: Vec<&str> = include_str!("language.txt").lines().skip(1).collect();
    let mut differences = String::new();
    for case in lines.chunks(2) {
        let ran = run(&case[0].replace('⏎', "\n"));
        let answer = format!("  {} [{}]", ran.code.unwrap_or(-1), ran.stdout.replace('\n', "⏎"));
        if answer != case[1] {
            differences += &format!("{}\n{}\n{answer} {:?}\n", case[0], case[1], ran.stderr);
        }
    }
    assert!(differences.is_empty(), "script, BusyBox, Prova:\n{differences}");
}

#[test]
fn common_features_of_bash_work() {
    for (script, expected) in [
        (
            "echo {1..3} a{b,c}{09..10} {c..a} '{1,2}' {}",
            "1 2 3 ab09 ab10 ac09 ac10 c b a {1,2} {}\n",
        ),
        ("for ((i=0; i<4; i++)); do ((i%2)) && continue; x+=$i; done; cat <<<$x", "02\n"),
        ("sleep 3; { echo $SECONDS $((0 && 1/0)) >&2; } |& cat", "3 0\n"),
        ("[[ a1 =~ ^(a|b)[0-9]$ && ! ( ab == 'a*' ) ]] && echo yes", "yes\n"),
    ] {
        let ran = run(&format!("bash -c {}", quote(script)));
        assert_eq!(ran.stdout, expected, "{script}: {ran:?}");
    }
}

#[test]
fn no_branch_is_taken_on_what_is_not_simulated() {
    for (command, subject) in [
        ("python3 app.py", "python3"),
        ("x=$(echo a | jq .)", "jq"),
        ("echo a | xargs redis-cli", "redis-cli"),
        ("perl & wait", "perl"),
        ("test -f /etc/app.conf", "/etc/app.conf"),
        ("echo /etc/*.conf", "/etc"),
        ("command -v git", "git"),
        ("x=(a b)", "sh NAME=(…)"),
        ("echo ${x[0]}", "sh ${x[0]}"),
        ("read -a x", "read -a"),
    ] {
        let ran = run(&format!(
            "trap 'echo trap' EXIT; echo a; {{ {command}; }} 2>/dev/null && echo yes || echo no"
        ));
        assert_eq!((ran.stdout.as_str(), ran.code), ("a\n", Some(126)), "{command}");
        assert_eq!(ran.not_simulated.unwrap().to_string(), subject);
    }
}

#[test]
fn a_variable_that_the_image_may_set_is_not_taken_as_empty() {
    let mut container = Container::new();
    container.spawn(&["sh", "-c", "unset A; echo $A $b ${C:-c}; echo $JAVA_HOME"], Stdin::Closed);
    container.table.set_unknown_variables(1, &[], true);
    container.settle();
    let ran = container.ran(1);
    assert_eq!((ran.stdout.as_str(), ran.code), ("c\n", None));
    assert!(
        matches!(ran.not_simulated, Some(NotSimulated::Feature { feature, .. }) if feature == "$JAVA_HOME")
    );
    assert!(container.table.is_opaque(1));
}
