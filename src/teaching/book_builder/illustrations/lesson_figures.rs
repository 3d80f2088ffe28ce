//! The tables and charts of the chapters as Markdown, for the lessons in the terminal.

use crate::figures::distribution::render_terminal_curves;

use super::distribution_figures::build_chart;
use crate::loading::directive_parser::{Directive, parse_all_directives};
use crate::loading::source_loader::BookSources;

/// The width of a listing in a terminal of 80 columns.
const CHART_COLUMNS: usize = 74;

impl BookSources {
    /// The contents of `book/stages/lesson-figures.md` in this edition. The scenarios must have been run.
    pub fn lesson_figures(&self) -> String {
        let directives =
            self.chapters.iter().flat_map(|chapter| parse_all_directives(&chapter.text));
        directives.filter_map(|directive| self.lesson_figure(&directive)).collect()
    }

    fn lesson_figure(&self, directive: &Directive<'_>) -> Option<String> {
        let Directive { word, args: id, .. } = *directive;
        let html = match word {
            "ayar" => self.played.dials.get(id)?,
            "cizim" => self.played.drawings.get(id)?,
            "dagilim" => self.played.distributions.get(id)?,
            _ => return None,
        };
        let (caption, rest) = html.split_once("</figcaption>")?;
        let body = if word == "dagilim" {
            self.chart_listing(id)?
        } else {
            to_markdown(rest.split("<p class=\"kaynak\">").next()?)
        };
        Some(format!("{{{{#{word} {id}}}}}\n{}:\n\n{body}\n", strip_tags(caption)))
    }

    fn chart_listing(&self, id: &str) -> Option<String> {
        let mut specs = self.stages.iter().flat_map(|(_, chapter)| &chapter.distributions);
        let spec = specs.find(|spec| spec.id == id)?;
        let chart = build_chart(spec, self.played.recorded.distributions.get(id)?);
        let lines = render_terminal_curves(&chart, &spec.published_in, CHART_COLUMNS, self.lang);
        Some(format!("```text\n{}\n```\n\n{}\n", lines.join("\n"), spec.credit))
    }
}

/// Converts the tables in a figure's HTML to Markdown. If there is no table, converts the list items.
fn to_markdown(html: &str) -> String {
    if !html.contains("<table") {
        let items = html.split("<li").skip(1).map(|item| strip_tags(&format!("<{item}")));
        return items.map(|item| format!("- {item}\n")).collect();
    }
    let row = |row: &str| {
        let cells = row.replace("</th>", "</td>");
        let cells: Vec<String> = cells.split_terminator("</td>").map(strip_tags).collect();
        let rule = if row.contains("<thead>") {
            "|---".repeat(cells.len()) + "|\n"
        } else {
            String::new()
        };
        format!("| {} |\n{rule}", cells.join(" | "))
    };
    html.split("</tr>").filter(|row| row.contains("<tr")).map(row).collect()
}

/// Removes HTML tags. Entities are kept, because Markdown supports them too.
fn strip_tags(html: &str) -> String {
    let texts = html.split('<').map(|part| part.split_once('>').map_or(part, |(_, text)| text));
    texts.collect::<String>().trim().replace('|', "\\|")
}
