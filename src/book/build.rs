//! Builds the book with the mdBook library, using Prova's chapters, theme and search.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use mdbook_core::book::{Book, BookItem};
use mdbook_core::config::Config;
use mdbook_driver::MDBook;
use mdbook_preprocessor::{Preprocessor, PreprocessorContext};

use crate::cluster::Version;
use crate::texts::book_pages::{Frame, Page};
use crate::texts::{Key as _, Lang};

use super::browser_links::Targets;
use super::dashboard_page;
use super::directive_expansion::{escape, expand, page, with_places};
use super::html_postprocess;
use super::minify::lean;
use super::search;
use super::source_loader::{Shelf, names, page_name};
use super::web_engine;

/// The settings of mdBook; its own search knows no Turkish, so it is off.
const CONFIG: &str = r#"
[book]
title = "Prova"
language = "tr"
src = "src"

[build]
create-missing = false

[output.html]
theme = "theme"
default-theme = "light"
preferred-dark-theme = "navy"
smart-punctuation = false
hash-files = false

[output.html.search]
enable = false

[output.html.print]
enable = false
"#;

/// Chapters whose directives have been carried out, handed to mdBook in place of the files.
struct Carried {
    pages: Vec<(PathBuf, String)>,
    /// The list of chapters says which are not finished.
    drafts: Vec<PathBuf>,
    lang: Lang,
}

impl Preprocessor for Carried {
    fn name(&self) -> &'static str {
        "prova"
    }

    fn run(
        &self,
        _cx: &PreprocessorContext,
        mut book: Book,
    ) -> mdbook_preprocessor::errors::Result<Book> {
        book.for_each_mut(|item| {
            if let BookItem::Chapter(chapter) = item
                && let Some(source) = &chapter.source_path
                && let Some((_, text)) = self.pages.iter().find(|(file, _)| file == source)
            {
                chapter.content.clone_from(text);
                if self.drafts.contains(source) {
                    chapter.name.extend([" (", Page::Draft.text(self.lang), ")"]);
                }
            }
        });
        Ok(book)
    }
}

/// Builds an edition of the book of the project in `root` into the folder `out`. The Turkish one comes
/// first, and the folder of the English one is `en` inside of it.
///
/// Errors: what mdBook says.
pub fn build(root: &Path, out: &Path, shelf: &Shelf) -> Result<(), String> {
    build_edition(root, out, shelf, false)
}

/// The same for a site that may have the engine folder at its top.
pub fn build_edition(
    root: &Path,
    out: &Path,
    shelf: &Shelf,
    has_engine: bool,
) -> Result<(), String> {
    let mut config: Config = CONFIG.parse().map_err(|why| format!("{why}"))?;
    config.build.build_dir = out.to_owned();
    let lang = shelf.lang;
    if lang == Lang::En {
        (config.book.src, config.book.language) = ("src/en".into(), Some("en".to_owned()));
    }
    let summary = root.join("book").join(&config.book.src).join("SUMMARY.md");
    let source = |file: &str| PathBuf::from(page_name(file));
    let chapters = shelf.chapters.iter().map(|one| (source(&one.file), page(one, shelf)));
    let appendices = shelf.appendices.iter().map(|one| {
        let text = expand(&one.text, &one.file, shelf);
        let is_glossary = one.file.ends_with("sozluk.md");
        (source(&one.file), if is_glossary { with_places(&text) } else { text })
    });
    let order = order(&summary, shelf);
    let pages = chapters.chain(appendices);
    let pages = pages.map(|(file, text)| {
        let neighbours = neighbours(&file, &order, lang);
        (file, text + &neighbours)
    });
    let pages = pages.collect();
    let loaded = MDBook::load_with_config(root.join("book"), config);
    let mut book = loaded.map_err(|why| format!("{why:#}"))?;
    let drafts = order.into_iter().filter(|stop| stop.draft).map(|stop| stop.file).collect();
    book.with_preprocessor(Carried { pages, drafts, lang });
    book.build().map_err(|why| format!("{why:#}"))?;
    drop_unused(out).map_err(|why| why.to_string())?;
    copy_theme(root, out).map_err(|why| why.to_string())?;
    let top = if lang == Lang::En { "../" } else { "" };
    let engine = has_engine.then(|| format!("{top}{}/", web_engine::FOLDER));
    let sections = finish_pages(out, shelf, engine.as_deref()).map_err(|why| why.to_string())?;
    // It has a frame of its own, so it comes after the pages that are finished.
    for (name, text) in dashboard_page::files(lang, engine.as_deref()) {
        std::fs::write(out.join(name), text).map_err(|why| why.to_string())?;
    }
    let sections = serde_json::to_string(&sections).map_err(|why| why.to_string())?;
    // A script and no data: a page that was opened as a file may load it too.
    let index =
        format!("var arama_dizini={};\nvar arama_metni={sections};\n", search::index(shelf));
    std::fs::write(out.join("theme/dizin.js"), index).map_err(|why| why.to_string())
}

/// What mdBook copies for its own frame; ours loads none of it.
const UNUSED: [&str; 11] = [
    ".gitkeep",
    "ayu-highlight.css",
    "book.js",
    "clipboard.min.js",
    "css",
    "fonts",
    "highlight.css",
    "highlight.js",
    "toc.html",
    "toc.js",
    "tomorrow-night.css",
];

fn drop_unused(out: &Path) -> std::io::Result<()> {
    for file in UNUSED.map(|name| out.join(name)) {
        if file.is_dir() {
            std::fs::remove_dir_all(file)?;
        } else if file.exists() {
            std::fs::remove_file(file)?;
        }
    }
    Ok(())
}

/// Copies the scripts and style sheets of the pages. The dashboard page brings its own.
fn copy_theme(root: &Path, out: &Path) -> std::io::Result<()> {
    let (from, to) = (root.join("book/theme"), out.join("theme"));
    std::fs::create_dir_all(&to)?;
    let all = ["css", "js"].into_iter().flat_map(|ending| names(&from, ending));
    all.filter(|name| !name.starts_with("dashboard"))
        .try_for_each(|name| std::fs::write(to.join(&name), std::fs::read(from.join(&name))?))
}

/// A page in the order of reading.
struct Stop {
    file: PathBuf,
    name: String,
    draft: bool,
}

/// The pages in the order of the summary.
fn order(summary: &Path, shelf: &Shelf) -> Vec<Stop> {
    let summary = std::fs::read_to_string(summary).unwrap_or_default();
    let stop = |line: &str| {
        let (name, rest) = line.split_once('[')?.1.split_once("](")?;
        let file = rest.split_once(')')?.0;
        let of = |chapter: &&super::source_loader::Chapter| chapter.file.ends_with(file);
        let draft = shelf.chapters.iter().find(of).is_some_and(|chapter| chapter.front.draft);
        Some(Stop { file: file.into(), name: name.to_owned(), draft })
    };
    summary.lines().filter_map(stop).collect()
}

/// The ways to the pages before and behind this one, by name; drafts are passed over.
fn neighbours(file: &Path, order: &[Stop], lang: Lang) -> String {
    let Some(here) = order.iter().position(|stop| stop.file == file) else { return String::new() };
    let link = |stop: &Stop, kind: &str, (before, behind): (&str, &str)| {
        let page = stop.file.with_extension("html").display().to_string();
        let page = page.replace("README", "index");
        let name = escape(&stop.name);
        format!("<a rel=\"{kind}\" href=\"{page}\">{before}{name}{behind}</a>")
    };
    let previous = order[..here].iter().rfind(|stop| !stop.draft);
    let next = order[here + 1..].iter().find(|stop| !stop.draft);
    let previous = previous.map_or_else(String::new, |stop| link(stop, "prev", ("← ", "")));
    let next =
        next.map_or_else(String::new, |stop| link(stop, "next", (Page::Next.text(lang), " →")));
    format!(
        "\n\n<nav class=\"komsu\" aria-label=\"{}\">{previous}{next}</nav>\n",
        Page::Neighbours.text(lang)
    )
}

/// What mdBook writes, and what a reader without a mouse or without sight needs in its place.
///
/// The frame knows a chapter by its source, so its links are turned to the pages. A table or a line
/// of code that is wider than a phone is scrolled with the keyboard too. A corner without a word is
/// no heading.
const TURNED: [(&str, &str); 8] = [
    ("README.md.nav\"", "index.html\""),
    (".md.nav\"", ".html\""),
    (
        "<div class=\"table-wrapper\">",
        "<div class=\"table-wrapper\" role=\"group\" aria-label=\"%Table%\" tabindex=\"0\">",
    ),
    ("<pre>", "<pre role=\"group\" aria-label=\"%Code%\" tabindex=\"0\">"),
    ("<th></th>", "<td></td>"),
    ("<title>Page not found", "<title>%NotFound%"),
    (">Document not found (404)<", ">%NotFound% (404)<"),
    (
        "This URL is invalid, sorry. Please use the navigation bar or search to continue.",
        "%NotFoundHelp%",
    ),
];

/// What the footer says in a site without the engine; the dashboard page has the steps.
const NO_ENGINE: &str = "<p>%StillsOnly% <a href=\"dashboard.html\">%HowToGetEngine%</a></p>";

/// A host shows the 404 page under the missing address, where no relative link holds and no script
/// file can be found. So the page looks for the nearest folder above that has the style sheet.
const FIND_TOP: &str = r#"<script>
(function look(folder) {
  if (document.querySelector("base") || location.pathname.endsWith("/404.html")) return;
  const add = (name, fields) => document.head.appendChild(Object.assign(document.createElement(name), fields));
  const above = new URL("..", folder).href;
  add("link", {
    rel: "stylesheet",
    href: folder + "theme/prova.css",
    onload() {
      add("base", { href: folder });
      document.querySelector(".atla").href = location.href.split('#')[0] + '#icerik';
      if (folder.endsWith("/en/") && document.documentElement.lang !== "en") location.replace(folder + "404.html");
    },
    onerror() { if (above !== folder) look(above); },
  });
})(new URL(".", location.href).href);
</script>"#;

/// The frame in the language of its edition, with the link to the page's twin.
fn with_frame(page: String, name: &str, shelf: &Shelf, engine: Option<&str>) -> String {
    let page = match engine {
        Some(folder) => page.replace(" %Engine%", &format!(" data-engine=\"{folder}\"")),
        None => page.replace(" %Engine%", "").replace("%NoEngine%", NO_ENGINE),
    };
    let find_top = if name == "404.html" { FIND_TOP } else { "" };
    let page = page.replace("%NoEngine%", "").replace("%FindTop%", find_top);
    let version = [("version", Version::NEWEST.to_string())];
    let word = |page: String, key: &Frame| {
        page.replace(&format!("%{}%", key.name()), &key.fill(shelf.lang, &version))
    };
    let (folder, code, label) = match shelf.lang {
        Lang::Tr => ("en", "en", "English"),
        Lang::En => ("..", "tr", "Türkçe"),
    };
    let source = name.replace("index.", "README.").replace(".html", ".md");
    let has_twin = shelf.has_english_edition()
        && (name == "404.html" || shelf.root.join("book/src/en").join(source).is_file());
    let link = format!(
        "<a class=\"dil\" href=\"{folder}/{}\" lang=\"{code}\" hreflang=\"{code}\">{label}</a>",
        escape(name)
    );
    Frame::ALL.iter().fold(page, word).replace("%Twin%", if has_twin { &link } else { "" })
}

/// Gives the sections of each page.
fn finish_pages(
    out: &Path,
    shelf: &Shelf,
    engine: Option<&str>,
) -> std::io::Result<BTreeMap<String, Vec<[String; 3]>>> {
    let (mut sections, targets) = (BTreeMap::new(), Targets::of(shelf));
    for entry in std::fs::read_dir(out)? {
        let file = entry?.path();
        if file.extension().is_some_and(|ending| ending == "html") {
            let text = std::fs::read_to_string(&file)?;
            let turned = |text: String, (from, to): (&str, &str)| text.replace(from, to);
            let text = TURNED.into_iter().fold(text, turned);
            let name = file.file_name().unwrap_or_default().to_string_lossy().into_owned();
            let text = with_frame(text, &name, shelf, engine);
            sections.insert(name.clone(), html_postprocess::sections(&text));
            let text = targets.link(&text, &name);
            let text =
                if shelf.lang == Lang::Tr { html_postprocess::with_voices(&text) } else { text };
            let text = html_postprocess::with_headings(&text);
            std::fs::write(&file, lean(&text))?;
        }
    }
    Ok(sections)
}
