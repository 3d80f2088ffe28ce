//! Forecasts how long a probe or a script's request waits behind a container's backlog.
//!
//! The current rate does not tell, because a neighbor's short request lowers it for a few milliseconds only. So the
//! node's rule runs forward on a copy, without further arrivals.
//!
//! Simplified: the delay is fixed on arrival, whatever arrives later. A probe needs no CPU itself.

use crate::kernel::{SimTime, Span};
use crate::runtime::Runtime;
use crate::wire::cri::ContainerId;

use super::next_demand_change;

/// The number of changes of the shares that a forecast follows. It extrapolates the rest.
const FORECAST_STEPS: usize = 32;

impl Runtime {
    /// The time until a container has finished its queued work, if no further request arrives on the node.
    pub(in crate::runtime) fn queueing_delay(&self, id: ContainerId, now: SimTime) -> Span {
        let Some(process) = self.containers.get(&id) else { return Span::ZERO };
        let current = process.cpu().at(now);
        if !current.has_backlog() || !process.is_running() {
            return Span::ZERO;
        }

        let mut active = self.active_containers(now);
        let mut later = current;
        let mut at = now;
        for _ in 0..FORECAST_STEPS {
            self.divide_cpu(&mut active);
            at = next_demand_change(&active).unwrap_or(at);
            for container in &mut active {
                container.usage = container.usage.at(at);
                if container.id == id {
                    later = container.usage;
                }
            }
            if !later.has_backlog() {
                break;
            }
            active.retain(|container| container.usage.is_active());
        }

        // On a crowded node, the steps may cover only the part of a period in which the container still has quota.
        let forecast = current.extrapolate(&later, at.since(now)).max(current.min_queueing_delay());
        // Invariant: sleeping probes rely on this bound.
        forecast.min(current.max_queueing_delay())
    }
}
