//! The views: one file each, and their list.
//!
//! To add one: write its file with a `VIEW`, and add a line to [`VIEWS`]. Its words stand in a file
//! of the same name in [`crate::texts::dashboard::views`].
//!
//! | file | what lives there |
//! |---|---|
//! | `map` | Harita: the cluster as a picture |
//! | `cluster_map_list` | the same as a list: every machine with all that runs there |
//! | `zone_summary` | the summary by zone of a large cluster |
//! | `resource_request_bars` | requests against capacities |
//! | `process_detail` | a process as a cell, and its page |
//! | `objects` | Nesne: kinds, and the objects of a kind |
//! | `system_objects` | which objects of the cluster itself are folded away |
//! | `object_table` | the layout and styling of object tables |
//! | `object_detail` | one object |
//! | `events` | Olay: the log, and one fact |
//! | `messages` | İleti: messages between lanes, and one message |
//! | `object_story` | what the components told each other about one object |
//! | `raft_election` `raft_tables` | Raft: etcd's members as a picture, and in numbers |
//! | `scheduler` | Zamanlayıcı: decisions and their tables |
//! | `net` | Ağ: Services, endpoints, rules, requests |
//! | `traffic_state` | whether each client's requests arrive, and where they fail |
//! | `api_requests` | İstek: calls, and the stages of one |
//! | `api_call_diagram` `client_request_diagram` `work_queue_diagram` | the diagrams of a call, of a client's request, of a controller |
//! | `request_details` | a client's request paths; DNS records; an object before and after a call |
//! | `etcd` | etcd: its keys as a tree, and values as stored on disk |
//! | `controllers` | Denetleyici: each controller with its queue |
//! | `verdict` | Sonuç: the verdict with its reasons and assumptions |
//! | `metrics` | Metrik: a chart, and the same run in figures |
//! | `autoscaler_chart` | an autoscaler's load, metrics, pods and formula |
//! | `time_series` | plots of requests and pods |
//! | `why` | Neden?: the chain of causes |
//! | `compare` | Fark: field differences between two points in time or branches |
//! | `branch_outcomes` | the outcomes of two branches |
//! | `headline` | the headline of a page: its view's, or one made from what it shows |
//! | `figure_models` | the views' models for the book's figures |
//! | `shared_helpers` | helpers shared by views |
//! | `format_fact_fields` | formats the named fields of a fact |

mod api_call_diagram;
mod api_requests;
mod autoscaler_chart;
mod branch_outcomes;
mod client_request_diagram;
mod cluster_map_list;
mod compare;
mod controllers;
mod etcd;
mod events;
pub mod figure_models;
mod format_fact_fields;
pub(super) mod headline;
mod map;
mod messages;
mod metrics;
mod net;
mod object_detail;
mod object_story;
mod object_table;
mod objects;
mod process_detail;
mod raft_election;
mod raft_tables;
mod request_details;
mod resource_request_bars;
mod scheduler;
mod shared_helpers;
mod system_objects;
mod time_series;
mod traffic_state;
mod verdict;
mod why;
mod work_queue_diagram;
mod zone_summary;

pub use branch_outcomes::futures_page;
pub use compare::compare_page;
pub(crate) use metrics::is_about_scaling;
pub use why::{known_beside, last_events, last_happened, why};

use crate::texts::dashboard::views::cluster_picture::Headline;
use crate::texts::etcd_properties::EtcdWords;
use crate::texts::{Key as _, Pair};

use super::page_model::{Block, Page, Target, Text};
use super::picture;
use super::view_context::Scene;

/// What a view shows of something that is opened in it, where that is not what all views show.
type Inside = fn(&Scene<'_>, &Target) -> Option<Page>;

/// A view: its names, its key and how its pages are made.
#[derive(Clone, Copy, Debug)]
pub struct View {
    /// Its name for programs and for `--keys`: `map`, `objects`.
    pub id: &'static str,
    /// Its name on screen.
    pub name: Pair,
    /// The key that opens it; a view without one is opened by its name.
    pub key: Option<char>,
    /// What it shows, and what to try there.
    pub hint: Pair,
    page: fn(&Scene<'_>) -> Page,
    inside: Inside,
    /// The headline of its own page; without one, the page's picture, diagram or title gives it.
    headline: Option<fn(&Scene<'_>) -> picture::Headline>,
    /// Whether its page depends on the chosen line.
    pub lights_choice: bool,
    /// What shows the same as a list, where the view is a picture.
    pub list: Option<&'static str>,
    /// Whether it shows a part of Kubernetes, of which there is none on machines that are run by hand.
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

/// The views that have something to show in a cluster of etcd alone.
const OF_ETCD: [&str; 5] = ["raft", "etcd", "events", "messages", "verdict"];

impl View {
    const fn new(
        id: &'static str,
        key: Option<char>,
        (name, hint): (Pair, Pair),
        page: fn(&Scene<'_>) -> Page,
    ) -> View {
        View {
            id,
            name,
            key,
            hint,
            page,
            inside: |_, _| None,
            headline: None,
            lights_choice: false,
            list: None,
            needs_kubernetes: false,
        }
    }

    const fn opening(self, inside: Inside) -> View {
        View { inside, ..self }
    }

    const fn headed(self, headline: fn(&Scene<'_>) -> picture::Headline) -> View {
        View { headline: Some(headline), ..self }
    }

    const fn with_list(self, list: &'static str) -> View {
        View { list: Some(list), ..self }
    }

    const fn of_kubernetes(self) -> View {
        View { needs_kubernetes: true, ..self }
    }

    const fn lighting_the_choice(self) -> View {
        View { lights_choice: true, ..self }
    }

    /// Its key as people read it; empty where it has none.
    #[must_use]
    pub fn shown_key(&self) -> String {
        self.key.map(String::from).unwrap_or_default()
    }

    /// The keys that open it from anywhere: its own, or its name in the palette.
    #[must_use]
    pub fn keys(&self) -> String {
        self.key.map_or_else(|| format!(": {} enter", self.id), String::from)
    }

    /// Why the view has nothing to show in this kind of cluster, if that is so.
    fn why_empty(&self, scene: &Scene<'_>) -> Option<String> {
        let (plan, args) = (scene.run.plan(), [("view", self.name.template(scene.lang))]);
        if plan.is_etcd_alone() && !OF_ETCD.contains(&self.id) {
            return Some(EtcdWords::NoView.fill(scene.lang, &args));
        }
        (self.needs_kubernetes && plan.by_hand.is_some())
            .then(|| Headline::NoKubernetes.fill(scene.lang, &args))
    }

    /// The page of a scene: what was opened in the view, or else the view itself.
    #[must_use]
    pub fn page(&self, scene: &Scene<'_>) -> Page {
        if let Some(says) = self.why_empty(scene) {
            let name = self.name.template(scene.lang);
            return Page {
                title: Text::plain(name),
                blocks: vec![Block::Prose(vec![Text::plain(says)])],
            };
        }
        let Some(target) = scene.inside else { return (self.page)(scene) };
        if let (Target::Object(kind, key), true) = (target, scene.raw) {
            return object_detail::raw_page(scene, *kind, key);
        }
        if let Some(page) = (self.inside)(scene, target) {
            return page;
        }
        match target {
            Target::Object(kind, key) => object_detail::page(scene, *kind, key),
            Target::Process(slot) => process_detail::page(scene, *slot),
            Target::Fact(id) => events::one(scene, *id),
            Target::Message(id) => messages::one(scene, *id),
            Target::Call(id) => api_requests::one(scene, *id),
            Target::Moment(_) | Target::Named(_) => (self.page)(scene),
        }
    }
}

/// The members of etcd as a picture, whether they vote or not.
#[must_use]
pub fn ballot(scene: &Scene<'_>) -> Page {
    raft_election::page(scene)
}

/// The picture of an election, while members vote.
#[must_use]
pub fn election(scene: &Scene<'_>) -> Option<Page> {
    raft_election::is_under_way(scene).then(|| raft_election::page(scene))
}

/// The place of a view in the list, by its key, its id or its name in either language.
#[must_use]
pub fn view_named(word: &str) -> Option<usize> {
    let wanted = crate::texts::fold(word);
    let named = |view: &View| {
        view.key.is_some_and(|key| wanted == key.to_string())
            || [view.id, view.name.tr, view.name.en]
                .iter()
                .any(|name| crate::texts::fold(name) == wanted)
    };
    VIEWS.iter().position(named)
}

/// The former way to the key of the view that [`view_named`] finds.
#[doc(hidden)]
#[must_use]
pub fn digit_of(word: &str) -> Option<char> {
    VIEWS[view_named(word)?].key
}
