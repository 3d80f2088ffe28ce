//! The actions that steps offer for the item selected in the dashboard.

use crate::kernel::ActorState;
use crate::simulation_texts::LocalizedText;

/// The selected item, identified in scenario syntax.
#[derive(Clone, Debug)]
pub enum SelectedTarget {
    /// A worker machine.
    Node {
        /// The node name.
        name: String,
        /// Whether the machine is up.
        state: ActorState,
        /// Whether the node is unschedulable.
        cordoned: bool,
    },
    /// One process: `apiserver(1)`, `kubelet("n2")`.
    Process {
        /// The process as a fault target.
        target: String,
        /// Whether the process is up.
        state: ActorState,
    },
    /// A member of etcd.
    Member {
        /// The 1-based member number.
        number: u32,
        /// The total number of members.
        of: u32,
        /// Whether the member is up.
        state: ActorState,
    },
    /// A pod.
    Pod {
        /// The pod's object reference, such as `pod/web-1`.
        object: String,
        /// The pod's node.
        node: Option<String>,
    },
    /// A Deployment.
    Deployment {
        /// The Deployment's object reference, such as `deployment/web`.
        object: String,
        /// The desired number of replicas.
        replicas: i32,
        /// The image of its first container.
        image: String,
    },
    /// Any other object.
    Object(String),
}

impl SelectedTarget {
    /// The fault target and state of the selected machine or process.
    pub fn target(&self) -> Option<(String, ActorState)> {
        match self {
            SelectedTarget::Node { name, state, .. } => Some((format!("node(\"{name}\")"), *state)),
            SelectedTarget::Process { target, state } => Some((target.clone(), *state)),
            SelectedTarget::Member { number, state, .. } => {
                Some((format!("etcd({number})"), *state))
            }
            SelectedTarget::Pod { .. }
            | SelectedTarget::Deployment { .. }
            | SelectedTarget::Object(_) => None,
        }
    }

    /// The fault target, if the selection is in the given state.
    pub fn target_in(&self, expected: ActorState) -> Option<String> {
        self.target().filter(|(_, state)| *state == expected).map(|(target, _)| target)
    }

    /// The selected object, or `None` for machines and processes.
    pub fn object(&self) -> Option<&str> {
        match self {
            SelectedTarget::Pod { object, .. }
            | SelectedTarget::Deployment { object, .. }
            | SelectedTarget::Object(object) => Some(object),
            SelectedTarget::Node { .. }
            | SelectedTarget::Process { .. }
            | SelectedTarget::Member { .. } => None,
        }
    }
}

/// An entry of the dashboard's action menu.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OfferedAction {
    /// The menu label.
    pub text: LocalizedText,
    /// The action in scenario syntax.
    pub words: String,
    /// Whether the user should edit the action first, because a number or name in it is only a suggestion.
    pub open: bool,
}

impl OfferedAction {
    /// Creates an action that runs without editing.
    pub fn new(tr: &'static str, en: &'static str, words: String) -> OfferedAction {
        OfferedAction { text: LocalizedText { tr, en }, words, open: false }
    }

    /// Creates an action that the user edits before it runs.
    pub fn open(tr: &'static str, en: &'static str, words: String) -> OfferedAction {
        OfferedAction { open: true, ..OfferedAction::new(tr, en, words) }
    }
}
