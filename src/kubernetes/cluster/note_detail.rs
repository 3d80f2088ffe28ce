//! Controls how much detail components report to observers.

use super::message_dispatch::Cluster;

impl Cluster {
    /// Omits details that only the dashboard shows: request stages, fields set by admission, and per-plugin
    /// node scores. The run and its facts are unaffected.
    pub fn reduce_note_detail(&mut self) {
        self.api_servers.iter_mut().for_each(|server| server.describes_calls = false);
        self.schedulers.iter_mut().for_each(|scheduler| scheduler.describes_scores = false);
    }
}
