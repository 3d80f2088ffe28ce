//! Converts the timestamps in a write request to virtual times, and records their original values.
//!
//! The client's clock differs from the virtual clock by an offset of whole seconds. `prova serve` updates the offset
//! when the virtual clock has moved and the offset is wrong by more than 5 s. `convert/written_values.rs` returns a
//! time as the client wrote it, whatever the offset is by then. The times of built-in kinds in a scenario's own
//! manifests and steps are already virtual times.

use prova_api::Object;
use prova_wire::api::Status;
use serde_json::Value;

use super::json_patches::MAX_DEPTH;
use super::{object_checks, request_body};
use crate::RestContext;
use crate::convert::written_values::{self, KnownTimes};
use crate::resource_routing::ResourceRoute;

/// The query parameter in which a journaled request stores the client's clock offset, in seconds.
const TIME_OFFSET: &str = "provaTimeOffset";

/// Converts the timestamps in the body to virtual times. The clock offset is added to `target` only if the
/// body has a new timestamp, so that the journal entries of other writes do not depend on the wall clock.
pub(super) fn shift_request(
    env: RestContext<'_>,
    route: &ResourceRoute,
    body: &mut Value,
    target: &mut String,
) {
    let current = env.sim.world().find(route.resource.kind, &route.key());
    let known = KnownTimes::new(&route.resource, current.as_ref());
    let (mut offset, mut has_new_time) = (env.time_offset, false);
    visit_body(body, &mut |json| {
        offset += i64::from(known.has_collision(&route.resource, json, offset))
    });
    visit_body(body, &mut |json| {
        has_new_time |= known.shift_to_virtual(&route.resource, json, offset)
    });
    if has_new_time {
        target.push(if target.contains('?') { '&' } else { '?' });
        target.push_str(&format!("{TIME_OFFSET}={offset}"));
    }
}

/// Visits a whole or partial object, or the values of a JSON patch.
fn visit_body(body: &mut Value, visit: &mut dyn FnMut(&mut Value)) {
    let Some(operations) = body.as_array_mut() else { return visit(body) };
    for operation in operations {
        visit_patch_value(operation, visit);
    }
}

/// Visits the value of a JSON patch operation. The value is temporarily nested at its path, so that the
/// object's schema applies to it.
fn visit_patch_value(operation: &mut Value, visit: &mut dyn FnMut(&mut Value)) -> Option<()> {
    let path = operation["path"].as_str().filter(|path| path.matches('/').count() <= MAX_DEPTH)?;
    let steps: Vec<&str> = path.split('/').skip(1).collect();
    let is_index = |step: &str| step == "-" || step.parse::<i64>().is_ok();
    let mut nested = operation.get("value")?.clone();
    for &step in steps.iter().rev() {
        nested = if is_index(step) {
            Value::Array(vec![nested])
        } else {
            Value::from_iter([(step, nested)])
        };
    }
    visit(&mut nested);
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
    super::certificate_requests::prepare(route, &mut json, current)?;
    let offset = route.query.get(TIME_OFFSET).and_then(|text| text.parse::<i32>().ok());
    let known = KnownTimes::new(&route.resource, current);
    let record = known.build_record(&route.resource, &mut json, offset.map_or(0, i64::from));
    let type_field = json["type"].as_str().unwrap_or_default().to_owned();
    let mut object = request_body::to_object(route, json)?;
    written_values::store_record(&mut object, record);
    match current {
        Some(current) => object_checks::check_update(route, &object, current)?,
        None => object_checks::check_create(route, &object, &type_field)?,
    }
    Ok(object)
}
