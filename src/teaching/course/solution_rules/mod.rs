//! The rules that a solution must keep: which objects must stay, what may change, and who may do what.
//!
//! | File | Contents |
//! |---|---|
//! | `object_rules` `access_rules` | rules on the learner's objects and on permissions |
//! | `built_in_rules` `run_verdict_rule` | default rules for incidents and manifest exercises |
//! | `weakening` | the rule that a repair weakens nothing |
//! | `stored_objects` `object_fields` | a cluster's objects in a normalized form; their fields |
//! | `object_links` `equivalent_values` | references between objects; values that mean the same |

mod access_rules;
pub(super) mod built_in_rules;
pub(super) mod equivalent_values;
pub(super) mod object_fields;
mod object_links;
pub(super) mod object_rules;
pub(super) mod run_verdict_rule;
pub(super) mod stored_objects;
mod weakening;
