//! The messages that each actor receives, one file for each actor.
//!
//! | File | Contents |
//! |---|---|
//! | `apiserver_messages` `scheduler_messages` `controller_manager_messages` | inboxes: the control plane |
//! | `kubelet_messages` `node_machine_messages` `kube_proxy_messages` | inboxes: the actors of a node |
//! | `traffic_client_messages` `metrics_server_messages` `kubectl_messages` | inboxes: the other clients |
//! | `authorization_webhook_messages` | inbox: the external authorization webhook |
//! | `autoscaler_messages` `cloud_provider_messages` | inboxes: the cluster autoscaler and the cloud provider |
//! | `manual_deployment_messages` | inboxes without Kubernetes: an administrator, and Docker on each machine |
//! | `apiserver_balancer_messages` | messages to the API servers' load balancer |

pub mod apiserver_balancer_messages;
pub mod apiserver_messages;
pub mod authorization_webhook_messages;
pub mod autoscaler_messages;
pub mod cloud_provider_messages;
pub mod controller_manager_messages;
pub mod kube_proxy_messages;
pub mod kubectl_messages;
pub mod kubelet_messages;
pub mod manual_deployment_messages;
pub mod metrics_server_messages;
pub mod node_machine_messages;
pub mod scheduler_messages;
pub mod traffic_client_messages;
