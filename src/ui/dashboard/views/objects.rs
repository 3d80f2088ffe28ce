//! The objects view (Nesne): kinds with counts, a kind's objects as kubectl lists them, and object
//! details.

use std::str::FromStr as _;

use crate::api::{Kind, Node, Object, ObjectKey, Pod, Resource as _, rbac, well_known_constants};
use crate::dashboard::page_model::{Block, Page, PageRow, Role, SizeTier, Table, Target, Text};
use crate::dashboard::view_context::ViewContext;
use crate::kernel::OrderedSet;
use crate::narration::number_format;
use crate::observe::{PodStateGroup, is_system_pod};
use crate::ui_texts::dashboard::views::headlines::CollapsedRowText;
use crate::ui_texts::dashboard::views::objects as words;
use crate::ui_texts::dashboard::views::objects::ObjectViewText;
use crate::ui_texts::{Key as _, fold_case_and_diacritics};

use super::shared_helpers::{
    StateCounts, count_all_pod_states, linked_row, node_state, numeric_column, text_column,
};
use super::system_objects::{self, EXPANDED_SUFFIX, SystemObjectFilter};
use super::{View, object_table};

/// The maximum number of rows in a list. Use the filter to find other objects.
pub(super) const ROWS_MAX: usize = 500;

/// The maximum number of objects for which the filter searches every row. With more objects, it searches only
/// the results of `keys_matching_filter`.
const FULL_SEARCH_MAX: usize = 6_000;
const CANDIDATES_MAX: usize = 200;

pub(super) const VIEW: View =
    View::new("objects", Some('2'), (words::NAME, words::HINT), build_page)
        .with_detail_page(detail_page)
        .with_headline(super::headline::headline_for_unhealthy_objects);

/// Lists the objects of one kind.
fn detail_page(cx: &ViewContext<'_>, target: &Target) -> Option<Page> {
    let Target::Named(name) = target else { return None };
    let name = name.strip_prefix("kind/")?;
    let unfolded = name.strip_suffix(EXPANDED_SUFFIX);
    let kind = Kind::from_str(unfolded.unwrap_or(name)).ok()?;
    // Do not collapse when filtering, or when the list is truncated before the system objects.
    let folds = cx.filter.is_empty() && cx.seen.model.count(kind) <= ROWS_MAX;
    let mut page = build_kind_list_page(cx, kind);
    if folds {
        collapse_system_rows(cx, (kind, unfolded.is_some()), &mut page);
    }
    Some(page)
}

/// Collapses the rows of system objects into a single row. If the user has expanded them, selects the first
/// of those rows instead.
fn collapse_system_rows(cx: &ViewContext<'_>, (kind, is_unfolded): (Kind, bool), page: &mut Page) {
    let Some(Block::Table(table)) = page.blocks.first_mut() else { return };
    let fold = SystemObjectFilter::new(cx);
    let hides = |row: &PageRow| fold.is_target_hidden(row.target.as_ref());
    let count = table.rows.iter().filter(|row| hides(row)).count();
    if is_unfolded {
        table.rows.iter_mut().filter(|row| hides(row)).take(1).for_each(|row| row.now = true);
    } else if count > 1 && (count < table.rows.len() || kind == Kind::Pod) {
        table.rows.retain(|row| !hides(row));
        CollapsedRowText::OnlySystem.text(cx.lang).clone_into(&mut table.empty);
        let key =
            if kind == Kind::Pod { CollapsedRowText::Pods } else { CollapsedRowText::Objects };
        let text = key.fill(cx.lang, &[("count", count.to_string())]);
        page.blocks.push(system_objects::collapsed_row(&format!("kind/{kind}"), text));
    }
}

/// Lists the kinds that have at least one object.
fn build_page(cx: &ViewContext<'_>) -> Page {
    let tr = |key: ObjectViewText| key.text(cx.lang);
    let columns = vec![
        text_column(tr(ObjectViewText::Kind), SizeTier::Small, 14, 0),
        numeric_column(tr(ObjectViewText::Count), SizeTier::Small, 5),
        text_column(tr(ObjectViewText::Summary), SizeTier::Small, 20, 1),
    ];
    let model = &cx.seen.model;
    let counts = Kind::ALL.into_iter().map(|kind| (kind, model.count(kind)));
    let rows = counts
        .filter(|(kind, count)| *count > 0 && cx.filter.lets_through(kind.name()))
        .map(|(kind, count)| {
            let target = Target::Named(format!("kind/{kind}"));
            let count = number_format::format_count(cx.lang, count as u64);
            let name = Text::new(Role::Strong, kind.name());
            linked_row(target, vec![name, Text::plain(count), state_summary(cx, kind)])
        });
    let rows = rows.collect();
    let empty = tr(ObjectViewText::NoObjects).to_owned();
    let table = Block::Table(Table { columns, rows, empty });
    Page { title: Text::default(), blocks: vec![table] }
}

/// Counts the objects of a kind by state.
fn state_summary(cx: &ViewContext<'_>, kind: Kind) -> Text {
    let model = &cx.seen.model;
    let mut states = StateCounts::new();
    if kind == Kind::Pod {
        states = count_all_pod_states(model);
    }
    if kind == Kind::Node {
        for node in model.of::<Node>() {
            *states.entry(node_state(node)).or_default() += 1;
        }
    }
    states.into_iter().fold(Text::default(), |text, ((role, word), count)| {
        let gap = if text.0.is_empty() { "" } else { "  " };
        let state = Text::state(role, format!("{count} {word}"), cx.ascii).letters();
        text.and(Role::Plain, gap).and(role, state)
    })
}

fn build_kind_list_page(cx: &ViewContext<'_>, kind: Kind) -> Page {
    let model = &cx.seen.model;
    // List system pods and roles after the user's.
    let has_roles = kind.group() == Kind::Role.group();
    let is_bootstrap = |object: &&Object| has_roles && rbac::is_default_object(kind, &object.key());
    let is_system = |object: &&Object| {
        Pod::of(object).is_some_and(|pod| is_system_pod(pod)) || is_bootstrap(object)
    };
    let user = model.all(kind).filter(|object| !is_system(object));
    let system = well_known_constants::NS_KUBE_SYSTEM;
    let pods = (kind == Kind::Pod).then(|| model.in_namespace(kind, &system));
    let roles = has_roles.then(|| model.all(kind).filter(is_bootstrap));
    let rows = user.chain(pods.into_iter().flatten()).chain(roles.into_iter().flatten());
    let rows = rows.map(|object| object_table::object_row(cx, object));
    let prefilters = !cx.filter.is_empty() && model.count(kind) > FULL_SEARCH_MAX;
    let (rows, total) = if cx.filter.is_empty() {
        (rows.take(ROWS_MAX).collect(), model.count(kind))
    } else if prefilters {
        let candidates =
            keys_matching_filter(cx, kind).into_iter().filter_map(|key| model.get(kind, key));
        filter_rows(cx, candidates.map(|object| object_table::object_row(cx, object)))
    } else {
        filter_rows(cx, rows)
    };
    let empty = ObjectViewText::Empty.text(cx.lang).to_owned();
    let count = if prefilters { format!(" ({total}+)") } else { format!(" ({total})") };
    let title = Text::new(Role::Strong, kind.name()).and(Role::Faint, count);
    let table = Table { columns: object_table::build_columns(cx, kind), rows, empty };
    let mut blocks = vec![Block::Table(table)];
    if prefilters {
        let args = [("count", number_format::format_count(cx.lang, CANDIDATES_MAX as u64))];
        let hint = Text::new(Role::Faint, ObjectViewText::Sifted.fill(cx.lang, &args));
        blocks.insert(0, Block::Prose(vec![hint]));
    } else if total > ROWS_MAX {
        let args = [("count", number_format::format_count(cx.lang, (total - ROWS_MAX) as u64))];
        let more = Text::new(Role::Faint, ObjectViewText::More.fill(cx.lang, &args));
        blocks.push(Block::Prose(vec![more]));
    }
    Page { title, blocks }
}

/// Returns the keys of the first objects whose name contains the first word of the filter. Pods also match by
/// node or state. Reads only the indexes, not the objects.
fn keys_matching_filter<'s>(cx: &ViewContext<'s>, kind: Kind) -> OrderedSet<&'s ObjectKey> {
    let model = &cx.seen.model;
    let mut words = cx.filter.text.split_whitespace();
    let word =
        fold_case_and_diacritics(words.find(|word| !word.starts_with('!')).unwrap_or_default());
    let parts = word.split_once('/');
    // Keys are sorted by namespace, so each namespace is checked once.
    let mut last: (&str, bool) = ("", word.is_empty());
    let is_named = |key: &&'s ObjectKey| {
        if let Some((namespace, name)) = parts {
            return key.namespace.ends_with(namespace) && key.name.starts_with(name);
        }
        if !std::ptr::eq(last.0, key.namespace.as_str()) {
            last = (key.namespace.as_str(), key.namespace.contains(&word));
        }
        last.1 || contains_substring(&key.name, &word)
    };
    let matches_state =
        |group: &PodStateGroup| group.state.word.to_ascii_lowercase().contains(&word);
    let nodes = model.tally().nodes().filter(|_| kind == Kind::Pod);
    let nodes =
        nodes.filter(|(node, groups)| node.contains(&word) || groups.iter().any(matches_state));
    let on_nodes = nodes.flat_map(|(node, _)| model.tally().keys_on(node));
    model.keys(kind).filter(is_named).chain(on_nodes).take(CANDIDATES_MAX).collect()
}

/// A substring search that avoids the setup cost of `str::contains`, which dominates for short strings.
fn contains_substring(name: &str, word: &str) -> bool {
    let Some((first, rest)) = word.as_bytes().split_first() else { return true };
    let mut windows = name.as_bytes().windows(word.len());
    windows.any(|window| window[0] == *first && window[1..].iter().eq(rest))
}

/// Returns the first `ROWS_MAX` matching rows and the total number of matches.
fn filter_rows(cx: &ViewContext<'_>, rows: impl Iterator<Item = PageRow>) -> (Vec<PageRow>, usize) {
    let (mut matching, mut total) = (Vec::new(), 0);
    for row in rows {
        let cells: Vec<String> = row.cells.iter().map(Text::letters).collect();
        if cx.filter.lets_through(&cells.join(" ")) {
            total += 1;
            matching.extend((total <= ROWS_MAX).then_some(row));
        }
    }
    (matching, total)
}
