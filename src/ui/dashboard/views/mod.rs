//! The dashboard's views, one per file, and their registry.
//!
//! To add a view, define a `VIEW` in a new file and add it to [`VIEWS`]. Put its strings in a file of the
//! same name in [`crate::ui_texts::dashboard::views`], and list it in `book/manual/dashboard.md`. A view is a pure
//! function from a `ViewContext` to a `Page`; `etcd.rs` is an example.
//!
//! | File | Contents |
//! |---|---|
//! | `map` | the cluster map (Harita) |
//! | `cluster_map_list` | the cluster map as a list of machines |
//! | `zone_summary` | per-zone summaries for large clusters |
//! | `resource_request_bars` | resource request and capacity bars |
//! | `details/` | the detail pages of objects, processes and requests |
//! | `objects` | the objects view (Nesne) |
//! | `system_objects` | collapsing of system objects |
//! | `object_table` | the layout and styling of object tables |
//! | `events` | the event log view (Olay) |
//! | `messages` | the messages view (İleti) |
//! | `diagrams/` | flow diagrams and charts |
//! | `raft_election` `raft_tables` | the Raft view's diagram and tables |
//! | `raft_parts` | the parts of that diagram that a lesson shows one by one |
//! | `elections/` | the steps of the latest election, by Raft or by Lease |
//! | `scheduler` | the scheduler view (Zamanlayıcı) |
//! | `net` | the network view (Ağ) |
//! | `traffic_state` | whether each client's requests arrive, and where they fail |
//! | `api_requests` | the API requests view (İstek) |
//! | `etcd` | the etcd key tree and stored values |
//! | `controllers` | the controllers view (Denetleyici) |
//! | `verdict` | the verdict view (Sonuç) |
//! | `metrics` | the metrics view (Ölçüm) |
//! | `why` | the causal chain view (Neden?) |
//! | `card` | the short form of an explanation |
//! | `other_problems` | the problems besides the one that is shown |
//! | `replayed` | the replayed causes and remedies of an explanation |
//! | `compare` | the comparison view (Fark) |
//! | `branch_outcomes` | the outcomes of two branches |
//! | `headline` | page headlines |
//! | `figure_models` | the views' models for the book's figures |
//! | `shared_helpers` | helpers shared by views |
//! | `format_fact_fields` | formats the named fields of a recorded event (fact) |

mod api_requests;
mod branch_outcomes;
mod card;
mod cluster_map_list;
mod compare;
mod controllers;
mod details;
mod diagrams;
pub(crate) mod elections;
mod etcd;
mod events;
pub mod figure_models;
mod format_fact_fields;
pub(super) mod headline;
mod map;
mod messages;
mod metrics;
mod net;
mod object_table;
mod objects;
mod other_problems;
mod raft_election;
pub mod raft_parts;
mod raft_tables;
mod replayed;
mod resource_request_bars;
mod scheduler;
mod shared_helpers;
mod system_objects;
mod traffic_state;
mod verdict;
mod why;
mod zone_summary;

use details::{object_detail, process_detail};

pub use branch_outcomes::branch_comparison_page;
pub(crate) use branch_outcomes::describe_differences;
pub use card::whole_chain;
pub use compare::build_comparison_page;
pub(crate) use map::last_step_sentence::capitalize_sentence;
pub use map::pod_interior;
pub(crate) use map::{infer_topic, target_for_headline};
pub(crate) use metrics::is_autoscaling_scenario;
pub use replayed::{Replayed, remedy_gain, remedy_index};
pub(crate) use verdict::fork_verdict_page;
pub use why::{
    causes_page, latest_events_page, recent_activity_page, replayed_explanation_blocks,
    side_panel_blocks, target_subject,
};
pub(crate) use why::{replayed_causes_page, whole_cluster};

use crate::ui_texts::dashboard::views::cluster_picture::PictureHeadline;
use crate::ui_texts::etcd_properties::EtcdRunMessage;
use crate::ui_texts::{Key as _, LocalizedText};

use super::page_model::{Block, Page, Target, Text};
use super::picture;
use super::view_context::ViewContext;

/// Builds a view-specific detail page for a target. Returns `None` to use the default page.
type DetailPageFn = fn(&ViewContext<'_>, &Target) -> Option<Page>;

/// A dashboard view: its names, shortcut key and page builders.
#[derive(Clone, Copy, Debug)]
pub struct View {
    /// The identifier used by scripts and `--keys`, such as `map` or `objects`.
    pub id: &'static str,
    /// The display name.
    pub name: LocalizedText,
    /// The shortcut key. A view without one is opened by name.
    pub key: Option<char>,
    /// A description of the view, with suggestions of what to try.
    pub hint: LocalizedText,
    page: fn(&ViewContext<'_>) -> Page,
    detail_page: DetailPageFn,
    /// Builds the main page's headline. By default it comes from the page's picture, diagram or title.
    headline: Option<fn(&ViewContext<'_>) -> picture::Headline>,
    /// Whether the page depends on the selected line.
    pub lights_choice: bool,
    /// For a graphical view, the name of the page that shows the same data as a list.
    pub list: Option<&'static str>,
    /// Whether the view is empty in scenarios without Kubernetes.
    needs_kubernetes: bool,
}

/// All views, in the order in which they are shown.
pub const VIEWS: &[View] = &[
    map::VIEW,
    objects::VIEW,
    events::VIEW,
    messages::VIEW,
    raft_tables::VIEW,
    scheduler::VIEW,
    net::VIEW,
    api_requests::VIEW,
    metrics::VIEW,
    etcd::VIEW,
    controllers::VIEW,
    verdict::VIEW,
];

/// The views available in an etcd-only cluster.
const ETCD_ONLY_VIEWS: [&str; 5] = ["raft", "etcd", "events", "messages", "verdict"];

impl View {
    const fn new(
        id: &'static str,
        key: Option<char>,
        (name, hint): (LocalizedText, LocalizedText),
        page: fn(&ViewContext<'_>) -> Page,
    ) -> View {
        View {
            id,
            name,
            key,
            hint,
            page,
            detail_page: |_, _| None,
            headline: None,
            lights_choice: false,
            list: None,
            needs_kubernetes: false,
        }
    }

    const fn with_detail_page(self, detail_page: DetailPageFn) -> View {
        View { detail_page, ..self }
    }

    const fn with_headline(self, headline: fn(&ViewContext<'_>) -> picture::Headline) -> View {
        View { headline: Some(headline), ..self }
    }

    const fn with_list(self, list: &'static str) -> View {
        View { list: Some(list), ..self }
    }

    const fn with_kubernetes_required(self) -> View {
        View { needs_kubernetes: true, ..self }
    }

    const fn with_selection_highlight(self) -> View {
        View { lights_choice: true, ..self }
    }

    /// The shortcut key for display, or an empty string if there is none.
    pub fn shown_key(&self) -> String {
        self.key.map(String::from).unwrap_or_default()
    }

    /// The key sequence that opens the view from anywhere: its shortcut, or its name in the command palette.
    pub fn keys(&self) -> String {
        self.key.map_or_else(|| format!(": {} enter", self.id), String::from)
    }

    /// Explains why the view is empty for this type of cluster, or returns `None`.
    fn empty_reason(&self, cx: &ViewContext<'_>) -> Option<String> {
        let (plan, args) = (cx.run.plan(), [("view", self.name.template(cx.lang))]);
        if plan.is_etcd_alone() && !ETCD_ONLY_VIEWS.contains(&self.id) {
            return Some(EtcdRunMessage::NoView.fill(cx.lang, &args));
        }
        (self.needs_kubernetes && plan.manual_deployment.is_some())
            .then(|| PictureHeadline::NoKubernetes.fill(cx.lang, &args))
    }

    /// Builds the detail page of the opened target, or the view's main page if nothing is open.
    pub fn page(&self, cx: &ViewContext<'_>) -> Page {
        if let Some(reason) = self.empty_reason(cx) {
            let name = self.name.template(cx.lang);
            return Page {
                title: Text::plain(name),
                blocks: vec![Block::Prose(vec![Text::plain(reason)])],
            };
        }
        let Some(target) = cx.inside else { return (self.page)(cx) };
        if let (Target::Object(kind, key), true) = (target, cx.raw) {
            return object_detail::yaml_page(cx, *kind, key);
        }
        if let Some(page) = (self.detail_page)(cx, target) {
            return page;
        }
        match target {
            Target::Object(kind, key) => object_detail::build_page(cx, *kind, key),
            Target::Process(slot) => process_detail::build_page(cx, *slot),
            Target::Fact(id) => events::fact_detail_page(cx, *id),
            Target::Message(id) => messages::message_page(cx, *id),
            Target::Call(id) => api_requests::call_detail_page(cx, *id),
            Target::Moment(_) | Target::Named(_) => (self.page)(cx),
        }
    }
}

/// Draws the latest election, whether or not it is in progress.
pub fn raft_page(cx: &ViewContext<'_>) -> Page {
    raft_election::build_page(cx)
}

/// Draws the latest election if it is in progress.
pub fn election_page(cx: &ViewContext<'_>) -> Option<Page> {
    raft_election::is_election_in_progress(cx).then(|| raft_election::build_page(cx))
}

/// Finds a view's index by shortcut key, ID or name in either language.
pub fn find_view(query: &str) -> Option<usize> {
    let folded = crate::ui_texts::fold_case_and_diacritics(query);
    // A stored link may name the view as release 0.3.0 did in Turkish.
    let folded = if folded == "metrik" { "metrics".to_owned() } else { folded };
    let is_match = |view: &View| {
        view.key.is_some_and(|key| folded == key.to_string())
            || [view.id, view.name.tr, view.name.en]
                .iter()
                .any(|name| crate::ui_texts::fold_case_and_diacritics(name) == folded)
    };
    VIEWS.iter().position(is_match)
}
