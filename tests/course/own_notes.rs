//! Tests `--lesson` with a user's own notes and chapters.

use crate::teachers::{run_prova, test_dir, write_file};

const FRAME: &str = "frame node-failure --lang en --size 140x40 --lesson";

#[test]
fn folder_of_notes_follows_the_run_and_names_what_it_skips() {
    let dir = test_dir("notes-folder");
    write_file(&dir, "vault/.trash/a.md", "# Node controller\nA hidden walnut was deleted.");
    write_file(&dir, "vault/a.md", &"A long first file.\n".repeat(50_000));
    write_file(&dir, "vault/b.txt", "\0\0\0\0");
    write_file(&dir, "vault/c.yaml", "# Node controller\nThis walnut is no note.");
    write_file(&dir, "vault/d/E.MD", "\u{feff}# Node controller\r\nIt watches every apricot.");
    #[cfg(unix)]
    std::os::unix::fs::symlink("..", dir.join("vault/d/circle")).expect("a link");

    let (exit, text) = run_prova(FRAME, &["vault", "--at", "104s"], &dir);
    assert!(exit == 0 && text.contains("▌ It watches every apricot."), "{text}");
    assert!(text.contains("Lesson  d/E.MD") && !text.contains("walnut"), "{text}");
    assert_eq!(text.matches("b.txt was skipped").count(), 1, "{text}");
}

#[test]
fn documents_beside_notes_are_named_as_skipped() {
    let dir = test_dir("notes-documents");
    for name in ["a.pdf", "b.DOCX", "c.pdf", "d.pdf", "e.pdf", "f.pdf", "g.pdf", "h.png"] {
        write_file(&dir, &format!("vault/{name}"), "walnut");
    }
    let (exit, text) = run_prova(FRAME, &["vault"], &dir);
    assert!(exit == 3 && text.contains("a.pdf was skipped"), "{text}");
    write_file(&dir, "vault/notes.md", "# Apricot");
    let (exit, text) = run_prova(FRAME, &["vault"], &dir);
    assert!(exit == 0 && text.contains("b.DOCX was skipped: only .md and .txt"), "{text}");
    assert!(text.contains("2 more documents were skipped") && !text.contains("h.png"), "{text}");
}

#[test]
fn folder_without_notes_or_beyond_a_limit_is_refused() {
    let dir = test_dir("notes-limits");
    write_file(&dir, "empty/a.md", "\n");
    write_file(&dir, "large/a.md", "");
    let large = std::fs::File::create(dir.join("large/b.md")).expect("a file");
    large.set_len((64 << 20) + 1).expect("a sparse file");
    (0..=5_000).for_each(|number| write_file(&dir, &format!("many/{number}.md"), "a"));
    for (name, reason) in [("empty", "no notes"), ("large", "is b.md"), ("many", "too many")] {
        let (exit, text) = run_prova(FRAME, &[name], &dir);
        assert!(exit == 3 && text.contains(name) && text.contains(reason), "{exit} {text}");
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
    for name in ["missing.md", "a.png", "23-mine"] {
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
