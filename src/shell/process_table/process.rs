//! The state of one process.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::NotSimulated;
use crate::command::Command;
use crate::evaluator::Shell;
use crate::host::{Pid, Stream};
use crate::network::NetworkReply;
use crate::streams::{BufferId, Descriptor};

#[derive(Clone, Debug, Default)]
pub(crate) struct Process {
    pub(crate) pid: Pid,
    pub(crate) parent: Pid,
    pub(crate) session: Pid,
    /// The process group: that of the session, of an interactive shell, or of one of its background jobs.
    pub(crate) group: Pid,
    pub(crate) argv: Arc<[String]>,
    pub(crate) env: Environment,
    /// The descriptors that running redirections have replaced, innermost last.
    pub(crate) saved_descriptors: Vec<(u16, Option<Descriptor>)>,
    pub(crate) body: Body,
    pub(crate) is_interactive: bool,
    pub(crate) is_stopped: bool,
    /// Such a process leaves the table when the current step is over.
    pub(crate) has_exited: bool,
    pub(crate) pending_signals: BTreeSet<u8>,
    /// Makes an interactive shell drop the current line with this status.
    pub(crate) abandon: Option<i32>,
    /// The exit codes of children that have not been waited for.
    pub(crate) exit_codes: BTreeMap<Pid, i32>,
    pub(super) wait: Wait,
    /// The turn in which it last ran or was created. The lowest runs next.
    pub(super) turn: u64,
    /// Set inside a loop that repeats itself, with the duration of an iteration.
    pub(crate) repetition: Option<(Revision, u64)>,
    pub(super) request: Option<u64>,
    pub(super) reply: Option<NetworkReply>,
    /// An instant, and how much the process has written to a session's output in it.
    pub(super) written: (u64, usize),
    /// The modeled program that it runs, or whose daemon it is.
    pub(super) program: Option<Pid>,
    /// Whether it has read text that is unknown.
    pub(crate) has_unknown_input: bool,
}

/// Changes whenever a loop without effects might take another course: the files' version and a signal count.
pub(crate) type Revision = (u64, u64);

/// What a child inherits.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Environment {
    pub(crate) variables: Variables,
    pub(crate) cwd: Arc<str>,
    pub(crate) umask: u32,
    pub(crate) descriptors: BTreeMap<u16, Descriptor>,
    /// An empty action ignores the signal. Only those are inherited.
    pub(crate) traps: BTreeMap<u8, Arc<str>>,
    pub(super) is_user_changed: bool,
}

#[derive(Clone, Debug, Default)]
pub(crate) enum Body {
    /// About to start the program that `argv` names.
    #[default]
    Starting,
    Shell(Box<Shell>),
    Command(Box<dyn Command>),
    External(External),
}

/// A program that the owner of the table runs.
#[derive(Clone, Debug, Default)]
pub(crate) struct External {
    pub(super) is_opaque: bool,
    pub(super) output: Vec<(Stream, Vec<u8>)>,
    pub(super) result: Option<Result<i32, NotSimulated>>,
    pub(super) read_bytes: usize,
}

/// What a process waits for. A child's exit, a reply and a trapped signal end every wait.
#[derive(Clone, Debug, Default)]
pub(super) struct Wait {
    pub(super) is_blocked: bool,
    pub(super) until: Option<u64>,
    pub(super) input: Option<BufferId>,
    /// A full pipe, which holds the process back whether it is blocked or not.
    pub(super) output: Option<BufferId>,
    pub(super) revision: Option<Revision>,
    /// The period of a parked loop; 0 if it never pauses.
    pub(super) period: Option<u64>,
    /// The next step needs no budget, so that a lack of it causes no timeout.
    pub(super) is_urgent: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Variable {
    pub(crate) value: Option<Arc<str>>,
    pub(crate) is_exported: bool,
    pub(crate) is_read_only: bool,
    /// It is set, but Prova does not know to what.
    pub(crate) is_unknown: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Variables {
    pub(crate) size_bytes: usize,
    /// The image may set further variables with names in upper case.
    pub(crate) is_incomplete: bool,
    map: Arc<BTreeMap<Arc<str>, Variable>>,
}

impl Variables {
    pub(crate) fn entry(&self, name: &str) -> Option<&Variable> {
        self.map.get(name)
    }

    pub(crate) fn get(&self, name: &str) -> Option<&str> {
        self.entry(name)?.value.as_deref()
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (&str, &Variable)> {
        self.map.iter().map(|(name, variable)| (&**name, variable))
    }

    pub(crate) fn exported(&self) -> impl Iterator<Item = (&str, &str)> {
        let exported = self.iter().filter(|(_, variable)| variable.is_exported);
        exported.filter_map(|(name, variable)| Some((name, variable.value.as_deref()?)))
    }

    /// Returns the previous entry.
    pub(crate) fn replace(&mut self, name: &str, new: Option<Variable>) -> Option<Variable> {
        const ENTRY_BYTES: usize = 64;
        let size = |variable: &Variable| {
            ENTRY_BYTES + name.len() + variable.value.as_deref().map_or(0, str::len)
        };
        self.size_bytes += new.as_ref().map_or(0, size);
        let map = Arc::make_mut(&mut self.map);
        let old = match new {
            Some(new) => map.insert(name.into(), new),
            None => map.remove(name),
        };
        self.size_bytes -= old.as_ref().map_or(0, size);
        old
    }

    pub(crate) fn export(&mut self, name: &str, value: &str) {
        self.replace(
            name,
            Some(Variable { value: Some(value.into()), is_exported: true, ..Variable::default() }),
        );
    }
}
