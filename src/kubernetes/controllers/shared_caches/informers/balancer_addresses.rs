//! Tracks the load balancer addresses assigned to Services, and the first free address.

use std::sync::Arc;

use crate::api::Service;
use crate::kernel::SharedMap;

/// The addresses in use.
#[derive(Clone, Debug, Default)]
pub(super) struct BalancerAddresses {
    /// The number of Services using each address.
    taken: SharedMap<String, u32>,
    /// The index of the first unused address.
    first_free: u32,
}

/// Addresses come from the documentation range 203.0.113.0/24, then from 198.18.0.0/16.
///
/// Source: RFC 5737.
fn nth_address(number: u32) -> String {
    let (block, last) = (number / 254, number % 254 + 1);
    if block == 0 { format!("203.0.113.{last}") } else { format!("198.18.{}.{last}", block - 1) }
}

impl BalancerAddresses {
    pub(super) fn first_free_address(&self) -> String {
        nth_address(self.first_free)
    }

    pub(super) fn update(&mut self, old: Option<&Arc<Service>>, new: Option<&Arc<Service>>) {
        let [before, after] = [old, new].map(|side| {
            side.into_iter()
                .flat_map(|service| service.ingress())
                .map(str::to_owned)
                .collect::<Vec<_>>()
        });
        if before == after {
            return;
        }
        for address in &after {
            *self.taken.get_or_default(address) += 1;
        }
        for address in &before {
            let count = self.taken.get_or_default(address);
            *count = count.saturating_sub(1);
            if *count == 0 {
                self.taken.remove(address);
                self.first_free = 0;
            }
        }
        while self.taken.get(&self.first_free_address()).is_some() {
            self.first_free += 1;
        }
    }
}
