//! Subresources, as URL paths and RBAC rules spell them.

use crate::api::Kind;

use super::api::{ApiCall, Part, Patch};

impl Patch {
    /// Which part of the object it changes.
    #[must_use]
    pub const fn part(&self) -> Part {
        match self {
            Patch::Status(_) | Patch::Conditions(_) | Patch::Unscheduled { .. } => Part::Status,
            Patch::Scale(_) => Part::Scale,
            Patch::RemoveFinalizers(_) => Part::Finalize,
            Patch::Resize { .. } => Part::Resize,
            Patch::Merge(_)
            | Patch::Taints { .. }
            | Patch::Labels(_)
            | Patch::Annotations(_)
            | Patch::Unschedulable(_)
            | Patch::Owner { .. } => Part::Main,
        }
    }
}

impl ApiCall {
    /// Whether the answer shows the object; a subresource that is made answers only that it is done.
    #[must_use]
    pub const fn shows_object(&self) -> bool {
        !matches!(self, ApiCall::Bind { .. } | ApiCall::Evict { .. } | ApiCall::Token { .. })
    }

    /// The subresource it is about; empty for the object itself.
    #[must_use]
    pub fn subresource(&self) -> &'static str {
        let part = match self {
            ApiCall::Bind { .. } => return "binding",
            ApiCall::Evict { .. } => return "eviction",
            ApiCall::Token { .. } => return "token",
            ApiCall::Update { part, .. } => *part,
            ApiCall::Patch { patch, .. } => patch.part(),
            ApiCall::Get { .. }
            | ApiCall::List { .. }
            | ApiCall::Create { .. }
            | ApiCall::Delete { .. } => Part::Main,
        };
        match part {
            Part::Main => "",
            Part::Status => "status",
            Part::Scale => "scale",
            Part::Finalize
                if self.kind() == Kind::Namespace && matches!(self, ApiCall::Update { .. }) =>
            {
                "finalize"
            }
            // The finalizers in the metadata are fields like any other.
            Part::Finalize => "",
            Part::Resize => "resize",
        }
    }
}

impl super::api::ApiRequest {
    /// Its verb and its subresource, as the authorizers see them.
    #[must_use]
    pub fn spelling(&self) -> super::api::Spelling {
        self.spelled.unwrap_or_else(|| (self.call.verb(), self.call.subresource()))
    }
}
