//! Lesson figures.
