//! The scenes of a lesson.
