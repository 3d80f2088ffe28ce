//! The description of a PriorityClass.

use serde_json::Value;

use crate::context::Context;
use crate::error::Result;
use crate::verbs::describe::output_templates::{NAME, fill_template};

pub(super) fn describe_priority_class(_: &mut Context<'_>, class: &Value) -> Result<String> {
    let details = "Value:\t{value|0}\nGlobalDefault:\t{globalDefault|false}\nPreemptionPolicy:\
                   \t{preemptionPolicy}\nDescription:\t{description}\nAnnotations:\t{metadata.\
                   annotations:set}\n";
    Ok(fill_template(class, &[NAME, details].concat()))
}
