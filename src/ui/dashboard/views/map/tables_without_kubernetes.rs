//! Tables of each machine's containers and addresses, for scenarios without Kubernetes.

use crate::api::{Kind, ObjectKey};
use crate::dashboard::flow_diagram_model::{FlowDiagram, FlowStage, StageOutcome};
use crate::dashboard::page_model::{
    Block, ChainLink, Page, PageRow, Role, SizeTier, Table, Target, Text,
};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::shared_helpers::{fact_summary, status_line, text_column};
use crate::hosts::{AddressTableRow, ManualDeployment};
use crate::narration::number_format;
use crate::observe::{Fact, FactId, FactKind};
use crate::runner::{HostContainers, host_containers};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_map::ManualHostsText;
use crate::ui_texts::dashboard::views::cluster_picture::ManualOperationText;
use crate::ui_texts::dashboard::views::flow_diagrams::AddressTableText;
use crate::wire::Note;
use crate::wire::manual_deployment_messages::ManualAction;

const DOWN_NAMES_MAX: usize = 4;
/// The maximum number of events in a machine's history.
const HISTORY_MAX: usize = 12;

/// Opens the table of all machines, or the page of one machine.
pub(super) fn detail_page(
    cx: &ViewContext<'_>,
    plan: &ManualDeployment,
    target: &Target,
) -> Option<Page> {
    match target {
        Target::Named(name) => (name == "machines").then(|| build_page(cx)),
        Target::Object(Kind::Node, key) => Some(machine_page(cx, plan, &key.name)),
        Target::Object(_, key) => {
            let container = plan.containers.iter().find(|container| container.name == key.name)?;
            Some(machine_page(cx, plan, &container.machine))
        }
        Target::Fact(_)
        | Target::Process(_)
        | Target::Message(_)
        | Target::Call(_)
        | Target::Moment(_) => None,
    }
}

/// Builds a page with the actual state of all machines. The simulated administrator cannot see this
/// information.
pub(super) fn build_page(cx: &ViewContext<'_>) -> Page {
    let lang = cx.lang;
    let text = |key: ManualHostsText| key.text(lang);
    let machines = cx.run.plan().cluster.nodes.iter();
    let table = Table {
        columns: vec![
            text_column(text(ManualHostsText::Machine), SizeTier::Small, 8, 0),
            text_column(text(ManualHostsText::Runs), SizeTier::Small, 10, 0),
            text_column(text(ManualHostsText::Down), SizeTier::Small, 20, 1),
        ],
        rows: machines.map(|machine| machine_row(cx, &machine.name)).collect(),
        empty: String::new(),
    };
    let minutes = cx.seen.upkeep.downtime(cx.run.now()).as_secs() / 60;
    let args = [
        ("actions", cx.seen.upkeep.actions.to_string()),
        ("minutes", minutes.to_string()),
        ("databases", cx.seen.disks.databases().len().to_string()),
    ];
    let title = ManualHostsText::Summary.fill(lang, &args);
    Page { title: Text::plain(title), blocks: vec![Block::Table(table)] }
}

fn machine_row(cx: &ViewContext<'_>, machine: &str) -> PageRow {
    let host = host_containers(cx.run, machine);
    let ellipsis = if host.down.len() > DOWN_NAMES_MAX { ", …" } else { "" };
    let names: Vec<&str> =
        host.down.iter().take(DOWN_NAMES_MAX).map(|name| name.as_str()).collect();
    let names = Text::plain(format!("{}{ellipsis}", names.join(", ")));
    let target = Target::Object(Kind::Node, ObjectKey::new("", machine));
    PageRow {
        target: Some(target),
        cells: vec![Text::plain(machine), status_text(cx, &host), names],
        now: false,
    }
}

fn status_text(cx: &ViewContext<'_>, host: &HostContainers) -> Text {
    if host.is_off {
        return Text::state(Role::Bad, ManualHostsText::Off.text(cx.lang), cx.ascii);
    }
    let role = if host.down.is_empty() { Role::Good } else { Role::Bad };
    let up = host.planned - host.down.len();
    Text::state(role, format!("{up}/{}", host.planned), cx.ascii)
}

pub(super) fn address_table(cx: &ViewContext<'_>, machine: &str) -> Vec<AddressTableRow> {
    let index = cx.run.plan().cluster.nodes.iter().position(|node| node.name == machine);
    let hosts = cx.run.sim().world().hosts();
    hosts.zip(index).map(|(hosts, index)| hosts.table(index)).unwrap_or_default()
}

/// Shows a machine's containers and its manually maintained address table.
fn machine_page(cx: &ViewContext<'_>, plan: &ManualDeployment, machine: &str) -> Page {
    let text = |key: ManualHostsText| key.text(cx.lang);
    let host = host_containers(cx.run, machine);
    let containers = plan.containers.iter().filter(|container| container.machine == machine);
    let rows = containers.map(|container| {
        let (role, key) = match host.down.contains(&container.name) {
            true => (Role::Bad, ManualHostsText::IsDown),
            false => (Role::Good, ManualHostsText::IsUp),
        };
        let state = Text::state(role, text(key), cx.ascii);
        let cells = vec![
            Text::plain(container.name.as_str()),
            state,
            Text::plain(container.image.as_str()),
        ];
        PageRow { cells, ..PageRow::default() }
    });
    let columns = vec![
        text_column(text(ManualHostsText::Container), SizeTier::Small, 16, 1),
        text_column(text(ManualHostsText::State), SizeTier::Small, 12, 0),
        text_column(text(ManualHostsText::Image), SizeTier::Small, 16, 1),
    ];
    let containers = Table { columns, rows: rows.collect(), empty: String::new() };
    let lines = address_table(cx, machine);
    let lookup = address_lookup_diagram(cx, machine, &host, &lines);
    let mut blocks = vec![Block::Diagram(lookup), Block::Table(containers)];
    if !lines.is_empty() {
        blocks.push(Block::Heading(Text::new(Role::Title, text(ManualHostsText::Sheet))));
        blocks.push(address_block(cx, &lines));
    }
    let title = Text::new(Role::Strong, machine).and(Role::Plain, "  ");
    let title = Text(title.0.into_iter().chain(status_text(cx, &host).0).collect());
    Page { title, blocks }
}

fn address_block(cx: &ViewContext<'_>, lines: &[AddressTableRow]) -> Block {
    let text = |key: ManualHostsText| key.text(cx.lang);
    let columns = vec![
        text_column(text(ManualHostsText::Service), SizeTier::Small, 12, 0),
        text_column(text(ManualHostsText::Address), SizeTier::Small, 14, 0),
        text_column(text(ManualHostsText::Leads), SizeTier::Small, 20, 1),
    ];
    let rows = lines.iter().map(|line| {
        let destination = match line.is_there {
            true => Text::state(Role::Good, &line.said.container, cx.ascii),
            false => Text::state(Role::Bad, text(ManualHostsText::ToNobody), cx.ascii),
        };
        let cells = vec![
            Text::plain(line.service.as_str()),
            Text::plain(line.said.address.as_str()),
            destination,
        ];
        PageRow { cells, ..PageRow::default() }
    });
    Block::Table(Table { columns, rows: rows.collect(), empty: String::new() })
}

/// Illustrates an address lookup, using the first stale table entry or else the first entry.
fn address_lookup_diagram(
    cx: &ViewContext<'_>,
    machine: &str,
    host: &HostContainers,
    lines: &[AddressTableRow],
) -> FlowDiagram {
    let lang = cx.lang;
    let target = Some(Target::Object(Kind::Node, ObjectKey::new("", machine)));
    let line = lines.iter().find(|line| !line.is_there).or(lines.first());
    let Some(line) = line.filter(|_| !host.is_off) else {
        return FlowDiagram {
            target,
            says: status_headline(cx, (machine, None), host),
            stations: Vec::new(),
        };
    };
    let service = [("service", line.service.as_str())];
    let destination = AddressTableText::There.text(lang);
    let (destination, role, summary) = match line.is_there {
        true => (
            FlowStage::new(destination, StageOutcome::Passes, &line.said.container),
            Role::Good,
            AddressTableText::SaysFresh,
        ),
        false => (
            FlowStage::new(destination, StageOutcome::Stops, AddressTableText::Nobody.text(lang)),
            Role::Bad,
            AddressTableText::SaysStale,
        ),
    };
    let stations = vec![
        FlowStage::new(AddressTableText::Machine.text(lang), StageOutcome::Plain, machine)
            .and(&AddressTableText::Seeks.fill(lang, &service)),
        FlowStage::new(AddressTableText::Table.text(lang), StageOutcome::Plain, &line.said.address)
            .and(AddressTableText::Typed.text(lang)),
        destination.and(&line.said.machine),
    ];
    // If the table is correct, report stopped containers instead.
    let summary = match line.is_there && !host.down.is_empty() {
        true => status_headline(cx, (machine, None), host),
        false => status_line(cx, role, &summary.fill(lang, &service)),
    };
    FlowDiagram { target, says: summary, stations }
}

/// Describes the state of a machine or one of its containers, and who can fix it.
fn status_headline(
    cx: &ViewContext<'_>,
    (machine, container): (&str, Option<&str>),
    host: &HostContainers,
) -> Text {
    let down = host.down.iter().map(|name| name.as_str());
    let down: Vec<&str> =
        down.filter(|name| container.is_none_or(|selected| selected == *name)).collect();
    let (role, key) = match down.as_slice() {
        _ if host.is_off => (Role::Bad, AddressTableText::WhyOff),
        [] => (Role::Good, AddressTableText::WhyRuns),
        _ => (Role::Bad, AddressTableText::WhyDown),
    };
    let names = down.join(", ");
    let args = [("machine", machine), ("names", &names), ("name", container.unwrap_or(machine))];
    status_line(cx, role, &key.fill(cx.lang, &args))
}

/// Explains the state of a machine or container. Returns `None` if the scenario uses Kubernetes. Without
/// controllers there is no causal chain, so events are listed by time.
pub(in crate::dashboard::views) fn explanation_page(
    cx: &ViewContext<'_>,
    kind: Kind,
    key: &ObjectKey,
) -> Option<Page> {
    let (plan, lang) = (cx.run.plan().manual_deployment.as_ref()?, cx.lang);
    let (machine, container) = match kind == Kind::Node {
        true => (&key.name, None),
        false => (
            &plan.containers.iter().find(|container| container.name == key.name)?.machine,
            Some(key.name.as_str()),
        ),
    };
    let host = host_containers(cx.run, machine);
    let mut prose = vec![status_headline(cx, (machine, container), &host)];
    let now = cx.run.now();
    let asleep = cx.run.sim().world().hosts().and_then(|hosts| hosts.watch(now).asleep_until);
    if let Some(until) = asleep.filter(|_| host.is_off || !host.down.is_empty()) {
        let span = number_format::approximate_duration(lang, until.since(now));
        prose.push(Text::state(
            Role::Warning,
            ManualOperationText::NobodyLooks.fill(lang, &[("span", span)]),
            cx.ascii,
        ));
    }
    let is_selected = |name: &str| match container {
        Some(container) => container == name,
        None => plan
            .containers
            .iter()
            .any(|container| container.name == name && container.machine == *machine),
    };
    let is_relevant = |(_, fact): &(FactId, &Fact)| match &fact.what {
        FactKind::Noted(Note::Hand(action)) => {
            let is_all = action.container.is_empty() || action.count > 1;
            matches!(action.what, ManualAction::Slept | ManualAction::Woke)
                || action.machine == *machine && (is_all || is_selected(&action.container))
        }
        FactKind::Noted(Note::Fault { machines, pods, .. }) if pods.is_empty() => {
            machines.contains(machine)
        }
        FactKind::Noted(Note::Fault { pods, .. }) => pods.iter().any(|pod| is_selected(&pod.name)),
        FactKind::Noted(_) | FactKind::Changed(_) => false,
    };
    let history: Vec<(FactId, &Fact)> = cx.seen.facts.iter().filter(is_relevant).collect();
    let links = history.into_iter().rev().take(HISTORY_MAX).map(|(id, fact)| ChainLink {
        target: Some(Target::Fact(id)),
        depth: 0,
        at: number_format::format_timestamp(lang, fact.at),
        text: fact_summary(fact, cx),
    });
    let heading = Block::Heading(Text::new(Role::Title, AddressTableText::Happened.text(lang)));
    let blocks = vec![Block::Prose(prose), heading, Block::Chain(links.collect())];
    Some(Page { title: Text::new(Role::Strong, key.name.as_str()), blocks })
}
