//! The schema of `book/stages/NN.ron`: a chapter's numbers, animations, sliders and drawings.

use serde::Deserialize;

use crate::scenario::Loaded;
use crate::scenario::expect::event_filter::EventFilter;
use crate::scenario::expect::field_path::FieldPath;
use crate::scenario::expect::predicate::{Pods, Predicate};
use crate::scenario::ron;
use crate::scenario::scalar_types::{Duration, ObjectRef};
use crate::scenario::source::Files;
use crate::scenario::syntax_tree::deserializer::{self, Cx};
use crate::scenario::syntax_tree::spanned::Spanned;

use super::distribution_figures::Distribution;
use super::figure_stills::Figure;
use super::scenario_input_values::Input;
use super::static_cluster_picture::Drawing;

/// Everything that one chapter plays.
#[derive(Clone, Debug, Default, PartialEq, Deserialize)]
#[serde(default)]
pub struct Stages {
    /// Numbers for the prose that a run gives.
    pub numbers: Vec<Number>,
    /// Numbers for the prose that a run is given.
    pub inputs: Vec<Input>,
    /// Pictures that move.
    pub stages: Vec<Stage>,
    /// Settings to turn.
    pub dials: Vec<Dial>,
    /// Pictures that stand.
    pub drawings: Vec<Drawing>,
    /// Pictures that the reader plays and breaks.
    pub figures: Vec<Figure>,
    /// Curves over many seeds.
    pub distributions: Vec<Distribution>,
}

/// A number that a run gives.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Number {
    /// Its name in the prose; in a dial, its heading.
    pub name: String,
    /// The scenario; in a dial, the dial's.
    #[serde(default)]
    pub run: String,
    /// Settings that are not the scenario's: `node-monitor-grace-period=20s`.
    #[serde(default)]
    pub set: Vec<String>,
    /// What is counted.
    pub of: Quantity,
    /// From when. Default: the beginning.
    #[serde(default)]
    pub from: Duration,
    /// The seconds of `first` count from when this holds for the first time. Default: from `from`.
    #[serde(default)]
    pub since: Option<Predicate>,
    /// Until when. Default: the end.
    #[serde(default)]
    pub until: Option<Duration>,
    /// With how many seeds it is counted; the largest counts. Default: the scenario's own seed.
    #[serde(default)]
    pub seeds: u64,
    /// Of several seeds, the smallest counts.
    #[serde(default)]
    pub least: bool,
    /// With how many etcd members. Default: the scenario's.
    #[serde(default)]
    pub members: Option<u32>,
}

/// What can be counted in a run.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Quantity {
    /// Seconds until this holds for the first time.
    First(Predicate),
    /// Seconds until a client loses a request, to a tenth.
    FirstLost(String),
    /// Requests of a client that were lost.
    Lost(String),
    /// Requests of a client, answered or lost.
    Asked(String),
    /// Lost requests of a client in a hundred.
    LostShare(String),
    /// Kubernetes Events that fit.
    Event(EventFilter),
    /// Seconds until a pod of the namespace `default` finds new values in its files.
    Files(String),
    /// Milliseconds in which so many of a hundred writes are committed, over the whole run.
    Writes(u64),
    /// How many pods there are at `from`.
    Pods(Pods),
    /// A number in an object at `from`.
    Field(Whole),
}

/// A picture of a stretch of a run: lanes side by side over one time.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Stage {
    /// Its name in `{{#sahne …}}`.
    pub id: String,
    /// What to see.
    pub title: String,
    /// The scenario.
    pub run: String,
    /// From when.
    pub from: Duration,
    /// Until when.
    pub until: Duration,
    /// How often the run is looked at.
    pub step: Duration,
    /// The most telling moment: there it stands without scripts.
    pub still: Duration,
    /// The lanes, from above.
    pub lanes: Vec<Lane>,
    /// What is said, in the order of time.
    pub says: Vec<Say>,
    /// What happened, beside what was guessed; may be empty.
    #[serde(default)]
    pub outcome: String,
}

/// One lane.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Lane {
    /// Whose it is.
    pub name: String,
    /// What it shows.
    pub shows: Shows,
}

/// What a lane can show.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Shows {
    /// The first of these that holds.
    States(Vec<State>),
    /// How many pods.
    Pods(Pods),
    /// A number in an object.
    Field(Whole),
    /// What becomes of a client's requests.
    Requests(String),
    /// How many requests a client makes in a second.
    Load(String),
    /// Whether a process runs: `kube-proxy@n1`, `scheduler-1`, `containerd@n2`.
    Process(String),
    /// Role and term of an etcd member, from 1.
    Member(usize),
    /// Whether the first entry that is written during the stage is on the disk of this etcd member,
    /// from 1.
    Disk(usize),
    /// How many messages one process has sent another since the stage began.
    Messages(Messages),
    /// Whether a pod of the namespace `default` has found new values in its files since the stage
    /// began.
    Files(String),
    /// How many addresses in a node's rules of a Service still have a ready pod.
    Rules(Rules),
}

/// A state that a lane can be in.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct State {
    /// When it is in it. Default: always.
    #[serde(default)]
    pub when: Option<Predicate>,
    /// In words.
    pub say: String,
    /// How good that is.
    pub tone: Tone,
}

/// How good a state is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Tone {
    /// As it should be.
    Good,
    /// On its way.
    Waiting,
    /// Not as it should be.
    Bad,
    /// Nothing is there, or nobody knows.
    Off,
}

/// A number in an object.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Whole {
    /// Which object.
    pub of: Spanned<ObjectRef>,
    /// Where in it.
    pub path: FieldPath,
}

/// Messages on one way; what comes back on it does not count.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Messages {
    /// Who sends them: `scheduler-1`, `kubelet@n2`.
    pub from: String,
    /// Who gets them.
    pub to: String,
    /// Only those about an object whose name begins so. Default: all.
    #[serde(default)]
    pub about: String,
}

/// A node's rules of a Service of the namespace `default`.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Rules {
    /// The node.
    pub node: String,
    /// The Service.
    pub service: String,
}

/// A sentence, from a moment on.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Say {
    /// At this time.
    #[serde(default)]
    pub at: Option<Duration>,
    /// Or as soon as this holds.
    #[serde(default)]
    pub when: Option<Predicate>,
    /// The sentence; `{name}` stands for a number.
    pub say: String,
}

/// A setting with several values, and what each of them does.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Dial {
    /// Its name in `{{#ayar …}}`.
    pub id: String,
    /// What to see.
    pub title: String,
    /// The scenario.
    pub run: String,
    /// The setting, by the name of its flag.
    pub setting: String,
    /// Its values.
    pub values: Vec<String>,
    /// The value at which it stands first.
    pub start: String,
    /// With how many seeds each value is played; the worst of them is shown. Default: the
    /// scenario's own seed.
    #[serde(default)]
    pub seeds: u64,
    /// What is counted for each.
    pub shows: Vec<Number>,
}

/// Reads what a chapter plays; every error stands at its line.
#[must_use]
pub fn parse(name: &str, text: &str) -> Loaded<Vec<Stages>> {
    let (mut files, mut found) =
        (Files::new(), crate::scenario::diagnostic::Diagnostics::default());
    let id = files.add(name, text);
    let mut value = None;
    if let Some(file) = files.get(id).cloned()
        && let Some(tree) = ron::read(&file, id, &mut found)
    {
        let mut cx = Cx::new(&file, id);
        value = deserializer::read::<Stages>(&tree, "stages", &mut cx).map(|one| vec![one]);
        found.extend(std::mem::take(&mut cx.found));
    }
    let value = value.filter(|_| !found.has_errors());
    Loaded { value, files, diagnostics: found.into_sorted() }
}
