//! Renders the picture into terminal cells, with one module per layer.
//!
//! | file | what lives there |
//! |---|---|
//! | `canvas` | characters with a meaning and a background; cut connections |
//! | `view_frame` | the frame of all views: headline, timeline and tabs |
//! | `time_axis` | the time axis with answered and lost requests |
//! | `small_cluster_layout` `medium_cluster_layout` `large_cluster_layout` `small_screen_fallback` | layouts by the number of machines and the size of the screen |
//! | `reported_node_status` | the node status that Kubernetes reports |
//! | `administrator_knowledge` | the administrator's knowledge, without Kubernetes |
//! | `api_server_connections` | heartbeats, cut connections, unschedulable pods |
//! | `large_font` | a large font for lecture halls |
//! | `machine_with_pods` `node_cpu_requests` | machines with their pods, by name or by resource requests |
//! | `chart` `chart_plot` | plots over one time axis, with an autoscaler's formula; one plot |
//! | `moving_requests` `request_routes` | requests; each client's route through its Services |
//! | `component_layout` `chain_layout` `layer_shapes` | the layers: components; Services, configuration and volumes; their parts |
//! | `raft_election` | an election |
//! | `branch_timelines` `branch_result_numbers` | the outcomes of two branches; the same in numbers |

mod administrator_knowledge;
mod api_server_connections;
mod branch_result_numbers;
mod branch_timelines;
mod canvas;
mod chain_layout;
mod chart;
mod chart_plot;
mod component_layout;
mod large_cluster_layout;
mod large_font;
mod layer_shapes;
mod machine_with_pods;
mod medium_cluster_layout;
mod moving_requests;
mod node_cpu_requests;
mod raft_election;
mod reported_node_status;
mod request_routes;
mod small_cluster_layout;
mod small_screen_fallback;
mod time_axis;
mod view_frame;

use crate::dashboard::picture::{Layer, Picture};
use crate::dashboard::screen_model::Screen;

pub(super) use canvas::Canvas;
pub(super) use view_frame::{Footer, frame};

/// Up to so many machines have pods with names.
const NAMED_MAX: usize = 6;
/// On a narrower screen every layer gives way to the machines.
const LAYER_WIDTH_MIN: usize = 60;
/// The least room for a picture; below it, words do.
const LEAST: (usize, usize) = (72, 21);

/// Draws a picture into its canvas.
pub(super) fn draw(canvas: &mut Canvas<'_>, screen: &Screen, picture: &Picture) {
    match picture {
        Picture::Cluster(cluster) => {
            let frame = view_frame::between(canvas, screen, &cluster.log);
            let has_room = canvas.width() >= LAYER_WIDTH_MIN
                && frame.bottom + 1 >= frame.top + component_layout::ROWS_MIN;
            match &cluster.layer {
                Layer::Components(own) if has_room && !canvas.large => {
                    return component_layout::draw(canvas, frame, cluster, own);
                }
                Layer::Chains(own) if canvas.width() >= LAYER_WIDTH_MIN => {
                    return chain_layout::draw(canvas, frame, cluster, own);
                }
                Layer::Machines | Layer::Components(_) | Layer::Chains(_) => {}
            }
            let count = cluster.room();
            let is_high = canvas.height() >= LEAST.1
                || count <= NAMED_MAX
                    && !canvas.large
                    && small_cluster_layout::fits(frame, cluster);
            let fits = canvas.width() >= LEAST.0 && is_high;
            match (fits, count) {
                (true, 0..=NAMED_MAX) => small_cluster_layout::few(canvas, frame, cluster),
                (true, _) if !cluster.is_crowded() => {
                    medium_cluster_layout::some(canvas, frame, cluster)
                }
                (_, count) if count > NAMED_MAX => {
                    large_cluster_layout::many(canvas, frame, cluster)
                }
                (_, _) => small_screen_fallback::small(canvas, frame, cluster),
            }
        }
        Picture::Ballot(ballot) => {
            let frame = view_frame::between(canvas, screen, &ballot.events);
            raft_election::ballot(canvas, frame, ballot);
        }
        Picture::Chart(own) => {
            let bottom = canvas.height().saturating_sub(usize::from(Footer::Tabs.rows()));
            let frame = view_frame::Frame { top: 2, bottom };
            chart::chart(canvas, frame, own, screen.strip.as_ref());
        }
        Picture::Futures(both) => {
            canvas.area.height = canvas.area.height.saturating_sub(Footer::Tabs.rows());
            branch_timelines::futures(canvas, 3, both);
        }
    }
}
