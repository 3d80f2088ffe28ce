//! Names the pods that wrote files.

use crate::api::{Kind, Pod};
use crate::observe::Observation;
pub use crate::runner::written_data::*;

use super::fact_sentence::workload_of;

/// The name under which the pod that wrote a file is reported.
pub fn writer_name(observation: &Observation, pod: &Pod) -> String {
    let owner = pod.metadata.controller().filter(|owner| owner.kind != Kind::StatefulSet);
    let owner = owner.map(|owner| format!("{}/{}", owner.kind.name(), owner.name));
    workload_of(Kind::Pod, &pod.metadata.key(), owner.as_deref(), observation)
}
