//! `DefaultBinder`: posts a Binding to the API server.
//!
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/defaultbinder.

use crate::api::{Pod, Str};
use crate::wire::api::ApiCall;

/// The request that binds `pod` to `node`.
pub fn binding(pod: &Pod, node: &Str) -> ApiCall {
    ApiCall::Bind { pod: pod.metadata.key(), uid: pod.metadata.uid, node: node.clone() }
}
