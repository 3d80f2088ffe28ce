//! Animates requests and heartbeats in the cluster picture.
//!
//! A message takes as long on the screen as an eye needs, whatever its latency. Motion is counted in
//! frames of the time that is played, so the same ticks draw the same frames; nothing is told by
//! motion alone.

use crate::api::Str;
use crate::dashboard::page_model::Page;
use crate::dashboard::picture::Picture;
use crate::dashboard::screen_model::Motion;
use crate::kernel::{OrderedMap, SimTime, Span};

use super::open_scenario_state::Stage;
use super::ui_state::UiState;

/// How long a frame of motion is.
const FRAME: Span = Span::millis(80);
/// So many frames a message travels.
const TRAVEL: u64 = 4;

/// What moves.
#[derive(Clone, Debug, Default)]
pub(super) struct Moves {
    /// Real time that was played.
    played: Span,
    /// The reader came here by a single step.
    pub(super) stepped: bool,
    /// When the last heartbeat of each node was sent, and the frame in which that was seen.
    beats: OrderedMap<Str, (SimTime, u64)>,
    /// How many pods each node has, and the frame in which the last one came.
    orders: OrderedMap<Str, (usize, u64)>,
}

impl Moves {
    /// Real time passed while the run played; true when there is another frame.
    pub(super) fn pass(&mut self, span: Span) -> bool {
        let before = self.frame();
        self.played += span;
        self.frame() != before
    }

    fn frame(&self) -> u64 {
        self.played.as_nanos() / FRAME.as_nanos()
    }

    /// Takes in which heartbeats came since the last look.
    fn look(&mut self, page: &Page, now: SimTime) {
        let Some(Picture::Cluster(cluster)) = page.picture() else { return };
        if cluster.is_crowded() {
            return;
        }
        let frame = self.frame();
        for node in cluster.nodes() {
            let pods = node.pods.len();
            let known = self.orders.insert(node.name.clone(), (pods, 0));
            match known {
                Some((before, _)) if pods > before => {
                    self.orders.insert(node.name.clone(), (pods, frame));
                }
                Some((before, from)) if pods == before => {
                    self.orders.insert(node.name.clone(), (pods, from));
                }
                Some(_) | None => {}
            }
            let Some(age) = node.beat else { continue };
            let sent = SimTime::ZERO + Span::nanos(now.as_nanos() - age.as_nanos());
            let known = self.beats.get(&node.name).copied();
            // What was sent before anybody looked is on no way any more.
            let seen = if known.is_some() { frame } else { 0 };
            if known.is_none_or(|(last, _)| last != sent) {
                self.beats.insert(node.name.clone(), (sent, seen));
            }
        }
    }
}

impl Stage {
    /// Takes in what is to move on a page.
    pub(super) fn watch(&mut self, page: &Page) {
        let now = self.now();
        if self.playing {
            self.moves.look(page, now);
        }
    }
}

impl UiState {
    /// What moves at present.
    pub(super) fn motion(&self) -> Motion {
        let Some(stage) = &self.stage else { return Motion::default() };
        let moves = &stage.moves;
        let stepped = moves.stepped && !stage.playing;
        let fast = stage.glide.is_some();
        if !stage.playing || self.look.still {
            return Motion { plays: stage.playing, fast, stepped, ..Motion::default() };
        }
        let frame = moves.frame();
        let travels = |node: &Str, from: u64| {
            let frames = frame.checked_sub(from).filter(|_| from > 0)?;
            (frames < TRAVEL).then(|| (node.clone(), frames))
        };
        let beats = moves.beats.iter().filter_map(|(node, (_, from))| travels(node, *from));
        let orders = moves.orders.iter().filter_map(|(node, (_, from))| travels(node, *from));
        let (beats, orders) = (beats.collect(), orders.collect());
        Motion { plays: true, fast, moves: true, stepped, frame, beats, orders }
    }
}
