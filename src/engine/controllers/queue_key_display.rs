//! Display formats of work queue keys that are more than an object name.

use std::fmt::{Display, Formatter, Result};

use super::{
    garbage_collector, job, node_lifecycle, pod_gc, resource_claim, volume_binder,
    volume_provisioner,
};

impl Display for garbage_collector::Work {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        use garbage_collector::Work::{Delete, Orphan, Remove};
        let (Delete(of) | Orphan(of) | Remove(of)) = self;
        write!(f, "{} {}", of.kind, of.key)
    }
}

impl Display for job::Key {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            job::Key::Job(key) => key.fmt(f),
            job::Key::Orphan(key) => write!(f, "Pod {key}"),
        }
    }
}

impl Display for node_lifecycle::Key {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            node_lifecycle::Key::Health(node) | node_lifecycle::Key::NoSchedule(node) => {
                f.write_str(node)
            }
            node_lifecycle::Key::Turn(zone) => write!(f, "zone {}", zone.zone),
            node_lifecycle::Key::Pod(key) => write!(f, "Pod {key}"),
        }
    }
}

impl Display for volume_binder::Key {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            volume_binder::Key::Claim(key) | volume_binder::Key::Volume(key) => key.fmt(f),
        }
    }
}

impl Display for volume_provisioner::Key {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            volume_provisioner::Key::Claim(key) | volume_provisioner::Key::Volume(key) => {
                key.fmt(f)
            }
        }
    }
}

impl Display for pod_gc::Sweep {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        f.write_str("*")
    }
}

impl Display for resource_claim::Key {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            resource_claim::Key::Pod(key) => write!(f, "Pod {key}"),
            resource_claim::Key::Claim(key) => key.fmt(f),
        }
    }
}
