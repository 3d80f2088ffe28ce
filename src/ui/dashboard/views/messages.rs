//! The messages view (İleti): the history of one object or of an election, a space-time diagram of the latest
//! messages with one lane per process, and the detail page of a message.

use crate::dashboard::color_palette::Tint;
use crate::dashboard::page_model::{
    Block, ChainLink, LaneArrow, Page, PageRow, Role, SequenceDiagram, SizeTier, Table, Target,
    Text,
};
use crate::dashboard::picture::{ArrowState, ElectionPicture, Headline};
use crate::dashboard::view_context::ViewContext;
use crate::kernel::{DropReason, EventId, OrderedMap, OrderedSet, SimTime, Slot, StableSort as _};
use crate::narration::{fact_sentence, number_format};
use crate::observe::Delivery;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::messages as words;
use crate::ui_texts::dashboard::views::messages::MessageViewText;
use crate::ui_texts::dashboard::views::object_story::ObjectHistoryText;

use super::diagrams::object_story;
use super::elections::Election;
use super::shared_helpers::{numeric_column, process_name, text_column};
use super::{View, raft_election, why};

/// The maximum number of messages in the diagram.
const MESSAGES_MAX: usize = 60;
/// The weight given to a lost message when choosing which processes the diagram shows. Lost messages matter
/// most to the user.
const LOST_WEIGHT: usize = 3;
const CAUSES_MAX: usize = 10;
const CONSEQUENCES_MAX: usize = 40;

pub(super) const VIEW: View =
    View::new("messages", Some('4'), (words::NAME, words::HINT), build_page)
        .with_selection_highlight()
        .with_list(object_story::ALL_MESSAGES_PAGE)
        .with_headline(build_headline);

/// Whether to show one object's history. Filtering or selecting a message switches to all messages.
fn should_show_object_history(cx: &ViewContext<'_>) -> bool {
    let is_message_selected = matches!(cx.chosen, Some(Target::Message(_)));
    cx.inside.is_none() && cx.filter.is_empty() && !is_message_selected
}

/// The election to show instead of the object's history: one that is in progress or has just ended.
fn recent_election(cx: &ViewContext<'_>) -> Option<ElectionPicture> {
    let election = Election::shown(cx.seen);
    let is_current = election.phase.ended.is_some() || election.can_be_won(cx.run);
    (should_show_object_history(cx)
        && election.is_takeover()
        && is_current
        && election.is_recent(cx.run.now()))
    .then(|| raft_election::build_picture(cx, &election))
}

/// Lists every step of an election, with one arrow for each message.
fn election_page(cx: &ViewContext<'_>, election: &ElectionPicture) -> Page {
    let mut arrows = Vec::new();
    for row in &election.rows {
        let local = row.peers.is_empty().then_some((row.lane, ArrowState::Arrived));
        for (peer, state) in row.peers.iter().copied().chain(local) {
            let (from, to) = if row.is_answer { (peer, row.lane) } else { (row.lane, peer) };
            arrows.push(LaneArrow {
                target: None,
                at: number_format::format_timestamp(cx.lang, row.at),
                from,
                to: if state == ArrowState::Unsent { from } else { to },
                label: row.label.clone(),
                took: String::new(),
                lost: state == ArrowState::Lost,
                lit: row.is_refusal() || row.tint == Tint::Live,
            });
        }
    }
    let lanes = election.seats.iter().map(|member| member.name.to_string()).collect();
    Page { title: Text::default(), blocks: vec![Block::Lanes(SequenceDiagram { lanes, arrows })] }
}

fn build_headline(cx: &ViewContext<'_>) -> Headline {
    if let Some(election) = recent_election(cx) {
        return election.head;
    }
    let (lang, new) = (cx.lang, super::headline::new);
    let tr = |key: ObjectHistoryText| key.text(lang).to_owned();
    if cx.seen.message_log.deliveries().next().is_none() {
        return new(tr(ObjectHistoryText::HeadlineEmpty), String::new());
    }
    if !cx.filter.is_empty() {
        return new(tr(ObjectHistoryText::HeadlineFiltered), String::new());
    }
    if !should_show_object_history(cx) {
        return new(tr(ObjectHistoryText::HeadlineAll), tr(ObjectHistoryText::Back));
    }
    let summary = match object_story::focused_object(cx) {
        Some((kind, key)) => ObjectHistoryText::Headline
            .fill(lang, &[("object", fact_sentence::object_name(kind, &key))]),
        None => tr(ObjectHistoryText::HeadlineEmpty),
    };
    new(summary, tr(ObjectHistoryText::Hidden))
}

type DeliveryIndex<'a> = OrderedMap<EventId, &'a Delivery>;

fn index_deliveries<'a>(cx: &ViewContext<'a>) -> DeliveryIndex<'a> {
    cx.seen.message_log.deliveries().map(|delivery| (delivery.id, delivery)).collect()
}

fn build_page(cx: &ViewContext<'_>) -> Page {
    let paragraph = |key: MessageViewText| Block::Prose(vec![Text::plain(key.text(cx.lang))]);
    if cx.seen.message_log.deliveries().next().is_none() {
        let key = if cx.run.now() == SimTime::ZERO {
            MessageViewText::Nothing
        } else {
            MessageViewText::Brief
        };
        return Page { title: Text::default(), blocks: vec![paragraph(key)] };
    }
    if let Some(election) = recent_election(cx) {
        return election_page(cx, &election);
    }
    if should_show_object_history(cx) {
        return object_story::build_page(cx);
    }
    let lanes = busiest_lanes(cx);
    if lanes.is_empty() {
        let text =
            MessageViewText::NothingFits.fill(cx.lang, &[("filter", cx.filter.text.as_str())]);
        let blocks = vec![Block::Prose(vec![Text::new(Role::Faint, text)])];
        return Page { title: Text::default(), blocks };
    }
    let (window, hidden) = visible_deliveries(cx, &lanes);
    let messages = window.iter().filter(|delivery| !delivery.is_timer());
    let args = [
        ("count", messages.clone().count().to_string()),
        ("lost", messages.filter(|delivery| delivery.lost.is_some()).count().to_string()),
    ];
    let title = Text::new(Role::Faint, MessageViewText::Shown.fill(cx.lang, &args));
    let names = lanes.iter().map(|slot| process_name(cx, *slot)).collect();
    let arrows = build_arrows(cx, &lanes, &window);
    let mut prose = vec![Text::new(Role::Faint, MessageViewText::HowToRead.text(cx.lang))];
    if hidden > 0 {
        let text = MessageViewText::Hidden.fill(cx.lang, &[("count", hidden.to_string())]);
        prose.push(Text::new(Role::Faint, text));
    }
    let blocks = vec![Block::Lanes(SequenceDiagram { lanes: names, arrows }), Block::Prose(prose)];
    Page { title, blocks }
}

/// The maximum number of lanes that is readable at this screen size.
const fn max_lanes(tier: SizeTier) -> usize {
    match tier {
        SizeTier::Small | SizeTier::Normal => 6,
        SizeTier::Wide => 10,
        SizeTier::Huge => 14,
    }
}

/// Returns the processes that are most active in the latest messages matching the filter, sorted by slot.
fn busiest_lanes(cx: &ViewContext<'_>) -> Vec<Slot> {
    let mut counts: OrderedMap<Slot, usize> = OrderedMap::new();
    let matching = cx.seen.message_log.deliveries().rev();
    let matching = matching.filter(|delivery| !delivery.is_timer() && matches_filter(cx, delivery));
    for delivery in matching.take(MESSAGES_MAX) {
        let weight = if delivery.lost.is_some() { LOST_WEIGHT } else { 1 };
        *counts.entry(delivery.from).or_default() += weight;
        *counts.entry(delivery.to).or_default() += weight;
    }
    let mut lanes: Vec<(Slot, usize)> = counts.into_iter().collect();
    lanes.stable_sort_by_key(|(slot, count)| (std::cmp::Reverse(*count), *slot));
    lanes.truncate(max_lanes(cx.tier));
    let mut lanes: Vec<Slot> = lanes.into_iter().map(|(slot, _)| slot).collect();
    lanes.sort_unstable();
    lanes
}

/// Returns the latest messages of the displayed processes, oldest first, and the number of other processes'
/// messages in the same period.
fn visible_deliveries<'a>(cx: &ViewContext<'a>, lanes: &[Slot]) -> (Vec<&'a Delivery>, usize) {
    let (mut window, mut messages, mut hidden) = (Vec::new(), 0, 0);
    for delivery in cx.seen.message_log.deliveries().rev() {
        if !matches_filter(cx, delivery) {
            continue;
        }
        let is_visible = lanes.contains(&delivery.from) && lanes.contains(&delivery.to);
        if !delivery.is_timer() {
            messages += usize::from(is_visible);
            hidden += usize::from(!is_visible);
        }
        if messages > MESSAGES_MAX {
            break;
        }
        if is_visible {
            window.push(delivery);
        }
    }
    window.reverse();
    (window, hidden)
}

/// Whether the filter matches a delivery's sender, receiver, name or object.
fn matches_filter(cx: &ViewContext<'_>, delivery: &Delivery) -> bool {
    if cx.filter.text.is_empty() {
        return true;
    }
    let name = |slot: Slot| process_name(cx, slot);
    let lost = if delivery.lost.is_some() { MessageViewText::Lost.text(cx.lang) } else { "" };
    let (from, to) = (name(delivery.from), name(delivery.to));
    cx.filter.lets_through(&format!("{from} {to} {} {lost}", delivery_label(cx, delivery)))
}

/// Formats a delivery's name and object.
fn delivery_label(cx: &ViewContext<'_>, delivery: &Delivery) -> String {
    if delivery.is_timer() {
        return MessageViewText::LocalOne.fill(cx.lang, &[("word", delivery.word)]);
    }
    let word = match delivery.word {
        "" => MessageViewText::Message.text(cx.lang),
        word => word,
    };
    match object_name(delivery) {
        Some(object) => format!("{word} {object}"),
        None => word.to_owned(),
    }
}

/// The object's name in kubectl format, or only its kind for a list or watch.
fn object_name(delivery: &Delivery) -> Option<String> {
    let (kind, key) = delivery.object.as_ref()?;
    let is_collection = key.name.is_empty();
    Some(if is_collection {
        kind.name().to_owned()
    } else {
        fact_sentence::object_name(*kind, key)
    })
}

/// Builds the arrows in time order. Consecutive timers on a lane are merged into one arrow.
fn build_arrows(cx: &ViewContext<'_>, lanes: &[Slot], window: &[&Delivery]) -> Vec<LaneArrow> {
    let by_id = index_deliveries(cx);
    let highlighted = match cx.chosen {
        Some(Target::Message(id)) => causally_related_deliveries(cx, &by_id, *id),
        Some(
            Target::Object(..)
            | Target::Fact(_)
            | Target::Process(_)
            | Target::Call(_)
            | Target::Moment(_)
            | Target::Named(_),
        )
        | None => OrderedSet::new(),
    };
    let lane_index = |slot: Slot| lanes.iter().position(|lane| *lane == slot).unwrap_or(0);
    let mut arrows: Vec<LaneArrow> = Vec::new();
    // For each diagram lane, track the arrow that represents the current group of timers and the number of
    // timers in that group.
    let mut timer_groups: OrderedMap<usize, (usize, u64)> = OrderedMap::new();
    for delivery in window {
        let (from, to) = (lane_index(delivery.from), lane_index(delivery.to));
        let highlighted = highlighted.contains(&delivery.id);
        if !delivery.is_timer() {
            timer_groups.remove(&from);
            timer_groups.remove(&to);
        } else if let Some((arrow, count)) = timer_groups.get_mut(&from) {
            *count += 1;
            let total = number_format::format_count(cx.lang, *count);
            arrows[*arrow].label = MessageViewText::Locals.fill(cx.lang, &[("count", total)]);
            arrows[*arrow].lit |= highlighted;
            continue;
        } else {
            timer_groups.insert(from, (arrows.len(), 1));
        }
        arrows.push(LaneArrow {
            target: Some(Target::Message(delivery.id)),
            at: number_format::format_timestamp(cx.lang, delivery.at),
            from,
            to,
            label: delivery_label(cx, delivery),
            took: if delivery.is_timer() {
                String::new()
            } else {
                format_latency(cx, &by_id, delivery)
            },
            lost: delivery.lost.is_some(),
            lit: highlighted,
        });
    }
    arrows
}

/// Formats a message's transit time. Empty if the message was dropped when sent.
fn format_latency(cx: &ViewContext<'_>, by_id: &DeliveryIndex<'_>, delivery: &Delivery) -> String {
    let Some(sent) = by_id.get(&delivery.cause).map(|cause| cause.at) else {
        return if delivery.lost.is_some() { String::new() } else { "?".to_owned() };
    };
    let span = delivery.at.since(sent);
    if delivery.lost.is_some() && span.is_zero() {
        return String::new();
    }
    number_format::format_span(cx.lang, span)
}

/// Returns a delivered message, together with the messages that caused it and those that it caused.
fn causally_related_deliveries(
    cx: &ViewContext<'_>,
    by_id: &DeliveryIndex<'_>,
    id: EventId,
) -> OrderedSet<EventId> {
    let mut forward = OrderedSet::from([id]);
    for delivery in cx.seen.message_log.deliveries() {
        if forward.contains(&delivery.cause) {
            forward.insert(delivery.id);
        }
    }
    forward.extend(causal_ancestors(by_id, id).iter().map(|delivery| delivery.id));
    forward
}

/// Returns the deliveries that led to event `id`, starting with its direct cause.
fn causal_ancestors<'a>(by_id: &DeliveryIndex<'a>, id: EventId) -> Vec<&'a Delivery> {
    let mut causes: Vec<&Delivery> = Vec::new();
    let mut next = by_id.get(&id).map(|delivery| delivery.cause);
    while let Some(cause) = next.and_then(|id| by_id.get(&id)) {
        // A cause precedes its effect, so the loop terminates.
        next = (cause.cause < cause.id).then_some(cause.cause);
        causes.push(cause);
    }
    causes
}

/// Shows a message's details, causes and consequences.
pub(super) fn message_page(cx: &ViewContext<'_>, id: EventId) -> Page {
    let by_id = index_deliveries(cx);
    let Some(delivery) = by_id.get(&id) else {
        let text = Text::state(Role::Unknown, MessageViewText::Gone.text(cx.lang), cx.ascii);
        return Page { title: Text::default(), blocks: vec![Block::Prose(vec![text])] };
    };
    let heading = |key: MessageViewText| Block::Heading(Text::new(Role::Title, key.text(cx.lang)));
    let none = |key: MessageViewText| Block::Prose(vec![Text::new(Role::Faint, key.text(cx.lang))]);
    let mut blocks = vec![Block::Pairs(detail_fields(cx, &by_id, delivery))];
    if cx.seen.message_log.call(id).is_some() {
        let text = Text::plain(MessageViewText::ItsCall.text(cx.lang));
        let at = number_format::format_timestamp(cx.lang, delivery.at);
        blocks.push(Block::Chain(vec![ChainLink {
            target: Some(Target::Call(id)),
            depth: 0,
            at,
            text,
        }]));
    }
    blocks.push(heading(MessageViewText::Causes));
    let causes = causal_ancestors(&by_id, id);
    let links: Vec<ChainLink> = (0..)
        .zip(causes.iter().take(CAUSES_MAX))
        .map(|(n, cause)| cause_link(cx, n, cause))
        .collect();
    blocks.push(if links.is_empty() {
        none(MessageViewText::NoCause)
    } else {
        Block::Chain(links)
    });
    if let Some(fact) = cx.seen.facts.behind(id) {
        blocks.push(why::fact_cause_chain(cx, fact));
    }
    blocks.push(heading(MessageViewText::Consequences));
    blocks.push(consequences_table(cx, &by_id, id));
    Page { title: Text::new(Role::Strong, delivery_label(cx, delivery)), blocks }
}

fn detail_fields(
    cx: &ViewContext<'_>,
    by_id: &DeliveryIndex<'_>,
    delivery: &Delivery,
) -> Vec<(String, Text)> {
    let name = |slot: Slot| Text::plain(process_name(cx, slot));
    let moment = |at: SimTime| Text::plain(number_format::format_timestamp(cx.lang, at));
    let mut pairs = vec![
        (MessageViewText::State, delivery_status(cx, delivery)),
        (MessageViewText::From, name(delivery.from)),
        (MessageViewText::To, name(delivery.to)),
        (MessageViewText::Word, Text::plain(delivery.word)),
        (MessageViewText::About, Text::plain(object_name(delivery).unwrap_or_default())),
    ];
    if let Some(sent) = by_id.get(&delivery.cause).map(|cause| cause.at) {
        pairs.push((MessageViewText::Sent, moment(sent)));
    }
    let arrived =
        if delivery.lost.is_some() { MessageViewText::LostAt } else { MessageViewText::Arrived };
    pairs.push((arrived, moment(delivery.at)));
    pairs.push((MessageViewText::Took, Text::plain(format_latency(cx, by_id, delivery))));
    pairs.push((MessageViewText::Event, Text::plain(delivery.id.0.to_string())));
    let non_empty = pairs.into_iter().filter(|(_, text)| !text.letters().is_empty());
    non_empty.map(|(key, text)| (key.text(cx.lang).to_owned(), text)).collect()
}

fn delivery_status(cx: &ViewContext<'_>, delivery: &Delivery) -> Text {
    let (role, key) = match delivery.lost {
        Some(DropReason::Dead) => (Role::Bad, MessageViewText::Dead),
        Some(DropReason::Cut) => (Role::Bad, MessageViewText::Cut),
        Some(DropReason::Lossy) => (Role::Bad, MessageViewText::Lossy),
        None if delivery.is_timer() => (Role::Good, MessageViewText::Local),
        None => (Role::Good, MessageViewText::Delivered),
    };
    Text::state(role, key.text(cx.lang), cx.ascii)
}

/// Formats the sender and receiver, such as `api-1 → etcd-2`.
fn format_route(cx: &ViewContext<'_>, delivery: &Delivery) -> String {
    let name = |slot: Slot| process_name(cx, slot);
    let arrow = if cx.ascii { "->" } else { "→" };
    match delivery.is_timer() {
        true => name(delivery.from),
        false => format!("{} {arrow} {}", name(delivery.from), name(delivery.to)),
    }
}

fn cause_link(cx: &ViewContext<'_>, depth: u32, delivery: &Delivery) -> ChainLink {
    let text = Text::new(Role::Faint, format_route(cx, delivery));
    ChainLink {
        target: Some(Target::Message(delivery.id)),
        depth,
        at: number_format::format_timestamp(cx.lang, delivery.at),
        text: text.and(Role::Plain, format!("  {}", delivery_label(cx, delivery))),
    }
}

fn consequences_table(cx: &ViewContext<'_>, by_id: &DeliveryIndex<'_>, id: EventId) -> Block {
    let tr = |key: MessageViewText| key.text(cx.lang);
    let columns = vec![
        text_column(tr(MessageViewText::At), SizeTier::Small, 10, 0),
        text_column(tr(MessageViewText::Route), SizeTier::Small, 16, 0),
        text_column(tr(MessageViewText::Word), SizeTier::Small, 14, 1),
        numeric_column(tr(MessageViewText::Took), SizeTier::Small, 7),
    ];
    let caused = by_id.values().filter(|delivery| delivery.cause == id && delivery.id != id);
    let rows = caused.take(CONSEQUENCES_MAX).map(|delivery| {
        let role = if delivery.lost.is_some() { Role::Bad } else { Role::Plain };
        let text = match delivery.lost {
            Some(_) => {
                let text =
                    format!("{}: {}", delivery_label(cx, delivery), tr(MessageViewText::Lost));
                Text::state(role, text, cx.ascii)
            }
            None => Text::plain(delivery_label(cx, delivery)),
        };
        let cells = vec![
            Text::new(Role::Faint, number_format::format_timestamp(cx.lang, delivery.at)),
            Text::plain(format_route(cx, delivery)),
            text,
            Text::plain(format_latency(cx, by_id, delivery)),
        ];
        PageRow { target: Some(Target::Message(delivery.id)), cells, now: false }
    });
    let rows = rows.collect();
    Block::Table(Table { columns, rows, empty: tr(MessageViewText::NoConsequences).to_owned() })
}
