//! Resource limits for runs opened from a link.
//!
//! Runs that are obviously too large are rejected up front. A run can also grow through an autoscaler or a
//! raw request, so its steps are counted too.

use prova_kernel::{SimTime, Span};
use prova_scenario::Plan;
use prova_scenario::schema::Rate;
use prova_scenario::steps::Action;
use prova_ui_texts::{Key as _, Lang};

use crate::host::BrowserHost;
use crate::texts::WebMessage;

/// The maximum number of steps for reaching a link's target, and for simulating ahead.
pub(crate) const STEPS_MAX: u64 = 3_000_000;
/// The maximum number of machines, including those that an autoscaler may add.
const MACHINES_MAX: u64 = 200;
/// The maximum virtual duration.
const HOURS_MAX: u64 = 24;
const OBJECTS_MAX: u64 = 2_000;
/// The maximum number of replicas per workload.
const REPLICAS_MAX: u64 = 2_000;
/// The maximum number of entries in the scenario's `steps`.
const ACTIONS_MAX: u64 = 1_000;
/// The maximum number of requests per second for each client.
const RATE_MAX: u64 = 5_000;

/// Rejects `many`, because it is expanded during loading.
pub(crate) fn reject_many_expansion(text: &str, lang: Lang) -> Result<(), String> {
    // A comment may precede the parenthesis.
    let is_called = |rest: &str| rest.trim_start().starts_with(['(', '/']);
    let has_many = text.contains("numbers") && text.split("many").skip(1).any(is_called);
    if has_many { Err(WebMessage::HasMany.text(lang).to_owned()) } else { Ok(()) }
}

/// Rejects a plan or target `step` that exceeds the limits.
pub(crate) fn check_plan(plan: &Plan, step: Option<u64>, lang: Lang) -> Result<(), String> {
    let (cluster, count) = (&plan.cluster, |count: usize| u64::try_from(count).unwrap_or(u64::MAX));
    let workers =
        cluster.groups.iter().map(|group| group.spares.len()).chain([cluster.nodes.len()]);
    let machines =
        count(workers.sum()) + u64::from(cluster.control_planes) + u64::from(cluster.etcd);
    if machines > MACHINES_MAX || plan.until > SimTime::ZERO + Span::hours(HOURS_MAX) {
        let args = [("nodes", MACHINES_MAX.to_string()), ("hours", HOURS_MAX.to_string())];
        return Err(WebMessage::TooLarge.fill(lang, &args));
    }
    let existing = cluster.snapshot.iter().flat_map(|before| &before.objects);
    let later = plan.steps.iter().flat_map(|step| &step.objects);
    let objects: Vec<_> = plan.objects.iter().chain(later).chain(existing).collect();
    let declared = objects.iter().filter_map(|object| u64::try_from(object.replicas()?).ok());
    let mut replicas = declared.max().unwrap_or(0);
    let mut rate =
        plan.traffic.iter().map(|client| peak_rate(&client.rate.value)).max().unwrap_or(0);
    for step in &plan.steps {
        if let Action::Scale(scale) = &step.action.value {
            replicas = replicas.max(scale.replicas.into());
        } else if let Action::LoadChange(change) = &step.action.value {
            rate = rate.max(peak_rate(&change.rate.value));
        }
    }
    let limits = [
        (count(objects.len()), OBJECTS_MAX, WebMessage::Objects),
        (replicas, REPLICAS_MAX, WebMessage::Replicas),
        (count(plan.steps.len()), ACTIONS_MAX, WebMessage::Actions),
        (rate, RATE_MAX, WebMessage::Requests),
        (step.unwrap_or(0), STEPS_MAX, WebMessage::Steps),
    ];
    limits.into_iter().find(|(found, max, _)| found > max).map_or(Ok(()), |(_, max, label)| {
        let args = [("most", max.to_string()), ("what", label.text(lang).to_owned())];
        Err(WebMessage::TooMany.fill(lang, &args))
    })
}

/// The highest rate, in whole requests per second.
fn peak_rate(rate: &Rate) -> u64 {
    let thousandths = rate.curve(false).points.into_iter().map(|(_, rate)| rate).max();
    thousandths.unwrap_or(0).div_ceil(1_000)
}

impl BrowserHost {
    /// Deducts `steps` from the link's step budget, and stops seeking when the budget is exhausted.
    pub(crate) fn charge_link_step_budget(&mut self, steps: u64) {
        let left = self.link_steps_left.filter(|_| self.app.is_chasing());
        self.link_steps_left = left.map(|left| left.saturating_sub(steps));
        if self.link_steps_left.take_if(|left| *left == 0).is_some() {
            self.expected_digest = None;
            self.app.stop_seeking();
            self.warn(
                WebMessage::Stopped.fill(self.lang(), &[("most", self.link_steps.to_string())]),
            );
        }
    }
}
