//! The decisions of a HorizontalPodAutoscaler and the load behind them, read from a run.
//!
//! Every measured value and replica count comes from the status that the controller wrote, so the
//! chart, the causal chain and `kubectl describe hpa` agree.
//!
//! | File | Contents |
//! |---|---|
//! | `metric` | a metric's target and measured value |
//! | `decision` | the calculation and limits behind a status update |
//! | `load` | the request rate over time |
//! | `sentences` | text descriptions of decisions |
//! | `causes` | continues a causal chain from a scaled workload to the load |

mod causes;
mod decision;
mod load;
mod metric;
mod sentences;

pub use causes::{CausalLink, extend_with_scaling_causes};
pub(crate) use decision::{ScalingDecision, decision_history};
pub(crate) use load::ClientLoad;
pub(crate) use metric::MetricReading;

use crate::api::{HorizontalPodAutoscaler, Kind, ObjectKey};

pub(crate) fn scale_target(scaler: &HorizontalPodAutoscaler) -> (Kind, ObjectKey) {
    let target = &scaler.spec.scale_target_ref;
    (target.kind, ObjectKey::new(scaler.metadata.namespace.clone(), target.name.clone()))
}
