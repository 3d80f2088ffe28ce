//! Runs each controller from its work queue.
//!
//! | File | Contents |
//! |---|---|
//! | `work_queue_runner` | runs one controller: work queue, workers, rate limit |
//! | `enqueue_causes` | the events that enqueued keys, for the observers |
//! | `queue_key_display` | formatting of work queue keys |

pub mod enqueue_causes;
pub(super) mod queue_key_display;
pub mod work_queue_runner;
