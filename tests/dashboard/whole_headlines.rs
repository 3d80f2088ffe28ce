//! Renders the stops of the short course and of the three scenarios at 80×24, and finds no headline that is cut.

use prova::course::LearnerProgress;
use prova::course::lesson_progress::LessonProgress;
use prova::course::lesson_steps::{LessonStep, load_lesson};
use prova::course::short_course::SHORT_COURSE;
use prova::dashboard::app::{App, DisplayOptions};
use prova::kernel::Span;
use prova::texts::Lang;

use crate::stage::{keys, open, screen_text};

fn options(lang: Lang) -> DisplayOptions {
    DisplayOptions { lang, size: (80, 24), ..DisplayOptions::default() }
}

/// The two rows of the headline, if a sentence in them is cut, or if the first word of the summary is missing.
fn cut_headline(app: &mut App) -> Option<String> {
    let (headline, text) = (app.screen().headline, screen_text(app));
    let rows = text.lines().skip_while(|row| !row.contains("❚❚") && !row.starts_with("  ▶"));
    let rows = rows.take(2).collect::<Vec<_>>().join("\n");
    // A list of names may end in an ellipsis of its own.
    let in_text = headline.says.matches('…').count() + headline.more.matches('…').count();
    let first_word = headline.says.split(' ').next().unwrap_or_default();
    (rows.matches('…').count() > in_text
        || !rows.contains(first_word.trim_end_matches([':', ';', ','])))
    .then_some(rows)
}

#[test]
fn no_stop_of_the_short_course_has_a_cut_headline() {
    let (mut cut, mut stops) = (Vec::new(), 0);
    for lang in [Lang::Tr, Lang::En] {
        for id in SHORT_COURSE {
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
    assert!(stops > 80, "only {stops} stops");
}

#[test]
fn no_stop_of_the_three_scenarios_has_a_cut_headline() {
    let mut cut = Vec::new();
    for lang in [Lang::Tr, Lang::En] {
        for (scenario, view) in [
            ("node-failure", "1"),
            ("leader-election", "1"),
            ("leader-election", "5"),
            ("scale-up", "9"),
        ] {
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
