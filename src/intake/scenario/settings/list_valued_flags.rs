//! Flags that hold several settings: feature gates, eviction thresholds, reserved resources, admission plugins.

use crate::api::Quantity;
use crate::scenario::diagnostic::Diagnostic;
use crate::scenario::did_you_mean::nearest;
use crate::texts::diagnostics::component_flags::{self as texts, FlagFormat, SettingOrigin};

use super::resolve_assignments::{
    Assignment, Rank, error, not_simulated, single, value_not_simulated,
};
use super::upstream_flag_list::{self, KUBERNETES};
use super::value_conversion::{Unit, unit};
use super::{ALL, Setting, named, same, split_component};

/// A flag of the kubelet whose items are the keys of one field of its configuration.
#[derive(Clone, Copy, Debug)]
pub(super) struct Map {
    pub(super) flag: &'static str,
    pub(super) field: &'static str,
    /// What stands between a key and its value.
    sign: char,
    example: &'static str,
}

/// Source: `kubelet --help`.
pub(super) const MAPS: [Map; 5] = [
    Map {
        flag: "eviction-hard",
        field: "evictionHard",
        sign: '<',
        example: "memory.available<100Mi,nodefs.available<10%",
    },
    Map {
        flag: "eviction-soft",
        field: "evictionSoft",
        sign: '<',
        example: "memory.available<1Gi",
    },
    Map {
        flag: "eviction-soft-grace-period",
        field: "evictionSoftGracePeriod",
        sign: '=',
        example: "memory.available=1m30s",
    },
    Map {
        flag: "system-reserved",
        field: "systemReserved",
        sign: '=',
        example: "cpu=200m,memory=500Mi",
    },
    Map {
        flag: "kube-reserved",
        field: "kubeReserved",
        sign: '=',
        example: "cpu=200m,memory=500Mi",
    },
];

pub(super) const GATES: &str = "feature-gates";

/// The components that take the feature gates of Kubernetes; etcd has gates of its own.
const WITH_GATES: [&str; 5] =
    ["kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet", "kube-proxy"];

/// A flag that holds several settings.
#[derive(Clone, Copy, Debug)]
pub(super) enum List {
    Map(Map),
    /// The feature gates of one component, or of all.
    Gates(Option<&'static str>),
}

pub(super) fn find(name: &str) -> Option<List> {
    let (component, flag) = split_component(name);
    if same(flag, GATES) && component.is_none_or(|it| WITH_GATES.contains(&it)) {
        return Some(List::Gates(component));
    }
    let map = MAPS.into_iter().find(|map| same(map.flag, flag));
    map.filter(|_| component.is_none_or(|it| it == "kubelet")).map(List::Map)
}

/// The assignments of a name that is a list, or one gate as a key of `featureGates`.
pub(super) fn expand(name: &str, value: &str) -> Option<Result<Vec<Assignment>, Diagnostic>> {
    match find(name) {
        Some(List::Map(map)) => Some(map.expand(value)),
        Some(List::Gates(component)) => Some(gates(component, value)),
        None => {
            let (list, key) = name.rsplit_once('.')?;
            let List::Gates(component) = find(list)? else { return None };
            Some(gate(component, key, value))
        }
    }
}

fn items(list: &str) -> impl Iterator<Item = &str> {
    list.split(',').map(str::trim).filter(|item| !item.is_empty())
}

fn malformed(flag: &str, item: &str, example: &str) -> Diagnostic {
    error(&texts::BAD_LIST).arg("name", flag).arg("found", item).arg("example", example)
}

impl Map {
    pub(super) fn holds(&self, setting: &Setting) -> bool {
        setting.flag.split_once('.').is_some_and(|(field, _)| field == self.field)
    }

    fn expand(self, list: &str) -> Result<Vec<Assignment>, Diagnostic> {
        // The list replaces the default one: a threshold that it leaves out is off.
        // Source: kubernetes/kubelet:config/v1beta1/types.go `MergeDefaultEvictionSettings`.
        let cleared = ALL.iter().filter(|one| self.holds(one) && self.flag == "eviction-hard");
        let mut all: Vec<Assignment> = cleared
            .map(|one| Assignment {
                setting: one.clone(),
                value: "0".to_owned(),
                rank: Rank::Implied,
            })
            .collect();
        for item in items(list) {
            let pair = item.split_once(self.sign);
            let (key, value) = pair.ok_or_else(|| malformed(self.flag, item, self.example))?;
            let name = format!("{}.{}", self.field, key.trim());
            let value = match named(&name).as_slice() {
                [setting] => with_unit(setting, value.trim())?,
                _ => value.to_owned(),
            };
            let assignment = Assignment { rank: Rank::Listed, ..single(&name, &value)? };
            all.retain(|earlier| earlier.setting != assignment.setting);
            all.push(assignment);
        }
        Ok(all)
    }
}

/// In a list a bare number is a quantity; under a name of its own it is thousandths of a CPU, or percent.
fn with_unit(setting: &Setting, value: &str) -> Result<String, Diagnostic> {
    match (unit(setting), value.parse::<Quantity>()) {
        (Unit::Cpu, Ok(cpu)) => Ok(format!("{}m", cpu.milli_value())),
        (Unit::Percent, Ok(amount)) if amount.value() > 0 => {
            Err(value_not_simulated(setting.flag, value, FlagFormat::Percent.into()))
        }
        _ => Ok(value.to_owned()),
    }
}

fn gates(component: Option<&'static str>, list: &str) -> Result<Vec<Assignment>, Diagnostic> {
    let mut all = Vec::new();
    for item in items(list) {
        let pair = item.strip_prefix("kube:").unwrap_or(item).split_once('=');
        let (name, value) = pair.ok_or_else(|| malformed(GATES, item, "HPAScaleToZero=false"))?;
        all.extend(gate(component, name.trim(), value.trim())?);
    }
    Ok(all)
}

/// One feature gate, in every component that is meant and simulates it.
fn gate(
    component: Option<&'static str>,
    name: &str,
    value: &str,
) -> Result<Vec<Assignment>, Diagnostic> {
    let simulated = || ALL.iter().filter(|one| one.is_feature_gate());
    let everywhere = || simulated().filter(|one| same(one.flag, name));
    let meant = everywhere().filter(|one| component.is_none_or(|it| it == one.component));
    let listed = |one: &Setting| {
        single(&one.full_name(), value).map(|it| Assignment { rank: Rank::Listed, ..it })
    };
    let all = meant.map(listed).collect::<Result<Vec<_>, _>>()?;
    if !all.is_empty() {
        return Ok(all);
    }
    let known = || {
        upstream_flag_list::names(SettingOrigin::FeatureGate).chain(simulated().map(|one| one.flag))
    };
    if known().any(|gate| same(gate, name)) {
        let refused =
            not_simulated(name, SettingOrigin::FeatureGate, component.unwrap_or(KUBERNETES));
        return Err(refused.suggest(everywhere().map(Setting::full_name)));
    }
    Err(unknown(name, SettingOrigin::FeatureGate).suggest(nearest(name, known())))
}

fn unknown(name: &str, origin: SettingOrigin) -> Diagnostic {
    error(&texts::UNKNOWN_ITEM).arg("name", name).arg("what", origin)
}

pub(super) fn is_simulated_plugin(name: &str) -> bool {
    named("disable-admission-plugins").iter().any(|setting| setting.read(name).is_ok())
}

/// What is wrong with the first admission plugin of a list that is not simulated.
pub(super) fn plugin_refusal(list: &str) -> Option<Diagnostic> {
    let name = items(list).find(|name| !is_simulated_plugin(name))?;
    let real = || upstream_flag_list::names(SettingOrigin::AdmissionPlugin);
    Some(if real().any(|plugin| plugin == name) {
        not_simulated(name, SettingOrigin::AdmissionPlugin, "kube-apiserver")
    } else {
        unknown(name, SettingOrigin::AdmissionPlugin).suggest(nearest(name, real()))
    })
}
