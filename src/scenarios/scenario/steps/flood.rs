//! The step in which a client floods the API servers with requests.

use serde::Deserialize;

use crate::api::Kind;
use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::scalar_types::{Duration, ObjectRef};
use crate::simulation_texts::LocalizedText;
use crate::steps::StepAction;
use crate::syntax_tree::spanned::Spanned;
use crate::wire::kubectl_messages::{self, KubectlCommand};

/// `flood(by: "serviceaccount/reports/robot", list: "pods", at_once: 400, duration: "3m")`: a client with
/// this account lists all objects of a kind in a loop. It retries when it is throttled or denied.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "Flood")]
pub struct FloodApiServer {
    /// The client's service account, subject to RBAC.
    pub by: Spanned<ObjectRef>,
    /// The resource to list, such as `pods`.
    pub list: Spanned<String>,
    /// The number of concurrent list requests. Range: 1 ..= 65,535.
    pub at_once: u16,
    /// How long the flood lasts.
    pub duration: Duration,
}

impl StepAction for FloodApiServer {
    const NAME: LocalizedText = LocalizedText { tr: "istek yağmuru", en: "flood" };
    const NEEDS_OBJECTS: bool = true;

    fn target_text(&self) -> String {
        self.by.value.to_string()
    }

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        check.service_account(&self.by);
        check.kind(&self.list);
        if self.at_once == 0 {
            check.does_nothing("at_once");
        }
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        let ObjectRef { namespace, name, .. } = &self.by.value;
        cx.types(KubectlCommand::Flood(kubectl_messages::ListFlood {
            user: format!("system:serviceaccount:{namespace}:{name}").into(),
            kind: self.list.value.parse().unwrap_or(Kind::Pod),
            at_once: u32::from(self.at_once),
            lasting: self.duration.0,
        }));
    }
}
