//! Animates requests and heartbeats in the cluster picture.
//!
//! Each message is shown long enough to be visible, regardless of its latency. Frames are derived from
//! playback time, so the same ticks draw the same frames. No information is conveyed by animation alone.

use crate::api::Str;
use crate::dashboard::page_model::Page;
use crate::dashboard::picture::Picture;
use crate::dashboard::screen_model::AnimationState;
use crate::kernel::{OrderedMap, SimTime, Span};

use crate::dashboard::app::open_scenario_state::OpenScenario;
use crate::dashboard::app::ui_state::UiState;

const FRAME_DURATION: Span = Span::millis(80);
/// The number of frames that a message is in flight.
const TRAVEL_FRAMES: u64 = 4;

#[derive(Clone, Debug, Default)]
pub(in crate::app) struct TrafficAnimation {
    /// The real time spent in playback.
    elapsed: Span,
    /// Whether the user reached this time by single-stepping.
    pub(in crate::app) stepped: bool,
    /// Each node's last heartbeat time, and the frame in which it was observed.
    heartbeats: OrderedMap<Str, (SimTime, u64)>,
    /// Each node's pod count, and the frame in which its last pod was added.
    assignments: OrderedMap<Str, (usize, u64)>,
}

impl TrafficAnimation {
    /// Returns true if a new frame is due.
    pub(super) fn advance_and_check_redraw(&mut self, span: Span) -> bool {
        let before = self.frame_index();
        self.elapsed += span;
        self.frame_index() != before
    }

    fn frame_index(&self) -> u64 {
        self.elapsed.as_nanos() / FRAME_DURATION.as_nanos()
    }

    /// Records the heartbeats and new pods since the last call.
    fn record_traffic(&mut self, page: &Page, now: SimTime) {
        let Some(Picture::Cluster(cluster)) = page.picture() else { return };
        if cluster.is_crowded() {
            return;
        }
        let frame = self.frame_index();
        for node in cluster.nodes() {
            let pods = node.pods.len();
            let previous = self.assignments.insert(node.name.clone(), (pods, 0));
            match previous {
                Some((before, _)) if pods > before => {
                    self.assignments.insert(node.name.clone(), (pods, frame));
                }
                Some((before, from)) if pods == before => {
                    self.assignments.insert(node.name.clone(), (pods, from));
                }
                Some(_) | None => {}
            }
            let Some(age) = node.beat else { continue };
            let sent = SimTime::ZERO + Span::nanos(now.as_nanos() - age.as_nanos());
            let previous = self.heartbeats.get(&node.name).copied();
            // Don't animate a heartbeat sent before the node was first observed.
            let start_frame = if previous.is_some() { frame } else { 0 };
            if previous.is_none_or(|(last, _)| last != sent) {
                self.heartbeats.insert(node.name.clone(), (sent, start_frame));
            }
        }
    }
}

impl OpenScenario {
    pub(in crate::app) fn update_animation(&mut self, page: &Page) {
        let now = self.now();
        if self.playback.playing {
            self.playback.animation.record_traffic(page, now);
        }
    }
}

impl UiState {
    /// The current animation state.
    pub(in crate::app) fn animation_state(&self) -> AnimationState {
        let Some(session) = &self.session else { return AnimationState::default() };
        let animation = &session.playback.animation;
        let stepped = animation.stepped && !session.playback.playing;
        let fast = session.playback.fast_forward.is_some();
        if !session.playback.playing || self.display.still {
            return AnimationState {
                plays: session.playback.playing,
                fast,
                stepped,
                ..AnimationState::default()
            };
        }
        let frame = animation.frame_index();
        let progress = |node: &Str, from: u64| {
            let frames = frame.checked_sub(from).filter(|_| from > 0)?;
            (frames < TRAVEL_FRAMES).then(|| (node.clone(), frames))
        };
        let heartbeats =
            animation.heartbeats.iter().filter_map(|(node, (_, from))| progress(node, *from));
        let assignments =
            animation.assignments.iter().filter_map(|(node, (_, from))| progress(node, *from));
        let (heartbeats, assignments) = (heartbeats.collect(), assignments.collect());
        AnimationState {
            plays: true,
            fast,
            moves: true,
            stepped,
            frame,
            beats: heartbeats,
            orders: assignments,
        }
    }
}
