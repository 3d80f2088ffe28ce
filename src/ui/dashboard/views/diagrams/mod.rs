//! The flow diagrams and charts that views embed.
//!
//! | File | Contents |
//! |---|---|
//! | `object_story` | a sequence diagram of the messages about one object |
//! | `api_call_diagram` `client_request_diagram` `work_queue_diagram` | flow diagrams of API calls, client requests and work queues |
//! | `autoscaler_chart` | an autoscaler's load, metrics, pods and formula |
//! | `workload_plots` | its lost requests, latency and nodes |
//! | `time_series` | plots of requests and pods |

pub(super) mod api_call_diagram;
pub(super) mod autoscaler_chart;
pub(super) mod client_request_diagram;
pub(super) mod object_story;
pub(super) mod time_series;
pub(super) mod work_queue_diagram;
mod workload_plots;
