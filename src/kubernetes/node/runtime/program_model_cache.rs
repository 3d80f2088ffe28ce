//! Caches the program models of containers whose behavior depends only on their pod's spec.
//!
//! Before a container starts, its image and command are matched against the program catalog. The result is
//! the same for all replicas, unless it depends on a Service or on the pod's name.

use std::cell::Cell;
use std::sync::Arc;

use crate::api::{Pod, PodSpec, Str};
use crate::kernel::Shared;
use crate::wire::cri::ContainerIndex;
use crate::wire::node_machine_messages::AppModel;

use crate::images::commands::CommandBehavior;

/// A container's application model and the behavior of its command.
pub(super) type DerivedProgram = (Arc<AppModel>, Option<Box<CommandBehavior>>);

/// A pod, a container index, and whether the machine has Service rules yet.
pub(super) type ProgramKey<'p> = (&'p Pod, ContainerIndex, bool);

/// The cache capacity per machine.
const MAX_ENTRIES: usize = 4;

/// Caches the program models of the most recently started containers, oldest first. Evicting an entry only
/// affects performance.
#[derive(Clone, Debug, Default)]
pub(super) struct ProgramModelCache(Vec<CachedProgram>);

#[derive(Clone, Debug)]
struct CachedProgram {
    spec: Shared<PodSpec>,
    index: ContainerIndex,
    has_service_rules: bool,
    /// The Services that did not exist when the model was derived, and that would have changed the model if
    /// they had existed.
    missing: Vec<Str>,
    program: DerivedProgram,
}

/// The Service lookups made while deriving a program model.
#[derive(Default)]
pub(super) struct ServiceLookupLog {
    missing: Cell<Vec<Str>>,
    has_results: Cell<bool>,
}

impl ServiceLookupLog {
    /// Records that a Service is absent from the container's environment.
    pub(super) fn record_missing(&self, name: &str) {
        let mut missing = self.missing.take();
        missing.push(name.into());
        self.missing.set(missing);
    }

    /// Records a Service lookup with any result other than a missing Service. Such a lookup prevents the
    /// model from being cached.
    pub(super) fn record_result(&self) {
        self.has_results.set(true);
    }
}

impl ProgramModelCache {
    /// Returns the cached model of an identical container, provided that the Services that were missing when
    /// it was cached still do not exist.
    pub(super) fn get(
        &self,
        (pod, index, has_service_rules): ProgramKey<'_>,
        exists: impl Fn(&str) -> bool,
    ) -> Option<&DerivedProgram> {
        let matches = |entry: &&CachedProgram| {
            (entry.index, entry.has_service_rules) == (index, has_service_rules)
                && entry.spec == pod.spec
        };
        let entry = self.0.iter().rev().find(matches)?;
        entry.missing.iter().all(|name| !exists(name)).then_some(&entry.program)
    }

    /// Caches a program model unless it could differ between replicas. That can happen if it depends on a
    /// Service, on a variable, or on a command or script that reads the hostname.
    pub(super) fn insert(
        &mut self,
        (pod, index, has_service_rules): ProgramKey<'_>,
        lookups: ServiceLookupLog,
        program: &DerivedProgram,
    ) {
        let Some(container) = index.of(&pod.spec).filter(|_| !lookups.has_results.get()) else {
            return;
        };
        let uses_defaults = container.command.is_empty()
            && container.args.is_empty()
            && container.volume_mounts.is_empty();
        if !uses_defaults || container.env.iter().any(|variable| variable.value_from.is_some()) {
            return;
        }
        if self.0.len() == MAX_ENTRIES {
            self.0.remove(0);
        }
        let (spec, missing) = (pod.spec.clone(), lookups.missing.into_inner());
        self.0.push(CachedProgram {
            spec,
            index,
            has_service_rules,
            missing,
            program: program.clone(),
        });
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    const FIRST: ContainerIndex = ContainerIndex(0);

    fn pod_with_container(container: &Value) -> Pod {
        serde_json::from_value(json!({"spec": {"containers": [container]}})).expect("a pod")
    }

    fn build_test_cache(pod: &Pod, lookups: ServiceLookupLog) -> ProgramModelCache {
        let mut programs = ProgramModelCache::default();
        let program = (crate::runtime::AppModels::default().server, None);
        programs.insert((pod, FIRST, true), lookups, &program);
        programs
    }

    #[test]
    fn cache_hits_only_for_identical_containers() {
        let web = pod_with_container(&json!({"name": "c", "image": "shop/web:v1"}));
        let programs = build_test_cache(&web, ServiceLookupLog::default());
        let is_cached = |start: ProgramKey<'_>| programs.get(start, |_| false).is_some();
        assert!(is_cached((&web.clone(), FIRST, true)));
        assert!(!is_cached((&web, FIRST, false)) && !is_cached((&web, ContainerIndex(1), true)));
        assert!(!is_cached((
            &pod_with_container(&json!({"name": "c", "image": "shop/web:v2"})),
            FIRST,
            true
        )));

        let var = json!({"name": "POD", "valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}});
        for json in [json!({"name": "c", "env": [var]}), json!({"name": "c", "args": ["hostname"]})]
        {
            let replica = pod_with_container(&json);
            let programs = build_test_cache(&replica, ServiceLookupLog::default());
            assert!(
                programs.get((&replica, FIRST, true), |_| false).is_none(),
                "replicas have names"
            );
        }
    }

    #[test]
    fn cache_misses_if_a_referenced_service_exists() {
        let web = pod_with_container(&json!({"name": "c", "image": "shop/web:v1"}));
        let lookups = ServiceLookupLog::default();
        lookups.record_missing("flower");
        let programs = build_test_cache(&web, lookups);
        assert!(programs.get((&web, FIRST, true), |name| name == "db").is_some());
        assert!(programs.get((&web, FIRST, true), |name| name == "flower").is_none());

        let lookups = ServiceLookupLog::default();
        lookups.record_result();
        assert!(build_test_cache(&web, lookups).get((&web, FIRST, true), |_| false).is_none());
    }
}
