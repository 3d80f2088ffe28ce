//! The settings that a scenario may change, by the names of the real flags.
//!
//! The components list their own settings (see `cluster::settings_by_flag_name`); here a name from a
//! scenario or a command line finds its setting. `kube-scheduler.kube-api-qps` names a component and
//! its flag; the flag alone does where only one component has it. Hyphens and capitals do not matter,
//! because the kubelet's flag `--max-pods` is `maxPods` in its configuration file.
//!
//! | file | what lives there |
//! |---|---|
//! | `upstream_flag_list` | every name that the real components accept |
//! | `value_conversion` | values as the real components spell them, and their upper limits |
//! | `resolve_assignments` | a written name and value become assignments, or a diagnostic |
//! | `list_valued_flags` | flags that hold several settings: `feature-gates`, `eviction-hard` |
//! | `conflicts` | combinations with which a real component does not start |
//! | `printed_catalog` | what `prova settings` lists |

mod conflicts;
mod list_valued_flags;
#[doc(hidden)]
pub mod printed_catalog;
mod resolve_assignments;
mod upstream_flag_list;
mod value_conversion;

use std::sync::LazyLock;

use crate::cluster::{Configs, SettingError as Refused, settings};
use crate::scenario::diagnostic::Diagnostics;
use crate::scenario::did_you_mean::nearest;
use crate::scenario::source::Files;
use crate::scenario::yaml;
use crate::texts::diagnostics::component_flags::{FlagFormat, SettingTypeName as Expected};
use crate::texts::{Key as _, Lang, LocalizedText};
use crate::wire::setting_definition::AT_LEAST;

pub(crate) use conflicts::{Conflict, conflicts};
pub(crate) use resolve_assignments::{
    Entry, Written, effective, is_known, overlay, resolve, split, values,
};
#[doc(hidden)]
pub use resolve_assignments::{assign, refusal};
use value_conversion::AT_MOST;

/// One constant that may be changed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Setting {
    /// The component that has it.
    pub component: &'static str,
    /// The name of the flag, or of the configuration field where there is no flag.
    pub flag: &'static str,
    /// Where upstream says so.
    pub source: &'static str,
    /// Its value when nothing is written.
    pub default: String,
}

/// Settings that hold what stands in a file of YAML.
const FILES: [&str; 1] = ["audit-policy-file"];

/// Settings of earlier versions of Prova that are gone, and what took their place.
const RENAMED: &[(&str, &[&str])] =
    &[("balancerNodeAside", &["balancerHealthCheckInterval", "balancerHealthCheckThreshold"])];

/// Other real names of a setting, where the flag and the configuration field differ by more than hyphens:
/// component, other name, setting.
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

/// Every setting with the default of the newest Kubernetes.
static ALL: LazyLock<Vec<Setting>> = LazyLock::new(|| {
    let known = settings(&Configs::default()).into_iter();
    known
        .map(|(component, flag, source, default)| Setting { component, flag, source, default })
        .collect()
});

/// Why a word names no setting.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SettingError {
    /// No component has such a flag; near ones are given.
    Unknown(Vec<String>),
    /// Several components have it; their full names are given.
    Ambiguous(Vec<String>),
}

impl Setting {
    /// Component and flag: `kube-scheduler.kube-api-qps`.
    pub fn full_name(&self) -> String {
        format!("{}.{}", self.component, self.flag)
    }

    /// A value as the engine reads it: `1000` for etcd's `election-timeout` is `1000ms`, and a file that is
    /// written in YAML is JSON.
    pub fn as_read(&self, text: &str) -> String {
        if !FILES.contains(&self.flag) {
            // Invariant: a text that the engine reads as it stands keeps its meaning.
            let translated =
                self.read(text).err().and_then(|_| value_conversion::translate(self, text));
            return translated.unwrap_or_else(|| text.to_owned());
        }
        if text.trim().is_empty() || text.trim_start().starts_with('{') {
            return text.to_owned();
        }
        let mut files = Files::new();
        let id = files.add(self.flag, text);
        let Some(file) = files.get(id) else { return text.to_owned() };
        let mut found = Diagnostics::new();
        let documents = yaml::read(file, (id, file.whole()), &mut found);
        match documents.as_slice() {
            [only] if !found.has_errors() => only.root.json().to_string(),
            _ => text.to_owned(),
        }
    }

    /// Can the setting hold what this text says?
    ///
    /// Errors: what was expected instead.
    pub fn accepts(&self, text: &str) -> Result<(), &'static str> {
        let value = self.as_read(text);
        self.read(&value).map_err(|expected| value_conversion::expected(self, expected))?;
        value_conversion::check_limit(self, &value)
    }

    /// Whether the engine reads this very text.
    fn read(&self, text: &str) -> Result<(), &'static str> {
        match Configs::default().set(&self.full_name(), text) {
            Err(Refused::Value(_, _, expected)) => Err(expected),
            Ok(()) | Err(Refused::Unknown(_) | Refused::Ambiguous(..)) => Ok(()),
        }
    }

    fn is_switch(&self) -> bool {
        matches!(self.default.as_str(), "true" | "false")
    }

    fn is_feature_gate(&self) -> bool {
        self.is_switch() && self.source.ends_with("kube_features.go")
    }
}

/// What a setting expects, as the table of texts has it; none when it has no words for it.
pub fn expected_kind(expected: &str) -> Option<Expected> {
    // The components' own words are English; in the table they stand beside the Turkish ones.
    Some(match expected {
        "a duration such as 50s" => Expected::Duration,
        "a whole number" => Expected::Count,
        "a number" => Expected::Number,
        "a date and a time such as 2026-03-29T01:55:00+01:00" => Expected::Moment,
        "true or false" => Expected::Switch,
        other => *Expected::ALL.iter().find(|kind| kind.text(Lang::En) == other)?,
    })
}

/// The same in words.
pub fn expected_words(expected: &'static str, lang: Lang) -> String {
    if let Some(least) = expected.strip_prefix(AT_LEAST) {
        return Expected::AtLeast.fill(lang, &[("least", least)]);
    }
    if let Some(most) = expected.strip_prefix(AT_MOST) {
        return FlagFormat::AtMost.fill(lang, &[("most", most)]);
    }
    expected_pair(expected).map_or(expected, |words| words.template(lang)).to_owned()
}

/// What a setting expects, in both languages.
fn expected_pair(expected: &str) -> Option<LocalizedText> {
    let form = || FlagFormat::ALL.iter().find(|form| form.text(Lang::En) == expected);
    expected_kind(expected).map(|kind| kind.pair()).or_else(|| form().map(|form| form.pair()))
}

/// Every setting of every component.
pub fn all() -> Vec<Setting> {
    ALL.clone()
}

/// The setting of this name, with or without its component.
///
/// Errors: no or more than one component has it.
pub fn find(name: &str) -> Result<Setting, SettingError> {
    match named(name).as_slice() {
        [one] => Ok((*one).clone()),
        [] => Err(SettingError::Unknown(near(name))),
        several => {
            let exact: Vec<_> =
                several.iter().filter(|one| one.flag == name.trim_start_matches("--")).collect();
            match exact.as_slice() {
                [one] => Ok((**one).clone()),
                // Stored scenarios mean the controller manager's flag by this name.
                _ if same(name, "leader-elect") => find("kube-controller-manager.leader-elect"),
                _ => {
                    Err(SettingError::Ambiguous(several.iter().map(|it| it.full_name()).collect()))
                }
            }
        }
    }
}

/// The settings that have this name, or else this alias.
fn named(name: &str) -> Vec<&'static Setting> {
    let (component, flag) = split_component(name);
    let of_component =
        || ALL.iter().filter(move |one| component.is_none_or(|it| it == one.component));
    let hits: Vec<&Setting> = of_component().filter(|one| same(one.flag, flag)).collect();
    if !hits.is_empty() {
        return hits;
    }
    of_component().filter(|one| aliases(one).any(|alias| same(alias, flag))).collect()
}

fn aliases(setting: &Setting) -> impl Iterator<Item = &'static str> {
    let own = ALIASES.iter().filter(|it| (it.0, it.2) == (setting.component, setting.flag));
    own.map(|(_, alias, _)| *alias)
}

/// What an unknown name may have been meant to be.
fn near(name: &str) -> Vec<String> {
    let last = name.rsplit('.').next().unwrap_or(name);
    if let Some((_, heirs)) = RENAMED.iter().find(|(old, _)| same(old, last)) {
        return heirs.iter().map(|heir| (*heir).to_owned()).collect();
    }
    let (component, flag) = split_component(name);
    let of_others = named(flag);
    if component.is_some() && !of_others.is_empty() {
        return of_others.iter().map(|one| one.full_name()).collect();
    }
    let mut known = Vec::new();
    for one in ALL.iter() {
        for flag in printed_catalog::names(one) {
            known.extend([flag.to_owned(), format!("{}.{flag}", one.component)]);
        }
    }
    nearest(name.trim_start_matches("--"), known.iter().map(String::as_str))
}

/// The component with which a name begins, if any, and the rest of the name.
fn split_component(name: &str) -> (Option<&'static str>, &str) {
    let name = name.trim_start_matches("--");
    let split = name.split_once('.').and_then(|(head, rest)| {
        let known = ALL.iter().find(|one| same(one.component, head))?;
        Some((Some(known.component), rest.trim_start_matches("--")))
    });
    split.unwrap_or((None, name))
}

/// Whether two names differ only in hyphens, underscores and capitals.
fn same(one: &str, other: &str) -> bool {
    plain(one).eq(plain(other))
}

fn plain(name: &str) -> impl Iterator<Item = char> {
    name.chars().filter(|letter| !matches!(letter, '-' | '_')).map(|it| it.to_ascii_lowercase())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_setting_is_found_by_its_full_name_and_takes_its_default() {
        for one in all() {
            assert_eq!(find(&one.full_name()).as_ref(), Ok(&one));
            assert_eq!(one.accepts(&one.default), Ok(()), "{}", one.full_name());
            // What it would rather have is said in the reader's language.
            if let Err(expected) = one.accepts("\u{0}") {
                assert!(expected_pair(expected).is_some(), "{}: {expected}", one.full_name());
            }
        }
    }

    #[test]
    fn an_interval_has_a_least_value_and_some_can_be_off() {
        let compaction = find("etcd-compaction-interval").expect("a setting");
        for (text, fits) in [("1ns", false), ("999ms", false), ("1s", true), ("0s", true)] {
            assert_eq!(compaction.accepts(text).is_ok(), fits, "{text}");
        }
        let expected = compaction.accepts("1ns").expect_err("too small");
        assert_eq!(expected_words(expected, Lang::Tr), "en az 1s");
        assert_eq!(
            find("node-monitor-period").map(|one| one.accepts("0s")),
            Ok(Err("at least 100ms"))
        );
    }

    #[test]
    fn a_flag_of_several_components_needs_its_component() {
        assert!(
            matches!(find("kube-api-qps"), Err(SettingError::Ambiguous(names)) if names.len() > 2)
        );
        assert!(find("kube-scheduler.kube-api-qps").is_ok());
    }

    #[test]
    fn a_setting_that_is_gone_names_its_heirs() {
        for (old, heirs) in RENAMED {
            let heirs: Vec<String> = heirs.iter().map(|heir| (*heir).to_owned()).collect();
            assert!(heirs.iter().all(|heir| find(heir).is_ok()), "{old}");
            assert_eq!(find(&format!("any.{old}")), Err(SettingError::Unknown(heirs)));
        }
    }

    #[test]
    fn hyphens_and_capitals_do_not_matter_and_slips_find_their_word() {
        let pods = find("--max-pods").map(|one| one.full_name());
        assert_eq!(pods, Ok("kubelet.maxPods".to_owned()));
        let near = find("max-requests-inflght");
        assert_eq!(near, Err(SettingError::Unknown(vec!["max-requests-inflight".to_owned()])));
    }
}
