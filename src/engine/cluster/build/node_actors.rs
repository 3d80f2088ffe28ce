//! Builds the actors of each node: kubelet, container runtime, kube-proxy.

use std::sync::Arc;

use crate::api::quantity::Format;
use crate::api::{Pod, Quantity, Resource as _, Str, well_known_constants};
use crate::controllers::SIGNING_DURATION;
use crate::kernel::{Shared, Slot};
use crate::kubelet::{Kubelet, NodeFacts};
use crate::proxy::Proxy;
use crate::runtime::{NodeUsage, Routes, Runtime, is_kube_proxy};

use super::super::actor_directory::Role;
use super::super::kubeadm;
use super::super::message_dispatch::NodeActors;
use super::super::spec::{NodeSpec, PODS_MAX};
use super::Actors;

impl Actors<'_> {
    pub(super) fn routes(&self) -> Arc<Routes> {
        let machines = (0u32..)
            .zip(self.nodes)
            .map(|(n, node)| (node.name.clone(), self.counts.slot(Role::Runtime(n))));
        Arc::new(Routes::to(machines))
    }

    pub(super) fn node_actors(&self, balancer: Slot, routes: &Arc<Routes>) -> Vec<NodeActors> {
        let signed_for = self.configs.controllers.cluster_signing_duration;
        let kubelet_config = Arc::new(crate::kubelet::Config {
            certificate_life: (signed_for < SIGNING_DURATION).then_some(signed_for),
            catalog: self.spec.catalog.clone(),
            ..self.configs.kubelet.clone()
        });
        let proxy_config = Arc::new(self.configs.proxy.clone());
        let runtime_config = Arc::new(self.runtime_config());
        let known = self.spec.snapshot.iter().flat_map(|own| &own.objects);
        let proxy_is_pod =
            self.system_pods() || known.filter_map(Pod::of).any(|pod| is_kube_proxy(pod));
        let build = |(n, node): (u32, &NodeSpec)| {
            let facts = Arc::new(self.facts(n, node));
            let runtime = facts.runtime;
            let machine = crate::runtime::Machine {
                node: node.name.clone(),
                zone: facts
                    .labels
                    .get(&well_known_constants::LABEL_ZONE)
                    .cloned()
                    .unwrap_or_default(),
                kubelet: self.counts.slot(Role::Kubelet(n)),
                proxy: self.counts.slot(Role::Proxy(n)),
                proxy_is_pod,
                address: facts.address.clone(),
                pod_prefix: facts.pod_prefix(),
                cpu_milli: u64::try_from(node.cpu_milli).unwrap_or(0),
                stock: stock(&kubelet_config, node),
                routes: routes.clone(),
            };
            let proxy = Proxy::new(proxy_config.clone(), node.name.clone(), (runtime, balancer))
                .with_policies(self.spec.network_policies)
                .with_ingresses(self.spec.ingresses)
                .with_gateways(self.spec.gateways);
            NodeActors {
                kubelet: Shared::new(Kubelet::new(kubelet_config.clone(), facts, balancer)),
                runtime: Shared::new(Runtime::new(runtime_config.clone(), machine)),
                proxy: Shared::new(proxy),
            }
        };
        (0u32..).zip(self.nodes).map(build).collect()
    }

    pub(super) fn facts(&self, n: u32, node: &NodeSpec) -> NodeFacts {
        let runtime = self.counts.slot(Role::Runtime(n));
        let size = (node.cpu_milli, node.memory);
        let index = u16::try_from(n).unwrap_or(u16::MAX);
        let mut facts =
            NodeFacts::new(node.name.clone(), size, runtime, &self.configs.kubelet).numbered(index);
        if node.tells_zone {
            facts = facts.in_zone("r1", node.zone.clone());
        }
        facts.kubelet_version = format!("v{}.0", self.spec.kubernetes).into();
        for (key, value) in node.labels.iter() {
            facts.labels = facts.labels.with(key.clone(), value.clone());
        }
        facts.taints.clone_from(&node.taints);
        facts.runtime_version = node.runtime.clone();
        let mut add = |name: Str, units: i64, format: Format| {
            facts.capacity.insert(name, Quantity::from_units(units, format));
        };
        // The kubelet's `maxPods` holds where neither the node group nor a dump gives another number.
        let is_default = node.known.is_none() && node.pods == PODS_MAX;
        let pods = if is_default { i64::from(self.configs.kubelet.max_pods) } else { node.pods };
        add(well_known_constants::PODS, pods, Format::DecimalSI);
        add(well_known_constants::EPHEMERAL_STORAGE, node.ephemeral_storage, Format::BinarySI);
        for (name, units) in &node.extended {
            add(name.clone(), *units, Format::DecimalSI);
        }
        facts.registers = node.registers;
        facts.devices.clone_from(&node.devices);
        if self.system_pods() {
            (facts.stands, facts.awaits_agent) = (!node.joins_later, node.joins_later);
        }
        match &node.known {
            Some(known) => facts.as_known(known.clone()),
            None => facts,
        }
    }

    /// The runtime's configuration with what the specification says of images.
    fn runtime_config(&self) -> crate::runtime::Config {
        let mut config = self.configs.runtime.clone();
        for (image, said) in &self.spec.images {
            let size = said.size.and_then(|bytes| u64::try_from(bytes).ok());
            let spec = crate::runtime::ImageSpec { size, pull: said.pull };
            config.images.by_name.insert(image.clone(), spec);
            config.apps.by_image.insert(image.clone(), said.app.clone());
        }
        config.catalog = self.spec.catalog.clone();
        config.balancing = self.configs.proxy.balancing;
        config.asks_dns = self.system_pods();
        if let Some(snapshot) = &self.spec.snapshot {
            config.apps.by_owner.clone_from(&snapshot.habits);
            config.asks_dns = kubeadm::has_dns(&snapshot.objects);
        }
        config
    }
}

/// What a machine has, and from where on its kubelet wants to know that it runs short.
fn stock(config: &crate::kubelet::Config, node: &NodeSpec) -> NodeUsage {
    let amount = |said: i64| u64::try_from(said).ok().filter(|bytes| *bytes > 0);
    let usual = NodeUsage::default();
    let (memory, memory_watched) =
        amount(node.memory).map_or((usual.memory, usual.memory_watched), |bytes| {
            let memory = config.memory_for_pods(bytes);
            (memory, memory.saturating_sub(config.memory_kept_free()))
        });
    let (disk, disk_watched) = amount(node.ephemeral_storage)
        .map_or((usual.disk, usual.disk_watched), |bytes| {
            (bytes, bytes.saturating_sub(config.disk_kept_free(bytes)))
        });
    NodeUsage { memory, memory_watched, disk, disk_watched }
}
