//! A proxy's cache of Services and EndpointSlices, and the rules derived from it.

use std::sync::Arc;

use crate::api::service::{EndpointSlice, SERVICE_NAME_LABEL, Service};
use crate::api::{ObjectKey, Resource};
use crate::client::{Feed, Informer, InformerId};
use crate::kernel::{OrderedSet, Shared, SortedMap};
use crate::wire::node_machine_messages::{Rules, ServiceRules};

use super::gateway_controller_cache::{self, KnownGateways};
use super::ingress_controller_cache::{CLASSES, INGRESSES, KnownIngresses};
use super::network_policy_cache::{Agent, version};
use super::object_version_tracker::Mark;

pub(super) const SERVICES: InformerId = InformerId(0);
pub(super) const SLICES: InformerId = InformerId(1);

/// The Services and slices as far as a proxy has heard of them.
///
/// It is never changed once proxies share it: news make another one of it.
#[derive(Clone, Debug)]
pub(super) struct Known {
    pub(super) services: Informer<Service>,
    pub(super) slices: Informer<EndpointSlice>,
    /// The slices of each Service, by their names, whether the Service is there or not.
    behind: SortedMap<ObjectKey, Shared<Vec<Arc<EndpointSlice>>>>,
    /// What network policies need.
    pub(super) agent: Shared<Agent>,
    /// What ingress controllers need.
    pub(super) ingresses: Shared<KnownIngresses>,
    /// What controllers of the Gateway API need.
    pub(super) gateways: Shared<KnownGateways>,
    /// What connections need: worked out once for all proxies that know this.
    pub(super) rules: Arc<Rules>,
}

/// Which Services have other rules after some news.
#[derive(Clone, Debug, Default)]
pub(super) struct Changed {
    /// Sorted.
    pub(super) services: Vec<ObjectKey>,
    /// How many endpoints stand behind them.
    pub(super) endpoints: usize,
    /// Whether network policies may let others through, or Ingresses lead elsewhere.
    pub(super) others: bool,
}

impl Changed {
    /// Whether the rules in the kernel are out of date.
    pub(super) fn matters(&self) -> bool {
        self.others || !self.services.is_empty()
    }
}

impl Default for Known {
    fn default() -> Self {
        Known {
            services: Informer::new(SERVICES),
            slices: Informer::new(SLICES),
            behind: SortedMap::default(),
            agent: Shared::default(),
            ingresses: Shared::default(),
            gateways: Shared::default(),
            rules: Arc::default(),
        }
    }
}

impl Known {
    /// Whether both first lists have arrived.
    pub(super) fn is_complete(&self) -> bool {
        self.services.has_synced() && self.slices.has_synced()
    }

    /// Whether nothing was heard yet.
    pub(super) fn is_blank(&self) -> bool {
        !self.services.has_synced()
            && !self.slices.has_synced()
            && self.agent.is_blank()
            && self.ingresses.is_blank()
            && self.gateways.is_blank()
    }

    /// Whether both know the very same objects.
    pub(super) fn is_same(&self, other: &Known) -> bool {
        self.rules.mark() == other.rules.mark()
            && same(&self.services, &other.services)
            && same(&self.slices, &other.slices)
            && same(&self.agent.pods, &other.agent.pods)
            && same(&self.agent.namespaces, &other.agent.namespaces)
            && self.agent.has_same_policies(&other.agent)
            && self.ingresses.is_same(&other.ingresses)
            && same(&self.gateways.namespaces, &other.gateways.namespaces)
            && self.gateways.has_same_objects(&other.gateways)
    }

    /// Takes news in.
    pub(super) fn learn(&mut self, informer: InformerId, feed: Feed) -> Changed {
        let (mut services, mut policies) = (OrderedSet::new(), false);
        let (mut ingress_rules, mut gateways) = (false, false);
        let mut mark = Mark(self.rules.mark());
        match informer {
            SERVICES => {
                for delta in self.services.apply(feed) {
                    mark.moved(version(delta.old.as_deref()), version(delta.new.as_deref()));
                    services.insert(delta.key());
                }
            }
            SLICES => {
                for delta in self.slices.apply(feed) {
                    mark.moved(version(delta.old.as_deref()), version(delta.new.as_deref()));
                    self.slice_changed(delta.old, delta.new, &mut services);
                }
            }
            INGRESSES | CLASSES => ingress_rules = self.ingresses.learn(informer, feed, &mut mark),
            informer if gateway_controller_cache::is_own(informer) => {
                gateways = self.gateways.learn(informer, feed, &mut mark);
            }
            InformerId(_) => policies = self.agent.learn(informer, feed, &mut mark),
        }
        let mut rules = Rules::clone(&self.rules);
        rules.set_mark(mark.0);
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
            let own = self.rules_of(key);
            endpoints += own.as_ref().map_or(0, |own| own.endpoints);
            rules.set(key, own);
        }
        self.rules = Arc::new(rules);
        Changed {
            services: services.into_iter().collect(),
            endpoints,
            others: policies || ingress_rules || gateways,
        }
    }

    fn slice_changed(
        &mut self,
        old: Option<Arc<EndpointSlice>>,
        new: Option<Arc<EndpointSlice>>,
        services: &mut OrderedSet<ObjectKey>,
    ) {
        let (before, after) =
            (old.as_deref().and_then(service_of), new.as_deref().and_then(service_of));
        if before != after
            && let (Some(service), Some(old)) = (before, old)
        {
            if let Some(slices) = self.behind.get_mut(&service)
                && let Ok(place) = place_of(slices, &old)
            {
                slices.remove(place);
                if slices.is_empty() {
                    self.behind.remove(&service);
                }
            }
            services.insert(service);
        }
        let (Some(service), Some(new)) = (after, new) else { return };
        match self.behind.get_mut(&service) {
            Some(slices) => match place_of(slices, &new) {
                Ok(place) => slices[place] = new,
                Err(place) => slices.insert(place, new),
            },
            None => drop(self.behind.insert(service.clone(), Shared::new(vec![new]))),
        }
        services.insert(service);
    }

    /// The rules of one Service; none when there is no such Service.
    ///
    /// Simplified: a headless Service and an alias (ExternalName) have no rules in reality; clients
    /// get the pods' own addresses, or the other name, from DNS. Rules stand for that here.
    fn rules_of(&self, key: &ObjectKey) -> Option<ServiceRules> {
        let service = self.services.get(key).cloned()?;
        let slices = self.behind.get(key).map(|slices| Vec::clone(slices)).unwrap_or_default();
        Some(ServiceRules::new(service, slices))
    }
}

/// Whether two stores hold the very same objects.
fn same<R: Resource>(one: &Informer<R>, other: &Informer<R>) -> bool {
    let (own, theirs) = (one.lister(), other.lister());
    one.has_synced() == other.has_synced()
        && own.len() == theirs.len()
        && own.iter().zip(theirs.iter()).all(|(own, theirs)| Arc::ptr_eq(own, theirs))
}

/// Where a slice stands, or belongs: in the order of names, whatever the order of changes was.
fn place_of(slices: &[Arc<EndpointSlice>], slice: &EndpointSlice) -> Result<usize, usize> {
    slices.binary_search_by(|known| known.metadata.name.cmp(&slice.metadata.name))
}

/// The Service that a slice belongs to.
fn service_of(slice: &EndpointSlice) -> Option<ObjectKey> {
    let name = slice.metadata.labels.get(&SERVICE_NAME_LABEL)?;
    Some(ObjectKey { namespace: slice.metadata.namespace.clone(), name: name.clone() })
}
