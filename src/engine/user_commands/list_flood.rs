//! A misbehaving client beside kubectl that lists everything in a tight loop.
//!
//! Whoever is refused asks again, too: the program looks at no error.

use crate::api::Str;
use crate::kernel::SimTime;
use crate::wire::api::{ApiCall, Scope};
use crate::wire::kubectl_messages::Flood;
use crate::wire::{Cx, Note};

use super::Kubectl;

/// A program that runs.
#[derive(Clone, Debug)]
pub(super) struct Running {
    flood: Flood,
    text: Str,
    ends: SimTime,
    /// How many lists it still waits for.
    open: u32,
}

impl Kubectl {
    /// Starts one.
    pub(super) fn flood(&mut self, cx: &mut Cx<'_>, flood: Flood, text: Str) {
        let (id, open, ends) = (self.last, flood.at_once, cx.now() + flood.lasting);
        self.floods.insert(id, Running { flood, text, ends, open });
        (0..open).for_each(|_| self.list_all(cx, id));
    }

    /// One of its lists is here, or was refused.
    pub(super) fn flood_on(&mut self, cx: &mut Cx<'_>, id: u64) {
        let Some(running) = self.floods.get_mut(&id) else { return };
        if cx.now() < running.ends {
            return self.list_all(cx, id);
        }
        running.open -= 1;
        if running.open == 0
            && let Some(Running { text, .. }) = self.floods.remove(&id)
        {
            cx.note(|| Note::Kubectl { command: text, outcome: Some(Ok("ok".into())) });
        }
    }

    fn list_all(&mut self, cx: &mut Cx<'_>, id: u64) {
        let Some(Running { flood: Flood { user, kind, .. }, .. }) = self.floods.get(&id) else {
            return;
        };
        let call = ApiCall::List { kind: *kind, scope: Scope::default() };
        let signer = crate::client::Signer { user: user.clone(), login: None };
        self.client.call_for(cx, (id, Some(signer)), (call, None));
    }
}
