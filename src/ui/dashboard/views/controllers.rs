//! The controllers view (Denetleyici): every controller with its work queue and its last action.
//!
//! A controller repeatedly takes a key from its queue, compares the desired state with the actual state, and
//! reconciles the difference.

use crate::api::Str;
use crate::cluster::{ActorRole, ElectionGroup};
use crate::controllers::QueueStatus;
use crate::dashboard::flow_diagram_model::FlowDiagram;
use crate::dashboard::page_model::{Block, Page, PageRow, Role, SizeTier, Table, Target, Text};
use crate::dashboard::view_context::ViewContext;
use crate::kernel::StableSort as _;
use crate::narration::number_format;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::controllers as words;
use crate::ui_texts::dashboard::views::controllers::ControllerViewText;
use crate::ui_texts::dashboard::views::flow_diagrams::ControllerFlowText;

use super::View;
use super::diagrams::work_queue_diagram::{self, ControllerSnapshot};
use super::shared_helpers::{
    format_age, is_process_running, linked_row, numeric_column, text_column,
};

pub(super) const VIEW: View =
    View::new("controllers", None, (words::NAME, words::HINT), build_page)
        .with_detail_page(controller_detail_page)
        .with_selection_highlight()
        .with_kubernetes_required();

/// The prefix of the link target that identifies a controller's row. The controller's name follows it.
const TARGET_PREFIX: &str = "controller:";
/// The number of keys listed for each queue state.
const MAX_KEYS: usize = 50;

/// The name and index of the leading controller manager.
fn leading_controller_manager(cx: &ViewContext<'_>) -> Option<(Str, u32)> {
    let world = cx.run.sim().world();
    let slot = world.leader(ElectionGroup::Controllers, |slot| is_process_running(cx, slot))?;
    let Some(ActorRole::Controllers(number)) = cx.seen.directory.role(slot) else { return None };
    Some((cx.seen.directory.name(slot), number))
}

/// Lists the controllers of the active controller manager, with up to `max` work queue keys for each queue
/// state.
fn list_controllers(cx: &ViewContext<'_>, max: usize) -> Vec<ControllerSnapshot> {
    let Some((_, number)) = leading_controller_manager(cx) else { return Vec::new() };
    let world = cx.run.sim().world();
    let statuses =
        world.controller_loads(number).into_iter().zip(world.controller_desks(number, max));
    statuses
        .map(|((name, waiting, working), (_, queue))| ControllerSnapshot {
            name,
            waiting,
            working,
            queue,
        })
        .collect()
}

fn controller_target(controller: &ControllerSnapshot) -> Target {
    Target::Named(format!("{TARGET_PREFIX}{}", controller.name))
}

fn find_controller(cx: &ViewContext<'_>, target: &str) -> Option<ControllerSnapshot> {
    let name = target.strip_prefix(TARGET_PREFIX)?;
    list_controllers(cx, MAX_KEYS).into_iter().find(|controller| controller.name == name)
}

fn build_page(cx: &ViewContext<'_>) -> Page {
    let label = |key: ControllerViewText| key.text(cx.lang);
    let title = match &leading_controller_manager(cx) {
        Some((name, _)) => Text::state(Role::Leader, name, cx.ascii),
        None => Text::state(Role::Bad, label(ControllerViewText::Nobody), cx.ascii),
    };
    let columns = vec![
        text_column(label(ControllerViewText::Name), SizeTier::Small, 20, 0),
        numeric_column(label(ControllerViewText::Waiting), SizeTier::Small, 5),
        numeric_column(label(ControllerViewText::Working), SizeTier::Normal, 5),
        text_column(label(ControllerViewText::Last), SizeTier::Small, 16, 1),
        numeric_column(label(ControllerViewText::When), SizeTier::Small, 8),
    ];
    let mut visible = list_controllers(cx, 1);
    visible.retain(|controller| cx.filter.lets_through(controller.name));
    // Put the controllers that have never synced at the end of the list.
    visible.stable_sort_by_key(|controller| controller.queue.last.is_none());
    // Highlight a failing controller, or else the busiest, or else the most recently active.
    let now = visible.iter().max_by_key(|controller| {
        (
            controller.has_failed(),
            controller.waiting + controller.working,
            controller.queue.last.as_ref().map(|(at, ..)| *at),
        )
    });
    let rows = visible.iter().map(|controller| {
        let count = |count: usize| {
            let role = if count == 0 { Role::Faint } else { Role::Good };
            Text::new(role, work_queue_diagram::format_count_bar(count, cx.lang))
        };
        let [last, when] = last_sync_cells(cx, &controller.queue);
        let cells = vec![
            Text::plain(controller.short_name()),
            count(controller.waiting),
            count(controller.working),
            last,
            when,
        ];
        PageRow {
            now: now.is_some_and(|now| now.name == controller.name),
            ..linked_row(controller_target(controller), cells)
        }
    });
    let table = Table {
        columns,
        rows: rows.collect(),
        empty: label(ControllerViewText::Nothing).to_owned(),
    };
    let selected =
        visible.iter().find(|controller| cx.chosen == Some(&controller_target(controller))).or(now);
    let diagram = selected
        .map(|controller| Block::Diagram(work_queue_diagram::build_diagram(cx, controller)));
    Page { title, blocks: diagram.into_iter().chain([Block::Table(table)]).collect() }
}

/// The key that a controller last synced, and how long ago.
fn last_sync_cells(cx: &ViewContext<'_>, queue: &QueueStatus) -> [Text; 2] {
    let Some((at, key, succeeded)) = &queue.last else {
        return [Text::new(Role::Faint, ControllerViewText::Never.text(cx.lang)), Text::default()];
    };
    let key = work_queue_diagram::format_queue_key(key, cx.lang);
    let result = if *succeeded {
        Text::plain(key)
    } else {
        let failed = ControllerViewText::Failed.fill(cx.lang, &[("key", key)]);
        Text::state(Role::Warning, failed, cx.ascii)
    };
    [result, Text::new(Role::Faint, format_age(Some(*at), cx))]
}

/// Shows a controller and the keys in its queue.
fn controller_detail_page(cx: &ViewContext<'_>, opened: &Target) -> Option<Page> {
    let Target::Named(name) = opened else { return None };
    let controller = find_controller(cx, name)?;
    let label = |key: ControllerViewText| key.text(cx.lang).to_owned();
    let line = |key: &str, state: String| {
        let object = controller
            .resolve_key(key)
            .filter(|(kind, key)| cx.seen.model.get(*kind, key).is_some());
        let cells = vec![
            Text::plain(work_queue_diagram::format_queue_key(key, cx.lang)),
            Text::plain(state),
        ];
        PageRow { target: object.map(|(kind, key)| Target::Object(kind, key)), cells, now: false }
    };
    let working =
        controller.queue.working.iter().map(|key| line(key, label(ControllerViewText::IsWorking)));
    let waiting =
        controller.queue.waiting.iter().map(|key| line(key, label(ControllerViewText::IsWaiting)));
    let later = controller.queue.delayed.iter().map(|(at, key)| {
        line(
            key,
            ControllerViewText::Later
                .fill(cx.lang, &[("at", number_format::format_timestamp(cx.lang, *at))]),
        )
    });
    let columns = [ControllerViewText::Key, ControllerViewText::State]
        .map(|head| text_column(&label(head), SizeTier::Small, 24, 1))
        .into();
    let rows = working.chain(waiting).chain(later).collect();
    let table = Table { columns, rows, empty: label(ControllerViewText::Idle) };
    let diagram = FlowDiagram {
        target: Some(opened.clone()),
        ..work_queue_diagram::build_diagram(cx, &controller)
    };
    let blocks = vec![Block::Diagram(diagram), Block::Table(table)];
    Some(Page { title: Text::new(Role::Strong, controller.name), blocks })
}

/// Shows the object that a controller last synced, and the causes of its change.
pub(super) fn explain_controller(cx: &ViewContext<'_>, target: &str) -> Option<Page> {
    let (controller, lang) = (find_controller(cx, target)?, cx.lang);
    let mut sentences = vec![work_queue_diagram::build_diagram(cx, &controller).says];
    let mut chain = None;
    match &controller.queue.last {
        None => sentences.push(Text::plain(ControllerFlowText::WhyNever.text(lang))),
        Some((at, key, _)) => {
            let args = [
                ("key", work_queue_diagram::format_queue_key(key, lang)),
                ("span", format_age(Some(*at), cx)),
            ];
            sentences.push(Text::plain(ControllerFlowText::WhyLast.fill(lang, &args)));
            chain = controller
                .resolve_key(key)
                .and_then(|(kind, key)| super::why::object_cause_chain(cx, kind, &key));
            sentences.extend(
                chain.is_some().then(|| Text::plain(ControllerFlowText::WhyStory.text(lang))),
            );
        }
    }
    let blocks = std::iter::once(Block::Prose(sentences)).chain(chain).collect();
    Some(Page { title: Text::new(Role::Strong, controller.name), blocks })
}
