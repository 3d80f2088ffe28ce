//! Tests that a workspace and a saved scenario work from other folders than the one in which they were made.

use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Output, Stdio};

use crate::{MANIFEST, process_exit_code, program, stderr_text, stdout_text};

const EXERCISE: &str = "alistirmalar/15-a-ucun-altina-inmeden";

fn empty_folder() -> PathBuf {
    let path = program::unique_unused_path();
    std::fs::create_dir_all(path.join("home")).unwrap();
    path
}

fn subfolder(root: &Path, name: &str) -> PathBuf {
    std::fs::create_dir_all(root.join(name)).unwrap();
    root.join(name)
}

fn run_with_input(folder: &Path, line: &str, input: &str) -> Output {
    let mut command = program::command();
    command.args(line.split(' ')).env("PROVA_LANG", "en").current_dir(folder);
    command.env("HOME", folder.join("home")).env("USERPROFILE", folder.join("home"));
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().unwrap();
    child.stdin.take().unwrap().write_all(input.as_bytes()).unwrap();
    child.wait_with_output().unwrap()
}

fn run(folder: &Path, line: &str) -> Output {
    run_with_input(folder, line, "")
}

#[track_caller]
fn assert_exit_code(folder: &Path, line: &str, expected: i32) -> Output {
    let output = run(folder, line);
    let text = stdout_text(&output) + &stderr_text(&output);
    assert_eq!(process_exit_code(&output), expected, "{line} in {}: {text}", folder.display());
    output
}

/// Opens `scenario` in the dashboard, changes the run and saves it under each of `names`.
fn save_in_dashboard(folder: &Path, scenario: &str, names: &[&str]) {
    let saves: String = names.iter().map(|name| format!(":save {name}\n")).collect();
    let input = format!(":go 20s\n:do cordon(\"n1\")\n{saves}q\n");
    let output = run_with_input(folder, &format!("dashboard {scenario} --plain"), &input);
    assert_eq!(process_exit_code(&output), 0, "{}", stderr_text(&output));
}

fn write_own_scenario(folder: &Path) {
    std::fs::write(folder.join("web.yaml"), MANIFEST).unwrap();
    let text = r#"(title: "a", until: "30s", cluster: (nodes: [(name: "n", count: 2)]), apply: ["web.yaml"])"#;
    std::fs::write(folder.join("own.ron"), text).unwrap();
}

#[test]
fn an_exercise_is_graded_and_reset_from_its_own_folder() {
    let root = empty_folder();
    assert_exit_code(&root, "learn 15-a --once", 1);
    let folder = root.join(EXERCISE);
    let starter = std::fs::read_to_string(folder.join("odeme.yaml")).unwrap();
    let answer = starter
        .replace("maxSurge: 0", "maxSurge: 1")
        .replace("maxUnavailable: 1", "maxUnavailable: 0");
    std::fs::write(folder.join("odeme.yaml"), &answer).unwrap();

    let output = assert_exit_code(&folder, "learn 15-a --once", 0);
    assert!(stderr_text(&output).contains("Workspace: "), "{}", stderr_text(&output));
    let progress = std::fs::read_to_string(root.join(".prova/ilerleme.ron")).unwrap();
    assert!(progress.to_lowercase().contains("done"), "{progress}");
    assert_exit_code(&root.join("alistirmalar"), "learn 15-a --once --json", 0);

    assert_exit_code(&folder, "learn 15-a --reset", 0);
    assert_eq!(std::fs::read_to_string(folder.join("odeme.yaml.eski")).unwrap(), answer);
    for stray in ["alistirmalar", ".prova", "../alistirmalar", "../.prova"] {
        assert!(!folder.join(stray).exists(), "{stray}");
    }
}

#[test]
fn only_the_exercises_folder_of_a_workspace_is_searched_upwards() {
    let root = empty_folder();
    assert_exit_code(&root, "learn 15-a --once", 1);
    for name in ["other-course", "unused/alistirmalar"] {
        let folder = subfolder(&root, name);
        assert_exit_code(&folder, "learn 15-a --once", 1);
        assert!(folder.join(EXERCISE).is_dir(), "{name}");
    }
}

#[test]
fn a_nested_workspace_is_kept_with_a_warning() {
    let root = empty_folder();
    assert_exit_code(&root, "learn 15-a --once", 1);
    let folder = root.join(EXERCISE);
    subfolder(&folder, "alistirmalar");
    let output = assert_exit_code(&folder, "learn 15-a --once", 1);
    assert!(stderr_text(&output).contains("inside another workspace"), "{}", stderr_text(&output));
    assert!(folder.join(EXERCISE).join("odeme.yaml").is_file());
}

#[test]
fn a_session_in_an_exercise_folder_is_saved_in_the_workspace() {
    let root = empty_folder();
    assert_exit_code(&root, "learn 15-a --once", 1);
    let folder = root.join(EXERCISE);
    write_own_scenario(&folder);
    save_in_dashboard(&folder, "own.ron", &[]);
    assert!(!folder.join(".prova").exists());
    assert_exit_code(&root, "check .prova/oturum.ron", 0);
    assert_exit_code(&folder, "new --from-session mine.ron", 0);
    assert_exit_code(&folder, "check mine.ron", 0);
}

#[test]
fn a_saved_built_in_scenario_opens_by_any_path() {
    let root = empty_folder();
    let work = subfolder(&root, "work");
    save_in_dashboard(&work, "node-failure", &["mine.ron", "scenarios/deep.ron"]);
    for name in ["mine.ron", "scenarios/deep.ron"] {
        assert_exit_code(&work, &format!("check ./{name}"), 0);
        assert_exit_code(&root, &format!("check work/{name}"), 0);
        assert_exit_code(&root.join("home"), &format!("check ../work/{name}"), 0);
    }

    // A file on the disk comes before the built-in one.
    let text = std::fs::read_to_string(work.join("mine.ron")).unwrap();
    let manifest = text.split('"').find(|part| part.starts_with("scenarios/manifests/")).unwrap();
    let path = work.join(manifest);
    std::fs::create_dir_all(path.parent().unwrap()).unwrap();
    std::fs::write(&path, "kind: [").unwrap();
    assert_exit_code(&root, "check work/mine.ron", 3);

    // A user's own scenario never gets a built-in manifest in place of a missing one.
    std::fs::remove_file(&path).unwrap();
    std::fs::write(work.join("scenarios/own.ron"), text.replace("\"scenarios/", "\"")).unwrap();
    assert_ne!(process_exit_code(&run(&root, "check work/scenarios/own.ron")), 0);
}

#[test]
fn a_scenario_saved_outside_the_folder_finds_its_manifests() {
    let root = empty_folder();
    let work = subfolder(&root, "work");
    write_own_scenario(&work);
    let outside = root.join("handin/mine.ron");
    save_in_dashboard(&work, "own.ron", &[outside.to_str().unwrap(), "~/tilde.ron"]);
    assert_exit_code(&root.join("handin"), "check mine.ron", 0);
    assert_exit_code(&root, "check handin/mine.ron", 0);
    assert_exit_code(&root, "check work/home/tilde.ron", 0);
    assert!(!work.join("~").exists());
}

#[test]
#[cfg(unix)]
fn a_saved_scenario_opens_through_a_symbolic_link() {
    let root = empty_folder();
    let work = subfolder(&root, "work");
    write_own_scenario(&work);
    save_in_dashboard(&work, "own.ron", &["saved/mine.ron"]);
    crate::links::symlink(&work.join("saved"), &root.join("link"));
    assert_exit_code(&root, "check link/mine.ron", 0);
}

#[test]
fn a_single_command_reads_its_file_from_the_current_folder_first() {
    let root = empty_folder();
    assert_exit_code(&root, "learn 05-x -- get ns", 0);
    let exercise = root.join("alistirmalar/05-x-geri-gelen-pod");
    let (mine, below) = (subfolder(&exercise, "mine"), subfolder(&exercise, "mine/below"));
    for (folder, name) in [(&root, "root"), (&exercise, "exercise"), (&mine, "mine")] {
        let manifest = format!("{{apiVersion: v1, kind: ConfigMap, metadata: {{name: {name}}}}}");
        std::fs::write(folder.join("fix.yaml"), manifest).unwrap();
    }

    for (folder, file, name) in [
        (&mine, "fix.yaml", "mine"),
        (&mine, ".", "mine"),
        (&mine, "../fix.yaml", "exercise"),
        (&below, "../fix.yaml", "mine"),
        (&root.join("alistirmalar"), "fix.yaml", "exercise"),
        (&exercise, "../../fix.yaml", "root"),
        (&exercise, "fix.yaml", "exercise"),
        (&root, "fix.yaml", "exercise"),
    ] {
        let line = format!("learn 05-x -- apply -f {file} --dry-run=client -o name");
        let output = stdout_text(&assert_exit_code(folder, &line, 0));
        assert_eq!(output, format!("configmap/{name}\n"), "{file} in {}", folder.display());
    }

    assert_exit_code(&mine, "learn 05-x -- sed -i s/ConfigMap/Secret/ fix.yaml", 0);
    let is_edited = |folder: &Path| {
        std::fs::read_to_string(folder.join("fix.yaml")).unwrap().contains("Secret")
    };
    assert_eq!((is_edited(&mine), is_edited(&exercise)), (true, false));

    run_with_input(&below, "learn 05-x -- tee ../up.txt ../../top.txt ../../journal.txt", "typed");
    assert!(mine.join("up.txt").exists() && exercise.join("top.txt").exists());
    assert!(!std::fs::read_to_string(exercise.join("journal.txt")).unwrap().contains("typed"));
}

#[test]
fn new_takes_a_session_of_a_subfolder_only_if_it_is_the_latest() {
    let root = empty_folder();
    assert_exit_code(&root, "learn 15-a --once", 1);
    let (folder, elsewhere) = (root.join(EXERCISE), empty_folder());
    // Releases before 0.13.0 saved the session in the current folder.
    save_in_dashboard(&elsewhere, "first-pod", &[]);
    std::fs::rename(elsewhere.join(".prova"), folder.join(".prova")).unwrap();
    assert_exit_code(&folder, "new old.ron --from-session", 0);

    let old_session = std::fs::File::options().write(true).open(folder.join(".prova/oturum.ron"));
    old_session.unwrap().set_modified(std::time::UNIX_EPOCH).unwrap();
    run_with_input(&folder, "dashboard first-pod --plain", "K\nkubectl create ns later\n");
    assert_exit_code(&folder, "new latest.ron --from-session", 0);
    let has_namespace = |file: &str| {
        std::fs::read_to_string(folder.join(file)).unwrap().contains("create ns later")
    };
    assert_eq!((has_namespace("old.ron"), has_namespace("latest.ron")), (false, true));
}

#[test]
fn resume_finds_a_session_of_a_subfolder() {
    let root = empty_folder();
    assert_exit_code(&root, "learn 15-a --once", 1);
    let (folder, elsewhere) = (root.join(EXERCISE), empty_folder());
    run_with_input(&elsewhere, "shell --save s.ron", "kubectl create ns earlier\n");
    std::fs::rename(elsewhere.join("s.ron"), subfolder(&folder, ".prova").join("serve-1.ron"))
        .unwrap();
    let output = run_with_input(&folder, "shell --resume", "kubectl get ns earlier -o name\n");
    assert_eq!(stdout_text(&output), "namespace/earlier\n", "{}", stderr_text(&output));
}
