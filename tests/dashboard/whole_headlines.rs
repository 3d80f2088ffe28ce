//! Renders the stops of the short course and of the three scenarios at 80×24, and finds no headline that is cut.

use prova_course::LearnerProgress;
use prova_course::lesson_progress::LessonProgress;
use prova_course::lesson_steps::{LessonStep, load_lesson};
use prova_course::short_course::SHORT_COURSE;
use prova_dashboard::app::{App, DisplayOptions};
use prova_kernel::Span;
use prova_ui_texts::Lang;

use crate::stage::{keys, open, screen_text};

/// The room for the summary beside the longest clock.
const SUMMARY_COLUMNS: usize = 61;
const DETAIL_COLUMNS: usize = 77;
/// The title never begins before this column, and a headline always does.
const TITLE_COLUMN_MIN: usize = 19;
const CONJUNCTIONS: [&str; 8] = ["çünkü", "ama", "yani", "ancak", "because", "but", "so", "and"];

fn options(lang: Lang) -> DisplayOptions {
    DisplayOptions { lang, size: (80, 24), ..DisplayOptions::default() }
}

/// The languages in which a test checks its input with this number. At the small size, the inputs alternate.
fn languages_of(number: usize) -> Vec<Lang> {
    let both = [Lang::Tr, Lang::En];
    if crate::size::is_full() { both.to_vec() } else { vec![both[number % 2]] }
}

/// The words of a text, without its parentheses, which a headline may leave out.
fn words(text: &str) -> Vec<String> {
    let mut bare = format!(" {text}");
    while let Some(start) = bare.rfind(" (")
        && let Some(length) = bare[start..].find(')')
    {
        bare.replace_range(start..=start + length, "");
    }
    bare.split_whitespace().map(str::to_owned).collect()
}

/// Joins words without their closing punctuation, which changes when a clause is dropped.
fn letters(words: &[String]) -> String {
    words.iter().map(|word| word.trim_end_matches(['.', ':', ';', ','])).collect()
}

/// The letters of a text, and of each beginning of it that ends with a whole clause.
fn whole_forms(text: &str) -> Vec<String> {
    let words = words(text);
    let mut forms = vec![letters(&words)];
    for (index, pair) in words.windows(2).enumerate() {
        let (word, next) = (pair[0].as_str(), pair[1].as_str());
        let is_number = word.trim_end_matches('.').parse::<u64>().is_ok();
        let is_ordinal = is_number && next.chars().all(char::is_lowercase);
        let is_value = next.starts_with(char::is_numeric) && next.ends_with(['.', ';']);
        let is_label = word.ends_with(':') && is_value;
        let is_joined = word.ends_with(',') && CONJUNCTIONS.contains(&next);
        if is_joined || word.ends_with(['.', ':', ';']) && !is_ordinal && !is_label {
            forms.push(letters(&words[..=index]));
        }
    }
    forms
}

/// Whether the rows show whole clauses of the summary and then of the detail. The detail may be missing only if
/// one of the two is too long for its row.
fn is_whole(rows: &str, summary: &str, detail: &str) -> bool {
    let shown = letters(&words(rows));
    let mut details = whole_forms(detail);
    if summary.chars().count() > SUMMARY_COLUMNS || detail.chars().count() > DETAIL_COLUMNS {
        details.push(String::new());
    }
    whole_forms(summary)
        .iter()
        .filter_map(|form| shown.strip_prefix(form.as_str()))
        .any(|rest| details.iter().any(|form| form.as_str() == rest))
}

/// The text of a row of the headline, without the scenario's title at its right end.
fn without_title(row: &str) -> &str {
    if row.starts_with(&" ".repeat(TITLE_COLUMN_MIN)) {
        return "";
    }
    row.trim().split("    ").next().unwrap_or_default()
}

/// The headline as it is drawn and as it is written, if it is cut.
fn cut_headline(app: &mut App) -> Option<String> {
    let (screen, text) = (app.screen(), screen_text(app));
    let mut rows = text.lines().skip_while(|row| !row.contains("❚❚") && !row.starts_with("  ▶"));
    let (_, first) = rows.next().and_then(|row| row.split_once(" s ")).expect(&text);
    let second = rows.next().unwrap_or_default();
    let shown = format!("{} {}", without_title(first), without_title(second));

    let headline = &screen.headline;
    let shows_step = screen.motion.stepped && !headline.step.is_empty();
    let detail = if shows_step { &headline.step } else { &headline.more };
    (!is_whole(&shown, &headline.says, detail)).then(|| format!("{shown}\n  from {headline:?}"))
}

#[test]
fn missing_verb_value_or_detail_counts_as_cut_without_an_ellipsis() {
    let (summary, detail) = ("etcd-1, 2. dönemde seçildi.", "Kira (sahibi: n1) dolmadı; oy yok.");
    assert!(is_whole("etcd-1, 2. dönemde seçildi. Kira dolmadı.", summary, detail));
    for rows in [
        "etcd-1, 2. Kira dolmadı.",
        "etcd-1, 2. dönemde seçildi.",
        "etcd-1, 2. dönemde seçildi. Kira.",
        "etcd-1, 2. dönemde seçildi. Kira dolma",
    ] {
        assert!(!is_whole(rows, summary, detail), "{rows}");
    }
    assert!(!is_whole("n1 öldü. Pod: 7; hazır olan.", "n1 öldü.", "Pod: 7; hazır olan: 5."));
}

#[test]
fn no_stop_of_the_short_course_has_a_cut_headline() {
    let (mut cut, mut stops) = (Vec::new(), 0);
    for (number, id) in SHORT_COURSE.into_iter().enumerate() {
        for lang in languages_of(number) {
            let lesson = load_lesson(id, lang).expect(id).expect(id);
            for (index, step) in lesson.steps.iter().enumerate() {
                if !matches!(step, LessonStep::Watch(_) | LessonStep::Figure(_)) {
                    continue;
                }
                let mut app = App::new(options(lang), LearnerProgress::default());
                let mut progress = LessonProgress::default();
                progress.of(id).step = index;
                app.set_lesson_progress(progress);
                app.resume_course(Some(id));
                // Enter jumps to the end of a scene, and presses the first button of a figure.
                keys(&mut app, "enter");
                app.settle_figure_step();
                cut.extend(cut_headline(&mut app));
                stops += 1;
            }
        }
    }
    assert!(cut.is_empty(), "\n{}", cut.join("\n"));
    assert!(stops > 40 * languages_of(0).len(), "only {stops} stops");
}

#[test]
fn no_stop_of_the_three_scenarios_has_a_cut_headline() {
    let mut cut = Vec::new();
    let views = [
        ("node-failure", "1"),
        ("leader-election", "1"),
        ("leader-election", "5"),
        ("scale-up", "9"),
    ];
    for (number, (scenario, view)) in views.into_iter().enumerate() {
        for lang in languages_of(number) {
            let mut app = open(scenario, options(lang));
            keys(&mut app, &format!("g 40s enter {view} space"));
            let mut frames = 0;
            // Frames of the playback are checked, because the student can stop the clock in any of them.
            while !app.current_branch().expect("a run").timeline.run().is_over() {
                if !app.is_playing() {
                    keys(&mut app, "space");
                }
                app.tick(Span::millis(500));
                cut.extend(cut_headline(&mut app));
                frames += 1;
                assert!(frames < 5_000, "{scenario} does not end");
            }
            assert!(frames > 20, "{scenario}: only {frames} frames");
        }
    }
    cut.dedup();
    assert!(cut.is_empty(), "\n{}", cut.join("\n"));
}
