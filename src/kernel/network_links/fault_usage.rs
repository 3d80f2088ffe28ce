//! Records whether traffic met each network fault. The record has no effect on the simulation.

use super::super::OrderedSet;
use super::{LinkFault, LinkFaultId, LinkSpec, Links, SiteId};

/// How far a partition or slow link has affected traffic, from least to most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum LinkFaultUsage {
    /// No link lies between the two sides, for example because both are the same host.
    NoLink,
    /// Nothing has tried to cross the link.
    Unused,
    /// Only streams have crossed a link that only duplicates or reorders datagrams.
    StreamsOnly,
    /// The fault has applied to a message.
    Applied,
}

impl LinkFault {
    fn affects_streams(&self) -> bool {
        let delays = |extra: LinkSpec| {
            !extra.latency.is_zero() || !extra.jitter.is_zero() || extra.loss_ppm > 0
        };
        self.extra.is_none_or(delays)
    }
}

impl Links {
    /// How far a fault has affected traffic. The answer stays available after the fault is healed.
    #[doc(hidden)]
    pub fn fault_usage(&self, id: LinkFaultId) -> LinkFaultUsage {
        self.usage.get(&id).copied().unwrap_or(LinkFaultUsage::Unused)
    }

    /// The usage of a new fault. Traffic within one site never uses a link.
    pub(super) fn initial_usage(&self, cut: &LinkFault) -> LinkFaultUsage {
        let occupied_sites = |side: &OrderedSet<SiteId>| -> OrderedSet<SiteId> {
            self.sites.iter().copied().filter(|site| self.is_within(side, *site)).collect()
        };
        let from = occupied_sites(&cut.from);
        let to = occupied_sites(&cut.to);

        let has_link = from.iter().any(|a| to.iter().any(|b| a != b));
        if has_link { LinkFaultUsage::Unused } else { LinkFaultUsage::NoLink }
    }

    /// Records that traffic takes the route from `a` to `b`.
    #[cold]
    pub(super) fn record_usage(&mut self, a: SiteId, b: SiteId, is_datagram: bool) {
        let mut met = Vec::new();
        for (id, cut) in &self.cuts {
            if a != b && self.is_route_affected_by_fault(cut, a, b) {
                met.push((*id, cut));
            }
        }

        // A message that a partition drops is not also delayed.
        if met.iter().any(|(_, cut)| cut.extra.is_none()) {
            met.retain(|(_, cut)| cut.extra.is_none());
        }

        for (id, cut) in met {
            let applies = is_datagram || cut.affects_streams();
            let usage = if applies { LinkFaultUsage::Applied } else { LinkFaultUsage::StreamsOnly };
            let recorded = self.usage.entry(id).or_insert(usage);
            *recorded = usage.max(*recorded);
        }
    }
}
