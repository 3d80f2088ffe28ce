//! Selects and updates containers for `kubectl set`.
//!
//! Source: kubernetes/kubectl:pkg/cmd/set/helper.go `selectContainers`, set_image.go `setImage`.

use prova_api::command_failure::FailureCause;
use serde_json::Value;

use super::Rejection;
use crate::go_formatting::quote;
use crate::json_field_access::JsonFieldAccess;

/// Calls `change` for each container whose name matches a wildcard pattern. Returns whether any container
/// matched.
///
/// Errors: the first error from `change`.
pub fn update_matching_containers<E>(
    spec: &mut Value,
    pattern: &str,
    mut change: impl FnMut(&mut Value) -> Result<(), E>,
) -> Result<bool, E> {
    let matches = |name: &str| match pattern.split_once('*') {
        Some((start, end)) => {
            name.strip_prefix(start).is_some_and(|rest| match end.strip_suffix('*') {
                Some(middle) => rest.contains(middle),
                None => rest.ends_with(end),
            })
        }
        None => name == pattern,
    };
    let mut is_found = false;
    for list in ["containers", "initContainers"] {
        for container in
            spec.array_at_mut(list).iter_mut().filter(|container| matches(container.str_at("name")))
        {
            is_found = true;
            change(container)?;
        }
    }
    Ok(is_found)
}

/// Sets the image of the containers of a pod spec that match `pattern`.
///
/// Errors: no container matches.
pub fn set_image(spec: &mut Value, pattern: &str, image: &str) -> Result<(), Rejection> {
    let is_found = update_matching_containers::<Rejection>(spec, pattern, |container| {
        container.set_value_at("image", image);
        Ok(())
    })?;
    if is_found {
        return Ok(());
    }
    let message = format!("error: unable to find container named {}", quote(pattern));
    Err(Rejection::new(FailureCause::NoTarget, message))
}
