//! A learner's saved progress through the lessons and exercises.
//!
//! | File | Contents |
//! |---|---|
//! | `learner_progress` | the learner's progress file |
//! | `lesson_progress` | lesson position, predictions and quiz results |
//! | `shown_solutions` | whether a learner has seen an exercise's solution |
//! | `progress_recovery` | recovery of a corrupt progress file |

pub mod learner_progress;
pub mod lesson_progress;
pub mod progress_recovery;
pub mod shown_solutions;
