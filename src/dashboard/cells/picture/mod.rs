//! Renders the picture into terminal cells, with one module per layer.
//!
//! | file | what lives there |
//! |---|---|
//! | `canvas` | characters with a meaning and a background; cut connections |
//! | `frame` | the surrounding headline, events and other views |
//! | `history` | the time axis with answered and lost requests |
//! | `few` `some` `many` `small` | layouts by the number of machines and the size of the screen |
//! | `band` | the node status that Kubernetes reports |
//! | `person` | the administrator's knowledge, without Kubernetes |
//! | `ways` | heartbeats, cut connections, unschedulable pods |
//! | `large` | a large font for lecture halls |
//! | `machine` `room` | machines with their pods, by name or by resource requests |
//! | `rain` | requests |
//! | `ballot` | an election |
//! | `futures` `figures` | the outcomes of two branches; the same in numbers |

mod ballot;
mod band;
mod canvas;
mod few;
mod figures;
mod frame;
mod futures;
mod history;
mod large;
mod machine;
mod many;
mod person;
mod rain;
mod room;
mod small;
mod some;
mod ways;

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
                (true, 0..=NAMED_MAX) => few::few(canvas, frame, cluster),
                (true, _) if !cluster.is_crowded() => some::some(canvas, frame, cluster),
                (_, count) if count > NAMED_MAX => many::many(canvas, frame, cluster),
                (_, _) => small::small(canvas, frame, cluster),
            }
        }
        Picture::Ballot(ballot) => {
            let frame = frame::around(canvas, screen, &ballot.head, (&[], &ballot.events));
            ballot::ballot(canvas, frame, ballot);
        }
        Picture::Futures(both) => {
            frame::sentences(canvas, screen, &both.head);
            futures::futures(canvas, 3, both);
        }
    }
}
