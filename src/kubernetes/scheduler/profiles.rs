//! Scheduler profiles: a pod selects one with `spec.schedulerName`.
//!
//! All profiles share one queue and one snapshot. A pod with an unknown scheduler name stays pending with no
//! Event.
//!
//! Simplified: Events of all profiles come from `default-scheduler`; a plugin cannot be added that the
//! default profile does not have.
//!
//! Source: kubernetes/kubernetes:pkg/scheduler/profile/profile.go,
//! pkg/scheduler/apis/config/types.go `KubeSchedulerProfile`.

use crate::api::name_syntax::is_dns1123_subdomain;
use crate::api::{Pod, Str};
use crate::wire::setting_definition::SettingValue;

use super::actor::Scheduler;
use super::config::{Config, NAME, SETTINGS};
use super::framework::{PLUGINS, PluginId, PluginSet, Profile};
use super::scheduling_cycle::SchedulingAlgorithm;

/// The setting that disables a plugin.
const DISABLED: &str = "disabled";

/// The suffixes of the settings that a profile can override.
const PER_PROFILE_SUFFIXES: [&str; 3] = [".weight", ".scoringStrategy", ".hardPodAffinityWeight"];

/// An additional profile.
#[derive(Clone, Debug, PartialEq)]
struct ProfileSpec {
    name: Str,
    /// The unparsed setting names and values.
    settings: Vec<(String, String)>,
}

/// The profiles other than the default.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Profiles(Vec<ProfileSpec>);

impl ProfileSpec {
    /// Builds the profile, or returns `None` if a setting is invalid.
    fn build_profile(&self) -> Option<Profile> {
        let mut config = Config::default();
        let mut disabled = PluginSet::default();
        for (name, value) in &self.settings {
            if name == DISABLED {
                let plugin = PLUGINS.iter().find(|entry| entry.id.name() == value)?;
                disabled.insert(plugin.id);
                continue;
            }
            let setting = SETTINGS.iter().find(|setting| setting.name == name)?;
            let fits = PER_PROFILE_SUFFIXES.iter().any(|end| name.ends_with(end));
            fits.then(|| (setting.set)(&mut config, value).ok()).flatten()?;
        }
        Some(Profile { disabled, ..config.profile() })
    }
}

impl SettingValue for Profiles {
    const EXPECTED: &'static str = "profiles such as \
        tight: NodeResourcesFitArgs.scoringStrategy=MostAllocated ImageLocality.weight=5 \
        disabled=PodTopologySpread; another: …";

    fn read(text: &str) -> Option<Self> {
        let mut all: Vec<ProfileSpec> = Vec::new();
        for part in text.split(';').map(str::trim).filter(|part| !part.is_empty()) {
            let (name, rest) = part.split_once(':').unwrap_or((part, ""));
            let name = Str::from(name.trim());
            let settings = rest.split_whitespace().map(|word| {
                let (name, value) = word.split_once('=')?;
                Some((name.to_owned(), value.to_owned()))
            });
            let spec = ProfileSpec { name, settings: settings.collect::<Option<_>>()? };
            let is_new = spec.name != NAME && all.iter().all(|other| other.name != spec.name);
            if !is_new || !is_dns1123_subdomain(&spec.name) {
                return None;
            }
            spec.build_profile()?;
            all.push(spec);
        }
        Some(Profiles(all))
    }

    fn write(&self) -> String {
        let render = |spec: &ProfileSpec| {
            let settings = spec.settings.iter().map(|(name, value)| format!(" {name}={value}"));
            format!("{}:{}", spec.name, settings.collect::<String>())
        };
        self.0.iter().map(render).collect::<Vec<_>>().join("; ")
    }
}

/// An inactive profile and its cached state.
#[derive(Clone, Debug)]
pub(super) struct InactiveProfile {
    name: Str,
    profile: Profile,
    algorithm: SchedulingAlgorithm,
}

pub(super) fn inactive_profiles(config: &Config) -> Vec<InactiveProfile> {
    let idle = |spec: &ProfileSpec| InactiveProfile {
        name: spec.name.clone(),
        profile: spec.build_profile().unwrap_or_default(),
        algorithm: SchedulingAlgorithm::new(config.percentage_of_nodes_to_score),
    };
    config.profiles.0.iter().map(idle).collect()
}

impl Scheduler {
    /// Whether a profile matches the pod's `schedulerName`.
    pub(super) fn is_responsible_for(&self, pod: &Pod) -> bool {
        let name = &pod.spec.scheduler_name;
        *name == self.active_profile
            || self.inactive_profiles.iter().any(|profile| profile.name == *name)
    }

    /// Switches to the profile for this pod.
    pub(super) fn activate_profile(&mut self, pod: &Pod) {
        let name = &pod.spec.scheduler_name;
        let Some(other) = self.inactive_profiles.iter_mut().find(|profile| profile.name == *name)
        else {
            return;
        };
        std::mem::swap(&mut self.active_profile, &mut other.name);
        std::mem::swap(&mut self.profile, &mut other.profile);
        std::mem::swap(&mut self.algorithm, &mut other.algorithm);
    }
}

impl Profile {
    #[inline]
    pub(super) fn is_enabled(&self, plugin: PluginId) -> bool {
        !self.disabled.contains(plugin)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn profiles_round_trip() {
        let text = "tight: NodeResourcesFitArgs.scoringStrategy=MostAllocated \
                    ImageLocality.weight=5 disabled=PodTopologySpread; plain:";
        let read = Profiles::read(text).expect("two profiles");
        assert_eq!((read.0.len(), Profiles::read(&read.write())), (2, Some(read.clone())));
        let tight = read.0[0].build_profile().expect("a profile");
        assert_eq!(tight.weights[PluginId::ImageLocality], 5);
        assert!(
            !tight.is_enabled(PluginId::PodTopologySpread)
                && tight.is_enabled(PluginId::NodeAffinity)
        );
    }

    #[test]
    fn invalid_profiles_are_rejected() {
        for text in [
            "?",
            "default-scheduler: ImageLocality.weight=5",
            "a:; a:",
            "a: ImageLocality=5",
            "a: kube-api-qps=5",
            "a: disabled=Gravity",
        ] {
            assert_eq!(Profiles::read(text), None, "{text}");
        }
    }
}
