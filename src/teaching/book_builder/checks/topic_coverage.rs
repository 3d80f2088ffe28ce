//! Checks which course topics are covered by a page and demonstrated by a run.

use std::collections::{BTreeMap, BTreeSet};

use crate::course::topic_to_run_table::TopicRow;
use crate::scenario::expect::ExpectationSpec as _;
use crate::scenario::source::Sources;
use crate::scenario::{Overrides, load};
use crate::ui_texts::Key as _;
use crate::ui_texts::book_pages::TranslationCheckText;

use crate::loading::directive_parser::{parse_all_directives, split_args};
use crate::loading::source_loader::{BookSources, scenario_file};
use crate::site::search::visible_text;

/// The number of rows in each course table. Table A lists the topics in the course notes, and table B lists
/// the mistakes in those notes.
pub const ROWS: [(char, u32); 2] = [('A', 163), ('B', 80)];

/// Returns the IDs and line numbers of the course topics that a page covers. `A` IDs come from headings and
/// `B` IDs from corrections.
pub fn covered_topics(text: &str) -> Vec<(usize, String)> {
    let markers = parse_all_directives(text)
        .filter(|directive| matches!(directive.word, "satir" | "duzeltme"));
    markers
        .flat_map(|directive| {
            split_args(directive.args).into_iter().map(move |id| (directive.line, id))
        })
        .collect()
}

/// Checks that a topic marker is on a heading whose section contains the topic's quote from `rows.ron`.
pub fn check_topic_section(
    id: &str,
    (text, line): (&str, usize),
    book: &BookSources,
) -> Option<String> {
    let Some(row) = book.rows.iter().find(|row| row.id == id) else {
        return Some(format!("{id} diye bir satır yok"));
    };
    let mut lines = text.lines().skip(line.saturating_sub(1));
    if !lines.next().is_some_and(|heading| heading.starts_with("## ")) {
        return Some(format!("{id} bir başlıkta durmalı"));
    }
    let section: Vec<&str> = lines.take_while(|line| !line.starts_with("## ")).collect();
    let section = visible_text(&section.join("\n"), book);
    let section = section.split_whitespace().collect::<Vec<_>>().join(" ");
    (row.says.is_empty() || !section.contains(&row.says)).then(|| {
        TranslationCheckText::MissingTopic.fill(book.lang, &[("id", id), ("says", &row.says)])
    })
}

/// Checks the topic table for missing or duplicate rows, unreadable scenarios and unknown expectations.
/// Returns the errors by row.
///
/// No scenario is run here: `tests/scenarios/main.rs` checks all their expectations and writes
/// `tests/rows.md`.
pub fn check_topic_runs(rows: &[TopicRow], sources: &dyn Sources) -> Vec<(String, String)> {
    let mut remaining: BTreeSet<String> =
        (1..=ROWS[0].1).map(|number| format!("A{number}")).collect();
    let mut expected: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    let mut errors = Vec::new();
    for row in rows {
        let mut add_error = |message: String| errors.push((row.id.clone(), message));
        if !remaining.remove(&row.id) {
            add_error(format!("{} diye bir satır yok ya da iki kez yazılmış", row.id));
        }
        if row.scenario.is_empty() {
            continue;
        }
        let notes = expected.entry(&row.scenario).or_insert_with(|| {
            let plan = load(&[&scenario_file(&row.scenario)], &Overrides::default(), sources).value;
            let expect = plan.map(|plan| plan.expect).unwrap_or_default();
            expect.iter().map(|check| check.value.note().to_owned()).collect()
        });
        if row.shows.is_empty() || !notes.contains(&row.shows) {
            let TopicRow { id, scenario, shows, .. } = row;
            add_error(format!("{id}: {scenario} senaryosunun “{shows}” diye bir beklentisi yok"));
        }
    }
    let missing = |id: String| (id.clone(), format!("{id} satırı eksik"));
    errors.extend(remaining.into_iter().map(missing));
    errors
}

/// Returns the course topics that no page covers. Corrections in appendices are not counted.
pub fn find_uncovered_topics(book: &BookSources) -> Vec<String> {
    let chapters = book.chapters.iter().flat_map(|chapter| covered_topics(&chapter.text));
    let others = book.appendices.iter().flat_map(|page| covered_topics(&page.text));
    let others = others.filter(|(_, id)| id.starts_with(ROWS[0].0));
    let covered: BTreeSet<String> = chapters.chain(others).map(|(_, id)| id).collect();
    let topics =
        ROWS.iter().flat_map(|(prefix, count)| (1..=*count).map(move |n| format!("{prefix}{n}")));
    topics.filter(|row| !covered.contains(row)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::loading::source_loader::Appendix;

    fn make_topic_row(id: &str, scenario: &str, shows: &str) -> TopicRow {
        TopicRow {
            id: id.to_owned(),
            name: String::new(),
            says: "bir makinedir".to_owned(),
            scenario: scenario.to_owned(),
            shows: shows.to_owned(),
        }
    }

    #[test]
    fn coverage_check_rejects_section_missing_the_required_quote() {
        let text = "## Düğüm {{#satir A1}}\nDüğüm bir\nmakinedir. {{#satir A1}}\n## Pod {{#satir A2 A999}}\n\
                    {{#duzeltme B80}}\n## Küme\nbir makinedir";
        let page = Appendix { file: "x.md".to_owned(), text: text.to_owned() };
        let rows = vec![make_topic_row("A1", "", ""), make_topic_row("A2", "", "")];
        let book = BookSources { rows, appendices: vec![page], ..BookSources::default() };
        let taught =
            |(line, id): &(usize, String)| check_topic_section(id, (text, *line), &book).is_none();
        let taught: Vec<bool> = covered_topics(text).iter().take(4).map(taught).collect();
        assert_eq!(taught, [true, false, false, false]);
        assert_eq!(find_uncovered_topics(&book).len(), 161 + 80);
    }

    #[test]
    fn coverage_check_reports_unknown_scenarios_and_expectations() {
        let rows = [
            make_topic_row("A1", "first-pod", "Pod yirmi saniyede hazır olur"),
            make_topic_row("A2", "first-pod", "Pod hiç hazır olmaz"),
            make_topic_row("A2", "no-such-scenario", "Pod yirmi saniyede hazır olur"),
            make_topic_row("A4", "", ""),
        ];
        let errors = check_topic_runs(&rows, &crate::course::embedded_assets::EmbeddedSources);
        let count = |id: &str| errors.iter().filter(|(row, _)| row == id).count();
        assert_eq!(
            [count("A1"), count("A2"), count("A3"), count("A4")],
            [0, 3, 1, 0],
            "{errors:?}"
        );
    }
}
