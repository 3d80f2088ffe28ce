//! The subresources `log` and `exec` of pods.

use prova_protocol::message::{Request, Response};

use crate::route::Route;
use crate::{Env, Handled, status};

/// Answers an authorized request for `pods/log` or `pods/exec`.
pub(crate) fn handle(
    _env: Env<'_>,
    route: &Route,
    _request: &Request,
) -> Result<Handled, Response> {
    Err(status::not_simulated(route))
}
