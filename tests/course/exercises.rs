//! Verifies every exercise on a few seeds (`prova learn --verify` uses more), and parses every chapter and
//! quiz.

use crate::side_by_side;

use prova_course::{chapter, embedded_assets, exercise_author_checks, quiz, ron_loader};
use prova_ui_texts::Lang;

#[test]
fn every_exercise_passes_verification() {
    let ids = crate::size::sampled_exercise_ids();
    // Only `prova learn --verify` checks for duplicate exercises.
    let failures = side_by_side::parallel_map(&ids, |id| {
        exercise_author_checks::verify_exercises(&[id], crate::size::cases(1, 3), Lang::Tr)
    })
    .concat();
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}

#[test]
fn every_chapter_and_quiz_can_be_read() {
    let mut failures = String::new();
    for path in embedded_assets::chapter_paths() {
        let text = embedded_assets::text(&path).unwrap_or_default();
        failures.push_str(&ron_loader::render_load_errors(&chapter::parse(&path, text), Lang::Tr));
    }
    for path in embedded_assets::quiz_paths() {
        let text = embedded_assets::text(&path).unwrap_or_default();
        failures.push_str(&ron_loader::render_load_errors(&quiz::parse(&path, text), Lang::Tr));
    }
    assert!(failures.trim().is_empty(), "\n{failures}");
}
