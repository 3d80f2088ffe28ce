//! Messages of a deployment without Kubernetes: the administrator and the machines' Docker engines.

use std::sync::Arc;

use crate::api::Str;
use crate::kernel::{Digest, OrderedMap, Span, Ticket};

/// When a shop is set up, from the beginning of the run: manifests are applied, or containers started by
/// hand. Whatever is typed later keeps it open.
pub const SET_UP_AT: Span = Span::secs(5);

/// The inbox of a person who looks after machines, and of the Docker engine on each of them.
#[derive(Clone, Debug)]
pub enum HostsIn {
    /// To a machine: `docker start`, by the container's name, and what that counts as. Who finds it
    /// running already types nothing.
    Start(Str, Hand),
    /// To a machine: the person's table of addresses, in place of the one that was there.
    Table(Arc<Table>),
    /// To a machine: `docker ps -a`; the answer is [`HostsIn::Listed`].
    List,
    /// To the person: the containers of a machine.
    Listed(Box<[Listed]>),
    /// A timer of one's own.
    Timer(HostsTimer),
}

/// Addresses of containers by the name of their service, as a spreadsheet has them: right on the day
/// on which they were written down.
pub type Table = OrderedMap<Str, Vec<Address>>;

/// Where a container was when somebody last looked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Address {
    /// The container.
    pub container: Str,
    /// Its machine.
    pub machine: Str,
    /// Its address.
    pub address: Str,
}

/// One line of `docker ps -a`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Listed {
    /// The container.
    pub container: Str,
    /// Its address while it runs; empty when it does not.
    pub address: Str,
}

/// What a person or a Docker engine reminds itself of.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HostsTimer {
    /// The person has set everything up so far; what comes next?
    SetUp(u8),
    /// The person looks at the machines again.
    Look(Ticket),
    /// Whoever has not answered the look until now is silent.
    Missed,
    /// The task in the person's hands is done.
    Done(Ticket),
    /// The person starts a container that was planned for now, by its number.
    Planned(u32),
    /// The script on the machine runs again.
    Script(Ticket),
}

/// Something that a person, a script or a Docker engine did or found.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HandNote {
    /// What.
    pub what: Hand,
    /// The machine; empty for what concerns none.
    pub machine: Str,
    /// The container, or the first of them; empty for what concerns none.
    pub container: Str,
    /// How many containers it concerns.
    pub count: usize,
}

/// What was done or found.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Hand {
    /// The person started a container before the shop opened.
    SetUp,
    /// The person wrote the addresses into a machine before the shop opened.
    FirstTable,
    /// The person started a container.
    Started,
    /// The person copied the table of addresses to a machine.
    Copied,
    /// The person saw that a container does not run.
    FoundDown,
    /// The person saw that a machine does not answer.
    FoundSilent,
    /// The person saw that a container has another address than the table says.
    FoundMoved,
    /// The person went to bed.
    Slept,
    /// The person is up again.
    Woke,
    /// The script on the machine started a container.
    Script,
    /// The script found a container down that nobody had written into it.
    Forgotten,
}

impl Hand {
    /// Whether it is a command that a person typed to keep things running.
    #[must_use]
    pub const fn is_human_action(self) -> bool {
        matches!(self, Hand::Started | Hand::Copied)
    }

    /// Whether it is a command that a person typed before the shop opened.
    #[must_use]
    pub const fn is_set_up(self) -> bool {
        matches!(self, Hand::SetUp | Hand::FirstTable)
    }
}

impl HostsIn {
    /// The message's name, as traces and diagrams show it.
    #[must_use]
    pub const fn label(&self) -> &'static str {
        match self {
            HostsIn::Start(..) => "DockerStart",
            HostsIn::Table(_) => "AddressTable",
            HostsIn::List => "DockerPs",
            HostsIn::Listed(_) => "Containers",
            HostsIn::Timer(_) => "Timer",
        }
    }

    /// Folds what tells this message from another.
    pub fn digest(&self, digest: &mut Digest) {
        match self {
            HostsIn::Start(name, _) => digest.fold_content(name),
            HostsIn::Table(table) => digest.fold((table.len() as u64) << 8 | 2),
            HostsIn::List => digest.fold(3),
            HostsIn::Listed(list) => {
                let up = list.iter().filter(|own| !own.address.is_empty()).count() as u64;
                digest.fold(up << 32 | (list.len() as u64) << 8 | 4);
            }
            HostsIn::Timer(timer) => digest.fold(match timer {
                HostsTimer::SetUp(stage) => u64::from(*stage) << 8 | 5,
                HostsTimer::Look(_) => 6,
                HostsTimer::Missed => 7,
                HostsTimer::Done(_) => 8,
                HostsTimer::Planned(number) => u64::from(*number) << 8 | 9,
                HostsTimer::Script(_) => 10,
            }),
        }
    }
}
