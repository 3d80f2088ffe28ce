//! Tests `--lesson` with a user's own notes and chapters.

use prova::course::chapter::ProseBlock;
use prova::course::plain_notes::parse_plain_notes;

use crate::teachers::{run_prova, test_dir, write_file};

const FRAME: &str = "frame node-failure --lang en --size 140x40 --lesson";

#[test]
fn notes_keep_their_text_and_name_their_images() {
    let cases: [(&str, &[&str]); 8] = [
        ("{{#alistirma 01-a}} {{/x}}", &["{{#alistirma 01-a}} {{/x}}"]),
        ("logs <pod-name>", &["logs <pod-name>"]),
        ("3. a\r4. b\r\t- [x] c", &["3. a", "4. b", "· - [x] c"]),
        ("![](a/b.png) ![c](data:image/png;base64,AA)", &["[image: b.png] [image: c, image/png]"]),
        ("<img alt=\"a\" src=\"x/b\" />\nc", &["[image: a, b]", "c"]),
        ("[a](b.md) <https://c.example>", &["a (b.md) https://c.example"]),
        ("\u{1b}[2J &#27;c `\u{9b}`", &["\\u001b[2J \\u001bc \\u009b"]),
        ("<!-- ders (id: 1) -->", &["<!-- ders (id: 1) -->"]),
    ];
    for (text, expected) in cases {
        let expected: Vec<_> =
            expected.iter().map(|text| ProseBlock::Text((*text).to_owned())).collect();
        assert_eq!(parse_plain_notes(text, "image"), expected);
    }
}

#[test]
fn notes_stay_beside_the_run_in_both_languages() {
    let dir = test_dir("notes-shown");
    for name in ["notes.md", "14"] {
        write_file(&dir, name, "# Apricot\n\n![](walnut.png)");
    }
    for (keys, image) in [("", "[image: walnut.png]"), ("L", "[resim: walnut.png]")] {
        let (_, text) = run_prova(FRAME, &["notes.md", "--keys", keys], &dir);
        assert!(["Apricot", image, "database"].iter().all(|part| text.contains(part)), "{text}");
    }
    assert!(!run_prova(FRAME, &["14"], &dir).1.contains("Apricot"), "the chapter wins");
    let (exit, text) = run_prova("frame --lesson notes.md", &[], &dir);
    assert!(exit == 2 && text.contains("prova dashboard node-failure --lesson notes.md"), "{text}");
    write_file(&dir, "long.md", &"çğx".repeat(200_000));
    assert!(run_prova(FRAME, &["long.md"], &dir).1.contains("too long"));
}

#[test]
fn unreadable_notes_are_named_and_never_replaced() {
    let dir = test_dir("notes-unreadable");
    write_file(&dir, "course/book/src/23-mine.md", "# No front matter");
    std::fs::write(dir.join("a.png"), b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR\xff").expect("a file");
    for name in ["missing.md", "course", "a.png", "23-mine"] {
        let (exit, text) = run_prova(FRAME, &[name, "--course", "course"], &dir);
        assert!(exit > 2 && text.contains(name) && !text.contains("database"), "{exit} {text}");
    }
}

#[test]
fn own_chapter_is_called_turkish_only_if_its_title_is_translated() {
    let dir = test_dir("notes-language");
    for (title, is_turkish) in [("\"Mine\"", false), ("\"Benim\", en: \"Mine\"", true)] {
        let page = format!("<!-- ders (id: \"23-x\", minutes: 1, title: {title}) -->\nApricot");
        write_file(&dir, "course/book/src/23-x.md", &page);
        for line in [FRAME, "frame --lang en --lesson"] {
            let (_, text) = run_prova(line, &["23", "--course", "course"], &dir);
            assert!(text.contains("Apricot") && text.contains("Turkish") == is_turkish, "{text}");
        }
    }
}
