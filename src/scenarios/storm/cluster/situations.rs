//! Detects which rare situations (coverage targets) a `cluster` storm reached, using the facts that the run
//! recorded.

use crate::api::well_known_constants::{DISRUPTION_TARGET, READY};
use crate::api::{ConditionStatus, Kind, Node, Pod, PodPhase};
use crate::kernel::OrderedSet;
use crate::observe::{FactKind, ObjectChange};
use crate::runner::Run;
use crate::storm::RareSituation;
use crate::ui_texts::LocalizedText;
use crate::wire::Note;

use super::workloads::FINALIZER;

macro_rules! situations {
    ($($name:literal $tr:literal $en:literal $is_reached:expr;)+) => {
        pub(super) const ALL: &[RareSituation] =
            &[$(RareSituation { name: $name, text: LocalizedText { tr: $tr, en: $en }, is_reached: $is_reached }),+];
    };
}

situations! {
    "node-unreachable" "bir düğümden haber alınamadı" "a node became unreachable"
        |run| changes(run).any(is_unreachable);
    "taint-eviction" "bir pod leke yüzünden tahliye edildi" "a pod was evicted by a taint"
        |run| has_disruption(run, "DeletionByTaintManager");
    "pressure-eviction" "kubelet, kaynak azalınca bir podu tahliye etti" "a kubelet evicted a pod under pressure"
        |run| recorded_pod_versions(run).any(|pod| pod.status.reason == "Evicted");
    "preemption" "öncelikli bir pod başka bir podu yerinden etti" "a pod was preempted"
        |run| has_disruption(run, "PreemptionByScheduler");
    "no-room" "bir pod hiçbir düğüme sığmadı" "a pod fitted on no node"
        |run| notes(run).any(|note| matches!(note, Note::Decision(decision) if decision.message.contains("Insufficient")));
    "eviction-refused" "kesinti bütçesi bir tahliyeyi geri çevirdi" "a disruption budget refused an eviction"
        |run| notes(run).any(|note| matches!(note, Note::EvictionRefused { .. }));
    "forced-ordinal" "çalışan bir StatefulSet podu zorla silindi" "a running pod of a StatefulSet was deleted by force"
        |run| changes(run).any(is_forced_ordinal);
    "finalizer-wait" "silinen bir nesne finalizer'ını bekledi" "a deleted object waited for its finalizer"
        |run| changes(run).any(is_waiting_for_finalizer);
    "oom-kill" "bir konteyner, bellek yetmediği için öldürüldü" "a container was killed for lack of memory"
        |run| recorded_pod_versions(run).any(was_oom_killed);
    "job-pod-failed" "bir Job'un podu başarısız oldu" "a pod of a Job failed"
        |run| recorded_pod_versions(run).any(|pod| is_owned_by(pod, Kind::Job) && pod.status.phase == PodPhase::Failed);
    "controller-failover" "başka bir denetleyici yöneticisi lider oldu" "another controller manager took over"
        |run| leader_count(run, "kube-controller-manager") > 1;
    "scheduler-failover" "başka bir zamanlayıcı lider oldu" "another scheduler took over"
        |run| leader_count(run, "kube-scheduler") > 1;
    "etcd-election" "etcd yeniden lider seçti" "etcd elected a leader again"
        |run| run.seen().is_some_and(|observation| observation.metrics.elections > 1);
    "learner-promoted" "yeni bir etcd üyesi oy hakkı kazandı" "a new etcd member was promoted to a voter"
        |run| has_command_succeeded(run, "etcdctl member promote");
}

fn facts(run: &Run) -> impl Iterator<Item = &FactKind> {
    run.seen()
        .into_iter()
        .flat_map(|observation| observation.facts.iter())
        .map(|(_, fact)| &fact.what)
}

fn changes(run: &Run) -> impl Iterator<Item = &ObjectChange> {
    facts(run).filter_map(
        |kind| if let FactKind::Changed(change) = kind { Some(&**change) } else { None },
    )
}

fn notes(run: &Run) -> impl Iterator<Item = &Note> {
    facts(run).filter_map(|kind| if let FactKind::Noted(note) = kind { Some(note) } else { None })
}

/// Iterates over the pod versions in the recorded object changes.
fn recorded_pod_versions(run: &Run) -> impl Iterator<Item = &Pod> {
    changes(run).filter_map(|change| change.either()?.as_kind::<Pod>()).map(AsRef::as_ref)
}

fn is_owned_by(pod: &Pod, kind: Kind) -> bool {
    pod.metadata.controller().is_some_and(|owner| owner.kind == kind)
}

fn has_disruption(run: &Run, reason: &str) -> bool {
    recorded_pod_versions(run)
        .filter_map(|pod| pod.status.conditions.get(&DISRUPTION_TARGET))
        .any(|condition| condition.reason == reason)
}

fn is_unreachable(change: &ObjectChange) -> bool {
    let node = change.new.as_ref().and_then(|object| object.as_kind::<Node>());
    node.is_some_and(|node| node.status.conditions.status(&READY) == Some(ConditionStatus::Unknown))
}

fn is_forced_ordinal(change: &ObjectChange) -> bool {
    let old = change.old.as_ref().and_then(|object| object.as_kind::<Pod>());
    let ran = old.is_some_and(|pod| is_owned_by(pod, Kind::StatefulSet) && pod.is_ready());
    ran && change.new.is_none()
}

fn is_waiting_for_finalizer(change: &ObjectChange) -> bool {
    let meta = change.new.as_ref().map(|object| object.meta());
    meta.is_some_and(|meta| {
        meta.is_terminating() && meta.finalizers.iter().any(|name| name == FINALIZER)
    })
}

fn was_oom_killed(pod: &Pod) -> bool {
    let mut states =
        pod.status.container_statuses.iter().flat_map(|status| [&status.state, &status.last_state]);
    states.any(|state| state.terminated.as_ref().is_some_and(|end| end.reason == "OOMKilled"))
}

/// The number of machines that have held a component's Lease.
fn leader_count(run: &Run, name: &str) -> usize {
    let holders = notes(run).filter_map(|note| {
        let Note::Leading { lease, identity, leads: true } = note else { return None };
        identity.split('_').next().filter(|_| lease == name)
    });
    holders.collect::<OrderedSet<_>>().len()
}

fn has_command_succeeded(run: &Run, start: &str) -> bool {
    let mut answers = run.seen().into_iter().flat_map(|observation| observation.answers.iter());
    answers.any(|(command, answer)| command.sent.starts_with(start) && answer.is_ok())
}
