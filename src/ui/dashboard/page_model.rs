//! The page model: the semantic content of a screen, independent of presentation.
//!
//! A view builds a [`Page`], and renderers turn it into cells or sentences. A page has no colours, widths or
//! borders, so everything on it also works with a screen reader.

use crate::api::{Kind, ObjectKey};
use crate::kernel::{EventId, SimTime, Slot};
use crate::observe::FactId;

use super::flow_diagram_model::FlowDiagram;
use super::picture::Picture;

/// The semantic role of a piece of text. A theme maps each role to a style.
///
/// State is never conveyed by colour alone: text with a state role must include its icon ([`Role::sign`]) and
/// a label.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Role {
    /// Ordinary text.
    #[default]
    Plain,
    /// De-emphasized text.
    Faint,
    /// Emphasized text.
    Strong,
    /// A heading or view name.
    Title,
    /// A key to press.
    Key,
    /// A highlighted number or name.
    Accent,
    /// A healthy state, shown with the ● icon.
    Good,
    /// A waiting state, shown with the ○ icon.
    Waiting,
    /// A starting or stopping state, shown with the ◐ icon.
    Starting,
    /// Broken: ✖
    Bad,
    /// A warning, shown with the ▲ icon.
    Warning,
    /// An elected leader, shown with the ★ icon.
    Leader,
    /// A candidate in an election, shown with the ◆ icon.
    Candidate,
    /// A follower, shown with the · icon.
    Follower,
    /// An unknown state, shown with a question mark.
    Unknown,
    /// An action by the user, shown with the ❯ icon.
    Act,
    /// A bookmark, shown with the ◆ icon.
    Mark,
    /// An item that a comparison reports as added, shown with a + sign.
    Added,
    /// An item that a comparison reports as removed, shown with a − sign.
    Removed,
    /// An item that a comparison reports as changed, shown with a ≠ sign.
    Changed,
}

impl Role {
    /// The icon of a state role, or `None` for other roles.
    pub fn sign(self, ascii: bool) -> Option<&'static str> {
        let (sign, plain) = match self {
            Role::Good => ("●", "*"),
            Role::Waiting => ("○", "o"),
            Role::Starting => ("◐", "~"),
            Role::Bad => ("✖", "x"),
            Role::Warning => ("▲", "!"),
            Role::Leader => ("★", "L"),
            Role::Candidate => ("◆", "C"),
            Role::Follower => ("·", "f"),
            Role::Unknown => ("?", "?"),
            Role::Act => ("❯", ">"),
            Role::Mark => ("◆", "#"),
            Role::Added => ("+", "+"),
            Role::Removed => ("−", "-"),
            Role::Changed => ("≠", "="),
            Role::Plain | Role::Faint | Role::Strong | Role::Title | Role::Key | Role::Accent => {
                return None;
            }
        };
        Some(if ascii { plain } else { sign })
    }
}

/// A run of text with a single role.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TextSegment {
    /// The text, without line breaks.
    pub text: String,
    /// The role that determines the style.
    pub role: Role,
}

/// One line of text.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Text(pub Vec<TextSegment>);

impl Text {
    /// Creates unstyled text.
    pub fn plain(text: impl Into<String>) -> Self {
        Text::new(Role::Plain, text)
    }

    /// Creates text with a single role.
    pub fn new(role: Role, text: impl Into<String>) -> Self {
        Text(vec![TextSegment { text: text.into(), role }])
    }

    /// A state's icon followed by its label.
    pub fn state(role: Role, word: impl AsRef<str>, ascii: bool) -> Self {
        let sign = role.sign(ascii).unwrap_or_default();
        Text::new(role, format!("{sign} {}", word.as_ref()))
    }

    /// Appends a segment.
    #[must_use]
    pub fn and(mut self, role: Role, text: impl Into<String>) -> Self {
        self.0.push(TextSegment { text: text.into(), role });
        self
    }

    /// The text without styling.
    pub fn letters(&self) -> String {
        self.0.iter().map(|segment| segment.text.as_str()).collect()
    }
}

/// The item that a line refers to. Enter opens it, `w` explains it and `m` lists its actions.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Target {
    /// An API object.
    Object(Kind, ObjectKey),
    /// A notable fact.
    Fact(FactId),
    /// A process: `kubelet@n1`, `etcd-2`.
    Process(Slot),
    /// A delivered or lost message.
    Message(EventId),
    /// A call to the API server, identified by its arrival event.
    Call(EventId),
    /// A point in simulated time.
    Moment(SimTime),
    /// An item identified only by a view-specific name.
    Named(String),
}

/// The content of one panel.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Page {
    /// The title, shown next to the view's name.
    pub title: Text,
    /// The content, from top to bottom.
    pub blocks: Vec<Block>,
}

/// A part of a page.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Block {
    /// A heading within the page.
    Heading(Text),
    /// Paragraphs, which the renderer wraps.
    Prose(Vec<Text>),
    /// A list of key-value pairs.
    Pairs(Vec<(String, Text)>),
    /// A table.
    Table(Table),
    /// A map of machines with their resource usage and pods.
    Map(MachineMap),
    /// A picture that fills the panel.
    Picture(Picture),
    /// A flow diagram with a caption, above the other lines of a page.
    Diagram(FlowDiagram),
    /// A sequence diagram.
    Lanes(SequenceDiagram),
    /// Time series drawn as sparklines.
    Series(Vec<Sparkline>),
    /// A causal chain, from the effect back to its causes.
    Chain(Vec<ChainLink>),
    /// A lesson's text, linked to times in the run.
    Passages(Vec<PassageView>),
}

/// The paragraphs of a lesson that describe one time in the run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PassageView {
    /// The time that the passage describes, if any.
    pub target: Option<Target>,
    /// The display label for the passage's time, such as `60,000 s · çökme`.
    pub at: String,
    /// Whether this is the passage for the cursor's time.
    pub now: bool,
    /// The unwrapped paragraphs.
    pub lines: Vec<Text>,
}

/// A screen size class for responsive layout.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum SizeTier {
    /// 60×16 or smaller: essential content only, without borders.
    #[default]
    Small,
    /// 80×24: the standard size.
    Normal,
    /// 120×36: two panels and a sidebar.
    Wide,
    /// 160×45 or larger: three panels.
    Huge,
}

/// A column of a table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Column {
    /// The column header.
    pub head: String,
    /// The smallest screen size at which the column is shown. Screen reader output always includes the
    /// column.
    pub from: SizeTier,
    /// The minimum width in cells.
    pub least: u16,
    /// The column's share of the remaining width. With 0, it is sized to its content.
    pub share: u16,
    /// Whether the column is right-aligned.
    pub right: bool,
}

/// A row of a table.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PageRow {
    /// The item that the row refers to. `None` if it cannot be selected.
    pub target: Option<Target>,
    /// One cell per column.
    pub cells: Vec<Text>,
    /// Whether this is the current row, such as the newest event or the chosen node.
    pub now: bool,
}

/// A table on a page.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Table {
    /// The column definitions.
    pub columns: Vec<Column>,
    /// The rows, from top to bottom.
    pub rows: Vec<PageRow>,
    /// The text shown when there are no rows.
    pub empty: String,
}

/// A usage bar for a resource.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ResourceUsageBar {
    /// The resource name, such as `cpu`.
    pub name: String,
    /// The amount used.
    pub used: u64,
    /// The total capacity.
    pub of: u64,
    /// The formatted usage and capacity, such as `1,5 / 4`.
    pub words: String,
}

/// A pod or process inside a machine's box.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MachineBoxCell {
    /// The item that the cell refers to.
    pub target: Option<Target>,
    /// The role that represents the state.
    pub role: Role,
    /// The name of the pod or process.
    pub name: String,
    /// A short status, such as `Running`.
    pub word: String,
}

/// A box that represents a machine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MachineBox {
    /// The item that the box refers to.
    pub target: Option<Target>,
    /// The machine's name and state.
    pub title: Text,
    /// Additional notes, such as taints or "cordoned".
    pub notes: Vec<Text>,
    /// The machine's resource usage.
    pub bars: Vec<ResourceUsageBar>,
    /// The pods and processes on the machine.
    pub cells: Vec<MachineBoxCell>,
}

/// Machines grouped into the control plane and the zones.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MachineMap {
    /// Groups from top to bottom.
    pub groups: Vec<MachineGroup>,
}

/// A named group of machines.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MachineGroup {
    /// The name of the group.
    pub title: Text,
    /// The machines in the group.
    pub machines: Vec<MachineBox>,
}

/// A sequence diagram, with time running from top to bottom.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SequenceDiagram {
    /// The lanes' names, from left to right.
    pub lanes: Vec<String>,
    /// The arrows in time order.
    pub arrows: Vec<LaneArrow>,
}

/// A message between two lanes, or local events within one lane.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LaneArrow {
    /// The item that the arrow refers to.
    pub target: Option<Target>,
    /// The time when the message arrived or was dropped.
    pub at: String,
    /// The index of the source lane.
    pub from: usize,
    /// The index of the destination lane. Equal to `from` for local events.
    pub to: usize,
    /// A description of the message.
    pub label: String,
    /// The formatted latency. Empty for local events.
    pub took: String,
    /// Whether the message was dropped.
    pub lost: bool,
    /// Whether the arrow is a cause or effect of the selected item.
    pub lit: bool,
}

/// A small inline chart of a time series.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sparkline {
    /// The name of the series, such as `istenen` or `olan`.
    pub name: String,
    /// The role that determines the style.
    pub role: Role,
    /// Evenly spaced samples.
    pub values: Vec<u64>,
    /// The formatted last value.
    pub last: String,
    /// The unit and time range, such as `pod, son 5 dk`.
    pub about: String,
}

/// One entry in a causal chain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChainLink {
    /// The item that the entry refers to.
    pub target: Option<Target>,
    /// The depth in the causal chain. It is 0 for the item being explained and increases with each earlier
    /// cause.
    pub depth: u32,
    /// The formatted time.
    pub at: String,
    /// The description of the cause.
    pub text: Text,
}

impl Page {
    /// The page's picture, if it has one.
    pub fn picture(&self) -> Option<&Picture> {
        let Some(Block::Picture(picture)) = self.blocks.first() else { return None };
        Some(picture)
    }

    /// All selectable items, from top to bottom.
    pub fn targets(&self) -> Vec<&Target> {
        self.blocks.iter().flat_map(Block::selectable_targets).collect()
    }
}

impl Block {
    fn selectable_targets(&self) -> Vec<&Target> {
        match self {
            Block::Heading(_) | Block::Prose(_) | Block::Pairs(_) | Block::Series(_) => Vec::new(),
            Block::Table(table) => {
                table.rows.iter().filter_map(|row| row.target.as_ref()).collect()
            }
            Block::Map(map) => {
                let machines = map.groups.iter().flat_map(|group| &group.machines);
                let with_cells = machines.flat_map(|machine| {
                    let cells = machine.cells.iter().filter_map(|cell| cell.target.as_ref());
                    machine.target.iter().chain(cells)
                });
                with_cells.collect()
            }
            Block::Picture(picture) => picture.targets(),
            Block::Diagram(diagram) => diagram.target.iter().collect(),
            Block::Lanes(lanes) => {
                lanes.arrows.iter().filter_map(|arrow| arrow.target.as_ref()).collect()
            }
            Block::Chain(links) => links.iter().filter_map(|link| link.target.as_ref()).collect(),
            Block::Passages(passages) => {
                passages.iter().filter_map(|passage| passage.target.as_ref()).collect()
            }
        }
    }
}
