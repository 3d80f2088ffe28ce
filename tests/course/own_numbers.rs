//! Tests that a teacher's chapter keeps its number when a newer built-in chapter has the same number.

use crate::teachers::{run_prova, test_dir, write_file};

#[test]
fn own_chapter_replaces_the_built_in_one_of_its_number() {
    for number in 19..=22 {
        let dir = test_dir(&format!("own-{number}"));
        let page = format!(
            "<!-- ders (id: \"{number}-zeytin\", title: \"Zeytin\", minutes: 5) -->\n# Zeytin\nBir.\n\n## B\nHasat.\n"
        );
        write_file(&dir, &format!("own/book/src/{number}-zeytin.md"), &page);
        let run = |line: &str| run_prova(line, &["--course", "own", "--lang", "en"], &dir).1;
        for list in ["learn --list", "quiz"] {
            let text = run(list);
            assert!(text.contains(" 18-") && !text.contains(&format!(" {number}-")), "{text}");
        }
        let options =
            r#"[(text: "aa"), (text: "bb"), (text: "cc"), (text: "all above", right: true)]"#;
        let quiz =
            format!(r#"[(id: "{number}-1", ask: "?", why: "", kind: Choice(options: {options}))]"#);
        write_file(&dir, &format!("own/book/quizzes/{number}.ron"), &quiz);
        let text = run(&format!("quiz {number}"));
        assert!(
            ["Zeytin", "1) aa", "2) bb", "4) all above"].iter().all(|part| text.contains(part)),
            "{text}"
        );
    }
}

#[test]
fn short_id_finds_the_own_exercise() {
    let course = concat!(env!("CARGO_MANIFEST_DIR"), "/book/own-course");
    let (code, text) = run_prova("learn 21-a --once --course", &[course], &test_dir("own-short"));
    assert!(code == 1 && text.contains("21-a-ikinci-kasa: "), "{text}");
}
