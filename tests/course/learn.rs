//! `prova learn`: progress repair and line mode.

use std::io::{Read as _, Write as _};
use std::path::{Path, PathBuf};
use std::process::{Output, Stdio};

use prova_course::embedded_assets;
use prova_course::learner_progress::{ExerciseRecord, ExerciseState, LearnerProgress, parse};

const PROGRESS: &str = ".prova/ilerleme.ron";
const FIRST: &str = "14-a-dugum-zaman-cizgisi";
const SECOND: &str = "14-b-alarmi-kisalt";
const THIRD: &str = "14-c-iki-kopya";

fn test_dir(name: &str) -> PathBuf {
    let folder = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join("learn").join(name);
    let _ = std::fs::remove_dir_all(&folder);
    std::fs::create_dir_all(&folder).unwrap();
    folder
}

/// Returns the exit code, stdout and stderr.
fn run_learn(args: &[&str], dir: &Path, input: &str) -> (i32, String, String) {
    let mut command = crate::program::command();
    command.arg("learn").args(args).current_dir(dir);
    command.env_remove("PROVA_LANG").env_remove("NO_COLOR");
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().unwrap();
    // The process may exit without reading its input.
    let _ = child.stdin.take().unwrap().write_all(input.as_bytes());
    let Output { status, stdout, stderr } = child.wait_with_output().unwrap();
    let text = |bytes: Vec<u8>| String::from_utf8(bytes).unwrap();
    (status.code().unwrap_or(-1), text(stdout), text(stderr))
}

fn write_file(dir: &Path, name: &str, text: &str) {
    let path = dir.join(name);
    std::fs::create_dir_all(path.parent().unwrap()).unwrap();
    std::fs::write(path, text).unwrap();
}

fn read(dir: &Path, name: &str) -> String {
    std::fs::read_to_string(dir.join(name)).unwrap()
}

fn read_progress(dir: &Path) -> LearnerProgress {
    parse(PROGRESS, &read(dir, PROGRESS)).value.unwrap()
}

fn progress_text(records: &[(&str, ExerciseState, u64)]) -> String {
    let mut progress = LearnerProgress::default();
    for (id, state, attempts) in records {
        *progress.of(id) =
            ExerciseRecord { state: *state, attempts: *attempts, ..ExerciseRecord::default() };
    }
    progress.to_text()
}

fn exercise_asset(id: &str, file: &str) -> &'static str {
    embedded_assets::text(&embedded_assets::exercise_file_path(id, file)).unwrap()
}

fn workspace_path(id: &str, file: &str) -> String {
    format!("{}/{id}/{file}", embedded_assets::WORKSPACE_DIR)
}

#[test]
fn repair_recovers_records_around_a_corrupt_one() {
    let dir = test_dir("record");
    let records = [
        (FIRST, ExerciseState::Done, 3),
        (SECOND, ExerciseState::Tried, 7),
        (THIRD, ExerciseState::Skipped, 0),
    ];
    // The second record has no closing bracket and an invalid number.
    let broken = progress_text(&records).replace("attempts: 7,", "attempts: yedi,").replacen(
        &format!("        ),\n        \"{THIRD}\""),
        &format!("        \"{THIRD}\""),
        1,
    );
    write_file(&dir, PROGRESS, &broken);
    let (code, stdout, stderr) = run_learn(&["--repair"], &dir, "");
    assert_eq!(code, 0, "{stderr}");
    assert!(stderr.contains(".prova/ilerleme.ron.bozuk adıyla kenara kondu"), "{stderr}");
    for expected in [
        format!("{FIRST}: bitti · kenara konan dosyadan: {PROGRESS}.bozuk"),
        format!("{SECOND}: denendi"),
        format!("{THIRD}: atlandı"),
        "geri yüklenen kayıt: 3, zaten var olan: 0".to_owned(),
    ] {
        assert!(stdout.contains(&expected), "{expected} in {stdout}");
    }
    let restored = read_progress(&dir);
    assert_eq!(restored.exercises.len(), 3);
    assert_eq!(restored.exercises[FIRST].attempts, 3);
    assert_eq!(
        (restored.state(SECOND), restored.state(THIRD)),
        (ExerciseState::Tried, ExerciseState::Skipped)
    );
    assert_eq!(read(&dir, &format!("{PROGRESS}.bozuk")), broken, "what was set aside stays");

    write_file(&dir, PROGRESS, &broken);
    let (_, _, stderr) = run_learn(&["--list"], &dir, "");
    assert!(stderr.contains("ilerleme.ron.bozuk-2") && stderr.contains("prova learn --onar"));
    let (_, stdout, _) = run_learn(&["--onar", "--lang", "en"], &dir, "");
    assert!(stdout.contains("records restored: 3") && stdout.contains("from the file set aside"));
}

#[test]
fn unreadable_record_is_reported_by_name() {
    let dir = test_dir("lost");
    let text = progress_text(&[(FIRST, ExerciseState::Done, 1), (SECOND, ExerciseState::Tried, 2)]);
    write_file(&dir, PROGRESS, &text.replace("state: tried", "state: denedim"));
    let (code, stdout, _) = run_learn(&["--repair"], &dir, "");
    assert_eq!(code, 0);
    assert!(
        stdout.contains(&format!("{SECOND}: {PROGRESS}.bozuk içindeki kaydı okunamadı")),
        "{stdout}"
    );
    assert_eq!(read_progress(&dir).exercises.len(), 1);
}

#[test]
fn repair_backs_up_unrecoverable_progress_file() {
    let dir = test_dir("none");
    let (code, stdout, _) = run_learn(&["--repair"], &dir, "");
    assert_eq!(code, 0);
    assert!(stdout.contains("geri yüklenecek bir şey yok"), "{stdout}");
    assert!(!dir.join(".prova").exists(), "nothing was restored, nothing is written");
    for (number, text) in ["merhaba dünya", "", "\u{fffd}((((\"x\": ("].into_iter().enumerate() {
        write_file(&dir, PROGRESS, text);
        let (code, stdout, stderr) = run_learn(&["--repair"], &dir, "");
        assert_eq!(code, 0, "{stderr}");
        assert!(stderr.contains("kenara kondu"), "{stderr}");
        assert!(stdout.contains("geri yüklenecek bir şey yok"), "{stdout}");
        assert!(!dir.join(PROGRESS).exists());
        let aside = if number == 0 { String::new() } else { format!("-{}", number + 1) };
        assert_eq!(read(&dir, &format!("{PROGRESS}.bozuk{aside}")), text);
    }
    let (code, _, _) = run_learn(&["14-a", "--repair"], &dir, "");
    assert_eq!(code, 2, "it is about all exercises");
}

#[test]
fn repair_restores_the_furthest_progress_per_exercise_from_backups() {
    let dir = test_dir("aside");
    let now = [(FIRST, ExerciseState::Tried, 1), (SECOND, ExerciseState::Done, 1)];
    let first = [
        (FIRST, ExerciseState::Done, 2),
        (SECOND, ExerciseState::Tried, 9),
        (THIRD, ExerciseState::Tried, 2),
    ];
    let two = [(FIRST, ExerciseState::Done, 5), (THIRD, ExerciseState::Skipped, 0)];
    let (aside, aside_two) = (format!("{PROGRESS}.bozuk"), format!("{PROGRESS}.bozuk-2"));
    write_file(&dir, PROGRESS, &progress_text(&now));
    write_file(&dir, &aside, &progress_text(&first));
    write_file(&dir, &aside_two, &progress_text(&two));
    let (code, stdout, stderr) = run_learn(&["--repair"], &dir, "");
    assert_eq!((code, stderr.as_str()), (0, ""));
    for expected in [
        format!("{FIRST}: bitti · kenara konan dosyadan: {aside_two}\n"),
        format!("{SECOND}: bitti · kenara konan dosyadan: {aside}\n"),
        format!("{THIRD}: denendi · kenara konan dosyadan: {aside}\n"),
        "geri yüklenen kayıt: 3, zaten var olan: 0".to_owned(),
    ] {
        assert!(stdout.contains(&expected), "{expected} in {stdout}");
    }
    let restored = read_progress(&dir);
    let record = |id: &str| (restored.state(id), restored.exercises[id].attempts);
    assert_eq!(record(FIRST), (ExerciseState::Done, 5));
    assert_eq!(record(SECOND), (ExerciseState::Done, 9), "nothing that is known is forgotten");
    assert_eq!(record(THIRD), (ExerciseState::Tried, 2));
    assert_eq!(
        (read(&dir, &aside), read(&dir, &aside_two)),
        (progress_text(&first), progress_text(&two))
    );
    // A second repair changes nothing.
    let before = read(&dir, PROGRESS);
    let (code, stdout, _) = run_learn(&["--repair"], &dir, "");
    assert!(code == 0 && stdout.contains("geri yüklenecek bir şey yok"), "{stdout}");
    assert_eq!(read(&dir, PROGRESS), before);
}

#[test]
fn repair_rebuilds_progress_from_workspace_files() {
    let dir = test_dir("desk");
    let (incorrect, untouched, torn) =
        ("03-a-sirala", "05-b-olay-kayboldu", "17-c-cogunluksuz-magaza");
    write_file(&dir, &workspace_path(FIRST, "answer.ron"), exercise_asset(FIRST, "solution.ron"));
    write_file(
        &dir,
        &workspace_path(incorrect, "answer.ron"),
        exercise_asset(incorrect, "yanlis.ron"),
    );
    let start = exercise_asset(untouched, "start.ron").replace('\n', "\r\n");
    write_file(&dir, &workspace_path(untouched, "answer.ron"), &start);
    write_file(&dir, &workspace_path(torn, "scenario.ron"), "(title: ");
    let (code, stdout, stderr) = run_learn(&["--repair"], &dir, "");
    assert_eq!(code, 0, "{stderr}");
    let file = workspace_path(FIRST, "answer.ron");
    assert!(stdout.contains(&format!("{FIRST}: bitti · dosyanız geçiyor: {file}")), "{stdout}");
    for id in [incorrect, torn] {
        assert!(stdout.contains(&format!("{id}: denendi · dosyanız henüz geçmiyor")), "{stdout}");
    }
    assert!(!stdout.contains(untouched), "{stdout}");
    let restored = read_progress(&dir);
    assert_eq!(restored.exercises.len(), 3);
    let solved = &restored.exercises[FIRST];
    assert_eq!((solved.state, solved.attempts), (ExerciseState::Done, 1));
    assert!(!solved.solved_by.is_empty() && solved.prediction.len() == 3);
    // Workspace files never downgrade an existing record.
    write_file(
        &dir,
        PROGRESS,
        &progress_text(&[(incorrect, ExerciseState::Done, 4), (torn, ExerciseState::Skipped, 0)]),
    );
    let (_, stdout, _) = run_learn(&["--repair"], &dir, "");
    assert!(stdout.contains("geri yüklenen kayıt: 1, zaten var olan: 2"), "{stdout}");
    assert_eq!(read_progress(&dir).state(incorrect), ExerciseState::Done);
    assert_eq!(read_progress(&dir).state(torn), ExerciseState::Skipped);
}

#[test]
fn repair_marks_exercise_done_after_solution_passes_all_seeds() {
    let dir = test_dir("seeds");
    let id = "12-b-oy-bolunmesi";
    write_file(&dir, &workspace_path(id, "scenario.ron"), exercise_asset(id, "solution.ron"));
    let (code, stdout, stderr) = run_learn(&["--repair"], &dir, "");
    assert_eq!(code, 0, "{stderr}");
    assert!(stdout.contains(&format!("{id}: bitti · dosyanız geçiyor")), "{stdout}");
    assert_eq!(read_progress(&dir).exercises[id].seeds, 20);
}

#[test]
fn line_mode_executes_commands() {
    let dir = test_dir("lines");
    let args = ["14-a", "--satir"];
    let input = "ipucu\nHINT\ng\nl\ns\nabrakadabra\n?\nq\nh\n";
    let (code, stdout, stderr) = run_learn(&args, &dir, input);
    assert_eq!(code, 1, "nothing was answered: {stderr}");
    for (expected, count) in [
        ("dosya izleniyor", 1),
        // Earlier hints are repeated; input after `q` is ignored.
        ("ipucu 1/4", 2),
        ("ipucu 2/4", 1),
        ("dosyanız: alistirmalar/14-a", 2),
        ("Alıştırmalar (0/", 1),
        ("çözüm, alıştırma bitince gösterilir", 1),
        ("sıradaki açık alıştırmaya geçer", 1),
    ] {
        assert_eq!(stdout.matches(expected).count(), count, "{expected} in {stdout}");
    }
    assert!(stderr.contains("h ipucu · t görev · v denetle · n sıradaki"), "{stderr}");
    assert!(!stderr.contains("abrakadabra") && stderr.trim().lines().count() == 1, "{stderr}");
    assert_eq!(read_progress(&dir).exercises[FIRST].hint, 2);
    // Without `--line`, the exercise is graded once.
    let (code, stdout, _) = run_learn(&["14-a"], &dir, "h\n");
    assert!(
        code == 1 && !stdout.contains("ipucu 1/4") && !stdout.contains("izleniyor"),
        "{stdout}"
    );
    let (code, stdout, _) = run_learn(&["14-a", "--line", "--once"], &dir, "h\n");
    assert!(code == 1 && !stdout.contains("ipucu 1/4"), "{stdout}");
}

#[test]
fn line_mode_grades_a_file_on_save() {
    let dir = test_dir("watch");
    let mut command = crate::program::command();
    command.args(["learn", "14-c", "--line"]).current_dir(&dir).env_remove("PROVA_LANG");
    command.stdin(Stdio::piped()).stdout(Stdio::piped());
    let mut child = command.spawn().unwrap();
    let (mut typed, mut stdout) = (child.stdin.take().unwrap(), child.stdout.take().unwrap());
    let mut begun = Vec::new();
    while !String::from_utf8_lossy(&begun).contains("izleniyor") {
        let mut buffer = [0; 256];
        let count = stdout.read(&mut buffer).unwrap();
        assert!(count > 0, "{}", String::from_utf8_lossy(&begun));
        begun.extend_from_slice(&buffer[..count]);
    }
    write_file(&dir, &workspace_path(THIRD, "answer.ron"), exercise_asset(THIRD, "solution.ron"));
    typed.write_all("liste\nçık\n".as_bytes()).unwrap();
    let mut rest = String::new();
    stdout.read_to_string(&mut rest).unwrap();
    assert!(rest.contains(&format!("{THIRD}: geçti")), "{rest}");
    assert_eq!(child.wait().unwrap().code(), Some(0), "the last verdict counts");
}

#[test]
fn reset_requires_confirmation_and_keeps_a_backup() {
    let dir = test_dir("reset");
    let (file, old) =
        (workspace_path(FIRST, "answer.ron"), workspace_path(FIRST, "answer.ron.eski"));
    let answer = "(fark_edilme: 1)";
    write_file(&dir, &file, answer);
    let (_, stdout, _) = run_learn(&["14-a", "--line"], &dir, "r\nt\nr\nx\nr\n\n");
    assert_eq!(stdout.matches("ilk hâline dönsün mü?").count(), 3, "{stdout}");
    assert_eq!(read(&dir, &file), answer, "another line in between leaves it");
    let (_, stdout, _) = run_learn(&["14-a", "--line", "--lang", "en"], &dir, "reset\nBAŞTAN\nr\n");
    assert_eq!(stdout.matches("r again to confirm").count(), 2, "{stdout}");
    let start = read(&dir, &file);
    assert!(start.starts_with("// In seconds") && start.contains("noticed: None"), "{start}");
    assert_eq!(read(&dir, &old), answer);
}

#[test]
fn passing_suggests_the_next_exercise_and_regrading_does_not_count_as_an_attempt() {
    let dir = test_dir("next");
    write_file(&dir, &workspace_path(THIRD, "answer.ron"), exercise_asset(THIRD, "solution.ron"));
    write_file(
        &dir,
        PROGRESS,
        &progress_text(&[("14-f-dalgalanmaya-sabir", ExerciseState::Skipped, 0)]),
    );
    let next = "15-a-ucun-altina-inmeden";
    let (code, stdout, stderr) = run_learn(&["14-c", "--line"], &dir, "v\n\nçözüm\n");
    assert_eq!(code, 0, "{stderr}");
    assert_eq!(stdout.matches(&format!("sıradaki: n · {next}")).count(), 3, "{stdout}");
    assert!(stdout.contains(exercise_asset(THIRD, "solution.ron").trim()), "{stdout}");
    let record = &read_progress(&dir).exercises[THIRD];
    assert_eq!(
        (record.state, record.attempts),
        (ExerciseState::Done, 0),
        "nothing was saved meanwhile"
    );
    // The next exercise is set up and graded; the last verdict sets the exit code.
    let open = progress_text(&[("05-b-olay-kayboldu", ExerciseState::Tried, 1)]);
    let rest = embedded_assets::exercise_ids()
        .into_iter()
        .filter(|id| !matches!(*id, "05-b-olay-kayboldu"));
    let mut all = parse(PROGRESS, &open).value.unwrap();
    rest.for_each(|id| all.of(id).state = ExerciseState::Done);
    write_file(&dir, PROGRESS, &all.to_text());
    let (code, stdout, stderr) = run_learn(&["14-c", "--line"], &dir, "next\nn\nq\n");
    assert_eq!(code, 1, "{stderr}");
    assert!(stdout.contains("dosyanız: alistirmalar/05-b-olay-kayboldu/answer.ron"), "{stdout}");
    assert!(stdout.contains("başka açık alıştırma yok"), "{stdout}");
    assert!(dir.join(workspace_path("05-b-olay-kayboldu", "text.md")).exists());
}

#[test]
#[cfg_attr(all(windows, target_env = "gnu"), ignore = "needs cargo, which Wine lacks")]
fn learner_program_is_compiled_recorded_and_graded() {
    let dir = test_dir("program");
    for id in ["05-d-kendi-denetleyicin", "06-e-kendi-puanin"] {
        write_file(&dir, &workspace_path(id, "src/main.rs"), exercise_asset(id, "solution.rs"));
        let (code, stdout, stderr) = run_learn(&[id], &dir, "");
        assert_eq!(code, 0, "{stdout}{stderr}");
        assert_eq!(
            read(&dir, &workspace_path(id, "scenario.ron")),
            exercise_asset(id, "solution.ron")
        );
    }
    write_file(&dir, &workspace_path("06-e-kendi-puanin", "src/main.rs"), "fn main() { loop {");
    let (code, _, stderr) = run_learn(&["06-e"], &dir, "");
    assert!(code == 3 && stderr.contains("derlenemedi"), "{code}: {stderr}");
}
