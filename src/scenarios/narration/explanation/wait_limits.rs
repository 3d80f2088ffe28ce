//! Keeps a setting from being given as the reason of a wait that is too long for it.

use crate::kernel::{SimTime, Span};

use super::explainer::Explainer;
use super::{Finding, Wait, WaitKind};

/// A delay up to this long is normal for messages, work queues and rate limits, and needs no explanation.
pub(super) const MAX_UNEXPLAINED_DELAY: Span = Span::secs(3);
/// By default, the autoscalers and the kubelet's eviction manager check at least this often.
const SYNC_PERIOD: Span = Span::secs(15);

crate::simulation_texts::texts! {
    pub(super) enum DelayText {
        Waited { tr: "{span} bekledi", en: "waited {span}" },
        StartedOver { tr: "{text}; görevi devralan denetleyici yöneticisi bu süreyi baştan başlatır", en: "{text}; a controller manager that takes over starts this time again" },
        NoCandidate { tr: "kirayı (Lease) yalnızca çalışan ve API sunucusu üzerinden etcd'ye yazabilen bir süreç alabilir", en: "only a process that runs and can write to etcd through an API server can take the Lease" },
        EarlyElection { tr: "{text}; bu süre arızayla değil, ondan önceki son yaşam sinyaliyle başlar", en: "{text}, counted from the last heartbeat before the fault" },
        FailedPulls { tr: "{image} imajı çekilemedi; kubelet her hatadan sonra daha uzun bekleyip yeniden dener", en: "pulling {image} failed, and the kubelet's back-off grows with each failure" },
        SlowStart { tr: "program açılmalı ve {probe} başarılı olmalıdır", en: "the program must start and pass its {probe}" },
        SyncPeriod { tr: "yatay ölçekleyici pod sayısını yalnızca {value} arayla hesaplar (horizontal-pod-autoscaler-sync-period)", en: "the autoscaler calculates only every {value} (horizontal-pod-autoscaler-sync-period)" },
    }
}

impl Explainer<'_> {
    /// Whether a wait has outlasted its deadline by more than its component needs to notice that.
    pub(super) fn is_overdue(&self, wait: &Wait, at: SimTime) -> bool {
        use WaitKind::{
            Lease, NodeGracePeriod, PressureTransition, ScaleDown, StabilizationWindow,
        };
        let Some(due) = wait.until.filter(|due| *due < at) else { return false };
        let component = wait.setting.as_deref().and_then(|name| name.split('.').next());
        let period = |flag| self.duration_setting(&format!("{}.{flag}", component.unwrap_or("")));
        let polling = match (wait.kind, component) {
            (NodeGracePeriod, Some(_)) => period("node-monitor-period").saturating_mul(2),
            // With jitter, a candidate reads the Lease up to 2.2 retry periods late. That happens twice: for the
            // last renewal, and for the expiry.
            (Lease, Some(_)) => period("leader-elect-retry-period").scaled(22, 5),
            (StabilizationWindow | PressureTransition | ScaleDown, _) => SYNC_PERIOD,
            _ => Span::ZERO,
        };
        at.since(due) > polling + due.since(wait.since) / 10 + MAX_UNEXPLAINED_DELAY
    }

    /// A finished wait whose reason is not known.
    pub(super) fn unexplained_wait(&self, since: SimTime, until: SimTime) -> Wait {
        let wait = self.wait(WaitKind::Blocked, since, DelayText::Waited, &[("span", &"")]);
        Wait { reason: String::new(), ..wait }.ended(until)
    }

    /// Ends a wait that has a deadline. One that is overdue keeps only its length.
    pub(super) fn end_timer(&self, wait: Wait, at: SimTime) -> Wait {
        if self.is_overdue(&wait, at) {
            self.unexplained_wait(wait.since, at)
        } else {
            wait.ended(at)
        }
    }

    /// Removes the deadlines that have passed from a finding, and the open waits that are overdue.
    pub(super) fn drop_missed_deadlines(&self, finding: &mut Finding) {
        finding.wait.take_if(|wait| wait.is_open && self.is_overdue(wait, self.now));
        if let Some(wait) = finding.wait.as_mut().filter(|wait| wait.is_open) {
            wait.until = wait.until.filter(|until| self.now <= *until);
        }
        finding.reasons.iter_mut().for_each(|reason| self.drop_missed_deadlines(reason));
    }
}
