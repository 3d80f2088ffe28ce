//! Interprets a script without running its programs, to find its duration and exit status.
//!
//! Where a test decides that nobody can answer, both ways are played. A way out with an error is a
//! guard, and scripts are written to pass their guards; any other end is remembered beside the one
//! that is reached.

use std::sync::Arc;

use crate::api::Str;
use crate::kernel::{OrderedMap, Span};

use super::builtins::DEPTH_MAX;
use super::command_duration_models::Argument;
use super::command_duration_models::is_in;
use super::container_filesystem::Inside;
use super::parser::{Command, Node};
use super::script_stdout::Output;
use super::stress_resource_usage::Load;
use super::transcript::Recorder;
use super::{Files, NOT_STARTED, Need, ServiceLookup};

/// How a script ends.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Way {
    Exits(i32),
    Never,
    /// In a program that only its image knows.
    Unknown,
}

/// One end that a script can come to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Reached {
    pub(super) after: Span,
    pub(super) way: Way,
    /// The value that leads there instead of elsewhere, if nobody knows it.
    pub(super) by: Option<String>,
}

/// What follows after a part of a script.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Flow {
    Next,
    /// Out of so many loops.
    Break(u32),
    /// On with the next round, out of so many loops but one.
    Continue(u32),
    Return,
    End(Way),
}

/// Where a command stands.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Place {
    /// Nothing follows it.
    pub(super) last: bool,
    /// Its result is asked for, so that a failure ends nothing.
    pub(super) asked: bool,
}

/// What SIGTERM does to a script that has a `trap` for it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Trap {
    /// The script ends with this code.
    Exits(i32),
    /// It goes on.
    GoesOn,
}

/// What a script has `set`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Options {
    /// `-e`: a failure ends it.
    pub(super) strict: bool,
    /// `-u`: a variable without a value ends it.
    pub(super) needs_values: bool,
    /// `-o pipefail`: a pipe fails with any of its commands.
    pub(super) pipefail: bool,
}

/// Something that runs in the background.
#[derive(Clone, Debug)]
pub(super) struct Job {
    /// What `$!` says of it.
    pub(super) number: usize,
    pub(super) reached: Reached,
}

/// A script while it is played.
#[derive(Clone)]
pub(super) struct Play<'s> {
    /// Whether a Service can be found, or answers.
    pub(super) sight: ServiceLookup<'s>,
    /// The container; none when nothing is known of it.
    pub(super) inside: Option<Inside<'s>>,
    /// It runs beside the container's own program, as probes and hooks do.
    pub(super) is_beside: bool,
    /// Whether the program is there with which it begins.
    pub(super) starts: bool,
    pub(super) stdin: bool,
    /// What it has left for the kubelet to read.
    pub(super) last_words: Option<Str>,
    /// What it has printed; none when nobody reads it.
    pub(super) output: Option<Output>,
    /// Gets what it prints and writes; none unless a client asks.
    pub(super) recorder: Option<&'s Recorder<'s>>,
    /// How many enclosing parts may not run, or not at this time.
    pub(super) forks: u32,
    pub(super) elapsed: Span,
    /// The result of the last command, if it is known.
    pub(super) status: Option<i32>,
    /// Values that are known; none for those that are not.
    pub(super) variables: OrderedMap<String, Option<String>>,
    /// Any other variable may be there as well.
    pub(super) has_more: bool,
    /// The variables of Services are among them.
    pub(super) has_links: bool,
    /// The pod's own.
    pub(super) namespace: String,
    /// How often a variable got another value.
    pub(super) changes: u32,
    pub(super) files: Files,
    /// Ends that a test would lead to that nobody can answer.
    pub(super) others: Vec<Reached>,
    /// When a Service was first asked for in vain.
    pub(super) in_vain: Option<Span>,
    pub(super) asks: Option<Need>,
    pub(super) trap: Option<Trap>,
    /// When something was started that can listen on a port.
    pub(super) serves: Option<Span>,
    /// The ports of all that listens; none for one that is not known.
    pub(super) ports: Vec<Option<i32>>,
    /// What a load generator in it takes.
    pub(super) load: Load,
    /// The longest single command that the script waited for; a `trap` waits for it, too.
    pub(super) longest: Span,
    pub(super) functions: OrderedMap<String, Arc<Node>>,
    /// Ends of what runs in the background.
    pub(super) jobs: Vec<Job>,
    /// How many were started.
    pub(super) started: usize,
    pub(super) options: Options,
    /// How it ends was given up, or depends on a value that is not known.
    pub(super) unsure: bool,
    /// The code that it ends with does.
    pub(super) unsure_code: bool,
    /// The last result is not known, but a good one is most probable.
    pub(super) guessed: bool,
    /// The value that the last command was given and nobody knows, as the script has it.
    pub(super) blank: Option<String>,
    /// A value is missing without which the script says that it cannot go on.
    pub(super) is_broken: bool,
    /// It has changed its folder.
    pub(super) has_moved: bool,
    /// The program whose result the last one is, if nobody can tell it.
    pub(super) teller: Option<String>,
    pub(super) steps: u32,
    pub(super) depth: u32,
}

/// What only a shell understands, so that no program has such a name.
const GRAMMAR: &str = "! . break case continue eval exec exit export for if local return set shift source trap \
    unset until while { (";

/// How a shell ends that misses a value. Source: busybox ash; bash says 127, dash 2.
const NO_VALUE: i32 = 2;

/// So many commands are played; what goes on after them goes on for ever.
pub(super) const STEPS_MAX: u32 = 1500;

impl<'s> Play<'s> {
    pub(super) fn new(sight: ServiceLookup<'s>, stdin: bool) -> Self {
        Play {
            sight,
            inside: None,
            is_beside: false,
            starts: true,
            stdin,
            last_words: None,
            output: None,
            recorder: None,
            forks: 0,
            elapsed: Span::ZERO,
            status: Some(0),
            variables: OrderedMap::new(),
            has_more: false,
            has_links: false,
            namespace: String::new(),
            changes: 0,
            files: Files::default(),
            others: Vec::new(),
            in_vain: None,
            asks: None,
            trap: None,
            serves: None,
            ports: Vec::new(),
            load: Load::default(),
            longest: Span::ZERO,
            functions: OrderedMap::new(),
            jobs: Vec::new(),
            started: 0,
            options: Options::default(),
            unsure: false,
            unsure_code: false,
            guessed: false,
            blank: None,
            is_broken: false,
            has_moved: false,
            teller: None,
            steps: 0,
            depth: 0,
        }
    }

    /// Plays one command to its end.
    pub(super) fn whole(&mut self, words: &[Argument]) -> Way {
        // No shell is there yet that would know what these words mean.
        if let Some(Some(name)) = words.first()
            && (is_in(GRAMMAR, name) || self.lacks(name))
        {
            self.starts = false;
            return Way::Exits(NOT_STARTED);
        }
        let flow = self.program(words, Place { last: true, asked: false });
        self.way(flow)
    }

    pub(super) fn way(&self, flow: Flow) -> Way {
        if let Flow::End(way) = flow { way } else { Way::Exits(self.status.unwrap_or(0)) }
    }

    /// A variable gets a value.
    pub(super) fn put(&mut self, name: &str, value: Argument) {
        if self.variables.get(name) != Some(&value) {
            self.changes += 1;
            self.variables.insert(name.to_owned(), value);
        }
    }

    pub(super) fn node(&mut self, node: &Node, place: Place) -> Flow {
        if self.depth > DEPTH_MAX {
            self.unsure = true;
            return self.unknown(place);
        }
        self.depth += 1;
        let flow = self.one(node, place);
        self.depth -= 1;
        flow
    }

    fn one(&mut self, node: &Node, place: Place) -> Flow {
        match node {
            Node::Command(command) => self.command(command, place),
            Node::Test(words) => {
                self.forget();
                let words: Vec<Argument> = words.iter().map(|word| self.expand(word)).collect();
                self.status = self.test(&words);
                self.checked(place)
            }
            Node::Sum(sum) => {
                self.forget();
                self.status = self.sum(sum).map(|value| i32::from(value == 0));
                self.checked(place)
            }
            Node::List(nodes) => self.list(nodes, place),
            Node::Chain(first, rest) => self.chain(first, rest, place),
            Node::Not(node) => {
                let flow = self.node(node, Place { last: false, asked: true });
                self.status = self.status.map(|code| i32::from(code == 0));
                flow
            }
            Node::Pipe(nodes) => self.pipe(nodes, place),
            Node::Background(node) => self.background(node),
            Node::Subshell(node) => self.apart(place, |play| play.node(node, place)),
            Node::Redirected(node) => {
                self.print_unknown();
                self.record_change("/");
                self.unheard(|play| play.node(node, place))
            }
            Node::If(parts) => {
                let flow = self.node(&parts.0, Place { last: false, asked: true });
                if flow != Flow::Next {
                    return flow;
                }
                let otherwise = |play: &mut Self| {
                    play.status = Some(0);
                    play.node(&parts.2, place)
                };
                self.branch(|play| play.node(&parts.1, place), otherwise)
            }
            Node::While { until, both, step } => {
                self.repeat(*until, (both, step.as_deref()), place)
            }
            Node::For { name, of, body } => {
                self.each(name, of, (body, Place { last: false, ..place }))
            }
            Node::Case { word, arms } => {
                let value = self.expand(word);
                self.case(&value, arms, place)
            }
            Node::Function { name, body } => {
                self.functions.insert(name.clone(), Arc::clone(body));
                self.status = Some(0);
                Flow::Next
            }
        }
    }

    /// `one && other || third`.
    fn chain(&mut self, first: &Node, rest: &[(bool, Node)], place: Place) -> Flow {
        // What follows only a failure leaves the command before it the last one.
        let last_and = rest.iter().rposition(|(and, _)| *and);
        let place_of = |before: usize| Place {
            last: place.last && last_and.is_none_or(|last| last < before),
            asked: place.asked || before < rest.len(),
        };
        let mut flow = self.node(first, place_of(0));
        for (before, (and, node)) in rest.iter().enumerate() {
            if flow != Flow::Next {
                return flow;
            }
            let here = place_of(before + 1);
            if *and && std::mem::take(&mut self.guessed) && self.status.is_none() {
                self.status = Some(0);
            }
            flow = if *and {
                self.branch(|play| play.node(node, here), |_| Flow::Next)
            } else {
                self.branch(|_| Flow::Next, |play| play.node(node, here))
            };
        }
        flow
    }

    fn list(&mut self, nodes: &[Node], place: Place) -> Flow {
        for (number, node) in nodes.iter().enumerate() {
            let last = place.last && number + 1 == nodes.len();
            let flow = self.node(node, Place { last, ..place });
            if flow != Flow::Next {
                return flow;
            }
        }
        Flow::Next
    }

    /// Goes the way that the last result tells, or both when it tells nothing.
    pub(super) fn branch(
        &mut self,
        yes: impl FnOnce(&mut Self) -> Flow,
        no: impl FnOnce(&mut Self) -> Flow,
    ) -> Flow {
        match self.status {
            Some(0) => return yes(self),
            Some(_) => return no(self),
            None => {}
        }
        let by = self.blank.clone().filter(|_| !self.guessed);
        let teller = self.teller.clone();
        self.forks += 1;
        let mut other = self.clone();
        let known = self.others.len();
        let one = yes(self);
        // Both ways count, or a script that forks at each step would never be through.
        other.steps = self.steps;
        let two = no(&mut other);
        self.steps = other.steps;
        self.forks -= 1;
        other.forks = self.forks;
        let unsure = self.unsure || other.unsure;
        (self.unsure, other.unsure) = (unsure, unsure);
        let more = other.others.split_off(known.min(other.others.len()));
        self.others.extend(more);
        let are_alike = one == two;
        match (one, two) {
            (Flow::End(way), flow) => {
                self.remember(way, self.elapsed, by);
                other.others = std::mem::take(&mut self.others);
                *self = other;
                flow
            }
            (flow, Flow::End(way)) => {
                self.remember(way, other.elapsed, by);
                flow
            }
            (Flow::Next, flow) | (flow, _) => {
                let changed = |(name, value): (&String, &Option<String>)| {
                    (self.variables.get(name) != Some(value)).then(|| name.clone())
                };
                let changed: Vec<String> = other.variables.iter().filter_map(changed).collect();
                changed.iter().for_each(|name| self.put(name, None));
                self.elapsed = self.elapsed.max(other.elapsed);
                self.join_output(other.output.take(), are_alike);
                if self.status != other.status || self.status.is_none() {
                    self.status = None;
                    self.guessed |= other.guessed;
                    (self.blank, self.teller) = (by, teller);
                }
                flow
            }
        }
    }

    /// One more end that the script can come to, `by` a value that nobody knows; the first of its
    /// kind counts.
    pub(super) fn remember(&mut self, way: Way, after: Span, by: Option<String>) {
        if self.others.iter().all(|known| known.way != way || known.by.is_some() != by.is_some()) {
            self.others.push(Reached { after, way, by });
        }
    }

    /// What the last command was given is of no interest any more.
    fn forget(&mut self) {
        (self.guessed, self.blank, self.teller) = (false, None, None);
    }

    /// Whether nobody knows the last result, nor has reason to hope.
    pub(super) const fn has_open_result(&self) -> bool {
        self.status.is_none() && !self.guessed
    }

    fn command(&mut self, command: &Command, place: Place) -> Flow {
        self.steps += 1;
        self.forget();
        for (name, value) in &command.sets {
            let value = self.expand(value);
            self.put(name, value);
        }
        let mut has_last_word = false;
        for file in &command.writes {
            if let Some(file) = self.expand(file) {
                if self.is_nowhere(&file) {
                    // The shell cannot make the file and does not run the command.
                    self.status = Some(1);
                    return self.checked(place);
                }
                has_last_word |= self.is_for_last_words(&file);
                self.record_opening(command, &file);
                self.files.change(file, self.elapsed, true);
            } else {
                self.record_change("/");
            }
        }
        if command.words.is_empty() && !self.is_broken {
            self.status = Some(0);
            return Flow::Next;
        }
        let mut words = Vec::new();
        command.words.iter().for_each(|word| self.fields(word, &mut words));
        if std::mem::take(&mut self.is_broken) {
            self.status = Some(NO_VALUE);
            return Flow::End(Way::Exits(NO_VALUE));
        }
        if words.is_empty() {
            self.status = Some(0);
            return Flow::Next;
        }
        if has_last_word {
            self.last_words = Some(super::termination_message::printed(&words));
        }
        if self.is_heard(command) {
            return self.heard(command.joins_errors, |play| play.program(&words, place));
        }
        let flow = self.redirect(command, &words, place);
        if words.len() == 1 && words[0].as_deref() == Some("exec") {
            // From now on everything goes elsewhere.
            self.output = None;
        }
        flow
    }
}
