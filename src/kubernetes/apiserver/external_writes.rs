//! Serves writes from clients outside the simulation, on the same path as every other write.

use std::sync::Arc;

use crate::api::Object;
use crate::kernel::Slot;
use crate::wire::Cx;
use crate::wire::api::{ApiCall, ApiOk, Status};
use crate::wire::external_writes::{ExternalResult, ExternalWrite};
use crate::wire::observer_notes::AdmissionNotice;

use super::actor::ApiServer;
use super::admission::{PluginTrace, WebhookCall};
use super::in_flight_requests::InFlightRequest;
use super::registry::{self, RegistryEnv, WriteOutcome};

/// The maximum number of stored results that external clients have not retrieved. Results accumulate when
/// clients time out.
const RESULTS_MAX: usize = 1_024;

impl ApiServer {
    pub(super) fn handle_external_write(&mut self, cx: &mut Cx<'_>, write: Arc<ExternalWrite>) {
        let mut call =
            InFlightRequest::new(cx, Some(Slot::OUTSIDE), Box::new(write.request.clone()));
        call.external = Some(write);
        self.run_filters(cx, call);
    }

    /// Keeps the response to an external write until the client collects it.
    pub(super) fn store_result(&mut self, call: &InFlightRequest, result: Result<ApiOk, Status>) {
        let warning = |notice: &AdmissionNotice| {
            if let AdmissionNotice::Warning(text) = notice { Some(text.clone()) } else { None }
        };
        let uncalled =
            call.side_effects.webhook_calls.iter().filter_map(WebhookCall::uncalled_warning);
        let warnings = call.notices().filter_map(warning).chain(uncalled).collect();
        let result = ExternalResult { result, warnings, is_stored: call.version != 0 };
        self.external_results.insert(call.request.id, result);
        if self.external_results.len() > RESULTS_MAX {
            self.external_results.pop_first();
        }
    }

    /// The response to an external write, if it is available.
    pub fn result(&self, id: u64) -> Option<&ExternalResult> {
        self.external_results.get(&id)
    }

    /// Collects the response to an external write.
    pub fn take_result(&mut self, id: u64) -> Option<ExternalResult> {
        self.external_results.remove(&id)
    }
}

impl InFlightRequest {
    pub(super) fn is_dry_run(&self) -> bool {
        self.external.as_ref().is_some_and(|write| write.dry_run)
    }

    /// The subresource name that is passed to admission. `ephemeralcontainers` is a special case, because
    /// such a write is represented internally as an update of the whole pod.
    pub(super) fn admission_subresource(&self) -> &'static str {
        match self.request.spelled {
            Some((_, registry::EPHEMERAL_CONTAINERS)) => registry::EPHEMERAL_CONTAINERS,
            Some(_) | None => self.request.call.subresource(),
        }
    }

    /// Returns an empty plugin trace if an observer or external client needs one. External clients get their
    /// warnings from it.
    pub(super) fn new_plugin_trace(&self, cx: &Cx<'_>) -> PluginTrace {
        (cx.tells_details() || self.external.is_some()).then(Vec::new)
    }

    /// Computes the effect of this request on the stored object.
    pub(super) fn compute_outcome(
        &mut self,
        env: &mut RegistryEnv<'_>,
        current: Option<&Object>,
    ) -> Result<WriteOutcome, Status> {
        if let (Some(write), Some(current)) = (&self.external, current)
            && let Some(updated) = &write.updated
        {
            let desired = updated.updated(current, env.now)?;
            let subresource = self.admission_subresource();
            if let ApiCall::Update { object, part } = &mut self.request.call {
                *object = desired;
                if subresource == registry::EPHEMERAL_CONTAINERS {
                    return registry::update_ephemeral_containers(current, object);
                }
                return registry::update_external(
                    current,
                    object,
                    *part,
                    write.includes_status,
                    env.tolerations,
                );
            }
            if matches!(self.request.call, ApiCall::Bind { .. }) {
                return registry::apply_change(env, &self.request.call, Some(&desired));
            }
        }
        registry::apply_change(env, &self.request.call, current)
    }
}
