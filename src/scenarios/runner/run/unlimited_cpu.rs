//! Turns off the sharing of the nodes' CPU, for test loads that are not meant to test the size of the cluster.

use super::Run;

impl Run {
    /// Lets every container use its CPU limit from now on, however full its node is.
    #[doc(hidden)]
    pub fn disable_cpu_sharing(&mut self) {
        self.sim.world_mut().disable_cpu_sharing();
    }
}
