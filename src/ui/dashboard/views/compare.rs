//! The comparison view (Fark): the differences between two points in time or two branches, and
//! their causes.

use crate::api::Time;
use crate::dashboard::page_model::{Block, Page, PageRow, Role, SizeTier, Table, Target, Text};
use crate::dashboard::view_context::ViewContext;
use crate::narration::{fact_sentence, number_format};
use crate::runner::{ObjectDiffKind, ObjectDifference};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::compare::CompareViewText;

use super::shared_helpers::{fact_summary, text_column};

/// Builds the page of `differences`, with the sides labelled `left` and `right`.
///
/// `cx` is the context for the right side of the comparison. The causes of the differences are looked up in
/// its recorded history.
pub fn build_comparison_page(
    cx: &ViewContext<'_>,
    (left, right): (&str, &str),
    differences: &[ObjectDifference],
) -> Page {
    let visible: Vec<&ObjectDifference> =
        differences.iter().filter(|diff| matches_filter(cx, diff)).collect();
    let args = [
        ("left", left.to_owned()),
        ("right", right.to_owned()),
        ("count", number_format::format_count(cx.lang, visible.len() as u64)),
    ];
    let title = Text::plain(CompareViewText::Between.fill(cx.lang, &args));
    let select = |predicate: fn(&ObjectDiffKind) -> bool| -> Vec<&ObjectDifference> {
        visible.iter().copied().filter(|diff| predicate(&diff.difference)).collect()
    };
    let mut blocks = Vec::new();
    let added = select(|change| matches!(change, ObjectDiffKind::Added));
    let removed = select(|change| matches!(change, ObjectDiffKind::Removed));
    let changed = select(|change| matches!(change, ObjectDiffKind::Changed(_)));
    blocks.extend(added_or_removed_section(cx, CompareViewText::Added, Role::Added, &added));
    blocks.extend(added_or_removed_section(cx, CompareViewText::Removed, Role::Removed, &removed));
    blocks.extend(changed_object_blocks(cx, &changed));
    if blocks.is_empty() {
        blocks.push(Block::Prose(vec![Text::plain(CompareViewText::Same.text(cx.lang))]));
    }
    Page { title, blocks }
}

/// Whether the filter matches the object's name or its changed fields.
fn matches_filter(cx: &ViewContext<'_>, diff: &ObjectDifference) -> bool {
    let mut text = fact_sentence::object_name(diff.kind, &diff.key);
    if let ObjectDiffKind::Changed(fields) = &diff.difference {
        for (path, old, new) in fields {
            text.push_str(&format!(" {path} {old} {new}"));
        }
    }
    cx.filter.lets_through(&text)
}

fn build_heading_block(cx: &ViewContext<'_>, key: CompareViewText) -> Block {
    Block::Heading(Text::new(Role::Title, key.text(cx.lang)))
}

/// Lists the objects that exist on only one side.
fn added_or_removed_section(
    cx: &ViewContext<'_>,
    key: CompareViewText,
    role: Role,
    diffs: &[&ObjectDifference],
) -> Vec<Block> {
    if diffs.is_empty() {
        return Vec::new();
    }
    let columns = vec![
        text_column(CompareViewText::Object.text(cx.lang), SizeTier::Small, 20, 1),
        text_column(CompareViewText::Because.text(cx.lang), SizeTier::Normal, 20, 1),
    ];
    let rows = diffs.iter().map(|diff| PageRow {
        target: Some(Target::Object(diff.kind, diff.key.clone())),
        cells: vec![
            Text::state(role, fact_sentence::object_name(diff.kind, &diff.key), cx.ascii),
            describe_cause(cx, diff),
        ],
        now: false,
    });
    let table = Table { columns, rows: rows.collect(), empty: String::new() };
    vec![build_heading_block(cx, key), Block::Table(table)]
}

/// Lists each changed object with its cause, followed by a row for each changed field.
fn changed_object_blocks(cx: &ViewContext<'_>, diffs: &[&ObjectDifference]) -> Vec<Block> {
    if diffs.is_empty() {
        return Vec::new();
    }
    let mut blocks = vec![build_heading_block(cx, CompareViewText::Changed)];
    for diff in diffs {
        let ObjectDiffKind::Changed(fields) = &diff.difference else { continue };
        blocks.push(changed_object_row(cx, diff));
        let columns = vec![
            text_column(
                &format!("  {}", CompareViewText::Field.text(cx.lang)),
                SizeTier::Small,
                20,
                0,
            ),
            text_column(CompareViewText::Old.text(cx.lang), SizeTier::Small, 8, 1),
            text_column(CompareViewText::New.text(cx.lang), SizeTier::Small, 8, 1),
        ];
        let rows = fields.iter().map(|(path, old, new)| PageRow {
            target: Some(Target::Object(diff.kind, diff.key.clone())),
            cells: vec![
                Text::plain(format!("  {path}")),
                Text::new(Role::Removed, format_value(cx, old)),
                Text::new(Role::Added, format_value(cx, new)),
            ],
            now: false,
        });
        blocks.push(Block::Table(Table { columns, rows: rows.collect(), empty: String::new() }));
    }
    blocks
}

/// Renders a changed object as a table with one row and no header.
fn changed_object_row(cx: &ViewContext<'_>, diff: &ObjectDifference) -> Block {
    let name = fact_sentence::object_name(diff.kind, &diff.key);
    let row = PageRow {
        target: Some(Target::Object(diff.kind, diff.key.clone())),
        cells: vec![Text::state(Role::Changed, name, cx.ascii), describe_cause(cx, diff)],
        now: false,
    };
    let columns =
        vec![text_column("", SizeTier::Small, 20, 1), text_column("", SizeTier::Small, 30, 1)];
    Block::Table(Table { columns, rows: vec![row], empty: String::new() })
}

/// Shows timestamps as simulated time, like the rest of the dashboard.
fn format_value(cx: &ViewContext<'_>, text: &str) -> String {
    Time::parse(text)
        .map_or_else(|| text.to_owned(), |time| number_format::format_timestamp(cx.lang, time.0))
}

/// The time and description of the latest fact about the object.
fn describe_cause(cx: &ViewContext<'_>, diff: &ObjectDifference) -> Text {
    let facts = &cx.seen.facts;
    let fact =
        diff.why.and_then(|id| facts.get(id)).filter(|fact| fact.is_about(diff.kind, &diff.key));
    let Some(fact) = fact else { return Text::default() };
    let at = format!("{} ", number_format::format_timestamp(cx.lang, fact.at));
    let mut text = Text::new(Role::Faint, at);
    text.0.extend(fact_summary(fact, cx).0);
    text
}
