//! How much the components put into their notes for observers.

use super::message_dispatch::Cluster;

impl Cluster {
    /// Leaves out of notes what only the dashboard shows: the stages of a call, the fields that admission
    /// has set, and each plugin's score for each node. The run and its facts stay the same.
    #[doc(hidden)]
    pub fn shorten_notes(&mut self) {
        self.api_servers.iter_mut().for_each(|server| server.describes_calls = false);
        self.schedulers.iter_mut().for_each(|scheduler| scheduler.describes_scores = false);
    }
}
