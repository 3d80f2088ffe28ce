//! A loop of requests is stored compactly, and never makes a file that Prova refuses.

use super::{
    assert_exit_code, assert_exits, command, read, stderr_text, stdout_text, test_dir, write_file,
};

const JOURNAL: &str = "alistirmalar/09-x-kasaya-ulasilamiyor/journal.txt";
const REPAIR: &str = r#"kubectl patch service kasa -p '{"spec":{"selector":{"surum":null}}}'"#;

#[test]
fn saved_loop_is_small_and_replays_to_the_same_digest() {
    let dir = test_dir("loop-in-session");
    let script = "kubectl create deployment web --image=nginx\n\
                  kubectl create service nodeport web --tcp=80 --node-port=30080; sleep 20\n\
                  while true; do curl -s n1:30080/a; curl -s n1:30080/b; done > /dev/null &\n\
                  sleep 70; kubectl scale deployment web --replicas=2; sleep 10; kill %1\n";
    let output = assert_exits(0, &mut command("prova shell --save lab.ron", &dir), script);
    assert!(read(&dir, "lab.ron").len() < 5_000, "{}", read(&dir, "lab.ron"));

    let printed = stderr_text(&output);
    let digest = printed.split_once("(digest ").unwrap().1.split_once(')').unwrap().0;
    let replayed = command("prova run lab.ron --quiet", &dir).output().unwrap();
    assert!(stdout_text(&replayed).contains(digest), "{}", stdout_text(&replayed));
}

#[test]
fn journal_with_a_loop_is_small_and_a_long_one_of_an_earlier_release_is_graded() {
    let class = test_dir("loop-in-journal").join("class");
    write_file(&class, "ayse/notes.txt", "");
    let dir = class.join("ayse");
    let script = format!(
        "kubectl port-forward svc/vitrin 8080:80 > /dev/null &\nsleep 2\n\
         while true; do curl -s localhost:8080 > /dev/null; done &\nsleep 30\n{REPAIR}\nkill %2 %1\n"
    );
    type_into_incident(&script, &dir);
    let journal = read(&dir, JOURNAL);
    assert!(journal.len() < 5_000, "{journal}");

    let review = stdout_text(&assert_exit_code(0, "prova learn 09-x --once", &dir));
    let after_repair = review.split_once("kubectl patch service kasa").unwrap().1;
    assert_eq!(after_repair.lines().nth(1).map(str::trim), Some("needed"), "{review}");

    write_file(&dir, JOURNAL, &(journal + &format!("# {}\n", "x".repeat(9 << 20))));
    let table = assert_exit_code(0, "prova grade class 09-x --csv", class.parent().unwrap());
    assert!(stdout_text(&table).contains("ayse,1,1,"), "{}", stdout_text(&table));
}

fn type_into_incident(script: &str, dir: &std::path::Path) {
    let mut child = command("prova learn 09-x --line", dir).spawn().unwrap();
    super::write_to_stdin(&mut child, script);
    child.wait_with_output().unwrap();
}

#[test]
fn loop_in_a_long_session_is_stopped_and_later_writes_are_saved() {
    let dir = test_dir("long-session");
    // These requests lie in the future, so they count without being simulated.
    let body = "x".repeat(1 << 20);
    let step =
        format!(r##"request("POST", "/prova/network", body: r#""{body}""#, again: "1s*130")"##);
    let scenario = format!(r#"(title: "long", until: "900s", steps: [(at: "700s", do: {step})])"#);
    write_file(&dir, "long.ron", &scenario);

    let script = "while true; do curl -s n1:30080; done &\nsleep 5\n\
                  while true; do curl -s n1:30080; done\nkubectl create configmap last\n";
    let output = assert_exits(0, &mut command("prova shell long.ron --save lab.ron", &dir), script);
    let printed = stderr_text(&output);
    assert_eq!(
        printed.matches("the command that sends requests was stopped").count(),
        2,
        "{printed}"
    );
    assert!(read(&dir, "lab.ron").contains("create configmap last"));
    assert_exit_code(0, "prova check lab.ron", &dir);
}
