//! The flags, configuration fields, feature gates and admission plugins of the real components.

use std::sync::LazyLock;

use crate::kernel::StableSort as _;
use crate::simulation_texts::diagnostics::component_flags::SettingOrigin;

use super::{list_valued_flags, names_match, settings_named, split_component};

/// The name of a flag, configuration field or other option that an upstream component accepts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct UpstreamName {
    /// The component; `Kubernetes` for a feature gate, which all of them accept.
    pub component: &'static str,
    /// The name as the component spells it.
    pub name: &'static str,
    /// Where the component accepts the name.
    pub origin: SettingOrigin,
}

pub(super) const KUBERNETES: &str = "Kubernetes";

pub(super) static UPSTREAM_NAMES: LazyLock<Vec<UpstreamName>> = LazyLock::new(|| {
    let (mut component, mut origin) = (KUBERNETES, SettingOrigin::Flag);
    let mut all = Vec::new();
    for line in include_str!("upstream.txt").lines().filter(|line| !line.starts_with('#')) {
        match line.strip_prefix('[').and_then(|rest| rest.strip_suffix(']')) {
            Some(heading) => (component, origin) = parse_section_heading(heading),
            None => {
                all.extend(line.split(' ').map(|name| UpstreamName { component, name, origin }))
            }
        }
    }
    all
});

fn parse_section_heading(heading: &'static str) -> (&'static str, SettingOrigin) {
    match heading.split_once(' ') {
        Some((component, "fields")) => (component, SettingOrigin::Field),
        Some((component, _)) => (component, SettingOrigin::Flag),
        None if heading == "feature-gates" => (KUBERNETES, SettingOrigin::FeatureGate),
        None => ("kube-apiserver", SettingOrigin::AdmissionPlugin),
    }
}

impl UpstreamName {
    pub(super) fn is_simulated(&self) -> bool {
        match self.origin {
            SettingOrigin::FeatureGate => {
                settings_named(self.name).iter().any(|setting| setting.is_feature_gate())
            }
            SettingOrigin::AdmissionPlugin => list_valued_flags::is_simulated_plugin(self.name),
            SettingOrigin::Flag | SettingOrigin::Field | SettingOrigin::Prova => {
                let full = format!("{}.{}", self.component, self.name);
                !settings_named(&full).is_empty()
                    || list_valued_flags::find_list_flag(&full).is_some()
            }
        }
    }

    /// Returns whether `flag` refers to this upstream option, to a key within it, or to the structure that
    /// contains it.
    fn matches_flag(&self, flag: &str) -> bool {
        let head = |name: &'_ str| name.split('.').next().unwrap_or_default().to_owned();
        names_match(self.name, flag)
            || self.origin == SettingOrigin::Field
                && (names_match(self.name, &head(flag)) || names_match(&head(self.name), flag))
    }
}

/// The unsimulated upstream names that match `name`, exact spelling first.
pub(super) fn find_unsimulated(name: &str) -> Vec<UpstreamName> {
    let (component, flag) = split_component(name);
    let in_component = |real: &&UpstreamName| {
        component.is_none_or(|name| {
            name == real.component || real.component == KUBERNETES && name != "etcd"
        })
    };
    let matching =
        UPSTREAM_NAMES.iter().filter(in_component).filter(|real| real.matches_flag(flag));
    let mut matching: Vec<UpstreamName> = matching.copied().collect();
    if matching.iter().any(|real| names_match(real.name, flag)) {
        matching.retain(|real| names_match(real.name, flag));
    } else if matching.iter().any(UpstreamName::is_simulated) {
        // The name is either a misspelled key of a simulated field or a structure that contains a simulated
        // field, so do not report it as unsimulated.
        matching.clear();
    }
    matching.retain(|real| !real.is_simulated());
    matching.stable_sort_by_key(|real| real.name != flag);
    matching
}

pub(super) fn names_with_origin(origin: SettingOrigin) -> impl Iterator<Item = &'static str> {
    UPSTREAM_NAMES.iter().filter(move |real| real.origin == origin).map(|real| real.name)
}
