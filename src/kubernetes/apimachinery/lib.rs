//! The Kubernetes API protocol as pure functions over JSON.
//!
//! The type table `shapes.txt` drives schemas, patches, OpenAPI and protobuf. The tests compare the results
//! with output that `.ci/protocol-records` recorded from a real API server and kubectl.
//!
//! | File | Contents |
//! |---|---|
//! | `message` | HTTP requests and responses as plain values |
//! | `schema` | the table of types; unknown fields, type errors, timestamps, empty values |
//! | `normal_form` | defaults, zero values and quantities: how objects are served and compared |
//! | `openapi`, `openapi_v2` | OpenAPI documents |
//! | `field_docs` | descriptions and enumerations, for `kubectl explain` |
//! | `protobuf` | decoding of request bodies |
//! | `merge_patch` | JSON merge patches |
//! | `strategic_merge` | strategic merge patches |
//! | `managed_fields` | server-side apply and field owners |
//! | `jsonpath` | JSONPath in client-go's dialect |
//! | `kubectl_rules` | the mutations and checks of kubectl commands |
//! | `pod_warnings` | the warnings about pods, pod templates and claims |
//! | `secret_tokens` | the long-lived ServiceAccount tokens in Secrets |
//! | `json_field_access` | field access by dotted path |
//! | `yaml` | YAML as kubectl prints it |
//! | `time` | RFC 3339 and ages |
//! | `go_formatting` | Go-compatible value formatting |

pub mod field_docs;
pub mod go_formatting;
pub mod json_field_access;
pub mod jsonpath;
pub mod kubectl_rules;
pub mod managed_fields;
pub mod merge_patch;
pub mod message;
pub mod normal_form;
pub mod openapi;
pub mod openapi_v2;
pub mod pod_warnings;
pub mod protobuf;
pub mod schema;
pub mod secret_tokens;
pub mod strategic_merge;
pub mod time;
pub mod yaml;
