//! The step that runs `kubectl create job --from=cronjob/…`.

use serde::Deserialize;

use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::scalar_types::ObjectRef;
use crate::scenario::steps::{Act, Chosen, Offer};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::LocalizedText;
use crate::wire::kubectl_messages::KubectlCommand;

/// `create_job("cronjob/nightly")`: the work of tonight is done now, once. The Job is called
/// `nightly-manual`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct CreateJob {
    /// The CronJob.
    pub from: Spanned<ObjectRef>,
}

impl Act for CreateJob {
    const NAME: LocalizedText = LocalizedText { tr: "işi elle başlatma", en: "create job" };
    const OF_OBJECTS: bool = true;

    fn check(&self, check: &mut Check<'_>) {
        check.object(&self.from);
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        hands.type_for_each(&self.from.value, |_, key| KubectlCommand::CreateJob { from: key });
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let Chosen::Object(object) = on else { return Vec::new() };
        if !object.starts_with("cronjob/") {
            return Vec::new();
        }
        let words = format!("create_job(\"{object}\")");
        vec![Offer::new("işini şimdi başlat (create job)", "do its work now (create job)", words)]
    }
}
