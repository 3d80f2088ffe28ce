//! The step in which a client floods the API servers with requests.

use serde::Deserialize;

use crate::api::Kind;
use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::scalar_types::{Duration, ObjectRef};
use crate::scenario::steps::Act;
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::LocalizedText;
use crate::wire::kubectl_messages::{self, KubectlCommand};

/// `flood(by: "serviceaccount/reports/robot", list: "pods", at_once: 400, duration: "3m")`: a program with this
/// account lists all objects of a kind, and as soon as it has them, again. It comes again when the server
/// sends it away, and asks on when it is refused.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Flood {
    /// The program's service account; what it may do, roles say.
    pub by: Spanned<ObjectRef>,
    /// What it lists, as kubectl names it: `pods`.
    pub list: Spanned<String>,
    /// How many lists are under way at one time. Range: 1 ..= 65,535.
    pub at_once: u16,
    /// For how long.
    pub duration: Duration,
}

impl Act for Flood {
    const NAME: LocalizedText = LocalizedText { tr: "istek yağmuru", en: "flood" };
    const OF_OBJECTS: bool = true;

    fn whom(&self) -> String {
        self.by.value.to_string()
    }

    fn check(&self, check: &mut Check<'_>) {
        check.service_account(&self.by);
        check.kind(&self.list);
        if self.at_once == 0 {
            check.does_nothing("at_once");
        }
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let ObjectRef { namespace, name, .. } = &self.by.value;
        hands.types(KubectlCommand::Flood(kubectl_messages::ListFlood {
            user: format!("system:serviceaccount:{namespace}:{name}").into(),
            kind: self.list.value.parse().unwrap_or(Kind::Pod),
            at_once: u32::from(self.at_once),
            lasting: self.duration.0,
        }));
    }
}
