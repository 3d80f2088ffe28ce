//! Renders the tables that a dashboard view shows at a given time as HTML tables with the same text.

use std::fmt::Write as _;
use std::sync::Arc;

use serde::Deserialize;

use crate::dashboard::app::{App, DisplayOptions, LoadedScenario};
use crate::dashboard::default_key_bindings::Command;
use crate::dashboard::key_press::{Key, KeyPress};
use crate::dashboard::page_model::{Block, Table};
use crate::dashboard::screen_model::Screen;
use crate::dashboard::views::VIEWS;
use crate::kernel::Span;
use crate::scenario::plan::Plan;
use crate::ui_texts::Lang;

use crate::page_html::directive_expansion::escape;

/// Selects a table from a dashboard view.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename = "View")]
pub struct ViewTableSpec {
    /// The view: `raft`, `scheduler`, `request`.
    pub name: String,
    /// Whether to use the view's list mode instead of its diagram.
    #[serde(default)]
    pub list: bool,
    /// The headings of the columns to show. The table that contains all of these columns is selected.
    pub columns: Vec<String>,
    /// The number of trailing rows to show. Default: all.
    #[serde(default)]
    pub last: Option<usize>,
}

/// Renders the tables at a bookmark or a time such as `55s`. Columns are selected by their Turkish headings;
/// the English tables, if requested, use the same indices.
///
/// Errors: the time, the view or a column does not exist.
pub(super) fn render_tables(
    plan: &Plan,
    at: &str,
    view: &ViewTableSpec,
    with_english: bool,
) -> Result<[String; 2], String> {
    let tables_in = |lang| {
        let screen = render_screen(plan.clone(), at, view, lang);
        let screen = screen.ok_or_else(|| format!("`{}` görünümü açılamadı", view.name))?;
        let blocks = screen.panels.iter().flat_map(|panel| &panel.page.blocks);
        let tables = blocks.filter_map(|block| {
            if let Block::Table(table) = block { Some(table.clone()) } else { None }
        });
        Ok::<Vec<Table>, String>(tables.collect())
    };
    let (turkish, english) =
        (tables_in(Lang::Tr)?, if with_english { tables_in(Lang::En)? } else { Vec::new() });
    let render = |tables: &[Table]| -> String {
        tables
            .iter()
            .zip(&turkish)
            .filter_map(|(table, original)| render_table(table, original, view))
            .collect()
    };
    if render(&turkish).is_empty() {
        let headings = |table: &Table| {
            table.columns.iter().map(|column| column.head.clone()).collect::<Vec<_>>()
        };
        let headings: Vec<Vec<String>> = turkish.iter().map(headings).collect();
        return Err(format!("bu sütunları taşıyan tablo yok; olanlar: {headings:?}"));
    }
    Ok([render(&turkish), render(&english)])
}

/// Renders the selected columns of a table. Returns `None` if `turkish`, the Turkish version of the table,
/// lacks one of them.
fn render_table(table: &Table, turkish: &Table, view: &ViewTableSpec) -> Option<String> {
    let index_of = |head: &String| turkish.columns.iter().position(|column| column.head == *head);
    let indices: Vec<usize> = view.columns.iter().map(index_of).collect::<Option<_>>()?;
    let mut out = String::from("<div class=\"table-wrapper\"><table><thead><tr>");
    for column in indices.iter().filter_map(|index| table.columns.get(*index)) {
        // Writing to a String cannot fail.
        let _ = write!(out, "<th scope=\"col\">{}</th>", escape(&column.head));
    }
    out.push_str("</tr></thead><tbody>");
    let first = table.rows.len().saturating_sub(view.last.unwrap_or(usize::MAX));
    for row in &table.rows[first..] {
        out.push_str("<tr>");
        for cell in indices.iter().map(|index| row.cells.get(*index)) {
            let text = cell.map(|cell| cell.letters()).unwrap_or_default();
            let _ = write!(out, "<td>{}</td>", escape(text.trim()));
        }
        out.push_str("</tr>");
    }
    Some(out + "</tbody></table></div>")
}

fn render_screen(plan: Plan, at: &str, view: &ViewTableSpec, lang: Lang) -> Option<Screen> {
    let options = DisplayOptions { lang, size: (80, 28), ..DisplayOptions::default() };
    let mut app = App::new(options, crate::course::LearnerProgress::default());
    app.open(LoadedScenario {
        name: String::new(),
        text: None,
        plan: Arc::new(plan),
        lesson: None,
    })
    .ok()?;
    app.press(KeyPress::letter('g'));
    app.paste(at);
    app.press(KeyPress::of(Key::Enter));
    while app.is_chasing() {
        app.tick(Span::ZERO);
    }
    // The prompt stays open if the time is invalid.
    if app.screen().overlay.is_some() {
        return None;
    }
    app.command(Command::View(VIEWS.iter().position(|entry| entry.id == view.name)?));
    if view.list {
        app.command(Command::List);
    }
    app.hush();
    Some(app.screen())
}
