//! The benchmarks of each release, without their global allocator. They use hidden items, and must compile.
//!
//! A file that did not change in a release is stored only in the folder of the earlier release. The
//! benchmarks of 0.4.0 and 0.5.0 are those of 0.3.0, and those of 0.7.0 to 0.10.0 are those of 0.6.0.

#![expect(dead_code, reason = "compiling is the test")]

#[rustfmt::skip]
#[path = "0.1.0/benches/cluster.rs"]
mod cluster_0_1_0;
#[rustfmt::skip]
#[path = "0.1.0/benches/dashboard.rs"]
mod dashboard_0_1_0;
#[rustfmt::skip]
#[path = "0.1.0/benches/queue.rs"]
mod queue_0_1_0;
#[rustfmt::skip]
#[path = "0.1.0/benches/schedule.rs"]
mod schedule_0_1_0;
#[rustfmt::skip]
#[path = "0.1.0/benches/timeline.rs"]
mod timeline_0_1_0;
#[rustfmt::skip]
#[path = "0.1.0/benches/workloads/main.rs"]
mod workloads_0_1_0;
#[rustfmt::skip]
#[path = "0.2.0/benches/cluster.rs"]
mod cluster_0_2_0;
#[rustfmt::skip]
#[path = "0.2.0/benches/dashboard.rs"]
mod dashboard_0_2_0;
#[rustfmt::skip]
#[path = "0.2.0/benches/growth.rs"]
mod growth_0_2_0;
#[rustfmt::skip]
#[path = "0.2.0/benches/schedule.rs"]
mod schedule_0_2_0;
#[rustfmt::skip]
#[path = "0.2.0/benches/workloads/main.rs"]
mod workloads_0_2_0;
#[rustfmt::skip]
#[path = "0.3.0/benches/cluster.rs"]
mod cluster_0_3_0;
#[rustfmt::skip]
#[path = "0.3.0/benches/dashboard.rs"]
mod dashboard_0_3_0;
#[rustfmt::skip]
#[path = "0.3.0/benches/growth.rs"]
mod growth_0_3_0;
#[rustfmt::skip]
#[path = "0.3.0/benches/queue.rs"]
mod queue_0_3_0;
#[rustfmt::skip]
#[path = "0.3.0/benches/schedule.rs"]
mod schedule_0_3_0;
#[rustfmt::skip]
#[path = "0.3.0/benches/timeline.rs"]
mod timeline_0_3_0;
#[rustfmt::skip]
#[path = "0.3.0/benches/workloads/main.rs"]
mod workloads_0_3_0;
#[rustfmt::skip]
#[path = "0.6.0/benches/dashboard.rs"]
mod dashboard_0_6_0;
#[rustfmt::skip]
#[path = "0.6.0/benches/growth.rs"]
mod growth_0_6_0;
#[rustfmt::skip]
#[path = "0.11.0/benches/dashboard.rs"]
mod dashboard_0_11_0;
#[rustfmt::skip]
#[path = "0.11.0/benches/growth.rs"]
mod growth_0_11_0;
