//! Texts of the dashboard's views, one file each, parallel to `prova_dashboard::views`.

pub mod api_requests;
pub mod chart;
pub mod cluster_map;
pub mod cluster_picture;
pub mod compare;
pub mod controllers;
pub mod election;
pub mod etcd;
pub mod events;
pub mod fact_fields;
pub mod flow_diagrams;
pub mod headlines;
pub mod last_step_sentences;
pub mod map_layers;
pub mod messages;
pub mod metrics;
pub mod net;
pub mod object_story;
pub mod objects;
pub mod raft;
pub mod scheduler;
pub mod verdict;
pub mod why;
