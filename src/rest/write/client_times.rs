//! Converts the timestamps of a write to virtual times, and records what the client wrote.

use prova_engine::api::Object;
use prova_engine::wire::api::Status;
use serde_json::{Value, json};

use super::json_patches::MAX_DEPTH;
use super::{object_checks, request_body};
use crate::RestContext;
use crate::convert::written_values::{self, KnownTimes};
use crate::resource_routing::ResourceRoute;

/// The query parameter of a journaled request that holds how far the client's clock was ahead, in seconds.
const TIME_OFFSET: &str = "provaTimeOffset";

/// Shifts the body. The offset is added to `target` only if the body has a new timestamp, so that other writes
/// are journaled independently of the wall clock.
pub(super) fn shift_request(
    env: RestContext<'_>,
    route: &ResourceRoute,
    body: &mut Value,
    target: &mut String,
) {
    let current = env.sim.world().find(route.resource.kind, &route.key());
    let known = KnownTimes::new(&route.resource, current.as_ref());
    let mut has_new_time = false;
    let mut shift = |json: &mut Value| {
        has_new_time |= known.shift_to_virtual(&route.resource, json, env.time_offset);
    };
    match body.as_array_mut() {
        Some(operations) => {
            for operation in operations {
                shift_patch_value(operation, &mut shift);
            }
        }
        None => shift(body),
    }
    if has_new_time {
        target.push(if target.contains('?') { '&' } else { '?' });
        target.push_str(&format!("{TIME_OFFSET}={}", env.time_offset));
    }
}

/// Shifts the value of a JSON patch operation. It is nested at its path meanwhile, so that the schema applies.
fn shift_patch_value(operation: &mut Value, shift: &mut dyn FnMut(&mut Value)) -> Option<()> {
    let path = operation["path"].as_str().filter(|path| path.matches('/').count() <= MAX_DEPTH)?;
    let steps: Vec<&str> = path.split('/').skip(1).collect();
    let is_index = |step: &str| step == "-" || step.parse::<i64>().is_ok();
    let mut nested = operation.get("value")?.clone();
    for &step in steps.iter().rev() {
        nested = if is_index(step) { Value::Array(vec![nested]) } else { json!({step: nested}) };
    }
    shift(&mut nested);
    let value = steps
        .iter()
        .fold(&nested, |outer, step| if is_index(step) { &outer[0] } else { &outer[*step] });
    operation["value"] = value.clone();
    Some(())
}

/// Converts the desired JSON to the stored type, with the record of the client's timestamps and UIDs.
///
/// Errors: the object is malformed, or breaks a rule of `object_checks`.
pub(super) fn to_recorded_object(
    route: &ResourceRoute,
    mut json: Value,
    current: Option<&Object>,
) -> Result<Object, Status> {
    object_checks::check_size(route, &json)?;
    let offset = route.query.get(TIME_OFFSET).and_then(|text| text.parse::<i32>().ok());
    let known = KnownTimes::new(&route.resource, current);
    let record = known.build_record(&route.resource, &mut json, offset.map_or(0, i64::from));
    let mut object = request_body::to_object(route, json)?;
    written_values::store_record(&mut object, record);
    match current {
        Some(current) => object_checks::check_update(route, &object, current)?,
        None => object_checks::check_create(route, &object)?,
    }
    Ok(object)
}
