//! `MutatingAdmissionPolicy`: mutates objects with CEL expressions.
//!
//! Source: kubernetes/apiserver:pkg/admission/plugin/policy/mutating/{dispatcher,patch/smd,patch/json_patch}.go.

use serde_json::Value as Json;

use crate::api::Object;
use crate::wire::api::StatusReason;

use super::super::status_errors::refuse;
use super::apply_mutations::{applied, patched};
use super::registrations::{Binding, Budget, Input, Mutation, Policy, is_exempt};
use super::{Attributes, Plugin, Stop};

/// The plugin.
pub(super) struct MutatingAdmissionPolicy;

impl Plugin for MutatingAdmissionPolicy {
    /// Errors: `Invalid` when a mutation cannot be worked out, unless the policy ignores that.
    fn admit(&self, call: &Attributes<'_>, object: Option<&mut Object>) -> Result<(), Stop> {
        let policies = &call.known.registrations.mutating_policies;
        let Some(object) = object.filter(|_| !policies.is_empty() && !is_exempt(call.kind)) else {
            return Ok(());
        };
        for policy in policies.iter().filter(|own| !own.bindings.is_empty() && !own.is_beyond()) {
            if !policy.constraints.match_write(call, Some(object))? {
                continue;
            }
            for binding in &policy.bindings {
                let name = (policy.name.as_str(), binding.name.as_str());
                if call.is_turn_of(name, Some(object)) && binding.match_write(call, Some(object))? {
                    change(call, (policy, binding), object)?;
                    if policy.is_reinvoked {
                        call.may_ask_again(name, Some(object));
                    }
                }
            }
        }
        Ok(())
    }

    fn is_from_outside(&self) -> bool {
        true
    }
}

/// Lets a policy change an object.
fn change(
    call: &Attributes<'_>,
    (policy, binding): (&Policy, &Binding),
    object: &mut Object,
) -> Result<(), Stop> {
    let failed = |why: String| {
        if policy.ignores_failures {
            return Ok(());
        }
        let (policy, binding) = (&policy.name, &binding.name);
        let said = format!("policy '{policy}' with binding '{binding}' denied request: {why}");
        Err(Stop::Refused(refuse(StatusReason::Invalid, said)))
    };
    let params = match policy.params(call, binding)? {
        Ok(params) => params,
        Err(why) => return failed(format!("failed to configure binding: {why}")),
    };
    for params in &params {
        let input = Input::of(call, Some(object))?;
        match policy.holds_for(&input.with(params, &policy.variables)) {
            Ok(true) => {}
            Ok(false) => continue,
            Err(why) => {
                failed(why)?;
                continue;
            }
        }
        for mutation in &policy.mutations {
            let input = Input::of(call, Some(object))?;
            let (Mutation::Apply(expression) | Mutation::Patch(expression)) = mutation;
            if !expression.lacks().is_empty() {
                continue;
            }
            let seen = input.with(params, &policy.variables);
            let wanted = Budget::new().evaluate(expression, &seen);
            let next = wanted.and_then(|own| changed(object, mutation, &own.to_json()));
            match next {
                Ok(next) => *object = next,
                Err(why) => failed(why)?,
            }
        }
    }
    Ok(())
}

fn changed(object: &Object, mutation: &Mutation, wanted: &Json) -> Result<Object, String> {
    match mutation {
        Mutation::Apply(_) => applied(object, wanted),
        Mutation::Patch(_) => match patched(object, wanted) {
            Err(why) if why.is_test => Ok(object.clone()),
            found => found.map_err(|why| why.to_string()),
        },
    }
}
