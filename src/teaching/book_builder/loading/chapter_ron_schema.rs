//! The schema of `book/stages/NN.ron`: a chapter's numbers, animations, sliders and drawings.

use serde::Deserialize;

use crate::scenario::expect::event_filter::EventFilter;
use crate::scenario::expect::field_path::FieldPath;
use crate::scenario::expect::predicate::{PodsPredicate, Predicate};
use crate::scenario::scalar_types::{Duration, ObjectRef};
use crate::scenario::source::SourceFiles;
use crate::scenario::syntax_tree::deserializer::{self, DeserializeContext};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::scenario::{LoadOutcome, ron};

use crate::illustrations::distribution_figures::DistributionFigureSpec;
use crate::illustrations::figure_stills::LiveFigureSpec;
use crate::illustrations::static_cluster_picture::DrawingSpec;
use crate::scenario_runs::scenario_input_values::InputNumber;

/// All numbers and figures that a chapter computes from scenarios.
#[derive(Clone, Debug, Default, PartialEq, Deserialize)]
#[serde(default)]
#[serde(rename = "Stages")]
pub struct ChapterSpec {
    /// Numbers in the prose that are measured in a run.
    pub numbers: Vec<MeasuredNumber>,
    /// The numbers in the chapter text that come from a simulation's input values.
    pub inputs: Vec<InputNumber>,
    /// The animations of the chapter.
    pub stages: Vec<AnimationSpec>,
    /// Sliders that vary a setting.
    pub dials: Vec<SliderSpec>,
    /// Static drawings.
    pub drawings: Vec<DrawingSpec>,
    /// Interactive figures in which the reader can inject faults.
    pub figures: Vec<LiveFigureSpec>,
    /// Distributions over many seeds.
    pub distributions: Vec<DistributionFigureSpec>,
}

/// A number that is measured in a run.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "Number")]
pub struct MeasuredNumber {
    /// The name by which the chapter text refers to this number. In a slider's table, it is used as the
    /// column heading.
    pub name: String,
    /// The scenario to run. If the number belongs to a slider, the slider's scenario is used instead.
    #[serde(default)]
    pub run: String,
    /// Setting overrides, such as `node-monitor-grace-period=20s`.
    #[serde(default)]
    pub set: Vec<String>,
    /// The quantity to measure.
    pub of: MeasuredQuantity,
    /// The start of the measurement. Default: the start of the run.
    #[serde(default)]
    pub from: Duration,
    /// A `first` measurement starts when this predicate first becomes true. By default, it starts at `from`.
    #[serde(default)]
    pub since: Option<Predicate>,
    /// The end of the measurement. Default: the end of the run.
    #[serde(default)]
    pub until: Option<Duration>,
    /// The number of seeds; the maximum result is used. Default: only the scenario's seed.
    #[serde(default)]
    pub seeds: u64,
    /// Whether to use the minimum across seeds instead of the maximum.
    #[serde(default)]
    pub least: bool,
    /// The number of etcd members. Default: as in the scenario.
    #[serde(default)]
    pub members: Option<u32>,
}

/// A quantity that can be measured in a run.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
#[serde(rename = "Quantity")]
pub enum MeasuredQuantity {
    /// The number of seconds until the predicate first becomes true.
    First(Predicate),
    /// Seconds until a client first loses a request, with 0.1 s precision.
    FirstLost(String),
    /// The number of requests that a client lost.
    Lost(String),
    /// The total number of a client's requests, served or lost.
    Asked(String),
    /// The percentage of a client's requests that were lost.
    LostShare(String),
    /// The number of matching Kubernetes Events.
    Event(EventFilter),
    /// Seconds until the mounted files of a pod in the `default` namespace are updated.
    Files(String),
    /// The given percentile of the write commit latency over the whole run, in milliseconds.
    Writes(u64),
    /// The number of matching pods at `from`.
    Pods(PodsPredicate),
    /// The value of a numeric field at `from`.
    Field(NumericField),
}

/// An animation of part of a run, with parallel lanes on one time axis.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "Stage")]
pub struct AnimationSpec {
    /// The id used in `{{#sahne …}}`.
    pub id: String,
    /// The figure's caption.
    pub title: String,
    /// The scenario to run.
    pub run: String,
    /// The start time.
    pub from: Duration,
    /// The end time.
    pub until: Duration,
    /// The sampling interval.
    pub step: Duration,
    /// The point in simulated time that the animation displays when JavaScript is disabled.
    pub still: Duration,
    /// The lanes, from top to bottom.
    pub lanes: Vec<LaneSpec>,
    /// The captions, in chronological order.
    pub says: Vec<AnimationCaption>,
    /// The result, shown next to the reader's prediction. May be empty.
    #[serde(default)]
    pub outcome: String,
}

/// One row of an animation.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "Lane")]
pub struct LaneSpec {
    /// The lane's label.
    pub name: String,
    /// The lane's data source.
    pub shows: LaneSource,
}

/// The data source of a lane.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
#[serde(rename = "Shows")]
pub enum LaneSource {
    /// The first state whose condition holds.
    States(Vec<LaneStateSpec>),
    /// The number of matching pods.
    Pods(PodsPredicate),
    /// The value of a numeric field.
    Field(NumericField),
    /// Whether a client's requests are served or lost.
    Requests(String),
    /// A client's requests per second.
    Load(String),
    /// Whether a process runs: `kube-proxy@n1`, `scheduler-1`, `containerd@n2`.
    Process(String),
    /// The role and term of an etcd member (1-based).
    Member(usize),
    /// Only the role of an etcd member (1-based), for a reader who does not know terms or the pre-vote yet.
    Role(usize),
    /// Whether this etcd member (1-based) has persisted the first entry written during the animation.
    Disk(usize),
    /// The number of messages from one process to another since the animation started.
    Messages(LaneMessageFilter),
    /// Whether the mounted files of a pod in the `default` namespace were updated since the animation
    /// started.
    Files(String),
    /// Shows how many of a Service's endpoints in a node's proxy rules still point to a ready pod.
    Rules(ProxyRulesRef),
}

/// A state that a lane can be in.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "State")]
pub struct LaneStateSpec {
    /// The condition for this state. Default: always.
    #[serde(default)]
    pub when: Option<Predicate>,
    /// The label to display.
    pub say: String,
    /// The severity, which determines the color.
    pub tone: LaneTone,
}

/// The severity of a lane's state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
#[serde(rename = "Tone")]
pub enum LaneTone {
    /// Healthy.
    Good,
    /// In progress.
    Waiting,
    /// Unhealthy.
    Bad,
    /// Absent or unknown.
    Off,
}

/// A reference to a numeric field of an object.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename = "Whole")]
pub struct NumericField {
    /// The object to read.
    pub of: Spanned<ObjectRef>,
    /// The path of the field.
    pub path: FieldPath,
}

/// Selects the messages in one direction. Replies are not counted.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename = "Messages")]
pub struct LaneMessageFilter {
    /// The sender, such as `scheduler-1` or `kubelet@n2`.
    pub from: String,
    /// The receiver.
    pub to: String,
    /// Restricts the filter to messages about objects whose names start with this prefix. By default, all
    /// messages match.
    #[serde(default)]
    pub about: String,
}

/// A node's proxy rules for a Service in the `default` namespace.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename = "Rules")]
pub struct ProxyRulesRef {
    /// The name of the node.
    pub node: String,
    /// The name of the Service.
    pub service: String,
}

/// A caption that appears at a given time or condition.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "Say")]
pub struct AnimationCaption {
    /// The time at which the caption appears.
    #[serde(default)]
    pub at: Option<Duration>,
    /// The condition on which the caption appears.
    #[serde(default)]
    pub when: Option<Predicate>,
    /// The text. `{name}` is replaced with a number.
    pub say: String,
}

/// A slider that shows the effect of several values of a setting.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "Dial")]
pub struct SliderSpec {
    /// The id used in `{{#ayar …}}`.
    pub id: String,
    /// The figure's caption.
    pub title: String,
    /// The scenario to run.
    pub run: String,
    /// The flag name of the setting.
    pub setting: String,
    /// The values to compare.
    pub values: Vec<String>,
    /// The initial value.
    pub start: String,
    /// The number of seeds per value; the worst result is shown. Default: only the scenario's seed.
    #[serde(default)]
    pub seeds: u64,
    /// The numbers to measure for each value.
    pub shows: Vec<MeasuredNumber>,
}

/// Parses a chapter's RON file. Each error has a source location.
pub fn parse_chapter_specs(name: &str, text: &str) -> LoadOutcome<Vec<ChapterSpec>> {
    let (mut files, mut diagnostics) =
        (SourceFiles::new(), crate::scenario::diagnostic::Diagnostics::default());
    let id = files.add(name, text);
    let mut value = None;
    if let Some(file) = files.get(id).cloned()
        && let Some(tree) = ron::parse_ron_file(&file, id, &mut diagnostics)
    {
        let mut cx = DeserializeContext::new(&file, id);
        value = deserializer::deserialize_node::<ChapterSpec>(&tree, "stages", &mut cx)
            .map(|spec| vec![spec]);
        diagnostics.extend(std::mem::take(&mut cx.found));
    }
    let value = value.filter(|_| !diagnostics.has_errors());
    LoadOutcome { value, files, diagnostics: diagnostics.into_sorted() }
}
