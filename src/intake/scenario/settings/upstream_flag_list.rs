//! The flags, configuration fields, feature gates and admission plugins of the real components.

use std::sync::LazyLock;

use crate::texts::diagnostics::component_flags::SettingOrigin;

use super::{list_valued_flags, named, same, split_component};

/// A name that a real component accepts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct RealName {
    /// The component; `Kubernetes` for a feature gate, which all of them accept.
    pub component: &'static str,
    /// The name as the component spells it.
    pub name: &'static str,
    /// What kind of name it is.
    pub origin: SettingOrigin,
}

pub(super) const KUBERNETES: &str = "Kubernetes";

pub(super) static REAL: LazyLock<Vec<RealName>> = LazyLock::new(|| {
    let (mut component, mut origin) = (KUBERNETES, SettingOrigin::Flag);
    let mut all = Vec::new();
    for line in include_str!("upstream.txt").lines().filter(|line| !line.starts_with('#')) {
        match line.strip_prefix('[').and_then(|rest| rest.strip_suffix(']')) {
            Some(heading) => (component, origin) = section(heading),
            None => all.extend(line.split(' ').map(|name| RealName { component, name, origin })),
        }
    }
    all
});

fn section(heading: &'static str) -> (&'static str, SettingOrigin) {
    match heading.split_once(' ') {
        Some((component, "fields")) => (component, SettingOrigin::Field),
        Some((component, _)) => (component, SettingOrigin::Flag),
        None if heading == "feature-gates" => (KUBERNETES, SettingOrigin::FeatureGate),
        None => ("kube-apiserver", SettingOrigin::AdmissionPlugin),
    }
}

impl RealName {
    /// Whether some setting stands for this name.
    pub(super) fn is_simulated(&self) -> bool {
        match self.origin {
            SettingOrigin::FeatureGate => named(self.name).iter().any(|one| one.is_feature_gate()),
            SettingOrigin::AdmissionPlugin => list_valued_flags::is_simulated_plugin(self.name),
            SettingOrigin::Flag | SettingOrigin::Field | SettingOrigin::Prova => {
                let full = format!("{}.{}", self.component, self.name);
                !named(&full).is_empty() || list_valued_flags::find(&full).is_some()
            }
        }
    }

    /// Whether `flag` is this name, a key of this field, or the structure that holds this field.
    fn is_meant_by(&self, flag: &str) -> bool {
        let head = |name: &'_ str| name.split('.').next().unwrap_or_default().to_owned();
        same(self.name, flag)
            || self.origin == SettingOrigin::Field
                && (same(self.name, &head(flag)) || same(&head(self.name), flag))
    }
}

/// The real names that are not simulated and that `name` means; the closest spelling comes first.
pub(super) fn not_simulated(name: &str) -> Vec<RealName> {
    let (component, flag) = split_component(name);
    let of_component = |real: &&RealName| {
        component
            .is_none_or(|it| it == real.component || real.component == KUBERNETES && it != "etcd")
    };
    let meant = REAL.iter().filter(of_component).filter(|real| real.is_meant_by(flag));
    let mut meant: Vec<RealName> = meant.copied().collect();
    if meant.iter().any(|real| same(real.name, flag)) {
        meant.retain(|real| same(real.name, flag));
    } else if meant.iter().any(RealName::is_simulated) {
        // A misspelled key of a simulated field, or a structure with a simulated field.
        meant.clear();
    }
    meant.retain(|real| !real.is_simulated());
    meant.sort_by_key(|real| real.name != flag);
    meant
}

/// The names of one kind.
pub(super) fn names(origin: SettingOrigin) -> impl Iterator<Item = &'static str> {
    REAL.iter().filter(move |real| real.origin == origin).map(|real| real.name)
}
