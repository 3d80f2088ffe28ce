//! What a lesson shows.
