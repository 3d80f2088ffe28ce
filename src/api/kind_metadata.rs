//! Static metadata of a kind, the same for all its objects.

/// What the simulated cluster does with the objects of a kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Effect {
    /// Its components act on them as the real ones do.
    Simulated,
    /// They are kept; nothing that a run shows depends on them.
    Stored,
}

/// The names of a kind and where its objects live.
#[derive(Clone, Copy, Debug)]
pub struct Facts {
    /// The value of `kind:`.
    pub name: &'static str,
    /// The name in paths: `pods`.
    pub plural: &'static str,
    /// What kubectl takes for it, too: `po`.
    pub short: &'static [&'static str],
    /// The value of `apiVersion:`.
    pub api_version: &'static str,
    /// Whether its objects live in namespaces.
    pub namespaced: bool,
    /// The prefix of its objects in etcd, with the last slash.
    pub etcd: &'static str,
    /// Whether changes of the spec are counted in `metadata.generation`.
    pub counts_generations: bool,
    /// What acts on them.
    pub effect: Effect,
}

impl Facts {
    /// The API group; empty for the core group.
    #[inline]
    #[must_use]
    pub fn group(&self) -> &'static str {
        let end = self.api_version.bytes().position(|byte| byte == b'/');
        &self.api_version[..end.unwrap_or(0)]
    }
}

/// Objects live in namespaces.
pub(super) const NAMESPACED: bool = true;
/// Objects belong to the whole cluster.
pub(super) const CLUSTER: bool = false;
/// `metadata.generation` counts changes of the spec.
pub(super) const COUNTED: bool = true;
/// `metadata.generation` stays unset.
pub(super) const UNCOUNTED: bool = false;

/// The facts of a kind in one line: kind, plural, short names, version, scope, place in etcd below
/// `/registry/`, whether generations are counted, effect.
macro_rules! facts {
    (
        $kind:ident, $plural:literal, [$($short:literal),*], $version:literal,
        $scope:ident, $etcd:literal, $counts:ident, $effect:ident
    ) => {
        $crate::api::kind_metadata::Facts {
            name: stringify!($kind),
            plural: $plural,
            short: &[$($short),*],
            api_version: $version,
            namespaced: $crate::api::facts::$scope,
            etcd: concat!("/registry/", $etcd, "/"),
            counts_generations: $crate::api::facts::$counts,
            effect: $crate::api::kind_metadata::Effect::$effect,
        }
    };
}
pub(super) use facts;
