//! Finds what the active `slow_link` faults add to the route between two processes.

use crate::kernel::{LinkSpec, Links, SiteId, Slot};

use super::ActiveFaults;

/// The two sides of a `slow_link` fault, and the latency and loss that it adds between them.
#[derive(Clone, Debug)]
pub(super) struct SlowLinkSides {
    pub(super) sides: [Vec<SiteId>; 2],
    pub(super) extra: LinkSpec,
}

impl ActiveFaults {
    /// What each active fault adds to the route between two processes, oldest fault first.
    pub fn slow_links_between(&self, links: &Links, a: Slot, b: Slot) -> Vec<LinkSpec> {
        // Traffic within one host uses no link.
        if links.site_of(a) == links.site_of(b) {
            return Vec::new();
        }
        let is_within = |side: &[SiteId], slot: Slot| {
            std::iter::successors(Some(links.site_of(slot)), |site| links.parent(*site))
                .any(|site| side.contains(&site))
        };
        let is_crossed = |link: &&SlowLinkSides| {
            let [first, second] = &link.sides;
            is_within(first, a) && is_within(second, b)
                || is_within(first, b) && is_within(second, a)
        };
        let slow_links = self.cuts.values().filter_map(|fault| fault.slow_link.as_ref());
        slow_links.filter(is_crossed).map(|link| link.extra).collect()
    }
}
