//! Implements HPA scaling behavior: limits the scaling rate based on recent scale events, and enforces the
//! minimum and maximum replica counts.
//!
//! Source: kubernetes/kubernetes:pkg/controller/podautoscaler/horizontal.go
//! `convertDesiredReplicasWithBehaviorRate` `calculateScaleUpLimitWithScalingRules`
//! `storeScaleEvent`; defaults: pkg/apis/autoscaling/v2/defaults.go.

use crate::api::horizontal_pod_autoscaler::{ScalingBehavior, ScalingRules};
use crate::api::{Str, Time};
use crate::kernel::Span;
use crate::wire::hpa_report::ReplicaLimit;

use super::replica_calculator::ceil_to_i32;
use super::stabilization::StabilizationWindows;

/// Determines which scaling policy applies when there are several.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum SelectPolicy {
    /// Use the policy that allows the largest change.
    #[default]
    Max,
    /// Use the policy that allows the smallest change.
    Min,
    /// Disable scaling in this direction.
    Disabled,
}

/// The change that a policy allows per period.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PolicyAmount {
    /// A number of pods.
    Pods(i32),
    /// A percentage of the replicas at the start of the period.
    Percent(i32),
}

/// A limit on the scaling rate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RatePolicy {
    pub amount: PolicyAmount,
    pub period: Span,
}

/// The scaling rules for either scale-up or scale-down.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DirectionRules {
    pub select: SelectPolicy,
    pub policies: Vec<RatePolicy>,
    /// The stabilization window. For scale-down, `None` means that the controller's configured default
    /// applies.
    pub window: Option<Span>,
}

impl DirectionRules {
    /// Returns the default scale-up rules, which allow adding 4 pods or 100%, whichever is larger, every 15
    /// s, with no stabilization window.
    pub fn default_up() -> Self {
        let period = Span::secs(15);
        let policies = vec![
            RatePolicy { amount: PolicyAmount::Pods(4), period },
            RatePolicy { amount: PolicyAmount::Percent(100), period },
        ];
        DirectionRules { select: SelectPolicy::Max, policies, window: Some(Span::ZERO) }
    }

    /// The scale-down default: 100% per 15 s.
    pub fn default_down() -> Self {
        let policies =
            vec![RatePolicy { amount: PolicyAmount::Percent(100), period: Span::secs(15) }];
        DirectionRules { select: SelectPolicy::Max, policies, window: None }
    }

    fn with_overrides(mut self, overrides: Option<&ScalingRules>) -> Self {
        let Some(overrides) = overrides else { return self };
        self.select = match overrides.select_policy.as_str() {
            "Min" => SelectPolicy::Min,
            "Disabled" => SelectPolicy::Disabled,
            _ => self.select,
        };
        if let Some(seconds) = overrides.stabilization_window_seconds {
            self.window = Some(span_from_secs(seconds));
        }
        if let Some(policies) = &overrides.policies {
            let policy =
                |policy: &crate::api::horizontal_pod_autoscaler::ScalingPolicy| RatePolicy {
                    amount: if policy.kind == "Pods" {
                        PolicyAmount::Pods(policy.value)
                    } else {
                        PolicyAmount::Percent(policy.value)
                    },
                    period: span_from_secs(policy.period_seconds),
                };
            self.policies = policies.iter().map(policy).collect();
        }
        self
    }

    fn longest_period(&self) -> Span {
        self.policies.iter().map(|policy| policy.period).max().unwrap_or(Span::ZERO)
    }
}

fn span_from_secs(seconds: i32) -> Span {
    Span::secs(u64::try_from(seconds).unwrap_or(0))
}

/// The scale-up and scale-down rules.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BehaviorRules {
    pub up: DirectionRules,
    pub down: DirectionRules,
}

impl BehaviorRules {
    /// Fills in the defaults for an HPA's `behavior`.
    pub fn of(behavior: &ScalingBehavior) -> Self {
        BehaviorRules {
            up: DirectionRules::default_up().with_overrides(behavior.scale_up.as_ref()),
            down: DirectionRules::default_down().with_overrides(behavior.scale_down.as_ref()),
        }
    }

    /// Returns the stabilization windows. `down` is used if no scale-down window is configured.
    pub fn windows(&self, down: Span) -> StabilizationWindows {
        StabilizationWindows {
            up: self.up.window.unwrap_or(Span::ZERO),
            down: self.down.window.unwrap_or(down),
        }
    }
}

/// A past rescale.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ScaleEvent {
    /// The absolute change in replicas.
    pub change: i32,
    pub at: Time,
    /// Whether the event is older than every policy period, so its slot can be reused.
    pub outdated: bool,
}

/// Recent scale events, by direction.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ScaleEvents {
    pub up: Vec<ScaleEvent>,
    pub down: Vec<ScaleEvent>,
}

impl ScaleEvents {
    /// Records a rescale if the HPA has a `behavior`.
    pub fn store(&mut self, rules: Option<&BehaviorRules>, (from, to): (i32, i32), now: Time) {
        let Some(rules) = rules else { return };
        let (events, rules) =
            if to > from { (&mut self.up, &rules.up) } else { (&mut self.down, &rules.down) };
        let period = rules.longest_period();
        for event in events.iter_mut() {
            event.outdated |= now.0.since(event.at.0) > period;
        }
        let new = ScaleEvent { change: (to - from).abs(), at: now, outdated: false };
        match events.iter_mut().rfind(|event| event.outdated) {
            Some(old) => *old = new,
            None => events.push(new),
        }
    }
}

pub fn replica_change_in_period(events: &[ScaleEvent], period: Span, now: Time) -> i32 {
    let recent = events.iter().filter(|event| now.0.since(event.at.0) < period);
    recent.map(|event| event.change).sum()
}

/// An HPA's `minReplicas` and `maxReplicas`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReplicaRange {
    pub min: i32,
    pub max: i32,
}

/// The replica count after limits, with the reason and message of the ScalingLimited condition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LimitedReplicas {
    pub replicas: i32,
    pub reason: Str,
    pub message: Str,
}

const TOO_MANY_REPLICAS: Str = arcstr::literal!("TooManyReplicas");
const TOO_FEW_REPLICAS: Str = arcstr::literal!("TooFewReplicas");
const SCALE_UP_LIMIT: Str = arcstr::literal!("ScaleUpLimit");
const SCALE_DOWN_LIMIT: Str = arcstr::literal!("ScaleDownLimit");

impl LimitedReplicas {
    /// The bound or policy that changed the replica count.
    pub(super) fn limit(&self) -> Option<ReplicaLimit> {
        let limits = [
            (TOO_MANY_REPLICAS, ReplicaLimit::MaxReplicas),
            (TOO_FEW_REPLICAS, ReplicaLimit::MinReplicas),
            (SCALE_UP_LIMIT, ReplicaLimit::ScaleUpPolicy),
            (SCALE_DOWN_LIMIT, ReplicaLimit::ScaleDownPolicy),
        ];
        limits.into_iter().find(|(reason, _)| *reason == self.reason).map(|(_, limit)| limit)
    }
}

/// A replica limit with its condition reason and message.
type ReplicaBound = (i32, Str, Str);

fn max_replicas_bound(max: i32) -> ReplicaBound {
    let message = "the desired replica count is more than the maximum replica count";
    (max, TOO_MANY_REPLICAS, message.into())
}

fn min_replicas_bound(min: i32) -> ReplicaBound {
    let message = "the desired replica count is less than the minimum replica count";
    (min, TOO_FEW_REPLICAS, message.into())
}

fn scale_up_rate_bound(limit: i32) -> ReplicaBound {
    let message = "the desired replica count is increasing faster than the maximum scale rate";
    (limit, SCALE_UP_LIMIT, message.into())
}

fn scale_down_rate_bound(limit: i32) -> ReplicaBound {
    let message = "the desired replica count is decreasing faster than the maximum scale rate";
    (limit, SCALE_DOWN_LIMIT, message.into())
}

fn replicas_limited_by((replicas, reason, message): ReplicaBound) -> LimitedReplicas {
    LimitedReplicas { replicas, reason, message }
}

fn replicas_within_range(replicas: i32) -> LimitedReplicas {
    let message = arcstr::literal!("the desired count is within the acceptable range");
    LimitedReplicas { replicas, reason: arcstr::literal!("DesiredWithinRange"), message }
}

/// Clamps `desired` to `minReplicas`, `maxReplicas` and the scaling policies.
pub fn apply_limits(
    (current, desired): (i32, i32),
    range: ReplicaRange,
    (rules, events): (&BehaviorRules, &ScaleEvents),
    now: Time,
) -> LimitedReplicas {
    if desired > current {
        let rate_limit = scale_up_limit(current, &rules.up, events, now).max(current);
        let bound = if range.max > rate_limit {
            scale_up_rate_bound(rate_limit)
        } else {
            max_replicas_bound(range.max)
        };
        if desired > bound.0 {
            return replicas_limited_by(bound);
        }
    } else if desired < current {
        let rate_limit = scale_down_limit(current, &rules.down, events, now).min(current);
        let bound = if range.min < rate_limit {
            scale_down_rate_bound(rate_limit)
        } else {
            min_replicas_bound(range.min)
        };
        if desired < bound.0 {
            return replicas_limited_by(bound);
        }
    }
    replicas_within_range(desired)
}

/// Limits an HPA without `behavior` to twice the current replicas or 4, whichever is larger.
pub fn apply_default_limits(current: i32, desired: i32, range: ReplicaRange) -> LimitedReplicas {
    let rate_limit = current.saturating_mul(2).max(4);
    let upper = if range.max > rate_limit {
        scale_up_rate_bound(rate_limit)
    } else {
        max_replicas_bound(range.max)
    };
    if desired < range.min {
        replicas_limited_by(min_replicas_bound(range.min))
    } else if desired > upper.0 {
        replicas_limited_by(upper)
    } else {
        replicas_within_range(desired)
    }
}

fn replicas_at_period_start(current: i32, period: Span, events: &ScaleEvents, now: Time) -> i32 {
    let added = replica_change_in_period(&events.up, period, now);
    let removed = replica_change_in_period(&events.down, period, now);
    current - added + removed
}

fn scale_up_limit(current: i32, rules: &DirectionRules, events: &ScaleEvents, now: Time) -> i32 {
    let proposals = rules.policies.iter().map(|policy| {
        let start = replicas_at_period_start(current, policy.period, events, now);
        match policy.amount {
            PolicyAmount::Pods(pods) => start.saturating_add(pods),
            PolicyAmount::Percent(percent) => {
                ceil_to_i32(f64::from(start) * (1.0 + f64::from(percent) / 100.0))
            }
        }
    });
    match rules.select {
        SelectPolicy::Disabled => current,
        SelectPolicy::Min => proposals.min().unwrap_or(i32::MAX),
        SelectPolicy::Max => proposals.max().unwrap_or(i32::MIN),
    }
}

fn scale_down_limit(current: i32, rules: &DirectionRules, events: &ScaleEvents, now: Time) -> i32 {
    let proposals = rules.policies.iter().map(|policy| {
        let start = replicas_at_period_start(current, policy.period, events, now);
        match policy.amount {
            PolicyAmount::Pods(pods) => start.saturating_sub(pods),
            PolicyAmount::Percent(percent) => {
                truncate_to_i32(f64::from(start) * (1.0 - f64::from(percent) / 100.0))
            }
        }
    });
    match rules.select {
        SelectPolicy::Disabled => current,
        SelectPolicy::Min => proposals.max().unwrap_or(i32::MIN),
        SelectPolicy::Max => proposals.min().unwrap_or(i32::MAX),
    }
}

/// Truncates, saturating at the bounds of `i32`.
#[expect(clippy::cast_possible_truncation, reason = "truncation is intended")]
fn truncate_to_i32(number: f64) -> i32 {
    number as i32
}
