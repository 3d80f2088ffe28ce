//! The administrator's current activity and beliefs, for observers.

use crate::api::Str;
use crate::kernel::SimTime;
use crate::wire::manual_deployment_messages::Address;

/// The person at a moment.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Watch {
    /// Until when the person sleeps; none while awake.
    pub asleep_until: Option<SimTime>,
    /// The task in hand.
    pub doing: Option<Doing>,
    /// Tasks that come after it.
    pub waiting: usize,
    /// Every machine as the person knows it, in their order.
    pub machines: Vec<Known>,
}

/// A task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Doing {
    /// Starting this container.
    Starts(Str),
    /// Copying the table of addresses to this machine.
    Copies(Str),
}

/// What the person saw of a machine when last looking.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Known {
    /// Its name.
    pub machine: Str,
    /// When it last answered; none: it never did.
    pub looked: Option<SimTime>,
    /// It did not answer the last time.
    pub silent: bool,
    /// Containers that ran then.
    pub up: usize,
    /// Containers that there were.
    pub of: usize,
}

/// A line of the table of addresses on a machine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line {
    /// The service that others ask for.
    pub service: Str,
    /// Where it was when somebody wrote this down.
    pub said: Address,
    /// Whether it still is.
    pub is_there: bool,
}
