//! The tables and charts of a lesson.
