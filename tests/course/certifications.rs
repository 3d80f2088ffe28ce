//! Tests the appendix that maps the topics of the CNCF's exams to exercises.

use prova_course::embedded_assets::exercise_ids;

const TURKISH: &str = include_str!("../../book/src/ek-sertifikalar.md");
const ENGLISH: &str = include_str!("../../book/src/en/ek-sertifikalar.md");

/// Each exam, its number of topics, and how many of them must have a graded exercise.
/// Source: the topics are those of github.com/cncf/curriculum.
const EXAMS: [(&str, usize, usize); 3] = [("CKA", 27, 23), ("CKAD", 24, 20), ("KCNA", 13, 9)];

struct Topic {
    name: &'static str,
    exercises: Vec<&'static str>,
    gaps: &'static str,
}

fn topics(page: &'static str, exam: &str) -> Vec<Topic> {
    let section = page.split("\n## ").find(|text| text.lines().next() == Some(exam)).unwrap();
    let tables = section.split("\n\n").filter(|block| block.starts_with('|'));
    let parse_row = |row: &'static str| {
        let cells: Vec<&str> = row.split('|').map(str::trim).collect();
        let exercises = cells[3].split(", ").filter(|id| *id != "–").collect();
        Topic { name: cells[1], exercises, gaps: cells[4] }
    };
    tables.flat_map(|table| table.lines().skip(2)).map(parse_row).collect()
}

#[test]
fn enough_topics_have_an_exercise_and_the_summary_counts_them() {
    for page in [TURKISH, ENGLISH] {
        for (exam, total, required) in EXAMS {
            let topics = topics(page, exam);
            let graded = topics.iter().filter(|topic| !topic.exercises.is_empty()).count();
            assert_eq!(topics.len(), total, "{exam}");
            assert!(graded >= required, "{exam}: {graded}");
            assert!(page.contains(&format!("| {exam} | {total} | {graded} |")), "{exam}: {graded}");
        }
    }
}

#[test]
fn each_topic_names_existing_exercises_or_a_gap_in_both_editions() {
    let ids = exercise_ids();
    for (exam, ..) in EXAMS {
        for (turkish, english) in topics(TURKISH, exam).into_iter().zip(topics(ENGLISH, exam)) {
            let Topic { name, exercises, gaps } = english;
            assert_eq!(turkish.exercises, exercises, "{name}");
            assert_eq!(turkish.gaps.is_empty(), gaps.is_empty(), "{name}");
            assert!(!exercises.is_empty() || !gaps.is_empty(), "{name}");
            for short in exercises {
                let prefix = format!("{short}-");
                let found = ids.iter().filter(|id| id.starts_with(&prefix)).count();
                assert_eq!(found, 1, "{name}: {short}");
            }
        }
    }
}
