//! The store's lease operations.

use super::Store;
use super::shared_key_versions::Step;
use super::write::WriteTxn;
use crate::kernel::{Chunks, SimTime};
use crate::wire::etcd::{
    EtcdResponse, EtcdResult, Key, LeaseGrantResponse, LeaseId, LeaseLeasesResponse,
    LeaseTimeToLiveRequest, LeaseTimeToLiveResponse, ResponseHeader,
};

impl Store {
    pub(super) fn lease_grant(&mut self, id: LeaseId, ttl: i64, now: SimTime) -> EtcdResult {
        let ttl = self.lessor.grant(id, ttl, now)?;
        Ok(EtcdResponse::LeaseGrant(LeaseGrantResponse {
            header: ResponseHeader::at(self.revision),
            id,
            ttl,
        }))
    }

    /// Ends a lease: all its keys go in one revision, in key order.
    pub(super) fn lease_revoke(&mut self, id: LeaseId) -> Step {
        if let Err(error) = self.lessor.revoke(id) {
            return Step::quiet(Err(error));
        }
        let keys = self.lease_keys(id);
        self.versions.held.remove(&id);
        let mut write = WriteTxn::new(self);
        write.delete_keys(keys);
        let events = write.finish();
        let header = ResponseHeader::at(self.revision);
        Step::new(Ok(EtcdResponse::LeaseRevoke(header)), events)
    }

    /// The keys that a lease holds, in order.
    fn lease_keys(&self, id: LeaseId) -> Vec<Key> {
        let held = self.versions.held.get(&id).into_iter().flat_map(Chunks::iter);
        let holds = |key: &&Key| self.get(key).is_some_and(|kv| kv.lease == id);
        let mut keys: Vec<Key> = held.filter(holds).cloned().collect();
        keys.sort_unstable();
        keys.dedup();
        keys
    }

    /// How long a lease still lives, by this member's clock. Only the leader's answer counts.
    #[must_use]
    pub fn lease_time_to_live(
        &self,
        request: LeaseTimeToLiveRequest,
        now: SimTime,
    ) -> LeaseTimeToLiveResponse {
        let header = ResponseHeader::at(self.revision);
        let unknown = LeaseTimeToLiveResponse {
            header,
            id: request.id,
            ttl: -1,
            granted_ttl: 0,
            keys: Vec::new(),
        };
        self.lessor.get(request.id).map_or(unknown, |lease| LeaseTimeToLiveResponse {
            header,
            id: request.id,
            ttl: lease.remaining(now),
            granted_ttl: lease.ttl(),
            keys: if request.keys { self.lease_keys(request.id) } else { Vec::new() },
        })
    }

    /// All leases, the first to end first.
    #[must_use]
    pub fn lease_leases(&self) -> LeaseLeasesResponse {
        LeaseLeasesResponse {
            header: ResponseHeader::at(self.revision),
            leases: self.lessor.by_expiry(),
        }
    }
}
