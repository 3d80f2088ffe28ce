//! Tests that the shell enforces its resource limits and handles arbitrary input.

use proptest::prelude::*;
use prova_shell::Stdin;
use prova_shell::grammar::{SyntaxError, parse_script, quote};
use prova_shell::limits::MAX_PROCESSES;

use crate::harness::{Container, run};

#[test]
fn runaway_scripts_end_with_a_message() {
    for (script, message) in [
        (":(){ :|:& };:; sleep 5", "at most 128 processes"),
        ("f() { echo $(f); }; f", "at most 128 processes"),
        ("cat /dev/zero", "more than 8 MiB of output"),
        ("cat /dev/zero >f", "File too large"),
        ("cat /dev/zero | tar xf -", "at most 8 MiB"),
        ("x=$(cat /dev/zero)", "at most 1 MiB"),
        ("read x </dev/zero", "at most 1 MiB"),
        ("sh </dev/zero", "at most 1 MiB"),
        ("x=a; while :; do x=$x$x; done", "at most 1 MiB"),
        ("set a; while :; do set \"$@\" \"$@\"; done", "at most 1 MiB"),
        ("bash -c 'echo {1..99999999999}'", "at most 1 MiB"),
        ("f() { f; }; f", "nested too deeply"),
        ("x='eval $x'; eval $x", "nested too deeply"),
        ("x=x+x; echo $((x))", "recursion"),
        ("printf %99999999999s a", "out of memory"),
        ("x=$(printf %99999s); echo ${x//*b/}", "too much work"),
    ] {
        let mut container = Container::new();
        container.start(script);
        assert!(container.table.process_count() <= MAX_PROCESSES);
        container.forward(600);
        let ran = container.ran(1);
        assert!(
            ran.code.is_some() && ran.stderr.contains(message),
            "{script}: {:.200}",
            ran.stderr
        );
    }
}

#[test]
fn a_long_computation_takes_virtual_time_and_spares_other_sessions() {
    let mut container = Container::new();
    container.start("i=0; while [ $i -lt 30000 ]; do i=$((i+1)); done; echo $i");
    assert!(container.progress.is_busy);
    let exec = container.start("echo here");
    assert_eq!(container.ran(exec).stdout, "here\n");
    container.forward(600);
    assert_eq!(container.ran(1).stdout, "30000\n");
}

/// Parsed bytes are charged to the step budget, so quadratic parsing would show up as elapsed virtual time.
#[test]
fn a_long_command_on_standard_input_is_read_at_a_linear_cost() {
    for (start, item, end) in [
        ("if true; then\n", "x=1\n", "fi"),
        ("f() {\n", "  if true; then\n    x=1\n  fi\n", "}"),
        ("f() {\n", "cat <<E\n}\nE\n", "}"),
        ("{\n", "# comment\n", ":; }"),
        ("case a in\n", "b) x=1 ;;\n", "esac"),
        (": &&\n", ": &&\n", ":"),
        (": \\\n", "  word \\\n", ""),
        (": '\n", "\"text\n", "'"),
        (": \"\n", "'text\n", "\""),
    ] {
        let mut container = Container::serving();
        let session = container.spawn(&["sh"], Stdin::Open);
        let script = format!("{start}{}{end}\necho end\n", item.repeat(5000));
        container.table.write_stdin(session, script.as_bytes());
        container.settle();
        let ran = container.ran(session);
        assert_eq!((ran.stdout.as_str(), ran.stderr.as_str()), ("end\n", ""), "{item}");
    }
}

#[test]
fn deep_nesting_is_refused() {
    for opening in ["( ", "{ ", "$(", "\"${x:-", "if ", "f() ", "cat <(", "x=($(", "cat <<E\n$("] {
        assert_eq!(parse_script(&opening.repeat(2000)), Err(SyntaxError::TooDeep), "{opening}");
    }
}

const FRAGMENTS: &str = "if then else fi for in do done case esac { } ( ) (( )) [[ ]] [ ] ; ;; & && | || ! < > >> << <<- <<< >& 2 \
    ' \" ` \\ $ $( $(( ${ ${x ${# $' :- # % / : * ? = =~ ~ , .. - -- x x= $x $@ ş 0 -1 f() 9223372036854775807";
const COMMANDS: &str = "echo printf test [ read set shift eval exec exit return break trap wait kill local export unset alias \
    cd command type . let sleep timeout env xargs expr ps which sh bash umask jobs";
const ARGUMENTS: &str = "'' - -- -n -e -c -s -t -u -o -I -l -9 0 1 -1 99999999999999999999 -9223372036854775808 x x=ş ş -ş = ! \\( \\) ] \
    %1 % %*.*d %.1s %ş '\\' '\\xş' $$ $! \"$@\" ${x:1:-5} ${x%?} ${x//?/$x} $((x<<-1)) [ş-]* [[:a {1..3} <&- >&- |cat & echo";

fn one_of(list: &'static str) -> impl Strategy<Value = &'static str> {
    prop::sample::select(list.split(' ').collect::<Vec<_>>())
}

fn fragments() -> impl Strategy<Value = String> {
    prop::collection::vec((one_of(FRAGMENTS), "[ \n]?"), 0..24)
        .prop_map(|parts| parts.into_iter().map(|(text, gap)| text.to_owned() + &gap).collect())
}

fn commands() -> impl Strategy<Value = String> {
    prop::collection::vec((one_of(COMMANDS), prop::collection::vec(one_of(ARGUMENTS), 0..4)), 1..6)
        .prop_map(|lines| {
            lines.into_iter().map(|(name, words)| format!("{name} {}\n", words.join(" "))).collect()
        })
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn the_parser_never_panics(script in prop_oneof![fragments(), ".*"]) {
        for (end, _) in script.char_indices() {
            let _ = (parse_script(&script[..end]), parse_script(&script[end..]));
        }
    }

    #[test]
    fn the_evaluator_never_panics_and_is_deterministic(script in prop_oneof![fragments(), commands()]) {
        let [first, second] = [(); 2].map(|()| {
            let mut container = Container::serving();
            let session = container.spawn(&["bash"], Stdin::Terminal);
            container.table.write_stdin(session, format!("x=şa\n{script}\n").as_bytes());
            container.forward(3);
            container.events
        });
        prop_assert_eq!(first, second);
    }

    #[test]
    fn quoted_text_stays_text(text in prop_oneof![fragments(), "\\PC*"]) {
        prop_assert_eq!(run(&format!("x={}; printf %s \"$x\"", quote(&text))).stdout, text);
    }
}
