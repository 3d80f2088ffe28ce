//! Serves get and list requests from etcd, or from the watch cache when it is fresh enough.

use crate::api::Kind;
use crate::wire::Cx;
use crate::wire::api::{ApiCall, ApiOk, ListWatchScope};
use crate::wire::etcd::{EtcdRequest, KeyRange, RangeRequest, RangeResponse};

use super::actor::{ApiServer, HEALTH_KEY, has_watch_cache};
use super::in_flight_requests::{InFlightRequest, RequestState};
use super::request_handler::RequestPoll;
use super::storage::watchcache::matches_scope;
use super::storage::write_txn::{decode_object, read_request, resource_version};
use super::{etcd_keys, status_errors};

impl ApiServer {
    /// Reads from etcd, so the result includes all acknowledged writes. The exception is a kubelet reading
    /// its Node, which upstream does at resource version 0.
    pub(super) fn serve_get(
        &mut self,
        cx: &mut Cx<'_>,
        id: u64,
        call: &mut InFlightRequest,
    ) -> RequestPoll {
        let kind = call.request.call.kind();
        let cache = &self.caches[kind.index()];
        let is_node_read = kind == Kind::Node
            && call.identity.as_ref().is_some_and(|identity| identity.node_name().is_some());
        if is_node_read && let Some(entry) = cache.get(&call.key) {
            return Some(Ok(ApiOk::Object(entry.object.clone())));
        }
        call.step = RequestState::ReadObject;
        let key = self.etcd_key_for(kind, &call.key);
        self.read_etcd_key(cx, id, call, &key)
    }

    /// Serves a list from the cache. Component informers list at resource version 0 and are served
    /// immediately. Other clients wait until the cache reaches etcd's revision (consistent reads from cache).
    /// Events have no cache.
    pub(super) fn serve_list(
        &mut self,
        cx: &mut Cx<'_>,
        id: u64,
        call: &mut InFlightRequest,
    ) -> RequestPoll {
        let kind = call.request.call.kind();
        if !has_watch_cache(kind) {
            call.step = RequestState::ReadList;
            let namespace =
                list_scope(&call.request.call).and_then(|scope| scope.namespace.as_ref());
            let range = KeyRange::prefix(etcd_keys::list_prefix(kind, namespace));
            return self.send_etcd_request(
                cx,
                id,
                call,
                EtcdRequest::Range(RangeRequest::new(range)),
            );
        }
        if !self.caches[kind.index()].is_ready() {
            return Some(Err(status_errors::cache_initializing_status()));
        }
        if call.identity.as_ref().is_some_and(|identity| identity.can_read_from_cache()) {
            return Some(Ok(self.list_from_cache(call)));
        }
        call.step = RequestState::ReadRevision;
        let range = RangeRequest { count_only: true, ..read_request(&HEALTH_KEY) };
        self.send_etcd_request(cx, id, call, EtcdRequest::Range(range))
    }

    fn list_from_cache(&mut self, call: &InFlightRequest) -> ApiOk {
        let cache = &mut self.caches[call.request.call.kind().index()];
        let unscoped = ListWatchScope::default();
        let items = cache.list(list_scope(&call.request.call).unwrap_or(&unscoped));
        ApiOk::List { items, version: cache.revision }
    }

    /// Responds to a list request once the cache has reached the required revision.
    pub(super) fn on_cache_caught_up(&mut self, cx: &mut Cx<'_>, id: u64) {
        self.advance_request(cx, id, |server, _, _, call| Some(Ok(server.list_from_cache(call))));
    }

    /// Fails a list because the cache did not reach the required revision in time.
    pub(super) fn on_cache_wait_timeout(&mut self, cx: &mut Cx<'_>, id: u64, current: u64) {
        self.advance_request(cx, id, |_, _, _, call| match call.step {
            RequestState::AwaitCache(required) => {
                Some(Err(status_errors::resource_version_too_large(required, current)))
            }
            RequestState::Processing
            | RequestState::ReadObject
            | RequestState::ReadForAdmission(..)
            | RequestState::Webhooks(..)
            | RequestState::ReadList
            | RequestState::ReadRevision
            | RequestState::WritePrerequisite(_)
            | RequestState::Write(_) => None,
        });
    }

    pub(super) fn handle_range_response(
        &mut self,
        cx: &mut Cx<'_>,
        id: u64,
        call: &mut InFlightRequest,
        range: &RangeResponse,
    ) -> RequestPoll {
        let pair = range.kvs.first().map(AsRef::as_ref);
        match call.step {
            RequestState::ReadObject => self.update_from_etcd(cx, id, (call, pair)),
            RequestState::ReadForAdmission(kind, ref key) => {
                call.side_effects.record_read(kind, key.clone(), pair.and_then(decode_object));
                self.restart_write(cx, id, call)
            }
            RequestState::ReadList => Some(Ok(list_from_range(&call.request.call, range))),
            RequestState::ReadRevision => {
                let required = resource_version(range.header.revision);
                let cache = &mut self.caches[call.request.call.kind().index()];
                if cache.revision >= required {
                    return Some(Ok(self.list_from_cache(call)));
                }
                cache.wait_for_revision(required, id);
                call.step = RequestState::AwaitCache(required);
                self.request_progress(cx);
                None
            }
            RequestState::Processing
            | RequestState::Webhooks(..)
            | RequestState::AwaitCache(_)
            | RequestState::WritePrerequisite(_)
            | RequestState::Write(_) => None,
        }
    }

    pub(super) fn retry_read(
        &mut self,
        cx: &mut Cx<'_>,
        id: u64,
        call: &mut InFlightRequest,
    ) -> RequestPoll {
        let kind = call.request.call.kind();
        match call.step {
            RequestState::ReadObject => {
                let key = self.etcd_key_for(kind, &call.key);
                self.read_etcd_key(cx, id, call, &key)
            }
            RequestState::ReadForAdmission(..) => self.restart_write(cx, id, call),
            RequestState::ReadList | RequestState::ReadRevision => self.serve_list(cx, id, call),
            RequestState::Processing
            | RequestState::Webhooks(..)
            | RequestState::AwaitCache(_)
            | RequestState::WritePrerequisite(_)
            | RequestState::Write(_) => Some(Err(status_errors::etcd_unreachable())),
        }
    }
}

const fn list_scope(call: &ApiCall) -> Option<&ListWatchScope> {
    if let ApiCall::List { scope, .. } = call { Some(scope) } else { None }
}

fn list_from_range(call: &ApiCall, range: &RangeResponse) -> ApiOk {
    let unscoped = ListWatchScope::default();
    let scope = list_scope(call).unwrap_or(&unscoped);
    let objects = range.kvs.iter().filter_map(|pair| decode_object(pair));
    let items = objects.filter(|object| matches_scope(scope, object)).collect();
    ApiOk::List { items, version: resource_version(range.header.revision) }
}
