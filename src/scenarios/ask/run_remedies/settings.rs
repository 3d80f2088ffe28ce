//! Shorter values for the settings behind the waits of a problem.
//!
//! Invariant: no value is below [`MIN_TOLERATION`], [`MIN_GRACE_PERIOD`] or, for any other wait, half its
//! default. A shorter wait looks better in the replay of one outage, but makes a real cluster evict pods and
//! change leaders after every brief disturbance.

use crate::ask::localize;
use crate::kernel::Span;
use crate::narration::explanation::Wait;
use crate::narration::number_format::rounded_duration;
use crate::runner::Run;
use crate::scenario::settings;
use crate::ui_texts::ask::RemedyText;
use crate::ui_texts::{Lang, localize_decimal};
use crate::wire::setting_definition::SettingValue;

/// The shortest wait that a remedy tries to reduce. Reducing a shorter one mostly just shifts later events.
const MIN_WAIT: Span = Span::secs(10);
const MIN_TOLERATION: Span = Span::secs(30);
const MIN_GRACE_PERIOD: Span = Span::secs(20);

/// The settings that an administrator can tune, by a part of their name. The others only describe the
/// environment, such as the bandwidth for image pulls, or are constants in Kubernetes, such as the back-offs.
const TUNABLE: [(&str, RemedyText); 9] = [
    ("default-unreachable-toleration-seconds", RemedyText::EvictSooner),
    ("default-not-ready-toleration-seconds", RemedyText::EvictNotReadySooner),
    ("node-monitor-grace-period", RemedyText::ShorterGracePeriod),
    ("leader-elect-lease-duration", RemedyText::ShorterLease),
    ("etcd.election-timeout", RemedyText::ShorterElectionTimeout),
    ("node-eviction-rate", RemedyText::HigherEvictionRate),
    ("evictionPressureTransitionPeriod", RemedyText::ShorterPressure),
    ("downscale-stabilization", RemedyText::ShorterStabilization),
    ("cluster-autoscaler.", RemedyText::ShorterScaleDown),
];

/// A new value for a setting.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct SettingChange {
    /// The full name of the setting.
    pub(super) name: String,
    pub(super) value: String,
    /// The argument of `--set`.
    pub(super) assignment: String,
    old_value: String,
    text: RemedyText,
}

/// Reads a duration, or the whole seconds of a toleration.
fn parse_duration(value: &str) -> Option<Span> {
    let span = |seconds| Span::secs(1).saturating_mul(seconds);
    value.parse().ok().map(span).or_else(|| Span::read(value))
}

impl SettingChange {
    /// Whether the wait is a timeout after a failure, which is the likeliest to prolong an outage.
    pub(super) fn is_failure_timeout(&self) -> bool {
        use RemedyText::{EvictNotReadySooner, EvictSooner, ShorterGracePeriod, ShorterLease};
        [EvictSooner, EvictNotReadySooner, ShorterGracePeriod, ShorterLease].contains(&self.text)
    }

    pub(super) fn describe(&self, lang: Lang) -> String {
        let [old, new] = [&self.old_value, &self.value].map(|value| {
            let span =
                parse_duration(value).filter(|_| self.text != RemedyText::HigherEvictionRate);
            span.map_or_else(|| localize_decimal(lang, value), |span| rounded_duration(lang, span))
        });
        let component = self.name.split('.').next().unwrap_or_default();
        localize!(lang, self.text, old = old, new = new, component = component)
    }
}

/// The values that shorten a wait and respect its lower bound, in the order in which they are preferred.
fn shorter_values(text: RemedyText, value: &str, default: &str) -> Option<Vec<String>> {
    if text == RemedyText::HigherEvictionRate {
        let (rate, default): (f64, f64) = (value.parse().ok()?, default.parse().ok()?);
        let higher = rate.min(default) * 2.0;
        return (higher > rate).then(|| vec![higher.to_string()]);
    }
    let current = parse_duration(value)?;
    let (floor, spans) = if is_toleration(text) {
        (MIN_TOLERATION, [current / 2, current / 10])
    } else if text == RemedyText::ShorterGracePeriod {
        (MIN_GRACE_PERIOD, [current / 2, current - current / 5])
    } else {
        (parse_duration(default)? / 2, [current / 2, current - current / 5])
    };
    let spans = spans.into_iter().map(|span| span.max(floor)).filter(|span| *span < current);
    let write =
        |span: Span| if is_toleration(text) { span.as_secs().to_string() } else { span.write() };
    let mut values: Vec<String> = spans.map(write).collect();
    values.dedup();
    Some(values)
}

fn is_toleration(text: RemedyText) -> bool {
    [RemedyText::EvictSooner, RemedyText::EvictNotReadySooner].contains(&text)
}

/// The changes of the setting behind a wait, the smallest first.
pub(super) fn shorten_wait(run: &Run, wait: &Wait) -> Option<Vec<SettingChange>> {
    if wait.until.is_some_and(|until| until.since(wait.since) < MIN_WAIT) {
        return None;
    }
    let name = wait.setting.as_ref()?;
    let (_, text) = TUNABLE.into_iter().find(|(part, _)| name.contains(part))?;
    let mut values = shorter_values(text, &wait.value, &settings::find(name).ok()?.default)?;
    // Settings constrain each other. A Lease must outlast its renewal deadline, for example.
    let current = &run.plan().cluster.settings;
    values.retain(|value| settings::check_assignment(current, name, value).is_none());
    if !is_toleration(text) {
        values.truncate(1);
    }
    // A flag that only one component has needs no prefix.
    let flag = name.split_once('.').map(|(_, flag)| flag);
    let flag = flag.filter(|flag| settings::find(flag).is_ok()).unwrap_or(name);
    let change = |value: String| SettingChange {
        name: name.clone(),
        assignment: format!("{flag}={value}"),
        value,
        old_value: wait.value.clone(),
        text,
    };
    Some(values.into_iter().map(change).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_value_is_below_its_floor() {
        use RemedyText::{EvictSooner, HigherEvictionRate, ShorterGracePeriod, ShorterLease};
        let rows: [(RemedyText, &str, &str, &[&str]); 9] = [
            (EvictSooner, "300", "300", &["150", "30"]),
            (EvictSooner, "40", "300", &["30"]),
            (EvictSooner, "30", "300", &[]),
            (ShorterGracePeriod, "30s", "50s", &["20s", "24s"]),
            (ShorterGracePeriod, "20s", "50s", &[]),
            (ShorterLease, "10s", "16s", &["8s"]),
            (ShorterLease, "7s", "15s", &[]),
            (HigherEvictionRate, "0.1", "0.1", &["0.2"]),
            (HigherEvictionRate, "0.2", "0.1", &[]),
        ];
        for (text, value, default, expected) in rows {
            assert_eq!(shorter_values(text, value, default).unwrap_or_default(), expected);
        }
    }
}
