//! A proxy's cache of Services and EndpointSlices, and the rules derived from it.

use std::sync::Arc;

use crate::api::service::{EndpointSlice, SERVICE_NAME_LABEL, Service};
use crate::api::{ObjectKey, Resource};
use crate::client::{Informer, InformerId, InformerUpdate};
use crate::kernel::{OrderedSet, Shared, SortedMap};
use crate::wire::node_machine_messages::{ProxyRules, ServiceRules};

use super::gateway_controller_cache::{self, GatewayCache};
use super::ingress_controller_cache::{CLASSES, INGRESSES, IngressCache};
use super::network_policy_cache::{NetworkPolicyCache, resource_version};
use super::object_version_tracker::VersionFingerprint;

pub(super) const SERVICES: InformerId = InformerId(0);
pub(super) const SLICES: InformerId = InformerId(1);

/// A proxy's view of Services and EndpointSlices.
///
/// Immutable once shared between proxies: an update creates a copy.
#[derive(Clone, Debug)]
pub(super) struct ProxyCache {
    pub(super) services: Informer<Service>,
    pub(super) slices: Informer<EndpointSlice>,
    /// The EndpointSlices of each Service, sorted by name. Includes slices whose Service does not exist.
    slices_by_service: SortedMap<ObjectKey, Shared<Vec<Arc<EndpointSlice>>>>,
    pub(super) agent: Shared<NetworkPolicyCache>,
    pub(super) ingresses: Shared<IngressCache>,
    pub(super) gateways: Shared<GatewayCache>,
    /// The derived rules, computed once for all proxies that share this cache.
    pub(super) rules: Arc<ProxyRules>,
}

/// The rules affected by a cache update.
#[derive(Clone, Debug, Default)]
pub(super) struct RuleChanges {
    /// The keys of the changed Services, in sorted order.
    pub(super) services: Vec<ObjectKey>,
    /// The total number of endpoints of these Services.
    pub(super) endpoints: usize,
    /// Whether network policies, Ingresses or Gateways changed.
    pub(super) others: bool,
}

impl RuleChanges {
    /// Whether the rules in the kernel are out of date.
    pub(super) fn needs_sync(&self) -> bool {
        self.others || !self.services.is_empty()
    }
}

impl Default for ProxyCache {
    fn default() -> Self {
        ProxyCache {
            services: Informer::new(SERVICES),
            slices: Informer::new(SLICES),
            slices_by_service: SortedMap::default(),
            agent: Shared::default(),
            ingresses: Shared::default(),
            gateways: Shared::default(),
            rules: Arc::default(),
        }
    }
}

impl ProxyCache {
    pub(super) fn has_synced(&self) -> bool {
        self.services.has_synced() && self.slices.has_synced()
    }

    /// Returns true if no informer has received its initial list yet.
    pub(super) fn is_unsynced(&self) -> bool {
        !self.services.has_synced()
            && !self.slices.has_synced()
            && self.agent.is_unsynced()
            && self.ingresses.is_unsynced()
            && self.gateways.is_unsynced()
    }

    /// Whether both caches hold identical objects.
    pub(super) fn has_same_objects(&self, other: &ProxyCache) -> bool {
        self.rules.mark() == other.rules.mark()
            && same_objects(&self.services, &other.services)
            && same_objects(&self.slices, &other.slices)
            && same_objects(&self.agent.pods, &other.agent.pods)
            && same_objects(&self.agent.namespaces, &other.agent.namespaces)
            && self.agent.has_same_policies(&other.agent)
            && self.ingresses.has_same_objects(&other.ingresses)
            && same_objects(&self.gateways.namespaces, &other.gateways.namespaces)
            && self.gateways.has_same_objects(&other.gateways)
    }

    pub(super) fn apply_update(
        &mut self,
        informer: InformerId,
        feed: InformerUpdate,
    ) -> RuleChanges {
        let (mut services, mut policies) = (OrderedSet::new(), false);
        let (mut ingress_rules, mut gateways) = (false, false);
        let mut fingerprint = VersionFingerprint(self.rules.mark());
        match informer {
            SERVICES => {
                for delta in self.services.apply(feed) {
                    fingerprint.replace_version(
                        resource_version(delta.old.as_deref()),
                        resource_version(delta.new.as_deref()),
                    );
                    services.insert(delta.key());
                }
            }
            SLICES => {
                for delta in self.slices.apply(feed) {
                    fingerprint.replace_version(
                        resource_version(delta.old.as_deref()),
                        resource_version(delta.new.as_deref()),
                    );
                    self.reindex_slice(delta.old, delta.new, &mut services);
                }
            }
            INGRESSES | CLASSES => {
                ingress_rules = self.ingresses.apply_update(informer, feed, &mut fingerprint)
            }
            informer if gateway_controller_cache::is_gateway_informer(informer) => {
                gateways = self.gateways.apply_update(informer, feed, &mut fingerprint);
            }
            InformerId(_) => policies = self.agent.apply_update(informer, feed, &mut fingerprint),
        }
        let mut rules = ProxyRules::clone(&self.rules);
        rules.set_mark(fingerprint.0);
        if policies {
            rules.set_policies(self.agent.policies.clone());
        }
        if ingress_rules {
            rules.set_ingress_rules(self.ingresses.ingress_rules.clone());
        }
        if gateways {
            rules.set_gateways(self.gateways.table.clone());
        }
        let mut endpoints = 0;
        for key in &services {
            let updated = self.service_rules(key);
            endpoints += updated.as_ref().map_or(0, |updated| updated.endpoints);
            rules.set(key, updated);
        }
        self.rules = Arc::new(rules);
        RuleChanges {
            services: services.into_iter().collect(),
            endpoints,
            others: policies || ingress_rules || gateways,
        }
    }

    fn reindex_slice(
        &mut self,
        old: Option<Arc<EndpointSlice>>,
        new: Option<Arc<EndpointSlice>>,
        services: &mut OrderedSet<ObjectKey>,
    ) {
        let (before, after) =
            (old.as_deref().and_then(owning_service), new.as_deref().and_then(owning_service));
        if before != after
            && let (Some(service), Some(old)) = (before, old)
        {
            if let Some(slices) = self.slices_by_service.get_mut(&service)
                && let Ok(index) = search_slices(slices, &old)
            {
                slices.remove(index);
                if slices.is_empty() {
                    self.slices_by_service.remove(&service);
                }
            }
            services.insert(service);
        }
        let (Some(service), Some(new)) = (after, new) else { return };
        match self.slices_by_service.get_mut(&service) {
            Some(slices) => match search_slices(slices, &new) {
                Ok(index) => slices[index] = new,
                Err(index) => slices.insert(index, new),
            },
            None => drop(self.slices_by_service.insert(service.clone(), Shared::new(vec![new]))),
        }
        services.insert(service);
    }

    /// Builds the proxy rules for a Service, or returns `None` if it does not exist.
    ///
    /// Simplified: real headless and ExternalName Services have no rules and are resolved by DNS. Here rules
    /// model that lookup.
    fn service_rules(&self, key: &ObjectKey) -> Option<ServiceRules> {
        let service = self.services.get(key).cloned()?;
        let slices =
            self.slices_by_service.get(key).map(|slices| Vec::clone(slices)).unwrap_or_default();
        Some(ServiceRules::new(service, slices))
    }
}

/// Compares the objects of two informers by pointer identity.
fn same_objects<R: Resource>(informer: &Informer<R>, other: &Informer<R>) -> bool {
    let (left, right) = (informer.lister(), other.lister());
    informer.has_synced() == other.has_synced()
        && left.len() == right.len()
        && left.iter().zip(right.iter()).all(|(left, right)| Arc::ptr_eq(left, right))
}

/// Binary search by name, so that the order does not depend on the order of changes.
fn search_slices(slices: &[Arc<EndpointSlice>], slice: &EndpointSlice) -> Result<usize, usize> {
    slices.binary_search_by(|other| other.metadata.name.cmp(&slice.metadata.name))
}

fn owning_service(slice: &EndpointSlice) -> Option<ObjectKey> {
    let name = slice.metadata.labels.get(&SERVICE_NAME_LABEL)?;
    Some(ObjectKey { namespace: slice.metadata.namespace.clone(), name: name.clone() })
}
