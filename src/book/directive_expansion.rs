//! Expands directives to HTML that is readable without scripts and by screen readers.

use std::fmt::Write as _;

use crate::course::course_note_corrections::{Correction, Verdict};
use crate::course::exercise_schema::parse;
use crate::dashboard::default_key_bindings::BINDINGS;
use crate::dashboard::views::VIEWS;
use crate::texts::book_listings::Listing;
use crate::texts::book_pages::Page;
pub use crate::texts::escaping::escape_xml as escape;
use crate::texts::{Key as _, Lang, fold};

use super::directive_parser::{Directive, Part, parts, words};
use super::glossary::{self, ENGLISH_TERM, Entry};
use super::quiz_html::question_in;
use super::source_loader::{Chapter, Shelf, page_name};
use super::static_cluster_picture::bookmark_name;
use super::worksheet::sheets;
use super::{figure_html, interactive_widgets, listing_html, listings};

/// A chapter as Markdown that mdBook understands.
#[must_use]
pub fn page(chapter: &Chapter, shelf: &Shelf) -> String {
    let body = chapter.text.split_once("-->").map_or("", |(_, body)| body);
    let (title, rest) = body.trim_start().split_once('\n').unwrap_or((body, ""));
    let rest = expand(&glossary::with_english_terms(rest, shelf), &chapter.file, shelf);
    format!("{title}\n\n{}\n{}", imprint(chapter, shelf), fold_corrections(&rest, shelf.lang))
}

/// How the box of a correction begins.
const CORRECTION: &str = "<div class=\"duzeltme\"";

/// Folds each section that holds corrections: they speak to those who have read the notes.
fn fold_corrections(markdown: &str, lang: Lang) -> String {
    let (mut sections, mut is_fenced) = (Vec::<String>::new(), false);
    for line in markdown.split_inclusive('\n') {
        is_fenced ^= line.trim_start().starts_with("```");
        let is_heading = line.starts_with("## ") && !is_fenced;
        match sections.last_mut() {
            // Before the first heading there is no section, so each correction is folded by itself.
            Some(last) if !is_heading && last.starts_with("## ") => last.push_str(line),
            Some(_) | None => sections.push(line.to_owned()),
        }
    }
    let summary = Listing::ForReadersOfNotes.text(lang);
    let folded = |section: String| {
        if !section.contains(CORRECTION) {
            return section;
        }
        format!(
            "\n<details class=\"eski-notlar\"><summary>{summary}</summary>\n\n{section}\n\n</details>\n\n"
        )
    };
    sections.into_iter().map(folded).collect()
}

/// Number, length and what should be read before.
fn imprint(chapter: &Chapter, shelf: &Shelf) -> String {
    let front = &chapter.front;
    let lang = shelf.lang;
    let args = [("number", chapter.number()), ("minutes", &front.minutes.to_string())];
    let mut out = format!("<p class=\"kunye\">{}", Page::Imprint.fill(lang, &args));
    if front.draft {
        out.extend([" · <strong>", Page::Unfinished.text(lang), "</strong>"]);
    }
    let first = format!(" · {}", Page::ReadFirst.text(lang));
    let before = shelf.chapters.iter().filter(|one| front.needs.contains(&one.front.id));
    for (place, one) in before.enumerate() {
        let joint = if place == 0 { first.as_str() } else { "," };
        let (id, title) = (escape(&one.front.id), escape(&one.front.title));
        // Writing to a String cannot fail.
        let _ = write!(out, "{joint} <a href=\"{id}.html\">{title}</a>");
    }
    out + "</p>\n"
}

/// A text with its directives carried out.
#[must_use]
pub fn carried_out(text: &str, shelf: &Shelf) -> String {
    expand(text, "", shelf)
}

/// A text without markup of its own, for the places that escape it.
pub(super) fn plain(text: &str, shelf: &Shelf) -> String {
    let said = |part| match part {
        Part::Text(text) => text.to_owned(),
        Part::Directive(one) => match one.word {
            "terim" => one.args.to_owned(),
            ENGLISH_TERM => format!(" ({})", one.args),
            "sayi" => directive_html(&one, "", shelf),
            _ => plain(one.body.unwrap_or_default(), shelf),
        },
    };
    parts(text).into_iter().map(said).collect()
}

/// A text of the page in `file` with its directives carried out.
pub(super) fn expand(text: &str, file: &str, shelf: &Shelf) -> String {
    let mut out = String::with_capacity(text.len() * 2);
    for part in parts(text) {
        match part {
            Part::Text(text) => out.push_str(text),
            Part::Directive(directive) => out.push_str(&directive_html(&directive, file, shelf)),
        }
    }
    out
}

fn directive_html(directive: &Directive<'_>, file: &str, shelf: &Shelf) -> String {
    let body = directive.body.unwrap_or_default();
    let args = words(directive.args);
    let first = args.first().map(String::as_str).unwrap_or_default();
    match directive.word {
        "an" => moment(&args, shelf),
        "iddia" => claim(directive, &expand(body, file, shelf), shelf.lang),
        "sayi" => {
            let renewed = shelf.played.phrase(first, body).and_then(Result::ok);
            renewed.unwrap_or_else(|| body.to_owned())
        }
        "elle" => expand(body, file, shelf),
        "tahmin" => interactive_widgets::bet(first, &plain(body, shelf)),
        "yanit" => format!(
            "\n\n<details class=\"yanit\" data-sahne=\"sahne-{}\"><summary>{}</summary>\n\n{}\n\n</details>\n\n",
            escape(first),
            Listing::Answer.text(shelf.lang),
            expand(body, file, shelf)
        ),
        "manifest" => listing_html::manifest(first, body, shelf.lang),
        "kubectl" => {
            let key = (page_name(file).to_owned(), listings::key(directive));
            let at = bookmark_name(shelf.lang, args.get(1).map_or("", String::as_str));
            let shown = |it| listing_html::terminal(it, (first, &at), shelf.lang);
            shelf.played.transcripts.get(&key).map(shown).unwrap_or_default()
        }
        "sahne" => {
            // Other pages lead here, also where nothing was played.
            let place = || format!("<span id=\"sahne-{}\"></span>", escape(first));
            shelf.played.stages.get(first).cloned().unwrap_or_else(place)
        }
        "ayar" => shelf.played.dials.get(first).cloned().unwrap_or_default(),
        "dagilim" => shelf.played.distributions.get(first).cloned().unwrap_or_default(),
        "cizim" => {
            let place = || format!("<span id=\"cizim-{}\"></span>", escape(first));
            shelf.played.drawings.get(first).cloned().unwrap_or_else(place)
        }
        "sekil" => {
            figure_html::framed(first, &expand(body, file, shelf), shelf.played.figures.get(first))
        }
        "duzeltmeler" => corrections(&args, shelf),
        "kagitlar" => sheets(shelf),
        "terim" => glossary::link(directive.args, shelf),
        ENGLISH_TERM => format!(" (<i lang=\"en\">{}</i>)", escape(directive.args)),
        "duzeltme" => correction(first, shelf),
        "sinama" => shelf
            .questions
            .iter()
            .find(|one| one.id == first)
            .map(|one| question_in(shelf.lang, one))
            .unwrap_or_default(),
        "alistirma" => exercise(first, shelf),
        "tuslar" => keys(shelf.lang),
        _ => String::new(),
    }
}

/// The glossary with a place for every row; the heading of its table has none.
#[must_use]
pub fn with_places(glossary: &str) -> String {
    let placed = |line: &str| match Entry::of(line) {
        Some(entry) => {
            let opening = format!("| <span id=\"{}\" lang=\"en\">", entry.id());
            let Entry { english, turkish, .. } = entry;
            let rest = line.splitn(4, '|').nth(3).unwrap_or_default();
            format!("{opening}{english}</span> | <span lang=\"tr\">{turkish}</span> |{rest}")
        }
        None => line.to_owned(),
    };
    glossary.lines().map(placed).collect::<Vec<_>>().join("\n")
}

/// The badge before a passage that belongs to a moment.
fn moment(args: &[String], shelf: &Shelf) -> String {
    let [scenario, mark, ..] = args else { return String::new() };
    // Other pages lead here.
    let place = fold(&format!("{scenario}-{mark}")).replace(' ', "-");
    let shown = shelf.played.moments.get(&(scenario.clone(), mark.clone()));
    let (lang, mark) = (shelf.lang, escape(&bookmark_name(shelf.lang, mark)));
    let words = if let Some((stage, look)) = shown {
        let words = Page::ShowOnStage.fill(lang, &[("mark", mark)]);
        format!("<a href=\"#sahne-{stage}\" data-i=\"{look}\">{words}</a>")
    } else {
        let scenario = format!("<code>{}</code>", escape(scenario));
        Page::Moment
            .fill(lang, &[("scenario", scenario), ("mark", format!("<strong>{mark}</strong>"))])
    };
    format!("<p class=\"an\" id=\"an-{}\">{words}</p>\n", escape(&place))
}

fn claim(directive: &Directive<'_>, body: &str, lang: Lang) -> String {
    let scenario = directive.args.split_once(':').map_or("", |(name, _)| name.trim());
    format!(
        "<span title=\"{}\">{body} <b role=\"img\" aria-label=\"{}\">✔</b></span>",
        Page::VerifiedIn.fill(lang, &[("scenario", escape(scenario))]),
        Page::Verified.text(lang)
    )
}

/// In what way a note is not right.
fn verdict(correction: &Correction) -> Page {
    match correction.verdict {
        Verdict::Wrong => Page::Wrong,
        Verdict::Outdated => Page::Outdated,
        Verdict::Missing => Page::Missing,
        Verdict::Imprecise => Page::Imprecise,
        Verdict::Right => Page::Right,
    }
}

fn correction(id: &str, shelf: &Shelf) -> String {
    let Some(one) = shelf.corrections.iter().find(|one| one.id == id) else {
        return String::new();
    };
    let say = |text: Page| text.fill(shelf.lang, &[("verdict", verdict(one).text(shelf.lang))]);
    let [noted, why, truth] = match one.verdict {
        // Of what is missing nobody can say that it was written.
        Verdict::Missing => [Page::NotNoted, Page::WhySkipped, Page::InFull],
        Verdict::Right => [Page::Noted, Page::WhyApt, Page::Addition],
        Verdict::Wrong | Verdict::Outdated | Verdict::Imprecise => {
            [Page::Noted, Page::WhyPlausible, Page::Truth]
        }
    };
    let mut out = format!("\n\n{CORRECTION} id=\"{id}\">");
    for (head, text) in [(noted, &one.claim), (why, &one.natural), (truth, &one.truth)] {
        let _ = write!(out, "<p><b>{}</b> {}</p>", say(head), escape(text));
    }
    let run = Some(&one.scenario).filter(|name| !name.is_empty());
    let run =
        run.map(|name| format!("{} <code>prova run {}</code>", say(Page::TryIt), escape(name)));
    let source = Some(&one.reference).filter(|place| !place.is_empty()).map(|place| {
        let host = place.split('/').next().unwrap_or_default();
        format!("{} <a href=\"https://{}\">{}</a>", say(Page::Source), escape(place), escape(host))
    });
    let more: Vec<String> = run.into_iter().chain(source).collect();
    if !more.is_empty() {
        let _ = write!(out, "<p class=\"kaynak\">{}</p>", more.join(" · "));
    }
    out + "</div>\n\n"
}

/// Sentences of the notes; each leads to its correction in its chapter.
fn corrections(ids: &[String], shelf: &Shelf) -> String {
    let mut out = String::from("\n\n<ul class=\"notlar\">");
    for one in ids.iter().filter_map(|id| shelf.corrections.iter().find(|one| one.id == *id)) {
        let named = format!("{{{{#duzeltme {}}}}}", one.id);
        let chapter = shelf.chapters.iter().find(|chapter| chapter.text.contains(&named));
        let page = chapter.map_or("ek-duzeltmeler", |chapter| &chapter.front.id);
        let (id, claim, verdict) = (&one.id, escape(&one.claim), verdict(one).text(shelf.lang));
        let _ = write!(out, "<li><a href=\"{page}.html#{id}\">{claim}</a> ({verdict})</li>");
    }
    out + "</ul>\n\n"
}

fn exercise(id: &str, shelf: &Shelf) -> String {
    let folder = shelf.root.join(format!("scenarios/exercises/{id}"));
    let read = |name: &str| std::fs::read_to_string(folder.join(name)).unwrap_or_default();
    let (title, text) = match shelf.lang {
        Lang::Tr => (
            parse("exercise.ron", &read("exercise.ron")).value.map(|one| one.title),
            read("text.md"),
        ),
        Lang::En => {
            let english = super::translation_overlay::parse("en.ron", &read("en.ron")).value;
            (
                english.and_then(|mut it| it.entries.remove("title")).map(|it| it.1),
                read("text.en.md"),
            )
        }
    };
    // The title stands on the box already.
    let lines = text.lines().filter(|line| !line.starts_with("# "));
    let text: Vec<String> = lines.map(sentence).collect();
    let text = text.join("\n");
    let short = id.splitn(3, '-').take(2).collect::<Vec<_>>().join("-");
    let title = escape(&title.unwrap_or_default());
    let (name, start) =
        (Page::Exercise.text(shelf.lang), Page::ToStart.fill(shelf.lang, &[("id", &short)]));
    format!(
        "\n\n<section class=\"alistirma\">\n\n\
         ### {name} {short}: {title}\n\n{text}\n\n{start}\n\n\
         </section>\n\n"
    )
}

/// The keys of the dashboard, from the table that the dashboard itself obeys.
fn keys(lang: Lang) -> String {
    let [caption, key, command, effect, palette] =
        [Page::Keys, Page::Key, Page::Command, Page::Effect, Page::FromPalette]
            .map(|it| it.text(lang));
    let mut out = format!(
        "\n\n<div class=\"table-wrapper\">\n<table class=\"tuslar\">\
         <caption>{caption}</caption><thead><tr>\
         <th scope=\"col\">{key}</th><th scope=\"col\">{command}</th><th scope=\"col\">{effect}</th>\
         </tr></thead><tbody>\n",
    );
    let mut row = |keys: String, name: &str, help: &str| {
        // The command that switches to Turkish has a Turkish name in the English edition.
        let name = escape(name).replace("Türkçe", "<span lang=\"tr\">Türkçe</span>");
        // Writing to a String cannot fail.
        let _ = writeln!(
            out,
            "<tr><td>{keys}</td><th scope=\"row\">{name}</th><td>{}</td></tr>",
            escape(help)
        );
    };
    for view in VIEWS {
        row(
            view.key.map_or_else(|| palette.to_owned(), |key| kbd(&key.to_string())),
            view.name.template(lang),
            Page::OpensView.text(lang),
        );
    }
    for binding in BINDINGS {
        let shown: Vec<String> = binding.keys.iter().map(|key| kbd(&key.to_string())).collect();
        let shown = if shown.is_empty() { palette.to_owned() } else { shown.join(" ") };
        row(shown, binding.name.template(lang), binding.help.template(lang));
    }
    out + "</tbody></table>\n</div>\n\n"
}

fn kbd(key: &str) -> String {
    format!("<kbd>{}</kbd>", escape(key))
}

/// A line that begins with a number and a full stop is a sentence here, not an item of a list.
fn sentence(line: &str) -> String {
    let rest = line.trim_start_matches(|letter: char| letter.is_ascii_digit());
    match rest.strip_prefix(". ") {
        Some(after) if rest.len() < line.len() => {
            format!("{}\\. {after}", &line[..line.len() - rest.len()])
        }
        Some(_) | None => line.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::course::quiz::{Quiz, QuizKind};

    #[test]
    fn directives_become_boxes_and_front_matter_goes() {
        let text = "<!-- ders\n(id: \"x\", title: \"X\", minutes: 1)\n-->\n# X\n{{#an node-failure \"çökme\"}}\n{{#iddia a: b}}Evet.{{/iddia}}\n{{#sinama 1-1}}";
        let ask = Quiz {
            id: "1-1".to_owned(),
            ask: "3 > 2 mi?".to_owned(),
            kind: QuizKind::Short(vec!["evet".to_owned()]),
            why: "çünkü".to_owned(),
        };
        let shelf = Shelf { questions: vec![ask], ..Shelf::default() };
        let parsed = crate::course::chapter::parse("x.md", text).value.expect("readable");
        let (file, front) = ("x.md".to_owned(), parsed.head);
        let chapter = Chapter { file, front, text: text.to_owned() };
        let out = page(&chapter, &shelf);
        assert!(!out.contains("ders") && out.contains("# X"), "{out}");
        assert!(
            out.contains("çökme") && out.contains("Evet.") && out.contains("3 &gt; 2"),
            "{out}"
        );
        assert!(out.contains("<details>") && !out.contains("{{#"), "{out}");
    }
}
