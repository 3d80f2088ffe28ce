//! Tests how the course handles stray files, files from other releases and interrupted commands.

use crate::teachers::{run_prova, test_dir, write_file};

const SCENARIO: &str = r#"(title: "t", until: "7s")"#;

#[test]
fn job_file_of_a_later_format_is_left_alone() {
    let (dir, later) = (test_dir("later-job"), r#"{"schema":"prova.job/7"}"#);
    write_file(&dir, "a.ron", SCENARIO);
    write_file(&dir, "out/prova-job.json", later);
    for line in ["sweep a.ron --seeds 1..2 --out out --shard 1/2", "sweep --merge out"] {
        let (code, output) = run_prova(line, &[], &dir);
        assert!(code == 6 && output.contains("prova.job/7"), "{output}");
    }
    assert_eq!(std::fs::read_to_string(dir.join("out/prova-job.json")).expect("it stays"), later);
}

#[test]
fn csv_of_a_sweep_holds_no_error() {
    let dir = test_dir("csv-error");
    write_file(&dir, "a.ron", "(untill: 3)");
    let output = crate::program::command()
        .args(["sweep", "a.ron", "--csv"])
        .current_dir(dir)
        .output()
        .expect("it runs");
    assert!(output.stdout.is_empty() && String::from_utf8_lossy(&output.stderr).contains("untill"));
}

#[test]
fn catalog_skips_hidden_files() {
    let dir = test_dir("hidden-entry");
    write_file(&dir, "a.ron", SCENARIO);
    write_file(&dir, "entries/x.ron", r#"(repositories: ["x/y"])"#);
    write_file(&dir, "entries/._x.ron", "\0");
    assert_eq!(run_prova("check a.ron --catalog entries", &[], &dir).0, 0);
}

#[test]
fn etcdctl_operands_of_the_first_release_load_with_a_warning() {
    let dir = test_dir("old-etcdctl");
    for (line, expected) in [("get 'tis --prefix", 0), ("del -w", 0), ("put k v --nonsense", 3)] {
        let step = format!(r#"(at: "6s", do: etcdctl("{line}"))"#);
        write_file(&dir, "a.ron", &format!(r#"(title: "t", until: "7s", steps: [{step}])"#));
        let (code, output) = run_prova("check a.ron", &[], &dir);
        assert!(code == expected && output.contains("P0531"), "{line}: {output}");
    }
}

#[test]
#[cfg_attr(windows, ignore = "sends a Unix signal")]
fn interrupted_book_command_removes_its_temporary_files() {
    let dir = test_dir("interrupted-book");
    let mut command = crate::program::command();
    command.args(["book", "check"]).current_dir(&dir).env("TMPDIR", &dir);
    let mut child = command.stderr(std::process::Stdio::null()).spawn().expect("it starts");
    let script = r#"until [ -n "$(ls)" ]; do sleep 0.05; done; kill "$0""#;
    let mut shell = std::process::Command::new("sh");
    shell
        .args(["-c", script, &child.id().to_string()])
        .current_dir(&dir)
        .status()
        .expect("a shell");
    assert_eq!(child.wait().expect("it ends").code(), None);
    assert_eq!(std::fs::read_dir(&dir).expect("a folder").count(), 0);
}
