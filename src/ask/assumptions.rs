//! The assumptions of an answer, and which of them could change it.
