//! Texts of the dashboard's views, one file each, parallel to `prova_dashboard::views`.

pub mod api_requests;
#[doc(hidden)]
pub mod chart;
pub mod cluster_map;
pub mod cluster_picture;
pub mod compare;
pub mod controllers;
#[doc(hidden)]
pub mod election;
pub mod etcd;
pub mod events;
pub mod fact_fields;
pub mod flow_diagrams;
#[doc(hidden)]
pub mod headlines;
pub mod last_step_sentences;
#[doc(hidden)]
pub mod map_layers;
pub mod messages;
pub mod metrics;
pub mod net;
#[doc(hidden)]
pub mod object_story;
pub mod objects;
pub mod raft;
pub mod scheduler;
#[doc(hidden)]
pub mod verdict;
pub mod why;
