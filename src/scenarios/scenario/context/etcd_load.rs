//! Starts a client load on etcd.

use crate::cluster::ActorRole;
use crate::kernel::EventId;
use crate::wire::etcd_load_messages::{EtcdLoadMessage, EtcdLoadSpec};
use crate::wire::kubectl_messages::KubectlIn;

use super::StepContext;

impl StepContext<'_> {
    /// Starts the etcd load clients on the simulated workstation.
    pub(crate) fn start_etcd_load(&mut self, cause: EventId, load: EtcdLoadSpec) {
        let workstation = self.world().directory().slot(ActorRole::Kubectl);
        let start = KubectlIn::EtcdLoad(EtcdLoadMessage::Start(Box::new(load)));
        self.sim.inject_because(cause, workstation, start);
    }
}
