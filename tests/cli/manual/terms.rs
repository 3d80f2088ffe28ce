//! Tests that each concept has one Turkish term, the one in the book's glossary.

use std::path::{Path, PathBuf};

use super::{read_page, repository_root};

/// The beginning of each rejected synonym, and the glossary's term.
const REJECTED: [(&str, &str); 15] = [
    ("manifest", "bildirim dosyası"),
    ("simül", "benzetim"),
    ("varsayılan", "öntanımlı"),
    ("kapsayıcı", "konteyner"),
    ("replika", "kopya"),
    ("metrik", "ölçüm"),
    ("taint", "leke"),
    ("toleration", "tolerans"),
    ("admission", "giriş denetimi"),
    ("kabul denet", "giriş denetimi"),
    ("isim alan", "ad alanı"),
    ("cluster", "küme"),
    ("probe'", "yoklama"),
    ("volume'", "birim"),
    ("node'", "düğüm"),
];

/// The pages that are exempt, because they quote the English terms and the original notes.
const QUOTING_PAGES: [&str; 2] = ["sozluk.md", "ek-notlar.md"];

/// The delimiters of text that is exempt from the check: code, placeholders, glosses and quotations.
const VERBATIM: [(&str, &str); 9] = [
    ("```", "```"),
    ("{{#manifest", "{{/manifest}}"),
    ("{{#kubectl", "{{/kubectl}}"),
    ("{{", "}}"),
    ("`", "`"),
    ("{", "}"),
    ("(", ")"),
    ("“", "”"),
    ("<", ">"),
];

fn without_verbatim(text: &str) -> String {
    VERBATIM.iter().fold(text.to_owned(), |text, (open, close)| {
        let (mut prose, mut rest) = (String::new(), text.as_str());
        while let Some((before, (_, after))) = rest
            .split_once(open)
            .and_then(|(before, inside)| Some((before, inside.split_once(close)?)))
        {
            prose.extend([before, " "]);
            rest = after;
        }
        prose + rest
    })
}

/// The glossary's terms for the rejected synonyms in `text`.
fn preferred_terms(text: &str) -> Vec<&'static str> {
    let prose = without_verbatim(text);
    let is_name = |word: &&str| {
        let inner = word.trim_matches(|ch: char| !ch.is_alphanumeric());
        inner.contains(['-', '/', '.', '=']) || inner.chars().skip(1).any(char::is_uppercase)
    };
    let words: String = prose
        .split_whitespace()
        .filter(|word| !is_name(word))
        .map(|word| format!(" {}", word.trim_start_matches('*').replace('İ', "i").to_lowercase()))
        .collect();
    let found = REJECTED.iter().filter(|(synonym, _)| words.contains(&format!(" {synonym}")));
    found.map(|(_, term)| *term).collect()
}

fn files_under(folder: &Path) -> Vec<PathBuf> {
    let paths = std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    paths.flat_map(|path| if path.is_dir() { files_under(&path) } else { vec![path] }).collect()
}

/// The string after each `tr:` of a source file.
fn turkish_messages(source: &str) -> Vec<String> {
    let source = source.replace("\\\"", "'");
    let literals = source.split("tr: \"").skip(1).filter_map(|rest| rest.split('"').next());
    literals.map(str::to_owned).collect()
}

/// The Turkish texts of a file: its messages, or the whole page.
fn turkish_texts(path: &Path) -> Vec<String> {
    let name = path.file_name().unwrap().to_string_lossy();
    let is_chapter = path.parent().is_some_and(|folder| folder.ends_with("book/src"))
        && name.ends_with(".md")
        && !QUOTING_PAGES.contains(&&*name);
    match name.ends_with(".rs") {
        true => turkish_messages(&read_page(path)),
        false if is_chapter || name == "text.md" => vec![read_page(path)],
        false => Vec::new(),
    }
}

#[test]
fn messages_and_chapters_use_the_terms_of_the_glossary() {
    // Skip the messages that show the syntax of a block or a command.
    let is_syntax =
        |text: &str| text.contains("manifest AD.yaml") || text.contains("storm cluster");
    let folders = ["src", "book/src", "scenarios/exercises"];
    let (mut count, mut problems) = (0, Vec::new());
    for path in folders.iter().flat_map(|folder| files_under(&repository_root().join(folder))) {
        for text in turkish_texts(&path).iter().filter(|text| !is_syntax(text)) {
            count += 1;
            let terms = preferred_terms(text);
            problems.extend(terms.iter().map(|term| format!("{}: write “{term}”", path.display())));
        }
    }
    assert!(count > 4_000, "only {count} texts were found");
    assert!(problems.is_empty(), "{problems:#?}");
}

#[test]
fn only_prose_counts_and_every_preferred_term_is_in_the_glossary() {
    assert_eq!(preferred_terms("İsim alanındaki manifestler"), ["bildirim dosyası", "ad alanı"]);
    assert!(preferred_terms("Leke (taint), `kubectl taint` ve ClusterRole").is_empty());
    let glossary = read_page("book/src/sozluk.md");
    for (_, term) in REJECTED {
        assert!(glossary.contains(&format!("| {term} |")), "{term}");
    }
}
