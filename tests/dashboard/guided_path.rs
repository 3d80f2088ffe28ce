//! The guided path: Enter advances through the course, and answers are not revealed early.

use prova_course::lesson_steps::{LessonStep, load_lesson};
use prova_course::{ExerciseState, LearnerProgress, embedded_assets};
use prova_dashboard::app::{App, DisplayOptions, HostEffect};
use prova_dashboard::lesson_card::LessonCard;
use prova_kernel::Span;
use prova_ui_texts::Lang;

use crate::stage::{keys, open, screen_text, wait_for_seek};

fn start_course(chapter: Option<&str>, size: (u16, u16)) -> App {
    let mut app =
        App::new(DisplayOptions { size, ..DisplayOptions::default() }, LearnerProgress::default());
    app.resume_course(chapter);
    app
}

fn current_lesson_card(app: &mut App) -> LessonCard {
    app.screen().lesson.expect("the guided path")
}

fn current_section(card: &LessonCard) -> &str {
    card.parts.iter().find(|(_, is_here)| *is_here).map_or("", |(name, _)| name)
}

fn press_enter_until_part(app: &mut App, expected: &str) {
    for _ in 0..200 {
        if current_section(&current_lesson_card(app)) == expected {
            return;
        }
        keys(app, "enter");
    }
    panic!("no {expected}: {}", screen_text(app));
}

#[test]
fn pressing_enter_repeatedly_advances_to_the_second_chapter() {
    let mut app = start_course(None, (80, 24));
    let (mut parts, mut all) = (Vec::<String>::new(), String::new());
    for _ in 0..200 {
        let (card, text) = (current_lesson_card(&mut app), screen_text(&mut app));
        if card.chapter == "Bölüm 2" {
            break;
        }
        assert!(text.lines().last().is_some_and(|bar| bar.contains("Enter ")), "{text}");
        assert!(!text.contains("{{") && !text.contains("[x]"), "{text}");
        parts.extend(Some(current_section(&card).to_owned()).filter(|part| !parts.contains(part)));
        all += &text;
        keys(&mut app, "enter");
        // Advance the clock while a command is waiting.
        while app.screen().console.is_some_and(|console| console.status.is_some())
            && app.is_playing()
        {
            app.tick(Span::millis(100));
        }
        assert!(
            !app.effects().iter().any(|effect| matches!(effect, HostEffect::ReadManifests(_))),
            "{text}"
        );
    }
    let expected = "oku tahmin izle sonuç açıklama kubectl dene alıştırma sınama özet";
    assert_eq!(
        (parts.join(" ").as_str(), current_lesson_card(&mut app).chapter.as_str()),
        (expected, "Bölüm 2")
    );
    assert!(all.contains("│ kind: Deployment") && all.contains("deployment.apps/web created"));
}

/// At the small test size, only the last two chapters are tested to save time. The test skips the lessons'
/// runs, but each kubectl prompt still has to start a cluster.
#[test]
fn each_chapter_advances_to_the_next_and_the_course_ends_at_the_overview() {
    let paths = embedded_assets::chapter_paths();
    let count = if crate::size::is_full() { paths.len() } else { 2 };
    let first = paths[paths.len() - count].trim_start_matches("book/src/").trim_end_matches(".md");
    let mut app = start_course((count < paths.len()).then_some(first), (80, 24));
    let (mut chapters, mut last) = (Vec::<String>::new(), String::new());
    let mut section = String::new();
    for _ in 0..5_000 {
        let Some(card) = app.screen().lesson else { break };
        chapters.extend((chapters.last() != Some(&card.chapter)).then(|| card.chapter.clone()));
        let text = card.paragraphs().join("\n");
        assert!(!text.contains("açılamadı") && !text.contains("{{"), "{}: {text}", card.chapter);
        // On a small screen, a chapter's summary takes several cards.
        if current_section(&card) != section {
            (section, last) = (current_section(&card).to_owned(), String::new());
        }
        last += &text;
        let line = if current_section(&card) == "kubectl" {
            "esc x"
        } else if text.contains("Kitabın sırası: 4.") {
            // The short course is the default here. After this one choice, Enter must keep the book's order.
            "down enter"
        } else {
            "enter"
        };
        prova_dashboard::key_press::parse_key_sequence(line)
            .into_iter()
            .for_each(|press| app.press(press));
    }
    assert_eq!(chapters.len(), count, "{chapters:?}");
    assert!(last.contains("Kursun sonuna geldiniz"), "{last}");
    // Most titles take two lines, and all chapters must be on the screen.
    app.resize(120, 100);
    let overview = screen_text(&mut app);
    assert_eq!(overview.matches("● bitti").count(), chapters.len(), "{overview}");
}

#[test]
fn translated_chapter_has_the_same_steps() {
    for path in embedded_assets::chapter_paths() {
        let id = path.trim_start_matches("book/src/").trim_end_matches(".md");
        let [turkish, english] = [Lang::Tr, Lang::En].map(|lang| {
            let steps = load_lesson(id, lang).expect("a chapter").expect("it is read").steps;
            let interactive = steps.iter().filter(|step| !matches!(step, LessonStep::Read(_)));
            interactive.map(std::mem::discriminant).collect::<Vec<_>>()
        });
        assert_eq!(turkish, english, "{id}");
    }
}

#[test]
fn lesson_shows_prediction_and_actual_result_after_playback() {
    for size in [(80, 24), (120, 36)] {
        let mut app = start_course(None, size);
        press_enter_until_part(&mut app, "tahmin");
        let options = current_lesson_card(&mut app).paragraphs();
        let number = |word: &str| {
            (1..5)
                .find(|number| {
                    options.iter().any(|option| {
                        option
                            .trim()
                            .split([' ', '.', ':', ','])
                            .take(2)
                            .eq([&format!("{number})"), word])
                            && !option.contains("On iki")
                    })
                })
                .expect(word)
        };
        let (eight, ten) = (number("Sekiz"), number("On"));
        keys(&mut app, &format!("{eight} enter"));
        let stored = &app.take_unsaved_lessons().expect("a guess").chapters["01-orkestra-sefi"];
        assert!(stored.guesses.values().eq([&2]), "the number in the source is stored");
        let mut ticks = 0;
        while current_section(&current_lesson_card(&mut app)) == "izle" {
            let pane = current_lesson_card(&mut app).paragraphs().join(" ");
            assert!(pane.contains("Tahmininiz") && !pane.contains("Olan"), "{pane}");
            assert!(ticks < 150, "{ticks}");
            app.tick(Span::millis(100));
            wait_for_seek(&mut app);
            ticks += 1;
        }
        let text = screen_text(&mut app);
        assert!(ticks > 20, "it can be watched: {ticks}");
        assert!(text.contains("Tahmininiz:  Sekiz") && text.contains("Olan:        On"), "{text}");
        keys(&mut app, "backspace");
        assert!(screen_text(&mut app).contains(&format!("❯ {eight}) Sekiz")));
        keys(&mut app, &format!("{ten} enter enter esc"));
        assert!(screen_text(&mut app).contains('✖'), "the first guess counts");
    }
}

#[test]
fn new_session_restores_previous_quiz_results() {
    let mut app = start_course(Some("01-orkestra-sefi"), (80, 24));
    let steps = load_lesson("01-orkestra-sefi", Lang::Tr).expect("it").expect("it").steps;
    let index =
        steps.iter().position(|step| matches!(step, LessonStep::Question(_))).expect("a quiz");
    let LessonStep::Question(question) = &steps[index] else { unreachable!() };
    let right = (1..10)
        .map(|choice| choice.to_string())
        .find(|choice| question.accepts(choice))
        .expect("a choice");
    keys(&mut app, &format!("g {} enter", "down ".repeat(index - 1)));
    let LessonStep::Exercise(skipped) = &steps[index - 1] else { panic!("an exercise") };
    keys(&mut app, "x");
    assert_eq!(app.progress().state(skipped), ExerciseState::Skipped);
    assert!(!current_lesson_card(&mut app).paragraphs().join(" ").contains(&question.why));
    keys(&mut app, &format!("{right} enter"));
    assert!(screen_text(&mut app).contains("● Doğru"));
    let stored = app.take_unsaved_lessons().expect("a change").to_text();
    let mut later = App::new(DisplayOptions::default(), LearnerProgress::default());
    later.set_lesson_progress(
        prova_course::lesson_progress::LessonProgress::parse(&stored).expect("read"),
    );
    later.resume_course(None);
    assert_eq!(current_lesson_card(&mut later).count, current_lesson_card(&mut app).count);
    keys(&mut later, "esc");
    assert!(screen_text(&mut later).contains("◐ 1/"), "{}", screen_text(&mut later));
}

#[test]
fn headlines_and_countdowns_hide_the_answer_until_the_user_predicts() {
    let mut app = open("node-failure", DisplayOptions::default());
    keys(&mut app, "g 59s enter pgdn");
    let text = screen_text(&mut app);
    assert!(text.contains("Önce tahmin edin"), "{text}");
    assert!(!text.contains("50 saniye") && !text.contains("→ Unknown"), "{text}");
    keys(&mut app, "esc");
    assert!(screen_text(&mut app).contains("→ Unknown"), "it is back afterwards");
}

#[test]
fn chart_fits_80x24_screen_and_is_hidden_during_prediction_prompt() {
    let mut app = start_course(Some("17-kampanya-gunu"), (80, 24));
    press_enter_until_part(&mut app, "tahmin");
    keys(&mut app, "2 enter enter enter enter");
    let text = screen_text(&mut app);
    assert!(
        ["zaman  0 s", "ceil(", "artmaya başlar"].iter().all(|part| text.contains(part)),
        "{text}"
    );
    keys(&mut app, "backspace backspace");
    let text = screen_text(&mut app);
    assert!(text.contains("[tahmin]") && !text.contains("zaman  0 s"), "{text}");
}

#[test]
fn lesson_text_hides_the_answer_until_the_user_predicts() {
    let options = DisplayOptions { size: (120, 60), ..DisplayOptions::default() };
    let mut app = open("scale-up", options);
    let mut text_after = |line: &str| {
        keys(&mut app, line);
        prova_dashboard::plain_text_renderer::sentences(&app.screen()).join("\n")
    };
    let prompt = text_after("g 301s enter esc tab");
    assert!(prompt.contains("sizce kaç saniye") && prompt.contains("artmaya başlar"), "{prompt}");
    assert!(!prompt.contains("65 saniye sonra"), "{prompt}");
    assert!(text_after("g 370s enter").contains("65 saniye sonra"));
}

#[test]
fn turkish_term_shows_its_english_translation_on_first_use() {
    let id = "17-kampanya-gunu";
    let steps =
        |lang| format!("{:?}", load_lesson(id, lang).expect("a chapter").expect("read").steps);
    let beside = format!(
        "{:?}",
        prova_course::localized_chapter(id, Lang::Tr).and_then(|loaded| loaded.value)
    );
    for text in [steps(Lang::Tr), beside] {
        assert_eq!(text.matches("denetleyicinin (controller) adı").count(), 1, "{text}");
    }
    assert!(!steps(Lang::En).contains("(controller)"));
}
