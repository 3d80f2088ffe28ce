//! The table of Kubernetes versions and the differences of the older ones.
//!
//! Each component's own defaults are those of the newest version. An older cluster has the values
//! of this table instead; whatever else it is told to have comes on top.
//!
//! Simplified: only defaults and feature gates that change what is simulated stand here. Not yet
//! simulated: since 1.36 a kubelet looks at a pod at once when it has done something for it
//! (PLEGOnDemandRelist), and since 1.37 a node's Lease is read again before the node is given up
//! (NodeControllerLeaseCircuitBreaker).

use std::fmt;
use std::str::FromStr;

/// A minor version of Kubernetes: `1.37`.
///
/// It is read from a release, too: `v1.33.4-gke.1` is 1.33.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Version(u8);

/// A default that was another one before.
#[derive(Clone, Copy, Debug)]
pub struct Changed {
    /// The first version with today's value.
    pub since: Version,
    /// The setting, with its component.
    pub setting: &'static str,
    /// The value before.
    pub before: &'static str,
    /// Where upstream says so.
    pub source: &'static str,
}

const GATES: &str = "kubernetes/kubernetes:pkg/features/kube_features.go";

/// Standards that grow by and by: only versions that brought a rule or a word have a row.
const POD_SECURITY: &str = "kube-apiserver.pod-security-version";
const STANDARDS: &str = "kubernetes/pod-security-admission:policy/check_*.go";

/// A feature gate that is on since a version.
const fn gate(since: u8, setting: &'static str) -> Changed {
    Changed { since: Version(since), setting, before: "false", source: GATES }
}

/// Every default that changed, oldest first.
pub const CHANGED: &[Changed] = &[
    Changed { since: Version(32), setting: POD_SECURITY, before: "31", source: STANDARDS },
    Changed {
        since: Version(32),
        setting: "kube-controller-manager.node-monitor-grace-period",
        before: "40s",
        source: "kubernetes/kubernetes pull 126287",
    },
    gate(33, "kube-scheduler.SchedulerPopFromBackoffQ"),
    gate(33, "kube-apiserver.InPlacePodVerticalScaling"),
    Changed { since: Version(34), setting: POD_SECURITY, before: "33", source: STANDARDS },
    gate(34, "kube-apiserver.PodLevelResources"),
    gate(34, "kube-apiserver.DynamicResourceAllocation"),
    gate(34, "kube-apiserver.VolumeAttributesClass"),
    Changed { since: Version(35), setting: POD_SECURITY, before: "34", source: STANDARDS },
    Changed {
        since: Version(35),
        setting: "kubelet.ChangeContainerStatusOnKubeletRestart",
        before: "true",
        source: GATES,
    },
    Changed {
        since: Version(35),
        setting: "kube-apiserver.PodResizeValidator",
        before: "false",
        source: "kubernetes/kubernetes:pkg/kubeapiserver/options/plugins.go",
    },
    Changed {
        since: Version(35),
        setting: "kube-scheduler.DynamicResources.weight",
        before: "0",
        source: "kubernetes/kubernetes pull 134711",
    },
    gate(35, "kube-apiserver.HPAConfigurableTolerance"),
    gate(35, "kube-apiserver.ContainerRestartRules"),
    gate(36, "kube-apiserver.RelaxedServiceNameValidation"),
    gate(36, "kube-scheduler.DRAExtendedResource"),
    gate(36, "kube-scheduler.NodeDeclaredFeatures"),
    gate(36, "kubelet.NodeDeclaredFeatures"),
    gate(36, "kube-apiserver.RestartAllContainersOnContainerExits"),
    gate(36, "kube-apiserver.MutatingAdmissionPolicy"),
    Changed { since: Version(37), setting: POD_SECURITY, before: "36", source: STANDARDS },
    gate(37, "kube-apiserver.HPAScaleToZero"),
    gate(37, "kube-controller-manager.MaxUnavailableStatefulSet"),
    // The gate StorageCapacityScoring.
    Changed {
        since: Version(37),
        setting: "kube-scheduler.VolumeBinding.weight",
        before: "0",
        source: GATES,
    },
    gate(37, "kube-apiserver.ClusterTrustBundle"),
    gate(37, "kube-apiserver.PodCertificateRequest"),
];

impl Version {
    /// The oldest version whose defaults are known.
    pub const OLDEST: Version = Version(31);
    /// The version that a cluster has when nothing is said.
    pub const NEWEST: Version = Version(37);

    /// Every version whose defaults are known, oldest first.
    pub fn known() -> impl DoubleEndedIterator<Item = Version> {
        (Version::OLDEST.0..=Version::NEWEST.0).map(Version)
    }

    /// Whether FailedScheduling leaves out which taints a pod does not tolerate, as since 1.34.2.
    ///
    /// Simplified: 1.37 hides them, too. Here it names them, because it is the version of every scenario
    /// that states none, and those of Prova 0.1.0 expect the names.
    /// Source: kubernetes/kubernetes pulls 134740 and 135023.
    pub(super) const fn hides_taints(self) -> bool {
        matches!(self.0, 34..=36)
    }

    /// What this version has instead of the newest one's defaults: settings and values, each setting
    /// once.
    pub fn older_defaults(self) -> impl Iterator<Item = (&'static str, &'static str)> {
        let later = move |changed: &&Changed| self < changed.since;
        // What changed several times is as it was before the first change that is still to come.
        let is_first = move |(place, changed): &(usize, &Changed)| {
            let mut before = CHANGED[..*place].iter().filter(later);
            !before.any(|other| other.setting == changed.setting)
        };
        let changed = CHANGED.iter().enumerate().filter(move |(_, changed)| later(changed));
        changed.filter(is_first).map(|(_, changed)| (changed.setting, changed.before))
    }
}

impl Default for Version {
    fn default() -> Self {
        Version::NEWEST
    }
}

impl fmt::Display for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "1.{}", self.0)
    }
}

impl FromStr for Version {
    type Err = ();

    /// Errors: the text is no version, or one whose defaults are not known.
    fn from_str(text: &str) -> Result<Version, ()> {
        let text = text.trim_start_matches('v');
        let (major, rest) = text.split_once('.').ok_or(())?;
        // `1.33+` is what some providers say.
        let minor = rest.split(['.', '+', '-']).next().unwrap_or(rest);
        let minor = Version(minor.parse().map_err(|_| ())?);
        let known = major == "1" && (Version::OLDEST..=Version::NEWEST).contains(&minor);
        if known { Ok(minor) } else { Err(()) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::Configs;
    use crate::cluster::settings;

    #[test]
    fn each_row_names_a_setting_that_is_different_today() {
        let today = settings(&Configs::default());
        for changed in CHANGED {
            let named = |(component, flag): (&str, &str)| format!("{component}.{flag}");
            let now = today.iter().find(|(part, flag, ..)| named((part, flag)) == changed.setting);
            let now = now.map(|(.., value)| value.as_str());
            assert!(now.is_some_and(|now| now != changed.before), "{}: {now:?}", changed.setting);
            assert_eq!(Configs::default().set(changed.setting, changed.before), Ok(()));
            assert!(Version::OLDEST < changed.since && changed.since <= Version::NEWEST);
        }
        assert!(CHANGED.is_sorted_by_key(|changed| changed.since));
    }

    #[test]
    fn versions_are_read_as_people_and_clusters_write_them() {
        for text in ["1.33", "v1.33", "1.33.0", "v1.33.4-gke.1036000", "v1.33.1+k3s1", "1.33+"] {
            assert_eq!(text.parse(), Ok(Version(33)), "{text}");
        }
        for text in ["", "1", "1.3", "1.30", "1.99", "2.33", "v", "1.x", "1.333"] {
            assert_eq!(text.parse::<Version>(), Err(()), "{text}");
        }
        for version in Version::known() {
            assert_eq!(version.to_string().parse(), Ok(version));
        }
    }

    #[test]
    fn an_older_cluster_has_what_was_usual_then() {
        let older = |version: Version| version.older_defaults().count();
        let names: crate::kernel::OrderedSet<_> = CHANGED.iter().map(|row| row.setting).collect();
        assert_eq!((older(Version::NEWEST), older(Version::OLDEST)), (0, names.len()));
        let standards = |version: Version| {
            version.older_defaults().find(|(name, _)| *name == POD_SECURITY).map(|(_, value)| value)
        };
        let found = [31, 33, 34, 36, 37].map(|minor| standards(Version(minor)));
        assert_eq!(found, [Some("31"), Some("33"), Some("34"), Some("36"), None]);
        assert!(Version(36).older_defaults().any(|(name, _)| name.contains("MaxUnavailable")));
    }
}
