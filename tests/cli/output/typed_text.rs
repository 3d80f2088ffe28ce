//! No error and no repeated command deletes the only copy of what a person typed.

use std::path::Path;
use std::process::Output;

use super::{
    assert_exit_code, assert_exits, command, file_contains, file_names, read, stderr_text,
    stdout_text, test_dir, wait_until, write_file, write_to_stdin,
};

/// Creates a Deployment, and edits it.
const EDIT: &str =
    "kubectl create deployment cart --image=nginx:1.27; kubectl edit deployment cart\n";
/// An editor that makes a valid and an invalid change.
const BAD_EDIT: &str =
    "sed 's/nginx:1.27/nginx:1.28/; s/^  replicas: 1/  replicas: -1/' \"$1\" > new";

/// Runs `line` with an editor whose script writes the new text to the file `new`.
#[track_caller]
fn run_with_editor(code: i32, line: &str, script: &str, input: &str, dir: &Path) -> Output {
    write_file(dir, "editor", &format!("{script}\nstatus=$?; cat new > \"$1\"; exit $status\n"));
    let mut prova = command(line, dir);
    for name in ["KUBE_EDITOR", "VISUAL"] {
        prova.env(name, "sh editor");
    }
    assert_exits(code, &mut prova, input)
}

#[test]
fn edited_outputs_are_set_aside_and_unchanged_ones_are_not() {
    let dir = test_dir("edited-outputs");
    write_file(&dir, "names.csv", "Ada Er\n");
    write_file(&dir, "class/ada/notes.txt", "");
    assert_exit_code(1, "prova learn 08-a --once", &dir.join("class/ada"));
    let outputs = [
        ("prova quiz 3 --gift --out quiz.txt", "quiz.txt"),
        ("prova exam names.csv --secret plum --topics services --out codes.csv", "codes.csv"),
        ("prova grade class --out class/grades.csv", "class/grades.csv"),
    ];
    for (line, file) in outputs {
        let copy = format!("{file}.eski");
        assert_exit_code(0, line, &dir);
        assert_exit_code(0, line, &dir);
        assert!(!dir.join(&copy).exists(), "{line}");

        let original = read(&dir, file);
        let edited = format!("{original}\r\n");
        write_file(&dir, file, &edited);
        assert!(stderr_text(&assert_exit_code(0, line, &dir)).contains(&copy), "{line}");
        assert_eq!((read(&dir, file), read(&dir, &copy)), (original, edited));
        assert!(!stderr_text(&assert_exit_code(0, line, &dir)).contains(&copy), "{line}");
    }
}

#[test]
#[cfg_attr(windows, ignore = "needs a POSIX shell as the editor")]
fn invalid_edit_opens_again_with_its_failure_and_can_be_repaired() {
    let dir = test_dir("edit-repaired");
    let editor = format!(
        "if grep -q '^# .*spec.replicas' \"$1\"; then sed 's/replicas: -1/replicas: 2/' \"$1\" > new; else {BAD_EDIT}; fi"
    );
    let input =
        format!("{EDIT}kubectl get deployment cart -o jsonpath={{..image}},{{.spec.replicas}}");
    let output = run_with_editor(0, "prova shell", &editor, &input, &dir);
    assert!(stdout_text(&output).ends_with("edited\nnginx:1.28,2"), "{}", stdout_text(&output));
    assert!(!dir.join(".prova").exists());
}

#[test]
#[cfg_attr(windows, ignore = "needs a POSIX shell as the editor")]
fn rejected_edit_is_stored_in_the_session_and_on_the_disk() {
    let editors = [
        BAD_EDIT,
        "sed 's/nginx:1.27/nginx:1.28/; s/name: cart/name: other/' \"$1\" > new",
        "{ sed 's/nginx:1.27/nginx:1.28/' \"$1\"; echo '}{'; } > new",
    ];
    for editor in editors {
        let dir = test_dir("edit-rejected");
        let input = format!("{EDIT}echo status=$?; grep -c nginx:1.28 /tmp/kubectl-edit-*.yaml");
        let output = run_with_editor(0, "prova shell", editor, &input, &dir);
        assert!(stdout_text(&output).ends_with("status=1\n1\n"), "{}", stdout_text(&output));
        assert!(stderr_text(&output).contains("A copy of your changes has been stored to \"/tmp/"));
        let folder = dir.join(".prova/unsaved-1/tmp");
        assert!(file_contains(&folder, &file_names(&folder)[0], "nginx:1.28"), "{editor}");
    }
}

#[test]
#[cfg_attr(windows, ignore = "needs a POSIX shell as the editor")]
fn text_from_an_editor_survives_an_error() {
    let cases = [
        ("prova shell", "echo typed > new; false", "vi pod.yaml", "pod.yaml"),
        ("prova shell", "echo typed > new", "touch ro; chmod 444 ro; vi ro", "ro.eski"),
        ("prova shell", "echo typed > new; false", EDIT, "kubectl-edit.yaml"),
        ("prova kubectl green.ron -- edit ns default", "echo typed > new", "", "kubectl-edit.yaml"),
    ];
    for (line, editor, input, name) in cases {
        let dir = test_dir("editor-error");
        let copy = format!(".prova/unsaved-1/{name}");
        let output = run_with_editor(1, line, editor, input, &dir);
        assert!(stderr_text(&output).contains(&copy), "{input}: {}", stderr_text(&output));
        assert_eq!(read(&dir, &copy), "typed\n");
    }

    let dir = test_dir("editor-unchanged");
    run_with_editor(1, "prova shell", "cat \"$1\" > new; false", "vi web.yaml", &dir);
    assert!(!dir.join(".prova").exists());
}

#[test]
#[cfg_attr(windows, ignore = "needs a POSIX shell as the editor")]
fn edit_is_kept_only_if_kubectl_does_not_finish() {
    let editor = "sed 's/nginx:1.27/nginx:1.28/' \"$1\" > new";
    for (last_line, is_kept) in [("kill %1", true), ("wait", false)] {
        let dir = test_dir("edit-interrupted");
        let input = format!("{} &\n{last_line}\n", EDIT.trim_end());
        run_with_editor(0, "prova shell", editor, &input, &dir);
        assert_eq!(dir.join(".prova").exists(), is_kept, "{last_line}");
        if is_kept {
            let folder = dir.join(".prova/unsaved-1");
            assert!(file_contains(&folder, &file_names(&folder)[0], "nginx:1.28"));
        }
    }
}

#[test]
fn background_loop_of_saves_returns_the_prompt() {
    let dir = test_dir("save-loop");
    // The loop ends by itself, so that the test fails instead of hanging.
    let input = "for i in $(seq 300); do echo $i > n; save -f n; done &\nkill %1\n";
    assert_exits(0, &mut command("prova shell", &dir), input);
    assert!(read(&dir, "n").trim().parse::<u32>().unwrap() < 300);
}

#[test]
fn dashboard_keeps_the_unsaved_files_of_its_prompt() {
    let dir = test_dir("prompt-files");
    let input =
        "K\necho 1 > saved; save saved; echo 2 > deleted; echo 3 > mine\nrm deleted\nesc\nq\n";
    let output = assert_exits(0, &mut command("prova dashboard green.ron", &dir), input);
    assert!(
        stderr_text(&output).contains("cp .prova/unsaved-1/mine ."),
        "{}",
        stderr_text(&output)
    );
    assert_eq!(file_names(&dir.join(".prova/unsaved-1")), ["mine"]);

    // A script is itself the copy of what it writes.
    assert_exits(7, &mut command("prova shell", &dir), "echo 4 > other; exit 7");
    assert!(!dir.join(".prova/unsaved-2").exists());
}

#[test]
fn files_of_a_killed_dashboard_are_reported_once_by_the_next() {
    let dir = test_dir("prompt-killed");
    let mut dashboard = command("prova dashboard green.ron", &dir);
    let mut child = dashboard.stdout(std::process::Stdio::null()).spawn().unwrap();
    write_to_stdin(&mut child, "K\necho typed > mine\n");
    wait_until(|| file_contains(&dir, ".prova/unsaved-1/mine", "typed"));
    child.kill().unwrap();
    child.wait().unwrap();
    for is_reported in [true, false] {
        let output = assert_exit_code(0, "prova dashboard green.ron", &dir);
        assert_eq!(stderr_text(&output).contains(".prova/unsaved-1"), is_reported);
    }
}

#[test]
fn prompt_in_an_exercise_folder_reads_and_writes_that_folder() {
    let dir = test_dir("prompt-in-exercise");
    assert_exit_code(0, "prova learn 05-x -- true", &dir);
    let exercise = dir.join("alistirmalar/05-x-geri-gelen-pod");
    assert_exit_code(0, "prova learn 05-x -- cp text.md notes.md", &exercise);
    assert_eq!(read(&exercise, "notes.md"), read(&exercise, "text.md"));
    assert!(!exercise.join("alistirmalar").exists());
}

#[test]
fn session_whose_name_is_taken_at_exit_is_saved_elsewhere() {
    let dir = test_dir("session-name-taken");
    let input = "save --session lab.ron\nkubectl create configmap last\n";
    let output = assert_exits(6, &mut command("prova shell --save lab.ron", &dir), input);
    assert!(stderr_text(&output).contains("continues in lab-2.ron"));
    assert_exits(0, &mut command("prova shell --resume", &dir), "kubectl get configmap last");
}
