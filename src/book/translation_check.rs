//! Holds each English page against its Turkish twin, and finds Turkish that is left on it.

use std::collections::BTreeSet;

use crate::course::chapter::Head;
use crate::scenario::syntax_tree::Node;
use crate::texts::book_pages::Check;
use crate::texts::{Key as _, Lang};

use super::Fault;
use super::directive_expansion::{expand, page, with_places};
use super::directive_parser::{Directive, directives};
use super::interactive_widgets::{asked, marked};
use super::listings::{self, Problem};
use super::manifest_check::documents;
use super::source_loader::{Shelf, page_name, scenario_file};

/// Frequent Turkish words that have no Turkish letter and are no English words.
const TURKISH_WORDS: &str = "ama bir bu daha dakika gibi hangi hem iki ile kadar konteyner makine neden \
                             olan olarak olur podlar podu saniye sonra ve veya yeni yok zaman";
/// Names that stay as they are.
const NAMES: [&str; 2] = ["Ayşe", "İstanbul"];

impl Shelf {
    /// What differs between this English edition and the Turkish.
    pub(super) fn hold_against(&self, turkish: &Shelf) -> Vec<Fault> {
        let mut faults = Vec::new();
        for (file, _) in turkish.pages().filter(|_| self.has_english_edition()) {
            let own = format!("book/src/en/{}", page_name(file));
            let summary = std::fs::read_to_string(self.root.join("book/src/en/SUMMARY.md"));
            let is_listed = summary.is_ok_and(|it| it.contains(&format!("({})", page_name(file))));
            if !self.root.join(&own).is_file() || !is_listed {
                let file = if is_listed { file.to_owned() } else { format!("SUMMARY.md: {file}") };
                faults.push(Fault::at(&own, (1, say(Check::NoTranslation, "file", &file))));
            }
        }
        for (file, text) in self.pages().filter(|(file, _)| self.is_selected(file)) {
            let twin = turkish.pages().find(|(other, _)| page_name(other) == page_name(file));
            let mut problems = match twin {
                Some(twin) => differences(text, twin),
                None => vec![(1, Check::NoOriginal.text(Lang::En).to_owned())],
            };
            if twin.is_some_and(|(twin, _)| front(self, file) != front(turkish, twin)) {
                problems.push((1, Check::OtherFrontMatter.text(Lang::En).to_owned()));
            }
            problems.extend(self.turkish_left(file, text));
            faults.extend(problems.into_iter().map(|problem| Fault::at(file, problem)));
        }
        faults
    }

    /// Turkish words on the expanded page, at the line of the source that has them; else at line 1.
    fn turkish_left(&self, file: &str, text: &str) -> Vec<Problem> {
        let chapter = self.chapters.iter().find(|one| one.file == file);
        let expanded = chapter.map_or_else(|| expand(text, file, self), |one| page(one, self));
        let expanded = if file.ends_with("sozluk.md") { with_places(&expanded) } else { expanded };
        // A figure may show the names of a scenario's objects and clients.
        let scenarios = chapter.iter().flat_map(|one| &one.front.scenarios);
        let read =
            |name: &String| std::fs::read_to_string(self.root.join(scenario_file(name))).ok();
        let scenarios: String = scenarios.filter_map(read).collect();
        let prose = visible(&expanded);
        let words = prose.split(|it: char| !it.is_alphanumeric() && !"-_/".contains(it));
        let is_name = |word: &str| {
            NAMES.contains(&word)
                || !text.contains(word) && scenarios.contains(&format!("\"{word}\""))
        };
        let left: BTreeSet<&str> = words.filter(|it| is_turkish(it) && !is_name(it)).collect();
        let line_of = |word: &str| {
            let has =
                |line: &str| line.split(|it: char| !it.is_alphanumeric()).any(|it| it == word);
            text.lines().position(has).map_or(1, |line| line + 1)
        };
        let lines: BTreeSet<usize> = left.iter().map(|word| line_of(word)).collect();
        let at = |line: usize| {
            let here: Vec<&str> = left.iter().copied().filter(|it| line_of(it) == line).collect();
            (line, say(Check::TurkishLeft, "words", &here.join(", ")))
        };
        lines.into_iter().map(at).collect()
    }
}

fn say(text: Check, name: &str, value: &str) -> String {
    text.fill(Lang::En, &[(name, value)])
}

/// The front matter without its titles.
fn front(shelf: &Shelf, file: &str) -> Option<Head> {
    let chapter = shelf.chapters.iter().find(|one| one.file == file)?;
    Some(Head { title: String::new(), en: String::new(), ..chapter.front.clone() })
}

fn is_turkish(word: &str) -> bool {
    word.contains(|it| "çğıöşüÇĞİÖŞÜ".contains(it)) || TURKISH_WORDS.split(' ').any(|it| it == word)
}

/// The prose of Markdown with HTML: no tags, code, addresses or what is marked as Turkish. Of a
/// manifest its annotations count.
fn visible(markdown: &str) -> String {
    const HIDDEN: [(&str, &str); 10] = [
        ("```", "```"),
        ("`", "`"),
        ("](", ")"),
        ("<!--", "-->"),
        ("<code", "</code>"),
        ("<pre", "</pre>"),
        ("<span lang=\"tr\"", "</span>"),
        // What a live figure shows comes from the English texts, with the names of its scenario.
        ("<p class=\"head\"", "</p>"),
        ("<svg", "</svg>"),
        ("<", ">"),
    ];
    let (mut out, mut rest) = (String::new(), markdown);
    while let Some(letter) = rest.chars().next() {
        let hidden = HIDDEN.iter().find_map(|(opens, closes)| {
            Some((*opens, rest.strip_prefix(opens)?.split_once(closes)?))
        });
        let Some((opens, (inside, behind))) = hidden.filter(|_| !rest.starts_with("< ")) else {
            out.push(letter);
            rest = &rest[letter.len_utf8()..];
            continue;
        };
        if opens == "<pre" {
            out.extend(inside.split("<i>").skip(1).filter_map(|it| it.split("</i>").next()));
        }
        out.push(' ');
        rest = behind;
    }
    out
}

/// What a translation must keep of a directive; none for what a language words in its own way.
fn signature(one: &Directive<'_>) -> Option<String> {
    let body = one.body.unwrap_or_default();
    let args = one.args.split_whitespace().collect::<Vec<_>>().join(" ");
    let rest = match one.word {
        "elle" | "terim" => return None,
        "kubectl" => listings::key(one).replace('\n', "; "),
        "manifest" => {
            let objects: Vec<_> = documents(body).iter().map(Node::json).collect();
            format!("{args} {}", serde_json::Value::from(objects))
        }
        "tahmin" => format!("{args} ({} options, [x] at {:?})", asked(body).1.len(), marked(body)),
        _ => args,
    };
    Some(format!("{} {rest}", one.word))
}

/// The signatures and the headings of a page with their lines; each number only once.
fn outline(text: &str) -> Vec<Problem> {
    let mut all: Vec<Problem> =
        directives(text).filter_map(|one| Some((one.line, signature(&one)?))).collect();
    let headings = (1..).zip(text.lines()).filter(|(_, line)| line.starts_with("## "));
    all.extend(headings.map(|(line, _)| (line, "## heading".to_owned())));
    all.sort_by_key(|(line, _)| *line);
    let mut seen = BTreeSet::new();
    all.retain(|(_, item)| !item.starts_with("sayi ") || seen.insert(item.clone()));
    all
}

fn differences(english: &str, (file, turkish): (&str, &str)) -> Vec<Problem> {
    let (ours, theirs) = (outline(english), outline(turkish));
    let (mut extra, mut problems) = (ours.clone(), Vec::new());
    for (line, item) in &theirs {
        if let Some(place) = extra.iter().position(|(_, own)| own == item) {
            extra.remove(place);
        } else {
            let args = [("place", &format!("{file}:{line}")), ("item", item)];
            problems.push((1, Check::Lacks.fill(Lang::En, &args)));
        }
    }
    problems.extend(extra.iter().map(|(line, item)| (*line, say(Check::Extra, "item", item))));
    if problems.is_empty() {
        // Within a sentence each language has its own order.
        let is_block = |it: &&Problem| !it.1.starts_with("sayi ") && !it.1.starts_with("iddia ");
        let mut pairs = ours.iter().filter(is_block).zip(theirs.iter().filter(is_block));
        let moved = pairs.find(|(own, other)| own.1 != other.1);
        problems
            .extend(moved.map(|(own, other)| (own.0, say(Check::OtherOrder, "item", &other.1))));
    }
    problems
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_twin_may_differ_in_words_and_comments_only() {
        let turkish = "## A\n{{#manifest a.yaml}}\nx: 1 # bir\n{{/manifest}}\n{{#sinama 1-1}}";
        let count = |english: &str| differences(english, ("a.md", turkish)).len();
        assert_eq!(count(&turkish.replace("# bir", "# one").replace("## A", "## B")), 0);
        assert_eq!(count(&turkish.replace("x: 1", "x: 2")), 2);
        assert_eq!(
            count(&format!("{{{{#sinama 1-1}}}}\n{}", turkish.replace("{{#sinama 1-1}}", ""))),
            1
        );
    }

    #[test]
    fn code_is_no_prose_but_an_annotation_is() {
        let prose =
            visible("a `şef` [b](ş.md) <pre class=\"yaml\"><span>ş</span><i># üç</i></pre>");
        assert_eq!(prose.split(' ').filter(|it| is_turkish(it)).collect::<Vec<_>>(), ["üç"]);
    }
}
