//! The device requests of a ResourceClaim, and matching devices against them.

use std::sync::Arc;

use serde_json::Value as Json;

use crate::api::cel::{Expression, MapKey, Value, VariableResolver};
use crate::api::device_taints::DeviceToleration;
use crate::api::{Object, Quantity, Str};
use crate::kernel::OrderedMap;

use super::Device;

/// A device request. The first alternative that can be satisfied is used.
#[derive(Clone, Debug)]
pub(crate) struct DeviceRequest {
    pub(super) alternatives: Vec<DeviceSubRequest>,
}

/// Selects the devices of a class that match all the CEL selectors.
#[derive(Clone, Debug)]
pub(super) struct DeviceSubRequest {
    /// The request name, such as `gpu`, or `gpu/large` for a subrequest.
    pub(super) name: Str,
    selectors: Vec<Expression>,
    pub(super) count: DeviceCount,
    pub(super) is_admin: bool,
    pub(super) tolerations: Vec<DeviceToleration>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum DeviceCount {
    Exactly(usize),
    /// Requests all matching devices on the node. At least one device must match.
    All,
}

impl DeviceRequest {
    /// Parses a claim's requests. `class` looks up a DeviceClass.
    ///
    /// Errors: upstream's message if the claim cannot be allocated.
    pub(super) fn from_claim<'o>(
        claim: &Object,
        class: impl Fn(&Str) -> Option<&'o Object>,
    ) -> Result<Vec<DeviceRequest>, String> {
        let requests = claim.meta().rest.at("/spec/devices/requests").and_then(Json::as_array);
        let mut all = Vec::new();
        for json in requests.into_iter().flatten() {
            let name = json["name"].as_str().unwrap_or_default();
            let subrequests =
                json["firstAvailable"].as_array().map(Vec::as_slice).unwrap_or_default();
            let mut alternatives = Vec::new();
            if !json["exactly"].is_null() {
                alternatives.push(DeviceSubRequest::from_json(
                    name.into(),
                    &json["exactly"],
                    &class,
                )?);
            }
            for part in subrequests {
                let name = format!("{name}/{}", part["name"].as_str().unwrap_or_default());
                alternatives.push(DeviceSubRequest::from_json(name.into(), part, &class)?);
            }
            all.push(DeviceRequest { alternatives });
        }
        Ok(all)
    }
}

impl DeviceSubRequest {
    fn from_json<'o>(
        name: Str,
        json: &Json,
        class: &impl Fn(&Str) -> Option<&'o Object>,
    ) -> Result<DeviceSubRequest, String> {
        let class_name: Str = json["deviceClassName"].as_str().unwrap_or_default().into();
        let class = class(&class_name)
            .ok_or_else(|| format!("request {name}: device class {class_name} does not exist"))?;
        let of_class = class.meta().rest.at("/spec/selectors");
        let mut selectors = Vec::new();
        for selector in [of_class, json.get("selectors")].into_iter().flatten() {
            for selector in selector.as_array().into_iter().flatten() {
                let text = selector.pointer("/cel/expression").and_then(Json::as_str);
                let expression = Expression::read(text.unwrap_or_default())?;
                if let Some(unsupported) = expression.lacks().first() {
                    return Err(format!(
                        "request {name}: {unsupported} is not simulated in selectors"
                    ));
                }
                selectors.push(expression);
            }
        }
        let count = json["count"].as_u64().and_then(|count| usize::try_from(count).ok());
        let count = if json["allocationMode"] == "All" {
            DeviceCount::All
        } else {
            DeviceCount::Exactly(count.unwrap_or(1))
        };
        let (is_admin, tolerations) = (json["adminAccess"] == true, DeviceToleration::of(json));
        Ok(DeviceSubRequest { name, selectors, count, is_admin, tolerations })
    }

    /// Whether a device matches all selectors.
    ///
    /// Errors: a CEL expression fails to evaluate.
    pub(super) fn matches(&self, device: &Device) -> Result<bool, String> {
        let variables = DeviceVariables(device_value(device));
        for selector in &self.selectors {
            if selector.evaluate(&variables)?.as_bool() != Some(true) {
                return Ok(false);
            }
        }
        Ok(true)
    }
}

/// The CEL variables of a selector: only `device`.
struct DeviceVariables(Value);

impl VariableResolver for DeviceVariables {
    fn get(&self, name: &str) -> Option<Result<Value, String>> {
        (name == "device").then(|| Ok(self.0.clone()))
    }
}

fn cel_map(pairs: impl IntoIterator<Item = (String, Value)>) -> Value {
    let pairs = pairs.into_iter().map(|(key, value)| (MapKey::Text(key.into()), value));
    Value::Map(Arc::new(pairs.collect()))
}

/// A device as a CEL value. Attributes and capacities are grouped by domain, which defaults to the driver
/// name.
///
/// Source: kubernetes/dynamic-resource-allocation:cel/compile.go `DeviceMatches`.
fn device_value(device: &Device) -> Value {
    let driver = device.id.driver.as_str();
    let by_domain = |field: &str, read: fn(&Json) -> Option<Value>| {
        let mut domains: OrderedMap<String, OrderedMap<String, Value>> = OrderedMap::new();
        // Always add an entry for the driver's own domain, even if it has no values.
        domains.entry(driver.to_owned()).or_default();
        for (name, value) in device.entry[field].as_object().into_iter().flatten() {
            let (domain, name) = name.split_once('/').unwrap_or((driver, name));
            if let Some(value) = read(value) {
                domains.entry(domain.to_owned()).or_default().insert(name.to_owned(), value);
            }
        }
        cel_map(domains.into_iter().map(|(domain, values)| (domain, cel_map(values))))
    };
    cel_map([
        ("driver".to_owned(), Value::text(driver)),
        ("attributes".to_owned(), by_domain("attributes", attribute_to_cel)),
        ("capacity".to_owned(), by_domain("capacity", capacity_to_cel)),
        ("allowMultipleAllocations".to_owned(), Value::Bool(false)),
    ])
}

/// Converts `{"string": "a100"}`, `{"int": 4}`, `{"bool": true}` or `{"version": "1.2.3"}` to a CEL value.
fn attribute_to_cel(value: &Json) -> Option<Value> {
    value.as_object()?.values().next().map(Value::from)
}

/// Converts a capacity such as `{"value": "40Gi"}` to a CEL value.
fn capacity_to_cel(value: &Json) -> Option<Value> {
    let amount: Quantity = value["value"].as_str()?.parse().ok()?;
    Some(Value::Quantity(amount))
}

/// Looks up an attribute by its qualified name, such as `gpu.example.com/model`.
pub(super) fn find_device_attribute(device: &Device, name: &str) -> Option<Json> {
    let short =
        name.strip_prefix(device.id.driver.as_str()).and_then(|rest| rest.strip_prefix('/'));
    let attributes = &device.entry["attributes"];
    attributes.get(name).or_else(|| attributes.get(short?)).cloned()
}
