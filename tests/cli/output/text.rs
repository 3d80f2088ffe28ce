//! Escaping of control characters, ids and names from user files in all output.

use std::path::{Path, PathBuf};

use prova_course::embedded_assets;
use prova_ui_texts::escaping::{escape_unprintable, shell_quote, unescape_printable_json};
use prova_ui_texts::output_files::OutputFileText;
use serde_json::{Value, json};

use super::{
    assert_bash_exit_code, assert_exit_code, command, file_names, read, stderr_text, stdout_text,
    test_dir, write_file,
};

/// Text that must be escaped: a window title sequence, a colour sequence that Prova also uses, the
/// single-character CSI, DEL, a carriage return, a bidirectional override and isolate, a line separator, and
/// a character that XML forbids.
const CONTROL_CHARS: &str =
    "a\u{1b}]0;t\u{7}\u{1b}[1m\u{9b}5m\u{7f}\r\u{202e}\u{2066}\u{2028}\u{ffff}z";

#[track_caller]
fn assert_escaped(text: &str, context: &str) {
    let found = text.chars().find(|ch| CONTROL_CHARS.contains(*ch) && !ch.is_ascii_graphic());
    assert_eq!(found, None, "{context}");
}

/// A file name that contains all the characters of `CONTROL_CHARS` that the file system allows.
fn name_with_control_chars() -> String {
    let is_legal = |ch: &char| cfg!(target_os = "linux") || (' '..'\u{ffff}').contains(ch);
    format!("file{}.ron", CONTROL_CHARS.chars().filter(is_legal).collect::<String>())
}

/// On Windows, replaces single quotes with the double quotes that Prova uses there in suggested commands.
fn with_native_quotes(text: &str) -> String {
    text.replace('\'', if cfg!(windows) { "\"" } else { "'" })
}

fn stderr_of(args: &str, dir: &Path) -> String {
    stderr_text(&command(&format!("prova {args}"), dir).output().unwrap())
}

fn dir_with_control_chars(name: &str) -> PathBuf {
    let dir = test_dir(name);
    let text = CONTROL_CHARS.escape_default();
    let scenario = format!(
        r#"(title: "{text}", notes: "{text}", until: "20s", apply: ["pod.json"],
            cluster: (nodes: [(name: "n", count: 2)]),
            steps: [(at: "5s", do: cordon("n2"), note: "{text}")],
            expect: [eventually(that: exists("pod/web"), note: "{text}")],
            bookmarks: [(name: "mark", at: "10s", note: "{text}")])"#
    );
    let pod = json!({
        "apiVersion": "v1", "kind": "Pod",
        "metadata": {"name": "web", "annotations": {"note": CONTROL_CHARS}},
        "spec": {"containers": [{"name": "web", "image": format!("nginx{CONTROL_CHARS}")}]},
    });
    write_file(&dir, "nasty.ron", &scenario);
    write_file(&dir, "pod.json", &escape_unprintable(&pod.to_string()));
    write_file(&dir, &name_with_control_chars(), &scenario);
    dir
}

#[test]
fn output_messages_have_english_and_turkish_text() {
    prova_ui_texts::assert_all_keys_translated::<OutputFileText>();
}

#[test]
fn control_characters_from_files_never_reach_the_output() {
    let (dir, name) = (dir_with_control_chars("controls"), name_with_control_chars());
    for args in [
        "run nasty.ron -v",
        "run nasty.ron --plain",
        "run nasty.ron --json",
        "run nasty.ron --trace -",
        format!("run '{name}'").as_str(),
        format!("check '{name}'").as_str(),
        "sweep nasty.ron --seeds 1..2",
        "compare nasty.ron green.ron",
        "explain nasty.ron --at 15s /registry/pods/default/web",
        "frame nasty.ron --at 15s --size 200x40",
        "frame nasty.ron --at 15s --form plain",
        "frame nasty.ron --at 15s --form svg",
        "dashboard nasty.ron --at 15s --plain",
    ] {
        let output = assert_exit_code(0, &format!("prova {args}"), &dir);
        assert_escaped(&(stdout_text(&output) + &stderr_text(&output)), args);
    }
    let escaped = if name.contains('\u{1b}') { r"\u001b" } else { r"\u009b" };
    for args in [format!("run '{name}x'"), format!("'{name}'"), format!("new '{name}'")] {
        let stderr = stderr_of(&args, &dir);
        assert!(stderr.contains(escaped), "{stderr}");
        assert_escaped(&stderr, &args);
    }
}

#[test]
fn color_codes_are_escaped_only_if_they_come_from_input() {
    let dir = dir_with_control_chars("colours");
    let text = stdout_text(&assert_exit_code(0, "prova run nasty.ron -v --color always", &dir));
    assert!(text.contains("\u{1b}[94m✔\u{1b}[0m"), "{text}");
    assert!(text.contains(r"a\u001b]0;t\u0007\u001b[1m\u009b5m"), "{text}");
}

#[test]
fn escaped_control_characters_round_trip_in_json_and_recordings() {
    let dir = dir_with_control_chars("json");
    let report = stdout_text(&assert_exit_code(0, "prova run nasty.ron --json --trace t", &dir));
    assert_eq!(serde_json::from_str::<Value>(&report).unwrap()["title"], CONTROL_CHARS);
    assert_escaped(&read(&dir, "t"), "the trace");
    assert_exit_code(0, "prova replay t", &dir);
    let line = json!([CONTROL_CHARS, r"\u009b", "\\\u{9b}", "\\", "\\uğğğ"]).to_string();
    assert_eq!(unescape_printable_json(&escape_unprintable(&line)), line);
}

#[test]
#[cfg_attr(windows, ignore = "needs a POSIX shell")]
fn suggested_command_can_be_pasted_into_a_shell() {
    let dir = test_dir("pasted");
    for name in ["a b;c.ron", "it's $(this).ron", "-dash.ron", "line\nbreak\u{1b}'\\.ron"] {
        let line = format!("prova new -- {}", shell_quote(name));
        let stderr = stderr_text(&assert_bash_exit_code(0, &line, &dir));
        assert!(dir.join(name).is_file(), "{name}");
        let (_, argument) = stderr.trim_end().split_once("prova run ").unwrap();
        assert_bash_exit_code(0, &format!("prova check {argument}"), &dir);
    }
}

#[test]
fn suggested_command_has_the_quotes_of_the_platform() {
    let dir = test_dir("quoted");
    for (args, proposed) in [
        ("new 'a b;c.ron'", "prova run 'a b;c.ron'"),
        ("new -- -dash.ron", "prova run ./-dash.ron"),
        ("'a b;c.ron'", "prova run 'a b;c.ron'"),
        ("run 'https://example.invalid/a?b&c'", "curl -L 'https://example.invalid/a?b&c' |"),
    ] {
        let stderr = stderr_of(args, &dir);
        assert!(stderr.contains(&with_native_quotes(proposed)), "{stderr}");
    }
}

/// Writes a course that contains a copy of a built-in exercise, using the given folder and ID.
fn write_course(dir: &Path, folder: &str, id: &str) {
    let built_in = "14-b-alarmi-kisalt";
    for file in ["exercise.ron", "start.ron", "solution.ron", "text.md"] {
        let text = embedded_assets::text(&embedded_assets::exercise_file_path(built_in, file))
            .unwrap()
            .replace(built_in, id);
        let text = if file == "text.md" { format!("{text}{CONTROL_CHARS}\n") } else { text };
        write_file(
            dir,
            &format!("course/{}", embedded_assets::exercise_file_path(folder, file)),
            &text,
        );
    }
}

#[test]
fn exercise_id_cannot_cause_path_traversal() {
    let dir = test_dir("ids");
    write_course(&dir, "99-a b;c", "../../outside");
    write_file(&dir, "desk/.keep", "");
    let before = file_names(&dir);
    let learn = "prova learn --course ../course 99-a";
    let workspace = dir.join("desk");
    let text = stdout_text(&assert_exit_code(1, &format!("{learn} --once"), &workspace));
    assert_eq!(file_names(&dir), before);
    assert_eq!(file_names(&dir.join("desk/alistirmalar")), ["99-a b;c"]);
    assert!(text.contains(&with_native_quotes("prova learn '99-a b;c' --hint")), "{text}");
    assert!(text.contains(r"\u202e"), "{text}");
    assert_escaped(&text, "the task");
    let verified =
        stdout_text(&assert_exit_code(1, &format!("{learn} --verify --seeds 1"), &workspace));
    assert!(verified.contains("differs from the id ../../outside"), "{verified}");
}
