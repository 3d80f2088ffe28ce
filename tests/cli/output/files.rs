//! Recordings, new scenarios and standard output, where writing is wrong or fails.

use super::{MANIFEST, ends, err, has, names, out, place, put, read, start, until};

#[test]
fn a_recording_replaces_no_other_kind_of_file_by_any_name() {
    let here = place("other-kinds");
    put(&here, "report.json", r#"{"schema":"prova.report/1"}"#);
    put(&here, "later.jsonl", r#"{"prova":"recording","v":99}"#);
    ends(0, "ln -s web.yaml soft && ln web.yaml hard", &here);
    for (name, why) in [
        ("green.ron", "an input of this run"),
        ("./green.ron", "an input of this run"),
        ("web.yaml", "not a Prova recording"),
        ("soft", "not a Prova recording"),
        ("hard", "not a Prova recording"),
        ("report.json", "not a Prova recording"),
        ("later.jsonl", "format version 99"),
    ] {
        let before = read(&here, name);
        for option in ["--trace", "--record"] {
            let said = err(&ends(6, &format!("prova run green.ron {option} {name}"), &here));
            assert!(said.contains(why) && said.contains(option), "{said}");
            assert_eq!(read(&here, name), before);
        }
    }
    ends(6, "prova run green.ron --trace t --record web.yaml", &here);
    assert!(!here.join("t").exists());
}

#[test]
fn a_recording_replaces_a_recording_or_an_empty_file_and_keeps_links_and_permissions() {
    let here = place("own-kind");
    ends(0, "touch t && chmod 600 t && ln -s t link && prova run -q green.ron --trace t", &here);
    ends(0, "prova run -q green.ron --seed 7 --record link && prova replay t", &here);
    assert!(has(&here, "t", r#""seed":7"#) && here.join("link").is_symlink());
    assert_eq!(out(&ends(0, "stat -c %a t", &here)), "600\n");
}

#[test]
fn two_recordings_do_not_share_a_place() {
    let here = place("same-place");
    ends(0, "ln -s t link", &here);
    for (trace, record) in [("t", "t"), ("t", "./t"), ("link", "t"), ("-", "/dev/stdout")] {
        ends(2, &format!("prova run green.ron --trace {trace} --record {record}"), &here);
    }
    assert!(!here.join("t").exists());
    let said = ends(0, "prova run green.ron --trace /dev/null --record /dev/null", &here);
    assert!(out(&said).contains("1/1"), "{}", out(&said));
}

#[test]
fn a_recording_has_a_stream_to_itself() {
    let here = place("streams");
    ends(0, "prova run green.ron --trace whole && mkfifo fifo", &here);
    for way in [
        "--trace - >t",
        "--json --trace - >t",
        "--trace /dev/stdout | cat >t",
        "--trace t >t",
        "--trace /dev/fd/3 3>t",
        "--trace fifo & cat fifo >t; wait $!",
    ] {
        ends(0, &format!("prova run green.ron {way}"), &here);
        assert!(read(&here, "t") == read(&here, "whole"), "{way}");
    }
    assert!(err(&ends(1, "prova run red.ron --record -", &here)).contains("dokuz kopya"));
}

#[test]
fn a_write_without_room_leaves_everything_as_it_was() {
    let here = place("no-room");
    ends(0, "prova run -q green.ron --record t", &here);
    put(&here, "course/scenarios/big.ron", r#"(title: "big", apply: ["manifests/big.yaml"])"#);
    let big = format!("{MANIFEST}{}", "# filler\n".repeat(500));
    put(&here, "course/scenarios/manifests/big.yaml", &big);
    let before = (names(&here), read(&here, "t"));
    for line in [
        "prova run -q green.ron --trace t",
        "prova run -q green.ron --trace u",
        "prova new deep/down/a.ron",
        "prova new deep/a.ron --from big --course course",
    ] {
        let said = err(&ends(6, &format!("ulimit -f 1; {line}"), &here));
        assert!(said.contains("cannot be written"), "{said}");
        assert_eq!((names(&here), read(&here, "t")), before, "{line}");
    }
}

#[test]
fn a_killed_run_leaves_the_former_recording_and_nothing_else() {
    let here = place("killed");
    ends(0, "prova run -q green.ron --record t && touch said", &here);
    let before = (names(&here), read(&here, "t"));
    let mut run = start("exec prova run green.ron --until 20h --trace t >said", &here);
    until(|| has(&here, "said", "web"));
    run.kill().unwrap();
    run.wait().unwrap();
    assert!((names(&here), read(&here, "t")) == before);
}

#[test]
fn results_that_cannot_be_written_end_with_6_and_a_sentence() {
    let here = place("full");
    ends(0, "prova run -q green.ron --record t", &here);
    for words in [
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
        let said = err(&ends(6, &format!("prova {words} >/dev/full"), &here));
        assert!(said.contains("standard output: there is no space"), "{words}: {said}");
    }
    ends(6, "prova run green.ron --trace - >/dev/full", &here);
}

#[test]
fn a_closed_pipe_leaves_the_exit_code_to_the_verdict() {
    let here = place("closed");
    for (wanted, words) in [(1, "run red.ron"), (1, "run red.ron --json"), (0, "run green.ron")] {
        // The program starts when the reader has gone.
        let mut child = start(&format!("read; prova {words}"), &here);
        drop(child.stdout.take());
        assert_eq!(child.wait_with_output().unwrap().status.code(), Some(wanted), "{words}");
    }
}

#[test]
fn a_scenario_is_written_only_under_a_name_that_run_reads_as_one() {
    let here = place("endings");
    let before = names(&here);
    for name in ["x.yaml", "x.json", "x"] {
        assert!(err(&ends(2, &format!("prova new {name}"), &here)).contains("`x.ron`"));
        assert_eq!(names(&here), before);
    }
    let typed = r#"printf ':do cordon("n1")\n:save x.yaml\n' | prova dashboard green.ron --at 9s"#;
    assert!(out(&ends(0, typed, &here)).contains("`x.ron`"));
    assert!(!here.join("x.yaml").exists());
}

#[test]
fn a_dashboard_that_could_not_keep_its_session_says_so() {
    let here = place("unkept");
    let typed = r#"ulimit -f 0; echo ':do cordon("n1")' | prova dashboard green.ron --at 9s"#;
    assert!(err(&ends(6, typed, &here)).contains("the session is not kept"));
}

#[test]
fn outside_a_checkout_the_built_in_book_needs_a_temporary_folder() {
    let said = err(&ends(6, "TMPDIR=no-such-folder prova book check", &place("built-in-book")));
    assert!(said.contains("using the built-in book") && said.contains("no-such-folder"), "{said}");
}

#[cfg(feature = "book")]
#[test]
fn the_book_replaces_only_a_book() {
    let here = place("book");
    put(&here, "book/src/SUMMARY.md", "# Summary\n");
    put(&here, "target/book/notes.txt", "mine");
    let said = err(&ends(6, "prova book build", &here));
    assert!(said.contains("other than a built book"), "{said}");
    assert_eq!(read(&here, "target/book/notes.txt"), "mine");
}
