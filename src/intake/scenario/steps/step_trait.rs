//! The `Act` trait that every step implements: its names, checks, execution and narration.

use crate::scenario::check::{Check, Names};
use crate::scenario::context::StepContext;
use crate::scenario::scalar_types::Duration;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;

use super::Chosen;
use super::Offer;

/// A step of a scenario. Its file says everything that other rooms must know of it.
pub trait Act {
    /// What it is called where only a name has room: on the timeline and in lists.
    const NAME: LocalizedText;

    /// How it is told, and its end; none for commands, which are told as they are typed.
    const TOLD: &'static [Telling] = &[];

    /// Whether it needs objects that the API server has: a node that has registered, a workload.
    const OF_OBJECTS: bool = false;

    /// Whether it can be done to machines without Kubernetes.
    const ON_PLAIN_MACHINES: bool = false;

    /// Checks every name in it.
    fn check(&self, check: &mut Check<'_>);

    /// What it begins or ends; most steps do neither.
    fn effect(&self) -> Effect {
        Effect::Once
    }

    /// Whom it is done to, in a scenario's words: `n2`, `deployment/web`, `node("n2")`; empty where it
    /// names nobody.
    fn whom(&self) -> String {
        match self.effect() {
            Effect::Begins { whom, .. } | Effect::Ends { whom, .. } => whom,
            Effect::Once => String::new(),
        }
    }

    /// Adds the names that other steps can use because of it.
    fn names(&self, _names: &mut Names) {}

    /// Does it to a running cluster.
    fn carry_out(&self, hands: &mut StepContext<'_>);

    /// What a person can do with it to what is chosen on the screen.
    fn offers(_on: &Chosen) -> Vec<Offer> {
        Vec::new()
    }
}

/// How something that happens to the cluster is told.
#[derive(Debug)]
pub struct Telling {
    /// Its name in traces.
    pub name: &'static str,
    /// What it does to whom it touches.
    pub effect: FaultEffect,
    /// The sentence, with `{target}`.
    pub text: LocalizedText,
}

/// Does a step begin or end something that lasts?
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect {
    /// Neither.
    Once,
    /// It begins something.
    Begins {
        /// What: `crash`, `partition`, ….
        what: &'static str,
        /// Of whom; empty when it has no name.
        whom: String,
        /// How long, when it ends by itself.
        lasting: Option<Duration>,
    },
    /// It ends something.
    Ends {
        /// What.
        what: &'static str,
        /// Of whom; empty means all.
        whom: String,
    },
}
