//! `prova learn`: the learner's files, the grading loop and its front ends.

pub(super) mod custom_course;
pub(super) mod editor;
pub(super) mod grade;
pub(super) mod learn;
pub(super) mod learner_program;
pub(super) mod line_mode;
pub(super) mod repair;
pub(super) mod revision;
pub(super) mod watch;
pub(super) mod workspace;
