//! Control characters, ids and names from users' files in everything that is written.

use std::path::{Path, PathBuf};

use prova::course::embedded_assets;
use prova::texts::escaping::{escape_unprintable, shell_quote, unescape_printable_json};
use prova::texts::output_files::OutputFileText;
use serde_json::{Value, json};

use super::{ends, err, names, out, place, put, read, shell};

/// A window title, one of our own colours, the one-character CSI, DEL, a carriage return, a
/// bidirectional override and isolate, a line separator, and a character that XML forbids.
const NASTY: &str = "a\u{1b}]0;t\u{7}\u{1b}[1m\u{9b}5m\u{7f}\r\u{202e}\u{2066}\u{2028}\u{ffff}z";

#[track_caller]
fn assert_harmless(text: &str, what: &str) {
    let found = text.chars().find(|it| NASTY.contains(*it) && !it.is_ascii_graphic());
    assert_eq!(found, None, "{what}");
}

fn nasty_place(name: &str) -> PathBuf {
    let here = place(name);
    let text = NASTY.escape_default();
    let scenario = format!(
        r#"(title: "{text}", notes: "{text}", until: "20s", apply: ["pod.json"],
            cluster: (nodes: [(name: "n", count: 2)]),
            steps: [(at: "5s", do: cordon("n2"), note: "{text}")],
            expect: [eventually(that: exists("pod/web"), note: "{text}")],
            bookmarks: [(name: "mark", at: "10s", note: "{text}")])"#
    );
    let pod = json!({
        "apiVersion": "v1", "kind": "Pod",
        "metadata": {"name": "web", "annotations": {"note": NASTY}},
        "spec": {"containers": [{"name": "web", "image": format!("nginx{NASTY}")}]},
    });
    put(&here, "nasty.ron", &scenario);
    put(&here, "pod.json", &escape_unprintable(&pod.to_string()));
    put(&here, &format!("file{NASTY}.ron"), &scenario);
    here
}

#[test]
fn messages_about_output_exist_in_both_languages() {
    prova::texts::assert_complete::<OutputFileText>();
}

#[test]
fn no_output_carries_a_control_character_of_a_file() {
    let here = nasty_place("controls");
    for words in [
        "run nasty.ron -v",
        "run nasty.ron --plain",
        "run nasty.ron --json",
        "run nasty.ron --trace -",
        "run file*.ron",
        "check file*.ron",
        "sweep nasty.ron --seeds 1..2",
        "compare nasty.ron green.ron",
        "explain nasty.ron --at 15s /registry/pods/default/web",
        "frame nasty.ron --at 15s --size 200x40",
        "frame nasty.ron --at 15s --form plain",
        "frame nasty.ron --at 15s --form svg",
        "dashboard nasty.ron --at 15s --plain",
    ] {
        let output = ends(0, &format!("prova {words}"), &here);
        assert_harmless(&(out(&output) + &err(&output)), words);
    }
    for words in ["run \"$(echo file*)x\"", "\"$(echo file*)\"", "new file*"] {
        let said = err(&shell(&format!("prova {words}"), &here));
        assert!(said.contains(r"\u001b"), "{said}");
        assert_harmless(&said, words);
    }
}

#[test]
fn our_colours_stay_and_the_same_sequence_in_a_file_does_not() {
    let here = nasty_place("colours");
    let text = out(&ends(0, "prova run nasty.ron --color always", &here));
    assert!(text.contains("\u{1b}[94m✔\u{1b}[0m"), "{text}");
    assert!(text.contains(r"a\u001b]0;t\u0007\u001b[1m\u009b5m"), "{text}");
}

#[test]
fn json_and_recordings_keep_the_values_that_they_escape() {
    let here = nasty_place("json");
    let report = out(&ends(0, "prova run nasty.ron --json --trace t", &here));
    assert_eq!(serde_json::from_str::<Value>(&report).unwrap()["title"], NASTY);
    assert_harmless(&read(&here, "t"), "the trace");
    ends(0, "prova replay t", &here);
    let line = json!([NASTY, r"\u009b", "\\\u{9b}", "\\", "\\uğğğ"]).to_string();
    assert_eq!(unescape_printable_json(&escape_unprintable(&line)), line);
}

#[test]
fn a_proposed_command_can_be_pasted() {
    let here = place("pasted");
    for name in ["a b;c.ron", "it's $(this).ron", "-dash.ron", "line\nbreak\u{1b}'\\.ron"] {
        let said = err(&ends(0, &format!("prova new -- {}", shell_quote(name)), &here));
        assert!(here.join(name).is_file(), "{name}");
        let (_, argument) = said.trim_end().split_once("prova run ").unwrap();
        ends(0, &format!("prova check {argument}"), &here);
    }
    for (words, proposed) in [
        ("'a b;c.ron'", "prova run 'a b;c.ron'"),
        ("run 'https://example.invalid/a?b&c'", "curl -L 'https://example.invalid/a?b&c' |"),
    ] {
        let said = err(&shell(&format!("prova {words}"), &here));
        assert!(said.contains(proposed), "{said}");
    }
}

/// A course with a copy of a built-in exercise in another folder and with another id.
fn course(here: &Path, folder: &str, id: &str) {
    let built_in = "14-b-alarmi-kisalt";
    for file in ["exercise.ron", "start.ron", "solution.ron", "text.md"] {
        let text = embedded_assets::text(&embedded_assets::path_of(built_in, file))
            .unwrap()
            .replace(built_in, id);
        let text = if file == "text.md" { format!("{text}{NASTY}\n") } else { text };
        put(here, &format!("course/{}", embedded_assets::path_of(folder, file)), &text);
    }
}

#[test]
fn an_exercise_lies_in_the_folder_of_its_own_name_whatever_its_id() {
    let here = place("ids");
    course(&here, "99-a b;c", "../../outside");
    put(&here, "desk/.keep", "");
    let before = names(&here);
    let learn = "cd desk && prova learn --course ../course 99-a";
    let text = out(&ends(1, &format!("{learn} --once"), &here));
    assert_eq!(names(&here), before);
    assert_eq!(names(&here.join("desk/alistirmalar")), ["99-a b;c"]);
    assert!(text.contains("prova learn '99-a b;c' --hint"), "{text}");
    assert!(text.contains(r"\u202e"), "{text}");
    assert_harmless(&text, "the task");
    let verified = out(&ends(1, &format!("{learn} --verify --seeds 1"), &here));
    assert!(verified.contains("differs from the id ../../outside"), "{verified}");
}
