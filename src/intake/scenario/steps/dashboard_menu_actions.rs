//! The actions that steps offer for the item selected in the dashboard.

use crate::kernel::ActorState;
use crate::texts::LocalizedText;

/// What is chosen, in the words that a scenario uses for it.
#[derive(Clone, Debug)]
pub enum Chosen {
    /// A worker machine.
    Node {
        /// Its name.
        name: String,
        /// Whether it is up.
        state: ActorState,
        /// Whether it takes no new pods.
        cordoned: bool,
    },
    /// One process: `apiserver(1)`, `kubelet("n2")`.
    Process {
        /// Its target.
        target: String,
        /// Whether it is up.
        state: ActorState,
    },
    /// A member of etcd.
    Member {
        /// Its number, from 1.
        number: u32,
        /// How many members there are.
        of: u32,
        /// Whether it is up.
        state: ActorState,
    },
    /// A pod.
    Pod {
        /// `pod/web-1`.
        object: String,
        /// The machine on which it runs.
        node: Option<String>,
    },
    /// A Deployment.
    Deployment {
        /// `deployment/web`.
        object: String,
        /// How many replicas it wants.
        replicas: i32,
        /// The image of its first container.
        image: String,
    },
    /// Any other object.
    Object(String),
}

impl Chosen {
    /// The target that is this very machine or process, and whether it is up.
    pub fn target(&self) -> Option<(String, ActorState)> {
        match self {
            Chosen::Node { name, state, .. } => Some((format!("node(\"{name}\")"), *state)),
            Chosen::Process { target, state } => Some((target.clone(), *state)),
            Chosen::Member { number, state, .. } => Some((format!("etcd({number})"), *state)),
            Chosen::Pod { .. } | Chosen::Deployment { .. } | Chosen::Object(_) => None,
        }
    }

    /// The same when it is in this state.
    pub fn target_in(&self, wanted: ActorState) -> Option<String> {
        self.target().filter(|(_, state)| *state == wanted).map(|(target, _)| target)
    }

    /// The object that it is; machines and processes are none here.
    pub fn object(&self) -> Option<&str> {
        match self {
            Chosen::Pod { object, .. }
            | Chosen::Deployment { object, .. }
            | Chosen::Object(object) => Some(object),
            Chosen::Node { .. } | Chosen::Process { .. } | Chosen::Member { .. } => None,
        }
    }
}

/// One thing that can be done.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Offer {
    /// What it is, for people.
    pub text: LocalizedText,
    /// The same in a scenario's words.
    pub words: String,
    /// Whether a person shall look over the words first: a number or a name is only a guess.
    pub open: bool,
}

impl Offer {
    /// Something that is done as it stands.
    pub fn new(tr: &'static str, en: &'static str, words: String) -> Offer {
        Offer { text: LocalizedText { tr, en }, words, open: false }
    }

    /// Something whose words a person finishes.
    pub fn open(tr: &'static str, en: &'static str, words: String) -> Offer {
        Offer { open: true, ..Offer::new(tr, en, words) }
    }
}
