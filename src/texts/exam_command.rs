//! Homework and exams.
