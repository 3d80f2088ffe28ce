//! The store's lease operations.

use super::MvccStore;
use super::shared_key_versions::CommandResult;
use super::write::WriteTxn;
use crate::kernel::{ChunkedList, SimTime};
use crate::wire::etcd::{
    EtcdResponse, EtcdResult, Key, LeaseGrantResponse, LeaseId, LeaseLeasesResponse,
    LeaseTimeToLiveRequest, LeaseTimeToLiveResponse, ResponseHeader,
};

impl MvccStore {
    pub(super) fn grant_lease(&mut self, id: LeaseId, ttl: i64, now: SimTime) -> EtcdResult {
        let ttl = self.lessor.grant(id, ttl, now)?;
        Ok(EtcdResponse::LeaseGrant(LeaseGrantResponse {
            header: ResponseHeader::at(self.revision),
            id,
            ttl,
        }))
    }

    /// Revokes a lease and deletes its keys in one revision, in key order.
    pub(super) fn revoke_lease(&mut self, id: LeaseId) -> CommandResult {
        if let Err(error) = self.lessor.revoke(id) {
            return CommandResult::without_events(Err(error));
        }
        let keys = self.lease_keys(id);
        self.versions.lease_keys.remove(&id);
        let mut write = WriteTxn::new(self);
        write.delete_keys(keys);
        let events = write.finish();
        let header = ResponseHeader::at(self.revision);
        CommandResult::new(Ok(EtcdResponse::LeaseRevoke(header)), events)
    }

    /// The keys attached to a lease, sorted.
    fn lease_keys(&self, id: LeaseId) -> Vec<Key> {
        let attached = self.versions.lease_keys.get(&id).into_iter().flat_map(ChunkedList::iter);
        let is_attached = |key: &&Key| self.get(key).is_some_and(|kv| kv.lease == id);
        let mut keys: Vec<Key> = attached.filter(is_attached).cloned().collect();
        keys.sort_unstable();
        keys.dedup();
        keys
    }

    /// A lease's remaining TTL by this member's clock. Accurate only on the leader.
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

    /// All leases, earliest expiry first.
    pub fn lease_leases(&self) -> LeaseLeasesResponse {
        LeaseLeasesResponse {
            header: ResponseHeader::at(self.revision),
            leases: self.lessor.by_expiry(),
        }
    }
}
