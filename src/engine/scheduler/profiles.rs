//! Scheduler profiles: a pod selects one with `spec.schedulerName`.
//!
//! All share one queue and one picture of the cluster. A pod with a name that no scheduler has waits
//! for ever, and nobody says so.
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
use super::scheduling_cycle::Algorithm;

/// The word that takes a plugin out of a profile.
const DISABLED: &str = "disabled";

/// What can be different in a profile, by the name's end.
const OF_PROFILES: [&str; 3] = [".weight", ".scoringStrategy", ".hardPodAffinityWeight"];

/// One profile beside the default one.
#[derive(Clone, Debug, PartialEq)]
struct Written {
    name: Str,
    /// Settings with their values, as they were written.
    settings: Vec<(String, String)>,
}

/// The profiles beside the default one.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Profiles(Vec<Written>);

impl Written {
    /// The plugins as they are configured; none for a setting that there is not.
    fn profile(&self) -> Option<Profile> {
        let mut config = Config::default();
        let mut disabled = PluginSet::default();
        for (name, value) in &self.settings {
            if name == DISABLED {
                let plugin = PLUGINS.iter().find(|entry| entry.id.name() == value)?;
                disabled.insert(plugin.id);
                continue;
            }
            let known = SETTINGS.iter().find(|setting| setting.name == name)?;
            let fits = OF_PROFILES.iter().any(|end| name.ends_with(end));
            fits.then(|| (known.set)(&mut config, value).ok()).flatten()?;
        }
        Some(Profile { disabled, ..config.profile() })
    }
}

impl SettingValue for Profiles {
    const EXPECTED: &'static str = "profiles such as \
        tight: NodeResourcesFitArgs.scoringStrategy=MostAllocated ImageLocality.weight=5 \
        disabled=PodTopologySpread; another: …";

    fn read(text: &str) -> Option<Self> {
        let mut all: Vec<Written> = Vec::new();
        for part in text.split(';').map(str::trim).filter(|part| !part.is_empty()) {
            let (name, rest) = part.split_once(':').unwrap_or((part, ""));
            let name = Str::from(name.trim());
            let settings = rest.split_whitespace().map(|word| {
                let (name, value) = word.split_once('=')?;
                Some((name.to_owned(), value.to_owned()))
            });
            let own = Written { name, settings: settings.collect::<Option<_>>()? };
            let is_new = own.name != NAME && all.iter().all(|other| other.name != own.name);
            if !is_new || !is_dns1123_subdomain(&own.name) {
                return None;
            }
            own.profile()?;
            all.push(own);
        }
        Some(Profiles(all))
    }

    fn write(&self) -> String {
        let one = |own: &Written| {
            let settings = own.settings.iter().map(|(name, value)| format!(" {name}={value}"));
            format!("{}:{}", own.name, settings.collect::<String>())
        };
        self.0.iter().map(one).collect::<Vec<_>>().join("; ")
    }
}

/// A profile that is not in use at the moment, with what it remembers of nodes.
#[derive(Clone, Debug)]
pub(super) struct Idle {
    name: Str,
    profile: Profile,
    algorithm: Algorithm,
}

/// All profiles beside the default one.
pub(super) fn others(config: &Config) -> Vec<Idle> {
    let idle = |own: &Written| Idle {
        name: own.name.clone(),
        profile: own.profile().unwrap_or_default(),
        algorithm: Algorithm::new(config.percentage_of_nodes_to_score),
    };
    config.profiles.0.iter().map(idle).collect()
}

impl Scheduler {
    /// Whether one of the profiles decides on this pod.
    pub(super) fn serves(&self, pod: &Pod) -> bool {
        let name = &pod.spec.scheduler_name;
        *name == self.in_use || self.others.iter().any(|own| own.name == *name)
    }

    /// Takes up the profile that decides on this pod.
    pub(super) fn take_up(&mut self, pod: &Pod) {
        let name = &pod.spec.scheduler_name;
        let Some(other) = self.others.iter_mut().find(|own| own.name == *name) else { return };
        std::mem::swap(&mut self.in_use, &mut other.name);
        std::mem::swap(&mut self.profile, &mut other.profile);
        std::mem::swap(&mut self.algorithm, &mut other.algorithm);
    }
}

impl Profile {
    /// Whether a plugin takes part.
    #[inline]
    pub(super) fn has(&self, plugin: PluginId) -> bool {
        !self.disabled.contains(plugin)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn profiles_are_read_as_they_are_written() {
        let text = "tight: NodeResourcesFitArgs.scoringStrategy=MostAllocated \
                    ImageLocality.weight=5 disabled=PodTopologySpread; plain:";
        let read = Profiles::read(text).expect("two profiles");
        assert_eq!((read.0.len(), Profiles::read(&read.write())), (2, Some(read.clone())));
        let tight = read.0[0].profile().expect("a profile");
        assert_eq!(tight.weights.image_locality, 5);
        assert!(!tight.has(PluginId::PodTopologySpread) && tight.has(PluginId::NodeAffinity));
    }

    #[test]
    fn what_is_no_profile_is_refused() {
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
