//! The settings that a scenario can override, identified by their upstream flag names.
//!
//! Components declare their own settings (see `cluster::settings_by_flag_name`); this module looks them up by
//! name. `kube-scheduler.kube-api-qps` names a component and a flag; the component is optional if the flag is
//! unique. Hyphens and case are ignored, so `--max-pods` matches `maxPods`.
//!
//! | File | Contents |
//! |---|---|
//! | `upstream_flag_list` | every name that the real components accept |
//! | `value_conversion` | converts upstream flag values and checks their limits |
//! | `resolve_assignments` | resolves a name and value into assignments or a diagnostic |
//! | `list_valued_flags` | flags that hold several settings: `feature-gates`, `eviction-hard` |
//! | `conflicts` | combinations that a real component rejects at startup |
//! | `printed_catalog` | the output of `prova settings` |

mod conflicts;
mod list_valued_flags;
pub mod printed_catalog;
mod resolve_assignments;
mod upstream_flag_list;
mod value_conversion;

use std::sync::LazyLock;

use crate::cluster::{self, Configs, settings};
use crate::diagnostic::Diagnostics;
use crate::did_you_mean::find_similar_words;
use crate::kernel::OrderedMap;
use crate::simulation_texts::diagnostics::component_flags::{
    FlagFormat, SettingTypeName as Expected,
};
use crate::simulation_texts::{Key as _, Lang, LocalizedText};
use crate::source::SourceFiles;
use crate::yaml;

pub(crate) use conflicts::{Conflict, find_conflicts};
pub(crate) use resolve_assignments::{
    EffectiveSetting, ScenarioSettings, effective_settings, engine_values, is_known_setting,
    override_setting, resolve, split_assignment,
};
pub use resolve_assignments::{assign_setting, check_assignment};

/// A configurable setting of a component.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SettingInfo {
    /// The component that the setting belongs to.
    pub component: &'static str,
    /// The name of the flag, or of the configuration field where there is no flag.
    pub flag: &'static str,
    /// The upstream source of the default.
    pub source: &'static str,
    /// The default value.
    pub default: String,
}

/// Settings whose value is the content of a YAML file.
const YAML_FILE_SETTINGS: [&str; 1] = ["audit-policy-file"];

/// Removed settings and their replacements.
const RENAMED: &[(&str, &[&str])] =
    &[("balancerNodeAside", &["balancerHealthCheckInterval", "balancerHealthCheckThreshold"])];

/// Rows of (component, alias, setting), for flags whose configuration field has a different name.
const ALIASES: &[(&str, &str, &str)] = &[
    ("kube-scheduler", "clientConnection.qps", "kube-api-qps"),
    ("kube-scheduler", "clientConnection.burst", "kube-api-burst"),
    ("kube-scheduler", "leaderElection.leaderElect", "leader-elect"),
    ("kube-scheduler", "leaderElection.leaseDuration", "leader-elect-lease-duration"),
    ("kube-scheduler", "leaderElection.renewDeadline", "leader-elect-renew-deadline"),
    ("kube-scheduler", "leaderElection.retryPeriod", "leader-elect-retry-period"),
    ("kubelet", "event-qps", "eventRecordQPS"),
    ("kube-proxy", "iptables-min-sync-period", "iptables.minSyncPeriod"),
    ("kube-proxy", "ipvs-min-sync-period", "ipvs.minSyncPeriod"),
    ("kube-proxy", "kube-api-qps", "clientConnection.qps"),
    ("kube-proxy", "kube-api-burst", "clientConnection.burst"),
    ("kube-proxy", "mode", "proxy-mode"),
    ("kube-proxy", "ipvs.scheduler", "ipvs-scheduler"),
    ("etcd", "experimental-snapshot-catchup-entries", "snapshot-catchup-entries"),
];

/// All settings, with their default values for the newest Kubernetes version.
static ALL: LazyLock<Vec<SettingInfo>> = LazyLock::new(|| {
    let entries = settings(&Configs::default()).into_iter();
    entries
        .map(|(component, flag, source, default)| SettingInfo { component, flag, source, default })
        .collect()
});

/// An index of [`ALL`]. A diagnosis looks up hundreds of full names for each frame of the dashboard.
static BY_FULL_NAME: LazyLock<OrderedMap<String, &SettingInfo>> =
    LazyLock::new(|| ALL.iter().map(|setting| (setting.full_name(), setting)).collect());

/// An error from looking up a setting by name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SettingLookupError {
    /// No component has the flag. Contains suggestions.
    Unknown(Vec<String>),
    /// Several components have the flag. Contains their full names.
    Ambiguous(Vec<String>),
}

impl SettingInfo {
    /// Returns the flag name prefixed with its component, such as `kube-scheduler.kube-api-qps`.
    pub fn full_name(&self) -> String {
        format!("{}.{}", self.component, self.flag)
    }

    /// Converts a value to the engine's format: `1000` for etcd's `election-timeout` becomes `1000ms`, and
    /// YAML becomes JSON.
    pub fn as_read(&self, text: &str) -> String {
        if !YAML_FILE_SETTINGS.contains(&self.flag) {
            // Invariant: a value that the engine already accepts is not changed.
            let translated = self
                .validate_raw_value(text)
                .err()
                .and_then(|_| value_conversion::convert_value(self, text));
            return translated.unwrap_or_else(|| text.to_owned());
        }
        if text.trim().is_empty() || text.trim_start().starts_with('{') {
            return text.to_owned();
        }
        let mut files = SourceFiles::new();
        let id = files.add(self.flag, text);
        let Some(file) = files.get(id) else { return text.to_owned() };
        let mut diagnostics = Diagnostics::new();
        let documents = yaml::parse_yaml_documents(file, (id, file.whole()), &mut diagnostics);
        match documents.as_slice() {
            [only] if !diagnostics.has_errors() => only.root.json().to_string(),
            _ => text.to_owned(),
        }
    }

    /// Validates a value for this setting.
    ///
    /// Errors: a description of the expected format.
    pub fn accepts(&self, text: &str) -> Result<(), &'static str> {
        let value = self.as_read(text);
        self.validate_raw_value(&value)
            .map_err(|expected| value_conversion::expected_format(self, expected))?;
        value_conversion::check_limit(self, &value)
    }

    /// Checks whether the engine accepts the text without conversion.
    fn validate_raw_value(&self, text: &str) -> Result<(), &'static str> {
        match Configs::default().set(&self.full_name(), text) {
            Err(cluster::SettingError::Value(_, _, expected)) => Err(expected),
            Ok(())
            | Err(cluster::SettingError::Unknown(_) | cluster::SettingError::Ambiguous(..)) => {
                Ok(())
            }
        }
    }

    fn is_boolean(&self) -> bool {
        matches!(self.default.as_str(), "true" | "false")
    }

    fn is_feature_gate(&self) -> bool {
        self.is_boolean() && self.source.ends_with("kube_features.go")
    }
}

/// The message key for an expected-format description, if there is one.
pub fn expected_kind(expected: &str) -> Option<Expected> {
    // The components' English descriptions serve as lookup keys.
    Some(match expected {
        "a duration such as 50s" => Expected::Duration,
        "a whole number" => Expected::Count,
        "a number" => Expected::Number,
        "a date and a time such as 2026-03-29T01:55:00+01:00" => Expected::Moment,
        "true or false" => Expected::Switch,
        other => *Expected::ALL.iter().find(|kind| kind.text(Lang::En) == other)?,
    })
}

/// An expected-format description in both languages.
fn localized_expected_format(expected: &str) -> Option<LocalizedText> {
    let form = || FlagFormat::ALL.iter().find(|form| form.text(Lang::En) == expected);
    expected_kind(expected).map(|kind| kind.pair()).or_else(|| form().map(|form| form.pair()))
}

/// Every setting of every component.
pub fn all() -> Vec<SettingInfo> {
    ALL.clone()
}

/// Looks up a setting by name, with or without the component prefix.
///
/// Errors: the name is unknown or ambiguous.
pub fn find(name: &str) -> Result<SettingInfo, SettingLookupError> {
    match settings_named(name).as_slice() {
        [setting] => Ok((*setting).clone()),
        [] => Err(SettingLookupError::Unknown(suggest_names(name))),
        several => {
            let exact: Vec<_> = several
                .iter()
                .filter(|setting| setting.flag == name.trim_start_matches("--"))
                .collect();
            match exact.as_slice() {
                [setting] => Ok((**setting).clone()),
                // In saved scenarios, this name refers to the controller manager's flag.
                _ if names_match(name, "leader-elect") => {
                    find("kube-controller-manager.leader-elect")
                }
                _ => Err(SettingLookupError::Ambiguous(
                    several.iter().map(|entry| entry.full_name()).collect(),
                )),
            }
        }
    }
}

/// Returns the settings with this name or, if there are none, the settings with this alias.
fn settings_named(name: &str) -> Vec<&'static SettingInfo> {
    if let Some(setting) = BY_FULL_NAME.get(name) {
        return vec![setting];
    }
    let (component, flag) = split_component(name);
    let candidates =
        || ALL.iter().filter(move |setting| component.is_none_or(|name| name == setting.component));
    let hits: Vec<&SettingInfo> =
        candidates().filter(|setting| names_match(setting.flag, flag)).collect();
    if !hits.is_empty() {
        return hits;
    }
    candidates().filter(|setting| aliases(setting).any(|alias| names_match(alias, flag))).collect()
}

fn aliases(setting: &SettingInfo) -> impl Iterator<Item = &'static str> {
    let rows =
        ALIASES.iter().filter(|entry| (entry.0, entry.2) == (setting.component, setting.flag));
    rows.map(|(_, alias, _)| *alias)
}

fn suggest_names(name: &str) -> Vec<String> {
    let last = name.rsplit('.').next().unwrap_or(name);
    if let Some((_, successors)) = RENAMED.iter().find(|(old, _)| names_match(old, last)) {
        return successors.iter().map(|name| (*name).to_owned()).collect();
    }
    let (component, flag) = split_component(name);
    let elsewhere = settings_named(flag);
    if component.is_some() && !elsewhere.is_empty() {
        return elsewhere.iter().map(|setting| setting.full_name()).collect();
    }
    let mut candidates = Vec::new();
    for setting in ALL.iter() {
        for flag in printed_catalog::names_and_aliases(setting) {
            candidates.extend([flag.to_owned(), format!("{}.{flag}", setting.component)]);
        }
    }
    find_similar_words(name.trim_start_matches("--"), candidates.iter().map(String::as_str))
}

/// Splits off the component prefix, if any.
fn split_component(name: &str) -> (Option<&'static str>, &str) {
    let name = name.trim_start_matches("--");
    let split = name.split_once('.').and_then(|(head, rest)| {
        let matched = ALL.iter().find(|setting| names_match(setting.component, head))?;
        Some((Some(matched.component), rest.trim_start_matches("--")))
    });
    split.unwrap_or((None, name))
}

/// Compares names, ignoring hyphens, underscores and case.
fn names_match(name: &str, other: &str) -> bool {
    // Fast path: most names already differ in their first letter.
    let differs = matches!(
        (name.as_bytes(), other.as_bytes()),
        ([left @ b'a'..=b'z', ..], [right @ b'a'..=b'z', ..]) if left != right
    );
    !differs && normalized_chars(name).eq(normalized_chars(other))
}

fn normalized_chars(name: &str) -> impl Iterator<Item = char> {
    name.chars().filter(|ch| !matches!(ch, '-' | '_')).map(|ch| ch.to_ascii_lowercase())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_setting_resolves_by_full_name_and_accepts_its_default() {
        for setting in all() {
            assert_eq!(find(&setting.full_name()).as_ref(), Ok(&setting));
            assert_eq!(setting.accepts(&setting.default), Ok(()), "{}", setting.full_name());
            // Every expected-format description must have a translation.
            if let Err(expected) = setting.accepts("\u{0}") {
                assert!(
                    localized_expected_format(expected).is_some(),
                    "{}: {expected}",
                    setting.full_name()
                );
            }
        }
    }

    #[test]
    fn compaction_interval_must_be_zero_or_at_least_one_second() {
        let compaction = find("etcd-compaction-interval").expect("a setting");
        for (text, fits) in [("1ns", false), ("999ms", false), ("1s", true), ("0s", true)] {
            assert_eq!(compaction.accepts(text).is_ok(), fits, "{text}");
        }
        assert_eq!(compaction.accepts("1ns"), Err("at least 1s"));
        assert_eq!(
            find("node-monitor-period").map(|setting| setting.accepts("0s")),
            Ok(Err("at least 100ms"))
        );
    }

    #[test]
    fn flag_shared_by_components_is_ambiguous_without_a_prefix() {
        assert!(
            matches!(find("kube-api-qps"), Err(SettingLookupError::Ambiguous(names)) if names.len() > 2)
        );
        assert!(find("kube-scheduler.kube-api-qps").is_ok());
    }

    #[test]
    fn removed_setting_suggests_its_successors() {
        for (old, successors) in RENAMED {
            let successors: Vec<String> =
                successors.iter().map(|name| (*name).to_owned()).collect();
            assert!(successors.iter().all(|name| find(name).is_ok()), "{old}");
            assert_eq!(find(&format!("any.{old}")), Err(SettingLookupError::Unknown(successors)));
        }
    }

    #[test]
    fn lookup_ignores_case_and_hyphens_and_suggests_corrections() {
        let pods = find("--max-pods").map(|setting| setting.full_name());
        assert_eq!(pods, Ok("kubelet.maxPods".to_owned()));
        let near = find("max-requests-inflght");
        assert_eq!(
            near,
            Err(SettingLookupError::Unknown(vec!["max-requests-inflight".to_owned()]))
        );
    }
}
