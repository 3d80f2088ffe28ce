//! Invalid destinations and write failures for recordings, new scenarios and stdout.

use std::fs::File;

use super::{
    MANIFEST, assert_bash_exit_code, assert_exit_code, assert_exits, command, file_contains,
    file_names, read, stderr_text, stdout_text, test_dir, wait_until, write_file,
};
use crate::links::symlink;

#[test]
fn recording_never_overwrites_other_file_types() {
    let dir = test_dir("other-kinds");
    write_file(&dir, "report.json", r#"{"schema":"prova.report/1"}"#);
    write_file(&dir, "later.jsonl", r#"{"prova":"recording","v":99}"#);
    std::fs::hard_link(dir.join("web.yaml"), dir.join("hard")).unwrap();
    let mut cases = vec![
        ("green.ron", "an input of this run"),
        ("./green.ron", "an input of this run"),
        ("web.yaml", "not a Prova recording"),
        ("hard", "not a Prova recording"),
        ("report.json", "not a Prova recording"),
        ("later.jsonl", "format version 99"),
    ];
    if cfg!(unix) {
        symlink(&dir.join("web.yaml"), &dir.join("soft"));
        cases.push(("soft", "not a Prova recording"));
    }
    for (name, reason) in cases {
        let before = read(&dir, name);
        for option in ["--trace", "--record"] {
            let stderr = stderr_text(&assert_exit_code(
                6,
                &format!("prova run green.ron {option} {name}"),
                &dir,
            ));
            assert!(stderr.contains(reason) && stderr.contains(option), "{stderr}");
            assert_eq!(read(&dir, name), before);
        }
    }
    assert_exit_code(6, "prova run green.ron --trace t --record web.yaml", &dir);
    assert!(!dir.join("t").exists());
}

#[test]
#[cfg_attr(
    not(target_os = "linux"),
    ignore = "needs symbolic links, Unix permissions and GNU stat"
)]
fn overwriting_a_recording_preserves_symlinks_and_permissions() {
    let dir = test_dir("own-kind");
    assert_bash_exit_code(
        0,
        "touch t && chmod 600 t && ln -s t link && prova run -q green.ron --trace t",
        &dir,
    );
    assert_bash_exit_code(
        0,
        "prova run -q green.ron --seed 7 --record link && prova replay t",
        &dir,
    );
    assert!(file_contains(&dir, "t", r#""seed":7"#) && dir.join("link").is_symlink());
    assert_eq!(stdout_text(&assert_bash_exit_code(0, "stat -c %a t", &dir)), "600\n");
}

#[test]
fn trace_and_recording_cannot_share_a_path() {
    let dir = test_dir("same-place");
    for (trace, record) in [("t", "t"), ("t", "./t"), ("-", "-")] {
        let line = format!("prova run green.ron --trace {trace} --record {record}");
        assert_exit_code(2, &line, &dir);
    }
    assert!(!dir.join("t").exists());
}

#[test]
#[cfg_attr(not(target_os = "linux"), ignore = "needs symbolic links and /dev")]
fn trace_and_recording_share_no_link_or_device() {
    let dir = test_dir("same-device");
    assert_bash_exit_code(0, "ln -s t link", &dir);
    for (trace, record) in [("link", "t"), ("-", "/dev/stdout")] {
        let line = format!("prova run green.ron --trace {trace} --record {record}");
        assert_exit_code(2, &line, &dir);
    }
    assert!(!dir.join("t").exists());
}

#[test]
fn all_outputs_may_go_to_the_null_device() {
    let dir = test_dir("null-device");
    let file_count = || std::fs::read_dir(&dir).unwrap().count();
    let before = file_count();
    let (null, alias) = if cfg!(windows) { ("NUL", "nul") } else { ("/dev/null", "/dev/./null") };
    let line = format!("prova run green.ron --trace {null} --record {null} --junit {alias}");
    let output = assert_exit_code(0, &line, &dir);
    assert!(stdout_text(&output).contains("1/1"), "{}", stdout_text(&output));
    assert_eq!(file_count(), before);
}

#[test]
fn streamed_recording_is_not_mixed_with_other_output() {
    let dir = test_dir("streams");
    assert_exit_code(0, "prova run green.ron --trace whole", &dir);
    for line in ["prova run green.ron --trace -", "prova run green.ron --json --trace -"] {
        assert_exits(0, command(line, &dir).stdout(File::create(dir.join("t")).unwrap()), "");
        assert!(read(&dir, "t") == read(&dir, "whole"), "{line}");
    }
    assert!(
        stderr_text(&assert_exit_code(1, "prova run red.ron --record -", &dir))
            .contains("dokuz kopya")
    );
}

#[test]
#[cfg_attr(not(target_os = "linux"), ignore = "needs /dev/fd and FIFOs")]
fn recording_streams_to_descriptors_and_named_pipes() {
    let dir = test_dir("descriptors");
    assert_bash_exit_code(0, "prova run green.ron --trace whole && mkfifo fifo", &dir);
    for redirect in [
        "--trace /dev/stdout | cat >t",
        "--trace t >t",
        "--trace /dev/fd/3 3>t",
        "--trace fifo & cat fifo >t; wait $!",
    ] {
        assert_bash_exit_code(0, &format!("prova run green.ron {redirect}"), &dir);
        assert!(read(&dir, "t") == read(&dir, "whole"), "{redirect}");
    }
}

#[test]
#[cfg_attr(not(target_os = "linux"), ignore = "needs the limit on file sizes of `ulimit`")]
fn failed_write_leaves_files_unchanged() {
    let dir = test_dir("no-room");
    assert_exit_code(0, "prova run -q green.ron --record t", &dir);
    write_file(
        &dir,
        "course/scenarios/big.ron",
        r#"(title: "big", apply: ["manifests/big.yaml"])"#,
    );
    let big = format!("{MANIFEST}{}", "# filler\n".repeat(500));
    write_file(&dir, "course/scenarios/manifests/big.yaml", &big);
    let before = (file_names(&dir), read(&dir, "t"));
    for line in [
        "prova run -q green.ron --trace t",
        "prova run -q green.ron --trace u",
        "prova new deep/down/a.ron",
        "prova new deep/a.ron --from big --course course",
    ] {
        let stderr = stderr_text(&assert_bash_exit_code(6, &format!("ulimit -f 1; {line}"), &dir));
        assert!(stderr.contains("cannot be written"), "{stderr}");
        assert_eq!((file_names(&dir), read(&dir, "t")), before, "{line}");
    }
}

#[test]
fn killed_run_keeps_the_previous_recording_and_leaves_no_files() {
    let dir = test_dir("killed");
    assert_exit_code(0, "prova run -q green.ron --record t", &dir);
    let stdout = File::create(dir.join("said")).unwrap();
    let before = (file_names(&dir), read(&dir, "t"));
    let mut run =
        command("prova run green.ron --until 20h --trace t", &dir).stdout(stdout).spawn().unwrap();
    wait_until(|| file_contains(&dir, "said", "web"));
    run.kill().unwrap();
    run.wait().unwrap();
    // Wait on Windows, which deletes a file only when its last handle closes, possibly after the process
    // exits.
    wait_until(|| !cfg!(windows) || file_names(&dir) == before.0);
    assert!((file_names(&dir), read(&dir, "t")) == before);
}

/// Returns a file to which every write fails, and the error text that Prova prints for it. Windows has no
/// `/dev/full`, so a read-only handle is used there.
fn unwritable_file(dir: &std::path::Path) -> (File, &'static str) {
    if cfg!(windows) {
        (File::open(dir.join("web.yaml")).unwrap(), "permission is denied")
    } else {
        (File::create("/dev/full").unwrap(), "there is no space")
    }
}

#[test]
#[cfg_attr(not(any(target_os = "linux", windows)), ignore = "needs /dev/full")]
fn stdout_write_failure_exits_with_6() {
    let dir = test_dir("full");
    assert_exit_code(0, "prova run -q green.ron --record t", &dir);
    for args in [
        "run green.ron",
        "run red.ron --json",
        "replay t",
        "sweep green.ron --seeds 1..2 --csv",
        "compare green.ron red.ron",
        "explain P0001",
        "check green.ron",
        "frame green.ron --form svg",
        "dashboard green.ron --plain",
        "new a.ron",
        "learn --list",
        "quiz",
        "completions bash",
        "--help",
        "--version",
    ] {
        let (file, reason) = unwritable_file(&dir);
        let output = assert_exits(6, command(&format!("prova {args}"), &dir).stdout(file), "");
        let stderr = stderr_text(&output);
        assert!(stderr.contains(&format!("standard output: {reason}")), "{args}: {stderr}");
    }
    let (file, _) = unwritable_file(&dir);
    assert_exits(6, command("prova run green.ron --trace -", &dir).stdout(file), "");
}

#[test]
fn closed_pipe_does_not_change_the_exit_code() {
    let dir = test_dir("closed");
    for (expected, args) in [(1, "run red.ron"), (1, "run red.ron --json"), (0, "run green.ron")] {
        // The program starts after the pipe is closed.
        let (reader, writer) = std::io::pipe().unwrap();
        drop(reader);
        assert_exits(expected, command(&format!("prova {args}"), &dir).stdout(writer), "");
    }
}

#[test]
fn saving_a_scenario_requires_the_ron_extension() {
    let dir = test_dir("endings");
    let before = file_names(&dir);
    for name in ["x.yaml", "x.json", "x"] {
        assert!(
            stderr_text(&assert_exit_code(2, &format!("prova new {name}"), &dir))
                .contains("`x.ron`")
        );
        assert_eq!(file_names(&dir), before);
    }
    let mut dashboard = command("prova dashboard green.ron --at 9s", &dir);
    let output = assert_exits(0, &mut dashboard, ":do cordon(\"n1\")\n:save x.yaml\n");
    assert!(stdout_text(&output).contains("`x.ron`"));
    assert!(!dir.join("x.yaml").exists());
}

#[test]
#[cfg_attr(not(target_os = "linux"), ignore = "needs the limit on file sizes of `ulimit`")]
fn dashboard_reports_a_failed_session_save() {
    let dir = test_dir("unkept");
    let typed = r#"ulimit -f 0; echo ':do cordon("n1")' | prova dashboard green.ron --at 9s"#;
    assert!(
        stderr_text(&assert_bash_exit_code(6, typed, &dir)).contains("the session is not kept")
    );
}

#[test]
fn checking_embedded_book_fails_when_tmpdir_does_not_exist() {
    let mut check = command("prova book check", &test_dir("built-in-book"));
    check.env(if cfg!(windows) { "TMP" } else { "TMPDIR" }, "no-such-folder");
    let stderr = stderr_text(&assert_exits(6, &mut check, ""));
    assert!(
        stderr.contains("using the built-in book") && stderr.contains("no-such-folder"),
        "{stderr}"
    );
}

#[cfg(feature = "book")]
#[test]
fn book_build_does_not_overwrite_unrelated_files() {
    let dir = test_dir("book");
    write_file(&dir, "book/src/SUMMARY.md", "# Summary\n");
    write_file(&dir, "target/book/notes.txt", "mine");
    let stderr = stderr_text(&assert_exit_code(6, "prova book build", &dir));
    assert!(stderr.contains("other than a built book"), "{stderr}");
    assert_eq!(read(&dir, "target/book/notes.txt"), "mine");
}
