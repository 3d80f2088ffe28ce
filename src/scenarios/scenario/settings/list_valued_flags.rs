//! Flags that hold several settings: feature gates, eviction thresholds, reserved resources, admission plugins.

use crate::api::Quantity;
use crate::diagnostic::Diagnostic;
use crate::did_you_mean::find_similar_words;
use crate::simulation_texts::diagnostics::component_flags::{
    self as texts, FlagFormat, SettingOrigin,
};

use super::resolve_assignments::{
    Assignment, SettingPrecedence, error_without_location, not_simulated_error, resolve_single,
    unsimulated_value_error,
};
use super::upstream_flag_list::{self, KUBERNETES};
use super::value_conversion::{SettingUnit, setting_unit};
use super::{ALL, SettingInfo, names_match, settings_named, split_component};

/// A kubelet flag that sets the keys of a map in its configuration.
#[derive(Clone, Copy, Debug)]
pub(super) struct MapFlag {
    pub(super) flag: &'static str,
    pub(super) field: &'static str,
    separator: char,
    example: &'static str,
}

/// Source: `kubelet --help`.
pub(super) const MAP_FLAGS: [MapFlag; 5] = [
    MapFlag {
        flag: "eviction-hard",
        field: "evictionHard",
        separator: '<',
        example: "memory.available<100Mi,nodefs.available<10%",
    },
    MapFlag {
        flag: "eviction-soft",
        field: "evictionSoft",
        separator: '<',
        example: "memory.available<1Gi",
    },
    MapFlag {
        flag: "eviction-soft-grace-period",
        field: "evictionSoftGracePeriod",
        separator: '=',
        example: "memory.available=1m30s",
    },
    MapFlag {
        flag: "system-reserved",
        field: "systemReserved",
        separator: '=',
        example: "cpu=200m,memory=500Mi",
    },
    MapFlag {
        flag: "kube-reserved",
        field: "kubeReserved",
        separator: '=',
        example: "cpu=200m,memory=500Mi",
    },
];

pub(super) const FEATURE_GATES_FLAG: &str = "feature-gates";

/// The components that accept Kubernetes feature gates. etcd has its own separate feature gates.
const COMPONENTS_WITH_GATES: [&str; 5] =
    ["kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet", "kube-proxy"];

/// A flag that holds several settings.
#[derive(Clone, Copy, Debug)]
pub(super) enum ListFlag {
    Map(MapFlag),
    /// The feature gates flag, applied either to one component or to all components.
    Gates(Option<&'static str>),
}

pub(super) fn find_list_flag(name: &str) -> Option<ListFlag> {
    let (component, flag) = split_component(name);
    if names_match(flag, FEATURE_GATES_FLAG)
        && component.is_none_or(|name| COMPONENTS_WITH_GATES.contains(&name))
    {
        return Some(ListFlag::Gates(component));
    }
    let map = MAP_FLAGS.into_iter().find(|map| names_match(map.flag, flag));
    map.filter(|_| component.is_none_or(|name| name == "kubelet")).map(ListFlag::Map)
}

/// Expands a list flag or a `featureGates` key into assignments.
pub(super) fn expand_list_flag(
    name: &str,
    value: &str,
) -> Option<Result<Vec<Assignment>, Diagnostic>> {
    match find_list_flag(name) {
        Some(ListFlag::Map(map)) => Some(map.expand(value)),
        Some(ListFlag::Gates(component)) => Some(expand_feature_gates(component, value)),
        None => {
            let (list, key) = name.rsplit_once('.')?;
            let ListFlag::Gates(component) = find_list_flag(list)? else { return None };
            Some(expand_feature_gate(component, key, value))
        }
    }
}

fn split_list(list: &str) -> impl Iterator<Item = &str> {
    list.split(',').map(str::trim).filter(|item| !item.is_empty())
}

fn malformed_list_error(flag: &str, item: &str, example: &str) -> Diagnostic {
    error_without_location(&texts::BAD_LIST)
        .arg("name", flag)
        .arg("found", item)
        .arg("example", example)
}

impl MapFlag {
    pub(super) fn contains(&self, setting: &SettingInfo) -> bool {
        setting.flag.split_once('.').is_some_and(|(field, _)| field == self.field)
    }

    fn expand(self, list: &str) -> Result<Vec<Assignment>, Diagnostic> {
        // The list replaces the default list, so any threshold that it omits is disabled.
        // Source: kubernetes/kubelet:config/v1beta1/types.go `MergeDefaultEvictionSettings`.
        let cleared =
            ALL.iter().filter(|setting| self.contains(setting) && self.flag == "eviction-hard");
        let mut all: Vec<Assignment> = cleared
            .map(|setting| Assignment {
                setting: setting.clone(),
                value: "0".to_owned(),
                rank: SettingPrecedence::Implied,
            })
            .collect();
        for item in split_list(list) {
            let pair = item.split_once(self.separator);
            let (key, value) =
                pair.ok_or_else(|| malformed_list_error(self.flag, item, self.example))?;
            let name = format!("{}.{}", self.field, key.trim());
            let value = match settings_named(&name).as_slice() {
                [setting] => with_unit(setting, value.trim())?,
                _ => value.to_owned(),
            };
            let assignment =
                Assignment { rank: SettingPrecedence::Listed, ..resolve_single(&name, &value)? };
            all.retain(|earlier| earlier.setting != assignment.setting);
            all.push(assignment);
        }
        Ok(all)
    }
}

/// Adds a unit to a value from a list flag. A unitless number is a resource quantity in a list, but means
/// millicores or a percentage in a standalone setting.
fn with_unit(setting: &SettingInfo, value: &str) -> Result<String, Diagnostic> {
    match (setting_unit(setting), value.parse::<Quantity>()) {
        (SettingUnit::Cpu, Ok(cpu)) => Ok(format!("{}m", cpu.milli_value())),
        (SettingUnit::Percent, Ok(amount)) if amount.value() > 0 => {
            Err(unsimulated_value_error(setting.flag, value, FlagFormat::Percent.into()))
        }
        _ => Ok(value.to_owned()),
    }
}

fn expand_feature_gates(
    component: Option<&'static str>,
    list: &str,
) -> Result<Vec<Assignment>, Diagnostic> {
    let mut all = Vec::new();
    for item in split_list(list) {
        let pair = item.strip_prefix("kube:").unwrap_or(item).split_once('=');
        let (name, value) = pair.ok_or_else(|| {
            malformed_list_error(FEATURE_GATES_FLAG, item, "HPAScaleToZero=false")
        })?;
        all.extend(expand_feature_gate(component, name.trim(), value.trim())?);
    }
    Ok(all)
}

/// Sets a feature gate in each selected component that simulates it.
fn expand_feature_gate(
    component: Option<&'static str>,
    name: &str,
    value: &str,
) -> Result<Vec<Assignment>, Diagnostic> {
    let simulated = || ALL.iter().filter(|setting| setting.is_feature_gate());
    let everywhere = || simulated().filter(|setting| names_match(setting.flag, name));
    let selected =
        everywhere().filter(|setting| component.is_none_or(|name| name == setting.component));
    let listed = |setting: &SettingInfo| {
        resolve_single(&setting.full_name(), value)
            .map(|assignment| Assignment { rank: SettingPrecedence::Listed, ..assignment })
    };
    let all = selected.map(listed).collect::<Result<Vec<_>, _>>()?;
    if !all.is_empty() {
        return Ok(all);
    }
    let candidates = || {
        upstream_flag_list::names_with_origin(SettingOrigin::FeatureGate)
            .chain(simulated().map(|setting| setting.flag))
    };
    if candidates().any(|gate| names_match(gate, name)) {
        let refused =
            not_simulated_error(name, SettingOrigin::FeatureGate, component.unwrap_or(KUBERNETES));
        return Err(refused.suggest(everywhere().map(SettingInfo::full_name)));
    }
    Err(unknown_item_error(name, SettingOrigin::FeatureGate)
        .suggest(find_similar_words(name, candidates())))
}

fn unknown_item_error(name: &str, origin: SettingOrigin) -> Diagnostic {
    error_without_location(&texts::UNKNOWN_ITEM).arg("name", name).arg("what", origin)
}

pub(super) fn is_simulated_plugin(name: &str) -> bool {
    settings_named("disable-admission-plugins")
        .iter()
        .any(|setting| setting.validate_raw_value(name).is_ok())
}

/// The error for the first admission plugin in `list` that is not simulated.
pub(super) fn unsupported_plugin_error(list: &str) -> Option<Diagnostic> {
    let name = split_list(list).find(|name| !is_simulated_plugin(name))?;
    let real = || upstream_flag_list::names_with_origin(SettingOrigin::AdmissionPlugin);
    Some(if real().any(|plugin| plugin == name) {
        not_simulated_error(name, SettingOrigin::AdmissionPlugin, "kube-apiserver")
    } else {
        unknown_item_error(name, SettingOrigin::AdmissionPlugin)
            .suggest(find_similar_words(name, real()))
    })
}
