//! Tests of the scheduling queue's placement and order.

use super::*;
use crate::api::{Node, ObjectMeta, Pod};
use crate::framework::PluginId;

fn pod_with_priority(uid: u64, priority: i32) -> Arc<PodInfo> {
    let metadata = ObjectMeta { uid: Uid::new(uid), ..ObjectMeta::default() };
    let mut pod = Pod { metadata, ..Pod::default() };
    pod.spec.priority = priority;
    Arc::new(PodInfo::of(Arc::new(pod)))
}

fn at_secs(secs: u64) -> SimTime {
    SimTime::from_secs(secs)
}

fn node_unschedulable_plugin_set() -> PluginSet {
    let mut set = PluginSet::default();
    set.insert(PluginId::NodeUnschedulable);
    set
}

fn node_added_event() -> ClusterEvent {
    ClusterEvent::Node { old: None, new: Arc::new(Node::default()) }
}

fn pop_uid(queue: &mut SchedulingQueue) -> Option<u64> {
    queue.pop().map(|info| info.pod.metadata.uid.bits())
}

#[test]
fn pods_are_ordered_by_priority_then_waiting_time() {
    let mut queue = SchedulingQueue::new(QueueConfig::default());
    for (uid, priority, now) in [(1, 0, 0), (2, 5, 1), (3, 0, 0), (4, 5, 0)] {
        queue.add(pod_with_priority(uid, priority), at_secs(now));
    }
    let order: Vec<_> = std::iter::from_fn(|| pop_uid(&mut queue)).collect();
    assert_eq!(order, [4, 2, 1, 3]);
}

#[test]
fn backoff_doubles_up_to_the_maximum() {
    for (attempts, secs) in [(0, 0), (1, 1), (2, 2), (4, 8), (5, 10), (200, 10)] {
        let got = backoff_duration(POD_INITIAL_BACKOFF, POD_MAX_BACKOFF, attempts);
        assert_eq!(got, Span::secs(secs), "{attempts}");
    }
}

#[test]
fn unschedulable_pod_is_requeued_only_by_a_relevant_event() {
    let profile = Profile::default();
    let mut queue = SchedulingQueue::new(QueueConfig::default());
    queue.add(pod_with_priority(1, 0), at_secs(0));
    queue.pop();
    queue.give_back(Uid::new(1), node_unschedulable_plugin_set(), &profile, at_secs(0));
    assert_eq!(queue.sizes().unschedulable, 1);
    queue.on_event(&ClusterEvent::PodAdded(Arc::new(Pod::default())), &profile, at_secs(3));
    assert_eq!(queue.sizes().unschedulable, 1);
    queue.on_event(&node_added_event(), &profile, at_secs(3));
    assert_eq!((queue.sizes().unschedulable, pop_uid(&mut queue)), (0, Some(1)));
}

#[test]
fn cluster_event_during_a_scheduling_attempt_requeues_the_pod() {
    let profile = Profile::default();
    let mut queue = SchedulingQueue::new(QueueConfig::default());
    queue.add(pod_with_priority(1, 0), at_secs(0));
    queue.pop();
    queue.on_event(&node_added_event(), &profile, at_secs(0));
    queue.give_back(Uid::new(1), node_unschedulable_plugin_set(), &profile, at_secs(0));
    assert_eq!((queue.sizes().unschedulable, queue.sizes().backoff), (0, 1));
    assert!(queue.events.is_empty(), "no in-flight pod still needs the event");
}

#[test]
fn errors_back_off_and_unschedulable_pods_are_flushed_after_five_minutes() {
    let profile = Profile::default();
    let mut queue = SchedulingQueue::new(QueueConfig::default());
    queue.add(pod_with_priority(1, 0), at_secs(0));
    queue.add(pod_with_priority(2, 0), at_secs(0));
    queue.pop();
    queue.pop();
    queue.give_back(Uid::new(1), PluginSet::default(), &profile, at_secs(7));
    queue.give_back(Uid::new(2), node_unschedulable_plugin_set(), &profile, at_secs(7));
    assert!(!queue.is_ready(), "an error's back-off is not cut short");
    assert_eq!(queue.next_flush(at_secs(7)), Some(at_secs(8)));
    queue.flush(at_secs(8));
    assert_eq!(pop_uid(&mut queue), Some(1));
    assert_eq!(queue.next_flush(at_secs(8)), Some(at_secs(330)));
    queue.flush(at_secs(330));
    assert_eq!(pop_uid(&mut queue), Some(2));
}

#[test]
fn every_filter_plugin_is_registered_for_an_event() {
    use crate::framework::{ExtensionPoint, PLUGINS};
    let pod = pod_with_priority(1, 0);
    let events = [node_added_event(), ClusterEvent::PodDeleted(pod), ClusterEvent::Devices];
    for entry in PLUGINS {
        let is_registered = events.iter().any(|event| event.concerns().contains(entry.id));
        assert_eq!(is_registered, entry.points.contains(&ExtensionPoint::Filter), "{}", entry.name);
    }
    assert!(!ClusterEvent::Devices.concerns().contains(PluginId::NodePorts));
}
