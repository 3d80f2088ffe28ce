//! Volumes, claims, storage classes and attachments.

pub mod csi_storage_capacity;
pub mod persistent_volume;
pub mod persistent_volume_claim;
pub mod persistent_volume_source;
pub mod storage_class;
pub mod volume_attachment;
