//! Fails a run without expectations for each client that loses all its requests, unless an
//! inconclusive Service may explain that. A client that stopped during an outage makes the run
//! inconclusive, because nothing shows that it would be served again.

use crate::api::Kind;
use crate::final_health::clients::has_stopped_unserved;
use crate::{ClientLosses, HostFailure, client_losses, failing_clients};

use super::check::{Check, CheckContext, Finding};
use super::expectation_subject::build_requests_expectation;
use super::{VerdictCause, VerdictStatus};

pub(super) const CHECK: Check = Check { name: "failing-clients", find };

fn find(cx: &CheckContext<'_>) -> Vec<Finding> {
    let run = cx.run;
    if run.plan().manual_deployment.is_some() {
        return Vec::new();
    }
    let exempt = &cx.health().exempt;
    let is_uncertain = cx.earlier.reasons.iter().any(|reason| {
        matches!(reason.cause, VerdictCause::Object(Kind::Service, ..) | VerdictCause::Caveat(_))
            && reason.status == VerdictStatus::Inconclusive
    });

    let mut findings = Vec::new();
    for failure in failing_clients(run) {
        let HostFailure::Client { name, .. } = &failure else { continue };
        let counts = run.seen().and_then(|seen| seen.metrics.clients.get(name));
        let clients = run.sim().world().clients().iter().map(|traffic| traffic.client());
        let is_uncertain = is_uncertain
            || (clients.filter(|client| client.name == *name))
                .flat_map(|client| client.through.iter().chain([&client.service]))
                .any(|service| exempt.contains(&(Kind::Service, service.clone())));
        let loses_all = client_losses(run, name) == Some(ClientLosses::All);
        let is_served =
            counts.is_some_and(|counts| counts.served > 0) && !has_stopped_unserved(run, name);
        if !loses_all && is_served {
            findings.push(Finding::Remark(VerdictCause::Host(failure)));
        } else if let Some(caveat) = cx.caveats.blocking(&build_requests_expectation(name)) {
            findings.push(Finding::RelevantCaveat(caveat));
            findings.push(Finding::inconclusive(VerdictCause::Host(failure)));
        } else if is_uncertain || !loses_all {
            findings.push(Finding::inconclusive(VerdictCause::Host(failure)));
        } else {
            findings.push(Finding::failure(VerdictCause::Host(failure)));
        }
    }
    findings
}
