//! An expectation that checks a built-in Kubernetes guarantee, which must hold for any workload.

use serde::Deserialize;

use super::ExpectationSpec;
use crate::check::ScenarioChecker;
use crate::scalar_types::Duration;
use crate::simulation_texts::LocalizedText;
use crate::simulation_texts::diagnostics::unknown_names::UNKNOWN_GUARANTEE;
use crate::syntax_tree::spanned::Spanned;

/// Expects a Kubernetes guarantee to hold, for example `guarantee("finalizers-honored")` or
/// `guarantee("replicas-converged", from: "5m")`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[non_exhaustive]
pub struct Guarantee {
    /// The name of a [`Property`].
    pub name: Spanned<String>,
    /// The start of the window. Default: the start of the run.
    #[serde(default)]
    pub from: Spanned<Duration>,
    /// The end of the window. Default: the end of the run.
    #[serde(default)]
    pub until: Option<Spanned<Duration>>,
    /// A human-readable description.
    #[serde(default)]
    pub note: String,
}

macro_rules! properties {
    ($($variant:ident $name:literal { tr: $tr:literal, en: $en:literal })+) => {
        /// A property that a [`Guarantee`] can check.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Property {
            $(#[doc = $en] $variant,)+
        }

        impl Property {
            /// All properties, in the order in which the manual lists them.
            pub const ALL: &[Property] = &[$(Property::$variant),+];

            /// The stable name used in scenarios.
            pub const fn name(self) -> &'static str {
                match self { $(Property::$variant => $name,)+ }
            }

            /// A description of the property, as a clause.
            pub const fn text(self) -> LocalizedText {
                match self { $(Property::$variant => LocalizedText { tr: $tr, en: $en },)+ }
            }
        }
    };
}

properties! {
    NodeNotOvercommitted "node-not-overcommitted" {
        tr: "bir düğümde çalışan podların talepleri, düğümün ayırabildiği kaynağı hiç aşmaz",
        en: "the pods that run on a node never request more than it can allocate"
    }
    OnePodPerOrdinal "one-pod-per-ordinal" {
        tr: "zorla silme olmadıkça bir StatefulSet'in her sıra numarası için en çok bir pod çalışır",
        en: "at most one pod runs for each ordinal of a StatefulSet, unless a deletion was forced"
    }
    BudgetsHonored "budgets-honored" {
        tr: "tahliyeler kesinti bütçesini aşmaz",
        en: "evictions stay within the disruption budget"
    }
    FinalizersHonored "finalizers-honored" {
        tr: "finalizer'ı kaldırılmayan nesne silinmez",
        en: "an object stays until its finalizer is removed"
    }
    NoSurplusPods "no-surplus-pods" {
        tr: "hiçbir ReplicaSet istenenden fazla pod yaratmaz",
        en: "no ReplicaSet creates more pods than it wants"
    }
    ReplicasConverged "replicas-converged" {
        tr: "her iş yükünde tam istenen sayıda pod çalışır ve geride kalıntı olmaz",
        en: "every workload runs exactly the pods that it wants, and nothing is left over"
    }
    EndpointsConverged "endpoints-converged" {
        tr: "her servisin uçları ve düğümlerdeki kuralları tam olarak hazır podlarını gösterir",
        en: "the endpoints of every Service, and its rules on every node, are exactly its ready pods"
    }
}

impl Guarantee {
    /// The named property. Always `Some` once the scenario has been checked.
    pub fn property(&self) -> Option<Property> {
        Property::ALL.iter().copied().find(|property| property.name() == self.name.value)
    }
}

impl ExpectationSpec for Guarantee {
    fn check(&self, check: &mut ScenarioChecker<'_>) {
        if self.property().is_none() {
            let candidates = Property::ALL.iter().map(|property| property.name());
            check.report_unknown_name(
                &UNKNOWN_GUARANTEE,
                (&self.name.value, self.name.span),
                candidates,
            );
        }
        check.window(&self.from, self.until.as_ref().map(|until| (until, false)));
    }

    fn note(&self) -> &str {
        &self.note
    }

    fn begins(&self) -> Duration {
        self.from.value
    }
}
