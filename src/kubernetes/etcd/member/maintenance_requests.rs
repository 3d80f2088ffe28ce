//! Maintenance requests to one member: status, defragmentation, leadership transfer.
//!
//! Source: etcd-io/etcd:server/etcdserver/api/v3rpc/maintenance.go.

use super::Member;
use super::pending_requests::ReplyAddress;
use crate::raft::NodeId;
use crate::wire::Cx;
use crate::wire::etcd::{EtcdRequest, EtcdResponse, ResponseHeader, StatusResponse, member_number};

impl Member {
    pub(super) fn handle_maintenance_request(
        &mut self,
        cx: &mut Cx<'_>,
        client: ReplyAddress,
        request: &EtcdRequest,
    ) {
        if let EtcdRequest::Member(change) = request {
            self.handle_member_change(cx, client, *change);
        } else if let EtcdRequest::MoveLeader(to) = request {
            self.transfer_leadership(cx, client, NodeId(self.store.raft_id_for_host(*to)));
        } else if matches!(request, EtcdRequest::Defragment) {
            self.defragment(cx, client);
        } else {
            let status = self.status();
            self.send_response(cx, client, Ok(EtcdResponse::Status(status)));
        }
    }

    pub(super) fn reply_leadership_transferred(&mut self, cx: &mut Cx<'_>, client: ReplyAddress) {
        let header = ResponseHeader::at(self.store.revision());
        self.send_response(cx, client, Ok(EtcdResponse::MoveLeader(header)));
    }

    fn status(&self) -> StatusResponse {
        StatusResponse {
            header: ResponseHeader::at(self.store.revision()),
            db_size: self.store.db_size(),
            db_size_in_use: self.store.db_size_in_use(),
            leader: self.node.leader().map_or(0, |leader| member_number(leader.0)),
            raft_index: self.node.commit(),
            raft_applied_index: self.node.applied_index(),
            errors: self.store.alarms().copied().collect(),
        }
    }
}
