//! Compares the shell's output with the output that `.ci/record-busybox` recorded from Debian's `busybox sh`.

use prova_shell::{NetworkReply, NetworkRequest, Stdin};

use crate::harness::Container;
use crate::network_commands::serve;

/// Identifies a script whose result is known to differ from BusyBox: it writes to one file through two
/// descriptors. In BusyBox each descriptor has its own offset, whereas in Prova both append.
const KNOWN_DIFFERENCE: &str = "cat out\n} >out";

/// Simulates the loopback server that `.ci/record-busybox` runs during recording.
pub(crate) fn loopback(request: &NetworkRequest) -> NetworkReply {
    let address = "127.0.0.1".to_owned();
    if let NetworkRequest::Connect { port: 80, .. } = request {
        return NetworkReply::Connected { address };
    }
    let NetworkRequest::Http { port: 80, method, path, headers, .. } = request else {
        return NetworkReply::Refused { address };
    };
    let tea = headers.iter().find(|(name, _)| name == "X-Tea").map_or("", |(_, value)| value);
    let body = format!("{method} {path} {tea}\n").into_bytes();
    let headers = vec![
        ("Location".into(), "/moved".into()),
        ("Content-Length".into(), body.len().to_string()),
    ];
    NetworkReply::Http { address, status: path[1..].parse().unwrap_or(200), headers, body }
}

#[test]
fn generated_scripts_give_the_output_and_exit_code_of_busybox() {
    let cases: Vec<_> =
        include_str!("answers.txt").trim_end().split("\n#### script\n").skip(1).collect();
    // Prova's builtins print no line number in their error messages, so remove the line numbers before
    // comparing.
    let line_number = regex_lite::Regex::new(r"(?m)^(sh: \w+: )line \d+: ").unwrap();
    let mut differences = Vec::new();
    for case in &cases {
        let (script, expected) = case.split_once("\n#### stdout\n").unwrap();
        let mut container = Container::serving();
        let argv = ["env", "URL=http://127.0.0.1:80", "CLOSED=81", "sh", "-c", script];
        let session = container.spawn(&argv, Stdin::Closed);
        let ran = serve(&mut container, session, &loopback);
        let end = ran
            .not_simulated
            .map_or(ran.code.unwrap_or(-1).to_string(), |what| format!("{what:?}"));
        let actual = format!("{}\n#### stderr\n{}\n#### exit {end}", ran.stdout, ran.stderr)
            .replace('\r', "␍");
        if script.contains(KNOWN_DIFFERENCE) {
            assert_ne!(actual, expected, "the known difference is gone");
        } else if actual != line_number.replace_all(expected, "$1") {
            differences.push(format!("{script}\nbusybox: {expected:?}\n  prova: {actual:?}\n\n"));
        }
    }
    assert!(cases.len() >= 500);
    assert!(
        differences.is_empty(),
        "{}{} of {} differ",
        differences.concat(),
        differences.len(),
        cases.len()
    );
}
