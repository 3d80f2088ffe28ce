//! The settings of all components, keyed by their upstream flag names.
//!
//! A name has the form `component.flag` (`kube-scheduler.kube-api-qps`). The component can be omitted if the
//! flag is unique.

use std::fmt;

use crate::kernel::StableSort as _;
use crate::wire::setting_definition::Setting;

use super::spec::ClusterSpec;

macro_rules! components {
    ($($field:ident: $config:ty = $name:literal, $settings:expr;)*) => {
        /// The configurations of all components.
        #[derive(Clone, Debug, Default)]
        pub struct Configs {
            $(#[doc = concat!("Of `", $name, "`.")] pub $field: $config,)*
        }

        /// Lists the component, flag, source and current value of every setting.
        pub fn settings(configs: &Configs) -> Vec<(&'static str, &'static str, &'static str, String)> {
            let mut all = Vec::new();
            $(for setting in $settings {
                all.push(($name, setting.name, setting.source, (setting.get)(&configs.$field)));
            })*
            all
        }

        impl Configs {
            /// Overrides one setting.
            ///
            /// Errors: the flag is unknown or ambiguous, or the value is invalid.
            pub fn set(&mut self, name: &str, value: &str) -> Result<(), SettingError> {
                let name = qualify_flag(name);
                let mut found: Vec<&'static str> = Vec::new();
                $(found.extend(find_setting($settings, $name, name).map(|_| $name));)*
                match found.as_slice() {
                    [] => return Err(SettingError::Unknown(name.to_owned())),
                    [_] => {}
                    several => {
                        let several = several.iter().map(|one| (*one).to_owned()).collect();
                        return Err(SettingError::Ambiguous(name.to_owned(), several));
                    }
                }
                $(if let Some(setting) = find_setting($settings, $name, name) {
                    return (setting.set)(&mut self.$field, value).map_err(|expected| {
                        SettingError::Value(name.to_owned(), value.to_owned(), expected)
                    });
                })*
                Ok(())
            }
        }
    };
}

components! {
    apiserver: crate::apiserver::Config = "kube-apiserver", crate::apiserver::SETTINGS;
    controllers: crate::controllers::Config = "kube-controller-manager", crate::controllers::SETTINGS;
    scheduler: crate::scheduler::Config = "kube-scheduler", crate::scheduler::SETTINGS;
    kubelet: crate::kubelet::Config = "kubelet", crate::kubelet::SETTINGS;
    proxy: crate::proxy::Config = "kube-proxy", crate::proxy::SETTINGS;
    etcd: crate::etcd::EtcdConfig = "etcd", crate::etcd::SETTINGS;
    runtime: crate::runtime::Config = "containerd", crate::runtime::SETTINGS;
    balancer: crate::apiserver::BalancerConfig = "balancer", crate::apiserver::BALANCER_SETTINGS;
    traffic: crate::traffic::Config = "traffic", crate::traffic::SETTINGS;
    metrics: crate::metrics_server::Config = "metrics-server", crate::metrics_server::SETTINGS;
    autoscaler: crate::autoscaler::Config = "cluster-autoscaler", crate::autoscaler::SETTINGS;
    kubeadm: super::kubeadm::Config = "kubeadm", super::kubeadm::SETTINGS;
}

/// An error in a setting override.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SettingError {
    /// No component has such a flag.
    Unknown(String),
    /// Several components have this flag.
    Ambiguous(String, Vec<String>),
    /// An invalid value: the setting name, the value and the expected format.
    Value(String, String, &'static str),
}

impl fmt::Display for SettingError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            SettingError::Unknown(name) => write!(f, "no component has a setting {name:?}"),
            SettingError::Ambiguous(name, components) => {
                write!(f, "{name:?} is a setting of {}: name the component", components.join(", "))
            }
            SettingError::Value(name, value, expected) => {
                write!(f, "{name}: {value:?} is not {expected}")
            }
        }
    }
}

/// The settings that modify another setting's value. They are applied after all other settings.
const APPLIED_LAST: [&str; 6] = [
    "enable-admission-plugins",
    "kube-scheduler.leader-elect",
    "kubeReserved.cpu",
    "kubeReserved.memory",
    "ipvs.minSyncPeriod",
    "nftables.minSyncPeriod",
];

/// Resolves an unqualified `leader-elect` to the controller manager's flag, as existing scenarios expect.
fn qualify_flag(name: &str) -> &str {
    match name.trim_start_matches("--") {
        "leader-elect" => "kube-controller-manager.leader-elect",
        _ => name,
    }
}

fn find_setting<C>(
    settings: &'static [Setting<C>],
    component: &str,
    name: &str,
) -> Option<&'static Setting<C>> {
    let name = name.trim_start_matches("--");
    let flag = match name.split_once('.') {
        Some((prefix, flag)) if prefix == component => flag,
        Some(_) => return None,
        None => name,
    };
    settings.iter().find(|setting| setting.name == flag)
}

impl Configs {
    /// The defaults for a specification's Kubernetes version, with its overrides applied.
    ///
    /// Errors: returns the error from [`Configs::set`] for the first invalid override.
    pub fn of(spec: &ClusterSpec) -> Result<Self, SettingError> {
        let mut configs = Configs::default();
        for (name, value) in spec.kubernetes.older_defaults() {
            configs.set(name, value)?;
        }
        let mut changes: Vec<_> = spec.settings.iter().collect();
        changes
            .stable_sort_by_key(|(name, _)| APPLIED_LAST.iter().any(|last| name.ends_with(last)));
        for (name, value) in changes {
            configs.set(name, value)?;
        }
        Ok(configs)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_setting_round_trips() {
        let mut configs = Configs::default();
        for (component, flag, source, value) in settings(&Configs::default()) {
            assert!(!source.is_empty(), "{component}.{flag} has no source");
            let name = format!("{component}.{flag}");
            assert_eq!(configs.set(&name, &value), Ok(()), "{name} = {value}");
        }
        let before = settings(&Configs::default());
        assert_eq!(settings(&configs), before);
    }

    #[test]
    fn ambiguous_flag_requires_a_component_prefix() {
        let mut configs = Configs::default();
        let result = configs.set("kube-api-qps", "100");
        assert!(
            matches!(result, Err(SettingError::Ambiguous(_, components)) if components.len() > 1)
        );
        assert_eq!(configs.set("kube-scheduler.kube-api-qps", "100"), Ok(()));
        assert!(configs.set("no-such-flag", "1").is_err());
    }
}
