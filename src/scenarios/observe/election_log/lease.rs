//! Derives the steps of an election by Lease from the candidates' API calls.

use std::sync::Arc;

use crate::api::well_known_constants::NS_KUBE_SYSTEM;
use crate::api::{Kind, Lease, Resource as _};
use crate::kernel::{Event, NoteRecord, SimTime, Span};
use crate::wire::api::{ApiOk, ApiRequest, ApiResponse, CallId, StatusReason};
use crate::wire::{Msg, Note};

use super::{ElectionEventKind, GroupLog};

/// A scheduler's or controller manager's view of its Lease.
#[derive(Clone, Debug, Default)]
pub(super) struct Elector {
    is_leader: bool,
    /// The call that awaits its response, and whether it is a write.
    call: Option<(CallId, bool)>,
    /// The Lease as last read or written, and when it was first seen in that state.
    observed: Option<(Arc<Lease>, SimTime)>,
}

impl Elector {
    pub(super) fn timer(&self) -> Option<(SimTime, Span)> {
        let (lease, since) = self.observed.as_ref().filter(|_| !self.is_leader)?;
        Some((*since, Span::secs(u64::try_from(lease.spec.lease_duration_seconds).ok()?)))
    }
}

impl GroupLog<Elector> {
    #[inline]
    pub(super) fn record_request(&mut self, event: &Event<Msg>, request: &ApiRequest) {
        let Some(member) = self.index_of(event.from.slot) else { return };
        if request.call.kind() != Kind::Lease {
            return;
        }
        let key = request.call.key();
        if key.namespace == NS_KUBE_SYSTEM
            && matches!(key.name.as_str(), "kube-scheduler" | "kube-controller-manager")
        {
            let is_write = request.call.is_mutating();
            self.members[member].call = Some((request.id, is_write));
            if is_write && !self.members[member].is_leader {
                self.push(event.at, member, ElectionEventKind::LeaseClaimed);
            }
        }
    }

    #[inline]
    pub(super) fn record_response(&mut self, event: &Event<Msg>, response: &ApiResponse) {
        let Some(member) = self.index_of(event.to.slot) else { return };
        let (at, elector) = (event.at, &mut self.members[member]);
        let Some((_, is_write)) = elector.call.take_if(|(id, _)| *id == response.id) else {
            return;
        };
        if let Ok(ApiOk::Object(object)) = &response.result
            && let Some(lease) = Lease::of(object)
        {
            if elector.observed.as_ref().is_none_or(|(known, _)| known.spec != lease.spec) {
                elector.observed = Some((Arc::clone(lease), at));
            }
            if is_write && elector.is_leader {
                self.record_renewal(at, member);
            } else if let Some((since, duration)) = elector.timer().filter(|_| !is_write) {
                let waited = at.since(since);
                self.push(at, member, ElectionEventKind::LeaseRead { waited, duration });
            }
        } else if let Err(status) = &response.result
            && is_write
            && !elector.is_leader
        {
            let is_conflict =
                matches!(status.reason, StatusReason::Conflict | StatusReason::AlreadyExists);
            self.push(at, member, ElectionEventKind::ClaimFailed { is_conflict });
        }
    }

    /// Records a renewal. Discards the previous renewal and the reads after it, because no election needs
    /// them.
    fn record_renewal(&mut self, at: SimTime, member: usize) {
        let events = Arc::make_mut(&mut self.events);
        while events.back().is_some_and(|last| {
            matches!(
                last.kind,
                ElectionEventKind::LeaseRenewed | ElectionEventKind::LeaseRead { .. }
            )
        }) {
            events.pop_back();
        }
        self.push(at, member, ElectionEventKind::LeaseRenewed);
    }

    pub(super) fn record_leading(&mut self, record: &NoteRecord<Note>, leads: bool) {
        let Some(member) = self.index_of(record.actor) else { return };
        self.members[member] = Elector { is_leader: leads, ..Elector::default() };
        let kind = match leads {
            true => ElectionEventKind::Won { term: 0, entry: 0 },
            false => ElectionEventKind::SteppedDown { has_newer_term: false },
        };
        self.push(record.at, member, kind);
    }
}
