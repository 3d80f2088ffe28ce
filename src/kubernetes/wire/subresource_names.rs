//! The names of subresources in URL paths and RBAC rules.

use prova_api::Kind;

use super::api::{ApiCall, ObjectPart, Patch};

impl Patch {
    /// The subresource that the patch modifies.
    pub const fn part(&self) -> ObjectPart {
        match self {
            Patch::Status(_) | Patch::Conditions(_) | Patch::Unscheduled { .. } => {
                ObjectPart::Status
            }
            Patch::Scale(_) => ObjectPart::Scale,
            Patch::RemoveFinalizers(_) => ObjectPart::Finalize,
            Patch::Resize { .. } => ObjectPart::Resize,
            Patch::Merge(_)
            | Patch::Taints { .. }
            | Patch::Labels(_)
            | Patch::Annotations(_)
            | Patch::Unschedulable(_)
            | Patch::Owner { .. } => ObjectPart::Main,
        }
    }
}

impl ApiCall {
    /// Whether the response contains the object. Creating a subresource returns only a status.
    pub const fn shows_object(&self) -> bool {
        !matches!(self, ApiCall::Bind { .. } | ApiCall::Evict { .. } | ApiCall::Token { .. })
    }

    /// The target subresource; empty for the object itself.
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
            | ApiCall::Delete { .. } => ObjectPart::Main,
        };
        match part {
            ObjectPart::Main => "",
            ObjectPart::Status => "status",
            ObjectPart::Scale => "scale",
            ObjectPart::Finalize
                if self.kind() == Kind::Namespace && matches!(self, ApiCall::Update { .. }) =>
            {
                "finalize"
            }
            // `metadata.finalizers` is an ordinary field, so updating it does not involve a subresource.
            ObjectPart::Finalize => "",
            ObjectPart::Resize => "resize",
        }
    }
}

impl super::api::ApiRequest {
    /// The verb and subresource used for authorization.
    #[must_use]
    pub fn spelling(&self) -> super::api::VerbAndSubresource {
        self.spelled.unwrap_or_else(|| (self.call.verb(), self.call.subresource()))
    }
}
