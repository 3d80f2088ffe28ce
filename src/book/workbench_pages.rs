//! Adds the workbench to the site: its panel beside a chapter, and the pages for exercises, practice and exams.
//!
//! The templates are in `book/theme/workbench`, with both languages side by side as `{{Turkish|English}}`.

use mdbook_core::book::Chapter;

use super::dashboard_page::select_language;
use super::source_loader::BookSources;

/// The pages whose text comes from the engine.
const TASK_PAGES: [&str; 3] = ["practice.html", "exam.html", "workbench.html"];

/// The workbench plays the figures and stages of its page itself.
const FIGURE_PLAYER: &str = "<script defer src=\"theme/figures.js\"></script>\n";
const STAGE_PLAYER: &str = "<script defer src=\"theme/sahne.js\"></script>\n";

pub(super) fn is_task_page(name: &str) -> bool {
    TASK_PAGES.contains(&name)
}

/// Returns `None` if the book has a theme of its own without this template.
fn template(name: &str, book: &BookSources) -> Option<String> {
    let text = std::fs::read_to_string(book.root.join("book/theme/workbench").join(name)).ok()?;
    Some(select_language(&text, book.lang))
}

/// The task pages, as chapters for mdBook.
pub(super) fn task_pages(book: &BookSources) -> Vec<Chapter> {
    let page = |name: &str| {
        let text = template(name, book)?;
        let title = text.split_once("<h1>")?.1.split_once("</h1>")?.0.to_owned();
        Some(Chapter::new(&title, text, name.replace(".html", ".md"), Vec::new()))
    };
    TASK_PAGES.into_iter().filter_map(page).collect()
}

/// Gives a page its script and, if it has something to run, the workbench.
pub(super) fn equip(page: String, name: &str, book: &BookSources, has_engine: bool) -> String {
    let page = book.chapters.iter().fold(page, |page, chapter| {
        let link = format!("<a data-chapter href=\"{}.html\"", chapter.front.id);
        page.replace(&link, &format!("{link} data-exercises=\"{}\"", chapter.front.exercises.len()))
    });
    // An appendix needs the workbench only if it has commands.
    let is_lesson = page.contains("<p class=\"kunye\"") || page.contains("<div class=\"komutlar\"");
    let has_scenes = is_lesson && name != "index.html" && page.contains(" data-run=\"");
    if !has_engine || !(has_scenes || is_task_page(name)) {
        let script = "<script defer src=\"theme/site.js\"></script>";
        return page.replace("%Script%", script).replace("%Workbench%", "");
    }
    // The class is set before the first paint, and only where scripts run.
    let head = format!(
        "<link rel=\"stylesheet\" href=\"theme/workbench.css\">\n\
         <script>document.documentElement.classList.add('bench')</script>\n\
         <script defer src=\"theme/{}.js\"></script>",
        if has_scenes { "chapter" } else { "task" }
    );
    page.replace(FIGURE_PLAYER, "")
        .replace(STAGE_PLAYER, "")
        .replace("%Script%", &head)
        .replace("%Workbench%", &template("panel.html", book).unwrap_or_default())
}
