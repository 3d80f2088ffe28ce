//! The three actors on each node. They exchange messages and do not import each other.
//!
//! | Folder | Contents |
//! |---|---|
//! | `kubelet` | runs the node's pods and reports their status |
//! | `runtime` | the container runtime, which also simulates the node's network and the programs in its pods |
//! | `proxy` | kube-proxy, which turns Services and EndpointSlices into routing rules |

use prova_api as api;
use prova_client as client;
use prova_images as images;
use prova_kernel as kernel;
use prova_wire as wire;
use prova_wire::setting;

pub mod kubelet;
pub mod proxy;
pub mod runtime;
