//! The device allocator: picks the first devices, in the drivers' order, that satisfy all requests
//! and constraints of a claim.
//!
//! Source: kubernetes/dynamic-resource-allocation:structured/internal/stable/allocator_stable.go.

use serde::Deserialize;
use serde_json::Value;

use crate::api::device_taints::{DeviceToleration, can_be_allocated};
use crate::api::resource_claims::DeviceId;
use crate::api::{Object, Str};

use super::Device;
use super::requests::{DeviceCount, DeviceRequest, DeviceSubRequest, find_device_attribute};

/// The maximum number of devices per claim.
/// Source: kubernetes/api:resource/v1/types.go `AllocationResultsMaxSize`.
const MAX_DEVICES: usize = 32;

/// The search gives up after this many attempts.
///
/// Simplified: upstream gives up after ten seconds.
const MAX_ATTEMPTS: usize = 20_000;

/// A device allocated to a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pick {
    pub(super) request: Str,
    pub(super) id: DeviceId,
    pub(super) is_admin: bool,
    pub(super) tolerations: Vec<DeviceToleration>,
}

/// Requires the devices allocated for the listed requests to have either equal or distinct values for an
/// attribute. An empty list applies the constraint to all requests.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
#[serde(rename = "Constraint")]
struct DeviceConstraint {
    requests: Vec<Str>,
    match_attribute: Option<Str>,
    distinct_attribute: Option<Str>,
}

impl DeviceConstraint {
    fn applies_to(&self, request: &str) -> bool {
        let parent = request.split('/').next().unwrap_or_default();
        self.requests.is_empty()
            || self.requests.iter().any(|name| name == request || name == parent)
    }

    /// Whether `new` is compatible with the devices already picked.
    fn is_device_compatible(
        &self,
        picked: &[(Str, &Device)],
        (request, new): (&Str, &Device),
    ) -> bool {
        if !self.applies_to(request) {
            return true;
        }
        let mut others = picked.iter().filter(|(request, _)| self.applies_to(request));
        if let Some(name) = &self.match_attribute {
            let Some(value) = find_device_attribute(new, name) else { return false };
            return others
                .all(|(_, device)| find_device_attribute(device, name).as_ref() == Some(&value));
        }
        let Some(name) = &self.distinct_attribute else { return true };
        let Some(value) = find_device_attribute(new, name) else { return false };
        others.all(|(_, device)| find_device_attribute(device, name).as_ref() != Some(&value))
    }
}

/// The search for the devices of one claim.
struct DeviceSearch<'d> {
    devices: &'d [Device],
    constraints: Vec<DeviceConstraint>,
    picked: Vec<(Str, &'d Device)>,
    picks: Vec<Pick>,
    attempts: usize,
}

/// Allocates devices for a claim. Returns `None` if its requests cannot all be satisfied.
///
/// Errors: upstream's message if a CEL expression fails.
pub(super) fn allocate_devices(
    claim: &Object,
    requests: &[DeviceRequest],
    devices: &[Device],
) -> Result<Option<Vec<Pick>>, String> {
    let constraints = claim.meta().rest.at("/spec/devices/constraints").cloned();
    let constraints = constraints.and_then(|json: Value| serde_json::from_value(json).ok());
    let constraints = constraints.unwrap_or_default();
    let mut search =
        DeviceSearch { devices, constraints, picked: Vec::new(), picks: Vec::new(), attempts: 0 };
    let found = search.allocate_requests(requests).map_err(|error| {
        let meta = claim.meta();
        format!("claim {}/{}: CEL runtime error: {error}", meta.namespace, meta.name)
    })?;
    Ok(found.then_some(search.picks))
}

impl<'d> DeviceSearch<'d> {
    /// Satisfies the requests in order, with backtracking.
    fn allocate_requests(&mut self, requests: &[DeviceRequest]) -> Result<bool, String> {
        let Some((first, rest)) = requests.split_first() else { return Ok(true) };
        for alternative in &first.alternatives {
            let mut matching = Vec::new();
            for device in self.devices {
                if alternative.matches(device)? {
                    matching.push(device);
                }
            }
            let count = match alternative.count {
                DeviceCount::Exactly(count) => count,
                DeviceCount::All if matching.is_empty() => continue,
                DeviceCount::All => matching.len(),
            };
            if self.pick_devices((alternative, count), &matching, rest)? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Picks `count` matching devices, then allocates the remaining requests.
    fn pick_devices(
        &mut self,
        (alternative, count): (&DeviceSubRequest, usize),
        matching: &[&'d Device],
        rest: &[DeviceRequest],
    ) -> Result<bool, String> {
        if count == 0 {
            return self.allocate_requests(rest);
        }
        for (index, device) in matching.iter().enumerate() {
            self.attempts += 1;
            let too_many = self.attempts > MAX_ATTEMPTS || self.picks.len() >= MAX_DEVICES;
            if too_many || matching.len() - index < count {
                return Ok(false);
            }
            let is_free = alternative.is_admin
                || !device.is_taken && !self.picked.iter().any(|(_, other)| other.id == device.id);
            let fits = |constraint: &DeviceConstraint| {
                constraint.is_device_compatible(&self.picked, (&alternative.name, device))
            };
            let is_tolerated = can_be_allocated(&device.taints, &alternative.tolerations);
            if !is_free || !is_tolerated || !self.constraints.iter().all(fits) {
                continue;
            }
            self.picked.push((alternative.name.clone(), device));
            self.picks.push(Pick {
                request: alternative.name.clone(),
                id: device.id.clone(),
                is_admin: alternative.is_admin,
                tolerations: alternative.tolerations.clone(),
            });
            if self.pick_devices((alternative, count - 1), &matching[index + 1..], rest)? {
                return Ok(true);
            }
            self.picked.pop();
            self.picks.pop();
        }
        Ok(false)
    }
}
