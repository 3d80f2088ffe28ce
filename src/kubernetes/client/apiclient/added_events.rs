//! Marks the objects that components did not create in release 0.3.0 as [additions]. Sends the Events among
//! them without affecting the client's connection or its timers.

use std::sync::Arc;

use crate::api::{Event, Resource as _};
use crate::wire::Cx;
use crate::wire::additions::{self, AddedEvent};
use crate::wire::api::{ApiCall, ApiRequest};
use crate::wire::apiserver_messages::ApiServerIn;

use super::super::config::Signer;
use super::ApiClient;

impl<T: Clone + std::fmt::Debug> ApiClient<T> {
    /// Marks this client as acting for a user instead of a component.
    #[must_use]
    pub fn for_user(self) -> Self {
        ApiClient { is_for_user: true, ..self }
    }

    pub(super) fn mark_if_new_kind(&self, call: &mut ApiCall) {
        if let ApiCall::Create { object } = call
            && !self.is_for_user
            && !additions::KINDS.contains(&object.kind())
        {
            additions::mark(object.meta_mut());
        }
    }

    /// Creates an Event that is an [addition](additions), or patches the existing Event if this is a repeat.
    ///
    /// Simplified: no rate limit applies, and the Event is lost if the API server fails before writing it.
    pub(in super::super) fn add_event(
        &mut self,
        cx: &mut Cx<'_>,
        signer: Option<Signer>,
        (event, patch): (Arc<Event>, Option<ApiCall>),
    ) {
        let mut object = event.into_object();
        additions::mark(object.meta_mut());
        let Signer { user, login } = signer.unwrap_or_else(|| self.own_signer());
        let call = patch.unwrap_or_else(|| ApiCall::Create { object: object.clone() });
        let request = ApiRequest { id: additions::EVENT_CALL_ID, user, login, call, spelled: None };
        if self.added_events.len() < additions::WAITING_EVENTS_MAX {
            self.added_events.push(AddedEvent { request, object, cause: cx.event() });
        }
        self.send_added_events(cx);
    }

    #[inline]
    pub(super) fn send_added_events(&mut self, cx: &mut Cx<'_>) {
        if !self.added_events.is_empty()
            && let Some(server) = self.server()
            && let Some(latency) = cx.base_latency((cx.me(), server))
        {
            for event in self.added_events.drain(..) {
                cx.hand_over(server, latency, ApiServerIn::AddedEvent(Box::new(event)));
            }
        }
    }
}
