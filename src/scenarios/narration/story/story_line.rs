//! One line of a run's chronological summary, with the repeats and consequences that were merged into it.

use crate::api::{Kind, ObjectKey};
use crate::kernel::{OrderedMap, OrderedSet, SimTime, Span};
use crate::observe::FactId;
use crate::simulation_texts::narration::NarrationMessage;
use crate::simulation_texts::story::StoryText;
use crate::simulation_texts::{Key, Lang, LocalizedText};
use crate::{LineSeverity, number_format};

use super::CONSEQUENCE_WINDOW;
use super::stops::unfolding::StopData;

const MAX_LISTED_NAMES: usize = 6;

/// Controls which later lines with the same pattern are merged into a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Folding {
    Never,
    /// Merges repeats until the next scenario step. Also merges lines that report the same change to other
    /// subjects, such as other workloads or nodes.
    Alike,
    /// Like `Alike`, but the first few subjects get separate lines, because the numbers in their messages
    /// differ.
    Similar,
    /// Like `Similar`, but also merges repeats across scenario steps, because the reported state persists.
    Lasting,
    /// Like `Similar`, but repeats are not merged, because each has its own numbers.
    Outcome,
}

/// The condition under which a warning is treated as a normal part of startup and is dropped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Withdrawal {
    Never,
    /// The warning is dropped if its object becomes ready soon.
    IfReady,
    /// The warning is dropped if its object becomes ready soon, with no scenario step in between.
    IfReadyUnaided,
}

#[derive(Clone, Debug)]
pub(super) struct StoryLine {
    pub(super) from: SimTime,
    pub(super) to: SimTime,
    pub(super) tone: LineSeverity,
    /// The message template. Besides the placeholders in `args`, it may use `{count}`, `{names}` and
    /// `{nodes}`, which are filled in from `members`.
    pub(super) message: LocalizedText,
    args: Vec<(&'static str, String)>,
    pub(super) subject: String,
    /// The line's text without its subject. Only lines with the same pattern can be merged.
    pub(super) pattern: String,
    pub(super) folding: Folding,
    pub(super) withdrawal: Withdrawal,
    /// Whether the line's Events were rate-limited, so that `to` and the number of repeats are only lower bounds.
    pub(super) has_unknown_end: bool,
    /// The objects that the line reports on, each with its node and the number of times that it was added.
    pub(super) members: OrderedMap<String, (String, u64)>,
    /// The other subjects that had the same change.
    pub(super) others: Vec<String>,
    /// The expected consequences of the change, such as pods that are no longer ready. Each is a message template and the
    /// name to insert into it.
    pub(super) effects: OrderedSet<(StoryText, String)>,
    /// The taints that followed the change, each with the nodes that got it.
    pub(super) taints: OrderedMap<String, Vec<String>>,
    /// The number of ready endpoints before and after the change, by Service.
    pub(super) endpoints: OrderedMap<String, (String, String)>,
    /// Additional sentences that are appended to the line.
    pub(super) clauses: Vec<String>,
    /// Text that is printed below the line, such as the scenario author's note.
    pub(super) details: Vec<String>,
    /// The note of a scenario bookmark that has the same time as this line. It is shown only if nothing else
    /// is printed below the line.
    pub(super) bookmark: String,
    /// The recorded event that this line reports. The delays that led up to it are shown below the line.
    pub(super) outcome: Option<FactId>,
    /// The line shows only the delays that ended at or after this time. Earlier lines show the other delays.
    pub(super) waits_from: SimTime,
    /// Whether the line reports a finished rollout and its duration. The delays shown below it must then
    /// include the longest one, if needed to explain that duration.
    pub(super) is_rollout: bool,
    /// For a change that had stalled: its duration, and the message that states it. That message is used only if
    /// the waits below the line explain at least half of the duration.
    pub(super) timed_message: Option<(Span, LocalizedText)>,
    /// Whether the line reports a command, a fault or a `load_change` step.
    pub(super) is_step: bool,
    /// The object to suggest as the argument of `prova explain`.
    pub(super) object: Option<(Kind, ObjectKey)>,
    pub(super) stop: StopData,
}

impl StoryLine {
    pub(super) fn new(
        at: SimTime,
        tone: LineSeverity,
        message: impl Key,
        args: &[(&'static str, String)],
    ) -> Self {
        StoryLine {
            from: at,
            to: at,
            tone,
            message: message.pair(),
            args: args.to_vec(),
            subject: String::new(),
            pattern: String::new(),
            folding: Folding::Never,
            withdrawal: Withdrawal::Never,
            has_unknown_end: false,
            members: OrderedMap::new(),
            others: Vec::new(),
            effects: OrderedSet::new(),
            taints: OrderedMap::new(),
            endpoints: OrderedMap::new(),
            clauses: Vec::new(),
            details: Vec::new(),
            bookmark: String::new(),
            outcome: None,
            waits_from: at.saturating_sub(CONSEQUENCE_WINDOW),
            is_rollout: false,
            timed_message: None,
            is_step: false,
            object: None,
            stop: StopData::default(),
        }
    }

    /// Creates a line from already formatted text instead of a message template.
    pub(super) fn sentence(at: SimTime, (tone, text): (LineSeverity, String)) -> Self {
        StoryLine::new(at, tone, NarrationMessage::Command, &[("command", text)])
    }

    /// Sets the subject, and allows lines that differ from this line only in their subject to be merged into
    /// it.
    pub(super) fn about(mut self, subject: &str, folding: Folding) -> Self {
        let values = self.args.iter().map(|(_, value)| value.replacen(subject, "", 1));
        self.pattern = values.fold(self.message.en.to_owned(), |pattern, value| pattern + &value);
        (self.subject, self.folding) = (subject.to_owned(), folding);
        self.with_member(subject, "")
    }

    pub(super) fn with_member(mut self, name: &str, node: &str) -> Self {
        self.members = [(name.to_owned(), (node.to_owned(), 1))].into_iter().collect();
        self
    }

    /// A key that is equal for lines that differ only in their times and durations.
    pub(super) fn identity(&self) -> String {
        let values = self.args.iter().filter(|(name, _)| *name != "span").map(|(_, value)| value);
        values
            .chain(self.members.keys())
            .fold(self.pattern.clone(), |text, value| text + " " + value)
    }

    /// Whether the pause since the line's last repeat is too short to show that the repeats have ended.
    pub(super) fn may_repeat_after(&self, now: SimTime) -> bool {
        // A back-off that doubles makes its next pause at most twice as long as all earlier ones together.
        let has_repeated = self.members.values().any(|(_, times)| *times > 1);
        !has_repeated || now.since(self.to) <= self.to.since(self.from) * 3
    }

    pub(super) fn concerns(&self, subject: &str) -> bool {
        self.subject == subject
            || self.members.contains_key(subject)
            || self.others.iter().any(|other| other == subject)
    }

    fn fill_message(&self, lang: Lang) -> String {
        let mut args = self.args.clone();
        args.extend([
            ("count", self.members.len().to_string()),
            ("names", list_names(lang, self.members.keys())),
            ("nodes", list_nodes(lang, self.members.values().map(|(node, _)| node))),
        ]);
        self.message.fill(lang, &args)
    }

    /// The change and its subjects, without its consequences.
    pub(super) fn main_clause(&self, lang: Lang) -> String {
        let text = self.fill_message(lang);
        let names = list_names(lang, &self.others);
        if names.is_empty() {
            text
        } else if text.ends_with(&self.subject) {
            format!("{text}, {names}")
        } else {
            format!("{text}; {}", StoryText::Likewise.fill(lang, &[("names", names)]))
        }
    }

    pub(super) fn text(&self, lang: Lang) -> String {
        let mut text = self.fill_message(lang);
        let mut clauses = self.clauses.clone();
        let others = list_names(lang, &self.others);
        if !others.is_empty() && text.ends_with(&self.subject) {
            text = format!("{text}, {others}");
        } else if !others.is_empty() {
            clauses.push(StoryText::Likewise.fill(lang, &[("names", others)]));
        }
        if let Some(times @ 2..) = self.members.values().map(|(_, times)| *times).max() {
            let args = [("text", text), ("count", number_format::format_count(lang, times))];
            let key = if self.has_unknown_end { StoryText::AtLeastTimes } else { StoryText::Times };
            text = key.fill(lang, &args);
        }
        let changes = self.endpoints.iter().map(|(service, (from, to))| {
            (StoryText::Endpoints, format!("{service} {from} → {to}"))
        });
        let taints = self.taints.iter().map(|(taint, nodes)| {
            // The node controller may taint only some of the nodes that fail together.
            if nodes.len() > self.others.len() {
                return (StoryText::Tainted, taint.clone());
            }
            (StoryText::Tainted, format!("{taint} ({})", list_names(lang, nodes)))
        });
        let effects: Vec<_> = taints.chain(self.effects.iter().cloned()).chain(changes).collect();
        clauses.extend(effects.chunk_by(|one, next| one.0 == next.0).map(|group| {
            let names = list_names(lang, group.iter().map(|(_, name)| name));
            group[0].0.fill(lang, &[("names", names)])
        }));
        clauses.into_iter().fold(text, |text, clause| format!("{text}; {clause}"))
    }
}

/// Lists the first few names and counts the rest.
pub fn list_names(lang: Lang, names: impl IntoIterator<Item = impl AsRef<str>>) -> String {
    let mut names = names.into_iter();
    let listed = names.by_ref().take(MAX_LISTED_NAMES).map(|name| name.as_ref().to_owned());
    let listed = listed.collect::<Vec<_>>().join(", ");
    match names.count() {
        0 => listed,
        rest => format!(
            "{listed} {}",
            NarrationMessage::AndMore.fill(lang, &[("count", rest.to_string())])
        ),
    }
}

/// Formats a list of node names without duplicates.
pub(super) fn list_nodes<'n>(lang: Lang, nodes: impl IntoIterator<Item = &'n String>) -> String {
    let nodes: OrderedSet<&String> = nodes.into_iter().filter(|node| !node.is_empty()).collect();
    if nodes.is_empty() {
        NarrationMessage::NoNode.text(lang).to_owned()
    } else {
        list_names(lang, nodes.iter())
    }
}
