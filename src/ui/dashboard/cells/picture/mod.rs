//! Renders diagrams (the cluster map, elections and charts) into terminal cells, with one module per layer.
//!
//! | File | Contents |
//! |---|---|
//! | `canvas` | drawing primitives |
//! | `view_frame` | the frame of all views: headline, timeline and tabs |
//! | `caption` | the projector's caption, and a bookmark's note |
//! | `headline_fit` | shortens a headline to its two rows |
//! | `time_axis` | the time axis with answered and lost requests |
//! | `small_cluster_layout` `medium_cluster_layout` `large_cluster_layout` `small_screen_fallback` | layouts by the number of machines and the size of the screen |
//! | `reported_node_status` | the node status that Kubernetes reports |
//! | `administrator_knowledge` | the last known machine state, in scenarios without Kubernetes |
//! | `api_server_connections` | heartbeats, network partitions and unschedulable pods |
//! | `large_font` | a large font for lecture halls |
//! | `machine_with_pods` `node_cpu_requests` | machines with their pods, by name or by resource requests |
//! | `chart` `chart_plot` `chart_strip` | chart layout; a plot; a plot in one row |
//! | `moving_requests` `request_routes` | request animation and client routes |
//! | `component_layout` `chain_layout` `layer_shapes` | the component, Service, configuration and volume layers, and their shapes |
//! | `container_layout` | the containers of a pod |
//! | `raft_election` `election_diagram` `raft_logs` | an election's members; its sequence diagram; the logs |
//! | `branch_timelines` `branch_result_numbers` | branch comparison timelines and result table |

mod administrator_knowledge;
mod api_server_connections;
mod branch_result_numbers;
mod branch_timelines;
mod canvas;
mod caption;
mod chain_layout;
mod chart;
mod chart_plot;
mod chart_strip;
mod component_layout;
mod container_layout;
mod election_diagram;
mod headline_fit;
mod large_cluster_layout;
mod large_font;
mod layer_shapes;
mod machine_with_pods;
mod medium_cluster_layout;
mod moving_requests;
mod node_cpu_requests;
mod raft_election;
mod raft_logs;
mod reported_node_status;
mod request_routes;
mod small_cluster_layout;
mod small_screen_fallback;
mod time_axis;
mod view_frame;

use crate::dashboard::picture::{Layer, LayerKind, Picture};
use crate::dashboard::screen_model::Screen;

pub(super) use canvas::PictureCanvas;
pub(super) use caption::draw_notes;
pub(crate) use view_frame::guiding_sentences;
pub(super) use view_frame::{FooterLayout, draw_frame};

/// Pod names are shown for up to this many machines.
const MAX_DETAILED_MACHINES: usize = 6;
/// The minimum screen width for showing a map layer other than the machines layer.
const MIN_LAYER_WIDTH: usize = 60;
/// The minimum screen size for the cluster diagram. Smaller screens show text instead.
const MIN_PICTURE_SIZE: (usize, usize) = (72, 21);

pub(super) fn draw_picture(canvas: &mut PictureCanvas<'_>, screen: &Screen, picture: &Picture) {
    match picture {
        Picture::Cluster(cluster) => {
            let frame = view_frame::draw_log_and_get_bounds(canvas, screen, &cluster.log);
            let has_room = canvas.width() >= MIN_LAYER_WIDTH
                && frame.bottom + 1 >= frame.top + component_layout::MIN_ROWS;
            match &cluster.layer {
                Layer::Components(components) if has_room && !canvas.large => {
                    return component_layout::draw_components(canvas, frame, cluster, components);
                }
                Layer::Chains(pods) if pods.subject == LayerKind::Containers => {
                    return container_layout::draw_containers(canvas, frame, pods);
                }
                Layer::Chains(chains) if canvas.width() >= MIN_LAYER_WIDTH => {
                    return chain_layout::draw_chains(canvas, frame, cluster, chains);
                }
                Layer::Machines | Layer::Components(_) | Layer::Chains(_) => {}
            }
            let count = cluster.room();
            let is_tall = canvas.height() >= MIN_PICTURE_SIZE.1
                || count <= MAX_DETAILED_MACHINES
                    && !canvas.large
                    && small_cluster_layout::layout_fits(frame, cluster);
            let fits = canvas.width() >= MIN_PICTURE_SIZE.0 && is_tall;
            // These layouts also draw in the row above the cluster diagram, so that row must not contain the
            // headline.
            let uses_row_above = cluster.shut.is_some() || !fits || count > MAX_DETAILED_MACHINES;
            let top = if uses_row_above { frame.top.max(3) } else { frame.top };
            let frame = view_frame::PictureBounds { top, ..frame };
            match (fits, count) {
                (true, 0..=MAX_DETAILED_MACHINES) => {
                    small_cluster_layout::draw_small_cluster(canvas, frame, cluster)
                }
                (true, _) if !cluster.is_crowded() => {
                    medium_cluster_layout::draw_medium_cluster(canvas, frame, cluster)
                }
                (_, count) if count > MAX_DETAILED_MACHINES => {
                    large_cluster_layout::draw_large_cluster(canvas, frame, cluster)
                }
                (_, _) => small_screen_fallback::draw_compact_cluster(canvas, frame, cluster),
            }
        }
        Picture::Ballot(election) => {
            let frame = view_frame::bounds_without_log(canvas, screen);
            raft_election::draw_election(canvas, frame, election);
        }
        Picture::Chart(chart) => {
            let bottom =
                canvas.height().saturating_sub(usize::from(FooterLayout::Tabs.row_count()));
            let frame = view_frame::draw_guiding_sentence(
                canvas,
                screen,
                view_frame::PictureBounds { top: 2, bottom },
            );
            let frame = caption::bounds_below_caption(canvas, screen).unwrap_or(frame);
            chart::draw_chart(canvas, frame, chart, screen.strip.as_ref());
        }
        Picture::Futures(comparison) => {
            canvas.area.height = canvas.area.height.saturating_sub(FooterLayout::Tabs.row_count());
            let panel = screen.panels.iter().find(|panel| panel.page.picture().is_some());
            let blocks = panel.map_or(&[][..], |panel| &panel.page.blocks);
            branch_timelines::draw_branch_comparison(canvas, 3, comparison, blocks);
        }
    }
}
