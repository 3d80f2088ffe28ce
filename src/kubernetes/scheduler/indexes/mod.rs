//! The indexes and caches that let plugins avoid a scan of all pods or volumes.
//!
//! | File | Contents |
//! |---|---|
//! | `topology_interning` | topology keys and values as small integers |
//! | `spread_count_index` | matching pods per node and topology value |
//! | `affinity_index` | the pods that an inter-pod affinity term matches |
//! | `image_index` | the images on each node |
//! | `default_spread_selectors` `owner_informers` | the selectors of the default spread constraints |
//! | `volume_binder` `volumes_by_node` | matching claims to volumes; volumes by node label |

pub(super) mod affinity_index;
pub mod default_spread_selectors;
pub mod image_index;
pub(super) mod owner_informers;
pub mod spread_count_index;
pub mod topology_interning;
pub mod volume_binder;
pub(super) mod volumes_by_node;
