//! The catalog that `prova settings` prints: defaults, other names, and which names are real.

use crate::api::{Quantity, quantity};
use crate::texts::diagnostics::component_flags::SettingOrigin;

use super::list_valued_flags::{GATES, MAPS};
use super::upstream_flag_list::REAL;
pub use super::upstream_flag_list::RealName;
use super::value_conversion::{Unit, unit};
use super::{ALL, Setting, aliases, plain, same};

/// The real flags and fields of a setting's component that are spelled like `name`.
fn real(setting: &Setting, name: &'static str) -> impl Iterator<Item = &'static RealName> {
    let component = setting.component;
    REAL.iter().filter(move |real| real.component == component && same(real.name, name))
}

/// What kind of name a setting has.
pub fn origin(setting: &Setting) -> SettingOrigin {
    // Fields inside the scheduler's `profiles`, and one of kubeadm's `ClusterConfiguration`.
    let is_nested = setting.component == "kube-scheduler" && setting.flag.contains('.');
    if setting.is_feature_gate() {
        SettingOrigin::FeatureGate
    } else if matches!(setting.component, "metrics-server" | "cluster-autoscaler") {
        SettingOrigin::Flag
    } else if is_nested || setting.flag == "certificateValidityPeriod" {
        SettingOrigin::Field
    } else {
        let exact = real(setting, setting.flag).find(|real| real.name == setting.flag);
        exact.map_or(SettingOrigin::Prova, |real| real.origin)
    }
}

/// The name of a kind in JSON.
pub fn origin_id(origin: SettingOrigin) -> &'static str {
    match origin {
        SettingOrigin::Flag => "flag",
        SettingOrigin::Field => "field",
        SettingOrigin::FeatureGate => "feature-gate",
        SettingOrigin::AdmissionPlugin => "admission-plugin",
        SettingOrigin::Prova => "prova",
    }
}

/// Every name under which a setting can be given, its own first; a list that holds it is one of them.
pub fn names(setting: &Setting) -> Vec<&'static str> {
    let mut names = vec![setting.flag];
    names.extend(real(setting, setting.flag).map(|it| it.name).filter(|it| *it != setting.flag));
    names.extend(aliases(setting));
    names.extend(MAPS.iter().filter(|map| map.holds(setting)).map(|map| map.flag));
    names.extend(setting.is_feature_gate().then_some(GATES));
    names
}

/// The default with its unit, where the engine keeps a bare number.
pub fn default(setting: &Setting) -> String {
    match (unit(setting), setting.default.parse::<i64>()) {
        (Unit::Percent, Ok(percent)) => format!("{percent}%"),
        (Unit::Threshold, Ok(bytes)) => {
            Quantity::from_units(bytes, quantity::Format::BinarySI).to_string()
        }
        _ => setting.default.clone(),
    }
}

fn matches(component: &str, name: &str, filter: &str) -> bool {
    let full: String = plain(component).chain(['.']).chain(plain(name)).collect();
    full.contains(&plain(filter).collect::<String>())
}

/// The version of Kubernetes whose defaults are listed.
pub fn version() -> String {
    crate::cluster::KubernetesVersion::NEWEST.to_string()
}

/// The simulated settings that have `filter` in one of their names.
pub fn simulated(filter: &str) -> Vec<Setting> {
    let fits = |one: &&Setting| names(one).iter().any(|it| matches(one.component, it, filter));
    ALL.iter().filter(fits).cloned().collect()
}

/// The real names that contain `filter` and are not simulated.
pub fn not_simulated(filter: &str) -> Vec<RealName> {
    let fits = |real: &&RealName| matches(real.component, real.name, filter);
    REAL.iter().filter(fits).filter(|real| !real.is_simulated()).copied().collect()
}
