//! `Display` implementations for controller-specific work queue keys.

use std::fmt::{Display, Formatter, Result};

use crate::{
    garbage_collector, job, node_lifecycle, pod_gc, resource_claim, volume_binder,
    volume_provisioner,
};

impl Display for garbage_collector::GcTask {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        use garbage_collector::GcTask::{Delete, Orphan, Remove};
        let (Delete(id) | Orphan(id) | Remove(id)) = self;
        write!(f, "{} {}", id.kind, id.key)
    }
}

impl Display for job::JobQueueKey {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            job::JobQueueKey::Job(key) => key.fmt(f),
            job::JobQueueKey::Orphan(key) => write!(f, "Pod {key}"),
        }
    }
}

impl Display for node_lifecycle::NodeLifecycleKey {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            node_lifecycle::NodeLifecycleKey::Health(node)
            | node_lifecycle::NodeLifecycleKey::NoSchedule(node) => f.write_str(node),
            node_lifecycle::NodeLifecycleKey::Turn(zone) => write!(f, "zone {}", zone.zone),
            node_lifecycle::NodeLifecycleKey::Pod(key) => write!(f, "Pod {key}"),
        }
    }
}

impl Display for volume_binder::VolumeBinderKey {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            volume_binder::VolumeBinderKey::Claim(key)
            | volume_binder::VolumeBinderKey::Volume(key) => key.fmt(f),
        }
    }
}

impl Display for volume_provisioner::ProvisionerKey {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            volume_provisioner::ProvisionerKey::Claim(key)
            | volume_provisioner::ProvisionerKey::Volume(key) => key.fmt(f),
        }
    }
}

impl Display for pod_gc::PodGcKey {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        f.write_str("*")
    }
}

impl Display for resource_claim::ResourceClaimKey {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            resource_claim::ResourceClaimKey::Pod(key) => write!(f, "Pod {key}"),
            resource_claim::ResourceClaimKey::Claim(key) => key.fmt(f),
        }
    }
}
