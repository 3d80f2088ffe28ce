//! Verdict wording.
