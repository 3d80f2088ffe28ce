//! The dashboard's commands: `frame`, plain mode, `new`, and invalid arguments.

use std::io::Write as _;
use std::path::PathBuf;
use std::process::{Output, Stdio};

/// Creates an empty directory for one test.
fn test_dir(name: &str) -> PathBuf {
    let folder = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join("pano").join(name);
    let _ = std::fs::remove_dir_all(&folder);
    std::fs::create_dir_all(&folder).expect("a folder");
    folder
}

fn prova(args: &[&str], dir: &PathBuf, input: &str) -> Output {
    let mut command = crate::program::command();
    command.args(args).current_dir(dir).env_remove("PROVA_LANG").env_remove("NO_COLOR");
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().expect("the program runs");
    let mut stdin = child.stdin.take().expect("a pipe");
    stdin.write_all(input.as_bytes()).expect("it reads");
    drop(stdin);
    child.wait_with_output().expect("it ends")
}

fn stdout_text(output: &Output) -> String {
    String::from_utf8_lossy(&output.stdout).into_owned()
}

fn stderr_text(output: &Output) -> String {
    String::from_utf8_lossy(&output.stderr).into_owned()
}

#[test]
fn frame_supports_four_formats_and_the_requested_size() {
    let dir = test_dir("frame");
    let frame = |more: &[&str]| {
        let mut args = vec!["frame", "node-failure", "--at", "çökme"];
        args.extend(more);
        let output = prova(&args, &dir, "");
        assert_eq!(output.status.code(), Some(0), "{}", stderr_text(&output));
        stdout_text(&output)
    };
    let text = frame(&["--size", "100x30", "--view", "raft"]);
    assert_eq!(text.lines().count(), 30);
    assert!(text.contains("etcd-1") && text.contains("60,0 s"), "{text}");
    assert!(frame(&["--form", "ansi", "--color", "always"]).contains("\u{1b}[0m"));
    assert!(frame(&["--form", "svg"]).starts_with("<svg "));
    assert!(frame(&["--form", "plain"]).starts_with("1. "));
    assert_eq!(text, frame(&["--size", "100x30", "--keys", "5"]), "a frame is the same each time");
}

#[test]
fn invalid_frame_arguments_get_a_hint() {
    let dir = test_dir("wrong");
    let cases: [(&[&str], i32, &str); 7] = [
        (&["frame", "node-failure", "--at", "yarın"], 2, "yarın"),
        (&["frame", "node-failure", "--size", "3x3"], 2, "80x24"),
        (&["frame", "node-failure", "--view", "resim"], 2, "raft"),
        (&["frame", "node-failure", "--theme", "mor"], 2, "koyu"),
        (&["frame", "--theme", "purple", "--lang", "en"], 2, "light, high-contrast"),
        (&["dashboard", "node-failur"], 6, "node-failure"),
        (&["new", "x.ron", "--from-session"], 6, ".prova/oturum.ron"),
    ];
    for (args, code, hint) in cases {
        let output = prova(args, &dir, "");
        assert_eq!(output.status.code(), Some(code), "{args:?}: {}", stderr_text(&output));
        assert!(stderr_text(&output).contains(hint), "{args:?}: {}", stderr_text(&output));
    }
}

#[test]
fn plain_mode_shows_the_dashboard_as_text() {
    let dir = test_dir("plain");
    let output =
        prova(&["dashboard", "node-failure", "--plain"], &dir, ":git 110s\n3\nw\nesc\n2\nq\n");
    assert_eq!(output.status.code(), Some(0), "{}", stderr_text(&output));
    let text = stdout_text(&output);
    for expected in
        ["110,000 s / 540 s", "Son önemli olay", "Neden?", "Node; Sayı: 4", "Zaman çizgisinde"]
    {
        assert!(text.contains(expected), "{expected} in {text}");
    }
    assert!(text.lines().all(|line| !line.contains('\u{1b}')), "no escape sequence is said");
    // The key bindings are printed once, as characters that can be typed.
    for once in ["Görünümler: 1 Harita, 2 Nesne", "Tuşlar: Space oynat, , . adım, < > olay"] {
        assert_eq!(text.matches(once).count(), 1, "{once} in {text}");
    }
    // The fault is not revealed before playback reaches it.
    let first = text.split("110,000 s / 540 s").next().expect("a first screen");
    assert!(
        first.contains("sırası gelmemiş bir adım") && !first.contains("elektriği kesilir"),
        "{first}"
    );
}

#[test]
fn custom_key_bindings_are_loaded_and_errors_reported() {
    let dir = test_dir("keys");
    let run_with_keys = |file: &str, input: &str| {
        std::fs::create_dir_all(dir.join(".prova")).expect("a folder");
        std::fs::write(dir.join(".prova/tuslar.ron"), file).expect("a file");
        let output = prova(&["dashboard", "node-failure", "--plain"], &dir, input);
        assert_eq!(output.status.code(), Some(0), "{}", stderr_text(&output));
        (stdout_text(&output), stderr_text(&output))
    };
    let keys = r#"(version: 1, keys: {"git": ["ö"], "komutlar": ["^K"], "neden?": ["F"]})"#;
    let (text, stderr) = run_with_keys(keys, "ö\n110s\n:Raft\nF\n");
    assert_eq!(stderr, "");
    for expected in ["ö git", "F neden?", "^K komutlar", "· F),", "110,000 s / 540 s"] {
        assert!(text.contains(expected), "{expected} in {text}");
    }
    assert!(text.contains("Raft") && text.contains(". Neden?"), "{text}");
    let output = prova(&["frame", "node-failure"], &dir, "");
    assert!(stdout_text(&output).contains("ö git"), "{}", stdout_text(&output));
    let (text, stderr) = run_with_keys("(version: 1, keys: {\n  \"needen\": [\"F\"],\n})", "w\n");
    for expected in ["hata[P0901]", ".prova/tuslar.ron:2:3", "^^^^^^^^", "`neden`"] {
        assert!(stderr.contains(expected), "{expected} in {stderr}");
    }
    assert!(text.contains("Öntanımlı tuşlar geçerli: .prova/tuslar.ron:2:3:"), "{text}");
    assert!(text.contains("w neden?") && text.contains(". Neden?"), "{text}");
    let page = prova(&["explain", "P0903"], &dir, "");
    assert!(stdout_text(&page).contains("tek bir iş"), "{}", stdout_text(&page));
}

#[test]
fn typo_in_an_action_is_reported_with_its_location() {
    let dir = test_dir("slip");
    let input = ":do crash(nod(\"n2\"))\n";
    let output = prova(&["dashboard", "node-failure", "--plain", "--lang", "en"], &dir, input);
    let text = stdout_text(&output);
    assert!(text.contains("1:7: `crash.target` has no choice called `nod` (P0212)"), "{text}");
}

#[test]
fn plain_mode_selects_a_row_by_number() {
    let dir = test_dir("choose");
    let first = prova(&["dashboard", "node-failure", "--plain"], &dir, ":git 110s\n2\n");
    let text = stdout_text(&first);
    let row = text.lines().rev().find(|line| line.contains("Pod; Sayı")).expect("the row of pods");
    let number = row.split('.').next().expect("a number");
    let input = format!(":git 110s\n2\nseç {number}\nenter\nseç 1\n");
    let output = prova(&["dashboard", "node-failure", "--plain"], &dir, &input);
    assert!(stdout_text(&output).contains("backend-"), "{}", stdout_text(&output));
    assert!(stderr_text(&output).contains("1."), "{}", stderr_text(&output));
}

#[test]
fn new_from_an_existing_manifest_says_what_the_option_takes() {
    let dir = test_dir("new-from-manifest");
    let error =
        || stderr_text(&prova(&["new", "a.ron", "--from", "web.yaml", "--lang", "en"], &dir, ""));
    assert!(error().contains("no file or folder"), "{}", error());
    std::fs::write(dir.join("web.yaml"), "kind: Pod").unwrap();
    assert!(error().contains("`apply`") && !error().contains("no file"), "{}", error());
    assert!(!dir.join("a.ron").exists());
}

#[test]
fn new_scenario_is_valid_and_never_overwritten() {
    let dir = test_dir("new");
    let first = prova(&["new", "benim.ron"], &dir, "");
    assert_eq!(first.status.code(), Some(0), "{}", stderr_text(&first));
    let checked = prova(&["check", "benim.ron"], &dir, "");
    assert_eq!(checked.status.code(), Some(0), "{}", stderr_text(&checked));
    let second_run = prova(&["new", "benim.ron"], &dir, "");
    assert_eq!(second_run.status.code(), Some(6), "{}", stderr_text(&second_run));
}

#[test]
fn plain_mode_actions_are_saved_as_a_runnable_scenario() {
    let dir = test_dir("save");
    let input =
        ":git 30s\n:eylem crash(target: node(\"n1\"), for: \"20s\")\n:kaydet benim.ron\nq\n";
    let output = prova(&["dashboard", "node-failure", "--plain"], &dir, input);
    assert_eq!(output.status.code(), Some(0), "{}", stderr_text(&output));
    let saved = std::fs::read_to_string(dir.join("benim.ron")).expect("the scenario");
    assert!(saved.contains("crash(target: node(\"n1\"), for: \"20s\")"), "{saved}");
    let ran = prova(&["run", "benim.ron", "-q"], &dir, "");
    assert!(matches!(ran.status.code(), Some(0 | 1)), "{}", stderr_text(&ran));
}

#[test]
fn session_opened_from_manifests_saves_as_a_valid_scenario() {
    let dir = test_dir("manifest-save");
    let yaml = "apiVersion: v1\nkind: Pod\nmetadata: {name: web}\nspec: {containers: [{name: c, image: \"nginx:1\"}]}\n";
    std::fs::create_dir(dir.join("k8s")).expect("a folder");
    std::fs::write(dir.join("k8s/web.yaml"), yaml).expect("a file");
    let input = ":git 30s\n:eylem crash(node(\"n1\"))\n:kaydet kendi/benim.ron\nq\n";
    let args = ["dashboard", "k8s/web.yaml", "--nodes", "2", "--seed", "9", "--plain"];
    let output = prova(&args, &dir, input);
    assert_eq!(output.status.code(), Some(0), "{}", stderr_text(&output));
    let saved = std::fs::read_to_string(dir.join("kendi/benim.ron")).expect("the scenario");
    for expected in ["crash(node(\"n1\"))", "nginx:1", "count: 2", "seed: 9"] {
        assert!(saved.contains(expected), "{expected}: {saved}");
    }
    let checked = prova(&["check", "kendi/benim.ron"], &dir, "");
    assert_eq!(checked.status.code(), Some(0), "{}", stderr_text(&checked));
}

#[test]
fn manifests_open_without_a_scenario() {
    let dir = test_dir("manifest");
    let yaml = "apiVersion: v1\nkind: Pod\nmetadata: {name: web}\nspec: {containers: [{name: c, image: \"nginx:1\"}]}\n";
    std::fs::write(dir.join("web.yaml"), yaml).expect("a file");
    let output = prova(&["frame", "web.yaml", "--nodes", "2", "--at", "30s"], &dir, "");
    assert_eq!(output.status.code(), Some(0), "{}", stderr_text(&output));
    assert!(stdout_text(&output).contains("● web"), "{}", stdout_text(&output));
    let broken = yaml.replace("kind: Pod", "kind: Pood");
    std::fs::write(dir.join("web.yaml"), broken).expect("a file");
    let output = prova(&["frame", "web.yaml"], &dir, "");
    assert_eq!(output.status.code(), Some(3), "{}", stderr_text(&output));
    assert!(stderr_text(&output).contains("web.yaml:2"), "{}", stderr_text(&output));
}

#[test]
fn plain_mode_saves_exercise_answers_and_progress() {
    let dir = test_dir("exercise");
    let input = "l\n14-a\nenter\n43.7\nenter\n350\nenter\n\u{131}rmak\n1m2.5s\nh\nesc\nq\n";
    let output = prova(&["dashboard", "--plain"], &dir, input);
    let text = stdout_text(&output);
    assert_eq!(output.status.code(), Some(0), "{}", stderr_text(&output));
    assert!(text.contains("Önce tahmin edin"), "{text}");
    assert!(text.contains("bir sayı ya da süre olmalı"), "{text}");
    // A wrong guess is reported as too high or too low, without the answer.
    assert!(text.contains("yanıtınız 62,5 s: doğrusu daha büyük"), "{text}");
    assert!(text.contains("tahmin 43,7 s · olan 43,67 s"), "{text}");
    assert!(text.contains("1/4"), "{text}");
    let answers = dir.join("alistirmalar/14-a-dugum-zaman-cizgisi/answer.ron");
    let answers = std::fs::read_to_string(answers).expect("the learner's file");
    assert!(answers.starts_with("// Saniye olarak") && answers.contains("hazir: 62.5,"));
    let progress = std::fs::read_to_string(dir.join(".prova/ilerleme.ron")).expect("the progress");
    assert!(progress.contains("attempts: 1") && progress.contains("hint: 1"), "{progress}");
    // Progress saved by another process survives the next save.
    let skipped = prova(&["learn", "02-a", "--skip"], &dir, "");
    assert_eq!(skipped.status.code(), Some(0), "{}", stderr_text(&skipped));
    prova(&["dashboard", "--plain"], &dir, "l\n14-a\nh\nesc\nq\n");
    let progress = std::fs::read_to_string(dir.join(".prova/ilerleme.ron")).expect("the progress");
    assert!(progress.contains("skipped") && progress.contains("hint: 2"), "{progress}");
}

#[test]
fn an_empty_line_is_enter_in_plain_mode() {
    let args = ["dashboard", "--lesson", "2", "--plain", "--lang", "en"];
    let text = stdout_text(&prova(&args, &test_dir("empty-line"), "\n"));
    let screens: Vec<&str> = text.split("\n1. ").collect();
    let typed = stdout_text(&prova(&args, &test_dir("typed-enter"), "enter\n"));
    assert!(screens.len() == 2 && screens[0].trim_start_matches("1. ") != screens[1], "{text}");
    assert_eq!(text, typed);
}

#[test]
fn plain_mode_reads_on_after_a_line_in_windows_1254() {
    let dir = test_dir("windows-1254");
    std::fs::write(dir.join("keys"), b":filter m\xfc\xfeteri\n:go 25s\n").unwrap();
    let mut command = crate::program::command();
    command.args(["dashboard", "first-pod", "--plain", "--lang", "en"]).current_dir(&dir);
    let output = command.stdin(std::fs::File::open(dir.join("keys")).unwrap()).output().unwrap();
    let text = stdout_text(&output);
    assert!(text.contains("m\u{fffd}\u{fffd}teri") && text.contains("25.0"), "{text}");
}

#[test]
fn lesson_progress_that_cannot_be_saved_is_reported_on_exit() {
    let dir = test_dir("lessons-unsaved");
    std::fs::create_dir_all(dir.join(".prova/dersler.ron")).unwrap();
    let output = prova(&["dashboard", "--lesson", "2", "--plain"], &dir, "enter\nenter\nx\n");
    assert_eq!(output.status.code(), Some(6), "{}", stderr_text(&output));
    assert!(stderr_text(&output).contains("dersler.ron"), "{}", stderr_text(&output));
}
