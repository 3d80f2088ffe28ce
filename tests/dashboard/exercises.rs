//! Exercises in the dashboard: saving, grading, navigation, comparison, hints and solutions.
//!
//! The tests act as the host and deliver its messages synchronously.

use prova_course::embedded_assets::WorkspaceSources;
use prova_course::exercise_attempt::{MORE_SEEDS, grade_attempt, grade_with_seed};
use prova_course::exercise_schema::localized_exercise;
use prova_course::grading::load_embedded;
use prova_course::{ExerciseState, LearnerProgress, embedded_assets, load_submission};
use prova_dashboard::app::{App, DisplayOptions, GradingUpdate, HostEffect};
use prova_dashboard::plain_text_renderer::sentences;
use prova_kernel::SimTime;
use prova_scenario::insert_source_entry::with_field;
use prova_scenario::source::InMemorySources;
use prova_ui_texts::Lang;

use crate::stage::{keys, screen_text, wait_for_seek};

/// Opens an exercise with a built-in file as the submission. The additional seeds are not run yet.
pub(crate) fn open_exercise(id: &str, file: &str, options: DisplayOptions) -> App {
    let mut app = App::new(options, LearnerProgress::default());
    app.sit(id).expect("an exercise");
    assert_eq!(app.effects(), [HostEffect::Sit(id.to_owned())]);
    let exercise =
        localized_exercise(id, options.lang).and_then(|loaded| loaded.value).expect("an exercise");
    let shelved =
        |file: &str| embedded_assets::text(&embedded_assets::exercise_file_path(id, file));
    let text = match (exercise.has_hidden_scenario(), file, exercise.files.first()) {
        (true, "start.ron", _) => exercise.start_text(),
        (true, _, Some(first)) => shelved(&format!("solution/{first}"))
            .map_or_else(|| exercise.start_text(), str::to_owned),
        (true, _, None) => exercise.solution_text(),
        (false, ..) => exercise.worded(shelved(file).expect("a file of the exercise")),
    };
    save(&mut app, id, &text, 0);
    app
}

/// Grades a saved file as the host does, on up to `seeds` additional seeds.
pub(crate) fn save(app: &mut App, id: &str, text: &str, seeds: usize) {
    let lang = app.look().lang;
    let exercise =
        localized_exercise(id, lang).and_then(|loaded| loaded.value).expect("an exercise");
    app.news(GradingUpdate::Judging);
    let disk = exercise
        .starter_files()
        .into_iter()
        .fold(InMemorySources::new(), |disk, (name, text)| disk.with(name, text));
    let disk = disk.with(exercise.desk_file(), text);
    let loaded =
        load_submission(&exercise, &exercise.desk_file(), &WorkspaceSources { disk: &disk });
    let errors = prova_course::ron_loader::render_load_errors(&loaded, lang);
    let Some(submission) = loaded.value else {
        app.news(GradingUpdate::Wrong(errors));
        return;
    };
    let result = grade_attempt(&exercise, submission.clone(), lang).expect("judged");
    let more = result.wants_seeds();
    app.news(GradingUpdate::Judged {
        text: text.to_owned(),
        attempt: Box::new(result),
        saved: true,
    });
    wait_for_seek(app);
    for seed in MORE_SEEDS.filter(|_| more).take(seeds) {
        let lines = grade_with_seed(&exercise, &submission, seed, lang).expect("judged");
        app.news(GradingUpdate::Seed { seed, lines });
    }
}

fn plain_text(app: &mut App) -> String {
    sentences(&app.screen()).join("\n")
}

#[test]
fn exercise_screens_match_their_snapshots() {
    for lang in [Lang::Tr, Lang::En] {
        for size in [(60, 16), (80, 24), (120, 36), (160, 45)] {
            let options = DisplayOptions { lang, size, ..DisplayOptions::default() };
            let mut app = open_exercise("14-b-alarmi-kisalt", "yanlis-cok-kisa.ron", options);
            let name = format!("task-{}x{}-{}", size.0, size.1, lang.code());
            insta::assert_snapshot!(name, screen_text(&mut app));
        }
    }
    let mut open =
        open_exercise("14-a-dugum-zaman-cizgisi", "start.ron", DisplayOptions::default());
    insta::assert_snapshot!("task-predict", screen_text(&mut open));
    let mut right =
        open_exercise("14-a-dugum-zaman-cizgisi", "solution.ron", DisplayOptions::default());
    insta::assert_snapshot!("task-predicted", screen_text(&mut right));
    let mut list = open_exercise("14-b-alarmi-kisalt", "start.ron", DisplayOptions::default());
    keys(&mut list, "l");
    insta::assert_snapshot!("task-list", screen_text(&mut list));
    let mut done = open_exercise("14-b-alarmi-kisalt", "solution.ron", DisplayOptions::default());
    insta::assert_snapshot!("task-done", screen_text(&mut done));
}

/// Checks the manual's exercise screenshot; `.ci/rewrite-golden-files` regenerates it.
#[test]
fn manual_samples_include_an_exercise() {
    let page = "book/manual/exercises.md";
    let options = DisplayOptions { lang: Lang::En, ..DisplayOptions::default() };
    let mut app = open_exercise("14-b-alarmi-kisalt", "yanlis-cok-kisa.ron", options);
    let drawn = screen_text(&mut app);
    let text = std::fs::read_to_string(page).expect("the page");
    let from = text.find("```learn\n").expect("a block") + "```learn\n".len();
    let to = from + text[from..].find("```").expect("its end");
    if std::env::var_os("PROVA_REWRITE").is_some() {
        std::fs::write(page, format!("{}{drawn}{}", &text[..from], &text[to..])).expect(page);
    } else {
        assert_eq!(text[from..to], drawn, "{page}: .ci/rewrite-golden-files writes it");
    }
}

#[test]
fn learner_can_jump_to_and_explain_a_violation() {
    let mut app =
        open_exercise("14-b-alarmi-kisalt", "yanlis-cok-kisa.ron", DisplayOptions::default());
    keys(&mut app, "g");
    wait_for_seek(&mut app);
    let text = plain_text(&mut app);
    // The additional run isolates n3 at 180 s; a short toleration expires before it reconnects.
    let at = parse_clock_seconds(&text);
    assert!((180..260).contains(&at), "{at}: {text}");
    assert!(text.contains("dalgalanma"), "{text}");
    keys(&mut app, "esc");
    assert!(plain_text(&mut app).contains("Görev"), "Esc leads back to the task");
    keys(&mut app, "w");
    let error = plain_text(&mut app);
    assert!(error.contains("Neden?"), "{error}");
}

/// Parses the virtual time in seconds from the top line.
fn parse_clock_seconds(text: &str) -> u64 {
    let word = text.split_whitespace().find(|word| word.contains(",000") || word.contains(','));
    let integer = word.and_then(|word| word.split(',').next()).unwrap_or_default();
    integer.parse().unwrap_or_default()
}

#[test]
fn entering_a_prediction_saves_it_and_enables_playback() {
    let id = "14-a-dugum-zaman-cizgisi";
    let mut app = open_exercise(id, "start.ron", DisplayOptions::default());
    assert_eq!(app.digest(), None, "nothing is played before the bets are placed");
    keys(&mut app, "esc g");
    assert_eq!(app.digest(), None);
    let start = embedded_assets::text(&embedded_assets::exercise_file_path(id, "start.ron"))
        .expect("a start");
    let mut content = start.to_owned();
    for answer in ["48,5", "350", "12"] {
        keys(&mut app, "enter");
        app.paste(answer);
        keys(&mut app, "enter");
        let expected = app.effects().into_iter().find_map(|effect| match effect {
            HostEffect::Answer { name, value, .. } => with_field(&content, &[&name], &value),
            HostEffect::Quit
            | HostEffect::Sit(_)
            | HostEffect::Again
            | HostEffect::Edit(_)
            | HostEffect::Progress(_)
            | HostEffect::Apply(_)
            | HostEffect::ReadManifests(_)
            | HostEffect::ReadFile(_)
            | HostEffect::EditText(_)
            | HostEffect::Serve
            | HostEffect::Journal { .. }
            | HostEffect::StopServing
            | HostEffect::ListFolder(_)
            | HostEffect::ListForCompletion(_)
            | HostEffect::WriteFile { .. }
            | HostEffect::EditFile { .. }
            | HostEffect::Write { .. }
            | HostEffect::Save { .. } => None,
        });
        let text = expected.expect("an answer to write");
        assert!(text.starts_with("// Saniye olarak"), "comments stay: {text}");
        save(&mut app, id, &text, 0);
        content = text;
    }
    assert!(app.digest().is_some(), "the run is open");
    let text = plain_text(&mut app);
    assert!(text.contains("tahmin 48,5 s · olan"), "{text}");
    // A wrong answer does not reveal the correct one.
    assert!(text.contains("12 s: doğrusu daha büyük") && !text.contains("olan 35"), "{text}");
    let record = &app.progress().exercises[id];
    assert_eq!((record.attempts, record.state), (1, ExerciseState::Tried));
    assert_eq!(
        (record.prediction["tahliye"].as_str(), record.first["hazir"].as_str()),
        ("350", "12")
    );
    // Enter allows another answer; the first guess is kept and shown next to the correct one.
    keys(&mut app, "enter");
    app.paste("352");
    keys(&mut app, "enter");
    save(&mut app, id, &content.replace("hazir: 12", "hazir: 352"), 0);
    let text = plain_text(&mut app);
    assert!(text.contains("ilk tahmininiz: 12") && text.contains("Gerçek kümelerde"), "{text}");
    // Enter plays the predicted run, and then opens the next exercise.
    app.effects();
    keys(&mut app, "enter");
    assert!(app.effects().is_empty() && screen_text(&mut app).contains('▶'));
    keys(&mut app, "end tab tab enter");
    assert!(
        app.effects().iter().any(|effect| matches!(effect, HostEffect::Sit(next) if next != id))
    );
}

#[test]
fn map_actions_can_be_saved_to_the_exercise_file() {
    let id = "03-b-suc-ortagi-yok";
    let mut app = open_exercise(id, "start.ron", DisplayOptions::default());
    keys(&mut app, "tab g 4900ms enter : eylem space crash(kubelet(\"n1\")) enter enter");
    let saved = app.effects().into_iter().find_map(|effect| {
        if let HostEffect::Write { text, .. } = effect { Some(text) } else { None }
    });
    let text = saved.expect("a text to write");
    assert!(text.contains("4900ms") && text.contains("crash(kubelet(\"n1\"))"), "{text}");
    save(&mut app, id, &text, 20);
    assert_eq!(app.progress().state(id), ExerciseState::Done, "{text}");
    // No prompt appears if the exercise does not allow its steps to be changed.
    let mut app = open_exercise("14-b-alarmi-kisalt", "start.ron", DisplayOptions::default());
    keys(&mut app, "tab : eylem space crash(node(\"n1\")) enter");
    assert!(app.screen().overlay.is_none());
}

#[test]
fn ordering_question_accepts_numbers() {
    for typed in ["3,5,2,1,4", "3 5 2 1 4", "35214"] {
        let mut app = open_exercise("03-a-sirala", "start.ron", DisplayOptions::default());
        keys(&mut app, "enter");
        app.paste(typed);
        keys(&mut app, "enter");
        let text = app.effects().into_iter().find_map(|effect| {
            if let HostEffect::Answer { value, .. } = effect { Some(value) } else { None }
        });
        let text = text.unwrap_or_default();
        assert!(text.starts_with("[\"pod yerleşti\", \"imaj çekiliyor\""), "{typed}: {text}");
    }
}

#[test]
fn exercise_answers_are_hidden_in_timeline_and_lesson_panel() {
    for (id, spoiler) in [("02-b-kim-canli", "fark edildi"), ("14-c-iki-kopya", "kavuşma")] {
        let mut app = open_exercise(id, "start.ron", DisplayOptions::default());
        for line in ["", "tab", "tab", "B", "esc c", "esc f", "esc end", "B", "esc tab", "tab", "3"]
        {
            keys(&mut app, line);
            let text = plain_text(&mut app).replace("saniyede fark edildi?", "");
            assert!(!text.contains(spoiler), "{id} {line}: {text}");
        }
    }
}

#[test]
fn user_action_does_not_change_the_graded_run() {
    let mut app =
        open_exercise("14-b-alarmi-kisalt", "yanlis-cok-kisa.ron", DisplayOptions::default());
    keys(&mut app, "g");
    let judged = app.digest();
    keys(&mut app, ": eylem space crash(target:node(\"n1\"),for:\"5s\") enter");
    assert!(plain_text(&mut app).contains("dal 3"), "a branch of its own");
    keys(&mut app, "esc esc esc g");
    wait_for_seek(&mut app);
    assert_eq!(app.digest(), judged, "{}", plain_text(&mut app));
    let opened = app.done();
    keys(&mut app, "l");
    app.paste("02-a");
    keys(&mut app, "enter");
    assert!(
        opened.is_none() && !app.effects().is_empty(),
        "nothing of the reader's is on this run"
    );
}

#[test]
fn saving_exercise_closes_stale_overlay_and_preserves_text_input() {
    let id = "14-a-dugum-zaman-cizgisi";
    let start = embedded_assets::text(&embedded_assets::exercise_file_path(id, "start.ron"))
        .expect("a start");
    let mut app = open_exercise(id, "start.ron", DisplayOptions::default());
    keys(&mut app, "enter");
    app.paste("48");
    save(&mut app, id, &start.replace("hazir: None", "hazir: 9"), 0);
    keys(&mut app, "enter");
    let saved = app.effects().into_iter().any(|effect| {
        matches!(effect, HostEffect::Answer { name, value, .. } if name == "fark_edilme" && value == "48")
    });
    assert!(saved, "the answer goes into the file as it is then");
    let mut app = open_exercise("14-b-alarmi-kisalt", "start.ron", DisplayOptions::default());
    keys(&mut app, "tab v");
    let text = embedded_assets::text(&embedded_assets::exercise_file_path(
        "14-b-alarmi-kisalt",
        "start.ron",
    ))
    .expect("a start");
    save(&mut app, "14-b-alarmi-kisalt", text, 0);
    assert!(app.screen().overlay.is_none());
}

#[test]
fn save_keeps_user_bookmarks() {
    let id = "14-b-alarmi-kisalt";
    let mut app = open_exercise(id, "start.ron", DisplayOptions::default());
    keys(&mut app, "tab g 1 0 0 s enter b");
    app.paste("buraya dön");
    keys(&mut app, "enter");
    let text = embedded_assets::text(&embedded_assets::exercise_file_path(id, "start.ron"))
        .expect("a start");
    save(&mut app, id, &text.replace("50s", "49s"), 0);
    keys(&mut app, "tab B");
    let screen = plain_text(&mut app);
    assert!(screen.contains("buraya dön"), "{screen}");
}

#[test]
fn solution_is_shown_after_all_seeds_pass() {
    let id = "14-b-alarmi-kisalt";
    let mut app = open_exercise(id, "start.ron", DisplayOptions::default());
    keys(&mut app, "s");
    assert!(plain_text(&mut app).contains("bitince gösterilir"));
    let solution = embedded_assets::text(&embedded_assets::exercise_file_path(id, "solution.ron"))
        .expect("a solution");
    save(&mut app, id, solution, 20);
    assert_eq!(app.progress().state(id), ExerciseState::Done);
    assert_eq!(app.progress().exercises[id].seeds, 20);
    assert!(plain_text(&mut app).contains("20 koşunun hepsi geçti"));
    keys(&mut app, "s");
    assert!(plain_text(&mut app).contains("tolerationSeconds"));
    // With no failure, the keys have their normal functions.
    keys(&mut app, "esc f");
    assert!(plain_text(&mut app).contains("Neyle karşılaştırılsın?"), "{}", plain_text(&mut app));
    keys(&mut app, "esc w");
    assert!(plain_text(&mut app).contains("Neden?"), "{}", plain_text(&mut app));
}

#[test]
fn hints_are_revealed_one_level_at_a_time() {
    let mut app = open_exercise("14-b-alarmi-kisalt", "start.ron", DisplayOptions::default());
    for level in 1..=4 {
        keys(&mut app, "h");
        let text = plain_text(&mut app);
        assert!(text.contains(&format!("ipucu {level}/4")), "{text}");
        assert!(!text.contains(&format!("ipucu {}/4", level + 1)), "{text}");
        keys(&mut app, "esc");
        assert_eq!(app.progress().exercises["14-b-alarmi-kisalt"].hint, level);
    }
    keys(&mut app, "h");
    assert!(plain_text(&mut app).contains("Başka ipucu yok"));
}

#[test]
fn invalid_file_shows_its_error_line_and_can_be_fixed() {
    let id = "14-b-alarmi-kisalt";
    let mut app = open_exercise(id, "start.ron", DisplayOptions::default());
    save(&mut app, id, "(\n  title: \"x\",\n  untl: \"5m\",\n)\n", 0);
    let text = plain_text(&mut app);
    assert!(text.contains("dosya geçersiz") && text.contains("untl"), "{text}");
    assert!(text.contains("Kaydedilen dosya geçersiz: satır 3: "), "{text}");
    assert_eq!(app.screen().top.letters(), "✖ Kaydettiğiniz dosya çalıştırılamadı.");
    keys(&mut app, "g w f h esc");
    let start = embedded_assets::text(&embedded_assets::exercise_file_path(id, "start.ron"))
        .expect("a start");
    save(&mut app, id, start, 0);
    assert!(plain_text(&mut app).contains("tuttu"));
}

#[test]
fn submission_without_required_fault_step_is_rejected_before_extra_seeds_run() {
    let mut app =
        open_exercise("14-b-alarmi-kisalt", "yanlis-adim-yok.ron", DisplayOptions::default());
    let text = plain_text(&mut app);
    assert!(text.contains("Arızayı silmek onu onarmak değildir"), "{text}");
    assert!(!text.contains("tohumlarla deneniyor:") && !text.contains("öteki 20 koşu"), "{text}");
}

#[test]
fn failing_seed_is_compared_with_a_passing_one() {
    // Fake a failure on seed 13, since a real one cannot be produced on demand.
    let id = "14-b-alarmi-kisalt";
    let exercise =
        localized_exercise(id, Lang::Tr).and_then(|loaded| loaded.value).expect("an exercise");
    let submission = load_embedded(&exercise, "solution.ron").value.expect("a solution");
    let result = grade_attempt(&exercise, submission, Lang::Tr).expect("judged");
    let mut lines = result.verdict.lines.clone();
    lines[1].held = false;
    lines[1].at = Some(SimTime::from_secs(215));
    lines[1].seen = "hazır olan 0".to_owned().into();
    let text = embedded_assets::text(&embedded_assets::exercise_file_path(id, "solution.ron"))
        .expect("a text")
        .to_owned();
    let mut app = App::new(DisplayOptions::default(), LearnerProgress::default());
    app.sit(id).expect("an exercise");
    app.news(GradingUpdate::Judged { text, attempt: Box::new(result), saved: true });
    // Grading ends at the failing seed.
    for seed in 2..=13 {
        assert!(plain_text(&mut app).contains("ön sonuç"));
        let lines = if seed == 13 { lines.clone() } else { Vec::new() };
        app.news(GradingUpdate::Seed { seed, lines });
    }
    assert_eq!(app.progress().state(id), ExerciseState::Tried);
    let text = plain_text(&mut app);
    assert!(text.contains("13 numaralı tohumla geçmedi") && !text.contains("n sonuç"), "{text}");
    keys(&mut app, "f");
    wait_for_seek(&mut app);
    let text = plain_text(&mut app);
    assert!(text.contains("Fark") && text.contains("tohum 13"), "{text}");
    assert_eq!(parse_clock_seconds(&text), 215, "{text}");
}

#[test]
fn all_exercise_files_open_at_all_screen_sizes() {
    for id in crate::size::sampled_exercise_ids() {
        let loaded =
            localized_exercise(id, Lang::Tr).and_then(|loaded| loaded.value).expect("an exercise");
        if loaded.program.is_some() {
            // Programming exercises work only on the command line.
            let refused = App::new(DisplayOptions::default(), LearnerProgress::default()).sit(id);
            assert!(refused.is_err_and(|error| error.contains(&format!("prova learn {id}"))));
            continue;
        }
        for file in ["start.ron", "solution.ron"] {
            let mut app = open_exercise(id, file, DisplayOptions::default());
            for size in [(40, 8), (60, 16), (80, 24), (120, 36), (160, 45)] {
                app.resize(size.0, size.1);
                assert!(!screen_text(&mut app).is_empty());
            }
            keys(&mut app, "g 1 2 tab tab tab l esc h esc");
            let done = localized_exercise(id, Lang::Tr)
                .and_then(|loaded| loaded.value)
                .is_some_and(|loaded| !loaded.needs_more_seeds());
            let expected = if done && file == "solution.ron" {
                ExerciseState::Done
            } else {
                ExerciseState::Tried
            };
            let open = app.progress().exercises[id].attempts == 0;
            let expected = if open { ExerciseState::New } else { expected };
            assert_eq!(app.progress().state(id), expected, "{id} {file}");
        }
    }
}

#[test]
fn explanations_scroll_into_view_after_correct_answers() {
    let id = "14-a-dugum-zaman-cizgisi";
    let mut app = open_exercise(id, "start.ron", DisplayOptions::default());
    save(&mut app, id, "(fark_edilme: 49, tahliye: 349, hazir: 353)", 0);
    let text = screen_text(&mut app);
    assert!(text.contains("Neden böyle oldu?") && text.contains("Gerçek kümelerde"), "{text}");
}

#[test]
fn unattempted_repair_exercise_opens_scrolled_to_the_top() {
    let id = "14-b-alarmi-kisalt";
    let exercise =
        localized_exercise(id, Lang::Tr).and_then(|loaded| loaded.value).expect("an exercise");
    let submission = load_embedded(&exercise, "start").value.expect("its start");
    let attempt = Box::new(grade_attempt(&exercise, submission, Lang::Tr).expect("judged"));
    let mut app = App::new(DisplayOptions::default(), LearnerProgress::default());
    app.sit(id).expect("an exercise");
    app.news(GradingUpdate::Judged { text: exercise.start_text(), attempt, saved: false });
    wait_for_seek(&mut app);
    let text = screen_text(&mut app);
    assert!(!text.contains("↑┃") && text.contains("↓┃"), "{text}");
}

#[test]
fn compound_check_reports_the_failing_object() {
    let exercise = localized_exercise("10-x-kesilmeyen-faturalar", Lang::Tr)
        .and_then(|loaded| loaded.value)
        .expect("it");
    let submission = load_embedded(&exercise, "start").value.expect("its start");
    let lines = prova_course::grade_submission(&exercise, &submission, None, Lang::En)
        .expect("judged")
        .lines;
    let line = lines.iter().find(|line| line.name == "yenilenir").expect("the check");
    assert!(line.seen.to_string().starts_with("deployment/fatura: updated 1/2"), "{line:?}");
    assert_eq!(line.object.as_deref(), Some("deployment/fatura"));
}
