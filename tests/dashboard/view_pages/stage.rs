//! Shared helpers for view tests: runs, selections and page accessors.

use std::sync::Arc;

use prova_dashboard::page_model::{
    Block, Page, PageRow, SequenceDiagram, SizeTier, Table, Target, Text,
};
use prova_dashboard::screen_reader::describe_page;
use prova_dashboard::view_context::{TextFilter, ViewContext};
use prova_dashboard::views::VIEWS;
use prova_kernel::{SimTime, Span};
use prova_observe::{Delivery, LoggedCall};
use prova_runner::{Run, RunOptions};
use prova_scenario::source::InMemorySources;
use prova_scenario::{Overrides, load};
use prova_ui_texts::Lang;

use super::common;

pub(crate) fn run_at(name: &str, at: SimTime) -> Run {
    let mut run =
        Run::new(common::load_builtin_plan(name), RunOptions::default()).expect("a checked plan");
    run.play_until(at);
    run
}

/// Runs `steps` on a three-member etcd cluster.
pub(crate) fn run_with_steps(settings: &str, steps: &str) -> Run {
    let text = format!(
        r#"(title: "t", until: "3m", cluster: (control_planes: 3, etcd: 3,
            nodes: [(name: "n", count: 1)], settings: {{{settings}}}), steps: [{steps}])"#
    );
    let loaded =
        load(&["t.ron"], &Overrides::default(), &InMemorySources::new().with("t.ron", text));
    let found = format!("{:?}", loaded.diagnostics);
    Run::new(Arc::new(loaded.value.expect(&found)), RunOptions::default()).expect("a checked plan")
}

pub(crate) fn millis(millis: u64) -> SimTime {
    SimTime::ZERO + Span::millis(millis)
}

pub(crate) fn secs(secs: u64) -> SimTime {
    SimTime::from_secs(secs)
}

#[derive(Clone, Default)]
pub(crate) struct ViewSelection {
    pub(crate) opened: Option<Target>,
    pub(crate) selected: Option<Target>,
    pub(crate) filter: TextFilter,
    pub(crate) lang: Lang,
    pub(crate) tier: SizeTier,
    pub(crate) ascii: bool,
}

pub(crate) fn render_page(run: &Run, id: &str, choice: &ViewSelection) -> Page {
    let view = VIEWS.iter().find(|view| view.id == id).expect("a view of that name");
    let seen = run.seen().expect("the run is observed");
    // Pictures are tested separately, so use the list form.
    let list = view.list.map(|list| Target::Named(list.to_owned()));
    view.page(&ViewContext {
        run,
        seen,
        known: seen,
        stops: &[],
        lang: choice.lang,
        ascii: choice.ascii,
        tier: choice.tier,
        chosen: choice.selected.as_ref(),
        inside: choice.opened.as_ref().or(list.as_ref()),
        raw: false,
        filter: &choice.filter,
        asks: false,
        hides_answers: false,
    })
}

pub(crate) fn page_text(page: &Page, lang: Lang) -> String {
    describe_page(page, lang).join("\n")
}

#[track_caller]
pub(crate) fn assert_contains(page: &Page, expected: &[&str]) {
    let text = page_text(page, Lang::Tr);
    for part in expected {
        assert!(text.contains(part), "{part} is missing:\n{text}");
    }
}

pub(crate) fn default_selection() -> ViewSelection {
    ViewSelection { tier: SizeTier::Normal, ..ViewSelection::default() }
}

pub(crate) fn selection_with_opened(target: Target) -> ViewSelection {
    ViewSelection { opened: Some(target), ..default_selection() }
}

pub(crate) fn selection_with_filter(text: &str) -> ViewSelection {
    ViewSelection { filter: TextFilter { text: text.to_owned() }, ..default_selection() }
}

pub(crate) fn tables(page: &Page) -> Vec<&Table> {
    let tables = page.blocks.iter().filter_map(|block| match block {
        Block::Table(table) => Some(table),
        Block::Heading(_)
        | Block::Prose(_)
        | Block::Pairs(_)
        | Block::Map(_)
        | Block::Picture(_)
        | Block::Lanes(_)
        | Block::Series(_)
        | Block::Diagram(_)
        | Block::Chain(_)
        | Block::Passages(_) => None,
    });
    tables.collect()
}

pub(crate) fn lanes(page: &Page) -> &SequenceDiagram {
    let lanes = page.blocks.iter().find_map(|block| match block {
        Block::Lanes(lanes) => Some(lanes),
        Block::Heading(_)
        | Block::Prose(_)
        | Block::Pairs(_)
        | Block::Table(_)
        | Block::Map(_)
        | Block::Picture(_)
        | Block::Series(_)
        | Block::Diagram(_)
        | Block::Chain(_)
        | Block::Passages(_) => None,
    });
    lanes.expect("a picture of messages")
}

pub(crate) fn cells(row: &PageRow) -> Vec<String> {
    row.cells.iter().map(Text::letters).collect()
}

/// The rows of the table whose first column header is `head`.
#[track_caller]
pub(crate) fn rows<'p>(page: &'p Page, head: &str) -> Vec<&'p PageRow> {
    let table = tables(page).into_iter().find(|table| table.columns[0].head == head);
    table.unwrap_or_else(|| panic!("a table of {head}")).rows.iter().collect()
}

pub(crate) fn deliveries(run: &Run) -> Vec<&Delivery> {
    run.seen().expect("the run is observed").message_log.deliveries().collect()
}

pub(crate) fn calls(run: &Run) -> Vec<&LoggedCall> {
    run.seen().expect("the run is observed").message_log.calls().collect()
}
