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
use super::requests::{Alternative, Count, Request, attribute_of};

/// Most devices of one claim.
/// Source: kubernetes/api:resource/v1/types.go `AllocationResultsMaxSize`.
const DEVICES_MAX: usize = 32;

/// After so many attempts nothing is found.
///
/// Simplified: upstream gives up after ten seconds.
const ATTEMPTS_MAX: usize = 20_000;

/// A device for a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pick {
    pub(super) request: Str,
    pub(super) id: DeviceId,
    pub(super) is_admin: bool,
    pub(super) tolerations: Vec<DeviceToleration>,
}

/// All devices of these requests (none: of all) have the same value of an attribute, or each another.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Constraint {
    requests: Vec<Str>,
    match_attribute: Option<Str>,
    distinct_attribute: Option<Str>,
}

impl Constraint {
    fn concerns(&self, request: &str) -> bool {
        let whole = request.split('/').next().unwrap_or_default();
        self.requests.is_empty() || self.requests.iter().any(|own| own == request || own == whole)
    }

    /// Whether `new` can stand beside those that were picked.
    fn allows(&self, picked: &[(Str, &Device)], (request, new): (&Str, &Device)) -> bool {
        if !self.concerns(request) {
            return true;
        }
        let mut others = picked.iter().filter(|(request, _)| self.concerns(request));
        if let Some(name) = &self.match_attribute {
            let Some(value) = attribute_of(new, name) else { return false };
            return others.all(|(_, device)| attribute_of(device, name).as_ref() == Some(&value));
        }
        let Some(name) = &self.distinct_attribute else { return true };
        let Some(value) = attribute_of(new, name) else { return false };
        others.all(|(_, device)| attribute_of(device, name).as_ref() != Some(&value))
    }
}

/// The search for the devices of one claim.
struct Search<'d> {
    devices: &'d [Device],
    constraints: Vec<Constraint>,
    picked: Vec<(Str, &'d Device)>,
    picks: Vec<Pick>,
    attempts: usize,
}

/// What a claim gets of these devices; none: not all that it asks for is there.
///
/// Errors: an expression cannot be worked out, in Kubernetes' words.
pub(super) fn search(
    claim: &Object,
    requests: &[Request],
    devices: &[Device],
) -> Result<Option<Vec<Pick>>, String> {
    let constraints = claim.meta().rest.at("/spec/devices/constraints").cloned();
    let constraints = constraints.and_then(|own: Value| serde_json::from_value(own).ok());
    let constraints = constraints.unwrap_or_default();
    let mut search =
        Search { devices, constraints, picked: Vec::new(), picks: Vec::new(), attempts: 0 };
    let found = search.serve(requests).map_err(|why| {
        let meta = claim.meta();
        format!("claim {}/{}: CEL runtime error: {why}", meta.namespace, meta.name)
    })?;
    Ok(found.then_some(search.picks))
}

impl<'d> Search<'d> {
    /// Serves these requests, the first one first.
    fn serve(&mut self, requests: &[Request]) -> Result<bool, String> {
        let Some((first, rest)) = requests.split_first() else { return Ok(true) };
        for own in &first.alternatives {
            let mut meant = Vec::new();
            for device in self.devices {
                if own.means(device)? {
                    meant.push(device);
                }
            }
            let count = match own.count {
                Count::Exactly(count) => count,
                Count::All if meant.is_empty() => continue,
                Count::All => meant.len(),
            };
            if self.pick((own, count), &meant, rest)? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Picks `count` of the devices that are meant, and then serves the rest.
    fn pick(
        &mut self,
        (own, count): (&Alternative, usize),
        meant: &[&'d Device],
        rest: &[Request],
    ) -> Result<bool, String> {
        if count == 0 {
            return self.serve(rest);
        }
        for (place, device) in meant.iter().enumerate() {
            self.attempts += 1;
            let too_many = self.attempts > ATTEMPTS_MAX || self.picks.len() >= DEVICES_MAX;
            if too_many || meant.len() - place < count {
                return Ok(false);
            }
            let is_free = own.is_admin
                || !device.is_taken && !self.picked.iter().any(|(_, other)| other.id == device.id);
            let fits = |all: &Constraint| all.allows(&self.picked, (&own.name, device));
            let is_borne = can_be_allocated(&device.taints, &own.tolerations);
            if !is_free || !is_borne || !self.constraints.iter().all(fits) {
                continue;
            }
            self.picked.push((own.name.clone(), device));
            self.picks.push(Pick {
                request: own.name.clone(),
                id: device.id.clone(),
                is_admin: own.is_admin,
                tolerations: own.tolerations.clone(),
            });
            if self.pick((own, count - 1), &meant[place + 1..], rest)? {
                return Ok(true);
            }
            self.picked.pop();
            self.picks.pop();
        }
        Ok(false)
    }
}
