//! Property tests for distributing endpoints among slices, and tests of the EndpointSlice controller.

use proptest::prelude::*;

use super::super::test_harness::{Harness, mark_pod_ready};
use super::pods_to_endpoints::{DesiredEndpoints, EndpointGroup, endpoint_id};
use super::reconciler::plan_slice_changes;
use super::*;
use crate::api::pod::PodPhase;
use crate::api::service::{Endpoint, EndpointPort, ServicePort};
use crate::api::{Container, IntOrString, ObjectMeta};
use crate::kernel::OrderedMap;

fn make_service(name: &str) -> Service {
    let mut service =
        Service { metadata: ObjectMeta::named("default", name), ..Default::default() };
    service.spec.selector = [("app", name)].into_iter().collect();
    service.spec.cluster_ip = "10.96.0.7".into();
    let target_port = Some(IntOrString::String("http".into()));
    service.spec.ports = vec![ServicePort { port: 80, target_port, ..Default::default() }];
    service
}

fn make_pod(name: &str, app: &str, port: i32) -> Pod {
    let mut pod = Pod { metadata: ObjectMeta::named("default", name), ..Default::default() };
    pod.metadata.labels = [("app", app)].into_iter().collect();
    let port = crate::api::pod::ContainerPort {
        name: "http".into(),
        container_port: port,
        ..Default::default()
    };
    pod.spec.containers = [Container { ports: vec![port], ..Default::default() }].into();
    pod
}

fn harness_with_node() -> Harness {
    let mut harness = Harness::with_controller::<EndpointSliceController>();
    let mut node = Node { metadata: ObjectMeta::named("", "n1"), ..Default::default() };
    node.metadata.labels = [("topology.kubernetes.io/zone", "a")].into_iter().collect();
    harness.create(node);
    harness.run_until_idle();
    harness
}

/// Creates a ready pod with an IP on `n1`.
fn run_pod(harness: &mut Harness, pod: Pod, ip: &str) -> ObjectKey {
    let key = pod.key();
    harness.create(pod);
    mark_pod_ready(harness, &key);
    harness.modify::<Pod>(&key, |pod| pod.status.pod_ip = ip.into());
    // A stale cache fails the sync, so allow time for the retry.
    harness.advance_clock(Span::secs(10));
    key
}

/// The ports of an EndpointSlice, and each of its addresses with a ready flag.
type SliceSummary = (Vec<i32>, Vec<(Str, bool)>);

fn slice_summaries(harness: &Harness) -> Vec<SliceSummary> {
    let slices = harness.list_objects::<EndpointSlice>();
    let summarize = |slice: &Arc<EndpointSlice>| {
        let ports = slice.ports.iter().map(|port| port.port).collect();
        let endpoint =
            |endpoint: &Endpoint| (endpoint.addresses[0].clone(), endpoint.conditions.ready);
        (ports, slice.endpoints.iter().map(endpoint).collect())
    };
    slices.iter().map(summarize).collect()
}

#[test]
fn placeholder_slice_is_reused_for_the_first_endpoint() {
    let mut harness = harness_with_node();
    harness.create(make_service("web"));
    harness.run_until_idle();
    assert_eq!(harness.take_writes(), ["create EndpointSlice"]);
    assert_eq!(slice_summaries(&harness), [(vec![], vec![])]);
    let key = run_pod(&mut harness, make_pod("p1", "web", 8080), "10.0.0.1");
    assert_eq!(harness.take_writes(), ["update EndpointSlice"], "the empty slice is taken");
    assert_eq!(slice_summaries(&harness), [(vec![8080], vec![("10.0.0.1".into(), true)])]);
    let slice = harness.list_objects::<EndpointSlice>()[0].clone();
    assert_eq!(slice.endpoints[0].zone, "a");
    assert_eq!(slice.metadata.labels.get(&SERVICE_NAME_LABEL), Some(&"web".into()));
    assert!(slice.metadata.controller().is_some_and(|owner| owner.kind == Kind::Service));
    harness.modify::<Pod>(&key, |pod| pod.status.phase = PodPhase::Failed);
    harness.advance_clock(Span::secs(10));
    assert_eq!(slice_summaries(&harness), [(vec![], vec![])], "the placeholder is back");
    harness.take_writes();
    harness.advance_clock(Span::secs(10));
    assert_eq!(harness.take_writes(), [""; 0]);
}

#[test]
fn pods_with_different_ports_get_separate_slices() {
    let mut harness = harness_with_node();
    harness.create(make_service("web"));
    run_pod(&mut harness, make_pod("p1", "web", 8080), "10.0.0.1");
    run_pod(&mut harness, make_pod("p2", "web", 9090), "10.0.0.2");
    let mut ports: Vec<Vec<i32>> =
        slice_summaries(&harness).into_iter().map(|(ports, _)| ports).collect();
    ports.sort();
    assert_eq!(ports, [[8080], [9090]]);
}

#[test]
fn irrelevant_pod_changes_cause_no_writes() {
    let mut harness = harness_with_node();
    harness.create(make_service("web"));
    let key = run_pod(&mut harness, make_pod("p1", "web", 8080), "10.0.0.1");
    harness.take_writes();
    harness.modify::<Pod>(&key, |pod| pod.status.message = "still here".into());
    harness.modify::<Pod>(&key, |pod| pod.metadata.deletion_timestamp = Some(Default::default()));
    harness.advance_clock(Span::secs(10));
    assert_eq!(harness.take_writes(), ["update EndpointSlice"]);
    let conditions = harness.list_objects::<EndpointSlice>()[0].endpoints[0].conditions;
    assert_eq!((conditions.ready, conditions.serving, conditions.terminating), (false, true, true));
    harness
        .modify::<Pod>(&key, |pod| pod.metadata.labels = [("app", "other")].into_iter().collect());
    harness.advance_clock(Span::secs(10));
    assert_eq!(slice_summaries(&harness), [(vec![], vec![])]);
}

#[test]
fn deleted_slice_is_recreated() {
    let mut harness = harness_with_node();
    harness.create(make_service("web"));
    run_pod(&mut harness, make_pod("p1", "web", 8080), "10.0.0.1");
    let slice = harness.list_objects::<EndpointSlice>()[0].clone();
    harness.remove(Kind::EndpointSlice, &slice.key());
    harness.advance_clock(Span::secs(2));
    assert_eq!(slice_summaries(&harness).len(), 1);
}

#[test]
fn selectorless_and_external_name_services_are_ignored() {
    let mut harness = harness_with_node();
    let mut no_selector = make_service("bare");
    no_selector.spec.selector = Default::default();
    harness.create(no_selector);
    let mut external = make_service("external");
    external.spec.kind = crate::api::service::ServiceType::ExternalName;
    harness.create(external);
    harness.run_until_idle();
    assert_eq!(harness.take_writes(), [""; 0]);
}

#[test]
fn pod_must_match_every_selector_label() {
    let mut selectors = ServiceSelectors::default();
    let mut both = make_service("both");
    both.spec.selector = [("app", "web"), ("tier", "front")].into_iter().collect();
    selectors.change(None, Some(&both));
    selectors.change(None, Some(&make_service("web")));
    let names = |labels: &[(&str, &str)]| -> Vec<Str> {
        let labels = labels.iter().copied().collect();
        let namespace = Str::from("default");
        selectors.selecting(&namespace, &labels).map(|key| key.name).collect()
    };
    assert_eq!(names(&[("app", "web")]), ["web"]);
    assert_eq!(names(&[("app", "web"), ("tier", "front"), ("x", "y")]), ["both", "web"]);
    assert_eq!(names(&[("tier", "front")]), [""; 0]);
}

fn apply_pod_action(harness: &mut Harness, (number, action): (u8, u8)) {
    let name = format!("p{number}");
    let key = ObjectKey::new("default", name.as_str());
    let address = format!("10.0.0.{number}");
    match (harness.get::<Pod>(&key), action) {
        (None, _) => {
            let port = 8080 + i32::from(number % 2);
            harness.create(make_pod(&name, "web", port));
            mark_pod_ready(harness, &key);
            harness.modify::<Pod>(&key, |pod| pod.status.pod_ip = address.into());
        }
        (Some(_), 0) => harness.remove(Kind::Pod, &key),
        (Some(_), 1) => harness.modify::<Pod>(&key, |pod| {
            let unready = crate::api::Condition::new(
                crate::api::well_known_constants::READY,
                false,
                Str::new(),
                Str::new(),
            );
            pod.status.conditions.set(unready, Default::default());
        }),
        (Some(_), 2) => harness.modify::<Pod>(&key, |pod| {
            pod.metadata.labels = [("app", "other")].into_iter().collect();
        }),
        (Some(_), 3) => harness.modify::<Pod>(&key, |pod| {
            pod.metadata.labels = [("app", "web")].into_iter().collect();
        }),
        (Some(_), _) => mark_pod_ready(harness, &key),
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]
    #[test]
    fn incremental_sync_matches_full_sync(
        steps in prop::collection::vec(prop::collection::vec((0u8..12, 0u8..6), 1..5), 1..12)
    ) {
        let [mut incremental, mut full] = [harness_with_node(), harness_with_node()];
        for harness in [&mut incremental, &mut full] {
            harness.config.max_endpoints_per_slice = 3;
            harness.create(make_service("web"));
            harness.advance_clock(Span::secs(10));
        }
        for (number, step) in steps.into_iter().enumerate() {
            for harness in [&mut incremental, &mut full] {
                step.iter().for_each(|action| apply_pod_action(harness, *action));
            }
            // Modifying the Service forces a full sync.
            full.modify::<Service>(&ObjectKey::new("default", "web"), |service| {
                service.metadata.annotations = [("step", number.to_string().as_str())].into_iter().collect();
            });
            incremental.advance_clock(Span::secs(100));
            full.advance_clock(Span::secs(100));
            prop_assert_eq!(slice_summaries(&incremental), slice_summaries(&full));
        }
    }
}

const MAX_PER_SLICE: usize = 4;

fn make_endpoint_group(endpoints: &OrderedMap<u8, bool>) -> EndpointGroup {
    let endpoint = |(number, ready): (&u8, &bool)| {
        let mut endpoint =
            Endpoint { addresses: vec![number.to_string().into()], ..Default::default() };
        endpoint.conditions.ready = *ready;
        (endpoint_id(&endpoint), endpoint)
    };
    endpoints.iter().map(endpoint).collect()
}

/// Reconciles `slices` to `endpoints`. Returns the new slices and the numbers created and updated.
fn reconcile_slices(
    slices: &[Arc<EndpointSlice>],
    endpoints: &OrderedMap<u8, bool>,
) -> (Vec<Arc<EndpointSlice>>, usize, usize) {
    let ports = vec![EndpointPort { port: 80, ..Default::default() }];
    let groups = if endpoints.is_empty() {
        OrderedMap::new()
    } else {
        OrderedMap::from([(ports, make_endpoint_group(endpoints))])
    };
    let desired = DesiredEndpoints { groups, misses_node: false };
    let changes =
        plan_slice_changes(&make_service("web"), slices, (desired, &SyncScope::All), MAX_PER_SLICE);
    let (created, updated) = (changes.create.len(), changes.update.len());
    let mut after: OrderedMap<Str, Arc<EndpointSlice>> =
        slices.iter().map(|slice| (slice.metadata.name.clone(), slice.clone())).collect();
    for slice in &changes.delete {
        after.remove(&slice.metadata.name);
    }
    for slice in changes.update {
        after.insert(slice.metadata.name.clone(), Arc::new(slice));
    }
    for (index, mut slice) in changes.create.into_iter().enumerate() {
        let name =
            (0..).map(|n| format!("s{index}-{n}")).find(|name| !after.contains_key(name.as_str()));
        slice.metadata.name = name.unwrap_or_default().into();
        after.insert(slice.metadata.name.clone(), Arc::new(slice));
    }
    (after.into_values().collect(), created, updated)
}

fn all_endpoints(slices: &[Arc<EndpointSlice>]) -> Vec<Endpoint> {
    let mut endpoints: Vec<Endpoint> =
        slices.iter().flat_map(|slice| slice.endpoints.iter().cloned()).collect();
    endpoints.sort_by_key(endpoint_id);
    endpoints
}

proptest! {
    #[test]
    fn slice_reconciler_produces_desired_endpoints_with_bounded_writes(
        histories in prop::collection::vec(prop::collection::btree_map(0u8..20, any::<bool>(), 0..16), 1..8)
    ) {
        let mut slices: Vec<Arc<EndpointSlice>> = Vec::new();
        for desired in histories {
            let desired = &desired.into_iter().collect();
            let before = all_endpoints(&slices);
            let group = make_endpoint_group(desired);
            let is_desired = |endpoint: &Endpoint| group.get(&endpoint_id(endpoint)) == Some(endpoint);
            let touched = slices.iter().filter(|s| !s.endpoints.iter().all(is_desired)).count();
            let new = group.keys().filter(|key| !before.iter().any(|old| endpoint_id(old) == **key)).count();
            let (after, created, updated) = reconcile_slices(&slices, desired);
            prop_assert_eq!(all_endpoints(&after), group.into_values().collect::<Vec<_>>());
            prop_assert!(after.iter().all(|slice| slice.endpoints.len() <= MAX_PER_SLICE));
            prop_assert!(!after.is_empty(), "at least the placeholder stays");
            // Adding or removing the empty placeholder slice requires one extra write.
            prop_assert!(created + updated <= touched + new.div_ceil(MAX_PER_SLICE) + 1);
            let (repacked, created, updated) = reconcile_slices(&after, desired);
            prop_assert_eq!((created, updated), (0, 0), "a settled Service is left alone");
            prop_assert_eq!(repacked.len(), after.len());
            slices = after;
        }
    }
}
