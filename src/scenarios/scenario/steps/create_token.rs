//! The step that creates a service account token and uses it for later calls.

use serde::Deserialize;

use crate::api::{ObjectKey, Str};
use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::scalar_types::{Duration, ObjectRef};
use crate::simulation_texts::LocalizedText;
use crate::steps::StepAction;
use crate::syntax_tree::spanned::Spanned;
use crate::wire::credentials::TokenRequest;
use crate::wire::kubectl_messages::KubectlCommand;

/// `create_token("serviceaccount/shop/robot", duration: "10m")`: requests a token for the account and uses it
/// for later commands until it expires. The current user needs permission to create it.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct CreateToken {
    /// The service account.
    pub of: Spanned<ObjectRef>,
    /// `--duration`: the token's lifetime. Range: at least 10 min. Default: 1 h.
    #[serde(default)]
    pub duration: Option<Duration>,
    /// `--audience`: the intended audiences. Default: the API server.
    #[serde(default)]
    pub audience: Vec<String>,
    /// `--bound-object-name`: the pod that the token is bound to. Default: none.
    #[serde(default)]
    pub pod: Option<String>,
}

impl StepAction for CreateToken {
    const NAME: LocalizedText = LocalizedText { tr: "jeton alma", en: "create token" };
    const NEEDS_OBJECTS: bool = true;

    fn target_text(&self) -> String {
        self.of.value.to_string()
    }

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        check.service_account(&self.of);
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        let ObjectRef { namespace, name, .. } = &self.of.value;
        let request = TokenRequest {
            audiences: self.audience.iter().map(|audience| audience.as_str().into()).collect(),
            lifetime: self.duration.map(|duration| duration.0),
            pod: self.pod.as_deref().map(Str::from),
        };
        let account = ObjectKey::new(namespace.as_str(), name.as_str());
        cx.types(KubectlCommand::CreateToken { account, request });
    }
}
