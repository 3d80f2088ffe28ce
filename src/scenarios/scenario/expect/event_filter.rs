//! A filter that selects Kubernetes Events.

use serde::Deserialize;

use crate::api::EventType;
use crate::check::ScenarioChecker;
use crate::scalar_types::ObjectRef;
use crate::syntax_tree::spanned::Spanned;

/// Selects Events by reason, object, type and message. Unset fields match anything.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default)]
pub struct EventFilter {
    /// The reason, such as `Scheduled`.
    pub reason: Option<Spanned<String>>,
    /// The involved object, such as `"pod/frontend-*"`.
    pub about: Option<Spanned<ObjectRef>>,
    /// `Normal` or `Warning`.
    pub kind: Option<EventType>,
    /// A substring of the message.
    pub contains: Option<String>,
}

impl EventFilter {
    pub(super) fn check(&self, check: &mut ScenarioChecker<'_>) {
        if let Some(reason) = &self.reason {
            check.reason(reason);
        }
        if let Some(object) = &self.about {
            check.object(object);
        }
    }
}
