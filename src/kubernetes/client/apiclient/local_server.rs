//! Client methods that let the leader elector switch to the API server on its own machine.

use crate::kernel::Slot;
use crate::wire::Cx;

use super::super::leader_election::LeaderInput;
use super::{ApiClient, CallOrigin, Incoming};

impl<T: Clone + std::fmt::Debug> ApiClient<T> {
    /// The API server to which the client is connected or connecting.
    pub(in super::super) const fn chosen_server(&self) -> Option<Slot> {
        self.connection.chosen_server()
    }

    /// Reconnects to `server`, bypassing the load balancer until the process exits. The elector's call is
    /// dropped, and other in-flight calls fail with `ConnectionLost`.
    pub(in super::super) fn move_to_server(&mut self, cx: &mut Cx<'_>, server: Slot) {
        self.connection.pin(server);
        self.on_connection_lost(cx);
        self.unlimited.retain(|waiting| !matches!(waiting.origin, CallOrigin::Leader));
        self.incoming.retain(|input| !matches!(input, Incoming::Leader(LeaderInput::Answer(_))));
    }

    /// Pings the server if the connection is idle, because without a watch or request a server failure would
    /// go undetected. Returns whether the connection was idle.
    pub(in super::super) fn ping_if_idle(&mut self, cx: &mut Cx<'_>) -> bool {
        let is_idle = !self.is_expecting_traffic();
        if is_idle {
            self.connection.ping(cx);
        }
        is_idle
    }

    pub(in super::super) const fn awaits_pong(&self) -> bool {
        self.connection.awaits_pong()
    }
}
