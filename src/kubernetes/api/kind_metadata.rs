//! Static metadata of a kind.

/// Whether objects of a kind are simulated or only stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum KindSupport {
    /// Components act on the objects as in a real cluster.
    Simulated,
    /// The objects are stored but do not affect the simulation.
    Stored,
}

/// The names, scope and etcd prefix of a kind.
#[derive(Clone, Copy, Debug)]
pub struct KindMetadata {
    /// The value of `kind:`.
    pub name: &'static str,
    /// The plural name used in API paths, such as `pods`.
    pub plural: &'static str,
    /// The short names that kubectl accepts, such as `po`.
    pub short: &'static [&'static str],
    /// The value of `apiVersion:`.
    pub api_version: &'static str,
    /// Whether the kind is namespaced.
    pub namespaced: bool,
    /// The etcd key prefix, including the trailing slash.
    pub etcd: &'static str,
    /// Whether spec changes increment `metadata.generation`.
    pub counts_generations: bool,
    /// Whether the objects are simulated or only stored.
    pub effect: KindSupport,
}

impl KindMetadata {
    /// The API group; empty for the core group.
    #[inline]
    pub fn group(&self) -> &'static str {
        let end = self.api_version.bytes().position(|byte| byte == b'/');
        &self.api_version[..end.unwrap_or(0)]
    }
}

pub(super) const NAMESPACED: bool = true;
pub(super) const CLUSTER: bool = false;
/// Indicates that `metadata.generation` is incremented when the spec changes.
pub(super) const COUNTED: bool = true;
/// Indicates that the kind does not use `metadata.generation`.
pub(super) const UNCOUNTED: bool = false;

/// Builds a kind's metadata from its name, plural, short names, version, scope, etcd prefix under
/// `/registry/`, generation counting and level of support.
macro_rules! facts {
    (
        $kind:ident, $plural:literal, [$($short:literal),*], $version:literal,
        $scope:ident, $etcd:literal, $counts:ident, $effect:ident
    ) => {
        $crate::api::kind_metadata::KindMetadata {
            name: stringify!($kind),
            plural: $plural,
            short: &[$($short),*],
            api_version: $version,
            namespaced: $crate::api::kind_metadata::$scope,
            etcd: concat!("/registry/", $etcd, "/"),
            counts_generations: $crate::api::kind_metadata::$counts,
            effect: $crate::api::kind_metadata::KindSupport::$effect,
        }
    };
}
pub(super) use facts;
