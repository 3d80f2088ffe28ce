//! The stops of a lecture: the moments of a run that a class should see, each with its sentences and its view.
//!
//! The stops are the story, unfolded. Where the story sums up a period in one line, the stops tell each part of
//! it when it happens. The projector, the slides, the timeline's labels and the map's log only show this list.
//!
//! | File | Contents |
//! |---|---|
//! | `stop_list` | follows a timeline, and collects the lines of its stops |
//! | `unfolding` | what the story does differently for the stops |
//! | `raft_steps` `lease_steps` | the steps of an election |
//! | `stop_lines` | gives each line its view, its subject and its label |
//! | `grouping` | joins lines and bookmarks into stops |
//! | `selection` | the most important stops, and the stop that a time names |
//!
//! Invariant: a stop tells only what has happened by its time, and no two stops have the same time.

mod grouping;
mod lease_steps;
mod raft_steps;
mod selection;
mod stop_lines;
mod stop_list;
pub(super) mod unfolding;

use crate::LineSeverity;
use crate::api::{ObjectKey, Str};
use crate::cluster::ElectionGroup;
use crate::explanation::{Subject, Wait};
use crate::kernel::SimTime;
use crate::observe::FactId;
use crate::runner::MarkKind;
use crate::simulation_texts::Lang;

pub use grouping::StopOptions;
pub use selection::{moment_argument, stop_named_by, summarize};
pub use stop_list::StopList;

/// One moment of a lecture.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stop {
    /// The time to show. All that the lines tell has happened by then.
    pub at: SimTime,
    /// What happened, oldest first. There is at least one line.
    pub lines: Vec<StopLine>,
    /// What the stop is about, for "why?".
    pub subject: Subject,
    pub view: StopView,
    /// What the scenario's author wrote on the steps and bookmarks of this moment.
    pub notes: Vec<StopNote>,
    pub labels: Vec<StopLabel>,
}

/// One sentence of a stop.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StopLine {
    pub kind: StopKind,
    pub tone: LineSeverity,
    /// When the first change that the line tells happened.
    pub since: SimTime,
    /// When the run first shows that the line belongs to the story. This is later than `since` if only the
    /// passing of time confirms the line: a stall, the end of a drain, or a warning that is dropped if it passes soon.
    pub known_at: SimTime,
    /// The sentence in the story's words, without a capital or a final period.
    pub sentence: String,
    /// Where the consequences begin in `sentence`, or its length if it tells none.
    consequences_start: usize,
    /// The waits that ended here, oldest first.
    pub waits: Vec<Wait>,
    /// The fact that the line reports, if there is one.
    pub fact: Option<FactId>,
    /// The command that the line tells or answers.
    command: Option<Str>,
    /// The main clause from each time on, oldest first. It grows while changes are merged into the line.
    main_clauses: Vec<(SimTime, String)>,
}

/// The part that a line has in a lecture.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum StopKind {
    /// The cluster has started.
    Start,
    /// A fault, a command or a change of the load.
    Step,
    /// A command's output or error.
    Answer,
    /// A bookmark at which nothing else happens.
    Bookmark,
    /// An election timer or a Lease has run out.
    Timer,
    /// A candidate asks for votes.
    Request,
    /// A member grants or refuses its vote.
    Vote,
    /// An election has a winner.
    Result,
    /// An autoscaler changes the number of pods.
    Decision,
    /// Any other change, and the beginning or the end of a problem.
    #[default]
    Outcome,
}

/// The picture that fits a stop.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StopView {
    Map,
    Election(ElectionGroup),
    /// The election of programs in pods for this Lease.
    Lease(ObjectKey),
    /// The chart of this HorizontalPodAutoscaler, or else the run's default chart.
    Chart(Option<ObjectKey>),
}

/// An author's note, such as a question to the class.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StopNote {
    pub at: SimTime,
    pub text: String,
    /// The name of the note's bookmark. A step's note has none.
    pub bookmark: Option<String>,
}

/// A name on the timeline.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StopLabel {
    pub at: SimTime,
    pub kind: LabelKind,
    /// One line of text.
    pub name: String,
}

/// What a label names. Where labels compete for room, an earlier kind wins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum LabelKind {
    /// A bookmark that the user has set.
    OwnBookmark,
    Bookmark,
    /// A fault or a command of the user.
    Action,
    /// A fault or a command of the scenario.
    Step,
    /// A turning point that the cluster reached by itself, such as an eviction.
    Outcome,
}

impl From<MarkKind> for LabelKind {
    fn from(kind: MarkKind) -> Self {
        match kind {
            MarkKind::Own => LabelKind::OwnBookmark,
            MarkKind::Bookmark => LabelKind::Bookmark,
            MarkKind::Action => LabelKind::Action,
            MarkKind::Step => LabelKind::Step,
        }
    }
}

impl Stop {
    /// The lines to tell. A failure names its command, so that command's own line is left out.
    pub fn told_lines(&self) -> impl Iterator<Item = &StopLine> {
        let has_failed = |step: &StopLine| {
            self.lines.iter().any(|line| line.answers(step) && line.tone == LineSeverity::Bad)
        };
        self.lines.iter().filter(move |line| !has_failed(line))
    }

    /// All that happened, on one line. It has no capital or final period, because it may begin with a name and end
    /// with a command.
    pub fn sentence(&self) -> String {
        let lines: Vec<String> =
            self.told_lines().map(|line| on_one_line(&line.sentence)).collect();
        lines.join("; ")
    }

    /// The sentences of the stop's waits, oldest first.
    pub fn wait_sentences(&self, lang: Lang) -> Vec<String> {
        let waits = self.lines.iter().flat_map(|line| &line.waits);
        waits.map(|wait| wait.sentence(lang)).collect()
    }
}

impl StopLine {
    /// Whether this line is the answer to the command that `step` tells.
    fn answers(&self, step: &StopLine) -> bool {
        (step.kind, self.kind) == (StopKind::Step, StopKind::Answer) && self.command == step.command
    }

    /// The sentence's main clause, and the consequences that follow it.
    pub fn parts(&self) -> (&str, &str) {
        self.sentence.split_at_checked(self.consequences_start).unwrap_or((&self.sentence, ""))
    }

    /// The sentence without its consequences, on one line, as it stood at `now`.
    pub fn main_clause(&self, now: SimTime) -> &str {
        let latest = self.main_clauses.iter().rfind(|(since, _)| *since <= now);
        latest.or(self.main_clauses.first()).map_or(&self.sentence, |(_, clause)| clause)
    }
}

/// Joins the lines of a text, such as a here-document or a command's output.
fn on_one_line(text: &str) -> String {
    let lines: Vec<&str> = text.lines().map(str::trim).filter(|line| !line.is_empty()).collect();
    lines.join(" ")
}
