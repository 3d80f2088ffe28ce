//! The step that runs `kubectl create job --from=cronjob/…`.

use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::scalar_types::ObjectRef;
use crate::simulation_texts::LocalizedText;
use crate::steps::{OfferedAction, SelectedTarget, StepAction};
use crate::syntax_tree::spanned::Spanned;
use crate::wire::kubectl_messages::KubectlCommand;

/// `create_job("cronjob/nightly")`: runs the CronJob once, immediately, as the Job `nightly-manual`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct CreateJob {
    /// The CronJob.
    pub from: Spanned<ObjectRef>,
}

impl StepAction for CreateJob {
    const NAME: LocalizedText = LocalizedText { tr: "işi elle başlatma", en: "create job" };
    const NEEDS_OBJECTS: bool = true;

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        check.object(&self.from);
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        cx.type_for_each(&self.from.value, |_, key| KubectlCommand::CreateJob { from: key });
    }

    fn offers(selection: &SelectedTarget) -> Vec<OfferedAction> {
        let SelectedTarget::Object(object) = selection else { return Vec::new() };
        if !object.starts_with("cronjob/") {
            return Vec::new();
        }
        let source = format!("create_job(\"{object}\")");
        vec![OfferedAction::new(
            "işini şimdi başlat (create job)",
            "do its work now (create job)",
            source,
        )]
    }
}
