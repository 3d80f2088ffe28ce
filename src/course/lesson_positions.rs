//! Stored positions in a lesson.
