//! The indexes and caches that let plugins avoid a scan of all pods or volumes.
//!
//! | File | Contents |
//! |---|---|
//! | `topology_interning` `spread_count_index` `affinity_index` `image_index` `default_spread_selectors` `owner_informers` `volume_binder` `volumes_by_node` | indexes for plugins |

pub(super) mod affinity_index;
pub mod default_spread_selectors;
pub mod image_index;
pub(super) mod owner_informers;
pub mod spread_count_index;
pub mod topology_interning;
pub mod volume_binder;
pub(super) mod volumes_by_node;
