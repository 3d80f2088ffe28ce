//! The endpoint `/version`.

use prova_apimachinery::message::Response;
use serde_json::json;

use crate::{RestContext, served_resources};

/// The value of `gitVersion`, which is also the kubelets' version.
pub(crate) fn git_version(env: RestContext<'_>) -> String {
    format!("v{}.0", env.plan.cluster.kubernetes)
}

/// Typed clients require every field, including the Go build information.
///
/// Source: kubernetes/apimachinery:pkg/version/types.go `Info`.
pub(crate) fn version_response(env: RestContext<'_>) -> Response {
    let info = json!({
        "major": "1",
        "minor": served_resources::minor_version(env).to_string(),
        "gitVersion": git_version(env),
        "gitCommit": "prova",
        "gitTreeState": "clean",
        "buildDate": "2026-01-01T00:00:00Z",
        "goVersion": "none",
        "compiler": "rustc",
        "platform": "linux/amd64",
    });
    Response::json(200, &info)
}
