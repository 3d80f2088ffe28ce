//! Identifies the messages that begin and end a call to an API server, or from there to etcd.

use crate::wire::Msg;
use crate::wire::api::ApiReply;
use crate::wire::apiserver_messages::ApiServerIn;
use crate::wire::etcd::{EtcdIn, EtcdReply};

/// The caller-assigned ID of the call, if the message is a request.
pub(super) fn request_id(msg: &Msg) -> Option<u64> {
    if let Msg::ApiServer(ApiServerIn::Request(call)) = msg {
        return Some(call.id);
    }
    if let Msg::Etcd(EtcdIn::Client { id, .. }) = msg { Some(*id) } else { None }
}

/// The caller-assigned ID of the call, if the message is a response.
pub(super) fn response_id(msg: &Msg) -> Option<u64> {
    if let Msg::Api(ApiReply::Response(response)) = msg {
        return Some(response.id);
    }
    if let Msg::ApiServer(ApiServerIn::Etcd(EtcdReply::Response { id, .. })) = msg {
        Some(*id)
    } else {
        None
    }
}
