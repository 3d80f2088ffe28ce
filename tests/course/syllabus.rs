//! Tests that the syllabus lists every chapter and exercise, and that everything it lists exists.

use std::collections::BTreeSet;

use prova_course::{chapter, embedded_assets};

const EDITIONS: [&str; 2] =
    [include_str!("../../book/src/ek-izlence.md"), include_str!("../../book/src/en/ek-izlence.md")];
const PRACTICE_TOPICS: &str = include_str!("../../scenarios/practice/topics.ron");

/// The syllabus sections for each week, which are recognized by a number in the heading.
fn weeks(page: &str) -> Vec<&str> {
    let is_week = |text: &&str| text.lines().take(1).any(|line| line.contains(char::is_numeric));
    page.split("\n## ").skip(1).filter(is_week).collect()
}

/// The exercise ids in `text`, such as `19-a`.
fn exercises(text: &str) -> BTreeSet<&str> {
    text.split(|character: char| !character.is_alphanumeric() && character != '-')
        .filter(|word| matches!(word.as_bytes(), [b'0'..=b'9', b'0'..=b'9', b'-', b'a'..=b'z']))
        .collect()
}

fn topics(text: &str) -> Vec<&str> {
    text.split("`prova practice ").skip(1).filter_map(|rest| rest.split('`').next()).collect()
}

#[test]
fn syllabus_names_exactly_the_exercises_of_the_course() {
    let ids = embedded_assets::exercise_ids();
    let real: BTreeSet<&str> = ids.iter().map(|id| &id[..4]).collect();
    for page in EDITIONS {
        let named = exercises(page);
        let wrong: Vec<_> = named.symmetric_difference(&real).collect();
        assert!(wrong.is_empty(), "unknown or left out: {wrong:?}");
    }
}

#[test]
fn every_chapter_has_a_week_with_its_exercises_after_its_prerequisites() {
    for page in EDITIONS {
        let weeks = weeks(page);
        assert_eq!(weeks.len(), 14);
        let week_of = |id: &str| {
            weeks.iter().position(|week| week.contains(&format!("({id}.md)"))).expect(id)
        };
        for path in embedded_assets::chapter_paths() {
            let text = embedded_assets::text(&path).expect(&path);
            let head = chapter::parse(&path, text).value.expect(&path).head;
            let week = week_of(&head.id);
            assert!(head.needs.iter().all(|need| week_of(need) <= week), "{path}");
            for id in &head.exercises {
                assert!(exercises(weeks[week]).contains(&id[..4]), "{id}");
            }
        }
    }
}

#[test]
fn both_editions_practise_the_same_known_topics() {
    let [turkish, english] = EDITIONS.map(topics);
    assert!(!turkish.is_empty());
    assert_eq!(turkish, english);
    for topic in turkish {
        assert!(PRACTICE_TOPICS.contains(&format!("\"{topic}\":")), "{topic}");
    }
}
