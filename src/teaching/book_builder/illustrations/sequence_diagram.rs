//! Renders sequence diagrams. The author lists the messages, and the simulation must deliver them in that
//! order.

use std::fmt::Write as _;

use serde::Deserialize;

use crate::kernel::{SimTime, Span};
use crate::observe::Delivery;
use crate::runner::Run;
use crate::scenario::scalar_types::Duration;
use crate::ui_texts::Lang;

use crate::languages::turkish_numbers::{format_number, localize_number};
use crate::page_html::directive_expansion::escape;
use crate::scenario_runs::scenario_measurements::to_sim_time;

/// How often the delivery log is read. It must be read regularly because old entries are dropped.
const POLL_INTERVAL: Span = Span::millis(20);

/// The definition of a sequence diagram.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename = "Talk")]
pub struct SequenceDiagramSpec {
    /// The start time.
    pub from: Duration,
    /// The processes, from left to right.
    pub between: Vec<DiagramParticipant>,
    /// The messages, in order.
    pub arrows: Vec<DiagramMessage>,
}

/// A participant in a sequence diagram.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename = "Party")]
pub struct DiagramParticipant {
    /// The process: `apiserver-1`, `kubelet@n2`.
    pub process: String,
    /// The label in the diagram.
    pub name: String,
}

/// A message in a sequence diagram.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename = "Arrow")]
pub struct DiagramMessage {
    /// The sender's 1-based position among the participants.
    pub from: usize,
    /// The receiver's 1-based position.
    pub to: usize,
    /// The message type as it appears in the dashboard, such as `create` or `WatchAdded`.
    pub word: String,
    /// The name prefix of the object that the message is about. Default: no restriction.
    #[serde(default)]
    pub about: String,
    /// The arrow's label.
    pub say: String,
}

/// Finds the delivery time of each message.
///
/// Errors: a message was not delivered before `until`.
pub(super) fn find_message_times(
    mut run: Run,
    diagram: &SequenceDiagramSpec,
    until: SimTime,
) -> Result<Vec<SimTime>, String> {
    let mut scanned = to_sim_time(diagram.from);
    run.play_until(scanned);
    let mut times: Vec<SimTime> = Vec::new();
    while scanned < until {
        let next = until.min(scanned + POLL_INTERVAL);
        run.play_until(next);
        let deliveries =
            run.seen().into_iter().flat_map(|observation| observation.message_log.deliveries());
        for delivery in
            deliveries.filter(|delivery| delivery.at > scanned && delivery.lost.is_none())
        {
            if diagram
                .arrows
                .get(times.len())
                .is_some_and(|arrow| matches_delivery(arrow, delivery, diagram, &run))
            {
                times.push(delivery.at);
            }
        }
        scanned = next;
    }
    match diagram.arrows.get(times.len()) {
        Some(missing) => Err(format!("“{}” iletisi gelmedi", missing.say)),
        None => Ok(times),
    }
}

fn participant_at(diagram: &SequenceDiagramSpec, position: usize) -> Option<&DiagramParticipant> {
    diagram.between.get(position.checked_sub(1)?)
}

fn matches_delivery(
    arrow: &DiagramMessage,
    delivery: &Delivery,
    diagram: &SequenceDiagramSpec,
    run: &Run,
) -> bool {
    let slot =
        |position| run.sim().world().directory().find(&participant_at(diagram, position)?.process);
    let object_name = delivery.object.as_ref().map_or("", |(_, key)| key.name.as_str());
    (slot(arrow.from), slot(arrow.to)) == (Some(delivery.from), Some(delivery.to))
        && delivery.word == arrow.word
        && object_name.starts_with(&arrow.about)
}

pub(super) fn render_diagram(
    lang: Lang,
    diagram: &SequenceDiagramSpec,
    times: &[SimTime],
) -> String {
    let name = |position| {
        participant_at(diagram, position).map(|party| escape(&party.name)).unwrap_or_default()
    };
    let names: String =
        (1..=diagram.between.len()).map(|at| format!("<b>{}</b>", name(at))).collect();
    let mut out = format!(
        "<div class=\"konusma\" style=\"--n:{}\"><p aria-hidden=\"true\">{names}</p><ol>",
        diagram.between.len()
    );
    for (arrow, at) in diagram.arrows.iter().zip(times) {
        let (left, distance) = (arrow.from.min(arrow.to), arrow.from.abs_diff(arrow.to));
        let direction = if arrow.to < arrow.from { "sola" } else { "saga" };
        // Writing to a String cannot fail.
        let _ = write!(
            out,
            "<li class=\"{direction}\" style=\"--a:{left};--b:{distance}\"><span class=\"gizli\">{} → {}: </span>\
             <span>{} <small>{} s</small></span></li>",
            name(arrow.from),
            name(arrow.to),
            escape(&arrow.say),
            localize_number(lang, format_number(at.since(SimTime::ZERO).as_millis(), 3))
        );
    }
    out + "</ol></div>"
}
