//! A misbehaving client on kubectl's machine that lists everything in a tight loop.
//!
//! The client ignores errors, so it also repeats rejected requests.

use std::sync::Arc;

use crate::kernel::SimTime;
use crate::wire::api::{ApiCall, ListWatchScope};
use crate::wire::kubectl_messages::ListFlood;
use crate::wire::recorded_command::RecordedCommand;
use crate::wire::{Cx, Note};

use super::UserCommands;

#[derive(Clone, Debug)]
pub(super) struct RunningFlood {
    flood: ListFlood,
    recorded: Arc<RecordedCommand>,
    ends_at: SimTime,
    /// The number of list requests in flight.
    in_flight: u32,
}

impl UserCommands {
    pub(super) fn start_flood(
        &mut self,
        cx: &mut Cx<'_>,
        flood: ListFlood,
        recorded: Arc<RecordedCommand>,
    ) {
        let (id, in_flight, ends_at) = (self.last_id, flood.at_once, cx.now() + flood.lasting);
        self.floods.insert(id, RunningFlood { flood, recorded, ends_at, in_flight });
        (0..in_flight).for_each(|_| self.send_flood_list_request(cx, id));
    }

    /// Called when a list request succeeds or fails.
    pub(super) fn on_flood_response(&mut self, cx: &mut Cx<'_>, id: u64) {
        let Some(running) = self.floods.get_mut(&id) else { return };
        if cx.now() < running.ends_at {
            return self.send_flood_list_request(cx, id);
        }
        running.in_flight -= 1;
        if running.in_flight == 0
            && let Some(RunningFlood { recorded, .. }) = self.floods.remove(&id)
        {
            cx.note(|| Note::Kubectl { command: recorded, outcome: Some(Ok("ok".into())) });
        }
    }

    fn send_flood_list_request(&mut self, cx: &mut Cx<'_>, id: u64) {
        let Some(RunningFlood { flood: ListFlood { user, kind, .. }, .. }) = self.floods.get(&id)
        else {
            return;
        };
        let call = ApiCall::List { kind: *kind, scope: ListWatchScope::default() };
        let signer = crate::client::Signer { user: user.clone(), login: None };
        self.client.call_for(cx, (id, Some(signer)), (call, None));
    }
}
