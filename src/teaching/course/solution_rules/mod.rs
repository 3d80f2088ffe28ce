//! The rules that a solution must satisfy: required objects, allowed changes and RBAC permissions.
//!
//! | File | Contents |
//! |---|---|
//! | `object_rules` `access_rules` | rules on the learner's objects and on permissions |
//! | `built_in_rules` `run_verdict_rule` | default rules for incidents and manifest exercises |
//! | `weakening` | the rule that a repair must not remove or loosen probes, limits, policies and the like |
//! | `stored_objects` `object_fields` | a cluster's objects in a normalized form; their fields |
//! | `object_links` `equivalent_values` | references between objects; equivalent field values |

mod access_rules;
pub(super) mod built_in_rules;
pub(super) mod equivalent_values;
pub(super) mod object_fields;
mod object_links;
pub(super) mod object_rules;
pub(super) mod run_verdict_rule;
pub(super) mod stored_objects;
mod weakening;
