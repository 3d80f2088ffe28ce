//! Renders the picture into terminal cells, with one module per layer.
//!
//! | file | what lives there |
//! |---|---|
//! | `canvas` | characters with a meaning and a background; cut connections |
//! | `frame` | the surrounding headline, events and other views |
//! | `time_axis` | the time axis with answered and lost requests |
//! | `boxes` `cards` `grid` `small_screen` | layouts by the number of machines and the size of the screen |
//! | `node_status` | the node status that Kubernetes reports |
//! | `administrator` | the administrator's knowledge, without Kubernetes |
//! | `connections` | heartbeats, cut connections, unschedulable pods |
//! | `large_font` | a large font for lecture halls |
//! | `machine` `capacity` | machines with their pods, by name or by resource requests |
//! | `requests` | requests |
//! | `election` | an election |
//! | `branches` `branch_figures` | the outcomes of two branches; the same in numbers |

mod administrator;
mod boxes;
mod branch_figures;
mod branches;
mod canvas;
mod capacity;
mod cards;
mod connections;
mod election;
mod frame;
mod grid;
mod large_font;
mod machine;
mod node_status;
mod requests;
mod small_screen;
mod time_axis;

use crate::dashboard::picture::Picture;
use crate::dashboard::screen::Screen;

pub(super) use canvas::Canvas;

/// Up to so many machines have pods with names.
const NAMED_MAX: usize = 6;
/// The least room for a picture; below it, words do.
const LEAST: (usize, usize) = (72, 21);

/// Draws a picture into its canvas.
pub(super) fn draw(canvas: &mut Canvas<'_>, screen: &Screen, picture: &Picture) {
    match picture {
        Picture::Cluster(cluster) => {
            let below = (cluster.seconds.as_slice(), cluster.log.as_slice());
            let frame = frame::around(canvas, screen, &cluster.head, below);
            let count = cluster.room();
            let fits = canvas.width() >= LEAST.0 && canvas.height() >= LEAST.1;
            match (fits, count) {
                (true, 0..=NAMED_MAX) => boxes::few(canvas, frame, cluster),
                (true, _) if !cluster.is_crowded() => cards::some(canvas, frame, cluster),
                (_, count) if count > NAMED_MAX => grid::many(canvas, frame, cluster),
                (_, _) => small_screen::small(canvas, frame, cluster),
            }
        }
        Picture::Ballot(ballot) => {
            let frame = frame::around(canvas, screen, &ballot.head, (&[], &ballot.events));
            election::ballot(canvas, frame, ballot);
        }
        Picture::Futures(both) => {
            frame::sentences(canvas, screen, &both.head);
            branches::futures(canvas, 3, both);
        }
    }
}
