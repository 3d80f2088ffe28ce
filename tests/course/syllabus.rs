//! The syllabus.
