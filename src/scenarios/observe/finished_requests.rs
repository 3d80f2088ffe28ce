//! Passes a request that a client has finished to the observers of requests.

use crate::cluster::Cluster;
use crate::kernel::NoteRecord;
use crate::wire::Note;
use crate::wire::observer_notes::RequestNote;

use super::Observation;
use super::invalidation_journal::{FinishedRequest, JournalEntry};
use super::service_requests_per_second::is_node_local;

impl Observation {
    pub(super) fn record_request(
        &mut self,
        world: &Cluster,
        record: &NoteRecord<Note>,
        request: &RequestNote,
    ) {
        self.request_rate.record_request(record.at, request, (&self.model, &self.directory));
        self.client_requests.record_request(record.at, request);
        let is_node_local =
            request.lost.is_none() && is_node_local(request, &self.model, &self.directory);
        let cpu_wait = self.cpu_waits.take(record.actor, request);
        let finished = FinishedRequest::new(record.at, request, is_node_local, cpu_wait);
        self.journal.push(JournalEntry::Request(finished));

        if is_node_local {
            self.metrics.record_node_local_request(request);
        }
        if request.keeps
            && let Some(pod) = &request.pod
        {
            self.disks.record_order((world, &self.model), pod);
        }
    }
}
