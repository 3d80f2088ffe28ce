//! Opens the lesson positions that release 0.9.0 stored, whose chapters had no figure steps.

use prova_course::lesson_progress::LessonProgress;
use prova_course::lesson_steps::{LessonStep, load_lesson};
use prova_kernel::OrderedMap;
use prova_ui_texts::Lang;

const ANCHORS: &str = include_str!("../compatibility/0.9.0/lesson-anchors.txt");
const FINISHED: &str = include_str!("../compatibility/0.9.0/finished-lessons.ron");
const MOVED: &str = include_str!("../../src/teaching/course/lessons/moved-passages.txt");

fn stored_at(chapter: &str, step: usize, anchor: &str) -> LessonProgress {
    let record = format!(
        "step: {step}, reached: {step}, step_anchor: \"{anchor}\", reached_anchor: \"{anchor}\""
    );
    let text = format!("(version: 1, last: {chapter:?}, chapters: {{{chapter:?}: ({record})}})");
    LessonProgress::parse(&text).expect(&text)
}

/// Checks that each anchor opens its passage, and returns how many of these passages have a new step number.
pub(crate) fn check_positions(stored_anchors: &str) -> usize {
    let (mut lost, mut shifted) = (Vec::new(), 0);
    for (id, anchors) in stored_anchors.split("\n\n").filter_map(|chapter| chapter.split_once('\n'))
    {
        let lesson = load_lesson(id, Lang::En).expect(id).expect(id);
        let mut last_with_key = OrderedMap::new();
        for (number, stored) in (1..).zip(anchors.lines()) {
            let progress = stored_at(id, number, stored);
            let index = progress.chapters[id].step;
            assert_eq!(progress.chapters[id].reached, index);
            shifted += usize::from(index != number);
            let mut moves = MOVED.lines().filter_map(|line| line.split_once(" -> "));
            let moved = moves.find(|(old, _)| format!("{stored} ").starts_with(&format!("{old} ")));
            let anchor = moved.map_or(stored, |(_, new)| new);
            let (key, stems) = anchor.split_once(' ').unwrap_or((anchor, ""));
            let saved = progress.to_text();
            let has_key = [' ', '"'].iter().any(|end| saved.contains(&format!("\"{key}{end}")));
            // A reading step has no unique key, so its words identify it. Other steps that share a key must keep their
            // order.
            let is_same = if key == "read" {
                let text = format!("{:?} {:?}", lesson.headings.get(&index), lesson.steps[index]);
                let found = stems.split(' ').filter(|stem| text.to_lowercase().contains(stem));
                found.count() * 3 >= stems.split(' ').count() * 2
            } else {
                last_with_key.insert(key, index) < Some(index)
            };
            if !has_key || !is_same {
                lost.push(format!("{id}: {stored} leads from {number} to {index}"));
            }
        }
    }
    assert!(lost.is_empty(), "\n{}", lost.join("\n"));
    shifted
}

#[test]
fn every_position_opens_at_the_same_passage() {
    let shifted = check_positions(ANCHORS);
    assert!(shifted > 40, "the figure steps renumber what follows them: {shifted}");
}

#[test]
fn finished_chapter_stays_finished() {
    let progress = LessonProgress::parse(FINISHED).expect("progress");
    assert_eq!(progress.chapters.len(), 22);
    for (id, record) in &progress.chapters {
        let lesson = load_lesson(id, Lang::Tr).expect(id).expect(id);
        assert!(record.is_read && record.reached == record.step, "{id}");
        assert_eq!(lesson.steps[record.step], LessonStep::Summary, "{id}");
    }
}
