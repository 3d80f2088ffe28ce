//! Shared helpers for dashboard tests.

use std::collections::BTreeMap;

use prova_api::Kind;
use prova_course::LearnerProgress;
use prova_course::scenario_translations::ScenarioTranslations;
use prova_dashboard::app::{App, DisplayOptions, LoadedScenario};
use prova_dashboard::key_press::parse_key_sequence;
use prova_dashboard::page_model::{Block, Page, Target};
use prova_dashboard::screen_export::{cells, text};
use prova_dashboard::selectable_lines::LineSelection;
use prova_kernel::{Digest, Span};
use prova_runner::{Run, RunOptions};
use prova_scenario::source::{ReadError, Sources};
use prova_scenario::{Overrides, Plan, load};
use prova_ui_texts::Lang;

use crate::common;

/// Display options for English.
pub(crate) struct English;

impl English {
    pub(crate) fn options() -> DisplayOptions {
        DisplayOptions { lang: Lang::En, ..DisplayOptions::default() }
    }
}

/// Opens the named scenario in a new dashboard.
pub(crate) fn open(name: &str, options: DisplayOptions) -> App {
    let file = format!("scenarios/{name}.ron");
    let text = common::RepositoryFiles.read(&file).ok();
    let mut plan = std::sync::Arc::unwrap_or_clone(common::load_builtin_plan(name));
    ScenarioTranslations::of(options.lang).put_into(&mut plan);
    open_plan(file, text, std::sync::Arc::new(plan), options)
}

/// Opens a scenario from its text.
pub(crate) fn open_text(text: &str, options: DisplayOptions) -> App {
    open_plan(
        "benim.ron".to_owned(),
        Some(text.to_owned()),
        std::sync::Arc::new(load_plan(text)),
        options,
    )
}

pub(crate) fn open_plan(
    file: String,
    text: Option<String>,
    plan: std::sync::Arc<Plan>,
    options: DisplayOptions,
) -> App {
    let mut app = App::new(options, LearnerProgress::default());
    app.open(LoadedScenario { name: file, text, plan, lesson: None })
        .expect("a checked plan is built");
    app
}

/// Presses each key and waits for any seek to finish.
pub(crate) fn keys(app: &mut App, line: &str) {
    for press in parse_key_sequence(line) {
        app.press(press);
        wait_for_seek(app);
    }
}

/// Waits for the current seek to finish.
pub(crate) fn wait_for_seek(app: &mut App) {
    while app.is_chasing() {
        app.tick(Span::ZERO);
    }
}

pub(crate) fn screen_text(app: &mut App) -> String {
    let theme = app.look().theme;
    text(&cells(&app.screen(), theme))
}

/// The newest database pod as a selection target; it need not be visible.
pub(crate) fn newest_pod(app: &mut App) -> LineSelection {
    use prova_dashboard::key_press::{Key, KeyPress};
    // Open the pod list as a user would.
    let kinds = app.screen();
    let row = Target::Named("kind/Pod".to_owned());
    app.point(kinds.panels[0].focus, &LineSelection::On(row));
    app.press(KeyPress::of(Key::Enter));
    let screen = app.screen();
    let page = &screen.panels[0].page;
    let is_database = |target: &&Target| {
        let Target::Object(Kind::Pod, key) = target else { return false };
        key.name.starts_with("database")
    };
    let mut pods = page.targets().into_iter().filter(is_database);
    let newest = pods.next_back().expect("a pod of the database");
    LineSelection::On(newest.clone())
}

/// Runs a scenario text and returns its digest.
pub(crate) fn digest_of(scenario: &str) -> Digest {
    let plan = std::sync::Arc::new(load_plan(scenario));
    Run::new(plan, RunOptions::default()).expect("a run").finish().digest
}

pub(crate) fn load_plan(scenario: &str) -> Plan {
    struct OverlaySources(BTreeMap<String, String>);
    impl Sources for OverlaySources {
        fn read(&self, name: &str) -> Result<String, ReadError> {
            self.0.get(name).cloned().map_or_else(|| common::RepositoryFiles.read(name), Ok)
        }
    }
    let texts = BTreeMap::from([("benim.ron".to_owned(), scenario.to_owned())]);
    let loaded = load(&["benim.ron"], &Overrides::default(), &OverlaySources(texts));
    let found: Vec<String> =
        loaded.diagnostics.iter().map(|diagnostic| format!("{diagnostic:?}")).collect();
    loaded.value.unwrap_or_else(|| panic!("{}\n{scenario}", found.join("\n")))
}

/// The column headers of all tables on a page.
pub(crate) fn headers(page: &Page) -> String {
    let tables = page
        .blocks
        .iter()
        .filter_map(|block| if let Block::Table(table) = block { Some(table) } else { None });
    let headers = tables.flat_map(|table| &table.columns).map(|column| column.head.as_str());
    headers.collect::<Vec<_>>().join(" ")
}

/// Whether a screen token is a whole word, and not a border, a bar or a truncated word.
pub(crate) fn is_word(word: &str) -> bool {
    word.chars().all(|ch| ch.is_alphanumeric() || "-./:=".contains(ch)) && !word.ends_with('-')
}
