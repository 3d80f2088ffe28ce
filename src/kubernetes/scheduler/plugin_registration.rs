//! The macros that generate the registry and the static dispatch from the list in `plugins/mod.rs`.

/// Declares the module of each plugin, and the module `registry`.
///
/// A line names the module, the type and its extension points. `filter` requires `FilterPlugin`, and `score`
/// requires `ScorePlugin`. The points in `other` are only listed: the queue and the binding cycle call them.
macro_rules! register_plugins {
    ($(
        $(#[$doc:meta])*
        $module:ident::$plugin:ident
        $(filter($($filter:ident),+))?
        $(score($($score:ident),+) weight($weight:literal))?
        $(other($other:ident))?;
    )*) => {
        $(pub mod $module;)*

        pub(crate) mod registry {
            use $crate::cluster_events::ClusterEvent;
            use $crate::cluster_snapshot::Snapshot;
            use $crate::fit_error::FilterRejection;
            use $crate::framework::{FilterPlugin, PreFiltered, Profile, Scoring, intersect_nodes};
            use $crate::node_info::{NodeId, NodeInfo, PodInfo};
            use $crate::plugin_list::{ExtensionPoint, PluginEntry, PluginSet};
            use $crate::plugin_registration::{configured, filter_dispatch, score_dispatch};

            /// Identifies a plugin by its index in [`PLUGINS`].
            #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
            pub enum PluginId {
                $($(#[$doc])* $plugin,)*
            }

            /// The plugins of the default profile.
            pub const PLUGINS: &[PluginEntry] = &[$(PluginEntry {
                id: PluginId::$plugin,
                name: stringify!($plugin),
                weight: 0 $(+ $weight)?,
                points: &[
                    $($(ExtensionPoint::$filter,)+)?
                    $($(ExtensionPoint::$score,)+)?
                    $(ExtensionPoint::$other,)?
                ],
            },)*];

            // The extension points are passed only so that each repetition skips the plugins that have none.
            filter_dispatch! { $($($module::$plugin [$($filter)+])?)* }
            score_dispatch! { $($($module::$plugin [$($score)+])?)* }
        }
    };
}

/// The instance of a plugin. The profile holds those that have arguments, and every other one is a unit struct.
macro_rules! configured {
    ($profile:ident, taint_toleration::$plugin:ident) => {
        $profile.taint_toleration
    };
    ($profile:ident, node_affinity::$plugin:ident) => {
        $profile.node_affinity
    };
    ($profile:ident, node_resources_fit::$plugin:ident) => {
        $profile.node_resources_fit
    };
    ($profile:ident, pod_topology_spread::$plugin:ident) => {
        $profile.pod_topology_spread
    };
    ($profile:ident, inter_pod_affinity::$plugin:ident) => {
        $profile.inter_pod_affinity
    };
    ($profile:ident, node_resources_balanced_allocation::$plugin:ident) => {
        $profile.node_resources_balanced_allocation
    };
    ($profile:ident, $module:ident::$plugin:ident) => {
        super::$module::$plugin
    };
}

macro_rules! filter_dispatch {
    ($($module:ident::$plugin:ident $points:tt)*) => {
        /// Each filter plugin's state for one pod, or `None` if it is skipped.
        #[derive(Debug, Default)]
        pub struct FilterStates {
            $(pub(crate) $module: Option<<super::$module::$plugin as FilterPlugin>::State>,)*
        }

        impl FilterStates {
            /// The plugins that are not skipped.
            pub(crate) fn active(&self) -> PluginSet {
                let mut active = PluginSet::default();
                $(if self.$module.is_some() {
                    active.insert(PluginId::$plugin);
                })*
                active
            }
        }

        impl Profile {
            /// Runs PreFilter for every plugin. Returns the states and, if any plugin restricted the nodes,
            /// the remaining nodes and those plugins.
            ///
            /// Errors: a plugin determined that the pod cannot be scheduled on any node.
            pub fn pre_filter(
                &self,
                pod: &PodInfo,
                snapshot: &mut Snapshot,
            ) -> Result<(FilterStates, Option<(Vec<NodeId>, PluginSet)>), FilterRejection> {
                let mut states = FilterStates::default();
                let mut narrowed: Option<(Vec<NodeId>, PluginSet)> = None;
                $(if self.is_enabled(PluginId::$plugin) {
                    match configured!(self, $module::$plugin).pre_filter(pod, snapshot) {
                        PreFiltered::Skip => {}
                        PreFiltered::Ready(state) => states.$module = Some(state),
                        PreFiltered::Only(state, nodes) => {
                            states.$module = Some(state);
                            intersect_nodes(&mut narrowed, PluginId::$plugin, nodes);
                        }
                        PreFiltered::Rejected(rejection) => return Err(rejection),
                    }
                })*
                Ok((states, narrowed))
            }

            /// Runs each Filter plugin in order until one rejects the node.
            ///
            /// Errors: returns the rejection from the first plugin that rejects the node.
            #[inline]
            pub fn filter(
                &self,
                states: &FilterStates,
                pod: &PodInfo,
                node: &NodeInfo,
            ) -> Result<(), FilterRejection> {
                $(if let Some(state) = &states.$module {
                    configured!(self, $module::$plugin).filter(state, pod, node)?;
                })*
                Ok(())
            }

            /// Whether any plugin that rejected the pod requeues it on `event`.
            pub fn hint(&self, refused_by: PluginSet, pod: &PodInfo, event: &ClusterEvent) -> bool {
                $(if refused_by.contains(PluginId::$plugin) && configured!(self, $module::$plugin).hint(pod, event) {
                    return true;
                })*
                false
            }
        }

        impl ClusterEvent {
            /// The plugins that are registered for this kind of event.
            pub fn concerns(&self) -> PluginSet {
                let mut plugins = PluginSet::default();
                $(if super::$module::$plugin::is_registered_for(self) {
                    plugins.insert(PluginId::$plugin);
                })*
                plugins
            }
        }
    };
}

macro_rules! score_dispatch {
    ($($module:ident::$plugin:ident $points:tt)*) => {
        impl Profile {
            #[inline]
            pub(crate) fn run_score_plugins(&self, scoring: &mut Scoring<'_>) {
                $(scoring.run(self, PluginId::$plugin, &configured!(self, $module::$plugin));)*
            }
        }
    };
}

pub(crate) use {configured, filter_dispatch, register_plugins, score_dispatch};
