//! Texts of the dashboard's views, one file each, parallel to `dashboard::views`.

pub mod compare;
pub mod controllers;
pub mod diagram;
pub mod etcd;
pub mod events;
pub mod fields;
pub mod map;
pub mod messages;
pub mod metrics;
pub mod net;
pub mod objects;
pub mod picture;
pub mod raft;
pub mod request;
pub mod scheduler;
pub mod step;
#[doc(hidden)]
pub mod verdict;
pub mod why;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::texts::assert_complete;

    #[test]
    fn both_languages_are_complete() {
        assert_complete::<compare::CompareWords>();
        assert_complete::<compare::Fate>();
        assert_complete::<compare::Turn>();
        assert_complete::<controllers::ControllerWords>();
        assert_complete::<diagram::Guards>();
        assert_complete::<diagram::Loop>();
        assert_complete::<diagram::Path>();
        assert_complete::<diagram::Sheet>();
        assert_complete::<diagram::Store>();
        assert_complete::<etcd::EtcdWords>();
        assert_complete::<events::LogWords>();
        assert_complete::<fields::FieldWords>();
        assert_complete::<map::HandWords>();
        assert_complete::<map::MapWords>();
        assert_complete::<messages::MessageWords>();
        assert_complete::<metrics::FigureWords>();
        assert_complete::<net::NetWords>();
        assert_complete::<objects::ObjectWords>();
        assert_complete::<picture::ByHand>();
        assert_complete::<picture::Label>();
        assert_complete::<picture::Headline>();
        assert_complete::<picture::Large>();
        assert_complete::<picture::Log>();
        assert_complete::<picture::Spoken>();
        assert_complete::<raft::RaftWords>();
        assert_complete::<request::RequestWords>();
        assert_complete::<scheduler::SchedulerWords>();
        assert_complete::<step::Step>();
        assert_complete::<step::Who>();
        assert_complete::<verdict::VerdictWords>();
        assert_complete::<why::WhyWords>();
    }
}
