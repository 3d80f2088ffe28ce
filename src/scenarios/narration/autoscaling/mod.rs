//! The decisions of a HorizontalPodAutoscaler and the load behind them, read from a run.
//!
//! Every measured value and replica count comes from the status that the controller wrote, so the
//! chart, the causal chain and `kubectl describe hpa` agree.
//!
//! | File | Contents |
//! |---|---|
//! | `metric` | a metric's target and measured value |
//! | `decision` | the calculation and limits behind a status update |
//! | `other_workloads` | the workloads besides the target that are measured |
//! | `load` | the request rate over time |
//! | `formula` | the formula as terms, and the units of its values |
//! | `sentences` | text descriptions of decisions |
//! | `causes` | the decision, the metric and the load behind a rescale |

mod causes;
mod decision;
mod formula;
mod load;
mod metric;
mod other_workloads;
mod sentences;

pub use causes::{decision_behind, describe_decision};
pub use decision::{ScalingDecision, ScalingLimit, decision_history};
pub use formula::{FormulaTerm, ScalingFormula, ValueUnit};
pub use load::ClientLoad;
pub use metric::MetricReading;
pub(crate) use other_workloads::describe_other_workloads;

use crate::api::{HorizontalPodAutoscaler, Kind, ObjectKey};

pub fn scale_target(scaler: &HorizontalPodAutoscaler) -> (Kind, ObjectKey) {
    let target = &scaler.spec.scale_target_ref;
    (target.kind, ObjectKey::new(scaler.metadata.namespace.clone(), target.name.clone()))
}
