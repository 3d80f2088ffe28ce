//! The book's interactive figures: SVG renderings of the dashboard's models, with fault injection.
//!
//! A figure is a pure function of a scenario, the reader's actions and a time. The same code draws the static
//! image at build time and later frames in the browser.
//!
//! To add a kind: write its file with a `KIND`, and add it to `KINDS`.
//!
//! | File | Contents |
//! |---|---|
//! | `spec` | the figure specification embedded in a page |
//! | `player` | runs a figure's scenario and renders its still images |
//! | `live` | draws one frame of any run |
//! | `fault_controls` | the toggles of processes, links and pods; the dashboard's `fault_toggles` has the others |
//! | `canvas` `text_fit` | SVG elements; fitting text into boxes |
//! | `parts` `machines` | shared drawing code: processes, pods and requests; nodes and their links |
//! | `map` `map_chains` | the cluster map; its layers for Services, configuration and volumes |
//! | `control_plane` | the processes of the control planes on the map, and their leaders |
//! | `service_traffic` | past requests and removed endpoints in the Services layer |
//! | `architecture` `runtime` `store` | the components; a node's runtime stack; etcd's keys |
//! | `raft` `chart` `request` | an election and the logs; an autoscaler; an API request's three checks |
//! | `election_steps` `raft_logs` `slow_links` | the steps of an election; the members' logs; slow or lossy links |
//! | `distribution` | cumulative curves and histograms, for `prova sweep --plot` |

extern crate self as figures;
use prova_api as api;
use prova_cluster as cluster;
use prova_dashboard as dashboard;
use prova_kernel as kernel;
use prova_narration as narration;
use prova_observe as observe;
use prova_runner as runner;
use prova_scenario as scenario;
use prova_ui_texts as ui_texts;

mod architecture;
mod canvas;
mod chart;
mod control_plane;
pub mod distribution;
mod election_steps;
mod fault_controls;
mod live;
mod machines;
mod map;
mod map_chains;
mod parts;
mod player;
mod raft;
mod raft_logs;
mod request;
mod runtime;
mod service_traffic;
mod slow_links;
mod spec;
mod store;
mod text_fit;

pub use dashboard::fault_toggles::{FaultToggle, Switch};
pub use live::{draw_live, suitable_kind};
pub use player::{FigureFrame, Player, RenderOptions, format_clock};
pub use spec::{FigureSpec, TimedStep, WholeChart};

use crate::dashboard::picture::Headline;
use crate::dashboard::view_context::ViewContext;
use crate::scenario::plan::Plan;

struct FigureKind {
    name: &'static str,
    /// The name of the corresponding dashboard view.
    view: &'static str,
    /// Returns whether this kind of figure can display the scenario's cluster, including on a phone screen.
    fits: fn(&Plan) -> bool,
    draw: fn(&mut canvas::SvgCanvas, &ViewContext<'_>, &FigureSpec) -> DrawResult,
}

#[derive(Default)]
struct DrawResult {
    height: i32,
    head: Headline,
    /// The text alternative of the picture.
    text: Vec<String>,
}

const KINDS: &[FigureKind] = &[
    map::KIND,
    architecture::KIND,
    runtime::KIND,
    store::KIND,
    raft::KIND,
    chart::KIND,
    request::KIND,
];
