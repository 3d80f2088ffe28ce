//! The catalog that `prova settings` prints: defaults, aliases and upstream names.

use crate::api::{Quantity, quantity};
use crate::simulation_texts::diagnostics::component_flags::SettingOrigin;

use super::list_valued_flags::{FEATURE_GATES_FLAG, MAP_FLAGS};
use super::upstream_flag_list::UPSTREAM_NAMES;
pub use super::upstream_flag_list::UpstreamName;
use super::value_conversion::{SettingUnit, setting_unit};
use super::{ALL, SettingInfo, aliases, names_match, normalized_chars};

/// Returns the upstream flags and configuration fields of the setting's component that match `name`.
fn upstream_names(
    setting: &SettingInfo,
    name: &'static str,
) -> impl Iterator<Item = &'static UpstreamName> {
    let component = setting.component;
    UPSTREAM_NAMES
        .iter()
        .filter(move |real| real.component == component && names_match(real.name, name))
}

/// Whether the setting is a flag, a configuration field, a feature gate or specific to Prova.
pub fn setting_origin(setting: &SettingInfo) -> SettingOrigin {
    // Fields inside the scheduler's `profiles`, and one of kubeadm's `ClusterConfiguration`.
    let is_nested = setting.component == "kube-scheduler" && setting.flag.contains('.');
    if setting.is_feature_gate() {
        SettingOrigin::FeatureGate
    } else if matches!(setting.component, "metrics-server" | "cluster-autoscaler") {
        SettingOrigin::Flag
    } else if is_nested || setting.flag == "certificateValidityPeriod" {
        SettingOrigin::Field
    } else {
        let exact = upstream_names(setting, setting.flag).find(|real| real.name == setting.flag);
        exact.map_or(SettingOrigin::Prova, |real| real.origin)
    }
}

/// The identifier used in JSON output.
pub fn origin_id(origin: SettingOrigin) -> &'static str {
    match origin {
        SettingOrigin::Flag => "flag",
        SettingOrigin::Field => "field",
        SettingOrigin::FeatureGate => "feature-gate",
        SettingOrigin::AdmissionPlugin => "admission-plugin",
        SettingOrigin::Prova => "prova",
    }
}

/// A setting's name, followed by its aliases and any list flag that contains it.
pub fn names_and_aliases(setting: &SettingInfo) -> Vec<&'static str> {
    let mut names = vec![setting.flag];
    names.extend(
        upstream_names(setting, setting.flag)
            .map(|name| name.name)
            .filter(|name| *name != setting.flag),
    );
    names.extend(aliases(setting));
    names.extend(MAP_FLAGS.iter().filter(|map| map.contains(setting)).map(|map| map.flag));
    names.extend(setting.is_feature_gate().then_some(FEATURE_GATES_FLAG));
    names
}

/// The default value, with a unit added if the engine stores a plain number.
pub fn display_default(setting: &SettingInfo) -> String {
    match (setting_unit(setting), setting.default.parse::<i64>()) {
        (SettingUnit::Percent, Ok(percent)) => format!("{percent}%"),
        (SettingUnit::Threshold, Ok(bytes)) => {
            Quantity::from_units(bytes, quantity::QuantityFormat::BinarySI).to_string()
        }
        _ => setting.default.clone(),
    }
}

fn matches(component: &str, name: &str, filter: &str) -> bool {
    let full: String =
        normalized_chars(component).chain(['.']).chain(normalized_chars(name)).collect();
    full.contains(&normalized_chars(filter).collect::<String>())
}

/// The version of Kubernetes whose defaults are listed.
pub fn kubernetes_version() -> String {
    crate::cluster::KubernetesVersion::NEWEST.to_string()
}

/// The simulated settings that have `filter` in one of their names.
pub fn simulated_settings(filter: &str) -> Vec<SettingInfo> {
    let is_match = |setting: &&SettingInfo| {
        names_and_aliases(setting).iter().any(|name| matches(setting.component, name, filter))
    };
    ALL.iter().filter(is_match).cloned().collect()
}

/// Returns the upstream flag and field names that contain `filter` and are not simulated.
pub fn unsimulated_names(filter: &str) -> Vec<UpstreamName> {
    let is_match = |real: &&UpstreamName| matches(real.component, real.name, filter);
    UPSTREAM_NAMES.iter().filter(is_match).filter(|real| !real.is_simulated()).copied().collect()
}
