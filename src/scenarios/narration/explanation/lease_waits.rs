//! The wait of a standby scheduler or controller manager for the expiry of its Lease.
//!
//! A standby uses the duration that the Lease states. The setting only decides what a leader writes there.
//! By default it reads the Lease every 2 to 4.4 s, so it takes over a Lease of 15 s between 15 and 23.8 s after the
//! last renewal.

use crate::api::well_known_constants::NS_KUBE_SYSTEM;
use crate::api::{Kind, Lease, ObjectKey, Resource as _};
use crate::cluster::ElectionGroup;
use crate::kernel::SimTime;
use crate::simulation_texts::waits::WaitText;

use super::explainer::{Args, Explainer};
use super::waits::{Wait, WaitKind, seconds};

impl Explainer<'_> {
    /// The wait for `lease` to expire, counted from `since`. Without the Lease, the setting decides.
    pub(super) fn lease_wait(
        &self,
        component: &str,
        lease: Option<&Lease>,
        since: SimTime,
    ) -> Wait {
        let name = format!("{component}.leader-elect-lease-duration");
        let length = self.duration_setting(&name);
        if let Some(stated) = lease.map(|lease| seconds(lease.spec.lease_duration_seconds))
            && stated.as_secs() != length.as_secs()
        {
            let args: Args<'_> = &[("value", &self.span(stated))];
            let wait = self.wait(WaitKind::Lease, since, WaitText::EditedLease, args);
            return wait
                .due(since + stated)
                .set_by_field("spec.leaseDurationSeconds", stated.as_secs());
        }

        // A standby adds a jitter of up to 1.2 times the retry period.
        let retry = self.duration_setting(&format!("{component}.leader-elect-retry-period"));
        let args: Args<'_> = &[
            ("value", &self.span(length)),
            ("retry", &self.span(retry)),
            ("max", &self.span(retry.scaled(11, 5))),
        ];
        let wait = self.wait(WaitKind::Lease, since, WaitText::Lease, args);
        self.set_by_setting(wait.due(since + length), &name)
    }

    /// The wait of a group that has no leader now. `restart` is when its only process started again.
    pub(super) fn open_lease_wait(
        &self,
        group: ElectionGroup,
        component: &str,
        restart: Option<SimTime>,
    ) -> Option<Wait> {
        let key = ObjectKey::new(NS_KUBE_SYSTEM, component);
        let stored = self.run.sim().world().find(Kind::Lease, &key)?;
        let lease: &Lease = Lease::of(&stored)?.as_ref();
        let wait = self.lease_wait(component, Some(lease), lease.spec.renew_time?.0);

        if wait.setting.is_none() {
            // An edit starts the timers again, so only a standby that has read the edited Lease has a deadline.
            let stated = seconds(lease.spec.lease_duration_seconds);
            let members = self.members(group).into_iter().enumerate();
            let timers = members
                .filter(|(_, slot)| self.is_running(*slot))
                .filter_map(|(index, _)| self.observation.elections.lease_timer(group, index));
            let seen = timers.filter(|(_, length)| *length == stated).map(|(seen, _)| seen).min();
            let until = seen.map(|seen| seen + stated);
            return Some(Wait { since: seen.unwrap_or(wait.since), until, ..wait });
        }

        // A process that has just started has not observed the Lease before, so it waits for the whole duration.
        let Some(restart) = restart else { return Some(wait) };
        let name = format!("{component}.leader-elect-lease-duration");
        Some(self.timer((WaitKind::Lease, WaitText::LeaseAfterStart), restart, &name))
    }
}
