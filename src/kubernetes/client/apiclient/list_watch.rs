//! The lists and watches that keep informers up to date.

use crate::kernel::TimerToken;
use crate::wire::Cx;
use crate::wire::api::{ApiCall, ApiOk, ClientTimer, Status, WatchEvent, WatchStartRequest};
use crate::wire::apiserver_messages::ApiServerIn;

use super::super::config::CallOptions;
use super::super::informer::{InformerId, InformerUpdate};
use super::super::reflector::{ReflectorRequest, WatchAction};
use super::{ApiClient, CallOrigin, Incoming};

impl<T: Clone + std::fmt::Debug> ApiClient<T> {
    pub(super) fn reflector_index(&self, informer: InformerId) -> Option<usize> {
        self.reflectors.iter().position(|reflector| reflector.id == informer)
    }

    /// Sends the reflector's next list or watch request.
    pub(super) fn list_or_watch(&mut self, cx: &mut Cx<'_>, index: usize) {
        let now = cx.now();
        let listening = self.is_expecting_traffic();
        let reflector = &mut self.reflectors[index];
        let (kind, scope, pace) = (reflector.kind, reflector.scope.clone(), reflector.pace);
        match reflector.next_request() {
            ReflectorRequest::List => {
                reflector.mark_listing();
                let origin = CallOrigin::List(reflector.id);
                let options =
                    CallOptions { unlimited: reflector.unlimited, ..CallOptions::default() };
                self.send_call_with_origin(cx, origin, ApiCall::List { kind, scope }, options);
            }
            ReflectorRequest::Watch(from) => {
                let watch = self.ids.allocate_watch_id();
                reflector.mark_watching(watch, now);
                if !listening {
                    self.connection.reset_idle_timer(now);
                }
                let user = self.config.user.clone();
                let login = self.config.login.clone();
                let start = WatchStartRequest { watch, user, login, kind, scope, from, pace };
                self.connection.try_send(cx, ApiServerIn::Watch(Box::new(start)));
                let at = self.connection.next_check_at(&self.config);
                self.arm_health_timer(cx, at);
            }
        }
    }

    pub(super) fn handle_list_result(
        &mut self,
        cx: &mut Cx<'_>,
        informer: InformerId,
        result: Result<ApiOk, Status>,
    ) {
        let Some(index) = self.reflector_index(informer) else { return };
        if self.connection.connected_server().is_none() {
            self.reflectors[index].on_disconnected();
            return;
        }
        if let Ok(ApiOk::List { items, version }) = result {
            let feed = InformerUpdate::Replace { items, version };
            if let Some(feed) = self.reflectors[index].accept_list(feed, version) {
                self.incoming.push_back(Incoming::Feed(informer, feed));
                self.list_or_watch(cx, index);
                return;
            }
        }
        self.schedule_relist(cx, index);
    }

    pub(super) fn schedule_relist(&mut self, cx: &mut Cx<'_>, index: usize) {
        let wrap = self.wrap;
        let reflector = &mut self.reflectors[index];
        let at = cx.now() + reflector.start_backoff(cx);
        let id = reflector.id.0;
        reflector.retry_alarm.set(cx, at, |ticket| wrap(ClientTimer::Relist(id, ticket)));
    }

    pub(super) fn relist(&mut self, cx: &mut Cx<'_>, informer: InformerId, ticket: TimerToken) {
        let Some(index) = self.reflector_index(informer) else { return };
        if self.reflectors[index].retry_alarm.rings(ticket)
            && self.connection.connected_server().is_some()
        {
            self.list_or_watch(cx, index);
        }
    }

    pub(super) fn resync(&mut self, cx: &mut Cx<'_>, informer: InformerId, ticket: TimerToken) {
        let Some(index) = self.reflector_index(informer) else { return };
        if self.reflectors[index].resync_alarm.rings(ticket) {
            self.incoming.push_back(Incoming::Feed(informer, InformerUpdate::Resync));
            self.arm_resync_timer(cx, index);
        }
    }

    pub(super) fn arm_resync_timer(&mut self, cx: &mut Cx<'_>, index: usize) {
        let wrap = self.wrap;
        let reflector = &mut self.reflectors[index];
        let at = reflector.resync.map(|period| cx.now() + period);
        let id = reflector.id.0;
        reflector.resync_alarm.set_if(cx, at, |ticket| wrap(ClientTimer::Resync(id, ticket)));
    }

    pub(super) fn handle_watch_event(&mut self, cx: &mut Cx<'_>, event: WatchEvent) {
        let found = self.reflectors.iter().position(|reflector| reflector.has_watch(event.watch));
        let Some(index) = found else { return };
        let informer = self.reflectors[index].id;
        match self.reflectors[index].handle_event(event, cx.now()) {
            WatchAction::Ignore => {}
            WatchAction::Change(change) => {
                self.incoming.push_back(Incoming::Feed(informer, InformerUpdate::Change(change)));
            }
            WatchAction::Gap => self.on_connection_lost(cx),
            WatchAction::RestartNow => self.list_or_watch(cx, index),
            WatchAction::RestartLater => self.schedule_relist(cx, index),
        }
    }
}
