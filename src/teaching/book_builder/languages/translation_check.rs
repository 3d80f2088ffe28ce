//! Compares each English page with its Turkish original, and finds untranslated words.

use std::collections::BTreeSet;

use crate::course::chapter::FrontMatter;
use crate::kernel::StableSort as _;
use crate::scenario::syntax_tree::SyntaxNode;
use crate::ui_texts::book_pages::TranslationCheckText;
use crate::ui_texts::{Key as _, Lang};

use crate::BookError;
use crate::checks::manifest_check::parse_documents;
use crate::loading::directive_parser::{Directive, parse_all_directives};
use crate::loading::listings::{self, PageProblem};
use crate::loading::source_loader::{BookSources, page_name, scenario_file};
use crate::page_html::directive_expansion::{add_glossary_anchors, expand_in_file, render_chapter};
use crate::page_html::interactive_widgets::{correct_answer_indexes, parse_prediction};

/// Common Turkish words that have no Turkish-specific letter and are not English words.
const TURKISH_WORDS: &str = "ama bir bu daha dakika gibi hangi hem iki ile kadar konteyner makine neden \
                             olan olarak olur podlar podu saniye sonra ve veya yeni yok zaman";
/// Names that are not translated.
const PROPER_NAMES: [&str; 2] = ["Ayşe", "İstanbul"];

impl BookSources {
    /// Reports the differences between this English edition and the Turkish one.
    pub(super) fn compare_with_original(&self, turkish: &BookSources) -> Vec<BookError> {
        let mut errors = Vec::new();
        for (file, _) in turkish.pages().filter(|_| self.has_english_edition()) {
            let path = format!("book/src/en/{}", page_name(file));
            let summary = std::fs::read_to_string(self.root.join("book/src/en/SUMMARY.md"));
            let is_listed =
                summary.is_ok_and(|text| text.contains(&format!("({})", page_name(file))));
            if !self.root.join(&path).is_file() || !is_listed {
                let file = if is_listed { file.to_owned() } else { format!("SUMMARY.md: {file}") };
                errors.push(BookError::in_file(
                    &path,
                    (1, english_message(TranslationCheckText::NoTranslation, "file", &file)),
                ));
            }
        }
        for (file, text) in self.pages().filter(|(file, _)| self.is_selected(file)) {
            let original = turkish.pages().find(|(other, _)| page_name(other) == page_name(file));
            let mut problems = match original {
                Some(original) => find_differences(text, original),
                None => vec![(1, TranslationCheckText::NoOriginal.text(Lang::En).to_owned())],
            };
            if original.is_some_and(|(original, _)| {
                untitled_front_matter(self, file) != untitled_front_matter(turkish, original)
            }) {
                problems
                    .push((1, TranslationCheckText::OtherFrontMatter.text(Lang::En).to_owned()));
            }
            problems.extend(self.find_untranslated_words(file, text));
            errors.extend(problems.into_iter().map(|problem| BookError::in_file(file, problem)));
        }
        errors
    }

    /// Reports the Turkish words on the expanded page at their source line, or at line 1 if they are not in
    /// the source.
    fn find_untranslated_words(&self, file: &str, text: &str) -> Vec<PageProblem> {
        let chapter = self.chapters.iter().find(|chapter| chapter.file == file);
        let expanded = chapter.map_or_else(
            || expand_in_file(text, file, self),
            |chapter| render_chapter(chapter, self),
        );
        let expanded =
            if file.ends_with("sozluk.md") { add_glossary_anchors(&expanded) } else { expanded };
        // A figure may show the names of a scenario's objects and clients.
        let scenarios = chapter.iter().flat_map(|chapter| &chapter.front.scenarios);
        let read =
            |name: &String| std::fs::read_to_string(self.root.join(scenario_file(name))).ok();
        let scenarios: String = scenarios.filter_map(read).collect();
        let prose = extract_prose(&expanded);
        let words = prose.split(|ch: char| !ch.is_alphanumeric() && !"-_/".contains(ch));
        let is_name = |word: &str| {
            PROPER_NAMES.contains(&word)
                || !text.contains(word) && scenarios.contains(&format!("\"{word}\""))
        };
        let leftovers: BTreeSet<&str> =
            words.filter(|word| is_turkish(word) && !is_name(word)).collect();
        let line_of = |word: &str| {
            let contains_word = |line: &str| {
                line.split(|ch: char| !ch.is_alphanumeric()).any(|token| token == word)
            };
            text.lines().position(contains_word).map_or(1, |line| line + 1)
        };
        let lines: BTreeSet<usize> = leftovers.iter().map(|word| line_of(word)).collect();
        let at = |line: usize| {
            let on_line: Vec<&str> =
                leftovers.iter().copied().filter(|word| line_of(word) == line).collect();
            (line, english_message(TranslationCheckText::TurkishLeft, "words", &on_line.join(", ")))
        };
        lines.into_iter().map(at).collect()
    }
}

fn english_message(text: TranslationCheckText, name: &str, value: &str) -> String {
    text.fill(Lang::En, &[(name, value)])
}

fn untitled_front_matter(book: &BookSources, file: &str) -> Option<FrontMatter> {
    let chapter = book.chapters.iter().find(|chapter| chapter.file == file)?;
    Some(FrontMatter { title: String::new(), en: String::new(), ..chapter.front.clone() })
}

fn is_turkish(word: &str) -> bool {
    word.contains(|ch| "çğıöşüÇĞİÖŞÜ".contains(ch))
        || TURKISH_WORDS.split(' ').any(|common| common == word)
}

/// Extracts the prose from Markdown with HTML, dropping tags, code, URLs and text marked as Turkish. Manifest
/// comments are kept.
fn extract_prose(markdown: &str) -> String {
    const NON_PROSE: [(&str, &str); 10] = [
        ("```", "```"),
        ("`", "`"),
        ("](", ")"),
        ("<!--", "-->"),
        ("<code", "</code>"),
        ("<pre", "</pre>"),
        ("<span lang=\"tr\"", "</span>"),
        // Skip the text of interactive figures, which consists of English UI messages and names from the
        // scenario.
        ("<p class=\"head\"", "</p>"),
        ("<svg", "</svg>"),
        ("<", ">"),
    ];
    let (mut out, mut rest) = (String::new(), markdown);
    while let Some(ch) = rest.chars().next() {
        let hidden = NON_PROSE.iter().find_map(|(opens, closes)| {
            Some((*opens, rest.strip_prefix(opens)?.split_once(closes)?))
        });
        let Some((opens, (content, after))) = hidden.filter(|_| !rest.starts_with("< ")) else {
            out.push(ch);
            rest = &rest[ch.len_utf8()..];
            continue;
        };
        if opens == "<pre" {
            out.extend(content.split("<i>").skip(1).filter_map(|part| part.split("</i>").next()));
        }
        out.push(' ');
        rest = after;
    }
    out
}

/// The part of a directive that a translation must preserve, or `None` if the directive is language-specific.
fn directive_signature(directive: &Directive<'_>) -> Option<String> {
    let body = directive.body.unwrap_or_default();
    let args = directive.args.split_whitespace().collect::<Vec<_>>().join(" ");
    let rest = match directive.word {
        "elle" | "terim" => return None,
        "kubectl" => listings::block_key(directive).replace('\n', "; "),
        "manifest" => {
            let objects: Vec<_> = parse_documents(body).iter().map(SyntaxNode::json).collect();
            format!("{args} {}", serde_json::Value::from(objects))
        }
        "tahmin" => format!(
            "{args} ({} options, [x] at {:?})",
            parse_prediction(body).1.len(),
            correct_answer_indexes(body)
        ),
        _ => args,
    };
    Some(format!("{} {rest}", directive.word))
}

/// A page's directive signatures and headings, with their lines. Repeated numbers are listed once.
fn page_outline(text: &str) -> Vec<PageProblem> {
    let mut items: Vec<PageProblem> = parse_all_directives(text)
        .filter_map(|directive| Some((directive.line, directive_signature(&directive)?)))
        .collect();
    let headings = (1..).zip(text.lines()).filter(|(_, line)| line.starts_with("## "));
    items.extend(headings.map(|(line, _)| (line, "## heading".to_owned())));
    items.stable_sort_by_key(|(line, _)| *line);
    let mut numbers = BTreeSet::new();
    items.retain(|(_, item)| !item.starts_with("sayi ") || numbers.insert(item.clone()));
    items
}

fn find_differences(english: &str, (file, turkish): (&str, &str)) -> Vec<PageProblem> {
    let (translated, original) = (page_outline(english), page_outline(turkish));
    let (mut extra, mut problems) = (translated.clone(), Vec::new());
    for (line, item) in &original {
        if let Some(index) = extra.iter().position(|(_, entry)| entry == item) {
            extra.remove(index);
        } else {
            let args = [("place", &format!("{file}:{line}")), ("item", item)];
            problems.push((1, TranslationCheckText::MissingItem.fill(Lang::En, &args)));
        }
    }
    problems.extend(
        extra.iter().map(|(line, item)| {
            (*line, english_message(TranslationCheckText::Extra, "item", item))
        }),
    );
    if problems.is_empty() {
        // Numbers and claims may be reordered, because word order differs between languages.
        let is_block =
            |entry: &&PageProblem| !entry.1.starts_with("sayi ") && !entry.1.starts_with("iddia ");
        let mut pairs = translated.iter().filter(is_block).zip(original.iter().filter(is_block));
        let moved = pairs.find(|(entry, other)| entry.1 != other.1);
        problems.extend(moved.map(|(entry, other)| {
            (entry.0, english_message(TranslationCheckText::OtherOrder, "item", &other.1))
        }));
    }
    problems
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn translation_check_reports_changed_code_but_ignores_prose_and_comments() {
        let turkish = "## A\n{{#manifest a.yaml}}\nx: 1 # bir\n{{/manifest}}\n{{#sinama 1-1}}";
        let count = |english: &str| find_differences(english, ("a.md", turkish)).len();
        assert_eq!(count(&turkish.replace("# bir", "# one").replace("## A", "## B")), 0);
        assert_eq!(count(&turkish.replace("x: 1", "x: 2")), 2);
        assert_eq!(
            count(&format!("{{{{#sinama 1-1}}}}\n{}", turkish.replace("{{#sinama 1-1}}", ""))),
            1
        );
    }

    #[test]
    fn extract_prose_skips_code_and_keeps_yaml_comments() {
        let prose =
            extract_prose("a `şef` [b](ş.md) <pre class=\"yaml\"><span>ş</span><i># üç</i></pre>");
        assert_eq!(prose.split(' ').filter(|word| is_turkish(word)).collect::<Vec<_>>(), ["üç"]);
    }
}
