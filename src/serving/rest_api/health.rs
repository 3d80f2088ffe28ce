//! The endpoints `/healthz`, `/livez` and `/readyz`.

use prova_apimachinery::message::Response;

use crate::resource_routing::QueryParams;
use crate::{RestContext, api_server_reachability, status_responses};

/// Serves a health endpoint, or the single check selected by `path`.
///
/// Simplified: only `ping` and the checks that can fail in a simulation are implemented.
/// Source: kubernetes/apiserver:pkg/server/healthz/healthz.go `handleRootHealth`.
pub(crate) fn serve_health(
    env: RestContext<'_>,
    endpoint: &str,
    path: &[&str],
    query: &QueryParams,
) -> Result<Response, Response> {
    let has_quorum = api_server_reachability::has_quorum(env);
    let mut checks = vec![("ping", true), ("etcd", has_quorum)];
    if endpoint == "readyz" {
        checks.push(("etcd-readiness", has_quorum));
        checks.push(("informer-sync", api_server_reachability::is_ready(env)));
    }
    if !path.is_empty() {
        let check = checks.iter().find(|(name, _)| path == [*name]);
        return match check.ok_or_else(status_responses::no_such_page)? {
            (_, true) => Ok(status_responses::text_response(200, "ok")),
            (name, false) => Err(status_responses::text_response(
                500,
                format!("internal server error: {name} failed\n"),
            )),
        };
    }
    let (mut report, mut is_healthy) = (String::new(), true);
    for (name, passes) in checks {
        let is_excluded = query.get_all("exclude").any(|excluded| excluded == name);
        is_healthy &= passes || is_excluded;
        report += &match (is_excluded, passes) {
            (true, _) => format!("[+]{name} excluded: ok\n"),
            (false, true) => format!("[+]{name} ok\n"),
            (false, false) => format!("[-]{name} failed: reason withheld\n"),
        };
    }
    match (is_healthy, query.get("verbose")) {
        (true, None) => Ok(status_responses::text_response(200, "ok")),
        (true, Some(_)) => {
            Ok(status_responses::text_response(200, format!("{report}{endpoint} check passed\n")))
        }
        (false, _) => {
            Err(status_responses::text_response(500, format!("{report}{endpoint} check failed\n")))
        }
    }
}
