//! Volumes, claims, storage classes and attachments.

pub mod persistent_volume;
pub mod persistent_volume_claim;
pub mod storage_capacity;
pub mod storage_class;
pub mod volume_attachment;
pub mod volume_source;
